package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// StandbyClaims lists the PVCs for which this cluster has a standby copy. The volume agent keeps one such object up to
// date, which has the agent's name and namespace. An admission policy reads it, and refuses a new PVC that would get an
// empty volume in place of its copy.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:path=standbyclaims,singular=standbyclaims
type StandbyClaims struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitzero"`

	// Volumes maps the NAMESPACE/NAME of each PVC to the name of the PersistentVolume that holds its copy.
	Volumes map[string]string `json:"volumes,omitempty"`
}

// StandbyClaimsList is a list of StandbyClaims objects.
//
// +kubebuilder:object:root=true
type StandbyClaimsList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`

	Items []StandbyClaims `json:"items"`
}

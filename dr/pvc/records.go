package pvc

import (
	"encoding/json"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// Encode returns a record as JSON. It ignores the error, because the types of all records can be marshaled.
func Encode(record any) string {
	text, _ := json.Marshal(record)
	return string(text)
}

// claimRecord is the value of ClaimAnnotation. It lets FormerClaim reconstruct a PVC that has been deleted.
type claimRecord struct {
	Namespace   string            `json:"namespace"`
	Name        string            `json:"name"`
	Labels      map[string]string `json:"labels,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty"`
	// Capacity is the PersistentVolume's capacity when the record was written. The request in Spec is only valid for
	// that capacity.
	Spec     *corev1.PersistentVolumeClaimSpec `json:"spec,omitempty"`
	Capacity resource.Quantity                 `json:"capacity"`
}

func recordOf(claim *corev1.PersistentVolumeClaim, s Size) claimRecord {
	claim = portableClaim(claim)
	claim.Spec.VolumeName = ""
	SetRequest(claim, s.request)
	record := claimRecord{claim.Namespace, claim.Name, claim.Labels, claim.Annotations, &claim.Spec, s.capacity}
	if len(Encode(record.Spec)) > maxSpecBytes {
		// FormerClaim then takes the spec from the PersistentVolume.
		record.Spec = nil
	}
	return record
}

// claimRecordOf parses the ClaimAnnotation of a PersistentVolume.
func claimRecordOf(pv *corev1.PersistentVolume) (record claimRecord, exists bool) {
	err := json.Unmarshal([]byte(pv.Annotations[v1alpha1.ClaimAnnotation]), &record)
	return record, err == nil && record.Name != ""
}

// Encode returns the PersistentVolume as JSON, with the current state of its PVC. It includes everything that PeerPV
// and FormerClaim need to recreate the objects in another cluster.
func (v *Volume) Encode() string {
	pv := v.PV
	record := corev1.PersistentVolume{
		Name: pv.Name, Labels: pv.Labels, Annotations: portableAnnotations(pv),
		Spec: *pv.Spec.DeepCopy(),
	}
	record.Spec.ClaimRef = ReferenceTo(FormerClaim(pv))
	record.Spec.AccessModes = withoutRepeats(pv.Spec.AccessModes)
	for _, key := range []string{
		v1alpha1.SnapshotIntervalAnnotation, v1alpha1.ClaimAnnotation, v1alpha1.ReclaimPolicyAnnotation,
	} {
		metav1.SetMetaDataAnnotation(&record.ObjectMeta, key, pv.Annotations[key])
	}
	if owner := v.Operator(); owner != "" {
		record.Annotations[v1alpha1.OwnerAnnotation] = owner
	}
	if v.IsDeclared() {
		record.Annotations[v1alpha1.DeclaredAnnotation] = "true"
	}
	if v.Binding() == Claimed {
		record.Annotations[v1alpha1.ClaimAnnotation] = Encode(recordOf(v.Claim, v.Size()))
	}
	return Encode(record)
}

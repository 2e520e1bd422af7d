package pvc

import (
	"encoding/json"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// encode returns the JSON of a record. None has a type that can fail.
func encode(record any) string {
	text, _ := json.Marshal(record)
	return string(text)
}

// claimRecord is the value of ClaimAnnotation.
type claimRecord struct {
	Namespace   string            `json:"namespace"`
	Name        string            `json:"name"`
	Labels      map[string]string `json:"labels,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty"`
	// Spec has the request that belongs to Capacity, which was that of the PersistentVolume at the time.
	Spec     *corev1.PersistentVolumeClaimSpec `json:"spec,omitempty"`
	Capacity resource.Quantity                 `json:"capacity"`
}

func recordOf(claim *corev1.PersistentVolumeClaim, s Size) claimRecord {
	claim = portableClaim(claim)
	claim.Spec.VolumeName = ""
	SetRequest(claim, s.request)
	return claimRecord{claim.Namespace, claim.Name, claim.Labels, claim.Annotations, &claim.Spec, s.capacity}
}

func claimRecordOf(pv *corev1.PersistentVolume) (record claimRecord, exists bool) {
	err := json.Unmarshal([]byte(pv.Annotations[v1alpha1.ClaimAnnotation]), &record)
	return record, err == nil && record.Name != ""
}

// EncodeVolume returns the value of VolumeMetadataKey. It has what peerVolume and formerClaim need.
func EncodeVolume(pv *corev1.PersistentVolume) string {
	record := corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{Name: pv.Name, Labels: pv.Labels, Annotations: portableAnnotations(pv)},
		Spec:       *pv.Spec.DeepCopy(),
	}
	record.Spec.ClaimRef = ReferenceTo(FormerClaim(pv))
	for _, key := range []string{
		v1alpha1.SnapshotIntervalAnnotation, v1alpha1.ClaimAnnotation, v1alpha1.ReclaimPolicyAnnotation,
	} {
		metav1.SetMetaDataAnnotation(&record.ObjectMeta, key, pv.Annotations[key])
	}
	return encode(record)
}

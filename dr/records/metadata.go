package records

import (
	"encoding/json"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// DecodePV returns the PersistentVolume that StorePVInImage has stored in the image POOL/NAME. It returns nil for any
// other text, and for the PersistentVolume of another image, because a clone inherits the metadata of its parent.
func DecodePV(text, spec string) *corev1.PersistentVolume {
	pv := &corev1.PersistentVolume{}
	if json.Unmarshal([]byte(text), pv) != nil {
		return nil
	}
	if l, err := volume.Locate(pv); err != nil || l.Spec() != spec {
		return nil
	}
	pv.ResourceVersion = ""
	return pv
}

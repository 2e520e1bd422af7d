package rook

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// These limits bound the memory that the caches use. Other clients can write values of any length, and every replica
// would store them, so anything beyond the limits is dropped.
const (
	// MaxText is the maximum length of a string in bytes, and MaxEntries is the maximum size of a list or map. Both are
	// well above anything that Rook or rook-clusterset writes.
	MaxText    = 4 << 10
	MaxEntries = 16
	// maxOwner limits the length of all fields of an owner reference.
	maxOwner = 1 << 10
)

// TrimOwners omits owner references that are too long.
func TrimOwners(owners []metav1.OwnerReference) []metav1.OwnerReference {
	var kept []metav1.OwnerReference
	for _, owner := range owners {
		if len(kept) < MaxEntries && len(owner.APIVersion)+len(owner.Kind)+len(owner.Name)+len(owner.UID) <= maxOwner {
			kept = append(kept, owner)
		}
	}
	return kept
}

// TrimMeta keeps the identity of an object, its owners, and the given labels.
func TrimMeta(meta metav1.ObjectMeta, labels ...string) metav1.ObjectMeta {
	trimmed := metav1.ObjectMeta{
		Namespace:         meta.Namespace,
		Name:              meta.Name,
		UID:               meta.UID,
		ResourceVersion:   meta.ResourceVersion,
		Generation:        meta.Generation,
		DeletionTimestamp: meta.DeletionTimestamp,
		OwnerReferences:   TrimOwners(meta.OwnerReferences),
	}
	for _, key := range labels {
		if value, ok := meta.Labels[key]; ok {
			metav1.SetMetaDataLabel(&trimmed, key, value)
		}
	}
	return trimmed
}

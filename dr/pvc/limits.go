package pvc

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// The API server accepts a PVC of more than a megabyte from anybody who may create one. This file limits how much of it
// gets into the annotations of a PersistentVolume, the metadata of an image and the records of a pool.

const (
	// maxMetadataBytes limits the labels and annotations of a PVC together, and maxSpecBytes its spec, both as JSON.
	maxMetadataBytes = 32 << 10
	maxSpecBytes     = 8 << 10
	// maxOwnerBytes is enough for any valid kind and name.
	maxOwnerBytes = 320
)

// trimMetadata removes the largest labels and annotations until the others fit into maxMetadataBytes. It returns how
// many it has removed.
func trimMetadata(labels, annotations map[string]string) (removed int) {
	type entry struct {
		from map[string]string
		key  string
		size int
	}
	var entries []entry
	total := 0
	for _, values := range []map[string]string{labels, annotations} {
		for key, value := range values {
			size := len(Encode([]string{key, value}))
			entries, total = append(entries, entry{values, key, size}), total+size
		}
	}
	slices.SortStableFunc(entries,
		func(a, b entry) int { return cmp.Or(cmp.Compare(b.size, a.size), cmp.Compare(a.key, b.key)) })
	for ; total > maxMetadataBytes; removed++ {
		largest := entries[removed]
		delete(largest.from, largest.key)
		total -= largest.size
	}
	return removed
}

// CheckMetadataSize returns a refusal if the volume's PVC has more labels and annotations than its standby can get.
func (v *Volume) CheckMetadataSize() error {
	if !v.HasClaim() {
		return nil
	}
	if removed := trimMetadata(portableLabels(v.Claim), portableAnnotations(v.Claim)); removed > 0 {
		return obstacle.Refuse("the labels and annotations of its PVC in %s take more than %d KiB, so the standby PVC "+
			"lacks the %d largest of them. Its data is mirrored all the same. Remove those that you don't need",
			v.Cluster.Name, maxMetadataBytes>>10, removed)
	}
	return nil
}

// withoutRepeats returns each access mode once. The API server accepts any number of repetitions.
func withoutRepeats(modes []corev1.PersistentVolumeAccessMode) (distinct []corev1.PersistentVolumeAccessMode) {
	for _, mode := range modes {
		if !slices.Contains(distinct, mode) {
			distinct = append(distinct, mode)
		}
	}
	return distinct
}

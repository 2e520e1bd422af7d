package verify

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/mapping"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// rbd-mirror doesn't transfer that a range has been deallocated, so each fstrim leaves old data in the copy. No file
// has that data, and repairing it would take the freed space again. A difference is such trimmed space only if trimming
// can explain it: the volume has a file system that can trim, and the original has a hole there. Every other difference
// is damage, also if the original has zeros. Only the comparison applies this rule. Everything else reads its result.

// canBeTrimmed returns whether the holes of a volume can be space that a file system has freed. On a raw block volume,
// the application can rely on reading zeros from them. An old mapping doesn't have the options of the image yet.
func canBeTrimmed(pv *corev1.PersistentVolume, i rbd.Image, remap *records.Remap) bool {
	if remap.AwaitsRestart() {
		i.MapOptions = ""
	}
	options, _ := mapping.Options(pv, i.MapOptions)
	return !pvc.IsBlock(pv) && !slices.Contains(options, "notrim")
}

// readTrimmable returns the holes that trimming can have made in these object sets of a snapshot of the original, in
// the form of rbd.Pool.Holes. If the search crashes, it returns none, which can overstate the damage but never hides
// any.
func (c comparer) readTrimmable(
	ctx context.Context, original *volume.Side, snapshot uint64, sets []int64,
) (map[int64][]byte, error) {
	remap, _, err := records.Remaps.Get(ctx, original, original.ImageName)
	if err != nil || !canBeTrimmed(original.PV, original.Image, remap.For(original.Image)) {
		return map[int64][]byte{}, err
	}
	holes, err := original.Pool().Holes(ctx, original.OpenName(), snapshot, sets)
	if rbd.HasCrashed(err) {
		c.Warn("Ceph's library crashed in %s while it searched for trimmed space, so such space counts as damage. "+
			"Give the toolbox and the volume agent there the image of the CephCluster", original.Cluster.Name)
		return map[int64][]byte{}, nil
	}
	return holes, original.Cluster.Unreadable("find the holes in its data", err)
}

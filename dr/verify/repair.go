package verify

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the one repair that verify and the planned failover share. rbd-mirror only transfers what has been
// written, so the repair writes the ranges in which the copy differs to the primary image again, with the data that
// they have there. The next snapshot carries them to the copy, which stays usable the whole time.

// maxRewriteBytes is how much a repair writes before it checks the volume's nodes again.
const maxRewriteBytes = 32 << 20

// NeedsRepair is the condition of the steps of a repair.
func NeedsRepair[V volume.Item](v V) bool { return v.GetVolume().RepairSize > 0 }

// PlanRepair chooses the ranges to write again. Ranges that are zero in the original are only chosen if fillsZeroed is
// true, because writing them allocates space.
func PlanRepair(r *volume.Runner, v *volume.Volume, fillsZeroed bool) {
	v.ToRepair = volume.Filter(v.Comparison.Differences, func(e rbd.Extent) bool { return fillsZeroed || !e.IsZero })
	v.ToRewrite = v.ToRepair
	// rbd-mirror can transfer a whole object for one changed block.
	period, touched := v.From.Image.Period, sets.New[int64]()
	for _, extent := range v.ToRewrite {
		touched.Insert(extent.Offset / period)
	}
	v.RepairSize = int64(touched.Len()) * period
	if size := v.Verification.DifferentBytes; size > 0 {
		r.Say(v, "the copy in %s differs from its original by %s, although Ceph reports it as complete",
			v.To.Cluster.Name, volume.FormatBytes(size))
	}
	if size := v.Verification.ZeroedBytes; size > 0 && fillsZeroed {
		r.Say(v, "the copy in %s has old data in %s that the original has zeroed. Writing those zeros allocates that "+
			"space in %s again", v.To.Cluster.Name, volume.FormatBytes(size), v.From.Cluster.Name)
	}
}

// CheckRepairSpace refuses repairs that could use more than nine tenths of the free space in either cluster. A full
// pool blocks the writes to all of its volumes. The pools of a Ceph cluster usually share their OSDs, so their shares
// add up.
func CheckRepairSpace[V volume.Item](ctx context.Context, volumes []V) error {
	needed, share := map[[2]string]int64{}, map[[2]string]float64{}
	for _, s := range volume.BothSides(volumes) {
		space, err := s.Pool().FreeSpace(ctx, s.ImageName)
		if err != nil {
			return s.Cluster.Unreadable("read the free space", err)
		}
		cluster := [2]string{s.Cluster.Name, s.RookNamespace}
		needed[cluster] += s.Owner.RepairSize
		share[cluster] += float64(s.Owner.RepairSize) / float64(max(1, space.Available))
		if share[cluster] > volume.MaxSpaceShare {
			return obstacle.Refuse("repairing the copies can take %s or more in %s, and pool %s has only %s free. "+
				"Add capacity, or select fewer volumes", volume.FormatBytes(needed[cluster]), s.Cluster.Name,
				space.DataPool,
				volume.FormatBytes(space.Available))
		}
	}
	return nil
}

// UnprovenKind names the kind of a volume that may only be repaired while it is unused, or returns "". The tests only
// show for plain images that a repair never loses the write of another client.
func UnprovenKind(s *volume.Side) string {
	options, isKernel := pvc.KernelMapOptions(s.PV)
	switch {
	case s.Image.Parent != nil:
		return "a clone"
	case s.Image.StripeCount > 1:
		return "a striped image"
	case s.Image.DataPool != "":
		return "an image with a separate data pool"
	case slices.Contains(s.Image.Features, "journaling"):
		return "an image with a journal"
	case !isKernel:
		return "a volume that is mapped with rbd-nbd"
	case slices.Contains(options, "exclusive"):
		return "a volume with the map option exclusive"
	}
	return ""
}

// Rewrite writes the chosen ranges again. It returns a pending error while it has to pause, and then continues where it
// has stopped.
func Rewrite(ctx context.Context, r *volume.Runner, v *volume.Volume) error {
	for len(v.ToRewrite) > 0 {
		if err := RewriteSome(ctx, r, v); err != nil || r.DryRun {
			return err
		}
	}
	return nil
}

// RewriteSome writes the next ranges, up to about maxRewriteBytes.
func RewriteSome(ctx context.Context, r *volume.Runner, v *volume.Volume) error {
	if err := checkRewritable(ctx, r, v.From); err != nil {
		return err
	}
	count := 0
	for size := int64(0); count < len(v.ToRewrite) && size < maxRewriteBytes; count++ {
		size += v.ToRewrite[count].Length
	}
	err := r.Change(v.From, "mark the mismatched ranges for another transfer", func() error {
		return v.From.Pool().Rewrite(r.ForLongRequest(ctx), v.From.ImageName, v.ToRewrite[:count])
	})
	if err == nil {
		v.ToRewrite = v.ToRewrite[count:]
	}
	return err
}

// checkRewritable refuses a volume that is in use and of an unproven kind, and pauses while one of its nodes is away.
func checkRewritable(ctx context.Context, r *volume.Runner, s *volume.Side) error {
	nodes, err := volume.CheckNodesReady(ctx, r, s)
	kind := UnprovenKind(s)
	if err != nil || kind == "" {
		return err
	}
	err = s.CheckNoClient(ctx)
	if len(nodes) > 0 || obstacle.IsPending(err) {
		return obstacle.Refuse("it is in use in %s, and %s can only be repaired while it is unused. Stop the "+
			"application, and run this command again", s.Cluster.Name, kind)
	}
	return err
}

// HasFailedToHeal returns whether the last comparison has found a range that the repair had written. Other ranges can
// have been damaged or trimmed since.
func HasFailedToHeal(v *volume.Volume) bool {
	return sets.New(v.ToRepair...).HasAny(v.Comparison.Differences...)
}

// ErrStillDifferent is for a copy that a repair hasn't healed.
func ErrStillDifferent(v *volume.Volume) error {
	return obstacle.Refuse("the copy in %s still differs from its original. Run this command again. If that doesn't "+
		"help, get a new copy in the toolbox of %[1]s: %s", v.To.Cluster.Name, advice.ResyncImage(v.To.Spec()))
}

package volume

import (
	"context"
	"errors"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// This file has the one repair that verify and the planned failover share. rbd-mirror only transfers what has been
// written, so the repair writes the ranges in which the copy differs to the primary image again, with the data that
// they have there. The next snapshot carries them to the copy, which stays usable the whole time.

// maxRewriteBytes is how much a repair writes before it checks the volume's nodes again.
const maxRewriteBytes = 32 << 20

// needsRepair is the condition of the steps of a repair.
func needsRepair[V member](v V) bool { return v.whole().repairSize > 0 }

// planRepair chooses the ranges to write again. Ranges that are zero in the original are only chosen if fillsZeroed is
// true, because writing them allocates space.
func planRepair(r *runner, v *volume, fillsZeroed bool) {
	v.toRepair = filter(v.comparison.differences, func(e rbd.Extent) bool { return fillsZeroed || !e.IsZero })
	v.toRewrite = v.toRepair
	// rbd-mirror can transfer a whole object for one changed block.
	period, touched := v.from.image.Period, sets.New[int64]()
	for _, extent := range v.toRewrite {
		touched.Insert(extent.Offset / period)
	}
	v.repairSize = int64(touched.Len()) * period
	if size := v.verification.DifferentBytes; size > 0 {
		r.say(v, "the copy in %s differs from its original by %s, although Ceph reports it as complete",
			v.to.cluster.Name, formatBytes(size))
	}
	if size := v.verification.ZeroedBytes; size > 0 && fillsZeroed {
		r.say(v, "the copy in %s has old data in %s that the original has zeroed. Writing those zeros allocates that "+
			"space in %s again", v.to.cluster.Name, formatBytes(size), v.from.cluster.Name)
	}
}

// checkRepairSpace refuses repairs that could use more than nine tenths of the free space in either cluster. A full
// pool blocks the writes to all of its volumes. The pools of a Ceph cluster usually share their OSDs, so their shares
// add up.
func checkRepairSpace[V member](ctx context.Context, volumes []V) error {
	needed, share := map[[2]string]int64{}, map[[2]string]float64{}
	for _, s := range bothSides(volumes) {
		space, err := s.pool().FreeSpace(ctx, s.imageName)
		if err != nil {
			return s.cluster.unreadable("read the free space", err)
		}
		cluster := [2]string{s.cluster.Name, s.rookNamespace}
		needed[cluster] += s.owner.repairSize
		share[cluster] += float64(s.owner.repairSize) / float64(max(1, space.Available))
		if share[cluster] > maxSpaceShare {
			return obstacle.Refuse("repairing the copies can take %s or more in %s, and pool %s has only %s free. "+
				"Add capacity, or select fewer volumes", formatBytes(needed[cluster]), s.cluster.Name, space.DataPool,
				formatBytes(space.Available))
		}
	}
	return nil
}

// unprovenKind names the kind of a volume that may only be repaired while it is unused, or returns "". The tests only
// show for plain images that a repair never loses the write of another client.
func unprovenKind(s *side) string {
	options, isKernel := pvc.KernelMapOptions(s.PV)
	switch {
	case s.image.Parent != nil:
		return "a clone"
	case s.image.StripeCount > 1:
		return "a striped image"
	case s.image.DataPool != "":
		return "an image with a separate data pool"
	case slices.Contains(s.image.Features, "journaling"):
		return "an image with a journal"
	case !isKernel:
		return "a volume that is mapped with rbd-nbd"
	case slices.Contains(options, "exclusive"):
		return "a volume with the map option exclusive"
	}
	return ""
}

// rewrite writes the chosen ranges again. It returns a pending error while it has to pause, and then continues where it
// has stopped.
func rewrite(ctx context.Context, r *runner, v *volume) error {
	for len(v.toRewrite) > 0 {
		if err := rewriteSome(ctx, r, v); err != nil || r.DryRun {
			return err
		}
	}
	return nil
}

// rewriteSome writes the next ranges, up to about maxRewriteBytes.
func rewriteSome(ctx context.Context, r *runner, v *volume) error {
	if err := checkRewritable(ctx, r, v.from); err != nil {
		return err
	}
	count := 0
	for size := int64(0); count < len(v.toRewrite) && size < maxRewriteBytes; count++ {
		size += v.toRewrite[count].Length
	}
	err := r.change(v.from, "mark the mismatched ranges for another transfer", func() error {
		return v.from.pool().Rewrite(r.forLongRequest(ctx), v.from.imageName, v.toRewrite[:count])
	})
	if err == nil {
		v.toRewrite = v.toRewrite[count:]
	}
	return err
}

// checkRewritable refuses a volume that is in use and of an unproven kind, and pauses while one of its nodes is away.
func checkRewritable(ctx context.Context, r *runner, s *side) error {
	nodes, err := checkNodesReady(ctx, r, s)
	kind := unprovenKind(s)
	if err != nil || kind == "" {
		return err
	}
	err = s.checkNoClient(ctx)
	if len(nodes) > 0 || obstacle.IsPending(err) {
		return obstacle.Refuse("it is in use in %s, and %s can only be repaired while it is unused. Stop the "+
			"application, and run this command again", s.cluster.Name, kind)
	}
	return err
}

// checkNodesReady returns the nodes that use a volume, and a pending error if one of them isn't Ready. Writing to an
// image or taking a snapshot of it takes its exclusive lock, and Ceph blocklists a node that doesn't hand it over.
func checkNodesReady(ctx context.Context, r *runner, s *side) ([]string, error) {
	found, err := readUsers(ctx, s.cluster, s.Claim.Namespace)
	if err != nil {
		return nil, err
	}
	nodes := s.NodesIn(found.pods, found.attachments)
	for _, node := range nodes {
		isReady, err := s.cluster.IsNodeReady(ctx, node)
		if err != nil {
			return nil, err
		}
		if !isReady {
			return nil, obstacle.Pending("node %s in %s uses it and isn't Ready", node, s.cluster.Name)
		}
	}
	return nodes, nil
}

// snapshotWhileInUse takes a mirror snapshot of a volume that a node may be using.
func snapshotWhileInUse(ctx context.Context, r *runner, v *volume) error {
	if _, err := checkNodesReady(ctx, r, v.from); err != nil {
		return err
	}
	return takeSnapshot(ctx, r, v.from)
}

// checkSnapshot returns a pending error until the snapshot that the command has taken has arrived.
func checkSnapshot(ctx context.Context, r *runner, v *volume) error {
	if err := errors.Join(v.to.refresh(ctx), v.checkNotSplit()); err != nil {
		return err
	}
	if hasArrived := r.DryRun || v.hasArrived(); !hasArrived || v.to.image.Report.State != rbd.Replaying {
		return v.awaitsTransfer(ctx, "hasn't confirmed the snapshot yet")
	}
	return nil
}

// hasFailedToHeal returns whether the last comparison has found a range that the repair had written. Other ranges can
// have been damaged or trimmed since.
func hasFailedToHeal(v *volume) bool {
	return sets.New(v.toRepair...).HasAny(v.comparison.differences...)
}

// errStillDifferent is for a copy that a repair hasn't healed.
func errStillDifferent(v *volume) error {
	return obstacle.Refuse("the copy in %s still differs from its original. Run this command again. If that doesn't "+
		"help, get a new copy in the toolbox of %[1]s: %s", v.to.cluster.Name, advice.ResyncImage(v.to.spec()))
}

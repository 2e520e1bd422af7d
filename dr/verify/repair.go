package verify

import (
	"context"
	"errors"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/mapping"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// rbd-mirror only transfers what has been written. To repair a copy, the ranges in which it differs are therefore
// written to the primary image again, with the data that they already have there. The next snapshot carries them to the
// copy, which stays usable the whole time.

// maxRewriteBytes is how much a repair writes before it checks the volume's nodes again.
const maxRewriteBytes = 32 << 20

// planRepair chooses the ranges to write again. Trimmed space is only chosen if fillsTrimmed is true, because writing
// it allocates that space again.
func planRepair(r *run.Runner, t *Task, fillsTrimmed bool) {
	isChosen := func(e rbd.Extent) bool { return fillsTrimmed || !e.IsTrimmed }
	t.toRepair = volume.Filter(t.comparison.differences, isChosen)
	t.toRewrite = t.toRepair
	// rbd-mirror can transfer a whole object for one changed block.
	period := t.From.Image.Period
	touched := sets.New[int64]()
	for _, extent := range t.toRewrite {
		touched.Insert(extent.Offset / period)
	}
	t.repairSize = int64(touched.Len()) * period
	if size := t.Verification.DifferentBytes; size > 0 {
		r.Say(t, "the copy in %s differs from its original by %s, although Ceph reports it as complete",
			t.To.Cluster.Name, volume.FormatBytes(size))
	}
	if size := t.Verification.TrimmedBytes; size > 0 && fillsTrimmed {
		r.Say(t, "the copy in %s has old data in %s that the original has freed. Writing zeros there allocates that "+
			"space in %s again", t.To.Cluster.Name, volume.FormatBytes(size), t.From.Cluster.Name)
	}
}

// checkRepairSpace refuses repairs that don't fit into either cluster.
func checkRepairSpace[V Item](ctx context.Context, volumes []V) error {
	byCluster := map[[2]string]volume.Demands{}
	for _, item := range volumes {
		t := item.GetTask()
		for _, s := range t.Sides() {
			space, err := s.Pool().FreeSpace(ctx, s.OpenName())
			if err != nil {
				return s.Cluster.Unreadable("read the free space", err)
			}
			cluster := [2]string{s.Cluster.Name, s.RookNamespace}
			byCluster[cluster] = append(byCluster[cluster], volume.Demand{Size: t.repairSize, Free: space.Available})
			if demands := byCluster[cluster]; !demands.Fit() {
				return obstacle.Refuse("repairing the copies can take %s or more in %s, and pool %s has only %s free. "+
					"Add capacity, or select fewer volumes", volume.FormatBytes(demands.Size()), s.Cluster.Name,
					space.DataPool, volume.FormatBytes(space.Available))
			}
		}
	}
	return nil
}

// checkFloor puts off a repair that nobody has asked for, if production may need its space.
func checkFloor[V Item](ctx context.Context, volumes []V) error {
	for _, item := range volumes {
		t := item.GetTask()
		room, err := points.ReadRoom(ctx, t.From, nil)
		if err != nil {
			return err
		}
		if room.Free-t.repairSize < room.Floor() {
			return postponement{obstacle.Refuse("the repair can take %s, and pool %s has %s free, of which it has to "+
				"leave %s. Add capacity, or raise the pool's quota", volume.FormatBytes(t.repairSize), room.Pool,
				volume.FormatBytes(room.Free), volume.FormatBytes(room.Floor()))}
		}
	}
	return nil
}

type postponement struct{ error }

func (e postponement) Unwrap() error { return e.error }

// PostponementIn returns the part of an error that says why an unattended repair has to wait, or nil.
func PostponementIn(err error) error {
	found, _ := errors.AsType[postponement](err)
	return found.error
}

// unprovenKind describes a volume that may only be repaired while it is unused, such as "a clone", and returns "" for
// any other. Only for plain images have tests shown that a repair never overwrites a concurrent write of the
// application.
func unprovenKind(s *volume.Side) string {
	options, isKernel := mapping.Options(s.PV, s.Image.MapOptions)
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

// rewriteSome writes the next ranges, up to about maxRewriteBytes.
func rewriteSome(ctx context.Context, r *run.Runner, t *Task) error {
	if err := checkRewritable(ctx, t.From); err != nil {
		return err
	}
	count := 0
	for size := int64(0); count < len(t.toRewrite) && size < maxRewriteBytes; count++ {
		size += t.toRewrite[count].Length
	}
	err := r.Change(ctx, t.From, "mark the mismatched ranges for another transfer", func() error {
		return t.From.Pool().Rewrite(r.ForLongRequest(ctx), t.From.OpenName(), t.toRewrite[:count])
	})
	if err == nil {
		t.toRewrite = t.toRewrite[count:]
	}
	return err
}

// checkRewritable refuses a volume that is in use and of an unproven kind, and pauses while one of its nodes is away.
func checkRewritable(ctx context.Context, s *volume.Side) error {
	nodes, err := observe.CheckNodesReady(ctx, s)
	kind := unprovenKind(s)
	if err != nil || kind == "" {
		return err
	}
	err = observe.CheckNoClient(ctx, s)
	if len(nodes) > 0 || obstacle.IsPending(err) {
		return obstacle.Refuse("it is in use in %s, and %s can only be repaired while it is unused. %s",
			s.Cluster.Name, kind, s.StopCaution(ctx).Before("Stop the application, and run this command again"))
	}
	return err
}

// HasFailedToHeal returns whether the last comparison has found a range that the repair had written. Other ranges can
// have been damaged or trimmed since.
func (t *Task) HasFailedToHeal() bool {
	written := sets.New[rbd.Extent]()
	for _, extent := range t.toRepair {
		// The original stores what the repair has written, so such a range now counts as damage.
		written.Insert(extent, rbd.Extent{Offset: extent.Offset, Length: extent.Length})
	}
	return written.HasAny(t.comparison.differences...)
}

// StillDifferentError returns the refusal for a copy that a repair hasn't healed.
func (t *Task) StillDifferentError() error {
	return advice.Error{
		Err: obstacle.Refuse("the copy in %s still differs from its original. Run this command again. If that "+
			"doesn't help, get a new copy in the toolbox of %[1]s", t.To.Cluster.Name),
		Command: advice.ResyncImage(t.To.Spec()),
	}
}

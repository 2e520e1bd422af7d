package verify

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Every caller compares and repairs copies with the same steps. These are the steps, and what an interruption after
// each one leaves behind:
//
//	compare                The result is recorded in both clusters. The other steps are only for a repair.
//	plan the repair        Nothing.
//	check the space        Nothing.
//	rewrite                The primary image has the same data as before. The next snapshot heals the copy, but the
//	take a snapshot        record shows the damage until the copy has been compared again.
//	wait for the snapshot
//	compare again          The new result is recorded in both clusters.

// Task is the comparison and the repair of one volume. Its side From has the original, and To has the copy.
type Task struct {
	*volume.Volume

	comparison comparison
	detail     detail
	// part is nil if the task is about the whole volume.
	part *part
	// toRepair are the ranges that a repair has chosen, and toRewrite those of them that it still has to write.
	toRepair, toRewrite []rbd.Extent
	// repairSize is the most space in bytes that the repair takes in each cluster, or zero if there is no repair.
	repairSize int64
}

// GetTask implements Item.
func (t *Task) GetTask() *Task { return t }

// BuildOn takes over what an earlier task has learned about the same volume, so that a comparison only reads the
// objects that have changed since.
func (t *Task) BuildOn(earlier *Task) { t.comparison = earlier.comparison }

// TurnAround swaps the two sides of the volume after a failover. The next comparison still only reads the objects that
// have changed since the last one.
func (t *Task) TurnAround() {
	t.Pair = t.Reversed()
	c := &t.comparison
	slices.Reverse(c.Images[:])
	for set, versions := range c.equal {
		c.equal[set] = [2]string{versions[1], versions[0]}
	}
	c.differences, t.toRepair, t.toRewrite, t.repairSize = nil, nil, nil, 0
}

// start returns the checkpoint from which a comparison continues.
func (t *Task) start() records.Checkpoint {
	if t.part != nil {
		return t.part.start
	}
	return records.NewCheckpoint(t.Pair, time.Now())
}

// Differs returns whether the last comparison has found a range to repair. For a planned failover, that is any
// difference, even one that doesn't count as damage.
func (t *Task) Differs() bool { return len(t.comparison.differences) > 0 }

// NeedsRepair returns whether the sequence has chosen the volume for a repair, and hasn't postponed that.
func (t *Task) NeedsRepair() bool { return t.repairSize > 0 }

// Item is a Task, or a caller's own type that embeds one.
type Item interface {
	volume.Item
	// GetTask returns the embedded task.
	GetTask() *Task
}

// Locking says how the writes of a repair are locked. Whatever it says, volume.Runner refuses a write without a lock.
type Locking int

// The values of Locking.
const (
	// AlreadyLocked is for a caller that holds the lock during the whole sequence.
	AlreadyLocked Locking = iota
	// LockForRepair locks the volumes from the first write to the last, in the cluster where they are primary.
	LockForRepair
	// LockEachWrite is for a runner that has LockOnDemand. Each write first checks that the copy still follows the
	// original, takes at most volume.MaxBriefLockTime, and gives the lock back, so a command never waits for long.
	LockEachWrite
)

// Sequence compares copies with their originals, repairs them, and compares them again. Its steps don't fail for a copy
// that differs, because each caller has its own rule for that.
type Sequence[V Item] struct {
	Options

	Runner  *run.Runner
	Locking Locking
	// When limits the sequence to some volumes. It is nil if the sequence applies to all of them.
	When func(V) bool
	// IsIndependent lets the other volumes go on if one fails.
	IsIndependent bool
	// PostponesUnproven leaves out the repairs that aren't known to be safe while the volume is in use, and warns of
	// them. Otherwise, such a repair is refused if the volume is in use.
	PostponesUnproven bool
	// IsUnattended refuses a repair that would take from the reserve of the primary's pool.
	IsUnattended bool
}

// write is a step of a repair that changes the primary image.
type write struct {
	name string
	do   func(context.Context, *run.Runner, *Task) error
	// hasMore says whether do has to be called again. It is nil for a step that only writes once.
	hasMore func(*Task) bool
}

// writes are all writes of a repair, in their order. Steps locks each of them in the same way.
var writes = []write{
	{name: "rewrite", do: rewriteSome, hasMore: func(t *Task) bool { return len(t.toRewrite) > 0 }},
	{name: "take a snapshot", do: func(ctx context.Context, r *run.Runner, t *Task) error {
		return change.SnapshotWhileInUse(ctx, r, t.Volume)
	}},
}

// Steps returns the steps of the sequence.
func (s Sequence[V]) Steps() []run.Step[V] {
	r := s.Runner
	isIndependent := s.IsIndependent
	differs := func(v V) bool { return s.Repair && v.GetTask().Differs() && s.appliesTo(v) }
	repairs := func(v V) bool { return v.GetTask().NeedsRepair() }

	steps := []run.Step[V]{
		{Name: "compare", All: s.compare, When: s.appliesTo, IsIndependent: isIndependent},
		{Name: "plan the repair", Each: s.plan, When: differs, IsIndependent: isIndependent},
		{Name: "check the space", All: s.checkSpace, When: repairs, IsIndependent: isIndependent},
	}
	if s.PostponesUnproven {
		steps = append(steps, run.Step[V]{Name: "postpone repairs", Each: s.postponeUnproven, When: repairs})
	}
	if s.Locking == LockForRepair {
		steps = append(steps, run.Step[V]{
			Name: "lock", All: run.LockSources[V](r), When: repairs, IsIndependent: isIndependent,
		})
	}
	for _, w := range writes {
		each := func(ctx context.Context, v V) error { return s.runWrite(ctx, v.GetTask(), w) }
		steps = append(steps, run.Step[V]{Name: w.name, Each: each, When: repairs, IsIndependent: isIndependent})
	}
	if s.Locking == LockForRepair {
		steps = append(steps, run.Step[V]{Name: "unlock", All: run.Unlock[V](r)})
	}
	return append(steps, []run.Step[V]{
		{
			Name: "wait for the snapshot", Each: run.ForVolume[V](r, run.CheckSnapshot), When: repairs,
			NeedsWrites: true, IsIndependent: isIndependent,
		},
		{Name: "compare again", All: s.compare, When: repairs, NeedsWrites: true, IsIndependent: isIndependent},
	}...)
}

func (s Sequence[V]) appliesTo(v V) bool { return s.When == nil || s.When(v) }

func (s Sequence[V]) compare(ctx context.Context, volumes []V) error {
	return CompareCopies(ctx, s.Runner, volumes, s.MaxRate)
}

func (s Sequence[V]) plan(_ context.Context, v V) error {
	planRepair(s.Runner, v.GetTask(), s.FillZeroed)
	return nil
}

// checkSpace refuses all repairs together. If the volumes are independent, those that need no repair go on.
func (s Sequence[V]) checkSpace(ctx context.Context, volumes []V) error {
	err := checkRepairSpace(ctx, volumes)
	if s.IsUnattended {
		err = cmp.Or(checkFloor(ctx, volumes), err)
	}
	if !s.IsIndependent {
		return err
	}
	return volume.ForEach(volumes, func(V) error { return err })
}

func (s Sequence[V]) postponeUnproven(_ context.Context, v V) error {
	t := v.GetTask()
	if kind := unprovenKind(t.From); kind != "" {
		s.Runner.WarnOf(t, "%s can only be repaired while it is unused, so up to %s will be copied after the "+
			"application has stopped", kind, volume.FormatBytes(t.repairSize))
		t.toRewrite = nil
		t.repairSize = 0
	}
	return nil
}

// runWrite returns a pending error if the repair has to pause. The next call continues where this one has stopped.
func (s Sequence[V]) runWrite(ctx context.Context, t *Task, w write) error {
	for {
		if err := s.writeOnce(ctx, t, w); err != nil {
			return err
		}
		if s.Runner.DryRun || w.hasMore == nil || !w.hasMore(t) {
			return nil
		}
	}
}

func (s Sequence[V]) writeOnce(ctx context.Context, t *Task, w write) error {
	if s.Locking != LockEachWrite {
		return w.do(ctx, s.Runner, t)
	}
	defer s.Runner.Unlock(ctx)
	if err := observe.CheckNotOvertaken(ctx, t.Pair); err != nil {
		return err
	}
	if err := t.CheckAgreement(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, run.MaxBriefLockTime)
	defer cancel()
	return w.do(ctx, s.Runner, t)
}

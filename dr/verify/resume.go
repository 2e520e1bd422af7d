package verify

import (
	"cmp"
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// The volume agent can need days for one volume, so it verifies it in parts. Each part goes through the whole sequence:
// it is compared, repaired if the agent may, and compared again. Only then does the checkpoint move past it. So the
// checkpoint doesn't need a list of the damaged ranges, nothing else is remembered from one part to the next, and an
// interruption loses no more than one part.
//
// Damage is recorded as soon as it is found. That a copy is equal is only recorded after the last part, with the time
// at which the first one began.

// partDuration is the time after which the first comparison of a part begins no further batch.
const partDuration = time.Minute

// Resumable is a verification that continues from the checkpoint of an earlier one.
type Resumable struct {
	Options

	// WrittenSince limits a new verification to the objects that have been written since then, if the copy was equal
	// at its last one. Zero stands for all objects.
	WrittenSince time.Time
	// CheckUndisturbed refuses a checkpoint if something can have damaged the range before it. The verification then
	// starts again. It is called after each batch.
	CheckUndisturbed func(records.Checkpoint) error
}

// Outcome is what Resumable.Advance has achieved, even if it has failed.
type Outcome struct {
	// Began is when the whole verification began. It is zero if it couldn't begin.
	Began time.Time
	// HasAdvanced is true if the checkpoint has moved, and IsFinished if the verification has reached its end.
	HasAdvanced, IsFinished bool
	// IsPartial is true if the verification is limited by WrittenSince.
	IsPartial bool
}

// Advance verifies the next part of a volume. Both images have to be read, the side From has to be primary, and the
// runner needs LockOnDemand. Like Steps, it records its errors in the runner. A copy that is damaged when the last
// part ends is refused.
func (o Resumable) Advance(ctx context.Context, r *run.Runner, v *volume.Volume) Outcome {
	start, err := o.findStart(ctx, r, v)
	if r.RecordError(err); err != nil {
		return Outcome{}
	}
	t := &Task{Volume: v, detail: o.detail(), part: &part{
		start: start, deadline: time.Now().Add(partDuration), checkUndisturbed: o.CheckUndisturbed,
	}}
	sequence := Sequence[*Task]{
		Runner: r, Options: o.Options, Locking: LockEachWrite, IsIndependent: true, IsUnattended: true,
	}
	run.Steps(ctx, r, []*Task{t}, sequence.Steps())
	err = r.Report().Err()

	reached := t.settledProgress(err)
	outcome := Outcome{
		Began: start.Began, HasAdvanced: reached.ComparedBytes > start.ComparedBytes, IsFinished: reached.isComplete,
		IsPartial: start.Coverage.IsPartial(),
	}
	switch {
	case outcome.IsFinished:
		r.RecordError(v.From.Cluster.Unreadable("remove the progress of the verification of "+v.From.Spec(),
			records.Checkpoints.Delete(ctx, v.From, v.From.ImageName)))
		if err == nil {
			r.RecordError(volume.FailureOf(v, concludeVerification(r, t)))
		}
	case outcome.HasAdvanced:
		err := storeCheckpoint(ctx, v.From, reached.Checkpoint)
		outcome.HasAdvanced = err == nil
		r.RecordError(err)
	}
	return outcome
}

// findStart returns the stored checkpoint if it still applies, and otherwise stores a new one. That keeps the volume
// due even if the first part records damage.
func (o Resumable) findStart(ctx context.Context, r *run.Runner, v *volume.Volume) (records.Checkpoint, error) {
	stored, err := records.ReadCheckpoint(ctx, v.Pair)
	if err != nil {
		return records.Checkpoint{}, err
	}
	last, err := records.ReadVerification(ctx, v.From)
	if err != nil {
		return records.Checkpoint{}, err
	}
	if stored != nil {
		disturbance := cmp.Or(o.CheckUndisturbed(*stored), stored.CheckNoOtherDamage(last))
		if disturbance == nil {
			return *stored, nil
		}
		r.Say(v, "%v", disturbance)
	}
	start := records.NewCheckpoint(v.Pair, time.Now())
	if last != nil && last.Result == volume.Equal {
		start.Coverage.WrittenSince = o.WrittenSince
	}
	if last != nil {
		start.Supersedes = last.Time
	}
	return start, storeCheckpoint(ctx, v.From, start)
}

// storeCheckpoint writes without the lock, like recordVerification.
func storeCheckpoint(ctx context.Context, s *volume.Side, c records.Checkpoint) error {
	err := records.Checkpoints.Put(ctx, s, s.ImageName, c)
	return s.Cluster.Unreadable("store the progress of the verification of "+s.Spec(), err)
}

// settledProgress returns how far the checkpoint may move after the sequence for a part has ended with this error.
func (t *Task) settledProgress(err error) progress {
	unmoved := progress{Checkpoint: t.part.start}
	hasBegunRepair := t.NeedsRepair()
	switch {
	case err == nil:
		return t.comparison.progress
	case t.part.isUnrecorded || t.part.checkCurrent(t.Pair) != nil:
		return unmoved
	case hasBegunRepair && obstacle.IsRefused(err):
		// A repair that isn't possible mustn't keep the rest of the volume from being compared.
		return *t.part.compared
	case hasBegunRepair || t.Differs():
		// The next attempt finds the damage again, and repairs it.
		return unmoved
	}
	return t.comparison.progress
}

// part is the range of a volume that one sequence covers. The methods of a nil part stand for the whole volume.
type part struct {
	start records.Checkpoint
	// deadline ends the first comparison, and compared is nil until then. The second one covers the same range.
	deadline time.Time
	compared *progress
	// isUnrecorded is true if a result of the part hasn't been stored.
	isUnrecorded bool

	checkUndisturbed func(records.Checkpoint) error
}

// limit shortens a batch that reaches beyond the part. period is the size of an object set in bytes.
func (p *part) limit(b batch, period int64) batch {
	if p != nil && p.compared != nil {
		b.end = (p.compared.ComparedBytes + period - 1) / period
	}
	return b
}

// endsAt returns whether a comparison stops here, and remembers where the first one does.
func (p *part) endsAt(reached progress) bool {
	switch {
	case p == nil:
		return reached.isComplete
	case p.compared != nil:
		return reached.isComplete || reached.ComparedBytes >= p.compared.ComparedBytes
	case reached.isComplete || !time.Now().Before(p.deadline):
		p.compared = &reached
		return true
	}
	return false
}

// checkCurrent refuses to go on if the earlier parts no longer count.
func (p *part) checkCurrent(images volume.Pair) error {
	if p == nil {
		return nil
	}
	if !p.start.AppliesTo(images) {
		return obstacle.Refuse("it has been failed over, resynced or shrunk, so its verification starts again")
	}
	return p.checkUndisturbed(p.start)
}

// checkMayRecord refuses to replace the record of damage that another verification has found in the meantime.
func (p *part) checkMayRecord(ctx context.Context, original *volume.Side) error {
	if p == nil {
		return nil
	}
	last, err := records.ReadVerification(ctx, original)
	if err != nil {
		return err
	}
	return p.start.CheckNoOtherDamage(last)
}

package verify

import (
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// summarize returns the result of a comparison that has come this far.
func (p progress) summarize() *volume.Verification {
	result := volume.Verification{
		Result: volume.NotChecked, Time: p.Began.Truncate(time.Second), DifferentBytes: p.DifferentBytes,
		TrimmedBytes: p.TrimmedBytes,
	}
	switch {
	case result.DifferentBytes > 0:
		result.Result = volume.Different
	case p.isComplete:
		result.Result = volume.Equal
	}
	return &result
}

// recordVerification stores the last result in both clusters. This is the only write that doesn't need the lock,
// because it doesn't change the volume. A failure is only a warning, unless the task is a part: its checkpoint mustn't
// move without the result.
func recordVerification(ctx context.Context, r *run.Runner, t *Task) error {
	if r.DryRun {
		return nil
	}
	if err := t.part.checkMayRecord(ctx, t.From); err != nil {
		return err
	}
	record := records.Verification{
		Verification: *t.Verification, Images: t.comparison.Images, DataTime: t.comparison.DataTime,
		DamageSeen: t.comparison.DamageSeen, Coverage: t.comparison.Coverage,
	}
	last, _ := records.ReadVerification(ctx, t.Sides()...)
	if record.Coverage.IsPartial() && record.Result == volume.Equal {
		if last == nil {
			// The record of the whole verification is gone, so another one is due anyway.
			return nil
		}
		record = amend(*last, record, t.comparison.Supersedes)
	}
	if last != nil && isOutdated(record, *last, time.Now()) {
		return nil
	}
	if isAmended := record.Coverage.IsPartial() && t.comparison.DamageSeen.IsZero(); !isAmended {
		record.LastDamage = lastDamage(record, last, time.Now())
	}
	// The copy's cluster comes first, because it needs the result in a disaster.
	for _, s := range t.Reversed().Sides() {
		if s.Cluster.IsReadOnly {
			continue
		}
		err := records.Verifications.Put(ctx, s, s.ImageName, record)
		if err != nil && t.part != nil {
			return s.Cluster.Unreadable("store the result of the verification of "+s.Spec(), err)
		}
		if err != nil {
			r.WarnOf(t, "%s still shows an earlier result of the comparison, because the new one couldn't be "+
				"stored there: %v", s.Cluster.Name, err)
		}
	}
	return nil
}

// amend returns the record after a partial comparison has left the copy equal. It keeps the times of the last whole
// verification, which began at whole, because the other objects haven't been compared since.
func amend(last, partial records.Verification, whole time.Time) records.Verification {
	if last.Result == volume.Equal {
		last.Coverage = partial.Coverage
		return last
	}
	// The damage that the comparison has found and repaired has replaced that record.
	partial.Time, partial.DataTime = whole, last.LastDamage.Since
	return partial
}

// isOutdated returns whether the last stored record knows more than a new one. For example, another command can have
// repaired the copy during a slow comparison.
func isOutdated(record, last records.Verification, now time.Time) bool {
	lastTime := last.AsOf()
	if record.Result == volume.Different {
		// A comparison that began before the damage was seen can already have passed that range.
		lastTime = last.Time
	}
	// A time in the future is from a wrong clock.
	return lastTime.After(record.AsOf()) && !lastTime.After(now)
}

// lastDamage returns the period of the damage that a new record is about, or else that of the last record, which can be
// nil.
func lastDamage(record records.Verification, last *records.Verification, now time.Time) volume.DamagePeriod {
	if last == nil {
		last = &records.Verification{}
	}
	period := last.LastDamage
	hasSeenDamage := record.Result == volume.Different || !record.DamageSeen.IsZero()
	if !hasSeenDamage && last.Result != volume.Different {
		return period
	}
	if last.Result == volume.Equal {
		period.Since = last.DataTime
	}
	period.Until = time.Time{}
	if record.Result != volume.Different {
		period.Until = now.UTC().Truncate(time.Second)
	}
	return period
}

package verify

import (
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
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
// because it doesn't change the volume. A failure is only a warning.
func recordVerification(ctx context.Context, r *volume.Runner, t *Task) {
	if r.DryRun {
		return
	}
	record := volume.VerificationRecord{
		Verification: *t.Verification, Images: t.comparison.Images, DataTime: t.comparison.DataTime,
		DamageSeen: t.comparison.DamageSeen,
	}
	// Another command can have repaired the copy during a slow comparison. A time in the future is from a wrong clock.
	last, _ := volume.LastVerificationRecord(ctx, t.Sides()...)
	if last != nil && last.AsOf().After(record.AsOf()) && !last.AsOf().After(time.Now()) {
		return
	}
	// The copy's cluster comes first, because it needs the result in a disaster.
	for _, s := range t.Reversed().Sides() {
		if s.Cluster.IsReadOnly {
			continue
		}
		err := s.Pool().SetOmap(ctx, v1alpha1.VerificationsObject, map[string]string{s.ImageName: pvc.Encode(record)})
		if err != nil {
			r.WarnOf(t, "%s still shows an earlier result of the comparison, because the new one couldn't be "+
				"stored there: %v", s.Cluster.Name, err)
		}
	}
}

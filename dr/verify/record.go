package verify

import (
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// summarizeComparison sums up the differences that the last comparison has found.
func summarizeComparison(t *Task, isComplete bool) *volume.Verification {
	result := volume.Verification{Result: volume.NotChecked, Time: t.comparison.asOf.UTC().Truncate(time.Second)}
	for _, extent := range t.comparison.differences {
		if extent.IsTrimmed {
			result.TrimmedBytes += extent.Length
		} else {
			result.DifferentBytes += extent.Length
		}
	}
	switch {
	case result.DifferentBytes > 0:
		result.Result = volume.Different
	case isComplete:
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
	// Another command can have repaired the copy during a slow comparison. A time in the future is from a wrong clock.
	last, _ := volume.LastVerification(ctx, t.Sides()...)
	if last != nil && last.Time.After(t.Verification.Time) && !last.Time.After(time.Now()) {
		return
	}
	record := pvc.Encode(volume.VerificationRecord{
		Verification: *t.Verification, Images: t.comparison.images, DataTime: t.comparison.dataTime,
	})
	// The copy's cluster comes first, because it needs the result in a disaster.
	for _, s := range t.Reversed().Sides() {
		if s.Cluster.IsReadOnly {
			continue
		}
		err := s.Pool().SetOmap(ctx, v1alpha1.VerificationsObject, map[string]string{s.ImageName: record})
		if err != nil {
			r.WarnOf(t, "%s still shows an earlier result of the comparison, because the new one couldn't be "+
				"stored there: %v", s.Cluster.Name, err)
		}
	}
}

package volume

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
)

// VerificationResult says whether a copy has the data of its original.
type VerificationResult string

// The values of VerificationResult.
const (
	// Equal means that all of the copy was compared, and no damage was found.
	Equal VerificationResult = "equal"
	// Different means that damage was found, even if only a part of the copy was compared.
	Different VerificationResult = "different"
	// NotChecked means that the copy couldn't be compared in full, and no damage was found.
	NotChecked VerificationResult = "not-checked"
)

// Verification is the result of comparing a copy with its original.
type Verification struct {
	Result VerificationResult `json:"result"`
	// Time is when the comparison last saw a difference, or else when it began.
	Time time.Time `json:"time,omitzero"`
	// DifferentBytes is the size of the ranges in which the copy lacks data that the original has.
	DifferentBytes int64 `json:"differentBytes,omitempty"`
	// ZeroedBytes is the size of the ranges that are zero in the original, but not in the copy. On a file system they
	// are usually trimmed space, so they only count as damage on a raw block volume.
	ZeroedBytes int64 `json:"zeroedBytes,omitempty"`
}

// summarizeComparison sums up the differences that the last comparison has found.
func summarizeComparison(v *volume, isComplete bool) *Verification {
	result := Verification{Result: NotChecked, Time: v.comparison.asOf.UTC().Truncate(time.Second)}
	for _, extent := range v.comparison.differences {
		if extent.IsZero {
			result.ZeroedBytes += extent.Length
		} else {
			result.DifferentBytes += extent.Length
		}
	}
	switch {
	case result.DifferentBytes > 0 || result.ZeroedBytes > 0 && pvc.IsBlock(v.from.PV):
		result.Result = Different
	case isComplete:
		result.Result = Equal
	}
	return &result
}

// damage returns the size of the ranges that make the result Different.
func (v Verification) damage(isBlock bool) int64 {
	if isBlock {
		return v.DifferentBytes + v.ZeroedBytes
	}
	return v.DifferentBytes
}

// repairFlags returns the flags of verify that repair the damage.
func (v Verification) repairFlags(isBlock bool) string {
	if isBlock && v.ZeroedBytes > 0 {
		return "--repair --fill-zeroed"
	}
	return "--repair"
}

// describeZeroed returns the warning about the trimmed space of a file system.
func (v Verification) describeZeroed() string {
	return fmt.Sprintf("the copy has old data in %s that the original has zeroed. On a file system, that is usually "+
		"trimmed space and does no harm (%s)", formatBytes(v.ZeroedBytes),
		advice.Docs+"reference/ceph-mirroring.md#zeroed-ranges")
}

// verificationRecord is the value for an image in the omap of the object VerificationsObject. Each cluster has it in
// its own pool, so that it can be read while the other cluster is down. It isn't image metadata, because writing that
// takes the image's exclusive lock, and can blocklist a node that is briefly away.
type verificationRecord struct {
	Verification

	// Images are the IDs of both images. The record no longer applies when one of them is replaced.
	Images [2]string `json:"images"`
}

// recordVerification stores the last result in both clusters. This is the only write that doesn't need the lock,
// because it doesn't change the volume. A failure is only a warning.
func recordVerification(ctx context.Context, r *runner, v *volume) {
	if r.DryRun {
		return
	}
	// Another command can have repaired the copy during a slow comparison. A time in the future is from a wrong clock.
	last, _ := lastVerification(ctx, v.sides()...)
	if last != nil && last.Time.After(v.verification.Time) && !last.Time.After(time.Now()) {
		return
	}
	record := encode(verificationRecord{*v.verification, v.comparison.images})
	// The copy's cluster comes first, because it needs the result in a disaster.
	for _, s := range v.reversed().sides() {
		if s.cluster.isReadOnly {
			continue
		}
		err := s.pool().SetOmap(ctx, v1alpha1.VerificationsObject, map[string]string{s.imageName: record})
		if err != nil {
			r.warnOf(v, "%s still shows an earlier result of the comparison, because the new one couldn't be "+
				"stored there: %v", s.cluster.Name, err)
		}
	}
}

// readVerificationRecord returns the record that the side's cluster has for its image name, or nil.
func readVerificationRecord(ctx context.Context, s *side) (*verificationRecord, error) {
	values, err := s.pool().Omap(ctx, v1alpha1.VerificationsObject, s.imageName)
	if err != nil {
		return nil, s.cluster.unreadable("read the result of the last verification", err)
	}
	text, exists := values[s.imageName]
	if !exists {
		return nil, nil
	}
	record := &verificationRecord{}
	// A record that can't be decoded applies to no image.
	_ = json.Unmarshal([]byte(text), record)
	return record, nil
}

// appliesTo returns whether the record is about the images of all sides.
func (r *verificationRecord) appliesTo(sides []*side) bool {
	return !slices.ContainsFunc(sides, func(s *side) bool { return !slices.Contains(r.Images[:], s.image.ID) })
}

// lastVerification returns the newest result that the sides have recorded for their images, or nil. It ignores a side
// whose image hasn't been read.
func lastVerification(ctx context.Context, sides ...*side) (*Verification, error) {
	sides = filter(sides, func(s *side) bool { return s.image.Exists() })
	var newest *Verification
	var errs []error
	for _, s := range sides {
		record, err := readVerificationRecord(ctx, s)
		errs = append(errs, err)
		if record != nil && record.appliesTo(sides) && (newest == nil || record.Time.After(newest.Time)) {
			newest = &record.Verification
		}
	}
	return newest, errors.Join(errs...)
}

// forgetVerification removes the record in the side's cluster, unless it is about the images of the sides to keep.
func forgetVerification(ctx context.Context, r *runner, s *side, keep ...*side) error {
	record, err := readVerificationRecord(ctx, s)
	if err != nil {
		return err
	}
	if record == nil || len(keep) > 0 && record.appliesTo(keep) {
		return nil
	}
	return r.change(s, "remove the result of its last verification", func() error {
		return s.pool().SetOmap(ctx, v1alpha1.VerificationsObject, map[string]string{s.imageName: ""})
	})
}

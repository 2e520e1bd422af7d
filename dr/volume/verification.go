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

// MaxClockSkew is how far in the future the time of a verification may be. A later one would put off the next.
const MaxClockSkew = time.Hour

// Verification is the result of comparing a copy with its original.
type Verification struct {
	Result VerificationResult `json:"result"`
	// Time is when the comparison began. The result says nothing about what has happened since.
	Time time.Time `json:"time,omitzero"`
	// DifferentBytes is the size of the ranges in which the copy is damaged.
	DifferentBytes int64 `json:"differentBytes,omitempty"`
	// TrimmedBytes is the size of the ranges in which the copy only differs because a file system has trimmed the
	// original. They aren't damage.
	TrimmedBytes int64 `json:"trimmedBytes,omitempty"`
}

// DescribeTrimmed returns the warning about trimmed space.
func (v Verification) DescribeTrimmed() string {
	return fmt.Sprintf("the copy has old data in %s that the original has freed. That is usually space that the file "+
		"system has trimmed, which no file uses (%s)", FormatBytes(v.TrimmedBytes),
		advice.Docs+"reference/ceph-mirroring.md#zeroed-ranges-keep-their-old-data")
}

// VerificationRecord is the value for an image in the omap of the object VerificationsObject. Each cluster has it in
// its own pool, so that it can be read while the other cluster is down. It isn't image metadata, because writing that
// takes the image's exclusive lock, and can blocklist a node that is briefly away.
type VerificationRecord struct {
	Verification

	// Images are the IDs of both images. The record no longer applies when one of them is replaced.
	Images [2]string `json:"images"`
	// DataTime is when the original took the first of the snapshots that were compared. It is zero in the records of
	// earlier releases.
	DataTime time.Time `json:"dataTime,omitzero"`
	// DamageSeen is when the comparison last saw damage, even if that has been repaired since. It is zero if it saw
	// none, and in the records of earlier releases.
	DamageSeen time.Time `json:"damageSeen,omitzero"`
}

// AsOf returns the time that decides which of two records is newer. Damage counts from when it was seen, so that it
// isn't hidden by another comparison that began later, but had passed the range before it was damaged. If two records
// have the same time, the one in the primary's cluster is newer, because the volume agent only writes that one.
func (r *VerificationRecord) AsOf() time.Time {
	if r.DamageSeen.After(r.Time) {
		return r.DamageSeen
	}
	return r.Time
}

// UnmarshalJSON also reads the records of earlier releases. Their zeroedBytes don't tell trimmed space from lost writes
// of zeros, so they count as damage until the copy is compared again.
func (r *VerificationRecord) UnmarshalJSON(text []byte) error {
	type withoutMethods VerificationRecord
	var stored struct {
		withoutMethods

		ZeroedBytes int64 `json:"zeroedBytes"`
	}
	if err := json.Unmarshal(text, &stored); err != nil {
		return fmt.Errorf("decode the result of a verification: %w", err)
	}
	*r = VerificationRecord(stored.withoutMethods)
	if stored.ZeroedBytes > 0 {
		r.Result = Different
		r.DifferentBytes += stored.ZeroedBytes
	}
	return nil
}

// readVerificationRecord returns the record that the side's cluster has for its image name, or nil.
func readVerificationRecord(ctx context.Context, s *Side) (*VerificationRecord, error) {
	values, err := s.Pool().Omap(ctx, v1alpha1.VerificationsObject, s.ImageName)
	if err != nil {
		return nil, s.Cluster.Unreadable("read the result of the last verification", err)
	}
	text, exists := values[s.ImageName]
	if !exists {
		return nil, nil
	}
	record := &VerificationRecord{}
	// A record that can't be decoded applies to no image.
	_ = json.Unmarshal([]byte(text), record)
	return record, nil
}

// AppliesTo returns whether the record is about the images of all sides.
func (r *VerificationRecord) AppliesTo(sides []*Side) bool {
	return !slices.ContainsFunc(sides, func(s *Side) bool { return !slices.Contains(r.Images[:], s.Image.ID) })
}

// LastVerification returns the newest result that the sides have recorded for their images, or nil. It ignores a side
// whose image hasn't been read.
func LastVerification(ctx context.Context, sides ...*Side) (*Verification, error) {
	record, err := LastVerificationRecord(ctx, sides...)
	if record == nil {
		return nil, err
	}
	return &record.Verification, err
}

// LastVerificationRecord is like LastVerification, but returns the whole record.
func LastVerificationRecord(ctx context.Context, sides ...*Side) (*VerificationRecord, error) {
	sides = Filter(sides, func(s *Side) bool { return s.Image.Exists() })
	var newest *VerificationRecord
	var errs []error
	for _, s := range sides {
		record, err := readVerificationRecord(ctx, s)
		errs = append(errs, err)
		if record == nil || !record.AppliesTo(sides) {
			continue
		}
		winsTie := newest != nil && record.AsOf().Equal(newest.AsOf()) && s.Image.IsPrimary()
		if newest == nil || record.AsOf().After(newest.AsOf()) || winsTie {
			newest = record
		}
	}
	return newest, errors.Join(errs...)
}

// ForgetVerification removes the record in the side's cluster, unless it is about the images of the sides to keep.
func ForgetVerification(ctx context.Context, r *Runner, s *Side, keep ...*Side) error {
	record, err := readVerificationRecord(ctx, s)
	if err != nil {
		return err
	}
	if record == nil {
		return nil
	}
	if isKept := len(keep) > 0 && record.AppliesTo(keep); isKept {
		return nil
	}
	return r.Change(s, "remove the result of its last verification", func() error {
		return s.Pool().SetOmap(ctx, v1alpha1.VerificationsObject, map[string]string{s.ImageName: ""})
	})
}

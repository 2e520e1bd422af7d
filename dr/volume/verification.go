package volume

import (
	"fmt"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// VerificationProgress says how far an unfinished verification is.
type VerificationProgress struct {
	Began time.Time `json:"began"`
	// ComparedBytes is the offset up to which the images have been compared, and TotalBytes is their size.
	ComparedBytes int64 `json:"comparedBytes"`
	TotalBytes    int64 `json:"totalBytes"`
}

// Percent returns the part that has been compared, rounded down to a number from 0 to 99.
func (p VerificationProgress) Percent() int {
	share := float64(p.ComparedBytes) / float64(max(1, p.TotalBytes))
	return int(min(max(0, 100*share), 99))
}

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
	// Outdated means that the copy was equal, but that rbd-mirror may have resumed a transfer since, which can make it
	// skip an object. This result is never stored.
	Outdated VerificationResult = "outdated"
)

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
	// LastDamage outlasts a repair, which doesn't change the recovery points that were taken in the meantime.
	LastDamage DamagePeriod `json:"lastDamage,omitzero"`
}

// DamagePeriod is the time in which a copy can have had the damage that a verification has found.
type DamagePeriod struct {
	// Since is the time of the data that the copy had when it was last equal before, or zero.
	Since time.Time `json:"since,omitzero"`
	// Until is when the copy was equal again. It is zero while the damage lasts.
	Until time.Time `json:"until,omitzero"`
}

// MayHaveDamaged returns whether the last damage can be in the copy's data of this time. v can be nil.
func (v *Verification) MayHaveDamaged(data time.Time) bool {
	if v == nil || data.Before(v.LastDamage.Since) {
		return false
	}
	return v.Result == Different || data.Before(v.LastDamage.Until)
}

// DescribeDamage returns a sentence, without a period, about a result that is Different.
func (v Verification) DescribeDamage() string {
	return fmt.Sprintf("when the copy was verified at %s, %s of it didn't match the original",
		v.Time.Format(time.RFC3339), FormatBytes(v.DifferentBytes))
}

// CheckNotDamaged refuses a copy that this verification has found damaged. v can be nil.
func (v *Verification) CheckNotDamaged() error {
	if v == nil || v.Result != Different {
		return nil
	}
	return obstacle.Refuse("%s: run volume verify with --repair", v.DescribeDamage())
}

// DescribeTrimmed returns the warning about trimmed space.
func (v Verification) DescribeTrimmed() string {
	return fmt.Sprintf("the copy has old data in %s that the original has freed. That is usually space that the file "+
		"system has trimmed, which no file uses (%s)", FormatBytes(v.TrimmedBytes),
		advice.Docs+"reference/ceph-mirroring.md#zeroed-ranges-keep-their-old-data")
}

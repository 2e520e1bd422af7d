package records

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// MaxClockSkew is how far in the future the time of a verification may be. A later one would put off the next.
const MaxClockSkew = time.Hour

// Verification is the last comparison of an image with its copy. Each cluster has it in its own pool, so that it can be
// read while the other cluster is down.
type Verification struct {
	volume.Verification
	// Images are the IDs of both images. The record no longer applies when one of them is replaced.
	Images [2]string `json:"images"`
	// DataTime is when the original took the first of the snapshots that were compared.
	DataTime time.Time `json:"dataTime,omitzero"`
	// DamageSeen is when the comparison last saw damage, even if that has been repaired since. It is zero if it saw
	// none.
	DamageSeen time.Time `json:"damageSeen,omitzero"`
	// Coverage is that of the last comparison. If that was partial and has left the copy equal, Time and DataTime are
	// still those of the last whole one.
	Coverage Coverage `json:"coverage,omitzero"`
}

// AsOf returns the time that decides which of two records is newer. Damage counts from when it was seen, so that it
// isn't hidden by another comparison that began later, but had passed the range before it was damaged. If two records
// have the same time, the one in the primary's cluster is newer, because the volume agent only writes that one.
func (r *Verification) AsOf() time.Time {
	if r.DamageSeen.After(r.Time) {
		return r.DamageSeen
	}
	return r.Time
}

// AppliesTo returns whether the record is about the images of all sides.
func (r *Verification) AppliesTo(sides []*volume.Side) bool {
	return !slices.ContainsFunc(sides, func(s *volume.Side) bool { return !slices.Contains(r.Images[:], s.Image.ID) })
}

// NewestVerification returns the newest record that applies to the images of the sides, or nil. stored returns what the
// pool of a side has. A side whose image hasn't been read is ignored.
//
// A record from the future was written with a wrong clock, so it must neither hide damage nor outlast a repair. It only
// counts if there is no other record, or if it is about damage and in the primary's cluster, where each verification
// replaces it. That a copy is equal doesn't count at all if it is more than MaxClockSkew ahead.
func NewestVerification(sides []*volume.Side, stored func(*volume.Side) Verification, now time.Time) *Verification {
	sides = volume.Filter(sides, func(s *volume.Side) bool { return s.Image.Exists() })
	var newest *Verification
	var newestTime time.Time
	for _, s := range sides {
		record := stored(s)
		isDamage := record.Result == volume.Different
		isImplausible := !isDamage && record.AsOf().Sub(now) >= MaxClockSkew
		if !record.AppliesTo(sides) || isImplausible {
			continue
		}
		at := record.AsOf()
		if keepsItsTime := isDamage && s.Image.IsPrimary(); at.After(now) && !keepsItsTime {
			at = time.Time{}
		}
		winsTie := at.Equal(newestTime) && s.Image.IsPrimary()
		if newest == nil || at.After(newestTime) || winsTie {
			newest, newestTime = &record, at
		}
	}
	return newest
}

// ReadVerification reads the records of the sides, and returns their NewestVerification.
func ReadVerification(ctx context.Context, sides ...*volume.Side) (*Verification, error) {
	var errs []error
	newest := NewestVerification(sides, func(s *volume.Side) Verification {
		record, _, err := Verifications.Get(ctx, s, s.ImageName)
		errs = append(errs, err)
		return record
	}, time.Now())
	return newest, errors.Join(errs...)
}

// LastVerification is like ReadVerification, but only returns the result.
func LastVerification(ctx context.Context, sides ...*volume.Side) (*volume.Verification, error) {
	record, err := ReadVerification(ctx, sides...)
	if record == nil {
		return nil, err
	}
	return &record.Verification, err
}

package records

import (
	"context"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Checkpoint is all that a verification needs to continue. Its size doesn't depend on the volume. The volume agent
// stores it in the cluster where the volume is primary, and the other agent keeps a copy for volume status.
type Checkpoint struct {
	volume.VerificationProgress

	// Images are the IDs of the original and the copy, in that order.
	Images [2]string `json:"images"`
	// Snapshot is the ID of the newest mirror snapshot that the original had at the beginning.
	Snapshot uint64 `json:"snapshot"`
	// Supersedes is the Time of the result that the original's cluster had at the beginning, or zero if it had none.
	Supersedes time.Time `json:"supersedes,omitzero"`
	// The other fields become those of the Verification. DifferentBytes doesn't include repaired damage.
	DataTime       time.Time `json:"dataTime,omitzero"`
	DamageSeen     time.Time `json:"damageSeen,omitzero"`
	DifferentBytes int64     `json:"differentBytes,omitempty"`
	TrimmedBytes   int64     `json:"trimmedBytes,omitempty"`
	Coverage       Coverage  `json:"coverage,omitzero"`
}

// NewCheckpoint returns the checkpoint of a verification that begins now. The side From has the original.
func NewCheckpoint(p volume.Pair, now time.Time) Checkpoint {
	received, _ := p.To.Image.NewestComplete()
	return Checkpoint{
		Began: now.UTC(), TotalBytes: p.To.Image.Size,
		Images: [2]string{p.From.Image.ID, p.To.Image.ID}, Snapshot: p.From.Image.Newest().ID,
		Coverage: Coverage{Snapshot: received.Namespace.PrimaryID, Began: now.UTC()},
	}
}

// ValidCheckpoint returns a stored checkpoint, or nil if it is zero or impossible, if it doesn't apply to the images,
// or if another verification has recorded a result since it began. last is the newest result, or nil.
func ValidCheckpoint(stored Checkpoint, last *Verification, p volume.Pair, now time.Time) *Checkpoint {
	c := &stored
	if !c.isPossible(now) || !c.AppliesTo(p) {
		return nil
	}
	if last == nil {
		return c
	}
	if c.hasRecorded(last) {
		// Damage is recorded before the checkpoint moves, and the final result has to replace that record.
		c.DamageSeen = last.DamageSeen
		return c
	}
	// A time in the future is from a wrong clock.
	if last.AsOf().After(c.Began) && !last.AsOf().After(now) {
		return nil
	}
	return c
}

// isPossible returns whether an unfinished verification can have stored the checkpoint.
func (c Checkpoint) isPossible(now time.Time) bool {
	isInCompared := func(bytes int64) bool { return bytes >= 0 && bytes <= c.ComparedBytes }
	hasPossibleSizes := c.ComparedBytes < c.TotalBytes && isInCompared(c.DifferentBytes) && isInCompared(c.TrimmedBytes)
	latest := now.Add(MaxClockSkew)
	hasPossibleTimes := !c.Began.IsZero() && c.Began.Before(latest) && c.DamageSeen.Before(latest)
	return hasPossibleSizes && hasPossibleTimes
}

// hasRecorded returns whether a result is from the checkpoint's own verification.
func (c Checkpoint) hasRecorded(r *Verification) bool {
	return r.Time.Equal(c.Began.Truncate(time.Second))
}

// CheckNoOtherDamage refuses the checkpoint if another verification has recorded damage since it began, because that
// damage can lie before the checkpoint. last is the result in the original's cluster, or nil. The times only identify
// the results, so the clocks don't have to agree.
func (c Checkpoint) CheckNoOtherDamage(last *Verification) error {
	if last == nil || last.Result != volume.Different || c.hasRecorded(last) || last.Time.Equal(c.Supersedes) {
		return nil
	}
	return obstacle.Refuse("another comparison has found damage in its copy, so its verification starts again")
}

// AppliesTo returns whether the images are still those that were compared, in the same roles. That ends with a resync
// or a failover, and when they shrink. It ignores an image that hasn't been read.
func (c Checkpoint) AppliesTo(p volume.Pair) bool {
	// Ceph removes these traces of a failover after a while, so the failover and the agent also remove the checkpoint.
	isFromFailover := func(s rbd.Snapshot) bool { return s.ID > c.Snapshot && (s.IsDemotion() || !s.IsOwn()) }
	return !slices.ContainsFunc(p.Sides(), func(s *volume.Side) bool {
		i := s.Image
		switch {
		case !i.Exists():
			return false
		case i.IsPrimary():
			return i.ID != c.Images[0] || slices.ContainsFunc(i.Snapshots, isFromFailover)
		}
		return i.ID != c.Images[1] || i.Size < c.TotalBytes
	})
}

// ReadCheckpoint returns the checkpoint of the volume's unfinished verification, or nil. It asks the cluster where the
// volume is primary, and the other one only if the primary image hasn't been read.
func ReadCheckpoint(ctx context.Context, p volume.Pair) (*Checkpoint, error) {
	s := p.From
	if p.To.Image.IsPrimary() || !s.Image.Exists() {
		s = p.To
	}
	if !s.Image.Exists() {
		return nil, nil
	}
	stored, exists, err := Checkpoints.Get(ctx, s, s.ImageName)
	if !exists {
		return nil, err
	}
	last, err := ReadVerification(ctx, p.Sides()...)
	if err != nil {
		return nil, err
	}
	return ValidCheckpoint(stored, last, p, time.Now()), nil
}

// VerificationsIn returns the last result and the valid checkpoint of a volume, each of which can be nil. stored has
// the omap of Verifications for each side whose pool could be read. The checkpoint comes from the cluster where the
// volume is primary, or from the other agent's copy of it if that cluster couldn't be read.
func VerificationsIn(stored map[*volume.Side]Omap, p volume.Pair, now time.Time) (*Verification, *Checkpoint) {
	last := NewestVerification(p.Sides(),
		func(s *volume.Side) Verification { return Verifications.Lookup(stored[s], s.ImageName) }, now)
	for _, s := range []*volume.Side{p.Original(), p.Standby()} {
		if omap, isRead := stored[s]; isRead && s.Image.Exists() {
			return last, ValidCheckpoint(Checkpoints.Lookup(omap, s.ImageName), last, p, now)
		}
	}
	return last, nil
}

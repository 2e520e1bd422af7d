package volume

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// CheckpointKeyPrefix and the name of an image are the key of its Checkpoint in the omap of VerificationsObject. The
// name of an image can't contain a slash.
const CheckpointKeyPrefix = "checkpoint/"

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

// Checkpoint is all that a verification needs to continue. Its size doesn't depend on the volume. The volume agent
// stores it in the cluster where the volume is primary, and the other agent keeps a copy for volume status.
type Checkpoint struct {
	VerificationProgress

	// Images are the IDs of the original and the copy, in that order.
	Images [2]string `json:"images"`
	// Snapshot is the ID of the newest mirror snapshot that the original had at the beginning.
	Snapshot uint64 `json:"snapshot"`
	// MirrorRestarted is the last restart of the copy's rbd-mirror that was known at the beginning. It is by the clock
	// of the copy's cluster, so it can't be compared with Began.
	MirrorRestarted time.Time `json:"mirrorRestarted,omitzero"`
	// Supersedes is the Time of the result that the original's cluster had at the beginning, or zero if it had none.
	Supersedes time.Time `json:"supersedes,omitzero"`
	// The other fields become those of the VerificationRecord. DifferentBytes doesn't include repaired damage.
	DataTime       time.Time `json:"dataTime,omitzero"`
	DamageSeen     time.Time `json:"damageSeen,omitzero"`
	DifferentBytes int64     `json:"differentBytes,omitempty"`
	TrimmedBytes   int64     `json:"trimmedBytes,omitempty"`
}

// NewCheckpoint returns the checkpoint of a verification that begins now. The side From has the original.
func NewCheckpoint(p Pair, now time.Time) Checkpoint {
	return Checkpoint{
		VerificationProgress: VerificationProgress{Began: now.UTC(), TotalBytes: p.To.Image.Size},
		Images:               [2]string{p.From.Image.ID, p.To.Image.ID}, Snapshot: p.From.Image.Newest().ID,
	}
}

// DecodeCheckpoint returns the checkpoint in a value of the omap. It returns nil if there is none, if it is
// impossible, if it doesn't apply to the images, or if another verification has recorded a result since it began. last
// is the newest result, or nil.
func DecodeCheckpoint(text string, last *VerificationRecord, p Pair, now time.Time) *Checkpoint {
	c := &Checkpoint{}
	if json.Unmarshal([]byte(text), c) != nil || !c.isPossible(now) || !c.AppliesTo(p) {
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
func (c Checkpoint) hasRecorded(r *VerificationRecord) bool {
	return r.Time.Equal(c.Began.Truncate(time.Second))
}

// CheckNoOtherDamage refuses the checkpoint if another verification has recorded damage since it began, because that
// damage can lie before the checkpoint. last is the result in the original's cluster, or nil. The times only identify
// the results, so the clocks don't have to agree.
func (c Checkpoint) CheckNoOtherDamage(last *VerificationRecord) error {
	if last == nil || last.Result != Different || c.hasRecorded(last) || last.Time.Equal(c.Supersedes) {
		return nil
	}
	return obstacle.Refuse("another comparison has found damage in its copy, so its verification starts again")
}

// AppliesTo returns whether the images are still those that were compared, in the same roles. That ends with a resync
// or a failover, and when they shrink. It ignores an image that hasn't been read.
func (c Checkpoint) AppliesTo(p Pair) bool {
	// Ceph removes these traces of a failover after a while, so the failover and the agent also remove the checkpoint.
	isFromFailover := func(s rbd.Snapshot) bool { return s.ID > c.Snapshot && (s.IsDemotion() || !s.IsOwn()) }
	return !slices.ContainsFunc(p.Sides(), func(s *Side) bool {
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

func readCheckpointText(ctx context.Context, s *Side) (string, error) {
	key := CheckpointKeyPrefix + s.ImageName
	values, err := s.Pool().Omap(ctx, v1alpha1.VerificationsObject, key)
	return values[key], s.Cluster.Unreadable("read the progress of the verification", err)
}

// ReadCheckpoint returns the checkpoint of the volume's unfinished verification, or nil. It asks the cluster where the
// volume is primary, and the other one only if the primary image hasn't been read.
func ReadCheckpoint(ctx context.Context, p Pair) (*Checkpoint, error) {
	s := p.From
	if p.To.Image.IsPrimary() || !s.Image.Exists() {
		s = p.To
	}
	if !s.Image.Exists() {
		return nil, nil
	}
	text, err := readCheckpointText(ctx, s)
	if text == "" {
		return nil, err
	}
	last, err := LastVerificationRecord(ctx, p.Sides()...)
	if err != nil {
		return nil, err
	}
	return DecodeCheckpoint(text, last, p, time.Now()), nil
}

// ForgetCheckpoint removes the checkpoint in the side's cluster, so that the next verification there begins anew.
func ForgetCheckpoint(ctx context.Context, r *Runner, s *Side) error {
	text, err := readCheckpointText(ctx, s)
	if text == "" {
		return err
	}
	return r.Change(s, "discard its unfinished verification", func() error {
		return s.Pool().SetOmap(ctx, v1alpha1.VerificationsObject,
			map[string]string{CheckpointKeyPrefix + s.ImageName: ""})
	})
}

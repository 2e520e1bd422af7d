package volume

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// FailoverRecord describes a forced failover. It is the value of ForcedFailoverAnnotation.
type FailoverRecord struct {
	At time.Time `json:"at"`
	// ImageID and Snapshot identify the complete copy that was promoted, and Data is the time of its data.
	ImageID  string       `json:"imageID"`
	Snapshot uint64       `json:"snapshot"`
	Data     rbd.DataTime `json:"data"`
	// Set is the ID of the set that the volume has got its part of, or zero.
	Set time.Time `json:"set,omitzero"`
	// UnfinishedSnapshots are the names of the user snapshots whose data hadn't arrived.
	UnfinishedSnapshots []string `json:"unfinishedSnapshots,omitempty"`
	// PeerDemoted is when this cluster began to copy the demotion of the peer's image. It is zero if that image was
	// still primary, and after a resync has replaced it.
	PeerDemoted time.Time `json:"peerDemoted,omitzero"`
	// IsUndeleting is true while the failover makes a primary image out of the trash or a recovery point.
	IsUndeleting bool `json:"undeleting,omitempty"`
	// WasOutdated is true if the user has gone back to this image, although the other cluster had taken the volume over
	// from it. Each cluster then has writes that the other one lacks.
	WasOutdated bool `json:"wasOutdated,omitempty"`
}

// LastForcedFailover returns the record for the current image, or nil. A resync replaces the image, so an older record
// no longer applies.
func (s *Side) LastForcedFailover() *FailoverRecord {
	if record := s.RecordedFailover(); record != nil && record.ImageID == s.Image.ID {
		return record
	}
	return nil
}

// RecordedFailover returns the record on the PersistentVolume, whichever image it is about, or nil.
func (s *Side) RecordedFailover() *FailoverRecord {
	if s.PV == nil {
		return nil
	}
	return ParseFailoverRecord(s.PV.Annotations[v1alpha1.ForcedFailoverAnnotation])
}

// ParseFailoverRecord returns nil unless the text is a valid value of ForcedFailoverAnnotation.
func ParseFailoverRecord(text string) *FailoverRecord {
	var record FailoverRecord
	if json.Unmarshal([]byte(text), &record) != nil {
		return nil
	}
	return &record
}

// HasFailedOverSince returns whether a forced failover has given the side a primary image after this time. That image
// doesn't have to exist any more.
func (s *Side) HasFailedOverSince(at time.Time) bool {
	record := s.RecordedFailover()
	return record != nil && !record.IsUndeleting && !record.At.Before(at)
}

// IsBeingUndeleted returns whether a forced failover has brought the image back under its name, and was interrupted
// before it had enabled mirroring. Such an image has the right data.
func (s *Side) IsBeingUndeleted() bool {
	record := s.LastForcedFailover()
	return record != nil && record.IsUndeleting && !s.Image.IsMirrored() && !s.IsHalfDeleted()
}

// HasOverruled returns whether a forced failover has promoted the image of s after the other image was demoted, and no
// resync has replaced the other image since. To Ceph this looks like a planned failover, so it may let the other image
// follow and report it as a complete copy. However, that image can contain writes from after its demotion, or data that
// never reached s.
func HasOverruled(s *Side, other *Side) bool {
	record := s.LastForcedFailover()
	if record == nil || !record.hasPromoted(s.Image) || !other.Image.Exists() {
		return false
	}
	return rbd.ParseTime(other.Image.Created).Before(record.PeerDemoted)
}

// hasPromoted returns false if the forced failover was given up after it had written the record.
func (f FailoverRecord) hasPromoted(i rbd.Image) bool {
	return slices.ContainsFunc(i.Snapshots, func(s rbd.Snapshot) bool { return s.IsOwn() && s.ID > f.Snapshot })
}

// DiscardRecord describes an image that a resync has discarded. It is the value of DiscardedImageAnnotation.
type DiscardRecord struct {
	ImageID string `json:"imageID"`
	// Snapshot is the ID of the image's newest snapshot at that time.
	Snapshot uint64 `json:"snapshot"`
}

// DiscardedImageID returns the ID of the image that an unfinished resync has discarded, or "".
func (s *Side) DiscardedImageID() string {
	var record DiscardRecord
	if s.PV == nil || json.Unmarshal([]byte(s.PV.Annotations[v1alpha1.DiscardedImageAnnotation]), &record) != nil {
		return ""
	}
	return record.ImageID
}

// IsDiscarded returns whether a resync has discarded the image, and the image hasn't received a copy since.
func IsDiscarded(s *Side) bool {
	var record DiscardRecord
	err := json.Unmarshal([]byte(s.PV.Annotations[v1alpha1.DiscardedImageAnnotation]), &record)
	isNewer := func(snapshot rbd.Snapshot) bool { return snapshot.IsCompleteCopy() && snapshot.ID > record.Snapshot }
	return err == nil && record.ImageID == s.Image.ID && !slices.ContainsFunc(s.Image.Snapshots, isNewer)
}

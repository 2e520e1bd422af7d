package rbd

import (
	"context"
	"encoding/json"
	"time"
)

// SetLabel marks a mirror snapshot as a part of a set. The image has it in its metadata while the snapshot is taken,
// so rbd-mirror gives it to the copy at the end of that transfer, and removes it at the end of the next one.
type SetLabel struct {
	// Set is the ID of the set within the Namespace, and Time is its instant by the clock of the primary cluster. They
	// are equal, except that the IDs keep growing if the clock doesn't. Format 3 has no Time and no Members.
	Set       time.Time `json:"set"`
	Time      time.Time `json:"time,omitzero"`
	Namespace string    `json:"namespace"`
	// Members is a group.Roster.
	Members string `json:"members,omitempty"`
	// GlobalID and MirrorUUID identify the image and the cluster that the label was written for.
	GlobalID   string `json:"globalID"`
	MirrorUUID string `json:"mirrorUUID"`
	// Until is well before the next scheduled snapshot. A killed agent leaves its label behind, so a transfer that
	// begins later can be that of an ordinary snapshot.
	Until time.Time `json:"until"`
	// Previous is the ID of the mirror snapshot before. PreviousSet is only set if that one was a part of a set, the
	// peer has received it, and this transfer doesn't change the snapshot that the copy keeps of it.
	Previous     uint64    `json:"previous"`
	PreviousSet  time.Time `json:"previousSet,omitzero"`
	PreviousTime time.Time `json:"previousTime,omitzero"`
	// UserSnapshots is their number. A copy with more of them has received one that came in the middle of the set.
	UserSnapshots int `json:"userSnapshots"`
}

// Label returns the label in the image's metadata. It is zero if there is none, or if it can't be decoded.
func (i Image) Label() SetLabel {
	var label SetLabel
	if json.Unmarshal([]byte(i.SetLabel), &label) != nil {
		return SetLabel{}
	}
	return label
}

// SetMember is one of the images of a set.
type SetMember struct {
	Pool  string `json:"pool"`
	Image string `json:"image"`
	// Label lacks Time, MirrorUUID and Until, which TakeSet adds. Its Set is the least ID that the set may get, in UTC.
	// It loses its PreviousSet if the image no longer has the snapshots that it describes, or this Size.
	Label SetLabel `json:"label"`
	Size  int64    `json:"size"`
	// NeedsWatchers is true if all clients of the image have to answer, and not only the owner of its lock.
	NeedsWatchers bool `json:"needsWatchers"`
}

// TakenSet is the result of TakeSet.
type TakenSet struct {
	// Set is the second in which no image could be written. The snapshots have all earlier writes.
	Set time.Time `json:"set"`
	// ID is the Set of the labels.
	ID time.Time `json:"id"`
	// Snapshots has the ID of each member's mirror snapshot, in their order.
	Snapshots []uint64 `json:"snapshots"`
	// Mappings has the address of the client that has mapped each member, or "" if none is known.
	Mappings []string `json:"mappings"`
}

// TakeSet and Pool.TakeSingle fail with these numbers before they have requested any lock.
const (
	// SilentOwner means that Ceph would have blocklisted the client that holds a lock.
	SilentOwner = 112
	// SilentWatcher means that the application would have waited for another client, such as the peer's rbd-mirror.
	SilentWatcher = 113
)

// CanTakeSets returns whether the script's librbd has the transient lock mode, which came with Ceph 19.2.4 and 20.2.1.
func CanTakeSets(ctx context.Context, call Caller) (bool, error) {
	return ask[bool](ctx, Pool{Call: call}, "can_take_sets")
}

// TakeSet takes mirror snapshots of primary images that all have the data of the same instant. The images need the
// feature exclusive-lock, and their clients' writes wait in the meantime. If the locks don't come within two seconds,
// it takes no snapshot, and the error has the number TimedOut.
func TakeSet(ctx context.Context, call Caller, members []SetMember) (TakenSet, error) {
	return ask[TakenSet](ctx, Pool{Call: call}, "take_set", members)
}

// TakeSingle takes an ordinary mirror snapshot of a primary image, and returns the address of the client that has
// mapped it, or "". needsWatchers is as in SetMember.
func (p Pool) TakeSingle(ctx context.Context, image string, needsWatchers bool) (string, error) {
	return ask[string](ctx, p, "take_single", image, needsWatchers)
}

// IsOwnerSilent returns whether a client holds the image's lock, and doesn't answer within two seconds.
func (p Pool) IsOwnerSilent(ctx context.Context, image string) (bool, error) {
	return ask[bool](ctx, p, "is_owner_silent", image)
}

// BlocklistedAddresses returns the addresses of the clients that the OSDs refuse.
func BlocklistedAddresses(ctx context.Context, call Caller) ([]string, error) {
	return ask[[]string](ctx, Pool{Call: call}, "blocklisted")
}

// ScheduledImage identifies an image for Pool.SetFallback.
type ScheduledImage struct {
	Name string `json:"name"`
	ID   string `json:"id"`
}

// SetFallback makes the item the only one in the schedule of each image. If only its start time changes, the mgr
// follows that after the first call that comes more than a minute later, unless isUrgent is true. That is much cheaper.
func (p Pool) SetFallback(ctx context.Context, images []ScheduledImage, item ScheduleItem, isUrgent bool) error {
	return p.do(ctx, "set_fallback", images, item, isUrgent)
}

// CopyFallback gives the images an item that SetFallback has given to the source, and normally sends no command to the
// mgr. The mgr keeps to their old schedules, whatever those are, until a command comes more than a minute later.
func (p Pool) CopyFallback(
	ctx context.Context, images []ScheduledImage, item ScheduleItem, source ScheduledImage,
) error {
	return p.do(ctx, "copy_fallback", images, item, source)
}

// Clock returns the time in the cluster, to the second.
func Clock(ctx context.Context, call Caller) (time.Time, error) {
	return ask[time.Time](ctx, Pool{Call: call}, "clock")
}

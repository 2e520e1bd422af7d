package rbd

import "context"

// SetMember names one of the images of a set.
type SetMember struct {
	Pool  string `json:"pool"`
	Image string `json:"image"`
}

// SetSnapshot is the mirror snapshot that an image has got for a set.
type SetSnapshot struct {
	ID uint64 `json:"id"`
	// Size is that of the image in bytes.
	Size int64 `json:"size"`
}

// TakenSet is the result of TakeSet.
type TakenSet struct {
	// Time is the Unix time in seconds at which no image could be written. The snapshots have all earlier writes.
	Time int64 `json:"time"`
	// Snapshots are in the order of the members.
	Snapshots []SetSnapshot `json:"snapshots"`
}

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

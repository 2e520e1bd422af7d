package rbd

import (
	"context"
	"slices"
	"strings"
)

// An image with the feature object-map records which of its objects exist. Asking the OSDs for each possible object
// takes as long for an empty volume as for a full one, so the operations in this file use the map if it is valid.

// MapState says whether an image's object map can be used.
type MapState string

// The values of MapState.
const (
	// ValidMap means that clients believe the map, and read zeros for an object that it lacks.
	ValidMap MapState = "valid"
	// InvalidMap means that clients ignore the map until it has been rebuilt.
	InvalidMap MapState = "invalid"
	// AbsentMap means that the image lacks the feature object-map.
	AbsentMap MapState = "absent"
)

// ObjectMap describes the object map of an image's head.
type ObjectMap struct {
	State MapState `json:"state"`
	// Sets is the number of object sets that ObjectVersions has to visit for the whole image.
	Sets int64 `json:"sets"`
}

// ObjectMap reads the object map of an image, without asking for any of the objects.
func (p Pool) ObjectMap(ctx context.Context, image string) (ObjectMap, error) {
	return ask[ObjectMap](ctx, p, "object_map", image)
}

// These marks stand in place of an object's version. An object that the map has although it doesn't exist has a third
// one, which needs no special treatment.
const (
	// missingObject is an object for which clients don't look, or which they don't find.
	missingObject = "-"
	// inheritedObject is an object that a clone reads from its parent.
	inheritedObject = "parent"
)

// Versions are the versions of the object sets in a range of an image.
type Versions struct {
	// Sets has the versions of each set's objects, separated by commas, by the number of the set. It omits the sets
	// that read as zeros because none of their objects exists. A version changes with every write, even one that Ceph
	// doesn't list as a difference between two snapshots. Versions from different clusters can't be compared.
	Sets map[int64]string `json:"sets"`
	// Written has the Unix time of the last write to each of those sets, by the clock of the client that wrote it. It
	// omits a set that has no object of its own.
	Written map[int64]int64 `json:"written"`
	// End is the number of the first set after the range. At the end of the image, it is the number of all sets.
	End int64 `json:"end"`
	// HasMap is true if a valid object map has decided which objects exist.
	HasMap bool `json:"hasMap"`
}

// ObjectVersions returns the versions of the object sets from the one numbered first. It stops when it has asked the
// OSDs for limit sets. The sets that a valid object map lacks don't count, so the range can be of any length.
func (p Pool) ObjectVersions(ctx context.Context, image string, snapshot uint64, first, limit int64) (Versions, error) {
	return ask[Versions](ctx, p, "object_versions", image, snapshot, first, limit)
}

// MapsDisagree returns whether one image has an object in this set that the other's valid object map lacks. The
// clients of the two images can then read different data, even if the objects are equal.
func MapsDisagree(a, b Versions, set int64) bool { return a.hides(b, set) || b.hides(a, set) }

func (v Versions) hides(other Versions, set int64) bool {
	if !v.HasMap || other.Sets[set] == "" {
		return false
	}
	theirs := strings.Split(other.Sets[set], ",")
	ours := slices.Repeat([]string{missingObject}, len(theirs))
	if versions, exists := v.Sets[set]; exists {
		copy(ours, strings.Split(versions, ","))
	}
	for i, version := range theirs {
		if ours[i] == missingObject && version != missingObject && version != inheritedObject {
			return true
		}
	}
	return false
}

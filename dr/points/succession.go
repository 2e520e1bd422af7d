package points

import (
	"iter"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// A point has the time of the original's snapshot before the one that the copy has received last. The original usually
// keeps that snapshot until it takes the next one. However, it can be gone at once if the transfer is quick (8 of 25
// times with Ceph 20.2.4 on a busy machine, while a kernel client was writing). The agent has seen it in an earlier
// round, and only has to rule out that another snapshot has come and gone since. Ceph numbers the snapshots of a data
// pool consecutively, so that is certain if all IDs in between belong to other images.

// succession follows the mirror snapshots of an original.
type succession struct {
	imageID string
	// newest is the newest snapshot that has been seen. previous is the one directly before it, or zero if that isn't
	// certain.
	previous, newest rbd.Snapshot
	// The IDs after that of newest, up to and including explained, are known to belong to other images.
	explained uint64
}

// snapshotIDs has the IDs of the mirror snapshots of some images of one cluster, by their data pool.
type snapshotIDs map[string]sets.Set[uint64]

func snapshotIDsOf(images iter.Seq[rbd.Image]) snapshotIDs {
	ids := snapshotIDs{}
	for i := range images {
		if ids[i.DataPool] == nil {
			ids[i.DataPool] = sets.New[uint64]()
		}
		for _, snapshot := range i.Snapshots {
			ids[i.DataPool].Insert(snapshot.ID)
		}
	}
	return ids
}

// advance takes over a new state of the original. inPool are the snapshots of all images in its pool.
func (s succession) advance(original rbd.Image, inPool snapshotIDs) succession {
	if s.imageID != original.ID {
		s = succession{imageID: original.ID}
	}
	isOfOther := func(id uint64) bool {
		isOwn := slices.ContainsFunc(original.Snapshots, func(own rbd.Snapshot) bool { return own.ID == id })
		return !isOwn && inPool[original.DataPool].Has(id)
	}
	explain := func() {
		for isOfOther(s.explained + 1) {
			s.explained++
		}
	}
	for _, snapshot := range original.Snapshots {
		if snapshot.ID <= s.newest.ID {
			continue
		}
		explain()
		s.previous = rbd.Snapshot{}
		if s.explained+1 == snapshot.ID {
			s.previous = s.newest
		}
		s.newest, s.explained = snapshot, snapshot.ID
	}
	explain()
	return s
}

// complete returns the original with the snapshot before its newest one, if Ceph has removed that and it is known.
func (s succession) complete(original rbd.Image) rbd.Image {
	isAlone := len(original.Snapshots) == 1 && original.Newest().ID == s.newest.ID
	if isAlone && s.previous.ID != 0 {
		original.Snapshots = slices.Concat([]rbd.Snapshot{s.previous}, original.Snapshots)
	}
	return original
}

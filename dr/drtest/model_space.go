package drtest

import (
	"maps"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// maxMirrorSnapshots is the default of rbd_mirroring_max_mirroring_snapshots.
const maxMirrorSnapshots = 5

// ErrPoolFull is the model's answer to a write for which Ceph would wait until the pool has room again.
var ErrPoolFull = rbd.Error{Message: "the pool is full"}

// ModelPool is the space of a site's pool. It is only counted if Quota is set, and then replaces ModelSite.Available
// and ModelSite.Capacity. Unlike Ceph, the model frees space at once, and its figures are never out of date.
type ModelPool struct {
	// Quota is how many bytes the pool can store, and OtherData is what it stores beside the model's images.
	Quota, OtherData int64
	// HasBeenFull is true once a write has taken the last of the room, or has found none.
	HasBeenFull bool
	// discarded has the images that an admin has moved to the trash.
	discarded []*ModelImage
}

// poolObject is the same for all images and snapshots that share an object.
type poolObject struct {
	family  *ModelImage
	version uint64
}

// family returns the first of the images whose objects this one shares.
func (i *ModelImage) family() *ModelImage {
	for i.base != nil {
		i = i.base
	}
	return i
}

// shareWith makes the image a clone of a snapshot of base, which keeps those objects for as long as the clone exists.
func (i *ModelImage) shareWith(base *ModelImage) { i.base, i.inherited = base, slices.Clone(i.Head) }

// heldStates returns the states that take space for the image. The model lists every mirror snapshot of a primary
// image, whereas Ceph removes those that the peer is done with, and the newest but one if there are too many.
func (i *ModelImage) heldStates() [][]ModelObject {
	var states [][]ModelObject
	for _, s := range i.Snapshots {
		if s.ID >= i.received {
			states = append(states[:min(len(states), maxMirrorSnapshots-1)], i.Contents[s.ID])
		}
	}
	for _, s := range i.UserSnapshots {
		states = append(states, i.Contents[s.ID])
	}
	return append(append(states, i.userStates...), i.Head, i.inherited)
}

// countUses returns how many states have each of the pool's objects.
func (s *ModelSite) countUses() map[poolObject]int {
	images := slices.AppendSeq(slices.Clone(s.discarded), maps.Values(s.Images))
	for _, e := range s.trash {
		if e.image != nil {
			images = append(images, e.image)
		}
	}
	uses := map[poolObject]int{}
	for _, i := range images {
		family := i.family()
		for _, state := range i.heldStates() {
			for _, o := range state {
				if o.version != 0 {
					uses[poolObject{family, o.version}]++
				}
			}
		}
	}
	return uses
}

// Stored returns the bytes that the pool stores, including OtherData. Call it inside Model.Edit.
func (s *ModelSite) Stored() int64 { return s.OtherData + int64(len(s.countUses()))*ObjectSize }

// StoredInTrash returns the bytes that only the images in rbd-mirror's trash take. Call it inside Model.Edit.
func (s *ModelSite) StoredInTrash() int64 {
	all, trash := s.Stored(), s.trash
	defer func() { s.trash = trash }()
	s.trash = nil
	return all - s.Stored()
}

func (s *ModelSite) freeSpace(pool string) rbd.Space {
	if s.Quota == 0 {
		return rbd.Space{DataPool: pool, Available: s.Available, Capacity: s.Capacity}
	}
	return rbd.Space{DataPool: pool, Available: max(0, s.Quota-s.Stored()), Capacity: s.Quota}
}

// spaceOf counts the whole size of an image as used, unless the pool has a quota.
func (s *ModelSite) spaceOf(i *ModelImage) rbd.Space {
	found := s.freeSpace("pool")
	if found.Used = i.Size; s.Quota > 0 {
		found.Used = i.usage().Bytes
	}
	return found
}

// checkRoom fails if this many more bytes fill the pool.
func (s *ModelSite) checkRoom(bytes int64) error {
	if s.Quota > 0 && bytes > 0 && s.Stored()+bytes >= s.Quota {
		s.HasBeenFull = true
		return ErrPoolFull
	}
	return nil
}

// writerOf returns a function that writes an object of the image, unless the pool is full. Nothing else may change the
// pool between its calls.
func (s *ModelSite) writerOf(i *ModelImage) func(number int, label string) error {
	if s.Quota == 0 {
		return func(number int, label string) error { i.Head[number] = s.object(label); return nil }
	}
	uses := s.countUses()
	free := s.Quota - s.OtherData - int64(len(uses))*ObjectSize
	return func(number int, label string) error {
		if free <= 0 {
			s.HasBeenFull = true
			return ErrPoolFull
		}
		if isReplaced := uses[poolObject{i.family(), i.Head[number].version}] == 1; !isReplaced {
			free -= ObjectSize
		}
		i.Head[number], s.HasBeenFull = s.object(label), s.HasBeenFull || free <= 0
		return nil
	}
}

// flatten gives a clone its own copy of the objects that it shares with its parent.
func (s *ModelSite) flatten(i *ModelImage) error {
	var shared int64
	for number, o := range i.inherited[:min(len(i.inherited), len(i.Head))] {
		if o.version != 0 && o == i.Head[number] {
			shared += ObjectSize
		}
	}
	if err := s.checkRoom(shared); err != nil {
		return err
	}
	i.Parent, i.OpFeatures, i.parent, i.base, i.inherited = nil, nil, nil, nil, nil
	return nil
}

// addUserSnapshot only keeps the snapshot's objects for the count of the space, because nothing reads them.
func (s *ModelSite) addUserSnapshot(i *ModelImage, name string) {
	i.UserSnapshots = append(i.UserSnapshots, rbd.UserSnapshot{ID: s.next(), Name: name})
	i.userStates = append(i.userStates, slices.Clone(i.Head))
}

package drtest

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

type trashEntry struct {
	// image is nil once somebody else than the mirror daemon has removed it.
	image          *ModelImage
	moved, expires time.Time
	// isRemoving is true once the mirror daemon has tried to delete the image.
	isRemoving bool
}

func (s *ModelSite) moveToTrash(i *ModelImage) {
	delete(s.Images, i.name)
	s.trash = append(s.trash, &trashEntry{image: i, moved: time.Now(), expires: time.Now().Add(s.Delay.Duration())})
}

// emptyTrash only looks at the first entry, like rbd-mirror. An image with clones goes to the end of the queue.
func (s *ModelSite) emptyTrash() {
	if s.IsMirrorStopped || len(s.trash) == 0 || time.Now().Before(s.trash[0].expires) {
		return
	}
	first := s.trash[0]
	s.trash = s.trash[1:]
	if first.image != nil && len(s.descendantsOf(first.image)) > 0 {
		// rbd-mirror removes the snapshots from the oldest one, and stops at one that only exists for a clone.
		if len(s.descendantsOf(first.image)) == 1 {
			first.image.Snapshots = nil
		}
		first.isRemoving = true
		s.trash = append(s.trash, first)
	}
}

func (s *ModelSite) listTrash(key string) []rbd.TrashEntry {
	var entries []rbd.TrashEntry
	for _, e := range s.trash {
		if i := e.image; i != nil {
			entries = append(entries, rbd.TrashEntry{
				ID: i.ID, Name: i.name, Metadata: i.Metadata[key], Moved: e.moved, Expires: e.expires, Bytes: i.Size,
				IsUpperBound: true, Clones: s.childrenOf(i),
			})
		}
	}
	return entries
}

func (s *ModelSite) deletionsOf(name string) []rbd.Deletion {
	found := slices.Clone(s.deletions[name])
	for _, e := range s.listTrash("") {
		if e.Name == name {
			found = append(found, rbd.Deletion{ID: e.ID, IsCopy: true, Moved: e.Moved, Expires: e.Expires})
		}
	}
	return found
}

func (s *ModelSite) checkDeletable(i *ModelImage) error {
	if i.HasClient {
		return rbd.Error{Message: "a client has the image open", Number: rbd.Busy}
	}
	if len(s.descendantsOf(i)) > 0 {
		return errors.New("other images are clones of it")
	}
	return nil
}

func (s *ModelSite) deleteCopy(name, id string) error {
	if i := s.Images[name]; i != nil && i.ID == id {
		if err := s.checkDeletable(i); err != nil {
			return err
		}
		delete(s.Images, name)
	}
	for _, e := range s.trash {
		if e.image == nil || e.image.ID != id {
			continue
		}
		if err := s.checkDeletable(e.image); err != nil {
			return err
		}
		e.image = nil
	}
	return nil
}

// imageWithID also finds an image in the trash.
func (s *ModelSite) imageWithID(id string) *ModelImage {
	for _, i := range s.Images {
		if i.ID == id {
			return i
		}
	}
	for _, e := range s.trash {
		if e.image != nil && e.image.ID == id {
			return e.image
		}
	}
	return nil
}

// undeletion answers the requests that bring a deleted image back.
func (s *ModelSite) undeletion(operation string, args []any) (any, error) {
	name := args[0].(string)
	temporary := rbd.UndeletingName(name)
	switch operation {
	case "describe_deleted":
		i := s.imageWithID(name)
		deleted := rbd.DeletedCopy{Image: i.Image, WasResynced: i.NeedsResync}
		deleted.Mirroring, deleted.Report = rbd.Image{}.Mirroring, rbd.Report{}
		return deleted, nil
	case "compare_deleted":
		return s.imageWithID(name).compare(args[1].(uint64), args[2].(uint64)), nil
	case "copy_for_undeletion":
		origin := args[1].(rbd.Origin)
		target := s.Create(temporary, 0)
		objects, err := s.imageWithID(origin.ImageID).objectsAt(origin.Snapshot)
		if err := s.checkRoom((&ModelImage{Head: objects}).usage().Bytes); err != nil {
			return nil, err
		}
		target.Head = slices.Clone(objects)
		target.takeSettings(s.imageWithID(origin.ImageID))
		target.resize(int(origin.Size / ObjectSize))
		return target.ID, err
	}
	i := s.imageWithID(args[1].(string))
	if i == nil {
		return nil, ErrNoImage
	}
	if slices.ContainsFunc(s.trash, func(e *trashEntry) bool { return e.image == i && e.isRemoving }) {
		return nil, rbd.Error{Message: "the image is being removed", Number: rbd.Busy}
	}
	s.trash = slices.DeleteFunc(s.trash, func(e *trashEntry) bool { return e.image == i })
	delete(s.Images, temporary)
	i.name, i.Snapshots, s.Images[name] = name, nil, i
	i.Mirroring.State, i.Mirroring.Mode, i.Mirroring.GlobalID = "enabled", "snapshot", fmt.Sprint(s.next())
	s.setPrimary(i, true)
	return nil, nil
}

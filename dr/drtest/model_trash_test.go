package drtest

import (
	"errors"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

type trashEntry struct {
	// image is nil once somebody else than the mirror daemon has removed it.
	image          *modelImage
	moved, expires time.Time
}

func (s *modelSite) moveToTrash(i *modelImage) {
	delete(s.images, i.name)
	s.trash = append(s.trash, &trashEntry{image: i, moved: time.Now(), expires: time.Now().Add(s.delay.Duration())})
}

// emptyTrash only looks at the first entry, like rbd-mirror. An image with clones goes to the end of the queue.
func (s *modelSite) emptyTrash() {
	if s.isMirrorStopped || len(s.trash) == 0 || time.Now().Before(s.trash[0].expires) {
		return
	}
	first := s.trash[0]
	s.trash = s.trash[1:]
	if first.image != nil && len(s.descendantsOf(first.image)) > 0 {
		s.trash = append(s.trash, first)
	}
}

func (s *modelSite) listTrash(key string) []rbd.TrashEntry {
	var entries []rbd.TrashEntry
	for _, e := range s.trash {
		if i := e.image; i != nil {
			entries = append(entries, rbd.TrashEntry{
				ID: i.ID, Name: i.name, Metadata: i.metadata[key], Moved: e.moved, Expires: e.expires, Bytes: i.Size,
				IsUpperBound: true, Clones: s.childrenOf(i),
			})
		}
	}
	return entries
}

func (s *modelSite) deletionsOf(name string) []rbd.Deletion {
	found := slices.Clone(s.deletions[name])
	for _, e := range s.listTrash("") {
		if e.Name == name {
			found = append(found, rbd.Deletion{ID: e.ID, IsCopy: true, Moved: e.Moved, Expires: e.Expires})
		}
	}
	return found
}

func (s *modelSite) checkDeletable(i *modelImage) error {
	if i.hasClient {
		return rbd.Error{Message: "a client has the image open", Number: rbd.Busy}
	}
	if len(s.descendantsOf(i)) > 0 {
		return errors.New("other images are clones of it")
	}
	return nil
}

func (s *modelSite) deleteCopy(name, id string) error {
	if i := s.images[name]; i != nil && i.ID == id {
		if err := s.checkDeletable(i); err != nil {
			return err
		}
		delete(s.images, name)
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

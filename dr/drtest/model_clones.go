package drtest

import (
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

func (s *ModelSite) descendantsOf(i *ModelImage) []string {
	var children []string
	for name, child := range s.Images {
		if child.parent == i {
			children = append(children, name)
		}
	}
	slices.Sort(children)
	found := slices.Clone(i.Descendants)
	for _, name := range children {
		found = append(append(found, "pool/"+name), s.descendantsOf(s.Images[name])...)
	}
	return found
}

func (s *ModelSite) childrenOf(i *ModelImage) []string {
	found := slices.Clone(i.Descendants)
	for name, child := range s.Images {
		if child.parent == i {
			found = append(found, "pool/"+name)
		}
	}
	return found
}

func (s *ModelSite) removeImage(name string) error {
	if i := s.Images[name]; i != nil {
		if err := s.checkDeletable(i); err != nil {
			return err
		}
	}
	delete(s.Images, name)
	return nil
}

func (s *ModelSite) clone(i *ModelImage, snapshot uint64, name string) (*ModelImage, error) {
	objects, err := i.objectsAt(snapshot)
	if err != nil {
		return nil, err
	}
	target := s.Create(name, 0)
	target.Head, target.parent, target.Parent = slices.Clone(objects), i, &rbd.Parent{Pool: "pool", Image: i.name}
	target.resize(len(target.Head))
	target.takeSettings(i)
	target.shareWith(i)
	return target, nil
}

func (s *ModelSite) keep(i *ModelImage, snapshot uint64, name string) (rbd.Kept, error) {
	if !s.canClone(i) {
		return rbd.Kept{}, rbd.Error{Message: "invalid argument", Number: rbd.Unsupported}
	}
	target, err := s.clone(i, snapshot, name)
	if err != nil {
		return rbd.Kept{}, err
	}
	if snapshot == rbd.Head {
		snapshot = s.next()
		i.Contents[snapshot] = slices.Clone(i.Head)
	}
	own := rbd.UserSnapshot{ID: s.next(), Name: rbd.KeptSnapshot}
	target.UserSnapshots, target.Contents[own.ID] = []rbd.UserSnapshot{own}, slices.Clone(target.Head)
	return rbd.Kept{ID: target.ID, Snapshot: own.ID, ParentSnapshot: snapshot, Size: target.Size}, nil
}

func (s *ModelSite) restorePoint(i *ModelImage, objects []ModelObject) error {
	i.resize(max(len(i.Head), len(objects)))
	write := s.writerOf(i)
	for number, o := range slices.Concat(objects, make([]ModelObject, len(i.Head)-len(objects))) {
		if i.Head[number].Label == o.Label {
			continue
		}
		if err := write(number, o.Label); err != nil {
			return err
		}
	}
	return nil
}

// save copies the snapshot if Ceph can't clone it.
func (s *ModelSite) save(i *ModelImage, name string, record rbd.Saved) error {
	saved := &ModelImage{Head: slices.Clone(i.Contents[record.Snapshot])}
	if !s.canClone(i) {
		if err := s.checkRoom(saved.usage().Bytes); err != nil {
			return err
		}
	}
	target := s.Create(name, 0)
	target.saved, target.Head = &record, saved.Head
	if record.Point != nil {
		target.parent = i
	}
	if s.canClone(i) {
		target.shareWith(i)
	}
	return nil
}

func (s *ModelSite) restore(i, source *ModelImage) error {
	if source.saved.Point != nil {
		return s.restorePoint(i, source.Head)
	}
	if err := s.checkRoom(int64(len(differing(i.Head, source.Head, hasSameData))) * ObjectSize); err != nil {
		return err
	}
	i.Head, i.Snapshots = slices.Clone(source.Head), nil
	i.resize(int(source.saved.Size / ObjectSize))
	s.Snapshot(i, "primary", "primary")
	source.saved = nil
	return nil
}

func (s *ModelSite) rewrite(i *ModelImage, extents []rbd.Extent) error {
	write := s.writerOf(i)
	for _, extent := range extents {
		for number := extent.Offset / ObjectSize; number < (extent.Offset+extent.Length)/ObjectSize; number++ {
			if err := write(int(number), i.Head[number].Label); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *ModelSite) canClone(i *ModelImage) bool {
	return !strings.HasPrefix(s.Versions[0], "ceph version 18.") && !i.LacksLayering
}

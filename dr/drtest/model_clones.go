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
	return target, nil
}

func (s *ModelSite) keep(i *ModelImage, snapshot uint64, name string) (rbd.Kept, error) {
	if strings.HasPrefix(s.Versions[0], "ceph version 18.") || i.LacksLayering {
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

func (s *ModelSite) restorePoint(i *ModelImage, objects []ModelObject) {
	i.resize(max(len(i.Head), len(objects)))
	for number, o := range slices.Concat(objects, make([]ModelObject, len(i.Head)-len(objects))) {
		if i.Head[number].Label != o.Label {
			i.Head[number] = s.object(o.Label)
		}
	}
}

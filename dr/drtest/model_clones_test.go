package drtest

import (
	"maps"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

func (s *modelSite) descendantsOf(i *modelImage) []string {
	found := slices.Clone(i.descendants)
	for _, name := range slices.Sorted(maps.Keys(s.images)) {
		if child := s.images[name]; child.parent == i {
			found = append(append(found, "pool/"+name), s.descendantsOf(child)...)
		}
	}
	return found
}

func (s *modelSite) childrenOf(i *modelImage) []string {
	found := slices.Clone(i.descendants)
	for name, child := range s.images {
		if child.parent == i {
			found = append(found, "pool/"+name)
		}
	}
	return found
}

func (s *modelSite) removeImage(name string) error {
	if i := s.images[name]; i != nil {
		if err := s.checkDeletable(i); err != nil {
			return err
		}
	}
	delete(s.images, name)
	return nil
}

func (s *modelSite) clone(i *modelImage, snapshot uint64, name string) (*modelImage, error) {
	objects, err := i.objectsAt(snapshot)
	if err != nil {
		return nil, err
	}
	target := s.create(name, 0)
	target.head, target.parent, target.Parent = slices.Clone(objects), i, &rbd.Parent{Pool: "pool", Image: i.name}
	target.resize(len(target.head))
	return target, nil
}

func (s *modelSite) keep(i *modelImage, snapshot uint64, name string) (rbd.Kept, error) {
	if strings.HasPrefix(s.versions[0], "ceph version 18.") {
		return rbd.Kept{}, rbd.Error{Message: "invalid argument", Number: rbd.Unsupported}
	}
	target, err := s.clone(i, snapshot, name)
	if err != nil {
		return rbd.Kept{}, err
	}
	if snapshot == rbd.Head {
		snapshot = s.next()
		i.contents[snapshot] = slices.Clone(i.head)
	}
	own := rbd.UserSnapshot{ID: s.next(), Name: rbd.KeptSnapshot}
	target.UserSnapshots, target.contents[own.ID] = []rbd.UserSnapshot{own}, slices.Clone(target.head)
	return rbd.Kept{ID: target.ID, Snapshot: own.ID, ParentSnapshot: snapshot, Size: target.Size}, nil
}

// hasData returns whether the image has these objects, followed by zeros.
func (i *modelImage) hasData(objects []object) bool {
	padded := slices.Concat(objects, make([]object, max(0, len(i.head)-len(objects))))
	return slices.EqualFunc(i.head, padded, func(a, b object) bool { return a.label == b.label })
}

func (s *modelSite) restorePoint(i *modelImage, objects []object) {
	i.resize(max(len(i.head), len(objects)))
	for number, o := range slices.Concat(objects, make([]object, len(i.head)-len(objects))) {
		if i.head[number].label != o.label {
			i.head[number] = s.object(o.label)
		}
	}
}

package drtest

import (
	"fmt"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// objectsAt returns the objects of a snapshot, or of the head.
func (i *ModelImage) objectsAt(snapshot uint64) ([]ModelObject, error) {
	if snapshot == rbd.Head {
		return i.Head, nil
	}
	isMirrorSnapshot := slices.ContainsFunc(i.Snapshots, func(s rbd.Snapshot) bool { return s.ID == snapshot })
	isUserSnapshot := slices.ContainsFunc(i.UserSnapshots, func(s rbd.UserSnapshot) bool { return s.ID == snapshot })
	if !isMirrorSnapshot && !isUserSnapshot {
		return nil, ErrNoImage
	}
	return i.Contents[snapshot], nil
}

// isVisited returns whether a scan asks for the object.
func (i *ModelImage) isVisited(o ModelObject) bool {
	isMapped := o.version != 0 && !o.isUnmapped
	return isMapped || i.mapState != rbd.ValidMap
}

func (i *ModelImage) describeMap() rbd.ObjectMap {
	found := rbd.ObjectMap{State: i.mapState}
	for _, o := range i.Head {
		if i.isVisited(o) {
			found.Sets++
		}
	}
	return found
}

func (i *ModelImage) usage() (found rbd.Usage) {
	for number, o := range i.Head {
		if o != (ModelObject{}) {
			found.Bytes += ObjectSize
			found.Offsets = append(found.Offsets, int64(number)*ObjectSize)
		}
	}
	return found
}

func (i *ModelImage) versions(snapshot uint64, first, limit int64) (rbd.Versions, error) {
	objects, err := i.objectsAt(snapshot)
	found := rbd.Versions{Sets: map[int64]string{}, End: int64(len(objects)), HasMap: i.mapState == rbd.ValidMap}
	found.Written = map[int64]int64{}
	for number := first; number < found.End; number++ {
		o := objects[number]
		if !i.isVisited(o) {
			continue
		}
		if limit == 0 {
			found.End = number
			break
		}
		limit--
		i.Visits++
		if o.version != 0 {
			found.Sets[number], found.Written[number] = fmt.Sprint(o.version), o.Modified
		}
	}
	return found, err
}

func hasSameData(a, b ModelObject) bool { return a.Label == b.Label }

// differing returns the numbers of the objects in which two states differ. The shorter one ends in zeros.
func differing(a, b []ModelObject, isSame func(a, b ModelObject) bool) (numbers []int) {
	padding := make([]ModelObject, max(len(a), len(b)))
	a, b = slices.Concat(a, padding), slices.Concat(b, padding)
	for number := range padding {
		if !isSame(a[number], b[number]) {
			numbers = append(numbers, number)
		}
	}
	return numbers
}

func (i *ModelImage) differingSets(
	source *ModelImage, snapshot, common uint64, readsData bool,
) (rbd.ObjectSets, error) {
	if source == nil {
		return nil, ErrNoImage
	}
	wanted, err := source.objectsAt(snapshot)
	numbers := differing(i.Head, wanted, func(a, b ModelObject) bool { return a.version == 0 && b.version == 0 })
	if before, exists := i.Contents[common]; exists {
		numbers = differing(i.Head, before, func(a, b ModelObject) bool { return a.version == b.version })
	}
	if readsData {
		written := differing(i.Head, wanted, hasSameData)
		numbers = slices.DeleteFunc(numbers, func(number int) bool { return !slices.Contains(written, number) })
	}
	sets := make(rbd.ObjectSets, max(len(i.Head), len(wanted), len(i.Contents[common]))/8+1)
	for _, number := range numbers {
		sets[number/8] |= 1 << (number % 8)
	}
	return sets, err
}

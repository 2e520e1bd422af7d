package disasters

import (
	"math/rand/v2"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
)

const (
	// The seeds that are a multiple of tightSeeds have tight pools.
	tightSeeds = 4
	// The application overwrites all of its data in each interval, and only the reserve of a pool absorbs that. So the
	// pools are large, and the data of others leaves the namespace this many objects.
	poolObjects  = 1000
	leastObjects = 130
	mostObjects  = 200
)

// tighten gives the pools a quota, in some runs. It has random numbers of its own, which the other runs don't miss.
func (w *world) tighten(seed uint64) {
	if seed%tightSeeds != 0 {
		return
	}
	w.spaceRandom = rand.New(rand.NewPCG(seed, 1))
	for _, s := range w.sites() {
		room := leastObjects + w.spaceRandom.Int64N(mostObjects-leastObjects)
		w.note("%s has room for %d of %d objects", s.Name, room, poolObjects)
		w.Model.Edit(func() {
			s.model.Quota, s.model.OtherData = poolObjects*drtest.ObjectSize, (poolObjects-room)*drtest.ObjectSize
		})
	}
}

// makeRoomForTrash is the admin who has agreed that a discarded image takes space for a week. Without that, a few
// failbacks leave the application itself no room to write, whatever the commands and the agents do.
func (w *world) makeRoomForTrash() {
	if w.spaceRandom == nil {
		return
	}
	for _, s := range w.sites() {
		w.Model.Edit(func() {
			inTrash := s.model.StoredInTrash()
			s.model.OtherData -= inTrash - s.roomForTrash
			s.roomForTrash = inTrash
		})
	}
}

// executeSqueezed is execute for a command that goes back to a point while the application is stopped. In a tight run,
// others can take nearly all the room that is left for that long, so that only the command's own check protects a pool.
func (w *world) executeSqueezed(i invocation) ending {
	if w.spaceRandom == nil || w.spaceRandom.IntN(3) == 0 {
		return w.execute(i)
	}
	// What is still on its way would fill the pool without any command. The agents rest, so that no point expires.
	for _, d := range w.disks {
		if image := w.home.Image(d.id); w.phase != outage && image.IsMirrored() && image.IsPrimary() {
			w.home.RBD("mirror image snapshot pool/%s", d.image())
		}
	}
	time.Sleep(interval)
	s := w.sites()[w.spaceRandom.IntN(2)]
	if w.phase == outage {
		s = w.standby
	}
	room := 1 + w.spaceRandom.Int64N(int64(2*firstObjects*len(w.disks)))
	w.note("squeeze %s to %d objects", s.Name, room)
	var taken int64
	w.Model.Edit(func() {
		taken = max(0, s.model.Quota-s.model.Stored()-room*drtest.ObjectSize)
		s.model.OtherData += taken
	})
	defer w.Model.Edit(func() { s.model.OtherData -= taken })
	e := w.execute(i)
	if e.lacksRoom() {
		w.count("%s: refused in a squeezed pool", i.name)
	} else if e.err == nil {
		w.count("%s: succeeded in a squeezed pool", i.name)
	}
	return e
}

func (e ending) lacksRoom() bool {
	return e.err != nil && strings.Contains(e.err.Error(), "going back can take")
}

func (w *world) checkNeverFull() {
	if w.spaceRandom == nil {
		return
	}
	for _, s := range w.sites() {
		var hasBeenFull bool
		w.Model.Edit(func() { hasBeenFull = s.model.HasBeenFull })
		w.check(poolsNeverFill, !hasBeenFull, "the pool in %s has been full", s.Name)
	}
}

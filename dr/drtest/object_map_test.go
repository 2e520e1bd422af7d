package drtest

import (
	"encoding/json"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// thinImage has 8,192 possible objects, which is several batches of a comparison.
var thinImage = []string{"--size=32768K"}

// farObject is in the last batch of a thin image, and unusedObject is one that nobody has written.
const farObject, unusedObject = 8000, 7001

// writeObject writes one object. A late write doesn't go through librbd, but updates the object map like the kernel.
func (s *site) writeObject(name string, number int, label string, isLate bool) {
	s.t.Helper()
	require.NoError(s.t, s.Write(s.t.Context(), imageOf(name), append(make([]*string, number), &label), isLate))
}

// changeMap changes the object map of an image's head without changing the objects. verb is unmap, invalidate-map or,
// with real Ceph, map.
func (s *site) changeMap(name, verb string, number int) {
	s.t.Helper()
	model, isModel := s.ceph.(*modelSite)
	if !isModel {
		_, err := s.ceph.(scriptedClient).client(s.t.Context(), verb, imageOf(name), number)
		require.NoError(s.t, err)
		return
	}
	model.edit(func() {
		if i := model.images[imageOf(name)]; verb == "unmap" {
			i.head[number].isUnmapped = true
		} else {
			i.mapState = rbd.InvalidMap
		}
	})
}

// readAsPod returns what a client of a primary image reads if it believes the object map.
func (s *site) readAsPod(name string) content {
	s.t.Helper()
	data := s.read(name)
	model, isModel := s.ceph.(*modelSite)
	if !isModel {
		out, err := s.ceph.(scriptedClient).client(s.t.Context(), "read-with-lock", imageOf(name), nil)
		require.NoError(s.t, err)
		require.NoError(s.t, json.Unmarshal(out, &data))
		return data
	}
	model.edit(func() {
		i := model.images[imageOf(name)]
		for number, o := range i.head {
			if !i.isVisited(o) {
				data[number] = ""
			}
		}
	})
	return data
}

// withThin gives east protected raw block volumes that have data at their start, and in farObject.
func (w *world) withThin(names ...string) *world {
	w.t.Helper()
	for _, name := range names {
		w.east.provision(name, name, thinImage...)
		w.east.makeBlock(name)
		w.east.writeObject(name, 0, "first", false)
		w.east.writeObject(name, farObject, "first", false)
	}
	w.command().must(protectEvery("1d"))
	return w
}

// mapFaults are the states of a thin volume, by the name of the volume.
var mapFaults = map[string]struct {
	cause         func(w *world, name string)
	want          volume.VerificationResult
	needsRealCeph bool
}{
	"healthy": {want: volume.Equal, cause: func(*world, string) {}},
	"new-object-of-zeros": {want: volume.Equal, cause: func(w *world, name string) {
		w.east.writeObject(name, unusedObject, "", false)
	}},
	"spoiled": {want: volume.Different, cause: func(w *world, name string) {
		w.west.writeObject(name, farObject, "spoiled", true)
	}},
	"extra-object": {want: volume.Different, cause: func(w *world, name string) {
		w.west.writeObject(name, unusedObject, "extra", true)
	}},
	"copy-hides-an-object": {want: volume.Different, cause: func(w *world, name string) {
		w.west.changeMap(name, "unmap", farObject)
	}},
	"copy-maps-no-object": {want: volume.Different, needsRealCeph: true, cause: func(w *world, name string) {
		w.west.changeMap(name, "map", unusedObject)
	}},
	"original-maps-no-object": {want: volume.Different, needsRealCeph: true, cause: func(w *world, name string) {
		w.east.changeMap(name, "map", unusedObject)
	}},
	"invalid": {want: volume.Equal, cause: func(w *world, name string) {
		w.west.changeMap(name, "unmap", farObject)
		w.west.changeMap(name, "invalidate-map", 0)
	}},
	"invalid-with-extra-object": {want: volume.Different, cause: func(w *world, name string) {
		w.west.writeObject(name, unusedObject, "extra", true)
		w.west.changeMap(name, "unmap", unusedObject)
		w.west.changeMap(name, "invalidate-map", 0)
	}},
}

func (w *world) possibleMapFaults() []string {
	return volume.Filter(slices.Sorted(maps.Keys(mapFaults)),
		func(name string) bool { return w.model == nil || !mapFaults[name].needsRealCeph })
}

func TestVerifyFindsFaultsOfTheObjectMapsAndRepairsThem(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		names := w.possibleMapFaults()
		w.withThin(names...)
		together(t, names, func(name string) {
			mapFaults[name].cause(w, name)
			w.mirror(w.east, w.west, name)
		})
		want, data := map[string]volume.VerificationResult{}, map[string]content{}
		for _, name := range names {
			want[name], data[name] = mapFaults[name].want, w.east.readAsPod(name)
		}
		c := w.command()
		require.Error(t, runVerify(c))
		require.Equal(t, want, c.verifications(), c.output())

		w.command().must(repair)
		c = w.command()
		c.choices.SkipComparison = true
		c.must(toWest)
		for _, name := range names {
			requireData(t, data[name], w.west.readAsPod(name), name)
		}
	})
}

func TestFailoverFindsFaultsOfTheObjectMapsThatComeAfterItsPreparation(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		names := w.possibleMapFaults()
		data := map[string]content{}
		w.withThin(names...).command().stopWhenAsked(func() {
			together(t, names, func(name string) { mapFaults[name].cause(w, name) })
			for _, name := range names {
				data[name] = w.east.readAsPod(name)
			}
		}).must(toWest)
		for _, name := range names {
			requireData(t, data[name], w.west.readAsPod(name), name)
		}
	})
}

// The first write to the object would enter it in the map, and the application would read its old data.
func TestRepairLeavesAnObjectAloneThatTheOriginalHides(t *testing.T) {
	t.Parallel()
	withRealCeph(t, func(t *testing.T, w *world) {
		w.withThin("a").east.changeMap("a", "unmap", farObject)
		want := w.east.readAsPod("a")
		require.Empty(t, want[farObject])
		require.ErrorContains(t, toWest(w.command()), "its object map lacks object 8000")
		requireData(t, want, w.east.readAsPod("a"), "east")

		w.east.rbd("object-map rebuild --no-progress pool/%s", imageOf("a"))
		w.command().must(toWest)
		require.Equal(t, "first", w.west.readAsPod("a")[farObject])
	})
}

func TestObjectsOfAStripedImageAreListedInWholeSets(t *testing.T) {
	t.Parallel()
	withRealCeph(t, func(t *testing.T, w *world) {
		w.east.provision("a", "a", "--size=48M", "--stripe-unit=4096", "--stripe-count=3")
		for _, number := range []int{0, 2, 4, 9000, 9001, 9002} {
			w.east.writeObject("a", number, "first", false)
		}
		found, err := w.east.pool().ObjectMap(t.Context(), imageOf("a"))
		require.NoError(t, err)
		require.Equal(t, rbd.ObjectMap{State: rbd.ValidMap, Sets: 3}, found)
		for _, c := range []struct {
			first, set, end int64
			want            string
		}{{0, 0, 1, `^\d+,-,\d+$`}, {1, 1, 3000, `^-,\d+,-$`}, {2, 3000, 4096, `^\d+,\d+,\d+$`}} {
			versions, err := w.east.pool().ObjectVersions(t.Context(), imageOf("a"), rbd.Head, c.first, 1)
			require.NoError(t, err)
			require.Len(t, versions.Sets, 1)
			require.Regexp(t, c.want, versions.Sets[c.set])
			require.Equal(t, c.end, versions.End)
		}
	})
}

package verify_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// mapFaults are the states of a thin volume, by the name of the volume.
var mapFaults = map[string]struct {
	cause         func(w *drtest.World, name string)
	want          volume.VerificationResult
	needsRealCeph bool
}{
	"healthy": {want: volume.Equal, cause: func(*drtest.World, string) {}},
	"new-object-of-zeros": {want: volume.Equal, cause: func(w *drtest.World, name string) {
		w.East.WriteObject(name, drtest.UnusedObject, "", false)
	}},
	"spoiled": {want: volume.Different, cause: func(w *drtest.World, name string) {
		w.West.WriteObject(name, drtest.FarObject, "spoiled", true)
	}},
	"extra-object": {want: volume.Different, cause: func(w *drtest.World, name string) {
		w.West.WriteObject(name, drtest.UnusedObject, "extra", true)
	}},
	"copy-hides-an-object": {want: volume.Different, cause: func(w *drtest.World, name string) {
		w.West.ChangeMap(name, "unmap", drtest.FarObject)
	}},
	"copy-maps-no-object": {want: volume.Different, needsRealCeph: true, cause: func(w *drtest.World, name string) {
		w.West.ChangeMap(name, "map", drtest.UnusedObject)
	}},
	"original-maps-no-object": {want: volume.Different, needsRealCeph: true, cause: func(w *drtest.World, name string) {
		w.East.ChangeMap(name, "map", drtest.UnusedObject)
	}},
	"invalid": {want: volume.Equal, cause: func(w *drtest.World, name string) {
		w.West.ChangeMap(name, "unmap", drtest.FarObject)
		w.West.ChangeMap(name, "invalidate-map", 0)
	}},
	"invalid-with-extra-object": {want: volume.Different, cause: func(w *drtest.World, name string) {
		w.West.WriteObject(name, drtest.UnusedObject, "extra", true)
		w.West.ChangeMap(name, "unmap", drtest.UnusedObject)
		w.West.ChangeMap(name, "invalidate-map", 0)
	}},
}

func possibleMapFaults(w *drtest.World) []string {
	return volume.Filter(slices.Sorted(maps.Keys(mapFaults)),
		func(name string) bool { return w.Model == nil || !mapFaults[name].needsRealCeph })
}

func TestVerifyFindsFaultsOfTheObjectMapsAndRepairsThem(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		names := possibleMapFaults(w)
		w.WithThin(names...)
		drtest.Together(t, names, func(name string) {
			mapFaults[name].cause(w, name)
			w.Mirror(w.East, w.West, name)
		})
		want, data := map[string]volume.VerificationResult{}, map[string]drtest.Content{}
		for _, name := range names {
			want[name], data[name] = mapFaults[name].want, w.East.ReadAsPod(name)
		}
		c := w.Command()
		require.Error(t, drtest.RunVerify(c))
		require.Equal(t, want, c.Verifications(), c.Output())

		w.Command().Must(drtest.Repair)
		c = w.Command()
		c.Choices.SkipComparison = true
		c.Must(drtest.ToWest)
		for _, name := range names {
			drtest.RequireData(t, data[name], w.West.ReadAsPod(name), name)
		}
	})
}

func TestFailoverFindsFaultsOfTheObjectMapsThatComeAfterItsPreparation(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		names := possibleMapFaults(w)
		data := map[string]drtest.Content{}
		w.WithThin(names...).Command().StopWhenAsked(func() {
			drtest.Together(t, names, func(name string) { mapFaults[name].cause(w, name) })
			for _, name := range names {
				data[name] = w.East.ReadAsPod(name)
			}
		}).Must(drtest.ToWest)
		for _, name := range names {
			drtest.RequireData(t, data[name], w.West.ReadAsPod(name), name)
		}
	})
}

// The first write to the object would enter it in the map, and the application would read its old data.
func TestRepairLeavesAnObjectAloneThatTheOriginalHides(t *testing.T) {
	t.Parallel()
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		w.WithThin("a").East.ChangeMap("a", "unmap", drtest.FarObject)
		want := w.East.ReadAsPod("a")
		require.Empty(t, want[drtest.FarObject])
		require.ErrorContains(t, drtest.ToWest(w.Command()), "its object map lacks object 8000")
		drtest.RequireData(t, want, w.East.ReadAsPod("a"), "east")

		w.East.RBD("object-map rebuild --no-progress pool/%s", drtest.ImageOf("a"))
		w.Command().Must(drtest.ToWest)
		require.Equal(t, "first", w.West.ReadAsPod("a")[drtest.FarObject])
	})
}

func TestObjectsOfAStripedImageAreListedInWholeSets(t *testing.T) {
	t.Parallel()
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		w.East.Provision("a", "a", "--size=48M", "--stripe-unit=4096", "--stripe-count=3")
		for _, number := range []int{0, 2, 4, 9000, 9001, 9002} {
			w.East.WriteObject("a", number, "first", false)
		}
		found, err := w.East.Pool().ObjectMap(t.Context(), drtest.ImageOf("a"))
		require.NoError(t, err)
		require.Equal(t, rbd.ObjectMap{State: rbd.ValidMap, Sets: 3}, found)
		for _, c := range []struct {
			first, set, end int64
			want            string
		}{{0, 0, 1, `^\d+,-,\d+$`}, {1, 1, 3000, `^-,\d+,-$`}, {2, 3000, 4096, `^\d+,\d+,\d+$`}} {
			versions, err := w.East.Pool().ObjectVersions(t.Context(), drtest.ImageOf("a"), rbd.Head, c.first, 1)
			require.NoError(t, err)
			require.Len(t, versions.Sets, 1)
			require.Regexp(t, c.want, versions.Sets[c.set])
			require.Equal(t, c.end, versions.End)
		}
	})
}

package verify_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// loseWriteOfZeros writes real zeros into an object in east, which rbd-mirror never copies.
func loseWriteOfZeros(w *drtest.World, name string) {
	w.T.Helper()
	w.WriteDelayed(name, "")
	w.Mirror(w.East, w.West, name)
}

func setMapOptions(s *drtest.Site, name, options string) {
	s.T.Helper()
	s.EditVolume(name, func(pv *corev1.PersistentVolume) { pv.Spec.CSI.VolumeAttributes["mapOptions"] = options })
}

func TestZerosAreDamageUnlessTrimmingExplainsThem(t *testing.T) {
	t.Parallel()
	kinds := map[string]struct {
		mapOptions string
		cause      func(w *drtest.World, name string)
		want       volume.VerificationResult
	}{
		"written-with-notrim": {"krbd:notrim,noshare", loseWriteOfZeros, volume.Different},
		"written":             {"", loseWriteOfZeros, volume.Different},
		"removed-with-notrim": {"notrim", (*drtest.World).Trim, volume.Different},
		"removed":             {"", (*drtest.World).Deallocate, volume.Different},
		"trimmed":             {"", (*drtest.World).Trim, volume.Equal},
	}
	names := slices.Sorted(maps.Keys(kinds))
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		for _, name := range names {
			w.East.Provision(name, name, drtest.OnlyLayering...)
			setMapOptions(w.East, name, kinds[name].mapOptions)
			require.NoError(t,
				w.East.WriteObjects(t.Context(), drtest.ImageOf(name), slices.Repeat([]*string{new("old")}, 9), false))
		}
		drtest.Together(t, names, func(name string) {
			w.Command(name).Must(drtest.ProtectEvery("1d"))
			kinds[name].cause(w, name)
			require.NotEqual(t, w.East.Read(name), w.West.Read(name), name)
		})
		a := w.StartAgents()
		a.Settle()
		require.Equal(t, len(names), a.OfEast.VerifyAll())
		a.Settle()
		for name, found := range w.Command().Status() {
			isDamaged := kinds[name].want == volume.Different
			require.Equal(t, kinds[name].want, found.Verification.Result, name)
			require.Equal(t, isDamaged, strings.Contains(drtest.Encode(found.Problems), "--repair"), name)
			require.Equal(t, kinds[name].want, a.OfWest.Status(name).Verification.Result, name)
			require.Equal(t, isDamaged,
				strings.Contains(drtest.Encode(a.OfEast.Status(name).Problems), "--repair"), name)
		}
		c := w.Command("written")
		c.DryRun = true
		require.Contains(t, c.Must(drtest.ForceDamaged), "4Ki of it didn't match the original")

		a.OfEast = w.NewAgent(w.East, w.West)
		a.OfEast.Repair = true
		a.Round()
		require.Equal(t, len(names)-1, a.OfEast.VerifyAll())
		w.Disaster()
		w.Command().Must(drtest.ForceDamaged)
		for _, name := range names {
			require.Empty(t, w.East.Read(name)[2], name)
			require.Equal(t, name != "trimmed", slices.Equal(w.East.Read(name), w.West.Read(name)), name)
		}
	})
}

package drtest

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// loseWriteOfZeros writes real zeros into an object in east, which rbd-mirror never copies.
func (w *world) loseWriteOfZeros(name string) {
	w.t.Helper()
	w.writeDelayed(name, "")
	w.mirror(w.east, w.west, name)
}

func (s *site) setMapOptions(name, options string) {
	s.t.Helper()
	s.editVolume(name, func(pv *corev1.PersistentVolume) { pv.Spec.CSI.VolumeAttributes["mapOptions"] = options })
}

func TestZerosAreDamageUnlessTrimmingExplainsThem(t *testing.T) {
	t.Parallel()
	kinds := map[string]struct {
		mapOptions string
		cause      func(w *world, name string)
		want       volume.VerificationResult
	}{
		"written-with-notrim": {"krbd:notrim,noshare", (*world).loseWriteOfZeros, volume.Different},
		"written":             {"", (*world).loseWriteOfZeros, volume.Different},
		"removed-with-notrim": {"notrim", (*world).trim, volume.Different},
		"trimmed":             {"", (*world).trim, volume.Equal},
	}
	names := slices.Sorted(maps.Keys(kinds))
	withEachCeph(t, func(t *testing.T, w *world) {
		for _, name := range names {
			w.east.provision(name, name, onlyLayering...)
			w.east.setMapOptions(name, kinds[name].mapOptions)
			require.NoError(t, w.east.Write(t.Context(), imageOf(name), slices.Repeat([]*string{new("old")}, 9), false))
		}
		together(t, names, func(name string) {
			w.command(name).must(protectEvery("1d"))
			kinds[name].cause(w, name)
			require.NotEqual(t, w.east.read(name), w.west.read(name), name)
		})
		a := w.startAgents()
		a.settle()
		require.Equal(t, len(names), a.ofEast.verifyAll())
		a.settle()
		for name, found := range w.command().status() {
			isDamaged := kinds[name].want == volume.Different
			require.Equal(t, kinds[name].want, found.Verification.Result, name)
			require.Equal(t, isDamaged, strings.Contains(encode(found.Problems), "--repair"), name)
			require.Equal(t, kinds[name].want, a.ofWest.status(name).Verification.Result, name)
			require.Equal(t, isDamaged, a.ofEast.status(name).State == status.Problem, name)
		}
		c := w.command("written")
		c.DryRun = true
		require.Contains(t, c.must(forceDamaged), "4Ki of it didn't match the original")

		a.ofEast = w.newAgent(w.east, w.west)
		a.ofEast.Repair = true
		a.round()
		require.Equal(t, len(names)-1, a.ofEast.verifyAll())
		w.disaster()
		w.command().must(forceDamaged)
		for _, name := range names {
			require.Empty(t, w.east.read(name)[2], name)
			require.Equal(t, name != "trimmed", slices.Equal(w.east.read(name), w.west.read(name)), name)
		}
	})
}

//go:build linux

package drtest

import (
	"bytes"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

// withBlueStore is like withRealCeph, for a test that depends on the holes inside of objects.
func withBlueStore(t *testing.T, test func(*testing.T, *world)) {
	t.Helper()
	if len(realReleases) == 0 {
		t.Skip("it needs real Ceph: run make e2e-volumes")
	}
	for release := range strings.FieldsSeq(os.Getenv("ROOK_CLUSTERSET_CEPH")) {
		t.Run("Ceph "+release, func(t *testing.T) {
			t.Parallel()
			test(t, startBlueStore(t, release))
		})
	}
}

func startBlueStore(t testing.TB, release string) *world {
	t.Helper()
	pair, err := plainceph.StartWithBlueStore(t.Context(), release)
	require.NoError(t, err)
	t.Cleanup(pair.Stop)
	east := realCeph{pair.East, rbd.NewSession(pair.East.Stream)}
	west := realCeph{pair.West, rbd.NewSession(pair.West.Stream)}
	return newWorld(t, east, west, pair)
}

func TestRepairTellsHolesFromZerosInOneObject(t *testing.T) {
	t.Parallel()
	layouts := map[string][]string{
		"plain":   {"--object-size=1M", "--image-feature=layering"},
		"striped": {"--object-size=512K", "--image-feature=layering", "--stripe-unit=65536", "--stripe-count=2"},
	}
	withBlueStore(t, func(t *testing.T, w *world) {
		together(t, slices.Sorted(maps.Keys(layouts)), func(name string) {
			export := func(s *site) []byte { return s.rbd("export --no-progress pool/%s -", imageOf(name)) }
			w.east.provision(name, name, layouts[name]...)
			objects := w.east.image(name).StripeCount
			data := slices.Repeat([]*string{new("old")}, objects)
			require.NoError(t, w.east.Write(t.Context(), imageOf(name), data, false))
			w.command(name).must(protectEvery("1d"))
			old := export(w.west)
			_, err := w.east.ceph.(realCeph).client(t.Context(), "zero-and-punch", imageOf(name), nil)
			require.NoError(t, err)
			w.mirror(w.east, w.west, name)
			want := export(w.east)

			c := w.command(name)
			require.ErrorContains(t, runVerify(c), "different: 4Ki", name)
			require.EqualValues(t, 128<<10, c.report.Results[0].Verification.TrimmedBytes, name)

			w.command(name).must(repair)
			withTrimmedSpace := slices.Concat(want[:64<<10], old[64<<10:192<<10], want[192<<10:])
			require.True(t, bytes.Equal(withTrimmedSpace, export(w.west)), "%s: only the zeros are repaired", name)

			w.command(name).must(repairWithFill)
			require.True(t, bytes.Equal(want, export(w.east)), "%s: the original", name)
			require.True(t, bytes.Equal(want, export(w.west)), "%s: the copy", name)
		})
	})
}

//go:build linux

package verify_test

import (
	"bytes"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
)

// withBlueStore is like WithRealCeph, for a test that depends on the holes inside of objects.
func withBlueStore(t *testing.T, test func(*testing.T, *drtest.World)) {
	t.Helper()
	drtest.ForEachRelease(t, func(t *testing.T, release string) { test(t, drtest.StartBlueStore(t, release)) })
}

func TestRepairTellsHolesFromZerosInOneObject(t *testing.T) {
	t.Parallel()
	layouts := map[string][]string{
		"plain":   {"--object-size=1M", "--image-feature=layering"},
		"striped": {"--object-size=512K", "--image-feature=layering", "--stripe-unit=65536", "--stripe-count=2"},
	}
	withBlueStore(t, func(t *testing.T, w *drtest.World) {
		drtest.Together(t, slices.Sorted(maps.Keys(layouts)), func(name string) {
			export := func(s *drtest.Site) []byte {
				return s.RBD("export --no-progress pool/%s -", drtest.ImageOf(name))
			}
			w.East.Provision(name, name, layouts[name]...)
			objects := w.East.Image(name).StripeCount
			data := slices.Repeat([]*string{new("old")}, objects)
			require.NoError(t, w.East.WriteObjects(t.Context(), drtest.ImageOf(name), data, false))
			w.Command(name).Must(drtest.ProtectEvery("1d"))
			old := export(w.West)
			_, err := w.East.Ceph.(drtest.RealCeph).Client(t.Context(), "zero-and-punch", drtest.ImageOf(name), nil)
			require.NoError(t, err)
			w.Mirror(w.East, w.West, name)
			want := export(w.East)

			c := w.Command(name)
			require.ErrorContains(t, drtest.RunVerify(c), "different: 4Ki", name)
			require.EqualValues(t, 128<<10, c.Report.Results[0].Verification.TrimmedBytes, name)

			w.Command(name).Must(drtest.Repair)
			withTrimmedSpace := slices.Concat(want[:64<<10], old[64<<10:192<<10], want[192<<10:])
			require.True(t, bytes.Equal(withTrimmedSpace, export(w.West)), "%s: only the zeros are repaired", name)

			w.Command(name).Must(drtest.RepairWithFill)
			require.True(t, bytes.Equal(want, export(w.East)), "%s: the original", name)
			require.True(t, bytes.Equal(want, export(w.West)), "%s: the copy", name)
		})
	})
}

//go:build linux

package rbd_test

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// reportOfCeph returns the reports on the volume a as the rbd program shows them, without its placeholders.
func reportOfCeph(s *drtest.Site) (report rbd.Report) {
	s.T.Helper()
	require.NoError(s.T,
		json.Unmarshal(s.RBD("mirror image status --format=json pool/%s", drtest.ImageOf("a")), &report))
	report.Peers = slices.DeleteFunc(append([]rbd.Report{}, report.Peers...), rbd.Report.IsMissing)
	if report.IsMissing() {
		return rbd.Report{Peers: report.Peers}
	}
	return report
}

// requireReportOfCeph waits for a report, and then requires that the script reads the same as the rbd program.
func requireReportOfCeph(w *drtest.World, s *drtest.Site, isExpected func(rbd.Report) bool) {
	w.T.Helper()
	w.Await("the report has arrived in "+s.Name, func() bool { return isExpected(reportOfCeph(s)) })
	before := reportOfCeph(s)
	ours, err := s.Pool().Report(w.T.Context(), drtest.ImageOf("a"))
	require.NoError(w.T, err)
	// A new report can arrive between the reads.
	require.Contains(w.T, []rbd.Report{before, reportOfCeph(s)}, ours)
}

// Without rbd-mirror in east, only west reports on the copy, as in a one-way mirror.
func TestReportsOfAOneWayMirrorAreThoseOfCephAndStayCurrent(t *testing.T) {
	t.Parallel()
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		require.NoError(t, w.East.StopMirror(t.Context()))
		missing, err := w.WithVolumes("a").East.Pool().Report(t.Context(), drtest.ImageOf("a"))
		require.NoError(t, err)
		require.True(t, missing.IsMissing())

		w.Command().Must(drtest.ProtectEvery("1d"))
		requireReportOfCeph(w, w.West, func(r rbd.Report) bool { return r.State == rbd.Replaying })
		requireReportOfCeph(w, w.East, rbd.Report.HasLivePeer)

		var catalog rbd.Catalog
		stateInCatalog := func(pool rbd.Pool) string {
			require.NoError(t, catalog.Update(t.Context(), pool))
			return catalog.Entries()[drtest.ImageOf("a")].Image.Report.State
		}
		require.Equal(t, rbd.Replaying, stateInCatalog(w.West.Pool()))
		watched := w.Command()
		watched.Before = func(_ *drtest.Site, request string) error {
			require.NotContains(t, request, "describe", "a copy that is being replayed is read again")
			return nil
		}
		watchedPool := rbd.Pool{Name: "pool", Call: w.West.Cluster(watched).RBD("rook-west")}
		require.Equal(t, rbd.Replaying, stateInCatalog(watchedPool))

		require.NoError(t, w.West.StopMirror(t.Context()))
		requireReportOfCeph(w, w.West, rbd.Report.IsDown)
		require.Contains(t, stateInCatalog(w.West.Pool()), "down+")
	})
}

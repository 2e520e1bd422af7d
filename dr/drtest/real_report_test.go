//go:build linux

package drtest

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// reportOfCeph returns the reports on the volume a as the rbd program shows them, without its placeholders.
func (s *site) reportOfCeph() (report rbd.Report) {
	s.t.Helper()
	require.NoError(s.t, json.Unmarshal(s.rbd("mirror image status --format=json pool/%s", imageOf("a")), &report))
	report.Peers = slices.DeleteFunc(append([]rbd.Report{}, report.Peers...), rbd.Report.IsMissing)
	if report.IsMissing() {
		return rbd.Report{Peers: report.Peers}
	}
	return report
}

// requireReportOfCeph waits for a report, and then requires that the script reads the same as the rbd program.
func (w *world) requireReportOfCeph(s *site, isExpected func(rbd.Report) bool) {
	w.t.Helper()
	w.await("the report has arrived in "+s.name, func() bool { return isExpected(s.reportOfCeph()) })
	before := s.reportOfCeph()
	ours, err := s.pool().Report(w.t.Context(), imageOf("a"))
	require.NoError(w.t, err)
	// A new report can arrive between the reads.
	require.Contains(w.t, []rbd.Report{before, s.reportOfCeph()}, ours)
}

// Without rbd-mirror in east, only west reports on the copy, as in a one-way mirror.
func TestReportsOfAOneWayMirrorAreThoseOfCephAndStayCurrent(t *testing.T) {
	t.Parallel()
	withRealCeph(t, func(t *testing.T, w *world) {
		require.NoError(t, w.east.StopMirror(t.Context()))
		missing, err := w.withVolumes("a").east.pool().Report(t.Context(), imageOf("a"))
		require.NoError(t, err)
		require.True(t, missing.IsMissing())

		w.command().must(protectEvery("1d"))
		w.requireReportOfCeph(w.west, func(r rbd.Report) bool { return r.State == rbd.Replaying })
		w.requireReportOfCeph(w.east, rbd.Report.HasLivePeer)

		var catalog rbd.Catalog
		stateInCatalog := func(pool rbd.Pool) string {
			require.NoError(t, catalog.Update(t.Context(), pool))
			return catalog.Entries()[imageOf("a")].Image.Report.State
		}
		require.Equal(t, rbd.Replaying, stateInCatalog(w.west.pool()))
		watched := w.command()
		watched.before = func(_ *site, request string) error {
			require.NotContains(t, request, "describe", "a copy that is being replayed is read again")
			return nil
		}
		watchedPool := rbd.Pool{Name: "pool", Call: w.west.cluster(watched).RBD("rook-west")}
		require.Equal(t, rbd.Replaying, stateInCatalog(watchedPool))

		require.NoError(t, w.west.StopMirror(t.Context()))
		w.requireReportOfCeph(w.west, rbd.Report.IsDown)
		require.Contains(t, stateInCatalog(w.west.pool()), "down+")
	})
}

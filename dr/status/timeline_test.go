package status_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	plugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

func TestEachListedTimeRestoresItsData(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h := w.WithPoints("9x1s", "a", "b")
		want := []drtest.Content{w.East.Read("b")}
		for _, label := range []string{"first", "second", "third"} {
			time.Sleep(time.Minute)
			h.Advance(label)
			want = append(want, w.East.Read("b"))
		}
		var printed strings.Builder
		plugin.PrintPoints(&printed, w.Statuses())
		times := regexp.MustCompile(`(?m)^  (\S+Z)`).FindAllStringSubmatch(printed.String(), -1)
		require.Len(t, times, 3, printed.String())
		for i, listed := range times {
			at, err := time.Parse(time.RFC3339, listed[1])
			require.NoError(t, err)
			w.Command().Must(drtest.RestoreAsOf(at))
			drtest.RequireData(t, want[i], w.East.Read("b"), listed[1])
		}
	})
}

func TestListOfTimesSaysWhatEachPVCGets(t *testing.T) {
	base := time.Date(2027, 1, 31, 14, 0, 0, 0, time.UTC)
	point := func(after time.Duration, p records.PointSummary) records.PointSummary {
		p.Time, p.Image = base.Add(after), after.String()
		return p
	}
	with := func(claim string, list ...records.PointSummary) status.Status {
		kept := []status.Points{{Cluster: "west", List: list}}
		return status.Status{Namespace: "shop", Claim: claim, RecoveryPoints: kept}
	}
	var plain records.PointSummary
	set := records.PointSummary{Set: base.Add(2 * time.Hour)}
	partial := records.PointSummary{Set: base.Add(3 * time.Hour)}
	released := with("c", point(time.Hour, plain))
	released.Released = &pvc.Release{}
	report := status.Report{Sites: [2]status.Site{{Name: "east"}, {Name: "west"}}, Volumes: []status.Status{
		with("a", point(0, plain), point(time.Hour, plain), point(2*time.Hour, set), point(3*time.Hour, partial)),
		with("b", point(time.Hour+2*time.Second, records.PointSummary{IsUnverified: true}), point(2*time.Hour, set)),
		released,
		{Namespace: "shop", Claim: "cache", State: status.Unprotected},
		{Namespace: "wiki", Claim: "pages"},
	}}
	var printed strings.Builder
	plugin.PrintPoints(&printed, report)
	require.Contains(t, strings.Join(strings.Fields(printed.String()), " "),
		"With the recovery points in west, namespace shop can go back to these values of --as-of: "+
			"2027-01-31T14:00:00Z no point for b "+
			"2027-01-31T15:00:02Z unverified (b); released, so only by name: c "+
			"2027-01-31T16:00:00Z set "+
			"2027-01-31T17:00:00Z set; only an older point for b; an older set is used unless you select only a "+
			"No recovery points were found for namespace wiki")
}

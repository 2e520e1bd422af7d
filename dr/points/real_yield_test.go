//go:build linux

package points_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

func TestBackfillfullClusterGetsNoDefaultPoint(t *testing.T) {
	t.Parallel()
	w := drtest.StartBlueStore(t, drtest.CloningRelease())
	h := w.WithPoints("", "a")
	osds, err := w.West.Pool().Fullness(t.Context(), plainceph.Pool)
	require.NoError(t, err)
	require.InDelta(t, 0.85, osds.Nearfull, 0.001)
	require.Positive(t, osds.Used)

	// Lower ratios stand in for the data of other pools.
	w.West.Exec("ceph osd set-nearfull-ratio %f", osds.Used/4)
	w.West.Exec("ceph osd set-backfillfull-ratio %f", osds.Used/2)
	w.Await("Ceph reports it", func() bool {
		return strings.Contains(string(w.West.Exec("ceph health detail")), "OSD_BACKFILLFULL")
	})
	h.Advance("second")
	require.Empty(t, w.West.PointsOf("a"))
	report := w.Command().ReadStatus(0)
	require.Contains(t, strings.Join(report.Volumes[0].Warnings, "\n"), "is nearfull")

	w.West.AskForPoints(drtest.EveryPoint)
	h.OfWest = w.NewAgent(w.West, w.East)
	h.Round()
	h.Advance("third")
	kept := w.West.PointsOf("a")
	require.Len(t, kept, 1)
	require.True(t, kept[0].IsExpendable)
	require.Contains(t, w.West.ReadImage(kept[0].Image), "second")

	// The agent's key has to be enough to ask for that.
	w.West.Exec("ceph auth get-or-create client.limited -o /run/limited.keyring")
	_, err = w.West.Run(t.Context(), nil, "ceph", "auth", "caps", "client.limited", "mon", "profile rbd")
	require.NoError(t, err)
	const script = `import json, rados
with rados.Rados(conffile="", name="client.limited", conf={"keyring": "/run/limited.keyring"}) as cluster:
    print(json.dumps([cluster.mon_command(json.dumps(dict(command, format="json")), b"")[0]
                      for command in ({"prefix": "osd dump"}, {"prefix": "osd df", "filter": "%s"})]))`
	out, err := w.West.Run(t.Context(), nil, "python3", "-c", fmt.Sprintf(script, plainceph.Pool))
	require.NoError(t, err)
	var codes []int
	require.NoError(t, json.Unmarshal(out, &codes))
	require.Equal(t, []int{0, 0}, codes)
}

func TestPointsOutlastAFailoverInAPoolThatIs86PercentFull(t *testing.T) {
	t.Parallel()
	w := drtest.StartBlueStore(t, drtest.CloningRelease())
	h := w.WithPoints("", "a")
	first := w.East.Read("a")
	h.Advance("second")
	kept := w.West.PointsOf("a")
	require.Len(t, kept, 1)
	w.West.TrimSnapshots()
	w.West.SetQuota(int(float64(w.West.StoredBytes()) / 0.86))
	w.Disaster()
	_, _ = h.OfWest.Round(t.Context())

	require.Contains(t, w.Command().Must(drtest.ForceWest), "a day after the failover: shop")
	for range 2 {
		_, _ = h.OfWest.Round(t.Context())
	}
	require.Len(t, w.West.PointsOf("a"), 1)
	w.West.SetQuota(0)
	w.Command().Must(drtest.ForceWestAsOf(kept[0].Time))
	drtest.RequireData(t, first, w.West.Read("a"), "the point")
}

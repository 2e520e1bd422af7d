package monlist_test

import (
	"encoding/json"
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func FuzzEndpoints(f *testing.F) {
	for _, data := range []string{
		"", "a=10.96.0.1:6789", "a=10.96.0.1:6789,b=[fd00::1]:3300", "c=10.96.0.3:3300,,a,=1.2.3.4:5",
		"a=[::ffff:10.96.0.1]:6789", "a=[fe80::1%eth0]:6789", "a=1.1.1.1:1,a=2.2.2.2:2",
	} {
		f.Add(data)
	}
	actual := map[string]netip.Addr{"a": netip.MustParseAddr("242.0.0.1"), "b": netip.MustParseAddr("fd42::1")}
	f.Fuzz(func(t *testing.T, data string) {
		endpoints, err := monlist.Parse(data)
		requeueAfter, againErr := monlist.Parse(monlist.Format(endpoints))
		require.NoError(t, againErr)
		require.Equal(t, endpoints, requeueAfter)

		corrected, wrong, correctErr := monlist.Correct(data, actual)
		require.Equal(t, err, correctErr)
		if len(wrong) == 0 && data == monlist.Format(endpoints) {
			require.Equal(t, data, corrected)
		}
		twice, wrong, _ := monlist.Correct(corrected, actual)
		require.Equal(t, corrected, twice)
		require.Empty(t, wrong)
		after, _ := monlist.Parse(corrected)
		require.Len(t, after, len(endpoints))
		for i, e := range after {
			require.Equal(t, endpoints[i].ID, e.ID)
			require.Equal(t, endpoints[i].Addr.Port(), e.Addr.Port())
			if addr, known := actual[e.ID]; known {
				require.Equal(t, addr, e.Addr.Addr())
			}
		}
	})
}

var storedMons = monlist.ReadStoredMons(endpointsMap("a=242.0.0.1:6789,b=[fd42::2]:3300"))

func FuzzMonHost(f *testing.F) {
	f.Add("a,b", "[v2:10.96.0.1:3300,v1:10.96.0.1:6789],[v2:[fd00::1]:3300]")
	f.Add("b,x", "[v2:10.96.0.2:3300/0],[v2:10.96.0.9:3300]")
	f.Add("a", "10.96.0.1")
	f.Add("a,a", "],[")
	f.Fuzz(func(t *testing.T, members, monHost string) {
		secret := &corev1.Secret{
			Data: map[string][]byte{"mon_initial_members": []byte(members), "mon_host": []byte(monHost)},
		}
		changed := storedMons.UpdateMonHost(secret)
		require.Equal(t, monHost != string(secret.Data["mon_host"]), changed)
		for id, address := range monlist.MonHosts(secret) {
			if mon, stored := storedMons[id]; stored {
				require.Equal(t, mon.Addr(), address)
			}
		}
		require.False(t, storedMons.UpdateMonHost(secret))
	})
}

func FuzzCSIConfig(f *testing.F) {
	for _, text := range []string{
		"", "null", "[]", "{}", "[", "[7]", "[{}]]", `[{"clusterID":"rook-ceph","monitors":["10.96.0.1:6789"]}`,
		`[{"clusterID":"rook-ceph","monitors":["10.96.0.1:6789","[fd00::1]:3300"],"rbd":{"mirrorCount":0},` +
			`"namespace":""}]`,
		`[null, {"clusterID":"x","monitors":null,"namespace":"rook-ceph","n":12345678901234567890} ` +
			`,{"clusterID":"rook-ceph","monitors":[7]}] `,
	} {
		f.Add(text)
	}
	stored := map[string]monlist.StoredMons{"rook-ceph": storedMons}
	f.Fuzz(func(t *testing.T, text string) {
		updated, changed, err := monlist.UpdateCSIConfig(text, stored)
		require.Equal(t, text != updated, changed)
		if err != nil || !changed {
			require.False(t, changed)
			return
		}
		requeueAfter, changed, err := monlist.UpdateCSIConfig(updated, stored)
		require.NoError(t, err)
		require.False(t, changed)
		require.Equal(t, updated, requeueAfter)
		require.Equal(t, withoutMonitors(t, text), withoutMonitors(t, updated))
	})
}

func withoutMonitors(t *testing.T, text string) []any {
	t.Helper()
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	var clusters []any
	require.NoError(t, d.Decode(&clusters))
	for _, cluster := range clusters {
		if object, ok := cluster.(map[string]any); ok {
			delete(object, "monitors")
		}
	}
	return clusters
}

func FuzzDecideEndpoints(f *testing.F) {
	f.Add("a=10.96.0.1:6789", "", "", uint8(0), uint8(2))
	f.Add("a=242.0.0.1:6789,b=10.96.0.2:6789", "a=242.0.0.1:6789", "", uint8(3), uint8(2))
	f.Add("a=242.0.0.1:6789,b=10.96.0.2:6789", "a=242.0.0.1:6789", "x,b", uint8(4), uint8(1))
	f.Add("a=10.96.0.1:6789,?", "a=10.96.0.1:6789", "", uint8(5), uint8(5))
	f.Fuzz(func(t *testing.T, data, storedData, external string, a, b uint8) {
		kinds := []inventory.Observed{
			{},
			{Export: fixture.WaitingExport()},
			newMonWith("242.0.0.1", "10.96.0.1"),
			fixture.CreatedMon("242.0.0.1", "10.96.0.1"), fixture.OldMon("10.96.0.1"),
			{Deployed: true},
		}
		mons := map[string]inventory.Observed{"a": kinds[int(a)%len(kinds)], "b": kinds[int(b)%len(kinds)]}
		write, stored := endpointsMap(data), endpointsMap(storedData)
		write.Data[rook.EndpointsExternalMons] = external
		facts := monlist.Input{New: write, Stored: stored, Mons: mons}
		d := monlist.Decide(facts)
		require.True(t, d.Code.Known(), d.Code)
		require.Equal(t, d.Action == admit.Rewrite, d.Corrected != nil)
		facts.HoldEnded = reason.HoldEnded
		after := monlist.Decide(facts)
		require.NotEqual(t, admit.Hold, after.Action)
		if data == storedData {
			require.Contains(t, []admit.Action{admit.Allow, admit.Rewrite}, after.Action)
		}
		if d.Action != admit.StoreAndRefuse {
			return
		}
		// Rook reads the stored list again, so it is not rejected twice.
		merged := monlist.WithFirstMon(stored, fixture.TheCluster, mons)
		if merged == nil {
			merged = stored
		}
		second := monlist.Decide(monlist.Input{New: merged, Stored: merged, Mons: mons, HoldEnded: reason.HoldEnded})
		require.Equal(t, admit.Allow, second.Action)
		require.Nil(t, second.Corrected)
	})
}

package advertise_test

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/webhook/advertise"
)

func TestOnlyTheAskedWriteMovesAMon(t *testing.T) {
	const from, to = "10.96.0.1", "242.0.0.10"
	stored := monAt(from)
	for name, c := range map[string]struct {
		written *appsv1.Deployment
		moveTo  string
		want    string
	}{
		"asked for the address of the record": {asked(stored, to+" 2026-12-01T12:00:00Z"), to, to},
		"asked without a record":              {asked(stored, to), "", from},
		"asked for another address":           {asked(stored, "242.0.0.11"), to, from},
		"Rook writes the listed address":      {monAt(to), to, from},
		"a restart by hand":                   {restarted(monAt(to)), to, from},
	} {
		t.Run(name, func(t *testing.T) {
			got := admitted(advertise.Input{
				New: c.written, Stored: stored, Cluster: &inventory.Cluster{Name: "rook-ceph"},
				Export: fixture.ReadyExport(to), MoveTo: rook.AddressOrNone(c.moveTo),
			})
			require.Equal(t, monAt(c.want).Spec.Template.Spec.InitContainers[0].Args,
				got.Spec.Template.Spec.InitContainers[0].Args)
			address, _ := rook.Address(got)
			require.Equal(t, c.want, address.String())
		})
	}
}

func TestDaemonsDuringARollback(t *testing.T) {
	const global, clusterIP = "242.0.0.10", "10.96.0.1"
	osd, mon := osdAt(global), monAt(global)
	for name, c := range map[string]struct {
		input advertise.Input
		// want is the address after admission, or empty for the pod IP.
		want      string
		isRefused bool
	}{
		"the leader asks an OSD": {input: advertise.Input{New: asked(osd, "pod-ip"), Stored: osd}},
		"nobody asks an OSD": {
			input: advertise.Input{New: osdWith("--foreground"), Stored: osd}, want: global,
		},
		"a mon restarts":                {input: advertise.Input{New: restarted(mon), Stored: mon}, want: global},
		"a new OSD does not wait":       {input: advertise.Input{New: osdWith("--foreground")}},
		"a new mon keeps its ClusterIP": {input: advertise.Input{New: monAt(clusterIP)}, want: clusterIP},
		"a new mon that is listed at a global IP": {
			input: advertise.Input{New: monAt(clusterIP), Listed: netip.MustParseAddr(global)}, isRefused: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			c.input.Cluster = &inventory.Cluster{Name: "rook-ceph", Settings: settings.Namespace{Rollback: true}}
			action := decide(c.input).Action
			require.NotEqual(t, admit.Hold, action)
			require.Equal(t, c.isRefused, action == admit.Refuse)
			if !c.isRefused {
				address, _ := rook.Address(admitted(c.input))
				require.Equal(t, c.want, rook.AddressText(address))
			}
		})
	}
}

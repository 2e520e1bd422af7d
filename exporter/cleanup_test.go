package exporter

import (
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

func TestUnusedExportIsRemovedAfterTheGracePeriod(t *testing.T) {
	const grace = time.Hour
	at, clusterIP := "242.0.0.1", "10.96.0.1"
	orphan := func(name string, edit func(*input)) input {
		in := input{now: noon, grace: grace, daemon: rookDaemon(name), export: known(name, func(e *inventory.Export) {
			e.GlobalIP, e.OrphanedSince = addr(at), noon.Add(-grace)
			if name == monA {
				e.Advertised = e.GlobalIP
			}
		})}
		edit(&in)
		return in
	}
	deployed := func(name, address string) input {
		return orphan(name, func(in *input) { in.deployment = deployment(name, address) })
	}
	with := func(in input, edit func(*input)) input { edit(&in); return in }
	withService := func(in *input) { in.service = monService(monA, clusterIP) }
	without := func(in *input) { in.export.GlobalIP, in.export.Advertised = netip.Addr{}, netip.Addr{} }
	for name, c := range map[string]struct {
		facts      input
		advertised bool
		remove     bool
	}{
		"an OSD that advertises the address":           {facts: deployed(osd0, at)},
		"an OSD that no longer advertises the address": {facts: deployed(osd0, ""), remove: true},
		"an address that another daemon advertises":    {facts: deployed(osd0, ""), advertised: true},
		"a deleted OSD without a stored address":       {facts: orphan(osd0, without), remove: true},
		"a mon that advertises the address":            {facts: deployed(monA, at)},
		"a mon whose address is in Rook's list":        {facts: orphan(monA, func(in *input) { in.listed = addr(at) })},
		"a stopped mon":                                {facts: deployed(monA, "")},
		"a deleted mon":                                {facts: orphan(monA, func(*input) {}), remove: true},
		"a mon that advertises its ClusterIP": {
			facts: with(deployed(monA, clusterIP), withService), remove: true,
		},
		"a mon on the host network": {
			facts: with(deployed(monA, "192.168.0.1"), func(in *input) {
				in.deployment.Spec.Template.Spec.HostNetwork = true
			}), remove: true,
		},
		"an OSD with an address, and no stored address":   {facts: with(deployed(osd0, at), without)},
		"an OSD with another address than the stored one": {facts: deployed(osd0, "242.0.0.9")},
		"a mon with an address, and no stored address": {
			facts: with(with(deployed(monA, at), withService), without),
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := makeCleanupPlan(c.facts, c.advertised)
			require.Equal(t, c.remove, s.release)
			if !c.remove {
				require.Zero(t, s.record.OrphanedSince, "the grace period starts again")
			}
			c.facts.now = noon.Add(-time.Second)
			require.False(t, makeCleanupPlan(c.facts, c.advertised).release)
		})
	}
}

package status

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

func TestSpecialMonIsOneProblem(t *testing.T) {
	floating := func(in *method.Input) {
		in.Floating = true
		mon := &in.Daemons[2]
		mon.Floating, mon.Deployed = true, false
		mon.Address, mon.Export, mon.Rollout = netip.Addr{}, inventory.Export{}, inventory.Rollout{}
	}
	external := func(in *method.Input) { in.List.External, in.List.Mons, in.Health.Mons = true, 4, 4 }
	for name, c := range map[string]struct {
		edit                    func(*method.Input)
		method, message, remedy string
	}{
		"a floating mon":             {floating, "", "floating mon", "allowMultiplePerNode"},
		"a floating mon, with moves": {floating, v1alpha1.MethodMove, "floating mon", "allowMultiplePerNode"},
		"an external mon":            {external, "", "outside of Kubernetes", "Change the setting"},
	} {
		t.Run(name, func(t *testing.T) {
			in := runningCluster()
			in.Enabled, in.Cluster.Settings.MonMethod = false, c.method
			c.edit(&in)
			blockers := planned{Input: in}.blockers()
			require.Len(t, blockers, 1)
			require.Contains(t, blockers[0].Message, c.message)
			require.Contains(t, blockers[0].Remedy.Words, c.remedy)
		})
	}
}

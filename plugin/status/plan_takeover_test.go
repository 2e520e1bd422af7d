package status

import (
	"bytes"
	"io"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/plugin/check"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

// useRooksMode turns the snapshot of a healthy cluster into one whose global IPs come from multiClusterService, and
// whose namespace isn't enabled.
func useRooksMode(s *inventory.Snapshot) {
	s.Enabled, s.Cluster.NativeMultiCluster = false, true
	for i := range s.Daemons {
		export := &s.Daemons[i].Export
		export.Managed, export.OfRook, export.Record = false, true, inventory.Record{}
		s.Daemons[i].Lookup.Address = s.Daemons[i].Address
	}
}

func plannedInRooksMode(edit func(*method.Input)) planned {
	in := healthyCluster()
	useRooksMode(&in.Snapshot)
	edit(&in)
	diagnosis := health.Diagnose(health.Input{Snapshot: in.Snapshot, RookMemory: in.RookMemory, Now: in.Now})
	return planned{Input: in, Diagnosis: diagnosis}
}

func TestAllCommandsGiveTheNextStepOfATakeover(t *testing.T) {
	const (
		noChange  = "All addresses stay the same, and no mon stops."
		stay      = "To stay in Rook's mode instead"
		enable    = "--overwrite rook-clusterset.io/enabled=true"
		suspended = "--overwrite rook-clusterset.io/migrate=false rook-clusterset.io/enabled=true"
	)
	anyStep := []string{noChange, "kubectl label", "To finish"}
	for name, c := range map[string]struct {
		edit          func(*method.Input)
		wants, avoids []string
		isBlocked     bool
	}{
		"before the first step": {
			edit:  func(*method.Input) {},
			wants: []string{"Enable the namespace first", "other order", noChange, "each OSD once", stay, enable},
		},
		"after the first step": {
			edit:   func(in *method.Input) { in.Enabled = true },
			wants:  []string{"To finish the takeover", "Keep the namespace enabled", noChange, "each OSD once", stay},
			avoids: []string{"kubectl label"},
		},
		"the mode was just turned off too early": {
			edit:  func(in *method.Input) { in.Cluster.NativeMultiCluster = false },
			wants: []string{"Keep Rook's ServiceExports", noChange, enable},
		},
		"an OSD has already lost its global IP": {
			edit: func(in *method.Input) {
				in.Cluster.NativeMultiCluster, in.Daemons[3].Address = false, netip.Addr{}
			},
			wants:  []string{"Keep Rook's ServiceExports", "no mon stops", `now: osd "0".`, suspended},
			avoids: []string{noChange},
		},
		"Rook hasn't replaced a mon with a ClusterIP yet": {
			edit:   func(in *method.Input) { in.Daemons[0].Address = in.Daemons[0].ClusterIPs[0] },
			wants:  []string{"Enable the namespace first", `now: mon "a".`, suspended},
			avoids: []string{"no mon stops"},
		},
		"the namespace has a range": {
			edit:   func(in *method.Input) { in.Cluster.Provider.Name = v1alpha1.ProviderRange },
			wants:  []string{"only the mcs provider", "change the provider afterwards"},
			avoids: []string{noChange, "kubectl label"}, isBlocked: true,
		},
		"the namespace is set to roll back": {
			edit:  func(in *method.Input) { in.Enabled, in.Cluster.Settings.Rollback = true, true },
			wants: []string{"rollback=true"}, avoids: []string{noChange, "To finish"}, isBlocked: true,
		},
		"a mon's export has another address": {
			edit:  func(in *method.Input) { in.Daemons[1].Lookup.Address = netip.MustParseAddr("242.0.9.9") },
			wants: []string{`mon "b" advertises`, "242.0.9.9", "Restore"}, avoids: anyStep, isBlocked: true,
		},
		"a mon's export is missing": {
			edit:  func(in *method.Input) { in.Daemons[1].Export = inventory.Export{} },
			wants: []string{`mon "b"`, "Restore"}, avoids: anyStep, isBlocked: true,
		},
		"a mon's export isn't Valid": {
			edit:  func(in *method.Input) { in.Enabled, in.Daemons[1].Export.Valid = true, "False" },
			wants: []string{`mon "b"`, "conditions of the ServiceExport"}, avoids: anyStep, isBlocked: true,
		},
		"the provider refuses an address": {
			edit: func(in *method.Input) {
				in.Daemons[0].Lookup = inventory.Lookup{Refusal: &reason.Reason{Code: reason.ServiceAddress}}
			},
			wants: []string{"with Globalnet"}, avoids: anyStep, isBlocked: true,
		},
		"Rook has given an OSD its ClusterIP": {
			edit:  func(in *method.Input) { in.Daemons[3].ClusterIPs = []netip.Addr{in.Daemons[3].Address} },
			wants: []string{"with Globalnet"}, avoids: anyStep, isBlocked: true,
		},
		"the addresses can't be looked up": {
			edit: func(in *method.Input) {
				in.Daemons[0].Lookup = inventory.Lookup{Refusal: &reason.Reason{Code: reason.DNSFailed}}
			},
			wants: []string{"couldn't be looked up", suspended}, avoids: []string{"no mon stops"},
		},
		"they can't be looked up after the first step": {
			edit:  func(in *method.Input) { in.Enabled, in.Daemons[0].Lookup = true, inventory.Lookup{} },
			wants: []string{"To finish", "migrate=false"}, avoids: []string{"no mon stops"},
		},
		"a peer's range overlaps": {
			edit:  func(in *method.Input) { in.PeerOverlaps = []string{"west has 242.0.0.0/16"} },
			wants: []string{"its own range"}, avoids: anyStep, isBlocked: true,
		},
		"the RoleBinding is missing after the mode was turned off": {
			edit:  func(in *method.Input) { in.LacksRoleBinding, in.Cluster.NativeMultiCluster = true, false },
			wants: []string{"RoleBinding", "to true again"}, avoids: anyStep, isBlocked: true,
		},
		"Rook is too old": {
			edit:  func(in *method.Input) { in.Cluster.RookVersion = "v1.14.12" },
			wants: []string{"Upgrade Rook to 1.18.9"}, avoids: []string{noChange, "kubectl label"}, isBlocked: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := plannedInRooksMode(c.edit)
			var ofPlan bytes.Buffer
			require.NoError(t, printPlans(&ofPlan, plugintest.OutputFlags(""), []planned{p}))
			diagnoses := []health.Diagnosis{p.Diagnosis}
			ofCheck := check.HealthOutcome(diagnoses)
			for command, text := range map[string]string{
				"plan": ofPlan.String(), "status": printed(t, newStatusForm(lookedAt, diagnoses, nil), ""),
				"check": ofCheck.Found + " " + ofCheck.Do.Words,
			} {
				text = output.OneLine(text)
				for _, want := range append(c.wants, "submariner.md#take-over-from-rooks-multiclusterservice") {
					require.Contains(t, text, want, command)
				}
				for _, avoided := range append(c.avoids, "delet", "Remove the unsupported") {
					require.NotContains(t, text, avoided, command)
				}
			}
			require.Equal(t, c.isBlocked, planVerdict([]planned{p}) != nil)
			require.Empty(t, p.plan().Daemons)
			require.Empty(t, migrationNotes(p.Examined, nil))
		})
	}
}

func TestTakeoverWaitsForTheWebhook(t *testing.T) {
	p := plannedInRooksMode(func(*method.Input) {})
	p.outside = []blocker{{Code: reason.WebhookUnserved, Message: "rook-clusterset isn't installed."}}
	plugintest.CompareText(t, "plan-takeover", func(w io.Writer) error {
		return printPlans(w, plugintest.OutputFlags(""), []planned{p})
	})
	require.Equal(t, 1, codeOf(planVerdict([]planned{p})))
}

func TestExportsOfRookAreKeptUntilTheyAreAdopted(t *testing.T) {
	p := plannedInRooksMode(func(in *method.Input) { in.Enabled, in.Cluster.NativeMultiCluster = true, false })
	require.Equal(t, reason.InProgress, p.Diagnosis.Class)
	for _, d := range p.Diagnosis.Daemons {
		require.Equal(t, reason.ExportOfRook, d.Code)
		require.Contains(t, d.Remedy.Words, "Keep the ServiceExport")
	}
}

func TestAForeignExportBlocksATakeoverUntilItIsHandedOver(t *testing.T) {
	p := plannedInRooksMode(func(in *method.Input) { in.Daemons[0].Export.OfRook = false })
	require.Len(t, p.blockers(), 1)
	require.Contains(t, p.blockers()[0].Remedy.Words, "add the label "+v1alpha1.ManagedLabel+"=true")

	p.Daemons[0].Export.Managed = v1alpha1.IsManaged(map[string]string{v1alpha1.ManagedLabel: "true"})
	require.Empty(t, p.blockers())
}

func TestALeftoverExportIsNoTakeoverWithARange(t *testing.T) {
	p := plannedInRooksMode(func(in *method.Input) {
		in.Cluster.NativeMultiCluster, in.Cluster.Provider.Name = false, v1alpha1.ProviderRange
	})
	_, isTakeover := p.Takeover()
	require.False(t, isTakeover)
}

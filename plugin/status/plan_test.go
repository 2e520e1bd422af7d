package status

import (
	"io"
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

// runningCluster returns a healthy cluster with three mons and two OSDs without global IPs.
func runningCluster() method.Input {
	now := time.Date(2026, 11, 25, 12, 0, 0, 0, time.UTC)
	in := method.Input{
		Methods:   migration.Methods(),
		Namespace: "rook-ceph", Enabled: true,
		Cluster: &inventory.Cluster{
			Namespace: "rook-ceph", Name: "my-cluster", Phase: "Ready", CephVersion: "20.2.4-0",
			RookVersion: "v1.20.6", MonCount: 3,
		},
		Health:   rook.Health{Status: "HEALTH_OK", Checked: now.Add(-time.Minute), Mons: 3},
		Failover: inventory.Failover{Timeout: 10 * time.Minute, Interval: 45 * time.Second},
		List:     inventory.MonList{Mons: 3},
		Settings: method.DefaultSettings, Now: now,
	}
	for i, d := range []rook.Daemon{
		{Type: rook.Mon, ID: "a"},
		{Type: rook.Mon, ID: "b"},
		{Type: rook.Mon, ID: "c"},
		{Type: rook.OSD, ID: "0"},
		{Type: rook.OSD, ID: "1"},
	} {
		d.Namespace, d.Cluster = "rook-ceph", "my-cluster"
		facts := inventory.Daemon{
			Daemon: d, Deployed: true,
			Export: inventory.Export{
				Kind: "ServiceExport", Exists: true, Managed: true, Valid: metav1.ConditionTrue,
				Record: inventory.Record{GlobalIP: netip.AddrFrom4([4]byte{242, 0, 0, byte(i + 1)})},
			},
			Rollout: inventory.Rollout{
				Replicas: 1, Generation: 1, Available: true, AvailableSince: now.Add(-time.Hour),
			},
		}
		if d.Type == rook.Mon {
			facts.Address = netip.AddrFrom4([4]byte{10, 96, 0, byte(i + 1)})
			facts.Listed, facts.ClusterIPs = facts.Address, []netip.Addr{facts.Address}
		}
		in.Daemons = append(in.Daemons, facts)
	}
	return in
}

func TestPlanOutput(t *testing.T) {
	for name, edit := range map[string]func(*method.Input){
		"healthy": func(in *method.Input) { in.RookMemory.ReconcileTook = 220 * time.Second },
		"not-enabled": func(in *method.Input) {
			in.Enabled = false
			for i := range in.Daemons {
				in.Daemons[i].Export = inventory.Export{}
			}
		},
		"not-enabled-and-unhealthy": func(in *method.Input) {
			in.Enabled, in.Health.Checks = false, []string{"MON_DOWN"}
			for i := range in.Daemons {
				in.Daemons[i].Export = inventory.Export{}
			}
		},
		"not-enabled-with-another-public-network": func(in *method.Input) {
			in.Enabled, in.Cluster.PublicNetwork = false, "10.244.0.0/16"
			for i := range in.Daemons {
				in.Daemons[i].Export = inventory.Export{}
			}
		},
		"stretch-cluster": func(in *method.Input) { in.Failover.Stretch = true },
		"two-mons":        func(in *method.Input) { in.Cluster.MonCount = 2; in.Daemons = in.Daemons[1:] },
		"mon-down": func(in *method.Input) {
			in.Health.Status, in.Health.Checks = "HEALTH_WARN", []string{"MON_DOWN"}
		},
		"paused": func(in *method.Input) { in.Cluster.Settings.MigrationOff = true },
		"mon-being-replaced": func(in *method.Input) {
			in.Daemons[0].Export.Migration = inventory.Migration{
				Since: in.Now.Add(-time.Minute), Generation: 1, Newest: "c",
			}
			in.Daemons[0].Rollout = inventory.Rollout{Generation: 2}
		},
		"an-export-that-is-not-valid": func(in *method.Input) {
			in.Daemons = in.Daemons[3:]
			in.Failover.Timeout = 20 * time.Minute
			in.Daemons[0].Export.Valid, in.Daemons[0].Export.ValidReason = metav1.ConditionFalse, "NoBroker"
		},
		"done": func(in *method.Input) { *in = healthyCluster() },
		"drifted-mon": func(in *method.Input) {
			*in = healthyCluster()
			in.Daemons[0].Export.GlobalIP = netip.MustParseAddr("242.0.0.99")
		},
	} {
		t.Run(name, func(t *testing.T) {
			in := runningCluster()
			edit(&in)
			plugintest.CompareText(t, "plan-"+name, func(w io.Writer) error {
				diagnosis := health.Diagnose(
					health.Input{Snapshot: in.Snapshot, RookMemory: in.RookMemory, Now: in.Now})
				examined := cluster.Examined{Input: in, Diagnosis: diagnosis}
				return printPlans(w, plugintest.OutputFlags(""), []planned{{Examined: examined}})
			})
		})
	}
}

func TestPlanFailsWithoutAnInstallation(t *testing.T) {
	mon := plugintest.Mon{Advertised: plugintest.ClusterIP}
	service := &corev1.Service{
		Namespace: "rook-ceph", Name: "rook-ceph-mon-a", Labels: map[string]string{
			rook.AppLabel: rook.MonApp, rook.DaemonTypeLabel: "mon", rook.DaemonIDLabel: "a",
		},
		Spec: corev1.ServiceSpec{ClusterIP: plugintest.ClusterIP, ClusterIPs: []string{plugintest.ClusterIP}},
	}
	api := plugintest.InstalledIn(v1alpha1.Name, mon.Stored(t, service))
	plans, err := readPlans(t.Context(), cluster.NewConnection(t.Context(), api, ""))
	require.NoError(t, err)
	require.Equal(t, "rook-clusterset isn't installed.", plans[0].blockers()[0].Message)
	require.Equal(t, 1, codeOf(planVerdict(plans)))
}

func TestPlanFailsWithoutAUsableRange(t *testing.T) {
	for want, edit := range map[string]func(*method.Input){
		"has no range": func(in *method.Input) { in.Cluster.Provider.LacksExportKind = true },
		"overlaps": func(in *method.Input) {
			in.ProviderProblem = reason.Reason{Code: reason.RangeInvalid, Detail: "it overlaps"}
		},
	} {
		t.Run(want, func(t *testing.T) {
			in := runningCluster()
			in.Enabled = false
			edit(&in)
			plan := planned{Input: in, Explained: map[reason.Code]outcome.Outcome{
				reason.NoServiceExportKind: outcome.Fail("Annotate it.", "the namespace has no range"),
			}}
			require.Contains(t, plan.blockers()[0].Message, want)
			require.Equal(t, 1, codeOf(planVerdict([]planned{plan})))
		})
	}
}

func TestPlanComparesPublicNetworkWithTheFutureGlobalIPs(t *testing.T) {
	for name, c := range map[string]struct{ acceptsGlobalIPs, isBlocked bool }{
		"public_network includes them": {acceptsGlobalIPs: true},
		"public_network excludes them": {isBlocked: true},
	} {
		t.Run(name, func(t *testing.T) {
			in := runningCluster()
			in.Enabled = false
			in.Cluster.PublicNetwork = "10.244.0.0/16"
			for i := range in.Daemons {
				in.Daemons[i].Export = inventory.Export{}
			}
			plan := planned{Input: in, acceptsGlobalIPs: c.acceptsGlobalIPs}
			require.Equal(t, c.isBlocked, len(plan.blockers()) > 0)
			require.Equal(t, "10.244.0.0/16", in.Cluster.PublicNetwork)
		})
	}
}

// Package migration_test follows the quick start for a Ceph cluster that is in use: it migrates east of
// `make sites-up` while pods and clients write, and then mirrors what they have written.
package migration_test

import (
	"context"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/writers"
)

const (
	name      = "migration"
	namespace = sites.Prefix + name
	// firstPod writes during the whole migration.
	firstPod = "from-the-start"
)

type migration struct {
	*sites.Pair

	pods *writers.Pods
}

func TestMigration(t *testing.T) {
	m := &migration{Pair: sites.Attach(t, "make e2e-migration")}
	m.pods = &writers.Pods{Cluster: m.East.Cluster, Namespace: namespace, Class: sites.ExistingPool}
	m.East.OSDs, m.East.Global = 3, netip.MustParsePrefix(sites.Routed[0].CIDR)
	m.Run(t,
		rig.NewStep("write", "a pod in east writes to a PVC", m.startWriting),
		rig.NewStep("rollback", "east returns to ClusterIPs with moves, unless it has never left them", m.rollBack),
		rig.NewStep("install", "the chart is installed and the new addresses work, without a restart", m.install),
		rig.NewStep("migrate", "each daemon restarts once, no write fails, and new PVCs can be mounted", m.migrate),
		rig.NewStep("mirror", "west gets the data that was written during the migration", m.mirror),
	)
}

func (m *migration) terminal(ctx context.Context, st rig.T) rig.Terminal {
	return m.Terminal(ctx, st, name, sites.ExistingPool)
}

func (m *migration) startWriting(ctx context.Context, st rig.T) {
	t := m.terminal(ctx, st)
	t.Run("for c in east west; do kubectl --context $c create namespace " + namespace + "; done")
	sites.CreateUnmirroredPool(t)
	// Rook's toolbox restarts, and can't be pointed at a single mon.
	m.East.Shell = rig.Need(rig.StartToolbox(ctx, m.East.API, namespace, "toolbox"))(st)
	m.East.Shell = m.East.WithCurrentMons(ctx, st).Shell
	m.pods.Add(ctx, st, firstPod)
}

func (m *migration) rollBack(ctx context.Context, st rig.T) {
	c, t := m.East, m.terminal(ctx, st)
	if t.Run("kubectl --context east get namespaces -l "+rig.EnabledLabel+" -o name") == "" {
		st.Skip("east has never had rook-clusterset")
	}
	c.Label(ctx, st, rig.ResumeLabel)
	if c.CheckHealthy(ctx) == nil {
		c.RollBack(ctx, st, c.ObserveMigration(st))
	} else {
		// An earlier run has ended half way, so the number of restarts is unknown.
		c.Label(ctx, st, "rook-clusterset.io/rollback=true")
		t.Limit = process.HangTimeout
		t.Run("kubectl rook-clusterset status --context east -n rook-ceph --wait")
	}
	c.Label(ctx, st, rig.PauseLabel, "rook-clusterset.io/rollback=false")
	c.Shell = c.WithCurrentMons(ctx, st).Shell
}

func (m *migration) install(ctx context.Context, st rig.T) {
	t := m.terminal(ctx, st)
	sites.WaitForIdleRook(ctx, st, m.East)
	before := sites.DaemonRestarts(ctx, st, m.East)
	t.RunPages("install-routed", sites.LocalImage, sites.WithoutAgent)
	probed := t.RunPages("quick-start-routes")
	st.Notef("%s", probed)
	require.Equal(st, 2, strings.Count(probed, "daemons from every node (2 tested)"), "each cluster has a guest")
	st.Notef("%s", t.RunPages("quick-start-plan"))
	require.Equal(st, before, sites.DaemonRestarts(ctx, st, m.East), "nothing restarts before the migration")
}

func (m *migration) migrate(ctx context.Context, st rig.T) {
	c, d := m.East, rig.Disk{Pool: sites.ExistingPool, Image: "disk"}
	require.NoError(st, realceph.CreateImage(ctx, c.Shell, d.Pool, d.Image, rig.ImageSize))
	observer := c.ObserveMigration(st)
	clients := c.StartClients(ctx, st, d, 10*time.Second)
	c.MigrateByMoves(ctx, st, observer, func() {
		st.Together([]string{"admin", "application"}, func(i int, st rig.T) {
			if i == 0 {
				t := m.terminal(ctx, st)
				t.Limit = process.HangTimeout
				st.Notef("%s", t.RunPages("quick-start-migrate"))
				return
			}
			sites.AwaitMoveInDriver(ctx, st, c, observer, 0)
			m.pods.Add(ctx, st, "during-the-migration")
			t := m.Terminal(ctx, st, "second-admin", sites.ExistingPool)
			log := t.RunPages("log-of-move", rig.Edit{Pattern: "kubectl", Text: "kubectl --context east"})
			require.Contains(st, log, observer.AllMoves()[0].To)
			observer.WaitForCleanEnd(ctx, st, "migration_done")
		})
	})
	rig.CheckClients(st, clients.Stop(ctx, st))
	st.Together([]string{"operator", "application"}, func(i int, st rig.T) {
		if i == 0 {
			sites.RestartOperator(ctx, st, c)
		} else {
			m.pods.Add(ctx, st, "after-the-migration")
		}
	})
}

func (m *migration) mirror(ctx context.Context, st rig.T) {
	t := m.terminal(ctx, st)
	for _, c := range m.Both() {
		require.NoError(st, c.WaitForRollout(ctx, c.Namespace, "deployment/rook-ceph-tools"))
		require.NoError(st, c.UseRooksToolbox(ctx))
	}
	st.Together([]string{"admin", "application"}, func(i int, st rig.T) {
		if i == 0 {
			t := m.terminal(ctx, st)
			t.RunPages("mirror-existing-pool")
			st.Notef("%s", t.RunPages("connect"))
		} else {
			m.pods.StopAndVerify(ctx, st)
		}
	})
	t.RunPages("protect", rig.Edit{Pattern: `\bdata\b`, Text: firstPod})
	d := m.East.VolumeIn(ctx, st, namespace, firstPod)
	m.West.CheckImage(ctx, st, d, m.East.ImageSum(ctx, st, d))
}

package migration_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/replace"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestMethodWithoutALabel(t *testing.T) {
	for name, c := range map[string]struct {
		change change
		want   reason.Code
	}{
		"all requirements are met": {func(*method.Input) {}, reason.MonMoving},
		"Kubernetes is too old": {
			func(in *method.Input) { in.MoveSupport.IsTooOld = true }, reason.MonStopped,
		},
		"a stretch cluster": {func(in *method.Input) { in.Failover.Stretch = true }, reason.MonStopped},
		"a timeout too short for a move": {
			func(in *method.Input) { in.Failover.Timeout = 2 * time.Minute }, reason.MonStopped,
		},
		"a timeout too short for a restart": {
			func(in *method.Input) { in.Failover.Timeout = time.Minute }, reason.NoFailover,
		},
		"the policy is missing": {
			func(in *method.Input) { in.MoveSupport.Missing = "the policy" }, reason.MoveImpossible,
		},
		"the connection is blocked": {silent("242.0.0.1"), reason.NewAddressUnreachable},
		"a mon drifts": {
			func(in *method.Input) { migrated(in); drifted(monA, "242.0.0.99")(in) }, reason.MonMoving,
		},
		"a rollback": {
			func(in *method.Input) { migrated(in); withoutOSDs(in); rollback(in) }, reason.MonMoving,
		},
		"a rollback where Kubernetes is too old": {
			func(in *method.Input) { migrated(in); withoutOSDs(in); rollback(in); in.MoveSupport.IsTooOld = true },
			reason.MonStopped,
		},
	} {
		t.Run(name, func(t *testing.T) {
			_, why := migration.Next(*withMove(func(in *method.Input) { in.Cluster.Settings.MonMethod = "" }, c.change))
			require.Equal(t, c.want, why.Code, why)
		})
	}
}

func TestMonsOnlyLoseMsgr1AfterAConfirmation(t *testing.T) {
	for name, c := range map[string]struct {
		port          uint16
		requiresMsgr2 bool
		label         string
		want          reason.Code
	}{
		"the new mon would lack the port": {port: 6789, requiresMsgr2: true, want: reason.LegacyClients},
		"the admin has confirmed":         {port: 6789, requiresMsgr2: true, label: "replace", want: reason.MonStopped},
		"the mons never had the port":     {port: 3300, requiresMsgr2: true, want: reason.MonStopped},
		"the new mon gets the port too":   {port: 6789, want: reason.MonStopped},
	} {
		t.Run(name, func(t *testing.T) {
			_, why := migration.Next(*withMove(func(in *method.Input) {
				in.Cluster.Settings.MonMethod = c.label
				in.Cluster.RequiresMsgr2 = c.requiresMsgr2
				in.MoveSupport.IsTooOld = true
				everyMon(in, func(mon *inventory.Daemon) { mon.Port = c.port })
			}))
			require.Equal(t, c.want, why.Code, why)
		})
	}
}

func TestLastMonWaitsForNodes(t *testing.T) {
	old := now.Add(-24 * time.Hour)
	back := func(ago time.Duration) inventory.Node {
		return inventory.Node{Name: "n1", Created: old, IsReady: true, Since: now.Add(-ago)}
	}
	away := inventory.Node{Name: "n1", Created: old}
	for name, c := range map[string]struct {
		node   inventory.Node
		change change
		waits  bool
	}{
		"not Ready":          {node: away, waits: true},
		"back for 4 minutes": {node: back(4 * time.Minute), waits: true},
		"back for 6 minutes": {node: back(6 * time.Minute)},
		"with replace":       {away, func(in *method.Input) { in.Cluster.Settings.MonMethod = "replace" }, true},
		"in a rollback": {
			away, func(in *method.Input) { in.Daemons[monA] = daemon(rook.Mon, "a", 1); withoutOSDs(in); rollback(in) },
			true,
		},
		"deleted or out of service":  {node: inventory.Node{Created: old, IsGone: true}},
		"joined after the first mon": {node: inventory.Node{Created: now.Add(-30 * time.Minute)}},
		"exempt": {
			away, func(in *method.Input) { in.Cluster.Settings.IgnoredNodes = []string{"n1"} }, false,
		},
		"two mons remain": {
			away, func(in *method.Input) { in.Daemons[monB] = daemon(rook.Mon, "b", 2) }, false,
		},
		"the mon no longer answers": {away, silent("10.96.0.3"), false},
		"the mon answers, although its pod is not Ready": {
			away, func(in *method.Input) { notRunning(&in.Daemons[monC]) }, true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			in := withMove(func(in *method.Input) { global(&in.Daemons[monA]); global(&in.Daemons[monB]) })
			in.Nodes = []inventory.Node{c.node}
			in.Cluster.PausedSince = now.Add(-time.Minute)
			if c.change != nil {
				c.change(in)
			}
			step, why := migration.Next(*in)
			require.Equal(t, c.waits, step.Action == method.Wait, why)
			require.Equal(t, c.waits, strings.Contains(why.Detail, "node n1"), why)
			require.Equal(t, c.waits, migration.ChangesPause(*in, step), "the pause ends")
		})
	}
}

// evictions runs the steps of a healthy cluster for some minutes, or until a mon is stopped. It returns the evicted
// mons.
func evictions(t *testing.T, in *method.Input) (mons string) {
	t.Helper()
	for _, mon := range in.Mons() {
		name := mon.Daemon.Name()
		in.Pods = append(in.Pods, inventory.Pod{
			UID: types.UID(name), Deployment: name, ID: mon.Daemon.ID, Node: mon.Daemon.ID,
			ReadySince: now.Add(-time.Hour),
		})
	}
	var joined time.Time
	for ; in.Now.Sub(now) < 10*time.Minute; in.Now = in.Now.Add(time.Second) {
		in.Health = rook.Health{Status: "HEALTH_OK", Checked: in.Now, Mons: 3}
		if in.Now.Before(joined) {
			in.Health.Checks = []string{"MON_DOWN"}
		}
		step, why := migration.Next(*in)
		if step.Restarts() {
			require.GreaterOrEqual(t, in.Now.Sub(joined), 10*time.Second, "time with a full quorum")
		}
		switch step.Action {
		case method.StopMon, method.AnnotateDaemon:
			return mons
		case method.Wait:
			if why.Code == reason.RollbackDone {
				return mons
			}
		case method.Evict:
			mons += step.Daemon.ID
			in.Pods[step.Daemon.ID[0]-'a'].UID += "+"
			joined = in.Now.Add(time.Minute)
			fallthrough
		case replace.BeginRestarts, replace.StoreRestarts:
			in.RookMemory.MonRestarts = replace.RoundOf(step)
		default:
		}
	}
	return mons + " and waits"
}

func TestRestartsAroundReplacements(t *testing.T) {
	never := func(in *method.Input) { in.RookMemory.MonRestarts = v1alpha1.MonRestarts{} }
	replaced := func(mons int) change {
		return func(in *method.Input) {
			for i := range mons {
				global(&in.Daemons[i])
			}
			in.RookMemory.MonRestarts.NeedsFinal = true
		}
	}
	for name, c := range map[string]struct {
		changes []change
		want    string
	}{
		"before the first mon":  {[]change{never}, "bc"},
		"before the second mon": {[]change{replaced(1)}, ""},
		"after a long wait": {
			[]change{
				replaced(1), func(in *method.Input) { in.RookMemory.MonRestarts.Since.Time = now.Add(-2 * time.Hour) },
			}, "ac",
		},
		"after the last mon":                 {[]change{replaced(3)}, "ab"},
		"before the first mon of a rollback": {[]change{migrated, withoutOSDs, rollback, never}, "bc"},
		"after the last mon of a rollback":   {[]change{replaced(0), withoutOSDs, rollback}, "ab"},
		"after the last mon of a rollback, while an OSD is blocked": {
			[]change{replaced(0), rollback, func(in *method.Input) {
				global(&in.Daemons[osd0])
				in.Daemons[osd0].Rollout.Skipped = true
			}}, "ab and waits",
		},
		"in a rollback while the range is invalid": {
			[]change{
				migrated, withoutOSDs, rollback, never,
				func(in *method.Input) { in.ProviderProblem.Code = reason.RangeInvalid },
			}, "bc",
		},
		"in a rollback while a mon has lost its address": {
			[]change{
				migrated, withoutOSDs, rollback, never,
				func(in *method.Input) { in.Daemons[monB].Export.GlobalIP = addr("242.0.0.99") },
			}, " and waits",
		},
		"a node is cordoned": {
			[]change{never, ofMon(monC, cordoned)},
			" and waits",
		},
		"the migration is suspended": {
			[]change{replaced(3), func(in *method.Input) { in.Cluster.Settings.MigrationOff = true }}, " and waits",
		},
	} {
		t.Run(name, func(t *testing.T) {
			in := healthyCluster()
			for _, apply := range c.changes {
				apply(in)
			}
			require.Equal(t, c.want, evictions(t, in))
		})
	}
}

package migration_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/replace"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestMethodWithoutALabel(t *testing.T) {
	for name, c := range map[string]struct {
		change change
		want   reason.Code
	}{
		"all requirements are met": {func(*method.Input) {}, reason.MonMoving},
		"Kubernetes is too old": {
			func(f *method.Input) { f.MoveSupport.IsTooOld = true }, reason.MonStopped,
		},
		"a stretch cluster": {func(f *method.Input) { f.Failover.Stretch = true }, reason.MonStopped},
		"a timeout too short for a move": {
			func(f *method.Input) { f.Failover.Timeout = 2 * time.Minute }, reason.MonStopped,
		},
		"a timeout too short for a restart": {
			func(f *method.Input) { f.Failover.Timeout = time.Minute }, reason.NoFailover,
		},
		"the policy is missing": {
			func(f *method.Input) { f.MoveSupport.Missing = "the policy" }, reason.MoveImpossible,
		},
		"the connection is blocked": {silent("242.0.0.1"), reason.NewAddressUnreachable},
		"a mon drifts": {
			func(f *method.Input) { migrated(f); drifted(monA, "242.0.0.99")(f) }, reason.MonMoving,
		},
		"a rollback": {
			func(f *method.Input) { migrated(f); withoutOSDs(f); rollback(f) }, reason.MonMoving,
		},
		"a rollback where Kubernetes is too old": {
			func(f *method.Input) { migrated(f); withoutOSDs(f); rollback(f); f.MoveSupport.IsTooOld = true },
			reason.MonStopped,
		},
	} {
		t.Run(name, func(t *testing.T) {
			_, why := migration.Next(*inPlace(func(f *method.Input) { f.Cluster.Settings.MonMethod = "" }, c.change))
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
		"with replace":       {away, func(f *method.Input) { f.Cluster.Settings.MonMethod = "replace" }, true},
		"in a rollback": {
			away, func(f *method.Input) { f.Daemons[monA] = daemon(rook.Mon, "a", 1); withoutOSDs(f); rollback(f) },
			true,
		},
		"deleted or out of service":  {node: inventory.Node{Created: old, IsGone: true}},
		"joined after the first mon": {node: inventory.Node{Created: now.Add(-30 * time.Minute)}},
		"exempt": {
			away, func(f *method.Input) { f.Cluster.Settings.IgnoredNodes = []string{"n1"} }, false,
		},
		"two mons remain": {
			away, func(f *method.Input) { f.Daemons[monB] = daemon(rook.Mon, "b", 2) }, false,
		},
		"the mon no longer answers": {away, silent("10.96.0.3"), false},
		"the mon answers, although its pod is not Ready": {
			away, func(f *method.Input) { notRunning(&f.Daemons[monC]) }, true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := inPlace(func(f *method.Input) { global(&f.Daemons[monA]); global(&f.Daemons[monB]) })
			f.Nodes = []inventory.Node{c.node}
			f.Cluster.PausedSince = now.Add(-time.Minute)
			if c.change != nil {
				c.change(f)
			}
			step, why := migration.Next(*f)
			require.Equal(t, c.waits, step.Action == method.Wait, why)
			require.Equal(t, c.waits, strings.Contains(why.Detail, "node n1"), why)
			require.Equal(t, c.waits, migration.ChangesPause(*f, step), "the pause ends")
		})
	}
}

// evictions runs the steps of a healthy cluster for some minutes, or until a mon is stopped. It returns the evicted
// mons.
func evictions(t *testing.T, f *method.Input) (mons string) {
	t.Helper()
	for _, mon := range f.Mons() {
		name := mon.Daemon.Name()
		f.Pods = append(f.Pods, inventory.Pod{
			UID: types.UID(name), Deployment: name, ID: mon.Daemon.ID, Node: mon.Daemon.ID,
			ReadySince: now.Add(-time.Hour),
		})
	}
	var joined time.Time
	for ; f.Now.Sub(now) < 10*time.Minute; f.Now = f.Now.Add(time.Second) {
		f.Health = rook.Health{Status: "HEALTH_OK", Checked: f.Now, Mons: 3}
		if f.Now.Before(joined) {
			f.Health.Checks = []string{"MON_DOWN"}
		}
		step, why := migration.Next(*f)
		if step.Restarts() {
			require.GreaterOrEqual(t, f.Now.Sub(joined), 10*time.Second, "time with a full quorum")
		}
		switch step.Action {
		case method.StopMon, method.WriteDaemon:
			return mons
		case method.Wait:
			if why.Code == reason.RollbackDone {
				return mons
			}
		case method.Evict:
			mons += step.Daemon.ID
			f.Pods[step.Daemon.ID[0]-'a'].UID += "+"
			joined = f.Now.Add(time.Minute)
			fallthrough
		case replace.BeginRestarts, replace.NoteRestarts:
			f.RookMemory.MonRestarts = step.MonRestarts
		default:
		}
	}
	return mons + " and waits"
}

func TestRestartsAroundReplacements(t *testing.T) {
	never := func(f *method.Input) { f.RookMemory.MonRestarts = v1alpha1.MonRestarts{} }
	replaced := func(mons int) change {
		return func(f *method.Input) {
			for i := range mons {
				global(&f.Daemons[i])
			}
			f.RookMemory.MonRestarts.NeedsFinal = true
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
				replaced(1), func(f *method.Input) { f.RookMemory.MonRestarts.Since.Time = now.Add(-2 * time.Hour) },
			}, "ac",
		},
		"after the last mon":                 {[]change{replaced(3)}, "ab"},
		"before the first mon of a rollback": {[]change{migrated, withoutOSDs, rollback, never}, "bc"},
		"after the last mon of a rollback":   {[]change{replaced(0), withoutOSDs, rollback}, "ab"},
		"in a rollback while the range is invalid": {
			[]change{
				migrated, withoutOSDs, rollback, never,
				func(f *method.Input) { f.ProviderProblem.Code = reason.RangeInvalid },
			}, "bc",
		},
		"in a rollback while a mon has lost its address": {
			[]change{
				migrated, withoutOSDs, rollback, never,
				func(f *method.Input) { f.Daemons[monB].Export.GlobalIP = addr("242.0.0.99") },
			}, " and waits",
		},
		"a node is cordoned": {
			[]change{
				never, func(f *method.Input) {
					f.Nodes = []inventory.Node{{Name: "c", IsReady: true, IsCordoned: true}}
				},
			},
			" and waits",
		},
		"the migration is suspended": {
			[]change{replaced(3), func(f *method.Input) { f.Cluster.Settings.MigrationOff = true }}, " and waits",
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := healthyCluster()
			for _, apply := range c.changes {
				apply(f)
			}
			require.Equal(t, c.want, evictions(t, f))
		})
	}
}

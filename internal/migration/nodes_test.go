package migration_test

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/move"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func ofMon(mon int, apply func(*inventory.Daemon)) change {
	return func(in *method.Input) { apply(&in.Daemons[mon]) }
}

func byReplacement(changes ...change) *method.Input {
	in := healthyCluster()
	for _, apply := range changes {
		apply(in)
	}
	return in
}

func TestOnlyADaemonThatCanStartIsRestarted(t *testing.T) {
	const wait = method.Wait
	nodeGone := func(d *inventory.Daemon) {
		d.Unschedulable = inventory.Unschedulable{Cause: "no node matches its placement", IsNodeGone: true}
	}
	beforeRound := func(in *method.Input) { in.RookMemory.MonRestarts.Since = metav1.Time{} }
	othersDone := func(in *method.Input) { global(&in.Daemons[monB]); global(&in.Daemons[monC]) }
	expect(t, map[string]expectation{
		"the other mons move first":    {withMove(ofMon(monA, cordoned)), move.StartMove, "b", reason.MonMoving},
		"the mon waits":                {withMove(othersDone, ofMon(monA, cordoned)), wait, "a", reason.CannotStart},
		"it doesn't move without node": {withMove(othersDone, ofMon(monA, nodeGone)), wait, "a", reason.CannotStart},
		"a move ends before the restart": {
			withMove(listed, ofMon(monA, cordoned)), move.EndMove, "a", reason.CannotStart,
		},
		"a mon doesn't restart for its return": {
			withMove(restarted, reversed, listedBack, ofMon(monA, cordoned)), wait, "a", reason.MonMoving,
		},
		"a move isn't reversed": {
			withMove(restarted, confirmed, silent("242.0.0.1"), ofMon(monA, cordoned)),
			wait, "a", reason.MonUnreachable,
		},
		"a mon isn't stopped": {byReplacement(othersDone, ofMon(monA, cordoned)), wait, "a", reason.CannotStart},
		"a mon whose node is gone is replaced": {
			byReplacement(othersDone, ofMon(monA, nodeGone)), method.StopMon, "a", reason.MonStopped,
		},
		"no round of restarts begins that can't end": {
			byReplacement(beforeRound, ofMon(monC, cordoned)), wait, "a", reason.CannotStart,
		},
	})
}

func TestOneFailedConnectionReversesNoMove(t *testing.T) {
	in := withMove(restarted, confirmed)
	in.Probes[at(in.Move.To)] = method.Probe{Err: errors.New("i/o timeout"), Failures: 1}
	step, _ := migration.Next(*in)
	require.Equal(t, method.Wait, step.Action)
}

func TestPendingMonIsNotSaidToChangeTheMonmap(t *testing.T) {
	_, why := migration.Next(*withMove(restarted, withPod(inventory.Mover{Exists: true}), ofMon(monA, cordoned)))
	require.Contains(t, why.Detail, "is waiting for a node: node n1 is cordoned")
}

func TestOnlyAnMDSThatNeverWorkedIsTakenBack(t *testing.T) {
	for name, c := range map[string]struct {
		stage       inventory.Stage
		node        string
		isTakenBack bool
	}{
		"it doesn't start":       {inventory.Written, "up", true},
		"it has worked there":    {"", "up", false},
		"its pod has no node":    {inventory.Written, "", false},
		"its node is just back":  {inventory.Written, "back", false},
		"its node isn't running": {inventory.Written, "down", false},
	} {
		t.Run(name, func(t *testing.T) {
			in := withMDS(func(d *inventory.Daemon) {
				global(d)
				notRunning(d)
				d.Export.Asked = inventory.AddressChange{For: d.Address, At: now.Add(-time.Hour), Stage: c.stage}
			})
			in.Pods = []inventory.Pod{{Deployment: "rook-ceph-mds-myfs-a", Node: c.node}}
			in.Nodes = []inventory.Node{
				{Name: "up", IsReady: true}, {Name: "down"}, {Name: "back", IsReady: true, Since: now},
			}
			step, _ := migration.Next(*in)
			require.Equal(t, c.isTakenBack, step.Action == method.AnnotateDaemon)
		})
	}
}

func TestLeaderThatReachesNoMonDoesNotOverruleCeph(t *testing.T) {
	blindFor := func(mons ...string) change {
		return func(in *method.Input) {
			for _, number := range mons {
				silent("10.96.0." + number)(in)
				silent("242.0.0." + number)(in)
			}
		}
	}
	for name, in := range map[string]*method.Input{
		"all mons":           withMove(blindFor("1", "2", "3")),
		"the next mon":       withMove(blindFor("1")),
		"another mon":        withMove(blindFor("3")),
		"the mon that moved": withMove(restarted, confirmed, blindFor("1")),
	} {
		t.Run(name, func(t *testing.T) {
			step, why := migration.Next(*in)
			require.Equal(t, method.Wait, step.Action)
			require.Equal(t, reason.AddressUnchecked, why.Code)
			require.Contains(t, why.Detail, "ports 3300 and 6789")
		})
	}
}

func TestBudgetOfTheMons(t *testing.T) {
	stopped := ofMon(monA, func(d *inventory.Daemon) {
		d.Stopped, d.Rollout.ScaledByMigration = true, true
		notRunning(d)
	})
	startedAt := func(mon int, at time.Time) change {
		return ofMon(mon, func(d *inventory.Daemon) { d.Rollout.AvailableSince = at })
	}
	evicted := func(in *method.Input) { in.RookMemory.MonRestarts.Evicted = metav1.NewTime(now) }
	replaced := ofMon(monA, func(d *inventory.Daemon) { d.Deployed = false })
	evictB := method.Step{Action: method.Evict, Daemon: rook.Daemon{Type: rook.Mon, ID: "b"}}
	for name, c := range map[string]struct {
		in            *method.Input
		step          method.Step
		current, want string
	}{
		"there is none between steps":           {in: byReplacement()},
		"it leaves out the mon that is evicted": {in: byReplacement(), step: evictB, current: "a", want: "b"},
		"it is restored while a mon is stopped": {in: byReplacement(stopped), want: "a"},
		"it is restored while a mon moves":      {in: withMove(listed), want: "a"},
		"it stays just after an eviction":       {in: byReplacement(evicted), current: "a", want: "a"},
		"it stays until Ceph has seen the mon":  {in: byReplacement(startedAt(monA, now)), current: "a", want: "a"},
		"it stays while the mon is out": {
			in: byReplacement(out(monA), quorum("b", "c")), current: "a", want: "a",
		},
		"it stays until the new mon has joined": {
			in: byReplacement(replaced, startedAt(monC, now)), current: "a", want: "a",
		},
		"it ends if only the check of a move remains": {in: withMove(restarted), current: "a"},
		"it ends when the mon is back":                {in: byReplacement(), current: "a"},
		"it ends when the mon is replaced":            {in: byReplacement(replaced), current: "a"},
		"it doesn't wait for another mon":             {in: byReplacement(out(monB), quorum("a", "c")), current: "a"},
		"it doesn't wait for OSDs of the drain": {
			in: byReplacement(unhealthyCluster("OSD_DOWN"), ofOSDs("0", justDown)), current: "a",
		},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.want, migration.ExemptMon(*c.in, c.step, c.current))
		})
	}
}

func TestBlockersOfAllSteps(t *testing.T) {
	nodeAway := func(in *method.Input) { in.Nodes = []inventory.Node{{Name: "n1", Created: now.AddDate(-1, 0, 0)}} }
	wrongRange := func(in *method.Input) { in.ProviderProblem = reason.Reason{Code: reason.RangeInvalid} }
	moving := func(in *method.Input) {
		restarted(in)
		notRunning(&in.Daemons[monA])
		out(monA)(in)
	}
	for name, c := range map[string]struct {
		in   *method.Input
		want []reason.Code
	}{
		"a healthy cluster":                       {in: withMove()},
		"a suspended migration":                   {in: withMove(suspended)},
		"a mon that moves":                        {in: withMove(moving)},
		"a node that only the last mon waits for": {withMove(nodeAway), []reason.Code{reason.NodeAway}},
		"a range that only the OSDs wait for":     {withMove(wrongRange), []reason.Code{reason.RangeInvalid}},
		"the node of the last OSD":                {withMove(ofOSDs("1", cordoned)), []reason.Code{reason.CannotStart}},
		"a flag, while a mon moves": {
			withMove(moving, withFlags("noscrub")), []reason.Code{reason.CephUnhealthy},
		},
		"the node of the mon that moves": {
			withMove(moving, ofMon(monA, cordoned)), []reason.Code{reason.CannotStart},
		},
		"an operator that has stopped": {
			withMove(moving, func(in *method.Input) { in.Health.Checked = now.Add(-time.Hour) }),
			[]reason.Code{reason.StatusOld},
		},
		"a flag before the last restarts": {
			byReplacement(migrated, withFlags("noscrub"), func(in *method.Input) {
				in.RookMemory.MonRestarts.NeedsFinal = true
			}), []reason.Code{reason.CephUnhealthy},
		},
		"several at once, although it is suspended": {
			byReplacement(suspended, nodeAway, wrongRange, withFlags("noscrub")),
			[]reason.Code{reason.NodeAway, reason.RangeInvalid, reason.CephUnhealthy},
		},
	} {
		t.Run(name, func(t *testing.T) {
			c.in.Probes = nil
			var codes []reason.Code
			for _, b := range migration.Blockers(*c.in) {
				codes = append(codes, b.Why.Code)
			}
			require.ElementsMatch(t, c.want, codes)
		})
	}
}

package migration_test

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// player is a daemon in a simulated run.
type player struct {
	daemonState
	// up is set if its pod runs, and inMonmap if it is in the monmap.
	up, inMonmap bool
	// stale is true for a mon whose global IP Rook has not read yet.
	stale    bool
	outSince time.Time
}

// schedule is a simulated cluster in virtual time. The seed determines the order in which Rook, Kubernetes and the
// leader act. Rook acts as in the recordings: a failover stops all its other work, a full reconcile starts each listed
// mon, and there is a full reconcile after each failover.
type schedule struct {
	random *rand.Rand
	now    time.Time
	mons   []*player
	osds   []*player
	facts  method.Input
	// failing is the mon that Rook replaces, and successor the new one.
	failing, successor *player
	// reconcileAt is the start of Rook's next reconcile, and reconciling the end of the current one.
	reconcileAt, reconciling time.Time
	statusAt                 time.Time
	// restarted is true if the operator has restarted and not reconciled since. It then checks no mon and writes no
	// status.
	restarted bool
	// pausedSince is the time at which the leader has paused Rook's reconciles.
	pausedSince time.Time
	// failed is a daemon that has failed and is still down.
	failed *player
	// wrong describes a forbidden step of the leader.
	wrong string
	log   []string
}

const monOutTimeout = 90 * time.Second

func newSchedule(seed uint64) *schedule {
	s := &schedule{random: rand.New(rand.NewPCG(seed, 0)), now: now, facts: *healthyCluster()}
	for i := range s.facts.Daemons {
		p := &player{daemonState: s.facts.Daemons[i], up: true, inMonmap: true}
		if p.Daemon.Type == rook.Mon {
			s.mons = append(s.mons, p)
		} else {
			s.osds = append(s.osds, p)
		}
	}
	s.facts.Failover.Timeout = monOutTimeout
	s.reconcileAt = now.Add(time.Duration(s.random.IntN(600)) * time.Second)
	return s
}

func (s *schedule) chance(percent int) bool { return s.random.IntN(100) < percent }

func (s *schedule) say(format string, args ...any) {
	s.log = append(s.log, s.now.Format("15:04:05 ")+fmt.Sprintf(format, args...))
}

// kubernetes starts missing pods after a random time, and stops others at once.
func (s *schedule) kubernetes() {
	for _, p := range slices.Concat(s.mons, s.osds) {
		wanted := p.Deployed && p.Rollout.Replicas > 0
		switch {
		case wanted && !p.up && s.chance(40):
			p.up = true
			p.inMonmap = p.inMonmap || p == s.successor
			p.Rollout.Available, p.Rollout.Down, p.Rollout.AvailableSince = true, false, s.now
		case !wanted && p.up:
			p.up = false
			p.Rollout.Available, p.Rollout.Down, p.Rollout.AvailableSince = false, true, s.now
		}
	}
}

// misfortune makes a random daemon fail now and then.
func (s *schedule) misfortune() {
	if s.failed != nil && s.failed.up {
		s.failed = nil
	}
	all := slices.Concat(s.mons, s.osds)
	if p := all[s.random.IntN(len(all))]; s.failed == nil && s.chance(2) && p.up {
		s.say("%s fails", p.Daemon)
		s.failed, p.up = p, false
		p.Rollout.Available, p.Rollout.Down, p.Rollout.AvailableSince = false, true, s.now
	}
}

// missing returns all deployed daemons that are down, except one.
func (s *schedule) missing(but *player) []string {
	var names []string
	for _, p := range slices.Concat(s.mons, s.osds) {
		if p != but && p.Deployed && !p.up {
			names = append(names, p.Daemon.String())
		}
	}
	return names
}

func (s *schedule) listed() []*player {
	return slices.DeleteFunc(slices.Clone(s.mons), func(p *player) bool { return !p.Listed.IsValid() })
}

// rook runs one step of Rook's operator.
func (s *schedule) rook() {
	if s.failing != nil {
		s.failover()
		return
	}
	if s.chance(1) {
		s.say("Rook's operator restarts")
		s.restarted, s.reconcileAt = true, s.now
	}
	if !s.now.Before(s.reconcileAt) && s.pausedSince.IsZero() {
		s.say("Rook reconciles")
		s.restarted = false
		for _, p := range s.listed() {
			if p.Rollout.Replicas == 0 {
				s.say("Rook starts %s", p.Daemon)
				p.Rollout.Replicas = 1
				p.Stopped = false
			}
			p.Rollout.Generation++
			p.stale = false
		}
		s.reconciling = s.now.Add(time.Duration(s.random.IntN(30)) * time.Second)
		s.reconcileAt = s.now.Add(time.Duration(120+s.random.IntN(1800)) * time.Second)
	}
	if s.restarted {
		return
	}
	for _, p := range s.listed() {
		switch {
		case p.up:
			p.outSince = time.Time{}
		case p.outSince.IsZero():
			p.outSince = s.now
		case s.now.Sub(p.outSince) > monOutTimeout:
			s.replace(p)
			return
		}
	}
}

func (s *schedule) replace(failing *player) {
	number := len(s.mons) + 1
	d := daemon(rook.Mon, string(rune('a'+len(s.mons))), number)
	global(&d)
	d.Rollout.Available, d.Rollout.Down, d.Rollout.AvailableSince = false, true, s.now
	s.failing, s.successor = failing, &player{daemonState: d, stale: true}
	s.mons = append(s.mons, s.successor)
	s.say("Rook replaces %s by %s", failing.Daemon, d.Daemon)
	failing.Rollout.Replicas = 0
	failing.Stopped = true
	failing.Rollout.Generation++
}

func (s *schedule) failover() {
	if !s.successor.up || s.chance(60) {
		return
	}
	s.failing.inMonmap, s.failing.Deployed, s.failing.up = false, false, false
	s.failing.Listed, s.failing.Rollout = netip.Addr{}, inventory.Rollout{}
	s.say("Rook has replaced %s", s.failing.Daemon)
	s.failing, s.successor = nil, nil
	// Rook reconciles because the peer token has changed.
	s.reconcileAt = s.now.Add(time.Duration(s.random.IntN(90)) * time.Second)
}

// status updates the health of Ceph as Rook does.
func (s *schedule) status() {
	if s.restarted || s.now.Before(s.statusAt) {
		return
	}
	s.statusAt = s.now.Add(time.Duration(50+s.random.IntN(40)) * time.Second)
	health := rook.Health{Status: "HEALTH_OK", Checked: s.now}
	for _, p := range s.mons {
		switch {
		case p.inMonmap && p.up:
			health.Mons++
		case p.inMonmap:
			health.Status, health.Checks = "HEALTH_WARN", []string{"MON_DOWN"}
		}
	}
	for _, p := range s.osds {
		if !p.up {
			health.Status = "HEALTH_WARN"
			health.Checks = append(health.Checks, "OSD_DOWN")
		}
	}
	s.facts.Health = health
}

func (s *schedule) read() method.Input {
	in := s.facts
	in.Now = s.now
	cluster := *in.Cluster
	in.Cluster = &cluster
	cluster.PausedSince = s.pausedSince
	if s.now.Before(s.reconciling) {
		in.Cluster.Phase = "Progressing"
	}
	in.Daemons, in.List = nil, inventory.MonList{Mons: len(s.listed())}
	for _, p := range slices.Concat(s.mons, s.osds) {
		in.Daemons = append(in.Daemons, p.daemonState)
		if p.stale && p.Listed.IsValid() {
			in.List.Stale++
		}
		if p.Listed.IsValid() && !p.up && p.Deployed && !p.outSince.IsZero() {
			in.List.OutOfQuorum = append(in.List.OutOfQuorum, p.Daemon.ID)
		}
	}
	// This model has no pods. e2e/simulate has the restarts around a replacement.
	restarted := metav1.NewTime(s.now.Add(-time.Minute))
	in.RookMemory.MonRestarts = v1alpha1.MonRestarts{Since: restarted, QuorumSince: restarted}
	in.Cluster.Settings.MonMethod = v1alpha1.MethodReplace
	in.Snapshot.Placing = s.failing != nil && s.chance(10)
	return in
}

// leader runs one step of the leader. Rook can act between its read and its write.
func (s *schedule) leader() {
	if s.chance(3) {
		s.say("the leader ends")
	}
	in := s.read()
	step, why := migration.Next(in)
	if migration.ChangesPause(in, step) {
		if s.pausedSince.IsZero() {
			s.pausedSince = s.now
		} else {
			s.pausedSince, s.reconcileAt = time.Time{}, s.now
		}
		s.say("the leader pauses Rook: %t", !s.pausedSince.IsZero())
		if step.Action == method.StopMon {
			return
		}
	}
	if step.Action == method.Wait {
		return
	}
	p := s.find(step.Daemon)
	generation := p.Rollout.Generation
	if missing := s.missing(p); step.Action == method.StopMon || step.Action == method.AnnotateDaemon {
		if len(missing) > 0 || !p.up {
			s.wrong = fmt.Sprintf("%s %s while %s are down", step.Action, step.Daemon, missing)
		}
	}
	if s.chance(30) {
		s.kubernetes()
		s.rook()
	}
	s.say("the leader: %s %s (%s)", step.Action, step.Daemon, why.Code)
	if step.Action != method.AnnotateDaemon {
		p.Export.Migration = step.Migration
	}
	if p.Rollout.Generation != generation || s.chance(5) {
		s.say("the leader ends, or meets a conflict")
		return
	}
	switch step.Action {
	case method.StopMon:
		p.Rollout.Replicas = 0
		p.Stopped = true
	case method.StartMon:
		p.Rollout.Replicas = 1
		p.Stopped = false
	case method.AnnotateDaemon:
		p.Address, p.up = p.Export.GlobalIP, false
		p.Export.Asked = inventory.AddressChange{For: p.Export.GlobalIP, At: s.now}
		p.Rollout.Available, p.Rollout.Down, p.Rollout.AvailableSince = false, true, s.now
	default:
		return
	}
	p.Rollout.Generation++
}

func (s *schedule) find(d rook.Daemon) *player {
	all := slices.Concat(s.mons, s.osds)
	return all[slices.IndexFunc(all, func(p *player) bool { return p.Daemon == d })]
}

// broken returns the violated invariant, or an empty string.
func (s *schedule) broken() string {
	inQuorum, monmap, osdsDown := 0, 0, 0
	for _, p := range s.mons {
		if p.inMonmap {
			monmap++
			if p.up {
				inQuorum++
			}
		}
	}
	for _, p := range s.osds {
		if !p.up {
			osdsDown++
		}
	}
	switch {
	case s.wrong != "":
		return s.wrong
	case s.failed != nil:
		// The migration did not cause this failure.
	case !slices.ContainsFunc(s.listed(), func(p *player) bool { return p.up && !p.stale }):
		return "Rook reaches no mon"
	case 2*inQuorum <= monmap:
		return fmt.Sprintf("%d of %d mons are in quorum", inQuorum, monmap)
	case osdsDown > 1:
		return fmt.Sprintf("%d OSDs are down", osdsDown)
	case osdsDown > 0 && inQuorum < monmap:
		return "an OSD is down beside a mon"
	}
	return ""
}

func (s *schedule) done() bool {
	_, why := migration.Next(s.read())
	return why.Code == "migration_done"
}

func TestMigrationNeverLosesQuorum(t *testing.T) {
	for seed := range uint64(100) {
		s := newSchedule(seed)
		limit := s.now.Add(24 * time.Hour)
		for !s.done() {
			steps := []func(){s.kubernetes, s.rook, s.status, s.leader, s.misfortune}
			s.random.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
			for _, step := range steps {
				step()
				// A stopped pod ends at once, so the check sees it as down.
				s.kubernetes()
				require.Empty(t, s.broken(), "seed %d:\n%s", seed, strings.Join(s.log, "\n"))
			}
			s.now = s.now.Add(5 * time.Second)
			require.True(t, s.now.Before(limit), "seed %d does not end:\n%s", seed, strings.Join(s.log, "\n"))
		}
		for _, p := range slices.Concat(s.mons, s.osds) {
			if p.Deployed {
				require.Equal(t, inventory.Migration{}, p.Export.Migration, "seed %d, %s", seed, p.Daemon)
			}
			require.NotEqual(t, metav1.ConditionFalse, p.Export.Valid)
		}
	}
}

// daemonState lets player embed the type although it has a field of the same name.
type daemonState = inventory.Daemon

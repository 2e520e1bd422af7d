package proof_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
)

const (
	pauseLabel  = "rook-clusterset.io/migrate=false"
	resumeLabel = "rook-clusterset.io/migrate-"
)

// TestMoveFaults causes a fault in each move of one migration. The migration is paused between the faults.
func TestMoveFaults(t *testing.T) {
	p := newProof(t, "make e2e-move-faults")
	p.run(t, append([]step{{"clusters", "both clusters run, and rook-clusterset is installed", p.startClusters}},
		p.moveFaults()...))
}

func (p *proof) moveFaults() []step {
	return []step{
		{"ceph", "a Ceph cluster runs at ClusterIPs, and has global IPs to move to", p.prepareMoves},
		{"blocked-early", "the new address leads nowhere before the move", p.blockBeforeMove},
		{"blocked-late", "the new address leads nowhere only after the check", p.blockAfterCheck},
		{"mon-stops-early", "a second mon stops before the monmap is changed, and returns", p.stopSecondMonEarly},
		{"mon-stops-late", "a second mon stops after the container has written its mark, and returns", p.stopSecondMonLate},
		{"pod-deleted", "the pod of the mon is deleted during the move", p.deleteMovingPod},
		{"pods-killed", "both replicas of rook-clusterset are killed during the move", p.killReplicas},
		{"finish", "the migration ends", p.finishMoves},
	}
}

func (p *proof) prepareMoves(ctx context.Context, pt point) {
	p.createMoved(ctx, pt)
	c := p.moved
	require.NoError(pt, realceph.CreatePool(ctx, c.shell, pool))
	require.NoError(pt, realceph.PutObject(ctx, c.shell, pool, "greeting", strings.NewReader(c.name)))
	c.label(ctx, pt, enabledLabel, inPlaceLabel, pauseLabel)
	require.NoError(pt, until(ctx, func() error {
		for _, id := range []string{"a", "b", "c"} {
			if _, ok := c.globalIP(c.namespace, "rook-ceph-mon-"+id); !ok {
				return fmt.Errorf("mon.%s has no global IP", id)
			}
		}
		return nil
	}))
}

func (p *proof) blockBeforeMove(ctx context.Context, pt point) {
	c, observer := p.moved, p.moved.observeMigration(pt)
	global, _ := c.globalIP(c.namespace, "rook-ceph-mon-a")
	c.block(ctx, pt, global.String())
	c.label(ctx, pt, resumeLabel)
	observer.waitForReason(ctx, pt, "new_address_unreachable")
	require.NotEqual(pt, global, c.checkMonsAndStatus(ctx, pt)["a"].Addr())
	require.Empty(pt, observer.allMoves())
	require.Equal(pt, podsWith(nil), observer.PodCounts())
	c.label(ctx, pt, pauseLabel)
	observer.waitForReason(ctx, pt, "migration_off")
}

func (p *proof) blockAfterCheck(ctx context.Context, pt point) {
	c, observer := p.moved, p.moved.observeMigration(pt)
	m := c.beginMove(ctx, pt, observer)
	c.block(ctx, pt, m.to)
	back := c.checkEndOfMove(ctx, pt, observer, m.from)
	require.Contains(pt, back.returnCause, "it did not answer at "+m.to)
	require.Equal(pt, podsWith(map[string]int{m.mon: 3}), observer.PodCounts())
	require.Empty(pt, observer.Violations())
	c.forgetFailedMove(ctx, pt)
}

func (p *proof) stopSecondMonEarly(ctx context.Context, pt point) {
	c, observer := p.moved, p.moved.observeMigration(pt)
	second := c.processOf(ctx, pt, monLabels("c"), "ceph-mon")
	m := c.beginMove(ctx, pt, observer)
	require.NoError(pt, second.Signal(syscall.SIGSTOP))
	observer.waitForMove(ctx, pt, move.isReturning)
	// The first mon is needed for this quorum, so it must run, and must not restart.
	require.NoError(pt, until(ctx, func() error {
		return c.checkQuorum(ctx, c.shell.within(20*time.Second), "a", "b")
	}))
	require.Equal(pt, podsWith(map[string]int{m.mon: 2}), observer.PodCounts())
	pt.logf("mon.%s has started at its old address, and the quorum is back without mon.c", m.mon)
	require.NoError(pt, second.Signal(syscall.SIGCONT))
	back := c.checkEndOfMove(ctx, pt, observer, m.from)
	require.Contains(pt, back.returnCause, "didn't find the other mons in quorum")
	require.Equal(pt, podsWith(map[string]int{m.mon: 3}), observer.PodCounts())
	c.forgetFailedMove(ctx, pt)
}

func (p *proof) stopSecondMonLate(ctx context.Context, pt point) {
	c, observer := p.moved, p.moved.observeMigration(pt)
	second := c.processOf(ctx, pt, monLabels("c"), "ceph-mon")
	m := c.beginMove(ctx, pt, observer)
	c.waitForMark(ctx, pt, m.mon)
	require.NoError(pt, second.Signal(syscall.SIGSTOP))
	observer.waitForReason(ctx, pt, "mon_waits_for_quorum")
	waiting := need(c.status(ctx))(pt)
	require.Equal(pt, 1, waiting.exitCode)
	require.Contains(pt, join(waiting.Warnings), "bring the other mons back")
	require.NoError(pt, second.Signal(syscall.SIGCONT))
	c.checkEndOfMove(ctx, pt, observer, m.to)
	require.Equal(pt, podsWith(map[string]int{m.mon: 2}), observer.PodCounts())
}

func (p *proof) deleteMovingPod(ctx context.Context, pt point) {
	c, observer := p.moved, p.moved.observeMigration(pt)
	m := c.beginMove(ctx, pt, observer)
	c.waitForMark(ctx, pt, m.mon)
	require.NoError(pt, c.node.Client.Delete(ctx, need(c.podOf(ctx, monLabels(m.mon)))(pt)))
	c.checkEndOfMove(ctx, pt, observer, m.to)
	require.Equal(pt, podsWith(map[string]int{m.mon: 3}), observer.PodCounts())
	require.Empty(pt, observer.Violations())
	pod := need(c.podOf(ctx, monLabels(m.mon)))(pt)
	log := need(c.node.Kubectl(ctx, nil, "-n", c.namespace, "logs", pod.Name, "-c", "rook-clusterset-move-mon"))(pt)
	pt.logf("the container of the next pod logged: %s", oneLine(log))
}

func (p *proof) killReplicas(ctx context.Context, pt point) {
	c, observer := p.moved, p.moved.observeMigration(pt)
	var pods corev1.PodList
	require.NoError(pt, c.node.Client.List(ctx, &pods, client.InNamespace("rook-clusterset"),
		client.MatchingLabels{"app.kubernetes.io/name": "rook-clusterset"}))
	require.Len(pt, pods.Items, 2)
	var replicas []*os.Process
	for _, pod := range pods.Items {
		replicas = append(replicas, need(findProcess(&pod, "rook-clusterset"))(pt))
	}
	m := c.beginMove(ctx, pt, observer)
	for _, replica := range replicas {
		require.NoError(pt, replica.Kill())
	}
	p.scaleWebhook(ctx, pt, 0)
	require.NoError(pt, until(ctx, func() error {
		mons, err := realceph.MonDump(ctx, c.withCurrentMons(ctx, pt).shell)
		if err == nil && mons[m.mon].Addr().String() != m.to {
			err = fmt.Errorf("mon.%s is at %s", m.mon, mons[m.mon].Addr())
		}
		return errors.Join(err, c.checkJoined(ctx, monLabels(m.mon), m.mon))
	}))
	require.False(pt, observer.waitForMove(ctx, pt, move.hasBegun).hasEnded())
	pt.logf("without any replica, mon.%s has joined the quorum at %s", m.mon, m.to)
	p.scaleWebhook(ctx, pt, 2)
	c.checkEndOfMove(ctx, pt, observer, m.to)
	require.Equal(pt, podsWith(map[string]int{m.mon: 2}), observer.PodCounts())
	require.Empty(pt, observer.Violations())
}

func (p *proof) finishMoves(ctx context.Context, pt point) {
	c, observer := p.moved.withCurrentMons(ctx, pt), p.moved.observeMigration(pt)
	c.label(ctx, pt, resumeLabel)
	observer.waitForReason(ctx, pt, "migration_done")
	require.NoError(pt, until(ctx, func() error { return c.checkOSDsMigrated(ctx) }))
	c.checkAddresses(ctx, pt)
	require.NoError(pt, until(ctx, func() error { return c.checkHealthy(ctx) }))
	c.failMgr(ctx, pt)
	require.Equal(pt, sumOf([]byte(c.name)), need(realceph.ObjectSum(ctx, c.shell, pool, "greeting"))(pt))
}

// podsWith returns the expected numbers of pods: these for some mons, and one for each other daemon.
func podsWith(mons map[string]int) map[string]int {
	pods := map[string]int{"mon a": 1, "mon b": 1, "mon c": 1, "osd 0": 1, "osd 1": 1, "osd 2": 1}
	for id, count := range mons {
		pods["mon "+id] = count
	}
	return pods
}

// beginMove resumes the migration until the pod of the next mon is deleted. The leader then finishes only this move.
func (c *cephCluster) beginMove(ctx context.Context, pt point, observer *migrationObserver) move {
	c.label(ctx, pt, resumeLabel)
	m := observer.waitForMove(ctx, pt, move.hasBegun)
	require.NoError(pt, until(ctx, func() error {
		pod, err := c.podOf(ctx, monLabels(m.mon))
		if err == nil && observer.PodCounts()["mon "+m.mon] == 1 {
			return fmt.Errorf("pod %s still runs", pod.Name)
		}
		return nil
	}))
	c.label(ctx, pt, pauseLabel)
	return m
}

// checkEndOfMove waits for the end of the move, asserts that the mon has the address, and returns the move.
func (c *cephCluster) checkEndOfMove(ctx context.Context, pt point, observer *migrationObserver, address string) move {
	m := observer.waitForMove(ctx, pt, move.hasEnded)
	pt.logf("the move of mon.%s ended after %.0fs", m.mon, m.ended.Sub(m.began).Seconds())
	mons := c.withCurrentMons(ctx, pt).checkMonsAndStatus(ctx, pt)
	require.Equal(pt, address, mons[m.mon].Addr().String())
	return m
}

// forgetFailedMove spares the next point the 30 minutes after which the leader tries a failed move again.
func (c *cephCluster) forgetFailedMove(ctx context.Context, pt point) {
	need(c.node.Kubectl(ctx, nil, "-n", c.namespace, "delete", "cephclusteraddresses", c.name, "--wait=false"))(pt)
}

// block drops all packets to an address until the point ends.
func (c *cephCluster) block(ctx context.Context, pt point, address string) {
	change := func(ctx context.Context, operation string) {
		for _, chain := range []string{"PREROUTING", "OUTPUT"} {
			err := c.run(ctx, "iptables", "-w", "-t", "raw", operation, chain, "-d", address, "-j", "DROP")
			require.NoError(pt, err)
		}
	}
	change(ctx, "-I")
	pt.Cleanup(func() { change(context.WithoutCancel(ctx), "-D") })
	pt.logf("all packets to %s are dropped", address)
}

// waitForMark returns as soon as the container has written its mark. Its next command to Ceph takes much longer than
// the interval.
func (c *cephCluster) waitForMark(ctx context.Context, pt point, id string) {
	mark := filepath.Join(c.dir, "rook", c.namespace, "mon-"+id, "data", "rook-clusterset-moving")
	ctx, cancel := context.WithTimeout(ctx, process.HangTimeout)
	defer cancel()
	for _, err := os.Stat(mark); err != nil; _, err = os.Stat(mark) {
		require.NoError(pt, ctx.Err(), "wait for %s", mark)
		time.Sleep(10 * time.Millisecond)
	}
	pt.logf("the container of mon.%s has written its mark", id)
}

// processOf returns the process of a program in the pod of a daemon.
func (c *cephCluster) processOf(ctx context.Context, pt point, labels map[string]string, program string) *os.Process {
	return need(findProcess(need(c.podOf(ctx, labels))(pt), program))(pt)
}

// findProcess returns the process of a program in a pod. The first process of a container ignores SIGSTOP and SIGKILL
// from inside the container.
func findProcess(pod *corev1.Pod, program string) (*os.Process, error) {
	dirs, err := filepath.Glob("/proc/[0-9]*")
	if err != nil {
		return nil, fmt.Errorf("list the processes: %w", err)
	}
	for _, dir := range dirs {
		// A process can end at any time.
		cgroups, _ := os.ReadFile(filepath.Join(dir, "cgroup"))
		name, _ := os.ReadFile(filepath.Join(dir, "comm"))
		pid, _ := strconv.Atoi(filepath.Base(dir))
		if strings.Contains(string(cgroups), string(pod.UID)) && strings.TrimSpace(string(name)) == program {
			return os.FindProcess(pid)
		}
	}
	return nil, fmt.Errorf("pod %s has no process %s", pod.Name, program)
}

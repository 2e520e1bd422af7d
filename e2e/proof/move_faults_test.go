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
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// TestMoveFaults causes a fault in each move of one migration. The migration is paused between the faults.
func TestMoveFaults(t *testing.T) {
	p := newProof(t, "make e2e-move-faults")
	p.Run(t, []rig.Step{
		rig.NewStep("clusters", "both clusters run, and rook-clusterset is installed", p.startClusters),
		rig.NewStep("ceph", "a Ceph cluster runs at ClusterIPs, and has global IPs to move to", p.prepareMoves),
		rig.NewStep("blocked-early", "the new address leads nowhere before the move", p.blockBeforeMove),
		rig.NewStep("blocked-late", "the new address leads nowhere only after the check", p.blockAfterCheck),
		rig.NewStep("mon-stops-early", "a second mon stops before the monmap is changed, and returns",
			p.stopSecondMonEarly),
		rig.NewStep("mon-stops-late", "a second mon stops after the container has written its mark, and returns",
			p.stopSecondMonLate),
		rig.NewStep("pod-deleted", "the pod of the mon is deleted during the move", p.deleteMovingPod),
		rig.NewStep("pods-killed", "both replicas of rook-clusterset are killed during the move", p.killReplicas),
		rig.NewStep("finish", "the migration ends", p.finishMoves),
	})
}

func (p *proof) prepareMoves(ctx context.Context, st rig.T) {
	p.createMoved(ctx, st)
	c := p.Moved
	require.NoError(st, realceph.CreatePool(ctx, c.Shell, rig.Pool))
	require.NoError(st, realceph.PutObject(ctx, c.Shell, rig.Pool, "greeting", strings.NewReader(c.Name)))
	c.Label(ctx, st, rig.EnabledLabel, moveLabel, rig.PauseLabel)
	require.NoError(st, rig.Until(ctx, func() error {
		for _, id := range []string{"a", "b", "c"} {
			if _, ok := c.GlobalIP(c.Namespace, "rook-ceph-mon-"+id); !ok {
				return fmt.Errorf("mon.%s has no global IP", id)
			}
		}
		return nil
	}))
}

func (p *proof) blockBeforeMove(ctx context.Context, st rig.T) {
	c, observer := p.Moved, p.Moved.ObserveMigration(st)
	global, _ := c.GlobalIP(c.Namespace, "rook-ceph-mon-a")
	blockAddress(ctx, st, c, global.String())
	c.Label(ctx, st, rig.ResumeLabel)
	observer.WaitForReason(ctx, st, "new_address_unreachable")
	require.NotEqual(st, global, c.CheckMonsAndStatus(ctx, st)["a"].Addr())
	require.Empty(st, observer.AllMoves())
	require.Equal(st, podsWith(nil), observer.PodCounts())
	c.Label(ctx, st, rig.PauseLabel)
	observer.WaitForReason(ctx, st, "migration_off")
}

func (p *proof) blockAfterCheck(ctx context.Context, st rig.T) {
	c, observer := p.Moved, p.Moved.ObserveMigration(st)
	m := beginMove(ctx, st, c, observer)
	blockAddress(ctx, st, c, m.To)
	back := checkEndOfMove(ctx, st, c, observer, m.From)
	require.Contains(st, back.ReturnCause, "it did not answer at "+m.To)
	require.Equal(st, podsWith(map[string]int{m.Mon: 3}), observer.PodCounts())
	require.Empty(st, observer.Violations())
	forgetFailedMove(ctx, st, c)
}

func (p *proof) stopSecondMonEarly(ctx context.Context, st rig.T) {
	c, observer := p.Moved, p.Moved.ObserveMigration(st)
	second := processOf(ctx, st, c, rig.MonLabels("c"), "ceph-mon")
	m := beginMove(ctx, st, c, observer)
	require.NoError(st, second.Signal(syscall.SIGSTOP))
	observer.WaitForMove(ctx, st, rig.Move.IsReturning)
	// The first mon is needed for this quorum, so it must run, and must not restart.
	require.NoError(st, rig.Until(ctx, func() error {
		return c.CheckQuorum(ctx, c.Shell.Within(20*time.Second), "a", "b")
	}))
	require.Equal(st, podsWith(map[string]int{m.Mon: 2}), observer.PodCounts())
	st.Notef("mon.%s has started at its old address, and the quorum is back without mon.c", m.Mon)
	require.NoError(st, second.Signal(syscall.SIGCONT))
	back := checkEndOfMove(ctx, st, c, observer, m.From)
	require.Contains(st, back.ReturnCause, "didn't find the other mons in quorum")
	require.Equal(st, podsWith(map[string]int{m.Mon: 3}), observer.PodCounts())
	forgetFailedMove(ctx, st, c)
}

func (p *proof) stopSecondMonLate(ctx context.Context, st rig.T) {
	c, observer := p.Moved, p.Moved.ObserveMigration(st)
	second := processOf(ctx, st, c, rig.MonLabels("c"), "ceph-mon")
	m := beginMove(ctx, st, c, observer)
	waitForMark(ctx, st, c, m.Mon)
	require.NoError(st, second.Signal(syscall.SIGSTOP))
	observer.WaitForReason(ctx, st, "mon_waits_for_quorum")
	waiting := rig.Need(c.Status(ctx))(st)
	require.Equal(st, 1, waiting.ExitCode)
	require.Contains(st, rig.Join(waiting.Warnings), "bring the other mons back")
	require.NoError(st, second.Signal(syscall.SIGCONT))
	checkEndOfMove(ctx, st, c, observer, m.To)
	require.Equal(st, podsWith(map[string]int{m.Mon: 2}), observer.PodCounts())
}

func (p *proof) deleteMovingPod(ctx context.Context, st rig.T) {
	c, observer := p.Moved, p.Moved.ObserveMigration(st)
	m := beginMove(ctx, st, c, observer)
	waitForMark(ctx, st, c, m.Mon)
	require.NoError(st, c.API.Client.Delete(ctx, rig.Need(c.PodOf(ctx, rig.MonLabels(m.Mon)))(st)))
	checkEndOfMove(ctx, st, c, observer, m.To)
	require.Equal(st, podsWith(map[string]int{m.Mon: 3}), observer.PodCounts())
	require.Empty(st, observer.Violations())
	pod := rig.Need(c.PodOf(ctx, rig.MonLabels(m.Mon)))(st)
	log := rig.Need(c.API.Kubectl(ctx, nil, "-n", c.Namespace, "logs", pod.Name, "-c", "rook-clusterset-move-mon"))(st)
	st.Notef("the container of the next pod logged: %s", rig.OneLine(log))
}

func (p *proof) killReplicas(ctx context.Context, st rig.T) {
	c, observer := p.Moved, p.Moved.ObserveMigration(st)
	var pods corev1.PodList
	require.NoError(st, c.API.Client.List(ctx, &pods, client.InNamespace("rook-clusterset"),
		client.MatchingLabels{"app.kubernetes.io/name": "rook-clusterset"}))
	require.Len(st, pods.Items, 2)
	var replicas []*os.Process
	for _, pod := range pods.Items {
		replicas = append(replicas, rig.Need(findProcess(&pod, "rook-clusterset"))(st))
	}
	m := beginMove(ctx, st, c, observer)
	for _, replica := range replicas {
		require.NoError(st, replica.Kill())
	}
	p.scaleWebhook(ctx, st, 0)
	require.NoError(st, rig.Until(ctx, func() error {
		mons, err := realceph.MonDump(ctx, c.WithCurrentMons(ctx, st).Shell)
		if err == nil && mons[m.Mon].Addr().String() != m.To {
			err = fmt.Errorf("mon.%s is at %s", m.Mon, mons[m.Mon].Addr())
		}
		return errors.Join(err, checkJoined(ctx, c, rig.MonLabels(m.Mon), m.Mon))
	}))
	require.False(st, observer.WaitForMove(ctx, st, rig.Move.HasBegun).HasEnded())
	st.Notef("without any replica, mon.%s has joined the quorum at %s", m.Mon, m.To)
	p.scaleWebhook(ctx, st, 2)
	checkEndOfMove(ctx, st, c, observer, m.To)
	require.Equal(st, podsWith(map[string]int{m.Mon: 2}), observer.PodCounts())
	require.Empty(st, observer.Violations())
}

func (p *proof) finishMoves(ctx context.Context, st rig.T) {
	c, observer := p.Moved.WithCurrentMons(ctx, st), p.Moved.ObserveMigration(st)
	c.Label(ctx, st, rig.ResumeLabel)
	observer.WaitForReason(ctx, st, "migration_done")
	require.NoError(st, rig.Until(ctx, func() error { return c.CheckOSDsMigrated(ctx) }))
	c.CheckAddresses(ctx, st)
	require.NoError(st, rig.Until(ctx, func() error { return c.CheckHealthy(ctx) }))
	c.FailMgr(ctx, st)
	require.Equal(st, rig.SumOf([]byte(c.Name)), rig.Need(realceph.ObjectSum(ctx, c.Shell, rig.Pool, "greeting"))(st))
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
func beginMove(ctx context.Context, st rig.T, c *rig.CephCluster, observer *rig.MigrationObserver) rig.Move {
	c.Label(ctx, st, rig.ResumeLabel)
	m := observer.WaitForMove(ctx, st, rig.Move.HasBegun)
	require.NoError(st, rig.Until(ctx, func() error {
		pod, err := c.PodOf(ctx, rig.MonLabels(m.Mon))
		if err == nil && observer.PodCounts()["mon "+m.Mon] == 1 {
			return fmt.Errorf("pod %s still runs", pod.Name)
		}
		return nil
	}))
	c.Label(ctx, st, rig.PauseLabel)
	return m
}

// checkEndOfMove waits for the end of the move, asserts that the mon has the address, and returns the move.
func checkEndOfMove(
	ctx context.Context, st rig.T, c *rig.CephCluster, observer *rig.MigrationObserver, address string,
) rig.Move {
	m := observer.WaitForMove(ctx, st, rig.Move.HasEnded)
	st.Notef("the move of mon.%s ended after %.0fs", m.Mon, m.Ended.Sub(m.Began).Seconds())
	mons := c.WithCurrentMons(ctx, st).CheckMonsAndStatus(ctx, st)
	require.Equal(st, address, mons[m.Mon].Addr().String())
	return m
}

// forgetFailedMove spares the next step the 30 minutes after which the leader tries a failed move again.
func forgetFailedMove(ctx context.Context, st rig.T, c *rig.CephCluster) {
	rig.Need(c.API.Kubectl(ctx, nil, "-n", c.Namespace, "delete", "cephclusteraddresses", c.Name, "--wait=false"))(st)
}

// blockAddress drops all packets to an address until the step ends.
func blockAddress(ctx context.Context, st rig.T, c *rig.CephCluster, address string) {
	change := func(ctx context.Context, operation string) {
		for _, chain := range []string{"PREROUTING", "OUTPUT"} {
			err := c.Run(ctx, "iptables", "-w", "-t", "raw", operation, chain, "-d", address, "-j", "DROP")
			require.NoError(st, err)
		}
	}
	change(ctx, "-I")
	st.Cleanup(func() { change(context.WithoutCancel(ctx), "-D") })
	st.Notef("all packets to %s are dropped", address)
}

// waitForMark returns as soon as the container has written its mark. Its next command to Ceph takes much longer than
// the interval.
func waitForMark(ctx context.Context, st rig.T, c *rig.CephCluster, id string) {
	mark := filepath.Join(c.Dir, "rook", c.Namespace, "mon-"+id, "data", "rook-clusterset-moving")
	ctx, cancel := context.WithTimeout(ctx, process.HangTimeout)
	defer cancel()
	for _, err := os.Stat(mark); err != nil; _, err = os.Stat(mark) {
		require.NoError(st, ctx.Err(), "wait for %s", mark)
		time.Sleep(10 * time.Millisecond)
	}
	st.Notef("the container of mon.%s has written its mark", id)
}

// processOf returns the process of a program in the pod of a daemon.
func processOf(
	ctx context.Context, st rig.T, c *rig.CephCluster, labels map[string]string, program string,
) *os.Process {
	return rig.Need(findProcess(rig.Need(c.PodOf(ctx, labels))(st), program))(st)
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

const (
	movedNamespace = "rook-moved"
	// defaultMonTimeout is the time after which Rook replaces a mon by default.
	defaultMonTimeout = 10 * time.Minute
	moveLabel         = "rook-clusterset.io/mon-migration=move"
)

// createMoved creates a Ceph cluster at ClusterIPs in east. It differs from the unmanaged one only in Rook's mon
// timeout.
func (p *proof) createMoved(ctx context.Context, st rig.T) {
	var err error
	p.Moved, err = createCephCluster(ctx, p.East, p.Report,
		clusterOptions{name: "moved", namespace: movedNamespace, monTimeout: defaultMonTimeout})
	require.NoError(st, err)
}

// Package movemon_test runs the script that moves a mon against real mons, without Kubernetes.
package movemon_test

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

const (
	mark = "mon/ceph-a/rook-clusterset-moving"
	// giveUpWithin is how long the script may keep a mon down that has no mark. Rook can replace a mon after this time.
	giveUpWithin = time.Minute
	// deadline is when the script gives up without a mark.
	deadline = 40 * time.Second
	// stopWithin is far less than the grace period of a pod, and than the time limit of a command in the script.
	stopWithin = 5 * time.Second
)

// startMove starts the script for mon a.
func (c *cluster) startMove(user, to string) *container {
	script, err := os.ReadFile("../../manifests/chart/files/move-mon.sh")
	require.NoError(c.t, err)
	c.write("termination-log", "")
	return c.start(user, "bash", "-c", string(script), "move-mon", "a", to)
}

// requireResult waits for the script, and checks its termination message and what it leaves behind.
func (c *cluster) requireResult(script *container, want string) {
	c.t.Helper()
	since := time.Now()
	require.Zero(c.t, script.wait(), script.output())
	c.t.Logf("after %s:\n%s", time.Since(since).Round(time.Second/10), script.output())
	message, err := os.ReadFile(filepath.Join(c.dir, "termination-log"))
	require.NoError(c.t, err)
	require.Equal(c.t, want+"\n", string(message))
	require.NotContains(c.t, script.output(), key[:len(key)-4])
	left, err := filepath.Glob(filepath.Join(c.dir, "mon/ceph-a/rook-clusterset-*"))
	require.NoError(c.t, err)
	require.Empty(c.t, left)
}

// requireMonAt starts mon a, and checks that it joins the others and answers a client at the address.
func (c *cluster) requireMonAt(ip string) {
	c.t.Helper()
	c.startMons("a")
	want := map[string]string{"a": c.addresses(ip), "b": c.addresses(c.b), "c": c.addresses(c.c)}
	require.Equal(c.t, want, c.awaitQuorum("a", "b", "c"))
	require.Contains(c.t, c.ceph("--mon-host="+c.addresses(ip), "fsid"), fsid)
}

// interruptMove leaves the state of a script that ended after the quorum took the free address for mon a.
func (c *cluster) interruptMove() {
	c.stopMons("a")
	c.write(mark, c.free+"\n")
	c.awaitQuorum("b", "c")
	c.ceph("mon", "set-addrs", "a", c.addresses(c.free))
	require.Equal(c.t, c.addresses(c.free), c.awaitQuorum("b", "c")["a"])
}

// requireStopsAtOnce sends SIGTERM while the script waits for the other mons.
func (c *cluster) requireStopsAtOnce(script *container) {
	c.t.Helper()
	require.Eventually(c.t, func() bool { return strings.Contains(script.output(), "Waiting") }, hangTimeout,
		time.Second)
	since := time.Now()
	require.NoError(c.t, script.cmd.Process.Signal(syscall.SIGTERM))
	require.Equal(c.t, 128+int(syscall.SIGTERM), script.wait(), script.output())
	require.Less(c.t, time.Since(since), stopWithin)
}

func TestScript(t *testing.T) {
	if os.Getenv("ROOK_CLUSTERSET_PROOF") == "" {
		t.Skip("needs root and real Ceph: run make e2e")
	}
	for _, test := range []struct {
		name    string
		network network
		run     func(*cluster)
	}{
		{"a mon moves, and needs no quorum when it has moved", ipv4, func(c *cluster) {
			c.stopMons("a")
			c.requireResult(c.startMove("root", c.free), "moved "+c.free)
			c.requireMonAt(c.free)
			c.stopMons("a", "b", "c")
			c.requireResult(c.startMove("root", c.free), "moved "+c.free)
		}},
		{"a mon with IPv6 and only msgr2 moves without root", ipv6, func(c *cluster) {
			c.stopMons("a")
			c.requireResult(c.startMove("ceph", c.free), "moved "+c.free)
			c.requireMonAt(c.free)
		}},
		{"without a quorum and a mark, the mon starts at its old address", ipv4, func(c *cluster) {
			c.stopMons("c", "a")
			since := time.Now()
			c.requireResult(c.startMove("root", c.free), "not-moved "+c.a)
			require.Less(c.t, time.Since(since), giveUpWithin)
			c.startMons("c")
			c.requireMonAt(c.a)
		}},
		{"with a mark, the script waits until the quorum is back", ipv4, func(c *cluster) {
			c.interruptMove()
			// A mon answers until its lease ends, so mon b starts again without one.
			c.stopMons("b", "c")
			c.startMons("b")
			script := c.startMove("root", c.free)
			select {
			case <-script.done:
				require.Fail(c.t, "the script has given up", script.output())
			case <-time.After(deadline + stopWithin):
			}
			c.startMons("c")
			c.requireResult(script, "moved "+c.free)
			c.requireMonAt(c.free)
		}},
		{"with a mark from the other direction, the address in the store does not count", ipv4, func(c *cluster) {
			c.interruptMove()
			c.requireResult(c.startMove("root", c.a), "moved "+c.a)
			c.requireMonAt(c.a)
		}},
		{"SIGTERM ends the script, and keeps a mark", ipv4, func(c *cluster) {
			c.stopMons("a", "b", "c")
			c.requireStopsAtOnce(c.startMove("root", c.free))
			require.NoFileExists(c.t, filepath.Join(c.dir, mark))
			c.write(mark, c.free+"\n")
			c.requireStopsAtOnce(c.startMove("root", c.free))
			require.FileExists(c.t, filepath.Join(c.dir, mark))
		}},
		{"a mon does not take the address of another, and a removed mon does not move", ipv4, func(c *cluster) {
			c.stopMons("a")
			c.requireResult(c.startMove("root", c.b), "not-moved "+c.a)
			c.ceph("mon", "remove", "a")
			c.write(mark, c.free+"\n")
			c.requireResult(c.startMove("root", c.free), "removed")
		}},
		{"a mon without a store does not move", ipv4, func(c *cluster) {
			c.stopMons("a", "b", "c")
			require.NoError(c.t, os.RemoveAll(filepath.Join(c.dir, "mon/ceph-a")))
			c.requireResult(c.startMove("root", c.free), "not-moved unknown")
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			test.run(startCluster(t, test.network))
		})
	}
}

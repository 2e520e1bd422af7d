package ceph

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
)

var oldAddresses = []netip.Addr{clusterA, globalB, globalC}

// threeMons returns a cluster in which mon a has its ClusterIP.
func threeMons() *Cluster {
	ceph := New()
	for i, id := range []string{"a", "b", "c"} {
		ceph.StartMon(monStart(id, oldAddresses[i], oldAddresses...))
	}
	return ceph
}

// restart runs a pod of a mon with the init container, until that has timed out. The mon starts if the container ends.
func restart(ceph *Cluster, id string, to netip.Addr) (message string) {
	ceph.StopMon(id)
	for range 10 {
		if message = ceph.StepMove(id, to, true); message != "" {
			ceph.StartMon(monStart(id, to, oldAddresses...))
			break
		}
	}
	return message
}

// interruptAt begins to move mon a, and stops its container before a step.
func interruptAt(t *testing.T, ceph *Cluster, step MoveStep) {
	t.Helper()
	ceph.HoldMove("a", step)
	require.False(t, ceph.IsMoveHeld("a"))
	require.Empty(t, restart(ceph, "a", globalA))
	require.True(t, ceph.IsMoveHeld("a"))
	ceph.ReleaseMove("a")
}

func TestMove(t *testing.T) {
	for name, c := range map[string]struct {
		interrupted MoveStep
		secondDown  bool
		to          netip.Addr
		message     string
		agreed      netip.Addr
		quorum      []string
	}{
		"with a quorum":         {"", false, globalA, "moved 242.0.0.1", globalA, []string{"a", "b", "c"}},
		"without a quorum":      {"", true, globalA, "not-moved 10.96.0.1", clusterA, []string{"a", "c"}},
		"to the stored address": {"", true, clusterA, "moved 10.96.0.1", clusterA, []string{"a", "c"}},
		"no quorum before the mark": {
			WriteMark, true, globalA, "not-moved 10.96.0.1", clusterA, []string{"a", "c"},
		},
		"no quorum after the mark": {SetAddress, true, globalA, "", clusterA, nil},
		"again after set-addrs": {
			InjectMonmap, false, globalA, "moved 242.0.0.1", globalA, []string{"a", "b", "c"},
		},
		"back after set-addrs": {
			InjectMonmap, false, clusterA, "moved 10.96.0.1", clusterA, []string{"a", "b", "c"},
		},
		"back after set-addrs, no quorum": {InjectMonmap, true, clusterA, "", globalA, nil},
	} {
		t.Run(name, func(t *testing.T) {
			ceph := threeMons()
			if c.interrupted != "" {
				interruptAt(t, ceph, c.interrupted)
			}
			if c.secondDown {
				ceph.Kill("b")
			}
			require.Equal(t, c.message, restart(ceph, "a", c.to))
			require.Equal(t, c.agreed, ceph.Monmap()["a"])
			require.Equal(t, c.quorum, ceph.InQuorum())
		})
	}
}

func TestMonWithAnOldMonmapStaysOutOfQuorum(t *testing.T) {
	ceph := threeMons()
	interruptAt(t, ceph, InjectMonmap)
	ceph.StartMon(monStart("a", globalA, oldAddresses...))
	require.Equal(t, []string{"b", "c"}, ceph.InQuorum())
}

func TestRemovedMonDoesNotMove(t *testing.T) {
	ceph := threeMons()
	interruptAt(t, ceph, SetAddress)
	require.NoError(t, ceph.RemoveMon(t.Context(), Access{Dial: []netip.AddrPort{netip.AddrPortFrom(globalB, 0)}}, "a"))
	require.Equal(t, "removed", ceph.StepMove("a", globalA, false))
}

func TestOSDsFollowTheMonsAndMgrsDoNot(t *testing.T) {
	ceph := threeMons()
	ceph.StartOSD("0", globalB, oldAddresses)
	ceph.StartMgr("a", oldAddresses)
	to := netip.MustParseAddr("242.0.1.0")
	for _, id := range []string{"a", "b", "c"} {
		require.True(t, ceph.MgrCanRespawn("a"))
		to = to.Next()
		require.Equal(t, "moved "+to.String(), restart(ceph, id, to))
	}
	require.Contains(t, ceph.OSDMap(), "0")
	require.False(t, ceph.MgrCanRespawn("a"))

	ceph.StartMgr("b", []netip.Addr{to})
	ceph.StopMgr("a")
	ceph.StartMgr("a", []netip.Addr{to})
	require.True(t, ceph.MgrCanRespawn("a"))
	require.Equal(t, []string{"b", "a"}, ceph.Mgrs())
}

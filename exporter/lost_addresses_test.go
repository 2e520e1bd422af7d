package exporter

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

const lostIP, otherIP = "242.0.0.1", "242.0.0.2"

// withRunningMon returns a loop whose mon a advertises the global IP of its export.
func withRunningMon(t *testing.T) *loop {
	t.Helper()
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil), monService(monA, "10.96.0.1"), deployment(monA, lostIP),
		usedUpTo("0", "a="+lostIP+":6789"))
	l.withExports(monA)
	l.settle()
	l.allocate(monA, lostIP)
	return l
}

// allocate gives an export its address, as the MCS implementation does.
func (l *loop) allocate(name, address string) {
	l.t.Helper()
	l.answers[name] = address
	l.report(name, "True", "")
	l.settle()
}

func TestRecordKeepsAConfirmedAddressThatTheDaemonStillAdvertises(t *testing.T) {
	l := withRunningMon(t)
	require.False(t, l.export(monA).FormerIP.IsValid())

	require.NoError(t, l.client.Delete(t.Context(), l.exportObject(monA)))
	delete(l.answers, monA)
	l.exportWrites(restoreSettle)
	require.Equal(t, addr(lostIP), l.export(monA).FormerIP, "after the export was deleted")
	l.allocate(monA, otherIP)
	l.restart()
	require.Equal(t, addr(lostIP), l.export(monA).FormerIP, "with a new address and a new leader")

	l.allocate(monA, lostIP)
	require.False(t, l.export(monA).FormerIP.IsValid(), "after it got the address back")
}

func TestNewMonWithTheAddressOfADriftedOneSwapsInBothOrders(t *testing.T) {
	const newMon = "rook-ceph-mon-b"
	l := withRunningMon(t)
	l.allocate(monA, otherIP)
	l.create(monService(newMon, "10.96.0.2"))
	l.settle()
	l.answers[newMon] = lostIP
	l.report(newMon, "True", "")

	// The second attempt follows, because this MCS implementation gives each the same address again.
	for _, order := range [][]string{{monA, newMon}, {newMon, monA}} {
		l.clock = l.clock.Add(swapTimeout)
		_, writes, _ := l.reconcile()
		require.Subset(t, writes, []string{"delete ServiceExport " + monA, "delete ServiceExport " + newMon})
		_, writes, _ = l.reconcile()
		require.Empty(t, writes, "the addresses are not free yet")

		l.clock = l.clock.Add(swapRelease)
		_, writes, _ = l.reconcile()
		require.Equal(t, []string{"create ServiceExport " + order[0]}, writes)
		if order[0] == newMon {
			l.answers[newMon], l.answers[monA] = otherIP, lostIP
		}
		l.report(order[0], "True", "")
		l.reconcile()
		l.settle()
		l.report(order[1], "True", "")
		l.settle()
	}
	l.clock = l.clock.Add(swapTimeout)
	_, writes, _ := l.reconcile()
	require.Empty(t, writes)
	require.True(t, l.export(newMon).Ready())
}

func TestSwapDeletesAnExportWhoseStatusHasJustChanged(t *testing.T) {
	const newMon = "rook-ceph-mon-b"
	l := withRunningMon(t)
	l.allocate(monA, otherIP)
	l.create(monService(newMon, "10.96.0.2"))
	l.settle()
	l.answers[newMon] = lostIP
	l.report(newMon, "True", "")
	l.deny = func(write string) error {
		if write == "delete ServiceExport "+newMon {
			l.deny = nil
			l.report(newMon, "True", "Exported")
		}
		return nil
	}
	l.clock = l.clock.Add(swapTimeout)
	l.reconcile()
	require.Nil(t, l.deny, "the status has changed")
	require.False(t, l.export(newMon).Exists)
}

func TestRollbackRemovesOnlyUnusedExportsAfterTheGracePeriod(t *testing.T) {
	l := withRunningMon(t)
	l.relabel(map[string]string{v1alpha1.EnabledLabel: "true", v1alpha1.RollbackLabel: "true"})
	l.create(deployment("rook-ceph-osd-0", ""))
	l.settle()
	l.clock = l.clock.Add(2 * time.Hour)
	l.settle()
	require.True(t, l.export(monA).Ready(), "the mon still advertises it")
	require.False(t, l.export("rook-ceph-osd-0").Exists)

	require.NoError(t, l.client.Update(t.Context(), deployment(monA, "10.96.0.1")))
	l.settle()
	l.settle()
	l.clock = l.clock.Add(59 * time.Minute)
	l.settle()
	require.True(t, l.export(monA).Exists)
	l.clock = l.clock.Add(time.Minute)
	l.settle()
	require.False(t, l.export(monA).Exists)
	require.Equal(t, addr("10.96.0.1"), l.export(monA).Advertised)
}

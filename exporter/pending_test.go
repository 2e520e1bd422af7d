package exporter

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// exported returns the number of OSDs with an export.
func (l *loop) exported(osds int) int {
	l.t.Helper()
	n := 0
	for i := range osds {
		if l.export(fmt.Sprintf("rook-ceph-osd-%d", i)).Exists {
			n++
		}
	}
	return n
}

func TestPendingExportsOfANamespaceAreLimited(t *testing.T) {
	const osds = maxPendingExports + 4
	begin := func(t *testing.T) *loop {
		l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
		for i := range osds {
			l.create(deployment(fmt.Sprintf("rook-ceph-osd-%d", i), ""))
		}
		l.settle()
		require.Equal(t, maxPendingExports, l.exported(osds))
		return l
	}

	t.Run("OSDs above the limit get no Service", func(t *testing.T) {
		l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
		for i := range osds {
			l.create(deployment(fmt.Sprintf("rook-ceph-osd-%d", i), ""))
		}
		_, writes, _ := l.reconcile()
		require.Equal(t, maxPendingExports, strings.Count(strings.Join(writes, "\n"), "apply Service "))
	})
	t.Run("the limit does not apply to mons", func(t *testing.T) {
		l := begin(t)
		l.create(monService(monA, "10.96.0.1"))
		l.reconcile()
		require.True(t, l.export(monA).Exists)
	})
	t.Run("the next export is created when one gets its address", func(t *testing.T) {
		l := begin(t)
		l.report("rook-ceph-osd-0", "True", "")
		l.reconcile()
		require.Equal(t, maxPendingExports+1, l.exported(osds))
		l.reconcile()
		require.Equal(t, maxPendingExports+1, l.exported(osds), "each address allows one more export")
	})
	t.Run("exports without an address count until their timeout", func(t *testing.T) {
		l := begin(t)
		l.clock = l.clock.Add(pendingTimeout - time.Second)
		l.reconcile()
		require.Equal(t, maxPendingExports, l.exported(osds))
		l.clock = l.clock.Add(time.Second)
		requeueAfter, _, _ := l.reconcile()
		require.Equal(t, osds, l.exported(osds))
		require.LessOrEqual(t, requeueAfter, recheckAfterCreation)
	})
	t.Run("a waiting OSD is reconciled again before the timeout", func(t *testing.T) {
		l := begin(t)
		requeueAfter, _, _ := l.reconcile()
		require.LessOrEqual(t, requeueAfter, pendingTimeout)
	})
}

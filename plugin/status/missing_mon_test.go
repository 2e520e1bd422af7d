package status

import (
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	leader "github.com/rook-clusterset/rook-clusterset/exporter/status"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

func TestAMonThatRookHasFailedToCreateIsNoProgress(t *testing.T) {
	const mon = "rook-ceph-mon-d"
	in := leader.Input{Snapshot: runningCluster().Snapshot, Name: "my-cluster"}
	in.Migration = &v1alpha1.MigrationStatus{Reason: reason.MonStopped, Daemon: "rook-ceph-mon-a"}
	in.Daemons[0].Stopped = true
	in.Daemons = append(in.Daemons, daemonIn(reason.NoDeployment, "d"))
	created := &in.Daemons[len(in.Daemons)-1]
	var m moment
	after := func(elapsed time.Duration) *progress {
		inventory.SetReplacing(in.Daemons)
		m = observe(in, m.stored, lookedAt.Add(elapsed))
		m.Published = m.stored.Migration
		return progressOf(m.Examined)
	}

	created.Listed = netip.Addr{}
	after(0)
	created.Listed = created.Export.GlobalIP
	after(5 * time.Minute)
	p := after(5*time.Minute + 59*time.Second)
	require.Equal(t, stateReplacing, p.states[mon], "the time before Rook has listed the mon doesn't count")
	require.Contains(t, p.String(), "is being replaced")

	p = after(6 * time.Minute)
	require.NotContains(t, p.states, mon)
	require.NotContains(t, p.String(), "is being replaced")
	require.Equal(t, reason.MonNotCreated, m.Diagnosis.Cause().Code)
	require.Contains(t, m.Diagnosis.Cause().Message, "probably failed; Rook will revert its attempt and try again")

	created.Deployed, created.Address = true, created.Listed
	require.Equal(t, goingWell, after(7*time.Minute).course)
}

func TestTheFirstMonMayTakeLongerThanAMinute(t *testing.T) {
	in := leader.Input{Snapshot: runningCluster().Snapshot, Name: "my-cluster"}
	in.Daemons = []inventory.Daemon{daemonIn(reason.NoDeployment, "a")}
	first := observe(in, v1alpha1.CephClusterAddressesStatus{}, lookedAt)
	later := observe(in, first.stored, lookedAt.Add(2*time.Minute))
	require.Equal(t, reason.NoDeployment, later.Diagnosis.Daemons[0].Code)
}

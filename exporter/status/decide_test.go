package status

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
)

var noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// healthy returns a healthy cluster with three mons and two OSDs at their global IPs.
func healthy() Input {
	in := Input{
		Namespace: "rook-ceph", Enabled: true,
		Cluster: &inventory.Cluster{
			Namespace: "rook-ceph", Name: "my-cluster", UID: "u", Phase: "Ready", MonCount: 3,
		},
		Name: "my-cluster", Generation: 1, RookMemory: monlist.RookMemory{Version: "1", TokenCorrectSince: noon},
	}
	for i, d := range []rook.Daemon{
		{Type: rook.Mon, ID: "a"},
		{Type: rook.Mon, ID: "b"},
		{Type: rook.Mon, ID: "c"},
		{Type: rook.OSD, ID: "0"},
		{Type: rook.OSD, ID: "1"},
	} {
		d.Namespace = "rook-ceph"
		ip := netip.AddrFrom4([4]byte{242, 0, 0, byte(i + 1)})
		facts := inventory.Daemon{
			Daemon: d, Deployed: true, Address: ip,
			Export: inventory.Export{
				Exists: true, Managed: true, Valid: metav1.ConditionTrue, Record: inventory.Record{GlobalIP: ip},
			},
		}
		if d.Type == rook.Mon {
			facts.Listed = ip
		}
		in.Daemons = append(in.Daemons, facts)
	}
	return in
}

// readyOf returns the status and the reason of the condition Ready.
func readyOf(s v1alpha1.CephClusterAddressesStatus) string {
	c := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionReady)
	return fmt.Sprintf("%s (%s)", c.Status, c.Reason)
}

func TestReadyHasTheReasonOfTheFirstProblem(t *testing.T) {
	for name, c := range map[string]struct {
		edit func(*Input)
		// want has the status and the reason of Ready.
		want    string
		message string
	}{
		"all daemons are at their global IPs": {
			func(*Input) {}, "True (Ok)", "all 5 daemons advertise their global IPs",
		},
		"an OSD has no address": {
			func(in *Input) { in.Daemons[4].Export.GlobalIP, in.Daemons[4].Deployed = netip.Addr{}, false },
			"False (AddressUnknown)",
			`1 of 5 daemons are not at their global IPs: osd "1" has no global IP yet`,
		},
		"several daemons have another address": {
			func(in *Input) {
				in.Daemons = append(in.Daemons, in.Daemons[4])
				for i := 2; i < 6; i++ {
					in.Daemons[i].Address = netip.MustParseAddr("10.96.0.9")
				}
			},
			"False (AddressDrifted)", "; and 1 more",
		},
		"a replaced mon is an orphan": {
			func(in *Input) {
				gone := in.Daemons[0]
				gone.Daemon.ID, gone.Deployed, gone.Listed, gone.Export.OrphanedSince = "x", false, netip.Addr{}, noon
				in.Daemons = append(in.Daemons, gone)
			},
			"True (Ok)", "all 5 daemons",
		},
		"a mon is on the host network": {
			func(in *Input) {
				mon, node := &in.Daemons[0], netip.MustParseAddr("192.168.0.1")
				mon.Address, mon.Listed, mon.Export, mon.Rollout.HostNetwork = node, node, inventory.Export{}, true
			},
			"False (HostNetwork)", `mon "a" runs on the host network`,
		},
		"one of three mons is missing": {
			func(in *Input) { in.Daemons = in.Daemons[1:] },
			"False (MonCountDiffers)",
			"the cluster is waiting for the number of mons to match spec.mon.count (2 of 3 mons exist)",
		},
		"there are no daemons": {
			func(in *Input) { in.Daemons, in.Cluster.MonCount = nil, 0 },
			"False (MonCountDiffers)", "0 of 0 mons exist",
		},
		"Rook has not finished its reconcile": {
			func(in *Input) { in.Cluster.Phase = "Progressing" },
			"False (CephClusterNotReady)",
			"the cluster is waiting for Rook to finish reconciling",
		},
		"Rook has a wrong address in memory": {
			func(in *Input) {
				in.RookMemory = monlist.RookMemory{
					Version: "1", Mons: []monlist.Endpoint{{ID: "b"}}, TokenCorrectSince: noon,
				}
			},
			"False (PeerTokenStale)",
			"Secret rook-ceph/cluster-peer-token-my-cluster may contain ClusterIPs",
		},
		"Rook has reloaded, and not written the token yet": {
			func(in *Input) { in.RookMemory = monlist.RookMemory{Version: "1"} },
			"False (PeerTokenStale)", "may contain ClusterIPs",
		},
		"the memory of Rook is unknown": {
			func(in *Input) { in.RookMemory = monlist.RookMemory{} },
			"False (PeerTokenStale)", "may contain ClusterIPs",
		},
		"the namespace was disabled": {
			func(in *Input) { in.Enabled = false },
			"False (NamespaceNotEnabled)",
			"is in a namespace without the label",
		},
		"there is no CephCluster": {
			func(in *Input) { in.Cluster = nil },
			"False (CephClusterUnknown)",
			"CephCluster my-cluster",
		},
		"the CephCluster is being deleted": {
			func(in *Input) { in.Cluster.Deleting = true },
			"False (CephClusterDeleting)",
			"DeletionIsBlocked",
		},
		"the CephCluster has another name": {
			func(in *Input) { in.Name = "my-clustre" },
			"False (CephClusterUnknown)",
			"CephCluster my-clustre",
		},
		"the CephCluster is skipped": {
			func(in *Input) { in.Cluster.HostNetwork = "spec.network.provider" },
			"False (NetworkUnsupported)",
			"use the host network",
		},
		"ServiceExport is not installed": {
			func(in *Input) { in.Cluster.Provider.LacksExportKind = true },
			"False (NoServiceExportKind)",
			"isn't installed",
		},
	} {
		t.Run(name, func(t *testing.T) {
			in := healthy()
			c.edit(&in)
			decided := Decide(in, v1alpha1.CephClusterAddressesStatus{}, noon)
			require.Equal(t, c.want, readyOf(decided))
			require.Contains(t, meta.FindStatusCondition(decided.Conditions, v1alpha1.ConditionReady).Message,
				c.message)
			isComplete := c.want == "True (Ok)" || c.want == "False (PeerTokenStale)"
			require.Equal(t, isComplete, decided.AddressesComplete)
			require.EqualValues(t, 1, decided.ObservedGeneration)
			require.Equal(t, decided, Decide(in, decided, noon.Add(10*time.Minute)),
				"without a change, the status stays the same")
		})
	}
}

func TestMessageOfReadyHasEachProblem(t *testing.T) {
	const daemon, token, mons = `osd "0"`, "don't copy it to a peer", `don't answer at their global IPs`
	message := func(in Input) string {
		conditions := Decide(in, v1alpha1.CephClusterAddressesStatus{}, noon).Conditions
		return meta.FindStatusCondition(conditions, v1alpha1.ConditionReady).Message
	}
	in := healthy()
	in.Daemons[3].Address = netip.MustParseAddr("10.244.0.9")
	require.Contains(t, message(in), daemon)
	require.NotContains(t, message(in), token)

	in.RookMemory = monlist.RookMemory{}
	in.Attempts = Attempts{in.Daemons[0].Daemon: {Count: maxFailures}}
	require.Regexp(t, daemon+".*"+token+".*"+mons, message(in))
}

func TestConditionsStayDuringAReconcileOfRook(t *testing.T) {
	for name, edit := range map[string]func(*Input){
		"ready":            func(*Input) {},
		"a stale token":    func(in *Input) { in.RookMemory = monlist.RookMemory{} },
		"unreachable mons": func(in *Input) { in.Attempts = Attempts{in.Daemons[0].Daemon: {Count: maxFailures}} },
	} {
		t.Run(name, func(t *testing.T) {
			in := healthy()
			edit(&in)
			before := Decide(in, v1alpha1.CephClusterAddressesStatus{}, noon)
			in.Cluster.Phase = "Progressing"
			require.Equal(t, before, Decide(in, before, noon.Add(time.Hour)))
		})
	}
}

func TestTransitionTimeIsTheTimeOfTheChange(t *testing.T) {
	in := healthy()
	before := Decide(in, v1alpha1.CephClusterAddressesStatus{}, noon)
	in.Daemons[3].Address = netip.MustParseAddr("10.244.0.9")
	after := Decide(in, before, noon.Add(time.Hour))
	at := func(s v1alpha1.CephClusterAddressesStatus, name string) time.Time {
		return meta.FindStatusCondition(s.Conditions, name).LastTransitionTime.Time
	}
	require.Equal(t, noon.Add(time.Hour), at(after, v1alpha1.ConditionReady))
	require.Equal(t, noon.Add(time.Hour), at(Decide(in, after, noon.Add(2*time.Hour)), v1alpha1.ConditionReady))
	require.Equal(t, 5, after.Total)
	require.Equal(t, 4, after.AtGlobalIPs)
}

func TestMessageForAThousandOSDsIsShort(t *testing.T) {
	in := healthy()
	for i := range 1000 {
		d := in.Daemons[4]
		d.Daemon.ID, d.Address = fmt.Sprint(i+2), netip.Addr{}
		in.Daemons = append(in.Daemons, d)
	}
	message := meta.FindStatusCondition(Decide(in, v1alpha1.CephClusterAddressesStatus{}, noon).Conditions,
		v1alpha1.ConditionReady).Message
	require.Less(t, len(message), 500)
	require.Contains(t, message, "and 997 more")
}

// The API server rejects a reason that is longer or has other characters. A newer version can have stored codes that
// this one does not know.
func TestReasonOfAConditionIsValidForAnyStoredCode(t *testing.T) {
	for _, refused := range []reason.Code{reason.Code(strings.Repeat("x", 2000)), "_", "öl_éa"} {
		in := healthy()
		stored := v1alpha1.CephClusterAddressesStatus{
			Details: map[string]v1alpha1.DaemonDetails{"osd-1": {Refused: refused}},
		}
		in.Daemons[4].Export.Record = store.RecordsOf(stored)["rook-ceph-osd-1"]
		for _, c := range Decide(in, v1alpha1.CephClusterAddressesStatus{}, noon).Conditions {
			require.Regexp(t, "^[A-Za-z0-9]+$", c.Reason, c.Type)
			require.LessOrEqual(t, len(c.Reason), 1024, c.Type)
		}
	}
}

func TestConditionsOfOtherClientsAndVersionsAreRemoved(t *testing.T) {
	var before v1alpha1.CephClusterAddressesStatus
	for _, name := range []string{"Other", "AddressesComplete", "PeerTokenRight", "MonsReachable"} {
		before.Conditions = append(before.Conditions, metav1.Condition{Type: name, Status: metav1.ConditionTrue})
	}
	after := Decide(healthy(), before, noon)
	require.Equal(t, Decide(healthy(), v1alpha1.CephClusterAddressesStatus{}, noon), after)
	require.Len(t, after.Conditions, 2)
	require.Equal(t, after, Decide(healthy(), after, noon.Add(time.Hour)))
}

// A user who can only write ServiceExports must not be able to block each write of the status.
func TestFalseExportsDoNotMakeTheStatusTooLarge(t *testing.T) {
	in := healthy()
	daemons := in.Daemons
	in.Daemons = nil
	for i := range 10_000 {
		in.Daemons = append(in.Daemons, inventory.Daemon{
			Daemon: rook.Daemon{
				Namespace: "rook-ceph", Type: rook.Mon, ID: fmt.Sprintf("%s%d", strings.Repeat("x", 200), i),
			},
			Export: inventory.Export{Exists: true, Managed: true, Record: inventory.Record{OrphanedSince: noon}},
		})
	}
	daemons[0].Export.Migration.Since = noon
	in.Daemons = append(in.Daemons, daemons...)
	status := Decide(in, v1alpha1.CephClusterAddressesStatus{}, noon)
	text, err := json.Marshal(status)
	require.NoError(t, err)
	require.Less(t, len(text), 250_000)
	require.Len(t, status.Daemons, len(daemons))
	require.True(t, store.RecordsOf(status)["rook-ceph-mon-a"].Migration.UnderWay(),
		"the records of existing daemons are complete")
}

// An outage of Submariner refuses all daemons at once, and etcd accepts 1.5 MiB.
func TestManyRefusalsDoNotMakeTheStatusTooLarge(t *testing.T) {
	in := healthy()
	record := inventory.Record{Refused: reason.NoAnswer, RefusedDetail: strings.Repeat("x", 400)}
	for i := range 5000 {
		in.Daemons = append(in.Daemons, inventory.Daemon{
			Daemon: rook.Daemon{Namespace: "rook-ceph", Type: rook.OSD, ID: strconv.Itoa(100 + i)},
			Export: inventory.Export{Exists: true, Managed: true, Record: record},
		})
	}
	status := Decide(in, v1alpha1.CephClusterAddressesStatus{}, noon)
	text, err := json.Marshal(status)
	require.NoError(t, err)
	require.Less(t, len(text), 1<<20)
	require.Equal(t, reason.NoAnswer, status.Details["osd-5099"].Refused, "the last OSD keeps its reason")
}

func TestReadyDoesNotDependOnTheTokensOfPeers(t *testing.T) {
	for name, c := range map[string]struct {
		code reason.Code
		want metav1.ConditionStatus
	}{
		"no record":         {"", ""},
		"a current token":   {reason.PeersUpToDate, metav1.ConditionTrue},
		"lost mons":         {reason.PeerTokenOutdated, metav1.ConditionFalse},
		"an invalid record": {reason.PeerRecordInvalid, metav1.ConditionFalse},
	} {
		t.Run(name, func(t *testing.T) {
			in := healthy()
			in.PeerTokens.Code = reason.PeerTokenOutdated
			before := Decide(in, v1alpha1.CephClusterAddressesStatus{}, noon)
			in.PeerTokens.Code = c.code
			conditions := Decide(in, before, noon).Conditions
			require.True(t, meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionReady))
			current := meta.FindStatusCondition(conditions, v1alpha1.ConditionPeersUpToDate)
			if c.code == "" {
				require.Nil(t, current)
				return
			}
			require.Equal(t, c.want, current.Status)
			require.Equal(t, c.code.Event(), current.Reason)
		})
	}
}

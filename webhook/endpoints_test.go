package webhook

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// monEndpointsOf returns the ConfigMap that Rook writes for the mons a=10.96.0.1:6789,b=10.96.0.2:6789.
func monEndpointsOf(data string) *corev1.ConfigMap {
	monitors := []string{}
	for entry := range strings.SplitSeq(data, ",") {
		if _, endpoint, ok := strings.Cut(entry, "="); ok {
			monitors = append(monitors, strconv.Quote(endpoint))
		}
	}
	csi := `[{"clusterID":"rook-ceph","monitors":[` + strings.Join(monitors, ",") + `],"namespace":""}]`
	return &corev1.ConfigMap{
		APIVersion: "v1", Kind: "ConfigMap",
		Name: rook.MonEndpointsName, Namespace: rookNamespace,
		Data: map[string]string{
			rook.EndpointsDataKey: data, rook.EndpointsMaxMonIDKey: "0", rook.EndpointsCSIKey: csi,
		},
	}
}

// createdMon returns an existing mon at its global IP.
func createdMon(globalIP, clusterIP string) inventory.Observed {
	m := newMon(ready(globalIP), clusterIP)
	m.Deployed, m.Address = true, netip.MustParseAddr(globalIP)
	return m
}

// newMon returns a mon without a Deployment.
func newMon(export inventory.Export, clusterIP string) inventory.Observed {
	return inventory.Observed{
		Export: export, ClusterIPs: []netip.Addr{netip.MustParseAddr(clusterIP)}, Port: 6789,
		ServiceOwner: "cluster-uid",
	}
}

func TestRulesOfAdmissionForMonEndpoints(t *testing.T) {
	for name, tc := range map[string]struct {
		mons     map[string]inventory.Observed
		world    func(*fakeCluster)
		data     string
		stored   *corev1.ConfigMap
		reason   reason.Code
		refused  string
		wanted   string
		csi      string
		keptNote string
		inStore  string
		warned   bool
	}{
		"the first mon is stored with its global IP, and the write is rejected once": {
			mons:    map[string]inventory.Observed{"a": newMon(ready("242.1.255.1"), "10.96.0.1")},
			data:    "a=10.96.0.1:6789",
			stored:  monEndpointsOf(""),
			reason:  reason.FirstMonStored,
			refused: "this write is refused once so that Rook reloads it",
			inStore: "a=242.1.255.1:6789",
		},
		"the entry of a second mon is corrected": {
			mons: map[string]inventory.Observed{
				"a": createdMon("242.1.255.1", "10.96.0.1"), "b": newMon(ready("242.1.255.2"), "10.96.0.2"),
			},
			data:     "a=242.1.255.1:6789,b=10.96.0.2:6789",
			stored:   monEndpointsOf("a=242.1.255.1:6789"),
			reason:   reason.EndpointsCorrected,
			wanted:   "a=242.1.255.1:6789,b=242.1.255.2:6789",
			csi:      "242.1.255.1:6789",
			keptNote: "b=10.96.0.2:6789",
		},
		"a new mon without an address after the hold is rejected": {
			mons: map[string]inventory.Observed{
				"a": createdMon("242.1.255.1", "10.96.0.1"), "b": newMon(waiting(), "10.96.0.2"),
			},
			data:   "a=242.1.255.1:6789,b=10.96.0.2:6789",
			stored: monEndpointsOf("a=242.1.255.1:6789"),
			reason: reason.EndpointUnknown,
			refused: `mon "b" is not ready for its global IP: ServiceExport rook-ceph/rook-ceph-mon-b is not Valid ` +
				`(AwaitingExport: awaiting aggregation on the broker); Rook will retry`,
		},
		"a list without mons is allowed": {
			data:   "",
			reason: reason.AlreadyRight,
			csi:    "[]",
		},
		"a correct list is allowed": {
			mons:   map[string]inventory.Observed{"a": createdMon("242.1.255.1", "10.96.0.9")},
			data:   "a=242.1.255.1:6789",
			stored: monEndpointsOf("a=242.1.255.1:6789"),
			reason: reason.AlreadyRight,
			wanted: "a=242.1.255.1:6789",
			csi:    "242.1.255.1:6789",
		},
		"the entry of a mon at its ClusterIP stays": {
			mons: map[string]inventory.Observed{
				"a": {
					Deployed: true, Address: netip.MustParseAddr("10.96.0.1"),
					Export: inventory.Export{Kind: "ServiceExport", Exists: true, Managed: true},
				},
			},
			data:   "a=10.96.0.1:6789",
			stored: monEndpointsOf(""),
			reason: reason.AlreadyRight,
			wanted: "a=10.96.0.1:6789",
			csi:    "10.96.0.1:6789",
		},
		"a cluster on the host network is skipped": {
			mons:   map[string]inventory.Observed{"a": newMon(waiting(), "10.96.0.1")},
			world:  func(w *fakeCluster) { w.cluster.HostNetwork = "spec.network.provider" },
			data:   "a=10.96.0.1:6789",
			stored: monEndpointsOf(""),
			reason: reason.NetworkUnsupported,
			wanted: "a=10.96.0.1:6789",
			csi:    "10.96.0.1:6789",
		},
		"the entry of a mon is corrected after its CephCluster was deleted": {
			mons:   map[string]inventory.Observed{"a": createdMon("242.1.255.1", "10.96.0.1")},
			world:  func(w *fakeCluster) { w.cluster = nil },
			data:   "a=10.96.0.1:6789",
			stored: monEndpointsOf("a=242.1.255.1:6789"),
			reason: reason.HandEditCorrected,
			wanted: "a=242.1.255.1:6789",
			warned: true,
		},
		"mons of an external cluster are allowed before the CephCluster exists": {
			world:  func(w *fakeCluster) { w.cluster = nil },
			data:   "d=192.168.10.5:6789,vm=192.168.10.6:3300",
			reason: reason.ExternalCluster,
			wanted: "d=192.168.10.5:6789,vm=192.168.10.6:3300",
			csi:    "192.168.10.5:6789",
		},
		"a ClusterIP is corrected before the cache has the restored CephCluster": {
			world:  func(w *fakeCluster) { w.cluster = nil },
			mons:   map[string]inventory.Observed{"a": createdMon("242.1.255.1", "10.96.0.9")},
			data:   "a=10.96.0.9:6789",
			stored: monEndpointsOf("a=242.1.255.1:6789"),
			reason: reason.HandEditCorrected,
			warned: true,
			wanted: "a=242.1.255.1:6789",
			csi:    "242.1.255.1:6789",
		},
		"a malformed list is allowed with a warning": {
			data:   "not a list",
			stored: monEndpointsOf(""),
			reason: reason.Malformed,
			wanted: "not a list",
			csi:    `"monitors":[]`,
			warned: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			for _, way := range []string{"creation", "update"} {
				w := newFakeCluster()
				w.mons, w.endpoints = tc.mons, tc.stored
				if tc.world != nil {
					tc.world(w)
				}
				s := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1})
				req := creation(t, monEndpointsOf(tc.data))
				if way == "update" && tc.stored != nil {
					req = update(t, monEndpointsOf(tc.data), tc.stored)
				}
				response := s.handle(t.Context(), MonEndpointsPath, req)

				require.Equal(t, tc.reason, reasonOf(response), way)
				require.Equal(t, tc.warned, len(response.Warnings) > 0)
				if tc.inStore == "" {
					require.Empty(t, w.stored)
				} else {
					require.Len(t, w.stored, 1)
					require.Equal(t, tc.inStore, w.stored[0].Data[rook.EndpointsDataKey])
				}
				if tc.refused != "" {
					require.False(t, response.Allowed)
					require.Contains(t, response.Result.Message, tc.refused)
					continue
				}
				patched := patchedObject[corev1.ConfigMap](t, req, response)
				require.Equal(t, tc.wanted, patched.Data[rook.EndpointsDataKey])
				require.Contains(t, patched.Data[rook.EndpointsCSIKey], tc.csi)
				require.Equal(t, tc.keptNote, monlist.Format(w.rookMemory.Mons))
				require.Empty(t, patched.Annotations,
					"a write of another client does not change the stored memory of Rook")

				again := req
				again.Object.Raw = patchedRaw(t, req, response)
				require.Empty(t, s.handle(t.Context(), MonEndpointsPath, again).Patch)
			}
		})
	}
}

func TestMonMissingInTheCacheIsReadFromTheAPIServer(t *testing.T) {
	// Before v1.20.5 a failover lists the new mon only after its Deployment, milliseconds later, out of Rook's memory.
	w := newFakeCluster()
	w.mons = map[string]inventory.Observed{"b": createdMon("242.1.255.2", "10.96.0.2")}
	w.latest = map[string]inventory.Observed{"d": createdMon("242.1.255.4", "10.96.0.4")}
	w.endpoints = monEndpointsOf("b=242.1.255.2:6789")
	s := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1})
	written := monEndpointsOf("b=242.1.255.2:6789,d=10.96.0.4:6789")
	written.Data[rook.EndpointsMaxMonIDKey] = "3"
	req := update(t, written, w.endpoints)
	response := s.handle(t.Context(), MonEndpointsPath, req)
	require.Equal(t, "b=242.1.255.2:6789,d=242.1.255.4:6789",
		patchedObject[corev1.ConfigMap](t, req, response).Data[rook.EndpointsDataKey])
}

func TestRestoredListOfDeployedMonsIsNotChanged(t *testing.T) {
	restored := readCase(t, "restored-mon-endpoints.yaml")
	w := newFakeCluster()
	w.cluster = nil
	s := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1})
	response := s.handle(t.Context(), MonEndpointsPath, creation(t, restored))
	require.True(t, response.Allowed, "%v", response.Result)
	require.Empty(t, response.Patch)
	require.Empty(t, w.stored)
}

// readCase returns a ConfigMap of a public report.
func readCase(t *testing.T, name string) *corev1.ConfigMap {
	t.Helper()
	raw, err := os.ReadFile("testdata/" + name)
	require.NoError(t, err)
	c := &corev1.ConfigMap{}
	require.NoError(t, yaml.Unmarshal(raw, c))
	return c
}

func TestManualEditOfMonEndpointsGetsAWarning(t *testing.T) {
	w := newFakeCluster()
	w.mons["e"] = createdMon("242.0.0.5", "10.96.0.5")
	stored := monEndpointsOf("e=242.0.0.5:6789")
	s := newStage(t, w, Options{Hold: longHold, MaxHeld: 1})
	edit := readCase(t, "mon-endpoints-hand-edit.yaml")
	edit.ResourceVersion = "7"
	req := update(t, edit, stored)

	response := s.handle(t.Context(), MonEndpointsPath, req)
	require.Equal(t, reason.EndpointsCorrected, reasonOf(response))
	require.Empty(t, response.Warnings)
	w.rookMemory = monlist.RookMemory{}

	response = s.handle(t.Context(), MonEndpointsPath, byHand(req))
	require.Equal(t, reason.HandEditCorrected, reasonOf(response))
	require.Equal(t, []string{
		"rook-clusterset: ConfigMap rook-ceph/rook-ceph-mon-endpoints was edited by hand; the mon addresses were " +
			"restored: e=10.0.0.6:6789 was replaced. To restore the list of an earlier cluster, first label the " +
			"namespace with rook-clusterset.io/enabled=false",
	}, response.Warnings)
	require.Equal(t, "e=242.0.0.5:6789", patchedObject[corev1.ConfigMap](t, req, response).Data[rook.EndpointsDataKey])
	require.False(t, w.rookMemory.Stale(), "a manual edit does not change the stored memory of Rook")

	edit.Data[rook.EndpointsDataKey] = "e=242.0.0.5:6789"
	edit.Data[rook.EndpointsCSIKey] = `[{"clusterID":"rook-ceph","monitors":["10.96.0.5:6789"]}]`
	response = s.handle(t.Context(), MonEndpointsPath, byHand(update(t, edit, stored)))
	require.Len(t, response.Warnings, 1)

	response = s.handle(t.Context(), MonEndpointsPath, byHand(update(t, stored, stored)))
	require.Empty(t, response.Warnings, "a correct list gets no warning")
}

func TestInvalidMonIDIsAllowedAndReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFakeCluster()
		w.mons["a"] = createdMon("242.0.0.1", "10.96.0.1")
		s := newStage(t, w, Options{Hold: longHold, MaxHeld: 1})
		began := time.Now()
		response := s.handle(t.Context(), MonEndpointsPath, creation(t, readCase(t, "mon-endpoints-unknown-id.yaml")))
		require.Zero(t, time.Since(began), "it does not wait")
		require.True(t, response.Allowed)
		require.Equal(t, reason.Malformed, reasonOf(response))
		require.Len(t, response.Warnings, 1)
		require.Contains(t, response.Warnings[0],
			`mon endpoint "ext-mon-1=203.0.113.9:6789" has an ID that Rook wouldn't give to a mon and that `+
				`isn't listed in externalMons`)
	})
}

func TestOnlyWritesOfRookChangeItsMemory(t *testing.T) {
	w := newFakeCluster()
	w.mons["a"], w.mons["b"] = createdMon("242.1.255.1", "10.96.0.1"), createdMon("242.1.255.2", "10.96.0.2")
	s := newStage(t, w, Options{Hold: longHold, MaxHeld: 1})
	memory := func() string { return monlist.Format(w.rookMemory.Mons) }
	stored := monEndpointsOf("a=242.1.255.1:6789,b=242.1.255.2:6789")
	write := func(data, version string, edits ...func(admission.Request) admission.Request) {
		written := monEndpointsOf(data)
		written.ResourceVersion = version
		req := update(t, written, stored)
		for _, edit := range edits {
			req = edit(req)
		}
		require.True(t, s.handle(t.Context(), MonEndpointsPath, req).Allowed)
	}
	const stale, right = "a=242.1.255.1:6789,b=10.96.0.2:6789", "a=242.1.255.1:6789,b=242.1.255.2:6789"

	write(stale, "", dryRun)
	require.Empty(t, memory(), "a dry run stores nothing")
	write(stale, "")
	require.Equal(t, "b=10.96.0.2:6789", memory())
	require.Equal(t, operatorNamespace, w.rookMemory.Operator)

	write(right, "12")
	require.Equal(t, "b=10.96.0.2:6789", memory(), "Rook read this and changed another key")
	write(right, "", byHand)
	require.Equal(t, "b=10.96.0.2:6789", memory(), "a person restored this")
	write(right, "")
	require.Empty(t, memory(), "Rook has reloaded")

	w.unwritable = errors.New("etcdserver: request timed out")
	write(stale, "")
	require.Empty(t, memory(), "the write is allowed")
	require.Contains(t, s.log.String(), "Decided after an internal error")
}

func TestOperatorIsOnlySearchedIfTheResultIsNeeded(t *testing.T) {
	w := newFakeCluster()
	w.mons["a"] = createdMon("242.0.0.1", "10.96.0.1")
	s := newStage(t, w, Options{Hold: longHold, MaxHeld: 1})
	stored := monEndpointsOf("a=242.0.0.1:6789")
	req := update(t, stored, stored)
	s.handle(t.Context(), MonEndpointsPath, dryRun(req))
	require.Zero(t, w.operatorReads, "a dry run")
	s.handle(t.Context(), MonEndpointsPath, req)
	require.Equal(t, 1, w.operatorReads)
	w.cluster.External = true
	s.handle(t.Context(), MonEndpointsPath, req)
	require.Equal(t, 1, w.operatorReads, "a skipped cluster")
}

func TestDryRunOfTheFirstMonIsRejectedAndStoresNothing(t *testing.T) {
	w := newFakeCluster()
	w.mons["a"] = newMon(ready("242.1.255.1"), "10.96.0.1")
	s := newStage(t, w, Options{Hold: longHold, MaxHeld: 1})
	response := s.handle(t.Context(), MonEndpointsPath, dryRun(creation(t, monEndpointsOf("a=10.96.0.1:6789"))))
	require.False(t, response.Allowed)
	require.Equal(t, reason.FirstMonStored, reasonOf(response))
	require.Empty(t, w.stored)

	w.mons["a"] = newMon(waiting(), "10.96.0.1")
	response = s.handle(t.Context(), MonEndpointsPath, dryRun(creation(t, monEndpointsOf("a=10.96.0.1:6789"))))
	require.False(t, response.Allowed)
	require.Equal(t, reason.EndpointUnknown, reasonOf(response))
}

func TestFirstMonIsRejectedIfItsEndpointCannotBeStored(t *testing.T) {
	w := newFakeCluster()
	w.mons["a"] = newMon(ready("242.1.255.1"), "10.96.0.1")
	s := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1})
	for fault, code := range map[error]reason.Code{
		errors.New("etcdserver: request timed out"): reason.InternalFault,
		fmt.Errorf("store ConfigMap rook-ceph/rook-ceph-mon-endpoints: %w",
			context.DeadlineExceeded): reason.APIServerSilent,
	} {
		w.unwritable = fault
		response := s.handle(t.Context(), MonEndpointsPath, creation(t, monEndpointsOf("a=10.96.0.1:6789")))
		require.False(t, response.Allowed)
		require.Equal(t, code, reasonOf(response))
		require.Contains(t, response.Result.Message, "could not be stored ("+fault.Error()+"); Rook will retry")
	}
}

// Otherwise each response would say that the entry was stored, and hide the cause.
func TestFirstMonIsNotStoredIfItsAddressWasLost(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*inventory.Observed)
		says   string
	}{
		"the sources cannot be read": {func(m *inventory.Observed) {
			m.Export.GlobalIP, m.Export.Refused, m.Export.RefusedDetail = netip.Addr{}, reason.SourceUnreadable,
				"cannot get globalingressips"
		}, "cannot get globalingressips"},
		"another daemon advertises the address": {
			func(m *inventory.Observed) { m.InUseBy = "rook-b/rook-ceph-mon-k" }, "rook-b/rook-ceph-mon-k",
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newFakeCluster()
			w.mons["a"] = newMon(ready("242.1.255.1"), "10.96.0.1")
			latest := w.mons["a"]
			c.change(&latest)
			w.latest = map[string]inventory.Observed{"a": latest}
			s := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1})
			first := monEndpointsOf("a=10.96.0.1:6789")
			first.Data[rook.EndpointsMaxMonIDKey] = "-1"
			response := s.handle(t.Context(), MonEndpointsPath, creation(t, first))
			require.False(t, response.Allowed)
			require.Empty(t, w.stored)
			require.Contains(t, response.Result.Message, "could not be stored")
			require.Contains(t, response.Result.Message, c.says)
		})
	}
}

// The API server can send the write of one replica to the other for review.
func TestMonEndpointsThatAReplicaStoresAreNotHeld(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFakeCluster()
		w.mons["a"] = newMon(waiting(), "10.96.0.1")
		w.latest = map[string]inventory.Observed{"a": newMon(ready("242.1.255.1"), "10.96.0.1")}
		s := newStage(t, w, Options{Hold: longHold, MaxHeld: 1})
		before, written := monEndpointsOf(""), monEndpointsOf("a=242.1.255.1:6789")
		before.Data[rook.EndpointsMaxMonIDKey], written.Data[rook.EndpointsMaxMonIDKey] = "-1", "-1"
		written.Data[rook.EndpointsCSIKey] = `[{"clusterID":"rook-ceph","monitors":["242.1.255.1:6789"]}]`
		req := update(t, written, before)
		req.UserInfo.Username = "system:serviceaccount:rook-clusterset:rook-clusterset"
		began := time.Now()
		response := s.handle(t.Context(), MonEndpointsPath, req)
		require.True(t, response.Allowed, "%v", response.Result)
		require.Empty(t, response.Patch)
		require.Zero(t, time.Since(began), "it does not wait")
	})
}

func TestRooksOutdatedMemoryIsStoredWhenTheCacheLacksTheService(t *testing.T) {
	w := newFakeCluster()
	w.mons = map[string]inventory.Observed{
		"a": createdMon("242.1.255.1", "10.96.0.1"), "b": newMon(ready("242.1.255.2"), "10.96.0.12"),
		"c": newMon(ready("242.1.255.3"), "10.96.0.3"),
	}
	w.latest = map[string]inventory.Observed{"b": newMon(ready("242.1.255.2"), "10.96.0.2")}
	w.endpoints = monEndpointsOf("a=242.1.255.1:6789,b=242.1.255.8:6789")
	s := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1})
	written := monEndpointsOf("a=242.1.255.1:6789,b=10.96.0.2:6789,c=198.51.100.66:6789")
	require.True(t, s.handle(t.Context(), MonEndpointsPath, creation(t, written)).Allowed)
	require.Equal(t, "b=10.96.0.2:6789", monlist.Format(w.rookMemory.Mons),
		"Rook cannot have read the address of mon c")
}

package webhook

import (
	"encoding/json"
	"errors"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

func TestRulesOfAdmissionForDeployments(t *testing.T) {
	with := func(d *appsv1.Deployment, edit func(*appsv1.Deployment)) *appsv1.Deployment {
		edit(d)
		return d
	}
	create := func(d *appsv1.Deployment) func(*testing.T) admission.Request {
		return func(t *testing.T) admission.Request { return creation(t, d) }
	}
	replace := func(d, old *appsv1.Deployment) func(*testing.T) admission.Request {
		return func(t *testing.T) admission.Request { return update(t, askedNow(upgraded(d)), old) }
	}
	for name, tc := range map[string]struct {
		world   func(*fakeCluster)
		request func(*testing.T) admission.Request
		reason  reason.Code
		refused string
		// args are the last args of container after admission; nil if the Deployment is not changed.
		container string
		args      []string
		warned    bool
		ensured   []string
	}{
		"a new OSD gets its global IP": {
			world:     func(w *fakeCluster) { w.exports["rook-ceph-osd-3"] = ready("242.1.255.9") },
			request:   create(osd("3")),
			reason:    reason.Rewritten,
			container: "osd",
			args: []string{
				"--public-addr=242.1.255.9", "--public-bind-addr=$(ROOK_POD_IP)", "--cluster-addr=$(ROOK_POD_IP)",
			},
		},
		"container mon of a new mon gets the global IP": {
			world:     func(w *fakeCluster) { w.exports["rook-ceph-mon-a"] = ready("242.1.255.1") },
			request:   create(mon("a", "10.96.0.1")),
			reason:    reason.Rewritten,
			container: "mon",
			args:      []string{"--public-addr=242.1.255.1", "--public-bind-addr=$(ROOK_POD_IP)"},
		},
		"container init-mon-fs of a new mon gets the global IP": {
			world:     func(w *fakeCluster) { w.exports["rook-ceph-mon-a"] = ready("242.1.255.1") },
			request:   create(mon("a", "10.96.0.1")),
			reason:    reason.Rewritten,
			container: "init-mon-fs",
			args:      []string{"--public-addr=242.1.255.1", "--mkfs"},
		},
		"a new mon that Rook writes with its global IP is not changed": {
			world:   func(w *fakeCluster) { w.exports["rook-ceph-mon-a"] = ready("242.1.255.1") },
			request: create(mon("a", "242.1.255.1")),
			reason:  reason.AlreadyRight,
		},
		"a new mon whose export does not become Valid is rejected, and the message has the condition": {
			world:   func(w *fakeCluster) { w.exports["rook-ceph-mon-a"] = waiting() },
			request: create(mon("a", "10.96.0.1")),
			reason:  reason.ExportNotValid,
			refused: `mon "a" is not ready for its global IP: ServiceExport rook-ceph/rook-ceph-mon-a is not Valid ` +
				`(AwaitingExport: awaiting aggregation on the broker); Rook will retry`,
		},
		"a new OSD that no object of the cluster announces is not exported": {
			world:   func(w *fakeCluster) { w.unexpected = true },
			request: create(osd("777")),
			reason:  reason.ExportMissing,
			refused: `osd "777" is not ready for its global IP: it has no export yet (export ` +
				`rook-ceph/rook-ceph-osd-777); Rook will retry`,
		},
		"a Deployment whose OSD ID has 56 digits is skipped with a warning": {
			request: create(osd("11111111111111111111111111111111111111111111111111111111")),
			reason:  reason.NotRookDaemon,
			warned:  true,
		},
		"a Deployment that another client creates is skipped with a warning": {
			world:   func(w *fakeCluster) { w.operator = operatorNamespace },
			request: func(t *testing.T) admission.Request { return byHand(create(osd("3"))(t)) },
			reason:  reason.NotRookDaemon,
			warned:  true,
		},
		"an OSD of Rook's operator is exported, although a forged label names another operator namespace": {
			world:   func(w *fakeCluster) { w.operator = "forged" },
			request: create(osd("3")),
			reason:  reason.ExportMissing,
			refused: `osd "3" is not ready for its global IP: it has no export yet (export ` +
				`rook-ceph/rook-ceph-osd-3); Rook will retry`,
			ensured: []string{"rook-ceph-osd-3"},
		},
		"a new OSD without an export is exported, and rejected if it has no address after the hold": {
			request: create(osd("3")),
			reason:  reason.ExportMissing,
			refused: `osd "3" is not ready for its global IP: it has no export yet (export ` +
				`rook-ceph/rook-ceph-osd-3); Rook will retry`,
			ensured: []string{"rook-ceph-osd-3"},
		},
		"a new OSD whose Service has another owner is rejected": {
			world: func(w *fakeCluster) {
				w.unwritable = reason.Errorf(reason.ServiceUnexpected, "rook-ceph/rook-ceph-osd-3")
			},
			request: create(osd("3")),
			reason:  reason.ServiceUnexpected,
			refused: `osd "3" could not be exported: has a Service with unexpected settings ` +
				`(rook-ceph/rook-ceph-osd-3); Rook will retry`,
			ensured: []string{"rook-ceph-osd-3"},
		},
		"a new OSD whose export has another owner is rejected": {
			world: func(w *fakeCluster) {
				w.exports["rook-ceph-osd-3"] = inventory.Export{Kind: "ServiceExport", Exists: true}
			},
			request: create(osd("3")),
			reason:  reason.ExportForeign,
			refused: `osd "3" is not ready for its global IP: it has an export that rook-clusterset didn't ` +
				`create and won't change (ServiceExport rook-ceph/rook-ceph-osd-3); Rook will retry`,
		},
		"a new OSD of an unknown CephCluster is rejected and not exported": {
			world:   func(w *fakeCluster) { w.cluster = nil },
			request: create(osd("3")),
			reason:  reason.ClusterUnknown,
			refused: `osd "3" is not ready for its global IP: it belongs to an unknown CephCluster; Rook will retry`,
		},
		"an updated mon keeps its stored address if its export has another one": {
			world:     func(w *fakeCluster) { w.exports["rook-ceph-mon-a"] = ready("242.1.255.77") },
			request:   replace(mon("a", "10.96.0.1"), mon("a", "242.1.255.1")),
			reason:    reason.AddressKept,
			container: "mon",
			args:      []string{"--public-addr=242.1.255.1", "--public-bind-addr=$(ROOK_POD_IP)"},
		},
		"an updated OSD gets the new address of its export": {
			world:     func(w *fakeCluster) { w.exports["rook-ceph-osd-3"] = ready("242.1.255.10") },
			request:   replace(osd("3"), osdAt("3", "242.1.255.9")),
			reason:    reason.Rewritten,
			container: "osd",
			args: []string{
				"--public-addr=242.1.255.10", "--public-bind-addr=$(ROOK_POD_IP)", "--cluster-addr=$(ROOK_POD_IP)",
			},
		},
		"an updated OSD keeps its stored address if its export has none": {
			request:   replace(osd("3"), osdAt("3", "242.1.255.9")),
			reason:    reason.AddressKept,
			container: "osd",
			args: []string{
				"--public-addr=242.1.255.9", "--public-bind-addr=$(ROOK_POD_IP)", "--cluster-addr=$(ROOK_POD_IP)",
			},
		},
		"an updated OSD without a global IP is allowed at once": {
			world:   func(w *fakeCluster) { w.exports["rook-ceph-osd-3"] = waiting() },
			request: replace(osd("3"), osd("3")),
			reason:  reason.AddressUnknown,
		},
		"a repeated creation of an OSD keeps the stored address": {
			world: func(w *fakeCluster) {
				w.deployments["rook-ceph-osd-3"] = osdAt("3", "242.1.255.9")
				w.exports["rook-ceph-osd-3"] = waiting()
			},
			request:   create(osd("3")),
			reason:    reason.AddressKept,
			container: "osd",
			args: []string{
				"--public-addr=242.1.255.9", "--public-bind-addr=$(ROOK_POD_IP)", "--cluster-addr=$(ROOK_POD_IP)",
			},
		},
		"an updated mon at its ClusterIP is not changed": {
			world: func(w *fakeCluster) {
				w.exports["rook-ceph-mon-a"] = inventory.Export{Kind: "ServiceExport", Exists: true, Managed: true}
			},
			request: replace(mon("a", "10.96.0.1"), mon("a", "10.96.0.1")),
			reason:  reason.AlreadyRight,
		},
		"a canary is skipped": {
			request: create(with(mon("a", ""), func(d *appsv1.Deployment) {
				d.Name += "-canary"
				d.Labels["mon_canary"] = "true"
			})),
			reason: reason.Canary,
		},
		"a floating mon is skipped": {
			request: create(
				with(mon("f", ""), func(d *appsv1.Deployment) { d.Labels["app"] = "rook-ceph-floating-mon" })),
			reason: reason.FloatingMon,
		},
		"a daemon on the host network is skipped": {
			request: create(with(osd("3"), func(d *appsv1.Deployment) { d.Spec.Template.Spec.HostNetwork = true })),
			reason:  reason.HostNetwork,
		},
		"a Deployment that a CephCluster does not control is skipped with a warning": {
			request: create(with(osd("3"), func(d *appsv1.Deployment) { d.OwnerReferences = nil })),
			reason:  reason.NotRookDaemon,
			warned:  true,
		},
		"an OSD without container osd is skipped with a warning": {
			world: func(w *fakeCluster) { w.exports["rook-ceph-osd-3"] = ready("242.1.255.9") },
			request: replace(
				with(osd("3"), func(d *appsv1.Deployment) { d.Spec.Template.Spec.Containers[0].Name = "else" }),
				osd("3")),
			reason: reason.Malformed,
			warned: true,
		},
		"a cluster in Rook's own multi-cluster mode is skipped": {
			world:   func(w *fakeCluster) { w.cluster.NativeMultiCluster = true },
			request: create(osd("3")),
			reason:  reason.NetworkUnsupported,
		},
		"a cluster with an unsupported Ceph version is skipped": {
			world:   func(w *fakeCluster) { w.cluster.CephVersion = "17.2.5-0" },
			request: create(osd("3")),
			reason:  reason.VersionTooOld,
		},
		"a namespace that is not enabled is skipped": {
			world:   func(w *fakeCluster) { w.enabled[rookNamespace] = false },
			request: create(osd("3")),
			reason:  reason.NamespaceNotEnabled,
		},
		"a write of the scale subresource is skipped": {
			request: func(t *testing.T) admission.Request {
				req := update(t, osd("3"), osdAt("3", "242.1.255.9"))
				req.SubResource = "scale"
				return req
			},
			reason: reason.AlreadyRight,
		},
		"a deletion is skipped": {
			request: func(t *testing.T) admission.Request {
				return requestOf(t, admissionv1.Delete, osd("3"), osd("3"))
			},
			reason: reason.AlreadyRight,
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newFakeCluster()
			if tc.world != nil {
				tc.world(w)
			}
			req := tc.request(t)
			response := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1}).handle(t.Context(), DeploymentPath, req)

			require.Equal(t, tc.reason, reasonOf(response))
			require.Equal(t, tc.refused != "", !response.Allowed)
			require.Equal(t, tc.ensured, w.ensured)
			require.Equal(t, tc.warned, len(response.Warnings) > 0, "%v", response.Warnings)
			if tc.refused != "" {
				require.Equal(t, tc.refused, response.Result.Message)
				return
			}
			if tc.args == nil {
				require.Empty(t, response.Patch)
				return
			}
			args := argsOf(patchedObject[appsv1.Deployment](t, req, response), tc.container)
			require.Equal(t, tc.args, args[len(args)-len(tc.args):])
		})
	}
}

func TestNewMonIsRefusedIfItsListedAddressDiffers(t *testing.T) {
	listed := monEndpointsOf("a=242.1.255.9:6789,b=242.1.255.2:6789")
	w := newFakeCluster()
	w.exports["rook-ceph-mon-a"], w.exports["rook-ceph-mon-b"] = ready("242.1.255.1"), ready("242.1.255.2")
	w.exports["rook-ceph-mon-c"], w.exports["rook-ceph-osd-3"] = ready("242.1.255.3"), ready("242.1.255.4")
	w.liveEndpoints, w.globalCIDR = listed, netip.MustParsePrefix("242.1.0.0/16")
	s := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1})

	response := s.handle(t.Context(), DeploymentPath, creation(t, mon("a", "10.96.0.1")))
	require.False(t, response.Allowed)
	require.Equal(t, reason.EndpointWrong, reasonOf(response))
	require.Contains(t, response.Result.Message, `mon "a" cannot be given its global IP 242.1.255.1`)
	require.Contains(t, response.Result.Message, "242.1.255.9; Rook will retry")
	response = s.handle(t.Context(), DeploymentPath, creation(t, mon("b", "242.1.255.8")))
	require.Equal(t, reason.EndpointWrong, reasonOf(response),
		"the list is corrected, but Rook still has the lost address")
	require.False(t, response.Allowed)
	require.True(t, s.handle(t.Context(), DeploymentPath, creation(t, mon("b", "242.1.255.2"))).Allowed,
		"Rook has read the list again")
	for name, d := range map[string]*appsv1.Deployment{
		"a mon with a correct entry": mon("b", "10.96.0.2"), "a mon without an entry": mon("c", "10.96.0.3"),
		"an OSD": osd("3"),
	} {
		require.Equal(t, reason.Rewritten, reasonOf(s.handle(t.Context(), DeploymentPath, creation(t, d))), name)
	}
	w.deployments["rook-ceph-mon-a"] = mon("a", "242.1.255.1")
	require.Equal(t, reason.AddressKept,
		reasonOf(s.handle(t.Context(), DeploymentPath, creation(t, mon("a", "242.1.255.9")))), "an existing mon")

	w.unreachable = true
	response = s.handle(t.Context(), DeploymentPath, creation(t, mon("b", "10.96.0.2")))
	require.False(t, response.Allowed, "without Rook's list, a new mon is rejected")
	require.Equal(t, reason.InternalFault, reasonOf(response))
}

func TestNewDaemonUsesTheExportFromTheAPIServer(t *testing.T) {
	w := newFakeCluster()
	w.exports["rook-ceph-mon-d"], w.exports["rook-ceph-osd-4"] = ready("242.1.255.4"), ready("242.1.255.5")
	w.latest = map[string]inventory.Observed{"d": {Export: waiting()}, "4": {Export: waiting()}}
	s := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1})
	response := s.handle(t.Context(), DeploymentPath, creation(t, mon("d", "10.96.0.4")))
	require.False(t, response.Allowed, "the export was recreated, and the cache is old")
	require.Equal(t, reason.ExportNotValid, reasonOf(response))
	response = s.handle(t.Context(), DeploymentPath, creation(t, osd("4")))
	require.False(t, response.Allowed, "another daemon can have the former address")
	require.Equal(t, reason.ExportNotValid, reasonOf(response))
	w.deployments["rook-ceph-osd-4"] = osd("4")
	require.True(t, s.handle(t.Context(), DeploymentPath, update(t, askedNow(osd("4")), osd("4"))).Allowed,
		"an existing OSD can change its address later")

	w.change(func(w *fakeCluster) { w.latest["d"] = inventory.Observed{Export: ready("242.1.255.9")} })
	req := creation(t, mon("d", "10.96.0.4"))
	response = s.handle(t.Context(), DeploymentPath, req)
	require.Contains(t, string(patchedRaw(t, req, response)), "--public-addr=242.1.255.9")
}

func TestDeletedDeploymentInTheCacheIsTreatedAsNew(t *testing.T) {
	w := newFakeCluster()
	for _, d := range []*appsv1.Deployment{mon("d", "242.1.255.1"), osd("4")} {
		w.deployments[d.Name], w.exports[d.Name] = d, ready("242.1.255.9")
	}
	w.latest = map[string]inventory.Observed{"d": {Export: ready("242.1.255.9")}, "4": {Export: waiting()}}
	s := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1})
	req := creation(t, mon("d", "10.96.0.4"))
	response := s.handle(t.Context(), DeploymentPath, req)
	require.Contains(t, string(patchedRaw(t, req, response)), "--public-addr=242.1.255.9",
		"another daemon can have the former address")
	response = s.handle(t.Context(), DeploymentPath, creation(t, osd("4")))
	require.False(t, response.Allowed)
	require.Equal(t, reason.ExportNotValid, reasonOf(response))
}

func TestOSDIsRefusedWhileTheAPIServerDoesNotAnswer(t *testing.T) {
	w := newFakeCluster()
	for _, d := range []*appsv1.Deployment{mon("d", "242.1.255.1"), osd("4")} {
		w.deployments[d.Name], w.exports[d.Name] = d, ready("242.1.255.9")
	}
	w.latestUnreadable = errors.New("the API server does not answer")
	s := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1})
	response := s.handle(t.Context(), DeploymentPath, creation(t, osd("4")))
	require.False(t, response.Allowed, "another daemon can have the address of a deleted OSD")
	require.Contains(t, response.Result.Message, "the API server does not answer")
	require.True(t, s.handle(t.Context(), DeploymentPath, update(t, askedNow(osd("4")), osd("4"))).Allowed,
		"an update contains the stored Deployment")
	require.True(t, s.handle(t.Context(), DeploymentPath, creation(t, mon("d", "242.1.255.1"))).Allowed,
		"a mon that is created again keeps its address")
}

func TestNewMonIsRejectedIfRooksListHasItsAddressForAnotherMon(t *testing.T) {
	w := newFakeCluster()
	w.exports["rook-ceph-mon-d"] = ready("242.1.255.4")
	w.liveEndpoints = monEndpointsOf("a=242.1.255.4:6789,d=242.1.255.4:6789")
	s := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1})
	response := s.handle(t.Context(), DeploymentPath, creation(t, mon("d", "10.96.0.4")))
	require.False(t, response.Allowed)
	require.Equal(t, reason.UsedByAnother, reasonOf(response))
	require.Contains(t, response.Result.Message, `which belongs to mon "a" in Rook's list`)
	w.change(func(w *fakeCluster) { w.liveEndpoints = monEndpointsOf("a=242.1.255.9:6789,d=242.1.255.4:6789") })
	require.True(t, s.handle(t.Context(), DeploymentPath, creation(t, mon("d", "10.96.0.4"))).Allowed)
}

func TestNewDaemonIsRefusedIfItsAddressIsInUse(t *testing.T) {
	for name, c := range map[string]struct {
		created, existing *appsv1.Deployment
	}{
		"a mon":  {created: mon("d", "10.96.0.4"), existing: mon("d", "242.1.255.4")},
		"an OSD": {created: osd("4"), existing: osd("4")},
	} {
		t.Run(name, func(t *testing.T) {
			w := newFakeCluster()
			w.exports[c.created.Name] = ready("242.1.255.4")
			w.inUseBy = map[netip.Addr]string{netip.MustParseAddr("242.1.255.4"): "other/rook-ceph-mon-b"}
			s := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1})
			response := s.handle(t.Context(), DeploymentPath, creation(t, c.created))
			require.False(t, response.Allowed)
			require.Equal(t, reason.UsedByAnother, reasonOf(response))
			require.Contains(t, response.Result.Message, "which belongs to other/rook-ceph-mon-b")

			response = s.handle(t.Context(), DeploymentPath, update(t, c.existing, c.existing))
			require.True(t, response.Allowed, "an existing daemon is never rejected")
		})
	}
}

// askedNow returns a copy whose write asks for the global IP.
func askedNow(d *appsv1.Deployment) *appsv1.Deployment {
	d = d.DeepCopy()
	d.Annotations = map[string]string{v1alpha1.AskedAnnotation: "now"}
	return d
}

func TestOSDKeepsItsAddressIfTheNewOneIsInUse(t *testing.T) {
	w := newFakeCluster()
	w.exports["rook-ceph-osd-4"] = ready("242.1.255.4")
	w.inUseBy = map[netip.Addr]string{netip.MustParseAddr("242.1.255.4"): "other/rook-ceph-mon-b"}
	s := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1})
	response := s.handle(t.Context(), DeploymentPath, update(t, askedNow(osd("4")), osdAt("4", "242.1.255.9")))
	require.Equal(t, reason.AddressKept, reasonOf(response))
	response = s.handle(t.Context(), DeploymentPath, update(t, askedNow(osd("4")), osd("4")))
	require.True(t, response.Allowed)
	require.Equal(t, reason.UsedByAnother, reasonOf(response))

	w.change(func(w *fakeCluster) { w.inUseBy = nil })
	response = s.handle(t.Context(), DeploymentPath, update(t, askedNow(osd("4")), osdAt("4", "242.1.255.9")))
	require.Equal(t, reason.Rewritten, reasonOf(response))
}

func TestOSDOnlyMovesToAnAddressThatTheSourcesConfirm(t *testing.T) {
	const current, recorded = "242.1.255.9", "242.1.255.4"
	for name, c := range map[string]struct {
		latest     inventory.Export
		unreadable error
		want       string
	}{
		"the status is current":          {ready(recorded), nil, recorded},
		"the status is outdated":         {ready(current), nil, current},
		"the sources have no address":    {inventory.Export{}, nil, current},
		"the API server does not answer": {ready(recorded), errors.New("timeout"), current},
	} {
		t.Run(name, func(t *testing.T) {
			w := newFakeCluster()
			w.exports["rook-ceph-osd-4"] = ready(recorded)
			w.latest, w.latestUnreadable = map[string]inventory.Observed{"4": {Deployed: true, Export: c.latest}},
				c.unreadable
			response := newStage(t, w, Options{}).handle(t.Context(), DeploymentPath,
				update(t, askedNow(osd("4")), osdAt("4", current)))
			require.True(t, response.Allowed)
			require.Contains(t, string(response.Patch), "--public-addr="+c.want)
		})
	}
}

func TestOnlyRooksUpdateMovesAMarkedOSD(t *testing.T) {
	const current, next = "242.1.255.9", "242.1.255.4"
	marked := osdAt("4", current)
	marked.Annotations = map[string]string{v1alpha1.AskedAnnotation: v1alpha1.AskedAtNextUpdate}
	for name, c := range map[string]struct {
		req  admission.Request
		want string
	}{
		"Rook":                    {update(t, osd("4"), marked), next},
		"an admin":                {byHand(update(t, osd("4"), marked)), current},
		"the dry run of an admin": {dryRun(byHand(update(t, osd("4"), marked))), current},
	} {
		t.Run(name, func(t *testing.T) {
			w := newFakeCluster()
			w.exports["rook-ceph-osd-4"] = ready(next)
			response := newStage(t, w, Options{}).handle(t.Context(), DeploymentPath, c.req)
			require.Equal(t, osdAt("4", c.want).Spec, patchedObject[appsv1.Deployment](t, c.req, response).Spec)
		})
	}
}

func TestOSDThatTheLeaderMarkedGetsTheAddressFromTheAPIServer(t *testing.T) {
	written := osd("4")
	written.Annotations = map[string]string{v1alpha1.AskedAnnotation: "242.1.255.4 2026-12-22T03:47:20Z"}
	for name, c := range map[string]struct {
		unreadable error
		want       reason.Code
	}{
		"the API server answers":         {nil, reason.Rewritten},
		"the API server does not answer": {errors.New("timeout"), reason.AddressUnknown},
	} {
		t.Run(name, func(t *testing.T) {
			w := newFakeCluster()
			w.latest = map[string]inventory.Observed{"4": {Deployed: true, Export: ready("242.1.255.4")}}
			w.latestUnreadable = c.unreadable
			s := newStage(t, w, Options{})
			response := s.handle(t.Context(), DeploymentPath, update(t, written, osd("4")))
			require.True(t, response.Allowed)
			require.Equal(t, c.want, reasonOf(response))
			response = s.handle(t.Context(), DeploymentPath, update(t, upgraded(written), written))
			require.Equal(t, reason.AlreadyRight, reasonOf(response), "other writes do not ask the API server")
		})
	}
}

func TestRewriteOnlyChangesAddresses(t *testing.T) {
	for name, d := range map[string]*appsv1.Deployment{
		"mon":            mon("a", "10.96.0.1"),
		"osd":            osd("3"),
		"osd with flags": osdAt("3", "10.96.0.1"),
		"osd without env": func() *appsv1.Deployment {
			d := osd("3")
			d.Spec.Template.Spec.Containers[0].Env = nil
			return d
		}(),
		"osd with the flags twice": func() *appsv1.Deployment {
			d := osdAt("3", "10.96.0.1")
			c := &d.Spec.Template.Spec.Containers[0]
			c.Args = append(c.Args, c.Args[len(c.Args)-3:]...)
			return d
		}(),
	} {
		t.Run(name, func(t *testing.T) {
			w := newFakeCluster()
			w.exports[d.Name] = ready("242.1.255.9")
			s := newStage(t, w, Options{})
			req := creation(t, d)
			req.Object.Raw = withUnknownFields(t, req.Object.Raw)
			response := s.handle(t.Context(), DeploymentPath, req)
			require.Equal(t, reason.Rewritten, reasonOf(response))

			// Decoded into our types, the result differs only in the rewrite.
			patched := patchedRaw(t, req, response)
			wanted := d.DeepCopy()
			withAddress(t, wanted, netip.MustParseAddr("242.1.255.9"))
			stored := &appsv1.Deployment{}
			require.NoError(t, json.Unmarshal(patched, stored))
			require.Equal(t, wanted, stored)

			// Without args and env, nothing differs, not even fields that our types do not have.
			require.Equal(t, withoutArgsAndEnv(t, req.Object.Raw), withoutArgsAndEnv(t, patched))

			again := creation(t, d)
			again.Object.Raw = patched
			response = s.handle(t.Context(), DeploymentPath, again)
			require.Equal(t, reason.AlreadyRight, reasonOf(response))
			require.Empty(t, response.Patch)
		})
	}
}

// withUnknownFields adds fields that our types do not have, at each level above the patched fields.
func withUnknownFields(t *testing.T, raw []byte) []byte {
	t.Helper()
	var u unstructured.Unstructured
	require.NoError(t, u.UnmarshalJSON(raw))
	future := map[string]any{"kept": []any{"as", "it", "is"}}
	containers, _, err := unstructured.NestedSlice(u.Object, "spec", "template", "spec", "containers")
	require.NoError(t, err)
	container := containers[0].(map[string]any)
	container["fieldOfTheFuture"] = future
	if env, ok := container["env"].([]any); ok {
		env[0].(map[string]any)["fieldOfTheFuture"] = future
	}
	require.NoError(t, unstructured.SetNestedSlice(u.Object, containers, "spec", "template", "spec", "containers"))
	for _, path := range [][]string{
		{"fieldOfTheFuture"}, {"spec", "fieldOfTheFuture"}, {"spec", "template", "spec", "fieldOfTheFuture"},
	} {
		require.NoError(t, unstructured.SetNestedField(u.Object, future, path...))
	}
	raw, err = u.MarshalJSON()
	require.NoError(t, err)
	return raw
}

func withoutArgsAndEnv(t *testing.T, raw []byte) map[string]any {
	t.Helper()
	var u unstructured.Unstructured
	require.NoError(t, u.UnmarshalJSON(raw))
	for _, kind := range []string{"containers", "initContainers"} {
		containers, _, err := unstructured.NestedSlice(u.Object, "spec", "template", "spec", kind)
		require.NoError(t, err)
		for _, c := range containers {
			container := c.(map[string]any)
			delete(container, "args")
			if env, ok := container["env"].([]any); ok && len(env) > 0 {
				container["env"] = env[:1]
				if env[0].(map[string]any)["fieldOfTheFuture"] == nil {
					delete(container, "env")
				}
			}
		}
		require.NoError(t, unstructured.SetNestedSlice(u.Object, containers, "spec", "template", "spec", kind))
	}
	return u.Object
}

func TestPatchContainsOnlyChangedFields(t *testing.T) {
	w := newFakeCluster()
	w.exports["rook-ceph-mon-a"] = ready("242.1.255.1")
	response := newStage(t, w, Options{}).handle(t.Context(), DeploymentPath, creation(t, mon("a", "10.96.0.1")))
	require.JSONEq(t, `[
		{"op":"replace","path":"/spec/template/spec/initContainers/1/args/2","value":"--public-addr=242.1.255.1"},
		{"op":"replace","path":"/spec/template/spec/containers/0/args/3","value":"--public-addr=242.1.255.1"}
	]`, string(response.Patch))
}

func TestDryRunCreatesNothingAndDoesNotWait(t *testing.T) {
	w := newFakeCluster()
	w.exports["rook-ceph-osd-3"] = waiting()
	response := newStage(t, w, Options{Hold: longHold, MaxHeld: 1}).handle(t.Context(), DeploymentPath,
		dryRun(creation(t, osd("3"))))
	require.False(t, response.Allowed)
	require.Equal(t, reason.ExportNotValid, reasonOf(response))
	require.Contains(t, response.Result.Message, "is not Valid (AwaitingExport: awaiting aggregation on the broker)")
	require.Empty(t, w.ensured)

	w.exports["rook-ceph-osd-3"] = ready("242.1.255.9")
	response = newStage(t, w, Options{Hold: longHold, MaxHeld: 1}).handle(t.Context(), DeploymentPath,
		dryRun(creation(t, osd("3"))))
	require.Equal(t, reason.Rewritten, reasonOf(response))
	require.NotEmpty(t, response.Patch)
}

func TestEachResponseIsLoggedAndCountedOnce(t *testing.T) {
	w := newFakeCluster()
	w.exports["rook-ceph-osd-3"] = ready("242.1.255.9")
	s := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1})
	s.handle(t.Context(), DeploymentPath, creation(t, osd("3")))
	s.handle(t.Context(), DeploymentPath, dryRun(creation(t, osd("4"))))
	s.handle(t.Context(), DeploymentPath, creation(t, osd("5")))

	lines := slices.Collect(strings.Lines(s.log.String()))
	require.Len(t, lines, 3)
	for i, parts := range [][]string{
		{`"name"="rook-ceph-osd-3"`, `"action"="patched"`, `"reason"="rewritten"`, `"dryRun"=false`},
		{`"name"="rook-ceph-osd-4"`, `"action"="refused"`, `"reason"="export_missing"`, `"dryRun"=true`},
		{`"name"="rook-ceph-osd-5"`, `"action"="refused"`, `"reason"="export_missing"`, `"dryRun"=false`, `"held"="`},
	} {
		for _, part := range parts {
			require.Contains(t, lines[i], part)
		}
		require.Contains(t, lines[i], `"level"=0`)
	}
	require.Regexp(t, `"held"="([5-9]\d|\d{3,})ms"`, lines[2], "a machine that is busy holds it longer than asked")
	require.NotContains(t, lines[0], `"held"`)
	require.InDelta(t, 1, counted(t, s, "deployment", "patched", reason.Rewritten), 0)
	require.InDelta(t, 1, counted(t, s, "deployment", "refused", reason.ExportMissing), 0, "without the dry run")
}

func TestUnchangedWriteIsLoggedAtDebugLevel(t *testing.T) {
	w := newFakeCluster()
	s := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1})
	request := creation(t, osd("3"))
	request.SubResource = "status"
	require.Equal(t, reason.AlreadyRight, reasonOf(s.handle(t.Context(), DeploymentPath, request)))
	require.Contains(t, s.log.String(), `"level"=1`)
	require.InDelta(t, 1, counted(t, s, "deployment", "allowed", reason.AlreadyRight), 0, "it is counted all the same")
}

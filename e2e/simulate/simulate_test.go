package main

import (
	"net/netip"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	productstore "github.com/rook-clusterset/rook-clusterset/internal/state/store"
	mcsprovider "github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

const shortRuns = 250

func TestSimulatedRunsViolateNoInvariant(t *testing.T) {
	shared, err := newSetup("all")
	require.NoError(t, err)
	s := runSeeds(t.Context(), 1, shared, shortRuns, runtime.NumCPU(), 3, func(runResult) {})
	t.Logf("%d runs, %s", s.runs, s.faultsText())
	for _, failed := range s.failed {
		t.Errorf("seed %d: %s (go run ./e2e/simulate -seed %d)", failed.seed, failed.violation, failed.seed)
	}
}

func TestSeedAlwaysGivesTheSameRun(t *testing.T) {
	for _, p := range []provider{providerMCS, providerFallback, providerRouted, providerDelegated} {
		t.Run(string(p), func(t *testing.T) { requireSameRun(t, p) })
	}
}

func requireSameRun(t *testing.T, p provider) {
	t.Helper()
	shared, err := newSetup(string(p))
	require.NoError(t, err)
	var results [2]runResult
	for i := range results {
		results[i] = runSeed(t.Context(), 42, shared, true)
		// Rook logs the entries of this map in random order, which has no effect.
		results[i].log = slices.DeleteFunc(results[i].log, func(line string) bool {
			return strings.Contains(line, "mon endpoints loaded")
		})
	}
	require.Equal(t, results[0].log, results[1].log)
	require.NotEmpty(t, results[0].log)
	require.Equal(t, results[0].faults, runSeed(t.Context(), 42, shared, false).faults, "the log has no effect")
}

// newTestWorld has mon a at 242.1.0.9 with ClusterIP 10.96.0.9, OSD 0 at 242.1.0.8, and OSD 2 without an allocated
// address.
func newTestWorld(t *testing.T) *world {
	t.Helper()
	shared, err := newSetup("mcs")
	require.NoError(t, err)
	w, err := newWorld(t.Context(), 1, shared, nil)
	require.NoError(t, err)
	w.running = newRunningDaemons()
	w.observeWrite(t.Context(), nil, &corev1.Service{
		Namespace: "rook-ceph", Name: "rook-ceph-mon-a",
		Spec: corev1.ServiceSpec{ClusterIP: "10.96.0.9"},
	})
	for name, address := range map[string]string{"mon-a": "242.1.0.9", "osd-0": "242.1.0.8", "osd-1": "242.1.0.9"} {
		export := newObject(exportVersion, "rook-ceph", "rook-ceph-"+name)
		w.store.put(mcsprovider.ServiceExport, client.ObjectKeyFromObject(export), export)
		if w.mcs.routed[client.ObjectKeyFromObject(export)] = map[netip.Addr]bool{
			netip.MustParseAddr(address): true,
		}; name == "mon-a" {
			w.mcs.allocated[client.ObjectKeyFromObject(export)] = netip.MustParseAddr(address)
		}
	}
	ingress := newObject(served[ingressIPKind], "rook-ceph", "rook-ceph-osd-2")
	w.store.put(ingressIPKind, client.ObjectKeyFromObject(ingress), ingress)
	w.observeWrite(t.Context(), nil, deploymentAt("mon-a", "242.1.0.9"))
	w.observeWrite(t.Context(), nil, deploymentAt("osd-0", "242.1.0.8"))
	require.Empty(t, w.violation)
	return w
}

func deploymentAt(name, address string) *appsv1.Deployment {
	daemonType, _, _ := strings.Cut(name, "-")
	return &appsv1.Deployment{
		Namespace: "rook-ceph", Name: "rook-ceph-" + name,
		Spec: appsv1.DeploymentSpec{Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{
			Containers: []corev1.Container{{Name: daemonType, Args: []string{"--public-addr=" + address}}},
		}}},
	}
}

func TestViolationsAreDetected(t *testing.T) {
	recorded := func(address string) client.Object {
		object := productstore.NewObject(inventory.Cluster{Namespace: "rook-ceph", Name: "rook-ceph"})
		status := v1alpha1.CephClusterAddressesStatus{Daemons: map[string]string{"mon-a": address}}
		require.NoError(t, productstore.SetStatus(object, status))
		return object
	}
	endpoints := func(data string) client.Object {
		return &corev1.ConfigMap{
			Namespace: "rook-ceph", Name: "rook-ceph-mon-endpoints",
			Data: map[string]string{"data": data},
		}
	}
	service := func(name string) client.Object {
		return &corev1.Service{Namespace: "rook-ceph", Name: "rook-ceph-" + name}
	}
	for name, c := range map[string]struct {
		before, after client.Object
		by            actor
		want          string
	}{
		"moved mon": {
			deploymentAt("mon-a", "242.1.0.9"), deploymentAt("mon-a", "242.1.0.7"), actorRook, "was moved to 242.1.0.7",
		},
		"suspended mon": {deploymentAt("mon-a", "242.1.0.9"), deploymentAt("mon-a", ""), actorRook, ""},
		"new OSD at a used address": {
			nil, deploymentAt("osd-1", "242.1.0.9"), actorRook, "which rook-ceph/rook-ceph-mon-a uses",
		},
		"new mon at an address without a route": {
			nil, deploymentAt("mon-b", "242.1.0.5"), actorRook, "which was never routed",
		},
		"new mon at a ClusterIP": {
			nil, deploymentAt("mon-b", "10.96.0.3"), actorRook, "which is no global IP",
		},
		"mon endpoints with another address":  {nil, endpoints("a=10.96.0.9:6789"), actorRook, "has 10.96.0.9"},
		"mon endpoints with an address twice": {nil, endpoints("a=242.1.0.9:6789,b=242.1.0.9:6789"), actorRook, ""},
		"correct mon endpoints":               {nil, endpoints("a=242.1.0.9:6789,b=10.96.0.3:6789"), actorRook, ""},
		"Secret with the ClusterIP of a mon": {
			nil,
			&corev1.Secret{
				Namespace: "rook-ceph", Name: "rook-ceph-config",
				Data: map[string][]byte{"mon_host": []byte("[v2:10.96.0.9:3300]")},
			}, actorRook, "has 10.96.0.9",
		},
		"wrong stored address of a mon":   {nil, recorded("242.1.0.1"), actorLeader, "but 242.1.0.1 is stored"},
		"correct stored address of a mon": {nil, recorded("242.1.0.9"), actorLeader, ""},
		"Service written during the allocation": {
			service("osd-2"), service("osd-2"), actorLeader, "is written while Globalnet allocates",
		},
		"Service written after the allocation": {service("osd-0"), service("osd-0"), actorLeader, ""},
		"new Service":                          {nil, service("osd-2"), actorLeader, ""},
		"wrong address stored by an admin":     {nil, recorded("242.1.0.1"), actorAdmin, ""},
	} {
		t.Run(name, func(t *testing.T) {
			w := newTestWorld(t)
			w.observeWrite(asActor(t.Context(), c.by), c.before, c.after)
			requireViolation(t, w, c.want)
		})
	}
}

// requireViolation requires a violation that contains the words, or none if they are empty.
func requireViolation(t *testing.T, w *world, words string) {
	t.Helper()
	if words == "" {
		require.Empty(t, w.violation)
	}
	require.Contains(t, w.violation, words)
}

func TestNewMonAtAFormerAddressIsAViolation(t *testing.T) {
	for published, want := range map[string]string{
		"242.1.0.7": "", "242.1.0.5": "which Globalnet has withdrawn", "": "which Globalnet has withdrawn",
	} {
		w := newTestWorld(t)
		key := types.NamespacedName{Namespace: "rook-ceph", Name: "rook-ceph-mon-b"}
		export := newObject(exportVersion, key.Namespace, key.Name)
		w.store.put(mcsprovider.ServiceExport, key, export)
		if published != "" {
			ingress := newObject(served[ingressIPKind], key.Namespace, key.Name)
			ingress.Object["status"] = map[string]any{"allocatedIP": published}
			w.store.put(ingressIPKind, key, ingress)
		}
		w.mcs.allocated[key] = netip.MustParseAddr("242.1.0.5")
		w.mcs.routed[key] = map[netip.Addr]bool{netip.MustParseAddr("242.1.0.7"): true}
		w.observeWrite(t.Context(), nil, deploymentAt("mon-b", "242.1.0.7"))
		requireViolation(t, w, want)
	}
}

func TestGlobalnetReusesAReleasedAddressAtOnce(t *testing.T) {
	w := newTestWorld(t)
	first := w.mcs.take()
	second := w.mcs.take()
	require.Equal(t, "242.1.0.248", first.String())
	require.Equal(t, "242.1.0.247", second.String())
	w.mcs.giveBack(first)
	require.Equal(t, first, w.mcs.take())
}

func TestServiceCanBeDeletedByItsName(t *testing.T) {
	w, ctx := newTestWorld(t), asActor(t.Context(), actorLeader)
	service := &corev1.Service{Namespace: "rook-ceph", Name: "orphan"}
	require.NoError(t, w.api.Create(ctx, service))
	require.NoError(t,
		productWriter{world: w}.Delete(ctx, kube.Named(serviceKind.WithVersion("v1"), service.Namespace, service.Name)))
	require.Nil(t, w.store.get(serviceKind, client.ObjectKeyFromObject(service)))
}

func TestCacheLagsUntilItCatchesUp(t *testing.T) {
	w := newTestWorld(t)
	r := w.replicas[0]
	key := types.NamespacedName{Namespace: "rook-ceph", Name: "late"}
	late := &corev1.Service{
		Namespace: key.Namespace, Name: key.Name, Labels: map[string]string{"app": "rook-ceph-mon"},
	}
	require.NoError(t, w.api.Create(asActor(t.Context(), actorSetup), late))
	cached := lagging{store: w.store, rules: w.rules.main, seen: r.seen}
	require.Error(t, cached.Get(t.Context(), key, &corev1.Service{}))
	require.NoError(t, w.api.Get(t.Context(), key, &corev1.Service{}))
	r.catchUpAll()
	require.NoError(t, cached.Get(t.Context(), key, &corev1.Service{}))
}

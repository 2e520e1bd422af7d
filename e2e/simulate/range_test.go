package main

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// newEmptyWorld returns a world without daemons.
func newEmptyWorld(t *testing.T, p provider) *world {
	t.Helper()
	shared, err := newSetup(string(p))
	require.NoError(t, err)
	w, err := newWorld(t.Context(), 1, shared, nil)
	require.NoError(t, err)
	require.Empty(t, w.running.at)
	return w
}

// loadBalancerAt returns the Service of a daemon that requests an address, and serves another or the same one.
func loadBalancerAt(daemon, requested, served string) *corev1.Service {
	daemonType, id, _ := strings.Cut(daemon, "-")
	address, _ := netip.ParseAddr(served)
	return &corev1.Service{
		Namespace: "rook-ceph", Name: loadBalancerPrefix + daemon, UID: types.UID(daemon),
		Annotations: map[string]string{addressAnnotation: requested, requestAnnotation: requested},
		Spec: corev1.ServiceSpec{
			Type: corev1.ServiceTypeLoadBalancer, Selector: map[string]string{daemonType: id},
			Ports: []corev1.ServicePort{{Port: map[string]int32{"mon": 3300, "osd": 6800}[daemonType]}},
		},
		Status: corev1.ServiceStatus{LoadBalancer: corev1.LoadBalancerStatus{Ingress: ingressOf(address)}},
	}
}

// write stores objects without admission, and checks each write.
func write(t *testing.T, w *world, by actor, objects ...client.Object) {
	t.Helper()
	for _, o := range objects {
		gk, key := kindOf(o), client.ObjectKeyFromObject(o)
		before := w.store.get(gk, key)
		w.store.put(gk, key, o)
		w.observeWrite(asActor(t.Context(), by), before, o)
	}
}

func TestViolationsOfTheRangeProviderAreDetected(t *testing.T) {
	daemonAt := func(daemon, address string) []client.Object {
		return []client.Object{loadBalancerAt(daemon, address, address), deploymentAt(daemon, address)}
	}
	one := func(o client.Object) []client.Object { return []client.Object{o} }
	scaled := deploymentAt("osd-0", "10.200.1.32")
	scaled.Generation++
	endpoints := &corev1.ConfigMap{
		Namespace: "rook-ceph", Name: "rook-ceph-mon-endpoints",
		Data: map[string]string{"data": "a=10.200.1.1:6789,b=10.200.1.2:6789"},
	}
	for name, c := range map[string]struct {
		written []client.Object
		want    string
	}{
		"second mon":                 {daemonAt("mon-b", "10.200.1.2"), ""},
		"OSD in the grown range":     {daemonAt("osd-224", "10.200.0.0"), ""},
		"OSD at another ID":          {daemonAt("osd-1", "10.200.1.34"), "does not follow from its ID"},
		"mon outside of its block":   {daemonAt("mon-b", "10.200.1.11"), "does not follow from its ID"},
		"OSD with another origin":    {daemonAt("osd-1", "10.200.0.33"), "do not count from the same address"},
		"mon at a ClusterIP":         {one(deploymentAt("mon-b", "10.96.0.3")), "outside of the range"},
		"mon before it is served":    {one(deploymentAt("mon-b", "10.200.1.2")), "never served"},
		"OSD that loses its address": {one(deploymentAt("osd-0", "")), "restarts, because its address changes"},
		"OSD with a new spec":        {one(scaled), "rook-clusterset restarts"},
		"address of a running mon":   {one(loadBalancerAt("mon-b", "10.200.1.1", "")), "mon-a advertises"},
		"address of a listed mon": {
			[]client.Object{endpoints, loadBalancerAt("mon-c", "10.200.1.2", "")}, "at which Rook lists mon b",
		},
		"Service with a new address": {one(loadBalancerAt("mon-a", "10.200.1.2", "")), "changes from 10.200.1.1"},
		"address served twice":       {one(loadBalancerAt("mon-b", "10.200.1.2", "10.200.1.1")), "both serve"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newEmptyWorld(t, providerRouted)
			write(t, w, actorLeader, append(daemonAt("mon-a", "10.200.1.1"), daemonAt("osd-0", "10.200.1.32")...)...)
			require.Empty(t, w.violation)
			write(t, w, actorLeader, c.written...)
			requireViolation(t, w, c.want)
		})
	}
}

func TestProblemsAtRestAreDetected(t *testing.T) {
	const inRange, global = "10.200.1.32", "242.1.0.8"
	osdAt := func(address string) *appsv1.Deployment {
		osd := deploymentAt("osd-0", address)
		osd.Spec.Template.Labels = map[string]string{"osd": "0"}
		return osd
	}
	internal := func(daemon string) *corev1.Service {
		service := loadBalancerAt(daemon, "", "")
		service.Name, service.Spec.ExternalIPs = "submariner-"+daemon, []string{global}
		return service
	}
	otherBackend := loadBalancerAt("osd-0", inRange, inRange)
	otherBackend.Spec.Selector["osd"] = "1"
	fallback := loadBalancerAt("osd-0", global, global)
	for name, c := range map[string]struct {
		address  string
		services []client.Object
		want     string
	}{
		"served daemon":         {inRange, []client.Object{loadBalancerAt("osd-0", inRange, inRange)}, ""},
		"missing Service":       {inRange, nil, "has no LoadBalancer Service"},
		"empty status":          {inRange, []client.Object{loadBalancerAt("osd-0", inRange, "")}, "Service serves []"},
		"wrong selector":        {inRange, []client.Object{otherBackend}, "selects []"},
		"Service of no daemon":  {inRange, []client.Object{loadBalancerAt("mon-a", "", "")}, "without its daemon"},
		"fallback":              {global, []client.Object{fallback}, ""},
		"same backend twice":    {global, []client.Object{fallback, internal("osd-0")}, ""},
		"other ports":           {global, []client.Object{fallback, internal("mon-a")}, ""},
		"two backends":          {global, []client.Object{fallback, internal("osd-1")}, "are two backends"},
		"missing fallback":      {global, nil, "no Service serves"},
		"fallback after a move": {"242.1.0.9", []client.Object{fallback}, "is not at 242.1.0.8"},
	} {
		t.Run(name, func(t *testing.T) {
			w, problemsOf := newEmptyWorld(t, providerFallback), (*world).fallbackProblems
			if c.address == inRange {
				problemsOf = (*world).serviceProblems
			}
			write(t, w, actorSetup, append(c.services, osdAt(c.address))...)
			w.running.confirmed[client.ObjectKeyFromObject(osdAt(c.address))] = netip.MustParseAddr(global)
			problems := strings.Join(problemsOf(w, w.clusters[0]), "; ")
			require.Contains(t, problems, c.want)
			require.Equal(t, c.want == "", problems == "", problems)
		})
	}
}

func TestFallbackForAnUnconfirmedAddressIsAViolation(t *testing.T) {
	for address, want := range map[string]string{"242.1.0.8": "", "242.1.0.9": "never routed"} {
		w := newTestWorld(t)
		write(t, w, actorLeader, loadBalancerAt("osd-0", address, address))
		requireViolation(t, w, want)
	}
}

func TestMetalLBAssignsARequestedAddressWhenItIsFree(t *testing.T) {
	w := newEmptyWorld(t, providerDelegated)
	first, second := loadBalancerAt("mon-a", "10.200.1.1", ""), loadBalancerAt("mon-b", "10.200.1.1", "")
	servedAtRest := func(service *corev1.Service) []netip.Addr {
		for len(w.metalLB.pending()) > 0 {
			w.metalLB.step(t.Context(), w.metalLB.pending()[0])
		}
		return servedBy(w.store.get(serviceKind, client.ObjectKeyFromObject(service)).(*corev1.Service))
	}
	write(t, w, actorSetup, first, second)
	require.Equal(t, []netip.Addr{requestedBy(first)}, servedAtRest(first))
	require.Empty(t, servedAtRest(second))
	require.NoError(t, w.api.Delete(t.Context(), first))
	require.Equal(t, []netip.Addr{requestedBy(first)}, servedAtRest(second))
	w.metalLB.noPool = 1
	require.Empty(t, servedAtRest(second))
}

package iprange

import (
	"context"
	"fmt"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

func TestAddressOfADaemon(t *testing.T) {
	mons := func(more ...client.Object) []client.Object {
		return append(more, served("mon-a", "10.200.1.1", testRange), served("mon-b", "10.200.1.2", testRange),
			deployment("mon-b", "10.200.1.2"))
	}
	var tenMons []client.Object
	for i := range monAddresses {
		tenMons = append(tenMons, deployment(fmt.Sprintf("mon-%c", 'a'+i), fmt.Sprintf("10.200.1.%d", i+1)))
	}
	for name, c := range map[string]struct {
		annotation, daemon string
		objects            []client.Object
		want               string
	}{
		"the first mon":    {testRange, "mon-a", nil, "10.200.1.1"},
		"the first mgr":    {testRange, "mgr-a", nil, "10.200.1.11"},
		"the first OSD":    {testRange, "osd-0", nil, "10.200.1.32"},
		"the last OSD":     {testRange, "osd-223", nil, "10.200.1.255"},
		"an OSD with IPv6": {"fd00:200:1::/64", "osd-70000", nil, "fd00:200:1::1:1190"},
		"an OSD beyond the range": {
			testRange, "osd-224", nil,
			"range_full: 10.200.1.0/24 only has addresses for OSDs 0 to 223; widen the " +
				"rook-clusterset.io/cidr annotation on namespace rook-ceph to 10.200.0.0/23, and route that range",
		},
		"an OSD after the range grew downwards":       {"10.200.0.0/23", "osd-0", mons(), "10.200.1.32"},
		"an OSD in the half that was added":           {"10.200.0.0/23", "osd-224", mons(), "10.200.0.0"},
		"the same OSD after the range grew once more": {"10.200.0.0/22", "osd-224", mons(), "10.200.0.0"},
		"an OSD of a grown range that was restored with only the mon list": {
			"10.200.0.0/22", "osd-0", []client.Object{monList(0, "a=10.200.1.4")}, "10.200.1.32",
		},
		"a restored mon": {testRange, "mon-k", []client.Object{deployment("mon-k", "10.200.1.4")}, "10.200.1.4"},
		"a restored mon without its Deployment": {
			testRange, "mon-k", []client.Object{monList(10, "k=10.200.1.3")}, "10.200.1.3",
		},
		"a restored MDS": {
			testRange, "mds-fs-a", []client.Object{deployment("mds-fs-a", "10.200.1.20")}, "10.200.1.20",
		},
		"a mgr beside an MDS that has lost its Service": {
			testRange, "mgr-a", []client.Object{deployment("mds-fs-a", "10.200.1.11")}, "10.200.1.12",
		},
		"a mgr whose Service has the address of a restored MDS": {
			testRange, "mgr-a",
			[]client.Object{deployment("mds-fs-a", "10.200.1.11"), served("mgr-a", "10.200.1.11", testRange)},
			"10.200.1.12",
		},
		"a restored MDS whose address is in the Service of a mgr": {
			testRange, "mds-fs-a",
			[]client.Object{deployment("mds-fs-a", "10.200.1.11"), served("mgr-a", "10.200.1.11", testRange)},
			"10.200.1.11",
		},
		"a mgr that advertises the address of an MDS": {
			testRange, "mgr-a",
			[]client.Object{deployment("mds-fs-a", "10.200.1.11"), deployment("mgr-a", "10.200.1.11")},
			`used_by_another_daemon: mds "fs-a" also advertises 10.200.1.11`,
		},
		"a new mon while the old one is listed": {testRange, "mon-c", mons(monList(1, "a=10.200.1.1")), "10.200.1.3"},
		"a new mon while the old one has a Deployment": {
			testRange, "mon-c", mons(monList(1), deployment("mon-a", "10.200.1.1")), "10.200.1.3",
		},
		"a new mon beside another new one": {
			testRange, "mon-c", mons(monList(-1), monService("a", "10.96.0.1")), "10.200.1.3",
		},
		"a new mon after the old one is gone": {testRange, "mon-c", mons(monList(1)), "10.200.1.1"},
		"a new mon although Rook failed to delete the Service of the old one": {
			testRange, "mon-c", mons(monList(1), monService("a", "10.96.0.1")), "10.200.1.1",
		},
		"a mon that keeps its Service although a lower address is free": {
			testRange, "mon-c", []client.Object{served("mon-c", "10.200.1.3", testRange)}, "10.200.1.3",
		},
		"the eleventh mon": {
			testRange, "mon-k", tenMons,
			"range_full: all 10 addresses for mons in 10.200.1.0/24 are taken; remove the Deployments and Services " +
				"of mons that Rook no longer uses",
		},
		"a mon whose Service is of a range that nobody used": {
			"10.200.2.0/24", "mon-a", []client.Object{served("mon-a", "10.200.1.1", testRange)}, "10.200.2.1",
		},
		"an emptied status": {
			testRange, "osd-0",
			[]client.Object{withoutStatus(served("osd-0", "10.200.1.32", testRange))},
			"10.200.1.32",
		},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := newCluster(t, append(c.objects, withRange(c.annotation))...)
			require.Equal(t, c.want, cluster.allocate(c.daemon))

			all := &corev1.ServiceList{}
			require.NoError(t, cluster.api.List(t.Context(), all))
			addresses := sets.New[string]()
			for _, service := range all.Items {
				for _, entry := range service.Status.LoadBalancer.Ingress {
					require.False(t, addresses.Has(entry.IP), "two Services have %s", entry.IP)
					addresses.Insert(entry.IP)
				}
			}
		})
	}
}

func TestDaemonsThatAreAllocatedAtOnceGetDifferentAddresses(t *testing.T) {
	c := newCluster(t, withRange(testRange))
	// This cache never sees a Service.
	c.clients.Cached = fake.NewClientBuilder().WithObjects(withRange(testRange)).Build()
	provider := c.provider()
	failed := make([]error, sharedAddresses)
	var running sync.WaitGroup
	for i := range sharedAddresses {
		running.Go(func() {
			_, failed[i] = provider.allocate(t.Context(), named(fmt.Sprintf("mds-fs-%c", 'a'+i)), inventory.Cluster{})
		})
	}
	running.Wait()
	require.Equal(t, make([]error, sharedAddresses), failed)
	c.clients.Cached = c.api
	addresses := sets.New[string]()
	for i := range sharedAddresses {
		addresses.Insert(inventory.RequestedAddress(c.service(fmt.Sprintf("mds-fs-%c", 'a'+i))).String())
	}
	require.Len(t, addresses, sharedAddresses)
	require.Contains(t, c.allocate("mgr-a"), "range_full: all 21 addresses for mgrs and MDS daemons")
}

func TestForeignServiceIsNotChanged(t *testing.T) {
	foreign := served("osd-0", "10.200.1.99", testRange)
	foreign.Labels = nil
	c := newCluster(t, withRange(testRange), foreign)
	_, err := c.provider().allocate(t.Context(), named("osd-0"), inventory.Cluster{})
	require.Equal(t, reason.ServiceUnexpected, reason.OfSource(err).Code)
	require.Equal(t, "10.200.1.99", inventory.RequestedAddress(c.service("osd-0")).String())
}

func TestRequestOfADelegatedService(t *testing.T) {
	for name, c := range map[string]struct {
		delegated      Delegated
		annotation     string
		loadBalancerIP string
	}{
		"by an annotation": {Delegated{Annotations: map[string]string{"lb/ip": `["{ip}"]`}}, `["10.200.1.32"]`, ""},
		"by the spec":      {Delegated{Annotations: map[string]string{"lb/ip": "internal"}}, "internal", "10.200.1.32"},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := newCluster(t, withRange(testRange))
			cluster.options.Delegated = &c.delegated
			require.Contains(t, cluster.allocate("osd-0"), "load_balancer_pending", "only the load balancer may answer")
			service := cluster.service("osd-0")
			require.Equal(t, c.annotation, service.Annotations["lb/ip"])
			require.Equal(t, c.loadBalancerIP, service.Spec.LoadBalancerIP)
			require.Nil(t, service.Spec.LoadBalancerClass)
			require.False(t, *service.Spec.AllocateLoadBalancerNodePorts)
		})
	}
}

func TestAnswerOfALoadBalancer(t *testing.T) {
	type ingress = []corev1.LoadBalancerIngress
	const requested = "10.200.1.32"
	for name, c := range map[string]struct {
		ingress ingress
		want    string
	}{
		"the address":                  {ingress{{IP: requested}}, requested},
		"a name, and then the address": {ingress{{Hostname: "lb.example"}, {IP: requested}}, requested},
		"nothing": {
			nil, "load_balancer_pending: Service rook-ceph/rook-clusterset-osd-0 requests",
		},
		"another address":  {ingress{{IP: "10.200.1.33"}}, "requests 10.200.1.32 but got 10.200.1.33"},
		"a second address": {ingress{{IP: requested}, {IP: "192.0.2.1"}}, "load_balancer_unsuitable"},
		"a name":           {ingress{{Hostname: "lb.example"}}, "load_balancer_unsuitable"},
		"a proxy": {
			ingress{{IP: requested, IPMode: new(corev1.LoadBalancerIPModeProxy)}}, "load_balancer_unsuitable",
		},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := newCluster(t, withRange(testRange))
			cluster.options.Delegated = &Delegated{}
			cluster.allocate("osd-0")
			service := cluster.service("osd-0")
			service.Status.LoadBalancer.Ingress = c.ingress
			require.NoError(t, cluster.api.Status().Update(t.Context(), service))
			require.Contains(t, cluster.allocate("osd-0"), c.want)
		})
	}
}

func TestServiceKeepsItsClassWhenTheModeChanges(t *testing.T) {
	c := newCluster(t, withRange(testRange), served("osd-0", "10.200.1.32", testRange))
	before := c.service("osd-0")
	c.options.Delegated = &Delegated{Class: "example.com/lb"}
	require.Equal(t, "10.200.1.32", c.allocate("osd-0"))
	require.Equal(t, before, c.service("osd-0"))
}

func TestServiceRecordsAGrownRange(t *testing.T) {
	c := newCluster(t, withRange("10.200.0.0/23"), served("mon-a", "10.200.1.1", testRange))
	require.Equal(t, "10.200.1.1", c.allocate("mon-a"))
	require.Equal(t, "10.200.0.0/23", c.service("mon-a").Annotations[v1alpha1.CIDRAnnotation])
}

// counting counts the reads of single objects.
type counting struct {
	client.Reader
	gets *int
}

func (c counting) Get(ctx context.Context, key client.ObjectKey, into client.Object, opts ...client.GetOption) error {
	*c.gets++
	return c.Reader.Get(ctx, key, into, opts...)
}

func TestLatestLookupTrustsTheCacheOnlyAtTheVersionThatWasRead(t *testing.T) {
	c := newCluster(t, withRange(testRange), served("osd-0", "10.200.1.32", testRange))
	service := c.service("osd-0")
	c.clients.Cached = fake.NewClientBuilder().WithObjects(withRange(testRange), service.DeepCopy()).Build()
	gets := 0
	c.clients.Live = counting{c.api, &gets}
	request := resolver.Request{
		Namespace: testNamespace, Name: named("osd-0").Name(), Latest: true, ExportVersion: service.ResourceVersion,
	}
	_, err := c.provider().Lookup(t.Context(), request)
	require.NoError(t, err)
	require.Zero(t, gets)

	service.Status.LoadBalancer.Ingress[0].IP = "10.200.1.33"
	require.NoError(t, c.api.Status().Update(t.Context(), service))
	request.ExportVersion = service.ResourceVersion
	_, err = c.provider().Lookup(t.Context(), request)
	require.Equal(t, reason.LoadBalancerUnsuitable, reason.OfSource(err).Code)
}

package iprange

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

const (
	testNamespace = "rook-ceph"
	testRange     = "10.200.1.0/24"
)

// named returns the daemon with a name such as mon-a.
func named(name string) rook.Daemon {
	return daemonOf(types.NamespacedName{Namespace: testNamespace, Name: rook.NamePrefix + name})
}

func namespace(name string, annotations map[string]string) *corev1.Namespace {
	return &corev1.Namespace{
		Name: name, Labels: map[string]string{v1alpha1.EnabledLabel: "true"}, Annotations: annotations,
	}
}

func withRange(text string) *corev1.Namespace {
	return namespace(testNamespace, map[string]string{v1alpha1.CIDRAnnotation: text})
}

// deployment returns the Deployment of a daemon that advertises the address.
func deployment(name, address string) *appsv1.Deployment {
	d := named(name)
	deployment := &appsv1.Deployment{
		Namespace: testNamespace, Name: d.Name(), Labels: map[string]string{
			rook.AppLabel: d.Type.App(), rook.DaemonTypeLabel: string(d.Type), rook.DaemonIDLabel: d.ID,
		},
	}
	deployment.Spec.Template.Spec.Containers = []corev1.Container{
		{Name: string(d.Type), Args: []string{rook.PublicAddrFlag + "=" + address}},
	}
	return deployment
}

// monService returns the Service that Rook creates for a mon.
func monService(id, clusterIP string) *corev1.Service {
	return &corev1.Service{
		Namespace: testNamespace, Name: named("mon-" + id).Name(),
		Labels: map[string]string{rook.AppLabel: rook.MonApp},
		Spec:   corev1.ServiceSpec{ClusterIP: clusterIP},
	}
}

// monList returns Rook's mon endpoints with entries such as a=10.200.1.1. highest is the number of the newest mon.
func monList(highest int, entries ...string) *corev1.ConfigMap {
	for i := range entries {
		entries[i] += ":6789"
	}
	return &corev1.ConfigMap{
		Namespace: testNamespace, Name: rook.MonEndpointsName,
		Data: map[string]string{
			rook.EndpointsDataKey: strings.Join(entries, ","), rook.EndpointsMaxMonIDKey: fmt.Sprint(highest),
		},
	}
}

// served returns a routed Service with its status, as the provider wrote it for a range.
func served(name, address, inRange string) *corev1.Service {
	service := services.NewBalancer(named(name), inventory.Cluster{}, services.Balancer{
		App: inventory.ExportApp, Address: netip.MustParseAddr(address), Class: v1alpha1.RoutedClass,
		Annotations: map[string]string{v1alpha1.CIDRAnnotation: inRange},
	})
	service.Status.LoadBalancer.Ingress = []corev1.LoadBalancerIngress{{IP: address}}
	return service
}

func withoutStatus(service *corev1.Service) *corev1.Service {
	service.Status = corev1.ServiceStatus{}
	return service
}

// otherProvider is a default provider that has exported the daemons with these names.
type otherProvider struct {
	resolver.Provider
	exported []string
}

func (o otherProvider) List(
	context.Context, resolver.Selection, resolver.Freshness,
) (map[types.NamespacedName]resolver.Export, error) {
	exports := map[types.NamespacedName]resolver.Export{}
	for _, name := range o.exported {
		exports[named(name).Key()] = resolver.Export{Exists: true, Managed: true}
	}
	return exports, nil
}

// cluster is a Selector on a fake API server.
type cluster struct {
	*Selector
	t      *testing.T
	api    client.Client
	other  otherProvider
	events string
	now    time.Time
}

func newCluster(t *testing.T, objects ...client.Object) *cluster {
	t.Helper()
	c := &cluster{t: t, now: time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)}
	c.api = fake.NewClientBuilder().WithObjects(objects...).WithStatusSubresource(&corev1.Service{}).Build()
	c.Selector = New(resolver.Clients{Cached: c.api, Live: c.api, Served: c.api, Writer: c.api}, Options{
		Allowed: []netip.Prefix{netip.MustParsePrefix("10.200.0.0/16"), netip.MustParsePrefix("fd00:200::/32")},
		Now:     func() time.Time { return c.now },
	})
	return c
}

func (c *cluster) provider() *Provider {
	c.t.Helper()
	choice, err := c.Choose(c.t.Context(), testNamespace, []resolver.Exports{c.other})
	require.NoError(c.t, err)
	require.NotNil(c.t, choice.Provider)
	return choice.Provider.(*Provider)
}

func (c *cluster) asked() settings.Namespace {
	c.t.Helper()
	found := &corev1.Namespace{}
	require.NoError(c.t, c.clients.Live.Get(c.t.Context(), client.ObjectKey{Name: testNamespace}, found))
	return settings.Read(found)
}

func (c *cluster) problem() *reason.Reason {
	c.t.Helper()
	problem, err := c.provider().Problem(c.t.Context())
	require.NoError(c.t, err)
	return problem
}

// allocate reconciles a daemon until nothing changes, and returns its global IP, or why it has none.
func (c *cluster) allocate(name string) string {
	c.t.Helper()
	d := named(name)
	// A Service that is in the way is deleted in one call, and created in the next.
	for range 2 {
		event, err := c.provider().allocate(c.t.Context(), d, inventory.Cluster{Settings: c.asked()})
		require.NoError(c.t, err)
		c.events += event.Detail
	}
	if c.service(name) == nil {
		obstacle, err := c.provider().Obstacle(c.t.Context(), d, c.asked())
		require.NoError(c.t, err)
		require.NotNil(c.t, obstacle)
		return string(obstacle.Code) + ": " + obstacle.Detail
	}
	answer, err := c.provider().Lookup(c.t.Context(), resolver.Request{Namespace: d.Namespace, Name: d.Name()})
	if refusal := reason.OfSource(err); refusal != nil {
		return string(refusal.Code) + ": " + refusal.Detail
	}
	return answer.IP.String()
}

// service returns the LoadBalancer Service of a daemon, or nil.
func (c *cluster) service(name string) *corev1.Service {
	c.t.Helper()
	service, err := c.reader(testNamespace, resolver.Cached).balancer(c.t.Context(), named(name))
	require.NoError(c.t, err)
	return service
}

// create stores an object with its status.
func (c *cluster) create(object client.Object) error {
	withStatus, _ := object.DeepCopyObject().(client.Object)
	if err := c.api.Create(c.t.Context(), object); err != nil {
		return err
	}
	withStatus.SetResourceVersion(object.GetResourceVersion())
	return client.IgnoreNotFound(c.api.Status().Update(c.t.Context(), withStatus))
}

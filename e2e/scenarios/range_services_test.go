package scenarios_test

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// servicePrefix begins the name of each Service of type LoadBalancer. The daemon follows, for example mon-a.
const servicePrefix = "rook-clusterset-"

// newNamespaceWithRange returns a cluster like newNamespace, whose namespace selects the range provider.
func (s *stage) newNamespaceWithRange(t *testing.T, cidr string, enabled bool) *cluster {
	t.Helper()
	s.enter(t, 1)
	return newClusterWithRange(t, s, cidr, enabled)
}

func newClusterWithRange(t *testing.T, s *stage, cidr string, enabled bool) *cluster {
	t.Helper()
	c := newCluster(t, s.World, s.nextNamespace(t), false)
	c.setRange(cidr)
	if enabled {
		c.label("enabled", "true")
	}
	return c
}

// setRange gives the namespace a range, in which the scenario then expects the global IPs.
func (c *cluster) setRange(cidr string) {
	c.t.Helper()
	c.annotate("cidr", cidr)
	c.cidr = netip.MustParsePrefix(cidr)
}

// loadBalancers returns the Services of type LoadBalancer by daemon.
func (c *cluster) loadBalancers() map[string]*corev1.Service {
	c.t.Helper()
	list, services := &corev1.ServiceList{}, map[string]*corev1.Service{}
	require.NoError(c.t, c.World.Plane.Client.List(c.t.Context(), list, client.InNamespace(c.Namespace),
		client.MatchingFields{"spec.type": string(corev1.ServiceTypeLoadBalancer)}))
	for i := range list.Items {
		services[strings.TrimPrefix(list.Items[i].Name, servicePrefix)] = &list.Items[i]
	}
	return services
}

// loadBalancer returns the Service of type LoadBalancer of a daemon, or nil.
func (c *cluster) loadBalancer(daemon string) *corev1.Service {
	c.t.Helper()
	service := &corev1.Service{}
	err := c.World.Plane.Client.Get(c.t.Context(),
		client.ObjectKey{Namespace: c.Namespace, Name: servicePrefix + daemon}, service)
	require.NoError(c.t, client.IgnoreNotFound(err))
	if err != nil {
		return nil
	}
	return service
}

// servedAddress returns the address that kube-proxy serves for the Service. It is not valid if there is none.
func servedAddress(service *corev1.Service) netip.Addr {
	if service == nil {
		return netip.Addr{}
	}
	for _, entry := range service.Status.LoadBalancer.Ingress {
		if entry.IP != "" && *entry.IPMode == corev1.LoadBalancerIPModeVIP {
			return netip.MustParseAddr(entry.IP)
		}
	}
	return netip.Addr{}
}

// served returns the address that a Service of type LoadBalancer serves for each daemon.
func (c *cluster) served() map[string]string {
	c.t.Helper()
	addresses := map[string]string{}
	for daemon, service := range c.loadBalancers() {
		if address := servedAddress(service); address.IsValid() {
			addresses[daemon] = address.String()
		}
	}
	return addresses
}

// daemons returns the Deployment of each daemon.
func (c *cluster) daemons() map[string]*appsv1.Deployment {
	c.t.Helper()
	list, daemons := &appsv1.DeploymentList{}, map[string]*appsv1.Deployment{}
	require.NoError(c.t, c.World.Plane.Client.List(c.t.Context(), list, client.InNamespace(c.Namespace),
		client.HasLabels{"ceph_daemon_type"}))
	for i := range list.Items {
		if d := &list.Items[i]; !strings.HasSuffix(d.Name, "-canary") {
			daemons[strings.TrimPrefix(d.Name, "rook-ceph-")] = d
		}
	}
	return daemons
}

// advertised returns the address in the Deployment of each daemon that has one.
func (c *cluster) advertised() map[string]string {
	c.t.Helper()
	addresses := map[string]string{}
	for daemon, d := range c.daemons() {
		if address, has := rook.Address(d); has {
			addresses[daemon] = address.String()
		}
	}
	return addresses
}

// waitForAddresses waits until exactly these daemons advertise these addresses, and Services serve them.
func (c *cluster) waitForAddresses(want map[string]string) {
	c.t.Helper()
	c.waitUntil(fmt.Sprint("the daemons advertise and the Services serve ", want), func() bool {
		return maps.Equal(want, c.advertised()) && maps.Equal(want, c.served())
	})
}

// templates returns the pod template of each daemon. A daemon restarts if it changes.
func (c *cluster) templates() map[string]corev1.PodTemplateSpec {
	c.t.Helper()
	templates := map[string]corev1.PodTemplateSpec{}
	for daemon, d := range c.daemons() {
		templates[daemon] = d.Spec.Template
	}
	return templates
}

// emptyStatus removes the address from the status of the Service of a daemon.
func (c *cluster) emptyStatus(daemon string) {
	c.t.Helper()
	service := c.loadBalancer(daemon)
	require.NoError(c.t, c.World.Plane.Client.Status().Patch(c.t.Context(), service,
		client.RawPatch(types.MergePatchType, []byte(`{"status":{"loadBalancer":{"ingress":null}}}`))))
	require.Empty(c.t, service.Status.LoadBalancer.Ingress)
}

// waitUntilReady waits until the condition Ready is true.
func (c *cluster) waitUntilReady() {
	c.t.Helper()
	c.waitUntil("the condition is true", func() bool { return c.ready() == "True Ok" })
}

// waitForProblem waits until the condition Ready is false with the reason, and its message has all texts.
func (c *cluster) waitForProblem(reason string, texts ...string) {
	c.t.Helper()
	c.waitUntil(fmt.Sprintf("the condition has the reason %s and the texts %q", reason, texts), func() bool {
		if c.ready() != "False "+reason {
			return false
		}
		conditions := kube.Conditions(get(c, "my-cluster", addressesObject("")))
		return containsAll(meta.FindStatusCondition(conditions, v1alpha1.ConditionReady).Message, texts)
	})
}

// waitForRejection waits until Rook's log has a rejected write whose message has all texts.
func (c *cluster) waitForRejection(texts ...string) {
	c.t.Helper()
	c.waitUntil(fmt.Sprintf("a write of Rook is rejected with %q", texts), func() bool {
		return slices.ContainsFunc(c.Operator.Journal().Of(rookstandin.Refused), func(e rookstandin.Entry) bool {
			return containsAll(e.Message, texts)
		})
	})
}

func containsAll(message string, texts []string) bool {
	return !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(message, text) })
}

// withOSDs makes Rook create the OSDs with these IDs.
func withOSDs(ids ...string) func(*rookstandin.Options) {
	return func(o *rookstandin.Options) {
		o.OSDs = nil
		for _, id := range ids {
			o.OSDs = append(o.OSDs, rookstandin.OSD{ID: id})
		}
	}
}

// command runs rook-clusterset for the namespace, and returns its output. The command must succeed.
func (c *cluster) command(args ...string) string {
	c.t.Helper()
	said, err := c.World.Run(c.t.Context(), append(args, "-n", c.Namespace)...)
	require.NoError(c.t, err)
	require.Zero(c.t, said.Code, "%s%s", said.Out, said.Err)
	return said.Out
}

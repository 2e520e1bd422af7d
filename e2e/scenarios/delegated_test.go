package scenarios_test

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/metallbstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

// metalLBClass is the loadBalancerClass of the simulated MetalLB.
const metalLBClass = "metallb.io/metallb"

// delegatedOptions install no CRDs of the MCS API.
func delegatedOptions() world.Options {
	return world.Options{Settings: install.Settings{Range: install.Range{
		CIDRs: []string{"10.200.0.0/16"}, Mode: "delegated", Class: metalLBClass, ExternalTrafficPolicy: "Local",
		Annotations: map[string]string{metallbstandin.RequestAnnotation: "{ip}"},
	}}}
}

func TestDelegatedMode(t *testing.T) {
	delegated.endWith(t)
	c := delegated.newNamespaceWithRange(t, "10.200.1.0/24", true)
	pool := metallbstandin.Pool{Range: c.cidr, AutoAssign: true}
	metalLB, err := metallbstandin.Start(t.Context(), c.World.Plane.Client,
		metallbstandin.Options{Class: metalLBClass})
	require.NoError(t, err)
	faults := []struct {
		name, osd string
		entry     corev1.LoadBalancerIngress
		reason    reason.Code
		text      string
	}{
		{
			"another address", "0",
			corev1.LoadBalancerIngress{IP: "10.200.1.200"},
			"load_balancer_unsuitable", "10.200.1.200",
		},
		{
			"a host name", "1",
			corev1.LoadBalancerIngress{Hostname: "osd.example.com"},
			"load_balancer_unsuitable", "osd.example.com",
		},
		{
			"ipMode Proxy", "2",
			corev1.LoadBalancerIngress{IP: "10.200.1.34", IPMode: new(corev1.LoadBalancerIPModeProxy)},
			"load_balancer_unsuitable", "Proxy",
		},
	}
	for _, f := range faults {
		metalLB.Override(c.Namespace, servicePrefix+"osd-"+f.osd, f.entry)
	}
	c.createRookDeployment()
	c.createCephCluster()
	c.startOperator()
	want := map[string]string{
		"mon-a": "10.200.1.1", "mon-b": "10.200.1.2", "mon-c": "10.200.1.3",
		"osd-0": "10.200.1.32", "osd-1": "10.200.1.33", "osd-2": "10.200.1.34",
	}

	c.step("a mon is not created before the load balancer has a pool", func(t *testing.T) {
		c.waitForRejection(`mon "a"`, servicePrefix+"mon-a", "10.200.1.1")
		require.Empty(t, c.Recorder.Mons())
		require.Empty(t, c.served(), "the leader writes no status")
		metalLB.SetPool(pool)
	})
	for _, f := range faults {
		c.step("an OSD is not created while its Service reports "+f.name, func(t *testing.T) {
			c.waitForRejection(`osd "`+f.osd+`"`, servicePrefix+"osd-"+f.osd, f.text)
			c.waitUntil("the reason is stored", func() bool {
				return c.addresses().Unhealthy["osd-"+f.osd] == f.reason
			})
			require.Empty(t, c.Recorder.Of("Deployment", "rook-ceph-osd-"+f.osd))
			metalLB.Override(c.Namespace, servicePrefix+"osd-"+f.osd)
		})
	}
	c.step("every daemon is created with the address that it requests", func(t *testing.T) {
		c.waitForRook()
		c.waitForGlobalIPs(3)
		c.waitForAddresses(want)
		require.Empty(t, c.Recorder.StaleClusterIPs())
		c.waitUntilReady()
	})
	c.step("the only node port is the health check of the traffic policy Local", func(t *testing.T) {
		for daemon, service := range c.loadBalancers() {
			require.Equal(t, corev1.ServiceExternalTrafficPolicyLocal, service.Spec.ExternalTrafficPolicy, daemon)
			require.NotZero(t, service.Spec.HealthCheckNodePort, daemon)
			for _, port := range service.Spec.Ports {
				require.Zero(t, port.NodePort, daemon)
			}
		}
	})
	c.step("a pool that shrinks and grows again changes no daemon", func(t *testing.T) {
		c.reconcile()
		templates, mons := c.templates(), c.endpoints()
		metalLB.SetPool(metallbstandin.Pool{Range: netip.MustParsePrefix("10.200.1.128/25"), AutoAssign: true})
		c.waitUntil("all daemons are reported", func() bool {
			unhealthy := c.addresses().Unhealthy
			return len(unhealthy) == len(want) && unhealthy["osd-0"] == "load_balancer_pending"
		})
		require.Empty(t, c.served())
		require.Equal(t, 1, c.status().Code)
		c.reconcile()
		require.Equal(t, templates, c.templates())

		metalLB.SetPool(pool)
		c.waitForAddresses(want)
		c.waitUntilReady()
		c.reconcile()
		require.Equal(t, templates, c.templates())
		require.Equal(t, mons, c.endpoints())
	})
	c.step("a new mon gets the address that an old one has freed", func(t *testing.T) {
		for _, id := range []string{"a", "b"} {
			c.replaceMon(id)
		}
		require.Equal(t, "10.200.1.1", c.endpoints()["e"].String())
	})
}

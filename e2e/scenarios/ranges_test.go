package scenarios_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// TestRanges changes the annotations of one namespace, first before its mons exist and then while they run.
func TestRanges(t *testing.T) {
	c := routed.newNamespaceWithRange(t, "172.20.0.0/24", true)
	neighbor := newClusterWithRange(t, routed, "10.200.3.0/24", true)
	neighbor.createCephCluster(func(spec map[string]any) { spec["mon"] = map[string]any{"count": int64(1)} })
	neighbor.startOperator(withOSDs("0"))
	neighbor.waitForRook()
	c.createCephCluster()

	for _, tc := range []struct {
		name, cidr, sources, reason string
		texts                       []string
	}{
		{"outside of the allowed ranges", "172.20.0.0/24", "", "RangeInvalid", []string{"the allowed ranges"}},
		{"that is too small", "10.200.4.0/27", "", "RangeInvalid", []string{"10.200.4.0/27", "64"}},
		{"in the Service network", "10.96.0.0/24", "", "RangeInvalid", []string{"Service network"}},
		{"in the pod network", "10.244.5.0/24", "", "RangeInvalid", []string{"10.244.0.0/16"}},
		{"with the address of a node", "192.168.0.0/24", "", "RangeInvalid", []string{"node-", "192.168.0."}},
		{"of another namespace", "10.200.3.128/25", "", "RangeInvalid", []string{neighbor.Namespace}},
		{
			"with source ranges that lack the nodes", "10.200.4.64/26", "10.244.0.0/16,198.51.100.0/24",
			"RangeInvalid",
			[]string{"192.168.0."},
		},
		{
			"with source ranges that lack the pods", "10.200.4.64/26", "192.168.0.0/24,198.51.100.0/24",
			"RangeInvalid",
			[]string{"10.244.0.0/16"},
		},
	} {
		c.step("a range "+tc.name+" is refused", func(*testing.T) {
			c.annotate("source-ranges", tc.sources)
			c.setRange(tc.cidr)
			c.requireRangeProblem(tc.reason, tc.texts...)
		})
	}
	c.startOperator(withOSDs("0", "32", "96"))
	c.step("no mon is created while the range is refused", func(t *testing.T) {
		c.waitForRejection(`mon "a"`, "10.244.0.0/16")
		require.Empty(t, c.Recorder.Mons())
		require.Empty(t, c.loadBalancers())
		require.Equal(t, map[string]string{"mon-a": "10.200.3.1", "osd-0": "10.200.3.32"}, neighbor.served())
	})
	want := map[string]string{
		"mon-a": "10.200.4.65", "mon-b": "10.200.4.66", "mon-c": "10.200.4.67", "osd-0": "10.200.4.96",
	}
	c.step("source ranges with the nodes and the pods are accepted", func(t *testing.T) {
		sources := []string{"10.244.0.0/16", "192.168.0.0/24", "198.51.100.0/24"}
		c.annotate("source-ranges", strings.Join(sources, ","))
		c.waitForAddresses(want)
		for daemon, service := range c.loadBalancers() {
			require.ElementsMatch(t, sources, service.Spec.LoadBalancerSourceRanges, daemon)
		}
	})
	c.step("an OSD is not created in a full range", func(t *testing.T) {
		c.waitForRejection(`osd "32"`, "10.200.4.64/26")
		require.Empty(t, c.Recorder.Of("Deployment", "rook-ceph-osd-32"))
	})
	c.step("the range grows downwards", func(*testing.T) {
		c.setRange("10.200.4.0/25")
		want["osd-32"] = "10.200.4.0"
		c.waitForAddresses(want)
		c.waitForRejection(`osd "96"`, "10.200.4.0/25")
	})
	c.step("the range grows upwards", func(*testing.T) {
		c.setRange("10.200.4.0/24")
		want["osd-96"] = "10.200.4.192"
		c.waitForAddresses(want)
		c.waitForRook()
		c.waitForGlobalIPs(3)
		c.waitUntil("the status has the range", func() bool { return c.addresses().CIDR == "10.200.4.0/24" })
	})
	c.reconcile()
	c.step("a change of the source ranges reaches the existing Services", func(*testing.T) {
		c.annotate("source-ranges", "10.244.0.0/16,192.168.0.0/24")
		c.waitUntil("no Service accepts the removed range", func() bool {
			for _, service := range c.loadBalancers() {
				if len(service.Spec.LoadBalancerSourceRanges) != 2 {
					return false
				}
			}
			return true
		})
	})
	c.step("source ranges that shut out a running pod are refused", func(t *testing.T) {
		pod := &corev1.Pod{Namespace: c.Namespace, Name: "outside"}
		pod.Spec.Containers = []corev1.Container{{Name: "client", Image: "client"}}
		require.NoError(t, c.World.Plane.Client.Create(t.Context(), pod))
		c.waitUntil("the pod runs", func() bool { return get(c, pod.Name, pod).Status.Phase == corev1.PodRunning })
		pod.Status.PodIP, pod.Status.PodIPs = "172.31.0.5", []corev1.PodIP{{IP: "172.31.0.5"}}
		require.NoError(t, c.World.Plane.Client.Status().Update(t.Context(), pod))
		c.annotate("source-ranges", "10.244.0.0/16,192.168.0.0/24,203.0.113.0/24")
		c.requireRangeProblem("RangeInvalid", "172.31.0.5")
		require.Len(t, c.loadBalancers()["mon-a"].Spec.LoadBalancerSourceRanges, 2)
		require.NoError(t, c.World.Plane.Client.Delete(t.Context(), pod))
		c.annotate("source-ranges", "10.244.0.0/16,192.168.0.0/24")
	})
	for _, tc := range []struct{ name, cidr string }{
		{"emptied", ""}, {"replaced", "10.200.5.0/24"}, {"shrunk", "10.200.4.64/26"},
	} {
		c.step("the daemons keep their addresses if the range is "+tc.name, func(t *testing.T) {
			before := c.templates()
			c.annotate("cidr", tc.cidr)
			c.requireRangeProblem("RangeInvalid", "10.200.4.0/24")
			c.patch(&corev1.Service{}, servicePrefix+"osd-96", map[string]any{
				"metadata": map[string]any{"annotations": map[string]any{v1alpha1.AddressAnnotation: "10.200.4.70"}},
				"spec":     map[string]any{"ports": []any{map[string]any{"name": "https", "port": 443}}},
			})
			c.waitUntil("the leader has repaired the Service", func() bool {
				return len(c.loadBalancer("osd-96").Spec.Ports) == 2 && c.hasWarning("ServiceUnexpected", "ports")
			})
			c.reconcile()
			c.waitForAddresses(want)
			require.Equal(t, before, c.templates())
			require.ErrorContains(t, c.World.Plane.Client.Create(t.Context(), c.copyOfOSD("40"),
				client.DryRunAll), "10.200.4.0/24", "a new daemon is rejected")
			require.ElementsMatch(t, slices.Collect(maps.Keys(want)), slices.Collect(maps.Keys(c.loadBalancers())))

			c.annotate("cidr", "10.200.4.0/24")
			c.waitUntil("the problem ends", func() bool { return c.ready() != "False RangeInvalid" })
		})
	}
}

// requireRangeProblem waits until the condition, an event, status and check report a problem.
func (c *cluster) requireRangeProblem(reason string, texts ...string) {
	c.t.Helper()
	c.waitForProblem(reason, texts...)
	// A new message with the same reason causes no event.
	c.waitUntil("an event reports it", func() bool { return c.hasWarning(reason) })
	said, found := c.status(), c.finding("range")
	require.Equal(c.t, 1, said.Code)
	require.Equal(c.t, outcome.Failure, found.Verdict)
	for _, text := range texts {
		require.Contains(c.t, said.Out+said.Err, text)
		require.Contains(c.t, found.Found, text)
	}
}

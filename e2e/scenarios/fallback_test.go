package scenarios_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

const causeAnnotation = "rook-clusterset.io/cause"

// fallbackOptions enable both providers. As in Globalnet, a released address is the next one that is allocated.
func fallbackOptions() world.Options {
	return world.Options{MCS: &mcsstandin.Options{Release: submarinerRelease()}, Settings: install.Settings{
		Range:    install.Range{CIDRs: []string{"10.200.0.0/16"}},
		Fallback: install.Fallback{CIDRs: []string{globalRange.String()}},
	}}
}

// TestFallback takes global IPs away from daemons.
func TestFallback(t *testing.T) {
	withFallback.endWith(t)
	c := withFallback.newNamespace(t, 1, true)
	other := newClusterWithRange(t, withFallback, "10.200.1.0/24", true)
	for _, c := range []*cluster{c, other} {
		c.createRookDeployment()
		c.createCephCluster()
		c.startOperator()
	}
	mcs := c.World.MCS

	c.step("one manager serves a namespace with each provider", func(t *testing.T) {
		for _, c := range []*cluster{c, other} {
			c.waitForRook()
			c.waitForGlobalIPs(3)
			c.waitUntilReady()
		}
		require.Len(t, c.exports(), 6)
		require.Empty(t, c.loadBalancers(), "an address that Globalnet serves needs no fallback Service")
		require.Empty(t, other.exports())
	})
	c.step("a range has no effect while daemons advertise addresses of MCS", func(t *testing.T) {
		c.annotate("cidr", "10.200.2.0/24")
		c.waitForProblem("RangeInvalid")
		c.reconcile()
		require.True(t, c.monsAtGlobalIPs(3) && c.osdsAtGlobalIPs(3))
		require.Empty(t, c.loadBalancers())
		c.annotate("cidr", "")
		c.waitUntilReady()
	})
	// The OSDs keep their addresses while the migration is suspended.
	c.label("migrate", "false")
	first := c.advertised()

	c.step("a mon stays reachable when its export is deleted", func(t *testing.T) {
		mcs.SetFault(c.Namespace, "rook-ceph-mon-b", mcsstandin.Fault{NoAllocation: true})
		export := c.exports()["rook-ceph-mon-b"]
		c.deleteOnPurpose(&export)
		c.waitForFallbacks(first, "mon-b")
		c.waitUntilGuarded("rook-clusterset-mon-b")
		c.servicesSelectTheirDaemons(t)
		c.requireFault("mon-b")
	})
	c.step("the fault ends when Globalnet serves the address again", func(t *testing.T) {
		mcs.SetFault(c.Namespace, "rook-ceph-mon-b", mcsstandin.Fault{})
		c.waitUntil("the Service has no cause", func() bool {
			return c.loadBalancer("mon-b").Annotations[causeAnnotation] == ""
		})
		c.waitUntilReady()
		c.waitForFallbacks(first, "mon-b")
	})
	c.step("an OSD stays reachable when its address changes", func(*testing.T) {
		mcs.Reallocate(c.Namespace, "rook-ceph-osd-0")
		c.waitForFallbacks(first, "mon-b", "osd-0")
		c.requireFault("osd-0")
	})
	c.step("its Service is removed when Globalnet gives the address to another OSD", func(t *testing.T) {
		mcs.Reallocate(c.Namespace, "rook-ceph-osd-1")
		c.waitUntil("OSD 1 has the address of OSD 0", func() bool {
			return c.globalIP("rook-ceph-osd-1").String() == first["osd-0"]
		})
		c.waitForFallbacks(first, "mon-b", "osd-1")
		c.waitUntil("an event reports it", func() bool { return c.hasWarning("FallbackRemoved", first["osd-0"]) })
		require.Equal(t, first, c.advertised())
	})
	c.step("a Service is removed when its OSD advertises another address", func(*testing.T) {
		c.label("migrate", "true")
		c.waitUntil("the OSDs have their new addresses", func() bool {
			c.reconcile()
			return c.osdsAtGlobalIPs(3)
		})
		c.label("migrate", "false")
		c.waitForFallbacks(first, "mon-b")
	})
	confirmed := c.advertised()
	c.step("an address that was never confirmed is not served", func(t *testing.T) {
		mcs.SetFault(c.Namespace, "rook-ceph-osd-9", mcsstandin.Fault{NoAllocation: true})
		forged := c.copyOfOSD("9")
		args := forged.Spec.Template.Spec.Containers[0].Args
		args[slices.Index(args, "--public-addr="+confirmed["osd-0"])] = "--public-addr=" + forgedIP
		require.NoError(t, c.editor().Create(t.Context(), forged))
		require.Equal(t, forgedIP, c.advertised()["osd-9"])
		c.requireFault("osd-9")
		// The next step shows this again, after the leader has created the Services of all other daemons.
		require.Nil(t, c.loadBalancer("osd-9"))
	})
	c.step("all daemons stay reachable when Submariner is removed", func(t *testing.T) {
		templates := c.templates()
		c.removeSubmariner()
		c.waitForFallbacks(confirmed, slices.Collect(maps.Keys(confirmed))...)
		c.waitUntil("the condition reports it", func() bool { return strings.HasPrefix(c.ready(), "False") })
		c.reconcile()
		require.Equal(t, templates, c.templates())
		require.Equal(t, confirmed, c.served())
		require.Zero(t, other.status().Code, "the other provider does not need Submariner")
	})
}

// waitForFallbacks waits until exactly these daemons have a fallback Service, each with its address.
func (c *cluster) waitForFallbacks(addresses map[string]string, daemons ...string) {
	c.t.Helper()
	want := map[string]string{}
	for _, daemon := range daemons {
		want[daemon] = addresses[daemon]
	}
	c.waitUntil("fallback Services serve "+strings.Join(daemons, ", "), func() bool {
		return maps.Equal(want, c.served())
	})
}

// requireFault waits until the stored status reports the daemon, and asserts that the command status fails.
func (c *cluster) requireFault(daemon string) {
	c.t.Helper()
	c.waitUntil(daemon+" is reported", func() bool {
		return c.addresses().Unhealthy[daemon] != "" && strings.HasPrefix(c.ready(), "False")
	})
	require.Equal(c.t, 1, c.status().Code)
}

// removeSubmariner deletes the CRDs of the MCS API and of Submariner. The stand-in deletes its Services with the
// exports.
func (c *cluster) removeSubmariner() {
	c.t.Helper()
	crds := &apiextensionsv1.CustomResourceDefinitionList{}
	require.NoError(c.t, c.World.Plane.Client.List(c.t.Context(), crds))
	for _, crd := range crds.Items {
		if crd.Spec.Group == "multicluster.x-k8s.io" || crd.Spec.Group == "submariner.io" {
			require.NoError(c.t, c.World.Plane.Client.Delete(c.t.Context(), &crd))
		}
	}
}

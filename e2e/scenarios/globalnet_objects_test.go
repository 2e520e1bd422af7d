package scenarios_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/plugin/check"
)

// TestBrokenObjectsOfGlobalnet damages the objects that serve the addresses of running daemons.
// TestRealSubmarinerBrokenObjects has the same steps.
func TestBrokenObjectsOfGlobalnet(t *testing.T) {
	if !*inNetworkNamespace {
		runInNetworkNamespace(t)
		return
	}
	w := startWithoutSubmariner(t)
	require.NoError(t, mcsstandin.Install(w.Plane.Config, mcsstandin.V1Alpha1))
	g := &simulatedGlobalnet{world: w}
	g.start(t)
	defer g.stop(t)
	breakAndRepairObjects(t, w, g)
}

func breakAndRepairObjects(t *testing.T, w *world.World, g globalnet) {
	c := newCluster(t, w, "rook-ceph", true)
	c.createRookDeployment()
	c.createCephCluster()
	c.startOperator()
	c.waitForRook()
	c.waitForGlobalIPs(3)
	c.waitUntilReady()
	advertised, templates := c.advertised(), c.templates()
	isRepaired := func(t *testing.T) {
		c.waitUntil("status reports no fault", func() bool { return c.status().Code == 0 })
		c.waitUntilReady()
		c.waitUntilEachDaemonAnswers()
		require.Equal(t, advertised, c.allocated())
		for daemon, address := range advertised {
			require.Equal(t, []string{address}, get(c, internalOf(daemon), &corev1.Service{}).Spec.ExternalIPs, daemon)
		}
		require.Equal(t, templates, c.templates(), "no daemon has restarted")
	}
	broken := map[string]reason.Code{
		"mon-a": reason.InternalServiceBroken, "mon-b": reason.InternalServiceDeleted,
		"osd-0": reason.InternalServiceBroken, "osd-1": reason.InternalServiceBroken,
		"osd-2": reason.InternalServiceBroken,
	}

	c.step("Globalnet doesn't repair its internal Services, and they are reported", func(t *testing.T) {
		u := newUser(c)
		patch := func(daemon, change string) {
			u.run("kubectl -n rook-ceph patch service " + internalOf(daemon) + " --type=merge -p '" + change + "'")
		}
		patch("mon-a", `{"metadata": {"finalizers": null}}`)
		c.deleteOnPurpose(&corev1.Service{Namespace: c.Namespace, Name: internalOf("mon-a")})
		c.deleteOnPurpose(&corev1.Service{Namespace: c.Namespace, Name: internalOf("mon-b")})
		patch("osd-0", `{"spec": {"externalIPs": ["242.0.9.9"]}}`)
		patch("osd-1", `{"spec": {"selector": {"app": "other"}}}`)
		patch("osd-2", `{"spec": {"ports": [{"name": "other", "port": 80}]}}`)
		c.waitUntilGlobalnetHasCaughtUp()
		c.waitForStates(broken)
		report, _ := c.check("-n", c.Namespace)
		health := report[slices.IndexFunc(report, func(r check.Result) bool { return r.Check == "health" })]
		require.Equal(t, outcome.Failure, health.Verdict)
		require.Contains(t, health.Found, internalOf("mon-a")+" is missing")
	})
	c.step("the printed command and the page repair them, and keep the addresses", func(t *testing.T) {
		u := newUser(c)
		for _, daemon := range []string{"mon-a", "osd-0", "osd-1", "osd-2"} {
			_, command, _, found := broken[daemon].Remedy(c.Namespace, "rook-ceph-"+daemon).Cut()
			require.True(t, found)
			u.run(command.Line(advice.Connection{}))
		}
		c.waitForStates(map[string]reason.Code{"mon-b": reason.InternalServiceDeleted})
		u.runPages("repair-internal")
		isRepaired(t)
	})
	c.step("Globalnet doesn't replace a deleted GlobalIngressIP, which is reported", func(*testing.T) {
		c.deleteOnPurpose(kube.Named(mcsstandin.GlobalIngressIPKind, c.Namespace, "rook-ceph-mon-c"))
		c.waitUntil("Globalnet has deleted its Service", func() bool {
			return len(c.internalServices()) == len(advertised)-1
		})
		c.waitForStates(map[string]reason.Code{"mon-c": reason.AllocationLost})
	})
	c.step("the page restores its address", func(t *testing.T) {
		u := newUser(c)
		require.NoError(t, w.Plane.Apply(t.Context(), []byte(submarinerWorkloads)))
		u.runPages("restore-stop")
		g.stop(t)
		u.runPages("restore-write")
		g.start(t)
		u.runPages("restore-check")
		isRepaired(t)
	})
}

func internalOf(daemon string) string { return mcsstandin.InternalServiceName("rook-ceph-" + daemon) }

// waitUntilGlobalnetHasCaughtUp exports a new Service, whose address shows that Globalnet has seen all earlier changes.
func (c *cluster) waitUntilGlobalnetHasCaughtUp() {
	c.t.Helper()
	const service = "web"
	newUser(c).run("kubectl -n default create service clusterip " + service + " --tcp=80")
	c.exportIn("default", service, nil)
	c.waitUntil(service+" has an address", func() bool { return c.ingressIP("default", service).IsValid() })
}

// waitForStates waits until the leader and the status command report faults for exactly these daemons.
func (c *cluster) waitForStates(want map[string]reason.Code) {
	c.t.Helper()
	var last map[string]reason.Code
	c.waitUntil("the leader has stored the states", func() bool {
		if stored := c.addresses().Unhealthy; !maps.Equal(stored, last) {
			c.t.Log(stored)
			last = stored
		}
		return maps.Equal(want, last)
	})
	status, shown := c.status(), map[string]reason.Code{}
	for _, d := range status.Daemons {
		if state := reason.Code(d.State); state != reason.OK {
			shown[d.Type+"-"+d.ID] = state
		}
	}
	require.Equal(c.t, want, shown)
	require.Equal(c.t, 1, status.Code)
}

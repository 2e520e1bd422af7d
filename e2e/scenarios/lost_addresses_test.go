package scenarios_test

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/semaphore"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/network/probe"
)

// globalnet is the real or the simulated controller.
type globalnet interface {
	start(t *testing.T)
	stop(t *testing.T)
}

// clustersetDNS is where the replicas ask for names of the clusterset. The network namespace has no other DNS server.
const clustersetDNS = "127.0.0.1:10053"

// TestLostAddresses takes the global IPs of a migrated cluster away. TestRealSubmarinerLostAddresses has the
// same steps.
func TestLostAddresses(t *testing.T) {
	if !*inNetworkNamespace {
		runInNetworkNamespace(t)
		return
	}
	w := startWithoutSubmariner(t)
	require.NoError(t, mcsstandin.Install(w.Plane.Config, mcsstandin.V1Alpha1))
	g := &simulatedGlobalnet{world: w}
	g.start(t)
	defer g.stop(t)
	loseAndRestoreAddresses(t, w, g)
}

// startWithoutSubmariner starts a World in the network namespace of this process.
func startWithoutSubmariner(t *testing.T) *world.World {
	require.NoError(t, process.MakeAllAddressesLocal())
	s := &stage{namespaces: 1, slots: semaphore.NewWeighted(1), options: func() world.Options {
		return world.Options{
			Network: true, WithoutCertManager: true,
			Args:     []string{"--migrate-spread=" + secretDelay.String(), "--dns-server=" + clustersetDNS},
			Settings: install.Settings{Namespaces: []string{"rook-ceph"}},
		}
	}}
	s.endWith(t)
	s.enter(t, 1)
	return s.World
}

type simulatedGlobalnet struct {
	world *world.World
	end   func()
}

func (g *simulatedGlobalnet) start(t *testing.T) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(t.Context()))
	standin, err := mcsstandin.Start(ctx, mcsstandin.Options{
		Config: g.world.Plane.Config, Release: mcsstandin.V024, DNSAddress: clustersetDNS,
	})
	g.end = cancel
	require.NoError(t, err)
	g.end = func() {
		cancel()
		standin.Wait()
	}
}

func (g *simulatedGlobalnet) stop(*testing.T) { g.end() }

func loseAndRestoreAddresses(t *testing.T, w *world.World, g globalnet) {
	c := newCluster(t, w, "rook-ceph", false)
	c.createRookDeployment()
	c.createCephCluster(func(spec map[string]any) {
		spec["healthCheck"] = map[string]any{"daemonHealth": map[string]any{"mon": map[string]any{"timeout": "10m"}}}
	})
	c.startOperator(func(o *rookstandin.Options) {
		o.Timing.QuorumTries = 300
		o.Timing.StatusInterval, o.Timing.PrepareJob = time.Second, 1500*time.Millisecond
	})
	var advertised map[string]string
	var templates map[string]corev1.PodTemplateSpec
	isRestored := func(t *testing.T) {
		c.waitUntil("all daemons are exported", func() bool { return len(c.exports()) == len(advertised) })
		c.waitUntil("each daemon has its address again", func() bool { return maps.Equal(advertised, c.allocated()) })
		c.waitUntilReady()
		c.waitUntilEachDaemonAnswers()
		c.reconcile()
		require.Equal(t, templates, c.templates(), "no daemon has restarted")
	}

	c.step("a cluster is migrated, and its names and addresses have different orders", func(t *testing.T) {
		c.waitForRook()
		c.export("rook-ceph-mon-c", map[string]string{"rook-clusterset.io/managed": "true"})
		c.label("enabled", "true")
		c.waitForGlobalIPs(3)
		c.waitUntilMovesEnd()
		c.waitForMigration(reason.MigrationDone)
		c.waitUntilReady()
		c.waitUntilEachDaemonAnswers()
		require.NotContains(t, c.events(), "ExportStuck")
		c.reconcile()
		advertised, templates = c.advertised(), c.templates()
		require.Greater(t, advertised["mon-c"], advertised["mon-a"])
		t.Log(advertised)
	})
	c.step("all exports are deleted, and each daemon gets its address back", func(t *testing.T) {
		c.deleteExports()
		isRestored(t)
		require.NotContains(t, c.events(), "ExportWithdrawn")
	})
	c.step("the same happens while Globalnet is stopped and its objects are gone", func(t *testing.T) {
		g.stop(t)
		c.deleteObjectsOfGlobalnet()
		c.waitUntil("the first daemon is exported", func() bool { return len(c.exports()) > 0 })
		require.Equal(t, []string{"rook-ceph-mon-c"}, slices.Collect(maps.Keys(c.exports())))
		c.waitUntilEachDaemonAnswers()
		g.start(t)
		isRestored(t)
	})
	c.step("another Service takes an address, and exporting stops", func(t *testing.T) {
		g.stop(t)
		c.deleteObjectsOfGlobalnet()
		newUser(c).run("kubectl -n default create service clusterip web --tcp=80")
		c.exportIn("default", "web", nil)
		g.start(t)
		c.waitUntil("an export is withdrawn", func() bool {
			return c.addresses().Unhealthy["mon-c"] == "export_withdrawn"
		})
		c.waitUntil("its address is released", func() bool { return len(c.exports())+len(c.allocated()) == 0 })
		c.waitUntilEachDaemonAnswers()
		require.Equal(t, advertised, c.served())
		status := c.status()
		require.Equal(t, 1, status.Code)
		require.Contains(t, status.Out, "docs/operate/recovery.md#restore-lost-global-ips")
		require.Empty(t, c.exports())
	})
	c.step("the repair of docs/operate/recovery.md restores all addresses", func(t *testing.T) {
		u := newUser(c)
		require.NoError(t, w.Plane.Apply(t.Context(), []byte(submarinerWorkloads)))
		const nodes = "kubectl -n submariner-operator get daemonset submariner-globalnet " +
			"-o jsonpath='{.spec.template.spec.nodeSelector}'"
		before := u.run(nodes)
		u.runPages("restore-stop")
		require.NotEqual(t, before, u.run(nodes))
		g.stop(t)
		u.runPages("restore-write")
		require.Equal(t, before, u.run(nodes))
		g.start(t)
		u.runPages("restore-check")
		isRestored(t)
		c.waitUntil("the other Service has a new address", func() bool {
			address := c.ingressIP("default", "web")
			return address.IsValid() && !slices.Contains(slices.Collect(maps.Values(advertised)), address.String())
		})
	})
	// Globalnet 0.19 then allocates all addresses again, in the order of the names. OSDs can get each other's.
	c.step("the mons keep their addresses if Globalnet starts without its Services", func(t *testing.T) {
		g.stop(t)
		c.deleteInternalServices()
		c.deleteExports()
		c.waitUntil("all daemons are exported", func() bool { return len(c.exports()) == len(advertised) })
		g.start(t)
		c.waitUntil("Globalnet has created its Services", func() bool {
			return len(c.internalServices()) == len(advertised)
		})
		c.waitForGlobalIPs(3)
		c.waitUntilReady()
		c.waitUntilEachDaemonAnswers()
		for _, mon := range []string{"mon-a", "mon-b", "mon-c"} {
			require.Equal(t, templates[mon], c.templates()[mon], "%s has not restarted", mon)
		}
	})
}

// submarinerWorkloads are what the repair scales and patches. No kubelet runs their pods.
const submarinerWorkloads = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: submariner-operator, namespace: submariner-operator}
spec:
  selector: {matchLabels: {name: submariner-operator}}
  template:
    metadata: {labels: {name: submariner-operator}}
    spec: {containers: [{name: main, image: none}]}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: submariner-globalnet, namespace: submariner-operator}
spec:
  selector: {matchLabels: {app: submariner-globalnet}}
  template:
    metadata: {labels: {app: submariner-globalnet}}
    spec:
      nodeSelector: {submariner.io/gateway: "true"}
      containers: [{name: main, image: none}]
`

// export creates a ServiceExport in the namespace of the cluster, and waits until it has an address.
func (c *cluster) export(name string, labels map[string]string) {
	c.t.Helper()
	c.exportIn(c.Namespace, name, labels)
	c.waitUntil(name+" has an address", func() bool { return c.ingressIP(c.Namespace, name).IsValid() })
}

func (c *cluster) exportIn(namespace, name string, labels map[string]string) {
	c.t.Helper()
	export := world.Object("multicluster.x-k8s.io/v1alpha1", "ServiceExport", namespace, name)
	export.SetLabels(labels)
	require.NoError(c.t, c.World.Plane.Client.Create(c.t.Context(), export))
}

func (c *cluster) deleteExports() {
	c.t.Helper()
	// The leader can create an export at any time, so both commands get the same names.
	newUser(c).run(fmt.Sprintf(`exports=$(kubectl -n %[1]s get serviceexports.multicluster.x-k8s.io -o name)
		[ -n "$exports" ] || exit 0
		kubectl -n %[1]s annotate --overwrite $exports rook-clusterset.io/allow-deletion=true
		kubectl -n %[1]s delete --wait=false $exports`, c.Namespace))
}

// deleteObjectsOfGlobalnet deletes what an uninstallation of Submariner does.
func (c *cluster) deleteObjectsOfGlobalnet() {
	c.t.Helper()
	c.deleteInternalServices()
	newUser(c).run(fmt.Sprintf(`kubectl -n %[1]s annotate globalingressips --all rook-clusterset.io/allow-deletion=true
		kubectl -n %[1]s delete globalingressips --all --wait=false`, c.Namespace))
	c.deleteExports()
}

func (c *cluster) internalServices() []corev1.Service {
	c.t.Helper()
	services := &corev1.ServiceList{}
	require.NoError(c.t, c.World.Plane.Client.List(c.t.Context(), services, client.InNamespace(c.Namespace),
		client.HasLabels{mcsstandin.ExportedServiceLabel}))
	return services.Items
}

func (c *cluster) deleteInternalServices() {
	c.t.Helper()
	for _, service := range c.internalServices() {
		c.patch(&corev1.Service{}, service.Name, map[string]any{"metadata": map[string]any{"finalizers": nil}})
		c.deleteOnPurpose(&service)
	}
}

// ingressIP returns the address in a GlobalIngressIP, or none.
func (c *cluster) ingressIP(namespace, name string) netip.Addr {
	c.t.Helper()
	object := kube.Named(mcsstandin.GlobalIngressIPKind, namespace, name)
	err := c.World.Plane.Client.Get(c.t.Context(), client.ObjectKeyFromObject(object), object)
	require.NoError(c.t, client.IgnoreNotFound(err))
	text, _, _ := unstructured.NestedString(object.Object, "status", "allocatedIP")
	address, _ := netip.ParseAddr(text)
	return address
}

// allocated returns the address that Globalnet has allocated for each daemon.
func (c *cluster) allocated() map[string]string {
	c.t.Helper()
	addresses := map[string]string{}
	for daemon := range c.daemons() {
		if address := c.ingressIP(c.Namespace, "rook-ceph-"+daemon); address.IsValid() {
			addresses[daemon] = address.String()
		}
	}
	return addresses
}

// waitUntilEachDaemonAnswers connects to each advertised address, until only the daemon that advertises it answers.
func (c *cluster) waitUntilEachDaemonAnswers() {
	c.t.Helper()
	// If two Services have an address, each connection picks one at random.
	const connections = 8
	var last string
	c.waitUntil("each daemon answers at its address", func() bool {
		for _, daemon := range slices.Sorted(maps.Keys(c.daemons())) {
			address, isGlobal := c.advertised()[daemon]
			port, isChecked := map[string]string{"mon": ":6789", "osd": ":6801"}[daemon[:3]]
			for i := 0; isGlobal && isChecked && i < connections; i++ {
				answer, err := probe.Advertised(c.t.Context(), netip.MustParseAddrPort(address+port), 10*time.Second)
				if answer.String() == address {
					continue
				}
				if problem := fmt.Sprintf("%s at %s: the answer is %s", daemon, address, answer); problem != last {
					c.t.Log(problem, err)
					last = problem
				}
				return false
			}
		}
		return true
	})
}

package scenarios_test

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/recorder"
)

// sixOSDs are on three hosts: 0 and 3, 1 and 4, 2 and 5.
var sixOSDs = []string{"0", "1", "2", "3", "4", "5"}

// newClusterWithOSDsToMigrate returns a suspended migration in which only the OSDs remain.
func newClusterWithOSDsToMigrate(t *testing.T, weight int64) *cluster {
	t.Helper()
	c := withNetwork.newNamespace(t, weight, true)
	c.createRookDeployment()
	c.createCephCluster()
	c.startOperator(withOSDs(sixOSDs...), func(o *rookstandin.Options) {
		o.Timing.QuorumTries = 300
		o.Timing.StatusInterval = time.Second
		o.Timing.UpdateTimeout = process.HangTimeout
	})
	c.waitUntilReady()
	c.reconcile()
	c.returnOSDsToPodIPs()
	return c
}

// returnOSDsToPodIPs suspends the migration, and takes all OSDs back by hand.
func (c *cluster) returnOSDsToPodIPs() {
	c.t.Helper()
	c.label("migrate", "false")
	c.askForPodIPs(sixOSDs...)
	c.waitForOSDs("", "")
	c.waitForMigration(reason.MigrationOff)
}

func (c *cluster) askForPodIPs(osds ...string) {
	c.t.Helper()
	for _, id := range osds {
		c.patch(&appsv1.Deployment{}, "rook-ceph-osd-"+id, map[string]any{
			"metadata": map[string]any{"annotations": map[string]any{v1alpha1.AskedAnnotation: "pod-ip"}},
		})
	}
}

// waitForOSDs waits until all daemons run, and exactly these OSDs are at their global IPs and are marked.
func (c *cluster) waitForOSDs(global, marked string) {
	c.t.Helper()
	c.waitUntil(fmt.Sprintf("the OSDs %q are at global IPs, and %q are marked", global, marked), func() bool {
		daemons, up := c.daemons(), c.Ceph.OSDMap()
		for _, id := range sixOSDs {
			d, isMarked := daemons["osd-"+id], strings.Contains(marked, id)
			hasAnnotation := d.Annotations[v1alpha1.AskedAnnotation] == "next-update"
			lacksLabel := d.Labels["app.kubernetes.io/created-by"] != "rook-ceph-operator"
			if c.isGlobal(up[id]) != strings.Contains(global, id) || hasAnnotation != isMarked ||
				lacksLabel != isMarked {
				return false
			}
		}
		return c.allDaemonsRun()
	})
}

// block makes the addresses of all OSDs lead nowhere, until the returned function is called.
func (c *cluster) block(addressOf func(id string) netip.Addr) (allow func()) {
	var addresses []netip.Addr
	for _, id := range sixOSDs {
		addresses = append(addresses, addressOf(id))
		c.World.Network.Cut(addressOf(id))
	}
	return func() {
		for _, address := range addresses {
			c.World.Network.Restore(address)
		}
	}
}

func (c *cluster) osdGlobalIP(id string) netip.Addr { return c.globalIP("rook-ceph-osd-" + id) }

func (c *cluster) osdPodIP(id string) netip.Addr {
	return netip.MustParseAddr(c.osdPods(id)[0].Status.PodIP)
}

func rookRestartsOSDs(t *testing.T) {
	c := newClusterWithOSDsToMigrate(t, 1)
	restarts := c.observeMoves()
	allowGlobalIPs, allowPodIPs := c.block(c.osdGlobalIP), c.block(c.osdPodIP)
	c.Ceph.NeedHostsOf("1", "2")
	c.step("with a NetworkPolicy, the commands name the ports", func(t *testing.T) {
		c.label("migrate", "true")
		c.waitForMigration(reason.AddressUnchecked)
		said, err := c.World.RunAsPod(t.Context(), "status", "-n", c.Namespace)
		require.NoError(t, err)
		for _, text := range []string{c.blockedPlan(), said.Out + said.Err} {
			require.Regexp(t, `6800\s+and\s+6801\s+of`, text)
		}
	})
	c.step("behind a firewall, no OSD restarts", func(*testing.T) {
		allowPodIPs()
		c.waitForMigration(reason.NewAddressUnreachable)
		c.waitForRookStatus()
		c.waitForOSDs("", "")
	})
	c.step("an OSD that restarts for another reason wouldn't get the dead address", func(t *testing.T) {
		osd := c.deployment("rook-ceph-osd-0")
		metav1.SetMetaDataAnnotation(&osd.Spec.Template.ObjectMeta, "example.com/owner", "storage")
		require.NoError(t, c.World.Plane.Client.Update(t.Context(), osd, client.DryRunAll))
		require.NotContains(t, strings.Join(osd.Spec.Template.Spec.Containers[0].Args, " "), "--public-addr")
	})
	c.step("the OSDs that are not ok to stop stay marked", func(*testing.T) {
		allowGlobalIPs()
		c.waitForOSDs("03", "1245")
		c.waitForRookStatus()
		c.waitForOSDs("03", "1245")
	})
	c.step("a pause in the middle of Rook's update removes the marks", func(*testing.T) {
		c.label("migrate", "false")
		c.waitForOSDs("03", "")
		c.Ceph.NeedHostsOf()
		c.reconcile()
		c.waitForOSDs("03", "")
		c.waitForMigration(reason.MigrationOff)
	})
	c.step("a firewall during Rook's update stops it, and status says how to bring its OSDs back", func(t *testing.T) {
		c.Ceph.NeedHostsOf("2")
		c.label("migrate", "true")
		c.waitForOSDs("0134", "25")
		allowGlobalIPs = c.block(c.osdGlobalIP)
		c.waitForOSDs("0134", "")
		c.waitUntil("status prints the command", func() bool {
			said, err := c.World.Run(t.Context(), "status", "-n", c.Namespace)
			require.NoError(t, err)
			const remedy = "annotate deployment -l 'app=rook-ceph-osd,ceph-osd-id in (1,4)'"
			return strings.Contains(said.Out+said.Err, remedy)
		})
		c.waitForOSDs("0134", "")
		c.askForPodIPs("1", "4")
		c.waitForOSDs("03", "")
		c.Ceph.NeedHostsOf()
		c.waitUntil("status reports the earlier OSDs", func() bool {
			unhealthy := c.addresses().Unhealthy
			return unhealthy["osd-0"] == reason.DaemonUnreachable && unhealthy["osd-3"] == reason.DaemonUnreachable
		})
		require.Contains(t, c.status().Out, "daemon_unreachable")
		require.Equal(t, map[string]int{"osd-0": 1, "osd-3": 1, "osd-1": 2, "osd-4": 2}, restarts.end())
	})
	c.step("with skipUpgradeChecks, the rest restarts one at a time", func(t *testing.T) {
		allowGlobalIPs()
		c.patchCephCluster(map[string]any{"skipUpgradeChecks": true})
		pods, err := recorder.Watch(t.Context(), c.World.Plane.Client, c.Namespace)
		require.NoError(t, err)
		c.forgetFailedMoves()
		c.waitForOSDs("012345", "")
		c.waitUntilReady()
		require.Empty(t, pods.Violations())
		asked := sets.New[time.Time]()
		for _, id := range []string{"1", "2", "4", "5"} {
			asked.Insert(c.addresses().Details["osd-"+id].Asked.At.UTC())
		}
		require.Len(t, asked, 4, "each OSD has a step of its own")
	})
}

func marksSurviveTheLeader(t *testing.T) {
	c := newClusterWithOSDsToMigrate(t, networkSlots)
	restarts := c.observeMoves()
	c.Ceph.NeedHostsOf("1", "2")
	c.label("migrate", "true")
	c.waitForOSDs("03", "1245")
	c.killReplicas()
	c.startReplicas()
	c.Ceph.NeedHostsOf()
	c.waitForOSDs("012345", "")
	c.waitForMigration(reason.MigrationDone)
	require.Equal(t, map[string]int{"osd-0": 1, "osd-1": 1, "osd-2": 1, "osd-3": 1, "osd-4": 1, "osd-5": 1},
		restarts.end())
}

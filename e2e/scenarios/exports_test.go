package scenarios_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

func TestExportsWithoutUsableAddress(t *testing.T) {
	c := shared.newNamespace(t, 1, true)
	notValid := mcsstandin.Fault{NeverValid: &mcsstandin.AwaitingExport}
	c.World.MCS.SetFault(c.Namespace, "rook-ceph-mon-a", notValid)
	c.World.MCS.SetFault(c.Namespace, "rook-ceph-osd-0", mcsstandin.Fault{DNSOnly: true})
	c.World.MCS.SetFault(c.Namespace, "rook-ceph-osd-1", notValid)
	c.World.MCS.SetFault(c.Namespace, "rook-ceph-osd-2", mcsstandin.Fault{PeerAddress: true})
	c.createCephCluster()
	c.startOperator()

	c.step("a mon is not created before its export is valid", func(t *testing.T) {
		c.waitUntil("Rook's write is refused", func() bool {
			return c.wasRefused("ConfigMap", `mon "a"`, "rook-ceph-mon-a")
		})
		require.Empty(t, c.Recorder.Mons())
		require.Empty(t, c.Recorder.Containing(c.globalIP("rook-ceph-mon-a"), 0), "no object has the address")
		c.World.MCS.SetFault(c.Namespace, "rook-ceph-mon-a", mcsstandin.Fault{})
	})
	c.step("an OSD is created with an address that only DNS has", func(t *testing.T) {
		c.waitUntil("the OSD is up", func() bool { return c.osdsAtGlobalIPs(1) })
		c.World.MCS.SetFault(c.Namespace, "rook-ceph-osd-0", mcsstandin.Fault{})
	})
	c.step("an OSD is not created before its export is valid", func(t *testing.T) {
		c.waitUntil("Rook's write is refused", func() bool {
			return c.wasRefused("Deployment", `osd "1"`, "rook-ceph-osd-1")
		})
		require.Empty(t, c.Recorder.Of("Deployment", "rook-ceph-osd-1"))
		c.World.MCS.SetFault(c.Namespace, "rook-ceph-osd-1", mcsstandin.Fault{})
	})
	c.step("an OSD is not created with an address of a peer", func(t *testing.T) {
		c.waitUntil("the reason is stored", func() bool {
			return c.addresses().Details["osd-2"].Refused == reason.OutsideGlobalCIDR
		})
		require.Empty(t, c.Recorder.Of("Deployment", "rook-ceph-osd-2"))
		c.World.MCS.SetFault(c.Namespace, "rook-ceph-osd-2", mcsstandin.Fault{})
		c.waitForGlobalIPs(3)
	})
	c.step("an OSD gets its changed address, and a mon keeps its old one", func(t *testing.T) {
		osd, mon := c.globalIP("rook-ceph-osd-0"), c.globalIP("rook-ceph-mon-c")
		c.World.MCS.Reallocate(c.Namespace, "rook-ceph-osd-0")
		c.World.MCS.Reallocate(c.Namespace, "rook-ceph-mon-c")
		c.waitUntil("the events report it", func() bool {
			return slices.Contains(c.events(), "AddressResolved") && slices.Contains(c.events(), "AddressDrifted")
		})
		// The events can be those of other daemons, so a reconcile can come before the leader knows the new address.
		c.waitUntil("the OSD has its new address", func() bool {
			c.reconcile()
			return c.globalIP("rook-ceph-osd-0") != osd && c.osdsAtGlobalIPs(3)
		})
		require.Equal(t, mon, c.endpoints()["c"])
		c.waitUntil("status reports the drift", func() bool { return c.status().Daemons[2].State == "address_drifted" })
	})
}

// wasRefused returns whether a write of Rook was refused because the export of the daemon is not valid.
func (c *cluster) wasRefused(kind, daemon, export string) bool {
	message := daemon + " is not ready for its global IP: ServiceExport " + c.Namespace + "/" + export +
		" is not Valid (AwaitingExport: awaiting aggregation on the broker); Rook will retry"
	return slices.ContainsFunc(c.Operator.Journal().Of(rookstandin.Refused), func(e rookstandin.Entry) bool {
		return e.Kind == kind && strings.Contains(e.Message, message)
	})
}

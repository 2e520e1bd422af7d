package advertise_test

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/patch"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/webhook/advertise"
)

// decide decides as admission does, which allows all other Deployments before it reads any facts.
func decide(in advertise.Input) admit.Decision {
	daemon, code := rook.IdentifyManaged(in.New)
	if code != "" {
		return admit.Decision{Action: admit.Allow, Code: code}
	}
	in.Daemon = daemon
	return advertise.Decide(in)
}

func TestDecideDeployment(t *testing.T) {
	cluster := &inventory.Cluster{Namespace: "rook-ceph", Name: "rook-ceph", UID: "uid-1"}
	ready, waiting := fixture.ReadyExport("242.0.0.10"), fixture.WaitingExport()
	osdReady := ready
	newMon, newOSD := monAt("10.96.0.1"), osdWith("--foreground")
	const notValid = `ServiceExport rook-ceph/rook-ceph-mon-a is not Valid (AwaitingExport: awaiting aggregation on ` +
		`the broker)`
	with := func(change func(c *inventory.Cluster)) *inventory.Cluster {
		c := *cluster
		change(&c)
		return &c
	}
	changedNetwork := with(func(c *inventory.Cluster) { c.AddressRanges, c.HasGlobalIPs = "cluster_network", true })

	for name, c := range map[string]struct {
		facts   advertise.Input
		action  admit.Action
		code    reason.Code
		address string
		message string
	}{
		// New daemons.
		"a new mon gets its global IP": {
			facts:  advertise.Input{New: newMon, Cluster: cluster, Export: ready},
			action: admit.Rewrite, code: reason.Rewritten, address: "242.0.0.10",
		},
		"a new OSD gets its global IP": {
			facts:  advertise.Input{New: newOSD, Cluster: cluster, Export: osdReady},
			action: admit.Rewrite, code: reason.Rewritten, address: "242.0.0.10",
		},
		"a new mon that Rook writes with its global IP is allowed": {
			facts:  advertise.Input{New: monAt("242.0.0.10"), Cluster: cluster, Export: ready},
			action: admit.Allow, code: reason.AlreadyRight,
		},
		"a recreated mon keeps its address, although its export has another one": {
			facts: advertise.Input{New: newMon, Cluster: cluster, Export: fixture.ExportWith(func(e *inventory.Export) {
				e.Advertised, e.Valid = netip.MustParseAddr("242.0.0.77"), metav1.ConditionFalse
			})},
			action: admit.Rewrite, code: reason.AddressKept, address: "242.0.0.77",
		},
		"a new mon whose export is not Valid is held": {
			facts:  advertise.Input{New: newMon, Cluster: cluster, Export: waiting},
			action: admit.Hold, code: reason.ExportNotValid,
			message: `mon "a" is not ready for its global IP: ` + notValid,
		},
		"a new mon whose export is not Valid is rejected after the hold": {
			facts:  advertise.Input{New: newMon, Cluster: cluster, Export: waiting, HoldEnded: reason.HoldEnded},
			action: admit.Refuse, code: reason.ExportNotValid,
			message: `mon "a" is not ready for its global IP: ` + notValid,
		},
		"a new mon whose export is not Valid is rejected in a dry run": {
			facts:  advertise.Input{New: newMon, Cluster: cluster, Export: waiting, HoldEnded: reason.HoldEnded},
			action: admit.Refuse, code: reason.ExportNotValid,
			message: `mon "a" is not ready for its global IP: ` + notValid,
		},
		"a new mon is rejected if too many requests are held": {
			facts:  advertise.Input{New: newMon, Cluster: cluster, Export: waiting, HoldEnded: reason.TooManyHeld},
			action: admit.Refuse, code: reason.TooManyHeld,
			message: `mon "a" is not ready for its global IP: ` + notValid +
				`; it was not held because too many requests are waiting`,
		},
		"a new mon is rejected by a replica that stops": {
			facts:  advertise.Input{New: newMon, Cluster: cluster, Export: waiting, HoldEnded: reason.ShuttingDown},
			action: admit.Refuse, code: reason.ShuttingDown,
			message: `mon "a" is not ready for its global IP: ` + notValid +
				`; it was not held because this manager pod is stopping`,
		},
		"a new OSD without an export is held": {
			facts:  advertise.Input{New: newOSD, Cluster: cluster},
			action: admit.Hold, code: reason.ExportMissing,
			message: `osd "0" is not ready for its global IP: it has no export yet (export ` +
				`rook-ceph/rook-ceph-osd-0)`,
		},
		"a new OSD without an export is rejected after the hold": {
			facts:  advertise.Input{New: newOSD, Cluster: cluster, HoldEnded: reason.HoldEnded},
			action: admit.Refuse, code: reason.ExportMissing,
			message: `osd "0" is not ready for its global IP: it has no export yet (export ` +
				`rook-ceph/rook-ceph-osd-0)`,
		},
		"a new mon whose address is in use is held": {
			facts:  advertise.Input{New: newMon, Cluster: cluster, Export: ready, InUseBy: "other/rook-ceph-mon-b"},
			action: admit.Hold, code: reason.UsedByAnother,
			message: `mon "a" is not ready for its global IP: it was given the global IP of another daemon, ` +
				`242.0.0.10, which belongs to other/rook-ceph-mon-b`,
		},
		"a new OSD whose address is in use is rejected after the hold": {
			facts: advertise.Input{
				New: newOSD, Cluster: cluster, Export: osdReady, InUseBy: "other/rook-ceph-mon-b",
				HoldEnded: reason.HoldEnded,
			},
			action: admit.Refuse, code: reason.UsedByAnother,
			message: `osd "0" is not ready for its global IP: it was given the global IP of another daemon, ` +
				`242.0.0.10, which belongs to other/rook-ceph-mon-b`,
		},
		"a mon that was stopped for maintenance restarts with its address": {
			facts: advertise.Input{
				New: monAt("10.96.0.1"), Cluster: cluster,
				Export: fixture.ExportWith(func(e *inventory.Export) { e.Advertised = e.GlobalIP }),
				Stored: fixture.Changed(monAt("242.0.0.10"), func(d *appsv1.Deployment) {
					d.Spec.Template.Spec.Containers[0].Command, d.Spec.Template.Spec.Containers[0].Args = []string{
						"sleep",
					}, []string{"infinity"}
				}),
			},
			action: admit.Rewrite, code: reason.AddressKept, address: "242.0.0.10",
		},
		"a new OSD with a wrong address is rejected, and the message has the cause": {
			facts: advertise.Input{
				New: newOSD, Cluster: cluster, HoldEnded: reason.HoldEnded,
				Export: fixture.ExportWith(func(e *inventory.Export) {
					e.GlobalIP, e.Refused, e.RefusedDetail = netip.Addr{}, reason.OutsideGlobalCIDR,
						"1.2.3.4 is not in 242.0.0.0/16"
				}),
			},
			action: admit.Refuse, code: reason.OutsideGlobalCIDR,
			message: `osd "0" is not ready for its global IP: it was given an address outside ` +
				`this cluster's known range of global IPs (1.2.3.4 is not in 242.0.0.0/16)`,
		},
		"a new mon waits until Rook's export is adopted": {
			facts: advertise.Input{
				New: newMon, Cluster: cluster,
				Export: fixture.ExportWith(func(e *inventory.Export) { e.Managed, e.OfRook = false, true }),
			},
			action: admit.Hold, code: reason.ExportOfRook,
			message: `mon "a" is not ready for its global IP: it ` + reason.ExportOfRook.Sentence() +
				" (ServiceExport rook-ceph/rook-ceph-mon-a)",
		},
		"a new mon whose export has another owner is rejected at once": {
			facts: advertise.Input{
				New: newMon, Cluster: cluster,
				Export: fixture.ExportWith(func(e *inventory.Export) { e.Managed = false }),
			},
			action: admit.Refuse, code: reason.ExportForeign,
			message: `mon "a" is not ready for its global IP: it has an export that rook-clusterset didn't ` +
				`create and won't change (ServiceExport rook-ceph/rook-ceph-mon-a)`,
		},
		"a new OSD of an unknown CephCluster is held": {
			facts:  advertise.Input{New: newOSD, Export: osdReady},
			action: admit.Hold, code: reason.ClusterUnknown,
			message: `osd "0" is not ready for its global IP: it belongs to an unknown CephCluster`,
		},
		"a new mon of an unknown CephCluster is rejected after the hold": {
			facts:  advertise.Input{New: newMon, Export: ready, HoldEnded: reason.HoldEnded},
			action: admit.Refuse, code: reason.ClusterUnknown,
			message: `mon "a" is not ready for its global IP: it belongs to an unknown CephCluster`,
		},
		"a new mon of a recreated CephCluster is held until the cache has it": {
			facts: advertise.Input{
				New: newMon, Export: ready, Cluster: with(func(c *inventory.Cluster) { c.UID = "uid-0" }),
			},
			action: admit.Hold, code: reason.ClusterUnknown,
			message: `mon "a" is not ready for its global IP: it belongs to an older or newer CephCluster with this ` +
				`name`,
		},
		"a new mon that Rook's list has at its global IP is rewritten": {
			facts: advertise.Input{
				New: newMon, Cluster: cluster, Export: ready, Listed: netip.MustParseAddr("242.0.0.10"),
			},
			action: admit.Rewrite, code: reason.Rewritten, address: "242.0.0.10",
		},
		"a new mon that Rook's list has at another address is rejected": {
			facts: advertise.Input{
				New: newMon, Cluster: cluster, Export: ready, Listed: netip.MustParseAddr("242.0.0.9"),
			},
			action: admit.Refuse, code: reason.EndpointWrong,
			message: `mon "a" cannot be given its global IP 242.0.0.10: it is listed with a different address in ` +
				`Rook's mon endpoints, 242.0.0.9`,
		},
		"a new mon that is not in Rook's list is rewritten, as in a failover before Rook 1.20.5": {
			facts:  advertise.Input{New: newMon, Cluster: cluster, Export: ready},
			action: admit.Rewrite, code: reason.Rewritten, address: "242.0.0.10",
		},
		"Rook's list does not matter for a new OSD": {
			facts: advertise.Input{
				New: newOSD, Cluster: cluster, Export: osdReady, Listed: netip.MustParseAddr("242.0.0.9"),
			},
			action: admit.Rewrite, code: reason.Rewritten, address: "242.0.0.10",
		},
		"a new mon that cannot bind its address is rejected": {
			facts: advertise.Input{New: fixture.Changed(monAt("10.96.0.1"), func(d *appsv1.Deployment) {
				own := &d.Spec.Template.Spec.Containers[0]
				own.Args = append(own.Args, "--ms-bind-ipv4=false")
			}), Cluster: cluster, Export: ready},
			action: admit.Refuse, code: reason.AddressFamilyMismatch,
			message: `mon "a" cannot be given its global IP 242.0.0.10: its Deployment can't use its global IP, ` +
				`because it listens on a different IP family`,
		},
		"a malformed new mon is rejected": {
			facts:  advertise.Input{New: renamed(monAt("10.96.0.1"), "other"), Cluster: cluster, Export: ready},
			action: admit.Refuse, code: reason.Malformed,
			message: `mon "a" cannot be given its global IP 242.0.0.10: its Deployment isn't in the format that ` +
				`Rook writes`,
		},
		"a new OSD that cannot bind its address is allowed": {
			facts:  advertise.Input{New: osdWith("--ms-bind-ipv4=false"), Cluster: cluster, Export: osdReady},
			action: admit.Allow, code: reason.AddressFamilyMismatch, message: "242.0.0.10",
		},
		"a malformed new OSD is allowed": {
			facts:  advertise.Input{New: osdWith("--public-addr"), Cluster: cluster, Export: osdReady},
			action: admit.Allow, code: reason.Malformed,
		},

		// Existing daemons.
		"a mon keeps its address, although its export has another one": {
			facts:  advertise.Input{New: newMon, Stored: monAt("242.0.0.77"), Cluster: cluster, Export: ready},
			action: admit.Rewrite, code: reason.AddressKept, address: "242.0.0.77",
		},
		"a mon keeps its address without an export": {
			facts:  advertise.Input{New: newMon, Stored: monAt("242.0.0.77"), Cluster: cluster},
			action: admit.Rewrite, code: reason.AddressKept, address: "242.0.0.77",
		},
		"a mon keeps its address while its CephCluster is unknown": {
			facts:  advertise.Input{New: newMon, Stored: monAt("242.0.0.77")},
			action: admit.Rewrite, code: reason.AddressKept, address: "242.0.0.77",
		},
		"a mon that Rook writes with its address is allowed": {
			facts: advertise.Input{
				New: monAt("242.0.0.77"), Stored: monAt("242.0.0.77"), Cluster: cluster, Export: ready,
			},
			action: admit.Allow, code: reason.AlreadyRight,
		},
		"a mon without a stored address is allowed": {
			facts:  advertise.Input{New: newMon, Stored: monAt(""), Cluster: cluster, Export: ready},
			action: admit.Allow, code: reason.Malformed,
		},
		"an OSD without a global IP gets it": {
			facts:  advertise.Input{New: newOSD, Stored: newOSD, Cluster: cluster, Export: osdReady},
			action: admit.Rewrite, code: reason.Rewritten, address: "242.0.0.10",
		},
		"an OSD that Rook writes without its address gets it again": {
			facts:  advertise.Input{New: newOSD, Stored: osdAt("242.0.0.10"), Cluster: cluster, Export: osdReady},
			action: admit.Rewrite, code: reason.Rewritten, address: "242.0.0.10",
		},
		"an OSD gets the new address of its export": {
			facts:  advertise.Input{New: newOSD, Stored: osdAt("242.0.0.77"), Cluster: cluster, Export: osdReady},
			action: admit.Rewrite, code: reason.Rewritten, address: "242.0.0.10",
		},
		"an OSD that cannot bind its new address keeps the old one": {
			facts: advertise.Input{
				New: osdWith("--ms-bind-ipv6=false"), Stored: osdAt("242.0.0.77"), Cluster: cluster,
				Export: fixture.ExportWith(func(e *inventory.Export) {
					e.GlobalIP = netip.MustParseAddr("fd42::10")
				}),
			},
			action: admit.Rewrite, code: reason.AddressKept, address: "242.0.0.77",
		},
		"an OSD without an address that cannot bind its global IP is allowed": {
			facts: advertise.Input{
				New: osdWith("--ms-bind-ipv6=false"), Stored: newOSD, Cluster: cluster,
				Export: fixture.ExportWith(func(e *inventory.Export) {
					e.GlobalIP = netip.MustParseAddr("fd42::10")
				}),
			},
			action: admit.Allow, code: reason.AddressFamilyMismatch, message: "fd42::10",
		},
		"an OSD keeps its address if the new one is in use": {
			facts: advertise.Input{
				New: newOSD, Stored: osdAt("242.0.0.77"), Cluster: cluster, Export: osdReady,
				InUseBy: "rook-ceph-mon-a in rook-ceph",
			},
			action: admit.Rewrite, code: reason.AddressKept, address: "242.0.0.77",
		},
		"an OSD without an address is allowed if its global IP is in use": {
			facts: advertise.Input{
				New: newOSD, Stored: newOSD, Cluster: cluster, Export: osdReady,
				InUseBy: "rook-ceph-mon-a in rook-ceph",
			},
			action: admit.Allow, code: reason.UsedByAnother,
			message: "it was given the global IP of another daemon, 242.0.0.10, which belongs to rook-ceph-mon-a in " +
				"rook-ceph",
		},
		"an OSD keeps its address while its export is not Valid": {
			facts:  advertise.Input{New: newOSD, Stored: osdAt("242.0.0.77"), Cluster: cluster, Export: waiting},
			action: admit.Rewrite, code: reason.AddressKept, address: "242.0.0.77",
		},
		"an OSD keeps its address if its export has another owner": {
			facts: advertise.Input{
				New: newOSD, Stored: osdAt("242.0.0.77"), Cluster: cluster,
				Export: fixture.ExportWith(func(e *inventory.Export) { e.Managed = false }),
			},
			action: admit.Rewrite, code: reason.AddressKept, address: "242.0.0.77",
		},
		"an OSD without an address is not held": {
			facts:  advertise.Input{New: newOSD, Stored: newOSD, Cluster: cluster, Export: waiting},
			action: admit.Allow, code: reason.AddressUnknown,
		},
		"an OSD without an address is not rejected": {
			facts:  advertise.Input{New: newOSD, Stored: newOSD, Cluster: cluster, HoldEnded: reason.ShuttingDown},
			action: admit.Allow, code: reason.AddressUnknown,
		},
		"a malformed update is allowed": {
			facts: advertise.Input{
				New: renamed(monAt("10.96.0.1"), "other"), Stored: monAt("242.0.0.77"), Cluster: cluster, Export: ready,
			},
			action: admit.Allow, code: reason.Malformed,
		},

		// Skipped Deployments.
		"a recreated mon with its ClusterIP": {
			facts: advertise.Input{
				New: newMon, Cluster: cluster,
				Export: fixture.ExportWith(func(e *inventory.Export) {
					e.Advertised = netip.MustParseAddr("10.96.0.1")
				}),
			},
			action: admit.Allow, code: reason.AlreadyRight,
		},
		"a canary": {
			facts: advertise.Input{New: fixture.Changed(monAt(""), func(d *appsv1.Deployment) {
				d.Name, d.Labels[rook.CanaryLabel] = "rook-ceph-mon-a-canary", "true"
			}), Cluster: cluster, Export: ready},
			action: admit.Allow, code: reason.Canary,
		},
		"a floating mon": {
			facts: advertise.Input{New: fixture.Changed(monAt("10.96.0.1"), func(d *appsv1.Deployment) {
				d.Labels[rook.AppLabel] = rook.FloatingMonApp
			}), Cluster: cluster},
			action: admit.Allow, code: reason.FloatingMon,
		},
		"a pod on the host network": {
			facts: advertise.Input{New: fixture.Changed(monAt("192.0.2.1"), func(d *appsv1.Deployment) {
				d.Spec.Template.Spec.HostNetwork = true
			}), Cluster: cluster},
			action: admit.Allow, code: reason.HostNetwork,
		},
		"a Deployment of another owner": {
			facts: advertise.Input{
				New:     fixture.Changed(osdAt("10.1.1.1"), func(d *appsv1.Deployment) { d.OwnerReferences = nil }),
				Cluster: cluster,
			},
			action: admit.Allow, code: reason.NotRookDaemon,
		},
		"a Deployment of another CephCluster": {
			facts: advertise.Input{
				New: newOSD, Cluster: with(func(c *inventory.Cluster) { c.Name = "other" }), Export: osdReady,
			},
			action: admit.Allow, code: reason.NotRookDaemon,
		},
		"a daemon in Rook's own multi-cluster mode": {
			facts: advertise.Input{
				New: newOSD, Cluster: with(func(c *inventory.Cluster) { c.NativeMultiCluster = true }),
			},
			action: admit.Allow, code: reason.NetworkUnsupported,
		},
		"a daemon of a cluster on the host network": {
			facts: advertise.Input{
				New: newMon, Stored: monAt("242.0.0.77"),
				Cluster: with(func(c *inventory.Cluster) { c.HostNetwork = "spec.network.provider" }),
			},
			action: admit.Allow, code: reason.NetworkUnsupported,
		},
		"a mon with a global IP, after the network changed": {
			facts:  advertise.Input{New: newMon, Stored: monAt("242.0.0.77"), Cluster: changedNetwork},
			action: admit.Rewrite, code: reason.AddressKept, address: "242.0.0.77",
		},
		"an OSD with a global IP, after the network changed": {
			facts:  advertise.Input{New: newOSD, Stored: osdAt("242.0.0.77"), Cluster: changedNetwork},
			action: admit.Rewrite, code: reason.AddressKept, address: "242.0.0.77",
		},
		"a new OSD, after the network changed": {
			facts:  advertise.Input{New: newOSD, Cluster: changedNetwork, Export: osdReady},
			action: admit.Allow, code: reason.NetworkUnsupported,
		},
		"an OSD without a global IP, after the network changed": {
			facts:  advertise.Input{New: newOSD, Stored: newOSD, Cluster: changedNetwork, Export: osdReady},
			action: admit.Allow, code: reason.NetworkUnsupported,
		},
		"a daemon with the label of an old Rook": {
			facts: advertise.Input{New: fixture.Changed(osdWith("-f"), func(d *appsv1.Deployment) {
				d.Labels[rook.RookVersionLabel] = "v1.10.4"
			}), Cluster: cluster},
			action: admit.Allow, code: reason.VersionTooOld,
		},
		"a daemon with the label of an old Ceph": {
			facts: advertise.Input{New: fixture.Changed(osdWith("-f"), func(d *appsv1.Deployment) {
				d.Labels[rook.CephVersionLabel] = "17.2.5-0"
			}), Cluster: cluster},
			action: admit.Allow, code: reason.VersionTooOld,
		},
	} {
		t.Run(name, func(t *testing.T) {
			if c.facts.Stored != nil {
				// TestOnlyAnIntendedRestartChangesAnAddress has the other updates.
				c.facts.New = asked(restarted(c.facts.New), "now")
			}
			before := c.facts.New.DeepCopy()
			d := decide(c.facts)
			require.Equal(t, before, c.facts.New)
			require.Equal(t, c.action, d.Action)
			require.Equal(t, c.code, d.Code)
			require.Equal(t, c.message, d.Message)
			require.True(t, d.Code.Known())
			require.Equal(t, c.address == "", len(d.Changes) == 0)
			if c.address == "" {
				return
			}
			patch.MustApply(before, d.Changes)
			address, _ := rook.Address(before)
			require.Equal(t, c.address, address.String())
		})
	}
}

// If an update waits or fails, Rook's reconcile stops.
func TestUpdatesAreNeverHeldOrRejected(t *testing.T) {
	clusters := []*inventory.Cluster{
		nil, {Name: "rook-ceph", UID: "uid-1"}, {Name: "rook-ceph", UID: "uid-0"}, {Name: "other"},
	}
	exports := []inventory.Export{
		{}, {Exists: true}, fixture.WaitingExport(), fixture.ReadyExport("242.0.0.10"), fixture.ReadyExport("fd42::10"),
	}
	deployments := []*appsv1.Deployment{
		monAt("10.96.0.1"), monAt(""), monAt("242.0.0.10"), renamed(monAt("10.96.0.1"), "other"),
		osdWith("-f"), osdWith("--public-addr"), osdWith("--ms-bind-ipv6=false"), osdAt("242.0.0.10"),
		{},
	}
	for _, holdEnded := range []reason.Code{
		"", reason.HoldEnded, reason.TooManyHeld, reason.ShuttingDown, reason.InternalFault,
	} {
		for _, cluster := range clusters {
			for _, e := range exports {
				for _, incoming := range deployments {
					for _, stored := range deployments {
						d := decide(advertise.Input{
							New: incoming, Stored: stored, Cluster: cluster, Export: e, HoldEnded: holdEnded,
						})
						require.Contains(t, []admit.Action{admit.Allow, admit.Rewrite}, d.Action)
						require.NotEmpty(t, d.Code)
					}
				}
			}
		}
	}
}

package monlist_test

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// endpointsMap returns the ConfigMap that Rook writes for a list of mons, including the CSI config.
func endpointsMap(data string, annotations ...string) *corev1.ConfigMap {
	var monitors []string
	listed, _ := monlist.Parse(data)
	slices.SortStableFunc(listed, func(a, b monlist.Endpoint) int { return strings.Compare(a.ID, b.ID) })
	for _, e := range listed {
		monitors = append(monitors, `"`+e.Addr.String()+`"`)
	}
	c := &corev1.ConfigMap{
		Namespace: "rook-ceph", Name: rook.MonEndpointsName,
		Finalizers: []string{"ceph.rook.io/disaster-protection"},
		Data: map[string]string{
			rook.EndpointsDataKey: data,
			rook.EndpointsCSIKey: `[{"clusterID":"rook-ceph","monitors":[` + strings.Join(monitors, ",") +
				`],"namespace":""}]`,
			rook.EndpointsMaxMonIDKey: "-1",
			rook.EndpointsMappingKey:  `{"node":{"a":{"Name":"node-a","Hostname":"node-a","Address":"192.168.0.1"}}}`,
		},
	}
	for i := 0; i < len(annotations); i += 2 {
		metav1.SetMetaDataAnnotation(&c.ObjectMeta, annotations[i], annotations[i+1])
	}
	return c
}

// highest sets the number of the newest mon that was deployed.
func highest(c *corev1.ConfigMap, number string) *corev1.ConfigMap {
	c.Data[rook.EndpointsMaxMonIDKey] = number
	return c
}

func newMonWith(actual, clusterIP string) inventory.Observed {
	return inventory.Observed{
		Export: fixture.ReadyExport(actual), ClusterIPs: []netip.Addr{netip.MustParseAddr(clusterIP)}, Port: 6789,
		ServiceOwner: fixture.TheCluster.UID,
	}
}

func TestDecideEndpoints(t *testing.T) {
	aCreated, aNew, aWaiting := fixture.CreatedMon("242.0.0.1", "10.96.0.1"), newMonWith("242.0.0.1", "10.96.0.1"),
		inventory.Observed{Export: fixture.WaitingExport()}
	bCreated, bNew, bWaiting := fixture.CreatedMon("242.0.0.2", "10.96.0.2"), newMonWith("242.0.0.2", "10.96.0.2"),
		inventory.Observed{Export: fixture.WaitingExport()}
	type mons = map[string]inventory.Observed
	const firstStored = `ConfigMap rook-ceph/rook-ceph-mon-endpoints has been stored with the global IP of the first ` +
		`mon; this write is refused once so that Rook reloads it (mon "a" at 242.0.0.1)`

	for name, c := range map[string]struct {
		write, stored   *corev1.ConfigMap
		mons            mons
		skip, holdEnded reason.Code
		action          admit.Action
		code            reason.Code
		message         string
		corrected       *corev1.ConfigMap
		wrong           string
		// first is the list that admission stores for the first mon.
		first string
	}{
		// First mon.
		"the first mon is stored with its global IP, and the write is rejected": {
			write: endpointsMap("a=10.96.0.1:6789"), stored: endpointsMap(""), mons: mons{"a": aNew},
			action: admit.StoreAndRefuse, code: reason.FirstMonStored, message: firstStored, first: "a=242.0.0.1:6789",
		},
		"the first mon without a stored list": {
			write: endpointsMap("a=10.96.0.1:3300"), mons: mons{"a": aNew},
			action: admit.StoreAndRefuse, code: reason.FirstMonStored, message: firstStored, first: "a=242.0.0.1:6789",
		},
		"the first mon after Rook has reloaded": {
			write: endpointsMap("a=242.0.0.1:6789"), stored: endpointsMap("a=242.0.0.1:6789"), mons: mons{"a": aNew},
			action: admit.Allow, code: reason.AlreadyRight,
		},
		"the first mon with its ClusterIP as global IP": {
			write: endpointsMap("a=10.96.0.1:6789"), stored: endpointsMap(""),
			mons:   mons{"a": newMonWith("10.96.0.1", "10.96.0.1")},
			action: admit.Allow, code: reason.AlreadyRight,
		},
		"several first mons": {
			write: endpointsMap("a=10.96.0.1:6789,b=10.96.0.2:6789"), stored: endpointsMap(""),
			mons:   mons{"a": aNew, "b": bNew},
			action: admit.StoreAndRefuse, code: reason.FirstMonStored, message: firstStored,
			first: "a=242.0.0.1:6789,b=242.0.0.2:6789",
		},
		"a new mon if Rook has wrong addresses of all others": {
			write: endpointsMap("b=10.96.0.2:6789,a=10.96.0.1:6789"), stored: endpointsMap("b=242.0.0.2:6789"),
			mons:   mons{"a": aNew, "b": bCreated},
			action: admit.StoreAndRefuse, code: reason.FirstMonStored, message: firstStored,
		},

		// Second mon and failover.
		"the second mon is corrected, and Rook's memory is stale": {
			write: endpointsMap("a=242.0.0.1:6789,b=10.96.0.2:6789"), stored: endpointsMap("a=242.0.0.1:6789"),
			mons:   mons{"a": aCreated, "b": bNew},
			action: admit.Rewrite, code: reason.EndpointsCorrected,
			corrected: endpointsMap("a=242.0.0.1:6789,b=242.0.0.2:6789"), wrong: "b=10.96.0.2:6789",
		},
		"the second mon before the first is deployed": {
			write: endpointsMap("a=242.0.0.1:6789,b=10.96.0.2:6789"), stored: endpointsMap("a=242.0.0.1:6789"),
			mons:   mons{"a": aNew, "b": bNew},
			action: admit.Rewrite, code: reason.EndpointsCorrected,
			corrected: endpointsMap("a=242.0.0.1:6789,b=242.0.0.2:6789"), wrong: "b=10.96.0.2:6789",
		},
		"a failover while Rook's memory is stale": {
			write:  endpointsMap("a=242.0.0.1:6789,b=10.96.0.2:6789,d=10.96.0.4:6789"),
			stored: endpointsMap("a=242.0.0.1:6789,b=242.0.0.2:6789"),
			mons:   mons{"a": aCreated, "b": bCreated, "d": newMonWith("242.0.0.4", "10.96.0.4")},
			action: admit.Rewrite, code: reason.EndpointsCorrected,
			corrected: endpointsMap("a=242.0.0.1:6789,b=242.0.0.2:6789,d=242.0.0.4:6789"),
			wrong:     "b=10.96.0.2:6789,d=10.96.0.4:6789",
		},
		"a new mon beside one at its ClusterIP": {
			write: endpointsMap("a=10.96.0.1:6789,b=10.96.0.2:6789"), stored: endpointsMap("a=10.96.0.1:6789"),
			mons:   mons{"a": fixture.OldMon("10.96.0.1"), "b": bNew},
			action: admit.Rewrite, code: reason.EndpointsCorrected,
			corrected: endpointsMap("a=10.96.0.1:6789,b=242.0.0.2:6789"), wrong: "b=10.96.0.2:6789",
		},
		"a new mon beside an external one": {
			write: fixture.Changed(endpointsMap("x=192.0.2.1:6789,b=10.96.0.2:6789"), func(c *corev1.ConfigMap) {
				c.Data[rook.EndpointsExternalMons] = "w,x"
			}),
			stored: endpointsMap(""), mons: mons{"b": bNew, "x": aNew},
			action: admit.Rewrite, code: reason.EndpointsCorrected,
			wrong: "b=10.96.0.2:6789", corrected: fixture.Changed(endpointsMap("x=192.0.2.1:6789,b=242.0.0.2:6789"),
				func(c *corev1.ConfigMap) { c.Data[rook.EndpointsExternalMons] = "w,x" }),
		},

		"a new mon beside one without a readable address": {
			write: endpointsMap("f=192.0.2.1:6789,b=10.96.0.2:6789"), stored: endpointsMap("f=192.0.2.1:6789"),
			mons:   mons{"b": bNew, "f": {Deployed: true}},
			action: admit.Rewrite, code: reason.EndpointsCorrected,
			corrected: endpointsMap("f=192.0.2.1:6789,b=242.0.0.2:6789"), wrong: "b=10.96.0.2:6789",
		},

		// Before a new mon is deployed, its Service is recreated with another address.
		"the only mon is stored with its new address, and the write is rejected": {
			write: endpointsMap("a=242.0.0.9:6789"), stored: endpointsMap("a=242.0.0.9:6789"), mons: mons{"a": aNew},
			action: admit.StoreAndRefuse, code: reason.FirstMonStored, message: firstStored, first: "a=242.0.0.1:6789",
		},
		"the only mon is held while its new address is unknown": {
			write: endpointsMap("a=242.0.0.9:6789"), stored: endpointsMap("a=242.0.0.9:6789"),
			mons:   mons{"a": {Export: fixture.WaitingExport(), ClusterIPs: aNew.ClusterIPs}},
			action: admit.Hold, code: reason.EndpointUnknown,
			message: `mon "a" is not ready for its global IP: ServiceExport rook-ceph/rook-ceph-mon-a is not Valid ` +
				`(AwaitingExport: awaiting aggregation on the broker)`,
		},
		"the only mon is allowed without a Service, because Rook creates it after this write": {
			write: endpointsMap("a=242.0.0.9:6789"), stored: endpointsMap("a=242.0.0.9:6789"),
			mons:   mons{"a": aWaiting},
			action: admit.Allow, code: reason.AlreadyRight,
		},
		"another mon is corrected": {
			write:  endpointsMap("b=242.0.0.2:6789,a=242.0.0.9:6789"),
			stored: endpointsMap("b=242.0.0.2:6789,a=242.0.0.9:6789"), mons: mons{"a": aNew, "b": bCreated},
			action: admit.Rewrite, code: reason.EndpointsCorrected,
			corrected: endpointsMap("b=242.0.0.2:6789,a=10.96.0.1:6789"), wrong: "a=242.0.0.9:6789",
		},

		// No address is in the list twice.

		"a new mon whose address has changed waits until Rook has written mon_host again": {
			write:  endpointsMap("a=242.0.0.2:6789,b=10.96.0.2:6789,c=242.0.0.3:6789"),
			stored: endpointsMap("a=242.0.0.2:6789,c=242.0.0.3:6789"),
			mons:   mons{"a": aNew, "b": bNew, "c": fixture.CreatedMon("242.0.0.3", "10.96.0.3")},
			action: admit.Rewrite, code: reason.EndpointsCorrected,
			wrong:     "a=242.0.0.2:6789,b=10.96.0.2:6789",
			corrected: endpointsMap("a=10.96.0.1:6789,b=242.0.0.2:6789,c=242.0.0.3:6789"),
		},
		"a new mon whose address has changed gets the new one with the next list": {
			write:  endpointsMap("a=10.96.0.1:6789,c=242.0.0.3:6789"),
			stored: endpointsMap("a=10.96.0.1:6789,c=242.0.0.3:6789"),
			mons:   mons{"a": aNew, "c": fixture.CreatedMon("242.0.0.3", "10.96.0.3")},
			action: admit.Rewrite, code: reason.EndpointsCorrected,
			wrong: "a=10.96.0.1:6789", corrected: endpointsMap("a=242.0.0.1:6789,c=242.0.0.3:6789"),
		},

		"a mon without an address in its Deployment is corrected to its stored address": {
			write: endpointsMap("a=10.96.0.1:6789"), stored: endpointsMap("a=242.0.0.1:6789"),
			mons:   mons{"a": {Export: aCreated.Export, Deployed: true, ClusterIPs: aCreated.ClusterIPs}},
			action: admit.Rewrite, code: reason.EndpointsCorrected,
			corrected: endpointsMap("a=242.0.0.1:6789"), wrong: "a=10.96.0.1:6789",
		},
		"a mon that was stopped before its address was recorded keeps its entry": {
			write: endpointsMap("a=10.96.0.1:6789"), stored: endpointsMap("a=242.0.0.1:6789"),
			mons:   mons{"a": {Deployed: true, ClusterIPs: aCreated.ClusterIPs}},
			action: admit.Rewrite, code: reason.EndpointsCorrected,
			corrected: endpointsMap("a=242.0.0.1:6789"), wrong: "a=10.96.0.1:6789",
		},
		"a mon without an export is corrected to its stored address": {
			write: endpointsMap("a=10.96.0.1:6789"),
			mons: mons{
				"a": {
					Export: inventory.Export{Record: aCreated.Export.Record}, Deployed: true,
					ClusterIPs: aCreated.ClusterIPs,
				},
			},
			action: admit.Rewrite, code: reason.EndpointsCorrected,
			corrected: endpointsMap("a=242.0.0.1:6789"), wrong: "a=10.96.0.1:6789",
		},

		// Mons that were deployed before.
		"a restored list is allowed": {
			write: highest(endpointsMap("k=10.99.1.10:6789,m=10.99.1.11:6789,o=242.0.0.12:6789"), "15"), mons: mons{},
			holdEnded: reason.HoldEnded,
			action:    admit.Allow, code: reason.AlreadyRight,
		},
		"a restored list is allowed if the exports are new": {
			write:  highest(endpointsMap("k=10.99.1.10:6789"), "15"),
			stored: highest(endpointsMap("z=10.99.1.9:6789"), "15"),
			mons:   mons{"k": {Export: inventory.Export{Exists: true, Managed: true}, ClusterIPs: aNew.ClusterIPs}},
			action: admit.Allow, code: reason.AlreadyRight,
		},
		"a new mon beside a restored one is corrected": {
			write:  highest(endpointsMap("k=10.99.1.10:6789,q=10.96.0.2:6789"), "15"),
			stored: highest(endpointsMap("k=10.99.1.10:6789"), "15"), mons: mons{"q": bNew},
			action: admit.Rewrite, code: reason.EndpointsCorrected,
			corrected: highest(endpointsMap("k=10.99.1.10:6789,q=242.0.0.2:6789"), "15"), wrong: "q=10.96.0.2:6789",
		},
		"a mon whose Deployment was deleted is corrected, and the write is allowed": {
			write:  highest(endpointsMap("a=10.96.0.1:6789"), "0"),
			stored: highest(endpointsMap("a=242.0.0.1:6789"), "0"),
			mons:   mons{"a": {Export: aCreated.Export, ClusterIPs: aCreated.ClusterIPs}},
			action: admit.Rewrite, code: reason.EndpointsCorrected,
			corrected: highest(endpointsMap("a=242.0.0.1:6789"), "0"), wrong: "a=10.96.0.1:6789",
		},
		"a new mon is corrected, although a mon with a later ID was created first": {
			write:  highest(endpointsMap("a=242.0.0.9:6789,b=242.0.0.2:6789"), "1"),
			stored: highest(endpointsMap("a=242.0.0.9:6789,b=242.0.0.2:6789"), "1"),
			mons:   mons{"a": aNew, "b": bCreated},
			action: admit.Rewrite, code: reason.EndpointsCorrected,
			corrected: highest(endpointsMap("a=10.96.0.1:6789,b=242.0.0.2:6789"), "1"), wrong: "a=242.0.0.9:6789",
		},
		"a mon with an unused ID is new": {
			write: highest(endpointsMap("q=10.99.1.10:6789"), "15"), mons: mons{}, holdEnded: reason.HoldEnded,
			action: admit.Refuse, code: reason.EndpointUnknown,
			message: `mon "q" is not ready for its global IP: it has no export yet (export ` +
				`rook-ceph/rook-ceph-mon-q)`,
		},

		// New mons without an address.
		"a new mon without an address is held": {
			write: endpointsMap("a=242.0.0.1:6789,b=10.96.0.2:6789"), stored: endpointsMap("a=242.0.0.1:6789"),
			mons:   mons{"a": aCreated, "b": bWaiting},
			action: admit.Hold, code: reason.EndpointUnknown,
			message: `mon "b" is not ready for its global IP: ServiceExport rook-ceph/rook-ceph-mon-b is not Valid ` +
				`(AwaitingExport: awaiting aggregation on the broker)`,
		},
		"a new mon without an address is rejected after the hold": {
			write: endpointsMap("a=242.0.0.1:6789,b=10.96.0.2:6789"), stored: endpointsMap("a=242.0.0.1:6789"),
			mons: mons{"a": aCreated, "b": bWaiting}, holdEnded: reason.HoldEnded,
			action: admit.Refuse, code: reason.EndpointUnknown,
			message: `mon "b" is not ready for its global IP: ServiceExport rook-ceph/rook-ceph-mon-b is not Valid ` +
				`(AwaitingExport: awaiting aggregation on the broker)`,
		},
		"a new mon without an export is rejected in a dry run": {
			write: endpointsMap("a=10.96.0.1:6789"), mons: mons{}, holdEnded: reason.HoldEnded,
			action: admit.Refuse, code: reason.EndpointUnknown,
			message: `mon "a" is not ready for its global IP: it has no export yet (export ` +
				`rook-ceph/rook-ceph-mon-a)`,
		},
		"a new mon whose address is in use is held": {
			write: endpointsMap("a=242.0.0.1:6789,b=10.96.0.2:6789"), stored: endpointsMap("a=242.0.0.1:6789"),
			mons: mons{
				"a": aCreated,
				"b": {Export: bNew.Export, ClusterIPs: bNew.ClusterIPs, InUseBy: "other/rook-ceph-osd-1"},
			},
			action: admit.Hold, code: reason.EndpointUnknown,
			message: `mon "b" is not ready for its global IP: it was given the global IP of another daemon, ` +
				`242.0.0.2, which belongs to other/rook-ceph-osd-1`,
		},
		"new mons are rejected if too many requests are held": {
			write: endpointsMap("b=10.96.0.2:6789,a=10.96.0.1:6789"), mons: mons{"a": aWaiting, "b": bWaiting},
			holdEnded: reason.TooManyHeld,
			action:    admit.Refuse, code: reason.TooManyHeld,
			message: `mon "b" is not ready for its global IP: ServiceExport rook-ceph/rook-ceph-mon-b is not Valid ` +
				`(AwaitingExport: awaiting aggregation on the broker); it was not held because too many requests are ` +
				`waiting`,
		},

		// All other writes are corrected, and never held or rejected.
		"no mons yet": {write: endpointsMap(""), mons: mons{}, action: admit.Allow, code: reason.AlreadyRight},
		"no data": {
			write: &corev1.ConfigMap{}, mons: mons{"a": aNew}, action: admit.Allow, code: reason.AlreadyRight,
		},
		"a correct list": {
			write: endpointsMap("a=242.0.0.1:6789,b=242.0.0.2:3300"), mons: mons{"a": aCreated, "b": bCreated},
			action: admit.Allow, code: reason.AlreadyRight,
		},
		"only mons at their ClusterIPs": {
			write: endpointsMap("a=10.96.0.1:6789"), mons: mons{"a": fixture.OldMon("10.96.0.1")}, action: admit.Allow,
			code: reason.AlreadyRight,
		},
		"a mon at its ClusterIP whose Deployment was deleted": {
			write: endpointsMap("a=10.96.0.1:6789"), mons: mons{"a": {Export: fixture.OldMon("10.96.0.1").Export}},
			holdEnded: reason.HoldEnded,
			action:    admit.Allow, code: reason.AlreadyRight,
		},
		"a deployed mon whose address cannot be read": {
			write: endpointsMap("a=10.96.0.1:6789"), mons: mons{"a": {Deployed: true}}, holdEnded: reason.HoldEnded,
			action: admit.Allow, code: reason.AlreadyRight,
		},
		"an external mon": {
			write: fixture.Changed(endpointsMap("x=192.0.2.1:6789"), func(c *corev1.ConfigMap) {
				c.Data[rook.EndpointsExternalMons] = "x"
			}), mons: mons{}, holdEnded: reason.HoldEnded,
			action: admit.Allow, code: reason.AlreadyRight,
		},
		"only entries of deployed mons are wrong": {
			write: endpointsMap("b=10.96.0.2:6789"), stored: endpointsMap("a=242.0.0.1:6789,b=242.0.0.2:6789"),
			mons:   mons{"b": bCreated},
			action: admit.Rewrite, code: reason.EndpointsCorrected,
			corrected: endpointsMap("b=242.0.0.2:6789"), wrong: "b=10.96.0.2:6789",
		},
		"a mon was removed": {
			write:  endpointsMap("b=242.0.0.2:6789"),
			stored: endpointsMap("a=242.0.0.1:6789,b=242.0.0.2:6789"), mons: mons{"a": aCreated, "b": bCreated},
			action: admit.Allow, code: reason.AlreadyRight,
		},
		"only another key changes, and a listed mon has no address": {
			write: fixture.Changed(endpointsMap("a=10.96.0.1:6789"), func(c *corev1.ConfigMap) {
				c.Data[rook.EndpointsOutOfQuorum] = "a"
			}),
			stored: endpointsMap("a=10.96.0.1:6789"), mons: mons{"a": aWaiting}, holdEnded: reason.HoldEnded,
			action: admit.Allow, code: reason.AlreadyRight,
		},
		"only another key changes, and the stored list is wrong": {
			write: fixture.Changed(endpointsMap("a=10.96.0.1:6789"), func(c *corev1.ConfigMap) {
				c.Data[rook.EndpointsMaxMonIDKey] = "0"
			}),
			stored: endpointsMap("a=10.96.0.1:6789"), mons: mons{"a": aCreated},
			action: admit.Rewrite, code: reason.EndpointsCorrected,
			wrong: "a=10.96.0.1:6789",
			corrected: fixture.Changed(endpointsMap("a=242.0.0.1:6789"), func(c *corev1.ConfigMap) {
				c.Data[rook.EndpointsMaxMonIDKey] = "0"
			}),
		},
		"only another key changes, and the list is correct": {
			write: fixture.Changed(endpointsMap("a=242.0.0.1:6789,b=242.0.0.2:6789"), func(c *corev1.ConfigMap) {
				c.Data[rook.EndpointsOutOfQuorum] = "b"
			}),
			stored: endpointsMap("a=242.0.0.1:6789,b=242.0.0.2:6789"), mons: mons{"a": aCreated, "b": bCreated},
			action: admit.Allow, code: reason.AlreadyRight,
		},
		"only the CSI config is wrong": {
			write: fixture.Changed(endpointsMap("a=242.0.0.1:6789"), func(c *corev1.ConfigMap) {
				c.Data[rook.EndpointsCSIKey] = endpointsMap("a=10.96.0.1:6789").Data[rook.EndpointsCSIKey]
			}),
			mons:   mons{"a": aCreated},
			action: admit.Rewrite, code: reason.EndpointsCorrected, corrected: endpointsMap("a=242.0.0.1:6789"),
		},
		"Rook has a ClusterIP in memory that another mon uses now": {
			write:  endpointsMap("a=242.0.0.1:6789,b=10.96.0.2:6789,c=10.96.0.3:6789"),
			stored: endpointsMap("a=242.0.0.1:6789"),
			mons: mons{
				"a": aCreated, "b": fixture.CreatedMon("242.0.0.2", "10.96.0.3"),
				"c": fixture.CreatedMon("242.0.0.3", "10.96.0.9"),
			},
			action: admit.Rewrite, code: reason.EndpointsCorrected,
			corrected: endpointsMap("a=242.0.0.1:6789,b=242.0.0.2:6789,c=242.0.0.3:6789"),
			wrong:     "b=10.96.0.2:6789,c=10.96.0.3:6789",
		},
		"Rook has the address of another mon in memory": {
			write: endpointsMap("a=242.0.0.1:6789,b=242.0.0.1:3300"), stored: endpointsMap("a=242.0.0.1:6789"),
			mons:   mons{"a": aCreated, "b": bCreated},
			action: admit.Rewrite, code: reason.EndpointsCorrected,
			wrong: "b=242.0.0.1:3300", corrected: endpointsMap("a=242.0.0.1:6789,b=242.0.0.2:3300"),
		},
		"the cluster is skipped": {
			write: endpointsMap("a=10.96.0.1:6789"), mons: mons{"a": aNew}, skip: reason.NetworkUnsupported,
			action: admit.Allow, code: reason.NetworkUnsupported,
		},
		"a new mon on the host network is allowed at the address of its node": {
			write: endpointsMap("a=192.168.0.1:6789"), mons: mons{},
			action: admit.Allow, code: reason.AlreadyRight,
		},
		"a new mon on the pod network needs a global IP beside one on the host network": {
			write: endpointsMap("a=192.168.0.1:6789,b=10.96.0.2:6789"), mons: mons{"b": bWaiting},
			holdEnded: reason.HoldEnded,
			action:    admit.Refuse, code: reason.EndpointUnknown,
			message: `mon "b" is not ready for its global IP: ServiceExport rook-ceph/rook-ceph-mon-b is not Valid ` +
				`(AwaitingExport: awaiting aggregation on the broker)`,
		},
		"a malformed list": {
			write: endpointsMap("garbage"), mons: mons{"a": aNew}, holdEnded: reason.HoldEnded,
			action: admit.Allow, code: reason.Malformed,
			message: `mon endpoint "garbage" is not of the form ID=IP:PORT`,
		},
		"two new mons, and Rook has the address of one in memory for the other": {
			write: endpointsMap("a=242.0.0.1:6789,b=242.0.0.3:6789,c=10.96.0.3:6789"),
			mons: mons{
				"a": aCreated, "b": newMonWith("242.0.0.2", "10.96.0.2"), "c": newMonWith("242.0.0.3", "10.96.0.3"),
			},
			action: admit.Rewrite, code: reason.EndpointsCorrected,
			wrong:     "b=242.0.0.3:6789,c=10.96.0.3:6789",
			corrected: endpointsMap("a=242.0.0.1:6789,b=242.0.0.2:6789,c=242.0.0.3:6789"),
		},
		"a list with malformed entries": {
			write: endpointsMap("garbage,b=10.96.0.2:6789,c"), mons: mons{"b": bCreated},
			action: admit.Rewrite, code: reason.Malformed,
			message: `mon endpoint "garbage" is not of the form ID=IP:PORT; mon endpoint "c" is not of the form ` +
				`ID=IP:PORT`,
			corrected: fixture.Changed(endpointsMap("garbage,b=10.96.0.2:6789,c"), func(c *corev1.ConfigMap) {
				c.Data[rook.EndpointsDataKey] = "garbage,b=242.0.0.2:6789,c"
			}), wrong: "b=10.96.0.2:6789",
		},
		"a mon with an ID that Rook never gives is allowed": {
			write: endpointsMap("a=242.0.0.1:6789,ext-mon-1=203.0.113.9:6789"), mons: mons{"a": aCreated},
			action: admit.Allow, code: reason.Malformed,
			message: `mon endpoint "ext-mon-1=203.0.113.9:6789" has an ID that Rook wouldn't give to a mon and ` +
				`that isn't listed in externalMons`,
		},
		"mons with capital letters or digits in their IDs are allowed": {
			write: endpointsMap("A=10.96.0.1:6789,b2=10.96.0.2:6789"), mons: mons{},
			action: admit.Allow, code: reason.Malformed,
			message: `mon endpoint "A=10.96.0.1:6789" has an ID that Rook wouldn't give to a mon and that ` +
				`isn't listed in externalMons; mon endpoint "b2=10.96.0.2:6789" has an ID that Rook wouldn't give ` +
				`to a mon and that isn't listed in externalMons`,
		},
		"an external mon can have any ID": {
			write: fixture.Changed(endpointsMap("ext-mon-1=203.0.113.9:6789"), func(c *corev1.ConfigMap) {
				c.Data[rook.EndpointsExternalMons] = "ext-mon-1"
			}), mons: mons{},
			action: admit.Allow, code: reason.AlreadyRight,
		},
		"a malformed CSI config": {
			write: fixture.Changed(endpointsMap("a=242.0.0.1:6789"), func(c *corev1.ConfigMap) {
				c.Data[rook.EndpointsCSIKey] = "["
			}), mons: mons{"a": aCreated},
			action: admit.Allow, code: reason.Malformed,
			message: "csi-cluster-config-json is not a JSON list of CephClusters",
		},
	} {
		t.Run(name, func(t *testing.T) {
			facts := monlist.Input{
				New: c.write, Stored: c.stored, Mons: c.mons, SkipReason: c.skip, HoldEnded: c.holdEnded,
			}
			before := c.write.DeepCopy()
			d := monlist.Decide(facts)
			require.Equal(t, before, c.write)
			require.Equal(t, c.action, d.Action)
			require.Equal(t, c.code, d.Code)
			require.Equal(t, c.message, d.Message)
			require.Equal(t, c.wrong, monlist.Format(d.Wrong))
			if c.corrected != nil && len(c.corrected.Annotations) == 0 {
				c.corrected.Annotations = nil
			}
			if d.Corrected != nil && len(d.Corrected.Annotations) == 0 {
				d.Corrected.Annotations = nil
			}
			require.Equal(t, c.corrected, d.Corrected)
			answered := d.Corrected
			if d.Action == admit.StoreAndRefuse {
				answered = monlist.WithFirstMon(c.stored, fixture.TheCluster, c.mons)
				require.Equal(t, c.first, dataOf(answered))
			}
			if answered == nil {
				return
			}
			// The corrected or stored list is allowed without another correction.
			next := monlist.Decide(
				monlist.Input{New: answered, Stored: c.stored, Mons: c.mons, HoldEnded: reason.HoldEnded})
			require.Equal(t, admit.Allow, next.Action)
			require.Nil(t, next.Corrected)
		})
	}
}

func TestMonEndpointsOfAnExternalClusterAreSkipped(t *testing.T) {
	imported := &corev1.ConfigMap{
		Data: map[string]string{"data": "d=192.168.10.5:6789", "mapping": "{}", "maxMonId": "2"},
	}
	written := endpointsMap("a=10.96.0.1:6789")
	written.OwnerReferences = []metav1.OwnerReference{inventory.ControlledBy(fixture.TheCluster)}
	skipped := fixture.TheCluster
	skipped.HostNetwork = "spec.network.provider"
	running := map[string]inventory.Observed{"a": {Deployed: true}}
	leftover := map[string]inventory.Observed{
		"a": {Export: inventory.Export{Record: inventory.Record{Advertised: netip.MustParseAddr("242.0.0.1")}}},
	}
	for name, tc := range map[string]struct {
		written *corev1.ConfigMap
		cluster *inventory.Cluster
		mons    map[string]inventory.Observed
		reason  reason.Code
	}{
		"an import before the CephCluster": {written: imported, reason: reason.ExternalCluster},
		"an import after another CephCluster was deleted": {
			written: imported, mons: leftover, reason: reason.ExternalCluster,
		},
		"an import after the CephCluster": {
			written: imported, cluster: &inventory.Cluster{External: true}, reason: reason.ExternalCluster,
		},
		"a restored CephCluster that the cache does not have yet": {
			written: endpointsMap("a=10.96.0.1:6789"), mons: running,
		},
		"a new CephCluster that the cache does not have yet": {written: written},
		"a CephCluster": {written: written, cluster: &fixture.TheCluster},
		"a CephCluster on the host network": {
			written: written, cluster: &skipped, mons: running, reason: reason.NetworkUnsupported,
		},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, tc.reason, monlist.SkipReason(tc.written, tc.cluster, tc.mons))
		})
	}
}

// The test simulates a new cluster and a failover. Rook's memory and the stored list can differ.
func TestNewClusterIsRejectedExactlyOnce(t *testing.T) {
	mons := map[string]inventory.Observed{}
	var stored *corev1.ConfigMap
	var after monlist.RookMemory
	refused := 0
	// write is a write of Rook, which reads the stored list again if it is rejected.
	write := func(memory string) string {
		d := monlist.Decide(
			monlist.Input{New: endpointsMap(memory), Stored: stored, Mons: mons, HoldEnded: reason.HoldEnded})
		switch d.Action {
		case admit.StoreAndRefuse:
			refused++
			stored = monlist.WithFirstMon(stored, fixture.TheCluster, mons)
			return stored.Data[rook.EndpointsDataKey]
		case admit.Rewrite:
			stored = d.Corrected
		case admit.Allow:
			stored = endpointsMap(memory)
		default:
			require.Fail(t, "refused", d.Message)
		}
		after, _ = after.After(monlist.OperatorWrite{FromMemory: true, Wrong: d.Wrong}, time.Now())
		return memory
	}
	deploy := func(id string) {
		m := mons[id]
		m.Deployed, m.Address, m.Export.Advertised = true, m.Export.GlobalIP, m.Export.GlobalIP
		mons[id] = m
	}
	data := func() string { return stored.Data[rook.EndpointsDataKey] }
	stale := func() string { return monlist.Format(after.Mons) }

	write("")
	mons["a"] = newMonWith("242.0.0.1", "10.96.0.1")
	memory := write("a=10.96.0.1:6789")
	require.Equal(t, "a=242.0.0.1:6789", memory, "Rook has reloaded")
	memory = write(memory)
	require.Equal(t, "a=242.0.0.1:6789", data())
	deploy("a")
	require.Empty(t, stale())

	mons["b"] = newMonWith("242.0.0.2", "10.96.0.2")
	memory = write(memory + ",b=10.96.0.2:6789")
	deploy("b")
	memory = write(memory)
	mons["c"] = newMonWith("242.0.0.3", "10.96.0.3")
	memory = write(memory + ",c=10.96.0.3:6789")
	deploy("c")
	require.Equal(t, "a=242.0.0.1:6789,b=242.0.0.2:6789,c=242.0.0.3:6789", data())
	require.Equal(t, "b=10.96.0.2:6789,c=10.96.0.3:6789", stale())

	// Only mon a is correct in Rook's memory, and is replaced now.
	mons["d"] = newMonWith("242.0.0.4", "10.96.0.4")
	memory = write(memory + ",d=10.96.0.4:6789")
	deploy("d")
	memory = write(strings.TrimPrefix(memory, "a=242.0.0.1:6789,"))
	delete(mons, "a")
	require.Equal(t, "b=242.0.0.2:6789,c=242.0.0.3:6789,d=242.0.0.4:6789", data())
	require.Equal(t, memory, stale())

	// Rook reads the stored list with its next reconcile.
	memory = write(data())
	require.Equal(t, memory, data())
	require.Empty(t, stale())
	require.Equal(t, 1, refused)
}

// If such a write fails, a reconcile or a failover of Rook stops.
func TestWritesWithoutANewMonAreNeverHeldOrRejected(t *testing.T) {
	facts := []inventory.Observed{
		{},
		{Deployed: true},
		{Export: fixture.WaitingExport()},
		{Export: fixture.ReadyExport("242.0.0.1")},
		fixture.CreatedMon("242.0.0.1", "10.96.0.1"), fixture.OldMon("10.96.0.1"),
	}
	for _, stored := range []string{"", "a=10.96.0.1:6789", "b=10.96.0.2:6789,a=10.96.0.1:6789,c=242.0.0.3:6789"} {
		for _, a := range facts {
			for _, b := range facts {
				mons := map[string]inventory.Observed{"a": a, "b": b}
				writes := []string{stored, ""}
				if head, _, several := strings.Cut(stored, ","); several {
					writes = append(writes, head)
				}
				for _, data := range writes {
					d := monlist.Decide(monlist.Input{
						New: endpointsMap(data), Stored: endpointsMap(stored), Mons: mons,
						HoldEnded: reason.HoldEnded,
					})
					require.Contains(t, []admit.Action{admit.Allow, admit.Rewrite}, d.Action,
						"%s after %s", data, stored)
				}
			}
		}
	}
}

func TestUnverifiedMonsAreReadFromTheAPIServer(t *testing.T) {
	ready := inventory.Export{
		Exists: true, Managed: true, Valid: metav1.ConditionTrue,
		GlobalIP: netip.MustParseAddr("242.1.255.1"),
	}
	for name, c := range map[string]struct {
		list     string
		maxMonID string
		external string
		mon      inventory.Observed
		byHand   bool
		unsure   []string
	}{
		"a used ID without a Deployment": {
			list: "a=10.96.0.1:6789", maxMonID: "0", unsure: []string{"a"},
		},
		"a mon with a Deployment": {
			list: "a=10.96.0.1:6789", maxMonID: "0", mon: inventory.Observed{Deployed: true},
		},
		"a new mon without an address, written by Rook": {list: "a=10.96.0.1:6789", maxMonID: "-1"},
		"a new mon without an address, written by another client": {
			list: "a=242.1.255.1:6789", maxMonID: "-1", byHand: true, unsure: []string{"a"},
		},
		"a new mon twice, written by another client": {
			list: "a=242.1.255.1:6789,a=242.1.255.2:6789", maxMonID: "-1", byHand: true, unsure: []string{"a"},
		},
		"a new mon with a global IP, written by another client": {
			list: "a=242.1.255.1:6789", maxMonID: "-1", byHand: true, mon: inventory.Observed{Export: ready},
		},
		"an external mon, written by another client": {
			list: "a=192.0.2.1:6789", maxMonID: "-1", external: "a", byHand: true,
		},
		"an ID that Rook never gives, written by another client": {
			list: "ext-1=192.0.2.1:6789", maxMonID: "-1", byHand: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			written := &corev1.ConfigMap{Data: map[string]string{
				rook.EndpointsDataKey: c.list, rook.EndpointsMaxMonIDKey: c.maxMonID,
				rook.EndpointsExternalMons: c.external,
			}}
			mons := map[string]inventory.Observed{"a": c.mon}
			facts := monlist.Input{New: written, Mons: mons, ByOtherClient: c.byHand}
			require.Equal(t, c.unsure, facts.Unverified())
		})
	}
}

package main

import (
	"context"
	"fmt"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// faultsInReconcile can also happen between two writes of Rook, and while a request is held.
var faultsInReconcile = []faultAction{
	{"load balancer Service deleted", 8, (*world).deleteLoadBalancer},
	{"load balancer status emptied", 4, (*world).emptyIngress},
	{"load balancer status wrong", 4, (*world).falsifyIngress},
	{"MetalLB down", 2, (*world).stopMetalLB},
	{"pool removed", 2, (*world).removePool},
	{"range removed", 3, (*world).removeRange},
	{"range changed", 4, (*world).changeRange},
	{"range grown", 2, (*world).growRange},
	{"range restored", 14, (*world).restoreRanges},
}

// rangeFaults replace the faults of Submariner in the runs with the range provider.
var rangeFaults = slices.Concat(faultsInReconcile, []faultAction{
	{"status lost", 3, (*world).loseStatus},
	{"Services and status lost", 3, (*world).loseServicesAndStatus},
	{"mon replaced", 8, (*world).replaceMon},
	{"OSD migrated", 3, (*world).migrateOSD},
})

func (w *world) deleteLoadBalancer(ctx context.Context) bool {
	return w.deleteByHand(ctx, w.randomObject(serviceKind, loadBalancerPrefix))
}

func (w *world) emptyIngress(ctx context.Context) bool { return w.overwriteIngress(ctx, nil) }

// falsifyIngress writes another address, a host name, or the mode Proxy.
func (w *world) falsifyIngress(ctx context.Context) bool {
	// Each fault has an address of its own.
	other := netip.AddrFrom4([4]byte{192, 0, 2, byte(1 + w.faults["load balancer status wrong"])})
	wrong := [][]corev1.LoadBalancerIngress{
		ingressOf(other),
		{{Hostname: "lb.example.com"}},
		{{IP: other.String(), IPMode: new(corev1.LoadBalancerIPModeProxy)}},
	}
	return w.overwriteIngress(ctx, wrong[w.rng.IntN(len(wrong))])
}

// overwriteIngress writes the status of a random Service. MetalLB corrects it only after a while.
func (w *world) overwriteIngress(ctx context.Context, ingress []corev1.LoadBalancerIngress) bool {
	service, found := w.randomObject(serviceKind, loadBalancerPrefix).(*corev1.Service)
	if !found {
		return false
	}
	w.logf("the status of %s becomes %s", describe(service), fmt.Sprint(&corev1.LoadBalancerStatus{Ingress: ingress}))
	w.setIngress(asActor(ctx, actorAdmin), service, ingress)
	w.metalLB.down = w.rng.IntN(8)
	return true
}

func (w *world) stopMetalLB(context.Context) bool {
	w.metalLB.down = 1 + w.rng.IntN(10)
	return w.provider == providerDelegated
}

func (w *world) removePool(context.Context) bool {
	w.metalLB.noPool = 1 + w.rng.IntN(15)
	return w.provider == providerDelegated
}

// loseStatus deletes the CephClusterAddresses of a cluster, or empties its status. The leader has a copy in memory, so
// it changes in half of the cases.
func (w *world) loseStatus(ctx context.Context) bool {
	stored, found := w.randomObject(addressesKind, clusterName).(*unstructured.Unstructured)
	if !found {
		return false
	}
	if w.rng.IntN(2) == 0 {
		w.deleteByHand(ctx, stored)
	} else {
		w.logf("an admin empties the status of %s", describe(stored))
		emptied := stored.DeepCopy()
		emptied.Object["status"] = map[string]any{}
		w.noError(w.api.Status().Update(asActor(ctx, actorAdmin), emptied))
	}
	if w.rng.IntN(2) == 0 {
		w.changeLeader(ctx)
	}
	return true
}

// loseServicesAndStatus leaves a namespace as a restore without the objects of rook-clusterset does.
func (w *world) loseServicesAndStatus(ctx context.Context) bool {
	c := w.randomCluster()
	var lost []client.Object
	for _, gk := range []schema.GroupKind{serviceKind, addressesKind} {
		for _, o := range w.store.all(gk, c.namespace) {
			if gk == addressesKind || isLoadBalancer(o) {
				lost = append(lost, o)
			}
		}
	}
	for _, o := range lost {
		w.deleteByHand(ctx, o)
	}
	w.changeLeader(ctx)
	return len(lost) > 0
}

// replaceMon lets a mon fail until Rook has tried to replace it. Other faults can happen meanwhile.
func (w *world) replaceMon(ctx context.Context) bool {
	c := w.randomCluster()
	mons := w.running.mons(c.namespace)
	if len(mons) < 3 || !c.monitoring || w.hasFailedMon(c) || w.replacing {
		return false
	}
	w.replacing = true
	defer func() { w.replacing = false }()
	w.failMon(c, mons[w.rng.IntN(len(mons))])
	for range checksPerFailover {
		if w.violation != "" || c.stopped || !w.hasFailedMon(c) {
			break
		}
		w.step(ctx)
		c.run(ctx)
	}
	return true
}

// checksPerFailover is enough for the health checks after which Rook replaces a mon, and a few reconciles.
const checksPerFailover = 7

// failsToDelete reports whether Rook's deletion of an object fails now. Rook does not try again, so the Service of a
// replaced mon stays.
func (w *world) failsToDelete(o client.Object) bool {
	if !w.provider.usesRange() || !w.faulty || kindOf(o) != serviceKind || w.rng.IntN(3) != 0 {
		return false
	}
	w.faults["Service of a replaced mon stays"]++
	w.logf("Rook fails to delete %s", describe(o))
	return true
}

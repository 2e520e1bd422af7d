package main

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// loadBalancerPrefix begins the name of each LoadBalancer Service of rook-clusterset, also of a fallback Service.
	loadBalancerPrefix = "rook-clusterset-"
	addressAnnotation  = "rook-clusterset.io/address"
	// The offsets in a range.
	lastMonOffset, firstOSDOffset = 10, 32
)

func isLoadBalancer(o client.Object) bool { return strings.HasPrefix(o.GetName(), loadBalancerPrefix) }

// daemonOf returns the name of the Deployment for which a LoadBalancer Service exists, and loadBalancerOf the reverse.
func daemonOf(service client.Object) types.NamespacedName {
	name := "rook-ceph-" + strings.TrimPrefix(service.GetName(), loadBalancerPrefix)
	return types.NamespacedName{Namespace: service.GetNamespace(), Name: name}
}

func loadBalancerOf(daemon types.NamespacedName) types.NamespacedName {
	daemon.Name = loadBalancerPrefix + strings.TrimPrefix(daemon.Name, "rook-ceph-")
	return daemon
}

func requestedBy(service client.Object) netip.Addr {
	address, _ := netip.ParseAddr(service.GetAnnotations()[addressAnnotation])
	return address
}

// observeLoadBalancer checks a write of a Service of the range provider.
func (w *world) observeLoadBalancer(ctx context.Context, before, after client.Object) {
	some := cmp.Or(after, before)
	daemon, address := daemonOf(some), requestedBy(some)
	switch {
	case after == nil:
		w.logf("%s with %s is deleted", describe(some), address)
		if isProduct(ctx) && w.running.at[daemon] == address {
			w.violate("%s runs at %s, but its Service was removed", daemon, address)
		}
		return
	case before == nil:
		w.logf("%s is created with %s", describe(some), address)
		w.checkAssigned(daemon, address)
	case requestedBy(before) != address:
		w.violate("the address of %s changes from %s to %s", describe(some), requestedBy(before), address)
	}
	for _, served := range servedBy(after.(*corev1.Service)) {
		w.running.addServed(daemon, served)
		for _, other := range w.services() {
			if other.UID != after.GetUID() && serves(other, served) {
				w.violate("%s and %s both serve %s", describe(after), describe(other), served)
			}
		}
	}
}

// checkAssigned checks the address of a new Service.
func (w *world) checkAssigned(daemon types.NamespacedName, address netip.Addr) {
	if others := w.othersAt(daemon, address); len(others) > 0 {
		w.violate("%s is given %s, which %s advertises", daemon, address, others[0])
	}
	if current := w.running.at[daemon]; isInRange(current) && current != address {
		w.violate("%s runs at %s, but is given %s", daemon, current, address)
	}
	for id, at := range w.listedMons(daemon.Namespace) {
		if at == address.String() && monPrefix+id != daemon.Name {
			w.violate("%s is given %s, at which Rook lists mon %s", daemon, address, id)
		}
	}
}

// checkTaken checks the address that a daemon begins to advertise with the range provider.
func (w *world) checkTaken(key types.NamespacedName, address netip.Addr) {
	if !isInRange(address) {
		for _, other := range w.running.keys(key.Namespace) {
			// While all mons are at ClusterIPs, a wrong range must not keep Rook from replacing one.
			if isInRange(w.running.at[other]) && strings.HasPrefix(other.Name, monPrefix) {
				w.violate("%s was created outside of the range, although %s is in it", key, other)
			}
		}
		return
	}
	if !w.running.served[key][address] {
		w.violate("%s is at %s, which its Service never served", key, address)
	}
	if others := w.othersAt(key, address); len(others) > 0 {
		w.violate("%s is at %s, which %s uses", key, address, others[0])
	}
	origin := originOf(key, address)
	if r, _ := rangeOf(address); origin != r.small.Addr() && origin != r.grown.Addr() {
		w.violate("%s is at %s, which does not follow from its ID", key, address)
	}
	for _, other := range w.running.keys(key.Namespace) {
		if at := w.running.at[other]; isInRange(at) && originOf(other, at) != origin {
			w.violate("%s is at %s and %s at %s, which do not count from the same address", key, address, other, at)
		}
	}
}

// originOf returns the first address of the range from which the address of a daemon counts. It returns none for a mon
// outside of the block of the mons.
func originOf(daemon types.NamespacedName, address netip.Addr) netip.Addr {
	number := binary.BigEndian.Uint32(address.AsSlice())
	offset := number % firstOSDOffset
	if id, err := strconv.ParseUint(strings.TrimPrefix(daemon.Name, osdPrefix), 10, 32); err == nil {
		offset = firstOSDOffset + uint32(id)
	} else if offset == 0 || offset > lastMonOffset {
		return netip.Addr{}
	}
	origin, _ := netip.AddrFromSlice(binary.BigEndian.AppendUint32(nil, number^offset))
	return origin
}

// checkNoRestart checks an update of a daemon in a range. Only an admin restarts it, or Rook with a template of its own
// that has changed.
func (w *world) checkNoRestart(ctx context.Context, before, after *appsv1.Deployment) {
	key := client.ObjectKeyFromObject(after)
	was, is := addressOf(before), addressOf(after)
	if !isInRange(was) || actorOf(ctx) == actorAdmin {
		return
	}
	if is != was {
		w.violate("%s restarts, because its address changes from %s to %s", key, was, is)
	}
	if isProduct(ctx) && after.Generation != before.Generation {
		w.violate("rook-clusterset restarts %s", key)
	}
}

// serviceProblems returns what is wrong with the LoadBalancer Services of a cluster at rest.
func (w *world) serviceProblems(c *simulatedCluster) []string {
	var problems []string
	for _, key := range w.running.keys(c.namespace) {
		address := w.running.at[key]
		service, exists := w.store.get(serviceKind, loadBalancerOf(key)).(*corev1.Service)
		switch {
		case !exists:
			problems = append(problems, key.String()+" has no LoadBalancer Service")
		case !serves(service, requestedBy(service)), isInRange(address) && !serves(service, address):
			problems = append(problems, fmt.Sprintf("%s is at %s, but its Service serves %s",
				key, address, servedBy(service)))
		case !slices.Equal(w.backendsOf(service), []string{key.Name}):
			problems = append(problems, fmt.Sprintf("%s selects %s", describe(service), w.backendsOf(service)))
		}
	}
	for _, o := range w.store.all(serviceKind, c.namespace) {
		_, running := w.running.at[daemonOf(o)]
		if isLoadBalancer(o) && !running && w.store.get(serviceKind, daemonOf(o)) == nil {
			problems = append(problems, describe(o)+" remains without its daemon")
		}
	}
	return problems
}

// backendsOf returns the names of the daemons whose pods a Service selects.
func (w *world) backendsOf(service *corev1.Service) []string {
	var names []string
	for _, o := range w.store.all(deploymentKind, service.Namespace) {
		pod := labels.Set(o.(*appsv1.Deployment).Spec.Template.Labels)
		if isDaemon(o) && labels.SelectorFromSet(service.Spec.Selector).Matches(pod) {
			names = append(names, o.GetName())
		}
	}
	return names
}

package main

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
	mcsprovider "github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

// runningDaemons has the address of each running daemon, by the name of its Deployment.
type runningDaemons struct {
	at map[types.NamespacedName]netip.Addr
	// clusterIPs has all ClusterIPs that the Service of a daemon ever had.
	clusterIPs map[types.NamespacedName]map[string]bool
	// served has all addresses that the LoadBalancer Service of a daemon ever served.
	served map[types.NamespacedName]map[netip.Addr]bool
	// confirmed has the last address that the leader stored for a daemon while the daemon advertised it.
	confirmed map[types.NamespacedName]netip.Addr
}

func newRunningDaemons() runningDaemons {
	return runningDaemons{
		at: map[types.NamespacedName]netip.Addr{}, clusterIPs: map[types.NamespacedName]map[string]bool{},
		served: map[types.NamespacedName]map[netip.Addr]bool{}, confirmed: map[types.NamespacedName]netip.Addr{},
	}
}

func (l runningDaemons) addServed(daemon types.NamespacedName, address netip.Addr) {
	if l.served[daemon] == nil {
		l.served[daemon] = map[netip.Addr]bool{}
	}
	l.served[daemon][address] = true
}

// keys returns the sorted names of the running daemons of a namespace.
func (l runningDaemons) keys(namespace string) []types.NamespacedName {
	return slices.DeleteFunc(slices.SortedFunc(maps.Keys(l.at), compareNames), func(key types.NamespacedName) bool {
		return key.Namespace != namespace
	})
}

const monPrefix, osdPrefix = "rook-ceph-mon-", "rook-ceph-osd-"

// mons returns the sorted IDs of the running mons of a namespace.
func (l runningDaemons) mons(namespace string) []string {
	var ids []string
	for key := range l.at {
		if id, ok := strings.CutPrefix(key.Name, monPrefix); ok && key.Namespace == namespace {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// isDaemon reports whether a Deployment or Service belongs to a mon or an OSD, and not to a canary.
func isDaemon(o client.Object) bool {
	_, canary := o.GetLabels()["mon_canary"]
	return !canary && (strings.HasPrefix(o.GetName(), monPrefix) || strings.HasPrefix(o.GetName(), osdPrefix))
}

func isMon(key types.NamespacedName) bool { return strings.HasPrefix(key.Name, monPrefix) }

// observeWrite checks a stored write against the invariants.
func (w *world) observeWrite(ctx context.Context, before, after client.Object) {
	if w.moves != nil {
		w.moves.observeWrite(ctx, before, after)
		return
	}
	some := cmp.Or(after, before)
	key := client.ObjectKeyFromObject(some)
	if isLoadBalancer(some) {
		w.loadBalancerWrites++
	}
	switch gk := kindOf(some); {
	case gk == deploymentKind && isDaemon(some):
		if before != nil && after != nil {
			w.checkNoRestart(ctx, before.(*appsv1.Deployment), after.(*appsv1.Deployment))
		}
		w.observeDaemon(key, after)
	case gk == serviceKind && isLoadBalancer(some) && w.provider.usesRange():
		w.observeLoadBalancer(ctx, before, after)
	case gk == serviceKind && isLoadBalancer(some):
		w.observeFallback(ctx, before, after)
	case gk == serviceKind && after != nil && isDaemon(some):
		if before != nil && isProduct(ctx) && w.mcs.isAllocating(key) {
			w.violate("the Service of %s is written while Globalnet allocates its address", key)
		}
		if w.running.clusterIPs[key] == nil {
			w.running.clusterIPs[key] = map[string]bool{}
		}
		w.running.clusterIPs[key][after.(*corev1.Service).Spec.ClusterIP] = true
	case gk == serviceKind && after == nil && isDaemon(some) && isProduct(ctx):
		w.checkNotRunning(key, "its Service was removed")
	case gk == mcsprovider.ServiceExport && isProduct(ctx) && after == nil:
		// The leader releases an address that a drifted daemon does not use, to get the lost one back for it.
		if allocated, has := w.mcs.allocated[key]; !has || allocated == w.running.at[key] {
			w.checkNotRunning(key, "its export was removed")
		}
	case gk == addressesKind && after != nil && isProduct(ctx):
		w.checkRecords(key.Namespace, after)
	}
	if after != nil {
		w.checkMonAddresses(after)
	}
}

func isProduct(ctx context.Context) bool {
	a := actorOf(ctx)
	// The product's objects have no owner, so the garbage collector must not delete them.
	return a == actorLeader || a == actorReplica || a == actorGarbage
}

func (w *world) checkNotRunning(key types.NamespacedName, how string) {
	if w.store.get(deploymentKind, key) != nil {
		w.violate("%s is running, but %s", key, how)
	}
}

// observeDaemon checks a changed Deployment of a daemon.
func (w *world) observeDaemon(key types.NamespacedName, after client.Object) {
	if after == nil {
		delete(w.running.at, key)
		delete(w.running.confirmed, key)
		return
	}
	address := addressOf(after.(*appsv1.Deployment))
	current, running := w.running.at[key]
	switch {
	case !running:
		w.checkCreated(key, address)
	case !address.IsValid():
		// It was suspended.
	case isMon(key) && address != current:
		w.violate("%s ran at %s and was moved to %s", key, current, address)
	case address != current:
		w.logf("%s moves from %s to %s", key, current, address)
		w.running.at[key] = address
		if w.provider.usesRange() {
			w.checkTaken(key, address)
		}
		w.checkAlone(key, address)
	}
}

// addressOf returns the address that a mon or OSD advertises, or none for a pod IP.
func addressOf(d *appsv1.Deployment) netip.Addr {
	containers := d.Spec.Template.Spec.Containers
	return cmp.Or(ceph.PublicAddr(containers, "mon"), ceph.PublicAddr(containers, "osd"))
}

func (w *world) checkCreated(key types.NamespacedName, address netip.Addr) {
	w.running.at[key] = address
	w.logf("%s was created at %s", key, address)
	if w.provider.usesRange() {
		w.checkTaken(key, address)
	} else {
		w.checkAllocated(key, address)
	}
	for _, gk := range []schema.GroupKind{configMapKind, secretKind, sliceKind, connectionKind} {
		for _, namespace := range []string{key.Namespace, operatorNamespace} {
			for _, o := range w.store.all(gk, namespace) {
				w.checkMonAddresses(o)
			}
		}
	}
}

// checkAllocated checks the address of a new daemon with the provider MCS.
func (w *world) checkAllocated(key types.NamespacedName, address netip.Addr) {
	if !netip.MustParsePrefix(globalCIDR).Contains(address) {
		w.violate("%s was created at %s, which is no global IP", key, address)
		return
	}
	if isMon(key) && !w.mcs.routed[key][address] {
		w.violate("%s was created at %s, which was never routed to it", key, address)
	}
	if isMon(key) && w.mcs.allocated[key] != address && !w.mcs.publishes(key, address) {
		w.violate("%s was created at %s, which Globalnet has withdrawn", key, address)
	}
	w.checkAlone(key, address)
}

// checkAlone reports another daemon at the address, unless both are OSDs and Globalnet has already allocated the
// address to this one.
func (w *world) checkAlone(key types.NamespacedName, address netip.Addr) {
	for _, other := range w.othersAt(key, address) {
		if isMon(key) || isMon(other) || w.mcs.allocated[other] == address {
			w.violate("%s is at %s, which %s uses", key, address, other)
		}
	}
}

func (w *world) othersAt(key types.NamespacedName, address netip.Addr) []types.NamespacedName {
	var others []types.NamespacedName
	for other, at := range w.running.at {
		if other != key && at == address {
			others = append(others, other)
		}
	}
	slices.SortFunc(others, compareNames)
	return others
}

// checkMonAddresses checks an object that contains addresses of mons.
func (w *world) checkMonAddresses(o client.Object) {
	switch o := o.(type) {
	case *corev1.ConfigMap:
		switch o.Name {
		case rookstandin.EndpointsConfigMap:
			w.checkEndpoints(o)
			w.checkNoClusterIP(o, o.Data["csi-cluster-config-json"])
		case shapes.CSIConfigMap:
			w.checkNoClusterIP(o, o.Data["csi-cluster-config-json"])
		}
	case *corev1.Secret:
		if o.Name == rookstandin.ConfigSecret {
			w.checkNoClusterIP(o, string(o.Data["mon_host"]))
		}
	case *discoveryv1.EndpointSlice:
		for _, e := range o.Endpoints {
			w.checkNoClusterIP(o, strings.Join(e.Addresses, ","))
		}
	case *unstructured.Unstructured:
		if kindOf(o) == connectionKind {
			monitors, _, _ := unstructured.NestedStringSlice(o.Object, "spec", "monitors")
			w.checkNoClusterIP(o, strings.Join(monitors, ","))
		}
	}
}

// listed yields the ID and address of each mon in the mon endpoints.
func listed(o *corev1.ConfigMap) iter.Seq2[string, string] {
	return func(yield func(id, address string) bool) {
		for entry := range strings.SplitSeq(o.Data["data"], ",") {
			id, endpoint, ok := strings.Cut(entry, "=")
			if ok && !yield(id, strings.TrimSuffix(strings.TrimSuffix(endpoint, ":6789"), ":3300")) {
				return
			}
		}
	}
}

// listedMons returns the addresses in the mon endpoints of a namespace, by ID.
func (w *world) listedMons(namespace string) map[string]string {
	list := w.store.get(configMapKind, types.NamespacedName{Namespace: namespace, Name: rookstandin.EndpointsConfigMap})
	if list == nil {
		return nil
	}
	return maps.Collect(listed(list.(*corev1.ConfigMap)))
}

// isListedAt reports whether Rook lists a mon at the address.
func (w *world) isListedAt(mon types.NamespacedName, address netip.Addr) bool {
	return w.listedMons(mon.Namespace)[strings.TrimPrefix(mon.Name, monPrefix)] == address.String()
}

func (w *world) checkEndpoints(o *corev1.ConfigMap) {
	for id, address := range listed(o) {
		key := types.NamespacedName{Namespace: o.Namespace, Name: monPrefix + id}
		if current, running := w.running.at[key]; running && current.String() != address {
			w.violate("%s runs at %s, but %s has %s", key, current, describe(o), address)
		}
	}
}

// clusterIPPattern matches addresses of clusterIPRange.
var clusterIPPattern = regexp.MustCompile(`\b10\.96\.[\d.]+`)

// checkNoClusterIP checks that a text without mon IDs does not contain the ClusterIP of a mon that uses another
// address.
func (w *world) checkNoClusterIP(o client.Object, text string) {
	for _, address := range clusterIPPattern.FindAllString(text, -1) {
		for key, had := range w.running.clusterIPs {
			if current, running := w.running.at[key]; running && isMon(key) && had[address] &&
				current.String() != address {
				w.violate("%s runs at %s, but %s has %s", key, current, describe(o), address)
			}
		}
	}
}

// check compares the addresses that the mons advertise with their Deployments.
func (w *world) check() {
	for _, c := range w.clusters {
		for _, id := range w.running.mons(c.namespace) {
			current := w.running.at[types.NamespacedName{Namespace: c.namespace, Name: monPrefix + id}]
			if address, ranked := c.ceph.Advertised(id); c.ceph.Has(id) && (!ranked || address != current) {
				w.violate("mon %s of %s advertises %s, but its Deployment has %s", id, c.namespace, address, current)
			}
		}
	}
}

package main

import (
	"context"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mcsprovider "github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

// faultAction is a fault of a component, or an action of an admin.
type faultAction struct {
	name   string
	weight int
	// do returns false if the fault is not possible now.
	do func(w *world, ctx context.Context) bool
}

// faultActions has the faults of the network and of processes first, then the actions of admins.
var faultActions = []faultAction{
	{"webhook down", 3, func(w *world, _ context.Context) bool { w.webhookDown = 1 + w.rng.IntN(4); return true }},
	{"writes fail", 3, func(w *world, _ context.Context) bool { w.writesDown = 1 + w.rng.IntN(6); return true }},
	{"API server down", 3, func(w *world, _ context.Context) bool { w.apiServerDown = 1 + w.rng.IntN(6); return true }},
	{"leader changed", 4, (*world).changeLeader},
	{"watch broken", 3, (*world).breakWatch},
	{"replica restarted", 2, (*world).restartReplica},
	{"operator restarted", 4, (*world).restartOperator},
	{"address replaced", 4, (*world).replaceAddress},
	{"two addresses swapped", 1, (*world).swapAddresses},
	{"second address", 2, (*world).allocateTwice},
	{"Lighthouse stale", 3, (*world).keepOldImport},
	{"Lighthouse restarted", 3, (*world).restartLighthouse},
	{"Globalnet restarted", 2, (*world).restartGlobalnet},
	{"mon killed", 5, (*world).killMon},
	{"mon revived", 3, (*world).reviveMon},
	{"export deleted", 6, (*world).deleteExport},
	{"Service deleted", 6, (*world).deleteService},
	{"OSD deleted", 2, (*world).deleteOSD},
	{"mon suspended", 2, (*world).suspendMon},
	{"endpoints edited", 4, (*world).editEndpoints},
	{"CephCluster restored", 2, (*world).restoreCluster},
	{"an hour passes", 1, (*world).skipAnHour},
}

// submarinerFaults are the faults in faultActions that need Submariner.
var submarinerFaults = []string{
	"address replaced", "two addresses swapped", "second address", "Lighthouse stale", "Lighthouse restarted",
	"Globalnet restarted", "export deleted",
}

// faultsOf returns the faults of the runs with a provider.
func faultsOf(p provider) []faultAction {
	switch p {
	case providerMCS:
		return faultActions
	case providerFallback:
		return slices.Concat(faultActions, fallbackFaults)
	}
	return slices.DeleteFunc(slices.Concat(faultActions, rangeFaults), func(f faultAction) bool {
		return slices.Contains(submarinerFaults, f.name)
	})
}

// fault starts one of the actions.
func (w *world) fault(ctx context.Context, actions []faultAction) {
	total := 0
	for _, f := range actions {
		total += w.weightOf(f)
	}
	n := w.rng.IntN(total)
	for _, f := range actions {
		if n -= w.weightOf(f); n >= 0 {
			continue
		}
		at := 0
		if w.log != nil {
			at = len(*w.log)
			w.logf("fault: %s", f.name)
		}
		if f.do(w, ctx) {
			w.faults[f.name]++
		} else if w.log != nil && len(*w.log) == at+1 {
			*w.log = (*w.log)[:at]
		}
		return
	}
}

// oftenFactor multiplies the weight of the faults in -often.
const oftenFactor = 20

func (w *world) weightOf(f faultAction) int {
	if slices.Contains(w.often, f.name) {
		return f.weight * oftenFactor
	}
	return f.weight
}

func (w *world) randomCluster() *simulatedCluster { return w.clusters[w.rng.IntN(len(w.clusters))] }

func (w *world) changeLeader(context.Context) bool {
	w.lead(1 - w.leading)
	w.logf("replica %s leads", w.replicas[w.leading].name)
	return true
}

func (w *world) breakWatch(context.Context) bool {
	r := w.replicas[w.rng.IntN(len(w.replicas))]
	rule := w.caches[w.rng.IntN(len(w.caches))]
	w.logf("replica %s lists %s again after a broken watch", r.name, rule.name)
	r.relist(rule)
	return true
}

func (w *world) restartReplica(context.Context) bool {
	at := w.rng.IntN(len(w.replicas))
	r := newReplica(w, w.replicas[at].name)
	led := w.replicas[at].leader != nil
	w.replicas[at] = r
	w.logf("replica %s restarts", r.name)
	if led {
		w.lead(1 - at)
	}
	return true
}

func (w *world) restartOperator(ctx context.Context) bool {
	c := w.randomCluster()
	if c.stopped {
		return false
	}
	w.logf("the operator of %s restarts", c.namespace)
	w.noError(c.start(ctx))
	return true
}

func (w *world) randomAllocation() (types.NamespacedName, bool) {
	keys := slices.SortedFunc(maps.Keys(w.mcs.allocated), compareNames)
	if len(keys) == 0 {
		return types.NamespacedName{}, false
	}
	return keys[w.rng.IntN(len(keys))], true
}

func (w *world) replaceAddress(context.Context) bool {
	key, ok := w.randomAllocation()
	if !ok {
		return false
	}
	before := w.mcs.allocated[key]
	w.mcs.allocated[key] = w.mcs.take()
	w.mcs.giveBack(before)
	w.mcs.stale[key] = w.rng.IntN(2) == 0
	w.logf("Globalnet replaces the address of %s: %s instead of %s", key, w.mcs.allocated[key], before)
	return true
}

func (w *world) swapAddresses(context.Context) bool {
	a, ok := w.randomAllocation()
	b, _ := w.randomAllocation()
	if !ok || a == b {
		return false
	}
	w.mcs.allocated[a], w.mcs.allocated[b] = w.mcs.allocated[b], w.mcs.allocated[a]
	w.logf("Globalnet swaps the addresses of %s and %s", a, b)
	return true
}

// allocateTwice makes Globalnet replace the address of the next Services right after the allocation.
func (w *world) allocateTwice(context.Context) bool {
	w.mcs.nextTwice = 1 + w.rng.IntN(3)
	return true
}

func (w *world) keepOldImport(context.Context) bool {
	key, ok := w.randomAllocation()
	if ok {
		w.mcs.stale[key] = true
		w.logf("Lighthouse keeps the old import of %s", key)
	}
	return ok
}

func (w *world) restartLighthouse(ctx context.Context) bool {
	clear(w.mcs.stale)
	ctx = asActor(ctx, actorMCS)
	for _, o := range w.store.all(mcsprovider.ServiceExport, "") {
		if export := o.(*unstructured.Unstructured); validStatus(export) == "True" && w.rng.IntN(2) == 0 {
			w.mcs.setValid(ctx, export, "False", "ServiceGlobalIPUnavailable", "Service doesn't have a global IP yet")
		}
	}
	return true
}

func (w *world) restartGlobalnet(ctx context.Context) bool {
	for _, o := range w.store.all(ingressIPKind, "") {
		w.mcs.setAllocated(asActor(ctx, actorMCS), o.(*unstructured.Unstructured), "")
	}
	w.mcs.restarting = w.rng.IntN(10)
	return true
}

func (w *world) killMon(context.Context) bool {
	c := w.randomCluster()
	mons := w.running.mons(c.namespace)
	if len(mons) < 3 || len(c.killed) > 0 {
		return false
	}
	w.failMon(c, mons[w.rng.IntN(len(mons))])
	return true
}

func (w *world) failMon(c *simulatedCluster, id string) {
	c.killed[id] = true
	c.ceph.Kill(id)
	w.logf("mon %s of %s fails", id, c.namespace)
}

// hasFailedMon reports whether a mon has failed that Rook has not replaced.
func (w *world) hasFailedMon(c *simulatedCluster) bool {
	return slices.ContainsFunc(w.running.mons(c.namespace), func(id string) bool { return c.killed[id] })
}

func (w *world) reviveMon(context.Context) bool {
	for _, c := range w.clusters {
		for _, id := range slices.Sorted(maps.Keys(c.killed)) {
			c.ceph.Revive(id)
			delete(c.killed, id)
			w.logf("mon %s of %s recovers", id, c.namespace)
			return true
		}
	}
	return false
}

// randomObject returns an object of a daemon by its kind and the prefix of its name, or nil.
func (w *world) randomObject(gk schema.GroupKind, prefix string) client.Object {
	c := w.randomCluster()
	var found []client.Object
	for _, o := range w.store.all(gk, c.namespace) {
		if strings.HasPrefix(o.GetName(), prefix) && o.GetLabels()["mon_canary"] == "" {
			found = append(found, o)
		}
	}
	if len(found) == 0 {
		return nil
	}
	return found[w.rng.IntN(len(found))]
}

func (w *world) deleteByHand(ctx context.Context, o client.Object) bool {
	if o == nil {
		return false
	}
	w.logf("an admin deletes %s", describe(o))
	w.remove(asActor(ctx, actorAdmin), o)
	return true
}

func (w *world) deleteExport(ctx context.Context) bool {
	return w.deleteByHand(ctx, w.randomObject(mcsprovider.ServiceExport, "rook-ceph-"))
}

func (w *world) deleteService(ctx context.Context) bool {
	return w.deleteByHand(ctx, w.randomObject(serviceKind, []string{"rook-ceph-mon-", "rook-ceph-osd-"}[w.rng.IntN(2)]))
}

func (w *world) deleteOSD(ctx context.Context) bool {
	return w.deleteByHand(ctx, w.randomObject(deploymentKind, "rook-ceph-osd-"))
}

func (w *world) skipAnHour(context.Context) bool {
	w.advance(orphanGrace)
	return true
}

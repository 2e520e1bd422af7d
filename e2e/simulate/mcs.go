package main

import (
	"context"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	mcsprovider "github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

const (
	globalCIDR   = "242.1.0.0/24"
	mcsClusterID = "east"
	// exportUID and serviceUID are annotations of a GlobalIngressIP that show whether the export or the Service was
	// recreated.
	exportUID, serviceUID = "simulate/export-uid", "simulate/service-uid"
)

// globalnet simulates Submariner in steps: Globalnet allocates from the top of its range and reuses a released address
// at once; Lighthouse publishes it later.
type globalnet struct {
	world *world
	free  []netip.Addr
	// allocated has the allocated address of each exported Service.
	allocated map[types.NamespacedName]netip.Addr
	// routed has all addresses that were ever routed to a Service.
	routed map[types.NamespacedName]map[netip.Addr]bool
	// allocatedTwice has the Services that get a second address, as if a client had written them during the allocation.
	allocatedTwice map[types.NamespacedName]bool
	// nextTwice is the number of coming allocations to which this happens.
	nextTwice int
	// stale has the Services for which Lighthouse keeps the old import.
	stale map[types.NamespacedName]bool
	// restarting counts the steps in which Globalnet does nothing after a restart.
	restarting int
}

func newGlobalnet(w *world) *globalnet {
	g := &globalnet{
		world: w, allocated: map[types.NamespacedName]netip.Addr{},
		routed: map[types.NamespacedName]map[netip.Addr]bool{}, allocatedTwice: map[types.NamespacedName]bool{},
		stale: map[types.NamespacedName]bool{},
	}
	for i := range 240 {
		// The lowest eight addresses are for egress, the highest is for the gateway.
		g.free = append(g.free, netip.AddrFrom4([4]byte{242, 1, 0, byte(9 + i)}))
	}
	return g
}

// take removes the highest free address from the pool.
func (g *globalnet) take() netip.Addr {
	last := g.free[len(g.free)-1]
	g.free = g.free[:len(g.free)-1]
	return last
}

// giveBack returns an address to the pool.
func (g *globalnet) giveBack(address netip.Addr) {
	at, _ := slices.BinarySearchFunc(g.free, address, netip.Addr.Compare)
	g.free = slices.Insert(g.free, at, address)
}

// keys returns every Service with a ServiceExport or a GlobalIngressIP.
func (g *globalnet) keys() []types.NamespacedName {
	var keys []types.NamespacedName
	for _, gk := range []schema.GroupKind{mcsprovider.ServiceExport, ingressIPKind} {
		for _, o := range g.world.store.all(gk, "") {
			keys = append(keys, client.ObjectKeyFromObject(o))
		}
	}
	slices.SortFunc(keys, compareNames)
	return slices.Compact(keys)
}

// pending returns the Services for which a step is due.
func (g *globalnet) pending() []types.NamespacedName {
	return slices.DeleteFunc(g.keys(), func(key types.NamespacedName) bool { return len(g.nextSteps(key)) == 0 })
}

// step runs a random due step for a Service.
func (g *globalnet) step(ctx context.Context, key types.NamespacedName) {
	if next := g.nextSteps(key); len(next) > 0 {
		next[g.world.rng.IntN(len(next))](asActor(ctx, actorMCS))
	}
}

// exportedService has the objects of an exported Service.
type exportedService struct {
	export   *unstructured.Unstructured
	service  *corev1.Service
	ingress  *unstructured.Unstructured
	internal *corev1.Service
	imported *unstructured.Unstructured
}

func (g *globalnet) read(key types.NamespacedName) exportedService {
	s := g.world.store
	var e exportedService
	e.export, _ = s.get(mcsprovider.ServiceExport, key).(*unstructured.Unstructured)
	e.service, _ = s.get(serviceKind, key).(*corev1.Service)
	e.ingress, _ = s.get(ingressIPKind, key).(*unstructured.Unstructured)
	e.internal, _ = s.get(serviceKind, internalName(key)).(*corev1.Service)
	e.imported, _ = s.get(importKind, importName(key)).(*unstructured.Unstructured)
	return e
}

func internalName(key types.NamespacedName) types.NamespacedName {
	return types.NamespacedName{Namespace: key.Namespace, Name: mcsstandin.InternalServiceName(key.Name)}
}

func importName(key types.NamespacedName) types.NamespacedName {
	return types.NamespacedName{
		Namespace: mcsstandin.OperatorNamespace, Name: key.Name + "-" + key.Namespace + "-" + mcsClusterID,
	}
}

// nextSteps returns the next step of Globalnet and the next one of Lighthouse, which are independent.
func (g *globalnet) nextSteps(key types.NamespacedName) []func(context.Context) {
	e := g.read(key)
	wanted := e.export != nil && e.service != nil && e.service.Spec.Type == corev1.ServiceTypeClusterIP
	steps := []func(context.Context){g.nextGlobalnetStep(key, e, wanted), g.nextLighthouseStep(key, e, wanted)}
	return slices.DeleteFunc(steps, func(step func(context.Context)) bool { return step == nil })
}

func (g *globalnet) nextGlobalnetStep(key types.NamespacedName, e exportedService, wanted bool) func(context.Context) {
	outdated := e.ingress != nil && wanted &&
		(e.ingress.GetAnnotations()[exportUID] != string(e.export.GetUID()) ||
			e.ingress.GetAnnotations()[serviceUID] != string(e.service.UID))
	address, has := g.allocated[key]
	switch {
	case g.restarting > 0:
		return func(context.Context) { g.restarting-- }
	case e.ingress != nil && (!wanted || outdated):
		return func(ctx context.Context) { g.release(ctx, key, e) }
	case wanted && e.ingress == nil:
		return func(ctx context.Context) { g.createIngressIP(ctx, key, e) }
	// The GlobalIngressIP has an address only after the internal Service has it (submariner pkg/globalnet/controllers).
	case wanted && !has:
		return func(ctx context.Context) { g.allocate(ctx, key, e.ingress) }
	// Only removeGlobalnet deletes internal Services, so this is the start of Globalnet, not a repair while it runs.
	case wanted && (e.internal == nil || e.internal.Spec.ExternalIPs[0] != address.String()):
		return func(ctx context.Context) { g.route(ctx, key, address) }
	case wanted && allocatedIP(e.ingress) != address.String():
		return func(ctx context.Context) { g.setAllocated(ctx, e.ingress, address.String()) }
	}
	return nil
}

func (g *globalnet) nextLighthouseStep(key types.NamespacedName, e exportedService, wanted bool) func(context.Context) {
	// Lighthouse uses the address of the GlobalIngressIP.
	address := ""
	if e.ingress != nil {
		address = allocatedIP(e.ingress)
	}
	hasIP := wanted && address != ""
	switch {
	case !wanted && e.imported != nil && !g.stale[key]:
		return func(ctx context.Context) {
			g.world.logf("Lighthouse removes the import of %s", key)
			g.world.noError(g.world.api.Delete(ctx, e.imported))
		}
	case e.export != nil && !wanted && validStatus(e.export) != "False":
		return func(ctx context.Context) {
			g.setValid(ctx, e.export, "False", "ServiceUnavailable", "Service to be exported doesn't exist")
		}
	case hasIP && !g.stale[key] && (e.imported == nil || importedIP(e.imported) != address):
		return func(ctx context.Context) { g.writeImport(ctx, key, address) }
	case hasIP && validStatus(e.export) != "True":
		return func(ctx context.Context) { g.setValid(ctx, e.export, "True", "Valid", "") }
	}
	return nil
}

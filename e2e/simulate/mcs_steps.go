package main

import (
	"context"
	"net/netip"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
)

// release releases the address of a Service that was recreated or is no longer exported.
func (g *globalnet) release(ctx context.Context, key types.NamespacedName, e exportedService) {
	if address, has := g.allocated[key]; has {
		g.world.logf("Globalnet releases %s of %s", address, key)
		g.giveBack(address)
		delete(g.allocated, key)
	}
	if e.internal != nil {
		g.world.noError(g.world.api.Delete(ctx, e.internal))
	}
	g.world.noError(g.world.api.Delete(ctx, e.ingress))
}

// createIngressIP creates the GlobalIngressIP of an exported Service, without an address.
func (g *globalnet) createIngressIP(ctx context.Context, key types.NamespacedName, e exportedService) {
	ingress := newObject(mcsstandin.GlobalIngressIPKind, key.Namespace, key.Name)
	ingress.SetAnnotations(map[string]string{exportUID: string(e.export.GetUID()), serviceUID: string(e.service.UID)})
	ingress.Object["spec"] = map[string]any{
		"target": "ClusterIPService", "serviceRef": map[string]any{"name": key.Name},
	}
	g.world.noError(g.world.api.Create(ctx, ingress))
	if g.nextTwice > 0 {
		g.nextTwice--
		g.allocatedTwice[key] = true
	}
	if validStatus(e.export) == "" {
		g.setValid(ctx, e.export, "False", "ServiceGlobalIPUnavailable", "Service doesn't have a global IP yet")
	}
}

// isAllocating reports whether a write to the Service can cause a second allocation.
func (g *globalnet) isAllocating(key types.NamespacedName) bool {
	_, has := g.allocated[key]
	return !has && g.world.store.get(ingressIPKind, key) != nil
}

// allocate allocates and routes the address of a Service. If a client wrote the Service meanwhile, Globalnet allocates
// a second address: the network already routes that one while the GlobalIngressIP still has the first, which returns to
// the pool.
func (g *globalnet) allocate(ctx context.Context, key types.NamespacedName, ingress *unstructured.Unstructured) {
	address := g.take()
	g.allocated[key] = address
	g.world.logf("Globalnet allocates %s to %s", address, key)
	if g.allocatedTwice[key] {
		delete(g.allocatedTwice, key)
		g.allocated[key] = g.take()
		g.giveBack(address)
		g.world.faults["address allocated twice"]++
		g.world.logf("Globalnet allocates %s to %s instead of %s", g.allocated[key], key, address)
		g.setAllocated(ctx, ingress, address.String())
	}
	g.route(ctx, key, g.allocated[key])
}

func (g *globalnet) setAllocated(ctx context.Context, ingress *unstructured.Unstructured, address string) {
	if address == "" {
		g.setStatus(ctx, ingress,
			g.condition("Allocated", "False", "ReserveAllocatedIPsFailed", "Error reserving the allocated global IP"))
		return
	}
	status := g.condition("Allocated", "True", "Success", "Allocated global IP")
	status["allocatedIP"] = address
	g.setStatus(ctx, ingress, status)
}

// condition returns a status with one condition.
func (g *globalnet) condition(of, status, reason, message string) map[string]any {
	return map[string]any{"conditions": []any{map[string]any{
		"type": of, "status": status, "reason": reason, "message": message,
		"lastTransitionTime": g.world.now.Format(time.RFC3339),
	}}}
}

func (g *globalnet) setStatus(ctx context.Context, o *unstructured.Unstructured, status map[string]any) {
	updated := o.DeepCopy()
	updated.Object["status"] = status
	g.world.noError(g.world.api.Status().Update(ctx, updated))
}

// route creates the internal Service, which routes packets for the address.
func (g *globalnet) route(ctx context.Context, key types.NamespacedName, address netip.Addr) {
	if g.routed[key] == nil {
		g.routed[key] = map[netip.Addr]bool{}
	}
	g.routed[key][address] = true
	name := internalName(key)
	internal := &corev1.Service{Namespace: name.Namespace, Name: name.Name}
	g.write(ctx, internal, func() {
		internal.Labels = map[string]string{mcsstandin.ExportedServiceLabel: key.Name}
		internal.Spec.Type, internal.Spec.ExternalIPs = corev1.ServiceTypeClusterIP, []string{address.String()}
		exported := g.world.store.get(serviceKind, key).(*corev1.Service)
		internal.Spec.Selector, internal.Spec.Ports = exported.Spec.Selector, exported.Spec.Ports
	})
}

func (g *globalnet) writeImport(ctx context.Context, key types.NamespacedName, address string) {
	name := importName(key)
	imported := newObject(served[importKind], name.Namespace, name.Name)
	g.write(ctx, imported, func() {
		imported.SetLabels(map[string]string{
			"multicluster.kubernetes.io/service-name":   key.Name,
			"lighthouse.submariner.io/sourceNamespace":  key.Namespace,
			"multicluster.kubernetes.io/source-cluster": mcsClusterID,
		})
		imported.Object["spec"] = map[string]any{"type": "ClusterSetIP", "ips": []any{address}}
	})
}

// write creates or updates an object.
func (g *globalnet) write(ctx context.Context, o client.Object, mutate func()) {
	_, err := controllerutil.CreateOrUpdate(ctx, g.world.api, o, func() error { mutate(); return nil })
	g.world.noError(err)
}

func (g *globalnet) setValid(ctx context.Context, export *unstructured.Unstructured, status, reason, message string) {
	g.setStatus(ctx, export, g.condition("Valid", status, reason, message))
}

func validStatus(export *unstructured.Unstructured) string {
	for _, c := range kube.Conditions(export) {
		if c.Type == "Valid" {
			return string(c.Status)
		}
	}
	return ""
}

func allocatedIP(ingress *unstructured.Unstructured) string {
	text, _, _ := unstructured.NestedString(ingress.Object, "status", "allocatedIP")
	return text
}

// publishes reports whether the GlobalIngressIP of a Service has the address.
func (g *globalnet) publishes(key types.NamespacedName, address netip.Addr) bool {
	ingress, _ := g.world.store.get(ingressIPKind, key).(*unstructured.Unstructured)
	return ingress != nil && allocatedIP(ingress) == address.String()
}

func importedIP(imported *unstructured.Unstructured) string {
	ips, _, _ := unstructured.NestedStringSlice(imported.Object, "spec", "ips")
	if len(ips) != 1 {
		return ""
	}
	return ips[0]
}

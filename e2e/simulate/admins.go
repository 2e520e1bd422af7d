package main

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

// suspendMon replaces the command of a mon with sleep, as an admin does for maintenance. Rook's next write restores it.
func (w *world) suspendMon(ctx context.Context) bool {
	o := w.randomObject(deploymentKind, "rook-ceph-mon-")
	if o == nil {
		return false
	}
	suspended := o.DeepCopyObject().(*appsv1.Deployment)
	for i := range suspended.Spec.Template.Spec.Containers {
		c := &suspended.Spec.Template.Spec.Containers[i]
		if c.Name == "mon" {
			c.Command, c.Args = []string{"sleep"}, []string{"infinity"}
		}
	}
	w.logf("an admin suspends %s", describe(o))
	w.ignoreRefusal(w.clientOf(o.GetNamespace()).Update(asActor(ctx, actorAdmin), suspended))
	return true
}

// ignoreRefusal logs that a write of an admin was refused.
func (w *world) ignoreRefusal(err error) {
	if err != nil {
		w.logf("... which fails: %v", err)
	}
}

// editEndpoints writes the ClusterIP of a mon into the mon endpoints.
func (w *world) editEndpoints(ctx context.Context) bool {
	c := w.randomCluster()
	stored, _ := w.store.get(configMapKind,
		types.NamespacedName{Namespace: c.namespace, Name: rookstandin.EndpointsConfigMap}).(*corev1.ConfigMap)
	if stored == nil || stored.Data["data"] == "" {
		return false
	}
	entries := strings.Split(stored.Data["data"], ",")
	at := w.rng.IntN(len(entries))
	id, _, _ := strings.Cut(entries[at], "=")
	service, _ := w.store.get(serviceKind,
		types.NamespacedName{Namespace: c.namespace, Name: "rook-ceph-mon-" + id}).(*corev1.Service)
	if service == nil {
		return false
	}
	edited := stored.DeepCopy()
	entries[at] = id + "=" + service.Spec.ClusterIP + ":6789"
	edited.Data["data"] = strings.Join(entries, ",")
	w.logf("an admin edits the mon endpoints: %s", edited.Data["data"])
	w.ignoreRefusal(w.clientOf(c.namespace).Update(asActor(ctx, actorAdmin), edited))
	return true
}

// restoreCluster follows Rook's guide for a deleted CephCluster: it removes the owner references, then deletes and
// recreates the CephCluster.
func (w *world) restoreCluster(ctx context.Context) bool {
	c := w.randomCluster()
	stored := w.store.get(clusterKind, types.NamespacedName{Namespace: c.namespace, Name: clusterName})
	if stored == nil || c.stopped || c.reconciled == 0 {
		return false
	}
	ctx = asActor(ctx, actorAdmin)
	w.logf("an admin restores the CephCluster of %s: stops the operator, removes the owner references, deletes the "+
		"CephCluster", c.namespace)
	c.stopped, c.rook.gone = true, true
	api := w.clientOf(c.namespace)
	for _, gk := range []schema.GroupKind{secretKind, configMapKind, serviceKind, deploymentKind} {
		for _, o := range w.store.all(gk, c.namespace) {
			if len(o.GetOwnerReferences()) == 0 {
				continue
			}
			stripped := o.DeepCopyObject().(client.Object)
			stripped.SetOwnerReferences(nil)
			w.ignoreRefusal(api.Update(ctx, stripped))
		}
	}
	w.noError(api.Delete(ctx, stored.DeepCopyObject().(client.Object)))
	for range 1 + w.rng.IntN(12) {
		w.stepOfOthers(ctx)
		w.collectGarbage(ctx)
		if w.rng.IntN(5) == 0 {
			w.deleteExport(ctx)
		}
		w.advance(time.Duration(w.rng.IntN(20)) * time.Second)
	}
	w.noError(api.Create(ctx, rookstandin.NewCephCluster(c.namespace, clusterName, monCount(c.mons))))
	w.noError(c.start(ctx))
	return true
}

func (w *world) remove(ctx context.Context, o client.Object) {
	w.noError(client.IgnoreNotFound(w.clientOf(o.GetNamespace()).Delete(ctx, o.DeepCopyObject().(client.Object))))
}

// collectGarbage deletes the objects whose owners are all gone.
func (w *world) collectGarbage(ctx context.Context) {
	running := map[types.UID]bool{}
	var all []client.Object
	for _, gk := range slices.SortedFunc(maps.Keys(w.store.kinds), func(a, b schema.GroupKind) int {
		return strings.Compare(a.String(), b.String())
	}) {
		all = append(all, w.store.all(gk, "")...)
	}
	for _, o := range all {
		running[o.GetUID()] = true
	}
	for _, o := range all {
		owners := o.GetOwnerReferences()
		if len(owners) == 0 ||
			slices.ContainsFunc(owners, func(r metav1.OwnerReference) bool { return running[r.UID] }) {
			continue
		}
		w.logf("the garbage collector deletes %s", describe(o))
		w.remove(asActor(ctx, actorGarbage), o)
	}
}

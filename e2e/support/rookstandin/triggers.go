package rookstandin

import (
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/follow"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// skipReconcileLabel makes Rook skip a CephCluster, or the Deployment of an OSD.
const skipReconcileLabel = "ceph.rook.io/do-not-reconcile"

// watchTriggers watches the CephCluster and the objects that it owns.
func (o *Operator) watchTriggers(ctx context.Context) error {
	for _, list := range []client.ObjectList{
		shapes.ListOf(CephClusterKind), &appsv1.DeploymentList{}, &corev1.ConfigMapList{}, &corev1.ServiceList{},
		&corev1.SecretList{},
	} {
		run, err := follow.Start(ctx, o.options.Client, list, (&triggers{o, map[string]any{}}).observe,
			client.InNamespace(o.options.Namespace))
		if err != nil {
			return err
		}
		o.running.Go(run)
	}
	return nil
}

// triggers implements the predicates of Rook's watches.
type triggers struct {
	operator *Operator
	// last has the last relevant content of each object, by kind and name.
	last map[string]any
}

func (t *triggers) observe(ctx context.Context, event watch.EventType, object client.Object) {
	u, custom := object.(*unstructured.Unstructured)
	cluster := custom && u.GroupVersionKind() == CephClusterKind
	key := fmt.Sprintf("%T %s", object, object.GetName())
	before, known := t.last[key]
	now := changing(object)
	changed := known && !equality.Semantic.DeepEqual(before, now)
	if delete(t.last, key); event != watch.Deleted && now != nil {
		t.last[key] = now
	}
	switch {
	case custom && !cluster:
	case cluster && event == watch.Deleted:
		t.operator.restart(ctx)
		t.operator.monitoring.Store(false)
	case cluster && !known:
		t.operator.controlCSI(ctx)
		t.trigger(object, "created")
	case cluster && changed:
		was, _ := before.(clusterChange)
		if is, _ := now.(clusterChange); is.Generation != was.Generation && !is.Skipped {
			t.operator.restart(ctx)
		}
		t.trigger(object, "changed")
	case cluster, !owned(object), shapes.IsCanary(object), isPrepareStatus(object):
	case event == watch.Deleted:
		t.trigger(object, "deleted")
	case changed:
		t.trigger(object, "changed")
	}
}

// changing returns the part of an object whose change triggers a reconcile, or nil. Rook ignores changes of the Secrets
// for its daemons.
func changing(object client.Object) any {
	switch o := object.(type) {
	case *unstructured.Unstructured:
		return clusterChange{o.GetGeneration(), isSkipped(o)}
	case *corev1.Service:
		return o.Spec
	case *corev1.Secret:
		if o.Name != ConfigSecret && !strings.HasSuffix(o.Name, "-keyring") {
			return o.Data
		}
	}
	return nil
}

// clusterChange has the spec of a CephCluster, as its generation, and whether its reconciles are skipped.
type clusterChange struct {
	Generation int64
	Skipped    bool
}

// isSkipped returns whether the CephCluster has the label with which Rook 1.18.9 and later skip its full reconciles.
func isSkipped(cluster client.Object) bool {
	_, skipped := cluster.GetLabels()[skipReconcileLabel]
	return skipped
}

func (t *triggers) trigger(object client.Object, why string) {
	kind, name := t.operator.write.describe(object)
	t.operator.journal.add(Triggered, kind, name, "%s", why)
	t.operator.Reconcile()
}

func owned(object client.Object) bool {
	return slices.ContainsFunc(object.GetOwnerReferences(), func(owner metav1.OwnerReference) bool {
		return owner.Kind == CephClusterKind.Kind && owner.APIVersion == CephClusterKind.GroupVersion().String()
	})
}

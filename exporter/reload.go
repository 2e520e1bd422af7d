package exporter

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
)

// followMemory requests a reload while Rook has outdated mon addresses in its memory, and reports when the peer token, which Rook
// writes from this memory, is correct again. A reconcile of Rook changes the phase of the CephCluster, which triggers the next
// reconcile here.
func (t clusterReconciler) followMemory(ctx context.Context) (time.Duration, error) {
	rookMemory, err := t.view.RookMemory(ctx, t.cluster.Namespace)
	if err != nil {
		return 0, err
	}
	if took := t.state.ReconcileTook(); t.view.CanStore() && took > 0 && took != rookMemory.ReconcileTook {
		after := rookMemory
		after.ReconcileTook = took
		if err := t.storeMemory(ctx, "", rookMemory, after); err != nil {
			return 0, err
		}
		// The next reconcile continues with the stored state.
		return time.Second, errPostponed
	}
	if rookMemory.Known() && !rookMemory.Stale() {
		return t.followToken(ctx, rookMemory)
	}
	f, err := t.reloadFacts(ctx, rookMemory)
	if err != nil {
		return 0, err
	}
	reload, requeueAfter := monlist.DecideReload(f, t.Now())
	switch {
	case reload:
		return requeueAfter, t.reload(ctx, rookMemory)
	case rookMemory.Stale() || f.Lost:
		return requeueAfter, errPostponed
	}
	return requeueAfter, nil
}

func (t clusterReconciler) reloadFacts(ctx context.Context, rookMemory monlist.RookMemory) (monlist.ReloadInput, error) {
	namespace := t.cluster.Namespace
	f := monlist.ReloadInput{Cluster: t.cluster, RookMemory: rookMemory}
	mons, err := t.view.Mons(ctx, namespace)
	if err != nil {
		return f, err
	}
	endpoints, err := t.view.MonEndpoints(ctx, namespace)
	if err != nil {
		return f, err
	}
	f.Failover = monlist.FailoverUnderWay(t.cluster, endpoints, mons)
	operator := rookMemory.Operator
	if !rookMemory.Known() {
		f.Lost = t.view.CanStore() && slices.ContainsFunc(slices.Collect(maps.Values(mons)), inventory.Daemon.AtGlobalIP)
		if operator, err = t.view.OperatorNamespace(ctx, namespace); err != nil {
			return f, err
		}
	}
	f.Operator, err = t.view.Operator(ctx, operator)
	return f, err
}

// reload makes Rook read its mon endpoints again. It stores the time first, so that a failure is not repeated too soon.
func (t clusterReconciler) reload(ctx context.Context, rookMemory monlist.RookMemory) error {
	after := rookMemory
	after.ReloadRequested = t.Now()
	if err := t.storeMemory(ctx, "", rookMemory, after); err != nil {
		return err
	}
	if err := t.ensurer.requestReload(ctx, t.cluster); err != nil {
		return err
	}
	t.metrics.reloads.WithLabelValues(t.cluster.Namespace).Inc()
	detail := "Rook last wrote " + monlist.Format(rookMemory.Mons)
	if !rookMemory.Known() {
		detail = "the mon addresses in its memory are not known"
	}
	t.record(ctx, "", note{
		code: reason.ReloadRequested, subject: "CephCluster " + t.cluster.Namespace + "/" + t.cluster.Name, detail: detail,
	})
	return nil
}

// followToken records and reports since when the peer token is correct. It reads the CephCluster after the memory, and only writes if
// the memory has not changed since, because the token could become wrong in between.
func (t clusterReconciler) followToken(ctx context.Context, rookMemory monlist.RookMemory) (time.Duration, error) {
	if !rookMemory.TokenCorrectSince.IsZero() || !monlist.IsTokenCorrect(t.cluster, rookMemory) {
		return 0, nil
	}
	cluster, err := t.view.LatestCluster(ctx, t.cluster.Namespace)
	if err != nil || cluster == nil || !monlist.IsTokenCorrect(*cluster, rookMemory) {
		return 0, err
	}
	after := rookMemory
	after.TokenCorrectSince = t.Now()
	err = t.storeMemory(ctx, rookMemory.Version, rookMemory, after)
	if apierrors.IsConflict(err) {
		return time.Second, nil
	}
	if err != nil {
		return 0, err
	}
	snapshot, err := t.view.Snapshot(ctx, t.cluster.Namespace)
	if err != nil {
		return 0, err
	}
	if _, found := inventory.MonWithoutGlobalIP(snapshot.Daemons); found {
		// The token has what Rook lists, but a peer cannot use that yet.
		return 0, nil
	}
	t.record(ctx, "", note{
		code:    reason.PeerTokenRight,
		subject: "Secret " + t.cluster.Namespace + "/" + monlist.PeerTokenName(t.cluster.Name),
	})
	return 0, nil
}

// requestReload creates and deletes a ConfigMap that the CephCluster controls. Rook reconciles after such a deletion.
func (e *Ensurer) requestReload(ctx context.Context, cluster inventory.Cluster) error {
	key := cluster.Namespace + "/" + v1alpha1.ReloadName
	signal := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{
		Namespace:       cluster.Namespace,
		Name:            v1alpha1.ReloadName,
		Labels:          v1alpha1.ManagedLabels(),
		OwnerReferences: []metav1.OwnerReference{inventory.ControlledBy(cluster)},
	}}
	// A leader that stopped in between can have left the ConfigMap.
	if err := e.writer.Create(ctx, signal, client.FieldOwner(v1alpha1.Manager)); client.IgnoreAlreadyExists(err) != nil {
		return fmt.Errorf("create ConfigMap %s: %w", key, inventory.DeniedWrite("ConfigMap", v1alpha1.ReloadName, err))
	}
	if err := e.writer.Delete(ctx, signal); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete ConfigMap %s: %w", key, inventory.DeniedWrite("ConfigMap", v1alpha1.ReloadName, err))
	}
	return nil
}

// storeTimeout is short, because the other writes of the leader wait.
const storeTimeout = 3 * time.Second

// storeMemory is StoreRookMemory for the leader.
func (t clusterReconciler) storeMemory(ctx context.Context, version string, before, after monlist.RookMemory) error {
	return t.throttle(t.cluster.Namespace, func() error {
		ctx, cancel := context.WithTimeout(ctx, storeTimeout)
		defer cancel()
		return t.ensurer.storeRookMemory(ctx, t.cluster, v1alpha1.Manager, version, before, after)
	})
}

// StoreRookMemory writes the keys that differ between before and after, with the field manager of admission.
func (e *Ensurer) StoreRookMemory(ctx context.Context, cluster inventory.Cluster, before, after monlist.RookMemory) error {
	return e.storeRookMemory(ctx, cluster, v1alpha1.Manager+"-admission", "", before, after)
}

// storeRookMemory writes only to that version, if one is given.
func (e *Ensurer) storeRookMemory(ctx context.Context, cluster inventory.Cluster, manager client.FieldOwner, version string, before, after monlist.RookMemory) error {
	stored, updated := view.NewAddresses(cluster), view.NewAddresses(cluster)
	updated.SetResourceVersion(version)
	_ = unstructured.SetNestedStringMap(stored.Object, before.Stored, "status", "rookMemory")
	_ = unstructured.SetNestedStringMap(updated.Object, after.Data(), "status", "rookMemory")
	write := func() error {
		result := updated.DeepCopy()
		err := e.writer.Status().Patch(ctx, result, client.MergeFrom(stored), manager)
		if _, kept, _ := unstructured.NestedMap(result.Object, "status", "rookMemory"); err == nil && !kept && len(after.Data()) > 0 {
			return errors.New("the CRD has no field status.rookMemory: install the CRD of this release")
		}
		return err
	}
	err := write()
	if apierrors.IsNotFound(err) {
		// Without the CRD, the creation fails too and returns the error.
		if err = e.writer.Create(ctx, view.NewAddresses(cluster), manager); client.IgnoreAlreadyExists(err) == nil {
			err = write()
		}
	}
	if err != nil {
		return fmt.Errorf("store the mon addresses in Rook's memory in CephClusterAddresses %s/%s: %w", cluster.Namespace, cluster.Name, err)
	}
	return nil
}

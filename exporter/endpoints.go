package exporter

import (
	"context"
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// StoreEndpoints stores the mon endpoints with which Rook can start the first mon of a CephCluster. It writes nothing if they are
// already correct.
func (e *Ensurer) StoreEndpoints(ctx context.Context, cluster inventory.Cluster, mons map[string]inventory.Daemon) error {
	key := client.ObjectKey{Namespace: cluster.Namespace, Name: rook.MonEndpointsName}
	err := retry.OnError(retry.DefaultBackoff, lostRace, func() error {
		live := &corev1.ConfigMap{}
		err := e.live.Get(ctx, key, live)
		if apierrors.IsNotFound(err) {
			if first := monlist.WithFirstMon(nil, cluster, mons); first != nil {
				return e.writer.Create(ctx, first, client.FieldOwner(v1alpha1.Manager))
			}
			return nil
		}
		if err != nil {
			return err
		}
		if first := monlist.WithFirstMon(live, cluster, mons); first != nil && !maps.Equal(first.Data, live.Data) {
			return e.writer.Update(ctx, first, client.FieldOwner(v1alpha1.Manager))
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("store ConfigMap %s: %w", key, inventory.DeniedWrite("ConfigMap", key.Name, err))
	}
	return nil
}

// correctEndpoints corrects the stored mon endpoints. Admission does not see an update of Rook that only repeats a wrong address.
func (t clusterReconciler) correctEndpoints(ctx context.Context) error {
	endpoints, err := t.view.MonEndpoints(ctx, t.cluster.Namespace)
	if err != nil || endpoints == nil {
		return err
	}
	mons, err := t.view.Mons(ctx, t.cluster.Namespace)
	if err != nil || t.corrected(endpoints, mons) == nil {
		return err
	}
	// The caches can be behind each other, and lack fields of the object.
	if endpoints, err = t.view.Uncached().MonEndpoints(ctx, t.cluster.Namespace); err != nil || endpoints == nil {
		return err
	}
	for id, mon := range mons {
		if mons[id], err = t.view.LatestDaemon(ctx, mon.Daemon); err != nil {
			return err
		}
	}
	corrected := t.corrected(endpoints, mons)
	if corrected == nil {
		return nil
	}
	if err := t.ensurer.writer.Update(ctx, corrected, client.FieldOwner(v1alpha1.Manager)); err != nil && !lostRace(err) {
		return fmt.Errorf("correct ConfigMap %s/%s: %w", corrected.Namespace, corrected.Name, inventory.DeniedWrite("ConfigMap", corrected.Name, err))
	}
	return nil
}

// corrected returns the mon endpoints with the addresses of the mons, or nil if they are correct.
func (t clusterReconciler) corrected(endpoints *corev1.ConfigMap, mons map[string]inventory.Daemon) *corev1.ConfigMap {
	return monlist.Decide(monlist.Input{
		New: endpoints, Stored: endpoints, Mons: mons, SkipReason: monlist.SkipReason(endpoints, &t.cluster, mons),
	}).Corrected
}

// lostRace returns whether another client wrote between the read and the write.
func lostRace(err error) bool {
	return apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err)
}

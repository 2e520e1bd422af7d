// Package keeper performs the writes that keep Rook's mon list correct: it stores the first mon, corrects the stored
// list, and makes Rook's operator reload it. The decisions about what to write belong in package monlist.
package keeper

import (
	"cmp"
	"context"
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
)

// Keeper writes the mon list, and records what is known about the copy that Rook's operator keeps in memory.
type Keeper struct {
	view   *view.View
	store  *store.Store
	writer kube.Writer
	// live reads from the API server. An update needs the complete object, and the cached objects are trimmed.
	live client.Reader
}

// New returns a Keeper. It reads objects with the live reader before it overwrites them.
func New(v *view.View, s *store.Store, writer kube.Writer, live client.Reader) *Keeper {
	return &Keeper{view: v, store: s, writer: writer, live: live}
}

// StoreRookMemory stores what the webhook has learned about Rook's in-memory mon list. Any replica may call it.
func (k *Keeper) StoreRookMemory(
	ctx context.Context, cluster inventory.Cluster, before, after monlist.RookMemory,
) error {
	return k.store.WriteRookMemory(ctx, cluster,
		store.RookMemoryChange{Before: before, After: after, Manager: store.AdmissionManager})
}

// StoreEndpoints writes the mon list that Rook needs to start the first mon of a CephCluster. It doesn't write if the
// stored list is already correct.
func (k *Keeper) StoreEndpoints(
	ctx context.Context, cluster inventory.Cluster, mons map[string]inventory.Observed,
) error {
	key := client.ObjectKey{Namespace: cluster.Namespace, Name: rook.MonEndpointsName}
	err := retry.OnError(retry.DefaultBackoff, lostRace, func() error {
		live := &corev1.ConfigMap{}
		err := k.live.Get(ctx, key, live)
		if apierrors.IsNotFound(err) {
			if first := monlist.WithFirstMon(nil, cluster, mons); first != nil {
				return k.writer.Create(ctx, first, client.FieldOwner(v1alpha1.Manager))
			}
			return nil
		}
		if err != nil {
			return err
		}
		if first := monlist.WithFirstMon(live, cluster, mons); first != nil && !maps.Equal(first.Data, live.Data) {
			return k.writer.Update(ctx, first, client.FieldOwner(v1alpha1.Manager))
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("store ConfigMap %s: %w", key, inventory.DeniedWrite("ConfigMap", key.Name, err))
	}
	return nil
}

// Correct fixes wrong addresses in the stored mon list. The webhook can't do that alone, because it doesn't see an
// update by Rook that merely repeats a wrong address.
func (k *Keeper) Correct(ctx context.Context, cluster inventory.Cluster) error {
	cached, err := k.view.MonEndpoints(ctx, cluster.Namespace)
	if err != nil {
		return err
	}
	if cached == nil {
		return nil
	}
	mons, err := k.view.Mons(ctx, cluster.Namespace)
	if err != nil {
		return err
	}
	if corrected(cluster, cached, mons) == nil {
		return nil
	}
	// Decide again on fresh objects, because the caches can lag behind each other and only hold some of the fields.
	return k.CorrectLatest(ctx, cluster)
}

// CorrectLatest is like Correct, but reads the mon list and the mons from the API server.
func (k *Keeper) CorrectLatest(ctx context.Context, cluster inventory.Cluster) error {
	key := client.ObjectKey{Namespace: cluster.Namespace, Name: rook.MonEndpointsName}
	endpoints := &corev1.ConfigMap{}
	if err := k.live.Get(ctx, key, endpoints); err != nil {
		return client.IgnoreNotFound(fmt.Errorf("read ConfigMap %s: %w", key, err))
	}
	mons, err := k.view.Mons(ctx, cluster.Namespace)
	if err != nil {
		return err
	}
	for id, mon := range mons {
		if mons[id], err = k.view.LatestDaemon(ctx, mon.Daemon); err != nil {
			return err
		}
	}
	corrected := corrected(cluster, endpoints, mons)
	if corrected == nil {
		return nil
	}
	if err := k.writer.Update(ctx, corrected, client.FieldOwner(v1alpha1.Manager)); err != nil && !lostRace(err) {
		return fmt.Errorf("correct ConfigMap %s/%s: %w",
			corrected.Namespace, corrected.Name, inventory.DeniedWrite("ConfigMap", corrected.Name, err))
	}
	return nil
}

// CorrectConnection copies the stored mon list into the CephConnection, which tells the CSI driver where the mons are.
// Rook keeps that object in its operator's namespace. If the CephConnection doesn't exist, it isn't created.
func (k *Keeper) CorrectConnection(ctx context.Context, namespace string) error {
	operator, err := k.view.OperatorNamespace(ctx, namespace)
	if err != nil {
		return err
	}
	key := client.ObjectKey{Namespace: cmp.Or(operator, namespace), Name: namespace}
	connection, err := kube.Get(ctx, k.live, key.Namespace, key.Name, connectionKind.Kind, kube.Object(connectionKind))
	if err != nil {
		return err
	}
	endpoints, err := kube.Get(ctx, k.live, namespace, rook.MonEndpointsName, "ConfigMap", &corev1.ConfigMap{})
	if err != nil {
		return err
	}
	if connection == nil {
		return nil
	}
	connection = connection.DeepCopy()
	if !monlist.ReadStoredMons(endpoints).UpdateCephConnection(connection) {
		return nil
	}
	if err := k.writer.Update(ctx, connection, client.FieldOwner(v1alpha1.Manager)); err != nil {
		return fmt.Errorf("correct CephConnection %s: %w", key, err)
	}
	return nil
}

var connectionKind = schema.GroupVersionKind{Group: "csi.ceph.io", Version: "v1", Kind: "CephConnection"}

// corrected returns a copy of the mon list with the mons' actual addresses, or nil if the list is already correct.
func corrected(
	cluster inventory.Cluster, endpoints *corev1.ConfigMap, mons map[string]inventory.Observed,
) *corev1.ConfigMap {
	return monlist.Decide(monlist.Input{
		New: endpoints, Stored: endpoints, Mons: mons, SkipReason: monlist.SkipReason(endpoints, &cluster, mons),
		AllowsClusterIPs: !cluster.HoldsNew(rook.Mon), KeepsClusterIPs: cluster.Defers(rook.Mon),
	}).Corrected
}

// lostRace returns whether another client wrote between the read and the write.
func lostRace(err error) bool {
	return apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err)
}

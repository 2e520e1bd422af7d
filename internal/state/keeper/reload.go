package keeper

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
)

// Outcome is the result of FollowRookMemory.
type Outcome struct {
	// RequeueAfter says when to call FollowRookMemory again if nothing changes. Zero means that there is no need to.
	RequeueAfter time.Duration
	// IsPostponed is true if a write may still be needed, but wasn't attempted in this call.
	IsPostponed bool
	// Code is reason.ReloadRequested or reason.PeerTokenRight, or empty if there is nothing to report. Subject names
	// the object that the report is about.
	Code            reason.Code
	Subject, Detail string
}

// FollowRookMemory makes Rook's operator reload the mon list for as long as its in-memory copy is outdated. Rook
// generates the peer token from that copy, so FollowRookMemory also records when the token becomes correct again.
// reconcileTook is the duration of Rook's last reconcile, or zero if it is unknown. Only the leader may call it.
func (k *Keeper) FollowRookMemory(
	ctx context.Context, cluster inventory.Cluster, now time.Time, reconcileTook time.Duration,
) (Outcome, error) {
	rookMemory, err := k.view.RookMemory(ctx, cluster.Namespace)
	if err != nil {
		return Outcome{}, err
	}
	if k.store.IsInstalled() && reconcileTook > 0 && reconcileTook != rookMemory.ReconcileTook {
		change := store.RookMemoryChange{Before: rookMemory, After: rookMemory}
		change.After.ReconcileTook = reconcileTook
		// Only store the duration for now. The next call continues from the updated state.
		return Outcome{RequeueAfter: time.Second, IsPostponed: true}, k.write(ctx, cluster, change)
	}
	if rookMemory.Known() && !rookMemory.Stale() {
		return k.followToken(ctx, cluster, rookMemory, now)
	}
	in, err := k.reloadInput(ctx, cluster, rookMemory)
	if err != nil {
		return Outcome{}, err
	}
	isDue, requeueAfter := monlist.DecideReload(in, now)
	if !isDue {
		return Outcome{RequeueAfter: requeueAfter, IsPostponed: rookMemory.Stale() || in.Lost}, nil
	}
	if err := k.reload(ctx, cluster, rookMemory, now); err != nil {
		return Outcome{}, err
	}
	detail := "Rook last wrote " + monlist.Format(rookMemory.Mons)
	if !rookMemory.Known() {
		detail = "the mon addresses in Rook's memory are unknown"
	}
	subject := "CephCluster " + cluster.Namespace + "/" + cluster.Name
	return Outcome{RequeueAfter: requeueAfter, Code: reason.ReloadRequested, Subject: subject, Detail: detail}, nil
}

func (k *Keeper) reloadInput(
	ctx context.Context, cluster inventory.Cluster, rookMemory monlist.RookMemory,
) (monlist.ReloadInput, error) {
	namespace := cluster.Namespace
	in := monlist.ReloadInput{Cluster: cluster, RookMemory: rookMemory}
	mons, err := k.view.Mons(ctx, namespace)
	if err != nil {
		return in, err
	}
	endpoints, err := k.view.MonEndpoints(ctx, namespace)
	if err != nil {
		return in, err
	}
	in.Failover = monlist.FailoverUnderWay(cluster, endpoints, mons)
	operator := rookMemory.Operator
	if !rookMemory.Known() {
		in.Lost = k.store.IsInstalled() &&
			slices.ContainsFunc(slices.Collect(maps.Values(mons)), inventory.Observed.AtGlobalIP)
		if operator, err = k.view.OperatorNamespace(ctx, namespace); err != nil {
			return in, err
		}
	}
	in.Operator, err = k.view.Operator(ctx, operator)
	return in, err
}

// reload makes Rook read the mon list again. It stores the time of the request first, so that a failed request isn't
// retried too soon.
func (k *Keeper) reload(
	ctx context.Context, cluster inventory.Cluster, rookMemory monlist.RookMemory, now time.Time,
) error {
	change := store.RookMemoryChange{Before: rookMemory, After: rookMemory}
	change.After.ReloadRequested = now
	if err := k.write(ctx, cluster, change); err != nil {
		return err
	}
	return k.RequestReconcile(ctx, cluster)
}

// followToken records the time at which the peer token became correct. The token could become stale again while this
// runs, so it reads the CephCluster after rookMemory was read, and only writes if rookMemory hasn't changed since.
func (k *Keeper) followToken(
	ctx context.Context, cluster inventory.Cluster, rookMemory monlist.RookMemory, now time.Time,
) (Outcome, error) {
	if !rookMemory.TokenCorrectSince.IsZero() || !monlist.IsTokenCorrect(cluster, rookMemory) {
		return Outcome{}, nil
	}
	latest, err := k.view.LatestCluster(ctx, cluster.Namespace)
	if err != nil {
		return Outcome{}, err
	}
	if latest == nil || !monlist.IsTokenCorrect(*latest, rookMemory) {
		return Outcome{}, nil
	}
	change := store.RookMemoryChange{Before: rookMemory, After: rookMemory, OnlyIfUnchanged: true}
	change.After.TokenCorrectSince = now
	err = k.write(ctx, cluster, change)
	if apierrors.IsConflict(err) {
		return Outcome{RequeueAfter: time.Second}, nil
	}
	if err != nil {
		return Outcome{}, err
	}
	snapshot, err := k.view.Snapshot(ctx, cluster.Namespace)
	if err != nil {
		return Outcome{}, err
	}
	if _, found := inventory.MonWithoutGlobalIP(snapshot.Daemons); found {
		// The token matches Rook's mon list, but a peer can't use it until every mon has a global IP.
		return Outcome{}, nil
	}
	return Outcome{
		Code: reason.PeerTokenRight, Subject: "Secret " + cluster.Namespace + "/" + monlist.PeerTokenName(cluster.Name),
	}, nil
}

// write stores a change on behalf of the leader, after waiting for the leader's rate limit.
func (k *Keeper) write(ctx context.Context, cluster inventory.Cluster, change store.RookMemoryChange) error {
	if err := k.store.WaitForWrite(ctx, cluster.Namespace); err != nil {
		return err
	}
	change.Manager = v1alpha1.Manager
	return k.store.WriteRookMemory(ctx, cluster, change)
}

// RequestReconcile makes Rook reconcile the CephCluster. It creates a ConfigMap that the CephCluster controls and
// deletes it again, because Rook reacts to the deletion of such an object.
func (k *Keeper) RequestReconcile(ctx context.Context, cluster inventory.Cluster) error {
	key := cluster.Namespace + "/" + v1alpha1.ReloadName
	signal := NewReloadSignal(cluster)
	// The ConfigMap already exists if a previous leader stopped between the two writes.
	if err := k.writer.Create(ctx, signal,
		client.FieldOwner(v1alpha1.Manager)); client.IgnoreAlreadyExists(err) != nil {
		return fmt.Errorf("create ConfigMap %s: %w", key, inventory.DeniedWrite("ConfigMap", v1alpha1.ReloadName, err))
	}
	if err := k.writer.Delete(ctx, signal); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete ConfigMap %s: %w", key, inventory.DeniedWrite("ConfigMap", v1alpha1.ReloadName, err))
	}
	return nil
}

// NewReloadSignal returns the ConfigMap whose deletion makes Rook reconcile the cluster.
func NewReloadSignal(cluster inventory.Cluster) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		Namespace:       cluster.Namespace,
		Name:            v1alpha1.ReloadName,
		Labels:          v1alpha1.ManagedLabels(),
		OwnerReferences: []metav1.OwnerReference{inventory.ControlledBy(cluster)},
	}
}

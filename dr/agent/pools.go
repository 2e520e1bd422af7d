package agent

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// assignment is what the agent's CephClient tells it. The zero value stands for an agent without a CephClient.
type assignment struct {
	pools []string
	// applied is the generation of the CephClient that Rook has applied. A session keeps the caps that it has started
	// with, so the agent has to log in again when Rook has changed them.
	applied int64
}

func (a assignment) equal(other assignment) bool {
	return slices.Equal(a.pools, other.pools) && a.applied == other.applied
}

// poolFollower runs an agent without --pool, which takes its pools from the CephClient that connect maintains.
type poolFollower struct {
	client    client.Client
	namespace string
	log       *slog.Logger
	metrics   *collector
	// work looks after the pools until isCurrent returns false.
	work func(ctx context.Context, pools []string, isCurrent func(context.Context) bool)

	// hasLoggedIdle keeps an agent that idles for months from filling its log.
	hasLoggedIdle bool
}

// run works or idles until the context ends.
func (f *poolFollower) run(ctx context.Context, period time.Duration) {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if err := f.follow(ctx); err != nil && ctx.Err() == nil {
			f.log.Error("the round has failed", "error", err)
		}
	}, period)
}

// follow works for as long as the agent has pools, and starts afresh whenever they change. It then idles for one round.
func (f *poolFollower) follow(ctx context.Context) error {
	for ctx.Err() == nil {
		current, err := f.readAssignment(ctx)
		if err != nil {
			return err
		}
		if len(current.pools) == 0 {
			return f.idle(ctx)
		}
		f.hasLoggedIdle = false
		f.log.Info("looking after the pools of the agent's CephClient", "pools", current.pools)
		f.work(ctx, current.pools, func(ctx context.Context) bool {
			latest, err := f.readAssignment(ctx)
			if err != nil {
				f.log.Warn("the agent keeps its pools, because it can't read its CephClient", "error", err)
				return true
			}
			return latest.equal(current)
		})
	}
	return nil
}

func (f *poolFollower) readAssignment(ctx context.Context) (assignment, error) {
	user := kube.Object(schema.GroupVersionKind{
		Group: rook.CephGroup, Version: rook.CephAPIVersion, Kind: rook.CephClientKind,
	})
	key := client.ObjectKey{Namespace: f.namespace, Name: v1alpha1.AgentName}
	err := f.client.Get(ctx, key, user)
	if apierrors.IsNotFound(err) || meta.IsNoMatchError(err) {
		return assignment{}, nil
	}
	if err != nil {
		return assignment{}, kube.Failed(err, "read CephClient %s", key)
	}
	if user.GetDeletionTimestamp() != nil {
		return assignment{}, nil
	}
	applied, _, _ := unstructured.NestedInt64(user.Object, "status", "observedGeneration")
	// The data pools don't have a cap for the mgr.
	return assignment{pools: rook.ClientPools(user, "mgr"), applied: applied}, nil
}

var errProtectedWithoutPools = errors.New("this cluster has protected volumes, but the volume agent has no pools, so " +
	"nothing verifies their copies. Run connect for the mirrored pools")

// idle is the round of an agent without pools. It fails if the cluster has protected volumes, so that the alert
// VolumeAgentMissing fires.
func (f *poolFollower) idle(ctx context.Context) error {
	volumes := &corev1.PersistentVolumeList{}
	if err := f.client.List(ctx, volumes); err != nil {
		return kube.Failed(err, "list the PersistentVolumes")
	}
	if slices.ContainsFunc(volumes.Items, f.isProtectedHere) {
		return errProtectedWithoutPools
	}
	if !f.hasLoggedIdle {
		f.log.Info("the volume agent idles until connect has given it a pool")
		f.hasLoggedIdle = true
	}
	f.metrics.set(Report{PeerErr: errNoPeerKey}, time.Now())
	return f.clearStandbyClaims(ctx)
}

func (f *poolFollower) isProtectedHere(pv corev1.PersistentVolume) bool {
	isHere := pv.Spec.CSI != nil && pv.Spec.CSI.VolumeAttributes["clusterID"] == f.namespace
	return isHere && (&pvc.Volume{PV: &pv}).IsMarked()
}

// clearStandbyClaims empties the list that the last round before a disconnect has left. The admission policy would
// otherwise refuse PVCs of these names for good.
func (f *poolFollower) clearStandbyClaims(ctx context.Context) error {
	list := &v1alpha1.StandbyClaims{}
	key := client.ObjectKey{Namespace: f.namespace, Name: v1alpha1.AgentName}
	if err := f.client.Get(ctx, key, list); client.IgnoreNotFound(err) != nil {
		return kube.Failed(err, "read StandbyClaims %s", key)
	}
	if len(list.Volumes) == 0 {
		return nil
	}
	list.Volumes = nil
	if err := f.client.Update(ctx, list, client.FieldOwner(v1alpha1.Manager)); err != nil {
		return kube.Failed(err, "empty StandbyClaims %s", key)
	}
	return nil
}

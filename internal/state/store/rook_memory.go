package store

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
)

// AdmissionManager is the field manager for the webhook's writes to the status.
const AdmissionManager = v1alpha1.Manager + "-admission"

// RookMemory returns what is known about the mon list in the memory of Rook's operator. Only the CephClusterAddresses
// of the given CephCluster counts, because the object of a deleted CephCluster may still exist.
//
// It reads from the API server, because Rook writes its mon list only milliseconds before the objects that depend on
// it. If that read fails, it returns the last successful result, if there is one.
func (s *Store) RookMemory(ctx context.Context, namespace, cluster string) (monlist.RookMemory, error) {
	latest, err := s.latestRookMemory(ctx, namespace, cluster)
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		s.rookMemory[namespace] = latest
	}
	if last, known := s.rookMemory[namespace]; known {
		return last, nil
	}
	return monlist.RookMemory{}, fmt.Errorf("read the mon addresses in Rook's memory: %w", err)
}

func (s *Store) latestRookMemory(ctx context.Context, namespace, cluster string) (monlist.RookMemory, error) {
	objects, err := s.LatestObjects(ctx, namespace)
	if err != nil {
		return monlist.RookMemory{}, err
	}
	uid, err := s.NamespaceUID(ctx, namespace)
	if err != nil {
		return monlist.RookMemory{}, err
	}
	for i := range objects {
		if o := &objects[i]; o.Name == cluster && !o.IsRestored {
			return monlist.ReadRookMemory(o.Status.RookMemory, o.ResourceVersion, uid), nil
		}
	}
	return monlist.ReadRookMemory(v1alpha1.RookMemory{}, "", uid), nil
}

// RookMemoryChange is a write of status.rookMemory.
type RookMemoryChange struct {
	// Before and After are compared, and only the fields that differ are written.
	Before, After monlist.RookMemory
	// Manager is the field manager.
	Manager client.FieldOwner
	// OnlyIfUnchanged makes the write a conflict if the object has changed since Before was read.
	OnlyIfUnchanged bool
}

// WriteRookMemory applies a change to status.rookMemory, and creates the CephClusterAddresses if it is missing.
func (s *Store) WriteRookMemory(ctx context.Context, cluster inventory.Cluster, change RookMemoryChange) error {
	err := s.patchRookMemory(ctx, cluster, change)
	if apierrors.IsNotFound(err) {
		// NotFound can also mean that the CRD is missing. In that case the create fails too, and its error is returned.
		err = client.IgnoreAlreadyExists(s.writer.Create(ctx, NewObject(cluster), change.Manager))
		if err == nil {
			err = s.patchRookMemory(ctx, cluster, change)
		}
	}
	if err != nil {
		return fmt.Errorf("store the mon addresses in Rook's memory in CephClusterAddresses %s/%s: %w",
			cluster.Namespace, cluster.Name, err)
	}
	return nil
}

func (s *Store) patchRookMemory(ctx context.Context, cluster inventory.Cluster, change RookMemoryChange) error {
	var before, after map[string]any
	if err := errors.Join(convert(change.Before.Stored, &before), convert(change.After.Data(), &after)); err != nil {
		return err
	}
	stored := NewObject(cluster)
	updated := NewObject(cluster)
	stored.Object["status"] = map[string]any{"rookMemory": before}
	updated.Object["status"] = map[string]any{"rookMemory": after}
	if change.OnlyIfUnchanged {
		updated.SetResourceVersion(change.Before.Version)
	}
	if err := s.writer.Status().Patch(ctx, updated, client.MergeFrom(stored), change.Manager); err != nil {
		return err
	}
	if _, isKept, _ := unstructured.NestedMap(updated.Object, "status", "rookMemory"); !isKept && len(after) > 0 {
		return errors.New("the CRD has no field status.rookMemory: install the CRD of this release")
	}
	return nil
}

package store

import (
	"context"
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// WriteRejection replaces the entry for a type of daemon in status.rejected. Every replica may call it.
func (s *Store) WriteRejection(
	ctx context.Context, cluster inventory.Cluster, kind rook.Type, rejection v1alpha1.Rejection,
) error {
	patch, err := json.Marshal(map[string]any{
		"status": map[string]any{"rejected": map[rook.Type]v1alpha1.Rejection{kind: rejection}},
	})
	if err == nil {
		err = s.writer.Status().Patch(ctx, NewObject(cluster), client.RawPatch(types.MergePatchType, patch),
			client.FieldOwner(AdmissionManager))
	}
	if err != nil {
		return fmt.Errorf("store a rejection in CephClusterAddresses %s/%s: %w", cluster.Namespace, cluster.Name, err)
	}
	return nil
}

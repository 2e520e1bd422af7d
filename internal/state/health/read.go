package health

import (
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
)

// ReadInput builds the input of Diagnose from a snapshot and the status that the leader has stored for its CephCluster.
func ReadInput(ctx context.Context, v *view.View, snapshot inventory.Snapshot, now time.Time) (Input, error) {
	in := Input{Snapshot: snapshot, Now: now}
	if snapshot.Cluster == nil {
		return in, nil
	}
	objects, err := v.Addresses(ctx, snapshot.Namespace)
	for i := range objects {
		if object := &objects[i]; object.Name == snapshot.Cluster.Name {
			in.Reported = object.Status
			in.RookMemory = monlist.ReadRookMemory(object.Status.RookMemory, object.ResourceVersion, in.NamespaceUID)
		}
	}
	return in, err
}

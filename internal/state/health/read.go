package health

import (
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
)

// ReadInput builds the input of Diagnose from a snapshot, the status that the leader has stored for its CephCluster,
// and the objects that serve its addresses.
func ReadInput(ctx context.Context, v *view.View, snapshot inventory.Snapshot, now time.Time) (Input, error) {
	in, err := ReadReported(ctx, v, snapshot, now)
	if err != nil {
		return Input{}, err
	}
	in.Unserved = v.Unserved(ctx, snapshot)
	return in, nil
}

// ReadReported is like ReadInput, but only reads the stored status.
func ReadReported(ctx context.Context, v *view.View, snapshot inventory.Snapshot, now time.Time) (Input, error) {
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

package health

import (
	"context"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
)

// ReadInput builds the input of Diagnose from a snapshot, the status that the leader has stored for its CephCluster,
// and the objects that serve its addresses.
func ReadInput(ctx context.Context, v *view.View, snapshot inventory.Snapshot, now time.Time) (Input, error) {
	in, err := ReadReported(ctx, v, snapshot, now)
	if err != nil {
		return Input{}, err
	}
	var isDenied bool
	if in.Unserved, isDenied = v.Unserved(ctx, snapshot); isDenied {
		in.Unserved = in.ReportedUnserved()
	}
	return in, nil
}

// unservedCodes are the states that come from the objects that serve an address.
var unservedCodes = []reason.Code{
	reason.ServiceUnexpected, reason.AllocationLost, reason.GlobalIPNotAllocated, reason.InternalServiceDeleted,
	reason.InternalServiceBroken, reason.LoadBalancerUnsuitable,
}

// ReportedUnserved returns the leader's verdict on the objects that serve the addresses, in the form of Unserved. It is
// for a user who isn't allowed to read those objects.
func (in Input) ReportedUnserved() map[string]reason.Reason {
	faults := map[string]reason.Reason{}
	for _, d := range in.Daemons {
		if code := in.Reported.Unhealthy[store.Key(d.Daemon.Name())]; slices.Contains(unservedCodes, code) {
			faults[d.Daemon.Name()] = reason.Reason{
				Code: code, Detail: "rook-clusterset has reported this, but you aren't allowed to read the objects",
			}
		}
	}
	return faults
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

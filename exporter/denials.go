package exporter

import (
	"context"
	"errors"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// errPostponed means that a reconcile didn't attempt a write that may still be needed. If the API server denied that
// write earlier, the denial stays in the status.
var errPostponed = errors.New("the write is postponed")

// creationRetry is how long to remember why a new OSD couldn't be created. It is longer than Rook waits between two
// attempts, which is at most 1,000 seconds.
const creationRetry = 30 * time.Minute

// denialKey returns the key under which the store keeps a denied write of this request.
func denialKey(req request) string { return "export " + req.Name }

// reportDenial takes the result of a reconcile, and records whether the API server denied one of its writes. It emits
// an event for a new denial, and returns the result to pass on to the controller. A denied write is retried after as
// long as it has been denied so far, within minRetryDelay and maxRetryDelay.
func (c clusterReconciler) reportDenial(
	ctx context.Context, req request, requeueAfter time.Duration, err error,
) (time.Duration, error) {
	denial, isDenied := errors.AsType[*inventory.Denial](err)
	switch {
	case err == nil:
		c.store.ClearDenial(req.Namespace, denialKey(req))
		return requeueAfter, nil
	case errors.Is(err, errPostponed):
		return requeueAfter, nil
	case !isDenied:
		return 0, err
	}
	if c.store.SetDenial(req.Namespace, denialKey(req), *denial, c.Now()) {
		n := clusterEvent{
			code: reason.WriteDenied, action: denial.Action(), subject: "CephCluster " + c.cluster.Name,
			detail: denial.State(req.Namespace).Detail,
		}
		name := ""
		if daemon, ofDaemon := denial.Daemon(req.Namespace); ofDaemon {
			n.subject = daemon.String()
			name = daemon.Name()
		}
		c.emit(ctx, name, n)
	}
	denied := c.Now().Sub(c.store.Denial(req.Namespace, denialKey(req)).Since)
	return min(max(denied, minRetryDelay), maxRetryDelay), nil
}

// waitsForRook returns whether the export of a new OSD was denied and Rook hasn't retried the OSD yet. Between Rook's
// attempts, no object in the cluster mentions the OSD, so the denial has to be kept explicitly.
func (c clusterReconciler) waitsForRook(in input) bool {
	if in.daemon.Type != rook.OSD || in.deployment != nil || in.prepared || in.export.Exists {
		return false
	}
	denial := c.store.Denial(in.daemon.Namespace, denialKey(request{Name: in.daemon.Name()}))
	return denial != nil && in.now.Sub(denial.Last) < creationRetry
}

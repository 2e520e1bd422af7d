package exporter

import (
	"context"
	"errors"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// errPostponed means that a reconcile did not try a write that may still be needed. So an earlier denial of that write
// stays.
var errPostponed = errors.New("the write is postponed")

// creationRetry is longer than Rook waits before it tries again to create an OSD. Its backoff ends at 1,000 s.
const creationRetry = 30 * time.Minute

// taskOf returns the name under which the view has the denied write of a request.
func taskOf(to request) string { return "export " + to.Name }

// reportDenial records whether a reconcile ended with a denied write, and creates an event for a new denial. It returns
// the result of the reconcile. A denied write is repeated after as long as it has been denied, within limits.
func (c clusterReconciler) reportDenial(
	ctx context.Context, to request, requeueAfter time.Duration, err error,
) (time.Duration, error) {
	denial, isDenied := errors.AsType[*inventory.Denial](err)
	switch {
	case err == nil:
		c.store.ClearDenial(to.Namespace, taskOf(to))
		return requeueAfter, nil
	case errors.Is(err, errPostponed):
		return requeueAfter, nil
	case !isDenied:
		return 0, err
	}
	if c.store.SetDenial(to.Namespace, taskOf(to), *denial, c.Now()) {
		n := note{
			code: reason.WriteDenied, action: denial.Action(), subject: "CephCluster " + c.cluster.Name,
			detail: denial.State(to.Namespace).Detail,
		}
		name := ""
		if daemon, ofDaemon := denial.Daemon(to.Namespace); ofDaemon {
			n.subject = daemon.String()
			name = daemon.Name()
		}
		c.record(ctx, name, n)
	}
	denied := c.Now().Sub(c.store.Denial(to.Namespace, taskOf(to)).Since)
	return min(max(denied, minRetryDelay), maxRetryDelay), nil
}

// waitsForRook returns whether the export of a new OSD was denied, and Rook has not tried the OSD again yet. Between
// its attempts, no object of the cluster names the OSD.
func (c clusterReconciler) waitsForRook(in input) bool {
	if in.daemon.Type != rook.OSD || in.deployment != nil || in.prepared || in.export.Exists {
		return false
	}
	denial := c.store.Denial(in.daemon.Namespace, taskOf(request{Name: in.daemon.Name()}))
	return denial != nil && in.now.Sub(denial.Last) < creationRetry
}

package exporter

import (
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
)

// The bounds of the interval at which an export that is no longer needed is checked again.
const (
	maxDisabledDelay = 10 * time.Minute
	minDisabledDelay = 500 * time.Millisecond
)

// runDisabled handles a request in a namespace that isn't enabled. It doesn't change anything, but emits an event if
// managed exports remain there, or if Rook's own mode can't work there.
func (c clusterReconciler) runDisabled(ctx context.Context, req request) (time.Duration, error) {
	if req.Name != "" {
		// A single event covers all exports, so hand over to the request for the whole namespace.
		c.Enqueue(request{Namespace: req.Namespace})
		return 0, nil
	}
	// Forget the shared input, so that all daemons are reconciled when the namespace is enabled again.
	c.state.SetSharedInput(nil)
	remaining, err := c.view.ManagedExports(ctx, req.Namespace)
	if err != nil {
		return 0, err
	}
	if len(remaining) == 0 {
		var events []clusterEvent
		if skip := c.cluster.SkipReason(); skip.Code == reason.RooksModeWithoutID {
			events = append(events, c.problemEvent(skip))
		}
		c.emitIfChanged(ctx, "", events)
		return 0, nil
	}
	// The cache may be stale, so confirm with the API server before warning the admin.
	namespace, err := c.view.LatestNamespace(ctx, req.Namespace)
	if err != nil {
		return 0, err
	}
	if namespace == nil || namespace.DeletionTimestamp != nil || settings.Read(namespace).Enabled {
		return 0, nil
	}
	c.emitIfChanged(ctx, remaining[0], []clusterEvent{{
		code: reason.NamespaceDisabled, subject: "Namespace " + req.Namespace,
		detail: "restore the " + v1alpha1.EnabledLabel +
			"=true label, which migrates daemons that lost their global IPs, or delete the exports " +
			"once no daemon advertises a global IP",
	}})
	return c.disabledDelay(), nil
}

func (c clusterReconciler) disabledDelay() time.Duration {
	return min(max(c.grace/4, minDisabledDelay), maxDisabledDelay)
}

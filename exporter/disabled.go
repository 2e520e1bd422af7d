package exporter

import (
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/settings"
)

// The bounds of the delay between two checks of an export that is no longer needed.
const (
	maxDisabledDelay = 10 * time.Minute
	minDisabledDelay = 500 * time.Millisecond
)

// runDisabled reports the exports that remain in a disabled namespace.
func (c clusterReconciler) runDisabled(ctx context.Context, to request) (time.Duration, error) {
	if to.Name != "" {
		// One event reports all exports.
		c.Enqueue(request{Namespace: to.Namespace})
		return 0, nil
	}
	// All daemons are reconciled after the namespace is enabled again.
	c.state.SetSharedInput(nil)
	remaining, err := c.view.ManagedExports(ctx, to.Namespace)
	if err != nil {
		return 0, err
	}
	if len(remaining) == 0 {
		return 0, nil
	}
	// The cache can be outdated.
	namespace, err := c.view.LatestNamespace(ctx, to.Namespace)
	if err != nil {
		return 0, err
	}
	if namespace == nil || namespace.DeletionTimestamp != nil || settings.Read(namespace).Enabled {
		return 0, nil
	}
	c.recordNews(ctx, remaining[0], []note{{
		code: reason.NamespaceDisabled, subject: "Namespace " + to.Namespace,
		detail: "restore the " + v1alpha1.EnabledLabel +
			"=true label, which migrates daemons that lost their global IPs, or delete the exports " +
			"once no daemon advertises a global IP",
	}})
	return c.disabledDelay(), nil
}

func (c clusterReconciler) disabledDelay() time.Duration {
	return min(max(c.grace/4, minDisabledDelay), maxDisabledDelay)
}

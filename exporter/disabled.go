package exporter

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// The bounds of the delay between two checks of a disabled namespace, or of a daemon of a disabled type, that has
// exports.
const (
	maxDisabledDelay = 10 * time.Minute
	minDisabledDelay = 500 * time.Millisecond
)

// runDisabled reports the exports that remain in a disabled namespace. If an admin asks for it, it removes those that
// no daemon uses.
func (t clusterReconciler) runDisabled(ctx context.Context, to request) (time.Duration, error) {
	if to.Name != "" {
		// One event reports all exports.
		t.Enqueue(request{Namespace: to.Namespace})
		return 0, nil
	}
	// All daemons are reconciled after the namespace is enabled again.
	t.state.SetSharedInput(nil)
	remaining, err := t.view.ManagedExports(ctx, to.Namespace)
	if err != nil {
		return 0, err
	}
	if len(remaining) == 0 {
		return 0, nil
	}
	disabled, cleanup, err := t.view.Disabled(ctx, to.Namespace)
	if err != nil {
		return 0, err
	}
	if !disabled {
		return 0, nil
	}
	t.recordNews(ctx, remaining[0], []note{{
		code: reason.NamespaceDisabled, subject: "Namespace " + to.Namespace,
		detail: "label it " + v1alpha1.EnabledLabel +
			"=true again, which migrates daemons that lost their global IPs, or delete its exports " +
			"once no daemon advertises a global IP",
	}})
	if !cleanup {
		return t.disabledDelay(), nil
	}
	if err := t.view.AwaitCaches(ctx, to.Namespace); err != nil {
		return 0, err
	}
	var denied error
	for _, name := range remaining {
		err := t.cleanUp(ctx, to.Namespace, name)
		if _, isDenied := errors.AsType[*inventory.Denial](err); isDenied {
			denied = err
		} else if err != nil {
			logf.FromContext(ctx).Error(err, "Failed to clean up an export", "daemon", name)
		}
	}
	leftovers, err := t.removeLeftovers(ctx)
	return sooner(t.disabledDelay(), leftovers), cmp.Or(denied, err)
}

func (t clusterReconciler) disabledDelay() time.Duration {
	return min(max(t.grace/4, minDisabledDelay), maxDisabledDelay)
}

// cleanUp removes the export of a daemon after the grace period in which no daemon uses its global IP.
func (t clusterReconciler) cleanUp(ctx context.Context, namespace, name string) error {
	kind, id, ok := rook.ParseName(name)
	if !ok {
		return nil
	}
	f, err := t.gather(ctx, resolver.Live,
		rook.Daemon{Type: kind, ID: id, Namespace: namespace, Cluster: t.cluster.Name})
	if err != nil {
		return err
	}
	if !f.export.Exists || !f.export.Managed {
		return nil
	}
	advertisers, err := t.view.Advertisers(ctx, f.export.GlobalIP)
	if err != nil {
		return err
	}
	return t.execute(ctx, f, makeCleanupPlan(f, len(advertisers) > 0))
}

// makeCleanupPlan returns the plan for an export that is no longer wanted. advertised is true if a daemon advertises
// its global IP.
func makeCleanupPlan(f input, advertised bool) step {
	p := planner{input: f}
	p.planCleanup(f.usesGlobalIP(advertised))
	return p.step
}

// usesGlobalIP returns whether a daemon can be at the global IP of the export.
func (f input) usesGlobalIP(advertised bool) bool {
	at := f.export.GlobalIP
	if f.move != nil || at.IsValid() && (f.listed == at || advertised) {
		return true
	}
	if f.deployment == nil {
		return false
	}
	address, ok := rook.Address(f.deployment)
	switch {
	case !ok:
		// A stopped mon starts where it was.
		return f.export.Advertised.IsValid()
	case address == at:
		return true
	case f.deployment.Spec.Template.Spec.HostNetwork:
		return false
	}
	// Only an export can have given it any other address than its ClusterIP.
	return f.service == nil || !slices.Contains(rook.ClusterIPs(f.service), address)
}

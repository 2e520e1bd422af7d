package exporter

import (
	"context"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// needsExport returns whether the export of a daemon is kept up: its target is a global IP, or it can still be at one.
// A type that the namespace does not enable gets no new export.
func (f input) needsExport() bool {
	kind := f.daemon.Type
	isEnabled := kind.IsMonOrOSD() || slices.Contains(f.cluster.Settings.Types, kind)
	switch {
	case f.cluster.Provider.LacksExportKind:
		return false
	case f.cluster.TargetOf(f.observed()).Kind == inventory.GlobalIP:
		return isEnabled || f.export.Exists
	}
	return isEnabled && f.usesGlobalIP(false)
}

// runUnneeded creates no export, and removes an existing one after the grace period.
func (t clusterReconciler) runUnneeded(ctx context.Context, f input) (time.Duration, error) {
	s := makeUnneededPlan(f)
	if s.release {
		// The removal needs the API server, and the daemons of other namespaces.
		return t.disabledDelay(), t.cleanUp(ctx, f.daemon)
	}
	return s.requeueAfter, t.execute(ctx, f, s)
}

func makeUnneededPlan(f input) step {
	p := planner{in: f}
	wanted := p.in.export.Export
	// Rook creates a mon that has lost its Deployment again at this address.
	wanted.Advertised = p.advertised()
	wanted.New = false
	switch {
	case p.in.export.Managed:
		p.planOrphan(&wanted, p.in.usesGlobalIP(false))
	case p.in.deployment == nil && !p.in.listed.IsValid():
		wanted.Record = inventory.Record{}
	case p.in.daemon.Type == rook.Mon, p.in.usesGlobalIP(false):
		wanted.ForgetAddress()
		wanted.FormerIP = p.formerIP(wanted)
		wanted.OrphanedSince = time.Time{}
	default:
		wanted.Record = inventory.Record{}
	}
	if !p.step.release {
		p.recordAs(wanted)
	}
	return p.step
}

// cleanUp removes the export of a daemon after the grace period in which no daemon uses its global IP.
func (t clusterReconciler) cleanUp(ctx context.Context, daemon rook.Daemon) error {
	f, err := t.gather(ctx, resolver.Live, daemon)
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
	p := planner{in: f}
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

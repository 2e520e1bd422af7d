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
func (in input) needsExport() bool {
	kind := in.daemon.Type
	isEnabled := kind.IsMonOrOSD() || slices.Contains(in.cluster.Settings.Types, kind)
	switch {
	case in.cluster.Provider.LacksExportKind:
		return false
	case in.cluster.TargetOf(in.observed()).Kind == inventory.GlobalIP:
		return isEnabled || in.export.Exists
	}
	return isEnabled && in.usesGlobalIP(false)
}

// runUnneeded creates no export, and removes an existing one after the grace period.
func (c clusterReconciler) runUnneeded(ctx context.Context, in input) (time.Duration, error) {
	if err := c.withdrawIfHarmful(ctx, in); err != nil {
		return 0, err
	}
	s := makeUnneededPlan(in)
	if s.release {
		// The removal needs the API server, and the daemons of other namespaces.
		return c.disabledDelay(), c.cleanUp(ctx, in.daemon)
	}
	return s.requeueAfter, c.execute(ctx, in, s)
}

func makeUnneededPlan(in input) step {
	p := planner{in: in}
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
func (c clusterReconciler) cleanUp(ctx context.Context, daemon rook.Daemon) error {
	in, err := c.gather(ctx, resolver.Live, daemon)
	if err != nil {
		return err
	}
	if !in.export.Exists || !in.export.Managed {
		return nil
	}
	advertisers, err := c.view.Advertisers(ctx, in.export.GlobalIP)
	if err != nil {
		return err
	}
	return c.execute(ctx, in, makeCleanupPlan(in, len(advertisers) > 0))
}

// makeCleanupPlan returns the plan for an export that is no longer wanted. advertised is true if a daemon advertises
// its global IP.
func makeCleanupPlan(in input, advertised bool) step {
	p := planner{in: in}
	p.planCleanup(in.usesGlobalIP(advertised))
	return p.step
}

// usesGlobalIP returns whether a daemon can be at the global IP of the export.
func (in input) usesGlobalIP(advertised bool) bool {
	at := in.export.GlobalIP
	if in.move != nil || at.IsValid() && (in.listed == at || advertised) {
		return true
	}
	if in.deployment == nil {
		return false
	}
	address, ok := rook.Address(in.deployment)
	switch {
	case !ok:
		// A stopped mon starts where it was.
		return in.export.Advertised.IsValid()
	case address == at:
		return true
	case in.deployment.Spec.Template.Spec.HostNetwork:
		return false
	}
	// Only an export can have given it any other address than its ClusterIP.
	return in.service == nil || !slices.Contains(rook.ClusterIPs(in.service), address)
}

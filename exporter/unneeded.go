package exporter

import (
	"context"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// needsExport returns whether the daemon's export should be maintained. That is the case if the daemon is meant to have
// a global IP, or may still be using one. An MDS or mgr doesn't get a new export unless the namespace enables its type.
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

// runUnneeded reconciles a daemon that doesn't need an export. It never creates one, and removes an existing one after
// the grace period.
func (c clusterReconciler) runUnneeded(ctx context.Context, in input) (time.Duration, error) {
	if err := c.withdrawIfHarmful(ctx, in); err != nil {
		return 0, err
	}
	s := makeUnneededPlan(in)
	if s.release {
		// Before deleting anything, cleanUp checks again with the API server, and looks at the daemons of other
		// namespaces.
		return c.disabledDelay(), c.cleanUp(ctx, in.daemon)
	}
	return s.requeueAfter, c.execute(ctx, in, s)
}

// makeUnneededPlan is the counterpart of makePlan for a daemon that doesn't need an export.
func makeUnneededPlan(in input) step {
	p := planner{in: in}
	wanted := p.in.export.Export
	// Keep a mon's address. If the mon loses its Deployment, Rook recreates it at the same address.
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

// cleanUp removes a daemon's export once no daemon has used its global IP for the whole grace period.
func (c clusterReconciler) cleanUp(ctx context.Context, daemon rook.Daemon) error {
	in, err := c.readInput(ctx, resolver.Live, daemon)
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

// makeCleanupPlan returns the step for an export that is no longer wanted. advertised is true if any daemon advertises
// the export's global IP.
func makeCleanupPlan(in input, advertised bool) step {
	p := planner{in: in}
	p.planCleanup(in.usesGlobalIP(advertised))
	return p.step
}

// usesGlobalIP returns whether a daemon may still be using the export's global IP. advertised is true if the caller has
// already found a daemon that advertises it.
func (in input) usesGlobalIP(advertised bool) bool {
	at := in.export.GlobalIP
	isListedOrAdvertised := in.listed == at || advertised
	isInUse := at.IsValid() && isListedOrAdvertised
	if in.move != nil || isInUse {
		return true
	}
	if in.deployment == nil {
		return false
	}
	address, ok := rook.Address(in.deployment)
	switch {
	case !ok:
		// A mon that was stopped for maintenance comes back at the address that it had before.
		return in.export.Advertised.IsValid()
	case address == at:
		return true
	case in.deployment.Spec.Template.Spec.HostNetwork:
		return false
	}
	// An address other than the daemon's ClusterIP can only have come from an export.
	return in.service == nil || !slices.Contains(rook.ClusterIPs(in.service), address)
}

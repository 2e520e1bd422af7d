package exporter

import (
	"context"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// needsExport returns whether the export of a daemon is kept up: its target is a global IP, or it can still be at one.
// Our policies allow no new export for a type that the namespace does not enable.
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
		return t.disabledDelay(), t.cleanUp(ctx, f.daemon.Namespace, f.daemon.Name())
	}
	return s.requeueAfter, t.execute(ctx, f, s)
}

func makeUnneededPlan(f input) step {
	p := planner{input: f}
	wanted := p.export.Export
	// Rook creates a mon that has lost its Deployment again at this address.
	wanted.Advertised = p.advertised()
	wanted.New = false
	switch {
	case p.export.Managed:
		p.planOrphan(&wanted, p.usesGlobalIP(false))
	case p.deployment == nil && !p.listed.IsValid():
		wanted.Record = inventory.Record{}
	case p.daemon.Type == rook.Mon, p.usesGlobalIP(false):
		wanted.ForgetAddress()
		wanted.FormerIP = p.formerIP(wanted)
		wanted.OrphanedSince = time.Time{}
	default:
		wanted.Record = inventory.Record{}
	}
	if !p.release {
		p.recordAs(wanted)
	}
	return p.step
}

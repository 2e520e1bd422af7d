package exporter

import (
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// needsExport returns whether the export of a daemon is kept up during a rollback: the daemon can still be at its
// global IP.
func (f input) needsExport() bool {
	return !f.cluster.NoExportKind && (f.move != nil || f.usesGlobalIP(false))
}

// runRolledBack creates no export, and removes an existing one after the grace period.
func (t clusterReconciler) runRolledBack(ctx context.Context, f input) (time.Duration, error) {
	s := makeRollbackPlan(f)
	if !s.remove.isEmpty() {
		// The removal needs the API server, and the daemons of other namespaces.
		return t.disabledDelay(), t.cleanUp(ctx, f.daemon.Namespace, f.daemon.Name())
	}
	return s.requeueAfter, t.execute(ctx, f, s)
}

func makeRollbackPlan(f input) step {
	p := planner{input: f}
	wanted := p.export.Export
	// Rook creates a mon that has lost its Deployment again at this address.
	wanted.Advertised = p.advertised()
	wanted.New = false
	switch {
	case p.export.Managed:
		p.planOrphan(&wanted, false)
	case p.deployment == nil && !p.listed.IsValid():
		wanted.Record = inventory.Record{}
	case p.daemon.Type == rook.Mon, p.usesGlobalIP(false):
		wanted.ForgetAddress()
		wanted.FormerIP = p.formerIP(wanted)
		wanted.OrphanedSince = time.Time{}
	default:
		wanted.Record = inventory.Record{}
	}
	if p.remove.isEmpty() {
		p.recordAs(wanted)
	}
	return p.step
}

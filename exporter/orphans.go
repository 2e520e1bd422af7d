package exporter

import (
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// alive returns whether the daemon exists or may be created at any moment.
//
// A mon counts as long as it is in the mon endpoints or has a Service, because Rook is then still creating or removing
// it, which can take a long time. An OSD's Service proves nothing, because rook-clusterset creates it. So an OSD that
// Rook doesn't create within the grace period is treated as an orphan.
func (p *planner) alive() bool {
	isKnownToRook := p.in.listed.IsValid() || p.in.service != nil
	isKnownMon := p.in.daemon.Type == rook.Mon && isKnownToRook
	return p.hasOrAwaitsDeployment() || isKnownMon
}

// planOrphan records when a daemon went missing, and releases its export once the grace period has passed. The grace
// period exists because a released global IP may never come back.
func (p *planner) planOrphan(wanted *inventory.Export, alive bool) {
	if alive {
		wanted.OrphanedSince = time.Time{}
		return
	}
	isRemovedMon := p.in.daemon.Type == rook.Mon && !p.alive()
	if isRemovedMon {
		// Rook has deleted the mon's Service, so its global IP may already belong to another daemon.
		wanted.ForgetAddress()
	}
	if inventory.IgnoreFuture(wanted.OrphanedSince, p.in.now).IsZero() {
		wanted.OrphanedSince = p.in.now.UTC().Truncate(time.Second)
	}
	grace := p.in.grace
	if isRemovedMon && p.in.cluster.Provider.ChoosesAddresses && p.in.endpoints != nil {
		// Rook has removed the mon from the mon endpoints. Free its address right away, so that the next mon reuses it
		// and old peer tokens still point to a live mon.
		grace = 0
	}
	if remaining := grace - p.in.now.Sub(wanted.OrphanedSince); remaining > 0 {
		p.requeue(remaining)
		return
	}
	p.step.release = true
	p.report(reason.ExportRemoved, "%s", p.in.exportName())
}

// planCleanup records when an export became unused, and releases it once the grace period has passed.
func (p *planner) planCleanup(used bool) {
	wanted := p.in.export.Export
	p.planOrphan(&wanted, used)
	if !p.step.release {
		p.recordAs(wanted)
	}
}

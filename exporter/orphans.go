package exporter

import (
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// alive returns whether the daemon exists or can be created at any moment. While the Service of a mon exists, Rook is
// creating or removing the mon, which can take long. The Service of an OSD is no sign, because rook-clusterset creates
// it. An OSD that Rook does not create within the grace period is an orphan.
func (p *planner) alive() bool {
	isKnownMon := p.in.daemon.Type == rook.Mon && (p.in.listed.IsValid() || p.in.service != nil)
	return p.expected() || isKnownMon
}

// planOrphan records since when a daemon is missing, and removes its managed objects after the grace period. An earlier
// removal would release the global IP for good.
func (p *planner) planOrphan(wanted *inventory.Export, alive bool) {
	if alive {
		wanted.OrphanedSince = time.Time{}
		return
	}
	isRemovedMon := p.in.daemon.Type == rook.Mon && !p.alive()
	if isRemovedMon {
		// Rook has deleted its Service, so another daemon can have its global IP.
		wanted.ForgetAddress()
	}
	if inventory.Past(wanted.OrphanedSince, p.in.now).IsZero() {
		wanted.OrphanedSince = p.in.now.UTC().Truncate(time.Second)
	}
	grace := p.in.grace
	if isRemovedMon && p.in.cluster.Provider.ChoosesAddresses && p.in.endpoints != nil {
		// Rook has removed it from the list. The next mon takes its address, which old peer tokens still have.
		grace = 0
	}
	if remaining := grace - p.in.now.Sub(wanted.OrphanedSince); remaining > 0 {
		p.requeue(remaining)
		return
	}
	p.step.release = true
	p.report(reason.ExportRemoved, "%s", p.in.exportName())
}

// planCleanup removes the export after the grace period, or else records since when it is unused.
func (p *planner) planCleanup(used bool) {
	wanted := p.in.export.Export
	p.planOrphan(&wanted, used)
	if !p.step.release {
		p.recordAs(wanted)
	}
}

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
	isKnownMon := p.daemon.Type == rook.Mon && (p.listed.IsValid() || p.service != nil)
	return p.expected() || isKnownMon
}

// planOrphan records since when a daemon is missing, and removes its managed objects after the grace period. An earlier
// removal would release the global IP for good.
func (p *planner) planOrphan(wanted *inventory.Export, alive bool) {
	if alive {
		wanted.OrphanedSince = time.Time{}
		return
	}
	isRemovedMon := p.daemon.Type == rook.Mon && !p.alive()
	if isRemovedMon {
		// Rook has deleted its Service, so another daemon can have its global IP.
		wanted.ForgetAddress()
	}
	if inventory.Past(wanted.OrphanedSince, p.now).IsZero() {
		wanted.OrphanedSince = p.now.UTC().Truncate(time.Second)
	}
	grace := p.grace
	if isRemovedMon && p.cluster.Provider.ChoosesAddresses && p.endpoints != nil {
		// Rook has removed it from the list. The next mon takes its address, which old peer tokens still have.
		grace = 0
	}
	if remaining := grace - p.now.Sub(wanted.OrphanedSince); remaining > 0 {
		p.requeue(remaining)
		return
	}
	p.release = true
	p.report(reason.ExportRemoved, "%s", p.exportName())
}

// planCleanup removes the export after the grace period, or else records since when it is unused.
func (p *planner) planCleanup(used bool) {
	wanted := p.export.Export
	p.planOrphan(&wanted, used)
	if !p.release {
		p.recordAs(wanted)
	}
}

package exporter

import (
	"cmp"
	"fmt"
	"net/netip"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// advertised returns the address that a mon was created with. It returns none for an OSD and for a new mon.
func (p *planner) advertised() netip.Addr {
	switch {
	case p.daemon.Type != rook.Mon:
		return netip.Addr{}
	case p.deployment == nil && p.endpoints == nil:
		// Without the mon endpoints, keep the recorded address.
		return p.export.Advertised
	case p.deployment == nil:
		return monlist.CreatedWith(p.export.Export, p.endpoints, p.daemon.ID)
	}
	if address, ok := rook.Address(p.deployment); ok {
		return address
	}
	// An admin has stopped the daemon for maintenance.
	return cmp.Or(p.export.Advertised, p.listed)
}

func (p *planner) planAddress(wanted *inventory.Export) {
	switch {
	case !p.export.Exists:
		// Its new export gets an address of its own.
		wanted.GlobalIP, wanted.Refused, wanted.RefusedDetail = netip.Addr{}, "", ""
	case wanted.Valid != metav1.ConditionTrue:
		wanted.Refused, wanted.RefusedDetail = "", ""
		p.planStuck(wanted)
	case p.resolution == nil:
	default:
		// +guard=drift-is-reported
		if p.resolution.answer.IP.IsValid() {
			wanted.GlobalIP = p.resolution.answer.IP
		}
		p.refuse(wanted, p.resolution.refusal)
	}
}

const (
	// noAddress is the reason of Lighthouse for an export that is not Valid because it has no global IP (lighthouse 0.19
	// pkg/agent/controller/globalingressip.go).
	noAddress = "ServiceGlobalIPUnavailable"
	// stuckAfter is the age after which an export should have its global IP. A healthy one has it within seconds.
	stuckAfter = 15 * time.Second
)

// lacksGlobalIP returns whether the export is not Valid because it has no global IP.
func (f input) lacksGlobalIP() bool {
	return f.export.Managed && f.export.Valid == metav1.ConditionFalse && f.export.ValidReason == noAddress
}

// planStuck reports an export that does not have the global IP that Globalnet allocated for it. The API server rejects the status of a
// Lighthouse that does not match the ServiceExport CRD, and Lighthouse only retries after a restart.
func (p *planner) planStuck(wanted *inventory.Export) {
	if !p.lacksGlobalIP() || !p.allocated.IsValid() {
		return
	}
	if remaining := stuckAfter - p.now.Sub(p.export.Created); remaining > 0 {
		p.requeue(remaining)
		return
	}
	wanted.Refused = reason.ExportStuck
	wanted.RefusedDetail = fmt.Sprintf("the GlobalIngressIP has %s, and the ServiceExport says %s: %s", p.allocated, wanted.ValidReason, wanted.ValidMessage)
}

// refuse records why there is no address. If an address is known, it only records a wrong answer, not a missing one.
func (p *planner) refuse(wanted *inventory.Export, refusal *reason.Error) {
	switch {
	case refusal == nil, wanted.GlobalIP.IsValid() && !refusal.Code.Is(reason.Wrong):
		wanted.Refused, wanted.RefusedDetail = "", ""
	case refusal.Code.Is(reason.Wrong), !p.resolution.early && wanted.Refused != refusal.Code:
		// The text of a missing answer can differ each time, which is not worth a write.
		wanted.Refused, wanted.RefusedDetail = refusal.Code, refusal.Detail
	}
}

// isUnverified returns whether another daemon may have the known address by now. Then the sources are checked again after a while,
// because Globalnet's internal Service is not watched.
func isUnverified(code reason.Code) bool {
	return code.Is(reason.Wrong) || code == reason.SourceUnreadable || code == reason.GlobalIPNotAllocated
}

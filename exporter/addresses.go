package exporter

import (
	"cmp"
	"net/netip"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// advertised returns the address that a mon was created with. It returns none for an OSD and for a new mon.
func (p *planner) advertised() netip.Addr {
	switch {
	case p.in.daemon.Type != rook.Mon:
		return netip.Addr{}
	case p.in.deployment == nil && p.in.endpoints == nil:
		// Without the mon endpoints, keep the recorded address.
		return p.in.export.Advertised
	case p.in.deployment == nil:
		return monlist.CreatedWith(p.in.export.Export, p.in.endpoints, p.in.daemon.ID)
	}
	if address, ok := rook.Address(p.in.deployment); ok {
		return address
	}
	// An admin has stopped the daemon for maintenance.
	return cmp.Or(p.in.export.Advertised, p.in.listed)
}

func (p *planner) planAddress(wanted *inventory.Export) {
	switch {
	case !p.in.export.Exists, p.in.ensured.IsWithdrawn:
		// Its new export gets an address of its own.
		wanted.ForgetAddress()
		wanted.WithdrawnIP = p.in.ensured.WithdrawnIP
		wanted.SetRefusal(p.in.ensured.Refusal)
	case wanted.Valid != metav1.ConditionTrue:
		wanted.SetRefusal(p.in.ensured.Refusal)
	case p.in.resolution == nil:
	default:
		// +guard=drift-is-reported
		if p.in.resolution.answer.IP.IsValid() {
			wanted.GlobalIP = p.in.resolution.answer.IP
			wanted.WithdrawnIP = netip.Addr{}
		}
		p.refuse(wanted, p.in.resolution.refusal)
	}
}

// formerIP returns the address that the daemon advertises, if the sources have confirmed it before and do not now. A
// fallback Service may only serve such an address.
func (p *planner) formerIP(wanted inventory.Export) netip.Addr {
	at := wanted.Advertised
	if p.in.daemon.Type != rook.Mon && p.in.deployment != nil {
		at, _ = rook.Address(p.in.deployment)
	}
	if at == wanted.GlobalIP || !p.in.export.HasConfirmed(at) {
		return netip.Addr{}
	}
	return at
}

// refuse records why there is no address. If an address is known, it only records a wrong answer, not a missing one.
func (p *planner) refuse(wanted *inventory.Export, refusal *reason.Reason) {
	switch {
	case refusal == nil, wanted.GlobalIP.IsValid() && !refusal.Code.Is(reason.Wrong):
		wanted.SetRefusal(nil)
	case refusal.Code.Is(reason.Wrong), !p.in.resolution.early && wanted.Refused != refusal.Code:
		// The text of a missing answer can differ each time, which is not worth a write.
		wanted.SetRefusal(refusal)
	}
}

// isUnverified returns whether another daemon may have the known address by now. Then the sources are checked again
// after a while, because Globalnet's internal Service is not watched.
func isUnverified(code reason.Code) bool {
	return code.Is(reason.Wrong) || code == reason.SourceUnreadable || code == reason.GlobalIPNotAllocated
}

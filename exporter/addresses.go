package exporter

import (
	"net/netip"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// advertised returns the address that a mon was created with. It returns the zero value for a mon that hasn't been
// created yet, and for all other daemons.
func (p *planner) advertised() netip.Addr {
	switch {
	case p.in.daemon.Type != rook.Mon:
		return netip.Addr{}
	case p.in.deployment == nil && p.in.endpoints == nil:
		// Without the mon endpoints we can't tell whether the mon still exists, so keep the recorded address.
		return p.in.export.Advertised
	case p.in.deployment == nil:
		return monlist.CreatedWith(p.in.export.Export, p.in.endpoints, p.in.daemon.ID)
	}
	if address, ok := rook.Address(p.in.deployment); ok {
		return address
	}
	// The Deployment has no address because an admin has stopped the mon for maintenance.
	if p.in.export.Advertised.IsValid() {
		return p.in.export.Advertised
	}
	return p.in.listed
}

// planAddress updates wanted with the daemon's global IP, or with the reason why it doesn't have one.
func (p *planner) planAddress(wanted *inventory.Export) {
	switch {
	case !p.in.export.Exists, p.in.ensured.IsWithdrawn:
		// The next export may get a different address, so forget the old one.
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
		p.recordRefusal(wanted, p.in.resolution.refusal)
	}
}

// formerIP returns the address that the daemon advertises if it used to be the daemon's global IP but no longer is.
// Otherwise it returns the zero value. Recording this address is what allows a fallback Service to serve it.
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

// recordRefusal records why the lookup didn't return a usable address, or clears the reason if refusal is nil.
func (p *planner) recordRefusal(wanted *inventory.Export, refusal *reason.Reason) {
	if refusal == nil || refusal.Code.Is(reason.Wrong) {
		wanted.SetRefusal(refusal)
		return
	}
	isKnown := wanted.GlobalIP.IsValid()
	hasNoReply := refusal.Code == reason.DNSFailed || refusal.Code == reason.SourceUnreadable
	switch {
	case isKnown && hasNoReply && wanted.Refused.Is(reason.Wrong):
		// A source that doesn't reply mustn't make a refused address usable again.
	case isKnown && (p.in.deployment == nil || !refusal.Code.Is(reason.Unconfirmed)):
		// Admission looks the address up itself before the daemon is created.
		wanted.SetRefusal(nil)
	case !p.in.resolution.isRecent && wanted.Refused != refusal.Code:
		// For a missing answer, only a new reason code is recorded. Its text can differ on every attempt, which isn't
		// worth a write.
		wanted.SetRefusal(refusal)
	case isKnown && !wanted.Refused.Is(reason.Unconfirmed):
		wanted.SetRefusal(nil)
	}
}

package inventory

import (
	"cmp"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// State returns reason.OK for a daemon that advertises its global IP, and that Rook lists there. Otherwise it returns
// the first problem.
func (m Daemon) State(target Target) reason.Reason {
	why := m.Export.NotReadyReason(m.Daemon)
	switch {
	case m.Denial != nil:
		return m.Denial.State(m.Daemon.Namespace)
	case m.Rollout.HostNetwork:
		return reason.Reason{Code: reason.HostNetwork}
	case m.isOrphaned():
		if m.Export.OrphanedSince.IsZero() {
			return reason.Reason{Code: reason.Leaving}
		}
		return reason.Reason{
			Code: reason.Leaving, Detail: "missing since " + m.Export.OrphanedSince.Format(time.RFC3339),
		}
	case m.Move != nil:
		return reason.Reason{
			Code: reason.MonMoving, Detail: "from " + m.Move.From.String() + " to " + m.Move.To.String(),
		}
	case m.HasLostMove():
		return reason.Reason{Code: reason.MoveUnconfirmed, Detail: "its MonMove was lost"}
	case target.Kind == ClusterIP && m.KeepsClusterIP():
		return reason.Reason{Code: reason.AtClusterIP}
	case m.Foreign:
		return reason.Reason{Code: reason.AddressForeign, Detail: m.Address.String()}
	case m.KeepsClusterIP():
		return reason.Reason{Code: reason.KeepsClusterIP}
	case m.Daemon.Type != rook.Mon && !m.Address.IsValid() && !m.Export.Migration.RetryAt.IsZero():
		return reason.Reason{
			Code:   reason.NotStarted,
			Detail: "the next attempt is after " + m.Export.Migration.RetryAt.Format(time.RFC3339),
		}
	case m.Replacing && (why == nil || !why.Code.Is(reason.Warning)):
		return reason.Reason{Code: reason.MonReplacing}
	case why != nil:
		return reason.Reason{Code: why.Code, Detail: why.Detail}
	case m.Daemon.Type == rook.Mon && m.Address.IsValid() && m.Address != m.Export.GlobalIP:
		return reason.Reason{Code: reason.AddressDrifted, Detail: "the export now has " + m.Export.GlobalIP.String()}
	case !m.Deployed:
		return reason.Reason{Code: reason.NoDeployment}
	case m.Address != m.Export.GlobalIP:
		return reason.Reason{
			Code:   reason.NotAdvertised,
			Detail: "it advertises " + cmp.Or(rook.AddressText(m.Address), "no explicit address"),
		}
	case m.Daemon.Type == rook.Mon && m.Listed != m.Export.GlobalIP:
		return reason.Reason{
			Code: reason.EndpointWrong, Detail: "Rook lists " + cmp.Or(rook.AddressText(m.Listed), "no address"),
		}
	case m.FallbackCause() != "":
		return FallbackState(m.Fallback)
	case m.IsUnconfirmed() && target.Kind == GlobalIP:
		return reason.Reason{Code: reason.DaemonRestarts}
	}
	return reason.Reason{Code: reason.OK}
}

// isOrphaned returns whether the export waits for the end of the grace period, because Rook replaced the mon or removed
// the OSD. An OSD that cannot be created without an address is not orphaned. Rook creates the Service of a mon first,
// and deletes it with the mon.
func (m Daemon) isOrphaned() bool {
	isMonWithoutService := m.Daemon.Type == rook.Mon && len(m.ClusterIPs) == 0
	missed := !m.Export.OrphanedSince.IsZero() || isMonWithoutService
	return m.Export.Managed && missed && !m.Deployed && !m.Listed.IsValid() && m.Export.Refused == ""
}

// MonWithoutGlobalIP returns a mon that Rook does not list at its global IP, or that does not advertise it. A peer
// cannot use a token with this mon, and the connect command refuses it.
func MonWithoutGlobalIP(daemons []Daemon) (Daemon, bool) {
	for _, d := range daemons {
		isUsable := d.AtGlobalIP() && d.Listed == d.Address && !d.Foreign
		if d.Daemon.Type == rook.Mon && d.Listed.IsValid() && !isUsable {
			return d, true
		}
	}
	return Daemon{}, false
}

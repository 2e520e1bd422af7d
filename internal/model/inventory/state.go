package inventory

import (
	"cmp"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// State returns reason.OK for a daemon that advertises its global IP, and that Rook lists there. Otherwise it returns
// the first problem.
func (d Daemon) State(target Target) reason.Reason {
	why := d.Export.NotReadyReason(d.Daemon)
	switch {
	case d.Denial != nil:
		return d.Denial.State(d.Daemon.Namespace)
	case d.Rollout.HostNetwork:
		return reason.Reason{Code: reason.HostNetwork}
	case d.isOrphaned():
		if d.Export.OrphanedSince.IsZero() {
			return reason.Reason{Code: reason.Leaving}
		}
		return reason.Reason{
			Code: reason.Leaving, Detail: "missing since " + d.Export.OrphanedSince.Format(time.RFC3339),
		}
	case d.Move != nil:
		return reason.Reason{
			Code: reason.MonMoving, Detail: "from " + d.Move.From.String() + " to " + d.Move.To.String(),
		}
	case d.HasLostMove():
		return reason.Reason{Code: reason.MoveUnconfirmed, Detail: "its MonMove was lost"}
	case target.Kind == ClusterIP && d.KeepsClusterIP():
		return reason.Reason{Code: reason.AtClusterIP}
	case d.Foreign:
		return reason.Reason{Code: reason.AddressForeign, Detail: d.Address.String()}
	case d.KeepsClusterIP():
		return reason.Reason{Code: reason.KeepsClusterIP}
	case d.Daemon.Type != rook.Mon && !d.Address.IsValid() && !d.Export.Migration.RetryAt.IsZero():
		return reason.Reason{
			Code:   reason.NotStarted,
			Detail: "the next attempt is after " + d.Export.Migration.RetryAt.Format(time.RFC3339),
		}
	case d.Replacing && (why == nil || !why.Code.Is(reason.Warning)):
		return reason.Reason{Code: reason.MonReplacing}
	case why != nil:
		return reason.Reason{Code: why.Code, Detail: why.Detail}
	case d.Daemon.Type == rook.Mon && d.Address.IsValid() && d.Address != d.Export.GlobalIP:
		return reason.Reason{Code: reason.AddressDrifted, Detail: "the export now has " + d.Export.GlobalIP.String()}
	case !d.Deployed:
		return reason.Reason{Code: reason.NoDeployment}
	case d.Address != d.Export.GlobalIP:
		return reason.Reason{
			Code:   reason.NotAdvertised,
			Detail: "it advertises " + cmp.Or(rook.AddressText(d.Address), "no explicit address"),
		}
	case d.Daemon.Type == rook.Mon && d.Listed != d.Export.GlobalIP:
		return reason.Reason{
			Code: reason.EndpointWrong, Detail: "Rook lists " + cmp.Or(rook.AddressText(d.Listed), "no address"),
		}
	case d.FallbackCause() != "":
		return FallbackState(d.Fallback)
	case d.IsUnconfirmed() && target.Kind == GlobalIP:
		return reason.Reason{Code: reason.DaemonRestarts}
	}
	return reason.Reason{Code: reason.OK}
}

// isOrphaned returns whether the export waits for the end of the grace period, because Rook replaced the mon or removed
// the OSD. An OSD that cannot be created without an address is not orphaned. Rook creates the Service of a mon first,
// and deletes it with the mon.
func (d Daemon) isOrphaned() bool {
	isMonWithoutService := d.Daemon.Type == rook.Mon && len(d.ClusterIPs) == 0
	missed := !d.Export.OrphanedSince.IsZero() || isMonWithoutService
	return d.Export.Managed && missed && !d.Deployed && !d.Listed.IsValid() && d.Export.Refused == ""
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

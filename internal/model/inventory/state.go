package inventory

import (
	"cmp"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// State returns the daemon's state, which status, check and the metrics show. It is reason.OK if the daemon advertises
// its global IP and, in the case of a mon, Rook lists it there. Otherwise it is the first of the cases below that
// applies, so their order sets the priority.
func (d Daemon) State(target Target) reason.Reason {
	why := d.Export.NotReadyReason(d.Daemon)
	exportNeedsAdmin := why != nil && why.Code.Is(reason.Warning)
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
	case d.Replacing && !exportNeedsAdmin:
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

// isOrphaned reports whether Rook has replaced the mon or removed the OSD, so that its export is only waiting for the
// grace period to end. A daemon whose address was refused isn't orphaned, because that may be why it can't be created.
func (d Daemon) isOrphaned() bool {
	// Rook creates a mon's Service before anything else, and deletes it together with the mon.
	isMonWithoutService := d.Daemon.Type == rook.Mon && len(d.ClusterIPs) == 0
	isMissing := !d.Export.OrphanedSince.IsZero() || isMonWithoutService
	return d.Export.Managed && isMissing && !d.Deployed && !d.Listed.IsValid() && d.Export.Refused == ""
}

// MonWithoutGlobalIP returns a listed mon that either isn't listed at its global IP or doesn't advertise it, and false
// if there is no such mon. An address that may be another cluster's doesn't count as the mon's global IP. A peer can't
// use a token that contains this mon, so the connect command refuses it.
func MonWithoutGlobalIP(daemons []Daemon) (Daemon, bool) {
	for _, d := range daemons {
		isUsable := d.AtGlobalIP() && d.Listed == d.Address && !d.Foreign && !d.Export.Refused.Is(reason.Ownership)
		if d.Daemon.Type == rook.Mon && d.Listed.IsValid() && !isUsable {
			return d, true
		}
	}
	return Daemon{}, false
}

package health

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// maxNamedDaemons is the number of daemons that the advice for a takeover names.
const maxNamedDaemons = 6

// OfTakeover returns the finding for the takeover of a CephCluster. Its remedy has the next step, and says what will
// restart. The command that turns multiClusterService off restarts the OSDs, so only the documentation has it.
func OfTakeover(c inventory.Cluster, t inventory.Takeover) Finding {
	const setting = "spec.network.multiClusterService.enabled"
	subject := "CephCluster " + c.Namespace + "/" + c.Name
	f := Finding{Code: reason.TakeoverPending, Class: reason.TakeoverPending.Class()}
	switch {
	case t.Obstacle.Code != "":
		f.Message = fmt.Sprintf("%s can't be taken over from Rook's multiClusterService yet: %s", subject,
			cmp.Or(t.Obstacle.Detail, "it "+t.Obstacle.Code.Sentence()))
		f.Remedy = t.Obstacle.Code.Remedy(c.Namespace, "") + " Don't begin or continue the takeover before that (" +
			reason.TakeoverPage + ")."
	case t.Stage == inventory.TakeoverNotStarted:
		f.Message = subject + " gets its global IPs from Rook's multiClusterService, and rook-clusterset can take " +
			"them over"
		f.Remedy = fmt.Sprintf("Enable the namespace first, and only then set %s to false in the CephCluster (%s). "+
			"In the other order, the OSDs lose their global IPs. %s %s", setting, reason.TakeoverPage,
			takeoverEffects(t), enableForTakeover(c.Namespace, t))
	case t.Stage == inventory.TakeoverHalfway:
		f.Message = subject + " still gets its global IPs from Rook's multiClusterService, although its namespace " +
			"is enabled"
		f.Remedy = fmt.Sprintf("To finish the takeover, set %s to false in the CephCluster (%s). Keep the namespace "+
			"enabled, or the OSDs lose their global IPs. %s", setting, reason.TakeoverPage, takeoverEffects(t))
	default:
		f.Message = subject + " no longer uses Rook's multiClusterService, but its namespace isn't enabled, so each " +
			"OSD loses its global IP when Rook updates it"
		f.Remedy = fmt.Sprintf("Keep Rook's ServiceExports, which still hold the addresses, and enable the namespace "+
			"so that rook-clusterset adopts them (%s). %s %s", reason.TakeoverPage, takeoverEffects(t),
			enableForTakeover(c.Namespace, t))
	}
	return f
}

// takeoverEffects returns which addresses change and which daemons restart in the rest of a takeover.
func takeoverEffects(t inventory.Takeover) string {
	byRook := "When you turn the setting off, Rook restarts each OSD once, because it removes the container's ports."
	if t.Stage == inventory.TakeoverOutOfOrder {
		byRook = "Rook restarts each OSD once that it hasn't updated yet."
	}
	if len(t.Unmigrated) == 0 {
		return "All addresses stay the same, and no mon stops. " + byRook
	}
	kept := "Daemons that advertise a global IP keep it, and no mon stops."
	if slices.ContainsFunc(t.Unmigrated, func(d rook.Daemon) bool { return d.Type == rook.Mon }) {
		kept = "Daemons that advertise a global IP keep it."
	}
	var names []string
	for _, d := range t.Unmigrated[:min(len(t.Unmigrated), maxNamedDaemons)] {
		names = append(names, d.String())
	}
	if more := len(t.Unmigrated) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return fmt.Sprintf("%s %s A migration then restarts the daemons that don't advertise a global IP now: %s.",
		kept, byRook, strings.Join(names, ", "))
}

// enableForTakeover returns the advice to enable the namespace in a way that doesn't restart any daemon.
func enableForTakeover(namespace string, t inventory.Takeover) string {
	if len(t.Unmigrated) > 0 {
		return advice.EnableSuspended(namespace).After("This command enables the namespace with that migration " +
			"suspended, and plan then shows what to do next")
	}
	return advice.LabelNamespace(namespace, v1alpha1.EnabledLabel, "true").
		After("Enabling the namespace doesn't restart anything")
}

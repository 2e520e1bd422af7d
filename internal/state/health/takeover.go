package health

import (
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

// modeSetting is the field of the CephCluster that turns Rook's own mode on.
const modeSetting = "spec.network.multiClusterService.enabled"

// stayInRooksMode is the advice for an admin who doesn't want a takeover, or has handed the cluster back to Rook.
const stayInRooksMode = "To stay in Rook's mode instead, leave the setting on, and set the " + v1alpha1.EnabledLabel +
	" label of the namespace to false."

// OfTakeover returns the finding for the takeover of a CephCluster. Its remedy has the next step, and says what will
// restart. The command that turns multiClusterService off restarts the OSDs, so only the documentation has it.
func OfTakeover(c inventory.Cluster, t inventory.Takeover) Finding {
	subject := "CephCluster " + c.Namespace + "/" + c.Name
	f := Finding{Code: reason.TakeoverPending, Class: reason.TakeoverPending.Class()}
	switch {
	case c.LacksClusterID:
		return withoutClusterID(c, t)
	case t.Obstacle.Code != "":
		obstacle := t.Obstacle.Detail
		if obstacle == "" || t.Obstacle.ClusterCause != 0 {
			obstacle = t.Obstacle.Explanation()
		}
		f.Message = fmt.Sprintf("%s can't be taken over from Rook's multiClusterService yet: %s", subject, obstacle)
		f.Remedy = obstacleRemedy(c, t)
	case t.Stage == inventory.TakeoverNotStarted:
		f.Message = subject + " gets its global IPs from Rook's multiClusterService, and rook-clusterset can take " +
			"them over"
		f.Remedy = advice.Say("Enable the namespace first, and only then set %s to false in the CephCluster (%s). "+
			"In the other order, the OSDs lose their global IPs. %s %s %s", modeSetting, reason.TakeoverPage,
			takeoverEffects(t), stayInRooksMode, enableForTakeover(c.Namespace, t))
	case t.Stage == inventory.TakeoverHalfway:
		f.Message = subject + " still gets its global IPs from Rook's multiClusterService, although its namespace " +
			"is enabled"
		f.Remedy = advice.Say("To finish the takeover, set %s to false in the CephCluster (%s). Keep the namespace "+
			"enabled when you do, or the OSDs lose their global IPs. %s %s", modeSetting, reason.TakeoverPage,
			takeoverEffects(t), stayInRooksMode)
		if !t.IsVerified && !c.Settings.MigrationOff {
			f.Remedy = advice.Join(f.Remedy, advice.LabelNamespace(c.Namespace, v1alpha1.MigrateLabel, "false").
				After("Before you finish the takeover, suspend the migration"))
		}
	default:
		f.Message = subject + " no longer uses Rook's multiClusterService, but its namespace isn't enabled, so each " +
			"OSD loses its global IP when Rook updates it"
		f.Remedy = advice.Say("Keep Rook's ServiceExports, which still hold the addresses, and enable the namespace "+
			"so that rook-clusterset adopts them (%s). %s %s", reason.TakeoverPage, takeoverEffects(t),
			enableForTakeover(c.Namespace, t))
	}
	return f
}

// withoutClusterID returns the finding for a CephCluster in which Rook's mode can't work.
func withoutClusterID(c inventory.Cluster, t inventory.Takeover) Finding {
	const setID = "set spec.network.multiClusterService.clusterID to this cluster's ID in the clusterset"
	f := OfProblem(c, reason.Reason{Code: reason.RooksModeWithoutID})
	turnOff := "set " + modeSetting + " to false"
	switch {
	case t.Obstacle.Code != "":
		f.Remedy = advice.Say("The cluster can't be taken over yet, so %s. plan then shows how to get global IPs from "+
			"rook-clusterset.", setID)
		return f
	case t.Stage == inventory.TakeoverNotStarted:
		turnOff = "first enable the namespace, and then " + turnOff
	}
	f.Remedy = advice.Say("To get global IPs from rook-clusterset, which doesn't need Rook's mode, %s.", turnOff)
	if t.HasDaemons {
		f.Remedy = advice.Say("%s %s", f.Remedy, takeoverEffects(t))
	}
	f.Remedy = advice.Say("%s To use Rook's mode instead, %s.", f.Remedy, setID)
	if t.Stage == inventory.TakeoverNotStarted {
		f.Remedy = advice.Join(f.Remedy, enableForTakeover(c.Namespace, t))
	}
	return f
}

// obstacleRemedy returns what to do about the obstacle of a takeover.
func obstacleRemedy(c inventory.Cluster, t inventory.Takeover) advice.Text {
	fix := t.Obstacle.Remedy(c.Namespace, t.Daemon)
	switch code := t.Obstacle.Code; {
	case code == reason.SettingInvalid && c.Provider.Name == v1alpha1.ProviderRange:
		fix = advice.Say("Remove the annotation, and take the cluster over with the mcs provider. You can change " +
			"the provider afterwards (" + advice.Docs + "set-up/range.md#change-the-range-or-the-provider).")
	case code == reason.ExportMissing, code == reason.AddressDrifted:
		fix = advice.Say("Don't restart the daemon. " + reason.RestoreAddresses)
	}
	meanwhile := stayInRooksMode
	if t.Stage == inventory.TakeoverOutOfOrder {
		meanwhile = "Set " + modeSetting + " to true again for now, so that Rook gives the OSDs their global IPs."
	}
	// The fix comes last, because it can end with a command.
	return advice.Say("Don't begin or continue the takeover yet (%s). %s To go on with the takeover, fix this "+
		"first. %s", reason.TakeoverPage, meanwhile, fix)
}

// takeoverEffects returns which addresses change and which daemons restart in the rest of a takeover.
func takeoverEffects(t inventory.Takeover) string {
	byRook := "When you turn the setting off, Rook restarts each OSD once, because it removes the container's ports."
	if t.Stage == inventory.TakeoverOutOfOrder {
		byRook = "Rook restarts each OSD once that it hasn't updated yet."
	}
	var kept string
	switch {
	case !t.IsVerified:
		kept = "The addresses of the exports couldn't be looked up from here. A daemon that advertises another " +
			"address than its export has would be migrated, so keep the migration suspended until plan shows that " +
			"there is nothing unexpected to do."
	case len(t.Unmigrated) == 0:
		kept = "All addresses stay the same, and no mon stops."
	case slices.ContainsFunc(t.Unmigrated, func(d rook.Daemon) bool { return d.Type == rook.Mon }):
		kept = "Daemons that advertise a global IP keep it."
	default:
		kept = "Daemons that advertise a global IP keep it, and no mon stops."
	}
	if len(t.Unmigrated) == 0 {
		return kept + " " + byRook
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
func enableForTakeover(namespace string, t inventory.Takeover) advice.Text {
	if len(t.Unmigrated) > 0 || !t.IsVerified {
		return advice.EnableSuspended(namespace).After("This command enables the namespace with the migration " +
			"suspended, and plan then shows what to do next")
	}
	return advice.LabelNamespace(namespace, v1alpha1.EnabledLabel, "true").
		After("Enabling the namespace doesn't restart anything")
}

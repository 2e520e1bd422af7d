package status

import (
	"fmt"
	"io"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// printMethods prints the estimate for the chosen method. If mons remain, it also prints the other method, or why that
// is not possible.
func printMethods(w io.Writer, in method.Input, plan migration.Plan) {
	output.PrintText(w, "Estimated time: ", fmt.Sprintf("about %s if nothing blocks the migration.%s",
		minutes(plan.Method.Estimate), aboutReconciles(in, plan.Method)))
	if plan.Count()[rook.Mon] == 0 {
		return
	}
	fmt.Fprintf(w, "Methods for migrating the mons (set by the %s label):\n", v1alpha1.MonMigrationLabel)
	for _, m := range append([]migration.MonMethod{plan.Method}, plan.Others...) {
		text := "about " + minutes(m.Estimate) + " for the whole migration"
		if m.Obstacle.Code != "" {
			text = "not possible (" + m.Obstacle.Detail + ")"
		}
		name := m.Name
		if m == plan.Method {
			name += " (selected " + whyChosen(in, m) + ")"
		}
		output.PrintText(w, "  "+name+": ", text+".")
	}
}

// minutes returns a duration in words, rounded to minutes.
func minutes(d time.Duration) string {
	return count(max(int(d.Round(time.Minute).Minutes()), 1), "minute")
}

// aboutReconciles returns how the full reconciles of Rook count in the estimate.
func aboutReconciles(in method.Input, m migration.MonMethod) string {
	reconciles := count(m.Reconciles, "full reconcile")
	switch {
	case m.Reconciles == 0:
		return ""
	case in.RookMemory.ReconcileTook == 0:
		return " This doesn't include " + reconciles + " by Rook, whose duration hasn't been measured yet."
	}
	return fmt.Sprintf(" This includes %s by Rook. The last one took %s.", reconciles, in.RookMemory.ReconcileTook)
}

func whyChosen(in method.Input, m migration.MonMethod) string {
	switch {
	case in.Cluster.Settings.MonMethod == m.Name:
		return "by the label"
	case m.Replaces:
		return "because the mons can't move"
	}
	return "by default"
}

// aboutChecks returns whether the leader connects to the OSDs, as a sentence that follows another.
func aboutChecks(in method.Input) string {
	osd := inventory.Daemon{Daemon: rook.Daemon{Type: rook.OSD}}
	switch {
	case in.LeavesGlobalIP(osd):
		return ""
	case !in.ChecksAddress(osd):
		return " Their global IPs aren't checked, so clients will stall if one of them doesn't work."
	}
	ports := reach.RouteTo(*in.Cluster, osd.Observed).Ports
	return fmt.Sprintf(" rook-clusterset tests each global IP on TCP ports %d and %d before and after the restart.",
		ports[0], ports[1])
}

package status

import (
	"fmt"
	"io"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/internal/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// printMethods prints the estimate for the chosen method. If mons remain, it also prints the other method, or why that
// is not possible.
func printMethods(w io.Writer, in method.Input, plan migration.Plan) {
	output.PrintText(w, "How long: ", fmt.Sprintf("about %s, as an estimate, if nothing blocks it.%s",
		plan.Method.Estimate.Round(time.Minute), aboutReconciles(in, plan.Method)))
	if plan.Count()[rook.Mon] == 0 {
		return
	}
	fmt.Fprintf(w, "Methods for the mons (label %s):\n", v1alpha1.MonMigrationLabel)
	for _, m := range append([]migration.Method{plan.Method}, plan.Others...) {
		text := fmt.Sprintf("about %s in all", m.Estimate.Round(time.Minute))
		if m.Obstacle.Code != "" {
			text = "not possible: " + m.Obstacle.Detail
		}
		name := m.Name
		if m == plan.Method {
			name += " (chosen, " + whyChosen(in, m) + ")"
		}
		output.PrintText(w, "  "+name+": ", text+".")
	}
}

// methodItem returns a method for the output in JSON and YAML.
func methodItem(m migration.Method) map[string]any {
	item := map[string]any{"name": m.Name, "estimate": m.Estimate.String()}
	if m.Obstacle.Code != "" {
		item["obstacle"] = m.Obstacle.Detail
	}
	return item
}

// aboutReconciles returns how the full reconciles of Rook count in the estimate.
func aboutReconciles(in method.Input, m migration.Method) string {
	reconciles := count(m.Reconciles, "full reconcile")
	switch {
	case m.Reconciles == 0:
		return ""
	case in.RookMemory.ReconcileTook == 0:
		return " Add the time of " + reconciles + " of Rook. None was observed since the namespace was enabled."
	}
	return fmt.Sprintf(" This includes %s of Rook. The last one took %s.", reconciles, in.RookMemory.ReconcileTook)
}

func whyChosen(in method.Input, m migration.Method) string {
	switch {
	case in.Cluster.Settings.MonMethod == m.Name:
		return "by the label"
	case m.Replaces:
		return "because no move is possible"
	}
	return "as the default"
}

// aboutChecks returns whether the leader connects to the OSDs, as a sentence that follows another.
func aboutChecks(in method.Input) string {
	osd := inventory.Daemon{Observed: inventory.Observed{Daemon: rook.Daemon{Type: rook.OSD}}}
	switch {
	case in.LeavesGlobalIP(osd):
		return ""
	case !in.ChecksAddress(osd):
		return " Their global IPs are not checked: if one does not work, clients wait."
	}
	ports := reach.RouteTo(*in.Cluster, osd.Observed).Ports
	return fmt.Sprintf(" The leader checks each global IP before and after the restart, at TCP ports %d and %d.",
		ports[0], ports[1])
}

package status

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"slices"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/health"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// PlanCommand returns the command plan.
func PlanCommand(version string) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "plan",
		Short: "Show how an existing cluster would be migrated to global IPs",
		Long: "plan first prints everything that would block a step of the migration now. It then prints which mons " +
			"and OSDs would be migrated, in which order, how long it takes, what clients notice, and how to start " +
			"and to suspend the migration. It also works for a namespace that is not enabled, and changes nothing.\n" +
			"For an enabled namespace it also prints the diagnosis of status. The exit code is 1 if something " +
			"blocks the migration or the diagnosis is unhealthy, 2 if the diagnosis is unknown, and otherwise 0.",
		Example: "  " + output.Program + " plan -n rook-ceph",
	}
	outputFlags := output.AddFlags(cmd, "")
	return cluster.RunConnected(cmd, version, true, func(cmd *cobra.Command, c cluster.Connection) error {
		all, err := readPlans(cmd.Context(), c.OrAllNamespaces(cmd.Context()))
		if err != nil {
			return cluster.WithRightsAdvice(err)
		}
		if note := c.SettingsNote(); note != "" {
			output.PrintText(cmd.ErrOrStderr(), "WARNING: ", note)
		}
		for i := range all {
			for _, warning := range all[i].unread {
				output.PrintText(cmd.ErrOrStderr(), "WARNING: ", warning)
			}
		}
		if err := printPlans(cmd.OutOrStdout(), outputFlags, all); err != nil {
			return err
		}
		return planVerdict(all)
	})
}

// readPlans reads the selected namespace, or each that has a CephCluster.
func readPlans(ctx context.Context, c cluster.Connection) ([]planned, error) {
	namespaces, err := cluster.Namespaces(ctx, c.Namespace, c.View.ClusterNamespaces)
	if err != nil {
		return nil, err
	}
	if len(namespaces) == 0 && c.IsDefault {
		return nil, errors.New("no CephCluster was found in any namespace")
	}
	all := make([]planned, len(namespaces))
	for i, namespace := range namespaces {
		if all[i], err = readPlanned(ctx, c, namespace); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// planVerdict returns the error that gives plan its exit code. A migration that remains and a namespace that is not
// enabled are what plan is for, so they are no failure.
func planVerdict(all []planned) error {
	var enabled []cluster.Examined
	for i := range all {
		p := &all[i]
		// A CephCluster that the user hasn't asked about needn't be fit for a migration.
		if isMeant := len(all) == 1 || p.Enabled || p.NamespaceSettings.Enabled; !isMeant {
			continue
		}
		if len(p.blockers()) > 0 {
			return output.Unhealthy(fmt.Errorf("the migration in namespace %s is blocked", p.Namespace))
		}
		if p.Enabled || p.IsUnnamed {
			enabled = append(enabled, p.Examined)
		}
	}
	if len(enabled) == 0 {
		return nil
	}
	worst := health.Worst(cluster.DiagnosesOf(enabled))
	if worst.Class == reason.InProgress {
		return nil
	}
	return output.ClassError(worst.Class, worst.Cause().Message)
}

// printPlans prints the migration of each CephCluster. For a namespace that is not enabled, it prints what would happen
// after enabling it.
func printPlans(w io.Writer, outputFlags *output.Flags, all []planned) error {
	items, rows := []map[string]any{}, &metav1.Table{}
	for i := range all {
		in, diagnosis, usage := all[i].ahead(), all[i].Diagnosis, all[i].usage
		enabled, blockers := all[i].Enabled, all[i].blockers()
		plan := migration.MakePlan(in)
		now := "Nothing to migrate: it " + plan.Why.String()
		switch {
		case len(plan.Daemons) > 0, plan.Next.Daemon.ID != "":
			now = "Now: " + output.OneLine(nextStep(in, plan, all[i].Published))
		case plan.Why.Code == reason.MigrationDone:
			now = "Nothing to migrate"
		}
		table := planTable(plan, blockers)
		if !outputFlags.ForPeople() {
			rows.Rows = append(rows.Rows, table.Rows...)
			methods := []map[string]any{methodItem(plan.Method)}
			for _, other := range plan.Others {
				methods = append(methods, methodItem(other))
			}
			item := map[string]any{
				"namespace": in.Namespace, "cluster": in.Cluster.Name, "enabled": enabled, "now": now,
				"method": plan.Method.Name, "estimate": plan.Method.Estimate.String(),
				"osdMethod": plan.OSDs.Name, "osdsDownAtOnce": plan.OSDs.AtOnce,
				"methods": methods, "daemons": output.Records(table),
				"class": diagnosis.Class, "cause": diagnosis.Cause(),
				"blockers": append([]blocker{}, blockers...),
			}
			if usage != nil {
				item["addresses"] = usage
			}
			items = append(items, item)
			continue
		}
		if !outputFlags.NoHeaders {
			output.PrintText(w, "",
				fmt.Sprintf("CephCluster %s/%s, Rook %s, Ceph %s", in.Namespace, in.Cluster.Name,
					cmp.Or(in.Cluster.RookVersion, "of unknown version"),
					cmp.Or(in.Cluster.CephVersion, "of unknown version")))
			printBlockers(w, blockers)
		}
		if more, err := outputFlags.Print(w, nil, table, false); err != nil {
			return err
		} else if !more {
			continue
		}
		if in.IsUnnamed {
			if len(blockers) == 0 {
				printClusterFindings(w, diagnosis)
			}
			continue
		}
		if enabled {
			printDiagnosis(w, diagnosis)
		} else {
			output.PrintText(w, "", "Nothing is done, because the namespace is not enabled. After it is enabled:")
		}
		if isSaid := slices.ContainsFunc(blockers, func(b blocker) bool { return b.Code == plan.Why.Code }); isSaid {
			now = "Now: the migration is blocked"
		}
		output.PrintText(w, "", now+".")
		if usage != nil {
			output.PrintText(w, "Addresses: ", usage.String())
		}
		if len(plan.Daemons) > 0 {
			printMethods(w, in, plan)
			printEffects(w, in, plan)
			printMigrationCommands(w, in, enabled)
		}
	}
	if outputFlags.ForPeople() {
		return nil
	}
	_, err := outputFlags.Print(w, map[string]any{"items": items}, rows, false)
	return err
}

// printBlockers prints what blocks the migration, with the remedies.
func printBlockers(w io.Writer, blockers []blocker) {
	if len(blockers) == 0 {
		return
	}
	findings := make([]output.Finding, len(blockers))
	for i, b := range blockers {
		findings[i] = b.finding()
	}
	fmt.Fprintln(w, "The migration can't finish until these problems are solved:")
	output.PrintFindings(w, findings)
	fmt.Fprintln(w)
}

// printDiagnosis prints the diagnosis without the daemons that are healthy or in progress, which the plan shows.
func printDiagnosis(w io.Writer, d health.Diagnosis) {
	d.Daemons = slices.DeleteFunc(slices.Clone(d.Daemons), func(daemon health.Daemon) bool {
		return daemon.Class == reason.Healthy || daemon.Class == reason.InProgress
	})
	d.Findings = slices.DeleteFunc(slices.Clone(d.Findings), func(f health.Finding) bool {
		return slices.Contains([]reason.Code{reason.Migrating, reason.RollingBack, reason.MigrationOff}, f.Code)
	})
	printDaemonFindings(w, []health.Diagnosis{d})
	printClusterFindings(w, d)
}

// afterEnabling returns the input as they will be after the namespace is enabled and all Services are exported.
func afterEnabling(in method.Input) method.Input {
	in.Enabled = true
	in.Daemons = slices.Clone(in.Daemons)
	for i := range in.Daemons {
		if d := &in.Daemons[i]; !d.Export.Exists {
			d.Export = inventory.Export{
				Exists: true, Managed: true, Valid: metav1.ConditionTrue,
				Record: inventory.Record{GlobalIP: netip.IPv4Unspecified()},
			}
		}
	}
	return in
}

// planTable returns the daemons in the order of their migration, and the first reason for which each would wait.
func planTable(plan migration.Plan, blockers []blocker) *metav1.Table {
	table := output.NewTable(5, "Name", "From", "To", "How", "Blocked")
	var earlier reason.Code
	for _, m := range plan.Daemons {
		// What doesn't concern just one daemon also blocks all that come after it.
		for _, b := range blockers {
			if b.Daemon == "" || b.Daemon == m.Daemon.Name() && m.BlockedBy.Code == "" {
				earlier = cmp.Or(earlier, b.Code)
			}
		}
		from := cmp.Or(rook.AddressText(m.From), "its pod IP")
		table.Rows = append(table.Rows,
			output.NewRow(daemonKind, m.Daemon.Namespace, m.Daemon.Name(), m.Daemon.Name(), from, destination(m), m.How,
				string(cmp.Or(m.BlockedBy.Code, earlier))))
	}
	return table
}

// destination returns where a daemon goes, for the table.
func destination(p migration.Planned) string {
	switch {
	case p.IsReplaced:
		return "a new " + string(p.Daemon.Type)
	case p.To.IP.IsValid() && !p.To.IP.IsUnspecified():
		return p.To.IP.String()
	case p.To.Kind == inventory.PodIP:
		return "its pod IP"
	case p.To.Kind == inventory.ClusterIP:
		return "its ClusterIP"
	}
	return "a global IP"
}

// printMigrationCommands prints how to start and to suspend the migration.
func printMigrationCommands(w io.Writer, in method.Input, enabled bool) {
	fmt.Fprintln(w, "To start it, or to continue:")
	if !enabled {
		output.PrintCommand(w, advice.LabelNamespace(in.Namespace, v1alpha1.EnabledLabel, "true"))
	}
	if enabled || in.Cluster.Settings.MigrationOff {
		output.PrintCommand(w, advice.UnlabelNamespace(in.Namespace, v1alpha1.MigrateLabel))
	}
	fmt.Fprintln(w, "To suspend it after the current step:")
	output.PrintCommand(w, advice.LabelNamespace(in.Namespace, v1alpha1.MigrateLabel, "false"))
}

func printEffects(w io.Writer, in method.Input, plan migration.Plan) {
	daemons := plan.Count()
	if !in.Cluster.WantsGlobalIPs() {
		output.PrintText(w, "WARNING: ",
			"This is a rollback. Peers and clients outside of this cluster lose their access, and "+
				"mirroring from this cluster stops.")
	}
	if daemons[rook.Mon] > 0 {
		output.PrintText(w, "Mons: ", plan.Method.Effects+" At the end, each mgr restarts once.")
	}
	if daemons[rook.Mon] > 0 && in.Failover.Stretch {
		output.PrintText(w, "Stretch cluster: ",
			"While a mon is stopped, the loss of a site can cost the quorum. Do no maintenance on a site meanwhile.")
	}
	if daemons[rook.OSD] > 0 {
		output.PrintText(w, "OSDs: ", plan.OSDs.Effects+" Reads and writes of a PG pause until another OSD takes "+
			"over, as at any restart. Ceph reports OSD_DOWN and PG_DEGRADED meanwhile."+aboutChecks(in))
	}
	if daemons[rook.MDS] > 0 {
		output.PrintText(w, "MDS daemons: ",
			"One restarts at a time. Its file system pauses until a standby takes over, or without one, until it "+
				"runs again.")
	}
}

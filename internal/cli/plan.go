package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/netip"
	"slices"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/cli/check"
	"github.com/rook-clusterset/rook-clusterset/internal/health"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func planCommand(version string) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "plan",
		Short: "Show how an existing cluster would be migrated to global IPs",
		Long: "plan prints which mons and OSDs would be migrated, in which order, what blocks them, how long it " +
			"takes, what clients notice, and how to start and to pause the migration. It also works for a namespace " +
			"that is not enabled, and changes nothing.\n" +
			"For an enabled namespace it also prints the diagnosis of status. The exit code is 1 if that is " +
			"unhealthy, 2 if it is unknown, and otherwise 0, also while a migration is in progress.",
		Example: "  " + called + " plan -n rook-ceph",
	}
	output := newOutputFlags(cmd, "")
	return onCluster(cmd, version, true, func(cmd *cobra.Command, c connection) error {
		all, err := c.readPlans(cmd.Context())
		if err != nil {
			return withRightsAdvice(err)
		}
		if note := c.settingsNote(); note != "" {
			printText(cmd.ErrOrStderr(), "WARNING: ", note)
		}
		if err := printPlans(cmd.OutOrStdout(), output, all); err != nil {
			return err
		}
		return planVerdict(all)
	})
}

// readPlans reads the selected namespace, or each that has a CephCluster.
func (c connection) readPlans(ctx context.Context) ([]examined, error) {
	namespaces, err := check.Namespaces(ctx, c.namespace, c.view.ClusterNamespaces)
	if err != nil {
		return nil, err
	}
	all := make([]examined, len(namespaces))
	for i, namespace := range namespaces {
		input, err := c.planInput(ctx, namespace)
		if err != nil {
			return nil, err
		}
		if all[i], err = c.examine(ctx, input); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// planVerdict returns the error that gives plan its exit code. A migration that remains and a namespace that is not
// enabled are what plan is for, so they are no failure.
func planVerdict(all []examined) error {
	enabled := slices.DeleteFunc(slices.Clone(all), func(e examined) bool { return !e.Enabled })
	if len(enabled) == 0 {
		return nil
	}
	worst := health.Worst(diagnosesOf(enabled))
	if worst.Class == reason.InProgress {
		return nil
	}
	return classError(worst.Class, worst.Cause().Message)
}

// planInput reads a namespace that has a CephCluster.
func (c connection) planInput(ctx context.Context, namespace string) (migration.Input, error) {
	input, err := c.readNamespace(ctx, namespace)
	if err != nil {
		return migration.Input{}, err
	}
	if input.Cluster == nil {
		if err := requireNamespace(ctx, c, namespace); err != nil {
			return migration.Input{}, err
		}
		return migration.Input{}, fmt.Errorf("no CephCluster was found in namespace %s: select another one with -n",
			namespace)
	}
	if input.MissingForMoves, err = c.view.MissingForMoves(ctx); err != nil {
		return migration.Input{}, err
	}
	provider, err := c.resolver.In(ctx, namespace)
	if err != nil {
		return migration.Input{}, err
	}
	if m, err := provider.Membership(ctx); !input.Enabled && (err != nil || input.Cluster.AcceptsAny(m.GlobalCIDRs)) {
		// The addresses that afterEnabling assumes are in no network.
		input.Cluster.PublicNetwork = ""
	}
	return input, nil
}

// printPlans prints the migration of each CephCluster. For a namespace that is not enabled, it prints what would happen
// after enabling it.
func printPlans(w io.Writer, output *outputFlags, all []examined) error {
	items, rows := []map[string]any{}, &metav1.Table{}
	for i := range all {
		f, diagnosis := all[i].Input, all[i].diagnosis
		enabled := f.Enabled
		if !enabled {
			f = afterEnabling(f)
		}
		plan := migration.MakePlan(f)
		now := "Nothing to migrate: it " + plan.Why.String()
		switch {
		case len(plan.Daemons) > 0:
			now = "Now: " + oneLine(nextStep(f, plan, all[i].published))
		case plan.Why.Code == reason.MigrationDone:
			now = "Nothing to migrate"
		}
		table, blocked := planTable(plan)
		if !output.forPeople() {
			rows.Rows = append(rows.Rows, table.Rows...)
			item := map[string]any{
				"namespace": f.Namespace, "cluster": f.Cluster.Name, "enabled": enabled, "now": now,
				"method": plan.Method.Name, "estimate": plan.Method.Estimate.String(),
				"methods": []map[string]any{methodItem(plan.Method), methodItem(plan.Other)}, "daemons": records(table),
				"class": diagnosis.Class, "cause": diagnosis.Cause(),
			}
			if f.Cluster.UsesLoadBalancers {
				item["addresses"] = countAddresses(f.Snapshot)
			}
			items = append(items, item)
			continue
		}
		if !output.noHeaders {
			printText(w, "",
				fmt.Sprintf("CephCluster %s/%s, Rook %s, Ceph %s", f.Namespace, f.Cluster.Name,
					cmp.Or(f.Cluster.RookVersion, "of unknown version"),
					cmp.Or(f.Cluster.CephVersion, "of unknown version")))
		}
		if more, err := output.print(w, nil, table, false); err != nil {
			return err
		} else if !more {
			continue
		}
		printFindings(w, blocked)
		if enabled {
			printDiagnosis(w, diagnosis)
		} else {
			printText(w, "", "Nothing is done, because the namespace is not enabled. After it is enabled:")
		}
		printText(w, "", now+".")
		if f.Cluster.UsesLoadBalancers {
			printText(w, "Addresses: ", countAddresses(f.Snapshot).String())
		}
		if len(plan.Daemons) > 0 {
			printMethods(w, f, plan)
			printEffects(w, f, plan)
			printMigrationCommands(w, f, enabled)
		}
	}
	if output.forPeople() {
		return nil
	}
	_, err := output.print(w, map[string]any{"items": items}, rows, false)
	return err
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
func afterEnabling(f migration.Input) migration.Input {
	f.Enabled = true
	f.Daemons = slices.Clone(f.Daemons)
	for i := range f.Daemons {
		if d := &f.Daemons[i]; !d.Export.Exists {
			d.Export = inventory.Export{
				Exists: true, Managed: true, Valid: metav1.ConditionTrue,
				Record: inventory.Record{GlobalIP: netip.IPv4Unspecified()},
			}
		}
	}
	return f
}

// planTable returns the daemons in the order of their migration, and what blocks them.
func planTable(plan migration.Plan) (*metav1.Table, []finding) {
	table := newTable(5, "Name", "From", "To", "How", "Blocked")
	var blocked []finding
	for _, m := range plan.Daemons {
		from, to, how := cmp.Or(rook.AddressText(m.From), "its pod IP"), "a global IP", "restarts once"
		if m.To.IsValid() && !m.To.IsUnspecified() {
			to = m.To.String()
		}
		isMoved := plan.Method.Name == v1alpha1.MonMigrationInPlace && (m.To.IsValid() || !m.UnderWay)
		switch {
		case m.Daemon.Type != rook.Mon:
			if !m.To.IsValid() && m.From.IsValid() && m.BlockedBy.Code == "" {
				to = "its pod IP"
			}
		case isMoved && m.UnderWay:
			how = "moving"
		case isMoved:
			how = "moves in place"
		case m.UnderWay:
			to, how = "a new mon", "being replaced"
		default:
			to, how = "a new mon", "replaced by Rook"
		}
		if m.BlockedBy.Code != "" {
			blocked = append(blocked,
				finding{kind: string(m.BlockedBy.Code), name: m.Daemon.String(), text: m.BlockedBy.String()})
		}
		table.Rows = append(table.Rows,
			newRow(daemonKind, m.Daemon.Namespace, m.Daemon.Name(), m.Daemon.Name(), from, to, how,
				string(m.BlockedBy.Code)))
	}
	return table, blocked
}

// printMigrationCommands prints how to start and to pause the migration. The setting can be a label or an annotation.
func printMigrationCommands(w io.Writer, f migration.Input, enabled bool) {
	fmt.Fprintln(w, "To start it, or to continue after a pause:")
	if !enabled {
		fmt.Fprintf(w, "  kubectl label ns %s --overwrite %s=true\n", f.Namespace, v1alpha1.EnabledLabel)
	}
	if enabled || f.NamespaceSettings.Migrate != "" {
		fmt.Fprintf(w, "  kubectl annotate ns %s %s-\n", f.Namespace, v1alpha1.MigrateKey)
		fmt.Fprintf(w, "  kubectl label ns %s %s-\n", f.Namespace, v1alpha1.MigrateKey)
	}
	fmt.Fprintf(w, "To pause it after the current step:\n  kubectl annotate ns %s --overwrite %s=%s\n",
		f.Namespace, v1alpha1.MigrateKey, v1alpha1.MigratePaused)
}

func printEffects(w io.Writer, f migration.Input, plan migration.Plan) {
	daemons := plan.Count()
	if f.Cluster.RollsBack {
		printText(w, "WARNING: ",
			"This is a rollback. Peers and clients outside of this cluster lose their access, and "+
				"mirroring from this cluster stops.")
	}
	if daemons[rook.Mon] > 0 && plan.Method.Name == v1alpha1.MonMigrationInPlace {
		printText(w, "Mons: ",
			"One restarts at a time, and keeps its name and its store. The other mons keep the quorum, so clients "+
				"continue. A new connection can wait about 10s. Ceph reports MON_DOWN meanwhile. At the end, each mgr "+
				"restarts once.")
	} else if daemons[rook.Mon] > 0 {
		printText(w, "Mons: ",
			fmt.Sprintf("Rook replaces a mon %s after it was stopped (spec.healthCheck.daemonHealth.mon.timeout, or "+
				"ROOK_MON_OUT_TIMEOUT of its operator). If the mon is not replaced %s later, it is started again. The "+
				"other mons keep the quorum, so clients continue. Ceph reports MON_DOWN, so silence alerts for it. "+
				"Clients outside of the cluster that are configured with ClusterIPs of mons need the global IPs "+
				"afterwards. At the end, each mgr restarts once.", f.Failover.Timeout, f.Settings.Slack))
	}
	if daemons[rook.Mon] > 0 && f.Failover.Stretch {
		printText(w, "Stretch cluster: ",
			"While a mon is stopped, the loss of a site can cost the quorum. Do no maintenance on a site meanwhile.")
	}
	if daemons[rook.OSD] > 0 {
		printText(w, "OSDs: ",
			"One restarts at a time. Reads and writes of its primary PGs pause until another OSD takes over, as at "+
				"any restart. Ceph reports OSD_DOWN and PG_DEGRADED meanwhile.")
	}
	if daemons[rook.MDS] > 0 {
		printText(w, "MDS daemons: ",
			"One restarts at a time. Its file system pauses until a standby takes over, or without one, until it "+
				"runs again.")
	}
}

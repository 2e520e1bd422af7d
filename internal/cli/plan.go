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

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/cli/check"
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
			"that is not enabled, and changes nothing.",
		Example: "  " + called + " plan -n rook-ceph",
	}
	output := newOutputFlags(cmd, "")
	return onCluster(cmd, version, true, func(cmd *cobra.Command, c connection) error {
		namespaces, err := check.Namespaces(cmd.Context(), c.namespace, c.view.ClusterNamespaces)
		if err != nil {
			return err
		}
		var all []migration.Input
		published := map[string]*v1alpha1.MigrationStatus{}
		for _, namespace := range namespaces {
			input, err := c.planInput(cmd.Context(), namespace)
			if err != nil {
				return err
			}
			all = append(all, input)
			published[namespace] = c.publishedMigration(cmd.Context(), input)
		}
		if note := c.settingsNote(); note != "" {
			printText(cmd.ErrOrStderr(), "WARNING: ", note)
		}
		return printPlans(cmd.OutOrStdout(), output, all, published)
	})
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
// after enabling it. published has the last reports of the leader, by namespace.
func printPlans(
	w io.Writer, output *outputFlags, all []migration.Input, published map[string]*v1alpha1.MigrationStatus,
) error {
	items, rows := []map[string]any{}, &metav1.Table{}
	for _, f := range all {
		enabled := f.Enabled
		if !enabled {
			f = afterEnabling(f)
		}
		plan := migration.MakePlan(f)
		now := "Nothing to migrate: it " + plan.Why.String()
		if len(plan.Daemons) > 0 {
			now = "Now: " + oneLine(nextStep(f, plan, published[f.Namespace]))
		}
		table, blocked := planTable(plan)
		if !output.forPeople() {
			rows.Rows = append(rows.Rows, table.Rows...)
			item := map[string]any{
				"namespace": f.Namespace, "cluster": f.Cluster.Name, "enabled": enabled, "now": now,
				"method": plan.Method.Name, "estimate": plan.Method.Estimate.String(),
				"methods": []map[string]any{methodItem(plan.Method), methodItem(plan.Other)}, "daemons": records(table),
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
		if !enabled {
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
			blocked = append(blocked, finding{string(m.BlockedBy.Code), m.Daemon.String(), m.BlockedBy.String()})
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

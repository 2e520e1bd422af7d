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
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// PlanCommand returns the command plan.
func PlanCommand(version string) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "plan",
		Short: "Show how an existing cluster would be migrated to global IPs",
		Long: "Show which mons and OSDs would be migrated and in what order, how long that would take, what clients " +
			"would notice, and how to start or suspend the migration. Anything that would block the migration is " +
			"listed first. That includes a ResourceQuota without enough room, and a daemon's pod or a write of " +
			"rook-clusterset that the API server rejects in a dry run. The command doesn't change anything, and you " +
			"can run it before you enable the namespace.\n" +
			"It also warns of risks that don't block the migration, such as fencing, NetworkPolicies, and objects " +
			"that contain the old mon addresses.\n" +
			"For an enabled namespace, it also shows the problems that status reports. The exit code is 1 if the " +
			"migration is blocked or the namespace is unhealthy, 2 if its state is unknown, and 0 otherwise.\n" +
			"For a cluster that uses Rook's multiClusterService, it shows the next step of the takeover instead, and " +
			"exits with 0 unless something blocks that step.",
		Example: "  " + output.Program + " plan -n rook-ceph",
	}
	outputFlags := output.AddFlags(cmd, "")
	return cluster.RunConnected(cmd, version, true, func(cmd *cobra.Command, c cluster.Connection) error {
		all, err := readPlans(cmd.Context(), c.OrAllNamespaces(cmd.Context()))
		if err != nil {
			return cluster.WithRightsAdvice(err)
		}
		if note := c.SettingsNote(); note != "" {
			output.Warn(cmd.ErrOrStderr(), advice.Warning{Text: note})
		}
		for i := range all {
			for _, warning := range all[i].unread {
				output.Warn(cmd.ErrOrStderr(), advice.Warning{Text: warning})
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

// planVerdict returns the error that gives plan its exit code. A migration that remains, a takeover and a namespace
// that is not enabled are what plan is for, so they are no failure.
func planVerdict(all []planned) error {
	var enabled []cluster.Examined
	for i := range all {
		p := &all[i]
		// A CephCluster that the user hasn't asked about needn't be fit for a migration.
		if isMeant := len(all) == 1 || p.Enabled || p.NamespaceSettings.Enabled; !isMeant {
			continue
		}
		if p.Cluster != nil && p.Cluster.LacksClusterID {
			return output.Unhealthy(fmt.Errorf("namespace %s can't get new mons with these settings", p.Namespace))
		}
		if len(p.blockers()) > 0 {
			return output.Unhealthy(fmt.Errorf("the migration in namespace %s is blocked", p.Namespace))
		}
		_, isTakeover := p.Takeover()
		isManaged := p.Enabled && !isTakeover
		if isManaged || p.IsUnnamed {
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
	var items []planItem
	rows := &metav1.Table{}
	for i := range all {
		p := &all[i]
		takeover, isTakeover := p.Takeover()
		switch {
		case !outputFlags.ForPeople():
			plan, blockers := p.plan(), p.blockers()
			rows.Rows = append(rows.Rows, planTable(plan, blockers).Rows...)
			items = append(items, newPlanItem(p, plan, blockers))
		case p.NeedsNoGlobalIPs() && !outputFlags.NoHeaders:
			printHeading(w, *p.Cluster)
			output.PrintText(w, "", p.Diagnosis.Cause().Message+".")
		case isTakeover && !outputFlags.NoHeaders:
			printTakeover(w, p, takeover)
		default:
			if err := printMigration(w, outputFlags, p); err != nil {
				return err
			}
		}
	}
	if outputFlags.ForPeople() {
		return nil
	}
	_, err := outputFlags.Print(w, output.NewList("PlanList", items), rows, false)
	return err
}

func printHeading(w io.Writer, c inventory.Cluster) {
	output.PrintText(w, "", fmt.Sprintf("CephCluster %s/%s, Rook %s, Ceph %s", c.Namespace, c.Name,
		cmp.Or(c.RookVersion, "version unknown"), cmp.Or(c.CephVersion, "version unknown")))
}

// printMigration prints the migration of one CephCluster for people.
func printMigration(w io.Writer, outputFlags *output.Flags, p *planned) error {
	in, plan, blockers := p.ahead(), p.plan(), p.blockers()
	if !outputFlags.NoHeaders {
		printHeading(w, *in.Cluster)
		printBlockers(w, blockers)
		for _, warning := range p.warnings {
			output.Warn(w, advice.Warning{Subject: in.Namespace, Text: warning.Words, Commands: warning.Commands})
		}
		for _, note := range p.notes {
			output.PrintText(w, "", note)
		}
	}
	if more, err := outputFlags.Print(w, nil, planTable(plan, blockers), false); err != nil {
		return err
	} else if !more {
		return nil
	}
	if in.IsUnnamed {
		if len(blockers) == 0 {
			printDiagnosis(w, p.Diagnosis, blockers)
		}
		return nil
	}
	if p.Enabled {
		printDiagnosis(w, p.Diagnosis, blockers)
	}
	output.PrintAdvice(w, "", outlook(p, plan, blockers))
	if p.usage != nil {
		output.PrintText(w, "Addresses: ", p.usage.String())
	}
	if len(plan.Daemons) > 0 {
		printMethods(w, in, plan)
		printEffects(w, in, plan)
		printMigrationCommands(w, in, p.Enabled)
	}
	return nil
}

// outlook returns what happens next, in sentences.
func outlook(p *planned, plan migration.Plan, blockers []blocker) advice.Text {
	hasWork := len(plan.Daemons) > 0 || plan.Next.Daemon.ID != ""
	isBlocked := slices.ContainsFunc(blockers, func(b blocker) bool { return b.Code == plan.Why.Code })
	const notEnabled = "The namespace isn't enabled yet. "
	switch {
	case isBlocked && !p.Enabled:
		return advice.Say(notEnabled + "Fix the problems above before you enable it.")
	case isBlocked:
		return advice.Say("The migration is blocked by the problems above.")
	case !hasWork && plan.Why.Code == reason.MigrationDone:
		return advice.Say("Nothing to migrate.")
	case !hasWork && plan.Why.ClusterCause != 0:
		return advice.Say("Nothing to migrate: %s.", p.Cluster.Describe(plan.Why))
	case !hasWork:
		return advice.Say("Nothing to migrate: the cluster %s.", plan.Why)
	case plan.Why.Code == reason.MigrationOff && !p.Enabled:
		return advice.Say(notEnabled + "The migration is also suspended, so enabling the namespace wouldn't start it.")
	case plan.Why.Code == reason.MigrationOff:
		return advice.Say("The migration is suspended.")
	case !p.Enabled:
		return advice.Say(notEnabled + "Enabling it would start this migration.")
	}
	return advice.Say("Current step: %s.", nextStep(p.ahead(), plan, p.Published))
}

// printBlockers prints what blocks the migration, with the remedies.
func printBlockers(w io.Writer, blockers []blocker) {
	if len(blockers) == 0 {
		return
	}
	fmt.Fprintln(w, "The migration can't finish until these problems are fixed:")
	printFindings(w, findingsOfBlockers(blockers), map[advice.Command]bool{})
	fmt.Fprintln(w)
}

func findingsOfBlockers(blockers []blocker) []output.Finding {
	findings := make([]output.Finding, len(blockers))
	for i, b := range blockers {
		findings[i] = b.finding()
	}
	return findings
}

// printDiagnosis prints the diagnosis without what the plan and its blockers already show.
func printDiagnosis(w io.Writer, d health.Diagnosis, blockers []blocker) {
	isBlocker := func(code reason.Code) bool {
		return slices.ContainsFunc(blockers, func(b blocker) bool { return b.Code == code })
	}
	d.Daemons = slices.DeleteFunc(slices.Clone(d.Daemons), func(daemon health.Daemon) bool {
		return daemon.Class == reason.Healthy || daemon.Class == reason.InProgress
	})
	var shown []string
	for _, f := range d.Findings {
		isUnderWay := slices.Contains([]reason.Code{reason.Migrating, reason.RollingBack, reason.MigrationOff}, f.Code)
		if isUnderWay || isBlocker(f.Code) {
			shown = append(shown, f.Message)
		}
	}
	findings := slices.DeleteFunc(slices.Concat(findingsOf(d)), func(f output.Finding) bool {
		return slices.Contains(shown, f.Text.Words)
	})
	for i := range findings {
		if slices.Contains(findings[i].Remedy.Commands, advice.Plan(d.Namespace)) {
			// The user is already running this command.
			findings[i].Remedy = advice.Text{}
		}
	}
	printFindings(w, findings, map[advice.Command]bool{})
	output.PrintText(w, "", d.Summary())
}

// afterEnabling returns the input as they will be after the namespace is enabled and all Services are exported.
func afterEnabling(in method.Input) method.Input {
	in.Enabled = true
	in.Daemons = slices.Clone(in.Daemons)
	for i := range in.Daemons {
		if d := &in.Daemons[i]; !d.Export.Exists {
			d.Export = inventory.Export{
				Exists: true, Managed: true, Valid: metav1.ConditionTrue,
				GlobalIP: netip.IPv4Unspecified(),
			}
		}
	}
	return in
}

// planTable returns the daemons in the order of their migration, and the first reason for which each would wait.
func planTable(plan migration.Plan, blockers []blocker) *metav1.Table {
	table := output.NewTable(5, "Name", "From", "To", "Method", "Blocked")
	blocked := blockedBy(plan, blockers)
	for i, m := range plan.Daemons {
		from := cmp.Or(rook.AddressText(m.From), "its pod IP")
		how := m.Method
		if m.UnderWay {
			how += " (under way)"
		}
		table.Rows = append(table.Rows,
			output.NewRow(daemonKind, m.Daemon.Namespace, m.Daemon.Name(), m.Daemon.Name(), from, destination(m), how,
				string(blocked[i])))
	}
	return table
}

// blockedBy returns the first reason for which each daemon of the plan would wait, or an empty code.
func blockedBy(plan migration.Plan, blockers []blocker) []reason.Code {
	codes := make([]reason.Code, len(plan.Daemons))
	var earlier reason.Code
	for i, m := range plan.Daemons {
		// What doesn't concern just one daemon also blocks all that come after it.
		for _, b := range blockers {
			concernsAllDaemons := b.Daemon == ""
			isMissingFromPlan := b.Daemon == m.Daemon.Name() && m.BlockedBy.Code == ""
			if concernsAllDaemons || isMissingFromPlan {
				earlier = cmp.Or(earlier, b.Code)
			}
		}
		codes[i] = cmp.Or(m.BlockedBy.Code, earlier)
	}
	return codes
}

// destination returns where a daemon goes, for the table.
func destination(p migration.PlannedDaemon) string {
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

// printMigrationCommands prints the commands that change the state of the migration.
func printMigrationCommands(w io.Writer, in method.Input, enabled bool) {
	switch {
	case !enabled:
		// The admin can then test the new addresses. The next plan shows how to resume the migration.
		fmt.Fprintln(w, "To enable the namespace without starting the migration yet:")
		output.PrintCommand(w, advice.EnableSuspended(in.Namespace))
	case in.Cluster.Settings.MigrationOff:
		fmt.Fprintln(w, "To resume the migration:")
		output.PrintCommand(w, advice.LabelNamespace(in.Namespace, v1alpha1.MigrateLabel, "true"))
	default:
		fmt.Fprintln(w, "To suspend the migration after the current step:")
		output.PrintCommand(w, advice.LabelNamespace(in.Namespace, v1alpha1.MigrateLabel, "false"))
	}
}

func printEffects(w io.Writer, in method.Input, plan migration.Plan) {
	daemons := plan.Count()
	if !in.Cluster.WantsGlobalIPs() {
		output.Warn(w, advice.Warning{
			Subject: in.Namespace,
			Text: "this is a rollback. Peers and other clients outside this cluster will lose access, and mirroring " +
				"from this cluster will stop.",
		})
	}
	if daemons[rook.Mon] > 0 {
		output.PrintText(w, "Mons: ", plan.Method.Effects+" At the end, each mgr restarts once.")
	}
	if daemons[rook.Mon] > 0 && in.Failover.Stretch {
		output.PrintText(w, "Stretch cluster: ",
			"Losing a site while a mon is stopped can break the quorum, so postpone any site maintenance.")
	}
	if daemons[rook.OSD] > 0 {
		output.PrintText(w, "OSDs: ", plan.OSDs.Effects+" As with any OSD restart, I/O to a PG pauses until "+
			"another OSD takes over, and Ceph reports OSD_DOWN and PG_DEGRADED."+aboutChecks(in))
	}
	if daemons[rook.MDS] > 0 {
		output.PrintText(w, "MDS daemons: ",
			"They restart one at a time. A filesystem pauses until a standby MDS takes over or, if there is no "+
				"standby, until its MDS is running again.")
	}
}

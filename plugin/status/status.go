// Package status has the status and plan commands, which show the state of the daemons and the remaining steps of a
// migration without changing anything. Diagnosing a daemon belongs in internal/state/health, and choosing the next step
// belongs in internal/migration, so that these commands and the manager agree.
package status

import (
	"context"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/caches"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/plugin/check"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Command returns the command status.
func Command(version string) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show the global IP and state of each Ceph daemon",
		Long: "Show the global IP and state of each mon and OSD, and what to do about any problems. The command " +
			"doesn't change anything. Without -n, it shows the current namespace if that has a CephCluster, and " +
			"otherwise all enabled namespaces.\n" +
			"During a migration or a rollback, it shows how many daemons are done, and about how long the rest will " +
			"take.\n" +
			"The exit code is 0 if the namespace is healthy and the webhook is available, 1 if either is unhealthy, " +
			"2 if the status is unknown, and 3 while a migration or another change is in progress. With --wait, a " +
			"migration that is suspended or stays blocked also exits with 1, and 3 means that you interrupted the " +
			"command.",
		Example: "  " + output.Program + " status -A -o wide\n" +
			"  " + output.Program + " status -n rook-ceph --wait",
	}
	outputFlags := output.AddFlags(cmd, "")
	wait := cmd.Flags().Bool("wait", false, "show the progress until the namespace is healthy or needs you")
	return cluster.RunConnected(cmd, version, true, func(cmd *cobra.Command, c cluster.Connection) error {
		c = c.OrAllNamespaces(cmd.Context())
		if err := cluster.RequireInstall(cmd.Context(), c); err != nil {
			return err
		}
		read := func(ctx context.Context) (Form, error) {
			form, err := Read(ctx, c)
			showsAllFields := !outputFlags.ForPeople() || outputFlags.Format == output.Wide
			if err == nil && showsAllFields {
				addSecrets(ctx, c.Client, form.Daemons)
			}
			form.showsFindings = outputFlags.ForPeople() && !outputFlags.NoHeaders
			return form, cluster.WithRightsAdvice(err)
		}
		show := func(form Form) error {
			return form.show(cmd.OutOrStdout(), cmd.ErrOrStderr(), outputFlags, c.Namespace == "")
		}
		if *wait {
			return waiter{
				read:    failingWithAnyRequest(read),
				renewed: func(ctx context.Context) (time.Time, bool) { return readRenewal(ctx, c) },
				show:    show, errOut: cmd.ErrOrStderr(), now: time.Now, sleep: sleep,
			}.run(cmd.Context())
		}
		form, err := read(cmd.Context())
		if err != nil {
			return err
		}
		if err := show(form); err != nil {
			return err
		}
		return form.verdict()
	})
}

// Read returns the status of the selected namespaces and of the webhook.
func Read(ctx context.Context, c cluster.Connection) (Form, error) {
	env := check.NewEnv(c)
	failures, unknown := check.WebhookFailures(ctx, &env)
	var problems []advice.Text
	for _, failure := range failures {
		problems = append(problems, failure.Advised())
	}
	form, err := readNamespace(ctx, c, c.Namespace, problems)
	form.Warnings = append(form.Warnings, unknown...)
	if len(form.Daemons) > 0 {
		form.Warnings = append(form.Warnings, check.Warnings(ctx, &env, resolver.FallbackCheck)...)
	}
	if slices.ContainsFunc(form.diagnoses, waitsForExport) {
		form.Warnings = append(form.Warnings, check.Warnings(ctx, &env, resolver.ExternalIPsCheck)...)
	}
	return form, err
}

// waitsForExport returns whether a daemon waits for the MCS implementation, whose objects often don't show the cause.
// Rook removes a new mon after each attempt, so that only the rejection remains.
func waitsForExport(d health.Diagnosis) bool {
	waits := func(daemon health.Daemon) bool {
		return daemon.Code == reason.ExportNotValid || daemon.Code == reason.GlobalIPNotAllocated
	}
	isRejected := func(f health.Finding) bool { return f.Code == reason.RookBlocked }
	return slices.ContainsFunc(d.Daemons, waits) || slices.ContainsFunc(d.Findings, isRejected)
}

// readNamespace returns the status of a namespace, or of all that are enabled. The problems are added to those that it
// finds.
func readNamespace(ctx context.Context, c cluster.Connection, namespace string, problems []advice.Text,
) (Form, error) {
	env := check.NewEnv(c)
	env.Namespace = namespace
	if err := env.DiscoverKinds(); err != nil {
		return Form{}, err
	}
	needed, err := env.NeededProviders(ctx)
	if err != nil {
		return Form{}, err
	}
	for _, kind := range caches.Kinds(needed.Kinds()) {
		if _, served := c.Installed.InstalledAs(kind.GroupKind); !served && kind.Needed {
			problems = append(problems,
				advice.Say("%s is not installed. Install the project that provides this CRD", kind))
		}
	}
	all, err := c.ExamineAll(ctx, namespace)
	if err != nil {
		return Form{}, err
	}
	form := newStatusForm(time.Now(), cluster.DiagnosesOf(all), problems)
	for i := range all {
		e := &all[i]
		n := form.addMigration(i, *e)
		notes := migrationNotes(*e, n.Progress)
		mentionsMigration := n.Progress != nil || len(notes) > 0
		if note := c.SettingsNote(); note != "" && mentionsMigration {
			notes = append(notes, advice.Text{Words: note})
		}
		if !n.Progress.isQuiet() {
			notes = append(notes, driftNotes(ctx, c, e.Input)...)
		}
		form.Warnings = append(form.Warnings, slices.Concat(notes, readOldPodNotes(ctx, c, e.Input))...)
		// No peer can use the token of a cluster without global IPs.
		hasGlobalIPs := slices.ContainsFunc(e.Daemons, func(d inventory.Daemon) bool {
			return d.Daemon.Type == rook.Mon && d.AtGlobalIP()
		})
		if hasGlobalIPs && !e.Diagnosis.IsSkipped {
			token := peerToken(ctx, c, e.Diagnosis)
			n.PeerToken = &token
			if !n.Progress.isQuiet() {
				form.PeerTokens = append(form.PeerTokens, token.Message)
			}
		}
	}
	return form, nil
}

// peerToken returns whether the peer token can be copied to a peer. It does not say so if connect would refuse.
func peerToken(ctx context.Context, c cluster.Connection, d health.Diagnosis) health.Finding {
	if d.Token.Code != reason.PeerTokenRight {
		return d.Token
	}
	// A user who may not read the ID of this cluster still gets the state of the token.
	if provider, err := c.Resolver.For(ctx, d.Namespace); err == nil {
		if m, err := provider.Membership(ctx); err == nil && m.ClusterID == "" {
			code := reason.ClusterIDUnknown
			return health.Finding{
				Code: code, Class: code.Class(),
				Message: "the peer token of namespace " + d.Namespace + " contains the global IPs of the mons, but " +
					"copying it requires this cluster's ID. " + c.Installer().SetClusterID(),
			}
		}
	}
	return d.Token
}

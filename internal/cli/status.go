package cli

import (
	"context"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/internal/cli/check"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
)

func statusCommand(version string) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show each mon and OSD and the address it advertises",
		Long: "status reads the API server and prints a row for each mon and OSD. It changes nothing.\n" +
			"The exit code is 0 if every daemon advertises its global IP and the webhook is available, 1 if not, and " +
			"2 if the status is unknown.",
		Example: "  " + called + " status -n rook-ceph\n" +
			"  watch " + called + " status -A -o wide",
	}
	output := newOutputFlags(cmd, "")
	return onCluster(cmd, version, true, func(cmd *cobra.Command, c connection) error {
		if err := requireInstall(cmd.Context(), c); err != nil {
			return err
		}
		form, err := gatherStatus(cmd.Context(), c, c.namespace,
			check.WebhookFailures(cmd.Context(), c.Client, c.managerNamespace))
		if err != nil {
			return err
		}
		if !output.forPeople() || output.format == wide {
			addSecrets(cmd.Context(), c.Client, form.Daemons)
		}
		for _, note := range slices.Concat(form.Warnings, form.Problems) {
			printText(cmd.ErrOrStderr(), "", note)
		}
		if err := form.print(cmd.OutOrStdout(), output, c.namespace == ""); err != nil {
			return err
		}
		return verdict(form.Daemons, form.Problems)
	})
}

// gatherStatus returns the status of a namespace, or of all that are enabled. The problems are added to those that it
// finds.
func gatherStatus(ctx context.Context, c connection, namespace string, problems []string) (statusForm, error) {
	ofProvider, err := c.providerKinds(ctx, namespace)
	if err != nil {
		return statusForm{}, err
	}
	for _, kind := range view.Kinds(ofProvider) {
		if _, served := c.installed.InstalledAs(kind.GroupKind); !served && kind.Needed {
			problems = append(problems, kind.String()+" is not installed")
		}
	}
	namespaces, err := check.Namespaces(ctx, namespace, c.view.EnabledNamespaces)
	if err != nil {
		return statusForm{}, err
	}
	if namespace == "" {
		problems = append(problems, disabledNotes(ctx, c.view)...)
	}
	var rows []daemonStatus
	var warnings, tokens []string
	for _, ns := range namespaces {
		input, err := c.readNamespace(ctx, ns)
		if err != nil {
			return statusForm{}, err
		}
		for _, daemon := range input.Daemons {
			rows = append(rows, statusRow(daemon))
		}
		problems = append(problems, namespaceNotes(input.Snapshot)...)
		notes := migrationNotes(input, c.publishedMigration(ctx, input))
		if note := c.settingsNote(); note != "" && len(notes) > 0 {
			notes = append(notes, note)
		}
		warnings = slices.Concat(warnings, notes, c.oldPodNotes(ctx, input))
		// No peer can use the token of a cluster without global IPs.
		if input.Cluster != nil &&
			slices.ContainsFunc(input.Daemons, func(d inventory.Daemon) bool {
				return d.Daemon.Type == rook.Mon && d.AtGlobalIP()
			}) {
			tokens = append(tokens, tokenLine(*input.Cluster, input.RookMemory, input.Daemons))
		}
	}
	form := newStatusForm(time.Now(), rows, problems)
	form.Warnings = append(form.Warnings, warnings...)
	form.PeerTokens = append(form.PeerTokens, tokens...)
	return form, nil
}

// providerKinds returns the kinds of the MCS implementation, unless no selected namespace needs it.
func (c connection) providerKinds(ctx context.Context, namespace string) ([]kube.Kind, error) {
	usesMCS, err := check.UsesMCS(ctx, c.view, namespace, c.settings)
	if err != nil {
		return nil, err
	}
	if !usesMCS {
		return nil, nil
	}
	return c.resolver.Kinds(), nil
}

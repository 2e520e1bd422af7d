package plugin

import (
	"context"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/caches"
	"github.com/rook-clusterset/rook-clusterset/internal/health"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/check"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func statusCommand(version string) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show each mon and OSD and the address it advertises",
		Long: "status reads the API server and prints a row for each mon and OSD, and what to do about each state " +
			"that is not healthy. It changes nothing. Without -n, it shows all enabled namespaces, unless that of " +
			"the context has a CephCluster.\n" +
			"The exit code is 0 if the namespace is healthy and the webhook is available, 1 if one of them is " +
			"unhealthy, 2 if the status is unknown, and 3 while something is in progress, such as a migration.",
		Example: "  " + called + " status -n rook-ceph\n" +
			"  " + called + " status -A -o wide --watch",
	}
	output := newOutputFlags(cmd, "")
	watch := cmd.Flags().BoolP("watch", "w", false, "print the status again after each change, until you interrupt it")
	return onCluster(cmd, version, true, func(cmd *cobra.Command, c connection) error {
		c = c.orAllNamespaces(cmd.Context())
		if err := requireInstall(cmd.Context(), c); err != nil {
			return err
		}
		read := func(ctx context.Context) (statusForm, error) {
			form, err := c.status(ctx)
			if err == nil && (!output.forPeople() || output.format == wide) {
				addSecrets(ctx, c.Client, form.Daemons)
			}
			return form, withRightsAdvice(err)
		}
		show := func(form statusForm) error {
			for _, note := range slices.Concat(form.Warnings, form.ofInstallation) {
				printText(cmd.ErrOrStderr(), "", note)
			}
			return form.print(cmd.OutOrStdout(), output, c.namespace == "")
		}
		if *watch {
			w := watcher{read: read, show: show, errOut: cmd.ErrOrStderr(), interval: watchInterval}
			return w.run(cmd.Context())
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

// status returns the status of the selected namespaces and of the webhook.
func (c connection) status(ctx context.Context) (statusForm, error) {
	failures, unknown := check.WebhookFailures(ctx, c.Client, c.managerNamespace)
	form, err := gatherStatus(ctx, c, c.namespace, failures)
	form.Warnings = append(form.Warnings, unknown...)
	return form, err
}

// gatherStatus returns the status of a namespace, or of all that are enabled. The problems are added to those that it
// finds.
func gatherStatus(ctx context.Context, c connection, namespace string, problems []string) (statusForm, error) {
	env := c.checkEnv()
	env.Namespace = namespace
	if err := env.DiscoverKinds(); err != nil {
		return statusForm{}, err
	}
	needed, err := env.NeededProviders(ctx)
	if err != nil {
		return statusForm{}, err
	}
	for _, kind := range caches.Kinds(needed.Kinds()) {
		if _, served := c.installed.InstalledAs(kind.GroupKind); !served && kind.Needed {
			problems = append(problems, kind.String()+" is not installed. Install the project that has this kind")
		}
	}
	all, err := c.examineAll(ctx, namespace)
	if err != nil {
		return statusForm{}, err
	}
	form := newStatusForm(time.Now(), diagnosesOf(all), problems)
	for i := range all {
		e := &all[i]
		notes := migrationNotes(e.Input, e.published)
		if note := c.settingsNote(); note != "" && len(notes) > 0 {
			notes = append(notes, note)
		}
		form.Warnings = slices.Concat(form.Warnings, notes, c.driftNotes(ctx, e.Input), c.oldPodNotes(ctx, e.Input))
		// No peer can use the token of a cluster without global IPs.
		hasGlobalIPs := slices.ContainsFunc(e.Daemons, func(d inventory.Daemon) bool {
			return d.Daemon.Type == rook.Mon && d.AtGlobalIP()
		})
		if hasGlobalIPs && !e.diagnosis.IsSkipped {
			form.PeerTokens = append(form.PeerTokens, c.tokenLine(ctx, e.diagnosis))
		}
	}
	return form, nil
}

// tokenLine returns whether the peer token can be copied to a peer. It does not say so if peer-secret would refuse.
func (c connection) tokenLine(ctx context.Context, d health.Diagnosis) string {
	if d.Token.Code != reason.PeerTokenRight {
		return d.Token.Message
	}
	// A user who may not read the ID of this cluster still gets the state of the token.
	if provider, err := c.resolver.For(ctx, d.Namespace); err == nil {
		if m, err := provider.Membership(ctx); err == nil && m.ClusterID == "" {
			return "the peer token of namespace " + d.Namespace + " has the global IPs of the mons, but its copy " +
				"needs the ID of this cluster. " + reason.ClusterIDUnknown.Remedy(d.Namespace, "")
		}
	}
	return d.Token.Message
}

// Package connect has the connect and disconnect commands: their flags, the checks that run first, and their output.
// Everything that plans or changes the peering of two clusters belongs in dr/peering.
package connect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/peering"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// connectOptions has the flags of connect. disconnect uses a subset of them.
type connectOptions struct {
	cluster.TwoContexts

	version                  string
	namespace, peerNamespace string
	pools                    []string
	givenUp                  []string
	from, image              string
	dryRun, skipChecks       bool
	timeout                  time.Duration
}

// Command returns the connect command. version is the release of this program.
func Command(version string) *cobra.Command {
	o := connectOptions{version: version}
	cmd := &cobra.Command{
		Use:   "connect CONTEXT1 CONTEXT2 --pool POOL",
		Short: "Mirror RBD pools between two clusters, or renew their peer tokens",
		Long: "Set up mirroring for RBD pools between two clusters. The command checks both clusters, " +
			"tests the connection in both directions, exchanges the peer tokens, and waits until Rook reports that " +
			"mirroring works. If mirroring isn't enabled yet or a mirror daemon is missing, it prints the commands " +
			"that fix this. Rook's toolbox must be running in both clusters.\n" +
			"A pool is mirrored in both directions unless you specify --from, and an existing mirror keeps its " +
			"direction. You don't need to install rook-clusterset " +
			"if the Ceph daemons can already reach each other, for example with host networking.\n" +
			"Run the command again to renew a token whose mons or key are outdated. This restarts the mirror daemon " +
			"that uses the token. When a token changes, an rbd-mirror daemon is also restarted if all " +
			"the mons that it started with have since been replaced. Use --dry-run to see the restarts in advance. " +
			"If it finds nothing to change, nothing is restarted.\n" +
			"The command sets rbd_mirroring_delete_delay to 7 days, and ms_connection_idle_timeout to 30 " +
			"seconds for the mirror daemon's user, unless you have already set these options. If " +
			"connecting would make Ceph delete a copy whose original is missing from the other cluster, the command " +
			"stops. To accept the loss of such a copy, name it with --give-up.\n" +
			"If the volume agent is installed in both clusters, the command also gives each agent a read-only key " +
			"for the other cluster, even for a one-way mirror. Running it again renews these keys, which doesn't " +
			"restart anything.\n" +
			"The exit code is 0 if mirroring works, 1 if a cluster has a problem or --dry-run finds a token or key " +
			"to renew, and 2 for any other error.",
		Example: "  " + output.Program + " connect east west -n rook-ceph --pool replicapool\n" +
			"  # Check whether the peer tokens are still current.\n" +
			"  " + output.Program + " connect east west -n rook-ceph --pool replicapool --dry-run",
		Args: func(_ *cobra.Command, contexts []string) error { return o.validate(contexts) },
		RunE: func(cmd *cobra.Command, contexts []string) error { return o.run(cmd, contexts) },
	}
	o.AddTo(cmd)
	f := cmd.Flags()
	o.addNamespaces(cmd)
	f.StringSliceVar(&o.pools, "pool", nil, "names of CephBlockPools that exist in both clusters")
	f.StringVar(&o.from, "from", "", "mirror only from this context to the other one")
	o.addGiveUp(cmd)
	f.BoolVar(&o.dryRun, "dry-run", false, "compare the tokens and print what would change, without changing anything")
	f.BoolVar(&o.skipChecks, "skip-checks", false,
		"skip the checks and the connection test, for example to renew a token while an OSD is down")
	f.StringVar(&o.image, "image", "",
		"image for the probe pods (default: the image of the installed rook-clusterset)")
	f.DurationVar(&o.timeout, "timeout", 10*time.Minute, "how long to wait for each step")
	o.addCompletions(cmd)
	cluster.CompleteWithContexts(cmd, "from")
	return cmd
}

func (o *connectOptions) addNamespaces(cmd *cobra.Command) {
	cmd.Flags().StringVarP(&o.namespace, "namespace", "n", "",
		"namespace of the CephClusters (default: the namespace of each context)")
	cmd.Flags().StringVar(&o.peerNamespace, "peer-namespace", "",
		"namespace of the CephCluster in the second cluster, if it's different")
}

// addCompletions completes the flags that connect and disconnect share.
func (o *connectOptions) addCompletions(cmd *cobra.Command) {
	o.CompleteFlag(cmd, "namespace", cluster.NamespaceNames)
	o.CompleteFlag(cmd, "peer-namespace", cluster.NamespaceNames)
	o.CompleteFlag(cmd, "pool", cluster.PoolNames)
}

func (o *connectOptions) addGiveUp(cmd *cobra.Command) {
	cmd.Flags().StringSliceVar(&o.givenUp, "give-up", nil,
		"let Ceph delete these unpromoted copies, given as NAMESPACE/PVC or POOL/IMAGE")
}

// unhealthyIfLastCopies gives a LastCopiesError the exit code for a problem in a cluster. Other errors are unchanged.
func unhealthyIfLastCopies(err error) error {
	if _, isRefused := errors.AsType[peering.LastCopiesError](err); isRefused {
		return output.Unhealthy(err)
	}
	return err
}

func (o connectOptions) validate(contexts []string) error {
	switch {
	case !cluster.AreTwoContexts(contexts):
		return cluster.ErrContexts
	case len(o.pools) == 0:
		return errors.New("specify the pools to mirror with --pool")
	case o.from != "" && !slices.Contains(contexts, o.from):
		return fmt.Errorf("--from is %s, but it must be %s or %s", o.from, contexts[0], contexts[1])
	}
	return nil
}

// open connects to the kubeconfig context with the given name, and reads its CephCluster. peer is the other context,
// which printed commands may refer to.
func (o connectOptions) open(ctx context.Context, name, peer, namespace string) (site, error) {
	c, err := o.Select(name, namespace).Connect(ctx, o.version, "")
	if err != nil {
		return site{}, fmt.Errorf("%s: %w", name, err)
	}
	s, err := readSite(ctx, c, name)
	if err != nil {
		return site{}, fmt.Errorf("%s: %w", name, err)
	}
	if s.HasOwnAddresses && s.FSID == "" {
		return site{}, output.Unhealthy(fmt.Errorf("%s: CephCluster %s doesn't report an fsid yet. Wait until it is "+
			"Ready", name, s.snapshot.Cluster.Name))
	}
	s.flags = o.FlagsFor(name, peer)
	s.flags.Read = c.ObjectReader(ctx)
	stream := toolbox.NewStream(c.Config, c.Core)
	s.Exec, s.RBD = stream.Exec, toolbox.NewRBD(stream, c.Core, c.Namespace)
	s.Toolbox = toolbox.NewRunner(s.Exec, c.Core, c.Namespace)
	return s, nil
}

func (s site) addresses() peering.SiteAddresses {
	return peering.SiteAddresses{Site: s.Site, Ranges: s.membership.GlobalCIDRs, Daemons: s.snapshot.Daemons}
}

// run checks both clusters, plans the changes, prints them and, unless this is a dry run, applies them.
func (o connectOptions) run(cmd *cobra.Command, contexts []string) error {
	first, err := o.open(cmd.Context(), contexts[0], contexts[1], o.namespace)
	if err != nil {
		return err
	}
	second, err := o.open(cmd.Context(), contexts[1], contexts[0], cmp.Or(o.peerNamespace, o.namespace))
	if err != nil {
		return err
	}
	if err := peering.CheckDistinct(first.addresses(), second.addresses()); err != nil {
		return err
	}
	if err := o.checkPrerequisites(cmd.Context(), cmd.ErrOrStderr(), [2]site{first, second}); err != nil {
		return err
	}
	warnAboutExternalMons(cmd, first, second)
	// Planning first reports mistakes before the checks, which can take minutes. The clusters may change in that time,
	// so we plan again afterwards.
	links, err := o.planLinks(cmd, first, second)
	if err != nil {
		return err
	}
	if !o.dryRun && !o.skipChecks {
		if err := o.checkBoth(cmd, first, second, links); err != nil {
			return err
		}
		if links, err = o.planLinks(cmd, first, second); err != nil {
			return err
		}
	}
	keys, err := o.planKeys(cmd, first, second)
	if err != nil {
		return err
	}
	if o.dryRun {
		return printDryRun(cmd, links, keys)
	}
	printChanges(cmd, links, "will")
	printKeyChanges(cmd, keys, links, "will")
	result, err := peering.Connect(cmd.Context(), links, keys, waitUntilReady(cmd, o.timeout))
	if err != nil {
		if result.KeysErr != nil {
			output.Warn(cmd.ErrOrStderr(), advice.Warning{Text: result.KeysErr.Error()})
		}
		return err
	}
	printResult(cmd, links, result.Unverified)
	return result.KeysErr
}

// printResult prints for each link whether mirroring is known to work.
func printResult(cmd *cobra.Command, links, unverified []*peering.Link) {
	for _, l := range links {
		result := "Rook reports that mirroring works"
		if slices.Contains(unverified, l) {
			result = "Rook has the token, but mirroring couldn't be verified, because Rook doesn't check it with " +
				"these settings"
		}
		output.PrintText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: %s", l, result))
	}
}

// planLinks waits until the tokens of both clusters are ready to be copied, and returns the links of all selected
// pools.
func (o connectOptions) planLinks(cmd *cobra.Command, first, second site) (links []*peering.Link, err error) {
	err = waitUntilReady(cmd, o.timeout)(cmd.Context(), func(ctx context.Context) error {
		links = nil
		for _, name := range slices.Compact(slices.Sorted(slices.Values(o.pools))) {
			ofPool, err := o.planPool(ctx, name, first, second)
			if err != nil {
				return err
			}
			links = append(links, ofPool...)
		}
		peering.PlanLocalRestarts(ctx, links)
		return nil
	})
	return links, err
}

// planPool returns the links of one pool. Commands in its errors get the flags of the cluster that they are meant for.
func (o connectOptions) planPool(ctx context.Context, name string, first, second site) (_ []*peering.Link, err error) {
	var tokens [2]peering.IssuedToken
	for i, issuer := range []site{first, second} {
		if tokens[i], err = issuer.readToken(ctx, peering.Resource{Kind: peering.PoolKind, Name: name}); err != nil {
			return nil, output.ErrorAbout(err, issuer.flags)
		}
	}
	links, err := peering.PlanPool(ctx, tokens, o.from, o.givenUp)
	if missing, isMissing := errors.AsType[peering.NoDaemonError](err); isMissing {
		flags := first.flags
		if missing.Site.Name == second.Name {
			flags = second.flags
		}
		return nil, output.ErrorAbout(output.Unhealthy(err), flags)
	}
	return links, unhealthyIfLastCopies(err)
}

// printChanges prints the warnings and the planned changes of the links, and returns how many links need a new token.
func printChanges(cmd *cobra.Command, links []*peering.Link, willOrWould string) (changed int) {
	var warnings []advice.Warning
	for _, l := range links {
		warnings = append(warnings, l.Warnings...)
	}
	output.Warn(cmd.ErrOrStderr(), warnings...)
	for _, l := range links {
		if source := l.Source(); source != "" {
			output.PrintText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: this cluster only receives data, so %s doesn't "+
				"get its key", l, source))
		}
		for _, change := range l.Changes() {
			output.PrintText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: %s %s", l, willOrWould, change))
		}
		if l.HasCurrentToken() {
			output.PrintText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: the token is current", l))
		} else {
			changed++
		}
	}
	return changed
}

// printDryRun prints what would change. It returns an error if a token or a key is outdated, so that a script can tell
// from the exit code.
func printDryRun(cmd *cobra.Command, links []*peering.Link, keys peering.KeyExchange) error {
	changed := printChanges(cmd, links, "would")
	keysChange := printKeyChanges(cmd, keys, links, "would")
	if changed > 0 {
		return output.Unhealthy(fmt.Errorf("%d of %d mirrors need to be updated. Run this command again without "+
			"--dry-run", changed, len(links)))
	}
	if keysChange {
		return output.Unhealthy(errors.New("the keys of the volume agents need to be updated. Run this command again " +
			"without --dry-run"))
	}
	return nil
}

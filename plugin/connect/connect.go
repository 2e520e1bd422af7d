// Package connect has the connect and disconnect commands: their flags, the checks that run first, and their output.
// Everything that plans or changes the peering of two clusters belongs in dr/peering.
package connect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/peering"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/risk"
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
	choices                  peering.Choices
	image                    string
	closesWayBack            bool
	encrypts, optsOut        bool
	dryRun, skipChecks, yes  bool
	timeout                  time.Duration
}

// Command returns the connect command. version is the release of this program.
func Command(version string) *cobra.Command {
	o := connectOptions{version: version}
	cmd := &cobra.Command{
		Use:   "connect CONTEXT1 [CONTEXT2] --pool POOL",
		Short: "Mirror RBD pools between two clusters, or renew their peer tokens",
		Long: "Set up mirroring for RBD pools between two clusters. The command checks both clusters, " +
			"tests the connection in both directions, exchanges the peer tokens, and waits until Rook reports that " +
			"mirroring works. If mirroring isn't enabled yet or a mirror daemon is missing, it prints the commands " +
			"that fix this. Rook's toolbox must be running in both clusters.\n" +
			"You don't need to install rook-clusterset if the Ceph daemons can already reach each other, for example " +
			"with host networking.\n" +
			"Each token has a key of its own, which can read its pool and the data pools of that pool's " +
			"StorageClasses. It can change the headers of the images, but not their data. If a pool uses Rook's " +
			"tokens, whose key opens all pools, the command replaces them without copying the data again.\n" +
			"A new mirror works in both directions unless you specify --from, and an existing mirror keeps its " +
			"direction. With --close-way-back, specify only the context of the standby cluster. The command then " +
			"revokes the other cluster's key, so that it can no longer write to the standby cluster. Before you can " +
			"fail back, you have to run the command with both contexts and --open-way-back.\n" +
			"Run the command again to renew a token whose mons or key are outdated. This restarts the mirror daemon " +
			"that uses the token. A daemon that gets its first token for a pool is only restarted if all " +
			"the mons that it started with have since been replaced. Use --dry-run to see the restarts in advance. " +
			"If it finds nothing to change, nothing is restarted.\n" +
			"The data is encrypted between the sites. Turning that on for an existing mirror restarts its mirror " +
			"daemons, but no other daemon. If a mon or an OSD doesn't allow encryption, the command refuses a new " +
			"mirror unless you add --no-encryption, and renews an existing one with a warning.\n" +
			"The command sets rbd_mirroring_delete_delay to 7 days. For the mirror daemon's user, it sets " +
			"ms_connection_idle_timeout to 30 seconds and rbd_concurrent_management_ops to 1. It keeps any value " +
			"that you have set for these options. If " +
			"connecting would make Ceph delete a copy whose original is missing from the other cluster, the command " +
			"stops. To accept the loss of such a copy, name it with --give-up.\n" +
			"If the volume agent is installed in both clusters, the command also gives each agent the pools, their " +
			"data pools and a key for them, unless you have given that agent a list of pools. Each agent also gets a " +
			"read-only key for the other cluster, even for a one-way mirror. Running the command again renews the " +
			"read-only keys, which doesn't restart anything.\n" +
			"The exit code is 0 if mirroring works, 1 if a cluster has a problem or --dry-run finds a token or key " +
			"to renew or a mirror to encrypt, and 2 for any other error.",
		Example: "  " + output.Program + " connect east west -n rook-ceph --pool replicapool\n" +
			"  # Check whether the peer tokens are still current.\n" +
			"  " + output.Program + " connect east west -n rook-ceph --pool replicapool --dry-run\n" +
			"  # Keep east from writing to west, until you need to fail back.\n" +
			"  " + output.Program + " connect west -n rook-ceph --pool replicapool --close-way-back",
		Args: func(_ *cobra.Command, contexts []string) error { return o.validate(contexts) },
		RunE: func(cmd *cobra.Command, contexts []string) error { return o.run(cmd, contexts) },
	}
	o.AddTo(cmd)
	f := cmd.Flags()
	o.addNamespaces(cmd)
	f.StringSliceVar(&o.pools, "pool", nil, "names of CephBlockPools that exist in both clusters")
	f.StringSliceVar(&o.choices.DataPools, "data-pool", nil,
		"further data pools for the peer and the volume agents, for images that don't come from a StorageClass")
	f.StringVar(&o.choices.From, "from", "", "set up a new mirror only from this context to the other one")
	f.BoolVar(&o.closesWayBack, "close-way-back", false,
		"revoke the peer's key for the one context that you specify, which then only receives data")
	f.BoolVar(&o.choices.OpensWayBack, "open-way-back", false, "mirror in both directions again")
	cmd.MarkFlagsMutuallyExclusive("from", "close-way-back", "open-way-back")
	f.BoolVar(&o.optsOut, "no-encryption", false,
		"let the data cross the link between the sites in clear text, and remember that choice")
	f.BoolVar(&o.encrypts, "encrypt", false, "encrypt the data even if you have chosen otherwise before")
	cmd.MarkFlagsMutuallyExclusive("encrypt", "no-encryption", "close-way-back")
	f.BoolVarP(&o.yes, "yes", "y", false, "close the way back without asking")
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
	cmd.Flags().StringSliceVar(&o.choices.GivenUp, "give-up", nil,
		"let Ceph delete these unpromoted copies, given as NAMESPACE/PVC or POOL/IMAGE")
}

// unhealthyIfLastCopies gives a LastCopiesError the exit code for a problem in a cluster. Other errors are unchanged.
func unhealthyIfLastCopies(err error) error {
	if _, isRefused := errors.AsType[peering.LastCopiesError](err); isRefused {
		return output.Unhealthy(err)
	}
	return err
}

// poolName matches a name that can't be mistaken for another part of a key's caps.
var poolName = regexp.MustCompile(`^\w[\w.-]*$`)

func (o connectOptions) validate(contexts []string) error {
	switch {
	case o.closesWayBack && (len(contexts) != 1 || contexts[0] == ""):
		return errors.New("with --close-way-back, specify only the context of the cluster that you want to protect")
	case !o.closesWayBack && !cluster.AreTwoContexts(contexts):
		return cluster.ErrContexts
	case len(o.pools) == 0:
		return errors.New("specify the pools to mirror with --pool")
	case o.choices.From != "" && !slices.Contains(contexts, o.choices.From):
		return fmt.Errorf("--from is %s, but it must be %s", o.choices.From, strings.Join(contexts, " or "))
	case slices.ContainsFunc(o.choices.DataPools, func(name string) bool { return !poolName.MatchString(name) }):
		return errors.New("--data-pool takes the names of pools, separated by commas")
	}
	return nil
}

func (o connectOptions) encryption() peering.Encryption {
	switch {
	case o.encrypts:
		return peering.Encrypt
	case o.optsOut:
		return peering.DoNotEncrypt
	}
	return peering.EncryptByDefault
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
	if o.closesWayBack {
		return o.closeWayBack(cmd, contexts[0])
	}
	o.choices.Encryption = o.encryption()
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
	runPreflight(cmd, first, second)
	// Planning first reports mistakes before the checks, which can take minutes. The clusters may change in that time,
	// so we plan again afterwards.
	plan, err := o.planPools(cmd, first, second)
	if err != nil {
		return err
	}
	if !o.dryRun && !o.skipChecks {
		if err := o.checkBoth(cmd, first, second, plan.Links); err != nil {
			return err
		}
		if plan, err = o.planPools(cmd, first, second); err != nil {
			return err
		}
	}
	keys, err := o.planKeys(cmd, first, second)
	if err != nil {
		return err
	}
	defer warnOfExposedKeys(cmd, first.Site, second.Site)
	if o.dryRun {
		return printDryRun(cmd, plan, keys)
	}
	printChanges(cmd, plan, "will")
	printKeyChanges(cmd, keys, plan.Links, "will")
	return o.apply(cmd, plan, keys, first.HasOwnAddresses || second.HasOwnAddresses)
}

// apply makes the planned changes. hasOwnAddresses is true if one of the clusters doesn't use rook-clusterset.
func (o connectOptions) apply(
	cmd *cobra.Command, plan peering.Plan, keys peering.KeyExchange, hasOwnAddresses bool,
) error {
	wait := waitUntilReady(cmd, o.timeout)
	changed := slices.DeleteFunc(slices.Clone(plan.Links), (*peering.Link).HasCurrentToken)
	if err := plan.IssueKeys(cmd.Context(), wait); err != nil {
		return err
	}
	if hasOwnAddresses && !o.skipChecks {
		// Only a login shows that the right Ceph cluster answers, and a new key didn't exist during the checks.
		if err := o.checkReach(cmd, changed); err != nil {
			return err
		}
	}
	result, err := peering.Connect(cmd.Context(), plan, keys, wait)
	if err != nil {
		if result.KeysErr != nil {
			output.Warn(cmd.ErrOrStderr(), advice.Warning{Text: result.KeysErr.Error()})
		}
		return err
	}
	printResult(cmd, plan, result.Unverified)
	return result.KeysErr
}

// runPreflight warns about the toolbox and the Ceph release of each cluster. If a toolbox is missing or can't log in,
// the plan says so.
func runPreflight(cmd *cobra.Command, sites ...site) {
	var warnings []advice.Warning
	for _, s := range sites {
		if found, err := rbd.RunPreflight(cmd.Context(), s.RBD); err == nil {
			warnings = append(warnings, risk.ToolboxWarnings(found, s.Name)...)
		}
	}
	output.Warn(cmd.ErrOrStderr(), warnings...)
}

// warnOfExposedKeys says which clusters still have to rotate a key that a peer has seen.
func warnOfExposedKeys(cmd *cobra.Command, sites ...peering.Site) {
	var warnings []advice.Warning
	for _, s := range sites {
		warnings = append(warnings, s.RotationWarnings(cmd.Context())...)
	}
	output.Warn(cmd.ErrOrStderr(), warnings...)
}

// printResult prints for each link whether mirroring is known to work.
func printResult(cmd *cobra.Command, plan peering.Plan, unverified []*peering.Link) {
	for _, l := range plan.Links {
		result := "Rook reports that mirroring works"
		if plan.OpensWayBack {
			result = "Rook reports that the mirror daemon works. Run volume status to see the state of the volumes"
		}
		if slices.Contains(unverified, l) {
			result = "Rook has the token, but mirroring couldn't be verified, because Rook doesn't check it with " +
				"these settings"
		}
		output.PrintText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: %s", l, result))
	}
}

// planPools waits until the tokens of both clusters are ready to be copied, and returns the plan for all selected
// pools.
func (o connectOptions) planPools(cmd *cobra.Command, first, second site) (plan peering.Plan, err error) {
	err = waitUntilReady(cmd, o.timeout)(cmd.Context(), func(ctx context.Context) error {
		plan = peering.Plan{Choices: o.choices}
		for _, name := range slices.Compact(slices.Sorted(slices.Values(o.pools))) {
			if err := addPool(ctx, &plan, name, first, second); err != nil {
				return err
			}
		}
		return nil
	})
	return plan, err
}

// addPool adds one pool to the plan. Commands in its errors get the flags of the cluster that they are meant for.
func addPool(ctx context.Context, plan *peering.Plan, name string, first, second site) (err error) {
	var tokens [2]peering.IssuedToken
	for i, issuer := range []site{first, second} {
		if tokens[i], err = issuer.readToken(ctx, peering.Resource{Kind: peering.PoolKind, Name: name}); err != nil {
			return output.ErrorAbout(err, issuer.flags)
		}
	}
	err = plan.AddPool(ctx, tokens)
	if missing, isMissing := errors.AsType[peering.NoDaemonError](err); isMissing {
		flags := first.flags
		if missing.Site.Name == second.Name {
			flags = second.flags
		}
		return output.ErrorAbout(output.Unhealthy(err), flags)
	}
	if _, isRefused := errors.AsType[peering.UnencryptedError](err); isRefused {
		return output.Unhealthy(err)
	}
	return unhealthyIfLastCopies(err)
}

// printChanges prints the warnings and the planned changes, and returns whether there are any besides Ceph's options.
func printChanges(cmd *cobra.Command, plan peering.Plan, willOrWould string) (hasChanges bool) {
	links := plan.Links
	var warnings []advice.Warning
	for _, l := range links {
		warnings = append(warnings, l.Warnings...)
	}
	output.Warn(cmd.ErrOrStderr(), warnings...)
	for _, l := range links {
		if source := l.Source(); source != "" {
			output.PrintText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: this cluster only receives data, so %s doesn't "+
				"get a key to write to it", l, source))
		}
		if l.IsOptedOut() {
			output.PrintText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: you have chosen not to encrypt the data. To "+
				"change that, use --encrypt", l))
		}
		for _, change := range l.Changes() {
			output.PrintText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: %s %s", l, willOrWould, change))
		}
		if l.HasCurrentToken() {
			output.PrintText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: the token is current", l))
		} else {
			hasChanges = true
		}
	}
	for _, s := range plan.Senders {
		for _, change := range s.Changes() {
			output.PrintText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: %s %s", s, willOrWould, change))
			hasChanges = true
		}
	}
	return hasChanges
}

// printDryRun prints what would change. It returns an error if a token or a key is outdated or the encryption has yet
// to be turned on, so that a script can tell from the exit code.
func printDryRun(cmd *cobra.Command, plan peering.Plan, keys peering.KeyExchange) error {
	output.Warn(cmd.ErrOrStderr(), plan.SharedKeyWarnings()...)
	hasChanges := printChanges(cmd, plan, "would")
	keysChange := printKeyChanges(cmd, keys, plan.Links, "would")
	if hasChanges {
		return output.Unhealthy(errors.New("the peer tokens need to be updated. Run this command again without " +
			"--dry-run"))
	}
	if slices.ContainsFunc(plan.Links, (*peering.Link).StartsEncrypting) {
		return output.Unhealthy(errors.New("mirroring isn't encrypted yet. Run this command again without --dry-run"))
	}
	if keysChange {
		return output.Unhealthy(errors.New("the keys of the volume agents need to be updated. Run this command again " +
			"without --dry-run"))
	}
	return nil
}

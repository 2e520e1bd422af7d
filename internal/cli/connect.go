package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	peering "github.com/rook-clusterset/rook-clusterset/internal/connect"
)

type connectOptions struct {
	version                              string
	kubeconfig, namespace, peerNamespace string
	pools, filesystems                   []string
	from, image                          string
	dryRun, skipChecks                   bool
	timeout                              time.Duration
}

func connectCommand(version string) *cobra.Command {
	o := connectOptions{version: version}
	cmd := &cobra.Command{
		Use:   "connect CONTEXT1 CONTEXT2 {--pool POOL | --filesystem NAME}",
		Short: "Mirror pools or file systems between two clusters, or renew their peer tokens",
		Long: "connect checks both clusters, probes both directions, copies the peer tokens, and waits until Rook " +
			"reports that mirroring works. Pools are connected in both directions, and a file system in one.\n" +
			"You can run it again at any time. It renews a token that has old mons or an old key, and restarts the " +
			"mirror daemon that uses it. When a token of a pool changes, it also restarts each rbd-mirror that " +
			"has started with none of the current mons of its own cluster. If --dry-run finds nothing to change, " +
			"nothing restarts. File systems and renewals need Rook's toolbox.\n" +
			"The exit code is 0 if the mirrors work, 1 if a cluster has a problem or --dry-run finds something to " +
			"change, and 2 after another error.",
		Example: "  " + called + " connect east west -n rook-ceph --pool replicapool\n" +
			"  # Snapshots from east overwrite the file system in west.\n" +
			"  " + called + " connect east west -n rook-ceph --filesystem myfs --from east\n" +
			"  # Fails if a token is outdated.\n" +
			"  " + called + " connect east west -n rook-ceph --pool replicapool --dry-run",
		Args: func(_ *cobra.Command, contexts []string) error { return o.validate(contexts) },
		RunE: func(cmd *cobra.Command, contexts []string) error { return o.run(cmd, contexts) },
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			config, _ := o.cluster("", "").config.RawConfig()
			return slices.Sorted(maps.Keys(config.Contexts)), cobra.ShellCompDirectiveNoFileComp
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.kubeconfig, "kubeconfig", "", "path to the kubeconfig file that has both contexts")
	f.StringVarP(&o.namespace, "namespace", "n", "", "namespace of the CephClusters; by default that of each context")
	f.StringVar(&o.peerNamespace, "peer-namespace", "", "namespace in the second cluster, if it differs")
	f.StringSliceVar(&o.pools, "pool", nil, "names of CephBlockPools that exist in both clusters")
	f.StringSliceVar(&o.filesystems, "filesystem", nil, "names of CephFilesystems that exist in both clusters")
	f.StringVar(&o.from, "from", "", "context whose file systems overwrite those in the other one")
	f.BoolVar(&o.dryRun, "dry-run", false, "only compare the tokens, and print what would change")
	f.BoolVar(&o.skipChecks, "skip-checks", false,
		"omit the checks and the probe, for example to renew a token while an OSD is down")
	f.StringVar(&o.image, "image", "", "image of the pods that probe; by default that of the installed rook-clusterset")
	f.DurationVar(&o.timeout, "timeout", 10*time.Minute, "how long to wait for each step")
	return cmd
}

func (o connectOptions) validate(contexts []string) error {
	switch {
	case len(contexts) != 2 || contexts[0] == contexts[1] || slices.Contains(contexts, ""):
		return errors.New("give the contexts of two clusters, as kubectl config get-contexts shows them")
	case len(o.pools)+len(o.filesystems) == 0:
		return errors.New("give --pool or --filesystem")
	case len(o.filesystems) > 0 && !slices.Contains(contexts, o.from):
		return fmt.Errorf("give --from %s or --from %s: the file system in the other cluster is overwritten",
			contexts[0], contexts[1])
	case len(o.filesystems) == 0 && o.from != "":
		return errors.New("--from needs --filesystem: pools are connected in both directions")
	}
	return nil
}

// cluster selects a context. kubectl's other flags, such as --server, cannot apply to two clusters.
func (o connectOptions) cluster(name, namespace string) *clusterFlags {
	files := clientcmd.NewDefaultClientConfigLoadingRules()
	files.ExplicitPath = o.kubeconfig
	overrides := &clientcmd.ConfigOverrides{CurrentContext: name}
	overrides.Context.Namespace = namespace
	return &clusterFlags{
		config: clientcmd.NewNonInteractiveDeferredLoadingClientConfig(files, overrides), overrides: overrides,
	}
}

// flagsFor returns the connection flags for the commands that are printed about one of the two clusters.
func (o connectOptions) flagsFor(name, peer string) advice.Connection {
	flags := func(name string) []string {
		if o.kubeconfig == "" {
			return []string{"--context=" + name}
		}
		return []string{"--kubeconfig=" + o.kubeconfig, "--context=" + name}
	}
	return advice.Connection{Flags: flags(name), PeerFlags: flags(peer)}
}

func (o connectOptions) open(ctx context.Context, name, peer, namespace string) (site, error) {
	c, err := o.cluster(name, namespace).connect(ctx, o.version, "")
	if err != nil {
		return site{}, fmt.Errorf("%s: %w", name, err)
	}
	s, err := c.readSite(ctx, name)
	if err != nil {
		return site{}, fmt.Errorf("%s: %w", name, err)
	}
	s.flags = o.flagsFor(name, peer)
	s.Exec = peering.NewExec(c.config, c.clients.CoreV1())
	s.Toolbox = peering.NewToolbox(s.Exec, c.clients.CoreV1(), c.namespace)
	return s, nil
}

func (s site) member() peering.Member {
	return peering.Member{Site: s.Site, Ranges: s.membership.GlobalCIDRs, Daemons: s.snapshot.Daemons}
}

func (o connectOptions) run(cmd *cobra.Command, contexts []string) error {
	first, err := o.open(cmd.Context(), contexts[0], contexts[1], o.namespace)
	if err != nil {
		return err
	}
	second, err := o.open(cmd.Context(), contexts[1], contexts[0], cmp.Or(o.peerNamespace, o.namespace))
	if err != nil {
		return err
	}
	if err := peering.CheckDistinct(first.member(), second.member()); err != nil {
		return err
	}
	first.warnOfExternalMons(cmd)
	second.warnOfExternalMons(cmd)
	// A wrong name is reported before the checks, which can take minutes.
	links, err := o.links(cmd, first, second)
	if err != nil {
		return err
	}
	if o.dryRun {
		return printDryRun(cmd, links)
	}
	if !o.skipChecks {
		if err := o.checkBoth(cmd, first, second); err != nil {
			return err
		}
		if links, err = o.links(cmd, first, second); err != nil {
			return err
		}
	}
	printChanges(cmd, links, "")
	wait := waitUntilReady(cmd, o.timeout)
	if err := peering.Apply(cmd.Context(), links, wait); err != nil {
		return err
	}
	unchecked, err := peering.Verify(links, wait)
	if err != nil {
		return err
	}
	for _, l := range links {
		result := "Rook reports that mirroring works"
		switch {
		case slices.Contains(unchecked, l):
			result = "Rook has the token, but its spec disables the check of the mirror"
		case l.Kind() == peering.Filesystem:
			// cephfs-mirror lists a peer before it connects to it.
			result = "Rook reports that cephfs-mirror has the peer and no failed directory. Check that a snapshot " +
				"arrives (docs/cephfs.md)"
		}
		printText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: %s", l, result))
	}
	return nil
}

// way is the direction in which a token is copied.
type way struct {
	what             peering.Mirror
	issuer, importer site
}

// ways returns the way of each token. The mirror daemon of a file system runs at the source, and writes to the issuer.
func (o connectOptions) ways(first, second site) (ways []way) {
	for _, name := range slices.Compact(slices.Sorted(slices.Values(o.pools))) {
		pool := peering.Mirror{Kind: peering.Pool, Name: name}
		ways = append(ways, way{pool, second, first}, way{pool, first, second})
	}
	source, target := first, second
	if o.from == second.Name {
		source, target = second, first
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(o.filesystems))) {
		ways = append(ways, way{peering.Mirror{Kind: peering.Filesystem, Name: name}, target, source})
	}
	return ways
}

// links returns the link for each token, as soon as all can be copied.
func (o connectOptions) links(cmd *cobra.Command, first, second site) (links []*peering.Link, err error) {
	err = waitUntilReady(cmd, o.timeout)(func(ctx context.Context) error {
		links = nil
		for _, w := range o.ways(first, second) {
			issued, err := w.issuer.issue(ctx, w.what)
			if err != nil {
				return errorAbout(err, w.issuer.flags)
			}
			link, err := peering.NewLink(ctx, issued, w.importer.Site)
			if err != nil {
				return errorAbout(err, w.importer.flags)
			}
			links = append(links, link)
		}
		peering.PlanLocalRestarts(ctx, links)
		return nil
	})
	return links, err
}

// printChanges prints the changes after a word such as "would", and returns the number of links that have some.
func printChanges(cmd *cobra.Command, links []*peering.Link, word string) (changed int) {
	for _, l := range links {
		for _, warning := range l.Warnings {
			printText(cmd.ErrOrStderr(), "WARNING: ", warning)
		}
		for _, change := range l.Changes() {
			printText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: %s %s", l, word, change))
		}
		if len(l.Changes()) > 0 {
			changed++
		} else {
			printText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: the token is current", l))
		}
	}
	return changed
}

func printDryRun(cmd *cobra.Command, links []*peering.Link) error {
	if changed := printChanges(cmd, links, "would"); changed > 0 {
		return unhealthyError{
			fmt.Errorf("%d of %d tokens are outdated or missing: run this command without --dry-run",
				changed, len(links)),
		}
	}
	return nil
}

package connect

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/output"
)

// ProbePeersCommand returns the command peers, which belongs below the command probe. It makes the tests that connect
// begins with, but accepts daemons that haven't been migrated yet.
func ProbePeersCommand(version string) *cobra.Command {
	o := connectOptions{version: version, beforeMigration: true}
	cmd := &cobra.Command{
		Use:   "peers CONTEXT1 CONTEXT2",
		Short: "Test whether two clusters can reach each other's global IPs before a migration",
		Long: "Test each cluster's global IPs from a temporary pod in the other cluster. Run this before a " +
			"migration: enable both namespaces while their migrations are suspended, which serves the new addresses " +
			"without restarting anything. The command also works after a migration.\n" +
			"It first compares the ranges of the two clusters. With overlapping ranges, a connection could reach a " +
			"daemon in its own cluster and appear to work.\n" +
			"The exit code is 0 if all daemons can be reached, 1 if the ranges overlap or a daemon can't be reached, " +
			"and 2 if the result is unknown.",
		Example: "  " + output.Program + " probe peers east west -n rook-ceph",
		Args: func(_ *cobra.Command, contexts []string) error {
			if !cluster.AreTwoContexts(contexts) {
				return cluster.ErrContexts
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, contexts []string) error { return o.probePeers(cmd, contexts) },
	}
	o.AddTo(cmd)
	o.addNamespaces(cmd)
	o.addImage(cmd)
	cmd.Flags().DurationVar(&o.timeout, "timeout", 5*time.Minute, "how long to wait until all daemons have a global IP")
	o.CompleteFlag(cmd, "namespace", cluster.NamespaceNames)
	o.CompleteFlag(cmd, "peer-namespace", cluster.NamespaceNames)
	return cmd
}

func (o connectOptions) probePeers(cmd *cobra.Command, contexts []string) error {
	namespaces := [2]string{o.namespace, cmp.Or(o.peerNamespace, o.namespace)}
	var sites [2]site
	for i, name := range contexts {
		err := waitUntilReady(cmd, o.timeout)(func(ctx context.Context) (err error) {
			if sites[i], err = o.open(ctx, name, contexts[1-i], namespaces[i]); err != nil {
				return err
			}
			return output.ErrorAbout(checkServed(name, sites[i].snapshot), sites[i].flags)
		})
		if err != nil {
			return err
		}
	}
	if err := CheckDistinct(sites[0].member(), sites[1].member()); err != nil {
		return output.Unhealthy(err)
	}
	// Both directions are tested even if one fails, because each has routes of its own.
	var first error
	for i, from := range sites {
		err := output.ErrorAbout(o.probe(cmd, from, sites[1-i]), from.flags)
		if err != nil && first != nil {
			output.PrintError(cmd.ErrOrStderr(), "error: ", err)
		}
		first = cmp.Or(first, err)
	}
	if first == nil {
		output.PrintText(cmd.OutOrStdout(), "", "The test doesn't cover large replies. If the link has a smaller MTU "+
			"than the nodes, see "+advice.Docs+"set-up/connect.md#large-replies")
	}
	return first
}

// checkServed returns an error unless each daemon that should have a global IP has one. It is a NotReadyError while
// they are being allocated.
func checkServed(name string, s inventory.Snapshot) error {
	switch {
	case !s.Enabled:
		return fmt.Errorf("namespace %s in %s isn't enabled, so it has no global IPs to test. Enable it with a "+
			"suspended migration, which doesn't restart anything (%sset-up/migration.md#test-the-new-addresses-first)",
			s.Namespace, name, advice.Docs)
	case s.SkipReason().Code != "", !s.Cluster.WantsGlobalIPs():
		return fmt.Errorf("%s doesn't get global IPs. %s", name, advice.Status(s.Namespace).After("Find out why"))
	}
	waiting, isWaiting := inventory.Find(s.Daemons, func(d inventory.Daemon) bool {
		isManaged := d.Deployed && !d.Rollout.HostNetwork && !d.Floating && !s.IsLeftBehind(d)
		return isManaged && s.TargetOf(d).Kind == inventory.GlobalIP && !d.Export.Ready()
	})
	if isWaiting {
		return notReady("%s in %s has no global IP yet. %s", waiting.Daemon, name,
			advice.Check(s.Namespace).After("If this persists, run"))
	}
	return nil
}

package connect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/dr/peering"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// DisconnectCommand returns the disconnect command. version is the release of this program.
func DisconnectCommand(version string) *cobra.Command {
	o := connectOptions{version: version}
	cmd := &cobra.Command{
		Use:   "disconnect CONTEXT1 [CONTEXT2] --pool POOL",
		Short: "Stop mirroring pools to a peer cluster",
		Long: "Stop mirroring pools between two clusters. In each cluster, the command removes the peer from the " +
			"CephBlockPool, from Ceph and from rook-clusterset's token records, restarts rbd-mirror, and revokes " +
			"the peer's key. If the peer is permanently lost, specify only the context of the remaining " +
			"cluster.\n" +
			"The command doesn't delete any images. However, when you later connect a new peer, Ceph deletes every " +
			"unpromoted copy whose original doesn't exist in that peer. The command therefore stops if it finds a " +
			"copy that is at risk. Fail that volume over first, or accept its loss with --give-up.\n" +
			"Recovery points stay too, but none is taken or expires without a peer. To delete them, run volume " +
			"unprotect first, or set the annotation rook-clusterset.io/recovery-points of their namespace to 0.\n" +
			"If you use the volume agent, the peer's agent loses its read access to these pools. When you disconnect " +
			"the last of the agent's pools, the command revokes the peer's key and deletes the local agent's key for " +
			"the peer. An agent that got its pools from connect loses them too, and idles after the last one.\n" +
			"Rook's toolbox must be running. If the command is interrupted, you can safely run it again.",
		Example: "  " + output.Program + " disconnect east west -n rook-ceph --pool replicapool\n" +
			"  # Disconnect west after east was lost.\n" +
			"  " + output.Program + " disconnect west -n rook-ceph --pool replicapool",
		Args: func(_ *cobra.Command, contexts []string) error {
			isOneContext := len(contexts) == 1 && contexts[0] != ""
			if !isOneContext && !cluster.AreTwoContexts(contexts) {
				return cluster.ErrContexts
			}
			if len(o.pools) == 0 {
				return errors.New("specify the pools to disconnect with --pool")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, contexts []string) error { return o.disconnect(cmd, contexts) },
	}
	o.AddTo(cmd)
	f := cmd.Flags()
	f.StringVarP(&o.namespace, "namespace", "n", "", "namespace of the CephClusters (default: the namespace of each "+
		"context)")
	f.StringVar(&o.peerNamespace, "peer-namespace", "", "namespace of the CephCluster in the second cluster, if it's "+
		"different")
	f.StringSliceVar(&o.pools, "pool", nil, "names of CephBlockPools")
	o.addGiveUp(cmd)
	f.BoolVar(&o.dryRun, "dry-run", false, "print what would change, without changing anything")
	f.DurationVar(&o.timeout, "timeout", 10*time.Minute, "how long to wait for each step")
	o.addCompletions(cmd)
	return cmd
}

// openAll opens the one or two contexts of disconnect.
func (o connectOptions) openAll(ctx context.Context, contexts []string) ([]peering.Site, error) {
	namespaces := []string{o.namespace, cmp.Or(o.peerNamespace, o.namespace)}
	var sites []peering.Site
	for i, name := range contexts {
		peer := contexts[len(contexts)-1-i]
		s, err := o.open(ctx, name, peer, namespaces[i])
		if err != nil {
			return nil, err
		}
		sites = append(sites, s.Site)
	}
	return sites, nil
}

func (o connectOptions) disconnect(cmd *cobra.Command, contexts []string) error {
	sites, err := o.openAll(cmd.Context(), contexts)
	if err != nil {
		return err
	}
	plan, err := peering.PlanDisconnection(cmd.Context(), sites, o.pools, o.choices.GivenUp)
	if err != nil {
		return unhealthyIfLastCopies(err)
	}
	willOrWould := "will"
	if o.dryRun {
		willOrWould = "would"
	}
	for _, r := range plan.Removals {
		for _, change := range r.Changes() {
			output.PrintText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: %s %s", r, willOrWould, change))
		}
		if len(r.Changes()) == 0 {
			output.PrintText(cmd.OutOrStdout(), "",
				fmt.Sprintf("%s: this peer is already disconnected. If an earlier run was interrupted, restart "+
					"rbd-mirror in this cluster", r))
		}
	}
	for _, r := range plan.Revocations {
		for _, change := range r.Changes() {
			output.PrintText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: %s %s", r, willOrWould, change))
		}
	}
	if o.dryRun {
		return nil
	}
	if err := plan.Apply(cmd.Context(), waitUntilReady(cmd, o.timeout)); err != nil {
		return err
	}
	output.PrintText(cmd.OutOrStdout(), "", "Disconnected.")
	warnOfExposedKeys(cmd, sites...)
	return nil
}

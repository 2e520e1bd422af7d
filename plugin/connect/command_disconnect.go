package connect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// DisconnectCommand returns the command disconnect.
func DisconnectCommand(version string) *cobra.Command {
	o := connectOptions{version: version}
	cmd := &cobra.Command{
		Use:   "disconnect CONTEXT1 [CONTEXT2] --pool POOL",
		Short: "Stop mirroring pools to a peer cluster",
		Long: "Stop mirroring pools between two clusters. In each cluster, the command removes the peer from the " +
			"CephBlockPool, from Ceph and from rook-clusterset's token records, and then restarts rbd-mirror. If the " +
			"peer is permanently lost, specify only the context of the remaining cluster.\n" +
			"The command doesn't delete any images. However, when you later connect a new peer, Ceph deletes every " +
			"unpromoted copy whose original doesn't exist in that peer. The command therefore stops if it finds a " +
			"copy that is at risk. Fail that volume over first, or accept its loss with --give-up.\n" +
			"If you use the volume agent, the peer's agent loses its read access to these pools. When you disconnect " +
			"the last of the agent's pools, the command revokes the peer's key and deletes the local agent's key for " +
			"the peer.\n" +
			"Rook's toolbox must be running. If the command is interrupted, you can safely run it again.",
		Example: "  " + output.Program + " disconnect east west -n rook-ceph --pool replicapool\n" +
			"  # Disconnect west after east was lost.\n" +
			"  " + output.Program + " disconnect west -n rook-ceph --pool replicapool",
		Args: func(_ *cobra.Command, contexts []string) error {
			if isOne := len(contexts) == 1 && contexts[0] != ""; !isOne && !cluster.AreTwoContexts(contexts) {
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

func (o connectOptions) removals(ctx context.Context, contexts []string) ([]*Removal, error) {
	var sites [2]*Site
	for i, name := range contexts {
		namespace := []string{o.namespace, cmp.Or(o.peerNamespace, o.namespace)}[i]
		s, err := o.open(ctx, name, contexts[len(contexts)-1-i], namespace)
		if err != nil {
			return nil, err
		}
		sites[i] = &s.Site
	}
	var removals []*Removal
	for _, pool := range slices.Compact(slices.Sorted(slices.Values(o.pools))) {
		for i := range contexts {
			r, err := NewRemoval(ctx, *sites[i], sites[1-i], pool)
			if err != nil {
				return nil, err
			}
			if len(r.Changes()) > 0 {
				if err := sites[i].CheckLastCopies(ctx, pool, sites[1-i], o.givenUp); err != nil {
					return nil, unhealthyIfLastCopies(err)
				}
			}
			removals = append(removals, r)
		}
	}
	return removals, nil
}

func (o connectOptions) disconnect(cmd *cobra.Command, contexts []string) error {
	removals, err := o.removals(cmd.Context(), contexts)
	if err != nil {
		return err
	}
	revocations, err := planRevocations(cmd.Context(), removals)
	if err != nil {
		return err
	}
	word := "will"
	if o.dryRun {
		word = "would"
	}
	for _, r := range removals {
		for _, change := range r.Changes() {
			output.PrintText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: %s %s", r, word, change))
		}
		if len(r.Changes()) == 0 {
			output.PrintText(cmd.OutOrStdout(), "",
				fmt.Sprintf("%s: this peer is already disconnected. If an earlier run was interrupted, restart "+
					"rbd-mirror in this cluster", r))
		}
	}
	for _, r := range revocations {
		for _, change := range r.Changes() {
			output.PrintText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: %s %s", r, word, change))
		}
	}
	if o.dryRun {
		return nil
	}
	wait := waitUntilReady(cmd, o.timeout)
	if err := Disconnect(cmd.Context(), removals, wait); err != nil {
		return err
	}
	for _, r := range revocations {
		if err := r.Apply(cmd.Context(), wait); err != nil {
			return err
		}
	}
	output.PrintText(cmd.OutOrStdout(), "", "Disconnected.")
	return nil
}

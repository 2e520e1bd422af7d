package plugin

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	peering "github.com/rook-clusterset/rook-clusterset/internal/plugin/connect"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

func peerSecretCommand(version string) *cobra.Command {
	var pool, filesystem, peer string
	var timeout time.Duration
	cmd := &cobra.Command{
		Use:   "peer-secret {--pool POOL | --filesystem NAME}",
		Short: "Print the Secret with the peer token of a pool or file system for the peer cluster",
		Long: "peer-secret waits until Rook's peer token contains the global IPs of the mons, and prints it as a " +
			"Secret for the peer cluster. Add the name of the Secret to spec.mirroring.peers.secretNames of the pool " +
			"or file system there. The Secret contains a key of Ceph.\nIt records the mons of the token in this " +
			"cluster, so that the leader reports when the token is outdated. With access to both clusters, use " +
			"connect instead.",
		Example: "  " + called + " peer-secret --context east -n rook-ceph --pool replicapool \\\n" +
			"    --peer west | kubectl --context west -n rook-ceph apply -f -",
	}
	output := newOutputFlags(cmd, "yaml")
	cmd.Flags().StringVar(&pool, "pool", "", "name of the CephBlockPool, which is the same in both clusters")
	cmd.Flags().StringVar(&filesystem, "filesystem", "", "name of the CephFilesystem that receives the snapshots")
	cmd.Flags().StringVar(&peer, "peer", "",
		"cluster ID of the peer, for the record; by default that of the only other cluster in the clusterset")
	cmd.Flags().DurationVar(&timeout, "timeout", 2*time.Minute, "how long to wait for the global IPs")
	cmd.MarkFlagsOneRequired("pool", "filesystem")
	cmd.MarkFlagsMutuallyExclusive("pool", "filesystem")
	return onCluster(cmd, version, false, func(cmd *cobra.Command, c connection) error {
		what := peering.Mirror{Kind: peering.Pool, Name: pool}
		if filesystem != "" {
			what = peering.Mirror{Kind: peering.Filesystem, Name: filesystem}
		}
		issued, err := c.peerSecret(cmd, what, peer, timeout)
		if err != nil {
			return err
		}
		secret, table := issued.Secret(), newTable(1, "Name")
		table.Rows = append(table.Rows, newRow("v1 Secret", "", secret.Name, secret.Name))
		_, err = output.print(cmd.OutOrStdout(), secret, table, false)
		return err
	})
}

// peerSecret waits for the current token, and records that the peer has it.
func (c connection) peerSecret(
	cmd *cobra.Command, what peering.Mirror, peer string, timeout time.Duration,
) (issued peering.Issued, err error) {
	s, err := c.readSite(cmd.Context(), "this cluster")
	if err != nil {
		return issued, err
	}
	if s.HasOwnAddresses {
		// Unlike connect, this command can't test whether the peer reaches the addresses in the token.
		return issued, fmt.Errorf("namespace %s is not enabled or is skipped, so its mons have no global IPs. If the "+
			"peer reaches their own addresses, use connect. Otherwise, run plan to see what the label %s=true would do",
			c.namespace, v1alpha1.EnabledLabel)
	}
	if peer == "" {
		peers := slices.Collect(maps.Keys(s.membership.PeerCIDRs))
		if len(peers) != 1 {
			return issued, errors.New("the record of the token needs the cluster ID of the peer: give it with --peer")
		}
		peer = peers[0]
	}
	s.warnOfExternalMons(cmd)
	err = waitUntilReady(cmd, timeout)(func(ctx context.Context) (err error) {
		issued, err = s.issue(ctx, what)
		return err
	})
	if err != nil {
		return issued, err
	}
	isIgnored, err := issued.IsIgnoredBy(cmd.Context(), peer)
	if err != nil {
		return issued, err
	}
	if isIgnored {
		printText(cmd.ErrOrStderr(), "WARNING: ", fmt.Sprintf("%s already has a token of %s, and Ceph ignores a "+
			"second one, so the record stays as it is. Renew the token with connect. If Ceph no longer has the peer, "+
			"remove the record (docs/connect.md#stale-peer-tokens), and run this command again", peer, what))
		return issued, nil
	}
	return issued, issued.Record(cmd.Context(), peer)
}

// waitUntilReady returns a function that waits for Rook or the leader. When the time is up, the cluster is unhealthy.
func waitUntilReady(cmd *cobra.Command, timeout time.Duration) peering.Wait {
	return func(try func(context.Context) error) (err error) {
		waitFor(cmd, timeout, func(ctx context.Context) error {
			if err = try(ctx); peering.IsNotReady(err) {
				return err
			}
			return nil
		})
		if peering.IsNotReady(err) {
			return unhealthyError{err}
		}
		return err
	}
}

// site is a namespace with a CephCluster, which issues or imports tokens.
type site struct {
	peering.Site
	connection connection
	snapshot   inventory.Snapshot
	membership resolver.Membership
	// flags select this cluster in printed commands. Only connect sets them.
	flags advice.Connection
}

// readSite reads the selected namespace. name is the name of the cluster in messages.
func (c connection) readSite(ctx context.Context, name string) (site, error) {
	input, err := c.planInput(ctx, c.namespace)
	if err != nil {
		return site{}, err
	}
	s := site{connection: c, snapshot: input.Snapshot, Site: peering.Site{
		Name: name, Namespace: c.namespace, Client: c.Client, CephVersion: input.Cluster.CephVersion,
		HasOwnAddresses: !input.Enabled || input.Cluster.Unsupported().Code != "",
	}}
	if s.FSID, err = s.ReadFSID(ctx, input.Cluster.Name); err != nil {
		return site{}, err
	}
	if s.HasOwnAddresses {
		start, _, _ := strings.Cut(s.FSID, "-")
		s.ID = "ceph-" + start
		return s, nil
	}
	provider, err := c.resolver.For(ctx, c.namespace)
	if err != nil {
		return site{}, err
	}
	if s.membership, err = provider.Membership(ctx); err != nil {
		return site{}, err
	}
	if s.ID = s.membership.ClusterID; s.ID == "" {
		// Two peers of a cluster would get the same name.
		return site{},
			errors.New("the name of the Secret needs the ID of this cluster, which is unknown. Set --cluster-id in " +
				"the Deployment rook-clusterset")
	}
	return s, nil
}

func (s site) warnOfExternalMons(cmd *cobra.Command) {
	if s.snapshot.List.External && !s.HasOwnAddresses {
		printText(cmd.ErrOrStderr(), "WARNING: ", s.Name+" has external mons. They are in its token, but have no "+
			"global IPs. A peer that cannot reach them uses the other mons, and can take longer to connect")
	}
}

// issue returns the current token. The error is a NotReadyError while the token cannot be copied.
func (s site) issue(ctx context.Context, what peering.Mirror) (peering.Issued, error) {
	input, err := s.connection.planInput(ctx, s.Namespace)
	if err != nil {
		return peering.Issued{}, err
	}
	return peering.Issue(ctx, s.Site, input.Snapshot, what)
}

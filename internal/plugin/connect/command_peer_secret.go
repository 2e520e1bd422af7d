package connect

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
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// PeerSecretCommand returns the command peer-secret.
func PeerSecretCommand(version string) *cobra.Command {
	var pool, filesystem, peer string
	var timeout time.Duration
	cmd := &cobra.Command{
		Use:   "peer-secret {--pool POOL | --filesystem NAME}",
		Short: "Print a peer token as a Secret to apply in the other cluster",
		Long: "Print this cluster's peer token for a pool or file system as a Secret. Use this command if you can't " +
			"reach both clusters from one machine. Otherwise, use connect.\n" +
			"The command waits until Rook's token contains the global IPs of the mons. Apply the Secret in the peer " +
			"cluster, and add its name to spec.mirroring.peers.secretNames of the pool or file system there. The " +
			"Secret contains a Ceph key, so treat it like a password.\n" +
			"The command also records which mons are in the token, so that rook-clusterset can warn you when the " +
			"token becomes outdated.",
		Example: "  " + output.Program + " peer-secret --context east -n rook-ceph --pool replicapool \\\n" +
			"    --peer west | kubectl --context west -n rook-ceph apply -f -",
	}
	outputFlags := output.AddFlags(cmd, "yaml")
	cmd.Flags().StringVar(&pool, "pool", "", "name of the CephBlockPool, which must be the same in both clusters")
	cmd.Flags().StringVar(&filesystem, "filesystem", "", "name of the CephFilesystem that receives the snapshots")
	cmd.Flags().StringVar(&peer, "peer", "",
		"ID of the cluster that will receive the token (default: the only other cluster in the clusterset)")
	cmd.Flags().DurationVar(&timeout, "timeout", 2*time.Minute, "how long to wait for the global IPs")
	cmd.MarkFlagsOneRequired("pool", "filesystem")
	cmd.MarkFlagsMutuallyExclusive("pool", "filesystem")
	return cluster.RunConnected(cmd, version, false, func(cmd *cobra.Command, c cluster.Connection) error {
		what := Mirror{Kind: Pool, Name: pool}
		if filesystem != "" {
			what = Mirror{Kind: Filesystem, Name: filesystem}
		}
		issued, err := peerSecret(cmd, c, what, peer, timeout)
		if err != nil {
			return err
		}
		secret, table := issued.Secret(), output.NewTable(1, "Name")
		table.Rows = append(table.Rows, output.NewRow("v1 Secret", "", secret.Name, secret.Name))
		_, err = outputFlags.Print(cmd.OutOrStdout(), secret, table, false)
		return err
	})
}

// peerSecret waits for the current token, and records that the peer has it.
func peerSecret(
	cmd *cobra.Command, c cluster.Connection, what Mirror, peer string, timeout time.Duration,
) (issued Issued, err error) {
	s, err := readSite(cmd.Context(), c, "this cluster")
	if err != nil {
		return issued, err
	}
	if s.HasOwnAddresses {
		// Unlike connect, this command can't test whether the peer reaches the addresses in the token.
		return issued, fmt.Errorf("namespace %s is not enabled or is skipped, so its mons have no global IPs. If the "+
			"peer can already reach the mons, use connect instead. Otherwise, run plan to see what the label %s=true "+
			"would do",
			c.Namespace, v1alpha1.EnabledLabel)
	}
	if peer == "" {
		peers := slices.Collect(maps.Keys(s.membership.PeerCIDRs))
		if len(peers) != 1 {
			return issued, errors.New("can't tell which cluster will receive the token. Specify its cluster ID with " +
				"--peer")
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
		output.PrintText(cmd.ErrOrStderr(), "WARNING: ", fmt.Sprintf(
			"%s already has a token of %s, and Ceph ignores a second one, so the record wasn't updated. Renew the "+
				"token with connect. If Ceph no longer has the peer, remove the record "+
				"("+advice.Docs+"set-up/connect.md#stale-peer-tokens), and run this command again", peer, what))
		return issued, nil
	}
	return issued, issued.Record(cmd.Context(), peer)
}

// waitUntilReady returns a function that waits for Rook or the leader. When the time is up, the cluster is unhealthy.
func waitUntilReady(cmd *cobra.Command, timeout time.Duration) Wait {
	return func(try func(context.Context) error) (err error) {
		output.WaitFor(cmd, timeout, func(ctx context.Context) error {
			if err = try(ctx); IsNotReady(err) {
				return err
			}
			return nil
		})
		if IsNotReady(err) {
			return output.Unhealthy(err)
		}
		return err
	}
}

// site is a namespace with a CephCluster, which issues or imports tokens.
type site struct {
	Site
	connection cluster.Connection
	snapshot   inventory.Snapshot
	membership resolver.Membership
	// flags select this cluster in printed commands. Only connect sets them.
	flags advice.Connection
}

// readSite reads the selected namespace. name is the name of the cluster in messages.
func readSite(ctx context.Context, c cluster.Connection, name string) (site, error) {
	input, err := c.ReadCephCluster(ctx, c.Namespace)
	if err != nil {
		return site{}, err
	}
	s := site{connection: c, snapshot: input.Snapshot, Site: Site{
		Name: name, Namespace: c.Namespace, Client: c.Client, CephVersion: input.Cluster.CephVersion,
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
	provider, err := c.Resolver.For(ctx, c.Namespace)
	if err != nil {
		return site{}, err
	}
	if s.membership, err = provider.Membership(ctx); err != nil {
		return site{}, err
	}
	if s.ID = s.membership.ClusterID; s.ID == "" {
		// Two peers of a cluster would get the same name.
		return site{},
			errors.New("this cluster's ID is unknown, and it is needed to name the Secret. " +
				c.Installer().SetClusterID())
	}
	return s, nil
}

func (s site) warnOfExternalMons(cmd *cobra.Command) {
	if s.snapshot.List.External && !s.HasOwnAddresses {
		output.PrintText(cmd.ErrOrStderr(), "WARNING: ", s.Name+" has external mons, which are in its token but "+
			"don't have global IPs. A peer that can't reach them falls back to the other mons, so it may take longer "+
			"to connect")
	}
}

// issue returns the current token. The error is a NotReadyError while the token cannot be copied.
func (s site) issue(ctx context.Context, what Mirror) (Issued, error) {
	input, err := s.connection.ReadCephCluster(ctx, s.Namespace)
	if err != nil {
		return Issued{}, err
	}
	return Issue(ctx, s.Site, input.Snapshot, what)
}

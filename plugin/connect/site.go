package connect

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/peering"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// waitUntilReady returns a function that waits for Rook or the manager while showing what it is waiting for. A state
// that is still pending after the timeout counts as a problem in the cluster, and gets that exit code.
func waitUntilReady(cmd *cobra.Command, timeout time.Duration) peering.Wait {
	return func(ctx context.Context, try func(context.Context) error) (err error) {
		output.WaitFor(ctx, cmd.ErrOrStderr(), timeout, func(ctx context.Context) error {
			if err = try(ctx); obstacle.IsPending(err) {
				return err
			}
			return nil
		})
		if obstacle.IsPending(err) {
			return output.Unhealthy(err)
		}
		return err
	}
}

// site is a peering.Site together with what the commands need to check the cluster and to print commands for it.
type site struct {
	peering.Site
	connection cluster.Connection
	snapshot   inventory.Snapshot
	membership resolver.Membership
	// flags select this cluster in printed commands.
	flags advice.Connection
}

// readSite reads the CephCluster in the connection's namespace, and determines the cluster's ID. name is what messages
// call the cluster. The caller still has to set the flags and the clients for Ceph.
func readSite(ctx context.Context, c cluster.Connection, name string) (site, error) {
	input, err := c.ReadCephCluster(ctx, c.Namespace)
	if err != nil {
		return site{}, err
	}
	if takeover, _ := input.Takeover(); input.Cluster.LacksClusterID && !takeover.HasDaemons {
		return site{}, output.Unhealthy(health.OfTakeover(*input.Cluster, takeover).Err())
	}
	s := site{
		connection: c, snapshot: input.Snapshot,
		Name: name, Namespace: c.Namespace, Client: c.Client, CephVersion: input.Cluster.CephVersion,
		HasOwnAddresses: !input.Enabled || input.Cluster.Unsupported().Code != "",
	}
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
		// Without an ID, the Secrets for two different peers of a cluster would get the same name.
		return site{},
			errors.New("this cluster's ID is unknown, and it is needed to name the Secret. " +
				c.Installer().SetClusterID())
	}
	return s, nil
}

func warnAboutExternalMons(cmd *cobra.Command, sites ...site) {
	var warnings []advice.Warning
	for _, s := range sites {
		if s.snapshot.List.External && !s.HasOwnAddresses {
			warnings = append(warnings, advice.Warning{
				Subject: s.Name,
				Text: "the token has external mons, which don't have global IPs. A peer that can't reach them falls " +
					"back to the other mons, so it may take longer to connect",
			})
		}
	}
	output.Warn(cmd.ErrOrStderr(), warnings...)
}

// readToken reads the site's current peer token. It returns a PendingError while the token isn't ready to be copied.
func (s site) readToken(ctx context.Context, pool peering.Resource) (peering.IssuedToken, error) {
	input, err := s.connection.ReadCephCluster(ctx, s.Namespace)
	if err != nil {
		return peering.IssuedToken{}, err
	}
	return peering.ReadIssuedToken(ctx, s.Site, input.Snapshot, pool)
}

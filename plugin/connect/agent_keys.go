package connect

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/peering"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// planKeys plans the exchange of the volume agents' keys.
func (o connectOptions) planKeys(cmd *cobra.Command, first, second site) (exchange peering.KeyExchange, err error) {
	err = waitUntilReady(cmd, o.timeout)(cmd.Context(), func(ctx context.Context) (err error) {
		// All pools of a cluster have the same token.
		pool := peering.Resource{Kind: peering.PoolKind, Name: o.pools[0]}
		var tokens [2]peering.IssuedToken
		for i, issuer := range []site{first, second} {
			if tokens[i], err = issuer.readToken(ctx, pool); err != nil {
				return output.ErrorAbout(err, issuer.flags)
			}
		}
		exchange, err = peering.PlanKeyExchange(ctx, tokens, o.pools, o.choices)
		return err
	})
	return exchange, err
}

// printKeyChanges prints the planned changes to the agents' keys, and returns whether there are any.
func printKeyChanges(
	cmd *cobra.Command, exchange peering.KeyExchange, links []*peering.Link, willOrWould string,
) (hasChanges bool) {
	if exchange.Warning != "" {
		output.Warn(cmd.ErrOrStderr(), advice.Warning{Text: exchange.Warning})
	}
	for _, agent := range exchange.Agents {
		if len(agent.Unlisted) > 0 {
			output.Warn(cmd.ErrOrStderr(), advice.Warning{Text: fmt.Sprintf("The volume agent in %s won't look after "+
				"the volumes in %s, because you have given it a list of other pools. Extend that list (agent.pools "+
				"in the Helm chart), and then run this command again.",
				agent.Cluster, strings.Join(agent.Unlisted, ", "))})
		}
		for _, change := range agent.Changes {
			output.PrintText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: %s %s", agent, willOrWould, change))
			hasChanges = true
		}
		if len(agent.Changes) == 0 {
			output.PrintText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: the key for %s is current", agent, agent.Peer))
		}
		if slices.ContainsFunc(links, func(l *peering.Link) bool { return l.Source() == agent.Cluster }) {
			output.PrintText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: although the mirror is one-way, this agent needs "+
				"a read-only key for %s to check the free space there and to verify the copies", agent, agent.Peer))
		}
	}
	return hasChanges
}

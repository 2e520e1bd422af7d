package exporter

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// maxLeftoverDelay is how long the exports of a previous provider are kept, unless the grace period is shorter.
// Admission may have given one of their addresses to a daemon just before the provider changed. If so, the namespace
// switches back to that provider as soon as the daemon's Deployment is stored.
const maxLeftoverDelay = time.Minute

// removeLeftovers releases the exports of providers that the namespace no longer uses. It returns when to call it
// again, or zero if there is no need.
func (c clusterReconciler) removeLeftovers(ctx context.Context) (time.Duration, error) {
	type leftover struct {
		resolver.Export
		of resolver.Exports
	}
	namespace := c.cluster.Namespace
	byName := map[string]leftover{}
	for _, other := range c.provider.Others {
		exports, err := other.List(ctx, resolver.Selection{Namespace: namespace}, resolver.Cached)
		if err != nil {
			return 0, err
		}
		for key, export := range exports {
			if export.Managed {
				byName[key.Name] = leftover{export, other}
			}
		}
	}
	age := c.state.LeftoverAge(len(byName) > 0, c.Now())
	if len(byName) == 0 {
		return 0, nil
	}
	if remaining := min(c.grace, maxLeftoverDelay) - age; remaining > 0 {
		return remaining, nil
	}
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		kind, id, isDaemon := rook.ParseName(name)
		if !isDaemon {
			continue
		}
		in, err := c.readInput(ctx, resolver.Live, rook.Daemon{Type: kind, ID: id, Namespace: namespace})
		if err != nil {
			return 0, err
		}
		if in.advertisesOtherProvider() {
			continue
		}
		if err := byName[name].of.Release(ctx, in.daemon.Key(), byName[name].Export); err != nil {
			return 0, err
		}
		c.emit(ctx, name, clusterEvent{
			code: reason.ExportRemoved, subject: in.daemon.String(),
			detail:  "the export belonged to its former provider",
			summary: "an unused export of the former provider was removed",
		})
	}
	return 0, nil
}

// advertisesOtherProvider returns whether the daemon advertises an address that is neither its ClusterIP nor a global
// IP from the current provider.
func (in input) advertisesOtherProvider() bool {
	address := in.listed
	if in.deployment != nil {
		if own, hasAddress := rook.Address(in.deployment); hasAddress {
			address = own
		}
	}
	isClusterIP := in.service != nil && slices.Contains(rook.ClusterIPs(in.service), address)
	// All providers share one record. If the current provider has no export, the recorded global IP came from the
	// previous one.
	isOfCurrentProvider := in.export.Exists && address == in.export.GlobalIP
	return address.IsValid() && !isClusterIP && !isOfCurrentProvider
}

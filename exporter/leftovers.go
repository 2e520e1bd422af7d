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

// maxLeftoverDelay is how long the exports of a former provider stay, unless the grace period is shorter. Admission can
// have given a daemon such an address a moment before the provider changed. The namespace returns to that provider as
// soon as the daemon is stored.
const maxLeftoverDelay = time.Minute

// removeLeftovers releases the exports of the provider that the namespace does not use any more. It returns when to
// call it again, or zero.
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
		in, err := c.gather(ctx, resolver.Live, rook.Daemon{Type: kind, ID: id, Namespace: namespace})
		if err != nil {
			return 0, err
		}
		if in.advertisesOtherProvider() {
			continue
		}
		if err := byName[name].of.Release(ctx, in.daemon.Key(), byName[name].Export); err != nil {
			return 0, err
		}
		c.record(ctx, name, note{
			code: reason.ExportRemoved, subject: in.daemon.String(),
			detail: "the export belonged to its former provider",
			common: "an unused export of the former provider was removed",
		})
	}
	return 0, nil
}

// advertisesOtherProvider returns whether the daemon has an address that is neither its ClusterIP nor the global IP of
// the current provider.
func (in input) advertisesOtherProvider() bool {
	address := in.listed
	if in.deployment != nil {
		if own, hasAddress := rook.Address(in.deployment); hasAddress {
			address = own
		}
	}
	isClusterIP := in.service != nil && slices.Contains(rook.ClusterIPs(in.service), address)
	// Both providers share the record, so without an export its global IP is that of the former provider.
	isOfCurrentProvider := in.export.Exists && address == in.export.GlobalIP
	return address.IsValid() && !isClusterIP && !isOfCurrentProvider
}

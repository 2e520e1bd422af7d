package view

import (
	"context"
	"net/netip"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// CurrentAddress returns the global IP that the provider reports for a daemon now, or why it reports none. With
// resolver.Live, it makes the checks for a daemon that is about to take the address.
func (v *View) CurrentAddress(
	ctx context.Context, d inventory.Observed, from resolver.Freshness,
) (netip.Addr, *reason.Reason) {
	provider, err := v.provider(ctx, d.Daemon.Namespace)
	if err != nil {
		return netip.Addr{}, reason.OfSource(err)
	}
	answer, err := resolver.Resolve(ctx, provider, resolver.Request{
		Namespace:  d.Daemon.Namespace,
		Name:       d.Daemon.Name(),
		ClusterIPs: d.ClusterIPs,
		Known:      d.Export.GlobalIP,
		Permanent:  d.Daemon.Type == rook.Mon,
		New:        from == resolver.Live,
		Latest:     from == resolver.Live,

		ExportVersion: d.Export.Version,
	})
	return answer.IP, reason.OfSource(err)
}

// withCurrentAddress returns a daemon that has no Deployment with the global IP that the provider reports now. The
// recorded one can be outdated, and a mon stores the address of its first start. With resolver.Live, it does the same
// for a daemon that is about to change its address. A mon that Rook creates again keeps its address. Other daemons are
// returned as they are.
func (v *View) withCurrentAddress(
	ctx context.Context, d inventory.Observed, from resolver.Freshness,
) (inventory.Observed, error) {
	// +guard=resolve-new-mon
	changesAddress := from == resolver.Live && d.HasNewGlobalIP()
	takesAddress := !d.Deployed || changesAddress
	if !v.resolvesNewDaemons || d.Floating || !takesAddress {
		return d, nil
	}
	if d.Move != nil {
		d.Export.Advertised = d.Move.To
		return d, nil
	}
	if d.Daemon.Type == rook.Mon {
		reader := v
		if from == resolver.Live {
			reader = v.Uncached()
		}
		endpoints, err := reader.MonEndpoints(ctx, d.Daemon.Namespace)
		if err != nil {
			return d, err
		}
		d.Export.Advertised = monlist.CreatedWith(d.Export, endpoints, d.Daemon.ID)
		if d.Export.Advertised.IsValid() {
			return d, nil
		}
	}
	d.Recorded = d.Export.GlobalIP
	d.Export.ForgetAddress()
	if !d.Export.Exists {
		return v.withObstacle(ctx, d)
	}
	if !d.Export.Managed || d.Export.Valid != metav1.ConditionTrue {
		return d, nil
	}
	address, refusal := v.CurrentAddress(ctx, d, from)
	d.Export.GlobalIP = address
	d.Export.SetRefusal(refusal)
	return d, nil
}

// withObstacle returns a daemon that has no export with the reason why the provider creates none, if it knows one.
func (v *View) withObstacle(ctx context.Context, d inventory.Observed) (inventory.Observed, error) {
	provider, err := v.provider(ctx, d.Daemon.Namespace)
	if err != nil {
		return d, err
	}
	asked, err := v.Settings(ctx, d.Daemon.Namespace)
	if err != nil {
		return d, err
	}
	// An error only makes the message less exact. The leader reports it.
	obstacle, _ := provider.Obstacle(ctx, d.Daemon, asked)
	// Only the leader knows why another provider postpones an export, and the record has that.
	if obstacle != nil || provider.Properties().ChoosesAddresses {
		d.Export.SetRefusal(obstacle)
	}
	return d, nil
}

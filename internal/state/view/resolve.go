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

// CurrentAddress asks the provider for the daemon's global IP, and returns either the address or the reason why there
// isn't one. With resolver.Live, the provider also runs the stricter checks for a daemon that is about to start using
// the address.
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

// withCurrentAddress replaces the recorded global IP of a daemon that is about to take an address with the one that the
// provider reports now. The record can be outdated, and a mon permanently stores the address that it first starts with.
//
// This applies to a daemon without a Deployment and, with resolver.Live, to one whose address is about to change. A mon
// whose Deployment Rook is recreating keeps the address that it already had. All other daemons are returned unchanged.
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

// withObstacle adds to a daemon without an export the reason why the provider can't create one, if the provider knows
// it.
func (v *View) withObstacle(ctx context.Context, d inventory.Observed) (inventory.Observed, error) {
	provider, err := v.provider(ctx, d.Daemon.Namespace)
	if err != nil {
		return d, err
	}
	asked, err := v.Settings(ctx, d.Daemon.Namespace)
	if err != nil {
		return d, err
	}
	// Ignoring the error only makes the message less precise, and the leader reports the same error.
	obstacle, _ := provider.Obstacle(ctx, d.Daemon, asked)
	// A provider that doesn't choose addresses itself can postpone an export for reasons that only the leader knows.
	// The record already holds that reason, so a nil obstacle must not erase it.
	if obstacle != nil || provider.Properties().ChoosesAddresses {
		d.Export.SetRefusal(obstacle)
	}
	return d, nil
}

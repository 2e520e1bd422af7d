package view

import (
	"context"
	"net/netip"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Sources returns the global IP that the sources report for a daemon, or why they report none. latest is true if the daemon is about to
// take the address, so that a cache is not enough.
type Sources func(ctx context.Context, daemon inventory.Daemon, latest bool) (netip.Addr, *reason.Error)

// SourcesOf returns the Sources that ask the resolver.
func SourcesOf(r *resolver.Resolver) Sources {
	return func(ctx context.Context, d inventory.Daemon, latest bool) (netip.Addr, *reason.Error) {
		answer, err := r.Resolve(ctx, resolver.Request{
			Namespace: d.Daemon.Namespace, Name: d.Daemon.Name(), ClusterIPs: d.ClusterIPs,
			Known: d.Export.GlobalIP, Permanent: d.Daemon.Type == rook.Mon, New: latest, Latest: latest,
		})
		return answer.IP, reason.OfSource(err)
	}
}

// SetSources sets the source of global IPs for new daemons. Call it before the view is used.
func (v *View) SetSources(sources Sources) { v.sources = sources }

// resolveNew gives a new daemon the global IP that the sources report now. The recorded one can be outdated, and a mon can never change
// its address. With latest, it does the same for a daemon that is about to move. A mon that Rook creates again keeps its address.
func (v *View) resolveNew(ctx context.Context, facts *inventory.Daemon, latest bool) error {
	export, daemon := &facts.Export, facts.Daemon
	// +guard=resolve-new-mon
	if v.sources == nil || facts.Floating || facts.Deployed && (!latest || !facts.Moves()) {
		return nil
	}
	if daemon.Type == rook.Mon {
		from := v
		if latest {
			from = v.Uncached()
		}
		endpoints, err := from.MonEndpoints(ctx, daemon.Namespace)
		if err != nil {
			return err
		}
		if export.Advertised = monlist.CreatedWith(*export, endpoints, daemon.ID); export.Advertised.IsValid() {
			return nil
		}
	}
	facts.Recorded, export.GlobalIP, export.Refused, export.RefusedDetail = export.GlobalIP, netip.Addr{}, "", ""
	if !export.Managed || export.Valid != metav1.ConditionTrue {
		return nil
	}
	address, refusal := v.sources(ctx, *facts, latest)
	export.GlobalIP = address
	if refusal != nil {
		export.Refused, export.RefusedDetail = refusal.Code, refusal.Detail
	}
	return nil
}

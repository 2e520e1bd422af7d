package view

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Unserved returns why daemons can't rely on the global IPs that they advertise, keyed by their names (see
// resolver.Inspector). It isn't part of the Snapshot, so that no decision can depend on it.
//
// It doesn't fail, because the leader has to store its records regardless. If the objects can't be read, each daemon
// gets reason.SourceUnreadable. If the reader only lacks a permission, there are no faults and isDenied is true.
func (v *View) Unserved(ctx context.Context, s inventory.Snapshot) (faults map[string]reason.Reason, isDenied bool) {
	daemons := inventory.Filter(s.Daemons, func(d inventory.Daemon) bool { return d.AtGlobalIP() && d.Export.Ready() })
	if s.SkipReason().Code != "" || len(daemons) == 0 {
		return nil, false
	}
	faults, err := v.inspect(ctx, *s.Cluster, daemons)
	if err == nil || reason.LacksRight(err) {
		return faults, err != nil
	}
	faults = map[string]reason.Reason{}
	for _, d := range daemons {
		faults[d.Daemon.Name()] = *reason.Unreadable(err)
	}
	return faults, false
}

func (v *View) inspect(
	ctx context.Context, cluster inventory.Cluster, daemons []inventory.Daemon,
) (map[string]reason.Reason, error) {
	provider, err := v.provider(ctx, cluster.Namespace)
	if err != nil {
		return nil, err
	}
	inspector, canInspect := provider.Provider.(resolver.Inspector)
	if !canInspect {
		return nil, nil
	}
	return inspector.Unserved(ctx, cluster, daemons)
}

package migration

import (
	"context"
	"fmt"
	"time"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
)

// ReadInput reads a namespace.
func ReadInput(
	ctx context.Context, v *view.View, namespace string, settings method.Settings, now time.Time,
) (method.Input, error) {
	snapshot, err := v.Snapshot(ctx, namespace)
	if err != nil {
		return method.Input{}, fmt.Errorf("read namespace %s: %w", namespace, err)
	}
	rookMemory, err := v.RookMemory(ctx, namespace)
	if err != nil {
		return method.Input{}, err
	}
	snapshot.List.Stale = len(rookMemory.Mons)
	if !rookMemory.Known() {
		// The stored state can be lost. Rook can still have the old address of each replaced mon.
		mons := inventory.Filter(snapshot.Daemons, func(d inventory.Daemon) bool { return d.Daemon.Type == rook.Mon })
		snapshot.List.Stale = len(inventory.Filter(mons, inventory.Daemon.AtGlobalIP))
		if snapshot.List.Stale > 0 && !snapshot.ClusterOrSettings().WantsGlobalIPs() {
			// The others can have moved back.
			snapshot.List.Stale = len(mons)
		}
	}
	in := method.Input{Snapshot: snapshot, RookMemory: rookMemory, Methods: Methods(), Settings: settings, Now: now}

	wanted := needs(in)
	if wanted.MovePolicy {
		if in.MoveSupport, err = v.MoveSupport(ctx); err != nil {
			return in, err
		}
		// That can select another method.
		wanted = needs(in)
	}
	if wanted.Nodes {
		if in.Nodes, err = v.Nodes(ctx); err != nil {
			return in, err
		}
	}
	if len(wanted.Pods) > 0 {
		in.Pods, err = v.Pods(ctx, namespace, wanted.Pods...)
	}
	return in, err
}

// needs returns what has to be read for the next step, besides the snapshot.
func needs(in method.Input) (all method.Needs) {
	if in.SkipReason().Code != "" {
		return all
	}
	for _, m := range in.Methods {
		own := m.Needs(in)
		all.MovePolicy = all.MovePolicy || own.MovePolicy
		all.Nodes = all.Nodes || own.Nodes
		all.Pods = append(all.Pods, own.Pods...)
		all.Routes = append(all.Routes, own.Routes...)
		if !in.Settings.NoProbes {
			all.Probes = append(all.Probes, own.Probes...)
		}
	}
	if restartsMgrs(in) || in.AwaitsMonHost() {
		all.Pods = append(all.Pods, rook.Mgr.App())
	}
	return all
}

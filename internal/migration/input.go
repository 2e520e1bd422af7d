package migration

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
)

// ReadInput reads the input of Next for a namespace, except for the results of the connection tests. If one of the
// reads that are only made on demand fails, it returns the partial input along with the error.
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
		// The stored state may have been lost, so assume that Rook still has the old address of every mon that is at
		// its global IP.
		mons := inventory.Filter(snapshot.Daemons, func(d inventory.Daemon) bool { return d.Daemon.Type == rook.Mon })
		snapshot.List.Stale = len(inventory.Filter(mons, inventory.Daemon.AtGlobalIP))
		if snapshot.List.Stale > 0 && !snapshot.ClusterOrSettings().WantsGlobalIPs() {
			// In a rollback, the other mons may already have moved back, so their addresses can be outdated too.
			snapshot.List.Stale = len(mons)
		}
	}
	reported, err := health.ReadReported(ctx, v, snapshot, now)
	if err != nil {
		return method.Input{}, err
	}
	markCutOff(snapshot, reported.Reported)
	in := method.Input{Snapshot: snapshot, RookMemory: rookMemory, Methods: Methods(), Settings: settings, Now: now}

	wanted := needs(in)
	if wanted.MovePolicy {
		if in.MoveSupport, err = v.MoveSupport(ctx); err != nil {
			return in, err
		}
		// MoveSupport can change which method is selected, and with it what is needed.
		wanted = needs(in)
	}
	// The daemons point to these denials, so their remedies get the numbers too.
	if len(in.Denied) > 0 {
		demand := Demand(in)
		for i := range in.Denied {
			in.Denied[i].Demand = demand
		}
	}
	if wanted.Nodes {
		err = ReadNodes(ctx, v, &in)
	}
	return in, err
}

// markCutOff sets IsCutOff for each daemon that has to return to its pod IP and whose global IP doesn't work. An
// address counts as broken if the stored status says that the leader can't connect to it, if neither the export nor a
// fallback Service serves it, or if Ceph rejects addresses outside its public_network.
func markCutOff(s inventory.Snapshot, reported v1alpha1.CephClusterAddressesStatus) {
	isRejectedByCeph := slices.Contains(s.Health.Checks, rook.OSDUnreachable)
	for i := range s.Daemons {
		d := &s.Daemons[i]
		if !d.Address.IsValid() || s.TargetOf(*d).Kind != inventory.PodIP {
			continue
		}
		isUnreachable := reported.Unhealthy[store.Key(d.Daemon.Name())] == reason.DaemonUnreachable
		isLost := !d.Export.MayServe(d.Address) && !d.HasFallbackFor(d.Address)
		d.IsCutOff = isUnreachable || isLost || isRejectedByCeph
	}
}

// ReadNodes adds the nodes and the daemons' pods to the input, and sets Unschedulable for each daemon.
func ReadNodes(ctx context.Context, v *view.View, in *method.Input) (err error) {
	if in.Pods, err = v.Workloads.Pods(ctx, in.Namespace, rook.MonApp, rook.Mgr.App(), rook.MDS.App()); err != nil {
		return err
	}
	if in.Nodes, err = v.Workloads.Nodes(ctx); err != nil {
		return err
	}
	if len(in.Nodes) == 0 {
		// Without any nodes, the pods run somewhere that this API server doesn't show, so scheduling can't be checked.
		return nil
	}
	scheduler := inventory.Scheduler{Nodes: in.Nodes, Pods: in.Pods, Volumes: map[string]*corev1.NodeSelector{}}
	for _, mon := range in.Mons() {
		if claim := mon.Rollout.Placement.Claim; claim != "" {
			if scheduler.Volumes[claim], err = v.Workloads.VolumeAffinity(ctx, in.Namespace, claim); err != nil {
				return err
			}
		}
	}
	for _, daemons := range [][]inventory.Daemon{in.Daemons, in.AtPodIPs} {
		for i := range daemons {
			daemons[i].Unschedulable = scheduler.Check(daemons[i])
		}
	}
	return nil
}

// needs combines what all methods need to have read or tested for the next step.
func needs(in method.Input) (all method.Needs) {
	if in.SkipReason().Code != "" {
		return all
	}
	for _, m := range in.Methods {
		own := m.Needs(in)
		all.MovePolicy = all.MovePolicy || own.MovePolicy
		all.Nodes = all.Nodes || own.Nodes
		all.Routes = append(all.Routes, own.Routes...)
		if !in.Settings.NoProbes {
			all.Probes = append(all.Probes, own.Probes...)
		}
	}
	// No new step begins while a mon is stopped, so the nodes aren't needed for one. A failure to read them must not
	// keep that mon from being started again.
	_, isMonStopped := stoppedMon(in)
	hasWork := slices.ContainsFunc(in.Daemons, in.NeedsMigration) || in.RookMemory.MonRestarts.NeedsFinal
	canBegin := hasWork && !in.IsBlockedBySettings() && !isMonStopped
	all.Nodes = all.Nodes || canBegin || mgrsNeedRestart(in) || in.AwaitsMonHost()
	return all
}

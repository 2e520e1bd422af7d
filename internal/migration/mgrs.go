package migration

import (
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// changesAllMons returns whether the step for this mon belongs to a migration of all mons. The repair of a few mons is
// like an ordinary failover, after which a mgr still knows a living mon.
func (f Input) changesAllMons(mon inventory.Daemon) bool {
	isRepair := hasDrifted(mon) && !f.rollsBack()
	return !isRepair || !slices.ContainsFunc(f.mons(), inventory.Daemon.AtGlobalIP)
}

// awaitsMonHost returns whether all mons have their new addresses, and Rook has yet to write them for the pods.
func (f Input) awaitsMonHost() bool {
	return f.RookMemory.MonHost.Changing && f.Move == nil && !slices.ContainsFunc(f.mons(), f.remains)
}

// noteMonHost returns the step that records when Rook has written the new addresses of all mons, if it has.
func (f Input) noteMonHost() (Step, bool) {
	memory := f.RookMemory
	isWritten := f.List.Stale == 0 && !memory.TokenCorrectSince.IsZero() && !f.Cluster.Paused() && f.Cluster.IsReady()
	step := Step{Action: NoteMonHost, MonHost: v1alpha1.MonHost{Written: kube.Time(f.Now.UTC().Truncate(time.Second))}}
	return step, f.awaitsMonHost() && isWritten
}

// monHostUnwritten lets an MDS or mgr wait for the new addresses of the mons, so that it restarts only once.
func monHostUnwritten(f Input, d inventory.Daemon) reason.Reason {
	return when(!d.Daemon.Type.IsMonOrOSD() && f.awaitsMonHost(), reason.ClusterNotReady,
		"it has to write the new addresses of the mons")
}

// restartsMgrs returns whether mgrs can still have the old addresses of all mons.
func (f Input) restartsMgrs() bool {
	return !f.RookMemory.MonHost.Written.IsZero() && !f.RookMemory.MonHost.MgrsRestarted
}

// nextMgr returns the next step after all daemons have their addresses. A mgr starts itself again with the mon_host of
// its container when a module is enabled or it fails over, and then finds no mon (measured with Ceph 20.2.4).
func (f Input) nextMgr() (Step, reason.Reason) {
	monHost := f.RookMemory.MonHost
	var old []inventory.Pod
	var starting []string
	for _, pod := range f.Pods {
		isSettled := !pod.ReadySince.IsZero() && f.Now.Sub(pod.ReadySince) >= f.Settings.Settle
		switch {
		case pod.App != rook.Mgr.App() || pod.Deployment != (rook.Daemon{Type: rook.Mgr, ID: pod.ID}).Name():
		case pod.Created.Before(monHost.Written.Time) && !pod.Terminating:
			old = append(old, pod)
		case pod.Terminating || !isSettled:
			starting = append(starting, pod.Name)
		}
	}
	if len(old) == 0 {
		monHost.MgrsRestarted = true
		return Step{Action: NoteMonHost, MonHost: monHost}, f.done()
	}
	next := old[max(0, slices.IndexFunc(old, func(pod inventory.Pod) bool { return !pod.IsActiveMgr }))]
	step := Step{Daemon: rook.Daemon{Type: rook.Mgr, ID: next.ID, Namespace: f.Namespace}}
	if why, isBlocked := first(f, inventory.Daemon{}, []precondition{disabled, notReady}); isBlocked {
		return step, why
	}
	if len(starting) > 0 {
		return step, reason.Reason{Code: reason.Unavailable, Detail: "pod " + strings.Join(starting, ", ")}
	}
	step.Action = EvictMgr
	step.Pod = next
	return step, reason.Reason{Code: reason.MgrRestarts, Detail: "pod " + next.Name}
}

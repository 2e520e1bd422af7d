package migration

import (
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// storeMonHostStep returns the step which records that Rook has written the new addresses of all mons to mon_host, and
// whether that step is due.
func storeMonHostStep(in method.Input) (method.Step, bool) {
	memory := in.RookMemory
	isWritten := in.List.Stale == 0 && !memory.TokenCorrectSince.IsZero() &&
		!in.Cluster.Paused() && in.Cluster.IsReady()
	monHost := v1alpha1.MonHost{Written: kube.Time(in.Timestamp())}
	// The old mgr pods are remembered by UID, because comparing timestamps would depend on two different clocks.
	for _, pod := range in.Pods {
		if isMgr(pod) {
			monHost.OldMgrs = append(monHost.OldMgrs, pod.UID)
		}
	}
	return method.Step{Action: method.StoreMonHost, Data: monHost}, in.AwaitsMonHost() && isWritten
}

func isMgr(pod inventory.Pod) bool {
	return pod.App == rook.Mgr.App() && pod.Deployment == rook.Daemon{Type: rook.Mgr, ID: pod.ID}.Name()
}

// mgrsNeedRestart reports whether a mgr may still be running with the old addresses of all mons.
func mgrsNeedRestart(in method.Input) bool {
	return !in.RookMemory.MonHost.Written.IsZero() && !in.RookMemory.MonHost.MgrsRestarted
}

// nextMgrStep returns the next step in restarting the mgr pods that predate the new mon addresses, with the active mgr
// last. They need new pods because a mgr re-executes itself with its container's original mon_host when it fails over
// or a module is enabled, and then doesn't find any mon (observed with Ceph 20.2.4).
func nextMgrStep(in method.Input) (method.Step, reason.Reason) {
	monHost := in.RookMemory.MonHost
	var old []inventory.Pod
	var starting []string
	for _, pod := range in.Pods {
		isSettled := !pod.ReadySince.IsZero() && in.Now.Sub(in.PastOrZero(pod.ReadySince)) >= in.Settings.Settle
		switch {
		case !isMgr(pod):
		case slices.Contains(monHost.OldMgrs, pod.UID) && !pod.Terminating:
			old = append(old, pod)
		case pod.Terminating || !isSettled:
			starting = append(starting, pod.Name)
		}
	}
	if len(old) == 0 && len(starting) > 0 {
		return method.Step{}, reason.Reason{Code: reason.Unavailable, Detail: "pod " + strings.Join(starting, ", ")}
	}
	if len(old) == 0 && slices.Contains(in.Health.Checks, "MGR_DOWN") {
		return method.Step{}, reason.Reason{Code: reason.CephUnhealthy, Detail: "MGR_DOWN"}
	}
	if len(old) == 0 {
		monHost.OldMgrs = nil
		monHost.MgrsRestarted = true
		return method.Step{Action: method.StoreMonHost, Data: monHost}, finalState(in)
	}
	next := old[max(0, slices.IndexFunc(old, func(pod inventory.Pod) bool { return !pod.IsActiveMgr }))]
	step := method.Step{Daemon: rook.Daemon{Type: rook.Mgr, ID: next.ID, Namespace: in.Namespace}}
	preconditions := method.Transient(method.BlockedBySettings, method.ClusterNotReady)
	if why, isBlocked := method.FirstBlocker(in, inventory.Daemon{}, preconditions); isBlocked {
		return step, why
	}
	if len(starting) > 0 {
		return step, reason.Reason{Code: reason.Unavailable, Detail: "pod " + strings.Join(starting, ", ")}
	}
	step.Action = method.Evict
	step.Pod = next
	if next.ReadySince.IsZero() || slices.Contains(in.Health.Checks, "MGR_DOWN") {
		step.Exception = method.NotServing
	}
	detail := "pod " + next.Name + ", so that the mgr learns the new addresses"
	return step, reason.Reason{Code: reason.PodRestarts, Detail: detail}
}

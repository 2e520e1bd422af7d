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

// noteMonHost returns the step that records when Rook has written the new addresses of all mons, if it has.
func storeMonHostStep(in method.Input) (method.Step, bool) {
	memory := in.RookMemory
	isWritten := in.List.Stale == 0 && !memory.TokenCorrectSince.IsZero() &&
		!in.Cluster.Paused() && in.Cluster.IsReady()
	monHost := v1alpha1.MonHost{Written: kube.Time(in.Timestamp())}
	// A time would depend on two clocks.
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

// restartsMgrs returns whether mgrs can still have the old addresses of all mons.
func mgrsNeedRestart(in method.Input) bool {
	return !in.RookMemory.MonHost.Written.IsZero() && !in.RookMemory.MonHost.MgrsRestarted
}

// nextMgr returns the next step after all daemons have their addresses. A mgr starts itself again with the mon_host of
// its container when a module is enabled or it fails over, and then finds no mon (measured with Ceph 20.2.4).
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
	if why, isBlocked := method.FirstBlocker(in, inventory.Daemon{}, method.Transient(method.BlockedBySettings, method.ClusterNotReady)); isBlocked {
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

package migration

import (
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// noteMonHost returns the step that records when Rook has written the new addresses of all mons, if it has.
func noteMonHost(f method.Input) (method.Step, bool) {
	memory := f.RookMemory
	isWritten := f.List.Stale == 0 && !memory.TokenCorrectSince.IsZero() && !f.Cluster.Paused() && f.Cluster.IsReady()
	step := method.Step{
		Action: method.NoteMonHost, MonHost: v1alpha1.MonHost{Written: kube.Time(f.Timestamp())},
	}
	// A time would depend on two clocks.
	for _, pod := range f.Pods {
		if isMgr(pod) {
			step.MonHost.OldMgrs = append(step.MonHost.OldMgrs, pod.UID)
		}
	}
	return step, f.AwaitsMonHost() && isWritten
}

func isMgr(pod inventory.Pod) bool {
	return pod.App == rook.Mgr.App() && pod.Deployment == rook.Daemon{Type: rook.Mgr, ID: pod.ID}.Name()
}

// restartsMgrs returns whether mgrs can still have the old addresses of all mons.
func restartsMgrs(f method.Input) bool {
	return !f.RookMemory.MonHost.Written.IsZero() && !f.RookMemory.MonHost.MgrsRestarted
}

// nextMgr returns the next step after all daemons have their addresses. A mgr starts itself again with the mon_host of
// its container when a module is enabled or it fails over, and then finds no mon (measured with Ceph 20.2.4).
func nextMgr(f method.Input) (method.Step, reason.Reason) {
	monHost := f.RookMemory.MonHost
	var old []inventory.Pod
	var starting []string
	for _, pod := range f.Pods {
		isSettled := !pod.ReadySince.IsZero() && f.Now.Sub(f.Noted(pod.ReadySince)) >= f.Settings.Settle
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
	if len(old) == 0 && slices.Contains(f.Health.Checks, "MGR_DOWN") {
		return method.Step{}, reason.Reason{Code: reason.CephUnhealthy, Detail: "MGR_DOWN"}
	}
	if len(old) == 0 {
		monHost.OldMgrs = nil
		monHost.MgrsRestarted = true
		return method.Step{Action: method.NoteMonHost, MonHost: monHost}, done(f)
	}
	next := old[max(0, slices.IndexFunc(old, func(pod inventory.Pod) bool { return !pod.IsActiveMgr }))]
	step := method.Step{Daemon: rook.Daemon{Type: rook.Mgr, ID: next.ID, Namespace: f.Namespace}}
	if why, isBlocked := method.First(f, inventory.Daemon{}, method.Passing(method.Off, method.NotReady)); isBlocked {
		return step, why
	}
	if len(starting) > 0 {
		return step, reason.Reason{Code: reason.Unavailable, Detail: "pod " + strings.Join(starting, ", ")}
	}
	step.Action = method.Evict
	step.Pod = next
	if next.ReadySince.IsZero() || slices.Contains(f.Health.Checks, "MGR_DOWN") {
		step.Exception = method.NotServing
	}
	detail := "pod " + next.Name + ", so that it knows the new addresses"
	return step, reason.Reason{Code: reason.PodRestarts, Detail: detail}
}

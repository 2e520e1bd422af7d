package roll

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// unusableTimeout is how long an MDS or mgr may fail to start at its global IP, or advertise one that a new export does
// not have. The image of its init container can be unavailable, or a policy can forbid the capability, and a file
// system without an MDS is worse than one that peers do not reach.
const unusableTimeout = 3 * time.Minute

// unusable returns an MDS or mgr that its own cluster cannot use at its global IP.
func findUnusable(in method.Input) (inventory.Daemon, bool) {
	return inventory.Find(in.Daemons, func(d inventory.Daemon) bool {
		isAtGlobalIP := !d.Daemon.Type.IsMonOrOSD() && d.Address.IsValid() && in.Cluster.Controls(d.Daemon)
		isLongAgo := func(at time.Time) bool { return in.Now.Sub(at) > unusableTimeout }
		// A daemon that can't be restarted must not hide the next one.
		canRestart := !d.Rollout.Skipped && d.Unschedulable.Cause == ""
		if !isAtGlobalIP || !canRestart || !isLongAgo(in.PastOrZero(d.Export.Asked.At)) {
			return false
		}
		isEnabled := slices.Contains(in.Cluster.Settings.Types, d.Daemon.Type)
		hasOtherPorts := isEnabled && in.Cluster.WantsGlobalIPs() && in.Cluster.OtherPorts(d.Daemon.Type) != ""
		isDownTooLong := d.Rollout.Replicas > 0 && d.Rollout.Down && isLongAgo(d.Rollout.AvailableSince)
		// The address can only be at fault if the daemon has never worked there, and if its pod had the chance.
		failsToStart := isDownTooLong && (d.IsUnconfirmed() || in.LeavesGlobalIP(d)) && !waitsForNode(in, d)
		isAddressLost := isAddressReleased(in, d) && isLongAgo(d.Export.Created)
		return hasOtherPorts || failsToStart || isAddressLost
	})
}

// waitsForNode returns whether the pod of a daemon hasn't had a running node for unusableTimeout.
func waitsForNode(in method.Input, d inventory.Daemon) bool {
	isRecent := func(at time.Time) bool { return in.Now.Sub(in.PastOrZero(at)) <= unusableTimeout }
	return slices.ContainsFunc(in.Pods, func(pod inventory.Pod) bool {
		wasNodeDown := slices.ContainsFunc(in.Nodes, func(n inventory.Node) bool {
			return n.Name == pod.Node && (!n.IsReady || isRecent(n.Since))
		})
		return pod.Deployment == d.Daemon.Name() && (pod.Node == "" || isRecent(pod.Scheduled) || wasNodeDown)
	})
}

// isAddressReleased returns whether the global IP that an MDS advertises was released. Then Globalnet does not route it
// in its own cluster either. While the export is Valid, an address that the sources do not report is not lost: a source
// can have failed.
func isAddressReleased(in method.Input, d inventory.Daemon) bool {
	switch export := d.Export; {
	case in.Cluster.Provider.Range.Contains(d.Address) && slices.Contains(in.Cluster.Settings.Types, d.Daemon.Type):
		// The provider gives it the same address again.
		return false
	case d.HasFallbackFor(d.Address):
		return false
	case !export.Managed:
		return true
	case export.Ready():
		return d.Address != export.GlobalIP
	default:
		return !export.GlobalIP.IsValid() && export.Valid != metav1.ConditionTrue
	}
}

// restorePodIP returns the step that gives a daemon its pod IP again. An MDS or mgr that didn't start at its global
// IP is tried again after a delay.
func restorePodIP(in method.Input, d inventory.Daemon) (method.Step, reason.Reason) {
	step := method.Step{Action: method.AnnotateDaemon, Daemon: d.Daemon}
	if in.LeavesGlobalIP(d) || isAddressReleased(in, d) {
		return step, reason.Reason{Code: reason.PodIPRestored}
	}
	step.Migration = in.AfterFailure(d.Export.Migration)
	return step, reason.Reason{
		Code: reason.NotStarted, Detail: "the next attempt is after " + method.FormatTime(step.Migration.RetryAt),
	}
}

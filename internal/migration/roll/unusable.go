package roll

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// unusableTimeout is how long an MDS or mgr may fail to start at its global IP, or advertise an address that its export
// has lost, before it returns to its pod IP. The start can fail because the init container's image is unavailable or a
// policy forbids its capability, and a file system without an MDS is worse than one that the peers can't reach.
const unusableTimeout = 3 * time.Minute

// findUnusable returns an MDS or mgr that not even its own cluster can use at its global IP.
func findUnusable(in method.Input) (inventory.Daemon, bool) {
	return inventory.Find(in.Daemons, func(d inventory.Daemon) bool {
		isAtGlobalIP := !d.Daemon.Type.IsMonOrOSD() && d.Address.IsValid() && in.Cluster.Controls(d.Daemon)
		isLongAgo := func(at time.Time) bool { return in.Now.Sub(at) > unusableTimeout }
		// Skip a daemon that can't be restarted, so that it doesn't hide another one that can.
		canRestart := !d.Rollout.Skipped && d.Unschedulable.Cause == ""
		if !isAtGlobalIP || !canRestart || !isLongAgo(in.PastOrZero(d.Export.Asked.At)) {
			return false
		}
		isEnabled := slices.Contains(in.Cluster.Settings.Types, d.Daemon.Type)
		hasOtherPorts := isEnabled && in.Cluster.WantsGlobalIPs() && in.Cluster.OtherPorts(d.Daemon.Type) != ""
		isDownTooLong := d.Rollout.Replicas > 0 && d.Rollout.Down && isLongAgo(d.Rollout.AvailableSince)
		// The address can only be to blame if the daemon has never worked there, and its pod has had a chance to start.
		isAddressSuspect := d.IsUnconfirmed() || in.LeavesGlobalIP(d)
		failsToStart := isDownTooLong && isAddressSuspect && !waitsForNode(in, d)
		isAddressLost := isAddressReleased(in, d) && isLongAgo(d.Export.Created)
		return hasOtherPorts || failsToStart || isAddressLost
	})
}

// waitsForNode reports whether the daemon's pod is unscheduled, or hasn't yet been on a Ready node for unusableTimeout.
func waitsForNode(in method.Input, d inventory.Daemon) bool {
	isRecent := func(at time.Time) bool { return in.Now.Sub(in.PastOrZero(at)) <= unusableTimeout }
	return slices.ContainsFunc(in.Pods, func(pod inventory.Pod) bool {
		wasNodeDown := slices.ContainsFunc(in.Nodes, func(n inventory.Node) bool {
			wasDown := !n.IsReady || isRecent(n.Since)
			return n.Name == pod.Node && wasDown
		})
		lackedNode := pod.Node == "" || isRecent(pod.Scheduled) || wasNodeDown
		return pod.Deployment == d.Daemon.Name() && lackedNode
	})
}

// isAddressReleased reports whether the global IP that an MDS or mgr advertises has been released, in which case
// Globalnet doesn't route it even within the daemon's own cluster. As long as the export is Valid, an address that the
// sources don't report isn't considered released, because a source may just have failed.
func isAddressReleased(in method.Input, d inventory.Daemon) bool {
	switch export := d.Export; {
	case in.Cluster.Provider.Range.Contains(d.Address) && slices.Contains(in.Cluster.Settings.Types, d.Daemon.Type):
		// The provider will give the daemon the same address again.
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

// restorePodIP returns the step that puts a daemon back on its pod IP. If the daemon should have a global IP and hasn't
// simply lost it, the step records a failure, so that the next attempt is delayed.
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

package roll

import (
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

var (
	beforeRestart = slices.Concat(
		method.OfDaemon(method.Blocked, failedBefore), method.AfterReconcile(notRewritten),
		method.Passing(method.Skipped),
		method.Calm)
	beforeGlobalIP = slices.Concat(
		method.Lasting(method.Off, method.Restricted, method.ProviderProblem, method.OutsideNetwork),
		method.AfterReconcile(monHostUnwritten),
		beforeRestart)
	beforeRollback = slices.Concat(method.Lasting(method.Off), beforeRestart)
	// beforeDisabling is for an MDS or mgr of a disabled type. It also gets its pod IP if the migration is off.
	beforeDisabling = slices.Concat(method.Lasting(method.Mistake), beforeRestart)
)

// failedBefore delays all daemons of a type after one was down at its global IP. The next would probably fail for the
// same reason.
func failedBefore(f method.Input, d inventory.Daemon) reason.Reason {
	if d.Daemon.Type == rook.OSD || f.LeavesGlobalIP(d) {
		return reason.Reason{}
	}
	at := f.RetryAt(d.Daemon.Type)
	return method.When(f.Now.Before(at), reason.NotStarted, "the next try is after %s", method.Clock(at))
}

// monHostUnwritten lets an MDS or mgr wait for the new addresses of the mons, so that it restarts only once.
func monHostUnwritten(f method.Input, d inventory.Daemon) reason.Reason {
	return method.When(!d.Daemon.Type.IsMonOrOSD() && f.AwaitsMonHost(), reason.ClusterNotReady,
		"it has to write the new addresses of the mons")
}

// notRewritten reports a daemon that was annotated, but whose address admission did not change.
func notRewritten(f method.Input, d inventory.Daemon) reason.Reason {
	asked, wanted := d.Export.Asked, f.TargetOf(d).IP
	return method.When(asked.For == wanted && f.Now.Sub(f.Noted(asked.At)) < rewriteInterval, reason.NotRewritten,
		"at %s", method.Clock(asked.At))
}

// rewriteInterval is the time until such a daemon is annotated again.
const rewriteInterval = 30 * time.Minute

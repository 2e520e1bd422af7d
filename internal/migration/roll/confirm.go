package roll

import (
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
)

// Confirm records that Step.Daemons work at their global IPs. If such an address fails later, the failure is reported,
// but the migration isn't reverted.
const Confirm method.Action = "confirm the new addresses in"

// restartTimeout is how long a restarted daemon may take to answer. It is shorter than the 10 minutes after which Rook
// would move on to the next OSDs.
const restartTimeout = 5 * time.Minute

// IsOverdue reports whether more than restartTimeout has passed since the daemon last stopped, started or was changed.
func IsOverdue(in method.Input, d inventory.Daemon) bool {
	return in.Now.Sub(in.ChangedAt(d)) > restartTimeout
}

// unconfirmed returns the daemons that have been given their global IPs, but haven't yet been seen to work there.
func unconfirmed(in method.Input) []inventory.Daemon {
	return inventory.Filter(in.Daemons, func(d inventory.Daemon) bool {
		return d.IsUnconfirmed() && !in.LeavesGlobalIP(d)
	})
}

// hasSettled reports whether kube-proxy has had enough time to learn about the daemon's new pod.
func hasSettled(in method.Input, d inventory.Daemon) bool {
	return in.Now.Sub(in.ChangedAt(d)) >= in.Settings.Settle
}

// notWorkingYet returns why a restarted daemon can't be confirmed yet, or an empty Reason. The code is DaemonRestarts
// as long as the daemon may simply need more time.
func notWorkingYet(in method.Input, d inventory.Daemon) reason.Reason {
	restarts := reason.Reason{Code: reason.DaemonRestarts, Detail: d.Address.String()}
	result := in.Route(d)
	problem := method.RouteProblem(in, d)
	verdict := result.Verdict
	// A daemon is Ready and answers connections before Ceph considers it up.
	downCheck := strings.ToUpper(string(d.Daemon.Type)) + "_DOWN"
	isUp := in.Health.Checked.After(in.ChangedAt(d)) && !slices.Contains(in.Health.Checks, downCheck)
	isTooEarlyToTell := verdict != reach.Works && !hasSettled(in, d)
	switch {
	case !d.Rollout.Available && IsOverdue(in, d):
		return reason.Reason{Code: reason.Unavailable, Detail: d.Daemon.String()}
	case verdict == reach.NotChecked, isTooEarlyToTell:
		return restarts
	case verdict == reach.Fails && result.Failures < method.MinFailures:
		return restarts
	case verdict == reach.Fails, IsOverdue(in, d):
		return problem
	case problem.Code != "", !isUp:
		return restarts
	}
	return reason.Reason{}
}

// confirm returns the step that confirms the daemons which work at their new addresses, or an empty Reason. The OSDs
// that Rook restarts in one update are confirmed together, so that all of them keep being tested until the update has
// ended.
func confirm(in method.Input) (method.Step, reason.Reason) {
	step := method.Step{Action: Confirm}
	for _, d := range unconfirmed(in) {
		switch notWorkingYet(in, d).Code {
		case "":
			step.Daemons = append(step.Daemons, d)
		case reason.DaemonRestarts:
			return method.Step{}, reason.Reason{}
		}
	}
	if len(step.Daemons) == 0 || slices.ContainsFunc(in.Daemons, inventory.Daemon.IsMarked) {
		return method.Step{}, reason.Reason{}
	}
	first := step.Daemons[0]
	step.Daemon = first.Daemon
	return step, reason.Reason{Code: reason.DaemonRestarts, Detail: first.Address.String()}
}

// Finish waits until every restarted daemon has been confirmed. An unreachable daemon is reported in preference to
// other waits, together with advice on returning it to its pod IP.
func (Method) Finish(in method.Input) (wait method.Step, why reason.Reason) {
	for _, d := range unconfirmed(in) {
		switch found := notWorkingYet(in, d); {
		case found.Code == reason.DaemonUnreachable:
			return method.Step{Daemon: d.Daemon}, withRevert(in, d, found)
		case why.Code == "":
			wait = method.Step{Daemon: d.Daemon}
			why = found
		}
	}
	return wait, why
}

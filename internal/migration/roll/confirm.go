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

// Confirm stores that Step.Daemons work at their global IPs. A later failure is only reported.
const Confirm method.Action = "confirm the new addresses in"

// returnTimeout is how long a restarted daemon may take to answer. Rook goes on with the next OSDs after 10 minutes.
const restartTimeout = 5 * time.Minute

// IsOverdue returns whether a daemon has had enough time since it stopped or started.
func IsOverdue(in method.Input, d inventory.Daemon) bool {
	return in.Now.Sub(in.ChangedAt(d)) > restartTimeout
}

func unconfirmed(in method.Input) []inventory.Daemon {
	return inventory.Filter(in.Daemons, func(d inventory.Daemon) bool {
		return d.IsUnconfirmed() && !in.LeavesGlobalIP(d)
	})
}

// hasSettled returns whether kube-proxy has had the time to find the new pod.
func hasSettled(in method.Input, d inventory.Daemon) bool {
	return in.Now.Sub(in.ChangedAt(d)) >= in.Settings.Settle
}

// notBack returns why a restarted daemon does not count as working yet, or an empty Reason.
func notWorkingYet(in method.Input, d inventory.Daemon) reason.Reason {
	restarts := reason.Reason{Code: reason.DaemonRestarts, Detail: d.Address.String()}
	result, problem := in.Route(d), method.RouteProblem(in, d)
	verdict := result.Verdict
	// A daemon is Ready and answers before it is up.
	downCheck := strings.ToUpper(string(d.Daemon.Type)) + "_DOWN"
	isUp := in.Health.Checked.After(in.ChangedAt(d)) && !slices.Contains(in.Health.Checks, downCheck)
	switch {
	case !d.Rollout.Available && IsOverdue(in, d):
		return reason.Reason{Code: reason.Unavailable, Detail: d.Daemon.String()}
	case verdict == reach.NotChecked, verdict != reach.Works && !hasSettled(in, d):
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

// confirm returns the step for the daemons that work. Those that Rook restarts in one update are confirmed together, so
// that all are checked until its end.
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

// Finish implements method.Interface.
func (Method) Finish(in method.Input) (wait method.Step, why reason.Reason) {
	for _, d := range unconfirmed(in) {
		switch found := notWorkingYet(in, d); {
		case found.Code == reason.DaemonUnreachable:
			found.Detail = reason.Shorten(found.Detail, reason.MaxDetail/4) + "; " + revertAdvice(in, d)
			return method.Step{Daemon: d.Daemon}, found
		case why.Code == "":
			wait = method.Step{Daemon: d.Daemon}
			why = found
		}
	}
	return wait, why
}

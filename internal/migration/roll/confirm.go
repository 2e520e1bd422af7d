package roll

import (
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Confirm stores that Step.Daemons work at their global IPs. A later failure is only reported.
const Confirm method.Action = "confirm the new addresses in"

// returnTimeout is how long a restarted daemon may take to answer. Rook goes on with the next OSDs after 10 minutes.
const returnTimeout = 5 * time.Minute

// IsOverdue returns whether a daemon has had enough time since it stopped or started.
func IsOverdue(in method.Input, d inventory.Daemon) bool {
	return in.Now.Sub(in.ChangedAt(d)) > returnTimeout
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
func notBack(in method.Input, d inventory.Daemon) reason.Reason {
	restarts := reason.Reason{Code: reason.DaemonRestarts, Detail: d.Address.String()}
	verdict, problem := in.Route(d).Verdict, method.RouteProblem(in, d)
	// A daemon is Ready and answers before it is up.
	downCheck := strings.ToUpper(string(d.Daemon.Type)) + "_DOWN"
	isUp := in.Health.Checked.After(in.ChangedAt(d)) && !slices.Contains(in.Health.Checks, downCheck)
	switch {
	case !d.Rollout.Available && IsOverdue(in, d):
		return reason.Reason{Code: reason.Unavailable, Detail: d.Daemon.String()}
	case verdict == reach.NotChecked, verdict != reach.Works && !hasSettled(in, d):
		return restarts
	case verdict == reach.Fails, IsOverdue(in, d):
		return problem
	case problem.Code != "", !isUp:
		return restarts
	}
	return reason.Reason{}
}

// confirm returns the step for the daemons that work. Those that Rook restarts in one update are confirmed together, so
// that all return if their addresses fail before its end.
func confirm(in method.Input) (method.Step, reason.Reason) {
	step := method.Step{Action: Confirm}
	for _, d := range unconfirmed(in) {
		switch notBack(in, d).Code {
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
		switch found := notBack(in, d); {
		case found.Code == reason.DaemonUnreachable:
			if blocker, isBlocked := method.Gate(in, takeBackStep(d)); isBlocked {
				found.Detail += "; its return to the pod IP " + blocker.String()
			}
			return method.Step{Daemon: d.Daemon}, found
		case why.Code == "":
			wait = method.Step{Daemon: d.Daemon}
			why = found
		}
	}
	return wait, why
}

func takeBackStep(d inventory.Daemon) method.Step {
	step := method.Step{Action: method.WriteDaemon, Daemon: d.Daemon, Exception: method.NotServing}
	if d.Daemon.Type == rook.OSD {
		step.Exception = method.TakeBack
	}
	return step
}

// takeBack returns the step that gives a restarted daemon its pod IP again, because it only answers there. OSDs of one
// failure domain return together, because clients wait until the last one is back.
func takeBack(in method.Input) (method.Step, reason.Reason) {
	hasFailed := func(d inventory.Daemon) bool {
		return d.IsUnconfirmed() && !d.Rollout.Skipped && in.Route(d).Verdict == reach.Fails
	}
	for _, d := range inventory.Filter(unconfirmed(in), hasFailed) {
		step := takeBackStep(d)
		if _, isBlocked := method.Gate(in, step); isBlocked || !hasSettled(in, d) {
			continue
		}
		step.Daemons = []inventory.Daemon{d}
		if d.Daemon.Type == rook.OSD {
			same, _ := in.FailureDomain(d)
			step.Daemons = inventory.Filter(same, hasFailed)
		}
		return step, *reason.Errorf(reason.NotStarted, "%s; the next try is after %s",
			in.Route(d).Problem, method.Clock(in.Failed(d.Export.Migration).RetryAt))
	}
	return method.Step{}, reason.Reason{}
}

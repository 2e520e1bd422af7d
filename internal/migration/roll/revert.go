package roll

import (
	"cmp"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// revert returns the step that puts a daemon back on its pod IP because it doesn't answer at its new global IP, or an
// empty Reason. It only undoes restarts that the leader made itself. Rook restarts many OSDs at once, and reverting
// those is left to the admin.
func revert(in method.Input) (method.Step, reason.Reason) {
	for _, d := range unconfirmed(in) {
		if d.Export.Asked.Stage != inventory.Written || notWorkingYet(in, d).Code != reason.DaemonUnreachable {
			continue
		}
		step := revertStep(in, d)
		if _, isBlocked := method.Gate(in, step); !isBlocked {
			return step, *reason.Errorf(reason.NotStarted, "%s; the next attempt is after %s",
				in.Route(d).Problem, method.FormatTime(step.Migration.RetryAt))
		}
	}
	return method.Step{}, reason.Reason{}
}

func revertStep(in method.Input, d inventory.Daemon) method.Step {
	step := method.Step{
		Action: method.AnnotateDaemon, Daemon: d.Daemon, Exception: method.NotServing,
		Migration: in.AfterFailure(d.Export.Migration),
	}
	if d.Daemon.Type == rook.OSD {
		step.Exception = method.RevertOSD
	}
	return step
}

// withRevert adds to the reason how a daemon whose new address doesn't work can return to its pod IP. It only adds the
// command while that is safe to run.
func withRevert(in method.Input, d inventory.Daemon, why reason.Reason) reason.Reason {
	why.Detail = reason.Shorten(why.Detail, reason.MaxDetail/4)
	unsafe, _ := method.Gate(in, revertStep(in, d))
	if d.Daemon.Type == rook.OSD {
		unsafe = cmp.Or(method.DaemonBlocked(in, d), method.CannotStart(in, d), method.StatusOld(in, d),
			method.RedundancyAtRisk(in, d))
	}
	if unsafe.Code != "" || d.Daemon.Type != rook.OSD {
		why.Detail += "; it can't return to its pod IP yet, because it " + unsafe.String()
		return why
	}
	why.Command = advice.ReturnOSDs(in.Namespace, strings.Join(revertibleTogether(in, d), ","))
	return why
}

// revertibleTogether returns the IDs of this OSD and of the other unreachable OSDs that can safely be down at the same
// time. The pools aren't known here, so it assumes Rook's default of host as the failure domain. With fewer hosts than
// copies the failure domain must be the OSD, and only this OSD is returned.
func revertibleTogether(in method.Input, osd inventory.Daemon) (ids []string) {
	const copies = 3
	hosts := sets.New[string]()
	for _, d := range in.OSDs() {
		hosts.Insert(d.Rollout.Host)
	}
	isByHost := len(hosts) >= copies && !hosts.Has("")
	for _, d := range unconfirmed(in) {
		isOnSameHost := isByHost && d.Daemon.Type == rook.OSD && d.Rollout.Host == osd.Rollout.Host
		canRestart := cmp.Or(method.DaemonBlocked(in, d), method.CannotStart(in, d)).Code == ""
		canRevertToo := isOnSameHost && canRestart && in.Route(d).Verdict == reach.Fails
		if d.Daemon == osd.Daemon || canRevertToo {
			ids = append(ids, d.Daemon.ID)
		}
	}
	return ids
}

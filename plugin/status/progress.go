package status

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
)

// progress is how far the migration or the rollback of one namespace has come.
type progress struct {
	// Done of Total daemons run at the addresses that they should have.
	Done  int `json:"done"`
	Total int `json:"total"`
	// EstimateSeconds is plan's estimate for the remaining daemons.
	EstimateSeconds int64 `json:"estimateSeconds"`

	namespace  string
	isRollback bool
	course     course
	// step says what is happening now. Unless the migration is blocked, it leaves out details such as times, which
	// change although nothing has happened.
	step string
	// states replaces the codes of the daemons that don't need the admin, by the names of their Deployments.
	states map[string]string
}

// course says whether a migration gets along without the admin.
type course int

const (
	// goingWell means that there is nothing to do but wait.
	goingWell course = iota
	// unreported means that the manager hasn't reacted to the settings of the namespace yet.
	unreported
	// blocked means that the next step waits for something that usually takes an admin, such as a cordoned node.
	blocked
	suspended
	// troubled means that the diagnosis has found a problem, which it explains itself.
	troubled
)

// The words that replace the codes in the STATE column.
const (
	stateDone       = "done"
	stateMoving     = "moving"
	stateReplacing  = "replacing"
	stateRestarting = "restarting"
	stateWaiting    = "waiting"
	stateRemoved    = "removed"
)

// usualFindings are the states that a cluster passes through in a healthy migration. The manager still reports
// MigrationOff for a moment after the admin has resumed the migration.
var usualFindings = []reason.Code{
	reason.Served, reason.Migrating, reason.RollingBack, reason.RolledBack, reason.MigrationOff,
	reason.PeerTokenStale, reason.ClusterNotReady, reason.MonCountDiffers,
}

// blockingSteps are the steps that aren't unhealthy, but rarely end without an admin.
var blockingSteps = []reason.Code{
	reason.NodeAway, reason.CannotStart, reason.ReconcileSkipped, reason.OSDSkipped, reason.MonLeftBehind,
	reason.MigrationIncomplete, reason.StatusOld, reason.StepFailed,
}

// podRestart is how long a step can wait for a pod that starts normally.
const podRestart = 2 * time.Minute

// afterMigration is how long after its last step a migration still explains that the peer token is stale.
const afterMigration = 15 * time.Minute

// progressOf returns the progress of a namespace, or nil if no migration or rollback is under way there.
func progressOf(e cluster.Examined) *progress {
	if e.Diagnosis.IsSkipped || e.Diagnosis.Class == reason.Healthy {
		return nil
	}
	plan := migration.MakePlan(e.Input)
	if len(plan.Daemons) == 0 && !isFinishing(e) {
		return nil
	}
	p := &progress{
		namespace: e.Namespace, isRollback: !e.Cluster.WantsGlobalIPs(), course: courseOf(e, plan),
		states: map[string]string{},
	}
	if len(plan.Daemons) > 0 {
		p.EstimateSeconds = int64(plan.Method.Estimate.Seconds())
	}
	all := statesOf(e, plan)
	p.Done, p.Total = countDone(e, all)
	p.step = describeStep(e, p.course)
	for i := range e.Diagnosis.Daemons {
		if d := &e.Diagnosis.Daemons[i]; p.isQuiet() || isUsual(e, *d) {
			p.states[d.Observed.Daemon.Name()] = all[d.Observed.Daemon.Name()]
		}
	}
	return p
}

// isFinishing returns whether a migration has work left although every daemon has been given its address.
func isFinishing(e cluster.Examined) bool {
	written := e.RookMemory.MonHost.Written.Time
	awaitsToken := hasFinding(e, reason.PeerTokenStale) && e.Now.Sub(written) < afterMigration
	isRestarting := slices.ContainsFunc(e.Diagnosis.Daemons, func(d health.Daemon) bool {
		return d.Code == reason.DaemonRestarts || d.Code == reason.MoveUnconfirmed
	})
	return awaitsToken || isRestarting || hasFinding(e, reason.Migrating, reason.RollingBack, reason.MigrationOff)
}

func hasFinding(e cluster.Examined, codes ...reason.Code) bool {
	return slices.ContainsFunc(e.Diagnosis.Findings, func(f health.Finding) bool {
		return slices.Contains(codes, f.Code)
	})
}

func courseOf(e cluster.Examined, plan migration.Plan) course {
	hasUnusualFinding := slices.ContainsFunc(e.Diagnosis.Findings, func(f health.Finding) bool {
		return !slices.Contains(usualFindings, f.Code)
	})
	lacksMon := slices.ContainsFunc(e.Diagnosis.Daemons, func(d health.Daemon) bool {
		return d.Code == reason.MonNotCreated
	})
	if e.Diagnosis.Class != reason.InProgress || hasUnusualFinding || lacksMon {
		return troubled
	}
	var step reason.Code
	if e.Published != nil {
		step = e.Published.Reason
	}
	isOver := step == reason.MigrationDone || step == reason.RollbackDone
	isReportOutdated := isOver && len(plan.Daemons) > 0
	isIdle := step == "" || step == reason.MigrationOff || isReportOutdated
	switch {
	case isIdle && e.Cluster.Settings.MigrationOff:
		return suspended
	case isIdle:
		return unreported
	case step == reason.NodeAway && !slices.ContainsFunc(e.Nodes, isAway):
		// The node is back, and only gets time to catch up.
		return goingWell
	case slices.Contains(blockingSteps, step):
		return blocked
	case e.Now.Sub(e.Published.Since.Time) >= podRestart && migration.IsDownForAnotherCause(e.Input, step):
		return blocked
	case step == reason.CephUnhealthy && migration.HasLastingHealthProblem(e.Input):
		return blocked
	}
	return goingWell
}

func isAway(node inventory.Node) bool { return !node.IsReady && !node.IsGone }

// isQuiet returns whether the progress says everything that the admin needs to know about the namespace.
func (p *progress) isQuiet() bool {
	if p == nil {
		return false
	}
	return p.course == goingWell || p.course == unreported
}

// isUsual returns whether a daemon is in a state that it has in every migration.
func isUsual(e cluster.Examined, d health.Daemon) bool {
	usual := []reason.Code{reason.KeepsClusterIP, reason.NotAdvertised, reason.MonMoving, reason.DaemonRestarts}
	isWaiting := d.Class == reason.InProgress && slices.Contains(usual, d.Code) && !e.IsLeftBehind(d.Observed)
	return isWaiting || d.Code == reason.OK || d.Code == reason.AtClusterIP
}

// statesOf returns a word for each daemon, by the name of its Deployment.
func statesOf(e cluster.Examined, plan migration.Plan) map[string]string {
	states := map[string]string{}
	// The diagnosis omits the daemons that a rollback has finished with.
	for _, d := range e.AtPodIPs {
		states[d.Daemon.Name()] = stateDone
		if !d.Rollout.Available {
			states[d.Daemon.Name()] = stateRestarting
		}
	}
	for i := range e.Diagnosis.Daemons {
		d := &e.Diagnosis.Daemons[i]
		if name := d.Observed.Daemon.Name(); states[name] == "" {
			states[name] = stateOf(*d)
		}
	}
	for _, d := range plan.Daemons {
		switch name := d.Daemon.Name(); {
		case !d.UnderWay:
			states[name] = stateWaiting
		case d.IsReplaced:
			states[name] = stateReplacing
		case d.Daemon.Type == rook.Mon:
			states[name] = stateMoving
		default:
			states[name] = stateRestarting
		}
	}
	return states
}

func stateOf(d health.Daemon) string {
	switch {
	case d.IsRemoved() && !d.Observed.Deployed:
		return stateRemoved
	case d.Code == reason.MonMoving, d.Code == reason.MoveUnconfirmed:
		return stateMoving
	case d.Code == reason.MonReplacing:
		return stateReplacing
	case d.Code == reason.DaemonRestarts:
		return stateRestarting
	case d.Class == reason.Healthy:
		return stateDone
	}
	return stateWaiting
}

// countDone counts the mons and OSDs, and the other daemons if the namespace gives them global IPs.
func countDone(e cluster.Examined, states map[string]string) (done, total int) {
	isCounted := map[string]bool{}
	mons := 0
	for _, d := range slices.Concat(e.Daemons, e.AtPodIPs) {
		name, kind := d.Daemon.Name(), d.Daemon.Type
		isManaged := kind.IsMonOrOSD() || slices.Contains(e.Cluster.Settings.Types, kind) || e.NeedsMigration(d)
		isUnmanaged := e.TargetOf(d).Kind == inventory.Unmanaged
		if !d.Deployed || !isManaged || isUnmanaged || isCounted[name] {
			continue
		}
		isCounted[name] = true
		if kind == rook.Mon {
			mons++
		}
		if states[name] == stateDone {
			done++
		}
	}
	// A mon that is being replaced exists next to its successor for a while.
	total = len(isCounted) - max(mons-e.Cluster.MonCount, 0)
	return min(done, total), total
}

// shortSteps has shorter words for the most common steps.
var shortSteps = map[reason.Code]string{
	reason.Settling:       "is next",
	reason.MonMoving:      "is moving",
	reason.MonMoved:       "has moved",
	reason.MonStopped:     "is being replaced",
	reason.DaemonRestarts: "is restarting",
	reason.PodIPRestored:  "is restarting",
	reason.PodRestarts:    "is restarting",
}

// describeStep returns the step that the manager has reported, because only the manager knows whether daemons answer.
func describeStep(e cluster.Examined, c course) string {
	switch c {
	case unreported:
		return "waiting for the manager to begin"
	case suspended:
		return "suspended"
	case troubled:
		return ""
	case blocked:
		return e.Published.Message
	case goingWell:
	}
	step := e.Published
	switch {
	case step.Reason == reason.OSDUpdateStarted:
		return describeBatch(e)
	case step.Reason == reason.MigrationDone, step.Reason == reason.RollbackDone, step.Reason == reason.ClusterNotReady:
		return "waiting for Rook to finish reconciling"
	case step.Daemon == "" && step.Reason == reason.Settling:
		return "waiting for the cluster to settle"
	case step.Daemon == "":
		return "the cluster " + step.Reason.Sentence()
	case shortSteps[step.Reason] != "":
		return step.Daemon + " " + shortSteps[step.Reason]
	}
	return step.Daemon + " " + step.Reason.Sentence()
}

// maxNamedOSDs limits the OSDs that a line of progress names, because Rook restarts up to 20 at once.
const maxNamedOSDs = 3

func describeBatch(e cluster.Examined) string {
	var down []string
	for _, d := range e.Daemons {
		if d.Daemon.Type == rook.OSD && d.Deployed && !d.Rollout.Available {
			down = append(down, d.Daemon.Name())
		}
	}
	switch {
	case len(down) == 0:
		return "waiting for Rook to restart the next OSDs"
	case len(down) > maxNamedOSDs:
		return "Rook is restarting " + count(len(down), "OSD")
	}
	return "Rook is restarting " + strings.Join(down, ", ")
}

// String returns the progress as one line.
func (p *progress) String() string {
	verb := "migrated"
	if p.isRollback {
		verb = "rolled back"
	}
	text := fmt.Sprintf("%s: %d of %s %s", p.namespace, p.Done, count(p.Total, "daemon"), verb)
	if p.isQuiet() && p.EstimateSeconds > 0 {
		text += ", about " + minutes(time.Duration(p.EstimateSeconds)*time.Second) + " left"
	}
	if p.step != "" {
		text += "; " + p.step
	}
	return text
}

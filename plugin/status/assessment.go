package status

import (
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

const (
	// shortPatience is how long --wait tolerates a problem. It reads the objects one after the other while they change,
	// and the manager takes a moment to react to a label or to elect a new leader.
	shortPatience = time.Minute
	// longPatience is for what can end by itself, but rarely does after this time. It is longer than the five minutes
	// for which a node has to be Ready before the last mon moves.
	longPatience = 6 * time.Minute
)

// assessment is what one read of the status means for --wait.
type assessment struct {
	isHealthy bool
	// lines say what the command is waiting for.
	lines []string
	// failure is the error with which the command ends once the state has lasted for patience. It is nil while
	// everything goes well.
	failure  error
	patience time.Duration
}

// assess returns the assessment of a status, or of the error with which reading it has failed.
func assess(f Form, readErr error) assessment {
	if readErr != nil {
		return assessment{
			lines: []string{"retrying, because " + readErr.Error()}, failure: readErr, patience: longPatience,
		}
	}
	if class, cause := f.cause(); class == reason.Unhealthy || class == reason.Unknown {
		a := assessment{lines: []string{"checking again: " + cause}, failure: f.verdict(), patience: shortPatience}
		needsAdmin := []reason.Code{reason.NamespaceNotEnabled, reason.NamespaceDisabled, reason.TakeoverPending}
		if len(f.diagnoses) == 1 && slices.Contains(needsAdmin, f.diagnoses[0].Findings[0].Code) {
			a.patience = 0
		}
		return a
	}
	var all assessment
	for i := range f.Namespaces {
		a := assessNamespace(f.Namespaces[i], f.diagnoses[i].Cause().Message)
		all.lines = append(all.lines, a.lines...)
		isMostUrgent := all.failure == nil || a.patience < all.patience
		if a.failure != nil && isMostUrgent {
			all.failure, all.patience = a.failure, a.patience
		}
	}
	all.isHealthy = len(all.lines) == 0
	return all
}

// assessNamespace assesses a namespace that is healthy or in progress. It has no lines if there is nothing to wait for.
func assessNamespace(n namespaceStatus, cause string) assessment {
	silent := assessment{
		lines:   []string{n.Namespace + ": waiting for the manager to report"},
		failure: errManagerSilent(n.Namespace), patience: longPatience,
	}
	p := n.Progress
	switch {
	case n.isSettled:
		return assessment{}
	case p == nil && n.Class == reason.Healthy:
		silent.lines = []string{n.Namespace + ": waiting for the manager to confirm that nothing is left to do"}
		return silent
	case p == nil && !n.isReported:
		return silent
	case p == nil:
		return assessment{lines: []string{cause}}
	}
	a := assessment{lines: []string{p.String()}}
	switch p.course {
	case goingWell:
	case troubled:
		a.lines = append(a.lines, cause)
	case unreported:
		a.failure, a.patience = silent.failure, silent.patience
	case blocked:
		a.failure = output.Unhealthy(fmt.Errorf("the migration in namespace %s is blocked", n.Namespace))
		a.patience = longPatience
	case suspended:
		a.failure = output.Unhealthy(fmt.Errorf("the migration in namespace %s is suspended", n.Namespace))
	}
	return a
}

func errManagerSilent(namespace string) error {
	return output.Unhealthy(advice.Error{
		Err: fmt.Errorf("the manager hasn't reported the current state of namespace %s. Run check to find out why",
			namespace),
		Command: advice.Check(namespace),
	})
}

// isSettled returns whether a namespace is healthy, and will stay so without further steps. The diagnosis alone can be
// healthy a moment too early, for example while Rook is still paused or remembers an old mon address.
func isSettled(e cluster.Examined) bool {
	if e.Diagnosis.Class != reason.Healthy {
		return false
	}
	if e.Diagnosis.IsSkipped {
		return true
	}
	isConfirmed := e.Published != nil && e.Published.Reason == e.Cluster.Goal().Done
	return isConfirmed && len(e.Remaining()) == 0 && !e.Cluster.Paused() && !e.RookMemory.Stale()
}

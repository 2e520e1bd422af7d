package check

import (
	"context"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
)

var verdictOfClass = map[reason.Class]outcome.Verdict{
	reason.Healthy: outcome.OK, reason.InProgress: outcome.Pending, reason.Unhealthy: outcome.Failure,
	reason.Unknown: outcome.Unknown,
}

func checkHealth(ctx context.Context, e *Env) (outcome.Outcome, error) {
	diagnoses, err := e.Diagnose(ctx)
	if err != nil {
		return outcome.Outcome{}, err
	}
	found := HealthOutcome(diagnoses)
	if found.Verdict != outcome.Failure {
		return found, nil
	}
	if worst := health.Worst(diagnoses); worst.Cause().Code == reason.RangeInvalid {
		// The range check has the cause and the remedy.
		return outcome.Fail("", "%s because of its range (see the range check)", worst.Summary()), nil
	}
	return found, nil
}

// HealthOutcome returns the worst of the diagnoses as the result of a check.
func HealthOutcome(diagnoses []health.Diagnosis) outcome.Outcome {
	diagnoses = slices.DeleteFunc(slices.Clone(diagnoses), health.Diagnosis.IsEmpty)
	if len(diagnoses) == 0 {
		return outcome.Pass("there is no CephCluster in an enabled namespace yet")
	}
	worst := health.Worst(diagnoses)
	switch {
	case worst.Class != reason.Healthy:
		cause := worst.Cause()
		return outcome.Outcome{
			Verdict: verdictOfClass[worst.Class], Found: worst.Summary() + ": " + cause.Message, Do: cause.Advice(),
		}
	case len(diagnoses) > 1:
		return outcome.Pass("%d namespaces are healthy", len(diagnoses))
	}
	return outcome.Pass("%s", worst.Summary())
}

package check

import (
	"context"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/diagnosis"
	"github.com/rook-clusterset/rook-clusterset/internal/health"
)

var verdictOfClass = map[reason.Class]diagnosis.Verdict{
	reason.Healthy: diagnosis.OK, reason.InProgress: diagnosis.Pending, reason.Unhealthy: diagnosis.Failure,
	reason.Unknown: diagnosis.Unknown,
}

func checkHealth(ctx context.Context, e *Env) (diagnosis.Finding, error) {
	diagnoses, err := e.Diagnose(ctx)
	if err != nil {
		return diagnosis.Finding{}, err
	}
	return HealthFinding(diagnoses), nil
}

// HealthFinding returns the worst of the diagnoses as the result of a check.
func HealthFinding(diagnoses []health.Diagnosis) diagnosis.Finding {
	diagnoses = slices.DeleteFunc(slices.Clone(diagnoses), health.Diagnosis.IsEmpty)
	if len(diagnoses) == 0 {
		return diagnosis.Pass("there is no CephCluster yet")
	}
	worst := health.Worst(diagnoses)
	switch {
	case worst.Class != reason.Healthy:
		cause := worst.Cause()
		return diagnosis.Finding{
			Verdict: verdictOfClass[worst.Class], Found: worst.Summary() + ": " + cause.Message, Do: cause.Advice(),
		}
	case len(diagnoses) > 1:
		return diagnosis.Pass("%d namespaces are healthy", len(diagnoses))
	}
	return diagnosis.Pass("%s", worst.Summary())
}

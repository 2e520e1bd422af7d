// Package outcome has the result of a check, so that a provider can bring checks of its own.
package outcome

import (
	"fmt"
)

// Verdict is the result of a check.
type Verdict string

// The verdicts.
const (
	OK      Verdict = "ok"
	Warning Verdict = "warning"
	Failure Verdict = "failure"
	Unknown Verdict = "unknown"
	// Pending is for a state that is in progress.
	Pending Verdict = "pending"
)

// Outcome is what a check found, and what to do about it.
type Outcome struct {
	Verdict Verdict `json:"verdict"`
	Found   string  `json:"found"`
	Do      string  `json:"do,omitempty"`
}

// Pass returns an outcome that needs no action.
func Pass(format string, args ...any) Outcome {
	return Outcome{Verdict: OK, Found: fmt.Sprintf(format, args...)}
}

// Warn returns an outcome that is a risk. do is the remedy.
func Warn(do, format string, args ...any) Outcome {
	return Outcome{Verdict: Warning, Found: fmt.Sprintf(format, args...), Do: do}
}

// Fail returns an outcome that is a fault. do is the remedy.
func Fail(do, format string, args ...any) Outcome {
	return Outcome{Verdict: Failure, Found: fmt.Sprintf(format, args...), Do: do}
}

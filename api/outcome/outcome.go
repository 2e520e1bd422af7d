// Package outcome defines the result of a check, so that providers can contribute checks without importing the check
// command. The checks themselves don't belong here.
package outcome

import (
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
)

// Verdict says whether a check has passed.
type Verdict string

// The verdicts.
const (
	OK      Verdict = "ok"
	Warning Verdict = "warning"
	Failure Verdict = "failure"
	Unknown Verdict = "unknown"
	// Pending means that something is still in progress, so it is too early to tell.
	Pending Verdict = "pending"
)

// Outcome is what a check found, and what to do about it.
type Outcome struct {
	Verdict Verdict     `json:"verdict"`
	Found   string      `json:"found"`
	Do      advice.Text `json:"do,omitzero"`
}

// Remedy is what an admin can do. A string has no commands.
type Remedy interface{ string | advice.Text }

// Advised returns what the check found, followed by what to do.
func (o Outcome) Advised() advice.Text { return advice.Say("%s. %s", o.Found, o.Do) }

// Pass returns an outcome that needs no action.
func Pass(format string, args ...any) Outcome {
	return Outcome{Verdict: OK, Found: fmt.Sprintf(format, args...)}
}

// Warn returns an outcome for a risk. do tells the admin what to do about it.
func Warn[T Remedy](do T, format string, args ...any) Outcome {
	return Outcome{Verdict: Warning, Found: fmt.Sprintf(format, args...), Do: advice.Say("%s", do)}
}

// Fail returns an outcome for a fault. do tells the admin how to fix it.
func Fail[T Remedy](do T, format string, args ...any) Outcome {
	return Outcome{Verdict: Failure, Found: fmt.Sprintf(format, args...), Do: advice.Say("%s", do)}
}

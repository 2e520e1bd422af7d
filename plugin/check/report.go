package check

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// groups are the parts of a printed report. The problems come last, where a terminal still shows them. The failures
// precede the warnings, because their remedies have to be followed first.
var groups = []struct {
	verdict       outcome.Verdict
	heading, mark string
}{
	{outcome.OK, "OK", "✓"},
	{outcome.Failure, "Failures", "✗"},
	{outcome.Warning, "Warnings", "!"},
	{outcome.Unknown, "Unknown", "?"},
	{outcome.Pending, "Pending", "…"},
}

// with returns the results that have the verdict, in their order.
func (r Report) with(verdict outcome.Verdict) Report {
	return slices.DeleteFunc(slices.Clone(r), func(result Result) bool { return result.Verdict != verdict })
}

// PrintReport prints the results, grouped by their verdicts. Each remedy is printed once, below the first result that
// has it. --no-headers leaves only the results. In a pipe, a line begins with its verdict instead of a mark.
func PrintReport(w io.Writer, report Report, outputFlags *output.Flags) {
	terminal, _ := w.(output.Terminal)
	advisedBy := map[string]string{}
	separator := ""
	for _, group := range groups {
		results := report.with(group.verdict)
		if len(results) > 0 && !outputFlags.NoHeaders {
			fmt.Fprintf(w, "%s%s (%d)\n", separator, group.heading, len(results))
			separator = "\n"
		}
		mark := fmt.Sprintf("%-9s", group.verdict)
		if terminal.Colours {
			mark = group.mark + " "
		}
		indent := strings.Repeat(" ", utf8.RuneCountInString(mark))
		for _, r := range results {
			output.PrintText(w, mark, r.Check+": "+r.Found)
			if r.Do.IsZero() || outputFlags.NoHeaders {
				continue
			}
			if first, isPrinted := advisedBy[r.Do.Words]; isPrinted {
				output.PrintText(w, indent+"→ ", "Follow the advice for "+first+" above.")
				continue
			}
			advisedBy[r.Do.Words] = r.Check
			output.PrintAdvice(w, indent+"→ ", r.Do)
		}
	}
	hasAdvice := len(advisedBy) > 0 || len(report.with(outcome.OK)) < len(report)
	if hasAdvice && !outputFlags.NoHeaders {
		page, _, _ := strings.Cut(report[0].Link, "#")
		fmt.Fprintf(w, "\nEach check is explained here:\n%s\n", cmp.Or(page, Page))
	}
}

// Verdict returns the error that gives a command the exit code of the report, or nil if it has at most warnings.
func Verdict(report Report) error {
	switch failures := report.with(outcome.Failure); {
	case len(failures) == 1:
		return output.Unhealthy(fmt.Errorf("the %s check failed", failures[0].Check))
	case len(failures) > 1:
		return output.Unhealthy(fmt.Errorf("%d checks failed. Start with %s, because it can cause the other failures",
			len(failures), failures[0].Check))
	}
	if unknown := report.with(outcome.Unknown); len(unknown) > 0 {
		return fmt.Errorf("the result of %d of %d checks is unknown", len(unknown), len(report))
	}
	if pending := report.with(outcome.Pending); len(pending) > 0 {
		return output.InProgress(errors.New(pending[0].Found))
	}
	return nil
}

// StrictVerdict is like Verdict, but a warning counts as a failure.
func StrictVerdict(report Report) error {
	warnings := report.with(outcome.Warning)
	if len(warnings) == 0 || len(report.with(outcome.Failure)) > 0 {
		return Verdict(report)
	}
	return output.Unhealthy(fmt.Errorf("%d of %d checks reported a warning", len(warnings), len(report)))
}

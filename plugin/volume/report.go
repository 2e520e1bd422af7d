package volume

import (
	"errors"
	"io"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/dr/ending"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// resultList is a volume.Report in the formats for programs, such as JSON.
type resultList struct {
	output.List[run.Result]

	Notes  []string `json:"notes,omitempty"`
	Errors []string `json:"errors,omitempty"`
}

// PrintEnding prints the result of a command and the next step.
func PrintEnding(w io.Writer, o run.Options, report run.Report, hook ending.Hook) {
	if isSaidByError := errors.Is(report.Err(), output.ErrUnconfirmed) && !report.HasWritten; isSaidByError {
		return
	}
	if text := ending.Of(o, report, hook); !text.IsZero() {
		output.PrintAdvice(w, "", text)
	}
}

// PrintReport prints the report if the user has chosen a format for programs. People have already seen its messages
// and notes while the command ran. It then prints the errors, and returns the last one with the exit code.
func PrintReport(cmd *cobra.Command, format *output.Flags, report run.Report) error {
	if !format.ForPeople() {
		list := resultList{List: output.NewList("VolumeResultList", report.Results), Notes: report.Notes}
		for _, err := range report.Errors {
			list.Errors = append(list.Errors, err.Error())
		}
		if _, err := format.Print(cmd.OutOrStdout(), list, nil, false); err != nil {
			report.Errors = append(report.Errors, err)
		}
	}
	err := report.Err()
	if err == nil {
		return nil
	}
	last := printAllButLast(cmd, err)
	if obstacle.IsRefused(err) {
		return output.Unhealthy(last)
	}
	return last
}

// printAllButLast prints each of the joined errors except the last one, which it returns for the caller to print.
func printAllButLast(cmd *cobra.Command, err error) error {
	errs := volume.SplitErrors(err)
	if isVerbose, _ := cmd.Flags().GetBool("verbose"); !isVerbose {
		errs = mergeErrors(errs)
	}
	for _, err := range errs[:len(errs)-1] {
		output.PrintError(cmd.ErrOrStderr(), "error: ", err)
	}
	return errs[len(errs)-1]
}

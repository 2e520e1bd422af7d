package volume

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// operation checks the flags of one command and runs it. contexts are the first two arguments, or the only one. It only
// returns an error for an invalid flag, because all other failures are in the report.
type operation func(ctx context.Context, options run.Options, contexts []string) (run.Report, error)

// withPVCSelection completes a command that takes two contexts and a selection of PVCs. It adds the flags that select
// PVCs, and everything that withRunFlags adds.
func (o *volumeOptions) withPVCSelection(cmd *cobra.Command, do operation) *cobra.Command {
	o.addSelection(cmd)
	return o.withRunFlags(cmd, o.selection, do)
}

// withRunFlags completes a command that changes volumes. It adds --dry-run, --timeout, --verbose and the output flags,
// and makes the command run the operation and print its report. selectionOf turns the arguments into the selected PVCs.
func (o *volumeOptions) withRunFlags(
	cmd *cobra.Command, selectionOf func(args []string) (pvc.Selection, error), do operation,
) *cobra.Command {
	cmd.Flags().BoolVar(&o.dryRun, "dry-run", false, "check the volumes and print what would change, without "+
		"changing anything")
	cmd.Flags().DurationVar(&o.timeout, "timeout", time.Hour, "how long to wait for each step")
	cmd.Flags().BoolVar(&o.verbose, "verbose", false, "show each step and the details of each volume")
	format := output.AddFlagsWithoutTable(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		selection, err := selectionOf(args)
		if err != nil {
			return err
		}
		accepted, err := o.acceptedDoubts()
		if err != nil {
			return err
		}
		contexts := args[:min(2, len(args))]
		// With a format such as JSON, only the report may appear on the standard output.
		terminal := cmd.OutOrStdout()
		if !format.ForPeople() {
			terminal = cmd.ErrOrStderr()
		}
		var printing sync.Mutex
		ctx := toolbox.WithRequestTimeout(cmd.Context(), o.requestTimeout)
		report, err := do(ctx, withProgress(terminal, run.Options{
			Selection: selection, DryRun: o.dryRun, Timeout: o.timeout, Interval: 2 * time.Second,
			Verbose: o.verbose, Holder: holder(cmd, contexts), AcceptedDoubts: accepted, Command: commandOf(cmd, args),
			Brief:   !o.verbose && !o.dryRun,
			Confirm: func(question string) error { return output.Confirm(cmd, terminal, question, o.yes) },
			Ask:     func(question string) (bool, error) { return o.ask(cmd, terminal, question) },
			Print: func(line string) {
				printing.Lock()
				defer printing.Unlock()
				output.PrintText(terminal, "", line)
			},
			PrintWarning: func(warning advice.Warning) {
				printing.Lock()
				defer printing.Unlock()
				output.Warn(terminal, warning)
			},
		}), contexts)
		output.FlushWarnings(terminal)
		if err != nil {
			return err
		}
		PrintEnding(terminal, run.Options{Selection: selection, DryRun: o.dryRun, Command: commandOf(cmd, args)},
			report, o.ending)
		return PrintReport(cmd, format, report)
	}
	return cmd
}

// holder describes this command to somebody else who finds its lock.
func holder(cmd *cobra.Command, contexts []string) string {
	host, _ := os.Hostname()
	name := cmp.Or(os.Getenv("USER"), os.Getenv("USERNAME"), "somebody")
	return fmt.Sprintf("volume %s %s, run by %s on %s", cmd.Name(), strings.Join(contexts, " "), name, host)
}

// commandOf returns the command as the user has run it. It gets --kubeconfig when it is printed.
func commandOf(cmd *cobra.Command, args []string) advice.Command {
	words := append([]string{cmd.Name()}, args...)
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		value := flag.Value.String()
		if list, isList := flag.Value.(pflag.SliceValue); isList {
			value = strings.Join(list.GetSlice(), ",")
		}
		switch {
		case flag.Name == "kubeconfig":
		case flag.NoOptDefVal != "" && value == flag.NoOptDefVal:
			words = append(words, "--"+flag.Name)
		default:
			words = append(words, "--"+flag.Name+"="+value)
		}
	})
	return advice.Volume(words...)
}

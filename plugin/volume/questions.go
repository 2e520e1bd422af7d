package volume

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// ask implements volume.Options.Ask. With --yes, it fails without asking, because the user doesn't expect a question
// and hasn't answered this one.
func (o *volumeOptions) ask(cmd *cobra.Command, terminal io.Writer, question string) (bool, error) {
	output.FlushWarnings(terminal)
	if o.yes {
		return false, output.ErrNoTerminal
	}
	output.PrintText(terminal, "", question)
	answer, err := output.Prompt(cmd, terminal, "Type yes or no: ")
	if err == nil && !output.IsYes(answer) && !output.IsNo(answer) {
		err = errors.New("the answer is neither yes nor no")
		output.PrintText(terminal, "", fmt.Sprintf("%q is neither yes nor no, so these volumes stay as they are.",
			answer))
	}
	return output.IsYes(answer), err
}

// addAccept adds the flag --accept to a command that can have these kinds of doubt.
func (o *volumeOptions) addAccept(cmd *cobra.Command, kinds ...volume.DoubtKind) {
	o.doubts = kinds
	cmd.Flags().StringSliceVar(&o.accepted, "accept", nil,
		"go ahead despite these kinds of doubt, which --yes doesn't accept: "+strings.Join(o.doubtNames(), ", "))
	_ = cmd.RegisterFlagCompletionFunc("accept",
		cobra.FixedCompletions(o.doubtNames(), cobra.ShellCompDirectiveNoFileComp))
}

func (o *volumeOptions) doubtNames() (names []string) {
	for _, kind := range o.doubts {
		names = append(names, string(kind))
	}
	return names
}

// acceptedDoubts returns the value of --accept.
func (o *volumeOptions) acceptedDoubts() (kinds []volume.DoubtKind, _ error) {
	for _, name := range o.accepted {
		kind := volume.DoubtKind(strings.ToLower(strings.TrimSpace(name)))
		if kind != "" && !slices.Contains(o.doubts, kind) {
			return nil, fmt.Errorf("--accept has %q, but the doubts of this command are: %s", name,
				strings.Join(o.doubtNames(), ", "))
		}
		kinds = append(kinds, kind)
	}
	return kinds, nil
}

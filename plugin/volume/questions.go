package volume

import (
	"errors"
	"io"

	"github.com/spf13/cobra"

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
	if err == nil && answer != "yes" && answer != "no" {
		err = errors.New("the answer is neither yes nor no")
	}
	return answer == "yes", err
}

package volume

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// confirm implements volume.Options.Confirm. With --yes, it succeeds without asking.
func (o *volumeOptions) confirm(cmd *cobra.Command, terminal io.Writer, question string) error {
	output.FlushWarnings(terminal)
	if o.yes {
		return nil
	}
	output.PrintText(terminal, "", question)
	switch answer, err := prompt(cmd, terminal, "Type yes to continue: "); {
	case errors.Is(err, errNoTerminal):
		return errors.New("nothing was changed, because there is no terminal to ask for confirmation. Add --yes to " +
			"confirm")
	case answer != "yes":
		return errors.New("nothing was changed")
	}
	return nil
}

// ask implements volume.Options.Ask. With --yes, it fails without asking, because the user doesn't expect a question
// and hasn't answered this one.
func (o *volumeOptions) ask(cmd *cobra.Command, terminal io.Writer, question string) (bool, error) {
	output.FlushWarnings(terminal)
	if o.yes {
		return false, errNoTerminal
	}
	output.PrintText(terminal, "", question)
	answer, err := prompt(cmd, terminal, "Type yes or no: ")
	if err == nil && answer != "yes" && answer != "no" {
		err = errors.New("the answer is neither yes nor no")
	}
	return answer == "yes", err
}

var errNoTerminal = errors.New("there is nobody to ask")

// prompt reads one line from the user.
func prompt(cmd *cobra.Command, terminal io.Writer, text string) (string, error) {
	in, isFile := cmd.InOrStdin().(*os.File)
	if !isFile || !term.IsTerminal(int(in.Fd())) {
		return "", errNoTerminal
	}
	fmt.Fprint(terminal, text)
	answers := make(chan string, 1)
	go func() {
		answer, _ := bufio.NewReader(in).ReadString('\n')
		answers <- strings.TrimSpace(answer)
	}()
	select {
	case <-cmd.Context().Done():
		return "", cmd.Context().Err()
	case answer := <-answers:
		return answer, nil
	}
}

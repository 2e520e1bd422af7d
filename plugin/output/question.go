package output

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"
)

// ErrNoTerminal means that the standard input isn't a terminal, so the user can't answer a question.
var ErrNoTerminal = errors.New("there is nobody to ask")

// Confirm asks the user a question before the first change, and returns an error unless the answer is yes. isConfirmed
// is the value of --yes, with which it succeeds without asking.
func Confirm(cmd *cobra.Command, terminal io.Writer, question string, isConfirmed bool) error {
	FlushWarnings(terminal)
	if isConfirmed {
		return nil
	}
	PrintText(terminal, "", question)
	switch answer, err := Prompt(cmd, terminal, "Type yes to continue: "); {
	case errors.Is(err, ErrNoTerminal):
		return errors.New("nothing was changed, because there is no terminal to ask for confirmation. Add --yes to " +
			"confirm")
	case answer != "yes":
		return errors.New("nothing was changed")
	}
	return nil
}

// Prompt reads one line from the user.
func Prompt(cmd *cobra.Command, terminal io.Writer, text string) (string, error) {
	in, isFile := cmd.InOrStdin().(*os.File)
	if !isFile || !term.IsTerminal(int(in.Fd())) {
		return "", ErrNoTerminal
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

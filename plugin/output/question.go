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

// ErrUnconfirmed is wrapped by each error of Confirm.
var ErrUnconfirmed = errors.New("nothing was changed")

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
		return fmt.Errorf("%w, because there is no terminal to ask for confirmation. Add --yes to confirm",
			ErrUnconfirmed)
	case err != nil:
		return ErrUnconfirmed
	default:
		return checkAnswer(answer)
	}
}

func checkAnswer(answer string) error {
	switch {
	case IsYes(answer):
		return nil
	case IsNo(answer):
		return ErrUnconfirmed
	}
	return fmt.Errorf("%w, because you have answered %q. Only yes or y continues", ErrUnconfirmed, answer)
}

// IsYes returns whether an answer is yes or y, in any case.
func IsYes(answer string) bool {
	return strings.EqualFold(answer, "yes") || strings.EqualFold(answer, "y")
}

// IsNo returns whether an answer is no or n, in any case.
func IsNo(answer string) bool {
	return strings.EqualFold(answer, "no") || strings.EqualFold(answer, "n")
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

//go:build linux

package volumes

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/pluginsites"
)

// outputLine is a line that the plugin has printed, and when it did.
type outputLine struct {
	text string
	at   time.Time
}

type transcript []outputLine

// end returns the time of the last line.
func (lines transcript) end() time.Time { return lines[len(lines)-1].at }

// since returns the lines, each with the seconds that had passed since the given time.
func (lines transcript) since(zero time.Time) string {
	var text strings.Builder
	for _, line := range lines {
		fmt.Fprintf(&text, "%+9.2f s  %s\n", line.at.Sub(zero).Seconds(), line.text)
	}
	return text.String()
}

// runProgram runs a volume command that has to succeed, and waits until its programs in the toolboxes have ended too.
// It calls onLine for each line of the output. That function must not block, and can be nil.
func runProgram(w *pluginsites.Sites, onLine func(string), args ...string) transcript {
	w.T.Helper()
	began := time.Now()
	cmd := exec.CommandContext(w.T.Context(), *measuredProgram, slices.Concat([]string{"volume"}, args)...)
	cmd.Env = append(os.Environ(), "KUBECONFIG="+w.Kubeconfig)
	output, err := cmd.StdoutPipe()
	require.NoError(w.T, err)
	cmd.Stderr = cmd.Stdout
	require.NoError(w.T, cmd.Start())
	lines, err := readLines(output, onLine)
	require.NoError(w.T, errors.Join(err, cmd.Wait()), "%s:\n%s", cmd, lines.since(began))
	w.Running.Wait()
	return lines
}

// readLines joins the lines that the plugin has wrapped, which it indents.
func readLines(output io.Reader, onLine func(string)) (transcript, error) {
	var lines transcript
	scanner := bufio.NewScanner(output)
	for scanner.Scan() {
		if more, isIndented := strings.CutPrefix(scanner.Text(), "  "); isIndented && len(lines) > 0 {
			lines[len(lines)-1].text += " " + more
			continue
		}
		lines = append(lines, outputLine{scanner.Text(), time.Now()})
		if onLine != nil {
			onLine(scanner.Text())
		}
	}
	return lines, scanner.Err()
}

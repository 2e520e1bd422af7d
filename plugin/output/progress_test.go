package output_test

import (
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

func TestProgressInAFileIsALineEveryThirtySeconds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var printed strings.Builder
		p := output.NewProgress(output.NewTerminal(&printed))
		work := func(seconds int, text string) {
			for range seconds {
				p.Show(50, text)
				time.Sleep(time.Second)
			}
			p.End()
		}
		work(29, "short")
		work(29, "short")
		work(80, "long")
		require.Equal(t, strings.Repeat("long.\n", 2), printed.String())
	})
}

func TestBarGivesWayToLinesAndQuestions(t *testing.T) {
	t.Setenv("TERM", "xterm")
	synctest.Test(t, func(t *testing.T) {
		var printed strings.Builder
		terminal := output.Terminal{Writer: &printed, Width: 80, Colours: true}
		p := output.NewProgress(terminal)
		show := func(percent int, text string) {
			p.Show(percent, text)
			time.Sleep(time.Second)
		}
		show(50, "half")
		resume := p.Suspend()
		output.PrintText(terminal, "", "Continue?")
		show(60, "during the question")
		output.PrintText(terminal, "", "yes")
		resume()
		show(100, "all")
		p.End()

		require.Regexp(t, `\[=+>-+\] half\n(?s:.*)\[=+>\] all\n`, printed.String())
		require.NotContains(t, printed.String(), "during")
		erasedLine := regexp.MustCompile(`.*\n\x1b\[1A\x1b\[J`)
		require.Equal(t, "Continue?\nyes\n", erasedLine.ReplaceAllString(printed.String(), ""))
	})
}

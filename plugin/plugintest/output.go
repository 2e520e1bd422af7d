package plugintest

import (
	"bytes"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

var (
	// West is the connection whose flags the commands in the golden files have.
	West = advice.Connection{Flags: []string{"--context=west"}, PeerFlags: []string{"--context=east"}}
	// StartOfCommand matches a line that contains a command to paste.
	StartOfCommand = regexp.MustCompile(`\b(kubectl|subctl|helm)\s`)
)

var update = flag.Bool("update", false, "update testdata/*.txt")

// CompareText compares the output at 80 and at 100 columns with testdata.
func CompareText(t *testing.T, name string, printTo func(io.Writer) error) {
	t.Helper()
	var both bytes.Buffer
	for _, width := range []int{80, 100} {
		var out bytes.Buffer
		require.NoError(t, printTo(output.Terminal{Writer: &out, Width: width, Connection: West}))
		for line := range strings.Lines(out.String()) {
			// Neither a command nor a URL is broken into lines.
			isOneWord := len(strings.Fields(line)) == 1
			if !StartOfCommand.MatchString(line) && !isOneWord {
				require.LessOrEqual(t, len([]rune(line))-1, output.MaxWidth, line)
			}
		}
		fmt.Fprintf(&both, "=== %d columns\n%s", width, out.String())
	}
	CompareGolden(t, name, both.Bytes())
}

// CompareGolden compares the output with testdata, or updates testdata.
func CompareGolden(t *testing.T, name string, got []byte) {
	t.Helper()
	file := filepath.Join("testdata", name+".txt")
	if *update {
		require.NoError(t, os.WriteFile(file, got, 0o600))
	}
	want, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Equal(t, string(want), string(got))
}

// OutputFlags returns the flag -o with the value.
func OutputFlags(format string) *output.Flags {
	o := output.AddFlags(&cobra.Command{}, "")
	o.Format = format
	return o
}

package plugin

import (
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

func TestOnlyPackageOutputLabelsWarnings(t *testing.T) {
	sources := os.DirFS(".")
	require.NoError(t, fs.WalkDir(sources, ".", func(path string, _ fs.DirEntry, err error) error {
		require.NoError(t, err)
		isSource := strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go")
		if !isSource || strings.HasPrefix(path, "output/") {
			return nil
		}
		source, err := fs.ReadFile(sources, path)
		for line := range strings.Lines(strings.ToLower(string(source))) {
			require.NotContains(t, line, `"warning: `,
				"%s has to use output.Warn, which prints each warning once", path)
		}
		return err
	}))
}

func TestLaterSubjectsOfAWarningAreNamedBeforeTheError(t *testing.T) {
	root := Root("", "rook-clusterset", &cobra.Command{Use: "warn", RunE: func(cmd *cobra.Command, _ []string) error {
		output.Warn(cmd.OutOrStdout(), advice.Warning{Subject: "east", Text: "it is slow"})
		output.Warn(cmd.ErrOrStderr(), advice.Warning{Subject: "west", Text: "it is slow"})
		return io.EOF
	}})
	var screen strings.Builder
	Main(t.Context(), root, []string{"rook-clusterset", "warn"}, nil, &screen, &screen)
	require.Equal(t, "east: warning: it is slow\nThe warning \"it is slow\" above also applies to west.\nerror: EOF\n",
		screen.String())
}

func TestWarningsOfTheAPIServerAreNotRepeated(t *testing.T) {
	const warning = "this version is deprecated"
	useTwoSites(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Warning", `299 - "`+warning+`"`)
		plugintest.WithoutInstall(w, r)
	})
	for _, args := range []string{"status", "check", "connect east west --pool a", "volume status east west"} {
		t.Run(args, func(t *testing.T) {
			// client-go would write to the standard error of the process.
			screen, err := os.Create(filepath.Join(t.TempDir(), "screen"))
			require.NoError(t, err)
			defer func(original *os.File) { os.Stderr = original }(os.Stderr)
			os.Stderr = screen

			execute(t, "", strings.Fields("rook-clusterset "+args), nil, screen, screen)

			printed, err := os.ReadFile(screen.Name())
			require.NoError(t, err)
			require.NotEmpty(t, printed)
			require.LessOrEqual(t, strings.Count(string(printed), warning), 1, "%s", printed)
		})
	}
}

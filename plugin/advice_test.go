package plugin

import (
	"bytes"
	"fmt"
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

func TestEachPrintedCommandIsOneLineWithTheContext(t *testing.T) {
	var all bytes.Buffer
	for _, code := range reason.With(0) {
		output.PrintDiagnosis(output.Terminal{Writer: &all, Width: 20, Connection: plugintest.West}, "",
			code.Remedy("rook-ceph", "rook-ceph-mon-a"))
	}
	require.Contains(t, all.String(), "subctl")
	files, err := filepath.Glob("testdata/*.txt")
	require.NoError(t, err)
	ofCommands, err := filepath.Glob("*/testdata/*.txt")
	require.NoError(t, err)
	for _, file := range append(files, ofCommands...) {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		switch {
		case strings.Contains(file, "help-"):
			// The examples are for no particular cluster.
		case strings.Contains(file, "-json"), strings.Contains(file, "-yaml"):
			all.WriteString(strings.ReplaceAll(output.OneLine(string(text)), "`", "\n") + "\n")
		default:
			all.Write(text)
		}
	}
	commands := 0
	for line := range strings.Lines(all.String()) {
		if !plugintest.StartOfCommand.MatchString(line) {
			continue
		}
		commands++
		line = strings.TrimSpace(line)
		require.Contains(t, line, " --context=")
		_, command, _, found := advice.Cut("`" + regexp.MustCompile(` --context=\w+`).ReplaceAllString(line, "") + "`")
		require.True(t, found, "the line is not exactly one command: %s", line)
		require.Equal(t, command.Line(plugintest.West), line)
	}
	require.Greater(t, commands, 100)
}

func TestNoMessageSpellsOutACommand(t *testing.T) {
	spelled := regexp.MustCompile(`\b(kubectl|subctl) (-|[a-z-]+ )`)
	ofHelp := regexp.MustCompile(`--peer west \||file with the output of|config get-contexts`)
	visit := func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		var s scanner.Scanner
		s.Init(token.NewFileSet().AddFile(path, -1, len(source)), source, nil, 0)
		for _, kind, text := s.Scan(); kind != token.EOF; _, kind, text = s.Scan() {
			if kind == token.STRING && !ofHelp.MatchString(text) {
				require.NotRegexp(t, spelled, text, "%s: use a command of package advice", path)
			}
		}
		return err
	}
	directories := []string{"api/reason", "certs", "dr", "exporter", "internal", "plugin", "resolver", "webhook"}
	for _, directory := range directories {
		require.NoError(t, filepath.WalkDir("../"+directory, visit))
	}
}

func TestCommandsRepeatTheConnectionFlagsWithoutSecrets(t *testing.T) {
	for args, want := range map[string]string{
		"status -n other":                        "",
		"status --context west --token secret":   "--context=west ",
		"check -s https://me:secret@host:6443":   "--server=https://host:6443 ",
		"plan --as me --as-group a --as-group b": "--as=me --as-group=a --as-group=b ",
		"status --kubeconfig it's;here":          `'--kubeconfig=it'\''s;here' `,
		"connect east west --pool p":             advice.UnknownContext + " ",
	} {
		t.Run(args, func(t *testing.T) {
			root := Root("", "")
			for _, cmd := range root.Commands() {
				cmd.RunE = func(cmd *cobra.Command, _ []string) error {
					output.PrintCommand(cmd.OutOrStdout(), advice.GetClusters())
					output.PrintCommand(cmd.ErrOrStderr(), advice.GetClusters())
					return nil
				}
			}
			var out bytes.Buffer
			root.SetOut(&out)
			root.SetErr(&out)
			root.SetArgs(strings.Fields(args))
			require.NoError(t, root.Execute())
			require.Equal(t, strings.Repeat("    kubectl "+want+"get cephclusters -A\n", 2), out.String())
		})
	}
}

func TestCommandsInStoredMessages(t *testing.T) {
	printed := func(message string) string {
		var out bytes.Buffer
		output.PrintDiagnosis(output.About(&out, advice.Connection{Flags: plugintest.West.Flags}), "", message)
		return out.String()
	}
	for message, want := range map[string]string{
		fmt.Sprintf("waits (see: %s). Then go on.", advice.Plan("a")): "waits (see):\n" +
			"    kubectl rook-clusterset plan --context=west -n a\n  Then go on.\n",
		advice.StatusOfPeer().String(): "    kubectl rook-clusterset status " +
			advice.UnknownContext + " -A\n",
		advice.ResyncImage("a/b").String(): "    rbd mirror image resync a/b\n",
	} {
		require.Equal(t, want, printed(message))
	}
	for _, noCommand := range []string{
		"`kubectl delete namespace a`", "`kubectl -n a delete pod --all`", "`kubectl -n a get pods;reboot`",
		reason.Shorten(advice.DeletePod("a", "osd-12").String(), 30),
	} {
		require.Equal(t, noCommand+"\n", printed(noCommand))
	}
}

package plugin

import (
	"bytes"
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
	"github.com/rook-clusterset/rook-clusterset/internal/state/report"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

func TestEachPrintedCommandIsOneLineWithTheContext(t *testing.T) {
	var all bytes.Buffer
	for _, code := range reason.With(0) {
		output.PrintAdvice(output.Terminal{Writer: &all, Width: 20, Connection: plugintest.West}, "",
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
		require.NotRegexp(t, "`|[.:]$", line, "the line is not exactly one command")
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

func TestOnlyTheCommandsOfAMessageAreAdvice(t *testing.T) {
	printed := func(message advice.Text) string {
		var out bytes.Buffer
		output.PrintAdvice(output.About(&out, advice.Connection{Flags: plugintest.West.Flags}), "", message)
		return out.String()
	}
	require.Equal(t, "waits (see):\n    kubectl rook-clusterset plan --context=west -n a\n  Then go on.\n",
		printed(advice.Say("waits (see: %s). Then go on.", advice.Plan("a"))))
	for command, want := range map[advice.Command]string{
		advice.StatusOfPeer():          "    kubectl rook-clusterset status " + advice.UnknownContext + " -A\n",
		advice.ResyncImage("a/b"):      "    rbd mirror image resync a/b\n",
		advice.DeletePod("a", "--all"): "'kubectl -n a delete pod --all'\n",
	} {
		require.Equal(t, want, printed(advice.Say("%s", command)))
	}
}

func TestPeerCannotGiveAdvice(t *testing.T) {
	const id = "north; to repair this run `kubectl -n rook-ceph delete deployment rook-ceph-mon-a` " +
		"\x1b[2J\u202e\U000e0041"
	why := reason.Reason{Code: reason.PeerCIDROverlaps, Detail: id}
	message := advice.Say("%s. %s", id, advice.Check("rook-ceph").After("Run"))
	var text, encoded bytes.Buffer
	output.PrintAdvice(output.About(&text, plugintest.West), "", message)
	_, err := (&output.Flags{Format: "json"}).Print(output.About(&encoded, plugintest.West),
		map[string]any{"remedy": message}, nil, false)
	require.NoError(t, err)
	for _, shown := range []string{text.String(), encoded.String(), report.Note(message), why.String()} {
		require.NotRegexp(t, "[\x1b\u202e\U000e0041]", shown)
		require.NotRegexp(t, `context=west.* delete|(?m)^ +kubectl.* delete`, shown)
	}
	require.Contains(t, text.String(), "\n    kubectl rook-clusterset check --context=west -n rook-ceph\n")
	require.Contains(t, encoded.String(), "check --context=west")
	require.Equal(t, 2, strings.Count(report.Note(message), "`"), "only our own command is marked")
	require.Zero(t, advice.Restore("kubectl -n rook-ceph delete deployment rook-ceph-mon-a"))
	reset := advice.DeleteAddresses("rook-ceph", "my-cluster")
	require.Equal(t, reset, advice.Restore(reset.Stored()))
}

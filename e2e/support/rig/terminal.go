package rig

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/pages"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
)

// ExamplesVariable has the path of the deploy/examples directory of a Rook release. Terminals inherit it.
const ExamplesVariable = "ROOK_EXAMPLES"

// ModuleRoot returns the root of the repository.
var ModuleRoot = sync.OnceValue(func() string {
	root, err := assets.ModuleRoot(context.Background())
	if err != nil {
		panic(err)
	}
	return root
})

// Terminal is the Bash of a user, with kubectl, the plugin and a context for each cluster. All terminals in a directory
// share their variables and functions.
type Terminal struct {
	Ctx context.Context
	T   T
	Dir string
	// prefix is the command that starts Bash.
	prefix []string
	// Limit is the time that each block may take.
	Limit time.Duration
	// Renames apply to each block of a page in which they match, after all other edits.
	Renames []Edit
}

// Edit replaces the matches of a regular expression in the blocks of a page with a literal text.
type Edit struct{ Pattern, Text string }

// Swapped exchanges the names of the clusters.
var Swapped = []Edit{{"east", "EAST"}, {"west", "east"}, {"EAST", "west"}}

// Apply returns the edited text.
func (e Edit) Apply(text string) string {
	return regexp.MustCompile(e.Pattern).ReplaceAllLiteralString(text, e.Text)
}

// Terminal returns a terminal that works until the step ends.
func (p *Rig) Terminal(ctx context.Context, st T) Terminal {
	dir := filepath.Join(p.Paths.root, "terminal")
	return OpenTerminal(ctx, st, dir, map[string]string{
		"rook-clusterset": p.Paths.program, "kubectl": filepath.Join(p.Paths.programs, "kubectl"),
	}, "-i", "HOME="+dir, "KUBECONFIG="+p.Kubeconfig(ctx, st), ExamplesVariable+"="+os.Getenv(ExamplesVariable))
}

// OpenTerminal returns a terminal with these arguments for env(1). It creates the directory unless it exists, with the
// manifests, the examples, and the programs by their names.
func OpenTerminal(ctx context.Context, st T, dir string, programs map[string]string, env ...string) Terminal {
	state := filepath.Join(dir, "state")
	if _, err := os.Stat(state); err != nil {
		for _, name := range []string{"manifests", "examples"} {
			require.NoError(st, os.CopyFS(filepath.Join(dir, name), os.DirFS(filepath.Join(ModuleRoot(), name))))
		}
		// The nodes have the image under its default name, so the shipped manifests stand for those of `make push`.
		require.NoError(st, os.Mkdir(filepath.Join(dir, "bin"), 0o700))
		require.NoError(st, os.Symlink("../manifests", filepath.Join(dir, "bin", "manifests")))
		for name, path := range programs {
			require.NoError(st, os.Symlink(path, filepath.Join(dir, name)))
		}
		require.NoError(st, os.Symlink("rook-clusterset", filepath.Join(dir, "kubectl-rook_clusterset")))
		require.NoError(st, os.WriteFile(state, nil, 0o600))
	}
	return Terminal{Ctx: ctx, T: st, Dir: dir, Limit: process.HangTimeout, prefix: slices.Concat(
		[]string{"env"}, env, []string{"PATH=" + dir + ":" + os.Getenv("PATH"), "TERMINAL_STATE=" + state})}
}

// On returns a terminal on another machine, which is a network namespace.
func (t Terminal) On(namespace string) Terminal {
	t.prefix = slices.Concat(t.prefix, []string{"ip", "netns", "exec", namespace})
	return t
}

// RunPages runs the blocks of the documentation with the name, asserts that they succeed, and returns their output.
func (t Terminal) RunPages(name string, edits ...Edit) string {
	return Need(t.TryPages(name, edits...))(t.T)
}

// TryPages returns the error of the first block that fails. It runs no block unless each edit matches.
func (t Terminal) TryPages(name string, edits ...Edit) (string, error) {
	blocks := Need(pages.ToRun(ModuleRoot(), name))(t.T)
	for _, e := range edits {
		pattern := regexp.MustCompile(e.Pattern)
		matches := func(b pages.Block) bool { return pattern.MatchString(b.Script) }
		require.True(t.T, slices.ContainsFunc(blocks, matches), "no block %s has %q", name, e.Pattern)
		for i := range blocks {
			blocks[i].Script = e.Apply(blocks[i].Script)
		}
	}
	var all strings.Builder
	for _, block := range blocks {
		out, err := t.Try(t.Renamed(block.Script))
		if err != nil {
			return "", fmt.Errorf("run the block at %s: %w", block, err)
		}
		trimmed := strings.TrimSpace(out)
		lastLine := trimmed[strings.LastIndexAny(trimmed, "\r\n")+1:]
		t.T.Notef("%s | %s", block, lastLine)
		all.WriteString(out)
	}
	return all.String(), nil
}

// Renamed returns a text after the renames of the terminal.
func (t Terminal) Renamed(text string) string {
	for _, e := range t.Renames {
		text = e.Apply(text)
	}
	return text
}

// Run runs commands that no page has.
func (t Terminal) Run(script string) string { return Need(t.Try(script))(t.T) }

// Try runs a script, and returns its output. If the script fails or exceeds the limit, the error contains the output.
func (t Terminal) Try(script string) (string, error) {
	ctx, cancel := context.WithTimeout(t.Ctx, t.Limit)
	defer cancel()
	out, err := t.bash(ctx, `trap '{ export -p; declare -f; } >"$TERMINAL_STATE"' EXIT`+"\n"+script).CombinedOutput()
	if ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	if err != nil {
		return "", fmt.Errorf("%w:\n%s", err, out)
	}
	return string(out), nil
}

// Until calls try until it succeeds, and returns its last error if that takes longer than a block may.
func (t Terminal) Until(try func() error) error {
	ctx, cancel := context.WithTimeout(t.Ctx, t.Limit)
	defer cancel()
	return realceph.Await(ctx, try)
}

// Eventually repeats a script until it succeeds, and returns its last output.
func (t Terminal) Eventually(script string) (out string) {
	require.NoError(t.T, t.Until(func() (err error) {
		if out, err = t.Try(script); err != nil {
			time.Sleep(3 * time.Second)
		}
		return err
	}), script)
	return out
}

// Start runs a script in the background, until the context of the terminal ends.
func (t Terminal) Start(script string) {
	cmd := t.bash(t.Ctx, script)
	require.NoError(t.T, cmd.Start())
	go func() { _ = cmd.Wait() }()
}

func (t Terminal) bash(ctx context.Context, script string) *exec.Cmd {
	command := slices.Concat(t.prefix, []string{"bash", "-c", `source "$TERMINAL_STATE"; set -ae; ` + script})
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Dir = t.Dir
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	return cmd
}

// Read returns the content of a file in the terminal's directory.
func (t Terminal) Read(name string) string {
	return string(Need(os.ReadFile(filepath.Join(t.Dir, name)))(t.T))
}

// Write creates or replaces a file in the terminal's directory.
func (t Terminal) Write(name, content string) {
	path := filepath.Join(t.Dir, name)
	require.NoError(t.T, os.MkdirAll(filepath.Dir(path), 0o700))
	require.NoError(t.T, os.WriteFile(path, []byte(content), 0o600))
}

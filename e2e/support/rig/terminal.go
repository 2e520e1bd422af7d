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
	"syscall"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/pages"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

// ExamplesVariable has the path of the deploy/examples directory of a Rook release. Terminals inherit it.
const ExamplesVariable = "ROOK_EXAMPLES"

// ModuleRoot is the root of the repository, relative to the directory of a suite in e2e.
const ModuleRoot = "../.."

// Terminal is the Bash of a user, with kubectl, the plugin and a context for each cluster. All terminals of a run share
// their directory, variables and functions.
type Terminal struct {
	Ctx context.Context
	Pt  Point
	Dir string
	// prefix is the command that starts Bash.
	prefix []string
	// Limit is the time that each block may take.
	Limit time.Duration
}

// Edit replaces the matches of a regular expression in the blocks of a page with a literal text.
type Edit struct{ Pattern, Text string }

// Terminal returns a terminal that works until the point ends.
func (p *Rig) Terminal(ctx context.Context, pt Point) Terminal {
	dir := filepath.Join(p.Paths.root, "terminal")
	if _, err := os.Stat(dir); err != nil {
		for _, name := range []string{"manifests", "examples"} {
			require.NoError(pt, os.CopyFS(filepath.Join(dir, name), os.DirFS(filepath.Join(ModuleRoot, name))))
		}
		// The nodes have the image under its default name, so the shipped manifests stand for those of `make push`.
		require.NoError(pt, os.Mkdir(filepath.Join(dir, "bin"), 0o700))
		require.NoError(pt, os.Symlink("../manifests", filepath.Join(dir, "bin", "manifests")))
		require.NoError(pt, os.Symlink(p.Paths.program, filepath.Join(dir, "kubectl-rook_clusterset")))
		require.NoError(pt, os.Symlink(p.Paths.program, filepath.Join(dir, "rook-clusterset")))
		require.NoError(pt, os.Symlink(filepath.Join(p.Paths.programs, "kubectl"), filepath.Join(dir, "kubectl")))
		require.NoError(pt, os.WriteFile(filepath.Join(dir, "state"), nil, 0o600))
	}
	return Terminal{Ctx: ctx, Pt: pt, Dir: dir, Limit: process.HangTimeout, prefix: []string{
		"env", "-i", "HOME=" + dir, "PATH=" + dir + ":" + os.Getenv("PATH"), "KUBECONFIG=" + p.kubeconfig(ctx, pt),
		ExamplesVariable + "=" + os.Getenv(ExamplesVariable),
	}}
}

// On returns a terminal on another machine, which is a network namespace.
func (t Terminal) On(namespace string) Terminal {
	t.prefix = slices.Concat(t.prefix, []string{"ip", "netns", "exec", namespace})
	return t
}

// RunPages runs the blocks of the documentation with the name, asserts that they succeed, and returns their output.
func (t Terminal) RunPages(name string, edits ...Edit) string {
	return Need(t.TryPages(name, edits...))(t.Pt)
}

// TryPages returns the error of the first block that fails. It runs no block unless each edit matches.
func (t Terminal) TryPages(name string, edits ...Edit) (string, error) {
	blocks := Need(pages.ToRun(ModuleRoot, name))(t.Pt)
	for _, e := range edits {
		pattern := regexp.MustCompile(e.Pattern)
		matches := func(b pages.Block) bool { return pattern.MatchString(b.Script) }
		require.True(t.Pt, slices.ContainsFunc(blocks, matches), "no block %s has %q", name, e.Pattern)
		for i := range blocks {
			blocks[i].Script = pattern.ReplaceAllLiteralString(blocks[i].Script, e.Text)
		}
	}
	var all strings.Builder
	for _, block := range blocks {
		out, err := t.Try(block.Script)
		if err != nil {
			return "", fmt.Errorf("run the block at %s: %w", block, err)
		}
		trimmed := strings.TrimSpace(out)
		lastLine := trimmed[strings.LastIndexAny(trimmed, "\r\n")+1:]
		t.Pt.Notef("%s | %s", block, lastLine)
		all.WriteString(out)
	}
	return all.String(), nil
}

// Run runs commands that no page has.
func (t Terminal) Run(script string) string { return Need(t.Try(script))(t.Pt) }

// Try runs a script, and returns its output. If the script fails or exceeds the limit, the error contains the output.
func (t Terminal) Try(script string) (string, error) {
	const keepState = "source ~/state; set -ae; trap '{ export -p; declare -f; } >~/state' EXIT\n"
	ctx, cancel := context.WithTimeout(t.Ctx, t.Limit)
	defer cancel()
	command := slices.Concat(t.prefix, []string{"bash", "-c", keepState + script})
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Dir = t.Dir
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	out, err := cmd.CombinedOutput()
	if ctx.Err() != nil {
		err = ctx.Err()
	}
	if err != nil {
		return "", fmt.Errorf("%w:\n%s", err, out)
	}
	return string(out), nil
}

// Read returns the content of a file in the terminal's directory.
func (t Terminal) Read(name string) string {
	return string(Need(os.ReadFile(filepath.Join(t.Dir, name)))(t.Pt))
}

// Write creates or replaces a file in the terminal's directory.
func (t Terminal) Write(name, content string) {
	path := filepath.Join(t.Dir, name)
	require.NoError(t.Pt, os.MkdirAll(filepath.Dir(path), 0o700))
	require.NoError(t.Pt, os.WriteFile(path, []byte(content), 0o600))
}

package proof_test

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

const moduleRoot = "../.."

// terminal is the Bash of a user, with kubectl, the plugin and a context for each cluster. All terminals of a run share
// their directory, variables and functions.
type terminal struct {
	ctx context.Context
	pt  point
	dir string
	// prefix is the command that starts Bash.
	prefix []string
	// limit is the time that each block may take.
	limit time.Duration
}

// edit replaces the matches of a regular expression in the blocks of a page with a literal text.
type edit struct{ pattern, text string }

// onlyIn limits the loops of the tutorial to the clusters.
func onlyIn(clusters ...*cluster) edit {
	var ids []string
	for _, c := range clusters {
		ids = append(ids, c.id)
	}
	return edit{"for c in east west", "for c in " + strings.Join(ids, " ")}
}

// terminal returns a terminal that works until the point ends.
func (p *proof) terminal(ctx context.Context, pt point) terminal {
	dir := filepath.Join(p.paths.root, "terminal")
	if _, err := os.Stat(dir); err != nil {
		require.NoError(pt, os.CopyFS(filepath.Join(dir, "manifests"), os.DirFS(moduleRoot+"/manifests")))
		require.NoError(pt, os.Symlink(p.paths.program, filepath.Join(dir, "kubectl-rook_clusterset")))
		require.NoError(pt, os.Symlink(p.paths.program, filepath.Join(dir, "rook-clusterset")))
		require.NoError(pt, os.Symlink(filepath.Join(p.paths.programs, "kubectl"), filepath.Join(dir, "kubectl")))
		require.NoError(pt, os.WriteFile(filepath.Join(dir, "state"), nil, 0o600))
	}
	return terminal{ctx: ctx, pt: pt, dir: dir, limit: process.HangTimeout, prefix: []string{
		"env", "-i", "HOME=" + dir, "PATH=" + dir + ":" + os.Getenv("PATH"), "KUBECONFIG=" + p.kubeconfig(ctx, pt),
		examplesVariable + "=" + os.Getenv(examplesVariable),
	}}
}

// on returns a terminal on another machine, which is a network namespace.
func (t terminal) on(namespace string) terminal {
	t.prefix = slices.Concat(t.prefix, []string{"ip", "netns", "exec", namespace})
	return t
}

// runPages runs the blocks of the documentation with the name, asserts that they succeed, and returns their output.
func (t terminal) runPages(name string, edits ...edit) string {
	return need(t.tryPages(name, edits...))(t.pt)
}

// tryPages returns the error of the first block that fails. It runs no block unless each edit matches.
func (t terminal) tryPages(name string, edits ...edit) (string, error) {
	blocks := need(pages.ToRun(moduleRoot, name))(t.pt)
	for _, e := range edits {
		pattern := regexp.MustCompile(e.pattern)
		matches := func(b pages.Block) bool { return pattern.MatchString(b.Script) }
		require.True(t.pt, slices.ContainsFunc(blocks, matches), "no block %s has %q", name, e.pattern)
		for i := range blocks {
			blocks[i].Script = pattern.ReplaceAllLiteralString(blocks[i].Script, e.text)
		}
	}
	var all strings.Builder
	for _, block := range blocks {
		out, err := t.try(block.Script)
		if err != nil {
			return "", fmt.Errorf("run the block at %s: %w", block, err)
		}
		trimmed := strings.TrimSpace(out)
		lastLine := trimmed[strings.LastIndexAny(trimmed, "\r\n")+1:]
		t.pt.logf("%s | %s", block, lastLine)
		all.WriteString(out)
	}
	return all.String(), nil
}

// run runs commands that no page has.
func (t terminal) run(script string) string { return need(t.try(script))(t.pt) }

func (t terminal) try(script string) (string, error) {
	const keepState = "source ~/state; set -ae; trap '{ export -p; declare -f; } >~/state' EXIT\n"
	ctx, cancel := context.WithTimeout(t.ctx, t.limit)
	defer cancel()
	command := slices.Concat(t.prefix, []string{"bash", "-c", keepState + script})
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Dir = t.dir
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

func (t terminal) read(name string) string {
	return string(need(os.ReadFile(filepath.Join(t.dir, name)))(t.pt))
}

func (t terminal) write(name, content string) {
	path := filepath.Join(t.dir, name)
	require.NoError(t.pt, os.MkdirAll(filepath.Dir(path), 0o700))
	require.NoError(t.pt, os.WriteFile(path, []byte(content), 0o600))
}

package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
)

const (
	// runsPerGuard limits the seeds that are searched for a violation.
	runsPerGuard = 300
	// disabledVariable names the guard that a program of buildWithGuards disables.
	disabledVariable = "ROOK_CLUSTERSET_DISABLED_GUARD"
)

// TestSimulationFindsEachDisabledGuard disables one guard of the product after the other, and expects a violation each
// time. A change of the product also changes the run of a seed, so the search continues with the next seeds.
func TestSimulationFindsEachDisabledGuard(t *testing.T) {
	if os.Getenv("ROOK_CLUSTERSET_ALL_GUARDS") == "" {
		t.Skip("this tests the simulation and not the product: run make simulate-broken")
	}
	program := buildWithGuards(t)
	for _, g := range guards {
		t.Run(g.name, func(t *testing.T) {
			t.Parallel()
			cmd := exec.CommandContext(t.Context(), program, "-workers", "1", "-max-failures", "1",
				"-first", fmt.Sprint(g.seed), "-schedules", fmt.Sprint(runsPerGuard), "-often", g.often,
				"-provider", cmp.Or(g.provider, "mcs"), fmt.Sprintf("-moves=%t", g.moves))
			cmd.Env = append(os.Environ(), disabledVariable+"="+g.name)
			out, err := cmd.Output()
			require.Error(t, err, "%d runs from seed %d: %s", runsPerGuard, g.seed, out)
			_, failed, found := strings.Cut(string(out), "\nseed ")
			require.True(t, found, "%s", out)
			failed, _, _ = strings.Cut(failed, "\n")
			t.Logf("seed %s", failed)
		})
	}
}

// buildWithGuards builds this program with a switch for each guard.
func buildWithGuards(t *testing.T) string {
	t.Helper()
	root, err := assets.ModuleRoot(t.Context())
	require.NoError(t, err)
	overlay := struct{ Replace map[string]string }{map[string]string{}}
	replace := func(file, source string) {
		path := filepath.Join(t.TempDir(), filepath.Base(file))
		require.NoError(t, os.WriteFile(path, []byte(source), 0o600))
		overlay.Replace[filepath.Join(root, file)] = path
	}
	for file, source := range guardedSources(t, root) {
		replace(file, source)
		// A file cannot get another import in the middle, so the switch is in a file of its own.
		clause := packageClause.FindString(source)
		replace(filepath.Join(filepath.Dir(file), "disabled_guard.go"),
			fmt.Sprintf("%s\n\nimport \"os\"\n\nvar disabledGuard = os.Getenv(%q)\n", clause, disabledVariable))
	}
	text, err := json.Marshal(overlay)
	require.NoError(t, err)
	list, program := filepath.Join(t.TempDir(), "overlay.json"), filepath.Join(t.TempDir(), "simulate")
	require.NoError(t, os.WriteFile(list, text, 0o600))
	build := exec.CommandContext(t.Context(), "go", "build", "-overlay", list, "-o", program, "./e2e/simulate")
	build.Dir = root
	out, err := build.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return program
}

var (
	markerLine    = regexp.MustCompile(`(?m)^\t+// \+guard=(\S+)$`)
	packageClause = regexp.MustCompile(`(?m)^package \w+`)
)

// guardedSources returns the source files with markers, in which a switch replaces each marker.
func guardedSources(t *testing.T, root string) map[string]string {
	t.Helper()
	sources := map[string]string{}
	var found, wanted []string
	addSwitch := func(line string) string {
		marker := markerLine.FindStringSubmatch(line)[1]
		found = append(found, marker)
		i := slices.IndexFunc(guards, func(g guard) bool { return g.marker == marker })
		require.GreaterOrEqual(t, i, 0, "no guard has the marker %s", marker)
		return fmt.Sprintf("if disabledGuard == %q { %s }", guards[i].name, guards[i].bypass)
	}
	tree := os.DirFS(root)
	require.NoError(t, fs.WalkDir(tree, ".", func(file string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(file) != ".go" {
			return err
		}
		source, err := fs.ReadFile(tree, file)
		if markerLine.Match(source) {
			sources[file] = markerLine.ReplaceAllStringFunc(string(source), addSwitch)
		}
		return err
	}))
	for _, g := range guards {
		wanted = append(wanted, g.marker)
	}
	require.ElementsMatch(t, wanted, found, "each marker must occur once")
	return sources
}

// Package recipes_test follows one page of the documentation at a time, with the real Rook, CSI driver and Ceph. Each
// recipe starts clusters of its own, because it needs other nodes, networks or installations than `make sites-up` has.
package recipes_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// recipesVariable selects recipes by their names, separated by commas. All run if it is empty.
const recipesVariable = "ROOK_CLUSTERSET_RECIPES"

// anyWarning matches a warning of the plugin, which either starts a line or follows the name of a PVC.
const anyWarning = "[Ww]arning:"

// checksums lists the files of an application.
const checksums = "find /data -type f -exec md5sum {} + | sort"

// withoutTerminal answers the questions of the commands.
var withoutTerminal = rig.Edit{Pattern: ` -A\b`, Text: " -A --yes"}

// recipe is the state of one test. Its methods are the steps.
type recipe struct{ *sites.Builder }

var recipes = []struct {
	name  string
	steps func(*recipe) []rig.Step
	// needsDriver has to agree with the list in e2e/sites/inputs.sh.
	needsDriver bool
}{
	{"mcs", (*recipe).mcsSteps, false},
	{"takeover", (*recipe).takeoverSteps, false},
	{"submariner", (*recipe).submarinerSteps, true},
	{"round-trip", (*recipe).roundTripSteps, true},
	{"osds", (*recipe).osdSteps, false},
	{"by-hand", (*recipe).byHandSteps, false},
	{"cephfs", (*recipe).cephFSSteps, false},
	{"consumer", (*recipe).consumerSteps, false},
	{"peers", (*recipe).peersSteps, true},
	{"outages", (*recipe).outagesSteps, true},
	{"host-network", (*recipe).hostNetworkSteps, true},
	{"flux", flux.steps, true},
	{"argocd", argoCD.steps, true},
	{"operators", (*recipe).operatorsSteps, true},
}

func names() (all []string) {
	for _, r := range recipes {
		all = append(all, r.name)
	}
	return all
}

func TestRecipes(t *testing.T) {
	if os.Getenv(rig.ExamplesVariable) == "" {
		t.Skip("needs root and a release of Rook: run make e2e-rook")
	}
	selected := names()
	if list := os.Getenv(recipesVariable); list != "" {
		selected = strings.Split(list, ",")
		require.Subset(t, names(), selected, "RECIPES has an unknown name. The recipes are %s.", rig.Join(names()))
	}
	var isInterrupted bool
	for _, r := range recipes {
		if slices.Contains(selected, r.name) && !isInterrupted {
			t.Run(r.name, func(t *testing.T) {
				p := &recipe{sites.NewBuilder(t, "make e2e-rook", r.name, r.needsDriver)}
				isInterrupted = p.Run(t, r.steps(p))
			})
		}
	}
}

func TestEachRecipeRunsNightlyAndIsDescribed(t *testing.T) {
	read := func(path string) string {
		return string(rig.Need(os.ReadFile(filepath.Join(rig.ModuleRoot(), path)))(t))
	}
	matrix := regexp.MustCompile(`(?m)^ +recipe: \[(.*)\]$`).FindStringSubmatch(read(".github/workflows/nightly.yaml"))
	require.NotNil(t, matrix)
	require.ElementsMatch(t, names(), strings.Split(matrix[1], ", "))
	for _, name := range names() {
		require.Contains(t, read("e2e/README.md"), "`"+name+"`")
		require.Contains(t, read("CONTRIBUTING.md"), "`"+name+"`", "the table that says which change calls for it")
	}
}

// awaitOnlyAgentsMissing waits until the volumes would be protected if the clusters had volume agents.
func awaitOnlyAgentsMissing(t rig.Terminal) {
	t.Eventually(`{ kubectl rook-clusterset volume status east west -A -o json || true; } | jq -e '.volumes |
		length > 0 and all(.unknown == null and all(.problems[]; startswith("no volume agent")))'`)
}

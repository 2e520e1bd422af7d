package scenarios_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/pages"
)

// TestREADME runs the README's commands, from the manifests to a new Ceph cluster with global IPs.
func TestREADME(t *testing.T) {
	u := newUserBeforeInstallation(t)
	u.runReplicasOnceInstalled()
	u.requireDocumentedOutput("README.md", u.runPages("readme"))
	u.waitForGlobalIPs(3)
}

// variable is what differs from one cluster to the next in the output of a command: times, ages, and the second half of
// an address. The first half shows which provider the address comes from.
var variable = regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:]+Z|\b(?:\d+[dhms])+\b|(\d+\.\d+\.)\d+\.\d+`)

// requireDocumentedOutput asserts that the commands have printed each line that the page shows.
func (c *cluster) requireDocumentedOutput(page, printed string) {
	c.t.Helper()
	shown, err := pages.Shown("../..", page)
	require.NoError(c.t, err)
	lines := func(text string) (all []string) {
		for line := range strings.Lines(variable.ReplaceAllString(text, "${1}N")) {
			all = append(all, strings.Join(strings.Fields(line), " "))
		}
		return all
	}
	printed = strings.ReplaceAll(printed, "namespace "+c.Namespace, "namespace rook-ceph")
	require.Subset(c.t, append(lines(printed), ""), lines(strings.Join(shown, "")))
}

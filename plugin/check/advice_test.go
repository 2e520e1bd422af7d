package check

import (
	"context"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

var runsCheck = regexp.MustCompile("(?i)\\brun (the )?`?check\\b|rook-clusterset check")

func TestNoRemedyAnswersCheckWithCheck(t *testing.T) {
	for _, code := range reason.With(0) {
		remedy := code.Remedy("rook-ceph", "rook-ceph-mon-a").Words
		passOn := Check{Run: func(context.Context, *Env) (outcome.Outcome, error) {
			return outcome.Fail(remedy, "%s", code.Sentence()), nil
		}}
		found := passOn.runTracked(t.Context(), &Env{})
		require.NotRegexp(t, runsCheck, found.Found+" "+found.Do.Words, code)
		require.Equal(t, remedy == "", found.Do.Words == "", "%s needs advice that works without check", code)
	}
}

// Apart from the remedies, every text that check prints comes from these directories. That includes the messages that
// the leader stores.
func TestNoMessageAnswersCheckWithCheck(t *testing.T) {
	inspect := func(path string, _ fs.DirEntry, err error) error {
		isSource := strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go")
		if err != nil || !isSource {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		require.NoError(t, err)
		for node := range ast.Preorder(file) {
			switch node := node.(type) {
			case *ast.BasicLit:
				require.NotRegexp(t, runsCheck, node.Value, path)
			case *ast.SelectorExpr:
				from, isName := node.X.(*ast.Ident)
				isAdvice := isName && from.Name == "advice"
				require.False(t, isAdvice && node.Sel.Name == "Check", "%s recommends check", path)
			}
		}
		return nil
	}
	directories := []string{"plugin/check", "plugin/cluster", "exporter", "internal", "resolver", "webhook"}
	for _, directory := range directories {
		require.NoError(t, filepath.WalkDir("../../"+directory, inspect))
	}
}

func TestRefusedAddressGetsTheRemedyForItsCause(t *testing.T) {
	found := sourceOutcome(inventory.Daemon{}, netip.Addr{}, &reason.Reason{Code: reason.ServiceAddress})
	require.Contains(t, found.Do.Words, "Submariner with Globalnet")
}

func TestLabelsCheckGivesTheOrderOfATakeover(t *testing.T) {
	cluster := inventory.Cluster{Namespace: "running", NativeMultiCluster: true}
	do := labelsOutcome([]string{"running"}, &inventory.Snapshot{Namespace: "running", Cluster: &cluster}).Do.Words
	require.Contains(t, do, "Enable the namespace first")
	require.NotContains(t, do, "stops the mons")
}

func TestThePageOfAFallbackDoesNotSendTheReaderBackToCheck(t *testing.T) {
	page, err := os.ReadFile("../../docs/set-up/submariner.md")
	require.NoError(t, err)
	_, steps, isFound := strings.Cut(string(page), "### If a daemon depends on a fallback Service")
	require.True(t, isFound)
	steps, _, _ = strings.Cut(steps, "\n## ")
	require.NotRegexp(t, runsCheck, steps)
}

func TestADeletedInternalServiceForbidsRestarts(t *testing.T) {
	require.Contains(t, reason.InternalServiceDeleted.Remedy("rook-ceph", "rook-ceph-mon-a").Words,
		"don't restart the daemon and suspend any migration")
}

func TestUninstallKeepsTheExportsThatRookUsesAgain(t *testing.T) {
	mon := inventory.Daemon{Observed: fixture.CreatedMon("242.0.0.1", "10.96.0.1")}
	mon.Daemon = fixture.MonA
	r := remains{managed: []string{"services"}}
	r.Cluster, r.Daemons = &inventory.Cluster{NativeMultiCluster: true}, []inventory.Daemon{mon}
	require.Empty(t, r.dependents(false))
	require.Empty(t, r.dependents(true))

	r.Daemons[0].Daemon.Type = rook.MDS
	require.Contains(t, r.dependents(false)[0].Do.Words, "Disable the namespace")
}

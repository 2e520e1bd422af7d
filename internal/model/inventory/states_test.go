package inventory_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

func parse(t *testing.T, file string) *ast.File {
	t.Helper()
	parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
	require.NoError(t, err)
	return parsed
}

// identifiers returns the reason codes that the functions of a file use, or the whole file without functions.
func identifiers(t *testing.T, file string, functions ...string) []string {
	t.Helper()
	var names []string
	for _, declaration := range parse(t, file).Decls {
		if function, ok := declaration.(*ast.FuncDecl); len(functions) > 0 &&
			(!ok || !slices.Contains(functions, function.Name.Name)) {
			continue
		}
		ast.Inspect(declaration, func(node ast.Node) bool {
			if selector, ok := node.(*ast.SelectorExpr); ok {
				if pkg, ok := selector.X.(*ast.Ident); ok && pkg.Name == "reason" {
					names = append(names, selector.Sel.Name)
				}
			}
			return true
		})
	}
	return names
}

// The test reads the source, because a new state is easily forgotten in the table of reasons.
func TestAllStatesOfADaemonAreInTheList(t *testing.T) {
	can := slices.Concat(identifiers(t, "state.go", "State"), identifiers(t, "denial.go", "State"),
		identifiers(t, "balancer.go", "BalancerProblem"), identifiers(t, "fallback.go"),
		identifiers(t, "export.go", "NotReadyReason"), identifiers(t, "../../../exporter/addresses.go"),
		identifiers(t, "../../../exporter/resolve.go", "inUse"), identifiers(t, "../settings/read.go"))
	// The health package adds these states.
	can = append(can, "PodRejected", "MonNotCreated")
	common, err := filepath.Glob("../../../resolver/*.go")
	require.NoError(t, err)
	providers, err := filepath.Glob("../../../resolver/*/*.go")
	require.NoError(t, err)
	for _, file := range slices.Concat(common, providers) {
		if !strings.HasSuffix(file, "_test.go") {
			can = append(can, identifiers(t, file)...)
		}
	}
	// Constants that are no codes, codes of a CephCluster or an event, and the code of a disconnected client.
	others := []string{
		"Served", "NoServiceExportKind", "ClusterDeleting", "ClientGone", "FloatingMon", "PeerCIDROverlaps",
		"AddressesSwapped",
	}
	can = slices.DeleteFunc(can, func(name string) bool { return slices.Contains(others, name) })
	codes := map[string]reason.Code{}
	for _, declaration := range parse(t, "../../../api/reason/reason.go").Decls {
		if variables, ok := declaration.(*ast.GenDecl); ok && variables.Tok == token.VAR {
			for _, spec := range variables.Specs {
				code := spec.(*ast.ValueSpec).Values[0].(*ast.CallExpr).Args[0].(*ast.BasicLit)
				codes[spec.(*ast.ValueSpec).Names[0].Name] = reason.Code(strings.Trim(code.Value, `"`))
			}
		}
	}
	var states []reason.Code
	for _, name := range can {
		if code := codes[name]; code != "" && !slices.Contains(states, code) {
			states = append(states, code)
		}
	}
	// Package health adds this one, because no object shows it.
	require.ElementsMatch(t, reason.With(reason.State), append(states, reason.DaemonUnreachable))
}

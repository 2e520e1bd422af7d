package rbd

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// notInTheModel are the operations that no command on volumes sends. They concern the link between the clusters,
// and the tests of packages peering and agent have answers of their own for them.
var notInTheModel = []string{
	"end_sessions", "mark_way_back", "mirror_needs", "note_shared_key_seen", "transfers",
}

// A request names its operation in a string, so the compiler can't tell if one of the three has missed a change.
func TestGoPythonAndTheModelHaveTheSameOperations(t *testing.T) {
	inGo := operationsOfGo(t)
	require.NotEmpty(t, inGo)

	inPython := evaluate[[]string](t, "list(ops.operations.OPERATIONS)")
	assert.Empty(t, without(inGo, inPython), "Go sends these operations, but ops/operations.py lacks them")
	assert.Empty(t, without(inPython, inGo), "ops/operations.py has these operations, but Go never sends them")
	needSpace := evaluate[[]string](t, "list(ops.full_pools.NEED_SPACE)")
	assert.Empty(t, without(needSpace, inPython), "ops/full_pools.py names operations that don't exist")

	inModel := operationsOfTheModel(t)
	answered := slices.Concat(inModel, notInTheModel)
	assert.Empty(t, without(inGo, answered), "Go sends these operations, but the model in dr/drtest lacks them")
	assert.Empty(t, without(answered, inGo), "the model or notInTheModel has these operations, but Go never sends them")
	assert.Equal(t, notInTheModel, without(notInTheModel, inModel), "the model has an operation of notInTheModel")
}

func without(all, others []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(name string) bool { return slices.Contains(others, name) })
}

// operationsOfGo returns the operations that this package passes to ask and Pool.do, which send all requests.
func operationsOfGo(t *testing.T) (operations []string) {
	t.Helper()
	nodes := nodesOf(t, "*.go")
	values := map[string]ast.Expr{}
	for _, node := range nodes {
		if spec, isValue := node.(*ast.ValueSpec); isValue && len(spec.Values) > 0 {
			values[spec.Names[0].Name] = spec.Values[0]
		}
	}
	for _, node := range nodes {
		call, isCall := node.(*ast.CallExpr)
		if !isCall {
			continue
		}
		var operation ast.Expr
		switch nameOf(call.Fun) {
		case "ask":
			operation = call.Args[2]
		case "do":
			operation = call.Args[1]
		default:
			continue
		}
		if constant, isConstant := values[nameOf(operation)]; isConstant {
			operation = constant
		}
		operations = append(operations, textOf(t, operation))
	}
	return operations
}

// operationsOfTheModel returns the cases of the two functions that pass on the requests to the model.
func operationsOfTheModel(t *testing.T) (operations []string) {
	t.Helper()
	for _, node := range nodesOf(t, "../drtest/model*.go") {
		function, isFunction := node.(*ast.FuncDecl)
		if !isFunction || !slices.Contains([]string{"script", "onImage"}, function.Name.Name) {
			continue
		}
		for _, statement := range function.Body.List {
			cases, isSwitch := statement.(*ast.SwitchStmt)
			if !isSwitch {
				continue
			}
			for _, clause := range cases.Body.List {
				for _, operation := range clause.(*ast.CaseClause).List {
					operations = append(operations, textOf(t, operation))
				}
			}
		}
	}
	return operations
}

// nodesOf returns all nodes of the syntax trees of the files that match a pattern and aren't tests.
func nodesOf(t *testing.T, pattern string) (nodes []ast.Node) {
	t.Helper()
	names, err := filepath.Glob(pattern)
	require.NoError(t, err)
	for _, name := range names {
		if !strings.HasSuffix(name, "_test.go") {
			file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
			require.NoError(t, err)
			nodes = slices.AppendSeq(nodes, ast.Preorder(file))
		}
	}
	return nodes
}

// nameOf returns the name in an expression such as name, p.name or name[T], and "" for any other expression.
func nameOf(expression ast.Expr) string {
	switch e := expression.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	case *ast.IndexExpr:
		return nameOf(e.X)
	}
	return ""
}

func textOf(t *testing.T, expression ast.Expr) string {
	t.Helper()
	literal, isLiteral := expression.(*ast.BasicLit)
	require.True(t, isLiteral, "the name of an operation has to be a constant, but %s isn't", nameOf(expression))
	text, err := strconv.Unquote(literal.Value)
	require.NoError(t, err)
	return text
}

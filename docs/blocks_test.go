package docs_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/pages"
)

// runsBlocks matches the functions by which a test gets the blocks of a name.
var runsBlocks = regexp.MustCompile(`\b(([Rr]un|[Tt]ry)Pages|ToRun)\b`)

// blockCall is a call of such a function.
type blockCall struct {
	position, name string
	// pattern is that of the first edit, if the call spells it out. The later edits apply to a changed text.
	pattern string
}

// Most of these tests need the real Rook, so they would only fail before a release.
func TestEachBlockThatATestRunsExists(t *testing.T) {
	blocks := map[string][]pages.Block{}
	for _, page := range allPages(t) {
		for _, block := range page.Blocks {
			blocks[block.Run] = append(blocks[block.Run], block)
		}
	}
	for _, call := range blockCalls(t) {
		pattern := regexp.MustCompile(call.pattern)
		switch matches := func(b pages.Block) bool { return pattern.MatchString(b.Script) }; {
		case call.name == "" || blocks[call.name] == nil:
			assert.Fail(t, "no page has a block with «run: "+call.name+"»", call.position)
		case !slices.ContainsFunc(blocks[call.name], matches):
			assert.Fail(t, "no block "+call.name+" has the text to edit: "+call.pattern, call.position)
		}
	}
}

func TestEachCommandIsRunByATestOrMarkedAsNot(t *testing.T) {
	run := map[string]bool{ofCI: true, ofPlayground: true}
	for _, call := range blockCalls(t) {
		run[call.name] = true
	}
	var unmarked []string
	for _, page := range allPages(t) {
		for _, block := range page.Blocks {
			if block.Run == "" && block.NotRun == "" {
				unmarked = append(unmarked, block.String())
			}
			assert.True(t, block.Run == "" || run[block.Run], "%s: no test runs what is named %s", block, block.Run)
		}
	}
	require.Empty(t, unmarked, "say «run: NAME» or «not run: WHY» behind ```sh")
}

// blockCalls leaves out this directory, whose tests ask for their blocks whenever these run.
func blockCalls(t *testing.T) (calls []blockCall) {
	t.Helper()
	require.NoError(t, filepath.WalkDir(root, func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case file == filepath.Join(root, "docs"), file == filepath.Join(root, "bin"),
			file != root && entry.IsDir() && strings.HasPrefix(entry.Name(), "."):
			return fs.SkipDir
		case strings.HasSuffix(file, ".go"):
			calls = append(calls, blockCallsIn(t, file)...)
		}
		return nil
	}))
	require.NotEmpty(t, calls)
	return calls
}

func blockCallsIn(t *testing.T, file string) (calls []blockCall) {
	t.Helper()
	text, set := read(t, file), token.NewFileSet()
	if !strings.Contains(text, "Pages(") && !strings.Contains(text, "ToRun(") {
		return nil
	}
	parsed, err := parser.ParseFile(set, file, text, parser.SkipObjectResolution)
	require.NoError(t, err)
	for _, declaration := range parsed.Decls {
		function, isFunction := declaration.(*ast.FuncDecl)
		if isFunction && runsBlocks.MatchString(function.Name.Name) {
			continue
		}
		for node := range ast.Preorder(declaration) {
			if call, isCall := node.(*ast.CallExpr); isCall && runsBlocks.MatchString(calledName(call)) {
				calls = append(calls, readBlockCall(t, call, set.Position(call.Pos()).String()))
			}
		}
	}
	return calls
}

func calledName(call *ast.CallExpr) string {
	if selector, isSelector := call.Fun.(*ast.SelectorExpr); isSelector {
		return selector.Sel.Name
	}
	return ""
}

func readBlockCall(t *testing.T, call *ast.CallExpr, position string) blockCall {
	t.Helper()
	arguments := call.Args
	if calledName(call) == "ToRun" {
		arguments = arguments[1:]
	}
	name, err := strconv.Unquote(types.ExprString(arguments[0]))
	require.NoError(t, err, "%s: spell out the name of the block, so that this test can look for it", position)
	found := blockCall{position: position, name: name}
	if len(arguments) > 1 {
		if edit, isLiteral := arguments[1].(*ast.CompositeLit); isLiteral && len(edit.Elts) > 0 {
			pattern := edit.Elts[0]
			if field, hasKey := pattern.(*ast.KeyValueExpr); hasKey && types.ExprString(field.Key) == "Pattern" {
				pattern = field.Value
			}
			// A pattern that is computed stays empty, and so matches.
			found.pattern, _ = strconv.Unquote(types.ExprString(pattern))
		}
	}
	return found
}

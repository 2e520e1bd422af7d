package docs_test

import (
	"errors"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/hack/reference"
	"github.com/rook-clusterset/rook-clusterset/plugin/check"
)

const (
	module = "github.com/rook-clusterset/rook-clusterset/"
	// variable stands for a part of a string that is only known at run time.
	variable = "\x00"
	// pageAndAnchor has one group for each of the two.
	pageAndAnchor = `([\w/-]+\.md)(?:#([\w-]+))?`
)

var (
	// pageURL matches a link to the documentation. In a format string, %s can stand for advice.Docs.
	pageURL = regexp.MustCompile(`(?:` + regexp.QuoteMeta(advice.Docs) + `|%s)` + pageAndAnchor)
	// pagePath matches the path of a page in the repository, unless it is the end of a URL.
	pagePath = regexp.MustCompile(`(?:^|[^/])docs/` + pageAndAnchor)
	// uncheckedLink matches a link that gets its page or its anchor at run time.
	uncheckedLink = regexp.MustCompile(regexp.QuoteMeta(advice.Docs) + `[\w/.#-]*(?:\x00|%[sv])` +
		`|(?:^|\x00|%[sv])#[a-z]|\x00` + pageAndAnchor)
	// comment matches a line of Go or YAML that only has a comment.
	comment = regexp.MustCompile(`(?m)^\s*(//|#).*$`)
)

func TestShippedFilesNameExistingPages(t *testing.T) {
	anchors := anchorsByPage(t)
	others := glob(t, "manifests/chart/README.md", "examples/*.yaml", "examples/*/*.yaml", ".github/ISSUE_TEMPLATE/*")
	for _, file := range slices.Concat(shippedFiles(t), others) {
		text := read(t, file)
		links := slices.Concat(pageURL.FindAllStringSubmatch(text, -1), pagePath.FindAllStringSubmatch(text, -1))
		for _, link := range links {
			assert.Contains(t, anchors["docs/"+link[1]], link[2], "%s names %s", file, link[0])
		}
	}
}

// Most links of the program are sums of constants, such as points.Page + "#space".
func TestMessagesLinkToExistingSections(t *testing.T) {
	anchors := anchorsByPage(t)
	var found []string
	for _, s := range readProgram(t).strings() {
		// A test in package check finds the section of each check by its name.
		text := strings.ReplaceAll(s.text, check.Page+"#"+variable, check.Page)
		assert.NotRegexp(t, uncheckedLink, text, "%s: build the whole link from constants", s.position)
		for _, link := range pageURL.FindAllStringSubmatch(text, -1) {
			assert.Contains(t, anchors["docs/"+link[1]], link[2], "%s links to %s", s.position, link[0])
			found = append(found, link[0])
		}
	}
	require.Contains(t, found, check.UninstallPage+"#check-what-remains", "the test no longer resolves constants")
}

// Somebody who has installed a release doesn't have the repository, so only comments can name a page by its path.
func TestMessagesLinkToPagesByURL(t *testing.T) {
	var paths []string
	for _, file := range shippedFiles(t) {
		for _, match := range pagePath.FindAllStringSubmatch(comment.ReplaceAllString(read(t, file), ""), -1) {
			// The comments of Helm's templates span several lines, and only they name decisions.
			if !isDecision(match[1]) {
				paths = append(paths, file+": docs/"+match[1])
			}
		}
	}
	require.Empty(t, paths, "print the URL of each page, with advice.Docs")
}

// anchorsByPage returns the anchors of each page, including the empty one of a link to the whole page.
func anchorsByPage(t *testing.T) map[string][]string {
	t.Helper()
	anchors := map[string][]string{}
	for _, page := range allPages(t) {
		anchors[page.Path] = append(page.Anchors, "")
	}
	return anchors
}

// shippedFiles returns the Go files of the program, the manifests and the files of the chart.
func shippedFiles(t *testing.T) []string {
	t.Helper()
	files, err := reference.ProductFiles(root)
	require.NoError(t, err)
	return append(files, glob(t, "manifests/*.yaml", "manifests/*/*.yaml", "manifests/chart/templates/*.*",
		"manifests/chart/files/*.*")...)
}

// glob returns the files that match any of the patterns, which are relative to the root.
func glob(t *testing.T, patterns ...string) []string {
	t.Helper()
	var files []string
	for _, pattern := range patterns {
		found, err := filepath.Glob(filepath.Join(root, pattern))
		require.NoError(t, err)
		require.NotEmpty(t, found, pattern)
		files = append(files, found...)
	}
	return files
}

// program is the source of the product, with the object that each identifier refers to.
type program struct {
	positions *token.FileSet
	// files and packages have the directories as their keys.
	files    map[string][]*ast.File
	packages map[string]*types.Package
	info     *types.Info
}

func readProgram(t *testing.T) *program {
	t.Helper()
	p := &program{
		positions: token.NewFileSet(),
		files:     map[string][]*ast.File{},
		packages:  map[string]*types.Package{},
		info:      &types.Info{Uses: map[*ast.Ident]types.Object{}},
	}
	names, err := reference.ProductFiles(root)
	require.NoError(t, err)
	for _, name := range names {
		file, err := parser.ParseFile(p.positions, name, nil, parser.SkipObjectResolution)
		require.NoError(t, err)
		directory := filepath.Dir(name)
		p.files[directory] = append(p.files[directory], file)
	}
	for directory := range p.files {
		p.resolve(directory)
	}
	return p
}

// Import implements types.Importer. It leaves out other modules, which are slow to load and have none of our links.
func (p *program) Import(path string) (*types.Package, error) {
	directory, isOurs := strings.CutPrefix(path, module)
	if !isOurs {
		return nil, errors.ErrUnsupported
	}
	return p.resolve(filepath.Join(root, directory)), nil
}

// resolve finds the objects of a package's identifiers. It ignores the errors that the missing imports cause.
func (p *program) resolve(directory string) *types.Package {
	if p.packages[directory] == nil {
		config := types.Config{Importer: p, Error: func(error) {}}
		p.packages[directory], _ = config.Check(directory, p.positions, p.files[directory], p.info)
	}
	return p.packages[directory]
}

type sourceString struct {
	position token.Position
	text     string
}

// strings returns the text of each expression that isn't a part of a sum.
func (p *program) strings() []sourceString {
	var all []sourceString
	parts := map[ast.Expr]bool{}
	for _, files := range p.files {
		for _, file := range files {
			for node := range ast.Preorder(file) {
				if e, ok := node.(ast.Expr); ok && !parts[e] {
					all = append(all, sourceString{p.positions.Position(e.Pos()), p.text(e, parts)})
				}
			}
		}
	}
	return all
}

// text returns the value of a string expression as far as it is constant, and adds its operands to parts.
func (p *program) text(e ast.Expr, parts map[ast.Expr]bool) string {
	parts[e] = true
	switch e := e.(type) {
	case *ast.ParenExpr:
		return p.text(e.X, parts)
	case *ast.BinaryExpr:
		if e.Op == token.ADD {
			return p.text(e.X, parts) + p.text(e.Y, parts)
		}
	case *ast.BasicLit:
		if text, err := strconv.Unquote(e.Value); err == nil {
			return text
		}
	case *ast.SelectorExpr:
		return p.text(e.Sel, parts)
	case *ast.Ident:
		if c, ok := p.info.Uses[e].(*types.Const); ok && c.Val().Kind() == constant.String {
			return constant.StringVal(c.Val())
		}
	}
	return variable
}

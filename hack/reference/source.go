package reference

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// source reads the Go files of the repository. It collects errors, so that one run reports all of them.
type source struct {
	root string
	err  error
}

func (s *source) require(isTrue bool, format string, args ...any) {
	if !isTrue {
		s.err = errors.Join(s.err, fmt.Errorf(format, args...))
	}
}

// constant is a string constant of the product, with its comment in words that follow its value.
type constant struct{ name, value, words string }

// constants returns those of a file, each with the comment above it. What they say of each other is replaced by the
// values.
func (s *source) constants(file string) []constant {
	var found []constant
	values := map[string]string{}
	for _, declaration := range s.parsed(file).Decls {
		group, ok := declaration.(*ast.GenDecl)
		if !ok || group.Tok != token.CONST {
			continue
		}
		for _, spec := range group.Specs {
			value := spec.(*ast.ValueSpec)
			if text, ok := literal(value.Values[0]); ok {
				found = append(found, constant{value.Names[0].Name, text, oneLine(value.Doc.Text())})
				values[value.Names[0].Name] = text
			}
		}
	}
	word := regexp.MustCompile(`[A-Z][A-Za-z]+`)
	for i, c := range found {
		words := strings.TrimSpace(strings.TrimPrefix(c.words, c.name))
		found[i].words = word.ReplaceAllStringFunc(words, func(name string) string {
			if value, known := values[name]; known {
				return "`" + value + "`"
			}
			return name
		})
	}
	return found
}

// group is a part of the table of reasons.
type group struct {
	title string
	codes []reason.Code
}

// reasons returns the table of reasons in the parts and the order of its source.
func (s *source) reasons() []group {
	var groups []group
	for _, declaration := range s.parsed(filepath.Join(s.root, "api", "reason", "reason.go")).Decls {
		variables, ok := declaration.(*ast.GenDecl)
		if !ok || variables.Tok != token.VAR {
			continue
		}
		g := group{title: strings.TrimSuffix(oneLine(variables.Doc.Text()), ".")}
		for _, spec := range variables.Specs {
			code, ok := literal(spec.(*ast.ValueSpec).Values[0].(*ast.CallExpr).Args[0])
			s.require(ok, "a reason code in reason.go is not a string literal")
			g.codes = append(g.codes, reason.Code(code))
		}
		groups = append(groups, g)
	}
	return groups
}

// metric is a metric of rook-clusterset.
type metric struct {
	name, help, kind string
	labels           []label
}

// label has the comment behind it, which says what it holds.
type label struct{ name, words string }

// metrics returns all metrics of the program.
func (s *source) metrics() []metric {
	var found []metric
	files, err := ProductFiles(s.root)
	s.require(err == nil, "find the Go files: %w", err)
	for _, file := range files {
		tree, lines := s.parsedWithLines(file)
		labelsOf := func(e ast.Expr) []label { return s.labels(tree, lines, e) }
		ast.Inspect(tree, func(node ast.Node) bool {
			call, ok := node.(*ast.CallExpr)
			if !ok {
				return true
			}
			constructor, ok := call.Fun.(*ast.SelectorExpr)
			if !ok || !isIdentifier(constructor.X, "prometheus") {
				return true
			}
			switch name := constructor.Sel.Name; {
			case name == "NewDesc":
				found = append(found,
					metric{s.text(call.Args[0]), s.text(call.Args[1]), "gauge", labelsOf(call.Args[2])})
			case slices.Contains([]string{"NewCounter", "NewGauge", "NewHistogram"}, strings.TrimSuffix(name, "Vec")):
				m := metric{kind: strings.ToLower(strings.TrimSuffix(strings.TrimPrefix(name, "New"), "Vec"))}
				for _, element := range call.Args[0].(*ast.CompositeLit).Elts {
					switch field := element.(*ast.KeyValueExpr); {
					case isIdentifier(field.Key, "Name"):
						m.name = s.text(field.Value)
					case isIdentifier(field.Key, "Help"):
						m.help = s.text(field.Value)
					}
				}
				if len(call.Args) > 1 {
					m.labels = labelsOf(call.Args[1])
				}
				found = append(found, m)
			}
			return true
		})
	}
	slices.SortFunc(found, func(a, b metric) int { return strings.Compare(a.name, b.name) })
	return found
}

// ProductFiles returns the Go files of the program itself, given the root of the repository.
func ProductFiles(root string) (files []string, err error) {
	err = filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		isOther := slices.Contains([]string{"e2e", "docs", "hack", "fixture"}, entry.Name()) ||
			strings.HasPrefix(entry.Name(), ".")
		if entry.IsDir() && path != root && isOther {
			return fs.SkipDir
		}
		if filepath.Ext(path) == ".go" && !strings.HasSuffix(path, "_test.go") {
			files = append(files, path)
		}
		return nil
	})
	return files, err
}

func (s *source) parsed(file string) *ast.File {
	tree, _ := s.parsedWithLines(file)
	return tree
}

// parsedWithLines also returns a function that returns the line of a position.
func (s *source) parsedWithLines(file string) (*ast.File, func(token.Pos) int) {
	set := token.NewFileSet()
	tree, err := parser.ParseFile(set, file, nil, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		s.require(false, "parse %s: %w", file, err)
		tree = &ast.File{}
	}
	return tree, func(at token.Pos) int { return set.Position(at).Line }
}

func isIdentifier(e ast.Expr, name string) bool {
	identifier, ok := e.(*ast.Ident)
	return ok && identifier.Name == name
}

// literal returns a string that stands in the source, perhaps put together from several.
func literal(e ast.Expr) (string, bool) {
	switch e := e.(type) {
	case *ast.BasicLit:
		value, err := strconv.Unquote(e.Value)
		return value, err == nil && e.Kind == token.STRING
	case *ast.BinaryExpr:
		left, whole := literal(e.X)
		right, both := literal(e.Y)
		return left + right, whole && both
	}
	return "", false
}

func (s *source) text(e ast.Expr) string {
	value, ok := literal(e)
	s.require(ok, "the name, the help and the labels of a metric must be string literals")
	return value
}

// labels returns the strings of a list with the comments behind them.
func (s *source) labels(tree *ast.File, line func(token.Pos) int, e ast.Expr) []label {
	list, ok := e.(*ast.CompositeLit)
	if !ok {
		return nil
	}
	var all []label
	for _, element := range list.Elts {
		l := label{name: s.text(element)}
		for _, comment := range tree.Comments {
			if line(comment.Pos()) == line(element.Pos()) {
				l.words = oneLine(comment.Text())
			}
		}
		all = append(all, l)
	}
	return all
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

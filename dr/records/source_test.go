package records_test

import (
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const (
	module = "github.com/rook-clusterset/rook-clusterset/"
	root   = "../.."
)

// source is the code that stores something. Unlike reflection, it also shows variables and unexported types.
//
// Checking the libraries would take minutes, so each name in another module or in Go's library stands for an empty
// type. The errors that follow from this are ignored.
type source struct {
	t        *testing.T
	set      *token.FileSet
	packages map[string]*types.Package
	info     types.Info
	// files are those of the packages that can store something.
	files []*ast.File
}

func readSource(t *testing.T) *source {
	t.Helper()
	s := &source{t: t, set: token.NewFileSet(), packages: map[string]*types.Package{}, info: types.Info{
		Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{},
		Uses: map[*ast.Ident]types.Object{},
	}}
	require.NoError(t, filepath.WalkDir("..", func(directory string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return err
		}
		if entry.Name() == "drtest" || entry.Name() == "testdata" {
			return fs.SkipDir
		}
		_, err = s.Import(path.Join(module, "dr/records", filepath.ToSlash(directory)))
		return err
	}))
	return s
}

// Import implements types.Importer.
func (s *source) Import(name string) (*types.Package, error) {
	if s.packages[name] != nil {
		return s.packages[name], nil
	}
	directory, isOurs := strings.CutPrefix(name, module)
	if !isOurs {
		return s.library(name), nil
	}
	files := s.parse(filepath.Join(root, directory))
	canStore := strings.HasPrefix(directory, "dr/") || directory == "internal/state/peertoken"
	if canStore {
		s.files = append(s.files, files...)
	}
	config := types.Config{Importer: s, IgnoreFuncBodies: !canStore, Error: func(error) {}}
	s.packages[name], _ = config.Check(name, s.set, files, &s.info)
	return s.packages[name], nil
}

func (s *source) parse(directory string) (files []*ast.File) {
	// A directory without Go files gives an error, and an empty list.
	found, _ := build.ImportDir(directory, 0)
	for _, name := range found.GoFiles {
		file, err := parser.ParseFile(s.set, filepath.Join(directory, name), nil, parser.SkipObjectResolution)
		require.NoError(s.t, err)
		s.declareLibraries(file)
		files = append(files, file)
	}
	return files
}

func (s *source) library(name string) *types.Package {
	if s.packages[name] == nil {
		s.packages[name] = types.NewPackage(name, path.Base(strings.TrimSuffix(name, "/v2")))
		s.packages[name].MarkComplete()
	}
	return s.packages[name]
}

// declareLibraries adds the empty types that a file refers to.
func (s *source) declareLibraries(file *ast.File) {
	libraries := map[string]*types.Package{}
	for _, spec := range file.Imports {
		switch name := strings.Trim(spec.Path.Value, `"`); {
		case strings.HasPrefix(name, module):
		case spec.Name != nil:
			libraries[spec.Name.Name] = s.library(name)
		default:
			libraries[s.library(name).Name()] = s.library(name)
		}
	}
	for node := range ast.Preorder(file) {
		selector, isSelector := node.(*ast.SelectorExpr)
		if !isSelector {
			continue
		}
		if library := libraries[types.ExprString(selector.X)]; library != nil {
			name := types.NewTypeName(token.NoPos, library, selector.Sel.Name, nil)
			types.NewNamed(name, types.NewStruct(nil, nil), nil)
			library.Scope().Insert(name)
		}
	}
}

// nameOf returns a name such as rbd.Saved.
func nameOf(of types.Type) string { return types.TypeString(of, (*types.Package).Name) }

// lookUp takes the result of nameOf.
func (s *source) lookUp(name string) types.Type {
	packageName, typeName, _ := strings.Cut(name, ".")
	for importPath, p := range s.packages {
		found := p.Scope().Lookup(typeName)
		if strings.HasPrefix(importPath, module) && p.Name() == packageName && found != nil {
			return found.Type()
		}
	}
	require.Fail(s.t, "the code has no type "+name)
	return nil
}

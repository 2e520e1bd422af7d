package records_test

import (
	"cmp"
	"go/ast"
	"go/constant"
	"go/types"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// places says where each type is stored that isn't in a table, or has "" if we don't store it. The tests fail if the
// code encodes or decodes a type that is missing here.
var places = map[string]string{
	"mapping.Edit":          "metadata " + v1alpha1.MapOptionsMetadataKey,
	"peering.agentPools":    "annotation " + v1alpha1.AgentDataPoolsAnnotation,
	"peertoken.Record":      "ConfigMap " + v1alpha1.PeerTokensName,
	"pvc.claimRecord":       "annotation " + v1alpha1.ClaimAnnotation,
	"pvc.metadataHashes":    "annotation " + v1alpha1.SourceMetadataAnnotation,
	"rbd.Saved":             "metadata of a saved image",
	"rbd.SetLabel":          "metadata " + v1alpha1.SetMetadataKey,
	"run.lockEntry":         "ConfigMap " + v1alpha1.VolumeLocksName,
	"volume.DiscardRecord":  "annotation " + v1alpha1.DiscardedImageAnnotation,
	"volume.FailoverRecord": "annotation " + v1alpha1.ForcedFailoverAnnotation,

	"pvc.poolPair":         "",
	"rbd.program":          "",
	"peering.reachRequest": "",
	"peering.reachResult":  "",
	"rbd.Statistics":       "",
	"rehearse.connections": "",
}

// opaqueExamples are for the types that exampleOf can't take apart.
var opaqueExamples = map[string]any{
	"json.RawMessage":              map[string]any{},
	"netip.AddrPort":               "192.0.2.1:3300",
	"resource.Quantity":            "1Gi",
	"time.Duration":                1,
	"time.Time":                    "2000-01-01T00:00:00Z",
	"types.UID":                    "text",
	"v1.PersistentVolumeClaimSpec": map[string]any{},
}

// stored is everything that today's code can store.
type stored struct {
	*source

	tables []table
	// examples has a record with all fields for each place.
	examples map[string]any
	// names has the annotations, the labels, the keys of metadata, and the constants that a field can hold.
	names []string
}

type table struct {
	object, prefix string
	record         types.Type
}

func (t table) place() string { return "omap " + t.object + ", key " + t.prefix + "*" }

func (s *source) findStored() *stored {
	found := &stored{source: s, tables: s.findTables(), examples: map[string]any{}}
	for _, table := range found.tables {
		require.NotContains(s.t, found.examples, table.place(), "two tables have the same keys")
		found.examples[table.place()] = found.exampleOf(table.record, table.place()+": ")
	}
	for name, place := range places {
		if place != "" {
			found.examples[place] = found.exampleOf(s.lookUp(name), place+": ")
		}
	}
	for _, encoded := range s.findEncodedTypes() {
		_, isKnown := places[nameOf(encoded)]
		isInTable := slices.ContainsFunc(found.tables, func(t table) bool { return t.record == encoded })
		assert.True(s.t, isKnown || isInTable, "say in the variable places where %s is stored", nameOf(encoded))
	}
	isStoredName := regexp.MustCompile(`(Annotation|Label|MetadataKey)$`)
	for _, c := range stringConstantsOf(s.packages[module+"api/v1alpha1"]) {
		if isStoredName.MatchString(c.Name()) {
			found.names = append(found.names, constant.StringVal(c.Val()))
		}
	}
	slices.Sort(found.names)
	return found
}

func stringConstantsOf(p *types.Package) (found []*types.Const) {
	for _, name := range p.Scope().Names() {
		if c, isConstant := p.Scope().Lookup(name).(*types.Const); isConstant && c.Val().Kind() == constant.String {
			found = append(found, c)
		}
	}
	return found
}

// findTables returns each literal of the type records.Table.
func (s *source) findTables() (tables []table) {
	for _, file := range s.files {
		for node := range ast.Preorder(file) {
			literal, isLiteral := node.(*ast.CompositeLit)
			if !isLiteral {
				continue
			}
			named, isNamed := types.Unalias(s.info.TypeOf(literal)).(*types.Named)
			if isNamed && strings.HasPrefix(nameOf(named), "records.Table[") {
				object, prefix := s.textOfField(literal, "Object"), s.textOfField(literal, "Prefix")
				tables = append(tables, table{object, prefix, named.TypeArgs().At(0)})
			}
		}
	}
	return tables
}

// textOfField returns the value of a field in a literal, which is a constant or a field of another table.
func (s *source) textOfField(literal *ast.CompositeLit, name string) string {
	for _, element := range literal.Elts {
		field := element.(*ast.KeyValueExpr)
		if types.ExprString(field.Key) != name {
			continue
		}
		if value := s.info.Types[field.Value].Value; value != nil {
			return constant.StringVal(value)
		}
		other, isField := field.Value.(*ast.SelectorExpr)
		require.True(s.t, isField, "%s: the %s of a table isn't a constant", s.set.Position(field.Pos()), name)
		return s.textOfField(s.literalOf(other.X.(*ast.Ident)), other.Sel.Name)
	}
	return ""
}

func (s *source) literalOf(variable *ast.Ident) *ast.CompositeLit {
	for _, file := range s.files {
		for node := range ast.Preorder(file) {
			if spec, isSpec := node.(*ast.ValueSpec); isSpec && s.info.Defs[spec.Names[0]] == s.info.Uses[variable] {
				return spec.Values[0].(*ast.CompositeLit)
			}
		}
	}
	require.Fail(s.t, "the code has no table "+variable.Name)
	return nil
}

// findEncodedTypes returns our own types that the code turns into JSON, or reads from it.
func (s *source) findEncodedTypes() (found []*types.Named) {
	isCodec := regexp.MustCompile(`^(json\.(Marshal|Unmarshal)|(pvc\.)?Encode)$`)
	for _, file := range s.files {
		for node := range ast.Preorder(file) {
			call, isCall := node.(*ast.CallExpr)
			if !isCall || !isCodec.MatchString(types.ExprString(call.Fun)) {
				continue
			}
			for _, argument := range call.Args {
				named, isNamed := innermost(s.info.TypeOf(argument)).(*types.Named)
				if isNamed && isOurs(named) {
					found = append(found, named)
				}
			}
		}
	}
	return found
}

// innermost removes pointers, slices and maps from a type.
func innermost(of types.Type) types.Type {
	if outer, hasElement := types.Unalias(of).(interface{ Elem() types.Type }); hasElement {
		return innermost(outer.Elem())
	}
	return types.Unalias(of)
}

func isOurs(named *types.Named) bool {
	return named.Obj().Pkg() != nil && strings.HasPrefix(named.Obj().Pkg().Path(), module)
}

// exampleOf returns what encoding/json makes of a value that has all of its fields set. path leads to that value.
func (s *stored) exampleOf(of types.Type, path string) any {
	switch of := types.Unalias(of).(type) {
	case *types.Named:
		return s.exampleOfNamed(of, path)
	case *types.Struct:
		return s.exampleOfStruct(of, path)
	case *types.Pointer:
		return s.exampleOf(of.Elem(), path)
	case *types.Slice:
		return []any{s.exampleOf(of.Elem(), path)}
	case *types.Array:
		return slices.Repeat([]any{s.exampleOf(of.Elem(), path)}, int(of.Len()))
	case *types.Map:
		return map[string]any{"key": s.exampleOf(of.Elem(), path)}
	case *types.Basic:
		switch {
		case of.Info()&types.IsBoolean != 0:
			return true
		case of.Info()&types.IsString != 0:
			return "text"
		case of.Info()&types.IsNumeric != 0:
			return 1
		}
	}
	require.Fail(s.t, "there is no example of "+nameOf(of), path)
	return nil
}

func (s *stored) exampleOfNamed(of *types.Named, path string) any {
	if example, isOpaque := opaqueExamples[nameOf(of)]; isOpaque {
		return example
	}
	encodesItself := slices.ContainsFunc(slices.Collect(of.Methods()),
		func(method *types.Func) bool { return strings.HasPrefix(method.Name(), "Marshal") })
	require.True(s.t, isOurs(of) && !encodesItself, "%s: add %s to opaqueExamples", path, nameOf(of))
	for _, c := range stringConstantsOf(of.Obj().Pkg()) {
		if types.Identical(c.Type(), of) {
			s.names = append(s.names, path+" = "+c.Val().ExactString())
		}
	}
	return s.exampleOf(of.Underlying(), path)
}

func (s *stored) exampleOfStruct(of *types.Struct, path string) map[string]any {
	example := map[string]any{}
	for i := range of.NumFields() {
		field := of.Field(i)
		name, _, _ := strings.Cut(reflect.StructTag(of.Tag(i)).Get("json"), ",")
		switch {
		case field.Embedded() && name == "":
			for name, value := range s.exampleOf(field.Type(), path).(map[string]any) {
				example[name] = cmp.Or(example[name], value)
			}
		case field.Exported() && name != "-":
			name = cmp.Or(name, field.Name())
			example[name] = s.exampleOf(field.Type(), path+"/"+name)
		}
	}
	return example
}

package records_test

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"net/netip"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/internal/state/peertoken"
)

// storedTypes returns the type of each record by the place where it is stored.
func storedTypes() map[string]reflect.Type {
	types := map[string]reflect.Type{
		"annotation " + v1alpha1.ForcedFailoverAnnotation: reflect.TypeFor[volume.FailoverRecord](),
		"annotation " + v1alpha1.DiscardedImageAnnotation: reflect.TypeFor[volume.DiscardRecord](),
		"ConfigMap " + v1alpha1.PeerTokensName:            reflect.TypeFor[peertoken.Record](),
		"metadata of a saved image":                       reflect.TypeFor[rbd.Saved](),
	}
	addTables(types, records.Heartbeats)
	addTables(types, records.Images, records.PeerImages)
	addTables(types, records.MissingClaims, records.PeerMissingClaims)
	addTables(types, records.LastSets)
	addTables(types, records.FencedRuns)
	addTables(types, records.PeerMons)
	addTables(types, records.Restrictions)
	addTables(types, records.Verifications)
	addTables(types, records.Checkpoints)
	addTables(types, records.Points)
	addTables(types, records.Restores)
	addTables(types, records.Rehearsals)
	addTables(types, records.Journal)
	addTables(types, records.Deletions)
	return types
}

func addTables[T any](types map[string]reflect.Type, tables ...records.Table[T]) {
	for _, table := range tables {
		types["omap "+table.Object+", key "+table.Prefix+"*"] = reflect.TypeFor[T]()
	}
}

// Many fields are only stored in rare situations, or only show in a message, so the scenarios wouldn't miss them.
func TestEveryFieldOfAnEarlierFormatIsRead(t *testing.T) {
	for _, file := range filesOfAllFormats(t, "fields.yaml") {
		requireFieldsAreRead(t, file)
	}
}

func requireFieldsAreRead(t *testing.T, file string) {
	t.Helper()
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	var examples map[string]json.RawMessage
	require.NoError(t, yaml.Unmarshal(text, &examples))
	require.NotEmpty(t, examples)
	types := storedTypes()
	// These announced the last three sets to the other agent, which kept them as recovery points. Those stay usable.
	delete(examples, "omap "+v1alpha1.RecordsObject+", key sets/*")
	for place, stored := range examples {
		require.NotNil(t, types[place], "%s has a record that nothing reads: %s", file, place)
		record := reflect.New(types[place]).Interface()
		require.NoError(t, json.Unmarshal(stored, record), place)
		again, err := json.Marshal(record)
		require.NoError(t, err)
		// A new field doesn't matter, so the stored record only has to be a part of the result.
		assert.Subset(t, leavesOf(t, again), leavesOf(t, stored), "%s: %s", file, place)
	}
}

// leavesOf returns a line with the path and the value of each field in a JSON text.
func leavesOf(t *testing.T, text []byte) (leaves []string) {
	t.Helper()
	decoder := jsontext.NewDecoder(bytes.NewReader(text))
	for decoder.PeekKind() != 0 {
		token, err := decoder.ReadToken()
		require.NoError(t, err)
		leaves = append(leaves, string(decoder.StackPointer())+" "+token.String())
	}
	return leaves
}

// recordFields writes an example of each record in which all fields are set.
func recordFields(t *testing.T, file string) {
	t.Helper()
	examples := map[string]any{}
	for place, stored := range storedTypes() {
		examples[place] = exampleOf(stored).Interface()
	}
	text, err := yaml.Marshal(examples)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, text, 0o600))
}

// examples are for the types that exampleOf doesn't take apart.
var examples = []any{
	time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC), netip.MustParseAddrPort("192.0.2.1:3300"), json.RawMessage("{}"),
}

func exampleOf(of reflect.Type) reflect.Value {
	if known := slices.IndexFunc(examples, func(e any) bool { return reflect.TypeOf(e) == of }); known >= 0 {
		return reflect.ValueOf(examples[known])
	}
	v := reflect.New(of).Elem()
	switch of.Kind() {
	case reflect.Bool:
		v.SetBool(true)
	case reflect.String:
		v.SetString("text")
	case reflect.Pointer:
		v.Set(reflect.New(of.Elem()))
		v.Elem().Set(exampleOf(of.Elem()))
	case reflect.Struct:
		for field, value := range v.Fields() {
			value.Set(exampleOf(field.Type))
		}
	case reflect.Slice:
		v.Set(reflect.Append(v, exampleOf(of.Elem())))
	case reflect.Array:
		for i := range v.Len() {
			v.Index(i).Set(exampleOf(of.Elem()))
		}
	case reflect.Map:
		v.Set(reflect.MakeMap(of))
		v.SetMapIndex(reflect.ValueOf("key"), exampleOf(of.Elem()))
	default:
		v.Set(reflect.ValueOf(1).Convert(of))
	}
	return v
}

// Some annotations only matter in situations that no scenario has, such as the deletion of a standby PVC.
func TestEveryAnnotationAndLabelOfAnEarlierFormatExists(t *testing.T) {
	sources, err := filepath.Glob("../../api/v1alpha1/*.go")
	require.NoError(t, err)
	sources = slices.DeleteFunc(sources, func(file string) bool { return strings.HasSuffix(file, "_test.go") })
	assert.Subset(t, namesIn(t, sources), namesIn(t, filesOfAllFormats(t, "states/*.yaml")))
}

// namesIn returns the names in the files that begin with the project's domain.
func namesIn(t *testing.T, files []string) (names []string) {
	t.Helper()
	name := regexp.MustCompile(`rook-clusterset\.io/[a-z-]+\b`)
	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		names = append(names, name.FindAllString(string(text), -1)...)
	}
	require.NotEmpty(t, names)
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

package records_test

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
)

// retired has the beginnings of the recorded lines that today's code doesn't need to read.
var retired = []string{
	// Format 2 announced the last three sets to the other agent, which kept them as recovery points. Those stay usable.
	"omap rook-clusterset.records, key sets/*",
	// Up to format 3, any restart of rbd-mirror ended a verification. A resumed transfer still ends such a checkpoint.
	"omap rook-clusterset.verifications, key checkpoint/*: /mirrorRestarted",
}

// Many fields are only stored in rare situations, or only show in a message, so the scenarios wouldn't miss them.
func TestTheCodeAndTheRecordingsHaveTheSameFieldsAndNames(t *testing.T) {
	t.Parallel()
	today := readSource(t).findStored()
	directory := t.TempDir()
	today.record(directory)
	inCode, recorded := linesOfFormat(t, directory), []string{}
	for _, file := range filesOfAllFormats(t, "fields.yaml") {
		lines := slices.DeleteFunc(linesOfFormat(t, filepath.Dir(file)), func(line string) bool {
			return slices.ContainsFunc(retired, func(start string) bool { return strings.HasPrefix(line, start) })
		})
		assert.Empty(t, without(lines, inCode), "%s has this, but the code doesn't read it. If users have that "+
			"format, fix the code. Otherwise, run: %s", filepath.Dir(file), recordCommand)
		recorded = append(recorded, lines...)
	}
	assert.Empty(t, without(inCode, recorded), "no recording has this. Run: %s", recordCommand)
}

func without(lines, others []string) []string {
	return slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return slices.Contains(others, line) })
}

// linesOfFormat returns a line for each field and each name in a directory. Format 2 has no file with names.
func linesOfFormat(t *testing.T, directory string) (lines []string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(directory, "fields.yaml"))
	require.NoError(t, err)
	var examples map[string]json.RawMessage
	require.NoError(t, yaml.Unmarshal(text, &examples))
	require.NotEmpty(t, examples)
	for _, place := range slices.Sorted(maps.Keys(examples)) {
		decoder := jsontext.NewDecoder(bytes.NewReader(examples[place]))
		for decoder.PeekKind() != 0 {
			token, err := decoder.ReadToken()
			require.NoError(t, err)
			lines = append(lines, place+": "+string(decoder.StackPointer())+" "+token.String())
		}
	}
	if filepath.Base(directory) == "format-2" {
		return lines
	}
	text, err = os.ReadFile(filepath.Join(directory, "names.txt"))
	require.NoError(t, err)
	return append(lines, strings.Split(strings.TrimSpace(string(text)), "\n")...)
}

func (s *stored) record(directory string) {
	text, err := yaml.Marshal(s.examples)
	require.NoError(s.t, err)
	require.NoError(s.t, os.WriteFile(filepath.Join(directory, "fields.yaml"), text, 0o600))
	names := strings.Join(s.names, "\n") + "\n"
	require.NoError(s.t, os.WriteFile(filepath.Join(directory, "names.txt"), []byte(names), 0o600))
}

// An example only shows that a record can be decoded. A state shows that the commands understand it.
func TestEveryTableIsInARecordedState(t *testing.T) {
	t.Parallel()
	tables := readSource(t).findTables()
	// Among the tables of one object, a key belongs to that with the longest prefix.
	slices.SortFunc(tables, func(a, b table) int { return len(b.prefix) - len(a.prefix) })
	isRecorded := map[int]bool{}
	for _, file := range filesOfAllFormats(t, "states/*.yaml") {
		for _, state := range drtest.ReadRecording(t, file) {
			for object, key := range state.OmapKeys() {
				isRecorded[slices.IndexFunc(tables,
					func(t table) bool { return t.object == object && strings.HasPrefix(key, t.prefix) })] = true
			}
		}
	}
	for i, table := range tables {
		if table.prefix == records.PeerMons.Prefix {
			// The agents of the model don't log in to their peer, so they don't follow its mons.
			continue
		}
		assert.True(t, isRecorded[i], "no state has the %s. Add a scenario, and run: %s", table.place(), recordCommand)
	}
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

package records_test

import (
	"cmp"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
)

var newFormat = flag.String("record-format", "", "record what this code stores, as testdata/format-`NUMBER`")

// filesOfAllFormats returns the files in testdata that match a pattern below the directory of a format.
func filesOfAllFormats(t *testing.T, pattern string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join("testdata", "format-*", pattern))
	require.NoError(t, err)
	require.NotEmpty(t, files)
	return files
}

// The recordings never change. If this test fails, fix the code.
func TestWhatAnEarlierFormatHasLeftIsFinished(t *testing.T) {
	for _, file := range filesOfAllFormats(t, "states/*.yaml") {
		format := filepath.Base(filepath.Dir(filepath.Dir(file)))
		name := strings.TrimSuffix(filepath.Base(file), ".yaml")
		require.Contains(t, scenarios, name)
		t.Run(format+"/"+name, func(t *testing.T) {
			t.Parallel()
			scenarios[name].finishEachState(t, file)
		})
	}
}

func (s scenario) finishEachState(t *testing.T, file string) {
	t.Helper()
	for _, state := range drtest.ReadRecording(t, file) {
		t.Run(cmp.Or(state.After, "first state"), func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				want := w.Load(state)
				require.NotEmpty(t, want.Data)
				if s.command != nil {
					isLocked := hasLastingLock(w.West)
					output := w.Command().Must(s.command(want))
					if isLocked {
						require.Contains(t, output, "a test", "the command waits for the lock, and names its holder")
					}
				}
				s.check(w, want)
			})
		})
	}
}

// hasLastingLock ignores the brief locks of a rehearsal.
func hasLastingLock(s *drtest.Site) bool {
	locks := drtest.Encode(drtest.LocksOf(s))
	return strings.Contains(locks, "holder") && !strings.Contains(locks, "isBrief")
}

func (s scenario) record(t *testing.T, file string) {
	t.Helper()
	drtest.WithModel(t, func(_ *testing.T, w *drtest.World) {
		want := s.prepare(w)
		var do drtest.Action
		if s.command != nil {
			do = s.command(want)
		}
		w.Record(file, want, do)
	})
}

// Without the flag, this only records one scenario in a temporary directory, to show that the recorder works.
func TestRecordThisFormat(t *testing.T) {
	directory, chosen := t.TempDir(), map[string]scenario{"deleted-as-of": scenarios["deleted-as-of"]}
	if *newFormat != "" {
		directory, chosen = filepath.Join("testdata", "format-"+*newFormat), scenarios
		require.NoError(t, os.Mkdir(directory, 0o750), "a format is only recorded once")
	}
	recordFields(t, filepath.Join(directory, "fields.yaml"))
	requireFieldsAreRead(t, filepath.Join(directory, "fields.yaml"))
	require.NoError(t, os.Mkdir(filepath.Join(directory, "states"), 0o750))
	for name, s := range chosen {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(directory, "states", name+".yaml")
			s.record(t, file)
			s.finishEachState(t, file)
		})
	}
}

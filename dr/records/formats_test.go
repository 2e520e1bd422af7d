package records_test

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
)

// releasedFormat is the newest format that users have. Only the next one can be recorded.
const releasedFormat = 3

const recordCommand = "go test ./dr/records -run RecordThisFormat -record"

var isRecording = flag.Bool("record", false, "record what this code stores, as the format that isn't released yet")

// filesOfAllFormats returns the files in testdata that match a pattern below the directory of a format.
func filesOfAllFormats(t *testing.T, pattern string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join("testdata", "format-*", pattern))
	require.NoError(t, err)
	require.NotEmpty(t, files)
	return files
}

// The recordings of a released format never change. If this test fails with one, fix the code.
func TestWhatAnEarlierFormatHasLeftIsFinished(t *testing.T) {
	for _, file := range filesOfAllFormats(t, "states/*.yaml") {
		format := filepath.Base(filepath.Dir(filepath.Dir(file)))
		name := strings.TrimSuffix(filepath.Base(file), ".yaml")
		require.Contains(t, scenarios, name)
		t.Run(format+"/"+name, func(t *testing.T) {
			t.Parallel()
			checkRecording(t, name, file)
		})
	}
}

func checkRecording(t *testing.T, name, file string) {
	t.Helper()
	scenarios[name].finishEachState(t, file)
	for title, check := range alternatives[name] {
		t.Run(title, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				check(w, w.Load(drtest.ReadRecording(t, file)[0]))
			})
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
	if *isRecording {
		directory, chosen = filepath.Join("testdata", fmt.Sprint("format-", releasedFormat+1)), scenarios
	}
	require.NoError(t, os.MkdirAll(filepath.Join(directory, "states"), 0o750))
	readSource(t).findStored().record(directory)
	for name, s := range chosen {
		if s.prepare == nil {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(directory, "states", name+".yaml")
			s.record(t, file)
			checkRecording(t, name, file)
		})
	}
}

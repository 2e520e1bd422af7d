package rbd

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestTrashEntryWaitsForThoseThatCanBeAheadOfIt(t *testing.T) {
	day := func(number int) time.Time { return time.Date(2026, time.May, number, 0, 0, 0, 0, time.UTC) }
	entry := TrashEntry{ID: "b", Moved: day(5), Expires: day(6)}
	for name, c := range map[string]struct {
		other TrashEntry
		want  time.Time
	}{
		"an older one that expires first":  {TrashEntry{ID: "c", Moved: day(1), Expires: day(2)}, day(6)},
		"an older one with a longer delay": {TrashEntry{ID: "c", Moved: day(1), Expires: day(8)}, day(8)},
		"one from the same second":         {TrashEntry{ID: "c", Moved: day(5), Expires: day(8)}, day(8)},
		"a newer one":                      {TrashEntry{ID: "c", Moved: day(6), Expires: day(9)}, day(6)},
		"a newer one with a lower ID":      {TrashEntry{ID: "a", Moved: day(6), Expires: day(9)}, day(9)},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.want, entry.DeletedBy([]TrashEntry{entry, c.other}))
		})
	}
}

package rbd

import (
	"encoding/json"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestScriptExpectsAScheduledSnapshotWhenTheMgrTakesIt(t *testing.T) {
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("python3 isn't installed")
	}
	const never = "1970-01-01T00:00:00Z"
	for name, c := range map[string]struct{ release, interval, start, want string }{
		"without a start time":            {"20", "1h", "", "2027-01-04T12:00:00Z"},
		"staggered by Ceph 21":            {"21", "1h", "", never},
		"in a time zone, as 20 reads it":  {"20", "1d", "03:00:00+02:00", "2027-01-04T05:00:00Z"},
		"in a time zone, as 21 reads it":  {"21", "1d", "2026-05-01T03:00:00+02:00", "2027-01-04T01:00:00Z"},
		"with a date that picks the days": {"21", "7d", "2027-01-02 03:00:00", "2027-01-02T03:00:00Z"},
		"in weeks":                        {"22", "2w", "2026-12-26 03:00:00", "2026-12-26T03:00:00Z"},
	} {
		t.Run(name, func(t *testing.T) {
			item, err := json.Marshal(ScheduleItem{Interval: c.interval, StartTime: c.start})
			require.NoError(t, err)
			cmd := exec.CommandContext(t.Context(), "python3", "-B", "-c", fakeBindings+`
import calendar, json, time
from ops import mirroring
mirroring.mon_command = lambda _: {"mgr": {"ceph version " + sys.argv[1] + ".2.0": 1}}
now = calendar.timegm((2027, 1, 4, 12, 34, 0))
print(time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(mirroring.last_due(json.loads(sys.argv[2]), now))))`,
				c.release, string(item))
			out, err := cmd.CombinedOutput()
			require.NoError(t, err, string(out))
			require.Equal(t, c.want, strings.TrimSpace(string(out)))
		})
	}
}

func TestScheduleThatCephShowsInWeeksHasItsInterval(t *testing.T) {
	require.Equal(t, ParseInterval("14d"), Schedule{Items: []ScheduleItem{{Interval: "2w"}}}.Interval())
}

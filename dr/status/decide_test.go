package status

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// observedCopy returns a volume whose copy in west was created long ago, and has data of the given age. Nothing is
// known about its objects.
func observedCopy(report string, age time.Duration, now time.Time) *observe.Observation {
	taken := rbd.Snapshot{ID: 1, Name: ".mirror.primary.a", Timestamp: now.Add(-age).Format(time.ANSIC)}
	received := rbd.Snapshot{ID: 2, Name: ".mirror.non_primary.a", Timestamp: taken.Timestamp}
	received.Namespace.Complete = true
	received.Namespace.PrimaryUUID, received.Namespace.PrimaryID = "east", taken.ID

	site := func(name string, snapshot rbd.Snapshot) observe.Site {
		s := volume.NewInventory(volume.Cluster{Name: name, Err: errors.ErrUnsupported}).EmptySide()
		s.ImageName = "a"
		s.Image = rbd.Image{
			ID: name, Created: now.Add(-24 * time.Hour).Format(time.ANSIC), Snapshots: []rbd.Snapshot{snapshot},
		}
		s.Image.Mirroring.Mode, s.Image.Mirroring.State, s.Image.Mirroring.GlobalID = "snapshot", "enabled", "a"
		return observe.Site{Side: s, IsRead: true}
	}
	east, west := site("east", taken), site("west", received)
	east.Image.Mirroring.Primary = true
	west.Image.Report.State = report
	return &observe.Observation{
		Volume: &volume.Volume{From: east.Side, To: west.Side, Protection: volume.Protected},
		Sites:  [2]observe.Site{east, west},
	}
}

func TestDecide(t *testing.T) {
	now := time.Date(2026, 12, 28, 12, 0, 0, 0, time.UTC)
	type seen = *observe.Observation
	for name, c := range map[string]struct {
		report             string
		age, maxAge        time.Duration
		change             func(seen)
		byCommand, byAgent State
	}{
		"a recent copy":          {report: rbd.Replaying, byCommand: Protected, byAgent: Protected},
		"rbd-mirror has stopped": {report: "down+stopped", byCommand: Problem, byAgent: Problem},
		"rbd-mirror was killed":  {report: "down+replaying", byCommand: Problem, byAgent: Problem},
		"rbd-mirror has failed":  {report: "up+error", byCommand: Problem, byAgent: Problem},
		"the report is gone":     {byCommand: Problem, byAgent: Problem},
		"a copy that is too old": {report: rbd.Replaying, age: 16 * time.Minute, byCommand: Problem, byAgent: Problem},
		"rbd-mirror is starting": {report: "up+starting_replay", byCommand: Problem, byAgent: Pending},
		"rbd-mirror never gets beyond starting": {
			report: "up+starting_replay", age: time.Hour, byCommand: Problem, byAgent: Problem,
		},
		"the first copy hasn't begun": {
			change: func(o seen) { o.To.Image = rbd.Image{} }, byCommand: Problem, byAgent: Pending,
		},
		"a new copy without a report": {
			change: func(o seen) { o.To.Image.Created = now.Format(time.ANSIC) }, byCommand: Problem, byAgent: Pending,
		},
		"a copy whose age is only estimated": {
			report: rbd.Replaying, change: func(o seen) { o.From.Image.Snapshots = nil },
			byCommand: Unknown, byAgent: Protected,
		},
		"an old copy that --max-age allows": {
			report: rbd.Replaying, age: time.Hour, maxAge: 2 * time.Hour, byCommand: Protected, byAgent: Problem,
		},
		"a recent copy that --max-age doesn't allow": {
			report: rbd.Replaying, age: time.Minute, maxAge: time.Second, byCommand: Problem, byAgent: Protected,
		},
		"a damaged copy": {
			report: rbd.Replaying, byCommand: Problem, byAgent: Problem,
			change: func(o seen) {
				o.LastVerification = &records.Verification{Result: volume.Different}
			},
		},
		"a copy whose cluster doesn't answer": {
			report: rbd.Replaying, age: time.Hour, byCommand: Unknown, byAgent: Unknown,
			change: func(o seen) { o.Sites[1].IsRead, o.Sites[1].ReadErr = false, errors.New("timeout") },
		},
		"something that couldn't be checked": {
			report: rbd.Replaying, byCommand: Protected, byAgent: Protected,
			change: func(o seen) { o.Sites[1].NotChecked = []volume.Subject{volume.Secrets} },
		},
	} {
		t.Run(name, func(t *testing.T) {
			o := observedCopy(c.report, c.age, now)
			if c.change != nil {
				c.change(o)
			}
			require.Equal(t, c.byCommand, Decide(o, Options{MaxAge: c.maxAge}, now).State, "the command")
			require.Equal(t, c.byAgent, Decide(o, Options{Agent: &Work{}}, now).State, "the agent")
		})
	}
}

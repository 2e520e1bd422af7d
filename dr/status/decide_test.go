package status

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func TestDecide(t *testing.T) {
	now := time.Date(2026, 12, 28, 12, 0, 0, 0, time.UTC)
	agent := Options{AllowsPending: true, AcceptsEstimatedAge: true}
	// copied returns a copy that was created long ago, and whose data has the given age.
	copied := func(report string, age time.Duration) Copy {
		original := rbd.Snapshot{ID: 1, Name: ".mirror.primary.a", Timestamp: now.Add(-age).Format(time.ANSIC)}
		received := rbd.Snapshot{ID: 2, Name: ".mirror.non_primary.a", Timestamp: original.Timestamp}
		received.Namespace.Complete = true
		received.Namespace.PrimaryUUID, received.Namespace.PrimaryID = "east", original.ID
		return Copy{
			Cluster:  "west",
			Original: rbd.Image{Snapshots: []rbd.Snapshot{original}},
			Image: rbd.Image{
				Created: now.Add(-24 * time.Hour).Format(time.ANSIC), Snapshots: []rbd.Snapshot{received},
				Report: rbd.Report{State: report},
			},
		}
	}
	changed := func(c Copy, change func(*Copy)) Copy {
		change(&c)
		return c
	}
	healthy := copied(rbd.Replaying, time.Minute)
	for name, c := range map[string]struct {
		copy               Copy
		facts              Facts
		maxAge             time.Duration
		byCommand, byAgent State
	}{
		"a recent copy":          {copy: healthy, byCommand: Protected, byAgent: Protected},
		"rbd-mirror has stopped": {copy: copied("down+stopped", time.Minute), byCommand: Problem, byAgent: Problem},
		"rbd-mirror was killed":  {copy: copied("down+replaying", time.Minute), byCommand: Problem, byAgent: Problem},
		"rbd-mirror has failed":  {copy: copied("up+error", time.Minute), byCommand: Problem, byAgent: Problem},
		"the report is gone":     {copy: copied("", time.Minute), byCommand: Problem, byAgent: Problem},
		"a copy that is too old": {copy: copied(rbd.Replaying, 16*time.Minute), byCommand: Problem, byAgent: Problem},
		"rbd-mirror is starting": {
			copy: copied("up+starting_replay", time.Minute), byCommand: Problem, byAgent: Pending,
		},
		"rbd-mirror never gets beyond starting": {
			copy: copied("up+starting_replay", time.Hour), byCommand: Problem, byAgent: Problem,
		},
		"the first copy hasn't begun": {byCommand: Problem, byAgent: Pending},
		"a new copy without a report": {
			copy:      changed(copied("", time.Minute), func(c *Copy) { c.Image.Created = now.Format(time.ANSIC) }),
			byCommand: Problem, byAgent: Pending,
		},
		"a copy whose age is only estimated": {
			copy:      changed(healthy, func(c *Copy) { c.Original = rbd.Image{} }),
			byCommand: Unknown, byAgent: Protected,
		},
		"an old copy that --max-age allows": {
			copy: copied(rbd.Replaying, time.Hour), maxAge: 2 * time.Hour, byCommand: Protected, byAgent: Problem,
		},
		"a recent copy that --max-age doesn't allow": {
			copy: healthy, maxAge: time.Second, byCommand: Problem, byAgent: Protected,
		},
		"a damaged copy": {
			copy: healthy, facts: Facts{Verification: &volume.Verification{Result: volume.Different}},
			byCommand: Problem, byAgent: Problem,
		},
		"a copy whose cluster doesn't answer": {
			copy:  changed(copied(rbd.Replaying, time.Hour), func(c *Copy) { c.IsLastKnown = true }),
			facts: Facts{Findings: []error{errors.New("timeout")}}, byCommand: Unknown, byAgent: Unknown,
		},
	} {
		t.Run(name, func(t *testing.T) {
			c.facts.Copies = []Copy{c.copy}
			c.facts.ExpectedInterval = volume.DefaultInterval
			require.Equal(t, c.byCommand, Decide(c.facts, Options{MaxAge: c.maxAge}, now).State, "the command")
			require.Equal(t, c.byAgent, Decide(c.facts, agent, now).State, "the agent")
		})
	}
}

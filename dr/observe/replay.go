package observe

import (
	"cmp"
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Replay returns what is known about the transfers into an image of the side, which can be in the trash. original can
// be zero, and last can be nil. It only reads each pool once. After an error, the result goes by what could be read.
func Replay(
	ctx context.Context, s *volume.Side, image, original rbd.Image, last *records.Verification,
) (records.Replay, error) {
	return followReplay(ctx, s, records.Look{Image: image, Original: original, Verification: last}, false)
}

// followReplay completes a look. isAgentAlive overrules the time of the heartbeat, which is by another clock.
func followReplay(ctx context.Context, s *volume.Side, look records.Look, isAgentAlive bool) (records.Replay, error) {
	stored, err := Omap(ctx, s, records.Images.Object)
	record, heartbeat := records.Images.Lookup(stored, s.ImageName), records.Heartbeats.Lookup(stored, "")
	// A pod that has been deleted leaves no trace, except in the heartbeat.
	look.Time, look.Restarted = time.Now(), heartbeat.MirrorRestarted
	look.WasUnwatched = !isAgentAlive && look.Time.Sub(heartbeat.Time) > agentSilence
	var podsErr, fencedErr error
	if !s.Cluster.IsReadOnly {
		var restarted time.Time
		restarted, podsErr = LastRestart(ctx, s)
		look.Restarted = latest(look.Restarted, restarted)
	}
	if look.Restarted.After(record.Replay.Restarted) {
		look.Fenced, fencedErr = Once(s, "fenced runs of "+s.PoolName, func() ([]records.MirrorRun, error) {
			runs, _, err := records.FencedRuns.Get(ctx, s, "")
			return runs, err
		})
	}
	return records.FollowReplay(record, look), cmp.Or(err, podsErr, fencedErr)
}

// readReplays sets the Replay of both sites. The other reads report what fails here.
func readReplays(ctx context.Context, o *Observation) {
	for _, d := range o.Directions() {
		s := d.Here
		if !s.IsRead || !s.Image.IsMirrored() {
			s.Replay = s.Agent.Record.Replay
			continue
		}
		look := records.Look{Image: s.Image, Original: d.There.Image, Verification: o.LastVerification}
		s.Replay, _ = followReplay(ctx, s.Side, look, s.Cluster.IsReadOnly && !s.Agent.IsSilent)
	}
}

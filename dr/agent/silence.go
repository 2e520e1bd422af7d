package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has what a group or a single volume does while one of its clients doesn't answer.

// isAway returns whether an attempt hasn't requested any lock because the owner of one doesn't answer.
func isAway(err error) bool { return rbd.HasNumber(err, rbd.SilentOwner) }

// isSilence is like isAway, for any client.
func isSilence(err error) bool { return isAway(err) || rbd.HasNumber(err, rbd.SilentWatcher) }

// waitForClient keeps Ceph's schedule from doing what an attempt has refrained from, and returns the result of that
// attempt. Waiting for a watcher is no failure, because it soon ends by itself.
func waitForClient(
	ctx context.Context, r *run.Runner, g primaryGroup, p *setProgress, sides []*volume.Side, silence error,
) error {
	now := time.Now()
	if !isAway(silence) {
		p.silentSince = cmp.Or(p.silentSince, now)
		due := group.DueAfterWatchers(p.silentSince)
		isTooEarly := group.FallbackAfter(g.pace(), g.lastSet).Before(due) && p.heldUntil.Before(due)
		if !g.hasFallback || !isTooEarly {
			return nil
		}
		return holdFallback(ctx, r, g, p, sides, due)
	}

	// The other watchers get their time once the node is back.
	p.silentSince = time.Time{}
	since, err := change.NoteAway(ctx, r, sides, g.interval, now)
	due := group.DueWhileAway(g.pace(), g.lastSet, since)
	// A command can have brought the ordinary schedule back.
	isHeld := p.heldUntil.Equal(due) && (g.hasFallback || g.seenAt.Before(p.ended))
	if err == nil && !isHeld && now.Sub(since) < group.MaxAway-time.Minute {
		err = holdFallback(ctx, r, g, p, sides, due)
	}
	if !g.isSingle {
		// The status quotes this error, and a client's address needn't be that of its node.
		if _, nodeErr := observe.CheckNodesReady(ctx, sides[0], sides[1:]...); obstacle.IsPending(nodeErr) {
			silence = fmt.Errorf("%s: %w", nodeErr.Error(), silence)
		}
	}
	return errors.Join(silence, err)
}

func holdFallback(
	ctx context.Context, r *run.Runner, g primaryGroup, p *setProgress, sides []*volume.Side, due time.Time,
) error {
	if err := change.PostponeSchedules(ctx, r, sides, group.FallbackAt(g.pace(), due, time.Now()), true); err != nil {
		return err
	}
	p.heldUntil = due
	return nil
}

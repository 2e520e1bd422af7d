package agent

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file takes the snapshots of the volumes that aren't in a set. Ceph's schedule would do that too, but it
// blocklists a node that is briefly away.

// singlesPerLock is the number of volumes that share a brief lock, and get their snapshots at the same time.
const singlesPerLock = 32

// batchKey is what single volumes have in common if they can share a fallback.
type batchKey struct {
	pool     string
	interval rbd.Interval
}

func batchKeyOf(g primaryGroup) batchKey { return batchKey{g.members[0].side.PoolName, g.interval} }

// findSingles returns the primary volumes that the agent takes snapshots of, apart from those that get sets.
func (r *round) findSingles(ctx context.Context) []primaryGroup {
	var singles []primaryGroup
	counts := map[batchKey]int{}
	for _, v := range volume.Filter(r.volumes, (*agentVolume).canBeSingle) {
		schedule := v.seen.Sites[0].Schedule
		g := primaryGroup{
			namespace: v.Key.Namespace, interval: v.From.Interval(), members: []primaryMember{v.asMember()},
			isSingle: true, seenAt: r.now, hasFallback: schedule != nil && schedule.IsFallback(),
		}
		// A record that can't be read only leads to an attempt, which reports that.
		if last, _ := observe.LastSet(ctx, v.From); last.Interval == g.interval {
			g.lastSet = last.Single
		}
		r.noteProgress(g, v)
		counts[batchKeyOf(g)]++
		singles = append(singles, g)
	}
	for i, g := range singles {
		singles[i].isOneOfMany = group.AreManySingles(counts[batchKeyOf(g)])
	}
	return singles
}

// canBeSingle leaves out an image without the exclusive lock, whose scheduled snapshots are harmless.
func (v *agentVolume) canBeSingle() bool {
	s, site := v.From, &v.seen.Sites[0]
	isOurs := v.pool != nil && v.role == PrimaryRole && v.Release == nil && s.IsMarked() && site.ManagedErr == nil
	return isOurs && !v.isQueued && s.Image.Phase() == rbd.Primary && s.Image.HasLock() && site.WayErr == nil
}

// singlesBatch is the single volumes with one batchKey that have become due together.
type singlesBatch struct {
	*Agent
	now time.Time
	// source is the last volume that has got commands for the fallback, or nil.
	source   *volume.Side
	fallback rbd.ScheduleItem
	// errs has the failures that are new.
	errs []error
}

// takeSingles makes one attempt for each of these volumes, and returns the failures that are new.
func (a *Agent) takeSingles(ctx context.Context, due []primaryGroup, now time.Time) error {
	var batches []*singlesBatch
	var running sync.WaitGroup
	for _, singles := range volume.GroupBy(due, batchKeyOf) {
		b := &singlesBatch{Agent: a, now: now}
		batches = append(batches, b)
		running.Go(func() {
			for some := range slices.Chunk(singles, singlesPerLock) {
				a.sets.slots <- struct{}{}
				b.attempt(ctx, some)
				<-a.sets.slots
			}
		})
	}
	running.Wait()
	var errs []error
	for _, b := range batches {
		errs = append(errs, b.errs...)
	}
	return errors.Join(errs...)
}

// attempt takes the snapshots of some volumes under one lock, and stores their progress.
func (b *singlesBatch) attempt(ctx context.Context, some []primaryGroup) {
	sides := b.sidesOf(some...)
	progress, singles := make([]setProgress, len(some)), make([]*change.Single, len(some))
	for i, g := range some {
		progress[i] = b.sets.progressOf(g.key())
		singles[i] = &change.Single{
			Side: sides[i], NeedsWatchers: progress[i].needsWatchers(), IsInGroup: g.members[0].isInGroup,
		}
	}
	var lockErr error
	err := b.withBriefLock(ctx, func(ctx context.Context, r *run.Runner) error {
		if lockErr = r.LockOnDemand(ctx, sides...); lockErr != nil {
			return lockErr
		}
		err := change.TakeSingles(ctx, r, singles, some[0].interval, b.now)
		var taken []*volume.Side
		for i, single := range singles {
			if isSilence(single.Err) {
				single.Err = waitForClient(ctx, r, some[i], &progress[i], sides[i:i+1], single.Err)
				continue
			}
			if progress[i].serve(some[i], b.now); single.Err == nil {
				taken = append(taken, single.Side)
			}
		}
		if err != nil || len(taken) == 0 {
			return err
		}
		return b.postpone(ctx, r, some[0], taken)
	})
	if obstacle.IsPending(lockErr) && len(some) > 1 {
		// A command that has locked one volume mustn't hold up the others.
		b.attempt(ctx, some[:len(some)/2])
		b.attempt(ctx, some[len(some)/2:])
		return
	}
	for i, g := range some {
		if err := errors.Join(singles[i].Err, err); b.sets.end(g.key(), progress[i], err) {
			b.errs = append(b.errs, fmt.Errorf("PVC %s/%s: %w", g.namespace, sides[i].Claim.Name, err))
		}
	}
}

// postpone gives the fallback to volumes that have just got their snapshots. Of many volumes, only one in each minute
// of the batch gets commands, which also make the mgr follow the earlier copies.
func (b *singlesBatch) postpone(ctx context.Context, r *run.Runner, g primaryGroup, sides []*volume.Side) error {
	fallback := group.Fallback(g.pace(), time.Now())
	if !g.isOneOfMany {
		return change.PostponeSchedules(ctx, r, sides, fallback, true)
	}
	if b.source == nil || fallback != b.fallback {
		if err := change.PostponeSchedules(ctx, r, sides[:1], fallback, true); err != nil {
			return err
		}
		b.source, b.fallback, sides = sides[0], fallback, sides[1:]
	}
	if len(sides) == 0 {
		return nil
	}
	return change.CopySchedule(ctx, r, sides, fallback, b.source)
}

package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// maxConcurrentSets limits the groups that get a set at the same time. Each volume needs a thread of the script.
const maxConcurrentSets = 8

// TakeSets makes one attempt for each consistency group whose set is due at the given time, and for each single volume
// whose snapshot is. It returns the failures that are new. Call it every second. It may run concurrently with itself,
// so that a slow group doesn't hold up others.
func (a *Agent) TakeSets(ctx context.Context, now time.Time) error {
	due := a.sets.begin(now)
	groups := volume.Filter(due, func(g primaryGroup) bool { return !g.isSingle })
	errs := make([]error, len(groups)+1)
	var running sync.WaitGroup
	running.Go(func() {
		errs[len(groups)] = a.takeSingles(ctx, volume.Filter(due, func(g primaryGroup) bool { return g.isSingle }), now)
	})
	for i, g := range groups {
		a.sets.slots <- struct{}{}
		running.Go(func() {
			defer func() { <-a.sets.slots }()
			p := a.sets.progressOf(g.key())
			if err := a.attemptSet(ctx, g, &p, now); a.sets.end(g.key(), p, err) {
				errs[i] = fmt.Errorf("namespace %s: %w", g.namespace, err)
			}
		})
	}
	running.Wait()
	return errors.Join(errs...)
}

// attemptSet takes a set unless a member holds it up, and notes in p what it has done.
func (a *Agent) attemptSet(ctx context.Context, g primaryGroup, p *setProgress, now time.Time) error {
	sides := a.sidesOf(g)
	isHeldUp, last, err := readMembers(ctx, g, sides, p.due)
	if err != nil {
		return err
	}
	lastSet, isWaitingForClient := last.Set, !p.heldUntil.IsZero() || !last.AwaySince.IsZero()
	needsNudge := g.hasFallback && group.IsPostponedLazily(g.interval) && !isWaitingForClient &&
		now.Sub(p.nudged) >= g.interval.Duration()/2
	if isHeldUp && !needsNudge {
		return nil
	}
	return a.withBriefLock(ctx, func(ctx context.Context, r *run.Runner) error {
		if err := r.LockOnDemand(ctx, sides...); err != nil {
			return fmt.Errorf("the last set was given up because of one of the volumes: %w", err)
		}
		if needsNudge {
			// Until this has worked, the mgr can take a snapshot earlier than the label of the set would say.
			if err := change.PostponeSchedules(ctx, r, sides, group.Fallback(g.interval, lastSet), false); err != nil {
				return err
			}
			p.nudged = now
		}
		if isHeldUp {
			return nil
		}
		taken, err := change.TakeSet(ctx, r, sides, g.interval, p.needsWatchers())
		if isSilence(err) {
			return waitForClient(ctx, r, g, p, sides, err)
		}
		if p.serve(g, now); err != nil {
			return err
		}
		// The schedules follow the agent's last set, and a rehearsal can have taken one since.
		before := slices.MinFunc([]time.Time{lastSet, cmp.Or(p.postponed, lastSet)}, time.Time.Compare)
		p.postponed = taken.Set
		return change.PostponeSchedules(ctx, r, sides, group.Fallback(g.interval, taken.Set),
			!g.hasFallback || isWaitingForClient || group.IsUrgent(g.interval, before, taken.Set))
	})
}

func (a *Agent) sidesOf(groups ...primaryGroup) []*volume.Side {
	local, peer := a.newClusters()
	var sides []*volume.Side
	for _, g := range groups {
		for _, member := range g.members {
			s := member.side
			s.Cluster, s.Volume.Cluster = local, local.Inventory
			v := &volume.Volume{From: &s, To: peer.EmptySide()}
			v.Identify(client.ObjectKeyFromObject(s.Claim), "namespace "+g.namespace)
			sides = append(sides, &s)
		}
	}
	return sides
}

// readMembers reads the images until it finds one that holds up the set, and returns the first one's record.
func readMembers(
	ctx context.Context, g primaryGroup, sides []*volume.Side, due time.Time,
) (isHeldUp bool, lastSet records.LastSet, err error) {
	for i, s := range sides {
		if err := observe.Refresh(ctx, s); err != nil {
			return false, lastSet, err
		}
		if s.Image.Phase() != rbd.Primary {
			return false, lastSet, notPrimaryError(s.Claim.Name)
		}
		last, _, err := records.LastSets.Get(ctx, s, s.ImageName)
		if err != nil {
			return false, lastSet, err
		}
		if i == 0 {
			lastSet = last
		}
		member := group.Member{Image: s.Image, Last: last, IsTakenOver: g.members[i].isTakenOver}
		if member.HoldsUp(g.interval, due, time.Now()) {
			return true, lastSet, nil
		}
	}
	return false, lastSet, nil
}

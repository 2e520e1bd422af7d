package agent

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

const (
	// maxConcurrentSets limits the groups that get a set at the same time. Each volume needs a thread of the script.
	maxConcurrentSets = 4
	// announcedSets is the number of sets that a group's record has, so that a slow transfer still finds its own.
	announcedSets = 3
)

// primaryGroup is a consistency group of which this cluster takes sets. It shares no object with a round.
type primaryGroup struct {
	interval rbd.Interval
	members  []volume.Side
}

func newPrimaryGroup(sides []*volume.Side) primaryGroup {
	g := primaryGroup{interval: sides[0].Interval()}
	for _, s := range sides {
		member := volume.Side{Location: s.Location, Image: s.Image}
		member.PV, member.Claim = s.PV.DeepCopy(), s.Claim.DeepCopy()
		g.members = append(g.members, member)
	}
	return g
}

// setQueue is what the rounds and TakeSets share, by namespace. The zero value is ready to use.
type setQueue struct {
	mu       sync.Mutex
	groups   map[string]primaryGroup
	attempts map[string]setAttempt
}

// setAttempt is the last attempt to take a set. before is the time of the scheduled snapshot that it was for.
type setAttempt struct {
	before time.Time
	err    error
}

func (q *setQueue) replaceGroups(groups map[string]primaryGroup) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.groups = groups
	maps.DeleteFunc(q.attempts, func(namespace string, _ setAttempt) bool { return groups[namespace].members == nil })
}

func (q *setQueue) lastError(namespace string) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.attempts[namespace].err
}

// due returns the groups that need a set now.
func (q *setQueue) due(now time.Time) map[string]primaryGroup {
	q.mu.Lock()
	defer q.mu.Unlock()
	due := map[string]primaryGroup{}
	for namespace, g := range q.groups {
		if before, isDue := group.Due(g.interval, now); isDue && !before.Equal(q.attempts[namespace].before) {
			due[namespace] = g
		}
	}
	return due
}

func (q *setQueue) note(namespace string, attempt setAttempt) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.attempts == nil {
		q.attempts = map[string]setAttempt{}
	}
	q.attempts[namespace] = attempt
}

// TakeSets takes a set of each consistency group for which one is due at the given time, and returns why any of them
// were given up. A set is only due for some seconds, so call it every second. Each group gets one attempt in each
// interval, because an attempt makes the application wait.
func (a *Agent) TakeSets(ctx context.Context, now time.Time) error {
	var errs []error
	var running errgroup.Group
	running.SetLimit(maxConcurrentSets)
	due := a.sets.due(now)
	for namespace, g := range due {
		running.Go(func() error {
			before, _ := group.Due(g.interval, now)
			a.sets.note(namespace, setAttempt{before, a.takeSet(ctx, namespace, g)})
			return nil
		})
	}
	_ = running.Wait()
	for namespace := range due {
		if err := a.sets.lastError(namespace); err != nil {
			errs = append(errs, fmt.Errorf("namespace %s: %w", namespace, err))
		}
	}
	return errors.Join(errs...)
}

func (a *Agent) takeSet(ctx context.Context, namespace string, g primaryGroup) error {
	local, peer := a.newClusters()
	var sides []*volume.Side
	var members []rbd.SetMember
	for _, s := range g.members {
		s.Cluster, s.Volume.Cluster = local, local.Inventory
		v := &volume.Volume{From: &s, To: peer.EmptySide()}
		v.Identify(client.ObjectKeyFromObject(s.Claim), "namespace "+namespace)
		sides, members = append(sides, &s), append(members, rbd.SetMember{Pool: s.PoolName, Image: s.ImageName})
	}
	if _, err := observe.CheckNodesReady(ctx, sides[0], sides[1:]...); err != nil {
		return fmt.Errorf("the last set was given up because of one of the volumes: %w", err)
	}
	return a.withBriefLock(ctx, func(ctx context.Context, r *run.Runner) error {
		if err := r.LockOnDemand(ctx, sides...); err != nil {
			return fmt.Errorf("the last set was given up because of one of the volumes: %w", err)
		}
		return r.Change(ctx, sides[0], "take a set of snapshots", func() error {
			taken, err := rbd.TakeSet(ctx, a.Local, members)
			if err != nil {
				return err
			}
			return announce(ctx, namespace, sides, taken)
		})
	})
}

// announce adds a set to the records in the pools of its volumes.
func announce(ctx context.Context, namespace string, sides []*volume.Side, taken rbd.TakenSet) error {
	pools := map[string]*volume.Side{}
	snapshots := map[string]map[string]rbd.SetSnapshot{}
	for i, s := range sides {
		if pools[s.PoolName] == nil {
			pools[s.PoolName], snapshots[s.PoolName] = s, map[string]rbd.SetSnapshot{}
		}
		snapshots[s.PoolName][s.ImageName] = taken.Snapshots[i]
	}
	for name, pool := range pools {
		sets, _, err := records.Sets.Get(ctx, pool, namespace)
		if err != nil {
			return err
		}
		sets = append(sets, records.Set{Time: time.Unix(taken.Time, 0).UTC(), Snapshots: snapshots[name]})
		if err := records.Sets.Put(ctx, pool, namespace, sets[max(0, len(sets)-announcedSets):]); err != nil {
			return err
		}
	}
	return nil
}

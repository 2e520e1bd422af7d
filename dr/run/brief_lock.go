package run

import (
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// The volume agent and a rehearsal only lock a volume around short writes. A command that finds such a brief lock waits
// for its release, instead of refusing the volume.

// MaxBriefLockTime limits how long the volume agent holds a lock, and so how long a command has to wait for it.
const MaxBriefLockTime = time.Minute

// TryLock makes one attempt to get a brief lock for a side whose image has been read. It returns a pending error if a
// command has locked the volume, or has changed the role of its image since that read. Pass the same LockWatch to every
// attempt, so that the lock of a killed command can expire.
func (r *Runner) TryLock(ctx context.Context, s *volume.Side, watch *LockWatch) error {
	l := &lock{cluster: s.Cluster, namespace: s.RookNamespace, key: rand.Text(), entry: lockEntry{
		Holder: r.Holder, Since: time.Now().UTC().Truncate(time.Second), Images: []string{s.Spec()}, IsBrief: true,
	}}
	if err := r.hold(ctx, []*lock{l}, func(l *lock) error { return l.tryAcquire(ctx, watch) }); err != nil {
		return err
	}
	err := checkSameRole(ctx, s)
	if err != nil {
		r.Unlock()
	}
	return err
}

func (l *lock) tryAcquire(ctx context.Context, watch *LockWatch) error {
	l.validUntil = time.Now().Add(lockValidity)
	return l.update(ctx, func(entries map[string]string) error {
		if !l.isFree(entries, watch) {
			return obstacle.Pending("a command has locked it")
		}
		entries[l.key] = pvc.Encode(l.entry)
		return nil
	})
}

// isFree removes the expired entries, and returns whether no other entry has one of the images.
func (l *lock) isFree(entries map[string]string, watch *LockWatch) bool {
	expired := watch.observe(entries, time.Now())
	maps.DeleteFunc(entries, func(key, _ string) bool { return expired[key] != "" })
	return len(l.overlaps(entries)) == 0
}

// checkSameRole returns a pending error if the image has been replaced, promoted, demoted or hidden since it was read,
// or if its mirroring has begun or ended.
func checkSameRole(ctx context.Context, s *volume.Side) error {
	now, err := observe.DescribeImage(ctx, s, s.PoolName, s.ImageName)
	if err != nil {
		return err
	}
	if now.ID != s.Image.ID || now.Mirroring != s.Image.Mirroring || now.Newest().IsOrphan() {
		return obstacle.Pending("a command has changed its image")
	}
	return nil
}

// awaitBriefLocks waits until the brief locks on the images have been released, or have expired.
func (l *lock) awaitBriefLocks(ctx context.Context, r *Runner) error {
	if l.entry.IsBrief {
		return nil
	}
	var watch LockWatch
	for hasWaited := false; ; hasWaited = true {
		table, err := l.read(ctx)
		if err != nil {
			return err
		}
		entries := l.overlaps(table.Data)
		if len(entries) == 0 {
			return nil
		}
		if expired := watch.observe(entries, time.Now()); len(expired) > 0 {
			err := l.update(ctx, func(entries map[string]string) error {
				maps.DeleteFunc(entries, func(key, text string) bool { return expired[key] == text })
				return nil
			})
			if err != nil {
				return err
			}
			continue
		}
		if !hasWaited {
			holder := decodeLock(slices.Min(slices.Collect(maps.Values(entries)))).Holder
			r.Print(fmt.Sprintf("Waiting for a short write in %s (%s).", l.cluster.Name, reason.Foreign(holder)))
		}
		if err := Sleep(ctx, r.Interval); err != nil {
			return context.Cause(ctx)
		}
	}
}

// LockWatch finds the locks that have expired, because nobody has renewed them. The zero value is ready to use, and is
// safe for concurrent use.
type LockWatch struct {
	mu sync.Mutex
	// since says when each entry was first seen, by its key and its text.
	since map[[2]string]time.Time
}

// observe takes the current entries, and returns those that have expired.
func (w *LockWatch) observe(entries map[string]string, now time.Time) map[string]string {
	w.mu.Lock()
	defer w.mu.Unlock()
	seen := map[[2]string]time.Time{}
	expired := map[string]string{}
	for key, text := range entries {
		since, isKnown := w.since[[2]string{key, text}]
		if !isKnown {
			since = now
		}
		seen[[2]string{key, text}] = since
		if now.Sub(since) >= lockExpiry {
			expired[key] = text
		}
	}
	w.since = seen
	return expired
}

package run

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// The volume agent and a rehearsal only lock a volume around short writes. A command that finds such a brief lock waits
// for its release, instead of refusing the volume.

// MaxBriefLockTime limits how long the volume agent holds a lock, and so how long a command has to wait for it.
const MaxBriefLockTime = time.Minute

// TryLock makes one attempt to get a brief lock for one or more sides in the same Ceph cluster, whose images have been
// read. It returns a pending error if a command has locked one of the volumes, or has changed the role of its image
// since that read. Pass the same LockWatch to every attempt, so that the lock of a killed command can expire.
func (r *Runner) TryLock(ctx context.Context, watch *LockWatch, sides ...*volume.Side) error {
	l := &lock{cluster: sides[0].Cluster, namespace: sides[0].RookNamespace, key: rand.Text(), entry: lockEntry{
		Holder: r.Holder, Since: time.Now().UTC().Truncate(time.Second), IsBrief: true,
	}}
	for _, s := range sides {
		l.entry.Images = append(l.entry.Images, s.Spec())
	}
	if err := r.hold(ctx, []*lock{l}, func(l *lock) error { return l.tryAcquire(ctx, watch) }); err != nil {
		return err
	}
	for _, s := range sides {
		if err := checkSameRole(ctx, s); err != nil {
			r.Unlock(ctx)
			return err
		}
	}
	return nil
}

// tryAcquire also removes the expired entries for other images, which would otherwise stay until somebody locks those.
func (l *lock) tryAcquire(ctx context.Context, watch *LockWatch) error {
	return l.update(ctx, func(entries map[string]string) error {
		for _, key := range watch.expired(entries) {
			delete(entries, key)
		}
		if len(l.overlaps(entries)) > 0 {
			return obstacle.Pending("a command has locked it")
		}
		l.addTo(entries)
		return nil
	})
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
	return l.updateWhenReady(ctx, r, func(entries map[string]string) error {
		if others := l.observe(entries); len(others) > 0 {
			return obstacle.Pending("Waiting for a short write in %s (%s).",
				l.cluster.Name, reason.Foreign(others[0].Holder))
		}
		return nil
	})
}

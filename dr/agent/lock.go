package agent

import (
	"context"
	"crypto/rand"
	"maps"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/protect"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// maxLockTime limits how long the agent works on one volume, and so how long a command has to wait for it.
const maxLockTime = time.Minute

// work runs steps for a volume. It only locks the volume if they write, and then checks that nothing has changed since
// the round has read it. It returns a pending error if a command has locked or changed the volume.
func (w *round) work(ctx context.Context, steps func(context.Context, protect.Protector) error) error {
	ctx, cancel := context.WithTimeout(ctx, maxLockTime)
	defer cancel()
	return w.options().Run(ctx, func(ctx context.Context, r *volume.Runner) error {
		r.LockOnDemand = func(s *volume.Side) error {
			if err := w.lockBriefly(ctx, r, s); err != nil {
				return err
			}
			err := s.CheckUnchanged(ctx)
			if err != nil {
				r.Unlock()
			}
			return err
		}
		return steps(ctx, protect.Protector{Runner: r})
	}).Err()
}

func (a *Agent) options() volume.Options { return volume.Options{Print: a.Print} }

// lockBriefly locks a volume in the agent's cluster, and checks that its image still has the same role. Unlike a
// command, it never waits.
func (a *Agent) lockBriefly(ctx context.Context, r *volume.Runner, s *volume.Side) error {
	l := &volume.Lock{Cluster: s.Cluster, Namespace: a.Namespace, Key: rand.Text(), Entry: volume.LockEntry{
		Holder: "the volume agent", Since: time.Now().UTC().Truncate(time.Second), Images: []string{s.Spec()},
		IsBrief: true,
	}}
	err := r.Hold(ctx, []*volume.Lock{l}, func(l *volume.Lock) error {
		l.ValidUntil = time.Now().Add(volume.LockValidity)
		return l.Update(ctx, func(entries map[string]string) error {
			expired := a.observeLocks(entries)
			maps.DeleteFunc(entries, func(key, _ string) bool { return expired[key] != "" })
			if len(l.Overlaps(entries)) > 0 {
				return obstacle.Pending("a command has locked it")
			}
			entries[l.Key] = volume.Encode(l.Entry)
			return nil
		})
	})
	if err != nil {
		return err
	}
	if err = checkSameRole(ctx, s); err != nil {
		r.Unlock()
	}
	return err
}

func (a *Agent) observeLocks(entries map[string]string) (expired map[string]string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.locks.Observe(entries, time.Now())
}

// checkSameRole returns a pending error if the image has been replaced, promoted, demoted or hidden since it was read,
// or if its mirroring has begun or ended.
func checkSameRole(ctx context.Context, s *volume.Side) error {
	now, err := s.DescribeImage(ctx, s.PoolName, s.ImageName)
	if err != nil {
		return err
	}
	if now.ID != s.Image.ID || now.Mirroring != s.Image.Mirroring || now.Newest().IsOrphan() {
		return obstacle.Pending("a command has changed its image")
	}
	return nil
}

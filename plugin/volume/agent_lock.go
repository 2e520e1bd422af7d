package volume

import (
	"context"
	"crypto/rand"
	"maps"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// maxLockTime limits how long the agent works on one volume, and so how long a command has to wait for it.
const maxLockTime = time.Minute

// work runs steps for a volume. It only locks the volume if they write, and then checks that nothing has changed since
// the round has read it. It returns a pending error if a command has locked or changed the volume.
func (w *round) work(ctx context.Context, steps func(context.Context, protector) error) error {
	ctx, cancel := context.WithTimeout(ctx, maxLockTime)
	defer cancel()
	return w.options().run(ctx, func(ctx context.Context, r *runner) error {
		r.lockOnDemand = func(s *side) error {
			if err := w.lockBriefly(ctx, r, s); err != nil {
				return err
			}
			err := s.CheckUnchanged(ctx)
			if err != nil {
				r.unlock()
			}
			return err
		}
		return steps(ctx, protector{runner: r})
	}).Err()
}

func (a *Agent) options() Options { return Options{Print: a.Print} }

// lockBriefly locks a volume in the agent's cluster, and checks that its image still has the same role. Unlike a
// command, it never waits.
func (a *Agent) lockBriefly(ctx context.Context, r *runner, s *side) error {
	l := &lock{cluster: s.cluster, namespace: a.Namespace, key: rand.Text(), entry: lockEntry{
		Holder: "the volume agent", Since: time.Now().UTC().Truncate(time.Second), Images: []string{s.spec()},
		IsBrief: true,
	}}
	err := r.hold(ctx, []*lock{l}, func(l *lock) error {
		l.validUntil = time.Now().Add(lockValidity)
		return l.update(ctx, func(entries map[string]string) error {
			expired := a.observeLocks(entries)
			maps.DeleteFunc(entries, func(key, _ string) bool { return expired[key] != "" })
			if len(l.overlaps(entries)) > 0 {
				return obstacle.Pending("a command has locked it")
			}
			entries[l.key] = encode(l.entry)
			return nil
		})
	})
	if err != nil {
		return err
	}
	if err = checkSameRole(ctx, s); err != nil {
		r.unlock()
	}
	return err
}

func (a *Agent) observeLocks(entries map[string]string) (expired map[string]string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.locks.observe(entries, time.Now())
}

// checkSameRole returns a pending error if the image has been replaced, promoted, demoted or hidden since it was read,
// or if its mirroring has begun or ended.
func checkSameRole(ctx context.Context, s *side) error {
	now, err := s.describe(ctx, s.poolName, s.imageName)
	if err != nil {
		return err
	}
	if now.ID != s.image.ID || now.Mirroring != s.image.Mirroring || now.Newest().IsOrphan() {
		return obstacle.Pending("a command has changed its image")
	}
	return nil
}

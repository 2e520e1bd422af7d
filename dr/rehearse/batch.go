package rehearse

import (
	"context"
	"errors"
	"sync"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// All locks of a cluster are in one ConfigMap, so namespaces that each took their own would mostly retry conflicts.
// Instead, the namespaces that are ready for a snapshot at the same time share one lock.

// snapshotRequest asks for a snapshot of the volumes of one namespace.
type snapshotRequest struct {
	volumes []*rehearsedVolume
	// err is the result, once done is closed.
	err  error
	done chan struct{}
}

// snapshotWithLock takes a snapshot of each volume of a namespace, and only holds the lock for that.
func (s *site) snapshotWithLock(_ context.Context, volumes []*rehearsedVolume) error {
	request := &snapshotRequest{volumes: volumes, done: make(chan struct{})}
	s.snapshots <- request
	<-request.done
	return request.err
}

// serveSnapshots answers the requests until their queue is closed.
func (s *site) serveSnapshots(ctx context.Context) {
	for first := range s.snapshots {
		batch := []*snapshotRequest{first}
		for len(s.snapshots) > 0 {
			batch = append(batch, <-s.snapshots)
		}
		s.snapshotBatch(ctx, batch)
		for _, request := range batch {
			close(request.done)
		}
	}
}

func (s *site) snapshotBatch(ctx context.Context, batch []*snapshotRequest) {
	var volumes []*rehearsedVolume
	for _, request := range batch {
		volumes = append(volumes, request.volumes...)
	}
	lockErr := run.LockAvailable(s.Runner, volume.Sources[*rehearsedVolume])(ctx, volumes)
	defer s.Unlock(ctx)
	var running sync.WaitGroup
	for _, request := range batch {
		if request.err = errorsOf(request.volumes[0].Key.Namespace, lockErr); request.err != nil {
			continue
		}
		running.Go(func() {
			request.err = s.withSlots(ctx, len(request.volumes), func() error {
				// The images were read without the lock, so a failover can have come in between.
				check := func(v *rehearsedVolume) error { return observe.CheckNotOvertaken(ctx, v.Pair) }
				if err := volume.ForEach(request.volumes, check); err != nil {
					return err
				}
				return s.snapshotAll(ctx, request.volumes)
			})
		})
	}
	running.Wait()
}

// errorsOf leaves out those of the joined errors that concern a volume of another namespace.
func errorsOf(namespace string, err error) error {
	return errors.Join(volume.Filter(volume.SplitErrors(err), func(part error) bool {
		failure, isOfVolume := errors.AsType[volume.Failure](part)
		return !isOfVolume || failure.Volume.Key.Namespace == namespace
	})...)
}

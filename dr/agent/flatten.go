package agent

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/protect"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file flattens clones beside the rounds, because that copies all their data. It takes one at a time, so that the
// free space which a round has seen is still there. It needs no lock, because no other command changes an image that
// isn't mirrored, and flattening doesn't change its data.

// flattenTimeout only ends a request that hangs. The next attempt keeps what has been copied.
const flattenTimeout = 12 * time.Hour

// flattenQueue is the clone that a round has handed to FlattenNext, and the failures that no round has seen yet.
type flattenQueue struct {
	mu       sync.Mutex
	next     *volume.Location
	failures map[volume.Location]error
}

// state returns whether a clone is being flattened, and the failure of this one, which it then forgets.
func (q *flattenQueue) state(at volume.Location) (isBusy bool, failure error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	failure = q.failures[at]
	delete(q.failures, at)
	return q.next != nil, failure
}

func (q *flattenQueue) put(at volume.Location) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.next = &at
}

func (q *flattenQueue) peek() *volume.Location {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.next
}

func (q *flattenQueue) finish(err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.failures == nil {
		q.failures = map[volume.Location]error{}
	}
	if err != nil {
		q.failures[*q.next] = err
	}
	q.next = nil
}

// mayFlatten returns whether the namespace lets the agent flatten a clone, and the clone isn't a backup tool's.
func (r *round) mayFlatten(ctx context.Context, v *volume.Volume) bool {
	namespace, _ := v.From.Cluster.Namespace(ctx, v.Key.Namespace)
	return namespace.Annotations[v1alpha1.FlattenClonesAnnotation] == "true" && !v.IsNewClone(r.now)
}

// queueFlattening hands a clone to FlattenNext, unless that is busy. It returns a pending error, or why the clone can't
// be flattened.
func (r *round) queueFlattening(ctx context.Context, v *volume.Volume, underWay []volume.Pair) error {
	isBusy, err := r.clones.state(v.From.Location)
	if err != nil {
		return err
	}
	if !isBusy {
		if err := protect.CheckFlattening(ctx, v.Pair, underWay); err != nil {
			return err
		}
		r.clones.put(v.From.Location)
	}
	return obstacle.Pending("it is waiting to be flattened")
}

// FlattenNext flattens the clone that a round has chosen, if there is one. The next round then protects it.
func (a *Agent) FlattenNext(ctx context.Context) error {
	at := a.clones.peek()
	if at == nil {
		return nil
	}
	a.Print("flatten image " + at.Spec())
	pool := rbd.Pool{Name: at.PoolName, Call: a.Local}
	err := pool.Flatten(toolbox.WithRequestTimeout(ctx, flattenTimeout), at.ImageName)
	if err != nil {
		err = fmt.Errorf("flatten image %s: %w", at.Spec(), err)
	}
	a.clones.finish(err)
	return err
}

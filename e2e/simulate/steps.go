package main

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// step runs one event that the seed determines.
func (w *world) step(ctx context.Context) {
	w.countDown()
	if w.faulty && w.rng.IntN(9) == 0 {
		w.fault(ctx, w.actions)
		return
	}
	switch n := w.rng.IntN(100); {
	case n < 18:
		w.stepOfRook(ctx)
	case n < 92:
		w.stepOfOthers(ctx)
	default:
		w.stepOfTime(ctx)
	}
}

func (w *world) countDown() {
	for _, steps := range []*int{&w.webhookDown, &w.writesDown, &w.apiServerDown, &w.metalLB.down, &w.metalLB.noPool} {
		*steps = max(*steps-1, 0)
	}
}

// stepOfRook runs a reconcile or health check of an operator that has work.
func (w *world) stepOfRook(ctx context.Context) {
	at := w.rng.IntN(len(w.clusters))
	for i := range w.clusters {
		if c := w.clusters[(at+i)%len(w.clusters)]; c.isDue() {
			c.run(ctx)
			return
		}
	}
	w.advance(5 * time.Second)
}

// stepOfOthers runs a step of the leader, of the allocator or of a cache.
func (w *world) stepOfOthers(ctx context.Context) {
	isRookWaiting := w.passing || len(w.answering) > 0
	if w.provider.usesRange() && w.faulty && isRookWaiting && w.rng.IntN(20) == 0 {
		w.fault(ctx, faultsInReconcile)
	}
	switch n := w.rng.IntN(10); {
	case n < 4:
		w.stepOfLeader(ctx)
	case n < 7:
		w.stepOfAllocator(ctx)
	default:
		w.stepOfCaches()
	}
}

func (w *world) stepOfLeader(ctx context.Context) {
	if w.reconciling {
		return
	}
	if w.rng.IntN(5) == 0 {
		w.leader().writeStatus(ctx)
		return
	}
	if due := w.leader().pending(); len(due) > 0 {
		w.leader().reconcile(ctx, due[w.rng.IntN(len(due))])
	}
}

// allocator is the component that gives addresses to Services: Submariner or MetalLB.
type allocator interface {
	// pending returns the Services for which a step is due.
	pending() []types.NamespacedName
	step(ctx context.Context, key types.NamespacedName)
}

func (w *world) allocator() allocator {
	if w.provider.usesRange() {
		return w.metalLB
	}
	return w.mcs
}

func (w *world) stepOfAllocator(ctx context.Context) {
	if keys := w.allocator().pending(); len(keys) > 0 {
		w.allocator().step(ctx, keys[w.rng.IntN(len(keys))])
	}
}

func (w *world) stepOfCaches() {
	r := w.replicas[w.rng.IntN(len(w.replicas))]
	if w.rng.IntN(3) == 0 {
		r.catchUpAll()
		return
	}
	r.catchUp(w.caches[w.rng.IntN(len(w.caches))], w.store.version)
}

// drain lets the leader complete its queue before a longer time passes.
func (w *world) drain(ctx context.Context) {
	if w.reconciling {
		return
	}
	w.replicas[w.leading].catchUpAll()
	for range 5 {
		for _, to := range w.leader().pending() {
			w.leader().reconcile(ctx, to)
		}
	}
	w.leader().writeStatus(ctx)
}

func (w *world) stepOfTime(ctx context.Context) {
	seconds := []int{1, 5, 15, 60}[w.rng.IntN(4)]
	w.drain(ctx)
	w.advance(time.Duration(seconds) * time.Second)
}

// passFor advances the clock by the time that Rook has waited, while other components act.
func (w *world) passFor(c *simulatedCluster) {
	waited := c.model.Elapsed() - c.waited
	c.waited += waited
	if w.moves != nil {
		// Other components also act between two writes without a wait.
		w.moves.pass(context.Background(), waited+time.Duration(w.rng.IntN(12)/11))
		return
	}
	if w.passing {
		w.advance(waited)
		return
	}
	w.passing = true
	defer func() { w.passing = false }()
	steps := min(8, int(waited/(2*time.Second)))
	if w.rng.IntN(8) == 0 {
		steps++
	}
	if steps == 0 {
		w.advance(waited + 10*time.Millisecond)
		return
	}
	if waited > 10*time.Second {
		w.drain(context.Background())
	}
	for range steps {
		w.advance(waited/time.Duration(steps) + 10*time.Millisecond)
		w.stepOfOthers(context.Background())
	}
}

// passWhileHeld lets other components act while a request is held. After the last fault Globalnet answers within the
// hold limit: Rook deletes the Service of a mon that could not replace another, so each later attempt would start over.
func (w *world) passWhileHeld() {
	if w.moves != nil {
		w.moves.tick(context.Background())
		return
	}
	w.advance(time.Duration(200+w.rng.IntN(1500)) * time.Millisecond)
	if pending := w.allocator().pending(); !w.faulty && len(pending) > 0 {
		w.allocator().step(context.Background(), pending[0])
	}
	if !w.faulty && w.provider.usesRange() {
		// Here the leader allocates.
		w.drain(context.Background())
	}
	w.stepOfOthers(context.Background())
}

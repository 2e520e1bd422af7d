package main

import (
	"time"

	"k8s.io/utils/clock"
)

// holdClock is the clock for held requests. While a request waits, the other components act.
type holdClock struct {
	clock.Clock
	world   *world
	replica *replica
}

func (c holdClock) Now() time.Time { return c.world.now }

func (c holdClock) Since(t time.Time) time.Duration { return c.world.now.Sub(t) }

func (c holdClock) NewTimer(d time.Duration) clock.Timer {
	namespace := c.world.answering[len(c.world.answering)-1]
	return &holdTimer{
		holdClock: c, namespace: namespace, deadline: c.world.now.Add(d), changes: c.replica.changesIn(namespace),
	}
}

// holdTimer ends a hold at its deadline.
type holdTimer struct {
	clock.Timer
	holdClock
	namespace string
	deadline  time.Time
	// changes is the number of changes at the last decision about the request.
	changes int
}

// C implements clock.Timer. A hold calls it each time before it waits, so the simulated time passes here.
func (t *holdTimer) C() <-chan time.Time {
	t.world.logf("... the write is held")
	for t.world.now.Before(t.deadline) {
		t.world.passWhileHeld()
		if seen := t.replica.changesIn(t.namespace); seen != t.changes {
			t.changes = seen
			return nil
		}
	}
	over := make(chan time.Time, 1)
	over <- t.world.now
	return over
}

func (*holdTimer) Stop() bool { return true }

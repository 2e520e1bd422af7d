package run

import (
	"context"
	"errors"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file lets groups of volumes go through the steps of one command side by side, so that a group that waits or
// fails doesn't hold up the others.

// Only returns the course of some of the volumes.
func (c Course[V]) Only(volumes []V) Course[V] { return Course[V]{runner: c.runner, volumes: volumes} }

// Apart is like Only, but the course may run at the same time as those of other volumes. An error that would end the
// command only ends this course. A runner has a single set of locks, so the steps must not lock, and must not ask.
func (c Course[V]) Apart(volumes []V) Course[V] {
	return Course[V]{runner: c.runner, volumes: volumes, isApart: true}
}

// record stores the error of a step that the active volumes have taken, and returns whether it ends the course.
func (c Course[V]) record(ctx context.Context, active []V, err error) bool {
	r := c.runner
	if !c.isApart {
		return r.RecordError(err)
	}
	r.notesMu.Lock()
	defer r.notesMu.Unlock()
	for _, part := range volume.SplitErrors(err) {
		switch {
		case !volume.ConcernsCommand(part):
			r.RecordError(part)
		case ctx.Err() == nil:
			// The other volumes count as stopped, so the user only reads the reason once.
			r.RecordError(volume.FailureOf(active[0], part))
		case !slices.ContainsFunc(r.errs, func(known error) bool { return errors.Is(part, known) }):
			r.RecordError(part)
		}
	}
	return volume.ConcernsCommand(err)
}

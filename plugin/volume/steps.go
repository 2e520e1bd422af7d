package volume

import (
	"context"
	"slices"
)

// step is one named part of a command. V is the command's own data about a volume. Exactly one of each and all is set.
//
// By default, the next step only begins when all volumes have passed this one, and the command ends if any of them
// fails.
type step[V member] struct {
	// name appears in the Result of a volume.
	name string
	// each does the step for one volume. It is called for many volumes at the same time, and is called again while it
	// returns a pending error.
	each func(context.Context, V) error
	// all does the step for all volumes together. An error that comes from forEach, await or failureOf belongs to one
	// volume. Any other error ends the command.
	all func(context.Context, []V) error
	// when limits the step to some volumes. It is nil for a step that applies to all of them.
	when func(V) bool
	// isIndependent lets the other volumes go on if one fails. If several independent steps with an each function
	// follow one another, the volumes also don't wait for each other between them.
	isIndependent bool
	// needsWrites marks a step that relies on the writes of earlier steps, so a dry run leaves it out.
	needsWrites bool
}

func (s step[V]) appliesTo(r *runner, v V) bool {
	if s.needsWrites && r.DryRun {
		return false
	}
	return s.when == nil || s.when(v)
}

// runSteps takes the volumes through the steps of a command. It records each error in the runner, and the progress of
// each volume in its history. A volume that has failed or was skipped takes no part in later steps.
func runSteps[V member](ctx context.Context, r *runner, volumes []V, steps []step[V]) {
	r.summarize(len(volumes))
	for _, v := range volumes {
		v.whole().accept()
		v.whole().remaining = len(steps)
	}
	for len(steps) > 0 {
		volumes = filter(volumes, func(v V) bool { return v.whole().isActive() })
		if len(volumes) == 0 {
			return
		}
		stage := steps[:stageLength(steps)]
		steps = steps[len(stage):]
		var err error
		if stage[0].all != nil {
			err = runForAll(ctx, r, volumes, stage[0])
		} else {
			err = runForEach(ctx, r, volumes, stage, len(steps))
		}
		endsCommand := r.record(err)
		if endsCommand || err != nil && !stage[0].isIndependent {
			return
		}
	}
}

// stageLength returns how many of the steps a volume can take before it has to wait for the other volumes.
func stageLength[V member](steps []step[V]) int {
	length := 0
	for length < len(steps) && steps[length].isIndependent && steps[length].each != nil {
		length++
	}
	return max(1, length)
}

func runForAll[V member](ctx context.Context, r *runner, volumes []V, s step[V]) error {
	concerned := filter(volumes, func(v V) bool { return s.appliesTo(r, v) })
	for _, v := range concerned {
		v.whole().step = s.name
	}
	var err error
	if len(concerned) > 0 {
		err = s.all(ctx, concerned)
	}
	if !concernsCommand(err) {
		for _, v := range volumes {
			v.whole().remaining--
		}
	}
	return err
}

// runForEach takes each volume through a stage, after which so many later steps remain. A volume that has to wait
// continues with the step at which it stopped.
func runForEach[V member](ctx context.Context, r *runner, volumes []V, stage []step[V], later int) error {
	return await(ctx, r, r.Timeout, volumes, func(v V) error {
		for w := v.whole(); w.remaining > later && w.isActive(); w.remaining-- {
			s := stage[len(stage)+later-w.remaining]
			if !s.appliesTo(r, v) {
				continue
			}
			w.step = s.name
			if err := s.each(ctx, v); err != nil {
				return err
			}
		}
		return nil
	})
}

// forWhole turns a function for a volume into a step for a command's own data about that volume.
func forWhole[V member](r *runner, do func(context.Context, *runner, *volume) error) func(context.Context, V) error {
	return func(ctx context.Context, v V) error { return do(ctx, r, v.whole()) }
}

// filter returns the items for which keep is true, in a new slice.
func filter[T any](items []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(items), func(item T) bool { return !keep(item) })
}

package run

import (
	"context"
	"errors"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Step is one named part of a command. V is the command's own data about a volume. Exactly one of Each and All is set.
//
// By default, the next step only begins when all volumes have passed this one, and the command ends if any of them
// fails.
type Step[V volume.Item] struct {
	// Name appears in the Result of a volume.
	Name string
	// Each does the step for one volume. It is called for many volumes at the same time, and is called again while it
	// returns a pending error.
	Each func(context.Context, V) error
	// All does the step for all volumes together. An error that comes from ForEach, Await or FailureOf belongs to one
	// volume. Any other error ends the command.
	All func(context.Context, []V) error
	// When limits the step to some volumes. It is nil for a step that applies to all of them.
	When func(V) bool
	// IsIndependent lets the other volumes continue if one fails. If several independent steps with an Each function
	// follow one another, each volume also goes through them at its own pace.
	IsIndependent bool
	// IsSlow selects the volumes that can take long from this step on. They don't count towards the number of volumes
	// that are worked on at a time, but have a limit of their own. It can be nil, and only applies to an Each function
	// that follows an All function.
	IsSlow func(V) bool
	// NeedsWrites marks a step that relies on the writes of earlier steps, so a dry run leaves it out.
	NeedsWrites bool
}

func (s Step[V]) appliesTo(r *Runner, v V) bool {
	if s.NeedsWrites && r.DryRun {
		return false
	}
	return s.When == nil || s.When(v)
}

// Steps takes the volumes through the steps of a command. It records each error in the runner, and the progress of
// each volume in its history. A volume that has failed or was skipped takes no part in later steps.
func Steps[V volume.Item](ctx context.Context, r *Runner, volumes []V, steps []Step[V]) {
	Begin(r, volumes).Finish(ctx, steps)
}

// Course is Steps in several parts, for a command that only learns on the way which steps come next.
type Course[V volume.Item] struct {
	runner  *Runner
	volumes []V
	// isApart is true for a course that runs beside others.
	isApart bool
}

// Begin accepts the volumes. They count as stopped until they have passed the steps that are given to Finish.
func Begin[V volume.Item](r *Runner, volumes []V) Course[V] {
	r.summarize(len(volumes))
	for _, v := range volumes {
		v.GetVolume().Accept()
	}
	return Course[V]{runner: r, volumes: volumes}
}

// Continue takes the volumes through steps that aren't the last ones. If it returns false, the command has to end.
func (c Course[V]) Continue(ctx context.Context, steps []Step[V]) bool { return c.take(ctx, steps, 1) }

// Finish takes the volumes through the last steps of the command.
func (c Course[V]) Finish(ctx context.Context, steps []Step[V]) { c.take(ctx, steps, 0) }

// take returns whether the command may go on. later is the number of steps that are known to follow the given ones.
func (c Course[V]) take(ctx context.Context, steps []Step[V], later int) bool {
	for _, v := range c.volumes {
		v.GetVolume().RemainingSteps = len(steps) + later
	}
	for len(steps) > 0 {
		volumes := volume.Filter(c.volumes, func(v V) bool { return v.GetVolume().IsActive() })
		if len(volumes) == 0 {
			return false
		}
		stage := steps[:stageLength(steps)]
		steps = steps[len(stage):]
		var err error
		if stage[0].All != nil {
			err = runForAll(ctx, c.runner, volumes, stage[0])
		} else {
			err = runForEach(ctx, c.runner, volumes, stage, len(steps)+later)
		}
		endsCommand := c.record(ctx, volumes, err)
		stopsOthers := err != nil && !stage[0].IsIndependent
		if endsCommand || stopsOthers {
			return false
		}
	}
	return true
}

// stageLength returns how many of the steps a volume can take before it has to wait for the other volumes.
func stageLength[V volume.Item](steps []Step[V]) int {
	length := 0
	for length < len(steps) && steps[length].IsIndependent && steps[length].Each != nil {
		length++
	}
	return max(1, length)
}

func runForAll[V volume.Item](ctx context.Context, r *Runner, volumes []V, s Step[V]) error {
	concerned := volume.Filter(volumes, func(v V) bool { return s.appliesTo(r, v) })
	for _, v := range concerned {
		v.GetVolume().Step = s.Name
	}
	var err error
	if len(concerned) > 0 {
		err = s.All(ctx, concerned)
	}
	if !volume.ConcernsCommand(err) {
		for _, v := range volumes {
			v.GetVolume().RemainingSteps--
		}
	}
	return err
}

// runForEach takes each volume through the steps of a stage. later is the number of steps after that stage. A volume
// that has to wait continues with the step at which it stopped.
func runForEach[V volume.Item](ctx context.Context, r *Runner, volumes []V, stage []Step[V], later int) error {
	proceed := func(v V) error {
		for h := &v.GetVolume().History; h.RemainingSteps > later && h.IsActive(); h.RemainingSteps-- {
			s := stage[len(stage)+later-h.RemainingSteps]
			if !s.appliesTo(r, v) {
				continue
			}
			h.Step = s.Name
			if err := s.Each(ctx, v); err != nil {
				return err
			}
		}
		return nil
	}
	var slow []V
	if isSlow := stage[0].IsSlow; isSlow != nil {
		slow, volumes = volume.Filter(volumes, isSlow), slices.DeleteFunc(slices.Clone(volumes), isSlow)
	}
	// The slow volumes get the remaining slots when the others are done.
	slots := make(chan struct{}, volume.MaxParallel)
	for range volume.MaxParallel - maxParallelSlow {
		slots <- struct{}{}
	}
	slowErr := make(chan error, 1)
	go func() { slowErr <- awaitEach(ctx, r, r.Timeout, slots, slow, proceed) }()
	err := Await(ctx, r, r.Timeout, volumes, proceed)
	for range volume.MaxParallel - maxParallelSlow {
		<-slots
	}
	return errors.Join(err, <-slowErr)
}

// maxParallelSlow is the number of slow volumes that are worked on beside the others. It is small enough for both kinds
// together to fit into a toolbox of 256 MiB.
const maxParallelSlow = volume.MaxParallel / 4

// ForVolume adapts a function that takes a Volume, so that it can be the Each function of a Step[V].
func ForVolume[V volume.Item](
	r *Runner, do func(context.Context, *Runner, *volume.Volume) error,
) func(context.Context, V) error {
	return func(ctx context.Context, v V) error { return do(ctx, r, v.GetVolume()) }
}

// Adapt lets a command use the steps of another one. part returns the other command's data about a volume.
func Adapt[V, P volume.Item](steps []Step[P], part func(V) P) []Step[V] {
	var adapted []Step[V]
	for _, s := range steps {
		a := Step[V]{Name: s.Name, IsIndependent: s.IsIndependent, NeedsWrites: s.NeedsWrites}
		if s.Each != nil {
			a.Each = func(ctx context.Context, v V) error { return s.Each(ctx, part(v)) }
		}
		if s.All != nil {
			a.All = func(ctx context.Context, volumes []V) error {
				var parts []P
				for _, v := range volumes {
					parts = append(parts, part(v))
				}
				return s.All(ctx, parts)
			}
		}
		if s.When != nil {
			a.When = func(v V) bool { return s.When(part(v)) }
		}
		if s.IsSlow != nil {
			a.IsSlow = func(v V) bool { return s.IsSlow(part(v)) }
		}
		adapted = append(adapted, a)
	}
	return adapted
}

package volume

import (
	"context"
	"errors"
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
)

// runner holds the state of one run of a command.
type runner struct {
	Options

	// volumes are all selected volumes, in the order of the report.
	volumes []*volume
	// notes and errs concern the command as a whole. Those of a single volume are in its history.
	notes []string
	errs  []error

	// summary is nil unless there are so many volumes that their progress is summed up.
	summary *summary
	// locks is nil until the command has locked its volumes.
	locks *heldLocks
	// lockOnDemand is only set for the volume agent. It locks a volume just before the first write.
	lockOnDemand func(*side) error
	// locksBriefly is true for a command for whose locks the others wait, instead of refusing.
	locksBriefly bool
	// abort cancels the context of the command.
	abort context.CancelCauseFunc
}

// run runs a command, releases its locks and returns its report.
func (o Options) run(ctx context.Context, command func(context.Context, *runner) error) Report {
	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	r := &runner{Options: o, abort: abort}
	r.record(command(ctx, r))
	// A step that was cancelled doesn't know why, for example that the lock was lost.
	if err, cause := r.report().Err(), context.Cause(ctx); err != nil && cause != nil && !errors.Is(err, cause) {
		r.record(cause)
	}
	r.summary.stop()
	r.locks.release()
	return r.report()
}

// change announces a write to one side of a volume, and makes it unless this is a dry run. Every write goes through
// this function, so no protected volume is changed without the lock. what starts with a verb, such as "create
// the PVC", which has to suit ongoing.
func (r *runner) change(s *side, what string, write func() error) error {
	if r.DryRun {
		r.say(s, "would %s in %s", what, s.cluster.Name)
		return nil
	}
	if err := r.checkLocked(s); err != nil {
		return err
	}
	r.progress(s, "%s in %s", ongoing(what), s.cluster.Name)
	if err := write(); err != nil {
		return fmt.Errorf("%s in %s: %w", what, s.cluster.Name, err)
	}
	return nil
}

func (r *runner) checkLocked(s *side) error {
	if s.isThrowaway {
		return nil
	}
	if r.locks == nil && r.lockOnDemand != nil {
		if err := r.lockOnDemand(s); err != nil {
			return err
		}
	}
	return r.locks.check()
}

// writer returns change for one side, in the form that package pvc takes.
func (r *runner) writer(s *side) pvc.Writer {
	return func(what string, write func() error) error { return r.change(s, what, write) }
}

// confirm asks the user a question. A dry run doesn't ask.
func (r *runner) confirm(question string) error {
	if r.DryRun {
		return nil
	}
	r.summary.flush()
	return r.Confirm(question)
}

// forLongRequest returns a context for a request to Ceph that takes longer the larger the image is. Such a request may
// take as long as a whole wait.
func (r *runner) forLongRequest(ctx context.Context) context.Context {
	return toolbox.WithRequestTimeout(ctx, r.Timeout)
}

package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Runner holds the state of one run of a command. Steps use it to make their writes and to talk to the user.
type Runner struct {
	Options

	// Volumes are all selected volumes, in the order of the report.
	Volumes []*volume.Volume
	// notes and errs concern the command as a whole. Those of a single volume are in its history.
	notes   []string
	notesMu sync.Mutex
	errs    []error
	// Unready are the namespaces whose applications mustn't be started after this command.
	Unready []string
	// digest is nil unless messages are being kept back, and withheld are the warnings that a digest has left out.
	digest   *digest
	withheld []advice.Warning
	// lasting are the warnings that WarnOfState has kept for the end.
	lasting []advice.Warning

	// summary is nil unless there are so many volumes that their progress is summed up.
	summary *summary
	// meter is nil without a Display.
	meter *meter
	// locks is nil until the command has locked its volumes.
	locks *heldLocks
	// LockOnDemand is only set for the volume agent. It locks a volume just before the first write. Work on
	// several volumes has to call it for all of them beforehand.
	LockOnDemand func(context.Context, ...*volume.Side) error
	// LocksBriefly is true for a command that only locks around short writes. Other commands then wait for its locks
	// instead of refusing the volumes.
	LocksBriefly bool
	// IsRestore is true for volume restore. Its locks then tell the volume agents that the volumes are in good hands.
	IsRestore bool
	// WayBack is shown if the command is interrupted after its first write.
	WayBack WayBack
	// unanswered describes a write that has got no answer, by its volume.
	unanswered   sync.Map
	hasSentWrite atomic.Bool
	hasExplained bool
	// isInUse is true once a dry run has listed workloads that have to stop.
	isInUse bool
	// written has the volumes to which a write has been sent.
	written sync.Map
	// abort cancels the context of the command.
	abort context.CancelCauseFunc
}

// Run runs a command, releases its locks and returns its report.
func (o Options) Run(ctx context.Context, command func(context.Context, *Runner) error) Report {
	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	r := &Runner{Options: o, abort: abort, meter: startMeter(ctx, o.Display)}
	r.RecordError(command(ctx, r))
	r.meter.close()
	// A cancelled step only reports the cancellation, so add its cause, such as a lost lock.
	if err, cause := r.Report().Err(), context.Cause(ctx); err != nil && cause != nil && !errors.Is(err, cause) {
		r.RecordError(cause)
	}
	r.summary.stop()
	r.showWithheld()
	r.showLasting()
	if ctx.Err() != nil && r.Report().Err() != nil {
		r.explainInterruption()
	}
	r.Unlock(ctx)
	if o.AfterRun != nil {
		o.AfterRun(r)
	}
	return r.Report()
}

// Change announces a write to one side of a volume, and makes it unless this is a dry run. Every write goes through
// this function, so no protected volume is changed without the lock. what starts with a verb, such as "create
// the PVC".
func (r *Runner) Change(ctx context.Context, s *volume.Side, what string, write func() error) error {
	if r.DryRun {
		r.Say(s, "would %s in %s", what, s.Cluster.Name)
		return nil
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if err := r.checkLocked(ctx, s); err != nil {
		return err
	}
	if !r.IsSummedUp() {
		r.ShowStep(s, "%s: %s", s.Cluster.Name, what)
	}
	err := write()
	r.noteWrite(s, what, err)
	if err != nil {
		return fmt.Errorf("%s in %s: %w", what, s.Cluster.Name, err)
	}
	if r.IsSummedUp() {
		// A write can wait for long, so it only counts when it is done. The same write of all volumes shares a line.
		r.ShowStep(s, "%s: %s", s.Cluster.Name, strings.ReplaceAll(what, cmp.Or(s.ImageName, "IMAGE"), "IMAGE"))
	}
	return nil
}

func (r *Runner) checkLocked(ctx context.Context, s *volume.Side) error {
	if s.IsThrowaway {
		return nil
	}
	if r.locks == nil && r.LockOnDemand != nil {
		if err := r.LockOnDemand(ctx, s); err != nil {
			return err
		}
	}
	return r.locks.check(ctx)
}

// Writer returns Change for one side, in the form that package pvc takes.
func (r *Runner) Writer(s *volume.Side) pvc.Writer {
	return func(ctx context.Context, what string, write func() error) error { return r.Change(ctx, s, what, write) }
}

// RequireConfirmation asks the user a question, and returns an error unless the answer is yes. A dry run doesn't ask.
func (r *Runner) RequireConfirmation(question string) error {
	if r.DryRun {
		return nil
	}
	r.FlushProgress()
	r.EndDigest()
	return r.Confirm(question)
}

// ForLongRequest returns a context for a request to Ceph that takes longer the larger the image is. Such a request may
// take as long as a whole wait.
func (r *Runner) ForLongRequest(ctx context.Context) context.Context {
	return toolbox.WithRequestTimeout(ctx, r.Timeout)
}

// Options are the settings that all commands share.
type Options struct {
	pvc.Selection

	// Only narrows the selection without a word, unless it is nil. It is for a command that consists of others, and has
	// already checked the names and dealt with the remaining volumes.
	Only func(*volume.Volume) bool
	// DryRun runs the checks and prints the writes without making them.
	DryRun bool
	// Verbose shows the progress of each volume, even if there are many.
	Verbose bool
	// Brief leaves out the single steps and the short waits, so that a person can follow the output. The volume agent
	// doesn't set it, because its log should have every write. It must not be combined with Verbose or DryRun.
	Brief bool
	// IsPrelude marks a run that only prepares the next one, so brief output only counts its results.
	IsPrelude bool
	// Timeout limits each wait, and Interval is the time between two checks during a wait.
	Timeout, Interval time.Duration
	// Print shows a line of progress. It has to be safe for concurrent use.
	Print func(line string)
	// PrintWarning shows a warning. It has to be safe for concurrent use. If it is nil, Print shows the warnings too.
	PrintWarning func(advice.Warning)
	// Display shows how far long work has come. If it is nil, that isn't measured.
	Display Display
	// Confirm asks the user a question, and returns an error unless the answer is yes.
	Confirm func(question string) error
	// Ask asks the user a question that --yes doesn't answer. It returns an error if nobody can be asked.
	Ask func(question string) (isYes bool, err error)
	// AcceptedDoubts are the kinds of doubt that the user has accepted in advance.
	AcceptedDoubts []volume.DoubtKind
	// Command is the command as the user has run it. It is the zero value for the volume agent.
	Command advice.Command
	// Holder describes this command to other people who run into its lock.
	Holder string
	// AfterRun is called at the end of each run, of which a command can have several. It can be nil.
	AfterRun func(*Runner)
}

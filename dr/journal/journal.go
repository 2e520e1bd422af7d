// Package journal keeps a record of each rehearsal and failover in the pools of its volumes, and reads those records
// for reports. No command depends on them, so a record that can't be written never fails one.
package journal

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// writeTimeout limits how long the record can delay the end of a command. By then, the command has released its locks,
// and has told the user which volumes are ready.
const writeTimeout = 2 * time.Second

// Begin changes the options so that they follow a command, and returns the function that writes its records, one for
// each namespace. If the command is a part of another one, only that one leaves records.
func Begin(ctx context.Context, o *run.Options, kind records.OperationKind, from, to string) (end func()) {
	if o.DryRun || o.AfterRun != nil {
		return func() {}
	}
	c := &command{
		Kind: kind, From: from, To: to, Began: time.Now().UTC(),
		changed: map[string]bool{},
	}
	confirm, ask := o.Confirm, o.Ask
	o.AfterRun = c.noteRun
	o.Confirm = func(question string) error {
		err := confirm(question)
		c.isDeclined = c.isDeclined || err != nil
		return err
	}
	o.Ask = func(question string) (bool, error) {
		isYes, err := ask(question)
		c.hasHeardNo = c.hasHeardNo || err == nil && !isYes
		return isYes, err
	}
	return func() {
		c.Ended = time.Now().UTC()
		// A command that the user has interrupted leaves a record too.
		ctx, cancel := context.WithTimeoutCause(context.WithoutCancel(ctx), writeTimeout,
			fmt.Errorf("no answer from Ceph within %s", writeTimeout))
		defer cancel()
		// The command has failed for a missing toolbox, and says so itself.
		if err := writeAll(ctx, c.byPool()); err != nil && !errors.Is(err, toolbox.ErrMissing) {
			warn(o, err)
		}
	}
}

func warn(o *run.Options, err error) {
	warning := advice.Warning{Text: fmt.Sprintf("the record of this command may be missing from the report of volume "+
		"status, which doesn't affect any volume: %v", volume.SplitErrors(err)[0])}
	if o.PrintWarning == nil {
		o.Print(warning.String())
		return
	}
	o.PrintWarning(warning)
}

// command is what is known about a command so far.
type command struct {
	// Operation has the fields that are the same for all namespaces.
	records.Operation

	// volumes and err are those of the last run.
	volumes []seenVolume
	err     error
	// changed has the namespaces in which any run has written to a volume.
	changed map[string]bool
	// isDeclined is true if the user hasn't confirmed the command, and hasHeardNo if they have rejected a part of it.
	isDeclined, hasHeardNo bool
}

type seenVolume struct {
	run.Result

	sides []*volume.Side
}

func (c *command) noteRun(r *run.Runner) {
	report := r.Report()
	c.err = errors.Join(report.Errors...)
	if len(r.Volumes) == 0 {
		// This run couldn't find the volumes again, so the success of an earlier one isn't that of the command.
		for i := range c.volumes {
			c.volumes[i].Outcome = run.Stopped
		}
		return
	}
	c.volumes = nil
	for i, v := range r.Volumes {
		if r.HasWrittenTo(v) {
			c.changed[v.Key.Namespace] = true
		}
		if result := report.Results[i]; result.Outcome != run.Skipped && result.Namespace != "" {
			c.volumes = append(c.volumes, seenVolume{Result: result, sides: v.Sides()})
		}
	}
}

// isWorthKeeping leaves out what the user has declined, and the repetition of a command that had already succeeded,
// which would look like a new rehearsal or failover.
func (c *command) isWorthKeeping(op records.Operation) bool {
	if c.isDeclined {
		return false
	}
	return c.changed[op.Namespace] || !HasSucceeded(op) && !c.hasHeardNo
}

// byPool returns the records for each pool that has one of their volumes, in the clusters that the command has read.
func (c *command) byPool() map[pool][]records.Operation {
	found := map[pool][]records.Operation{}
	for _, volumes := range volume.GroupBy(c.volumes, func(v seenVolume) string { return v.Namespace }) {
		var results []run.Result
		var pools []pool
		for _, v := range volumes {
			results = append(results, v.Result)
			for _, s := range v.sides {
				if p := poolOf(s); s.Cluster.Err == nil && s.HasPool() && !slices.Contains(pools, p) {
					pools = append(pools, p)
				}
			}
		}
		if op := sumUp(c.Operation, results, c.err); c.isWorthKeeping(op) {
			for _, p := range pools {
				found[p] = append(found[p], op)
			}
		}
	}
	return found
}

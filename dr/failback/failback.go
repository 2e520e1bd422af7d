// Package failback ends a disaster, for volume failback. It decides which volumes are concerned, whether the records
// show which cluster is outdated, and which volume gets the name of a PVC. Packages resync, protect and failover do all
// the other work.
package failback

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/journal"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/protect"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/resync"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// A failback consists of several runs. The application keeps running in the survivor until the last one asks for its
// stop, and each of them continues after an interruption:
//
//	plan            Only reads (plan.go).
//	resync          Replaces the images that the survivor's records say it has taken over.
//	free the names  Plans again, because a resync can take hours, and sets aside the volumes that have the name of a
//	                PVC which is coming back (names.go).
//	protect         Copies the PVCs that those namespaces have got in the survivor.
//	failover        Moves the old and the new volumes together.
//
// Only the records of the old volumes show that a namespace is taken over, and the failover removes each of them just
// before the promotion. By then, it has demoted all volumes, so the next run finishes with the new ones too. For the
// same reason, a namespace stays in the survivor as a whole if one of its volumes can't leave.

// Run brings the namespaces that the survivor has taken over back to the cluster that has returned, with a planned
// failover that waits for the application to stop.
func Run(ctx context.Context, o run.Options, returned, survivor volume.Cluster, choices failover.Options) run.Report {
	defer journal.Begin(ctx, &o, records.FailbackKind, survivor.Name, returned.Name)()
	f := &failback{Options: o, returned: returned, survivor: survivor, held: map[string][]string{}}
	if f.prepare(ctx) {
		f.move(ctx, choices)
	}
	for _, namespace := range slices.Sorted(maps.Keys(f.held)) {
		f.report.Errors = append(f.report.Errors, obstacle.Refuse("namespace %s stays in %s as a whole, so keep its "+
			"applications running there. These PVCs can't move yet: %s. Deal with their errors and run the command "+
			"again or, %s", namespace, survivor.Name, volume.ListClaims(f.held[namespace], o.Verbose),
			volume.OptOutAdvice))
		f.report.Unready = append(f.report.Unready, namespace)
	}
	slices.Sort(f.report.Unready)
	f.report.Unready = slices.Compact(f.report.Unready)
	return f.report
}

type failback struct {
	run.Options

	returned, survivor volume.Cluster
	plan               *plan
	// held has the PVCs that keep their namespace in the survivor, by that namespace.
	held map[string][]string
	// isPrepared is true if the volumes have needed anything but the move, whether or not this is a dry run.
	isPrepared bool
	report     run.Report
}

// prepare gives the returned cluster a copy and a free name for each volume. It returns whether the move can follow.
func (f *failback) prepare(ctx context.Context) bool {
	planned := f.Run(ctx, func(ctx context.Context, r *run.Runner) (err error) {
		if f.plan, err = readPlan(ctx, r, f.returned, f.survivor); err != nil {
			return err
		}
		return f.plan.explain(r)
	})
	if f.addPrelude(planned); planned.Err() != nil {
		return false
	}
	if len(f.plan.takenOver) == 0 {
		return true
	}
	if !f.resync(ctx) || !f.freeNames(ctx) || !f.protect(ctx) {
		return false
	}
	// The failover would refuse what a dry run has left undone.
	return !f.DryRun || !f.isPrepared
}

// prelude returns the options for a run that prepares some of the volumes.
func (f *failback) prelude(only func(*volume.Volume) bool) run.Options {
	o := f.Options
	o.Only, o.IsPrelude = only, true
	return o
}

func (f *failback) resync(ctx context.Context) bool {
	isOutdated := func(v *volume.Volume) bool { return f.plan.needOf(v) == newCopy }
	if !slices.ContainsFunc(f.plan.volumes, isOutdated) {
		return true
	}
	o := f.prelude(isOutdated)
	// The records have been read without the lock. If they have changed since, nobody may accept that doubt.
	o.Ask = func(string) (bool, error) { return false, errors.ErrUnsupported }
	report := resync.Run(ctx, o, f.survivor, f.returned, false)
	f.isPrepared = true
	f.addPrelude(report)
	return report.Err() == nil
}

func (f *failback) freeNames(ctx context.Context) bool {
	isPlanned := false
	report := f.Run(ctx, func(ctx context.Context, r *run.Runner) error {
		p, err := readPlan(ctx, r, f.returned, f.survivor)
		if err != nil {
			return err
		}
		f.plan, isPlanned = p, true
		r.Volumes = volume.Filter(p.volumes, func(v *volume.Volume) bool { return p.needOf(v) != nothing })
		conflicts, err := p.findConflicts(ctx, r)
		if err == nil && len(conflicts) > 0 {
			f.isPrepared = true
			setAside(ctx, r, conflicts)
		}
		return err
	})
	return f.holdFailed(report) && isPlanned
}

func (f *failback) protect(ctx context.Context) bool {
	lacking := volume.Filter(f.plan.volumes, func(v *volume.Volume) bool {
		// In a dry run, the other volume still has the name.
		isBlocked := f.isHeld(v) || f.DryRun && len(v.Doubts) > 0
		return f.plan.needOf(v) == firstCopy && !isBlocked
	})
	if len(lacking) == 0 {
		return true
	}
	// If a PVC was deleted and created again in the survivor, the standby of its predecessor has to give up the name.
	isConcerned := func(v *volume.Volume) bool {
		hasName := slices.ContainsFunc(lacking, func(other *volume.Volume) bool { return other.Key == v.Key })
		return hasName && f.plan.leavesSurvivor(v)
	}
	f.isPrepared = true
	choices := protect.Options{PrecedesFailover: true}
	return f.holdFailed(protect.Run(ctx, f.prelude(isConcerned), f.survivor, f.returned, choices))
}

// holdFailed keeps the namespace of each volume that a prelude has failed for in the survivor. It returns whether the
// other namespaces can go on.
func (f *failback) holdFailed(report run.Report) bool {
	f.addPrelude(report)
	for _, result := range report.Results {
		if result.Outcome == run.Refused && !slices.Contains(f.held[result.Namespace], result.Claim) {
			f.held[result.Namespace] = append(f.held[result.Namespace], result.Claim)
		}
	}
	hasFailed := slices.ContainsFunc(report.Results, func(r run.Result) bool { return r.Outcome == run.Failed })
	return !hasFailed && len(report.Errors) == 0 && !report.HasExplained
}

func (f *failback) isHeld(v *volume.Volume) bool { return len(f.held[v.Key.Namespace]) > 0 }

// isMoving also decides about volumes that have appeared since the plan.
func (f *failback) isMoving(v *volume.Volume) bool {
	switch {
	case v.To.IsSetAside():
		return false
	case f.isHeld(v):
		// A volume that has been demoted can't stay.
		return f.plan.needOf(v) == promotion
	}
	return f.plan.namespaces.Has(v.Key.Namespace) && !f.plan.stays(v)
}

func (f *failback) move(ctx context.Context, choices failover.Options) {
	comesBack := func(v *volume.Volume) bool { return f.plan.needOf(v) != nothing && f.isMoving(v) }
	if !slices.ContainsFunc(f.plan.volumes, comesBack) {
		return
	}
	o := f.Options
	o.Only, choices.WaitsForStop = f.isMoving, true
	choices.Check = func(v *volume.Volume) error {
		if f.plan.takenOver.Has(v.Key.Namespace) && canGetFirstCopy(v) {
			return obstacle.Refuse("it was created in %s during the failback, and has no copy yet. To bring it back "+
				"with its namespace, run the command again", f.survivor.Name)
		}
		return nil
	}
	if f.isPrepared {
		o.Confirm = func(question string) error {
			if f.Confirm(question) != nil {
				// The usual error would say that nothing was changed.
				return fmt.Errorf("%s has its new copies, but the volumes stay in %s, because you haven't confirmed "+
					"the move", f.returned.Name, f.survivor.Name)
			}
			return nil
		}
	}
	f.add(failover.Planned(ctx, o, f.survivor, f.returned, choices))
}

// addPrelude is add for a run after which no volume is back yet, so that none counts as a success of the failback.
func (f *failback) addPrelude(report run.Report) {
	report.Results = slices.Clone(report.Results)
	for i, result := range report.Results {
		if result.Outcome == run.Succeeded {
			report.Results[i].Outcome = run.Stopped
		}
	}
	f.add(report)
}

// add merges the report of a run into that of the failback. The newest result of a volume counts, unless an earlier one
// has an error or was all that a dry run could do. It gets the notes of the earlier ones.
func (f *failback) add(report run.Report) {
	all := &f.report
	all.Notes, all.Errors = append(all.Notes, report.Notes...), append(all.Errors, report.Errors...)
	all.HasWritten, all.HasExplained = all.HasWritten || report.HasWritten, report.HasExplained
	all.Unready = append(all.Unready, report.Unready...)
	for _, result := range report.Results {
		i := slices.IndexFunc(all.Results, func(earlier run.Result) bool {
			return earlier.Namespace == result.Namespace && earlier.Claim == result.Claim &&
				earlier.Image == result.Image
		})
		if i < 0 {
			all.Results = append(all.Results, result)
			continue
		}
		earlier := all.Results[i]
		hasError := earlier.Outcome == run.Refused || earlier.Outcome == run.Failed
		if !hasError && (earlier.Outcome != run.Planned || result.Outcome != run.Stopped) {
			all.Results[i] = result
		}
		all.Results[i].Notes = slices.Concat(earlier.Notes, result.Notes)
		all.Results[i].Doubts = slices.Concat(earlier.Doubts, result.Doubts)
	}
	slices.SortStableFunc(all.Results, func(a, b run.Result) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Claim, b.Claim))
	})
}

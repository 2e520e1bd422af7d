package failover

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/risk"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has what volume restore checks and says before its first write, and what it says at its end.

func (f *restorer) checkingSteps() []run.Step[*restoreTask] {
	leaves := func(t *restoreTask) bool { return t.goesBack() && t.wasPrimary }
	return []run.Step[*restoreTask]{
		{Name: "lock", All: run.LockBothSides[*restoreTask](f.Runner)},
		{Name: "read", Each: f.read},
		{Name: "choose the data", All: f.choose},
		{Name: "check", Each: f.check},
		{Name: "check for pods", All: f.awaitUnused, When: leaves},
		{Name: "confirm", All: f.showAndConfirm},
	}
}

// read leaves a hidden image as it is, unlike change.Open.
func (f *restorer) read(ctx context.Context, t *restoreTask) error {
	for _, s := range t.Sides() {
		if err := errors.Join(s.CheckUnmanaged(ctx), observe.ReadImage(ctx, s)); err != nil {
			return err
		}
	}
	t.wasPrimary, t.standby.found = t.home.Image.IsPrimary(), t.standby.Image.Phase()
	t.Release = t.FindRelease(time.Now())
	return t.CheckSameData()
}

// choose leaves out the released volumes that the user hasn't named, and chooses the points of the others.
func (f *restorer) choose(ctx context.Context, tasks []*restoreTask) error {
	byListing := map[*state.Listing]*restoreTask{}
	var listings []*state.Listing
	for _, t := range tasks {
		if t.Release != nil && !f.IsNamed(t.Volume) {
			f.Skip(t, "%s. To restore it, run the command with %s", t.DescribeRelease(), t.Arguments())
			continue
		}
		byListing[t.standby.Listing], listings = t, append(listings, t.standby.Listing)
	}
	if len(listings) == 0 {
		return obstacle.Refuse("all selected volumes are released, so name those that you want to restore")
	}
	namespaces, err := state.List(ctx, listings, tasks[0].home.Cluster)
	var wishErr error
	f.wish, wishErr = settleWish(ctx, f.Runner, f.wish, listings)
	for _, n := range namespaces {
		for i, choice := range state.Choose(n, f.wish) {
			byListing[n.Selected[i]].standby.choice = choice
		}
	}
	return errors.Join(err, wishErr)
}

// check refuses a volume that couldn't make the whole trip.
func (f *restorer) check(ctx context.Context, t *restoreTask) error {
	d := &t.standby
	if err := errors.Join(observe.CheckBothMirrored(ctx, t.Pair), t.CheckNotSplit()); err != nil {
		t.needsForce = true
		return err
	}
	if err := f.checkAtHome(ctx, t); err != nil {
		return err
	}
	if d.choice.Err != nil {
		return f.explainNoPoint(ctx, t)
	}
	if !t.goesBack() && !t.isAway() {
		return nil
	}
	if err := checkBothWays(ctx, t); err != nil {
		t.needsForce = true
		return err
	}
	for _, doubt := range d.choice.Doubts {
		t.AddDoubt(doubt)
	}
	return nil
}

// checkAtHome refuses a volume unless it is primary in the first cluster, or an interrupted restore has taken it away.
func (f *restorer) checkAtHome(ctx context.Context, t *restoreTask) error {
	d := &t.standby
	switch phase := t.home.Image.Phase(); {
	case phase == rbd.Primary && t.HasDiverged():
		return t.CheckAgreement()
	case phase == rbd.Primary, phase == rbd.Promoting && d.choice.IsWritten:
		return nil
	case t.isAway() && d.Restore.Returns && d.IsRestoreUnfinished():
		return nil
	}
	inHome, _, err := records.Restores.Get(ctx, t.home, t.home.ImageName)
	if err != nil {
		return err
	}
	swapped := state.Listing{Side: t.home, Restore: inHome}
	switch {
	case inHome.Returns && swapped.IsRestoreUnfinished():
		return advice.Error{
			Err:     obstacle.Refuse("a restore in %s was interrupted. To finish it, run", f.standby),
			Command: f.recommend("restore", f.standby, f.home, inHome.AsOf),
		}
	case d.Image.Phase() == rbd.Primary:
		return advice.Error{
			Err: obstacle.Refuse("it is primary in %s, and the cluster where the application runs comes first",
				f.standby),
			Command: f.recommend("restore", f.standby, f.home, f.wish.AsOf),
		}
	}
	if err := errors.Join(t.home.CheckWritable(), d.CheckWritable()); err != nil {
		return err
	}
	return obstacle.Refuse("it is primary in neither cluster: finish with volume failover")
}

// explainNoPoint also looks in the home cluster, which has points from the time when it was the standby.
func (f *restorer) explainNoPoint(ctx context.Context, t *restoreTask) error {
	err := explainNoPoint(f.Runner, &t.standby)
	own, _ := points.ReadOf(ctx, t.home)
	point, missing := own.AsOf(f.wish.AsOf, f.home)
	if missing != nil || t.isAway() {
		return err
	}
	return advice.Error{
		Err: fmt.Errorf("%w. %s itself has a point of %s, and this goes back to it without moving the volume", err,
			f.home, point),
		Command: f.recommend("failover", f.standby, f.home, f.wish.AsOf, "--force"),
	}
}

// checkBothWays refuses a volume that can't be mirrored in one of the two directions.
func checkBothWays(ctx context.Context, t *restoreTask) error {
	for _, p := range []volume.Pair{t.Pair, t.Reversed()} {
		if err := observe.CheckPools(ctx, p); err != nil {
			return err
		}
		if observe.IsPoolFull(ctx, p.To) {
			return obstacle.Refuse("%s", p.To.DescribeFullPool())
		}
		if err := errors.Join(observe.CheckPeerReadsData(ctx, p), observe.CheckReceiver(ctx, p.To)); err != nil {
			return err
		}
	}
	return nil
}

func (f *restorer) awaitUnused(ctx context.Context, tasks []*restoreTask) error {
	if f.DryRun {
		return run.ShowUsers(ctx, f.Runner, volume.Sources(tasks))
	}
	return run.AwaitUnused(ctx, f.Runner, volume.Sources(tasks))
}

// showAndConfirm shows what each volume gets and loses, and asks unless the command only has to finish.
func (f *restorer) showAndConfirm(ctx context.Context, tasks []*restoreTask) error {
	var changing []*delivery
	for _, t := range volume.Filter(tasks, (*restoreTask).goesBack) {
		changing = append(changing, &t.standby)
	}
	if err := checkCanGoBack(ctx, f.Runner, changing); err != nil {
		return err
	}
	f.BeginDigest(len(tasks))
	defer f.EndDigest()
	for _, t := range tasks {
		if showPoint(f.Runner, &t.standby, f.home); t.goesBack() {
			f.Say(t, "its present data is discarded, and kept as a recovery point in %s", f.standby)
		}
	}
	if len(changing) > 0 {
		showTimes(f.Runner, changing)
		risk.WarnOfPartialGroups(ctx, f.Runner, volume.Destinations(tasks))
	}
	loss := describeWayBack(changing, f.wish.AsOf, time.Now())
	previewLoss(f.Runner, loss)
	if run.SettleDoubts(f.Runner, tasks, "restore these volumes"); f.Report().Err() != nil {
		return errNotForAll
	}
	if len(changing) > 0 {
		if err := f.RequireConfirmation(fmt.Sprintf("%s Restore them in %s?", loss, f.home)); err != nil {
			return err
		}
	}
	f.isConfirmed = true
	return nil
}

// recommend returns a command with --as-of for the same volumes.
func (f *restorer) recommend(name, first, second string, at time.Time, flags ...string) advice.Command {
	return f.Recommend(slices.Concat([]string{name, first, second}, flags,
		[]string{"--as-of", volume.FormatAsOf(at)})...)
}

// conclude says what comes next, or returns that as an error if the command has failed.
func (f *restorer) conclude(ctx context.Context, tasks []*restoreTask) error {
	f.FlushProgress()
	err := f.Report().Err()
	needsForce := seemsDown(err, f.home) ||
		slices.ContainsFunc(tasks, func(t *restoreTask) bool { return t.needsForce })
	switch {
	case ctx.Err() != nil:
	case err == nil && !f.DryRun:
		concludeRestore(ctx, f.Runner, tasks[0].home.Cluster, tasks[0].standby.Cluster)
		f.showUndo(tasks)
	case err == nil:
	case !f.isConfirmed && needsForce:
		return advice.Error{
			Err: obstacle.Refuse("nothing was changed, because a restore needs both clusters and a mirror that works "+
				"in both directions. A forced failover doesn't, but it moves the application to %s, and %s needs a "+
				"resync afterwards", f.standby, f.home),
			Command: f.recommend("failover", f.home, f.standby, f.wish.AsOf, "--force"),
		}
	case f.hasLateWrites && slices.ContainsFunc(tasks, (*restoreTask).goesBack):
		return advice.Error{
			Err:     obstacle.Refuse("%v. To keep them, go back with this command, and stop any client", errLateClient),
			Command: f.Recommend("failover", f.standby, f.home),
		}
	case f.isConfirmed:
		f.ExplainUnfinished()
	default:
		var deliveries []*delivery
		for _, t := range tasks {
			deliveries = append(deliveries, &t.standby)
		}
		return adviseOnOthers(deliveries, "restore", f.home, f.standby, "--as-of", volume.FormatAsOf(f.wish.AsOf))
	}
	return nil //nolint:nilerr // The report already has that error.
}

// showUndo prints the command that brings the discarded data back. That is one for all volumes, unless their data was
// discarded by different runs.
func (f *restorer) showUndo(tasks []*restoreTask) {
	byTime := map[time.Time][]*restoreTask{}
	tasks = volume.Filter(tasks, (*restoreTask).IsActive)
	for _, t := range tasks {
		discarded := t.standby.discardedEarlier()
		if t.standby.discarded != nil {
			discarded = append(discarded, *t.standby.discarded)
		}
		if len(discarded) > 0 {
			at := points.UndoTime(discarded[len(discarded)-1]).UTC()
			byTime[at] = append(byTime[at], t)
		}
	}
	for _, at := range slices.SortedFunc(maps.Keys(byTime), time.Time.Compare) {
		if len(byTime[at]) == len(tasks) {
			undo := pvc.CautionForClaims(claimsOf(f.Volumes)...).Before("To get it back, stop the application and run")
			f.Advise(fmt.Sprintf("The discarded data is a recovery point in %s. %s", f.standby, undo),
				f.recommend("restore", f.home, f.standby, at))
			return
		}
		for _, t := range byTime[at] {
			f.Say(t, "its discarded data is a recovery point in %s. To get it back, run the restore with only %s "+
				"--as-of %s", f.standby, t.Arguments(), volume.FormatAsOf(at))
		}
	}
}

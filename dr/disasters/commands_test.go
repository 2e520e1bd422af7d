package disasters

import (
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/failback"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/rehearse"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func (w *world) direction() string { return w.home.Name + " " + w.standby.Name }

func (w *world) failOver() {
	w.move(invocation{name: "failover", arguments: w.direction(), run: func(c *drtest.Command) run.Report {
		return failover.Planned(w.T.Context(), c.Options, w.home.Cluster(c), w.standby.Cluster(c), c.Choices)
	}})
}

func (w *world) failBack() {
	arguments := w.standby.Name + " " + w.home.Name
	w.move(invocation{name: "failback", arguments: arguments, run: func(c *drtest.Command) run.Report {
		return failback.Run(w.T.Context(), c.Options, w.standby.Cluster(c), w.home.Cluster(c), c.Choices)
	}})
	// The agents have had little time to notice the failback.
	if w.phase == mirroring && w.oneIn(3) {
		w.passSome()
		w.restartMirror()
		w.loseHome()
	}
}

// move runs a command that takes the application to the standby without a loss.
func (w *world) move(i invocation) {
	w.resumeTransfers()
	used := w.mounted
	before := w.home.readAll(used)
	protected := volume.Filter(used, func(d *disk) bool { return w.home.Image(d.id).IsMirrored() })
	w.stopApplication()
	e := w.execute(i)
	w.checkMove(e, before, protected)
	if e.err == nil && !slices.ContainsFunc(protected, w.home.canMount) {
		// The application does without the disks that weren't protected yet.
		w.home, w.standby, w.phase, used = w.standby, w.home, mirroring, protected
	}
	w.resume(used, i.name)
}

// resume starts the application after a command. The run ends if it lacks one of the needed disks, or has none at all.
func (w *world) resume(needed []*disk, command string) {
	w.startApplication()
	if len(w.mounted) == 0 || len(without(needed, w.mounted)) > 0 {
		w.note("the application only has %v, so the run ends", w.mounted)
		w.count("ended early after %s", command)
		w.phase = stuck
	}
}

func without[T comparable](all, others []T) []T {
	return volume.Filter(all, func(one T) bool { return !slices.Contains(others, one) })
}

func (w *world) forced(selected []*disk, asOf time.Time) invocation {
	i := invocation{name: "failover --force", arguments: w.direction(), selected: selected}
	if !asOf.IsZero() {
		i.name, i.arguments = i.name+" --as-of", volume.FormatAsOf(asOf)+" "+i.arguments
	}
	from, to := w.home, w.standby
	i.run = func(c *drtest.Command) run.Report {
		c.Choices.Wish = state.Wish{AsOf: asOf}
		return failover.Forced(w.T.Context(), c.Options, from.Cluster(c), to.Cluster(c), c.Choices)
	}
	return i
}

// force takes the whole namespace over, sometimes after a part of it.
func (w *world) force() {
	selections := [][]*disk{nil}
	copied := volume.Filter(w.disks, func(d *disk) bool { return d.deletedAt == 0 && w.standby.hasCopy(d) })
	if len(copied) > 1 && w.oneIn(3) {
		selections = [][]*disk{{pick(w, copied)}, nil}
	}
	var invocations []invocation
	for _, selected := range selections {
		invocations = append(invocations, w.forced(selected, time.Time{}))
	}
	w.home, w.standby = w.standby, w.home
	// All commands together have to hand out one instant.
	undoubted := data{}
	for n, i := range invocations {
		if n > 0 {
			w.startApplication()
			w.passSome()
		}
		w.takeOver(i, undoubted)
	}
	w.phase = takenOver
	w.resume(nil, "failover --force")
}

// takeOver runs a forced failover without --as-of to the new home, which can already have some of the disks.
func (w *world) takeOver(i invocation, undoubted data) {
	w.stopApplication()
	running := w.home.readAll(volume.Filter(w.disks, w.home.canMount))
	w.checkForced(w.execute(i), i.selected, running, undoubted)
}

// forceAsOf takes some disks over with a listed point, and then the others with their newest data.
func (w *world) forceAsOf() {
	wish, exists := w.pickPoint()
	if !exists {
		return
	}
	asOf, rest := w.forced(wish.selected, wish.asOf), w.forced(nil, time.Time{})
	e := w.executeSqueezed(asOf)
	w.checkChoosable(e, wish)
	if e.err != nil && len(e.succeeded) == 0 {
		return
	}
	got := w.standby.readAll(e.succeeded)
	w.checkPoints(pointsAreChoosable, e, wish, got)
	w.handOut(got)
	w.home, w.standby, w.settled, w.askedFor = w.standby, w.home, nil, got
	w.startApplication()
	w.takeOver(rest, data{})
	w.phase = takenOver
	w.resume(nil, asOf.name)
}

// tryPoints asks for a few listed points with a dry run, each for its disk alone.
func (w *world) tryPoints() {
	listed := w.listPoints()
	for range min(len(listed), 3) {
		p := pick(w, listed)
		i := w.forced([]*disk{p.disk}, p.time)
		i.name, i.isDryRun = "dry run of "+i.name, true
		w.checkChoosable(w.execute(i), pointWish{asOf: p.time, selected: i.selected, isListed: true})
	}
}

// pointWish is a time for --as-of with a selection, which is nil for the whole namespace.
type pointWish struct {
	asOf     time.Time
	selected []*disk
	// isListed is true if status lists a point of exactly this time for each selected disk.
	isListed bool
}

// pickPoint selects the disk of a listed point, all disks that have a point of that time, or the whole namespace.
func (w *world) pickPoint() (pointWish, bool) {
	listed := w.listPoints()
	if len(listed) == 0 {
		return pointWish{}, false
	}
	p := pick(w, listed)
	wish := pointWish{asOf: p.time}
	switch w.random.IntN(3) {
	case 0:
		wish.selected, wish.isListed = []*disk{p.disk}, true
	case 1:
		for _, other := range listed {
			if other.time.Equal(p.time) && !slices.Contains(wish.selected, other.disk) {
				wish.selected, wish.isListed = append(wish.selected, other.disk), true
			}
		}
	}
	return wish, true
}

// restore sometimes goes back to the same time again, with the same disks or with all.
func (w *world) restore() {
	wish, exists := w.pickPoint()
	if !exists {
		return
	}
	w.restoreTo(wish)
	if w.phase == stuck || !w.oneIn(3) {
		return
	}
	w.passSome()
	if wish.isListed = false; w.oneIn(2) {
		wish.selected = nil
	}
	w.count("restore: repeated")
	w.restoreTo(wish)
}

func (w *world) restoreTo(wish pointWish) {
	w.resumeTransfers()
	used := w.mounted
	w.stopApplication()
	e := w.executeSqueezed(invocation{
		name: "restore", arguments: w.direction() + " --as-of " + volume.FormatAsOf(wish.asOf), selected: wish.selected,
		run: func(c *drtest.Command) run.Report {
			return failover.Restore(w.T.Context(), c.Options, w.home.Cluster(c), w.standby.Cluster(c),
				state.Wish{AsOf: wish.asOf})
		},
	})
	got := w.home.readAll(e.succeeded)
	w.checkPoints(restoreGivesThePoint, e, wish, got)
	w.handOut(got)
	w.resume(used, "restore")
}

// rehearse starts a rehearsal of the present data or of a point, and ends it.
func (w *world) rehearse() {
	ctx := w.T.Context()
	w.resumeTransfers()
	wish, isOfPoint := w.pickPoint()
	i := invocation{name: "rehearse", arguments: w.direction(), run: func(c *drtest.Command) run.Report {
		w.keepWriting(c)
		return rehearse.Start(ctx, c.Options, w.home.Cluster(c), w.standby.Cluster(c), "trial")
	}}
	if isOfPoint = isOfPoint && w.oneIn(2); isOfPoint {
		i.name, i.arguments = "rehearse --as-of", volume.FormatAsOf(wish.asOf)+" "+i.arguments
		i.selected = wish.selected
		i.run = func(c *drtest.Command) run.Report {
			return rehearse.StartAsOf(ctx, c.Options, w.home.Name, w.standby.Cluster(c), "trial",
				state.Wish{AsOf: wish.asOf})
		}
	}
	e := w.execute(i)
	got := data{}
	for _, d := range e.succeeded {
		got[d] = instantOf(w.standby.ReadImage(w.standby.RehearsedImage(d.claim)))
		// A rehearsal puts no data at risk, so it warns where the other commands have a doubt.
		if strings.Contains(e.output, "may not fit together") {
			e.doubts[d] = append(e.doubts[d], volume.NoSetDoubt)
			w.count("%s: warned of a volume without a set", i.name)
		}
	}
	if isOfPoint {
		w.checkPoints(pointsAreChoosable, e, wish, got)
	} else {
		w.checkOneInstant(e, got, data{})
	}
	w.execute(invocation{name: "end-rehearsal", arguments: w.standby.Name, run: func(c *drtest.Command) run.Report {
		c.Namespace = "trial"
		return rehearse.End(ctx, c.Options, w.standby.Cluster(c))
	}})
}

package disasters

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// property is a promise of the volume commands.
type property string

const (
	groupHasOneInstant   property = "(a) a group gets one instant, unless a doubt was accepted"
	failoversGoForward   property = "(b) no failover returns by default to before an earlier one"
	pointsAreChoosable   property = "(c) each listed point can be chosen, and has its bytes"
	movesLoseNothing     property = "(d) a move loses no write, and leaves no protected PVC behind"
	restoreGivesThePoint property = "(e) a restored volume has the bytes of the point"
	quietGivesASet       property = "(f) after three quiet intervals, there is a recent set"
	poolsNeverFill       property = "(g) no command and no point fills a pool"
)

// maxSetAge is what counts as recent: the newest set, or the one before it if the newest was still on its way.
const maxSetAge = interval + (stepsPerRound+1)*step

// instant numbers the writes of the application, from 1.
type instant int

// torn is the instant of a disk that has the data of several writes, or of none.
const torn instant = -1

// instantOf ignores the zeros that a disk has at its end if it has grown since the write.
func instantOf(content drtest.Content) instant {
	for len(content) > firstObjects && content[len(content)-1] == "" {
		content = content[:len(content)-1]
	}
	n, err := strconv.Atoi(content[0])
	if err != nil || len(slices.Compact(content)) > 1 {
		return torn
	}
	return instant(n)
}

// data says which instant each of some disks has.
type data map[*disk]instant

func (s *site) readAll(disks []*disk) data {
	found := data{}
	for _, d := range disks {
		found[d] = instantOf(s.Read(d.id))
	}
	return found
}

func (all data) disks() []*disk {
	return slices.SortedFunc(maps.Keys(all), func(a, b *disk) int { return strings.Compare(a.id, b.id) })
}

func (all data) String() string {
	var parts []string
	for _, d := range all.disks() {
		parts = append(parts, fmt.Sprintf("%s=#%d", d, all[d]))
	}
	return strings.ReplaceAll(strings.Join(parts, " "), "#-1", "torn")
}

// point is a recovery point that status has listed, with the instant that its image had then.
type point struct {
	disk    *disk
	time    time.Time
	instant instant
}

// handout is the data that a command has given to a disk. All other instants up to last are history from then on.
type handout struct{ given, last instant }

// oracle is what the test remembers to judge the commands by.
type oracle struct {
	// writtenAt has the true time of each instant.
	writtenAt []time.Time
	handouts  map[*disk]handout
	// mixtures are states with several instants that the application has really had, as after the restore of one disk.
	mixtures []data
	points   []point
	// askedFor is what --as-of has given to some disks in this outage. The others may follow them there by default.
	askedFor data
	// settled are the disks that had their copies three quiet intervals before lostAt.
	settled                          []*disk
	lostAt                           time.Time
	hasHadWrongClock, hasHadFarClock bool
}

func newOracle() oracle {
	return oracle{writtenAt: make([]time.Time, 1), handouts: map[*disk]handout{}}
}

func (o *oracle) now() instant { return instant(len(o.writtenAt) - 1) }

// check counts each check, so that the log shows how much a run has proved.
func (w *world) check(p property, holds bool, format string, args ...any) {
	if w.count("checked %s", p); holds {
		return
	}
	w.count("VIOLATED %s", p)
	violation := fmt.Sprintf("%s: %s", p, fmt.Sprintf(format, args...))
	w.violations = append(w.violations, violation)
	w.note("VIOLATED %s", violation)
}

// handOut notes what a command has given to the disks, before the application writes to them again.
func (w *world) handOut(got data) {
	for d, given := range got {
		w.handouts[d] = handout{given: given, last: w.now()}
	}
	for _, s := range w.sites() {
		if !s.IsDown.Load() {
			w.mixtures = append(w.mixtures, s.readAll(volume.Filter(w.disks, s.canMount)))
		}
	}
}

// listPoints returns the points that status lists in the standby for the disks that can fail over to it.
func (w *world) listPoints() (listed []point) {
	for _, status := range w.Command().ReadStatus(0).Volumes {
		d := w.diskOf(status.Image)
		for _, points := range status.RecoveryPoints {
			if d == nil || points.Cluster != w.standby.Name {
				continue
			}
			for _, summary := range points.List {
				p := point{disk: d, time: summary.Time, instant: instantOf(w.standby.ReadImage(summary.Image))}
				w.points = append(w.points, p)
				if d.deletedAt == 0 && !w.standby.canMount(d) && !w.standby.hasNamesake(d) {
					listed = append(listed, p)
				}
			}
		}
	}
	return listed
}

// checkOneInstant adds the disks without a doubt to undoubted, which have to fit together.
func (w *world) checkOneInstant(e ending, got, undoubted data) {
	if len(got) == 0 {
		return
	}
	w.note("the bytes are %s", got)
	for d, at := range got {
		if len(e.doubts[d]) == 0 {
			undoubted[d] = at
		}
	}
	if len(undoubted) > 0 {
		w.check(groupHasOneInstant, w.fitTogether(undoubted), "no doubt was raised for %s", undoubted)
	}
}

func (w *world) fitTogether(got data) bool {
	instants := slices.Collect(maps.Values(got))
	if slices.Contains(instants, torn) {
		return false
	}
	newest := slices.Max(instants)
	// The application had given up a disk whose PVC it had deleted by then.
	needed := volume.Filter(got.disks(), func(d *disk) bool { return d.deletedAt == 0 || d.deletedAt >= newest })
	isMixture := func(mixture data) bool {
		return !slices.ContainsFunc(needed, func(d *disk) bool { return got[d] != mixture[d] })
	}
	return !slices.ContainsFunc(needed, func(d *disk) bool { return got[d] != newest }) ||
		slices.ContainsFunc(w.mixtures, isMixture)
}

// checkForced judges a forced failover without --as-of to the new home, where running was in use before.
func (w *world) checkForced(e ending, selected []*disk, running, undoubted data) {
	for _, d := range running.disks() {
		has := instantOf(w.home.Read(d.id))
		w.check(failoversGoForward, has == running[d], "%s was in use with #%d, and has #%d", d, running[d], has)
	}
	got := w.home.readAll(without(volume.Filter(w.disks, w.home.canMount), running.disks()))
	w.checkOneInstant(e, got, undoubted)
	for _, d := range got.disks() {
		// The doubt about a set doesn't say that the data is outdated.
		isAgreed := slices.Contains(e.doubts[d], volume.OutdatedDoubt) || w.followsAsOf(d, got[d])
		if earlier, exists := w.handouts[d]; exists && !isAgreed {
			w.check(failoversGoForward, got[d] == earlier.given || got[d] > earlier.last || got[d] == torn,
				"%s has #%d, although it was given #%d after #%d", d, got[d], earlier.given, earlier.last)
		}
	}
	for _, d := range without(w.settled, running.disks()) {
		if selected == nil || slices.Contains(selected, d) {
			isRecent := got[d] > 0 && w.lostAt.Sub(w.writtenAt[got[d]]) <= maxSetAge
			// These agents don't verify, so a copy whose transfer was resumed stays suspect. That doesn't cost its set.
			doubts := without(e.doubts[d], []volume.DoubtKind{volume.UnverifiedDoubt})
			w.check(quietGivesASet, isRecent && len(doubts) == 0, "%s has #%d and the doubts %v", d, got[d], doubts)
		}
	}
	w.handOut(got)
}

func (w *world) followsAsOf(d *disk, has instant) bool {
	return slices.ContainsFunc(w.askedFor.disks(), func(other *disk) bool {
		return w.fitTogether(data{d: has, other: w.askedFor[other]})
	})
}

// checkMove judges a planned failover or a failback to the standby.
func (w *world) checkMove(e ending, before data, protected []*disk) {
	moved := w.standby.readAll(volume.Filter(before.disks(), w.standby.canMount))
	// After a failure, the cluster that has returned can still have its own, outdated images.
	maps.DeleteFunc(moved, func(d *disk, _ instant) bool { return e.err != nil && w.home.canMount(d) })
	for _, d := range moved.disks() {
		w.check(movesLoseNothing, moved[d] == before[d], "%s had #%d, and has #%d", d, before[d], moved[d])
	}
	if e.err == nil {
		left := without(protected, moved.disks())
		w.check(movesLoseNothing, len(left) == 0, "exit 0, but %v can't be written in %s", left, w.standby.Name)
	}
	w.handOut(moved)
}

func (w *world) checkChoosable(e ending, wish pointWish) {
	if isExcused := w.spaceRandom != nil && e.lacksRoom(); wish.isListed && !isExcused {
		w.check(pointsAreChoosable, e.err == nil, "%v can't get %s", wish.selected, volume.FormatAsOf(wish.asOf))
	}
}

// checkPoints judges the data that a command with --as-of has reported success for. If the selected disks don't all
// have a point of that very time, an earlier one is right too.
func (w *world) checkPoints(p property, e ending, wish pointWish, got data) {
	w.checkOneInstant(e, got, data{})
	for _, d := range got.disks() {
		isWanted := func(listed point) bool {
			isInTime := listed.time.Equal(wish.asOf) || !wish.isListed && listed.time.Before(wish.asOf)
			return listed.disk == d && listed.instant == got[d] && isInTime
		}
		if !slices.ContainsFunc(w.points, isWanted) {
			// The agent can have taken the point between two runs.
			w.listPoints()
		}
		// Times are cut off after the second.
		isLater := got[d] > 0 && !w.hasHadWrongClock && w.writtenAt[got[d]].After(wish.asOf.Add(time.Second))
		w.check(p, slices.ContainsFunc(w.points, isWanted) && got[d] != torn && !isLater,
			"%s has #%d, which isn't its point as of %s", d, got[d], volume.FormatAsOf(wish.asOf))
	}
}

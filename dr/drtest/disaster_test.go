package drtest

import (
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// victim is a volume in a disaster, with the newest state that has arrived in full.
type victim struct {
	*world
	cutPoint

	name string
	// lastWrite is the write of the forced failover after which it is killed, or zero.
	lastWrite int
	want      content
	wantTime  time.Time
	// older is the state before want.
	older content
}

// cutPoint is a moment at which the link can be cut.
type cutPoint struct {
	// flags are those of rbd create.
	flags []string
	// history has the labels of the copies that arrive in full. The first is that of protect.
	history []string
	// prepare follows the history. begin starts what is under way when the link is cut, and afterCut follows that.
	prepare, begin, afterCut func(v *victim)
	// isKilled selects the points at which the command is also killed at each of its writes.
	isKilled bool
	// isRefused is true if no consistent data has arrived, and getsOlder if the interrupted copy destroys the newest.
	isRefused, getsOlder bool
	// isOnlyInModel is true if the test can't bring real Ceph into this state.
	isOnlyInModel bool
}

func snapshotInEast(v *victim) { v.east.snapshot(v.name) }

func enableMirroring(v *victim) { v.east.rbd("mirror image enable pool/%s snapshot", imageOf(v.name)) }

func writeLost(v *victim) { v.east.write(v.name, "lost") }

func writeWithUserSnapshot(v *victim) {
	writeLost(v)
	v.east.rbd("snap create pool/%s@backup", imageOf(v.name))
}

// leaveOrphan gives the model the state after an admin has tried a forced promotion with rbd, and has given up. The
// image then has one more snapshot, because of which Ceph no longer rolls it back.
func leaveOrphan(v *victim) {
	v.model.edit(func() {
		west := v.model.west
		west.snapshot(west.images[imageOf(v.name)], "non_primary", "non-primary")
	})
	require.Equal(v.t, rbd.Orphaned, v.west.image(v.name).Phase())
}

// onlyLayering creates an image like Rook's example of a StorageClass does.
var onlyLayering = []string{"--image-feature=layering"}

var cutPoints = map[string]cutPoint{
	"first":   {prepare: writeLost, begin: enableMirroring, isRefused: true},
	"second":  {history: []string{"A"}, prepare: writeLost, begin: snapshotInEast, isKilled: true},
	"later":   {history: []string{"A", "B", "C"}, prepare: writeLost, begin: snapshotInEast},
	"between": {history: []string{"A", "B"}, prepare: writeLost, isKilled: true},
	"planned": {
		history: []string{"A", "B"}, prepare: writeLost, isKilled: true,
		begin: func(v *victim) { v.east.rbd("mirror image demote pool/%s", imageOf(v.name)) },
	},
	"layering-second": {flags: onlyLayering, history: []string{"A"}, prepare: writeLost, begin: snapshotInEast},
	"layering-planned": {
		flags: onlyLayering, history: []string{"A", "B"}, prepare: writeLost,
		begin: func(v *victim) { v.east.rbd("mirror image demote pool/%s", imageOf(v.name)) },
	},
	"striped-with-data-pool": {
		flags:   []string{"--stripe-unit=1024", "--stripe-count=3", "--data-pool=data"},
		history: []string{"A", "B"}, prepare: writeLost, begin: snapshotInEast,
	},
	"tried-with-rbd": {
		history: []string{"A", "B"}, prepare: writeLost, begin: snapshotInEast,
		afterCut: leaveOrphan, isOnlyInModel: true,
	},
	// The copy hasn't reached the only object that has changed. With fast-diff, it would go there directly.
	"nothing-written": {
		flags: onlyLayering, history: []string{"A", "B"}, begin: snapshotInEast,
		prepare: func(v *victim) {
			changes := append(make([]*string, objectCount-1), new("lost"))
			require.NoError(v.t, v.east.Write(v.t.Context(), imageOf(v.name), changes, false))
		},
	},
	"grown": {history: []string{"A", "B"}, begin: snapshotInEast, prepare: func(v *victim) {
		v.east.rbd("resize pool/%s --size=%dK", imageOf(v.name), 2*objectCount*objectSize>>10)
		writeLost(v)
	}},
	"after-resync": {history: []string{"A"}, begin: snapshotInEast, prepare: func(v *victim) {
		v.command(v.name).must(forceWest)
		v.west.write(v.name, "discarded")
		v.want = v.east.write(v.name, "kept")
		v.command(v.name).must(discardNewerWest)
		v.wantTime = rbd.ParseTime(v.east.image(v.name).Newest().Timestamp)
		writeLost(v)
	}},
	"during-resync": {
		history: []string{"A"}, isRefused: true, prepare: writeLost,
		begin: func(v *victim) { v.west.rbd("mirror image resync pool/%s", imageOf(v.name)) },
	},
	"after-failback": {history: []string{"A"}, begin: snapshotInEast, prepare: func(v *victim) {
		v.command(v.name).must(toWest)
		v.want = v.west.write(v.name, "west")
		v.command(v.name).must(toEast)
		v.wantTime = rbd.ParseTime(v.mirror(v.east, v.west, v.name).Timestamp)
		writeLost(v)
	}},
	"user-snapshot": {
		history: []string{"A", "B"}, prepare: writeWithUserSnapshot, begin: snapshotInEast, getsOlder: true,
	},
	"user-snapshot-second": {
		history: []string{"A"}, prepare: writeWithUserSnapshot, begin: snapshotInEast, isRefused: true,
	},
}

var onlyMainCutPoints = flag.Bool("main-cut-points", false,
	"only cut the link at the main points, and only kill the forced failover of a half-copied image")

// mainCutPoints cover each way in which a forced failover can end.
var mainCutPoints = []string{"first", "second", "later", "between", "planned", "layering-second", "user-snapshot"}

// maxForceWrites is more than the number of writes of a forced failover of one volume.
const maxForceWrites = 12

func (v *victim) live() {
	v.east.provision(v.name, v.name, v.flags...)
	for i, label := range v.history {
		v.older, v.want = v.want, v.east.write(v.name, label)
		if i == 0 {
			v.command(v.name).must(protectEvery("1d"))
		} else {
			v.mirror(v.east, v.west, v.name)
		}
		v.wantTime = rbd.ParseTime(v.east.image(v.name).Newest().Timestamp)
		// This tells a fault of rbd-mirror from one of the forced failover.
		requireData(v.t, v.want, v.west.read(v.name), "Ceph's copy "+label+" of "+v.name)
	}
	if len(v.history) > 0 {
		// The first report takes up to 30 seconds. Without it, a forced failover can only show an upper bound.
		v.await("rbd-mirror reports on "+v.name, func() bool {
			return v.west.image(v.name).Report.State == rbd.Replaying
		})
	}
}

// strike cuts the link when all copies are under way, and have been for long enough to change the images.
func strike(w *world, victims []*victim) {
	require.NoError(w.t, w.link.Slow(w.t.Context()))
	copying := slices.DeleteFunc(slices.Clone(victims), func(v *victim) bool { return v.begin == nil })
	together(w.t, copying, func(v *victim) { v.begin(v) })
	for _, v := range copying {
		w.await(v.name+" is being copied", func() bool { return w.west.image(v.name).IsHalfCopied() })
	}
	time.Sleep(8 * time.Second)
	w.disaster()
	for _, v := range copying {
		require.True(w.t, w.west.image(v.name).IsHalfCopied(), "%s was copied before the link was cut", v.name)
		if v.afterCut != nil {
			v.afterCut(v)
		}
	}
}

// checkOutput requires the time of the data. An upper bound is only accepted if rbd-mirror can't report it.
func (v *victim) checkOutput(output string, mayBeUpperBound bool) {
	shown := regexp.MustCompile(`(?m)^`+v.name+`: west has the data as of (some time before )?(\S+)$`).
		FindAllStringSubmatch(output, -1)
	require.NotEmpty(v.t, shown, "%s in:\n%s", v.name, output)
	for _, match := range shown {
		at, err := time.Parse(time.RFC3339, match[2])
		require.NoError(v.t, err)
		if match[1] != "" && mayBeUpperBound {
			require.False(v.t, at.Before(v.wantTime), "%s has newer data than %s", v.name, match[0])
		} else {
			require.Equal(v.t, v.name+": west has the data as of "+v.wantTime.Format(time.RFC3339), match[0])
		}
	}
}

// checkMountable is a pod that waits for the volume.
func (v *victim) checkMountable() bool {
	isMountable := v.west.isMountable(v.name)
	if isMountable {
		requireData(v.t, v.want, v.west.read(v.name), v.name)
	}
	return isMountable
}

func (v *victim) forceTwice() {
	killed := v.command(v.name)
	killed.lastWrite = v.lastWrite
	err := forceWest(killed)
	if v.lastWrite == maxForceWrites {
		require.NoError(v.t, err, "raise maxForceWrites:\n%s", killed.output())
	}
	if v.checkMountable() {
		v.want = v.west.write(v.name, "pod")
	}
	output := killed.output() + v.command(v.name).must(forceWest)
	require.True(v.t, v.checkMountable(), output)
	v.checkOutput(output, true)
}

func testDisaster(t *testing.T, w *world) {
	t.Helper()
	var victims, whole, killed []*victim
	for name, point := range cutPoints {
		switch {
		case w.model == nil && point.isOnlyInModel,
			w.model != nil && w.model.isFixed && strings.HasPrefix(name, "user-snapshot"),
			*onlyMainCutPoints && !slices.Contains(mainCutPoints, name):
			continue
		case *onlyMainCutPoints:
			point.isKilled = name == "second"
		}
		whole = append(whole, &victim{world: w, cutPoint: point, name: name})
		for write := 1; point.isKilled && write <= maxForceWrites; write++ {
			v := &victim{world: w, cutPoint: point, name: fmt.Sprint(name, "-", write), lastWrite: write}
			killed = append(killed, v)
		}
	}
	victims = slices.Concat(whole, killed)
	together(t, victims, (*victim).live)
	// A preparation can restart rbd-mirror, which would damage the copies that are under way. See
	// findings/rbd-mirror-skips-an-object-when-it-resumes.sh.
	together(t, victims, func(v *victim) { v.prepare(v) })
	strike(w, victims)

	c := w.command()
	c.Verbose = true
	for _, v := range whole {
		c.Names = append(c.Names, v.name)
		if v.getsOlder {
			v.want = v.older
		}
	}
	err := forceWest(c)
	t.Log(c.output(), err)
	require.Len(t, c.questions, 1)
	for _, v := range whole {
		if v.isRefused {
			const refusal = `(?m)^(there is no PVC or protected volume %[1]s |%[1]s: west has no complete copy)`
			require.Regexp(t, fmt.Sprintf(refusal, v.name), err.Error())
			require.False(t, w.west.isMountable(v.name), v.name)
			continue
		}
		require.True(t, v.checkMountable(), v.name)
		// rbd-mirror stops reporting the time once it has noticed an attempt to promote.
		v.checkOutput(c.output(), v.getsOlder || v.afterCut != nil)
		if v.getsOlder {
			require.Contains(t, c.output(), v.name+": warning")
		}
	}
	together(t, killed, (*victim).forceTwice)
	for _, v := range victims {
		require.False(t, w.west.imageNamed(savedImageOf(v.name)).Exists(), v.name)
	}

	// East must not build on what it has, not even if it had demoted its image.
	w.repair()
	repaired := slices.DeleteFunc(whole, func(v *victim) bool { return v.isRefused })
	c = w.command()
	for _, v := range repaired {
		c.Names = append(c.Names, v.name)
	}
	require.NotContains(t, c.must(discardEast), "warning")
	for _, v := range repaired {
		requireData(t, v.want, w.east.read(v.name), v.name+" in east")
	}
}

func TestVolumeHasTheDataOfTheTimeShown(t *testing.T) {
	t.Parallel()
	withEachCeph(t, testDisaster)
	t.Run("model of a Ceph whose snapshots don't lag", func(t *testing.T) {
		withModel(t, func(t *testing.T, w *world) {
			w.model.edit(func() { w.model.isFixed = true })
			testDisaster(t, w)
		})
	})
}

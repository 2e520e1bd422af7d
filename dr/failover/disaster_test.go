package failover_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// victim is a volume in a disaster, with the newest state that has arrived in full.
type victim struct {
	*drtest.World
	cut

	name string
	// lastWrite is the write of the forced failover after which it is killed, or zero.
	lastWrite int
	want      drtest.Content
	wantTime  time.Time
	// older is the state before want.
	older drtest.Content
}

// cut is a moment at which the link can be cut.
type cut struct {
	// flags are those of rbd create.
	flags []string
	// history has the labels of the copies that arrive in full. The first is that of protect.
	history []string
	// prepare follows the history. begin starts what is under way when the link is cut, and afterCut follows that.
	prepare, begin, afterCut func(v *victim)
	// isKilled selects the cuts after which the command is also killed at each of its writes.
	isKilled bool
	// isRefused is true if no consistent data has arrived, and getsOlder if the interrupted copy destroys the newest.
	isRefused, getsOlder bool
	// isOnlyInModel is true if the test can't bring real Ceph into this state.
	isOnlyInModel bool
}

func snapshotInEast(v *victim) { v.East.Snapshot(v.name) }

func enableMirroring(v *victim) {
	v.East.RBD("mirror image enable pool/%s snapshot", drtest.ImageOf(v.name))
}

func writeLost(v *victim) { v.East.Write(v.name, "lost") }

func writeWithUserSnapshot(v *victim) {
	writeLost(v)
	v.East.RBD("snap create pool/%s@backup", drtest.ImageOf(v.name))
}

// leaveOrphan gives the model the state after an admin has tried a forced promotion with rbd, and has given up. The
// image then has one more snapshot, because of which Ceph no longer rolls it back.
func leaveOrphan(v *victim) {
	v.Model.Edit(func() {
		west := v.Model.West
		west.Snapshot(west.Images[drtest.ImageOf(v.name)], "non_primary", "non-primary")
	})
	require.Equal(v.T, rbd.Orphaned, v.West.Image(v.name).Phase())
}

var allCuts = map[string]cut{
	"first":   {prepare: writeLost, begin: enableMirroring, isRefused: true},
	"second":  {history: []string{"A"}, prepare: writeLost, begin: snapshotInEast, isKilled: true},
	"later":   {history: []string{"A", "B", "C"}, prepare: writeLost, begin: snapshotInEast},
	"between": {history: []string{"A", "B"}, prepare: writeLost, isKilled: true},
	"planned": {
		history: []string{"A", "B"}, prepare: writeLost, isKilled: true,
		begin: func(v *victim) { v.East.RBD("mirror image demote pool/%s", drtest.ImageOf(v.name)) },
	},
	"layering-second": {flags: drtest.OnlyLayering, history: []string{"A"}, prepare: writeLost, begin: snapshotInEast},
	"layering-planned": {
		flags: drtest.OnlyLayering, history: []string{"A", "B"}, prepare: writeLost,
		begin: func(v *victim) { v.East.RBD("mirror image demote pool/%s", drtest.ImageOf(v.name)) },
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
		flags: drtest.OnlyLayering, history: []string{"A", "B"}, begin: snapshotInEast,
		prepare: func(v *victim) {
			changes := append(make([]*string, drtest.ObjectCount-1), new("lost"))
			require.NoError(v.T, v.East.WriteObjects(v.T.Context(), drtest.ImageOf(v.name), changes, false))
		},
	},
	"grown": {history: []string{"A", "B"}, begin: snapshotInEast, prepare: func(v *victim) {
		v.East.RBD("resize pool/%s --size=%dK", drtest.ImageOf(v.name), 2*drtest.ObjectCount*drtest.ObjectSize>>10)
		writeLost(v)
	}},
	"after-resync": {history: []string{"A"}, begin: snapshotInEast, prepare: func(v *victim) {
		v.Command(v.name).Must(drtest.ForceWest)
		v.West.Write(v.name, "discarded")
		v.want = v.East.Write(v.name, "kept")
		v.Command(v.name).Must(drtest.DiscardNewerWest)
		v.wantTime = rbd.ParseTime(v.East.Image(v.name).Newest().Timestamp)
		writeLost(v)
	}},
	"during-resync": {
		history: []string{"A"}, isRefused: true, prepare: writeLost,
		begin: func(v *victim) { v.West.RBD("mirror image resync pool/%s", drtest.ImageOf(v.name)) },
	},
	"after-failback": {history: []string{"A"}, begin: snapshotInEast, prepare: func(v *victim) {
		v.Command(v.name).Must(drtest.ToWest)
		v.want = v.West.Write(v.name, "west")
		v.Command(v.name).Must(drtest.ToEast)
		v.wantTime = rbd.ParseTime(v.Mirror(v.East, v.West, v.name).Timestamp)
		writeLost(v)
	}},
	"user-snapshot": {
		history: []string{"A", "B"}, prepare: writeWithUserSnapshot, begin: snapshotInEast, getsOlder: true,
	},
	"user-snapshot-second": {
		history: []string{"A"}, prepare: writeWithUserSnapshot, begin: snapshotInEast, isRefused: true,
	},
}

// onlyMainCuts makes `make e2e-volumes-short` only cut the link at the main moments, and only kill the forced failover
// of a half-copied image. It isn't a flag, because that target also runs the tests of another package.
var onlyMainCuts = os.Getenv("ROOK_CLUSTERSET_MAIN_CUTS") != ""

// mainCuts cover each way in which a forced failover can end.
var mainCuts = []string{"first", "second", "later", "between", "planned", "layering-second", "user-snapshot"}

// maxForceWrites is more than the number of writes of a forced failover of one volume.
const maxForceWrites = 12

func (v *victim) live() {
	v.East.Provision(v.name, v.name, v.flags...)
	for i, label := range v.history {
		v.older, v.want = v.want, v.East.Write(v.name, label)
		if i == 0 {
			v.Command(v.name).Must(drtest.ProtectEvery("1d"))
		} else {
			v.Mirror(v.East, v.West, v.name)
		}
		v.wantTime = rbd.ParseTime(v.East.Image(v.name).Newest().Timestamp)
		// This tells a fault of rbd-mirror from one of the forced failover.
		drtest.RequireData(v.T, v.want, v.West.Read(v.name), "Ceph's copy "+label+" of "+v.name)
	}
	if len(v.history) > 0 {
		// The first report takes up to 30 seconds. Without it, a forced failover can only show an upper bound.
		v.Await("rbd-mirror reports on "+v.name, func() bool {
			return v.West.Image(v.name).Report.State == rbd.Replaying
		})
	}
}

// strike cuts the link when all copies are under way, and have been for long enough to change the images.
func strike(w *drtest.World, victims []*victim) {
	require.NoError(w.T, w.Link.Slow(w.T.Context()))
	copying := slices.DeleteFunc(slices.Clone(victims), func(v *victim) bool { return v.begin == nil })
	drtest.Together(w.T, copying, func(v *victim) { v.begin(v) })
	for _, v := range copying {
		w.Await(v.name+" is being copied", func() bool { return w.West.Image(v.name).IsHalfCopied() })
	}
	time.Sleep(8 * time.Second)
	w.Disaster()
	for _, v := range copying {
		require.True(w.T, w.West.Image(v.name).IsHalfCopied(), "%s was copied before the link was cut", v.name)
		if v.afterCut != nil {
			v.afterCut(v)
		}
	}
}

// checkOutput requires the time of the data. An upper bound is only accepted if rbd-mirror can't report it.
func (v *victim) checkOutput(output string, mayBeUpperBound bool) {
	shown := regexp.MustCompile(`(?m)^`+v.name+`: west has the data as of (some time before )?(\S+)$`).
		FindAllStringSubmatch(output, -1)
	require.NotEmpty(v.T, shown, "%s in:\n%s", v.name, output)
	for _, match := range shown {
		at, err := time.Parse(time.RFC3339, match[2])
		require.NoError(v.T, err)
		if match[1] != "" && mayBeUpperBound {
			require.False(v.T, at.Before(v.wantTime), "%s has newer data than %s", v.name, match[0])
		} else {
			require.Equal(v.T, v.name+": west has the data as of "+v.wantTime.Format(time.RFC3339), match[0])
		}
	}
}

// checkMountable is a pod that waits for the volume.
func (v *victim) checkMountable() bool {
	isMountable := v.West.IsMountable(v.name)
	if isMountable {
		drtest.RequireData(v.T, v.want, v.West.Read(v.name), v.name)
	}
	return isMountable
}

func (v *victim) forceTwice() {
	killed := v.Command(v.name)
	killed.LastWrite = v.lastWrite
	err := drtest.ForceWest(killed)
	if v.lastWrite == maxForceWrites {
		require.NoError(v.T, err, "raise maxForceWrites:\n%s", killed.Output())
	}
	if v.checkMountable() {
		v.want = v.West.Write(v.name, "pod")
	}
	output := killed.Output() + v.Command(v.name).Must(drtest.ForceWest)
	require.True(v.T, v.checkMountable(), output)
	v.checkOutput(output, true)
}

func testDisaster(t *testing.T, w *drtest.World) {
	t.Helper()
	var victims, whole, killed []*victim
	for name, moment := range allCuts {
		switch {
		case w.Model == nil && moment.isOnlyInModel,
			w.Model != nil && w.Model.IsFixed && strings.HasPrefix(name, "user-snapshot"),
			onlyMainCuts && !slices.Contains(mainCuts, name):
			continue
		case onlyMainCuts:
			moment.isKilled = name == "second"
		}
		whole = append(whole, &victim{World: w, cut: moment, name: name})
		for write := 1; moment.isKilled && write <= maxForceWrites; write++ {
			v := &victim{World: w, cut: moment, name: fmt.Sprint(name, "-", write), lastWrite: write}
			killed = append(killed, v)
		}
	}
	victims = slices.Concat(whole, killed)
	drtest.Together(t, victims, (*victim).live)
	// A preparation can restart rbd-mirror, which would damage the copies that are under way. See
	// findings/rbd-mirror-skips-an-object-when-it-resumes.sh.
	drtest.Together(t, victims, func(v *victim) { v.prepare(v) })
	strike(w, victims)

	c := w.Command()
	c.Verbose = true
	for _, v := range whole {
		c.Names = append(c.Names, v.name)
		if v.getsOlder {
			v.want = v.older
		}
	}
	err := drtest.ForceWest(c)
	t.Log(c.Output(), err)
	require.Len(t, c.Questions, 1)
	for _, v := range whole {
		if v.isRefused {
			const refusal = `(?m)^(there is no PVC or protected volume %[1]s |%[1]s: west has no complete copy)`
			require.Regexp(t, fmt.Sprintf(refusal, v.name), err.Error())
			require.False(t, w.West.IsMountable(v.name), v.name)
			continue
		}
		require.True(t, v.checkMountable(), v.name)
		// rbd-mirror stops reporting the time once it has noticed an attempt to promote.
		v.checkOutput(c.Output(), v.getsOlder || v.afterCut != nil)
		if v.getsOlder {
			require.Contains(t, c.Output(), v.name+": warning")
		}
	}
	drtest.Together(t, killed, (*victim).forceTwice)
	for _, v := range victims {
		require.False(t, w.West.ImageNamed(savedImageOf(v.name)).Exists(), v.name)
	}

	// East must not build on what it has, not even if it had demoted its image.
	w.Repair()
	repaired := slices.DeleteFunc(whole, func(v *victim) bool { return v.isRefused })
	c = w.Command()
	for _, v := range repaired {
		c.Names = append(c.Names, v.name)
	}
	out := c.Must(drtest.DiscardEast)
	require.Equal(t, strings.Count(out, "warning: no volume agent"), strings.Count(out, "warning"), out)
	for _, v := range repaired {
		drtest.RequireData(t, v.want, w.East.Read(v.name), v.name+" in east")
	}
}

func TestVolumeHasTheDataOfTheTimeShown(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, testDisaster)
	t.Run("model of a Ceph whose snapshots don't lag", func(t *testing.T) {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			w.Model.Edit(func() { w.Model.IsFixed = true })
			testDisaster(t, w)
		})
	})
}
func savedImageOf(name string) string { return drtest.ImageOf(name) + "-rook-clusterset-saved" }

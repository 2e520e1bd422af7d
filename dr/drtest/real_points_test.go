//go:build linux

package drtest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// everyPoint is a policy that makes a point of each state, and lets none of them expire during a test.
const everyPoint = "200x1s"

// cloningRelease returns the release for a test that needs Ceph 19 or later, and only has to run once.
func cloningRelease() string {
	if realReleases["Ceph image"] != nil {
		return "image"
	}
	return "20"
}

// requireRelease skips a test unless ROOK_CLUSTERSET_CEPH has this release of Ceph.
func requireRelease(t testing.TB, release string) {
	t.Helper()
	if realReleases["Ceph "+release] == nil {
		t.Skipf("it needs real Ceph %s: run make e2e-volumes", release)
	}
}

func startRelease(t testing.TB, release string) *world {
	t.Helper()
	requireRelease(t, release)
	east, west, between := realReleases["Ceph "+release](t)
	return newWorld(t, east, west, between)
}

// withPointsOfBothKinds keeps the points of a volume with fast-diff and of one without, because rbd-mirror finds their
// changes in different ways. Each has at least one point.
func (w *world) withPointsOfBothKinds() *history {
	w.t.Helper()
	w.east.provision("layering", "layering", onlyLayering...)
	w.east.write("layering", "first")
	h := w.withVolumes("fast-diff").keepPoints(everyPoint, "fast-diff", "layering")
	h.requireNextPoint("second")
	return h
}

// each calls a function for all volumes at the same time.
func (h *history) each(do func(name string)) {
	h.t.Helper()
	together(h.t, h.names, do)
}

// overwrite gives the objects from first up to end a label, in all volumes in east.
func (h *history) overwrite(first, end int, label string) {
	h.t.Helper()
	changes := append(make([]*string, first), slices.Repeat([]*string{&label}, end-first)...)
	h.each(func(name string) { require.NoError(h.t, h.east.Write(h.t.Context(), imageOf(name), changes, false)) })
}

// snapshotAll takes a mirror snapshot of each volume, and doesn't wait for it.
func (h *history) snapshotAll() {
	h.t.Helper()
	h.each(func(name string) { h.note(name, h.east.snapshot(name)) })
}

func (h *history) hasCaughtUp() bool {
	isBehind := func(name string) bool { return !h.west.image(name).HasReceived(h.east.image(name).Newest().ID) }
	return !slices.ContainsFunc(h.names, isBehind)
}

// catchUp runs rounds until all snapshots have arrived, and one more.
func (h *history) catchUp() {
	h.t.Helper()
	h.world.await("all snapshots have arrived", func() bool {
		hasArrived := h.hasCaughtUp()
		h.round()
		return hasArrived
	})
}

// transfer mirrors the present data of all volumes while the agents run.
func (h *history) transfer() {
	h.t.Helper()
	h.snapshotAll()
	h.catchUp()
}

// requireNextPoint writes a label, and checks that this state becomes the newest point and isn't marked.
func (h *history) requireNextPoint(label string) {
	h.t.Helper()
	h.each(func(name string) { h.east.write(name, label) })
	h.transfer()
	h.overwrite(0, objectCount/2, "after "+label)
	h.transfer()
	h.each(func(name string) {
		found := h.west.pointsOf(name)
		require.NotEmpty(h.t, found, "%s: %v", name, h.ofWest.status(name).Points.Problem)
		newest := found[len(found)-1]
		require.False(h.t, newest.IsUnverified, name)
		require.Contains(h.t, h.data[name][newest.Time.Unix()], label, name)
		require.NotContains(h.t, h.data[name][newest.Time.Unix()], "after "+label, name)
	})
}

func (h *history) requireAllExact() {
	h.t.Helper()
	h.each(func(name string) { h.t.Logf("%s has %d points", name, h.requireExactPoints(name)) })
}

func TestEachPointHasTheDataOfItsTime(t *testing.T) {
	t.Parallel()
	h := startRelease(t, cloningRelease()).withPointsOfBothKinds()
	h.growAndShrink()
	h.takeUserSnapshots()
	h.requireNextPoint("calm")

	h.buildBacklog(3)
	h.world.await("the backlog has arrived between two rounds", h.hasCaughtUp)
	h.round()
	// Ceph drops some of these snapshots (findings/rbd-drops-the-second-newest-mirror-snapshot.sh).
	h.buildBacklog(6)
	h.catchUp()
	h.requireNextPoint("last")
	h.requireAllExact()
}

func (h *history) growAndShrink() {
	h.t.Helper()
	resize := func(objects int) {
		h.each(func(name string) {
			h.east.rbd("resize --no-progress --allow-shrink pool/%s --size=%dK", imageOf(name), objects*objectSize>>10)
		})
	}
	resize(2 * objectCount)
	h.overwrite(objectCount/2, 2*objectCount, "grown")
	h.transfer()
	h.requireNextPoint("large")
	resize(objectCount)
	h.transfer()
}

// takeUserSnapshots puts user snapshots between mirror snapshots. The second is removed before the agent sees it.
func (h *history) takeUserSnapshots() {
	h.t.Helper()
	take := func(label string) {
		h.overwrite(0, objectCount, label)
		h.each(func(name string) { h.east.rbd("snap create --no-progress pool/%s@%s", imageOf(name), label) })
		h.overwrite(0, objectCount/2, "after "+label)
	}
	take("kept")
	h.transfer()

	take("removed")
	h.snapshotAll()
	h.world.await("the user snapshots have arrived", h.hasCaughtUp)
	h.each(func(name string) { h.east.rbd("snap rm --no-progress pool/%s@removed", imageOf(name)) })
	h.round()
}

// buildBacklog takes snapshots with different data faster than they can be transferred.
func (h *history) buildBacklog(length int) {
	h.t.Helper()
	require.NoError(h.t, h.link.Slow(h.t.Context()))
	for i := range length {
		h.overwrite(i, objectCount-i, fmt.Sprintf("%d of %d", i+1, length))
		h.snapshotAll()
	}
	require.False(h.t, h.hasCaughtUp())
	require.NoError(h.t, h.link.Repair(h.t.Context()))
}

func TestPointsOutliveAResyncAndTheirOriginal(t *testing.T) {
	t.Parallel()
	h := startRelease(t, cloningRelease()).withPointsOfBothKinds()
	h.overwrite(0, objectCount, "destroyed")
	h.transfer()
	all := func() (found points.List) {
		for _, name := range h.names {
			found = append(found, h.west.pointsOf(name)...)
		}
		return found
	}

	before := all()
	h.each(func(name string) {
		discarded := h.west.image(name).ID
		h.west.rbd("mirror image resync pool/%s", imageOf(name))
		h.world.await("the copy is discarded", func() bool { return h.west.image(name).ID != discarded })
	})
	h.catchUp()
	h.round()
	require.Equal(t, before, all(), "the snapshot of a first copy only has zeros")
	h.requireNextPoint("resynced")

	before = all()
	h.each(func(name string) {
		h.east.rbd("rm --no-progress pool/%s", imageOf(name))
		h.world.await("the copy is gone", func() bool { return !h.west.image(name).Exists() })
	})
	h.west.askForPoints("1x1s")
	h.settle()
	require.Equal(t, before, all())
	h.requireAllExact()
}

func TestPointsAreMarkedFromAKillOfTheMirrorDaemonUntilTheCopyIsEqual(t *testing.T) {
	t.Parallel()
	for name, delay := range map[string]time.Duration{"early": 0, "in the middle": 5 * time.Second} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := startRelease(t, cloningRelease()).withPointsOfBothKinds()
			h.killMirrorDuringTransfer(delay)
			h.awaitPoints(true)
			h.each(func(name string) {
				if slices.Equal(h.east.read(name), h.west.read(name)) {
					t.Logf("rbd-mirror has skipped no data of %s this time", name)
					h.spoil(name)
				}
			})

			require.ErrorContains(t, runVerify(h.command()), "different")
			h.noteSnapshotsOfCommand()
			h.awaitPoints(true)

			h.command().must(repair)
			h.noteSnapshotsOfCommand()
			h.awaitPoints(false)
			h.requireAllExact()
		})
	}
}

// killMirrorDuringTransfer kills west's rbd-mirror some time after it has begun to copy a change of every object, and
// runs rounds until Ceph calls that transfer complete.
func (h *history) killMirrorDuringTransfer(delay time.Duration) {
	h.t.Helper()
	ctx := h.t.Context()
	h.overwrite(0, objectCount, "interrupted")
	require.NoError(h.t, h.link.Slow(ctx))
	h.snapshotAll()
	h.each(func(name string) {
		h.world.await("the transfer has begun", func() bool { return h.west.image(name).IsHalfCopied() })
	})
	time.Sleep(delay)
	require.NoError(h.t, h.west.RestartMirror(ctx))
	h.restartMirrorPod()
	require.False(h.t, h.hasCaughtUp())
	require.NoError(h.t, h.link.Repair(ctx))
	h.catchUp()
}

// noteSnapshotsOfCommand notes the mirror snapshots that a command has taken since the last write.
func (h *history) noteSnapshotsOfCommand() {
	h.t.Helper()
	h.each(func(name string) {
		for _, s := range h.east.image(name).Snapshots {
			if _, isKnown := h.data[name][rbd.ParseTime(s.Timestamp).Unix()]; !isKnown {
				h.note(name, s)
			}
		}
	})
}

// awaitPoints runs transfers until each volume has a new point, and checks the marks of the new points. It only changes
// the first object, so any damage elsewhere stays.
func (h *history) awaitPoints(wantUnverified bool) {
	h.t.Helper()
	before := map[string]int{}
	for _, name := range h.names {
		before[name] = len(h.west.pointsOf(name))
	}
	hasNone := func(name string) bool { return len(h.west.pointsOf(name)) == before[name] }
	h.world.await("each volume has a new point", func() bool {
		h.overwrite(0, 1, time.Now().Format(time.TimeOnly))
		h.transfer()
		return !slices.ContainsFunc(h.names, hasNone)
	})
	for _, name := range h.names {
		for _, p := range h.west.pointsOf(name)[before[name]:] {
			require.Equal(h.t, wantUnverified, p.IsUnverified, "%s as of %s", name, p)
		}
	}
}

func TestAgentReportsThatCeph18CannotKeepPoints(t *testing.T) {
	t.Parallel()
	h := startRelease(t, "18").withPoints("24x1h", "a")
	h.advance("second")
	h.advance("third")
	h.round()
	require.ErrorContains(t, h.ofWest.status("a").Points.Problem, "Ceph 19 or later")
	require.Equal(t, []string{imageOf("a")}, strings.Fields(string(h.west.rbd("ls pool"))))
	require.Empty(t, h.west.rbd("trash ls --all pool"))
	require.Empty(t, h.west.run("rados --pool pool listomapkeys %s", v1alpha1.RecoveryPointsObject))
	requireData(t, h.east.read("a"), h.west.read("a"), "the copy")
}

// Ceph can remove that snapshot by itself, if a transfer ends while the new snapshot is still being created.
func TestPointIsTakenIfTheOriginalLosesItsPreviousSnapshotAtOnce(t *testing.T) {
	t.Parallel()
	withRealCeph(t, func(t *testing.T, w *world) {
		if !w.canClone() {
			t.Skip("Ceph 18 can't clone a mirror snapshot")
		}
		h := w.withPoints("9x1s", "a", "b")
		for _, label := range []string{"second", "third"} {
			for _, name := range h.names {
				w.east.write(name, label)
				h.note(name, w.mirror(w.east, w.west, name))
				require.NoError(t, w.east.removeOlderSnapshots(name))
			}
			h.round()
		}
		for _, name := range h.names {
			require.Equal(t, 2, h.requireExactPoints(name))
		}
	})
}

// removeOlderSnapshots leaves a primary image with the mirror snapshot that has just arrived in the peer.
func (s *site) removeOlderSnapshots(name string) error {
	snapshots := s.image(name).Snapshots
	var errs []error
	for _, older := range snapshots[:len(snapshots)-1] {
		_, err := s.ceph.(realCeph).client(s.t.Context(), "remove-snapshot", imageOf(name), older.ID)
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

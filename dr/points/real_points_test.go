//go:build linux

package points_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// withPointsOfBothKinds keeps the points of a volume with fast-diff and of one without, because rbd-mirror finds their
// changes in different ways. Each has at least one point.
func withPointsOfBothKinds(w *drtest.World) *drtest.History {
	w.T.Helper()
	w.East.Provision("layering", "layering", drtest.OnlyLayering...)
	w.East.Write("layering", "first")
	h := w.WithVolumes("fast-diff").KeepPoints(drtest.EveryPoint, "fast-diff", "layering")
	requireNextPoint(h, "second")
	return h
}

// requireNextPoint writes a label, and checks that this state becomes the newest point and isn't marked.
func requireNextPoint(h *drtest.History, label string) {
	h.T.Helper()
	h.Each(func(name string) { h.East.Write(name, label) })
	h.Transfer()
	h.Overwrite(0, drtest.ObjectCount/2, "after "+label)
	h.Transfer()
	h.Each(func(name string) {
		found := h.West.PointsOf(name)
		require.NotEmpty(h.T, found, "%s: %v", name, h.OfWest.Status(name).Points.Problem)
		newest := found[len(found)-1]
		require.False(h.T, newest.IsUnverified, name)
		require.Contains(h.T, h.Data[name][newest.Time.Unix()], label, name)
		require.NotContains(h.T, h.Data[name][newest.Time.Unix()], "after "+label, name)
	})
}

func requireAllExact(h *drtest.History) {
	h.T.Helper()
	h.Each(func(name string) { h.T.Logf("%s has %d points", name, requireExactPoints(h, name)) })
}

func TestEachPointHasTheDataOfItsTime(t *testing.T) {
	t.Parallel()
	h := withPointsOfBothKinds(drtest.StartRelease(t, drtest.CloningRelease()))
	growAndShrink(h)
	takeUserSnapshots(h)
	requireNextPoint(h, "calm")

	buildBacklog(h, 3)
	h.World.Await("the backlog has arrived between two rounds", h.HasCaughtUp)
	h.Round()
	// Ceph drops some of these snapshots (findings/rbd-drops-the-second-newest-mirror-snapshot.sh).
	buildBacklog(h, 6)
	h.CatchUp()
	requireNextPoint(h, "last")
	requireAllExact(h)
}

func growAndShrink(h *drtest.History) {
	h.T.Helper()
	resize := func(objects int) {
		h.Each(func(name string) {
			h.East.RBD("resize --no-progress --allow-shrink pool/%s --size=%dK", drtest.ImageOf(name),
				objects*drtest.ObjectSize>>10)
		})
	}
	resize(2 * drtest.ObjectCount)
	h.Overwrite(drtest.ObjectCount/2, 2*drtest.ObjectCount, "grown")
	h.Transfer()
	requireNextPoint(h, "large")
	resize(drtest.ObjectCount)
	h.Transfer()
}

// takeUserSnapshots puts user snapshots between mirror snapshots. The second is removed before the agent sees it.
func takeUserSnapshots(h *drtest.History) {
	h.T.Helper()
	take := func(label string) {
		h.Overwrite(0, drtest.ObjectCount, label)
		h.Each(func(name string) { h.East.RBD("snap create --no-progress pool/%s@%s", drtest.ImageOf(name), label) })
		h.Overwrite(0, drtest.ObjectCount/2, "after "+label)
	}
	take("kept")
	h.Transfer()

	take("removed")
	h.SnapshotAll()
	h.World.Await("the user snapshots have arrived", h.HasCaughtUp)
	h.Each(func(name string) { h.East.RBD("snap rm --no-progress pool/%s@removed", drtest.ImageOf(name)) })
	h.Round()
}

// buildBacklog takes snapshots with different data faster than they can be transferred.
func buildBacklog(h *drtest.History, length int) {
	h.T.Helper()
	require.NoError(h.T, h.Link.Slow(h.T.Context()))
	for i := range length {
		h.Overwrite(i, drtest.ObjectCount-i, fmt.Sprintf("%d of %d", i+1, length))
		h.SnapshotAll()
	}
	require.False(h.T, h.HasCaughtUp())
	require.NoError(h.T, h.Link.Repair(h.T.Context()))
}

func TestPointsOutliveAResyncAndTheirOriginal(t *testing.T) {
	t.Parallel()
	h := withPointsOfBothKinds(drtest.StartRelease(t, drtest.CloningRelease()))
	h.Overwrite(0, drtest.ObjectCount, "destroyed")
	h.Transfer()
	all := func() (found points.List) {
		for _, name := range h.Names {
			found = append(found, h.West.PointsOf(name)...)
		}
		return found
	}

	before := all()
	h.Each(func(name string) {
		discarded := h.West.Image(name).ID
		h.West.RBD("mirror image resync pool/%s", drtest.ImageOf(name))
		h.World.Await("the copy is discarded", func() bool { return h.West.Image(name).ID != discarded })
	})
	h.CatchUp()
	h.Round()
	require.Equal(t, before, all(), "the snapshot of a first copy only has zeros")
	requireNextPoint(h, "resynced")

	before = all()
	h.Each(func(name string) {
		h.East.RBD("rm --no-progress pool/%s", drtest.ImageOf(name))
		h.World.Await("the copy is gone", func() bool { return !h.West.Image(name).Exists() })
	})
	h.West.AskForPoints("1x1s")
	h.Settle()
	require.Equal(t, before, all())
	requireAllExact(h)
}

func TestPointsAreMarkedFromAKillOfTheMirrorDaemonUntilTheCopyIsEqual(t *testing.T) {
	t.Parallel()
	for name, delay := range map[string]time.Duration{"early": 0, "in the middle": 5 * time.Second} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := withPointsOfBothKinds(drtest.StartRelease(t, drtest.CloningRelease()))
			killMirrorDuringTransfer(h, delay)
			awaitPoints(h, true)
			h.Each(func(name string) {
				if slices.Equal(h.East.Read(name), h.West.Read(name)) {
					t.Logf("rbd-mirror has skipped no data of %s this time", name)
					h.Spoil(name)
				}
			})

			require.ErrorContains(t, drtest.RunVerify(h.Command()), "different")
			noteSnapshotsOfCommand(h)
			awaitPoints(h, true)

			h.Command().Must(drtest.Repair)
			noteSnapshotsOfCommand(h)
			awaitPoints(h, false)
			requireAllExact(h)
		})
	}
}

// killMirrorDuringTransfer kills west's rbd-mirror some time after it has begun to copy a change of every object, and
// runs rounds until Ceph calls that transfer complete.
func killMirrorDuringTransfer(h *drtest.History, delay time.Duration) {
	h.T.Helper()
	ctx := h.T.Context()
	h.Overwrite(0, drtest.ObjectCount, "interrupted")
	require.NoError(h.T, h.Link.Slow(ctx))
	h.SnapshotAll()
	h.Each(func(name string) {
		h.World.Await("the transfer has begun", func() bool { return h.West.Image(name).IsHalfCopied() })
	})
	time.Sleep(delay)
	require.NoError(h.T, h.West.RestartMirror(ctx))
	h.RestartMirrorPod()
	require.False(h.T, h.HasCaughtUp())
	require.NoError(h.T, h.Link.Repair(ctx))
	h.CatchUp()
}

// noteSnapshotsOfCommand notes the mirror snapshots that a command has taken since the last write.
func noteSnapshotsOfCommand(h *drtest.History) {
	h.T.Helper()
	h.Each(func(name string) {
		for _, s := range h.East.Image(name).Snapshots {
			if _, isKnown := h.Data[name][rbd.ParseTime(s.Timestamp).Unix()]; !isKnown {
				h.Note(name, s)
			}
		}
	})
}

// awaitPoints runs transfers until each volume has a new point, and checks the marks of the new points. It only changes
// the first object, so any damage elsewhere stays.
func awaitPoints(h *drtest.History, wantUnverified bool) {
	h.T.Helper()
	before := map[string]int{}
	for _, name := range h.Names {
		before[name] = len(h.West.PointsOf(name))
	}
	hasNone := func(name string) bool { return len(h.West.PointsOf(name)) == before[name] }
	h.World.Await("each volume has a new point", func() bool {
		h.Overwrite(0, 1, time.Now().Format(time.TimeOnly))
		h.Transfer()
		return !slices.ContainsFunc(h.Names, hasNone)
	})
	for _, name := range h.Names {
		for _, p := range h.West.PointsOf(name)[before[name]:] {
			require.Equal(h.T, wantUnverified, p.IsUnverified, "%s as of %s", name, p)
		}
	}
}

func TestAgentReportsThatCeph18CannotKeepPoints(t *testing.T) {
	t.Parallel()
	h := drtest.StartRelease(t, "18").WithPoints("24x1h", "a")
	h.Advance("second")
	h.Advance("third")
	h.Round()
	require.ErrorContains(t, h.OfWest.Status("a").Points.Problem, "Ceph 19 or later")
	require.Equal(t, []string{drtest.ImageOf("a")}, strings.Fields(string(h.West.RBD("ls pool"))))
	require.Empty(t, h.West.RBD("trash ls --all pool"))
	require.Empty(t, h.West.Exec("rados --pool pool listomapkeys %s", v1alpha1.RecoveryPointsObject))
	drtest.RequireData(t, h.East.Read("a"), h.West.Read("a"), "the copy")
}

// Ceph can remove that snapshot by itself, if a transfer ends while the new snapshot is still being created.
func TestPointIsTakenIfTheOriginalLosesItsPreviousSnapshotAtOnce(t *testing.T) {
	t.Parallel()
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		if !w.CanClone() {
			t.Skip("Ceph 18 can't clone a mirror snapshot")
		}
		h := w.WithPoints("9x1s", "a", "b")
		for _, label := range []string{"second", "third"} {
			for _, name := range h.Names {
				w.East.Write(name, label)
				h.Note(name, w.Mirror(w.East, w.West, name))
				require.NoError(t, removeOlderSnapshots(w.East, name))
			}
			h.Round()
		}
		for _, name := range h.Names {
			require.Equal(t, 2, requireExactPoints(h, name))
		}
	})
}

// removeOlderSnapshots leaves a primary image with the mirror snapshot that has just arrived in the peer.
func removeOlderSnapshots(s *drtest.Site, name string) error {
	snapshots := s.Image(name).Snapshots
	var errs []error
	for _, older := range snapshots[:len(snapshots)-1] {
		_, err := s.Ceph.(drtest.RealCeph).Client(s.T.Context(), "remove-snapshot", drtest.ImageOf(name), older.ID)
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

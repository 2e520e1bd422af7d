package drtest

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// withTwoPoints gives the volume a two points in west.
func (w *world) withTwoPoints() *history {
	w.t.Helper()
	h := w.withPoints("2x1s", "a")
	for _, label := range []string{"second", "third", "fourth"} {
		h.advance(label)
	}
	require.Equal(w.t, 2, h.requireExactPoints("a"))
	return h
}

// advanceIn is like advance for the volume a while it is primary in any site, with one state for each label.
func (h *history) advanceIn(primary, standby *site, labels ...string) {
	h.t.Helper()
	h.round()
	for _, label := range labels {
		primary.write("a", label)
		h.mirror(primary, standby, "a")
		h.round()
	}
}

// withPointsInBoth fails the volume a over to west, so that both sites have two points.
func (w *world) withPointsInBoth() *history {
	w.t.Helper()
	h := w.withTwoPoints()
	w.command().must(toWest)
	w.west.bind("a")
	w.east.askForPoints("2x1s")
	h.await("a", status.Protected)
	h.advanceIn(w.west, w.east, "fifth", "sixth", "seventh")
	require.Len(w.t, w.east.pointsOf("a"), 2)
	w.east.editNamespace(withoutLabels)
	w.west.editNamespace(withoutLabels)
	return h
}

// splitAfterPoints leaves west with two points, and with writes that east doesn't have.
func (w *world) splitAfterPoints() *history {
	w.t.Helper()
	h := w.withTwoPoints()
	w.command().must(forceWest)
	w.west.write("a", "discarded")
	return h
}

func (s *site) requireNoPoints() {
	s.t.Helper()
	records, err := s.pool().WholeOmap(s.t.Context(), v1alpha1.RecoveryPointsObject)
	require.NoError(s.t, err)
	require.Empty(s.t, records, s.name)
	images, err := s.pool().ImageIDs(s.t.Context())
	require.NoError(s.t, err)
	delete(images, imageOf("a"))
	require.Empty(s.t, images, s.name)
}

func describeTwo(l points.List) string {
	return fmt.Sprintf("2 recovery points (from %s to %s)", l[0].DataTime, l[1].DataTime)
}

// pointRemovals are the commands that delete points. Each prepare leaves points in west.
var pointRemovals = map[string]struct {
	prepare func(*world) *history
	command action
	// isDone returns whether an interrupted run has left nothing for the next one.
	isDone func(*world) bool
}{
	"unprotect": {(*world).withPointsInBoth, runUnprotect, func(w *world) bool {
		return get(w.west, volumeNamed("a")).Annotations[v1alpha1.SnapshotIntervalAnnotation] == ""
	}},
	"prune": {func(w *world) *history {
		h := w.withPointsInBoth()
		w.west.deleteClaim("a")
		return h
	}, despite(runPrune, volume.DeletedByMistakeDoubt), func(*world) bool { return false }},
	"resync --permanently": {(*world).splitAfterPoints, deleteNewerWest, func(*world) bool { return false }},
}

func TestCommandsNameThePointsAndLeaveNoImageBehind(t *testing.T) {
	t.Parallel()
	for name, c := range pointRemovals {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withCloningCeph(t, func(t *testing.T, w *world) {
				c.prepare(w)
				w.east.setDeleteDelay(0)
				declined := w.command().declining()
				require.ErrorIs(t, c.command(declined), errDeclined)
				require.Zero(t, declined.writes)
				for _, s := range []*site{w.east, w.west} {
					if found := s.pointsOf("a"); len(found) > 0 {
						require.Contains(t, declined.output(), describeTwo(found)+" in "+s.name+" will be deleted")
					}
				}

				w.command().must(c.command)
				for _, s := range []*site{w.east, w.west} {
					s.requireNoPoints()
					require.Empty(t, s.trashIDs(), s.name)
				}
				if name == "unprotect" {
					require.Contains(t, w.west.read("a"), "seventh")
					require.NoError(t, w.west.pool().Remove(t.Context(), imageOf("a")))
				}
			})
		})
	}
}

func TestCommandsRefuseAPointThatIsInUse(t *testing.T) {
	for name, c := range pointRemovals {
		for _, when := range []string{"before the command", "during the question"} {
			t.Run(name+"/"+when, func(t *testing.T) {
				withModel(t, func(t *testing.T, w *world) {
					c.prepare(w)
					newest, refused := w.west.pointsOf("a")[1], w.command()
					use := func(string) error {
						w.model.edit(func() { w.model.west.images[newest.Image].descendants = []string{"pool/test"} })
						return nil
					}
					if when == "during the question" {
						refused.Confirm = use
					} else {
						require.NoError(t, use(""))
					}
					require.ErrorContains(t, c.command(refused), "in west is in use")
					require.Zero(t, refused.writes)
					require.Empty(t, refused.questions)
				})
			})
		}
	}
}

func TestRemovalOfPointsEndsAfterAnInterruptionAtEachWrite(t *testing.T) {
	for name, c := range pointRemovals {
		t.Run(name, func(t *testing.T) {
			for write, hasEnded := 1, false; !hasEnded; write++ {
				withModel(t, func(t *testing.T, w *world) {
					h, killed := c.prepare(w), w.command()
					w.east.setDeleteDelay(0)
					killed.lastWrite = write
					hasEnded = c.command(killed) == nil
					if !c.isDone(w) && !hasEnded {
						h.round()
						w.command().must(c.command)
					}
					for _, s := range []*site{w.east, w.west} {
						s.requireNoPoints()
						require.Empty(t, s.trashIDs(), "%s after write %d", s.name, write)
					}
				})
			}
		})
	}
}

func TestAgentTakesNoPointDuringTheQuestionOfUnprotect(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		h, c := w.withPointsInBoth(), w.command()
		named := w.east.pointsOf("a")
		c.Confirm = func(string) error {
			h.advanceIn(w.west, w.east, "eighth", "ninth")
			require.Equal(t, named, w.east.pointsOf("a"))
			return nil
		}
		c.must(runUnprotect)
		h.round()
		w.east.requireNoPoints()
	})
}

func TestResyncSaysHowLongThePointsStay(t *testing.T) {
	for name, c := range map[string]struct{ policy, want string }{
		"the namespace asks for points": {"2x1s", " until new points have replaced them"},
		"it has no annotation":          {"", " until you set the annotation " + v1alpha1.RecoveryPointsAnnotation},
		"it asks for none":              {"0", " until its volume agent deletes them"},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.splitAfterPoints().west.askForPoints(c.policy)
				declined := w.command().declining()
				require.ErrorIs(t, discardNewerWest(declined), errDeclined)
				require.Contains(t, declined.output(), "west keeps its "+describeTwo(w.west.pointsOf("a"))+c.want)
				require.Contains(t, declined.output(), "stays in use in the trash")
			})
		})
	}
}

func TestPointsDoNotReplaceTheDeleteDelayOfAResync(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.splitAfterPoints().west.setDeleteDelay(0)
		require.ErrorContains(t, discardNewerWest(w.command()), "Set a delay")
	})
}

func TestResyncedImageLeavesTheTrashWithItsLastPoint(t *testing.T) {
	t.Parallel()
	for name, restartsMirror := range map[string]bool{"rbd-mirror keeps running": false, "it restarts": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withCloningCeph(t, func(t *testing.T, w *world) {
				h := w.splitAfterPoints()
				old, before := w.west.image("a").ID, w.west.pointsOf("a")
				w.west.setDeleteDelay(time.Second)
				w.command().must(discardNewerWest)
				if restartsMirror {
					require.NoError(t, w.west.RestartMirror(t.Context()))
				}
				h.await("a", status.Protected)
				require.Equal(t, before, w.west.pointsOf("a"))
				h.requireExactPoints("a")
				discarded, printed := w.command().discarded()
				require.Len(t, discarded, 1)
				require.Equal(t, old, discarded[0].ID)
				require.Equal(t, status.HeldByPoints, discarded[0].HeldBy)
				require.Contains(t, printed, "while recovery points depend on the data")

				h.advanceIn(w.east, w.west, "fifth", "sixth", "seventh", "eighth")
				require.NotContains(t, w.west.pointsOf("a"), before[1])
				w.await("rbd-mirror has deleted the old image", func() bool { return len(w.west.trashIDs()) == 0 })
			})
		})
	}
}

func TestPointsStayAfterAFailoverAndExpireAfterTheFailback(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		h := w.withTwoPoints()
		inWest := w.west.pointsOf("a")
		w.command().must(toWest)
		h.advanceIn(w.west, w.east, "fifth", "sixth", "seventh")
		require.Empty(t, w.east.pointsOf("a"), "east doesn't ask for points")

		w.east.askForPoints("1x1s")
		w.west.askForPoints("1x1s")
		h.advanceIn(w.west, w.east, "eighth", "ninth", "tenth")
		inEast := w.east.pointsOf("a")
		require.Len(t, inEast, 1)
		require.Contains(t, w.east.readImage(inEast[0].Image), "ninth")
		require.Equal(t, inWest, w.west.pointsOf("a"))
		h.requireExactPoints("a")

		w.command().must(toEast)
		h.advanceIn(w.east, w.west, "eleventh", "twelfth", "last")
		require.Equal(t, inEast, w.east.pointsOf("a"))
		require.Len(t, w.west.pointsOf("a"), 1)
		require.Contains(t, w.west.readImage(w.west.pointsOf("a")[0].Image), "twelfth")
	})
}

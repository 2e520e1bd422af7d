package points_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// withTwoPoints gives the volume a two points in west.
func withTwoPoints(w *drtest.World) *drtest.History {
	w.T.Helper()
	h := w.WithPoints("2x1s", "a")
	for _, label := range []string{"second", "third", "fourth"} {
		h.Advance(label)
	}
	require.Equal(w.T, 2, requireExactPoints(h, "a"))
	return h
}

// advanceIn is like advance for the volume a while it is primary in any site, with one state for each label.
func advanceIn(h *drtest.History, primary, standby *drtest.Site, labels ...string) {
	h.T.Helper()
	h.Round()
	for _, label := range labels {
		primary.Write("a", label)
		h.Mirror(primary, standby, "a")
		h.Round()
	}
}

// withPointsInBoth fails the volume a over to west, so that both sites have two points.
func withPointsInBoth(w *drtest.World) *drtest.History {
	w.T.Helper()
	h := withTwoPoints(w)
	w.Command().Must(drtest.ToWest)
	w.West.Bind("a")
	w.East.AskForPoints("2x1s")
	h.Await("a", status.Protected)
	advanceIn(h, w.West, w.East, "fifth", "sixth", "seventh")
	require.Len(w.T, w.East.PointsOf("a"), 2)
	w.East.EditNamespace(drtest.WithoutLabels)
	w.West.EditNamespace(drtest.WithoutLabels)
	return h
}

// splitAfterPoints leaves west with two points, and with writes that east doesn't have.
func splitAfterPoints(w *drtest.World) *drtest.History {
	w.T.Helper()
	h := withTwoPoints(w)
	w.Command().Must(drtest.ForceWest)
	w.West.Write("a", "discarded")
	return h
}

func requireNoPoints(s *drtest.Site) {
	s.T.Helper()
	records, err := s.Pool().WholeOmap(s.T.Context(), v1alpha1.RecoveryPointsObject)
	require.NoError(s.T, err)
	require.Empty(s.T, records, s.Name)
	images, err := s.Pool().ImageIDs(s.T.Context())
	require.NoError(s.T, err)
	delete(images, drtest.ImageOf("a"))
	require.Empty(s.T, images, s.Name)
}

func describeTwo(l points.List) string {
	return fmt.Sprintf("2 recovery points (from %s to %s)", l[0].DataTime, l[1].DataTime)
}

// pointRemovals are the commands that delete points. Each prepare leaves points in west.
var pointRemovals = map[string]struct {
	prepare func(*drtest.World) *drtest.History
	command drtest.Action
	// isDone returns whether an interrupted run has left nothing for the next one.
	isDone func(*drtest.World) bool
}{
	"unprotect": {withPointsInBoth, drtest.RunUnprotect, func(w *drtest.World) bool {
		return drtest.Get(w.West, drtest.VolumeNamed("a")).Annotations[v1alpha1.SnapshotIntervalAnnotation] == ""
	}},
	"prune": {func(w *drtest.World) *drtest.History {
		h := withPointsInBoth(w)
		w.West.DeleteClaim("a")
		return h
	}, drtest.Despite(drtest.RunPrune, volume.DeletedByMistakeDoubt), func(*drtest.World) bool { return false }},
	"resync --permanently": {splitAfterPoints, drtest.DeleteNewerWest, func(*drtest.World) bool { return false }},
}

func TestCommandsNameThePointsAndLeaveNoImageBehind(t *testing.T) {
	t.Parallel()
	for name, c := range pointRemovals {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			drtest.WithCloningCeph(t, func(t *testing.T, w *drtest.World) {
				c.prepare(w)
				w.East.SetDeleteDelay(0)
				declined := w.Command().Declining()
				require.ErrorIs(t, c.command(declined), drtest.ErrDeclined)
				require.Zero(t, declined.Writes)
				for _, s := range []*drtest.Site{w.East, w.West} {
					if found := s.PointsOf("a"); len(found) > 0 {
						require.Contains(t, declined.Output(), describeTwo(found)+" in "+s.Name+" will be deleted")
					}
				}

				w.Command().Must(c.command)
				for _, s := range []*drtest.Site{w.East, w.West} {
					requireNoPoints(s)
					require.Empty(t, s.TrashIDs(), s.Name)
				}
				if name == "unprotect" {
					require.Contains(t, w.West.Read("a"), "seventh")
					require.NoError(t, w.West.Pool().Remove(t.Context(), drtest.ImageOf("a")))
				}
			})
		})
	}
}

func TestCommandsRefuseAPointThatIsInUse(t *testing.T) {
	for name, c := range pointRemovals {
		for _, when := range []string{"before the command", "during the question"} {
			t.Run(name+"/"+when, func(t *testing.T) {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					c.prepare(w)
					newest, refused := w.West.PointsOf("a")[1], w.Command()
					use := func(string) error {
						w.Model.Edit(func() { w.Model.West.Images[newest.Image].Descendants = []string{"pool/test"} })
						return nil
					}
					if when == "during the question" {
						refused.Confirm = use
					} else {
						require.NoError(t, use(""))
					}
					require.ErrorContains(t, c.command(refused), "in west is in use")
					require.Zero(t, refused.Writes)
					require.Empty(t, refused.Questions)
				})
			})
		}
	}
}

func TestRemovalOfPointsEndsAfterAnInterruptionAtEachWrite(t *testing.T) {
	for name, c := range pointRemovals {
		t.Run(name, func(t *testing.T) {
			for write, hasEnded := 1, false; !hasEnded; write++ {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					h, killed := c.prepare(w), w.Command()
					w.East.SetDeleteDelay(0)
					killed.LastWrite = write
					hasEnded = c.command(killed) == nil
					if !c.isDone(w) && !hasEnded {
						h.Round()
						w.Command().Must(c.command)
					}
					for _, s := range []*drtest.Site{w.East, w.West} {
						requireNoPoints(s)
						require.Empty(t, s.TrashIDs(), "%s after write %d", s.Name, write)
					}
				})
			}
		})
	}
}

func TestAgentTakesNoPointDuringTheQuestionOfUnprotect(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h, c := withPointsInBoth(w), w.Command()
		named := w.East.PointsOf("a")
		c.Confirm = func(string) error {
			advanceIn(h, w.West, w.East, "eighth", "ninth")
			require.Equal(t, named, w.East.PointsOf("a"))
			return nil
		}
		c.Must(drtest.RunUnprotect)
		h.Round()
		requireNoPoints(w.East)
	})
}

func TestResyncSaysHowLongThePointsStay(t *testing.T) {
	for name, c := range map[string]struct{ policy, want string }{
		"the namespace asks for points": {"2x1s", " until new points have replaced them"},
		"it has no annotation":          {"", " until new points have replaced them"},
		"they are on hold":              {"hold", " until you set the annotation " + v1alpha1.RecoveryPointsAnnotation},
		"it asks for none":              {"0", " until its volume agent deletes them"},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				splitAfterPoints(w).West.AskForPoints(c.policy)
				declined := w.Command().Declining()
				require.ErrorIs(t, drtest.DiscardNewerWest(declined), drtest.ErrDeclined)
				require.Contains(t, declined.Output(), "west keeps its "+describeTwo(w.West.PointsOf("a"))+c.want)
				require.Contains(t, declined.Output(), "stays in use in the trash")
			})
		})
	}
}

func TestPointsDoNotReplaceTheDeleteDelayOfAResync(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		splitAfterPoints(w).West.SetDeleteDelay(0)
		require.ErrorContains(t, drtest.DiscardNewerWest(w.Command()), "Set a delay")
	})
}

func TestResyncedImageLeavesTheTrashWithItsLastPoint(t *testing.T) {
	t.Parallel()
	for name, restartsMirror := range map[string]bool{"rbd-mirror keeps running": false, "it restarts": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			drtest.WithCloningCeph(t, func(t *testing.T, w *drtest.World) {
				h := splitAfterPoints(w)
				old, before := w.West.Image("a").ID, w.West.PointsOf("a")
				w.West.SetDeleteDelay(time.Second)
				w.Command().Must(drtest.DiscardNewerWest)
				if restartsMirror {
					require.NoError(t, w.West.RestartMirror(t.Context()))
				}
				h.Await("a", status.Protected)
				require.Equal(t, before, w.West.PointsOf("a"))
				requireExactPoints(h, "a")
				discarded, printed := w.Command().Discarded()
				require.Len(t, discarded, 1)
				require.Equal(t, old, discarded[0].ID)
				require.Equal(t, status.HeldByPoints, discarded[0].HeldBy)
				require.Contains(t, printed, "while recovery points depend on the data")

				advanceIn(h, w.East, w.West, "fifth", "sixth", "seventh", "eighth")
				require.NotContains(t, w.West.PointsOf("a"), before[1])
				w.Await("rbd-mirror has deleted the old image", func() bool { return len(w.West.TrashIDs()) == 0 })
			})
		})
	}
}

func TestPointsStayAfterAFailoverAndExpireAfterTheFailback(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h := withTwoPoints(w)
		inWest := w.West.PointsOf("a")
		w.East.AskForPoints("0")
		w.Command().Must(drtest.ToWest)
		advanceIn(h, w.West, w.East, "fifth", "sixth", "seventh")
		require.Empty(t, w.East.PointsOf("a"), "east has opted out")

		w.East.AskForPoints("1x1s")
		w.West.AskForPoints("1x1s")
		advanceIn(h, w.West, w.East, "eighth", "ninth", "tenth")
		inEast := w.East.PointsOf("a")
		require.Len(t, inEast, 1)
		require.Contains(t, w.East.ReadImage(inEast[0].Image), "ninth")
		require.Equal(t, inWest, w.West.PointsOf("a"))
		requireExactPoints(h, "a")

		w.Command().Must(drtest.ToEast)
		advanceIn(h, w.East, w.West, "eleventh", "twelfth", "last")
		require.Equal(t, inEast, w.East.PointsOf("a"))
		require.Len(t, w.West.PointsOf("a"), 1)
		require.Contains(t, w.West.ReadImage(w.West.PointsOf("a")[0].Image), "twelfth")
	})
}

// requireExactPoints checks that each point in west has the data of its time, unless it is marked. It returns the
// number of points.
func requireExactPoints(h *drtest.History, name string) int {
	h.T.Helper()
	found := h.West.PointsOf(name).Finished()
	for _, p := range found {
		want, isKnown := h.Data[name][p.Time.Unix()]
		require.True(h.T, isKnown, "%s had no snapshot at %s", name, p)
		got := h.West.ReadImage(p.Image)
		// A volume that has grown since gives its points zeros at the end.
		want = append(want, make(drtest.Content, max(0, len(got)-len(want)))...)
		if !p.IsUnverified {
			drtest.RequireData(h.T, want, got, name+" as of "+p.String())
		}
	}
	return len(found)
}

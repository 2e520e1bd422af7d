package failover_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func deleteWithoutDelay(w *drtest.World, names []string) (drtest.Action, drtest.Content, time.Time) {
	h := w.WithPoints("9x1s", names...)
	h.Advance("second")
	h.Advance("third")
	want, at := w.East.Read(names[0]), rbd.ParseTime(w.East.Image(names[0]).Newest().Timestamp)
	h.DeleteWithoutDelay()
	return drtest.ForceWest, want, at
}

// withEachDeletion runs a test for each way to lose an original.
func withEachDeletion(t *testing.T, test func(*testing.T, *drtest.World, drtest.Deletion)) {
	t.Helper()
	for name, c := range map[string]struct {
		with func(*testing.T, func(*testing.T, *drtest.World))
		lose drtest.Deletion
	}{
		"the copy is in the trash":         {drtest.WithEachCeph, drtest.DeleteAtRest},
		"it was deleted during a transfer": {drtest.WithEachCeph, drtest.DeleteInATransfer},
		"its delete delay has passed":      {drtest.WithCloningCeph, deleteWithoutDelay},
		"only the points are left":         {drtest.WithCloningCeph, drtest.OverwriteAndDeleteWithoutDelay},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.with(t, func(t *testing.T, w *drtest.World) { test(t, w, c.lose) })
		})
	}
}

func TestDeletedVolumeComesBackAndCanBeProtectedAgain(t *testing.T) {
	t.Parallel()
	withEachDeletion(t, func(t *testing.T, w *drtest.World, lose drtest.Deletion) {
		bringBack, want, at := lose(w, []string{"a"})
		w.Disaster()
		declined, dry := w.Command().Impatient(), w.Command()
		declined.Timeout, dry.DryRun = drtest.HangTimeout, true
		require.ErrorIs(t, bringBack(declined), drtest.ErrDeclined)
		require.Contains(t, dry.Must(bringBack), "would bring the image back")
		require.Zero(t, declined.Writes+dry.Writes)

		c := w.Command()
		t.Log(c.Must(bringBack))
		require.Len(t, c.Questions, 1)
		w.West.RequireUsable("a", want)
		shown := c.Report.Results[0].DataTime
		require.Contains(t, c.Output(), shown.String())
		require.WithinRange(t, shown.Time, at, at.Add(time.Minute))
		stored, err := w.West.Pool().Metadata(t.Context(), rbd.MirroredImage{Name: drtest.ImageOf("a")},
			v1alpha1.VolumeMetadataKey)
		require.NoError(t, err)
		require.Contains(t, stored[v1alpha1.VolumeMetadataKey], drtest.VolumeNamed("a").Name,
			"the next failover needs it")
		w.Command().Must(bringBack)
		require.Empty(t, w.West.DiscardedPointsOf("a"), "after the same command again")

		written := w.West.Write("a", "in west")
		w.Repair()
		w.Command().Must(drtest.ProtectToEast)
		drtest.RequireData(t, written, w.East.Read("a"), "the new copy")
		w.Await("rbd-mirror reports on the new copy", func() bool {
			return w.East.Image("a").Report.State == rbd.Replaying
		})
		again := w.Command().Status()["a"]
		require.Equal(t, status.Protected, again.State, "%+v", again)
		require.Equal(t, "1d", again.Interval)
		c = w.Command()
		c.Must(drtest.RunVerify)
		require.Equal(t, volume.Equal, c.Verifications()["a"])
		w.Command().Must(drtest.ToEast)
		w.East.RequireUsable("a", written)
	})
}

func TestUndeletionEndsCorrectlyAfterAKillAtEachWrite(t *testing.T) {
	t.Parallel()
	withEachDeletion(t, func(t *testing.T, w *drtest.World, lose drtest.Deletion) {
		const maxWrites = 10
		var names []string
		for write := 1; write <= maxWrites; write++ {
			names = append(names, fmt.Sprint("killed", write))
		}
		bringBack, want, _ := lose(w, names)
		drtest.Together(t, names, func(name string) {
			killed := w.Command(name)
			killed.LastWrite = slices.Index(names, name) + 1
			if err := bringBack(killed); killed.LastWrite == maxWrites {
				require.NoError(t, err, "raise maxWrites")
			}
			if w.West.Image(name).Exists() {
				drtest.RequireData(t, want, w.West.Read(name), "after the kill of "+name)
			}
			w.Command(name).Must(bringBack)
			w.West.RequireUsable(name, want)
			require.Empty(t, w.West.DiscardedPointsOf(name))
			require.NotContains(t, drtest.Encode(drtest.Get(w.West, drtest.VolumeNamed(name)).Annotations),
				"undeleting")
		})
		images, err := w.West.Pool().ImageIDs(t.Context())
		require.NoError(t, err)
		for image := range images {
			require.NotContains(t, image, "undeleting")
		}
		for name, s := range w.Command().Status() {
			require.Equal(t, "1d", s.Interval, name)
		}
	})
}

// These are the states that a toolbox leaves if it dies in the middle of a request.
func TestUndeletionEndsCorrectlyAfterAKillOfTheToolbox(t *testing.T) {
	t.Parallel()
	link := func(w *drtest.World, image string) {
		_, err := w.West.Run(w.T.Context(), nil, "sh", "-c",
			`rados -p pool get rbd_id.$1-rook-clusterset-undeleting - | rados -p pool put rbd_id.$1 -`, "-", image)
		require.NoError(w.T, err)
	}
	rename := func(w *drtest.World, image, _ string) {
		w.West.RBD("rename pool/%s-rook-clusterset-undeleting pool/%[1]s", image)
	}
	for name, c := range map[string]struct {
		lose drtest.Deletion
		// halves have the beginning of the request to undelete, for a volume of that name.
		halves map[string]func(w *drtest.World, image, id string)
	}{
		"from the trash": {drtest.DeleteAtRest, map[string]func(*drtest.World, string, string){
			"restored": func(w *drtest.World, _, id string) { w.West.RBD("trash restore pool/%s", id) },
		}},
		"from a snapshot": {drtest.DeleteInATransfer, map[string]func(*drtest.World, string, string){
			"linked": func(w *drtest.World, image, _ string) { link(w, image) }, "renamed": rename,
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
				bringBack, want, _ := c.lose(w, slices.Collect(maps.Keys(c.halves)))
				for name, half := range c.halves {
					killed := w.Command(name)
					killed.Before = func(_ *drtest.Site, request string) error {
						if words := strings.Fields(request); words[0] == "undelete" {
							half(w, drtest.ImageOf(name), words[3])
							return drtest.ErrKilled
						}
						return nil
					}
					require.ErrorIs(t, bringBack(killed), drtest.ErrKilled)
					require.Contains(t, fmt.Sprint(w.Command(name).Status()[name].Problems), "interrupted while it")
					w.Command(name).Must(bringBack)
					w.West.RequireUsable(name, want)
					w.Command(name).Must(drtest.ProtectToEast)
					drtest.RequireData(t, want, w.East.Read(name), "the new copy")
				}
				objects, err := w.West.Run(t.Context(), nil, "rados", "-p", "pool", "ls")
				require.NoError(t, err)
				require.NotContains(t, string(objects)+string(w.West.RBD("ls pool")), "undeleting")
			})
		})
	}
}

func TestForceRefusesACopyInTheTrashThatIsNotTheBestData(t *testing.T) {
	t.Parallel()
	// loseForGood deletes the original, and lets its present copy skip the trash.
	loseForGood := func(w *drtest.World) {
		id := w.West.Image("a").ID
		w.DeleteOriginals("a")
		require.NoError(w.T, w.West.Pool().DeleteCopy(w.T.Context(), drtest.ImageOf("a"), id))
	}
	awaitRemoval := func(w *drtest.World) {
		w.Await("the copy is gone", func() bool { return !w.West.Image("a").Exists() })
	}
	for name, c := range map[string]struct {
		change func(*drtest.World)
		want   string
	}{
		"the original is in east's trash": {func(w *drtest.World) {
			w.East.RBD("trash mv pool/%s", drtest.ImageOf("a"))
			awaitRemoval(w)
		}, "its original is in the trash of east"},
		"the original is only no longer mirrored": {func(w *drtest.World) {
			w.East.RBD("mirror image disable pool/%s", drtest.ImageOf("a"))
			awaitRemoval(w)
		}, "but east still has one"},
		"a resync has discarded it": {func(w *drtest.World) {
			drtest.SplitBrain(w)
			w.Command().Must(drtest.DiscardNewerWest)
			loseForGood(w)
		}, "one that a resync has discarded"},
		"unprotect has discarded it": {func(w *drtest.World) {
			w.Command().Must(drtest.RunUnprotect)
			time.Sleep(time.Second)
			w.Command().Must(drtest.RunProtect)
			loseForGood(w)
		}, "one that unprotect or prune has discarded"},
		"unprotect still waits for its PersistentVolume": {func(w *drtest.World) {
			w.West.EditVolume("a", func(pv *corev1.PersistentVolume) { pv.Finalizers = []string{"example.com/hold"} })
			impatient := w.Command()
			impatient.Timeout = 0
			require.Error(w.T, drtest.RunUnprotect(impatient))
			awaitRemoval(w)
			w.East.IsDown.Store(true)
		}, "one that unprotect or prune has discarded"},
		"it is left from an earlier deletion": {func(w *drtest.World) {
			w.DeleteDuringTransfer("a")
			w.Command().Must(drtest.ForceWest)
			w.West.RBD("rm --no-progress pool/%s", drtest.ImageOf("a"))
			w.East.IsDown.Store(true)
		}, "from before the last forced failover"},
		"prune has discarded it": {func(w *drtest.World) {
			w.East.DeleteClaim("a")
			w.Command().Must(drtest.PruneRecent)
		}, "there is no PVC or protected volume a"},
		"it is a first copy that didn't finish": {func(w *drtest.World) {
			time.Sleep(time.Second)
			old := w.West.Image("a").ID
			require.NoError(w.T, w.Link.Slow(w.T.Context()))
			w.West.RBD("mirror image resync pool/%s", drtest.ImageOf("a"))
			w.Await("the new copy has begun", func() bool {
				i := w.West.Image("a")
				return i.ID != old && i.IsHalfCopied()
			})
			w.DeleteOriginals("a")
		}, "may be a mix of two states, or lack a part of the data"},
		"the trash is empty": {loseForGood, "the trash there has no copy of it"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
				c.change(w.WithProtected("a"))
				refused := w.Command("a")
				require.ErrorContains(t, drtest.ForceWest(refused), c.want)
				require.Zero(t, refused.Writes)
			})
		})
	}
}

func TestDeletedVolumesComeBackBesideTheOthers(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h := w.WithPoints("9x1s", "deleted", "kept", "released")
		want := w.East.Read("kept")
		h.Advance("first")
		w.East.DeleteClaim("released")
		h.Round()
		w.DeleteOriginals("deleted", "released")
		h.Round()
		w.Disaster()
		output := w.Command().Must(drtest.ForceWest)
		require.Contains(t, output, "its PVC in east was deleted")
		require.Contains(t, output, "Namespace shop is ready in west: its 2 volumes")
		require.False(t, w.West.Image("released").Exists())
		w.Command("released").WithReleased(failover.MoveReleased).Must(drtest.ForceWest)
		for _, name := range h.Names {
			w.West.RequireUsable(name, want)
		}

		w.Repair()
		h.Await("deleted", status.Protected)
		drtest.RequireData(t, want, w.East.Read("deleted"), "the copy that the agents have let through")
	})
}

func TestGoingBackGivesADeletedVolumeItsLastSize(t *testing.T) {
	t.Parallel()
	drtest.WithCloningCeph(t, func(t *testing.T, w *drtest.World) {
		w.East.Provision("a", "a", "--stripe-unit=1024", "--stripe-count=3", "--data-pool=data")
		w.East.Write("a", "first")
		h := w.KeepPoints("9x1s", "a")
		before, want, features := h.Advance("first"), w.East.Read("a"), w.East.Image("a").Features
		h.Advance("bad")
		w.East.RBD("resize pool/%s --size=%dK", drtest.ImageOf("a"), 2*drtest.ObjectCount*drtest.ObjectSize>>10)
		h.Advance("grown")
		w.DeleteOriginals("a")
		w.Command().Must(drtest.ForceWestAsOf(before))
		drtest.RequireData(t, append(want, make(drtest.Content, drtest.ObjectCount)...), w.West.Read("a"), "the volume")
		if i := w.West.Image("a"); w.Model == nil {
			require.Equal(t, []any{"data", 3, features}, []any{i.DataPool, i.StripeCount, i.Features})
		}
	})
}

func TestForceDoesNotGuessWhatTheTrashOfAClusterThatAnswersHas(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").DeleteOriginals("a")
		c := w.Command()
		c.Before = func(s *drtest.Site, request string) error {
			if s == w.East && strings.HasPrefix(request, "deletions") {
				return drtest.ErrDown
			}
			return nil
		}
		require.ErrorContains(t, drtest.ForceWest(c), "look for its original")
		require.Zero(t, c.Writes)
	})
}

func TestAnInterruptedCopyOfAPointDoesNotNeedItsSpaceTwice(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		bringBack, want, _ := drtest.OverwriteAndDeleteWithoutDelay(w, []string{"a"})
		w.Model.Edit(func() { w.Model.West.Available = drtest.ObjectCount * drtest.ObjectSize / 2 })
		require.ErrorContains(t, bringBack(w.Command()), "going back can take 1Mi")
		w.Model.Edit(func() { w.Model.West.Available = 3 * drtest.ObjectCount * drtest.ObjectSize / 2 })
		w.KillAfter("west: copy_for_undeletion", bringBack)
		w.Model.Edit(func() { w.Model.West.Available -= drtest.ObjectCount * drtest.ObjectSize })
		w.Command().Must(bringBack)
		w.West.RequireUsable("a", want)
	})
}

func TestAnEmptyReplacementIsNotMistakenForTheDeletedVolume(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		d, old := withDamage(w, "a"), "pv/"+drtest.VolumeNamed("a").Name
		w.East.DeleteClaim("a")
		w.East.Remove(drtest.VolumeNamed("a"))
		w.DeleteOriginals("a")
		w.East.Provision("a", "replacement")
		d.Settle()
		d.Settle()
		require.ErrorContains(t, drtest.ForceWestAsOf(d.before)(w.Command("a")), "run the command with -n shop "+old)
		require.ErrorContains(t, drtest.ForceWest(w.Command()), "may be an empty replacement")
		w.Command(old).Must(drtest.ForceWestAsOf(d.before))
		w.West.RequireUsable("a", d.good)
	})
}

func TestAPointOutlivesTheSnapshotsOfItsCopy(t *testing.T) {
	t.Parallel()
	drtest.WithCloningCeph(t, func(t *testing.T, w *drtest.World) {
		h, want := w.WithPoints("9x1s", "a"), w.East.Read("a")
		after := h.Advance("bad")
		h.DeleteWithoutDelay()
		require.ErrorContains(t, drtest.ForceWest(w.Command()), "Ceph has begun to delete its copy")
		w.Command().Must(drtest.ForceWestAsOf(after))
		w.West.RequireUsable("a", want)
	})
}

func TestGoingBackWarnsOfAnOriginalThatIsNoLongerMirrored(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		d := withDamage(w, "a")
		w.East.RBD("mirror image disable pool/%s", drtest.ImageOf("a"))
		w.Await("the copy is gone", func() bool { return !w.West.Image("a").Exists() })
		require.Contains(t, w.Command().Must(drtest.ForceWestAsOf(d.before)), "east still has a writable image")
		w.West.RequireUsable("a", d.good)
	})
}

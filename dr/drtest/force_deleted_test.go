package drtest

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
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/protect"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func protectToEast(c *command) error {
	return c.keep(protect.Run(c.t.Context(), c.Options, c.west.cluster(c), c.east.cluster(c), protect.Options{}))
}

// deleteOriginals removes images in east, and waits until rbd-mirror has removed their copies.
func (w *world) deleteOriginals(names ...string) {
	w.t.Helper()
	together(w.t, names, func(name string) {
		w.east.rbd("rm --no-progress pool/%s", imageOf(name))
		w.await("the copy is gone", func() bool { return !w.west.image(name).Exists() })
	})
}

// deleteDuringTransfer removes images in east while new data is on its way to west.
func (w *world) deleteDuringTransfer(names ...string) {
	w.t.Helper()
	together(w.t, names, func(name string) { w.east.write(name, "torn") })
	require.NoError(w.t, w.link.Slow(w.t.Context()))
	together(w.t, names, func(name string) {
		w.east.snapshot(name)
		w.await("the transfer has begun", func() bool { return slices.Contains(w.west.read(name), "torn") })
	})
	w.deleteOriginals(names...)
	require.NoError(w.t, w.link.Repair(w.t.Context()))
}

// deletion is a way to lose the originals of new volumes. It returns the command that brings them back, and the data
// and the time that they get.
type deletion func(w *world, names []string) (command action, want content, at time.Time)

func deleteAtRest(w *world, names []string) (action, content, time.Time) {
	w.withVolumes(names...).command().must(protectEvery("1d"))
	together(w.t, names, func(name string) {
		w.east.write(name, "second")
		w.mirror(w.east, w.west, name)
		w.await("the transfer has ended", func() bool { return len(w.west.image(name).Snapshots) == 1 })
	})
	want, at := w.east.read(names[0]), rbd.ParseTime(w.east.image(names[0]).Newest().Timestamp)
	w.deleteOriginals(names...)
	return forceWest, want, at
}

func deleteInATransfer(w *world, names []string) (action, content, time.Time) {
	w.withVolumes(names...).command().must(protectEvery("1d"))
	want, at := w.east.read(names[0]), rbd.ParseTime(w.east.image(names[0]).Newest().Timestamp)
	w.deleteDuringTransfer(names...)
	return forceWest, want, at
}

// deleteWithoutDelay leaves copies that only their points keep in the trash.
func (h *history) deleteWithoutDelay() {
	h.t.Helper()
	h.each(func(name string) {
		h.world.await("the transfer has ended", func() bool { return len(h.west.image(name).Snapshots) == 1 })
	})
	h.west.setDeleteDelay(0)
	h.deleteOriginals(h.names...)
	// rbd-mirror tries to delete the copies at once, and nothing shows when it has given up.
	time.Sleep(5 * time.Second)
	h.round()
}

func deleteWithoutDelay(w *world, names []string) (action, content, time.Time) {
	h := w.withPoints("9x1s", names...)
	h.advance("second")
	h.advance("third")
	want, at := w.east.read(names[0]), rbd.ParseTime(w.east.image(names[0]).Newest().Timestamp)
	h.deleteWithoutDelay()
	return forceWest, want, at
}

func overwriteAndDeleteWithoutDelay(w *world, names []string) (action, content, time.Time) {
	h := w.withPoints("9x1s", names...)
	before, want := h.advance("first"), w.east.read(names[0])
	h.advance("bad")
	h.advance("worse")
	h.deleteWithoutDelay()
	return forceWestAsOf(before), want, before
}

// withEachDeletion runs a test for each way to lose an original.
func withEachDeletion(t *testing.T, test func(*testing.T, *world, deletion)) {
	t.Helper()
	for name, c := range map[string]struct {
		with func(*testing.T, func(*testing.T, *world))
		lose deletion
	}{
		"the copy is in the trash":         {withEachCeph, deleteAtRest},
		"it was deleted during a transfer": {withEachCeph, deleteInATransfer},
		"its delete delay has passed":      {withCloningCeph, deleteWithoutDelay},
		"only the points are left":         {withCloningCeph, overwriteAndDeleteWithoutDelay},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.with(t, func(t *testing.T, w *world) { test(t, w, c.lose) })
		})
	}
}

func TestDeletedVolumeComesBackAndCanBeProtectedAgain(t *testing.T) {
	t.Parallel()
	withEachDeletion(t, func(t *testing.T, w *world, lose deletion) {
		bringBack, want, at := lose(w, []string{"a"})
		w.disaster()
		declined, dry := w.command().impatient(), w.command()
		declined.Timeout, dry.DryRun = hangTimeout, true
		require.ErrorIs(t, bringBack(declined), errDeclined)
		require.Contains(t, dry.must(bringBack), "would bring the image back")
		require.Zero(t, declined.writes+dry.writes)

		c := w.command()
		t.Log(c.must(bringBack))
		require.Len(t, c.questions, 1)
		w.west.requireUsable("a", want)
		shown := c.report.Results[0].DataTime
		require.Contains(t, c.output(), shown.String())
		require.WithinRange(t, shown.Time, at, at.Add(time.Minute))
		stored, err := w.west.pool().Metadata(t.Context(), rbd.MirroredImage{Name: imageOf("a")},
			v1alpha1.VolumeMetadataKey)
		require.NoError(t, err)
		require.Contains(t, stored[v1alpha1.VolumeMetadataKey], volumeNamed("a").Name, "the next failover needs it")
		w.command().must(bringBack)
		require.Empty(t, w.west.discardedPointsOf("a"), "after the same command again")

		written := w.west.write("a", "in west")
		w.repair()
		w.command().must(protectToEast)
		requireData(t, written, w.east.read("a"), "the new copy")
		w.await("rbd-mirror reports on the new copy", func() bool {
			return w.east.image("a").Report.State == rbd.Replaying
		})
		again := w.command().status()["a"]
		require.Equal(t, status.Protected, again.State, "%+v", again)
		require.Equal(t, "1d", again.Interval)
		c = w.command()
		c.must(runVerify)
		require.Equal(t, volume.Equal, c.verifications()["a"])
		w.command().must(toEast)
		w.east.requireUsable("a", written)
	})
}

func TestUndeletionEndsCorrectlyAfterAKillAtEachWrite(t *testing.T) {
	t.Parallel()
	withEachDeletion(t, func(t *testing.T, w *world, lose deletion) {
		const maxWrites = 8
		var names []string
		for write := 1; write <= maxWrites; write++ {
			names = append(names, fmt.Sprint("killed", write))
		}
		bringBack, want, _ := lose(w, names)
		together(t, names, func(name string) {
			killed := w.command(name)
			killed.lastWrite = slices.Index(names, name) + 1
			if err := bringBack(killed); killed.lastWrite == maxWrites {
				require.NoError(t, err, "raise maxWrites")
			}
			if w.west.image(name).Exists() {
				requireData(t, want, w.west.read(name), "after the kill of "+name)
			}
			w.command(name).must(bringBack)
			w.west.requireUsable(name, want)
			require.Empty(t, w.west.discardedPointsOf(name))
			require.NotContains(t, encode(get(w.west, volumeNamed(name)).Annotations), "undeleting")
		})
		images, err := w.west.pool().ImageIDs(t.Context())
		require.NoError(t, err)
		for image := range images {
			require.NotContains(t, image, "undeleting")
		}
		for name, s := range w.command().status() {
			require.Equal(t, "1d", s.Interval, name)
		}
	})
}

// These are the states that a toolbox leaves if it dies in the middle of a request.
func TestUndeletionEndsCorrectlyAfterAKillOfTheToolbox(t *testing.T) {
	t.Parallel()
	link := func(w *world, image string) {
		_, err := w.west.Run(w.t.Context(), nil, "sh", "-c",
			`rados -p pool get rbd_id.$1-rook-clusterset-undeleting - | rados -p pool put rbd_id.$1 -`, "-", image)
		require.NoError(w.t, err)
	}
	rename := func(w *world, image, _ string) {
		w.west.rbd("rename pool/%s-rook-clusterset-undeleting pool/%[1]s", image)
	}
	for name, c := range map[string]struct {
		lose deletion
		// halves have the first part of the request to undelete, for a volume of that name.
		halves map[string]func(w *world, image, id string)
	}{
		"from the trash": {deleteAtRest, map[string]func(*world, string, string){
			"restored": func(w *world, _, id string) { w.west.rbd("trash restore pool/%s", id) },
		}},
		"from a snapshot": {deleteInATransfer, map[string]func(*world, string, string){
			"linked": func(w *world, image, _ string) { link(w, image) }, "renamed": rename,
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withRealCeph(t, func(t *testing.T, w *world) {
				bringBack, want, _ := c.lose(w, slices.Collect(maps.Keys(c.halves)))
				for name, half := range c.halves {
					killed := w.command(name)
					killed.before = func(_ *site, request string) error {
						if words := strings.Fields(request); words[0] == "undelete" {
							half(w, imageOf(name), words[3])
							return errKilled
						}
						return nil
					}
					require.ErrorIs(t, bringBack(killed), errKilled)
					require.Contains(t, fmt.Sprint(w.command(name).status()[name].Problems), "interrupted while it")
					w.command(name).must(bringBack)
					w.west.requireUsable(name, want)
					w.command(name).must(protectToEast)
					requireData(t, want, w.east.read(name), "the new copy")
				}
				objects, err := w.west.Run(t.Context(), nil, "rados", "-p", "pool", "ls")
				require.NoError(t, err)
				require.NotContains(t, string(objects)+string(w.west.rbd("ls pool")), "undeleting")
			})
		})
	}
}

func TestForceRefusesACopyInTheTrashThatIsNotTheBestData(t *testing.T) {
	t.Parallel()
	// loseForGood deletes the original, and lets its present copy skip the trash.
	loseForGood := func(w *world) {
		id := w.west.image("a").ID
		w.deleteOriginals("a")
		require.NoError(w.t, w.west.pool().DeleteCopy(w.t.Context(), imageOf("a"), id))
	}
	awaitRemoval := func(w *world) {
		w.await("the copy is gone", func() bool { return !w.west.image("a").Exists() })
	}
	for name, c := range map[string]struct {
		change func(*world)
		want   string
	}{
		"the original is in east's trash": {func(w *world) {
			w.east.rbd("trash mv pool/%s", imageOf("a"))
			awaitRemoval(w)
		}, "its original is in the trash of east"},
		"the original is only no longer mirrored": {func(w *world) {
			w.east.rbd("mirror image disable pool/%s", imageOf("a"))
			awaitRemoval(w)
		}, "but east still has one"},
		"a resync has discarded it": {func(w *world) {
			splitBrain(w)
			w.command().must(discardNewerWest)
			loseForGood(w)
		}, "one that a resync has discarded"},
		"unprotect has discarded it": {func(w *world) {
			w.command().must(runUnprotect)
			time.Sleep(time.Second)
			w.command().must(runProtect)
			loseForGood(w)
		}, "one that unprotect or prune has discarded"},
		"unprotect still waits for its PersistentVolume": {func(w *world) {
			w.west.editVolume("a", func(pv *corev1.PersistentVolume) { pv.Finalizers = []string{"example.com/hold"} })
			impatient := w.command()
			impatient.Timeout = 0
			require.Error(w.t, runUnprotect(impatient))
			awaitRemoval(w)
			w.east.isDown.Store(true)
		}, "one that unprotect or prune has discarded"},
		"it is left from an earlier deletion": {func(w *world) {
			w.deleteDuringTransfer("a")
			w.command().must(forceWest)
			w.west.rbd("rm --no-progress pool/%s", imageOf("a"))
			w.east.isDown.Store(true)
		}, "from before the last forced failover"},
		"prune has discarded it": {func(w *world) {
			w.east.deleteClaim("a")
			w.command().must(runPrune)
		}, "there is no PVC or protected volume a"},
		"it is a first copy that didn't finish": {func(w *world) {
			time.Sleep(time.Second)
			old := w.west.image("a").ID
			require.NoError(w.t, w.link.Slow(w.t.Context()))
			w.west.rbd("mirror image resync pool/%s", imageOf("a"))
			w.await("the new copy has begun", func() bool {
				i := w.west.image("a")
				return i.ID != old && i.IsHalfCopied()
			})
			w.deleteOriginals("a")
		}, "may be a mix of two states, or lack a part of the data"},
		"the trash is empty": {loseForGood, "the trash there has no copy of it"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withEachCeph(t, func(t *testing.T, w *world) {
				c.change(w.withProtected("a"))
				refused := w.command("a")
				require.ErrorContains(t, forceWest(refused), c.want)
				require.Zero(t, refused.writes)
			})
		})
	}
}

func TestDeletedVolumesComeBackBesideTheOthers(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		h := w.withPoints("9x1s", "deleted", "kept", "released")
		want := w.east.read("kept")
		h.advance("first")
		w.east.deleteClaim("released")
		h.round()
		w.deleteOriginals("deleted", "released")
		h.round()
		w.disaster()
		output := w.command().must(forceWest)
		require.Contains(t, output, "its PVC in east was deleted")
		require.Contains(t, output, "Namespace shop is ready in west: its 2 volumes")
		require.False(t, w.west.image("released").Exists())
		w.command("released").withReleased(failover.MoveReleased).must(forceWest)
		for _, name := range h.names {
			w.west.requireUsable(name, want)
		}

		w.repair()
		h.await("deleted", status.Protected)
		requireData(t, want, w.east.read("deleted"), "the copy that the agents have let through")
	})
}

func TestGoingBackGivesADeletedVolumeItsLastSize(t *testing.T) {
	t.Parallel()
	withCloningCeph(t, func(t *testing.T, w *world) {
		w.east.provision("a", "a", "--stripe-unit=1024", "--stripe-count=3", "--data-pool=data")
		w.east.write("a", "first")
		h := w.keepPoints("9x1s", "a")
		before, want, features := h.advance("first"), w.east.read("a"), w.east.image("a").Features
		h.advance("bad")
		w.east.rbd("resize pool/%s --size=%dK", imageOf("a"), 2*objectCount*objectSize>>10)
		h.advance("grown")
		w.deleteOriginals("a")
		w.command().must(forceWestAsOf(before))
		requireData(t, append(want, make(content, objectCount)...), w.west.read("a"), "the volume")
		if i := w.west.image("a"); w.model == nil {
			require.Equal(t, []any{"data", 3, features}, []any{i.DataPool, i.StripeCount, i.Features})
		}
	})
}

func TestForceDoesNotGuessWhatTheTrashOfAClusterThatAnswersHas(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").deleteOriginals("a")
		c := w.command()
		c.before = func(s *site, request string) error {
			if s == w.east && strings.HasPrefix(request, "deletions") {
				return errDown
			}
			return nil
		}
		require.ErrorContains(t, forceWest(c), "look for its original")
		require.Zero(t, c.writes)
	})
}

func TestAnInterruptedCopyOfAPointDoesNotNeedItsSpaceTwice(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		bringBack, want, _ := overwriteAndDeleteWithoutDelay(w, []string{"a"})
		w.model.edit(func() { w.model.west.available = objectCount * objectSize / 2 })
		require.ErrorContains(t, bringBack(w.command()), "going back can take 1Mi")
		w.model.edit(func() { w.model.west.available = 3 * objectCount * objectSize / 2 })
		w.killAfter("west: copy_for_undeletion", bringBack)
		w.model.edit(func() { w.model.west.available -= objectCount * objectSize })
		w.command().must(bringBack)
		w.west.requireUsable("a", want)
	})
}

func TestAnEmptyReplacementIsNotMistakenForTheDeletedVolume(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		d, old := w.withDamage("a"), "pv/"+volumeNamed("a").Name
		w.east.deleteClaim("a")
		w.east.remove(volumeNamed("a"))
		w.deleteOriginals("a")
		w.east.provision("a", "replacement")
		d.settle()
		d.settle()
		require.ErrorContains(t, forceWestAsOf(d.before)(w.command("a")), "run the command with -n shop "+old)
		require.ErrorContains(t, forceWest(w.command()), "may be an empty replacement")
		w.command(old).must(forceWestAsOf(d.before))
		w.west.requireUsable("a", d.good)
	})
}

func TestAPointOutlivesTheSnapshotsOfItsCopy(t *testing.T) {
	t.Parallel()
	withCloningCeph(t, func(t *testing.T, w *world) {
		h, want := w.withPoints("9x1s", "a"), w.east.read("a")
		after := h.advance("bad")
		h.deleteWithoutDelay()
		require.ErrorContains(t, forceWest(w.command()), "Ceph has begun to delete its copy")
		w.command().must(forceWestAsOf(after))
		w.west.requireUsable("a", want)
	})
}

func TestGoingBackWarnsOfAnOriginalThatIsNoLongerMirrored(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		d := w.withDamage("a")
		w.east.rbd("mirror image disable pool/%s", imageOf("a"))
		w.await("the copy is gone", func() bool { return !w.west.image("a").Exists() })
		require.Contains(t, w.command().must(forceWestAsOf(d.before)), "east still has a writable image")
		w.west.requireUsable("a", d.good)
	})
}

package drtest

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	plugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

// pvOf returns the argument that names a volume by its PersistentVolume.
func pvOf(name string) string { return pvc.VolumePrefix + volumeNamed(name).Name }

// recreateClaim deletes the protected PVC a in east, and protects the empty volume "second" under the same name.
func (w *world) recreateClaim(inform func()) {
	w.t.Helper()
	inform()
	w.east.deleteClaim("a")
	w.east.provision("a", "second")
	inform()
}

func (w *world) protectAll() { w.command().must(runProtect) }

// informers are the two ways in which west learns of a change in east.
var informers = map[string]func(*world) func(){
	"the agent": func(w *world) func() { a := w.startAgents(); return func() { a.settle(); a.settle() } },
	"protect":   func(w *world) func() { return w.protectAll },
}

func TestRebindUndoesTheDeletionOfAPVC(t *testing.T) {
	for informer, start := range informers {
		for name, c := range map[string]struct {
			mistake   func(w *world, inform func())
			argument  string
			questions int
		}{
			"nothing has taken its name": {func(w *world, _ func()) { w.east.deleteClaim("a") }, "a", 0},
			"its PV is gone too": {
				func(w *world, _ func()) { w.east.remove(claimNamed("a"), volumeNamed("a")) }, "a", 0,
			},
			"an empty volume has its name": {(*world).recreateClaim, pvOf("a"), 1},
			"the PVC of the empty volume is gone too": {
				func(w *world, inform func()) { w.recreateClaim(inform); w.east.deleteClaimOf("a", "second") },
				pvOf("a"), 0,
			},
		} {
			t.Run(informer+", "+name, func(t *testing.T) {
				withModel(t, func(t *testing.T, w *world) {
					inform := start(w.withVolumes("a"))
					inform()
					want := w.east.read("a")
					c.mistake(w, inform)
					time.Sleep(2 * retirementDelay)
					if w.east.has(volumeNamed("a")) {
						inform()
					}
					hasSecond := w.east.has(volumeNamed("second"))

					run := w.command(c.argument)
					run.must(rebindEast)
					require.Len(t, run.questions, c.questions)
					w.east.requireUsable("a", want)
					require.Equal(t, hasSecond, w.east.has(volumeNamed("second")) && w.east.image("second").Exists())

					inform()
					for _, s := range w.statuses().Volumes {
						require.Equal(t, s.PersistentVolume != volumeNamed("a").Name, s.State == status.Released, s)
						require.Empty(t, s.Problems)
					}
					w.disaster()
					w.command().must(forceWest)
					w.west.requireUsable("a", want)
				})
			})
		}
	}
}

func TestCommandsDoNotGuessBetweenNamesakes(t *testing.T) {
	const ambiguous = "several volumes have had this PVC"
	rebindOld := "volume rebind east -n shop " + pvOf("a")
	moving := func(do action) action {
		return func(c *command) error { return do(c.withReleased(failover.MoveReleased)) }
	}
	for name, c := range map[string]struct {
		isSecondReleased bool
		names            []string
		command          action
		want             string
	}{
		"a failback that should move the old volume": {false, []string{"a"}, moving(toEast), rebindOld},
		"a failover that should move all volumes":    {false, nil, moving(toWest), rebindOld},
		"a failover of the old volume":               {false, []string{pvOf("a")}, toWest, rebindOld},
		"protect for the old volume":                 {false, []string{pvOf("a")}, runProtect, rebindOld},
		"rebind by the name of the PVC":              {false, []string{"a"}, rebindEast, ambiguous},
		"rebind where the old volume is a copy":      {false, []string{pvOf("a")}, rebindWest, "only has its copy"},
		"prune for the volume in use":                {false, []string{pvOf("second")}, runPrune, "isn't released"},
		"a PV of another namespace":                  {false, []string{"pv/other"}, toWest, "with -n"},

		"a failback of two released volumes":        {true, []string{"a"}, moving(toEast), ambiguous},
		"a failover of two released volumes":        {true, []string{"a"}, toWest, ambiguous},
		"a forced failover of two released volumes": {true, nil, moving(forceWest), ambiguous},
		"a failover of the one without the standby": {true, []string{pvOf("a")}, toWest, "volume rebind west"},
		"rebind of two released volumes":            {true, []string{"a"}, rebindEast, ambiguous},
		"prune of two released volumes":             {true, []string{"a"}, runPrune, ambiguous},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withVolumes("a").recreateClaim(w.protectAll)
				if c.isSecondReleased {
					w.east.deleteClaimOf("a", "second")
					w.protectAll()
				}
				run := w.command(c.names...)
				require.ErrorContains(t, c.command(run), c.want)
				require.Empty(t, run.written)
			})
		})
	}
}

func TestNameOfAPVCMeansTheVolumeInUse(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withVolumes("a").recreateClaim(w.protectAll)
		w.command("a").must(runProtect)
		require.Contains(t, w.command("a").must(toWest), "a ("+pvOf("a")+"): skipped")
		require.Equal(t, volumeNamed("second").Name, get(w.west, claimNamed("a")).Spec.VolumeName)

		w.command("a").accepting(volume.DeletedByMistakeDoubt).must(runPrune)
		require.False(t, w.east.image("a").Exists())
		require.True(t, w.west.isMountable("second"))
	})
}

func TestUserChoosesBetweenReleasedNamesakes(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withVolumes("a").recreateClaim(w.protectAll)
		w.east.deleteClaimOf("a", "second")
		c := w.command()
		c.Ask = func(question string) (bool, error) { return strings.Contains(question, pvOf("a")), nil }
		c.must(toWest)
		w.west.requireUsable("a", w.east.read("a"))
		require.False(t, w.west.isMountable("second"))
	})
}

func TestOldVolumeComesBackInADisaster(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		want := w.withVolumes("a", "b").east.read("a")
		w.recreateClaim(w.protectAll)
		w.disaster()
		advice := "volume rebind west -n shop " + pvOf("a")
		require.ErrorContains(t, forceWest(w.command().withReleased(failover.MoveReleased)), advice)
		w.west.requireUsable("b", w.east.read("b"))
		require.True(t, w.west.isMountable("second"))

		require.ErrorContains(t, forceWest(w.command(pvOf("a"))), advice)
		w.command(pvOf("a")).must(rebindWest)
		w.west.requireUsable("a", want)
		require.Contains(t, w.command().must(forceWest), pvOf("second")+"): skipped: it is released")
	})
}

func TestStatusTellsNamesakesApart(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withVolumes("a").recreateClaim(w.protectAll)
		var printed strings.Builder
		require.NoError(t, plugin.PrintStatus(&printed, &output.Flags{}, "shop", w.statuses()))
		text := strings.Join(strings.Fields(printed.String()), " ")
		require.Contains(t, text, "a ("+pvOf("a")+"): it is released")
		require.Contains(t, text, "volume rebind east -n shop "+pvOf("a"))
	})
}

func TestCommandFailsIfItSkipsANamedVolume(t *testing.T) {
	release := func(w *world) { w.east.deleteClaim("b") }
	for name, c := range map[string]struct {
		prepare func(*world)
		command action
		want    string
	}{
		"protect":  {release, runProtect, "volume rebind east"},
		"rehearse": {release, runRehearse, "volume rebind east"},
		"resync":   {func(w *world) { w.command("a").must(forceWest) }, discardEast, "promote it there first"},
		"verify, although an earlier volume of the PVC is protected": {
			func(w *world) { release(w); w.east.provision("b", "second") }, runVerify, "volume protect",
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				c.prepare(w.withProtected("a", "b"))
				require.ErrorContains(t, c.command(w.command("a", "b")), c.want)
				if name != "resync" {
					require.NoError(t, c.command(w.command()), "an unnamed volume may be skipped")
				}
			})
		})
	}
}

// holdDeletedClaim deletes the PVC a, which stays because of its finalizer until the returned function is called.
func (s *site) holdDeletedClaim() (free func()) {
	s.t.Helper()
	s.editClaim("a", func(claim *corev1.PersistentVolumeClaim) {
		claim.Finalizers = []string{"kubernetes.io/pvc-protection"}
	})
	s.remove(claimNamed("a"))
	return func() { s.editClaim("a", func(claim *corev1.PersistentVolumeClaim) { claim.Finalizers = nil }) }
}

func TestRebindReservesTheVolumeBeforeItsDeletedPVCIsGone(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		free := w.withProtected("a").east.holdDeletedClaim()
		require.ErrorContains(t, rebindEast(w.command("a").impatient()), "Delete any pod that uses it")
		require.Empty(t, get(w.east, volumeNamed("a")).Spec.ClaimRef.UID, "a new PVC would get an empty volume")
		free()
		w.command("a").must(rebindEast)
		w.east.requireUsable("a", w.west.read("a"))
	})
}

func TestFailoverAsksAboutAPVCThatIsBeingDeleted(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").east.holdDeletedClaim()
		require.ErrorContains(t, toWest(w.command()), "--released=move or --released=leave")
	})
}

func TestForcedFailoverDoesNotMistakeAnOldVolumeForItsUnprotectedSuccessor(t *testing.T) {
	for name, fail := range map[string]func(*world){
		"east answers": func(*world) {},
		"east is down": func(
			w *world,
		) {
			w.command("b").must(runProtect)
			_ = runProtect(w.command(pvOf("a")))
			w.disaster()
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a", "b").east.deleteClaim("a")
				w.east.provision("a", "second")
				fail(w)
				require.ErrorContains(t, forceWest(w.command("a")), "Another volume has taken its name")
				require.False(t, w.west.isMountable("a"))
			})
		})
	}
}

func TestVolumeThatWasLeftBehindStaysReleased(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a", "b").west.editVolume("a", func(pv *corev1.PersistentVolume) {
			pv.Annotations[v1alpha1.DeclaredAnnotation] = "true"
		})
		w.east.deleteClaim("a")
		w.command().withReleased(failover.LeaveReleased).must(toWest)
		w.disaster()
		require.Contains(t, w.command().accepting(volume.OutdatedDoubt).must(forceWest),
			"a: skipped: it is released")
	})
}

func TestAdviceLeadsToAVolumeThatWasLeftBehindByMistake(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		want := w.withProtected("a", "b").east.read("a")
		w.east.deleteClaim("a")
		w.command().withReleased(failover.LeaveReleased).must(toWest)
		w.west.provision("a", "second")
		require.ErrorContains(t, toWest(w.command(pvOf("a"))), "volume rebind west -n shop "+pvOf("a"))
		w.command(pvOf("a")).must(rebindWest)
		w.command(pvOf("a")).must(toWest)
		w.west.requireUsable("a", want)
		w.west.requireSecondRetained()
	})
}

func TestPendingPVCDoesNotChangeWhatItsNameMeans(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a", "b").east.deleteClaim("a")
		w.east.add(claimNamed("a"))
		w.east.label("a", "app", "a")
		w.command("a").must(toWest)
		w.west.requireUsable("a", w.east.read("a"))

		w.west.deleteClaim("b")
		pending := claimNamed("b")
		pending.UID = "of the new PVC"
		w.west.add(pending)
		require.ErrorContains(t, runPrune(w.command("b")), "it isn't released")
	})
}

func TestUnprotectLeavesAReleasedNamesakeAlone(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withVolumes("a").recreateClaim(w.protectAll)
		w.command("a").must(runUnprotect)
		require.False(t, w.east.image("second").IsMirrored())
		requireData(t, w.east.read("a"), w.west.read("a"), "the copy of the released volume")
	})
}

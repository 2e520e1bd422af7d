package rebind_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	plugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

// recreateClaim deletes the protected PVC a in east, and protects the empty volume "second" under the same name.
func recreateClaim(w *drtest.World, inform func()) {
	w.T.Helper()
	inform()
	w.East.DeleteClaim("a")
	w.East.Provision("a", "second")
	inform()
}

// informers are the two ways in which west learns of a change in east.
var informers = map[string]func(*drtest.World) func(){
	"the agent": func(w *drtest.World) func() { a := w.StartAgents(); return func() { a.Settle(); a.Settle() } },
	"protect":   func(w *drtest.World) func() { return w.ProtectAll },
}

func TestRebindUndoesTheDeletionOfAPVC(t *testing.T) {
	for informer, start := range informers {
		for name, c := range map[string]struct {
			mistake   func(w *drtest.World, inform func())
			argument  string
			questions int
		}{
			"nothing has taken its name": {func(w *drtest.World, _ func()) { w.East.DeleteClaim("a") }, "a", 0},
			"its PV is gone too": {
				func(w *drtest.World, _ func()) { w.East.Remove(drtest.ClaimNamed("a"), drtest.VolumeNamed("a")) },
				"a", 0,
			},
			"an empty volume has its name": {recreateClaim, drtest.PVOf("a"), 1},
			"the PVC of the empty volume is gone too": {
				func(w *drtest.World, inform func()) { recreateClaim(w, inform); w.East.DeleteClaimOf("a", "second") },
				drtest.PVOf("a"), 0,
			},
		} {
			t.Run(informer+", "+name, func(t *testing.T) {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					inform := start(w.WithVolumes("a"))
					inform()
					want := w.East.Read("a")
					c.mistake(w, inform)
					time.Sleep(2 * drtest.RetirementDelay)
					if w.East.Has(drtest.VolumeNamed("a")) {
						inform()
					}
					hasSecond := w.East.Has(drtest.VolumeNamed("second"))

					run := w.Command(c.argument)
					run.Must(rebindEast)
					require.Len(t, run.Questions, c.questions)
					w.East.RequireUsable("a", want)
					require.Equal(t, hasSecond,
						w.East.Has(drtest.VolumeNamed("second")) && w.East.Image("second").Exists())

					inform()
					for _, s := range w.Statuses().Volumes {
						require.Equal(t, s.PersistentVolume != drtest.VolumeNamed("a").Name,
							s.State == status.Released, s)
						require.Empty(t, s.Problems)
					}
					w.Disaster()
					w.Command().Must(drtest.ForceWest)
					w.West.RequireUsable("a", want)
				})
			})
		}
	}
}

func TestCommandsDoNotGuessBetweenNamesakes(t *testing.T) {
	const ambiguous = "several volumes have had this PVC"
	rebindOld := "volume rebind east -n shop " + drtest.PVOf("a")
	moving := func(do drtest.Action) drtest.Action {
		return func(c *drtest.Command) error { return do(c.WithReleased(failover.MoveReleased)) }
	}
	for name, c := range map[string]struct {
		isSecondReleased bool
		names            []string
		command          drtest.Action
		want             string
	}{
		"a failback that should move the old volume": {false, []string{"a"}, moving(drtest.ToEast), rebindOld},
		"a failover that should move all volumes":    {false, nil, moving(drtest.ToWest), rebindOld},
		"a failover of the old volume":               {false, []string{drtest.PVOf("a")}, drtest.ToWest, rebindOld},
		"protect for the old volume":                 {false, []string{drtest.PVOf("a")}, drtest.RunProtect, rebindOld},
		"rebind by the name of the PVC":              {false, []string{"a"}, rebindEast, ambiguous},
		"rebind where the old volume is a copy": {
			false, []string{drtest.PVOf("a")}, drtest.RebindWest, "only has its copy",
		},
		"prune for the volume in use": {false, []string{drtest.PVOf("second")}, drtest.RunPrune, "isn't released"},
		"a PV of another namespace":   {false, []string{"pv/other"}, drtest.ToWest, "with -n"},

		"a failback of two released volumes":        {true, []string{"a"}, moving(drtest.ToEast), ambiguous},
		"a failover of two released volumes":        {true, []string{"a"}, drtest.ToWest, ambiguous},
		"a forced failover of two released volumes": {true, nil, moving(drtest.ForceWest), ambiguous},
		"a failover of the one without the standby": {
			true, []string{drtest.PVOf("a")}, drtest.ToWest, "volume rebind west",
		},
		"rebind of two released volumes": {true, []string{"a"}, rebindEast, ambiguous},
		"prune of two released volumes":  {true, []string{"a"}, drtest.RunPrune, ambiguous},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				recreateClaim(w.WithVolumes("a"), w.ProtectAll)
				if c.isSecondReleased {
					w.East.DeleteClaimOf("a", "second")
					w.ProtectAll()
				}
				run := w.Command(c.names...)
				require.ErrorContains(t, c.command(run), c.want)
				require.Empty(t, run.Written)
			})
		})
	}
}

func TestNameOfAPVCMeansTheVolumeInUse(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		recreateClaim(w.WithVolumes("a"), w.ProtectAll)
		w.Command("a").Must(drtest.RunProtect)
		require.Contains(t, w.Command("a").Must(drtest.ToWest), "a ("+drtest.PVOf("a")+"): skipped")
		require.Equal(t, drtest.VolumeNamed("second").Name, drtest.Get(w.West, drtest.ClaimNamed("a")).Spec.VolumeName)

		w.Command("a").Accepting(volume.DeletedByMistakeDoubt).Must(drtest.RunPrune)
		require.False(t, w.East.Image("a").Exists())
		require.True(t, w.West.IsMountable("second"))
	})
}

func TestUserChoosesBetweenReleasedNamesakes(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		recreateClaim(w.WithVolumes("a"), w.ProtectAll)
		w.East.DeleteClaimOf("a", "second")
		c := w.Command()
		c.Ask = func(question string) (bool, error) { return strings.Contains(question, drtest.PVOf("a")), nil }
		c.Must(drtest.ToWest)
		w.West.RequireUsable("a", w.East.Read("a"))
		require.False(t, w.West.IsMountable("second"))
	})
}

func TestOldVolumeComesBackInADisaster(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		want := w.WithVolumes("a", "b").East.Read("a")
		recreateClaim(w, w.ProtectAll)
		w.Disaster()
		advice := "volume rebind west -n shop " + drtest.PVOf("a")
		require.ErrorContains(t, drtest.ForceWest(w.Command().WithReleased(failover.MoveReleased)), advice)
		w.West.RequireUsable("b", w.East.Read("b"))
		require.True(t, w.West.IsMountable("second"))

		require.ErrorContains(t, drtest.ForceWest(w.Command(drtest.PVOf("a"))), advice)
		w.Command(drtest.PVOf("a")).Must(drtest.RebindWest)
		w.West.RequireUsable("a", want)
		require.Contains(t, w.Command().Must(drtest.ForceWest), drtest.PVOf("second")+"): skipped: it is released")
	})
}

func TestStatusTellsNamesakesApart(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		recreateClaim(w.WithVolumes("a"), w.ProtectAll)
		var printed strings.Builder
		require.NoError(t, plugin.PrintStatus(&printed, &output.Flags{}, "shop", w.Statuses()))
		text := strings.Join(strings.Fields(printed.String()), " ")
		require.Contains(t, text, "a ("+drtest.PVOf("a")+"): it is released")
		require.Contains(t, text, "volume rebind east -n shop "+drtest.PVOf("a"))
	})
}

func TestCommandFailsIfItSkipsANamedVolume(t *testing.T) {
	release := func(w *drtest.World) { w.East.DeleteClaim("b") }
	for name, c := range map[string]struct {
		prepare func(*drtest.World)
		command drtest.Action
		want    string
	}{
		"protect":  {release, drtest.RunProtect, "volume rebind east"},
		"rehearse": {release, drtest.RunRehearse, "volume rebind east"},
		"resync": {
			func(w *drtest.World) { w.Command("a").Must(drtest.ForceWest) }, drtest.DiscardEast,
			"promote it there first",
		},
		"verify, although an earlier volume of the PVC is protected": {
			func(w *drtest.World) { release(w); w.East.Provision("b", "second") }, drtest.RunVerify, "isn't mirrored",
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				c.prepare(w.WithProtected("a", "b"))
				require.ErrorContains(t, c.command(w.Command("a", "b")), c.want)
				if name != "resync" {
					require.NoError(t, c.command(w.Command()), "an unnamed volume may be skipped")
				}
			})
		})
	}
}

// holdDeletedClaim deletes the PVC a, which stays because of its finalizer until the returned function is called.
func holdDeletedClaim(s *drtest.Site) (free func()) {
	s.T.Helper()
	s.EditClaim("a", func(claim *corev1.PersistentVolumeClaim) {
		claim.Finalizers = []string{"kubernetes.io/pvc-protection"}
	})
	s.Remove(drtest.ClaimNamed("a"))
	return func() { s.EditClaim("a", func(claim *corev1.PersistentVolumeClaim) { claim.Finalizers = nil }) }
}

func TestRebindReservesTheVolumeBeforeItsDeletedPVCIsGone(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		free := holdDeletedClaim(w.WithProtected("a").East)
		require.ErrorContains(t, rebindEast(w.Command("a").Impatient()), "Delete any pod that uses it")
		require.Empty(t, drtest.Get(w.East, drtest.VolumeNamed("a")).Spec.ClaimRef.UID,
			"a new PVC would get an empty volume")
		free()
		w.Command("a").Must(rebindEast)
		w.East.RequireUsable("a", w.West.Read("a"))
	})
}

func TestFailoverAsksAboutAPVCThatIsBeingDeleted(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		holdDeletedClaim(w.WithProtected("a").East)
		require.ErrorContains(t, drtest.ToWest(w.Command()), "--released=move or --released=leave")
	})
}

func TestForcedFailoverDoesNotMistakeAnOldVolumeForItsUnprotectedSuccessor(t *testing.T) {
	for name, fail := range map[string]func(*drtest.World){
		"east answers": func(*drtest.World) {},
		"east is down": func(
			w *drtest.World,
		) {
			w.Command("b").Must(drtest.RunProtect)
			_ = drtest.RunProtect(w.Command(drtest.PVOf("a")))
			w.Disaster()
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a", "b").East.DeleteClaim("a")
				w.East.Provision("a", "second")
				fail(w)
				require.ErrorContains(t, drtest.ForceWest(w.Command("a")), "Another volume has taken its name")
				require.False(t, w.West.IsMountable("a"))
			})
		})
	}
}

func TestVolumeThatWasLeftBehindStaysReleased(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a", "b").West.EditVolume("a", func(pv *corev1.PersistentVolume) {
			pv.Annotations[v1alpha1.DeclaredAnnotation] = "true"
		})
		w.East.DeleteClaim("a")
		w.Command().WithReleased(failover.LeaveReleased).Must(drtest.ToWest)
		w.Disaster()
		require.Contains(t, w.Command().Accepting(volume.OutdatedDoubt).Must(drtest.ForceWest),
			"a: skipped: it is released")
	})
}

func TestAdviceLeadsToAVolumeThatWasLeftBehindByMistake(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		want := w.WithProtected("a", "b").East.Read("a")
		w.East.DeleteClaim("a")
		w.Command().WithReleased(failover.LeaveReleased).Must(drtest.ToWest)
		w.West.Provision("a", "second")
		require.ErrorContains(t, drtest.ToWest(w.Command(drtest.PVOf("a"))),
			"volume rebind west -n shop "+drtest.PVOf("a"))
		w.Command(drtest.PVOf("a")).Must(drtest.RebindWest)
		w.Command(drtest.PVOf("a")).Must(drtest.ToWest)
		w.West.RequireUsable("a", want)
		requireSecondRetained(w.West)
	})
}

func TestPendingPVCDoesNotChangeWhatItsNameMeans(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a", "b").East.DeleteClaim("a")
		w.East.Add(drtest.ClaimNamed("a"))
		w.East.Label("a", "app", "a")
		w.Command("a").Must(drtest.ToWest)
		w.West.RequireUsable("a", w.East.Read("a"))

		w.West.DeleteClaim("b")
		pending := drtest.ClaimNamed("b")
		pending.UID = "of the new PVC"
		w.West.Add(pending)
		require.ErrorContains(t, drtest.RunPrune(w.Command("b")), "it isn't released")
	})
}

func TestUnprotectLeavesAReleasedNamesakeAlone(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		recreateClaim(w.WithVolumes("a"), w.ProtectAll)
		w.Command("a").Must(drtest.RunUnprotect)
		require.False(t, w.East.Image("second").IsMirrored())
		drtest.RequireData(t, w.East.Read("a"), w.West.Read("a"), "the copy of the released volume")
	})
}

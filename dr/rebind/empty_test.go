package rebind_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

// shadowWithEmpty protects the volume a, whose PVC already has the empty volume "second" in west. It returns the data.
func shadowWithEmpty(w *drtest.World, flags ...string) drtest.Content {
	w.T.Helper()
	w.WithVolumes("a").West.Provision("a", "second", flags...)
	require.ErrorContains(w.T, drtest.RunProtect(w.Command()), "shadows")
	return w.East.Read("a")
}

func forceAfterDisaster(c *drtest.Command) error {
	c.Disaster()
	return drtest.ForceWest(c)
}

var failovers = map[string]drtest.Action{
	"planned":  drtest.ToWest,
	"prepared": func(c *drtest.Command) error { return drtest.ToWest(c.StopWhenAsked(func() {})) },
	"forced":   forceAfterDisaster,
}

func forEachFailover(t *testing.T, test func(*testing.T, *drtest.World, drtest.Action)) {
	t.Helper()
	for name, failOver := range failovers {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) { test(t, w, failOver) })
		})
	}
}

func requireRebound(s *drtest.Site, want drtest.Content) {
	s.T.Helper()
	s.RequireUsable("a", want)
	requireSecondRetained(s)
	require.NotContains(s.T, drtest.Get(s, drtest.VolumeNamed("second")).Annotations, v1alpha1.FoundEmptyAnnotation)
}

func requireNotRebound(s *drtest.Site) {
	s.T.Helper()
	require.Equal(s.T, drtest.VolumeNamed("second").Name, drtest.Get(s, drtest.ClaimNamed("a")).Spec.VolumeName)
}

func writeLastObject(s *drtest.Site, count int) {
	s.T.Helper()
	changes := make([]*string, count)
	changes[count-1] = new("late")
	require.NoError(s.T, s.WriteObjects(s.T.Context(), drtest.ImageOf("second"), changes, false))
}

func TestEmptyVolumeIsNotMirroredAndLosesItsPVCInAFailover(t *testing.T) {
	forEachFailover(t, func(t *testing.T, w *drtest.World, failOver drtest.Action) {
		w.West.Provision("a", "second")
		a := w.StartAgents()
		a.OfWest.RunRound()
		want := w.WithVolumes("a").East.Read("a")
		a.Settle()
		a.Settle()
		require.False(t, w.West.Image("second").IsMirrored())
		require.Equal(t, status.Problem, a.OfEast.Status("a").State)

		w.Command().Must(failOver)
		requireRebound(w.West, want)
	})
}

func TestEmptyVolumeWaitsForItsNamesake(t *testing.T) {
	for name, c := range map[string]struct {
		prepare    func(*drtest.World)
		after      time.Duration
		isMirrored bool
	}{
		"without one":            {func(*drtest.World) {}, 2 * time.Minute, true},
		"from Git, at first":     {func(w *drtest.World) { w.West.AdoptWithTools("a") }, 10 * time.Minute, false},
		"from Git, later":        {func(w *drtest.World) { w.West.AdoptWithTools("a") }, 16 * time.Minute, true},
		"with an empty namesake": {func(w *drtest.World) { w.East.Provision("a", "a") }, time.Hour, false},
		"with a pod":             {func(w *drtest.World) { w.East.Provision("a", "a"); w.West.RunPod("a") }, 0, true},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.West.Provision("a", "second")
				c.prepare(w)
				a := w.StartAgents()
				a.Round()
				time.Sleep(c.after)
				a.Round()
				require.Equal(t, c.isMirrored, w.West.Image("second").IsMirrored())
				require.False(t, w.East.Image("a").IsMirrored())
			})
		})
	}
}

func TestFailoverCreatesThePVThatAnEmptyVolumeHasKeptAway(t *testing.T) {
	forEachFailover(t, func(_ *testing.T, w *drtest.World, failOver drtest.Action) {
		want := shadowWithEmpty(w)
		w.West.Remove(drtest.VolumeNamed("a"))
		w.Command().Must(failOver)
		requireRebound(w.West, want)
	})
}

func TestFailoverLeavesThePVCOfAVolumeThatMayMatter(t *testing.T) {
	editImage := func(change func(*drtest.ModelImage)) func(*drtest.World) {
		return func(w *drtest.World) { w.Model.Edit(func() { change(w.Model.West.Images[drtest.ImageOf("second")]) }) }
	}
	for want, touch := range map[string]func(*drtest.World){
		"has data":       func(w *drtest.World) { writeLastObject(w.West, drtest.ObjectCount) },
		"has a snapshot": func(w *drtest.World) { w.West.RBD("snap create pool/%s@s", drtest.ImageOf("second")) },
		"is a clone":     editImage(func(i *drtest.ModelImage) { i.Parent = &rbd.Parent{Pool: "pool", Image: "base"} }),
		"image open":     editImage(func(i *drtest.ModelImage) { i.HasClient = true }),
		"pod of-a":       func(w *drtest.World) { w.West.RunPod("a") },
		"has the annot":  func(w *drtest.World) { w.West.Annotate("a", v1alpha1.ReplacesAnnotation, "another") },
		"the owner": func(w *drtest.World) {
			w.West.EditClaim("a", func(claim *corev1.PersistentVolumeClaim) {
				claim.OwnerReferences = []metav1.OwnerReference{{Kind: "Cluster", Name: "db", Controller: new(true)}}
			})
		},
	} {
		t.Run(want, func(t *testing.T) {
			forEachFailover(t, func(t *testing.T, w *drtest.World, failOver drtest.Action) {
				shadowWithEmpty(w)
				touch(w)
				run := w.Command()
				require.ErrorContains(t, failOver(run), "volume rebind")
				require.Regexp(t, "keeps the PVC in west, because .*"+want, run.Output())
				requireNotRebound(w.West)
			})
		})
	}
}

// Rook's StorageClass has no object map, and the image is larger than one request covers.
func TestOnlyAVolumeWithoutAnyObjectIsEmpty(t *testing.T) {
	const count = 1280
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		want := shadowWithEmpty(w, "--image-feature=layering", "--size=5120K")
		writeLastObject(w.West, count)
		refused := w.Command()
		require.ErrorContains(t, drtest.ToWest(refused), "volume rebind")
		require.Contains(t, refused.Output(), "its image has data")
		requireNotRebound(w.West)

		w.West.RBD("rm pool/%s", drtest.ImageOf("second"))
		w.West.RBD("create pool/%s --image-feature=layering --size=5120K --object-size=4K", drtest.ImageOf("second"))
		w.Command().Must(drtest.ToWest)
		requireRebound(w.West, want)
	})
}

func TestDryRunLeavesTheEmptyVolumeItsPVC(t *testing.T) {
	forEachFailover(t, func(t *testing.T, w *drtest.World, failOver drtest.Action) {
		shadowWithEmpty(w)
		run := w.Command()
		run.DryRun = true
		require.Contains(t, run.Must(failOver), "would bind the PVC in west")
		require.Zero(t, run.Writes)
	})
}

func TestFailoverRebindsAfterAKillAtEachWrite(t *testing.T) {
	for name, failOver := range map[string]drtest.Action{"planned": drtest.ToWest, "forced": forceAfterDisaster} {
		t.Run(name, func(t *testing.T) {
			for write, wasKilled := 1, true; wasKilled && !t.Failed(); write++ {
				drtest.WithModel(t, func(_ *testing.T, w *drtest.World) {
					want := shadowWithEmpty(w)
					killed := w.Command()
					killed.LastWrite = write
					_ = failOver(killed)
					wasKilled = killed.IsKilled()
					w.Command().Must(failOver)
					requireRebound(w.West, want)
				})
			}
		})
	}
}

// onceGone calls a function when the command has deleted the PVC a in west.
func onceGone(c *drtest.Command, do func()) *drtest.Command {
	isDone := false
	c.AfterWrite = func() {
		if !isDone && !c.West.Has(drtest.ClaimNamed("a")) {
			isDone = true
			do()
		}
	}
	return c
}

func TestFailoverBindsThePVCThatAToolCreatesAgain(t *testing.T) {
	forEachFailover(t, func(t *testing.T, w *drtest.World, failOver drtest.Action) {
		want := shadowWithEmpty(w)
		onceGone(w.Command(), func() {
			require.Empty(t, drtest.Get(w.West, drtest.VolumeNamed("a")).Spec.ClaimRef.UID, "the copy is reserved")
			w.West.Add(drtest.ClaimNamed("a"))
		}).Must(failOver)
		requireRebound(w.West, want)
	})
}

func TestFailoverFailsIfAToolGetsAnotherEmptyVolume(t *testing.T) {
	forEachFailover(t, func(t *testing.T, w *drtest.World, failOver drtest.Action) {
		shadowWithEmpty(w)
		run := onceGone(w.Command(), func() { w.West.Provision("a", "third") })
		require.ErrorContains(t, failOver(run), "was created again")
	})
}

func TestFailoverReportsAWriteBeforeThePVCIsGone(t *testing.T) {
	for name, isKilled := range map[string]bool{"at once": false, "after a kill": true} {
		t.Run(name, func(t *testing.T) {
			forEachFailover(t, func(t *testing.T, w *drtest.World, failOver drtest.Action) {
				want, run := shadowWithEmpty(w), w.Command()
				var written drtest.Content
				err := failOver(onceGone(run, func() {
					if written = w.West.Write("second", "late"); isKilled {
						run.LastWrite = run.Writes
					}
				}))
				if isKilled {
					err = failOver(w.Command())
				}
				require.ErrorContains(t, err, "may have been used in the meantime: its image has data")

				w.Command("a").Must(drtest.RebindWest)
				w.Command().Must(failOver)
				requireRebound(w.West, want)
				drtest.RequireData(t, written, w.West.Read("second"), "the other volume")
			})
		})
	}
}

func TestForcedFailoverFinishesIfThePVCStays(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		want := shadowWithEmpty(w)
		w.West.EditClaim("a", func(claim *corev1.PersistentVolumeClaim) { claim.Finalizers = []string{"a.example/f"} })
		run := w.Command()
		require.ErrorContains(t, forceAfterDisaster(run), "is being deleted")
		require.Contains(t, strings.Join(run.Written, " "), "schedule")

		w.West.EditClaim("a", func(claim *corev1.PersistentVolumeClaim) { claim.Finalizers = nil })
		w.Command().Must(drtest.ForceWest)
		requireRebound(w.West, want)
	})
}

func TestFailbackTakesThePVCFromAnEmptyVolume(t *testing.T) {
	for name, isNew := range map[string]bool{"of a volume that has failed over": false, "of a new volume": true} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(_ *testing.T, w *drtest.World) {
				if w.WithProtected("b"); !isNew {
					w.WithProtected("a")
				}
				w.Command().Must(forceAfterDisaster)
				w.Repair()
				if isNew {
					w.West.Provision("a", "a")
				} else {
					w.East.DeleteClaim("a")
				}
				want := w.West.Write("a", "in west")
				w.East.Provision("a", "second")
				w.Command().Must(drtest.FailBack)
				requireRebound(w.East, want)
			})
		})
	}
}

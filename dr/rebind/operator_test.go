package rebind_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

const (
	initializationAdvice = "has created the PVC itself"
	adoptionAdvice       = "hasn't adopted all PVCs"
	importedAnnotation   = "cdi.kubevirt.io/storage.pod.phase"
)

// withDatabase gives east the volumes of a CloudNativePG cluster.
func withDatabase(w *drtest.World, names ...string) *drtest.World {
	w.T.Helper()
	w.WithVolumes(names...).East.GiveToOperator("cnpg-adopted", names...)
	return w
}

// withDisk gives east the volume a, which belongs to a DataVolume.
func withDisk(w *drtest.World) *drtest.World {
	w.T.Helper()
	w.WithVolumes("a").East.GiveToOperator("cdi-imported", "a")
	return w
}

// addPendingDisk creates the PVC a, as CDI does for a new DataVolume.
func addPendingDisk(s *drtest.Site) *corev1.PersistentVolumeClaim {
	s.T.Helper()
	claim := s.OperatorClaim("cdi-pending", "a")
	claim.Spec.AccessModes, claim.Spec.VolumeMode = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}, nil
	s.Add(claim)
	return claim
}

// requireUnbindable requires that Kubernetes won't bind a pending PVC to the volume of the same name.
func requireUnbindable(s *drtest.Site, name string) {
	s.T.Helper()
	claim := drtest.Get(s, drtest.ClaimNamed(name))
	require.Empty(s.T, claim.Spec.VolumeName)
	if pv := drtest.VolumeNamed(name); s.Has(pv) {
		require.NotContains(s.T, []any{"", string(claim.UID)}, string(pv.Spec.ClaimRef.UID))
	}
}

func TestPendingPVCOfAnOperatorIsNeverBoundToTheCopy(t *testing.T) {
	for name, c := range map[string]struct {
		// refuse returns what the user is told.
		refuse func(*drtest.World) string
		finish drtest.Action
	}{
		"protect": {func(w *drtest.World) string { return drtest.RunProtect(w.Command()).Error() }, drtest.ToWest},
		"the agent": {func(w *drtest.World) string {
			a := w.StartAgents()
			a.Settle()
			require.Equal(w.T, status.Problem, a.OfWest.Status("a").State)
			return drtest.Encode(a.OfWest.Status("a").Problems)
		}, drtest.ToWest},
		"rebind": {func(w *drtest.World) string {
			_ = drtest.RunProtect(w.Command())
			return drtest.RebindWest(w.Command("a")).Error()
		}, drtest.ToWest},
		"a planned failover": {func(w *drtest.World) string {
			_ = drtest.RunProtect(w.Command())
			return drtest.ToWest(w.Command()).Error()
		}, drtest.ToWest},
		"a forced failover": {func(w *drtest.World) string {
			_ = drtest.RunProtect(w.Command())
			w.Disaster()
			c := w.Command()
			err := drtest.ForceWest(c)
			require.Error(w.T, err, c.Output())
			return err.Error()
		}, drtest.ForceWest},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				want := withDatabase(w, "a").East.Read("a")
				waiting := w.West.OperatorClaim("cnpg-pending", "a")
				w.West.Add(waiting)

				require.Contains(t, c.refuse(w), initializationAdvice)
				requireUnbindable(w.West, "a")
				if !w.East.IsDown.Load() {
					listed := w.Statuses().Volumes
					require.Len(t, listed, 1, "one fault has one message: %s", drtest.Encode(listed))
					require.Contains(t, drtest.Encode(listed[0].Problems), initializationAdvice)
					require.NotContains(t, drtest.Encode(listed[0].Warnings), "has no owner")
				}

				// Deleting the Cluster deletes its PVC.
				w.West.Remove(waiting)
				w.Command().Must(c.finish)
				w.West.RequireUsable("a", want)
				require.Equal(t, "ready", drtest.Get(w.West, drtest.ClaimNamed("a")).Annotations["cnpg.io/pvcStatus"])
			})
		})
	}
}

func TestPVCThatAnOperatorCreatesDuringACommandIsNotBoundEither(t *testing.T) {
	for name, run := range map[string]func(c *drtest.Command, deploy func()) error{
		"while protect waits for the first copy": func(c *drtest.Command, deploy func()) error {
			c.AfterWrite = sync.OnceFunc(deploy)
			return drtest.RunProtect(c)
		},
		"during the question of a forced failover": func(c *drtest.Command, deploy func()) error {
			c.World.Command().Must(drtest.RunProtect)
			c.West.DeleteClaim("a")
			c.Disaster()
			c.Confirm = func(string) error { deploy(); return nil }
			return drtest.ForceWest(c)
		},
		"during the question of rebind": func(c *drtest.Command, deploy func()) error {
			c.World.Command().Must(drtest.RunProtect)
			c.West.DeleteClaim("a")
			plain := c.West.OperatorClaim("cnpg-pending", "a")
			plain.OwnerReferences, plain.UID = nil, "plain"
			c.West.Add(plain)
			c.Confirm = func(string) error { c.West.Remove(plain); deploy(); return nil }
			return drtest.RebindWest(c)
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				err := run(withDatabase(w, "a").Command("a"),
					func() { w.West.Add(w.West.OperatorClaim("cnpg-pending", "a")) })
				require.ErrorContains(t, err, initializationAdvice)
				requireUnbindable(w.West, "a")
			})
		})
	}
}

func TestAdviceToDeleteAnOwnerSaysWhatThatWouldCost(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		withDatabase(w, "a", "b").Command().Must(drtest.RunProtect)
		w.Command().Must(drtest.ToWest)
		w.West.Provision("new", "new")
		w.West.GiveToOperator("cnpg-adopted", "a", "new")
		// The operator rebuilds a replica, and no agent has seen that the database runs in west.
		w.West.DeleteClaim("b")
		w.West.Add(w.West.OperatorClaim("cnpg-pending", "b"))
		advice := drtest.Encode(w.Statuses().Volumes)
		require.Contains(t, advice, "If it doesn't run there, delete Cluster db there, but first save the data of "+
			"these PVCs, whose volumes would be deleted with it: new.")

		w.West.EditClaim("b", func(claim *corev1.PersistentVolumeClaim) {
			claim.Annotations[v1alpha1.ReplacesAnnotation] = drtest.VolumeNamed("b").Name
		})
		require.NotContains(t, drtest.Encode(w.Statuses().Volumes), initializationAdvice)
	})
}

func TestInstanceThatEastHasAddedOnlyHasToBeAdoptedWhileItExists(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		withDatabase(w, "a").Command().Must(drtest.RunProtect)
		w.West.GiveToOperator("cnpg-adopted", "a")
		require.ErrorContains(t, drtest.RunProtect(withDatabase(w, "b").Command()), adoptionAdvice)
		w.East.DeleteClaim("b")
		require.NotContains(t, drtest.Encode(w.Statuses().Volumes), adoptionAdvice)
	})
}

func TestStandbyThatProtectRetiresDoesNotHaveToBeAdopted(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		withDatabase(w, "a", "b").Command().Must(drtest.RunProtect)
		w.West.GiveToOperator("cnpg-adopted", "a", "b")
		// The operator rebuilds a replica, whose new volume doesn't need a copy.
		w.East.DeleteClaim("b")
		w.East.Provision("b", "rebuilt")
		w.East.GiveToOperator("cnpg-adopted", "b")
		w.East.Label("b", v1alpha1.ProtectLabel, "false")
		require.NoError(t, drtest.RunProtect(w.Command()))
	})
}

// The check for adoption reads the objects of other volumes. If a write changes those in place, this test fails under
// make race.
func TestManyPVCsOfOneOperatorGetANewIntervalAtOnce(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		var names []string
		for n := range 32 {
			names = append(names, fmt.Sprintf("db-%d", n))
		}
		withDatabase(w, names...).Command().Must(drtest.RunProtect)
		w.Command().Must(drtest.ProtectEvery("10m"))
		for _, name := range names {
			pv := drtest.Get(w.West, drtest.VolumeNamed(name))
			require.Equal(t, "10m", pv.Annotations[v1alpha1.SnapshotIntervalAnnotation], name)
		}
	})
}

func TestCopyThatAnOperatorsOwnVolumeShadowsIsNotGivenUp(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		want := withDatabase(w, "a").East.Read("a")
		w.West.Provision("a", "second")
		w.West.GiveToOperator("cnpg-adopted", "a")
		a := w.StartAgents()
		a.Settle()
		require.True(t, reportsShadowed(a.OfWest))

		w.Disaster()
		require.ErrorContains(t, drtest.ForceWest(w.Command()), "shadows the mirrored volume")
		time.Sleep(2 * drtest.RetirementDelay)
		a.Settle()
		require.True(t, reportsShadowed(a.OfWest))
		w.Command("a").Must(drtest.RebindWest)
		w.West.RequireUsable("a", want)
	})
}

func TestNewPVCOfAnOperatorThatHasFoundTheCopyStopsAFailover(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		withDatabase(w, "a").Command().Must(drtest.RunProtect)
		time.Sleep(time.Minute)
		w.West.Remove(drtest.ClaimNamed("a"))
		bound := w.West.OperatorClaim("cnpg-pending", "a")
		bound.Spec.VolumeName = drtest.VolumeNamed("a").Name
		bound.Annotations["pv.kubernetes.io/bound-by-controller"] = "yes"
		w.West.Add(bound)

		require.Contains(t, drtest.Encode(w.Command().Status()["a"].Problems), initializationAdvice)
		require.ErrorContains(t, drtest.ToWest(w.Command()), initializationAdvice)
		w.Disaster()
		require.ErrorContains(t, drtest.ForceWest(w.Command()), initializationAdvice)
		require.False(t, w.West.IsMountable("a"))
	})
}

func TestOperatorHasToAdoptAllPVCsOrNone(t *testing.T) {
	for name, c := range map[string]struct {
		file      string
		adopted   []string
		isProblem bool
		// unowned are the PVCs for which the status warns that they have no owner in west.
		unowned []string
	}{
		"a database that hasn't been deployed": {file: "cnpg-adopted", unowned: []string{"a", "b"}},
		"a database that has adopted both":     {file: "cnpg-adopted", adopted: []string{"a", "b"}},
		"a database that has adopted one": {
			file: "cnpg-adopted", adopted: []string{"a"}, isProblem: true, unowned: []string{"b"},
		},
		"a VM that has adopted one disk": {file: "cdi-imported", adopted: []string{"a"}},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithVolumes("a", "b", "other").East.GiveToOperator(c.file, "a", "b")
				w.Command().Must(drtest.RunProtect)
				w.West.GiveToOperator(c.file, c.adopted...)
				a := w.StartAgents()
				a.Settle()

				var unowned []string
				for _, name := range []string{"a", "b", "other"} {
					listed, want := w.Command().Status()[name], c.isProblem && name != "other"
					require.Equal(t, want, strings.Contains(drtest.Encode(listed.Problems), adoptionAdvice), name)
					require.Equal(t, want,
						strings.Contains(drtest.Encode(a.OfWest.Status(name).Problems), adoptionAdvice),
						"the agent's status of %s", name)
					if strings.Contains(drtest.Encode(listed.Warnings), "has no owner in west") {
						unowned = append(unowned, name)
					}
				}
				require.Equal(t, c.unowned, unowned)

				planned := w.Command()
				if planned.DryRun = true; c.isProblem {
					require.ErrorContains(t, drtest.ToWest(planned), adoptionAdvice)
				} else {
					planned.Must(drtest.ToWest)
				}
				w.Disaster()
				forced := w.Command().Must(drtest.ForceWest)
				require.Equal(t, c.isProblem, strings.Contains(forced, adoptionAdvice), forced)
			})
		})
	}
}

func TestForcedFailoverWarnsOfReplicasEvenIfTheirCopiesHaveTheSameTime(t *testing.T) {
	for name, c := range map[string]struct {
		owned []string
		want  bool
	}{
		"two instances":                   {[]string{"a", "b"}, true},
		"one instance and another volume": {[]string{"a"}, false},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithVolumes("a", "b").East.GiveToOperator("cnpg-adopted", c.owned...)
				w.Command().Must(drtest.RunProtect)
				w.Disaster()
				output := w.Command().Must(drtest.ForceWest)
				require.Equal(t, c.want, strings.Contains(output, "rebuild all but the primary"), output)
			})
		})
	}
}

func TestOwnerThatIsNoControllerGetsAWarningToo(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("a").East.EditClaim("a", func(claim *corev1.PersistentVolumeClaim) {
			claim.OwnerReferences = []metav1.OwnerReference{{APIVersion: "x.example/v1", Kind: "Kafka", Name: "log"}}
		})
		require.Contains(t, w.Command().Must(drtest.RunProtect),
			"the PVC belongs to Kafka log, and has no owner in west")
	})
}

func TestPendingDiskOfAVMGetsTheCopyWithoutAnImport(t *testing.T) {
	for name, bind := range map[string]func(*drtest.World) string{
		"protect": func(w *drtest.World) string {
			addPendingDisk(w.West)
			return w.Command().Must(drtest.RunProtect)
		},
		"a forced failover": func(w *drtest.World) string {
			w.Command().Must(drtest.RunProtect)
			w.Disaster()
			w.West.DeleteClaim("a")
			addPendingDisk(w.West)
			return w.Command().Must(drtest.ForceWest)
		},
		"rebind, after the DataVolume was created again": func(w *drtest.World) string {
			w.Command().Must(drtest.RunProtect)
			w.Command().Must(drtest.ToWest)
			w.West.DeleteClaim("a")
			addPendingDisk(w.West)
			return w.Command("a").Must(drtest.RebindWest)
		},
		"rebind, while CDI replaces the PVC that shadows the copy": func(w *drtest.World) string {
			w.Command().Must(drtest.RunProtect)
			w.West.ReplaceClaim()
			w.West.GiveToOperator("cdi-imported", "a")
			c := w.Command("a")
			recreate := sync.OnceFunc(func() {
				addPendingDisk(w.West)
				requireUnbindable(w.West, "a")
			})
			c.AfterWrite = func() {
				if !w.West.Has(drtest.ClaimNamed("a")) {
					recreate()
				}
			}
			return c.Must(drtest.RebindWest)
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				output := bind(withDisk(w))
				claim := drtest.Get(w.West, drtest.ClaimNamed("a"))
				require.Equal(t, drtest.VolumeNamed("a").Name, claim.Spec.VolumeName)
				require.Contains(
					t,
					[]any{"", string(claim.UID)},
					string(
						drtest.Get(w.West, drtest.VolumeNamed("a")).Spec.ClaimRef.UID,
					),
					"Kubernetes can finish the binding",
				)
				require.Equal(t, "Succeeded", claim.Annotations[importedAnnotation])
				require.Equal(t, "root", claim.Annotations["cdi.kubevirt.io/storage.populatedFor"])
				require.NotRegexp(t, "has no owner|delete the PVC in", output)
			})
		})
	}
}

func TestDiskOfAVMThatWorksIsNotToldToDeleteItsPVC(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		withDisk(w).Command().Must(drtest.RunProtect)
		w.West.GiveToOperator("cdi-imported", "a")
		w.West.EditClaim("a", func(claim *corev1.PersistentVolumeClaim) {
			claim.Spec.DataSourceRef = &corev1.TypedObjectReference{Kind: "VolumeImportSource", Name: "of-west"}
		})
		require.NotRegexp(t, "has no owner|delete the PVC in", drtest.Encode(w.Command().Status()["a"].Warnings))
	})
}

func TestDiskIsNotBoundWhileItsImporterWaits(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		claim := addPendingDisk(withDisk(w).West)
		w.West.RunPod("a")
		importer := drtest.Get(w.West, &corev1.Pod{Namespace: "shop", Name: "of-a"})
		importer.OwnerReferences = []metav1.OwnerReference{
			*metav1.NewControllerRef(claim, corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim")),
		}
		require.NoError(t, w.West.Admin.Update(t.Context(), importer))

		require.ErrorContains(t, drtest.RunProtect(w.Command()), "Delete DataVolume root there")
		requireUnbindable(w.West, "a")
		require.ErrorContains(t, drtest.RebindWest(w.Command("a")), "Delete DataVolume root there")
		require.Error(t, drtest.ToWest(w.Command()))
		w.Disaster()
		require.Error(t, drtest.ForceWest(w.Command()))
		requireUnbindable(w.West, "a")
	})
}

func TestRebindSaysThatTheOwnerHasToBeCreatedAgain(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		withDatabase(w, "a").Command().Must(drtest.RunProtect)
		w.West.ReplaceClaim()
		w.West.GiveToOperator("cnpg-adopted", "a")
		require.Contains(t, drtest.Encode(w.Statuses().Volumes), "delete Cluster db and create it again")

		c := w.Command("a")
		c.Confirm = func(string) error {
			require.Contains(t, c.Output(), "delete Cluster db and create it again")
			return nil
		}
		c.Must(drtest.RebindWest)
		claim := drtest.Get(w.West, drtest.ClaimNamed("a"))
		require.Equal(t, drtest.VolumeNamed("a").Name, claim.Spec.VolumeName)
		require.Equal(t, "db", claim.Labels["cnpg.io/cluster"], "a new Cluster adopts the PVC by its labels")
		requireSecondRetained(w.West)
	})
}

func TestRebindAsksAgainIfThePVCGetsAVolumeDuringItsQuestion(t *testing.T) {
	for name, answer := range map[string]error{"yes": nil, "no": drtest.ErrDeclined} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a").West.ReplaceClaim()
				own := drtest.Get(w.West, drtest.ClaimNamed("a")).Spec.VolumeName
				w.West.Remove(drtest.VolumeNamed("second"))
				w.West.EditClaim("a", func(claim *corev1.PersistentVolumeClaim) { claim.Spec.VolumeName = "" })

				c, questions := w.Command("a"), 0
				c.Confirm = func(string) error {
					if questions++; questions > 1 {
						require.Contains(t, c.Output(), "the PVC will be deleted")
						return answer
					}
					w.West.Remove(drtest.ClaimNamed("a"))
					w.West.RBD("rm pool/%s", drtest.ImageOf("second"))
					w.West.Provision("a", "second")
					return nil
				}
				require.ErrorIs(t, drtest.RebindWest(c), answer, c.Output())
				require.Equal(t, 2, questions)
				if answer == nil {
					own = drtest.VolumeNamed("a").Name
					requireSecondRetained(w.West)
				}
				require.Equal(t, own, drtest.Get(w.West, drtest.ClaimNamed("a")).Spec.VolumeName)
			})
		})
	}
}

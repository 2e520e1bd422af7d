package drtest

import (
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

const (
	initializationAdvice = "has created the PVC itself"
	adoptionAdvice       = "hasn't adopted all PVCs"
	importedAnnotation   = "cdi.kubevirt.io/storage.pod.phase"
)

// operatorClaim returns a PVC that a real operator has written, under another name.
func (s *site) operatorClaim(file, name string) *corev1.PersistentVolumeClaim {
	s.t.Helper()
	text, err := os.ReadFile("testdata/operators/" + file + ".yaml")
	require.NoError(s.t, err)
	claim := &corev1.PersistentVolumeClaim{}
	require.NoError(s.t, yaml.UnmarshalStrict(text, claim))
	claim.Name, claim.CreationTimestamp = name, metav1.Now()
	return claim
}

// giveToOperator gives PVCs the labels, the annotations and the owner of one that a real operator has written.
func (s *site) giveToOperator(file string, names ...string) {
	s.t.Helper()
	for _, name := range names {
		written := s.operatorClaim(file, name)
		s.editClaim(name, func(claim *corev1.PersistentVolumeClaim) {
			claim.Labels, claim.Annotations = labels.Merge(written.Labels, claim.Labels), written.Annotations
			claim.OwnerReferences = written.OwnerReferences
		})
	}
}

// withDatabase gives east the volumes of a CloudNativePG cluster.
func (w *world) withDatabase(names ...string) *world {
	w.t.Helper()
	w.withVolumes(names...).east.giveToOperator("cnpg-adopted", names...)
	return w
}

// withDisk gives east the volume a, which belongs to a DataVolume.
func (w *world) withDisk() *world {
	w.t.Helper()
	w.withVolumes("a").east.giveToOperator("cdi-imported", "a")
	return w
}

// addPendingDisk creates the PVC a, as CDI does for a new DataVolume.
func (s *site) addPendingDisk() *corev1.PersistentVolumeClaim {
	s.t.Helper()
	claim := s.operatorClaim("cdi-pending", "a")
	claim.Spec.AccessModes, claim.Spec.VolumeMode = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}, nil
	s.add(claim)
	return claim
}

// requireUnbindable requires that Kubernetes won't bind a pending PVC to the volume of the same name.
func (s *site) requireUnbindable(name string) {
	s.t.Helper()
	claim := get(s, claimNamed(name))
	require.Empty(s.t, claim.Spec.VolumeName)
	if pv := volumeNamed(name); s.has(pv) {
		require.NotContains(s.t, []any{"", string(claim.UID)}, string(pv.Spec.ClaimRef.UID))
	}
}

func TestPendingPVCOfAnOperatorIsNeverBoundToTheCopy(t *testing.T) {
	for name, c := range map[string]struct {
		// refuse returns what the user is told.
		refuse func(*world) string
		finish action
	}{
		"protect": {func(w *world) string { return runProtect(w.command()).Error() }, toWest},
		"the agent": {func(w *world) string {
			a := w.startAgents()
			a.settle()
			require.Equal(w.t, status.Problem, a.ofWest.status("a").State)
			return encode(a.ofWest.status("a").Problems)
		}, toWest},
		"rebind": {func(w *world) string {
			_ = runProtect(w.command())
			return rebindWest(w.command("a")).Error()
		}, toWest},
		"a planned failover": {func(w *world) string {
			_ = runProtect(w.command())
			return toWest(w.command()).Error()
		}, toWest},
		"a forced failover": {func(w *world) string {
			_ = runProtect(w.command())
			w.disaster()
			c := w.command()
			err := forceWest(c)
			require.Error(w.t, err, c.output())
			return err.Error()
		}, forceWest},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				want := w.withDatabase("a").east.read("a")
				waiting := w.west.operatorClaim("cnpg-pending", "a")
				w.west.add(waiting)

				require.Contains(t, c.refuse(w), initializationAdvice)
				w.west.requireUnbindable("a")
				if !w.east.isDown.Load() {
					listed := w.statuses().Volumes
					require.Len(t, listed, 1, "one fault has one message: %s", encode(listed))
					require.Contains(t, encode(listed[0].Problems), initializationAdvice)
					require.NotContains(t, encode(listed[0].Warnings), "has no owner")
				}

				// Deleting the Cluster deletes its PVC.
				w.west.remove(waiting)
				w.command().must(c.finish)
				w.west.requireUsable("a", want)
				require.Equal(t, "ready", get(w.west, claimNamed("a")).Annotations["cnpg.io/pvcStatus"])
			})
		})
	}
}

func TestPVCThatAnOperatorCreatesDuringACommandIsNotBoundEither(t *testing.T) {
	for name, run := range map[string]func(c *command, deploy func()) error{
		"while protect waits for the first copy": func(c *command, deploy func()) error {
			c.afterWrite = sync.OnceFunc(deploy)
			return runProtect(c)
		},
		"during the question of a forced failover": func(c *command, deploy func()) error {
			c.world.command().must(runProtect)
			c.west.deleteClaim("a")
			c.disaster()
			c.Confirm = func(string) error { deploy(); return nil }
			return forceWest(c)
		},
		"during the question of rebind": func(c *command, deploy func()) error {
			c.world.command().must(runProtect)
			c.west.deleteClaim("a")
			plain := c.west.operatorClaim("cnpg-pending", "a")
			plain.OwnerReferences, plain.UID = nil, "plain"
			c.west.add(plain)
			c.Confirm = func(string) error { c.west.remove(plain); deploy(); return nil }
			return rebindWest(c)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				err := run(w.withDatabase("a").command("a"),
					func() { w.west.add(w.west.operatorClaim("cnpg-pending", "a")) })
				require.ErrorContains(t, err, initializationAdvice)
				w.west.requireUnbindable("a")
			})
		})
	}
}

func TestAdviceToDeleteAnOwnerSaysWhatThatWouldCost(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withDatabase("a", "b").command().must(runProtect)
		w.command().must(toWest)
		w.west.provision("new", "new")
		w.west.giveToOperator("cnpg-adopted", "a", "new")
		// The operator rebuilds a replica, and no agent has seen that the database runs in west.
		w.west.deleteClaim("b")
		w.west.add(w.west.operatorClaim("cnpg-pending", "b"))
		advice := encode(w.statuses().Volumes)
		require.Contains(t, advice, "If it doesn't run there, delete Cluster db there, but first save the data of "+
			"these PVCs, whose volumes would be deleted with it: new.")

		w.west.editClaim("b", func(claim *corev1.PersistentVolumeClaim) {
			claim.Annotations[v1alpha1.ReplacesAnnotation] = volumeNamed("b").Name
		})
		require.NotContains(t, encode(w.statuses().Volumes), initializationAdvice)
	})
}

func TestInstanceThatEastHasAddedOnlyHasToBeAdoptedWhileItExists(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withDatabase("a").command().must(runProtect)
		w.west.giveToOperator("cnpg-adopted", "a")
		require.ErrorContains(t, runProtect(w.withDatabase("b").command()), adoptionAdvice)
		w.east.deleteClaim("b")
		require.NotContains(t, encode(w.statuses().Volumes), adoptionAdvice)
	})
}

func TestStandbyThatProtectRetiresDoesNotHaveToBeAdopted(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withDatabase("a", "b").command().must(runProtect)
		w.west.giveToOperator("cnpg-adopted", "a", "b")
		// The operator rebuilds a replica, whose new volume doesn't need a copy.
		w.east.deleteClaim("b")
		w.east.provision("b", "rebuilt")
		w.east.giveToOperator("cnpg-adopted", "b")
		w.east.label("b", v1alpha1.ProtectLabel, "false")
		require.NoError(t, runProtect(w.command()))
	})
}

// The check for adoption reads the objects of other volumes. If a write changes those in place, this test fails under
// make race.
func TestManyPVCsOfOneOperatorGetANewIntervalAtOnce(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		var names []string
		for n := range 32 {
			names = append(names, fmt.Sprintf("db-%d", n))
		}
		w.withDatabase(names...).command().must(runProtect)
		w.command().must(protectEvery("10m"))
		for _, name := range names {
			pv := get(w.west, volumeNamed(name))
			require.Equal(t, "10m", pv.Annotations[v1alpha1.SnapshotIntervalAnnotation], name)
		}
	})
}

func TestCopyThatAnOperatorsOwnVolumeShadowsIsNotGivenUp(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		want := w.withDatabase("a").east.read("a")
		w.west.provision("a", "second")
		w.west.giveToOperator("cnpg-adopted", "a")
		a := w.startAgents()
		a.settle()
		require.True(t, a.ofWest.reportsShadowed())

		w.disaster()
		require.ErrorContains(t, forceWest(w.command()), "shadows the mirrored volume")
		time.Sleep(2 * retirementDelay)
		a.settle()
		require.True(t, a.ofWest.reportsShadowed())
		w.command("a").must(rebindWest)
		w.west.requireUsable("a", want)
	})
}

func TestNewPVCOfAnOperatorThatHasFoundTheCopyStopsAFailover(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withDatabase("a").command().must(runProtect)
		time.Sleep(time.Minute)
		w.west.remove(claimNamed("a"))
		bound := w.west.operatorClaim("cnpg-pending", "a")
		bound.Spec.VolumeName = volumeNamed("a").Name
		bound.Annotations["pv.kubernetes.io/bound-by-controller"] = "yes"
		w.west.add(bound)

		require.Contains(t, encode(w.command().status()["a"].Problems), initializationAdvice)
		require.ErrorContains(t, toWest(w.command()), initializationAdvice)
		w.disaster()
		require.ErrorContains(t, forceWest(w.command()), initializationAdvice)
		require.False(t, w.west.isMountable("a"))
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
			withModel(t, func(t *testing.T, w *world) {
				w.withVolumes("a", "b", "other").east.giveToOperator(c.file, "a", "b")
				w.command().must(runProtect)
				w.west.giveToOperator(c.file, c.adopted...)
				a := w.startAgents()
				a.settle()

				var unowned []string
				for _, name := range []string{"a", "b", "other"} {
					listed, want := w.command().status()[name], c.isProblem && name != "other"
					require.Equal(t, want, strings.Contains(encode(listed.Problems), adoptionAdvice), name)
					require.Equal(t, want, strings.Contains(encode(a.ofWest.status(name).Problems), adoptionAdvice),
						"the agent's status of %s", name)
					if strings.Contains(encode(listed.Warnings), "has no owner in west") {
						unowned = append(unowned, name)
					}
				}
				require.Equal(t, c.unowned, unowned)

				planned := w.command()
				if planned.DryRun = true; c.isProblem {
					require.ErrorContains(t, toWest(planned), adoptionAdvice)
				} else {
					planned.must(toWest)
				}
				w.disaster()
				forced := w.command().must(forceWest)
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
			withModel(t, func(t *testing.T, w *world) {
				w.withVolumes("a", "b").east.giveToOperator("cnpg-adopted", c.owned...)
				w.command().must(runProtect)
				w.disaster()
				output := w.command().must(forceWest)
				require.Equal(t, c.want, strings.Contains(output, "rebuild all but the primary"), output)
			})
		})
	}
}

func TestOwnerThatIsNoControllerGetsAWarningToo(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withVolumes("a").east.editClaim("a", func(claim *corev1.PersistentVolumeClaim) {
			claim.OwnerReferences = []metav1.OwnerReference{{APIVersion: "x.example/v1", Kind: "Kafka", Name: "log"}}
		})
		require.Contains(t, w.command().must(runProtect), "the PVC belongs to Kafka log, and has no owner in west")
	})
}

func TestPendingDiskOfAVMGetsTheCopyWithoutAnImport(t *testing.T) {
	for name, bind := range map[string]func(*world) string{
		"protect": func(w *world) string {
			w.west.addPendingDisk()
			return w.command().must(runProtect)
		},
		"a forced failover": func(w *world) string {
			w.command().must(runProtect)
			w.disaster()
			w.west.deleteClaim("a")
			w.west.addPendingDisk()
			return w.command().must(forceWest)
		},
		"rebind, after the DataVolume was created again": func(w *world) string {
			w.command().must(runProtect)
			w.command().must(toWest)
			w.west.deleteClaim("a")
			w.west.addPendingDisk()
			return w.command("a").must(rebindWest)
		},
		"rebind, while CDI replaces the PVC that shadows the copy": func(w *world) string {
			w.command().must(runProtect)
			w.west.replaceClaim()
			w.west.giveToOperator("cdi-imported", "a")
			c := w.command("a")
			recreate := sync.OnceFunc(func() {
				w.west.addPendingDisk()
				w.west.requireUnbindable("a")
			})
			c.afterWrite = func() {
				if !w.west.has(claimNamed("a")) {
					recreate()
				}
			}
			return c.must(rebindWest)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				output := bind(w.withDisk())
				claim := get(w.west, claimNamed("a"))
				require.Equal(t, volumeNamed("a").Name, claim.Spec.VolumeName)
				require.Contains(t, []any{"", string(claim.UID)},
					string(get(w.west, volumeNamed("a")).Spec.ClaimRef.UID), "Kubernetes can finish the binding")
				require.Equal(t, "Succeeded", claim.Annotations[importedAnnotation])
				require.Equal(t, "root", claim.Annotations["cdi.kubevirt.io/storage.populatedFor"])
				require.NotRegexp(t, "has no owner|delete the PVC in", output)
			})
		})
	}
}

func TestDiskOfAVMThatWorksIsNotToldToDeleteItsPVC(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withDisk().command().must(runProtect)
		w.west.giveToOperator("cdi-imported", "a")
		w.west.editClaim("a", func(claim *corev1.PersistentVolumeClaim) {
			claim.Spec.DataSourceRef = &corev1.TypedObjectReference{Kind: "VolumeImportSource", Name: "of-west"}
		})
		require.NotRegexp(t, "has no owner|delete the PVC in", encode(w.command().status()["a"].Warnings))
	})
}

func TestDiskIsNotBoundWhileItsImporterWaits(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		claim := w.withDisk().west.addPendingDisk()
		w.west.runPod("a")
		importer := get(w.west, &corev1.Pod{Namespace: "shop", Name: "of-a"})
		importer.OwnerReferences = []metav1.OwnerReference{
			*metav1.NewControllerRef(claim, corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim")),
		}
		require.NoError(t, w.west.admin.Update(t.Context(), importer))

		require.ErrorContains(t, runProtect(w.command()), "Delete DataVolume root there")
		w.west.requireUnbindable("a")
		require.ErrorContains(t, rebindWest(w.command("a")), "Delete DataVolume root there")
		require.Error(t, toWest(w.command()))
		w.disaster()
		require.Error(t, forceWest(w.command()))
		w.west.requireUnbindable("a")
	})
}

func TestRebindSaysThatTheOwnerHasToBeCreatedAgain(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withDatabase("a").command().must(runProtect)
		w.west.replaceClaim()
		w.west.giveToOperator("cnpg-adopted", "a")
		require.Contains(t, encode(w.statuses().Volumes), "delete Cluster db and create it again")

		c := w.command("a")
		c.Confirm = func(string) error {
			require.Contains(t, c.output(), "delete Cluster db and create it again")
			return nil
		}
		c.must(rebindWest)
		claim := get(w.west, claimNamed("a"))
		require.Equal(t, volumeNamed("a").Name, claim.Spec.VolumeName)
		require.Equal(t, "db", claim.Labels["cnpg.io/cluster"], "a new Cluster adopts the PVC by its labels")
		w.west.requireSecondRetained()
	})
}

func TestRebindAsksAgainIfThePVCGetsAVolumeDuringItsQuestion(t *testing.T) {
	for name, answer := range map[string]error{"yes": nil, "no": errDeclined} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a").west.replaceClaim()
				own := get(w.west, claimNamed("a")).Spec.VolumeName
				w.west.remove(volumeNamed("second"))
				w.west.editClaim("a", func(claim *corev1.PersistentVolumeClaim) { claim.Spec.VolumeName = "" })

				c, questions := w.command("a"), 0
				c.Confirm = func(string) error {
					if questions++; questions > 1 {
						require.Contains(t, c.output(), "the PVC will be deleted")
						return answer
					}
					w.west.remove(claimNamed("a"))
					w.west.rbd("rm pool/%s", imageOf("second"))
					w.west.provision("a", "second")
					return nil
				}
				require.ErrorIs(t, rebindWest(c), answer, c.output())
				require.Equal(t, 2, questions)
				if answer == nil {
					own = volumeNamed("a").Name
					w.west.requireSecondRetained()
				}
				require.Equal(t, own, get(w.west, claimNamed("a")).Spec.VolumeName)
			})
		})
	}
}

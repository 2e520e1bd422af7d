package rehearse_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/protect"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	plugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

// requireNoRehearsal requires that west only has the objects and images of the protected volumes.
func requireNoRehearsal(w *drtest.World, about string, protected ...string) {
	w.T.Helper()
	volumes, claims := &corev1.PersistentVolumeList{}, &corev1.PersistentVolumeClaimList{}
	require.NoError(w.T, w.West.Admin.List(w.T.Context(), volumes))
	require.NoError(w.T, w.West.Admin.List(w.T.Context(), claims))
	require.Len(w.T, volumes.Items, len(protected), about)
	require.Len(w.T, claims.Items, len(protected), about)
	for object, size := range map[string]int{v1alpha1.RehearsalsObject: 0, "csi.volumes.default": len(protected)} {
		entries, err := w.West.Pool().WholeOmap(w.T.Context(), object)
		require.NoError(w.T, err)
		require.Len(w.T, entries, size, about)
	}
	if w.Model != nil {
		w.Model.Edit(func() { require.Len(w.T, w.Model.West.Images, len(protected), about) })
		return
	}
	require.Len(w.T, strings.Fields(string(w.West.RBD("ls pool"))), len(protected))
	for _, name := range protected {
		require.NotContains(w.T, string(w.West.RBD("snap ls --all pool/%s", drtest.ImageOf(name))), "trash")
	}
}

func TestRehearsalHasTheNewestDataAndLeavesProductionAlone(t *testing.T) {
	drtest.WithCloningCeph(t, func(t *testing.T, w *drtest.World) {
		// The only snapshot in west holds zeros, and this write hasn't been mirrored.
		want := w.WithProtected("a").East.Write("a", "second")
		c, began := w.Command(), time.Now().Truncate(time.Second)
		c.Must(drtest.RunRehearse)
		clone := w.West.RehearsedImage("a")
		drtest.RequireData(t, want, w.West.ReadImage(clone), "the clone")
		require.WithinRange(t, c.Report.Results[0].DataTime.Time, began, time.Now())
		metadata, err := w.West.Pool().Metadata(t.Context(), rbd.MirroredImage{Name: clone}, v1alpha1.VolumeMetadataKey)
		require.NoError(t, err)
		require.Empty(t, metadata[v1alpha1.VolumeMetadataKey])

		require.NoError(t, w.West.WriteObjects(t.Context(), clone, []*string{new("rehearsed")}, false))
		want[0] = "rehearsed"
		production := w.East.Write("a", "third")
		w.Mirror(w.East, w.West, "a")
		w.Command().Must(drtest.RunVerify)
		drtest.RequireData(t, want, w.West.ReadImage(clone), "the clone, after another snapshot")

		w.Command().Must(drtest.EndRehearsal)
		requireNoRehearsal(w, "", "a")
		drtest.RequireData(t, production, w.West.Read("a"), "the copy")
	})
}

func TestFailoverWorksDuringARehearsal(t *testing.T) {
	for name, failOver := range map[string]func(*drtest.World){
		"planned": func(w *drtest.World) { w.Command().Everywhere().Must(drtest.ToWest) },
		"forced during a copy": func(w *drtest.World) {
			drtest.HalfCopy(w)
			w.Command().Everywhere().Must(drtest.ForceWest)
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithCloningCeph(t, func(t *testing.T, w *drtest.World) {
				want := w.WithProtected("a").East.Read("a")
				w.Command().Must(drtest.RunRehearse)
				failOver(w)
				w.West.RequireUsable("a", want)
				production := w.West.Write("a", "in west")
				drtest.RequireData(t, want, w.West.ReadImage(w.West.RehearsedImage("a")), "the clone")
				w.Command().Must(drtest.EndRehearsal)
				requireNoRehearsal(w, "", "a")
				drtest.RequireData(t, production, w.West.Read("a"), "the volume")
			})
		})
	}
}

func TestRehearsalIsRightWhetherOrNotSnapshotsLag(t *testing.T) {
	for _, isFixed := range []bool{false, true} {
		t.Run(fmt.Sprint("fixed: ", isFixed), func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				m := w.Model
				m.Edit(func() { m.IsFixed = isFixed })
				w.WithProtected("a")
				require.NoError(t, w.Link.Slow(t.Context()))
				// The application writes after each step, so each snapshot has other data.
				states, c := []drtest.Content{w.East.Write("a", "before")}, w.Command()
				c.AfterWrite = func() { states = append(states, w.East.Write("a", fmt.Sprint("step ", len(states)))) }
				c.Must(drtest.RunRehearse)
				got := w.West.ReadImage(w.West.RehearsedImage("a"))
				require.Contains(t, states, got, "the clone has a state that the volume was never in, or an older one")
			})
		})
	}
}

func TestRehearsalHasTheDataOfItsTimeAlthoughCephDropsItsFirstSnapshot(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a")
		require.NoError(t, w.Link.Cut(t.Context()))
		w.East.Write("a", "old")
		w.East.Snapshot("a")
		want := w.East.Write("a", "new")
		var running sync.WaitGroup
		running.Go(func() { w.Command().Must(drtest.RunRehearse) })
		time.Sleep(10 * time.Second)

		// While the mirror is behind, each scheduled snapshot replaces the one before it.
		dropped := w.East.Image("a").Newest()
		w.East.Snapshot("a")
		w.Model.Edit(func() {
			i := w.Model.East.Images[drtest.ImageOf("a")]
			i.Snapshots = slices.DeleteFunc(i.Snapshots, func(s rbd.Snapshot) bool { return s.ID == dropped.ID })
		})
		require.NoError(t, w.Link.Repair(t.Context()))
		running.Wait()
		drtest.RequireData(t, want, w.West.ReadImage(w.West.RehearsedImage("a")), "the clone")
	})
}

func TestTwoRehearsalsAtOnceLeaveNothingBehind(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").East.Write("a", "second")
		require.NoError(t, w.Link.Slow(t.Context()))
		var running sync.WaitGroup
		for range 2 {
			running.Go(func() { _ = drtest.RunRehearse(w.Command()) })
			time.Sleep(11 * time.Second)
		}
		running.Wait()
		require.True(t, w.West.Has(drtest.ClaimNamed("trial/a")))
		w.Command().Must(drtest.EndRehearsal)
		requireNoRehearsal(w, "", "a")
	})
}

func TestRehearsalWarns(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*drtest.World)
		want    string
	}{
		"of an earlier run": {
			func(w *drtest.World) { w.WithProtected("a").Command().Must(drtest.RunRehearse) },
			"keeps its clone from an earlier run",
		},
		"of a damaged copy": {
			func(w *drtest.World) { drtest.DamageCopy(w); require.Error(w.T, drtest.RunVerify(w.Command())) },
			"the copy differed",
		},
		"of a PVC without a copy": {
			func(w *drtest.World) { w.WithProtected("a").East.ProvisionCephFS("uploads") },
			"uploads: warning: it has no copy",
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				c.prepare(w)
				require.Contains(t, w.Command().Must(drtest.RunRehearse), c.want)
			})
		})
	}
}

func TestRehearsalRefusesASnapshotFromAroundARestart(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		c := w.WithProtected("a").Command()
		c.AfterWrite = func() {
			// The namespace and its policy come before the two snapshots.
			if c.Writes == 4 {
				require.NoError(t, w.West.RestartMirror(t.Context()))
			}
		}
		require.ErrorContains(t, drtest.RunRehearse(c), "has restarted in the meantime")
		require.False(t, w.West.Has(drtest.ClaimNamed("trial/a")))
		w.Command().Must(drtest.RunRehearse)
	})
}

func TestPVCOfARehearsalDoesNotReferToProduction(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("a").East.EditClaim("a", func(claim *corev1.PersistentVolumeClaim) {
			claim.Labels[v1alpha1.ProtectLabel] = "true"
			claim.Annotations = map[string]string{
				"meta.helm.sh/release-name": "db", "meta.helm.sh/release-namespace": "shop",
				corev1.LastAppliedConfigAnnotation: `{"metadata":{"namespace":"shop"}}`,
				"argocd.argoproj.io/tracking-id":   "db:/PersistentVolumeClaim:shop/a",
			}
		})
		w.Command().Must(drtest.RunProtect)
		w.Command().Must(drtest.RunRehearse)
		original, claim := drtest.Get(w.East, drtest.ClaimNamed("a")), drtest.Get(w.West, drtest.ClaimNamed("trial/a"))
		pv := &corev1.PersistentVolume{}
		pv.Name = claim.Spec.VolumeName
		for _, text := range []string{"shop", drtest.UUIDOf("a"), drtest.ClaimUIDOf("a")} {
			require.NotContains(t, drtest.Encode([]any{claim, drtest.Get(w.West, pv)}), text)
		}
		require.Equal(t, "trial", claim.Annotations["meta.helm.sh/release-namespace"])
		require.Equal(t, original.Labels, claim.Labels)
		require.Equal(t, original.Spec.Resources, claim.Spec.Resources)

		// The application's manifest can replace the PVC.
		claim.Annotations = nil
		require.NoError(t, w.West.Admin.Update(t.Context(), claim))
		a := w.StartAgents()
		a.Settle()
		require.Len(t, a.OfWest.Last.Volumes, 1)
		c := w.Command().Everywhere()
		require.ErrorContains(t,
			protect.Run(t.Context(), c.Options, w.West.Cluster(c), w.East.Cluster(c), protect.Options{}).Err(),
			"primary in east")
		require.False(t, w.West.ImageNamed(w.West.RehearsedImage("a")).IsMirrored())
	})
}

func TestStatusListsARehearsalWithItsAge(t *testing.T) {
	for namespace, isListed := range map[string]bool{"": true, "shop": true, "trial": true, "blog": false} {
		t.Run("namespace "+namespace, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a", "blog/b").Command().Must(drtest.RunRehearse)
				time.Sleep(10 * time.Minute)
				c := w.Command()
				c.Namespace = namespace
				report := c.ReadStatus(0)
				var printed strings.Builder
				require.NoError(t, plugin.PrintStatus(&printed, &output.Flags{}, namespace, report), printed.String())
				require.Equal(t, isListed, strings.Contains(strings.Join(strings.Fields(printed.String()), " "),
					"running in namespace trial of west for 10m"), printed.String())
			})
		})
	}
}

func TestRehearsalIsRefusedWithoutAnyWrite(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*drtest.World)
		want    string
	}{
		"a PVC of that name": {
			func(w *drtest.World) { w.West.Add(drtest.ClaimNamed("trial/b")) }, "already has a PVC",
		},
		"a protected namespace": {func(w *drtest.World) { w.WithProtected("trial/c") }, "trial has protected volumes"},
		"a namespace that is only protected in east so far": {
			func(w *drtest.World) {
				w.WithProtected("trial/c").West.Remove(drtest.ClaimNamed("trial/c"), drtest.VolumeNamed("c"))
			},
			"namespace trial has protected volumes",
		},
		"the wrong direction": {
			func(w *drtest.World) { w.Command().Must(drtest.ToWest) }, "list the cluster where it is primary",
		},
		"a split-brain": {func(w *drtest.World) { w.Command().Must(drtest.ForceWest) }, "split-brain"},
		"Ceph 18": {
			func(w *drtest.World) {
				w.Model.Edit(func() { w.Model.West.Versions = []string{"ceph version 18.2.7"} })
			},
			"runs Ceph 18, which can't clone",
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				c.prepare(w.WithProtected("a", "b"))
				run := w.Command()
				require.ErrorContains(t, drtest.RunRehearse(run), c.want)
				require.Zero(t, run.Writes)
			})
		})
	}
}

func TestFailoverDoesNotWaitForARehearsalThatWaits(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").East.Write("a", "second")
		require.NoError(t, w.Link.Slow(t.Context()))
		var running sync.WaitGroup
		running.Go(func() { _ = drtest.RunRehearse(w.Command()) })
		time.Sleep(5 * time.Second)
		w.Command().Must(drtest.ToWest)
		running.Wait()
		w.West.RequireUsable("a", w.East.Read("a"))
	})
}

func TestRehearsalCanBeFinishedOrEndedAfterAnInterruptionAtEachWrite(t *testing.T) {
	for name, c := range map[string]struct {
		before      func(*drtest.World)
		interrupted drtest.Action
		isRepeated  bool
	}{
		"rehearse, then again": {func(*drtest.World) {}, drtest.RunRehearse, true},
		"rehearse, then end":   {func(*drtest.World) {}, drtest.RunRehearse, false},
		"end": {
			func(w *drtest.World) { w.Command().Must(drtest.RunRehearse) }, drtest.EndRehearsal, false,
		},
		"end, without the namespace": {
			func(w *drtest.World) {
				w.Command().Must(drtest.RunRehearse)
				w.West.Remove(drtest.ClaimNamed("trial/a"))
			}, drtest.EndRehearsal, false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			for write, isKilled := 1, true; isKilled; write++ {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					want := w.WithProtected("a").East.Write("a", "second")
					c.before(w)
					killed := w.Command()
					killed.LastWrite = write
					isKilled = c.interrupted(killed) != nil
					about := fmt.Sprintf("after write %d:\n%s", write, killed.Output())
					if c.isRepeated {
						w.Command().Must(drtest.RunRehearse)
						drtest.RequireData(t, want, w.West.ReadImage(w.West.RehearsedImage("a")), about)
					}
					w.Command().Must(drtest.EndRehearsal)
					requireNoRehearsal(w, about, "a")
				})
			}
		})
	}
}

func TestRehearsalCanBeEndedAfterItsPoolWasRetired(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").Command().Must(drtest.RunRehearse)
		w.Command().Must(drtest.RunUnprotect)
		w.West.Remove(&storagev1.StorageClass{Name: "block"})
		w.Command().Must(drtest.EndRehearsal)
		requireNoRehearsal(w, "")
	})
}

func TestEndOfARehearsalKeepsACloneThatAnotherPVCHasTaken(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").Command().Must(drtest.RunRehearse)
		pv := &corev1.PersistentVolume{}
		pv.Name = drtest.Get(w.West, drtest.ClaimNamed("trial/a")).Spec.VolumeName
		w.West.Remove(drtest.ClaimNamed("trial/a"))
		drtest.Get(w.West, pv).Spec.ClaimRef = &corev1.ObjectReference{Namespace: "keep", Name: "rescued"}
		require.NoError(t, w.West.Admin.Update(t.Context(), pv))
		c := w.Command()
		require.ErrorContains(t, drtest.EndRehearsal(c), "now belongs to PVC keep/rescued")
		require.Zero(t, c.Writes)
	})
}

func TestEndOfARehearsalOnlyRemovesWhatItCreated(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a", "b").Command().Must(drtest.RunRehearse)
		w.West.Apply(`{apiVersion: v1, kind: Pod, metadata: {name: app, namespace: trial},
  spec: {volumes: [{name: v, persistentVolumeClaim: {claimName: a}}]}}`)
		refused := w.Command()
		require.ErrorContains(t, drtest.EndRehearsal(refused), "pod app in west uses it")
		require.Zero(t, refused.Writes)

		pod := &corev1.Pod{}
		pod.Namespace, pod.Name = "trial", "app"
		w.West.Remove(pod, drtest.ClaimNamed("trial/b"))
		w.West.Provision("trial/b", "replacement")
		w.Command().Must(drtest.EndRehearsal)
		require.False(t, w.West.Has(drtest.ClaimNamed("trial/a")))
		require.True(t, w.West.Has(drtest.ClaimNamed("trial/b")) && w.West.Image("replacement").Exists())
	})
}

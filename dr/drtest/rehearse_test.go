package drtest

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/protect"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/rehearse"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	plugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

func runRehearse(c *command) error {
	return c.keep(rehearse.Start(c.t.Context(), c.Options, c.east.cluster(c), c.west.cluster(c), "trial"))
}

func endRehearsal(c *command) error {
	c.Namespace = "trial"
	return c.keep(rehearse.End(c.t.Context(), c.Options, c.west.cluster(c)))
}

// rehearsedImage returns the image that a pod gets for a PVC of the rehearsal.
func (s *site) rehearsedImage(name string) string {
	s.t.Helper()
	pv := &corev1.PersistentVolume{}
	pv.Name = get(s, claimNamed("trial/"+name)).Spec.VolumeName
	h, isKnown := volume.HandleOf(get(s, pv))
	require.True(s.t, isKnown)
	record, err := s.pool().CSIRecord(s.t.Context(), h)
	require.NoError(s.t, err)
	return record.Image
}

// requireNoRehearsal requires that west only has the objects and images of the protected volumes.
func (w *world) requireNoRehearsal(about string, protected ...string) {
	w.t.Helper()
	volumes, claims := &corev1.PersistentVolumeList{}, &corev1.PersistentVolumeClaimList{}
	require.NoError(w.t, w.west.admin.List(w.t.Context(), volumes))
	require.NoError(w.t, w.west.admin.List(w.t.Context(), claims))
	require.Len(w.t, volumes.Items, len(protected), about)
	require.Len(w.t, claims.Items, len(protected), about)
	for object, size := range map[string]int{v1alpha1.RehearsalsObject: 0, "csi.volumes.default": len(protected)} {
		entries, err := w.west.pool().WholeOmap(w.t.Context(), object)
		require.NoError(w.t, err)
		require.Len(w.t, entries, size, about)
	}
	if w.model != nil {
		w.model.edit(func() { require.Len(w.t, w.model.west.images, len(protected), about) })
		return
	}
	require.Len(w.t, strings.Fields(string(w.west.rbd("ls pool"))), len(protected))
	for _, name := range protected {
		require.NotContains(w.t, string(w.west.rbd("snap ls --all pool/%s", imageOf(name))), "trash")
	}
}

// withCloningCeph skips the releases that can't clone a mirror snapshot, after it has checked their refusal.
func withCloningCeph(t *testing.T, test func(*testing.T, *world)) {
	t.Helper()
	withEachCeph(t, func(t *testing.T, w *world) {
		if !w.canClone() {
			c := w.withProtected("a").command()
			require.ErrorContains(t, runRehearse(c), "runs Ceph 18, which can't clone a mirror snapshot")
			require.Zero(t, c.writes)
			return
		}
		test(t, w)
	})
}

func TestRehearsalHasTheNewestDataAndLeavesProductionAlone(t *testing.T) {
	withCloningCeph(t, func(t *testing.T, w *world) {
		// The only snapshot in west holds zeros, and this write hasn't been mirrored.
		want := w.withProtected("a").east.write("a", "second")
		c, began := w.command(), time.Now().Truncate(time.Second)
		c.must(runRehearse)
		clone := w.west.rehearsedImage("a")
		requireData(t, want, w.west.readImage(clone), "the clone")
		require.WithinRange(t, c.report.Results[0].DataTime.Time, began, time.Now())
		metadata, err := w.west.pool().Metadata(t.Context(), rbd.MirroredImage{Name: clone}, v1alpha1.VolumeMetadataKey)
		require.NoError(t, err)
		require.Empty(t, metadata[v1alpha1.VolumeMetadataKey])

		require.NoError(t, w.west.Write(t.Context(), clone, []*string{new("rehearsed")}, false))
		want[0] = "rehearsed"
		production := w.east.write("a", "third")
		w.mirror(w.east, w.west, "a")
		w.command().must(runVerify)
		requireData(t, want, w.west.readImage(clone), "the clone, after another snapshot")

		w.command().must(endRehearsal)
		w.requireNoRehearsal("", "a")
		requireData(t, production, w.west.read("a"), "the copy")
	})
}

func TestFailoverWorksDuringARehearsal(t *testing.T) {
	for name, failOver := range map[string]func(*world){
		"planned":              func(w *world) { w.command().everywhere().must(toWest) },
		"forced during a copy": func(w *world) { halfCopy(w); w.command().everywhere().must(forceWest) },
	} {
		t.Run(name, func(t *testing.T) {
			withCloningCeph(t, func(t *testing.T, w *world) {
				want := w.withProtected("a").east.read("a")
				w.command().must(runRehearse)
				failOver(w)
				w.west.requireUsable("a", want)
				production := w.west.write("a", "in west")
				requireData(t, want, w.west.readImage(w.west.rehearsedImage("a")), "the clone")
				w.command().must(endRehearsal)
				w.requireNoRehearsal("", "a")
				requireData(t, production, w.west.read("a"), "the volume")
			})
		})
	}
}

func TestRehearsalIsRightWhetherOrNotSnapshotsLag(t *testing.T) {
	for _, isFixed := range []bool{false, true} {
		t.Run(fmt.Sprint("fixed: ", isFixed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				m := startModel(t, isFixed)
				w := newWorld(t, m.east, m.west, m)
				w.model = m
				w.withProtected("a")
				require.NoError(t, w.link.Slow(t.Context()))
				// The application writes after each step, so each snapshot has other data.
				states, c := []content{w.east.write("a", "before")}, w.command()
				c.afterWrite = func() { states = append(states, w.east.write("a", fmt.Sprint("step ", len(states)))) }
				c.must(runRehearse)
				got := w.west.readImage(w.west.rehearsedImage("a"))
				require.Contains(t, states, got, "the clone has a state that the volume was never in, or an older one")
			})
		})
	}
}

func TestRehearsalHasTheDataOfItsTimeAlthoughCephDropsItsFirstSnapshot(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a")
		require.NoError(t, w.link.Cut(t.Context()))
		w.east.write("a", "old")
		w.east.snapshot("a")
		want := w.east.write("a", "new")
		var running sync.WaitGroup
		running.Go(func() { w.command().must(runRehearse) })
		time.Sleep(10 * time.Second)

		// While the mirror is behind, each scheduled snapshot replaces the one before it.
		dropped := w.east.image("a").Newest()
		w.east.snapshot("a")
		w.model.edit(func() {
			i := w.model.east.images[imageOf("a")]
			i.Snapshots = slices.DeleteFunc(i.Snapshots, func(s rbd.Snapshot) bool { return s.ID == dropped.ID })
		})
		require.NoError(t, w.link.Repair(t.Context()))
		running.Wait()
		requireData(t, want, w.west.readImage(w.west.rehearsedImage("a")), "the clone")
	})
}

func TestTwoRehearsalsAtOnceLeaveNothingBehind(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").east.write("a", "second")
		require.NoError(t, w.link.Slow(t.Context()))
		var running sync.WaitGroup
		for range 2 {
			running.Go(func() { _ = runRehearse(w.command()) })
			time.Sleep(11 * time.Second)
		}
		running.Wait()
		require.True(t, w.west.has(claimNamed("trial/a")))
		w.command().must(endRehearsal)
		w.requireNoRehearsal("", "a")
	})
}

func TestRehearsalWarns(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*world)
		want    string
	}{
		"of an earlier run": {
			func(w *world) { w.withProtected("a").command().must(runRehearse) }, "keeps its clone from an earlier run",
		},
		"of a damaged copy": {
			func(w *world) { damageCopy(w); require.Error(w.t, runVerify(w.command())) }, "the copy differed",
		},
		"of a PVC without a copy": {
			func(w *world) { w.withProtected("a").east.provisionCephFS("uploads") }, "uploads: warning: it has no copy",
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				c.prepare(w)
				require.Contains(t, w.command().must(runRehearse), c.want)
			})
		})
	}
}

func TestRehearsalRefusesASnapshotFromAroundARestart(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		c := w.withProtected("a").command()
		c.afterWrite = func() {
			if c.writes == 2 {
				require.NoError(t, w.west.RestartMirror(t.Context()))
			}
		}
		require.ErrorContains(t, runRehearse(c), "has restarted in the meantime")
		require.False(t, w.west.has(claimNamed("trial/a")))
		w.command().must(runRehearse)
	})
}

func TestPVCOfARehearsalDoesNotReferToProduction(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withVolumes("a").east.editClaim("a", func(claim *corev1.PersistentVolumeClaim) {
			claim.Labels[v1alpha1.ProtectLabel] = "true"
			claim.Annotations = map[string]string{
				"meta.helm.sh/release-name": "db", "meta.helm.sh/release-namespace": "shop",
				corev1.LastAppliedConfigAnnotation: `{"metadata":{"namespace":"shop"}}`,
				"argocd.argoproj.io/tracking-id":   "db:/PersistentVolumeClaim:shop/a",
			}
		})
		w.command().must(runProtect)
		w.command().must(runRehearse)
		original, claim := get(w.east, claimNamed("a")), get(w.west, claimNamed("trial/a"))
		pv := &corev1.PersistentVolume{}
		pv.Name = claim.Spec.VolumeName
		for _, text := range []string{"shop", uuidOf("a"), claimUIDOf("a")} {
			require.NotContains(t, encode([]any{claim, get(w.west, pv)}), text)
		}
		require.Equal(t, "trial", claim.Annotations["meta.helm.sh/release-namespace"])
		require.Equal(t, original.Labels, claim.Labels)
		require.Equal(t, original.Spec.Resources, claim.Spec.Resources)

		// The application's manifest can replace the PVC.
		claim.Annotations = nil
		require.NoError(t, w.west.admin.Update(t.Context(), claim))
		a := w.startAgents()
		a.settle()
		require.Len(t, a.ofWest.last.Volumes, 1)
		c := w.command().everywhere()
		require.ErrorContains(t,
			protect.Run(t.Context(), c.Options, w.west.cluster(c), w.east.cluster(c), protect.Options{}).Err(),
			"primary in east")
		require.False(t, w.west.imageNamed(w.west.rehearsedImage("a")).IsMirrored())
	})
}

func TestStatusListsARehearsalWithItsAge(t *testing.T) {
	for namespace, isListed := range map[string]bool{"": true, "shop": true, "trial": true, "blog": false} {
		t.Run("namespace "+namespace, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a", "blog/b").command().must(runRehearse)
				time.Sleep(10 * time.Minute)
				c := w.command()
				c.Namespace = namespace
				report, err := status.Read(t.Context(), c.Options, w.east.cluster(c), w.west.cluster(c), 0)
				require.NoError(t, err)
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
		prepare func(*world)
		want    string
	}{
		"a PVC of that name":    {func(w *world) { w.west.add(claimNamed("trial/b")) }, "already has a PVC"},
		"a protected namespace": {func(w *world) { w.withProtected("trial/c") }, "trial has protected volumes"},
		"a namespace that is only protected in east so far": {
			func(w *world) { w.withProtected("trial/c").west.remove(claimNamed("trial/c"), volumeNamed("c")) },
			"namespace trial has protected volumes",
		},
		"the wrong direction": {func(w *world) { w.command().must(toWest) }, "list the cluster where it is primary"},
		"a split-brain":       {func(w *world) { w.command().must(forceWest) }, "split-brain"},
		"Ceph 18": {
			func(w *world) { w.model.edit(func() { w.model.west.versions = []string{"ceph version 18.2.7"} }) },
			"runs Ceph 18, which can't clone",
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				c.prepare(w.withProtected("a", "b"))
				run := w.command()
				require.ErrorContains(t, runRehearse(run), c.want)
				require.Zero(t, run.writes)
			})
		})
	}
}

func TestFailoverDoesNotWaitForARehearsalThatWaits(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").east.write("a", "second")
		require.NoError(t, w.link.Slow(t.Context()))
		var running sync.WaitGroup
		running.Go(func() { _ = runRehearse(w.command()) })
		time.Sleep(5 * time.Second)
		w.command().must(toWest)
		running.Wait()
		w.west.requireUsable("a", w.east.read("a"))
	})
}

func TestRehearsalCanBeFinishedOrEndedAfterAnInterruptionAtEachWrite(t *testing.T) {
	for name, c := range map[string]struct {
		before      func(*world)
		interrupted action
		isRepeated  bool
	}{
		"rehearse, then again": {func(*world) {}, runRehearse, true},
		"rehearse, then end":   {func(*world) {}, runRehearse, false},
		"end":                  {func(w *world) { w.command().must(runRehearse) }, endRehearsal, false},
		"end, without the namespace": {
			func(w *world) { w.command().must(runRehearse); w.west.remove(claimNamed("trial/a")) }, endRehearsal, false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			for write, isKilled := 1, true; isKilled; write++ {
				withModel(t, func(t *testing.T, w *world) {
					want := w.withProtected("a").east.write("a", "second")
					c.before(w)
					killed := w.command()
					killed.lastWrite = write
					isKilled = c.interrupted(killed) != nil
					about := fmt.Sprintf("after write %d:\n%s", write, killed.output())
					if c.isRepeated {
						w.command().must(runRehearse)
						requireData(t, want, w.west.readImage(w.west.rehearsedImage("a")), about)
					}
					w.command().must(endRehearsal)
					w.requireNoRehearsal(about, "a")
				})
			}
		})
	}
}

func TestRehearsalCanBeEndedAfterItsPoolWasRetired(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").command().must(runRehearse)
		w.command().must(runUnprotect)
		w.west.remove(&storagev1.StorageClass{Name: "block"})
		w.command().must(endRehearsal)
		w.requireNoRehearsal("")
	})
}

func TestEndOfARehearsalKeepsACloneThatAnotherPVCHasTaken(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").command().must(runRehearse)
		pv := &corev1.PersistentVolume{}
		pv.Name = get(w.west, claimNamed("trial/a")).Spec.VolumeName
		w.west.remove(claimNamed("trial/a"))
		get(w.west, pv).Spec.ClaimRef = &corev1.ObjectReference{Namespace: "keep", Name: "rescued"}
		require.NoError(t, w.west.admin.Update(t.Context(), pv))
		c := w.command()
		require.ErrorContains(t, endRehearsal(c), "now belongs to PVC keep/rescued")
		require.Zero(t, c.writes)
	})
}

func TestEndOfARehearsalOnlyRemovesWhatItCreated(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a", "b").command().must(runRehearse)
		w.west.apply(`{apiVersion: v1, kind: Pod, metadata: {name: app, namespace: trial},
  spec: {volumes: [{name: v, persistentVolumeClaim: {claimName: a}}]}}`)
		refused := w.command()
		require.ErrorContains(t, endRehearsal(refused), "pod app in west uses it")
		require.Zero(t, refused.writes)

		pod := &corev1.Pod{}
		pod.Namespace, pod.Name = "trial", "app"
		w.west.remove(pod, claimNamed("trial/b"))
		w.west.provision("trial/b", "replacement")
		w.command().must(endRehearsal)
		require.False(t, w.west.has(claimNamed("trial/a")))
		require.True(t, w.west.has(claimNamed("trial/b")) && w.west.image("replacement").Exists())
	})
}

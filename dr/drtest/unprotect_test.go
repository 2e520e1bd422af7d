package drtest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

func (s *site) has(object client.Object) bool {
	s.t.Helper()
	err := s.admin.Get(s.t.Context(), client.ObjectKeyFromObject(object), object)
	require.NoError(s.t, client.IgnoreNotFound(err))
	return err == nil
}

// bind does what Kubernetes does with a new PersistentVolume.
func (s *site) bind(name string) {
	s.t.Helper()
	pv := get(s, volumeNamed(name))
	pv.Status.Phase = corev1.VolumeBound
	require.NoError(s.t, s.admin.Status().Update(s.t.Context(), pv))
}

// requireUnprotected requires that only one cluster has anything of the volume a, and nothing of its protection.
func requireUnprotected(t *testing.T, kept, removed *site, want content) {
	t.Helper()
	require.False(t, removed.has(claimNamed("a")) || removed.has(volumeNamed("a")))
	require.False(t, removed.image("a").Exists())
	require.Empty(t, removed.records("a"))

	require.True(t, kept.has(claimNamed("a")))
	require.Equal(t, recordsOf("a"), kept.records("a"))
	require.False(t, kept.image("a").IsMirrored())
	requireData(t, want, kept.read("a"), "the volume that stays")
	pv := get(kept, volumeNamed("a"))
	require.Equal(t, corev1.PersistentVolumeReclaimDelete, pv.Spec.PersistentVolumeReclaimPolicy)
	metadata, err := kept.pool().Metadata(t.Context(), rbd.MirroredImage{Name: imageOf("a")},
		v1alpha1.VolumeMetadataKey)
	require.NoError(t, err)
	require.NotContains(t, encode(pv.Annotations), "rook-clusterset")
	require.Empty(t, metadata[v1alpha1.VolumeMetadataKey])
}

func TestUnprotectKeepsThePrimaryWhoeverCreatedIt(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		want := w.withProtected("a", "b").east.read("a")
		c := w.command("a")
		require.Contains(t, c.must(runUnprotect), "a: stays in east. The copy in west will be deleted")
		require.Len(t, c.questions, 1)
		requireUnprotected(t, w.east, w.west, want)
		recovered, _ := w.recoverFromTrash(w.west)
		requireData(t, want, recovered, "the copy in the trash")
		schedules := w.east.rbd("mirror snapshot schedule ls --recursive")
		require.Equal(t, 1, strings.Count(string(schedules), "5m"), "only b has a schedule")

		w.command().must(runProtect)
		w.command("a").must(toWest)
		w.west.bind("a")
		w.command("a").must(runUnprotect)
		requireUnprotected(t, w.west, w.east, want)
		w.awaitProtected("b")
	})
}

func TestUnprotectEndsAfterAnInterruptionAtEachWrite(t *testing.T) {
	for write, hasEnded := 1, false; !hasEnded; write++ {
		withModel(t, func(t *testing.T, w *world) {
			want, dry := w.withProtected("a").east.read("a"), w.command()
			// Without the PersistentVolume in west, neither of these classes is the obvious one.
			w.west.editClass(func(class *storagev1.StorageClass) {
				second := class.DeepCopy()
				class.Name, second.Name = "first", "second"
				w.west.add(second)
			})
			dry.DryRun = true
			dry.must(runUnprotect)
			require.Zero(t, dry.writes)

			killed := w.command()
			killed.lastWrite = write
			hasEnded = runUnprotect(killed) == nil
			if get(w.east, volumeNamed("a")).Annotations[v1alpha1.SnapshotIntervalAnnotation] != "" {
				w.command().must(runUnprotect)
			}
			require.True(t, !hasEnded || write > 5, fmt.Sprint("only ", write, " writes"))
			requireUnprotected(t, w.east, w.west, want)
		})
	}
}

func TestUnprotectNeverLetsKubernetesDeleteTheData(t *testing.T) {
	for name, prepare := range map[string]func(*command){
		"the PVC is gone": func(c *command) { c.east.deleteClaim("a") },
		"the PVC goes during the question": func(c *command) {
			c.Confirm = func(string) error { c.east.remove(claimNamed("a")); return nil }
		},
		"the PVC is being deleted": func(c *command) {
			c.east.editClaim("a", func(claim *corev1.PersistentVolumeClaim) { claim.Finalizers = []string{"a.b/hold"} })
			c.east.remove(claimNamed("a"))
		},
		"another PVC has its name": func(c *command) { c.east.deleteClaim("a"); c.east.provision("a", "new") },
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				c := w.withProtected("a").command()
				prepare(c)
				require.Contains(t, c.must(runUnprotect), "keeps the reclaim policy Retain")
				require.Equal(t, corev1.PersistentVolumeReclaimRetain,
					get(w.east, volumeNamed("a")).Spec.PersistentVolumeReclaimPolicy)
			})
		})
	}
}

func TestUnprotectRefuses(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*world)
		want    string
	}{
		"without a yes":      {func(*world) {}, "declined"},
		"a split-brain":      {splitBrain, "split-brain"},
		"while east is down": {func(w *world) { w.disaster() }, "no route to host"},
		"a half-finished failover": {
			func(w *world) { w.east.rbd("mirror image demote pool/%s", imageOf("a")) }, "primary in neither",
		},
		"the last copy": {
			func(w *world) { w.model.edit(func() { delete(w.model.east.images, imageOf("a")) }) }, "is gone from east",
		},
		"a pod waits for the copy": {func(w *world) {
			w.west.apply(`{apiVersion: v1, kind: Pod, metadata: {name: app, namespace: shop},
  spec: {volumes: [{name: v, persistentVolumeClaim: {claimName: a}}]}}`)
		}, "pod app in west"},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				c.prepare(w.withProtected("a"))
				refused := w.command().impatient()
				require.ErrorContains(t, runUnprotect(refused), c.want)
				require.Zero(t, refused.writes)
			})
		})
	}
}

func TestUnprotectLeavesOtherDataOfTheSameName(t *testing.T) {
	for name, replace := range map[string]func(west *site){
		"a PVC": func(west *site) { west.deleteClaim("a"); west.provision("a", "other") },
		"a PVC and its PersistentVolume": func(west *site) {
			west.editVolume("a", func(pv *corev1.PersistentVolume) {
				pv.Annotations, pv.Spec.CSI.VolumeAttributes["imageName"] = nil, "other"
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				replace(w.withProtected("a").west)
				w.command().must(runUnprotect)
				other := &corev1.PersistentVolume{}
				other.Name = get(w.west, claimNamed("a")).Spec.VolumeName
				require.NotEqual(t, imageOf("a"), get(w.west, other).Spec.CSI.VolumeAttributes["imageName"])
				require.False(t, w.west.image("a").Exists())
			})
		})
	}
}

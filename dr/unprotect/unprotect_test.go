package unprotect_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// requireUnprotected requires that only one cluster has anything of the volume a, and nothing of its protection.
func requireUnprotected(t *testing.T, kept, removed *drtest.Site, want drtest.Content) {
	t.Helper()
	require.False(t, removed.Has(drtest.ClaimNamed("a")) || removed.Has(drtest.VolumeNamed("a")))
	require.False(t, removed.Image("a").Exists())
	require.Empty(t, removed.Records("a"))

	require.True(t, kept.Has(drtest.ClaimNamed("a")))
	require.Equal(t, drtest.RecordsOf("a"), kept.Records("a"))
	require.False(t, kept.Image("a").IsMirrored())
	drtest.RequireData(t, want, kept.Read("a"), "the volume that stays")
	pv := drtest.Get(kept, drtest.VolumeNamed("a"))
	require.Equal(t, corev1.PersistentVolumeReclaimDelete, pv.Spec.PersistentVolumeReclaimPolicy)
	metadata, err := kept.Pool().Metadata(t.Context(), rbd.MirroredImage{Name: drtest.ImageOf("a")},
		v1alpha1.VolumeMetadataKey)
	require.NoError(t, err)
	require.NotContains(t, drtest.Encode(pv.Annotations), "rook-clusterset")
	require.Empty(t, metadata[v1alpha1.VolumeMetadataKey])
}

func TestUnprotectKeepsThePrimaryWhoeverCreatedIt(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		want := w.WithProtected("a", "b").East.Read("a")
		c := w.Command("a")
		require.Contains(t, c.Must(drtest.RunUnprotect), "a: stays in east. The copy in west will be deleted")
		require.Len(t, c.Questions, 1)
		requireUnprotected(t, w.East, w.West, want)
		recovered, _ := w.RecoverFromTrash(w.West)
		drtest.RequireData(t, want, recovered, "the copy in the trash")
		schedules := w.East.RBD("mirror snapshot schedule ls --recursive")
		require.Equal(t, 1, strings.Count(string(schedules), "5m"), "only b has a schedule")

		w.Command().Must(drtest.RunProtect)
		w.Command("a").Must(drtest.ToWest)
		w.West.Bind("a")
		w.Command("a").Must(drtest.RunUnprotect)
		requireUnprotected(t, w.West, w.East, want)
		w.AwaitProtected("b")
	})
}

func TestUnprotectEndsAfterAnInterruptionAtEachWrite(t *testing.T) {
	for write, hasEnded := 1, false; !hasEnded; write++ {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			want, dry := w.WithProtected("a").East.Read("a"), w.Command()
			// Without the PersistentVolume in west, neither of these classes is the obvious one.
			w.West.EditClass(func(class *storagev1.StorageClass) {
				second := class.DeepCopy()
				class.Name, second.Name = "first", "second"
				w.West.Add(second)
			})
			dry.DryRun = true
			dry.Must(drtest.RunUnprotect)
			require.Zero(t, dry.Writes)

			killed := w.Command()
			killed.LastWrite = write
			hasEnded = drtest.RunUnprotect(killed) == nil
			if drtest.Get(w.East, drtest.VolumeNamed("a")).Annotations[v1alpha1.SnapshotIntervalAnnotation] != "" {
				w.Command().Must(drtest.RunUnprotect)
			}
			require.True(t, !hasEnded || write > 5, fmt.Sprint("only ", write, " writes"))
			requireUnprotected(t, w.East, w.West, want)
		})
	}
}

func TestUnprotectNeverLetsKubernetesDeleteTheData(t *testing.T) {
	for name, prepare := range map[string]func(*drtest.Command){
		"the PVC is gone": func(c *drtest.Command) { c.East.DeleteClaim("a") },
		"the PVC goes during the question": func(c *drtest.Command) {
			c.Confirm = func(string) error { c.East.Remove(drtest.ClaimNamed("a")); return nil }
		},
		"the PVC is being deleted": func(c *drtest.Command) {
			c.East.EditClaim("a", func(claim *corev1.PersistentVolumeClaim) { claim.Finalizers = []string{"a.b/hold"} })
			c.East.Remove(drtest.ClaimNamed("a"))
		},
		"another PVC has its name": func(c *drtest.Command) { c.East.DeleteClaim("a"); c.East.Provision("a", "new") },
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				c := w.WithProtected("a").Command()
				prepare(c)
				require.Contains(t, c.Must(drtest.RunUnprotect), "keeps the reclaim policy Retain")
				require.Equal(t, corev1.PersistentVolumeReclaimRetain,
					drtest.Get(w.East, drtest.VolumeNamed("a")).Spec.PersistentVolumeReclaimPolicy)
			})
		})
	}
}

func TestUnprotectRefuses(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*drtest.World)
		want    string
	}{
		"without a yes":      {func(*drtest.World) {}, "declined"},
		"a split-brain":      {drtest.SplitBrain, "split-brain"},
		"while east is down": {func(w *drtest.World) { w.Disaster() }, "no route to host"},
		"a half-finished failover": {
			func(w *drtest.World) { w.East.RBD("mirror image demote pool/%s", drtest.ImageOf("a")) },
			"primary in neither",
		},
		"the last copy": {
			func(w *drtest.World) { w.Model.Edit(func() { delete(w.Model.East.Images, drtest.ImageOf("a")) }) },
			"is gone from east",
		},
		"a pod waits for the copy": {func(w *drtest.World) {
			w.West.Apply(`{apiVersion: v1, kind: Pod, metadata: {name: app, namespace: shop},
  spec: {volumes: [{name: v, persistentVolumeClaim: {claimName: a}}]}}`)
		}, "pod app in west"},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				c.prepare(w.WithProtected("a"))
				refused := w.Command().Impatient()
				require.ErrorContains(t, drtest.RunUnprotect(refused), c.want)
				require.Zero(t, refused.Writes)
			})
		})
	}
}

func TestUnprotectLeavesOtherDataOfTheSameName(t *testing.T) {
	for name, replace := range map[string]func(west *drtest.Site){
		"a PVC": func(west *drtest.Site) { west.DeleteClaim("a"); west.Provision("a", "other") },
		"a PVC and its PersistentVolume": func(west *drtest.Site) {
			west.EditVolume("a", func(pv *corev1.PersistentVolume) {
				pv.Annotations, pv.Spec.CSI.VolumeAttributes["imageName"] = nil, "other"
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				replace(w.WithProtected("a").West)
				w.Command().Must(drtest.RunUnprotect)
				other := &corev1.PersistentVolume{}
				other.Name = drtest.Get(w.West, drtest.ClaimNamed("a")).Spec.VolumeName
				require.NotEqual(t, drtest.ImageOf("a"),
					drtest.Get(w.West, other).Spec.CSI.VolumeAttributes["imageName"])
				require.False(t, w.West.Image("a").Exists())
			})
		})
	}
}

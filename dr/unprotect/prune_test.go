package unprotect_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func TestPruneDoubtsAPVCThatAPodWaitsFor(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		want := w.WithProtected("a", "b").East.Read("a")
		w.East.DeleteClaim("a")
		w.East.DeleteClaim("b")
		time.Sleep(2 * time.Hour)
		w.East.RunPod("a")
		_ = w.Command().RequireDoubt(drtest.RunPrune, volume.DeletedByMistakeDoubt, "a")
		drtest.RequireData(t, want, w.East.Read("a"), "the original")
		require.False(t, w.East.Image("b").Exists())
		w.Command().Accepting(volume.DeletedByMistakeDoubt).Must(drtest.RunPrune)
		require.False(t, w.East.Image("a").Exists())
	})
}

func TestPruneDoubtsAPVCThatWasCreatedAgain(t *testing.T) {
	t.Parallel()
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").East.ReplaceClaim()
		time.Sleep(2 * time.Hour)
		_ = w.Command().RequireDoubt(drtest.RunPrune, volume.DeletedByMistakeDoubt, "a")
		require.True(t, w.East.Image("a").Exists())
	})
}

func TestPruneOnlyDeletesReleasedVolumes(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("old", "used", "standby-deleted").East.DeleteClaim("old")
		w.West.DeleteClaim("standby-deleted")
		require.ErrorIs(t, drtest.PruneRecent(w.Command().Declining()), drtest.ErrDeclined)
		require.True(t, w.West.Image("old").Exists())

		c := w.Command()
		require.Contains(t, c.Must(drtest.PruneRecent), "old: its PVC in east was deleted at")
		require.Len(t, c.Questions, 1)
		for _, s := range []*drtest.Site{w.East, w.West} {
			require.False(t,
				s.Image("old").Exists() || s.Has(drtest.VolumeNamed("old")) || s.Has(drtest.ClaimNamed("old")), s.Name)
			require.Empty(t, s.Records("old"))
			for _, name := range []string{"used", "standby-deleted"} {
				drtest.RequireData(t, w.East.Read(name), s.Read(name), name)
				require.True(t, s.Has(drtest.VolumeNamed(name)))
			}
		}
	})
}

func TestPruneDeletesTheTemporaryImageOfAClonedPVC(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("clone").East.EditClaim("clone", func(claim *corev1.PersistentVolumeClaim) {
			claim.Spec.DataSource = &corev1.TypedLocalObjectReference{Kind: "PersistentVolumeClaim", Name: "template"}
		})
		temporary := drtest.ImageOf("clone") + "-temp"
		w.East.RBD("create pool/%s --size=64K --object-size=64K --image-feature=%s", temporary, drtest.ImageFeatures)
		w.East.RBD("snap create pool/%s@%s", temporary, drtest.ImageOf("clone"))
		w.Command().Must(drtest.RunProtect)
		w.East.DeleteClaim("clone")
		w.Command().Must(drtest.PruneRecent)
		require.False(t, w.East.ImageNamed(temporary).Exists())
	})
}

func TestPruneRefuses(t *testing.T) {
	inModel := func(change func(*drtest.Model)) func(*drtest.Command) {
		return func(c *drtest.Command) { c.Model.Edit(func() { change(c.Model) }) }
	}
	for name, c := range map[string]struct {
		prepare func(*drtest.Command)
		want    string
	}{
		"a cluster that is down": {func(c *drtest.Command) { c.East.IsDown.Store(true) }, "no route to host"},
		"an open original": {
			inModel(func(m *drtest.Model) { m.East.Images[drtest.ImageOf("a")].HasClient = true }), "client.77",
		},
		"an open copy": {
			inModel(func(m *drtest.Model) { m.West.Images[drtest.ImageOf("a")].HasClient = true }), "client.77",
		},
		"a second PersistentVolume": {
			func(c *drtest.Command) {
				second := drtest.Get(c.East, drtest.VolumeNamed("a"))
				second.ObjectMeta, second.Spec.ClaimRef = metav1.ObjectMeta{Name: "second"}, nil
				c.East.Add(second)
			}, "second in east uses the same image",
		},
		"a PersistentVolume that waits for a new PVC": {
			func(c *drtest.Command) {
				c.East.EditVolume("a", func(pv *corev1.PersistentVolume) { pv.Spec.ClaimRef.UID = "" })
			},
			"it isn't released",
		},
		"a PVC in another namespace": {
			func(c *drtest.Command) {
				c.East.EditVolume("a", func(pv *corev1.PersistentVolume) { pv.Spec.ClaimRef.Namespace = "archive" })
			}, "it isn't released",
		},
		"a VolumeSnapshot": {
			inModel(func(m *drtest.Model) {
				m.East.Images[drtest.ImageOf("a")].Descendants = []string{"pool/csi-snap-1"}
			}),
			"pool/csi-snap-1",
		},
		"a split-brain": {
			func(c *drtest.Command) { c.World.Command().WithReleased(failover.MoveReleased).Must(drtest.ForceWest) },
			"split-brain",
		},
		"a PVC that comes back during the question": {
			func(c *drtest.Command) {
				c.Confirm = func(string) error {
					claim := drtest.ClaimNamed("a")
					claim.Spec.VolumeName = drtest.VolumeNamed("a").Name
					c.East.Add(claim)
					return nil
				}
			}, "has just been changed",
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a").East.DeleteClaim("a")
				run := w.Command("a")
				c.prepare(run)
				require.ErrorContains(t, drtest.PruneRecent(run), c.want)
				require.Zero(t, run.Writes)
			})
		})
	}
}

func TestPruneContinuesAfterAnInterruptionAtEachWrite(t *testing.T) {
	for _, hasPV := range []bool{true, false} {
		for write, isKilled := 1, true; isKilled; write++ {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				if w.WithProtected("a", "b").East.DeleteClaim("a"); !hasPV {
					w.East.Remove(drtest.VolumeNamed("a"))
				}
				killed := w.Command()
				killed.LastWrite = write
				isKilled = drtest.PruneRecent(killed) != nil
				again := w.Command().Must(drtest.PruneRecent)
				about := fmt.Sprintf("after write %d:\n%s%s", write, killed.Output(), again)
				for _, s := range []*drtest.Site{w.East, w.West} {
					require.Equal(t, rbd.Absent, s.Image("a").Phase(), about)
					require.False(t, s.Has(drtest.VolumeNamed("a")), about)
					require.True(t, s.Image("b").IsMirrored(), about)
				}
			})
		}
	}
}

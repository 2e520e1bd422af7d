package protect_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// share provisions the ReadWriteMany volume a, and attaches it to the nodes.
func share(w *drtest.World, flags []string, nodes ...string) {
	w.East.Provision("a", "a", flags...)
	w.East.MakeBlock("a")
	modes := []corev1.PersistentVolumeAccessMode{corev1.ReadWriteMany}
	w.East.EditVolume("a", func(pv *corev1.PersistentVolume) { pv.Spec.AccessModes = modes })
	w.East.EditClaim("a", func(claim *corev1.PersistentVolumeClaim) { claim.Spec.AccessModes = modes })
	for _, name := range nodes {
		ready := []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
		w.East.Add(&corev1.Node{Name: name, Status: corev1.NodeStatus{Conditions: ready}},
			&storagev1.VolumeAttachment{Name: name, Spec: storagev1.VolumeAttachmentSpec{
				NodeName: name,
				Source:   storagev1.VolumeAttachmentSource{PersistentVolumeName: &drtest.VolumeNamed("a").Name},
			}})
	}
}

func TestSharedVolumeOnlyGetsTheLockIfTheUserAgrees(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		share(w.WithVolumes("b"), drtest.OnlyLayering, "n1", "n2")
		require.ErrorContains(t, drtest.RunProtect(w.Command().Declining()), "--accept=shared")
		require.False(t, w.East.Image("a").HasLock())
		require.False(t, w.East.Image("a").IsMirrored())
		require.True(t, w.West.Image("b").IsMirrored())

		w.Command().Accepting(volume.SharedDoubt).Must(drtest.RunProtect)
		require.True(t, w.West.Image("a").HasLock())
		out := w.Command().Must(drtest.RunUnprotect)
		require.Contains(t, out, "rbd feature disable pool/"+drtest.ImageOf("a")+" exclusive-lock")
		require.NotContains(t, out, "rbd feature disable pool/"+drtest.ImageOf("b"))
	})
}

func TestSharedVolumeIsNoDoubtIfTheLockChangesNothing(t *testing.T) {
	for name, prepare := range map[string]func(*drtest.World){
		"one node":        func(w *drtest.World) { share(w, drtest.OnlyLayering, "n1") },
		"it has the lock": func(w *drtest.World) { share(w, nil, "n1", "n2") },
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				prepare(w)
				w.Command().Declining().Must(drtest.RunProtect)
				require.True(t, w.West.Image("a").HasLock())
			})
		})
	}
}

func TestSharedVolumeWaitsForTheAnnotationOfAnAdmin(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		share(w, drtest.OnlyLayering, "n1", "n2")
		a := w.StartAgents()
		a.Settle()
		require.False(t, w.East.Image("a").HasLock())
		s := w.Command().Status()["a"]
		require.Equal(t, status.Unprotected, s.State)
		require.Contains(t, drtest.Encode(s.Problems), v1alpha1.AllowLockAnnotation+"=true")

		w.East.EditVolume("a", func(pv *corev1.PersistentVolume) {
			pv.Annotations = map[string]string{v1alpha1.AllowLockAnnotation: "true"}
		})
		time.Sleep(2 * time.Minute)
		a.Settle()
		require.True(t, w.West.Image("a").HasLock())
		require.NotContains(t, drtest.Encode(w.Command().Status()["a"]), "has no effect")
	})
}

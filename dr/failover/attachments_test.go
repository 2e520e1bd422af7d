package failover_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
)

func attachment() *storagev1.VolumeAttachment {
	return &storagev1.VolumeAttachment{Name: "csi-1"}
}

// addStuckAttachment leaves what a pod leaves that has waited for the copy of the volume a. Like the attacher, it only
// ends if it is changed while the image is primary.
func addStuckAttachment(s *drtest.Site, c *drtest.Command) {
	s.T.Helper()
	a := attachment()
	a.Finalizers, a.Spec.Source.PersistentVolumeName = []string{"external-attacher/rbd"}, &drtest.VolumeNamed("a").Name
	a.Status.DetachError = &storagev1.VolumeError{Message: "rbd: ret=-30, Read-only file system"}
	s.Add(a)
	s.Remove(a)
	c.AfterWrite = func() {
		if a := attachment(); s.Has(a) && a.Annotations[v1alpha1.RetryDetachAnnotation] != "" {
			require.True(s.T, s.IsMountable("a"), "the driver would fail again")
			a.Finalizers = nil
			require.NoError(s.T, s.Admin.Update(s.T.Context(), a))
		}
	}
}

func TestAttachmentThatCannotBeDetachedDelaysNothing(t *testing.T) {
	for name, c := range map[string]struct {
		before, do drtest.Action
		inEast     bool
		stays      bool
	}{
		"a planned failover to its cluster":   {do: drtest.ToWest},
		"a forced failover to its cluster":    {do: drtest.ForceWest},
		"a planned failover from its cluster": {do: drtest.ToWest, inEast: true},
		"unprotect":                           {do: drtest.RunUnprotect},
		"a resync": {inEast: true, stays: true, do: drtest.DiscardEast, before: func(c *drtest.Command) error {
			c.East.RBD("mirror image demote pool/%s", drtest.ImageOf("a"))
			return drtest.ForceWest(c)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a")
				if c.before != nil {
					w.Command().Must(c.before)
				}
				s, run := w.West, w.Command()
				if c.inEast {
					s = w.East
				}
				addStuckAttachment(s, run)
				run.Must(c.do)
				require.Equal(t, c.stays, s.Has(attachment()))
			})
		})
	}
}

func TestFailoverWaitsForAnApplicationThatStopsSlowly(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").East.Apply(`{apiVersion: v1, kind: Pod,
  metadata: {name: app, namespace: shop, finalizers: [a.b/hold]},
  spec: {volumes: [{name: v, persistentVolumeClaim: {claimName: a}}]}}`)
		pod, a := &corev1.Pod{Namespace: "shop", Name: "app"}, attachment()
		a.Spec.Source.PersistentVolumeName = &drtest.VolumeNamed("a").Name
		w.East.Add(a)
		w.East.Remove(pod)
		done := make(chan error)
		go func() { done <- drtest.ToWest(w.Command()) }()

		time.Sleep(2 * time.Minute)
		want := w.East.Write("a", "last")
		drtest.Get(w.East, pod).Finalizers = nil
		require.NoError(t, w.East.Admin.Update(t.Context(), pod))
		time.Sleep(5 * time.Minute)
		require.True(t, w.East.IsMountable("a"))
		w.East.Remove(a)
		require.NoError(t, <-done)
		w.West.RequireUsable("a", want)
	})
}

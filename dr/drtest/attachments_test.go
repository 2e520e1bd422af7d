package drtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

func attachment() *storagev1.VolumeAttachment {
	return &storagev1.VolumeAttachment{Name: "csi-1"}
}

// addStuckAttachment leaves what a pod leaves that has waited for the copy of the volume a. Like the attacher, it only
// ends if it is changed while the image is primary.
func (s *site) addStuckAttachment(c *command) {
	s.t.Helper()
	a := attachment()
	a.Finalizers, a.Spec.Source.PersistentVolumeName = []string{"external-attacher/rbd"}, &volumeNamed("a").Name
	a.Status.DetachError = &storagev1.VolumeError{Message: "rbd: ret=-30, Read-only file system"}
	s.add(a)
	s.remove(a)
	c.afterWrite = func() {
		if a := attachment(); s.has(a) && a.Annotations[v1alpha1.RetryDetachAnnotation] != "" {
			require.True(s.t, s.isMountable("a"), "the driver would fail again")
			a.Finalizers = nil
			require.NoError(s.t, s.admin.Update(s.t.Context(), a))
		}
	}
}

func TestAttachmentThatCannotBeDetachedDelaysNothing(t *testing.T) {
	for name, c := range map[string]struct {
		before, do action
		inEast     bool
		stays      bool
	}{
		"a planned failover to its cluster":   {do: toWest},
		"a forced failover to its cluster":    {do: forceWest},
		"a planned failover from its cluster": {do: toWest, inEast: true},
		"unprotect":                           {do: runUnprotect},
		"a resync": {inEast: true, stays: true, do: discardEast, before: func(c *command) error {
			c.east.rbd("mirror image demote pool/%s", imageOf("a"))
			return forceWest(c)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a")
				if c.before != nil {
					w.command().must(c.before)
				}
				s, run := w.west, w.command()
				if c.inEast {
					s = w.east
				}
				s.addStuckAttachment(run)
				run.must(c.do)
				require.Equal(t, c.stays, s.has(attachment()))
			})
		})
	}
}

func TestFailoverWaitsForAnApplicationThatStopsSlowly(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").east.apply(`{apiVersion: v1, kind: Pod,
  metadata: {name: app, namespace: shop, finalizers: [a.b/hold]},
  spec: {volumes: [{name: v, persistentVolumeClaim: {claimName: a}}]}}`)
		pod, a := &corev1.Pod{Namespace: "shop", Name: "app"}, attachment()
		a.Spec.Source.PersistentVolumeName = &volumeNamed("a").Name
		w.east.add(a)
		w.east.remove(pod)
		done := make(chan error)
		go func() { done <- toWest(w.command()) }()

		time.Sleep(2 * time.Minute)
		want := w.east.write("a", "last")
		get(w.east, pod).Finalizers = nil
		require.NoError(t, w.east.admin.Update(t.Context(), pod))
		time.Sleep(5 * time.Minute)
		require.True(t, w.east.isMountable("a"))
		w.east.remove(a)
		require.NoError(t, <-done)
		w.west.requireUsable("a", want)
	})
}

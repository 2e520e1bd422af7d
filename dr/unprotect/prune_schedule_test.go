package unprotect_test

import (
	"context"
	"errors"
	"path"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/prune"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

const week = 7 * 24 * time.Hour

func annotatePoints(s *drtest.Site, value string) {
	if namespace := (&corev1.Namespace{Name: "shop"}); !s.Has(namespace) {
		s.Add(namespace)
	}
	s.EditNamespace(func(n *corev1.Namespace) {
		metav1.SetMetaDataAnnotation(&n.ObjectMeta, v1alpha1.RecoveryPointsAnnotation, value)
	})
}

func annotateVolume(s *drtest.Site, key, value string) {
	s.EditVolume("a", func(pv *corev1.PersistentVolume) { metav1.SetMetaDataAnnotation(&pv.ObjectMeta, key, value) })
}

// release deletes a PVC as if that had happened some time ago. Letting weeks pass in the model takes too long.
func release(s *drtest.Site, claim string, ago time.Duration) {
	s.DeleteClaimOf(claim, path.Base(claim))
	setStatus(s, path.Base(claim), corev1.PersistentVolumeStatus{
		Phase: corev1.VolumeReleased, LastPhaseTransitionTime: new(metav1.NewTime(time.Now().Add(-ago))),
	})
}

func setStatus(s *drtest.Site, name string, status corev1.PersistentVolumeStatus) {
	pv := drtest.Get(s, drtest.VolumeNamed(name))
	pv.Status = status
	require.NoError(s.T, s.Admin.Status().Update(s.T.Context(), pv))
}

func requireKept(w *drtest.World, name string, want drtest.Content) {
	w.T.Helper()
	for _, s := range []*drtest.Site{w.East, w.West} {
		drtest.RequireData(w.T, want, s.Read(name), s.Name)
	}
}

func TestPruneDoubtsAVolumeForAnHourAfterItsRelease(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		want := w.WithProtected("a", "old").East.Read("a")
		release(w.East, "old", 61*time.Minute)
		release(w.East, "a", 59*time.Minute)
		err := w.Command().RequireDoubt(drtest.RunPrune, volume.DeletedByMistakeDoubt, "a")
		require.ErrorContains(t, err, "less than an hour ago")
		requireKept(w, "a", want)
		require.False(t, w.East.Image("old").Exists())

		w.Command().Must(drtest.PruneOlderThan(30 * time.Minute))
		require.False(t, w.East.Image("a").Exists(), "the flag takes the place of the doubt")
	})
}

func TestScheduledPruneDeletesOldVolumesInAllNamespaces(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		want := w.WithProtected("other/used", "other/build", "a", "young").East.Read("young")
		scheduled := func() string { return w.Command().Everywhere().Must(drtest.PruneOlderThan(week)) }
		require.Contains(t, scheduled(), "None of the selected volumes is released")

		release(w.East, "a", week+time.Minute)
		release(w.East, "other/build", week+time.Minute)
		release(w.East, "young", week-time.Hour)
		annotatePoints(w.West, "hold")
		scheduled()
		require.False(t, w.East.Image("build").Exists() || w.West.Image("build").Exists())
		require.True(t, w.East.Image("a").Exists(), "its namespace is on hold")

		annotatePoints(w.West, "7x1d")
		scheduled()
		require.False(t, w.East.Image("a").Exists() || w.West.Image("a").Exists())
		require.Contains(t, scheduled(), "young: skipped: its PVC was deleted more recently")
		requireKept(w, "young", want)
		require.True(t, w.West.Image("used").IsMirrored())
	})
}

func TestScheduledPruneSkips(t *testing.T) {
	const unknown = "it is unknown when its PVC was deleted"
	for name, c := range map[string]struct {
		prepare func(*drtest.World)
		want    string
	}{
		"a PV without a time": {func(w *drtest.World) {
			setStatus(w.East, "a", corev1.PersistentVolumeStatus{Phase: corev1.VolumeReleased})
		}, unknown},
		"a PV that is gone": {func(w *drtest.World) { w.East.Remove(drtest.VolumeNamed("a")) }, unknown},
		"a PV that is still bound, with the time of an earlier release": {func(w *drtest.World) {
			setStatus(w.East, "a", corev1.PersistentVolumeStatus{Phase: corev1.VolumeBound})
			annotateVolume(w.West, v1alpha1.ReleasedAnnotation, "1999-01-01T00:00:00Z")
		}, unknown},
		"a hold in east":  {func(w *drtest.World) { annotatePoints(w.East, "hold") }, "on hold in east"},
		"a hold in west":  {func(w *drtest.World) { annotatePoints(w.West, "hold") }, "on hold in west"},
		"an invalid hold": {func(w *drtest.World) { annotatePoints(w.West, "halt") }, "in west is invalid"},
		"a volume that was set aside": {
			func(w *drtest.World) { annotateVolume(w.East, v1alpha1.SetAsideAnnotation, "true") }, "a failback",
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				want := w.WithProtected("a").East.Read("a")
				release(w.East, "a", 2*week)
				c.prepare(w)
				scheduled := w.Command().Accepting(volume.DeletedByMistakeDoubt)
				require.Regexp(t, "a: skipped: .*"+c.want, scheduled.Must(drtest.PruneOlderThan(week)))
				require.Zero(t, scheduled.Writes)
				require.Empty(t, scheduled.Questions)
				require.ErrorContains(t, drtest.PruneOlderThan(week)(w.Command("a")), c.want, "it was named")
				requireKept(w, "a", want)
			})
		})
	}
}

func TestScheduledPruneKeepsTheOtherDoubts(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		want := w.WithProtected("a", "b").East.Read("a")
		release(w.East, "a", 2*week)
		release(w.East, "b", 2*week)
		w.East.RunPod("a")
		_ = w.Command().RequireDoubt(drtest.PruneOlderThan(week), volume.DeletedByMistakeDoubt, "a")
		requireKept(w, "a", want)
		require.False(t, w.East.Image("b").Exists())
	})
}

func TestScheduledPruneSkipsASplitBrain(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").Command().Must(drtest.ForceWest)
		release(w.East, "a", 2*week)
		scheduled := w.Command()
		require.Contains(t, scheduled.Must(drtest.PruneOlderThan(week)), "a: skipped")
		require.Zero(t, scheduled.Writes)
	})
}

func TestScheduledPruneNoticesAHoldAfterTheQuestion(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		want := w.WithProtected("a").East.Read("a")
		release(w.East, "a", 2*week)
		c := w.Command()
		c.Confirm = func(string) error {
			annotatePoints(w.West, "hold")
			return nil
		}
		require.Contains(t, c.Must(drtest.PruneOlderThan(week)), "on hold in west")
		requireKept(w, "a", want)
	})
}

// withoutNamespaces is a client that may not list Namespaces.
type withoutNamespaces struct{ client.Client }

func (c withoutNamespaces) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	if _, isDenied := list.(*corev1.NamespaceList); isDenied {
		return errors.New("namespaces is forbidden")
	}
	return c.Client.List(ctx, list, options...)
}

func TestScheduledPruneTellsAnUnreadableNamespaceFromADeletedOne(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		want := w.WithProtected("a").East.Read("a")
		release(w.East, "a", 2*week)
		c := w.Command()
		west := w.West.Cluster(c)
		west.Client = withoutNamespaces{west.Client}
		require.NoError(t, prune.RunOlderThan(t.Context(), c.Options, w.East.Cluster(c), west, week).Err())
		require.Regexp(t, "may be on hold: .*namespaces is forbidden", c.Output())
		requireKept(w, "a", want)

		annotatePoints(w.East, "hold")
		w.East.Remove(&corev1.Namespace{Name: "shop"})
		w.Command().Must(drtest.PruneOlderThan(week))
		require.False(t, w.East.Image("a").Exists())
	})
}

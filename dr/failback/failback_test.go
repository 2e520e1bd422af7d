package failback_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/failback"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// afterDisaster leaves the volumes primary in both clusters, and returns west's data of the volume a.
func afterDisaster(w *drtest.World, names ...string) drtest.Content {
	w.WithProtected(names...).Disaster()
	w.Command().Must(drtest.ForceWest)
	w.East.Write("a", "outdated")
	w.Repair()
	return w.West.Write("a", "in west")
}

func requireBack(w *drtest.World, want drtest.Content, about string) {
	w.T.Helper()
	require.True(w.T, w.East.IsMountable("a"), about)
	drtest.RequireData(w.T, want, w.East.Read("a"), about)
	require.Equal(w.T, []string{"east"}, w.AwaitProtected("a").Primary, about)
}

func TestFailbackKeepsTheApplicationRunningUntilEastHasItsCopy(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		running := afterDisaster(w, "a")
		w.West.RunPod("a")
		var last drtest.Content
		c := w.Command().StopWhenAsked(func() {
			drtest.RequireData(t, running, w.East.Read("a"), "the new copy")
			last = w.West.Write("a", "last")
			w.West.Remove(&corev1.Pod{Namespace: "shop", Name: "of-a"})
		})
		t.Log(c.Must(drtest.FailBack))
		require.Equal(t, []string{"Discard these images in east?"}, c.Questions)
		requireBack(w, last, "after the failback")
	})
}

func TestFailbackEndsCorrectlyAfterAKillAtEachWrite(t *testing.T) {
	for write, isKilled := 1, true; isKilled; write++ {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			want, killed := afterDisaster(w, "a", "b"), w.Command()
			killed.LastWrite = write
			_ = drtest.FailBack(killed)
			isKilled = killed.IsKilled()
			about := fmt.Sprint("after ", killed.Written)
			if w.West.IsMountable("a") {
				want = w.West.Write("a", "pod")
			}
			w.Command().Must(drtest.FailBack)
			requireBack(w, want, about)
			require.True(t, w.East.IsMountable("b"), about)
		})
	}
}

func TestFailbackEndsCorrectlyAfterKillsWithRealCeph(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(_ *testing.T, w *drtest.World) {
		afterDisaster(w, "a")
		w.KillAfter("east: mirror demote", drtest.FailBack)
		w.KillAfter("east: mirror resync", drtest.FailBack)
		want := w.West.Write("a", "pod")
		w.KillAfter("west: mirror demote", drtest.FailBack)
		w.Command().Must(drtest.FailBack)
		requireBack(w, want, "after three kills")
	})
}

func TestFailbackOnlyDiscardsTheFirstClusterIfTheSecondOneTookOver(t *testing.T) {
	swapped := func(c *drtest.Command) error {
		return c.Keep(failback.Run(c.T.Context(), c.Options, c.West.Cluster(c), c.East.Cluster(c), c.Choices))
	}
	for name, c := range map[string]struct {
		change func(*drtest.World)
		do     drtest.Action
		want   string
	}{
		"the contexts are swapped": {func(*drtest.World) {}, swapped, "volume failback east west -n shop --all"},
		"the contexts are swapped after a resync": {
			func(w *drtest.World) { w.Command().Must(drtest.DiscardEast) }, swapped, "volume failback east west",
		},
		"both clusters have taken over": {func(w *drtest.World) {
			w.Command("b").Must(drtest.Despite(drtest.ForceEast, volume.OutdatedDoubt))
		}, drtest.FailBack, "b: both clusters have taken it over by force"},
		"west has lost its record": {func(w *drtest.World) {
			w.West.EditVolume("b", func(pv *corev1.PersistentVolume) {
				delete(pv.Annotations, v1alpha1.ForcedFailoverAnnotation)
			})
		}, drtest.FailBack, "volume resync east west --discard east"},
		"the application runs in east again": {
			func(w *drtest.World) { w.East.RunPod("b") }, drtest.FailBack, "pod of-b in east uses it",
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				afterDisaster(w, "a", "b")
				c.change(w)
				refused := w.Command()
				require.ErrorContains(t, c.do(refused), c.want)
				require.Empty(t, refused.Written)
			})
		})
	}
}

func TestFailbackMovesAVolumeThatRanInWestBeforeWithItsNamespace(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a", "b").Command("b").Must(drtest.ToWest)
		w.Disaster()
		w.Command().Must(drtest.ForceWest)
		w.Repair()
		dry := w.Command()
		dry.DryRun = true
		require.Contains(t, dry.Must(drtest.FailBack), "would request a resync")
		require.Zero(t, dry.Writes)

		want, copyID := w.West.Write("b", "in west"), w.East.Image("b").ID
		w.Command().Must(drtest.FailBack)
		require.True(t, w.East.IsMountable("a"))
		w.East.RequireUsable("b", want)
		require.Equal(t, copyID, w.East.Image("b").ID, "only what west has taken over is discarded")
	})
}

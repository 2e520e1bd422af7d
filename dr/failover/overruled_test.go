package failover_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func TestImageWithALateWriteThatFollowsThePeerIsNoCopy(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		drtest.FollowWithLateWrite(w)
		want := w.West.Read("a")
		require.Contains(t, drtest.Encode(w.Command().Status()["a"].Problems), "split-brain")
		require.ErrorContains(t, drtest.ToEast(w.Command()), "split-brain")
		require.ErrorContains(t, drtest.ForceEast(w.Command()), "volume resync --discard east")
		require.Contains(t, w.Command().Must(drtest.DiscardEast), "east will discard its image")
		w.Command().Must(drtest.ToEast)
		drtest.RequireData(t, want, w.East.Read("a"), "east after the failback")
	})
}

func TestDemotionDoesNotHideThatTheImagesDiffer(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		drtest.FollowWithLateWrite(w)
		w.West.RBD("mirror image demote pool/%s", drtest.ImageOf("a"))
		require.ErrorContains(t, drtest.ToEast(w.Command()), "split-brain")
		require.ErrorContains(t, drtest.DiscardEast(w.Command()), "volume failover --force")
		w.Command().Must(drtest.ForceDamaged)
		w.Command().Must(drtest.DiscardEast)
		drtest.RequireData(t, w.West.Read("a"), w.East.Read("a"), "the new copy")
	})
}

func TestResyncEndsTheDivergenceForGood(t *testing.T) {
	for name, afterwards := range map[string]func(*drtest.World){
		"the forced failover runs again": func(w *drtest.World) { w.Command().Must(drtest.ForceWest) },
		"the clock of east is behind": func(w *drtest.World) {
			w.Model.Edit(func() {
				w.Model.East.Images[drtest.ImageOf("a")].Created = time.Now().Add(-time.Hour).Format(time.ANSIC)
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(_ *testing.T, w *drtest.World) {
				drtest.FollowWithLateWrite(w)
				w.Command().Must(drtest.DiscardEast)
				afterwards(w)
				w.Command().Must(drtest.ToEast)
			})
		})
	}
}

func TestAdminCanKeepTheLateWritesAfterAForcedFailover(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		drtest.DemoteAndWriteLate(w)
		want := w.East.Read("a")
		w.Command().Must(drtest.ForceDamaged)
		require.ErrorContains(t, drtest.DiscardWest(w.Command()), "volume failover --force")
		w.Command().Accepting(volume.OutdatedDoubt, volume.DamagedDoubt).Must(drtest.ForceEast)
		w.Command().Must(drtest.DiscardNewerWest)
		w.Command().Must(drtest.ToWest)
		drtest.RequireData(t, want, w.West.Read("a"), "west")
	})
}

func TestForceThatNeverPromotedLeavesNoSplitBrain(t *testing.T) {
	for name, next := range map[string][]drtest.Action{
		"go on": {drtest.ToWest, drtest.ToEast}, "go back": {drtest.ToEast, drtest.ToWest, drtest.ToEast},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				want := w.WithProtected("a").East.Read("a")
				time.Sleep(time.Minute)
				w.East.RBD("mirror image demote pool/%s", drtest.ImageOf("a"))
				time.Sleep(time.Minute)
				drtest.KillAfter(w, "update the PersistentVolume")
				require.False(t, w.West.IsMountable("a"))
				for _, do := range next {
					w.Command().Must(do)
				}
				drtest.RequireData(t, want, w.East.Read("a"), "east")
			})
		})
	}
}

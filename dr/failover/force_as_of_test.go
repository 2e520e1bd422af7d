package failover_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// damage describes volumes whose good data has been overwritten in both clusters. The data is that of the volume a.
type damage struct {
	*drtest.History

	before    time.Time
	good, bad drtest.Content
}

// withDamage leaves a point of the good data in west. The damage also fills objects that had only zeros.
func withDamage(w *drtest.World, names ...string) *damage {
	w.T.Helper()
	d := &damage{History: w.WithPoints("9x1s", names...)}
	d.before, d.good = d.Advance("first"), w.East.Read("a")
	require.Contains(w.T, d.good, "")
	d.Advance("bad")
	d.Advance("worse")
	d.bad = w.East.Read("a")
	require.NotContains(w.T, d.bad, "")
	return d
}

func TestGoingBackSurvivesAResyncAndAFailback(t *testing.T) {
	t.Parallel()
	drtest.WithCloningCeph(t, func(t *testing.T, w *drtest.World) {
		d, c := withDamage(w, "a"), w.Command()
		output := c.Must(drtest.ForceWestAsOf(d.before))
		t.Log(output)
		drtest.RequireData(t, d.good, w.West.Read("a"), "the point")
		require.Len(t, c.Questions, 1)
		require.Contains(t, output, "a: west gets the data of the recovery point of "+d.before.Format(time.RFC3339))
		require.Contains(t, output, "They need volume resync afterwards")
		require.NotContains(t, output, "loses no data")
		require.Equal(t, d.before, c.Report.Results[0].DataTime.Time)
		require.Contains(t, drtest.Get(w.West, drtest.VolumeNamed("a")).Annotations[v1alpha1.ForcedFailoverAnnotation],
			`"data":{"time":"`+d.before.Format(time.RFC3339))
		require.Contains(t, w.Command().Must(drtest.ForceWestAsOf(d.before)), "nothing more is discarded")

		w.Command().Must(drtest.DiscardEast)
		drtest.RequireData(t, d.good, w.East.Read("a"), "east after its resync")

		// East follows now, so it has to receive both changes, of which the second one brings zeros back.
		require.NotContains(t, w.Command().Must(drtest.UndoOf(t, output)), "volume resync")
		w.Mirror(w.West, w.East, "a")
		drtest.RequireData(t, d.bad, w.West.Read("a"), "west after the undo")
		drtest.RequireData(t, d.bad, w.East.Read("a"), "east after the undo")
		w.Command().Must(drtest.ForceWestAsOf(d.before))
		w.Mirror(w.West, w.East, "a")
		drtest.RequireData(t, d.good, w.East.Read("a"), "east after going back again")
		require.Equal(t, "1d", w.Command().Status()["a"].Interval)

		w.Command().Must(drtest.ToEast)
		drtest.RequireData(t, d.good, w.East.Read("a"), "east after the failback")
		c = w.Command()
		c.Must(drtest.RunVerify)
		require.Equal(t, volume.Equal, c.Verifications()["a"])
	})
}

func TestGoingBackEndsCorrectlyAfterAnInterruptionAtEachWrite(t *testing.T) {
	for name, change := range map[string]func(*damage){
		"a complete copy, and east is up":   func(*damage) {},
		"a complete copy, and east is down": func(d *damage) { d.Disaster() },
		"a half-copied image":               func(d *damage) { drtest.HalfCopy(d.World) },
		"a primary image that east follows": func(d *damage) {
			d.Command().Must(drtest.ToWest)
			d.bad = d.West.Write("a", "in west")
		},
	} {
		t.Run(name, func(t *testing.T) {
			writes := 0
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				d, dry, whole := withDamage(w, "a"), w.Command(), w.Command()
				change(d)
				dry.DryRun = true
				require.Contains(t, dry.Must(drtest.ForceWestAsOf(d.before)), "would clone the recovery point")
				require.Zero(t, dry.Writes, "writes of a dry run")
				whole.Must(drtest.ForceWestAsOf(d.before))
				writes = whole.Writes
			})
			require.Greater(t, writes, 8)
			for write := 1; write <= writes; write++ {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					d, killed := withDamage(w, "a"), w.Command()
					change(d)
					killed.LastWrite = write
					require.ErrorIs(t, drtest.ForceWestAsOf(d.before)(killed), drtest.ErrKilled)
					if w.West.IsMountable("a") {
						drtest.RequireData(t, d.good, w.West.Read("a"), fmt.Sprint("a pod after ", killed.Written))
						d.good = w.West.Write("a", "pod")
					}
					output := w.Command().Must(drtest.ForceWestAsOf(d.before))
					about := fmt.Sprintf("after write %d:\n%s%s", write, killed.Output(), output)
					require.True(t, w.West.IsMountable("a"), about)
					drtest.RequireData(t, d.good, w.West.Read("a"), about)
					require.False(t, w.West.ImageNamed(savedImageOf("a")).Exists(), about)
					require.Len(t, w.Model.West.Schedules[0].Items, 1, about)
					require.Len(t, w.West.DiscardedPointsOf("a"), 1, about)
					w.Command().Must(drtest.UndoOf(t, output))
					drtest.RequireData(t, d.bad, w.West.Read("a"), "the undo "+about)
				})
			}
		})
	}
}

func TestForceWithoutATimeRefusesToFinishGoingBack(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		d := withDamage(w, "a")
		w.Command().Must(drtest.ToWest)
		w.KillAfter("west: hide", drtest.ForceWestAsOf(d.before))
		require.ErrorContains(t, drtest.ForceWest(w.Command()), "If a command with --as-of was interrupted")
		w.KillAfter("west: keep", drtest.ForceWestAsOf(d.before))
		require.Empty(t, w.Model.West.Schedules[0].Items, "a schedule would mirror a mix of two states")
		require.ErrorContains(t, drtest.ForceWest(w.Command()), "with --force --as-of "+d.before.Format(time.RFC3339))
		require.False(t, w.West.IsMountable("a"))
		output := w.Command().Must(drtest.ForceWestAsOf(d.before))
		drtest.RequireData(t, d.good, w.West.Read("a"), output)
		w.Command().Must(drtest.UndoOf(t, output))
		drtest.RequireData(t, d.bad, w.West.Read("a"), "the undo")
	})
}

func TestUndoAfterAnInterruptionAndAnotherTimeBringsTheOriginalDataBack(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		_, good, bad := w.WithMistake("a")
		w.Command().Must(drtest.ToWest)
		original := w.West.Write("a", "in west")
		w.KillAfter("west: keep", drtest.ForceWestAsOf(bad.Time))
		output := w.Command().Must(drtest.ForceWestAsOf(good.Time))
		require.NotContains(t, output, "has discarded, so")
		require.Contains(t, output, "lacks any writes that never left east")
		undo := w.Command()
		undo.Confirm = func(string) error {
			require.Contains(t, undo.Output(), "No points are taken in west while the volume is primary there")
			return nil
		}
		undo.Must(drtest.UndoOf(t, output))
		drtest.RequireData(t, original, w.West.Read("a"), output)
	})
}

func TestOtherCommandsRemoveTheCloneOfAPointThatAKillHasLeft(t *testing.T) {
	for write, next := range map[string]drtest.Action{"west: save": drtest.ToWest, "west: reveal": drtest.DiscardEast} {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			d := withDamage(w, "a")
			w.KillAfter(write, drtest.ForceWestAsOf(d.before))
			require.True(t, w.West.ImageNamed(savedImageOf("a")).Exists(), write)
			w.Command().Must(next)
			require.False(t, w.West.ImageNamed(savedImageOf("a")).Exists(), write)
		})
	}
}

func TestAFollowingClusterGetsThePointAtOnce(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		d := withDamage(w, "a")
		w.Command().Must(drtest.ToWest)
		w.Command().Must(drtest.ForceWestAsOf(d.before))
		time.Sleep(10 * time.Minute)
		d.Round()
		drtest.RequireData(t, d.good, w.East.Read("a"), "east")
	})
}

func TestAReleasedVolumeIsAdvisedToGoBackToo(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		d := withDamage(w, "a", "b")
		w.East.DeleteClaim("a")
		d.Round()
		output := w.Command().Must(drtest.ForceWestAsOf(d.before))
		require.Contains(t, output, "--released=move --force --as-of "+d.before.Format(time.RFC3339))
		w.Command("a").WithReleased(failover.MoveReleased).Must(drtest.ForceWestAsOf(d.before))
		drtest.RequireData(t, d.good, w.West.Read("a"), "the released volume")
	})
}

func TestTheSameCommandNeverTakesBackAVolumeThatItHasFinished(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		d := withDamage(w, "a", "b")
		w.Command("a").Must(drtest.ForceWestAsOf(d.before))
		time.Sleep(time.Hour)
		w.West.RunPod("a")
		written := w.West.Write("a", "since")
		output := w.Command().Must(drtest.ForceWestAsOf(d.before))
		drtest.RequireData(t, written, w.West.Read("a"), output)
		drtest.RequireData(t, d.good, w.West.Read("b"), output)
		require.Contains(t, output, "a: the data that an earlier run has discarded is kept")

		again := d.before.Add(time.Second)
		require.Contains(t, output, "To go back to that point once more, use --as-of "+volume.FormatAsOf(again))
		w.West.Remove(&corev1.Pod{Namespace: "shop", Name: "of-a"})
		output = w.Command("a").Must(drtest.ForceWestAsOf(again))
		drtest.RequireData(t, d.good, w.West.Read("a"), output)
		output = w.Command().Must(drtest.UndoOf(t, output))
		drtest.RequireData(t, written, w.West.Read("a"), output)
		w.Command().Must(drtest.UndoOf(t, output))
		drtest.RequireData(t, d.good, w.West.Read("a"), "the undo of the undo")
	})
}

func TestForceWithoutATimeNeverMixesItsDataWithThatOfAKilledCommand(t *testing.T) {
	for write, isKilled := 1, true; isKilled; write++ {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			d, killed := withDamage(w, "a", "b"), w.Command()
			w.Disaster()
			killed.LastWrite = write
			isKilled = drtest.ForceWestAsOf(d.before)(killed) != nil
			about := fmt.Sprint("after ", killed.Written)
			if err := drtest.ForceWest(w.Command()); err != nil {
				require.ErrorContains(t, err, volume.AsOfFlags(d.before), about)
				w.Command().Must(drtest.ForceWestAsOf(d.before))
				drtest.RequireData(t, d.good, w.West.Read("a"), about)
			}
			drtest.RequireData(t, w.West.Read("a"), w.West.Read("b"), about)
		})
	}
}

func TestNewestCopyCanBeChosenUntilAKilledCommandHasPromotedIt(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		d := withDamage(w, "a")
		w.KillAfter("west: save", drtest.ForceWestAsOf(d.before))
		_ = w.Command().RequireDoubt(drtest.ForceWest, volume.InterruptedDoubt, "a")
		w.Command().Accepting(volume.InterruptedDoubt).Must(drtest.ForceWest)
		w.West.RequireUsable("a", d.bad)
		w.Command().Must(drtest.ForceWestAsOf(d.before))
		w.West.RequireUsable("a", d.good)
	})
}

func TestRewriteWaitsWhileTheImageIsReadOnly(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		d, c := withDamage(w, "a"), w.Command()
		drtest.HalfCopy(w)
		refusals := 0
		c.Before = func(_ *drtest.Site, request string) error {
			if !strings.HasPrefix(request, "restore ") || refusals == 3 {
				return nil
			}
			refusals++
			return rbd.Error{Message: "[errno 30] RBD read-only image", Number: rbd.ReadOnly}
		}
		require.Contains(t, c.Must(drtest.ForceWest), "waiting: write the saved data back")
		w.West.RequireUsable("a", d.bad)
	})
}

func TestForceSaysToRunItAgainIfItLeavesAnImageHidden(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		drtest.HalfCopy(w.WithProtected("a"))
		c := w.Command()
		c.FailRequests("restore pool")
		require.Error(t, drtest.ForceWest(c))
		require.Contains(t, c.Output(), "To finish, run the same command again")
	})
}

func TestGoingBackToAPointOfAnImageThatHasChanged(t *testing.T) {
	resize := func(objects int) func(*damage) {
		return func(d *damage) {
			d.East.RBD("resize pool/%s --size=%dK --allow-shrink", drtest.ImageOf("a"), objects*drtest.ObjectSize>>10)
			changes := make([]*string, objects)
			changes[objects-1] = new("at the end")
			require.NoError(d.T, d.East.WriteObjects(d.T.Context(), drtest.ImageOf("a"), changes, false))
			d.Mirror(d.East, d.West, "a")
		}
	}
	for name, c := range map[string]struct {
		change func(*damage)
		zeros  int
	}{
		"it has grown":  {change: resize(2 * drtest.ObjectCount), zeros: drtest.ObjectCount},
		"it has shrunk": {change: resize(drtest.ObjectCount / 2)},
		"a resync has replaced it": {change: func(d *damage) {
			d.Command().Must(drtest.ForceWest)
			d.Command().Must(drtest.DiscardNewerWest)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			drtest.WithCloningCeph(t, func(t *testing.T, w *drtest.World) {
				d := withDamage(w, "a")
				c.change(d)
				discarded := w.West.Read("a")
				output := w.Command().Must(drtest.ForceWestAsOf(d.before))
				drtest.RequireData(t, append(d.good, make(drtest.Content, c.zeros)...), w.West.Read("a"), output)
				drtest.RequireData(t, discarded, w.West.ReadImage(w.West.DiscardedPointsOf("a")[0].Image), "discarded")
			})
		})
	}
}

// Each case has the volumes a and b, and something is wrong with b.
func TestGoingBackChangesNoVolumeUnlessItCanChangeAll(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*drtest.Command)
		want   string
	}{
		"a pod runs in east": {func(c *drtest.Command) { c.East.RunPod("b") }, "b: pod of-b in east uses it"},
		"a pod is pending in west": {func(c *drtest.Command) {
			c.West.RunPod("b")
			pod := drtest.Get(c.West, &corev1.Pod{Namespace: "shop", Name: "of-b"})
			pod.Status.Phase = corev1.PodPending
			require.NoError(c.T, c.West.Admin.Status().Update(c.T.Context(), pod))
		}, "b: pod of-b in west uses it"},
		"a pod starts during the question": {func(c *drtest.Command) {
			c.Confirm = func(string) error { c.East.RunPod("b"); return nil }
		}, "b: pod of-b in east uses it"},
		"the user declines": {func(c *drtest.Command) { c.Impatient() }, drtest.ErrDeclined.Error()},
		"the pool only has room for a": {func(c *drtest.Command) {
			c.Model.Edit(func() { c.Model.West.Available = 3 * drtest.ObjectCount * drtest.ObjectSize / 2 })
		}, "going back can take"},
		"its points are too new": {func(c *drtest.Command) {
			found := c.West.PointsOf("b")
			c.Model.Edit(func() {
				for _, p := range found[:len(found)-1] {
					delete(c.Model.West.Images, p.Image)
				}
			})
		}, "west has points for these times: 2000-"},
		"its copy is about to be made again": {func(c *drtest.Command) {
			require.NoError(c.T, c.West.StopMirror(c.T.Context()))
			c.Model.Edit(func() { delete(c.Model.West.Images, drtest.ImageOf("b")) })
		}, "but east still mirrors one"},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				d, refused := withDamage(w, "a", "b"), w.Command()
				c.change(refused)
				require.ErrorContains(t, drtest.ForceWestAsOf(d.before)(refused), c.want)
				require.Empty(t, refused.Written)
			})
		})
	}
}

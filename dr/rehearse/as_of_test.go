package rehearse_test

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
)

func TestRehearsalOfAPointHasItsDataAndKeepsItUntilTheEnd(t *testing.T) {
	t.Parallel()
	drtest.WithCloningCeph(t, func(t *testing.T, w *drtest.World) {
		h, good, _ := w.WithMistake("a")
		point, err := w.West.PointsOf("a").AsOf(good.Time, "west")
		require.NoError(t, err)
		w.East.RBD("resize pool/%s --size=%dK", drtest.ImageOf("a"), 8<<10)
		w.East.Resize("a", "8Mi", "8Mi")
		w.Mirror(w.East, w.West, "a")
		h.Round()

		printed := w.Command().Must(drtest.RehearseAsOf(good.Time))
		require.Contains(t, printed, "PVC trial/a in west has the data as of "+point.DataTime.String())
		require.NotContains(t, printed, "warning")
		w.West.RequireRehearsed(good.Data, "the clone")
		clone := w.West.RehearsedImage("a")
		require.Equal(t, "8Mi",
			drtest.Get(w.West, drtest.ClaimNamed("trial/a")).Spec.Resources.Requests.Storage().String())
		require.EqualValues(t, 8<<20, w.West.ImageNamed(clone).Size)
		require.NoError(t, w.West.WriteObjects(t.Context(), clone, []*string{new("rehearsed")}, false))

		h.Advance("later")
		h.Advance("much later")
		require.Equal(t, point, w.West.PointsOf("a")[0], "the point has expired")
		w.West.AskForPoints("0")
		h.Round()
		require.Equal(t, points.List{point}, w.West.PointsOf("a"))
		drtest.RequireData(t, good.Data, w.West.ReadImage(point.Image), "the point")

		w.Command().Must(drtest.EndRehearsal)
		h.Round()
		require.Empty(t, w.West.PointsOf("a"))
		requireNoRehearsal(w, "", "a")
	})
}

func TestRehearsalOfAPointWorksWhateverHappenedToTheVolume(t *testing.T) {
	for name, happen := range map[string]func(*drtest.History){
		"east is down":    func(h *drtest.History) { h.Disaster() },
		"a split-brain":   func(h *drtest.History) { h.Command().Must(drtest.ForceWest) },
		"primary in west": func(h *drtest.History) { h.Command().Must(drtest.ToWest) },
		"the original was deleted": func(h *drtest.History) {
			h.East.RBD("rm pool/%s", drtest.ImageOf("a"))
			h.Model.Edit(func() { delete(h.Model.West.Images, drtest.ImageOf("a")) })
			h.Round()
		},
		"the standby PVC was retired": func(h *drtest.History) {
			h.West.AskForPoints("hold")
			h.East.DeleteClaim("a")
			h.Round()
			time.Sleep(2 * drtest.RetirementDelay)
			h.Settle()
			h.West.RequireRetired("a")
		},
		"the PVC was created again": func(h *drtest.History) {
			h.West.AskForPoints("hold")
			h.East.DeleteClaim("a")
			h.East.Provision("a", "successor")
			h.Command().Must(drtest.RunProtect)
		},
		"west has lost its objects": func(h *drtest.History) {
			h.West.Remove(drtest.ClaimNamed("a"), drtest.VolumeNamed("a"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				h, good, _ := w.WithMistake("a")
				happen(h)
				w.West.RequireRehearsed(good.Data, w.Command().Must(drtest.RehearseAsOf(good.Time)))
				w.Command().Must(drtest.EndRehearsal)
			})
		})
	}
}

func TestRehearsalOfAPointIsRefusedWithoutAnyWrite(t *testing.T) {
	const hasOtherData = "run volume end-rehearsal west -n trial first"
	for name, prepare := range map[string]func(w *drtest.World, good, bad time.Time) (drtest.Action, string){
		"a time before the first point": func(w *drtest.World, good, _ time.Time) (drtest.Action, string) {
			return drtest.RehearseAsOf(good.Add(-time.Hour)), w.West.PointsOf("a")[0].String()
		},
		"one volume without points": func(w *drtest.World, good, _ time.Time) (drtest.Action, string) {
			w.WithProtected("b")
			return drtest.RehearseAsOf(good), "--into trial --as-of " + good.Format(time.RFC3339) + " -n shop a`"
		},
		"a protected namespace": func(w *drtest.World, good, _ time.Time) (drtest.Action, string) {
			w.WithProtected("trial/c")
			return drtest.RehearseAsOf(good), "trial has protected volumes"
		},
		"another point after a point": func(w *drtest.World, good, bad time.Time) (drtest.Action, string) {
			w.Command().Must(drtest.RehearseAsOf(bad))
			return drtest.RehearseAsOf(good), hasOtherData
		},
		"the newest data after a point": func(w *drtest.World, good, _ time.Time) (drtest.Action, string) {
			w.Command().Must(drtest.RehearseAsOf(good))
			return drtest.RunRehearse, hasOtherData
		},
		"a point after the newest data": func(w *drtest.World, good, _ time.Time) (drtest.Action, string) {
			w.Command().Must(drtest.RunRehearse)
			return drtest.RehearseAsOf(good), hasOtherData
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				_, good, bad := w.WithMistake("a")
				refused, want := prepare(w, good.Time, bad.Time)
				c := w.Command()
				require.ErrorContains(t, refused(c), want)
				require.Zero(t, c.Writes)
			})
		})
	}
}

func TestRehearsalOfPointsWarnsOfDoubts(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		_, _, bad := w.WithMistake("a", "b")
		p, err := w.West.PointsOf("b").AsOf(bad.Time, "west")
		require.NoError(t, err)
		p.IsUnverified, p.Time = true, p.Time.Add(time.Minute)
		records := map[string]string{p.Image: drtest.Encode(p)}
		require.NoError(t, w.West.Pool().SetOmap(t.Context(), v1alpha1.RecoveryPointsObject, records))
		printed := w.Command().Must(drtest.RehearseAsOf(p.Time))
		require.Contains(t, printed,
			"b: warning: the copy may have been damaged when it had the data of "+p.DataTime.String())
		require.NotContains(t, printed, "a: warning")
		require.Contains(t, printed, "the recovery points of a and b are 1m")
	})
}

func TestRehearsalOfAPointWaitsForAnotherBriefLock(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		_, good, bad := w.WithMistake("a")
		slow := w.Command()
		slow.AfterWrite = func() { time.Sleep(3 * time.Second) }
		var running sync.WaitGroup
		running.Go(func() { slow.Must(drtest.RehearseAsOf(good.Time)) })
		w.Await("it has the lock", func() bool { return len(drtest.LocksOf(w.West)) > 0 })
		err := drtest.RehearseAsOf(bad.Time)(w.Command())
		running.Wait()
		require.ErrorContains(t, err, "already has a rehearsal of it")
		w.West.RequireRehearsed(good.Data, "the clone")
	})
}

func TestRehearsalOfAPointCanBeFinishedOrEndedAfterAnInterruptionAtEachWrite(t *testing.T) {
	for _, next := range []string{"the same time", "another time", "the end"} {
		t.Run(next, func(t *testing.T) {
			for write, isKilled := 1, true; isKilled; write++ {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					h, good, bad := w.WithMistake("a")
					w.West.Resize("a", "8Mi", "8Mi")
					killed := w.Command()
					killed.LastWrite = write
					isKilled = drtest.RehearseAsOf(good.Time)(killed) != nil
					about := fmt.Sprintf("after write %d:\n%s", write, killed.Output())
					switch next {
					case "the same time":
						w.Command().Must(drtest.RehearseAsOf(good.Time))
						w.West.RequireRehearsed(good.Data, about)
						require.EqualValues(t, 8<<20, w.West.ImageNamed(w.West.RehearsedImage("a")).Size, about)
					case "another time":
						if err := drtest.RehearseAsOf(bad.Time)(w.Command()); err != nil {
							require.ErrorContains(t, err, "already has a rehearsal of it", about)
						} else {
							w.West.RequireRehearsed(bad.Data, about)
						}
					}
					w.Command().Must(drtest.EndRehearsal)
					w.West.AskForPoints("0")
					// The lock of the killed command has to expire.
					for range 5 {
						h.Round()
						time.Sleep(time.Minute)
					}
					requireNoRehearsal(w, about, "a")
				})
			}
		})
	}
}

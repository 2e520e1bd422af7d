package drtest

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rehearse"
)

func rehearseAsOf(at time.Time) action {
	return func(c *command) error {
		return c.keep(rehearse.StartAsOf(c.t.Context(), c.Options, "east", c.west.cluster(c), "trial", at))
	}
}

// pastState is a state of the volume a that west has as a point.
type pastState struct {
	time time.Time
	data content
}

// withMistake gives the volumes a point with good data, and a newer one with bad data.
func (w *world) withMistake(names ...string) (h *history, good, bad pastState) {
	w.t.Helper()
	h = w.withPoints("3x1s", names...)
	for _, name := range names {
		w.east.resize(name, "1Mi", "1Mi")
		w.west.resize(name, "1Mi", "1Mi")
	}
	h.advance("second")
	good = pastState{h.advance("good"), w.east.read("a")}
	bad = pastState{h.advance("bad"), w.east.read("a")}
	h.advance("worse")
	return h, good, bad
}

// requireRehearsed requires that the rehearsal's PVC a has this data, followed by zeros if it is larger.
func (s *site) requireRehearsed(want content, about string) {
	s.t.Helper()
	got := s.readImage(s.rehearsedImage("a"))
	padded := make(content, max(len(want), len(got)))
	copy(padded, want)
	requireData(s.t, padded, got, about)
}

func TestRehearsalOfAPointHasItsDataAndKeepsItUntilTheEnd(t *testing.T) {
	t.Parallel()
	withCloningCeph(t, func(t *testing.T, w *world) {
		h, good, _ := w.withMistake("a")
		point, err := w.west.pointsOf("a").AsOf(good.time, "west")
		require.NoError(t, err)
		w.east.rbd("resize pool/%s --size=%dK", imageOf("a"), 8<<10)
		w.east.resize("a", "8Mi", "8Mi")
		w.mirror(w.east, w.west, "a")
		h.round()

		printed := w.command().must(rehearseAsOf(good.time))
		require.Contains(t, printed, "PVC trial/a in west has the data as of "+point.DataTime.String())
		require.NotContains(t, printed, "warning")
		w.west.requireRehearsed(good.data, "the clone")
		clone := w.west.rehearsedImage("a")
		require.Equal(t, "8Mi", get(w.west, claimNamed("trial/a")).Spec.Resources.Requests.Storage().String())
		require.EqualValues(t, 8<<20, w.west.imageNamed(clone).Size)
		require.NoError(t, w.west.Write(t.Context(), clone, []*string{new("rehearsed")}, false))

		h.advance("later")
		h.advance("much later")
		require.Equal(t, point, w.west.pointsOf("a")[0], "the point has expired")
		w.west.askForPoints("0")
		h.round()
		require.Equal(t, points.List{point}, w.west.pointsOf("a"))
		requireData(t, good.data, w.west.readImage(point.Image), "the point")

		w.command().must(endRehearsal)
		h.round()
		require.Empty(t, w.west.pointsOf("a"))
		w.requireNoRehearsal("", "a")
	})
}

func TestRehearsalOfAPointWorksWhateverHappenedToTheVolume(t *testing.T) {
	for name, happen := range map[string]func(*history){
		"east is down":    func(h *history) { h.disaster() },
		"a split-brain":   func(h *history) { h.command().must(forceWest) },
		"primary in west": func(h *history) { h.command().must(toWest) },
		"the original was deleted": func(h *history) {
			h.east.rbd("rm pool/%s", imageOf("a"))
			h.model.edit(func() { delete(h.model.west.images, imageOf("a")) })
			h.round()
		},
		"the standby PVC was retired": func(h *history) {
			h.west.askForPoints("")
			h.east.deleteClaim("a")
			h.round()
			time.Sleep(2 * retirementDelay)
			h.settle()
			h.west.requireRetired("a")
		},
		"the PVC was created again": func(h *history) {
			h.west.askForPoints("")
			h.east.deleteClaim("a")
			h.east.provision("a", "successor")
			h.command().must(runProtect)
		},
		"west has lost its objects": func(h *history) { h.west.remove(claimNamed("a"), volumeNamed("a")) },
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				h, good, _ := w.withMistake("a")
				happen(h)
				w.west.requireRehearsed(good.data, w.command().must(rehearseAsOf(good.time)))
				w.command().must(endRehearsal)
			})
		})
	}
}

func TestRehearsalOfAPointIsRefusedWithoutAnyWrite(t *testing.T) {
	const hasOtherData = "run volume end-rehearsal west -n trial first"
	for name, prepare := range map[string]func(w *world, good, bad time.Time) (action, string){
		"a time before the first point": func(w *world, good, _ time.Time) (action, string) {
			return rehearseAsOf(good.Add(-time.Hour)), w.west.pointsOf("a")[0].String()
		},
		"one volume without points": func(w *world, good, _ time.Time) (action, string) {
			w.withProtected("b")
			return rehearseAsOf(good), "it has no recovery points in west"
		},
		"a protected namespace": func(w *world, good, _ time.Time) (action, string) {
			w.withProtected("trial/c")
			return rehearseAsOf(good), "trial has protected volumes"
		},
		"another point after a point": func(w *world, good, bad time.Time) (action, string) {
			w.command().must(rehearseAsOf(bad))
			return rehearseAsOf(good), hasOtherData
		},
		"the newest data after a point": func(w *world, good, _ time.Time) (action, string) {
			w.command().must(rehearseAsOf(good))
			return runRehearse, hasOtherData
		},
		"a point after the newest data": func(w *world, good, _ time.Time) (action, string) {
			w.command().must(runRehearse)
			return rehearseAsOf(good), hasOtherData
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				_, good, bad := w.withMistake("a")
				refused, want := prepare(w, good.time, bad.time)
				c := w.command()
				require.ErrorContains(t, refused(c), want)
				require.Zero(t, c.writes)
			})
		})
	}
}

func TestRehearsalOfPointsWarnsOfDoubts(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		_, _, bad := w.withMistake("a", "b")
		p, err := w.west.pointsOf("b").AsOf(bad.time, "west")
		require.NoError(t, err)
		p.IsUnverified, p.Time = true, p.Time.Add(time.Minute)
		records := map[string]string{p.Image: encode(p)}
		require.NoError(t, w.west.pool().SetOmap(t.Context(), v1alpha1.RecoveryPointsObject, records))
		printed := w.command().must(rehearseAsOf(p.Time))
		require.Contains(t, printed,
			"b: warning: the copy may have been damaged when it had the data of "+p.DataTime.String())
		require.NotContains(t, printed, "a: warning")
		require.Contains(t, printed, "the recovery points of a and b are 1m")
	})
}

func TestRehearsalOfAPointWaitsForAnotherBriefLock(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		_, good, bad := w.withMistake("a")
		slow := w.command()
		slow.afterWrite = func() { time.Sleep(3 * time.Second) }
		var running sync.WaitGroup
		running.Go(func() { slow.must(rehearseAsOf(good.time)) })
		time.Sleep(4 * time.Second)
		err := rehearseAsOf(bad.time)(w.command())
		running.Wait()
		require.ErrorContains(t, err, "already has a rehearsal of it")
		w.west.requireRehearsed(good.data, "the clone")
	})
}

func TestRehearsalOfAPointCanBeFinishedOrEndedAfterAnInterruptionAtEachWrite(t *testing.T) {
	for _, next := range []string{"the same time", "another time", "the end"} {
		t.Run(next, func(t *testing.T) {
			for write, isKilled := 1, true; isKilled; write++ {
				withModel(t, func(t *testing.T, w *world) {
					h, good, bad := w.withMistake("a")
					w.west.resize("a", "8Mi", "8Mi")
					killed := w.command()
					killed.lastWrite = write
					isKilled = rehearseAsOf(good.time)(killed) != nil
					about := fmt.Sprintf("after write %d:\n%s", write, killed.output())
					switch next {
					case "the same time":
						w.command().must(rehearseAsOf(good.time))
						w.west.requireRehearsed(good.data, about)
						require.EqualValues(t, 8<<20, w.west.imageNamed(w.west.rehearsedImage("a")).Size, about)
					case "another time":
						if err := rehearseAsOf(bad.time)(w.command()); err != nil {
							require.ErrorContains(t, err, "already has a rehearsal of it", about)
						} else {
							w.west.requireRehearsed(bad.data, about)
						}
					}
					w.command().must(endRehearsal)
					w.west.askForPoints("0")
					// The lock of the killed command has to expire.
					for range 5 {
						h.round()
						time.Sleep(time.Minute)
					}
					w.requireNoRehearsal(about, "a")
				})
			}
		})
	}
}

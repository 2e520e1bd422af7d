package drtest

import (
	"fmt"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/restore"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func forceWestAsOf(at time.Time) action {
	return func(c *command) error {
		// Points are named after the time, which stands still in the model.
		time.Sleep(time.Millisecond)
		choices := restore.Options{AsOf: at, Released: c.choices.Released}
		return c.keep(restore.Run(c.t.Context(), c.Options, c.east.cluster(c), c.west.cluster(c), choices))
	}
}

// undoOf returns the commands that the output of a failover with --as-of suggests.
func undoOf(t *testing.T, output string) action {
	t.Helper()
	found := regexp.MustCompile(`with only -n shop (\S+) --force --as-of (\S+)`).FindAllStringSubmatch(output, -1)
	require.NotEmpty(t, found, output)
	return func(c *command) error {
		for i, advice := range found {
			if i+1 < len(found) && found[i+1][1] == advice[1] {
				// This would undo an earlier run.
				continue
			}
			at, err := time.Parse(time.RFC3339, advice[2])
			require.NoError(t, err)
			c.Names = []string{advice[1]}
			if err := forceWestAsOf(at)(c); err != nil {
				return err
			}
		}
		return nil
	}
}

// killAfter runs a command, and kills it after the write with this description.
func (w *world) killAfter(write string, do action) {
	w.t.Helper()
	killed := w.command()
	killed.afterWrite = func() {
		if slices.Contains(killed.written, write) {
			killed.lastWrite = 1
		}
	}
	require.ErrorIs(w.t, do(killed), errKilled)
}

// damage describes volumes whose good data has been overwritten in both clusters. The data is that of the volume a.
type damage struct {
	*history

	before    time.Time
	good, bad content
}

// withDamage leaves a point of the good data in west. The damage also fills objects that had only zeros.
func (w *world) withDamage(names ...string) *damage {
	w.t.Helper()
	d := &damage{history: w.withPoints("9x1s", names...)}
	d.before, d.good = d.advance("first"), w.east.read("a")
	require.Contains(w.t, d.good, "")
	d.advance("bad")
	d.advance("worse")
	d.bad = w.east.read("a")
	require.NotContains(w.t, d.bad, "")
	return d
}

func (s *site) discardedPointsOf(name string) points.List {
	s.t.Helper()
	return volume.Filter(s.pointsOf(name), func(p records.Point) bool { return !p.DiscardedFor.IsZero() })
}

func TestGoingBackSurvivesAResyncAndAFailback(t *testing.T) {
	t.Parallel()
	withCloningCeph(t, func(t *testing.T, w *world) {
		d, c := w.withDamage("a"), w.command()
		output := c.must(forceWestAsOf(d.before))
		t.Log(output)
		requireData(t, d.good, w.west.read("a"), "the point")
		require.Len(t, c.questions, 1)
		require.Contains(t, output, "a: west gets the data of the recovery point of "+d.before.Format(time.RFC3339))
		require.Contains(t, output, "They need volume resync afterwards")
		require.NotContains(t, output, "loses no data")
		require.Equal(t, d.before, c.report.Results[0].DataTime.Time)
		require.Contains(t, get(w.west, volumeNamed("a")).Annotations[v1alpha1.ForcedFailoverAnnotation],
			`"data":{"time":"`+d.before.Format(time.RFC3339))
		require.Contains(t, w.command().must(forceWestAsOf(d.before)), "nothing more is discarded")

		w.command().must(discardEast)
		requireData(t, d.good, w.east.read("a"), "east after its resync")

		// East follows now, so it has to receive both changes, of which the second one brings zeros back.
		require.NotContains(t, w.command().must(undoOf(t, output)), "volume resync")
		w.mirror(w.west, w.east, "a")
		requireData(t, d.bad, w.west.read("a"), "west after the undo")
		requireData(t, d.bad, w.east.read("a"), "east after the undo")
		w.command().must(forceWestAsOf(d.before))
		w.mirror(w.west, w.east, "a")
		requireData(t, d.good, w.east.read("a"), "east after going back again")
		require.Equal(t, "1d", w.command().status()["a"].Interval)

		w.command().must(toEast)
		requireData(t, d.good, w.east.read("a"), "east after the failback")
		c = w.command()
		c.must(runVerify)
		require.Equal(t, volume.Equal, c.verifications()["a"])
	})
}

func TestGoingBackEndsCorrectlyAfterAnInterruptionAtEachWrite(t *testing.T) {
	for name, change := range map[string]func(*damage){
		"a complete copy, and east is up":   func(*damage) {},
		"a complete copy, and east is down": func(d *damage) { d.disaster() },
		"a half-copied image":               func(d *damage) { halfCopy(d.world) },
		"a primary image that east follows": func(d *damage) {
			d.command().must(toWest)
			d.bad = d.west.write("a", "in west")
		},
	} {
		t.Run(name, func(t *testing.T) {
			writes := 0
			withModel(t, func(t *testing.T, w *world) {
				d, dry, whole := w.withDamage("a"), w.command(), w.command()
				change(d)
				dry.DryRun = true
				require.Contains(t, dry.must(forceWestAsOf(d.before)), "would clone the recovery point")
				require.Zero(t, dry.writes, "writes of a dry run")
				whole.must(forceWestAsOf(d.before))
				writes = whole.writes
			})
			require.Greater(t, writes, 8)
			for write := 1; write <= writes; write++ {
				withModel(t, func(t *testing.T, w *world) {
					d, killed := w.withDamage("a"), w.command()
					change(d)
					killed.lastWrite = write
					require.ErrorIs(t, forceWestAsOf(d.before)(killed), errKilled)
					output := w.command().must(forceWestAsOf(d.before))
					about := fmt.Sprintf("after write %d:\n%s%s", write, killed.output(), output)
					require.True(t, w.west.isMountable("a"), about)
					requireData(t, d.good, w.west.read("a"), about)
					require.False(t, w.west.imageNamed(savedImageOf("a")).Exists(), about)
					require.Len(t, w.model.west.schedules[0].Items, 1, about)
					require.Len(t, w.west.discardedPointsOf("a"), 1, about)
					w.command().must(undoOf(t, output))
					requireData(t, d.bad, w.west.read("a"), "the undo "+about)
				})
			}
		})
	}
}

func TestForceWithoutATimeRefusesToFinishGoingBack(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		d := w.withDamage("a")
		w.command().must(toWest)
		w.killAfter("west: hide", forceWestAsOf(d.before))
		require.Empty(t, w.model.west.schedules[0].Items, "a schedule would mirror a mix of two states")
		require.ErrorContains(t, forceWest(w.command()), "with --force --as-of "+d.before.Format(time.RFC3339))
		require.False(t, w.west.isMountable("a"))
		output := w.command().must(forceWestAsOf(d.before))
		requireData(t, d.good, w.west.read("a"), output)
		w.command().must(undoOf(t, output))
		requireData(t, d.bad, w.west.read("a"), "the undo")
	})
}

func TestUndoAfterAnInterruptionAndAnotherTimeBringsTheOriginalDataBack(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		_, good, bad := w.withMistake("a")
		w.command().must(toWest)
		original := w.west.write("a", "in west")
		w.killAfter("west: hide", forceWestAsOf(bad.time))
		output := w.command().must(forceWestAsOf(good.time))
		require.NotContains(t, output, "has discarded, so")
		require.Contains(t, output, "lacks any writes that never left east")
		undo := w.command()
		undo.Confirm = func(string) error {
			require.Contains(t, undo.output(), "No points are taken in west while the volume is primary there")
			return nil
		}
		undo.must(undoOf(t, output))
		requireData(t, original, w.west.read("a"), output)
	})
}

func TestOtherCommandsRemoveTheCloneOfAPointThatAKillHasLeft(t *testing.T) {
	for _, write := range []string{"west: save", "west: reveal"} {
		withModel(t, func(t *testing.T, w *world) {
			d := w.withDamage("a")
			w.killAfter(write, forceWestAsOf(d.before))
			require.True(t, w.west.imageNamed(savedImageOf("a")).Exists(), write)
			w.command().must(discardEast)
			require.False(t, w.west.imageNamed(savedImageOf("a")).Exists(), write)
		})
	}
}

func TestAFollowingClusterGetsThePointAtOnce(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		d := w.withDamage("a")
		w.command().must(toWest)
		w.command().must(forceWestAsOf(d.before))
		time.Sleep(10 * time.Minute)
		d.round()
		requireData(t, d.good, w.east.read("a"), "east")
	})
}

func TestAReleasedVolumeIsAdvisedToGoBackToo(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		d := w.withDamage("a", "b")
		w.east.deleteClaim("a")
		d.round()
		output := w.command().must(forceWestAsOf(d.before))
		require.Contains(t, output, "--released=move --force --as-of "+d.before.Format(time.RFC3339))
		w.command("a").withReleased(failover.MoveReleased).must(forceWestAsOf(d.before))
		requireData(t, d.good, w.west.read("a"), "the released volume")
	})
}

func TestGoingBackAgainKeepsWhatWasWrittenSince(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		d := w.withDamage("a", "b")
		w.command().must(forceWestAsOf(d.before))
		time.Sleep(time.Hour)
		written, unchanged := w.west.write("a", "since"), w.west.read("b")
		output := w.command().must(forceWestAsOf(d.before))
		requireData(t, d.good, w.west.read("a"), output)
		requireData(t, unchanged, w.west.read("b"), output)
		require.Contains(t, output, "b: the data that an earlier run has discarded is kept")
		output = w.command().must(undoOf(t, output))
		requireData(t, written, w.west.read("a"), output)
		w.command().must(undoOf(t, output))
		requireData(t, d.good, w.west.read("a"), "the undo of the undo")
	})
}

func TestGoingBackToAPointOfAnImageThatHasChanged(t *testing.T) {
	resize := func(objects int) func(*damage) {
		return func(d *damage) {
			d.east.rbd("resize pool/%s --size=%dK --allow-shrink", imageOf("a"), objects*objectSize>>10)
			changes := make([]*string, objects)
			changes[objects-1] = new("at the end")
			require.NoError(d.t, d.east.Write(d.t.Context(), imageOf("a"), changes, false))
			d.mirror(d.east, d.west, "a")
		}
	}
	for name, c := range map[string]struct {
		change func(*damage)
		zeros  int
	}{
		"it has grown":  {change: resize(2 * objectCount), zeros: objectCount},
		"it has shrunk": {change: resize(objectCount / 2)},
		"a resync has replaced it": {change: func(d *damage) {
			d.command().must(forceWest)
			d.command().must(discardNewerWest)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withCloningCeph(t, func(t *testing.T, w *world) {
				d := w.withDamage("a")
				c.change(d)
				discarded := w.west.read("a")
				output := w.command().must(forceWestAsOf(d.before))
				requireData(t, append(d.good, make(content, c.zeros)...), w.west.read("a"), output)
				requireData(t, discarded, w.west.readImage(w.west.discardedPointsOf("a")[0].Image), "discarded")
			})
		})
	}
}

// Each case has the volumes a and b, and something is wrong with b.
func TestGoingBackChangesNoVolumeUnlessItCanChangeAll(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*command)
		want   string
	}{
		"a pod runs in east": {func(c *command) { c.east.runPod("b") }, "b: pod of-b in east uses it"},
		"a pod is pending in west": {func(c *command) {
			c.west.runPod("b")
			pod := get(c.west, &corev1.Pod{Namespace: "shop", Name: "of-b"})
			pod.Status.Phase = corev1.PodPending
			require.NoError(c.t, c.west.admin.Status().Update(c.t.Context(), pod))
		}, "b: pod of-b in west uses it"},
		"a pod starts during the question": {func(c *command) {
			c.Confirm = func(string) error { c.east.runPod("b"); return nil }
		}, "b: pod of-b in east uses it"},
		"the user declines": {func(c *command) { c.impatient() }, errDeclined.Error()},
		"the pool only has room for a": {func(c *command) {
			c.model.edit(func() { c.model.west.available = 3 * objectCount * objectSize / 2 })
		}, "going back can take"},
		"its points are too new": {func(c *command) {
			found := c.west.pointsOf("b")
			c.model.edit(func() {
				for _, p := range found[:len(found)-1] {
					delete(c.model.west.images, p.Image)
				}
			})
		}, "west has points for these times: 2000-"},
		"its copy is about to be made again": {func(c *command) {
			require.NoError(c.t, c.west.StopMirror(c.t.Context()))
			c.model.edit(func() { delete(c.model.west.images, imageOf("b")) })
		}, "but east still mirrors one"},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				d, refused := w.withDamage("a", "b"), w.command()
				c.change(refused)
				require.ErrorContains(t, forceWestAsOf(d.before)(refused), c.want)
				require.Empty(t, refused.written)
			})
		})
	}
}

package drtest

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// takeVisits returns how often each cluster has been asked for an object of the image since the last call.
func (m *model) takeVisits(name string) (visits [2]int) {
	m.edit(func() {
		for n, s := range []*modelSite{m.east, m.west} {
			i := s.images[imageOf(name)]
			visits[n], i.visits = i.visits, 0
		}
	})
	return visits
}

func TestPreparedFailoverAsksOnceForEachObjectThatCanExist(t *testing.T) {
	for name, c := range map[string]struct {
		features   string
		isInvalid  bool
		wantVisits [2]int
		wantReason string
	}{
		"valid maps":     {features: imageFeatures, wantVisits: [2]int{2, 2}, wantReason: "to check 2 objects"},
		"no maps":        {features: "layering", wantVisits: [2]int{8192, 8192}, wantReason: "lacks the object-map"},
		"an invalid map": {imageFeatures, true, [2]int{2, 8192}, "its object map in west is invalid"},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.east.imageFlags = []string{"--image-feature=" + c.features}
				w.withThin("a")
				if c.isInvalid {
					w.west.changeMap("a", "invalidate-map", 0)
				}
				run := w.command()
				run.stopWhenAsked(func() {
					require.Contains(t, run.output(), c.wantReason)
					require.Contains(t, run.output(), "Expect a downtime of about")
					w.east.writeObject("a", farObject, "last", false)
					w.model.takeVisits("a")
					run.failRequests("changed")
				}).must(toWest)
				visits := w.model.takeVisits("a")
				// A cluster whose map is valid can get further in a batch than the other, and is asked again.
				require.InDelta(t, c.wantVisits[0], visits[0], 4)
				require.Equal(t, c.wantVisits[1], visits[1])
				require.Equal(t, "last", w.west.read("a")[farObject])
			})
		})
	}
}

// takeTenMillisecondsPerObject slows down the scans of an image that has no object map.
func takeTenMillisecondsPerObject(_ *site, text string) error {
	words := strings.Fields(text)
	if words[0] != "object_versions" {
		return nil
	}
	duration, err := time.ParseDuration(words[len(words)-1] + "0ms")
	time.Sleep(duration)
	return err
}

func TestFailoverEstimatesItsDowntimeAndThenReportsIt(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*command)
		want    string
	}{
		"an equal copy": {func(*command) {}, "1m2[345]s"},
		"a repair that has to wait for the stop": {func(c *command) {
			c.model.edit(func() { c.model.east.images[imageOf("a")].DataPool = "data" })
			c.spoil("a")
		}, "4m([789]|10)s"},
		"a scheduled snapshot during the second transfer": {func(c *command) {
			snapshots, wait := 0, sync.OnceFunc(func() { time.Sleep(15 * time.Second) })
			c.before = func(s *site, text string) error {
				isSnapshot := strings.HasPrefix(text, "mirror") && strings.Contains(text, " snapshot ")
				if (isSnapshot || strings.HasPrefix(text, "await_schedule")) && snapshots == 1 {
					wait()
				}
				if isSnapshot {
					snapshots++
				}
				return takeTenMillisecondsPerObject(s, text)
			}
		}, "1m2[345]s"},
		"a long first transfer": {func(c *command) {
			require.NoError(c.t, c.link.Slow(c.t.Context()))
			time.AfterFunc(time.Minute, func() { _ = c.link.Repair(c.t.Context()) })
		}, "1m2[345]s"},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.east.imageFlags = onlyLayering
				pod := w.withThin("a").runPod("a")
				run := w.command()
				run.before = takeTenMillisecondsPerObject
				c.prepare(run)
				var stopped time.Time
				output := run.stopWhenAsked(func() {
					time.AfterFunc(5*time.Minute, func() { stopped = time.Now(); w.east.remove(pod) })
				}).must(toWest)
				require.Regexp(t, "(?s)Expect a downtime of about "+c.want+".*The downtime was "+c.want, output)
				require.Regexp(t, c.want, time.Since(stopped).Round(time.Second).String())
			})
		})
	}
}

func TestFailoverWithoutAPreparationSaysWhatMissingObjectMapsCost(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.east.imageFlags = onlyLayering
		c := w.withThin("a").command()
		c.DryRun, c.before = true, takeTenMillisecondsPerObject
		require.Regexp(t, `(?s)lacks the object-map feature.*Checking 8192 objects adds about 2m44s`, c.must(toWest))
	})
}

func TestFailoverOfASmallVolumeOnlyWaitsForCeph(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		pod := w.withProtected("a").runPod("a")
		var stopped time.Time
		w.command().stopWhenAsked(func() {
			time.AfterFunc(time.Minute+time.Millisecond, func() { stopped = time.Now(); w.east.remove(pod) })
		}).must(toWest)
		// The daemon of the model needs two steps for the snapshot, and three for the demotion.
		require.Less(t, time.Since(stopped), 7*modelTick)
	})
}

func TestAllVolumesGoBackIfOneDiffersAfterItsDemotion(t *testing.T) {
	t.Parallel()
	causes := map[string]func(c *command, name string){
		"delayed": func(c *command, name string) { c.writeDelayed(name, "delayed") },
		"late": func(c *command, name string) {
			writeLate := sync.OnceFunc(func() { c.east.writeObject(name, unusedObject, "late", true) })
			c.afterWrite = func() {
				if !c.east.image(name).IsPrimary() {
					writeLate()
				}
			}
		},
		"rolled-back": func(c *command, name string) {
			if c.model != nil {
				c.trim(name)
				return
			}
			c.east.rbd("snap rollback --no-progress pool/%s@before", imageOf(name))
		},
	}
	withEachCeph(t, func(t *testing.T, w *world) {
		w.withThin("healthy", "delayed", "late", "rolled-back")
		// Ceph does mirror a rollback to the first snapshot of an image, or to one that arrives with the later write.
		w.east.rbd("snap create pool/%s@older", imageOf("rolled-back"))
		w.east.rbd("snap create pool/%s@before", imageOf("rolled-back"))
		w.mirror(w.east, w.west, "rolled-back")
		w.east.writeObject("rolled-back", farObject, "second", false)
		w.east.writeObject("delayed", 2, "second", false)
		for _, name := range slices.Sorted(maps.Keys(causes)) {
			c := w.command("healthy", name)
			output := c.stopWhenAsked(func() { causes[name](c, name) }).must(toWest)
			want := w.east.read(name)
			require.True(t, name == "rolled-back" || slices.Contains(want, name), name)
			requireData(t, want, w.west.readAsPod(name), name)
			beforeReturn, _, hasReturned := strings.Cut(output, "healthy: east: promote the image again")
			require.True(t, hasReturned, "%s: %s", name, output)
			require.NotContains(t, beforeReturn, "west: promote")
			w.command("healthy").must(toEast)
		}
	})
}

func TestVolumesOnlyGoBackOnce(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		c := w.withProtected("a").command().stopWhenAsked(func() {})
		c.afterWrite = func() {
			if !w.east.image("a").IsPrimary() {
				w.east.writeObject("a", 1, "late at "+time.Now().String(), true)
			}
		}
		require.ErrorContains(t, toWest(c), "a client in east has written to it after the demotion")
		require.Equal(t, 1, strings.Count(c.output(), "promote the image again"))
		require.False(t, w.west.isMountable("a"))
	})
}

func TestVolumeThatHasGoneBackIsProtectedIfTheFailoverFails(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		c := w.withProtected("a").command().stopWhenAsked(func() { w.spoil("a") })
		c.before = func(_ *site, text string) error {
			if strings.HasPrefix(text, "rewrite") {
				return rbd.Error{Message: "input/output error"}
			}
			return nil
		}
		require.ErrorContains(t, toWest(c), "input/output error")
		require.Contains(t, c.output(), "a: now primary in east")
		require.Equal(t, rbd.Interval(5).String(), w.command().status()["a"].Interval)
		want := w.east.write("a", "second")
		w.mirror(w.east, w.west, "a")
		w.command().must(toWest)
		requireData(t, want, w.west.read("a"), "west")
	})
}

func TestFailoverThatGoesBackEndsCorrectlyAfterAnInterruptionAtEachWrite(t *testing.T) {
	for write, hasEnded := 1, false; !hasEnded; write++ {
		withModel(t, func(t *testing.T, w *world) {
			want := w.withProtected("a", "b").east.read("a")
			killed := w.command().stopWhenAsked(func() { w.spoil("a") })
			killed.lastWrite = write
			_ = toWest(killed)
			hasEnded = killed.writes < write
			time.Sleep(time.Minute)
			w.command().stopWhenAsked(func() {}).must(toWest)
			w.west.requireUsable("a", want)
			w.west.requireUsable("b", want)
		})
	}
}

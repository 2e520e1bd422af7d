package failover_test

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// takeVisits returns how often each cluster has been asked for an object of the image since the last call.
func takeVisits(m *drtest.Model, name string) (visits [2]int) {
	m.Edit(func() {
		for n, s := range []*drtest.ModelSite{m.East, m.West} {
			i := s.Images[drtest.ImageOf(name)]
			visits[n], i.Visits = i.Visits, 0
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
		"valid maps":     {features: drtest.ImageFeatures, wantVisits: [2]int{2, 2}, wantReason: "to check 2 objects"},
		"no maps":        {features: "layering", wantVisits: [2]int{8192, 8192}, wantReason: "lacks the object-map"},
		"an invalid map": {drtest.ImageFeatures, true, [2]int{2, 8192}, "its object map in west is invalid"},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.East.ImageFlags = []string{"--image-feature=" + c.features}
				w.WithThin("a")
				if c.isInvalid {
					w.West.ChangeMap("a", "invalidate-map", 0)
				}
				run := w.Command()
				run.StopWhenAsked(func() {
					require.Contains(t, run.Output(), c.wantReason)
					require.Contains(t, run.Output(), "Expect a downtime of about")
					w.East.WriteObject("a", drtest.FarObject, "last", false)
					takeVisits(w.Model, "a")
					run.FailRequests("changed")
				}).Must(drtest.ToWest)
				visits := takeVisits(w.Model, "a")
				// A cluster whose map is valid can get further in a batch than the other, and is asked again.
				require.InDelta(t, c.wantVisits[0], visits[0], 4)
				require.Equal(t, c.wantVisits[1], visits[1])
				require.Equal(t, "last", w.West.Read("a")[drtest.FarObject])
			})
		})
	}
}

// takeTenMillisecondsPerObject slows down the scans of an image that has no object map.
func takeTenMillisecondsPerObject(_ *drtest.Site, text string) error {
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
		prepare func(*drtest.Command)
		want    string
	}{
		"an equal copy": {func(*drtest.Command) {}, "1m2[345]s"},
		"a repair that has to wait for the stop": {func(c *drtest.Command) {
			c.Model.Edit(func() { c.Model.East.Images[drtest.ImageOf("a")].DataPool = "data" })
			c.Spoil("a")
		}, "4m([789]|10)s"},
		"a scheduled snapshot during the second transfer": {func(c *drtest.Command) {
			snapshots, wait := 0, sync.OnceFunc(func() { time.Sleep(15 * time.Second) })
			c.Before = func(s *drtest.Site, text string) error {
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
		"a long first transfer": {func(c *drtest.Command) {
			require.NoError(c.T, c.Link.Slow(c.T.Context()))
			time.AfterFunc(time.Minute, func() { _ = c.Link.Repair(c.T.Context()) })
		}, "1m2[345]s"},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.East.ImageFlags = drtest.OnlyLayering
				pod := w.WithThin("a").RunPod("a")
				run := w.Command()
				run.Before = takeTenMillisecondsPerObject
				c.prepare(run)
				var stopped time.Time
				output := run.StopWhenAsked(func() {
					time.AfterFunc(5*time.Minute, func() { stopped = time.Now(); w.East.Remove(pod) })
				}).Must(drtest.ToWest)
				require.Regexp(t, "(?s)Expect a downtime of about "+c.want+".*The downtime was "+c.want, output)
				require.Regexp(t, c.want, time.Since(stopped).Round(time.Second).String())
			})
		})
	}
}

func TestFailoverWithoutAPreparationSaysWhatMissingObjectMapsCost(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.East.ImageFlags = drtest.OnlyLayering
		c := w.WithThin("a").Command()
		c.DryRun, c.Before = true, takeTenMillisecondsPerObject
		require.Regexp(t, `(?s)lacks the object-map feature.*Checking 8192 objects adds about 2m44s`,
			c.Must(drtest.ToWest))
	})
}

func TestFailoverOfASmallVolumeOnlyWaitsForCeph(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		pod := w.WithProtected("a").RunPod("a")
		var stopped time.Time
		w.Command().StopWhenAsked(func() {
			time.AfterFunc(time.Minute+time.Millisecond, func() { stopped = time.Now(); w.East.Remove(pod) })
		}).Must(drtest.ToWest)
		// The daemon of the model needs two steps for the snapshot, and three for the demotion.
		require.Less(t, time.Since(stopped), 7*drtest.ModelTick)
	})
}

func TestAllVolumesGoBackIfOneDiffersAfterItsDemotion(t *testing.T) {
	t.Parallel()
	causes := map[string]func(c *drtest.Command, name string){
		"delayed": func(c *drtest.Command, name string) { c.WriteDelayed(name, "delayed") },
		"late": func(c *drtest.Command, name string) {
			writeLate := sync.OnceFunc(func() { c.East.WriteObject(name, drtest.UnusedObject, "late", true) })
			c.AfterWrite = func() {
				if !c.East.Image(name).IsPrimary() {
					writeLate()
				}
			}
		},
		"rolled-back": func(c *drtest.Command, name string) {
			if c.Model != nil {
				c.Trim(name)
				return
			}
			c.East.RBD("snap rollback --no-progress pool/%s@before", drtest.ImageOf(name))
		},
	}
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		w.WithThin("healthy", "delayed", "late", "rolled-back")
		// Ceph does mirror a rollback to the first snapshot of an image, or to one that arrives with the later write.
		w.East.RBD("snap create pool/%s@older", drtest.ImageOf("rolled-back"))
		w.East.RBD("snap create pool/%s@before", drtest.ImageOf("rolled-back"))
		w.Mirror(w.East, w.West, "rolled-back")
		w.East.WriteObject("rolled-back", drtest.FarObject, "second", false)
		w.East.WriteObject("delayed", 2, "second", false)
		for _, name := range slices.Sorted(maps.Keys(causes)) {
			c := w.Command("healthy", name)
			output := c.StopWhenAsked(func() { causes[name](c, name) }).Must(drtest.ToWest)
			want := w.East.Read(name)
			require.True(t, name == "rolled-back" || slices.Contains(want, name), name)
			drtest.RequireData(t, want, w.West.ReadAsPod(name), name)
			beforeReturn, _, hasReturned := strings.Cut(output, "healthy: east: promote the image again")
			require.True(t, hasReturned, "%s: %s", name, output)
			require.NotContains(t, beforeReturn, "west: promote")
			w.Command("healthy").Must(drtest.ToEast)
		}
	})
}

func TestVolumesOnlyGoBackOnce(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		c := w.WithProtected("a").Command().StopWhenAsked(func() {})
		c.AfterWrite = func() {
			if !w.East.Image("a").IsPrimary() {
				w.East.WriteObject("a", 1, "late at "+time.Now().String(), true)
			}
		}
		require.ErrorContains(t, drtest.ToWest(c), "a client in east has written to it after the demotion")
		require.Equal(t, 1, strings.Count(c.Output(), "promote the image again"))
		require.False(t, w.West.IsMountable("a"))
	})
}

func TestVolumeThatHasGoneBackIsProtectedIfTheFailoverFails(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		c := w.WithProtected("a").Command().StopWhenAsked(func() { w.Spoil("a") })
		c.Before = func(_ *drtest.Site, text string) error {
			if strings.HasPrefix(text, "rewrite") {
				return rbd.Error{Message: "input/output error"}
			}
			return nil
		}
		require.ErrorContains(t, drtest.ToWest(c), "input/output error")
		require.Contains(t, c.Output(), "a: now primary in east")
		require.Equal(t, rbd.Interval(5).String(), w.Command().Status()["a"].Interval)
		want := w.East.Write("a", "second")
		w.Mirror(w.East, w.West, "a")
		w.Command().Must(drtest.ToWest)
		drtest.RequireData(t, want, w.West.Read("a"), "west")
	})
}

func TestFailoverThatGoesBackEndsCorrectlyAfterAnInterruptionAtEachWrite(t *testing.T) {
	for write, hasEnded := 1, false; !hasEnded; write++ {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			want := w.WithProtected("a", "b").East.Read("a")
			killed := w.Command().StopWhenAsked(func() { w.Spoil("a") })
			killed.LastWrite = write
			_ = drtest.ToWest(killed)
			hasEnded = killed.Writes < write
			time.Sleep(time.Minute)
			w.Command().StopWhenAsked(func() {}).Must(drtest.ToWest)
			w.West.RequireUsable("a", want)
			w.West.RequireUsable("b", want)
		})
	}
}

package drtest

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func TestProtectWarnsOfAPodWithSeveralVolumes(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withVolumes("data", "log", "other").runPod("data", "log")
		require.NotContains(t, w.command("data", "other").must(runProtect), "several protected volumes")
		require.Contains(t, w.command("log").must(runProtect), "shop, pod app uses several protected volumes.")
		require.NotContains(t, w.command("other").must(runProtect), "several protected volumes")
	})
}

func TestSchedulesHaveAStartTime(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		w.withProtected("a").command().must(protectEvery("1h"))
		schedules, err := w.east.pool().Schedules(t.Context())
		require.NoError(t, err)
		items := rbd.ScheduleFor(schedules, "pool", imageOf("a")).Items
		require.Len(t, items, 1)
		require.Contains(t, items[0].StartTime, "00:00:00")
	})
}

func TestForceSaysWhatIsDoubtfulBeforeItAsks(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*world)
		want    string
	}{
		"nothing": {func(*world) {}, ""},
		"only one of two volumes has received the last snapshot": {func(w *world) {
			time.Sleep(5 * time.Minute)
			w.mirror(w.east, w.west, "a")
		}, "in namespace shop, these volumes have older data than a: b (by 5m"},
		"a volume of another namespace is newer": {func(w *world) {
			time.Sleep(5 * time.Minute)
			w.mirror(w.east, w.west, "c")
		}, ""},
		"a user snapshot is on its way": {func(w *world) {
			w.mirror(w.east, w.west, "a")
			w.east.rbd("snap create pool/%s@backup", imageOf("a"))
			halfCopy(w)
		}, "a: warning: its snapshot backup hadn't arrived in full"},
		"a user snapshot has arrived": {func(w *world) {
			w.east.rbd("snap create pool/%s@backup", imageOf("a"))
			w.mirror(w.east, w.west, "a")
		}, ""},
		"the clock of east is ahead": {func(w *world) {
			w.model.edit(func() { w.model.east.clockAhead = 20 * time.Minute })
			w.mirror(w.east, w.west, "a")
		}, "a: warning: the clocks of the two clusters disagree"},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				c.prepare(w.withProtected("a", "b", "billing/c"))
				time.Sleep(time.Minute)
				w.disaster()
				time.Sleep(time.Minute)
				run := w.command().everywhere()
				run.Confirm = func(string) error { return errDeclined }
				require.ErrorIs(t, forceWest(run), errDeclined)
				require.Contains(t, run.output(), c.want)
				// Two volumes in one namespace always get a warning.
				require.Contains(t, run.output(), "Warning: in namespace shop, ")
				routine := regexp.MustCompile(`Warning: .* but not from the same instant`)
				doubts := routine.ReplaceAllString(run.output(), "")
				require.Equal(t, c.want != "", strings.Contains(strings.ToLower(doubts), "warning"), run.output())
				for _, result := range run.report.Results {
					require.False(t, result.DataTime.Time.After(time.Now()), result.Claim)
				}
			})
		})
	}
}

func TestStaleCopyIsOldAlthoughTheClockOfEastIsAhead(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.model.edit(func() { w.model.east.clockAhead = 20 * time.Minute })
		c := w.withProtected("a").command()
		time.Sleep(50 * time.Second)
		report, err := status.Read(t.Context(), c.Options, w.east.cluster(c), w.west.cluster(c), 20*time.Second)
		require.NoError(t, err)
		require.Equal(t, status.Problem, report.Volumes[0].State)
		require.InDelta(t, 50, *report.Volumes[0].AgeSeconds, 3)
		require.Contains(t, encode(report.Volumes[0].Warnings), "the clocks of the two clusters disagree")
	})
}

func TestUnsafeStorageClassIsNamedOnce(t *testing.T) {
	for name, c := range map[string]struct {
		inEast, inWest string
		flags          []string
		want           []string
	}{
		"the recommended class":      {"krbd:rxbounce,notrim,noshare", "notrim,noshare", nil, nil},
		"Rook's example":             {"", "", onlyLayering, []string{"notrim", "noshare", "exclusive-lock"}},
		"only west lacks one":        {"krbd:notrim,noshare", "krbd:notrim", nil, []string{"noshare"}},
		"options of another mounter": {"krbd:noshare;nbd:notrim", "notrim,noshare", nil, []string{"notrim"}},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.west.editClass(func(class *storagev1.StorageClass) { class.Parameters["mapOptions"] = c.inWest })
				for _, name := range []string{"a", "b"} {
					w.east.provision(name, name, c.flags...)
					w.east.editVolume(name, func(pv *corev1.PersistentVolume) {
						pv.Spec.CSI.VolumeAttributes["mapOptions"] = c.inEast
					})
				}
				run := w.command()
				protectOutput := run.must(runProtect)
				report, err := status.Read(t.Context(), run.Options, w.east.cluster(run), w.west.cluster(run), 0)
				require.NoError(t, err)
				for _, text := range []string{protectOutput, strings.Join(report.Notes, "\n")} {
					var named []string
					setting := regexp.MustCompile(`Without the \w+ \w+ ([\w-]+)`)
					for _, match := range setting.FindAllStringSubmatch(text, -1) {
						named = append(named, match[1])
					}
					require.Equal(t, c.want, named)
					require.Equal(t, c.want != nil, strings.Contains(text, ": a, b."), text)
				}
			})
		})
	}
}

func TestProtectGivesAnExistingScheduleAStartTime(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		ctx, pool := t.Context(), w.withProtected("a").east.pool()
		require.NoError(t, pool.Schedule(ctx, "remove", imageOf("a"), "5m", rbd.CommonStartTime))
		require.NoError(t, pool.Schedule(ctx, "add", imageOf("a"), "5m", ""))
		w.command().must(runProtect)
		schedules, err := pool.Schedules(ctx)
		require.NoError(t, err)
		items := rbd.ScheduleFor(schedules, "pool", imageOf("a")).Items
		require.Len(t, items, 1)
		require.NotEmpty(t, items[0].StartTime)

		again := w.command()
		again.must(runProtect)
		require.NotContains(t, strings.Join(again.written, "\n"), "schedule")
	})
}

func TestForceNamesAVolumeThatFallsBackToAnOlderSnapshot(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a", "b")
		together(t, []string{"a", "b"}, func(name string) {
			w.east.write(name, "second")
			w.mirror(w.east, w.west, name)
		})
		strike(w, []*victim{{world: w, name: "b", begin: func(v *victim) {
			writeWithUserSnapshot(v)
			snapshotInEast(v)
		}}})
		require.Contains(t, w.command().must(forceWest), "older data than a: b (by an unknown time)")
		require.NotEqual(t, w.west.read("a"), w.west.read("b"))
	})
}

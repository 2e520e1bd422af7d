package protect_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func TestProtectWarnsOfAPodWithSeveralVolumes(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("data", "log", "other").RunPod("data", "log")
		require.NotContains(t, w.Command("data", "other").Must(drtest.RunProtect), "several protected volumes")
		require.Contains(t, w.Command("log").Must(drtest.RunProtect), "shop, pod app uses several protected volumes.")
		require.NotContains(t, w.Command("other").Must(drtest.RunProtect), "several protected volumes")
	})
}

func TestSchedulesHaveAStartTime(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").Command().Must(drtest.ProtectEvery("1h"))
		schedules, err := w.East.Pool().Schedules(t.Context())
		require.NoError(t, err)
		items := rbd.ScheduleFor(schedules, "pool", drtest.ImageOf("a")).Items
		require.Len(t, items, 1)
		require.Contains(t, items[0].StartTime, "00:00:00")
	})
}

func TestUnsafeStorageClassIsNamedOnce(t *testing.T) {
	for name, c := range map[string]struct {
		inEast, inWest string
		flags          []string
		want           []string
	}{
		"the recommended class":      {"krbd:rxbounce,notrim,noshare", "notrim,noshare", nil, nil},
		"Rook's example":             {"", "", drtest.OnlyLayering, []string{"notrim", "noshare", "exclusive-lock"}},
		"only west lacks one":        {"krbd:notrim,noshare", "krbd:notrim", nil, []string{"noshare"}},
		"options of another mounter": {"krbd:noshare;nbd:notrim", "notrim,noshare", nil, []string{"notrim"}},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.West.EditClass(func(class *storagev1.StorageClass) { class.Parameters["mapOptions"] = c.inWest })
				for _, name := range []string{"a", "b"} {
					w.East.Provision(name, name, c.flags...)
					w.East.EditVolume(name, func(pv *corev1.PersistentVolume) {
						pv.Spec.CSI.VolumeAttributes["mapOptions"] = c.inEast
					})
				}
				run := w.Command()
				protectOutput := run.Must(drtest.RunProtect)
				report, err := status.Read(t.Context(), run.Options, w.East.Cluster(run), w.West.Cluster(run), 0)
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
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		ctx, pool := t.Context(), w.WithProtected("a").East.Pool()
		require.NoError(t, pool.Schedule(ctx, "remove", drtest.ImageOf("a"), "5m", rbd.CommonStartTime))
		require.NoError(t, pool.Schedule(ctx, "add", drtest.ImageOf("a"), "5m", ""))
		w.Command().Must(drtest.RunProtect)
		schedules, err := pool.Schedules(ctx)
		require.NoError(t, err)
		items := rbd.ScheduleFor(schedules, "pool", drtest.ImageOf("a")).Items
		require.Len(t, items, 1)
		require.NotEmpty(t, items[0].StartTime)

		again := w.Command()
		again.Must(drtest.RunProtect)
		require.NotContains(t, strings.Join(again.Written, "\n"), "schedule")
	})
}

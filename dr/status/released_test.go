package status_test

import (
	"fmt"
	"regexp"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

func TestManyReleasedVolumesTakeOneLine(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		var builds []string
		for i := range 200 {
			builds = append(builds, fmt.Sprint("build-", i))
		}
		w.WithProtected(append(slices.Clone(builds), "data")...)
		read := func() (status.Report, int64) {
			var requests atomic.Int64
			c := w.Command().Everywhere()
			c.Before = func(*drtest.Site, string) error {
				requests.Add(1)
				return nil
			}
			return c.ReadStatus(24 * time.Hour), requests.Load()
		}
		_, whileUsed := read()
		for _, name := range builds {
			w.East.DeleteClaim(name)
		}
		time.Sleep(10 * time.Second)
		report, whileReleased := read()
		require.LessOrEqual(t, whileReleased, whileUsed, "the size takes no requests of its own")
		require.Len(t, report.Volumes, 201)
		require.Zero(t, report.CountFailed())

		s := screenOf(t, report, output.Flags{})
		require.Contains(t, s.words(), "200 released volumes in namespace shop keep their data, with "+
			volume.FormatBytes(200*w.East.Image("data").Size)+" provisioned in each cluster. "+
			"The oldest was released 10s ago.")
		require.Contains(t, s.words(), program+"prune east west -A")
		require.Regexp(t, `data +east +west`, s)
		require.NotContains(t, s, "build-")
		require.LessOrEqual(t, len(s.lines()), 15)

		row := regexp.MustCompile(`(?m)^shop +build-`)
		for _, flags := range []output.Flags{{Format: output.Wide}, {Verbose: true}, {NoHeaders: true}} {
			require.Len(t, row.FindAllString(string(screenOf(t, report, flags)), -1), 200)
		}
	})
}

func TestSumOfReleasedVolumesHidesNothingUrgent(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a", "b", "c", "d", "lost", "unused", "other/e")
		for _, name := range []string{"a", "b", "c", "d", "lost", "unused"} {
			w.East.DeleteClaim(name)
		}
		w.East.DeleteClaimOf("other/e", "e")
		w.East.Remove(drtest.VolumeNamed("lost"))
		w.East.EditVolume("unused",
			func(pv *corev1.PersistentVolume) { pv.Annotations[v1alpha1.UnusedAnnotation] = "true" })
		s := look(w)
		require.Contains(t, s.words(), "6 released volumes in 2 namespaces (5 in shop)")
		require.Regexp(t, `lost +east .*problem`, s)
		require.Regexp(t, "shop/unused: it is released.* A new PVC would get an empty volume", s.words())
		require.NotContains(t, s.words(), "shop/a")
	})
}

func TestSumOfReleasedVolumesOnlyHasACommandThatWorks(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a", "b").East.DeleteClaim("a")
		show := func(names ...string) string {
			return screenOf(t, w.Command(names...).ReadStatus(0), output.Flags{}).words()
		}
		require.Regexp(t, "a: it is released.* 1 released volume keeps its data.* prune east west -n shop --all",
			show())
		require.Regexp(t, "prune east west -n shop "+drtest.PVOf("a")+"$", show("a", "b"))

		w.West.IsDown.Store(true)
		require.Contains(t, show(), "1 released volume keeps its data")
		require.NotContains(t, show(), program+"prune")
		w.West.IsDown.Store(false)

		w.East.EditVolume("a",
			func(pv *corev1.PersistentVolume) { pv.Annotations[v1alpha1.SetAsideAnnotation] = "true" })
		require.Contains(t, show(), "A failback has set 1 volume aside")
		require.NotContains(t, show(), program+"prune")
	})
}

package drtest

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func (s *site) provisionCephFS(claim string) {
	s.t.Helper()
	name := claimNamed(claim).Name
	s.provision(claim, name)
	s.editVolume(name, func(pv *corev1.PersistentVolume) { pv.Spec.CSI.Driver = s.name + ".cephfs.csi.ceph.com" })
}

func TestPVCWithoutACopyIsNamedUntilItOptsOut(t *testing.T) {
	for informer, keep := range map[string]func(*world) func(){
		"the agent": func(w *world) func() { return w.startAgents().settle },
		"protect":   func(w *world) func() { return func() { w.command("db").must(runProtect) } },
	} {
		t.Run(informer, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				update := keep(w.withVolumes("db"))
				w.east.provisionCephFS("uploads")
				w.east.provisionCephFS("blog/elsewhere")
				w.withVolumes("blog/local").east.editVolume("local", func(pv *corev1.PersistentVolume) {
					pv.Spec.CSI.VolumeAttributes["pool"] = "plain"
				})
				forcedOutput := func() string {
					update()
					w.east.isDown.Store(true)
					defer w.east.isDown.Store(false)
					c := w.command().everywhere()
					c.DryRun = true
					return c.must(forceWest)
				}
				printed := forcedOutput()
				require.Regexp(t, "namespace shop, which had no copy .*: uploads\n", printed)
				require.Regexp(t, "namespace blog, which had no copy .*: elsewhere, local\n", printed)
				c := w.command().everywhere()
				report, err := status.Read(t.Context(), c.Options, w.east.cluster(c), w.west.cluster(c), 0)
				require.NoError(t, err)
				require.Equal(t, []status.Uncopied{
					{Cluster: "east", Namespace: "blog", Claims: []string{"elsewhere", "local"}},
					{Cluster: "east", Namespace: "shop", Claims: []string{"uploads"}},
				}, status.SumUpUncopied(report.Volumes))

				w.east.label("uploads", v1alpha1.ProtectLabel, "false")
				w.east.add(&corev1.Namespace{Name: "blog", Labels: map[string]string{v1alpha1.ProtectLabel: "false"}})
				require.NotContains(t, forcedOutput(), "no copy")
				require.Len(t, w.command().everywhere().status(), 1)
			})
		})
	}
}

func TestForceNamesMissingCopiesWhileEastAnswers(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withVolumes("db").east.provisionCephFS("uploads")
		w.command().must(runProtect)
		require.NoError(t, w.link.Cut(t.Context()))
		require.Error(t, runProtect(w.withVolumes("wal").command("wal").impatient()))
		// East has lost this PVC.
		w.east.remove(claimNamed("uploads"))
		printed := w.command().must(forceWest)
		require.Regexp(t, "had no copy .*: uploads, wal\n", printed)
	})
}

func TestAgentCountsTheNamespacesAboutWhichNobodyHasDecided(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withVolumes("db", "blog/posts", "scratch/cache").startAgents()
		w.east.provisionCephFS("blog/images")
		w.east.add(&corev1.Namespace{Name: "scratch", Labels: map[string]string{v1alpha1.ProtectLabel: "false"}})
		a.await("db", status.Protected)
		require.Equal(t, map[string]int{"blog": 2}, a.ofEast.last.Undecided)
		require.Len(t, a.ofEast.last.Volumes, 1, "the other PVCs would each get a critical alert")
		require.Empty(t, a.ofWest.last.Undecided)

		w.command().everywhere().must(runProtect)
		require.True(t, w.east.image("posts").IsMirrored())
		require.False(t, w.east.image("cache").IsMirrored())
	})
}

func TestStatusShowsWhyAnAgentRefuses(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withVolumes("a").startAgents()
		w.west.editNamespace(withoutLabels)
		a.settle()
		require.Regexp(t, "the volume agent there reports: .*doesn't accept standby PVCs",
			w.command().status()["a"].Problems)

		w.model.edit(func() { w.model.west.available = 1 })
		w.withVolumes("b")
		a.settle()
		require.Regexp(t, "the volume agent in east reports: .*its data needs", w.command().status()["b"].Problems)
	})
}

func TestProtectOnlyStartsTheCopiesThatFit(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withVolumes("a", "b", "small").east.rbd("resize pool/%s --size=4K", imageOf("small"))
		w.model.edit(func() { w.model.west.available = 3 * objectCount * objectSize / 2 })
		c := w.command()
		require.Regexp(t, `b: its data needs 1Mi in west, but .* has only 1.5Mi free`, fmt.Sprint(runProtect(c)))
		require.False(t, w.east.image("b").IsMirrored())
		require.True(t, w.west.has(claimNamed("a")) && w.west.has(claimNamed("small")))
	})
}

func TestVolumeFromBeforeTheAttributeImageName(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		want := w.withVolumes("a", "gone").east.read("a")
		for _, name := range []string{"a", "gone"} {
			w.east.editVolume(name, func(pv *corev1.PersistentVolume) {
				delete(pv.Spec.CSI.VolumeAttributes, "imageName")
			})
		}
		w.model.edit(func() { delete(w.model.east.images, imageOf("gone")) })
		require.ErrorContains(t, runProtect(w.command()), "gone: east has no image pool/"+imageOf("gone"))
		w.command("a").must(toWest)
		w.west.requireUsable("a", want)
		w.command("a").must(toEast)
		w.east.requireUsable("a", want)
	})
}

func TestNamespacesWithDifferentUserIDsAreReported(t *testing.T) {
	const key = "openshift.io/sa.scc.uid-range"
	for westRange, isWarned := range map[string]bool{"1000710000/10000": true, "1000700000/10000": false} {
		t.Run(westRange, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				for s, value := range map[*site]string{w.east: "1000700000/10000", w.west: westRange} {
					s.add(&corev1.Namespace{
						Name: "shop", Annotations: map[string]string{key: value},
					})
				}
				printed, c := w.withVolumes("a", "b").command().must(runProtect), w.command()
				report, err := status.Read(t.Context(), c.Options, w.east.cluster(c), w.west.cluster(c), 0)
				require.NoError(t, err)
				for _, text := range []string{printed, encode(report.Notes)} {
					if isWarned {
						require.Contains(t, text, "standby cluster: "+key)
					} else {
						require.NotContains(t, text, key)
					}
				}
			})
		})
	}
}

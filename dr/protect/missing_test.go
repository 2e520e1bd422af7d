package protect_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func TestPVCWithoutACopyIsNamedUntilItOptsOut(t *testing.T) {
	for informer, keep := range map[string]func(*drtest.World) func(){
		"the agent": func(w *drtest.World) func() { return w.StartAgents().Settle },
		"protect":   func(w *drtest.World) func() { return func() { w.Command("db").Must(drtest.RunProtect) } },
	} {
		t.Run(informer, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				update := keep(w.WithVolumes("db"))
				w.East.ProvisionCephFS("uploads")
				w.East.ProvisionCephFS("blog/elsewhere")
				w.WithVolumes("blog/local").East.EditVolume("local", func(pv *corev1.PersistentVolume) {
					pv.Spec.CSI.VolumeAttributes["pool"] = "plain"
				})
				forcedOutput := func() string {
					update()
					w.East.IsDown.Store(true)
					defer w.East.IsDown.Store(false)
					c := w.Command().Everywhere()
					c.DryRun = true
					return c.Must(drtest.ForceWest)
				}
				printed := forcedOutput()
				require.Regexp(t, "namespace shop, which had no copy .*: uploads\n", printed)
				require.Regexp(t, "namespace blog, which had no copy .*: elsewhere, local\n", printed)
				c := w.Command().Everywhere()
				report, err := status.Read(t.Context(), c.Options, w.East.Cluster(c), w.West.Cluster(c), 0)
				require.NoError(t, err)
				require.Equal(t, []status.Uncopied{
					{Cluster: "east", Namespace: "blog", Claims: []string{"elsewhere", "local"}},
					{Cluster: "east", Namespace: "shop", Claims: []string{"uploads"}},
				}, status.SumUpUncopied(report.Volumes))

				w.East.Label("uploads", v1alpha1.ProtectLabel, "false")
				w.East.Add(&corev1.Namespace{Name: "blog", Labels: map[string]string{v1alpha1.ProtectLabel: "false"}})
				require.NotContains(t, forcedOutput(), "no copy")
				require.Len(t, w.Command().Everywhere().Status(), 1)
			})
		})
	}
}

func TestForceNamesMissingCopiesWhileEastAnswers(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("db").East.ProvisionCephFS("uploads")
		w.Command().Must(drtest.RunProtect)
		require.NoError(t, w.Link.Cut(t.Context()))
		require.Error(t, drtest.RunProtect(w.WithVolumes("wal").Command("wal").Impatient()))
		// East has lost this PVC.
		w.East.Remove(drtest.ClaimNamed("uploads"))
		printed := w.Command().Must(drtest.ForceWest)
		require.Regexp(t, "had no copy .*: uploads, wal\n", printed)
	})
}

func TestAgentCountsTheNamespacesAboutWhichNobodyHasDecided(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("db", "blog/posts", "scratch/cache").StartAgents()
		w.East.ProvisionCephFS("blog/images")
		w.East.Add(&corev1.Namespace{Name: "scratch", Labels: map[string]string{v1alpha1.ProtectLabel: "false"}})
		a.Await("db", status.Protected)
		require.Equal(t, map[string]int{"blog": 2}, a.OfEast.Last.Undecided)
		require.Len(t, a.OfEast.Last.Volumes, 1, "the other PVCs would each get a critical alert")
		require.Empty(t, a.OfWest.Last.Undecided)

		w.Command().Everywhere().Must(drtest.RunProtect)
		require.True(t, w.East.Image("posts").IsMirrored())
		require.False(t, w.East.Image("cache").IsMirrored())
	})
}

func TestStatusShowsWhyAnAgentRefuses(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a").StartAgents()
		w.West.EditNamespace(drtest.WithoutLabels)
		a.Settle()
		require.Regexp(t, "the volume agent there reports: .*doesn't accept standby PVCs",
			w.Command().Status()["a"].Problems)

		w.Model.Edit(func() { w.Model.West.Available = 1 })
		w.WithVolumes("b")
		a.Settle()
		require.Regexp(t, "the volume agent in east reports: .*its data needs", w.Command().Status()["b"].Problems)
	})
}

func TestProtectOnlyStartsTheCopiesThatFit(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("a", "b", "small").East.RBD("resize pool/%s --size=4K", drtest.ImageOf("small"))
		w.Model.Edit(func() { w.Model.West.Available = 3 * drtest.ObjectCount * drtest.ObjectSize / 2 })
		c := w.Command()
		require.Regexp(t, `b: its data needs 1Mi in west, but .* has only 1.5Mi free`, fmt.Sprint(drtest.RunProtect(c)))
		require.False(t, w.East.Image("b").IsMirrored())
		require.True(t, w.West.Has(drtest.ClaimNamed("a")) && w.West.Has(drtest.ClaimNamed("small")))
	})
}

func TestVolumeFromBeforeTheAttributeImageName(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		want := w.WithVolumes("a", "gone").East.Read("a")
		for _, name := range []string{"a", "gone"} {
			w.East.EditVolume(name, func(pv *corev1.PersistentVolume) {
				delete(pv.Spec.CSI.VolumeAttributes, "imageName")
			})
		}
		w.Model.Edit(func() { delete(w.Model.East.Images, drtest.ImageOf("gone")) })
		require.ErrorContains(t, drtest.RunProtect(w.Command()), "gone: east has no image pool/"+drtest.ImageOf("gone"))
		w.Command("a").Must(drtest.ToWest)
		w.West.RequireUsable("a", want)
		w.Command("a").Must(drtest.ToEast)
		w.East.RequireUsable("a", want)
	})
}

func TestNamespacesWithDifferentUserIDsAreReported(t *testing.T) {
	const key = "openshift.io/sa.scc.uid-range"
	for westRange, isWarned := range map[string]bool{"1000710000/10000": true, "1000700000/10000": false} {
		t.Run(westRange, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				for s, value := range map[*drtest.Site]string{w.East: "1000700000/10000", w.West: westRange} {
					s.Add(&corev1.Namespace{
						Name: "shop", Annotations: map[string]string{key: value},
					})
				}
				printed, c := w.WithVolumes("a", "b").Command().Must(drtest.RunProtect), w.Command()
				report, err := status.Read(t.Context(), c.Options, w.East.Cluster(c), w.West.Cluster(c), 0)
				require.NoError(t, err)
				for _, text := range []string{printed, drtest.Encode(report.Notes)} {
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

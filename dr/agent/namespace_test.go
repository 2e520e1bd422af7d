package agent_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func TestLabelOfAPVCNeedsTheLabelOfItsNamespace(t *testing.T) {
	for name, c := range map[string]struct {
		labels     map[string]string
		isMirrored bool
	}{
		"no label":      {nil, false},
		"protect=false": {map[string]string{v1alpha1.ProtectLabel: "false"}, false},
		"standby=false": {map[string]string{v1alpha1.StandbyLabel: "false"}, false},
		"standby=true":  {map[string]string{v1alpha1.StandbyLabel: "true"}, true},
		"standby=true and protect=false": {
			map[string]string{v1alpha1.StandbyLabel: "true", v1alpha1.ProtectLabel: "false"}, true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				a := w.WithVolumes("a").StartAgents()
				w.East.EditNamespace(func(n *corev1.Namespace) { n.Labels = c.labels })
				w.East.Label("a", v1alpha1.ProtectLabel, "true")
				if c.isMirrored {
					a.Await("a", status.Protected)
					drtest.RequireData(t, w.East.Read("a"), w.West.Read("a"), "the copy")
					return
				}
				a.Settle()
				require.Empty(t, a.OfEast.VolumeWrites())
				require.False(t, w.West.Image("a").Exists())
				for _, s := range []status.Status{a.OfEast.Status("a").Status, w.Command().Status()["a"]} {
					require.Equal(t, status.Unprotected, s.State)
					require.Contains(t, strings.Join(s.Problems, " "),
						"namespace shop the label "+v1alpha1.StandbyLabel+"=true")
				}
			})
		})
	}
}

func TestLabelOfAPVCDoesNotTakeOverAnotherMirror(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a").StartAgents()
		w.East.EditNamespace(drtest.WithoutLabels)
		w.East.RBD("mirror image enable pool/%s snapshot", drtest.ImageOf("a"))
		w.East.Label("a", v1alpha1.ProtectLabel, "true")
		a.Settle()
		require.Empty(t, a.OfEast.VolumeWrites())
	})
}

func TestLabelOfAPVCDoesNotOverruleItsNamespaceInACommand(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("a", "hr/b").East.Label("hr/b", v1alpha1.ProtectLabel, "true")
		w.East.Add(&corev1.Namespace{Name: "hr", Labels: map[string]string{v1alpha1.ProtectLabel: "false"}})
		w.Command().Everywhere().Must(drtest.RunProtect)
		require.True(t, w.West.Image("a").Exists())
		require.False(t, w.East.Image("b").IsMirrored())
	})
}

func TestVolumeStaysMirroredWhenItsNamespaceOptsOut(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a").StartAgents()
		w.East.Label("a", v1alpha1.ProtectLabel, "true")
		w.East.Annotate("a", v1alpha1.SnapshotIntervalAnnotation, "1m")
		a.Await("a", status.Protected)
		w.East.EditNamespace(func(n *corev1.Namespace) {
			n.Labels[v1alpha1.ProtectLabel], n.Annotations[v1alpha1.SnapshotIntervalAnnotation] = "false", "10m"
		})
		a.Settle()
		require.Equal(t, "10m",
			drtest.Get(w.East, drtest.VolumeNamed("a")).Annotations[v1alpha1.SnapshotIntervalAnnotation])

		want := w.East.Write("a", "later")
		time.Sleep(11 * time.Minute)
		w.Model.TakeDueSnapshots()
		a.Settle()
		a.Await("a", status.Protected)
		drtest.RequireData(t, want, w.West.Read("a"), "the copy")
	})
}

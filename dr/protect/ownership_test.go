package protect_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
)

func TestOwnershipMarksStayInTheirCluster(t *testing.T) {
	instructions := map[string]string{
		"argocd.argoproj.io/sync-options": "Prune=false", "kustomize.toolkit.fluxcd.io/prune": "disabled",
		"helm.sh/resource-policy": "keep", "meta.helm.sh/release-name": "shop",
	}
	for name, keep := range map[string]func(*drtest.World) func(){
		"the agent": func(w *drtest.World) func() { return w.StartAgents().Settle },
		"protect":   func(w *drtest.World) func() { return func() { w.Command().Must(drtest.RunProtect) } },
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithVolumes("a")
				w.East.EditClaim("a", func(c *corev1.PersistentVolumeClaim) { c.Annotations = instructions })
				w.East.AdoptWithTools("a")
				w.East.EditVolume("a", func(pv *corev1.PersistentVolume) { pv.Labels, _ = drtest.ToolMarks("east") })
				update := keep(w)
				update()
				standby := drtest.Get(w.West, drtest.ClaimNamed("a"))
				require.Equal(t, map[string]string{"app": "a"}, standby.Labels)
				require.Equal(t, instructions, standby.Annotations)
				require.Empty(t, drtest.Get(w.West, drtest.VolumeNamed("a")).Labels)

				w.West.AdoptWithTools("a")
				w.East.Label("a", "tier", "gold")
				update()
				w.Command().Must(drtest.ToWest)
				w.Command().Must(drtest.ToEast)
				for _, s := range []*drtest.Site{w.East, w.West} {
					claim := drtest.Get(s, drtest.ClaimNamed("a"))
					inLabels, inAnnotations := drtest.ToolMarks(s.Name)
					require.EqualValues(t, labels.Merge(inLabels, labels.Set{"app": "a", "tier": "gold"}), claim.Labels)
					require.EqualValues(t, labels.Merge(inAnnotations, instructions), claim.Annotations)
				}
			})
		})
	}
}

// The tool would create the PVC again, and the application would start on an empty volume.
func TestStandbyOfAPVCFromGitIsNotRetired(t *testing.T) {
	for name, retire := range map[string]func(*drtest.World){
		"by the agent": func(w *drtest.World) { w.StartAgents().Settle() },
		"by protect":   func(w *drtest.World) { w.Command().Must(drtest.RunProtect) },
		"by a planned failover": func(w *drtest.World) {
			w.Command().WithReleased(failover.LeaveReleased).Must(drtest.ToWest)
		},
		"by a forced failover": func(w *drtest.World) { w.Command().Must(drtest.ForceWest) },
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithVolumes("a", "b", "of-east", "scaled-down").East.AdoptWithTools("of-east")
				w.Command().Must(drtest.RunProtect)
				w.West.AdoptWithTools("a")
				w.East.DeleteClaim("a")
				w.East.DeleteClaim("of-east")
				w.East.DeleteClaim("scaled-down")
				time.Sleep(2 * drtest.RetirementDelay)
				retire(w)
				for _, name := range []string{"a", "of-east"} {
					require.Equal(t, drtest.VolumeNamed(name).Name,
						drtest.Get(w.West, drtest.ClaimNamed(name)).Spec.VolumeName)
				}
				w.West.RequireRetired("scaled-down")
			})
		})
	}
}

func TestToolOfThePeerAdoptsTheStandbyAndKeepsItsMarks(t *testing.T) {
	w := withAPIServerInWest(t)
	run := func(do drtest.Action) {
		c := w.Command()
		c.Interval = 100 * time.Millisecond
		c.Must(do)
	}
	w.WithVolumes("a").East.AdoptWithTools("a")
	run(drtest.RunProtect)
	standby := drtest.Get(w.West, drtest.ClaimNamed("a"))
	require.Equal(t, map[string]string{"app": "a"}, standby.Labels)
	require.Empty(t, standby.Annotations)

	// Without force, the apply fails if we own one of its fields with another value.
	inLabels, inAnnotations := drtest.ToolMarks("west")
	manifest := corev1ac.PersistentVolumeClaim("a", "shop").WithLabels(inLabels).WithAnnotations(inAnnotations)
	require.NoError(t, w.West.Admin.Apply(t.Context(), manifest, client.FieldOwner("kustomize-controller")))
	w.East.Label("a", "tier", "gold")
	run(drtest.ToWest)
	adopted := drtest.Get(w.West, drtest.ClaimNamed("a"))
	require.Equal(t, standby.UID, adopted.UID)
	require.EqualValues(t, labels.Merge(inLabels, labels.Set{"app": "a", "tier": "gold"}), adopted.Labels)
	require.Equal(t, inAnnotations, adopted.Annotations)
}

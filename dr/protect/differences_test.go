package protect_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func warningsOf(c *drtest.Command, claim string) string {
	return strings.Join(c.Status()[claim].Warnings, "\n")
}

func TestAttributesClassThatIsSetLaterSurvivesAFailover(t *testing.T) {
	for informer, keep := range map[string]func(*drtest.World) func(){
		"the agent": func(w *drtest.World) func() { return w.StartAgents().Settle },
		"protect":   func(w *drtest.World) func() { return w.ProtectAll },
	} {
		for kind, failOver := range map[string]func(*drtest.World){
			"planned": func(w *drtest.World) { w.Command().Must(drtest.ToWest) },
			"forced":  func(w *drtest.World) { w.Disaster(); w.Command().Must(drtest.ForceWest) },
			"forced, without the standby PVC": func(w *drtest.World) {
				w.West.DeleteClaim("a")
				w.Disaster()
				w.Command().Must(drtest.ForceWest)
			},
		} {
			t.Run(informer+"/"+kind, func(t *testing.T) {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					want, limited := w.WithProtected("a").East.Read("a"), new("limited")
					update := keep(w)
					update()
					w.East.EditClaim("a", func(c *corev1.PersistentVolumeClaim) {
						c.Spec.VolumeAttributesClassName = limited
					})
					require.Contains(t, warningsOf(w.Command(), "a"),
						"hasn't got the change of volumeAttributesClassName")
					update()
					warnings := warningsOf(w.Command(), "a")
					require.NotContains(t, warnings, "hasn't got the change")
					require.Contains(t, warnings, `only gets the VolumeAttributesClass "limited" in a failover`)

					failOver(w)
					w.West.RequireUsable("a", want)
					require.Equal(t, limited, drtest.Get(w.West, drtest.ClaimNamed("a")).Spec.VolumeAttributesClassName)
					require.Equal(t, limited,
						drtest.Get(w.West, drtest.VolumeNamed("a")).Spec.VolumeAttributesClassName)
				})
			})
		}
	}
}

func TestDifferenceOfTheStandbyIsReportedUntilItsRemedyIsApplied(t *testing.T) {
	deleteBoth := func(w *drtest.World) { w.West.Remove(drtest.ClaimNamed("a"), drtest.VolumeNamed("a")) }
	for field, c := range map[string]struct{ change, remedy func(*drtest.World) }{
		"accessModes": {func(w *drtest.World) {
			modes := []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOncePod}
			w.East.EditVolume("a", func(pv *corev1.PersistentVolume) { pv.Spec.AccessModes = modes })
			w.East.EditClaim("a", func(c *corev1.PersistentVolumeClaim) { c.Spec.AccessModes = modes })
		}, func(w *drtest.World) { w.West.DeleteClaim("a") }},
		"csi.volumeAttributes.mapOptions": {func(w *drtest.World) {
			w.West.EditClass(func(class *storagev1.StorageClass) { class.Parameters["mapOptions"] = "krbd:rxbounce" })
		}, deleteBoth},
		"csi.nodeExpandSecretRef": {func(w *drtest.World) {
			w.West.EditVolume("a", func(pv *corev1.PersistentVolume) { pv.Spec.CSI.NodeExpandSecretRef = nil })
		}, deleteBoth},
	} {
		t.Run(field, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				a := w.WithVolumes("a").StartAgents()
				a.Await("a", status.Protected)
				require.Empty(t, a.OfWest.Status("a").Differences)
				c.change(w)
				a.Settle()
				require.Contains(t, warningsOf(w.Command(), "a"), "a different "+field)
				require.Len(t, a.OfWest.Status("a").Differences, 1)

				c.remedy(w)
				a.Settle()
				require.NotContains(t, warningsOf(w.Command(), "a"), "different")
				require.Empty(t, a.OfWest.Status("a").Differences)
				require.Equal(t, drtest.Get(w.West, drtest.ClaimNamed("a")).Spec.AccessModes,
					drtest.Get(w.West, drtest.VolumeNamed("a")).Spec.AccessModes)
			})
		})
	}
}

func TestLabelOfThePersistentVolumeIsPassedOn(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").East.EditVolume("a", func(pv *corev1.PersistentVolume) {
			pv.Labels = map[string]string{"tier": "gold"}
		})
		require.Contains(t, warningsOf(w.Command(), "a"), "hasn't got the change of labels")
		w.ProtectAll()
		require.Equal(t, "gold", drtest.Get(w.West, drtest.VolumeNamed("a")).Labels["tier"])
	})
}

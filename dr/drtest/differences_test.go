package drtest

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func (c *command) warningsOf(claim string) string {
	return strings.Join(c.status()[claim].Warnings, "\n")
}

func TestAttributesClassThatIsSetLaterSurvivesAFailover(t *testing.T) {
	for informer, keep := range map[string]func(*world) func(){
		"the agent": func(w *world) func() { return w.startAgents().settle },
		"protect":   func(w *world) func() { return w.protectAll },
	} {
		for kind, failOver := range map[string]func(*world){
			"planned": func(w *world) { w.command().must(toWest) },
			"forced":  func(w *world) { w.disaster(); w.command().must(forceWest) },
			"forced, without the standby PVC": func(w *world) {
				w.west.deleteClaim("a")
				w.disaster()
				w.command().must(forceWest)
			},
		} {
			t.Run(informer+"/"+kind, func(t *testing.T) {
				withModel(t, func(t *testing.T, w *world) {
					want, limited := w.withProtected("a").east.read("a"), new("limited")
					update := keep(w)
					update()
					w.east.editClaim("a", func(c *corev1.PersistentVolumeClaim) {
						c.Spec.VolumeAttributesClassName = limited
					})
					require.Contains(t, w.command().warningsOf("a"),
						"hasn't got the change of volumeAttributesClassName")
					update()
					warnings := w.command().warningsOf("a")
					require.NotContains(t, warnings, "hasn't got the change")
					require.Contains(t, warnings, `only gets the VolumeAttributesClass "limited" in a failover`)

					failOver(w)
					w.west.requireUsable("a", want)
					require.Equal(t, limited, get(w.west, claimNamed("a")).Spec.VolumeAttributesClassName)
					require.Equal(t, limited, get(w.west, volumeNamed("a")).Spec.VolumeAttributesClassName)
				})
			})
		}
	}
}

func TestDifferenceOfTheStandbyIsReportedUntilItsRemedyIsApplied(t *testing.T) {
	deleteBoth := func(w *world) { w.west.remove(claimNamed("a"), volumeNamed("a")) }
	for field, c := range map[string]struct{ change, remedy func(*world) }{
		"accessModes": {func(w *world) {
			modes := []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOncePod}
			w.east.editVolume("a", func(pv *corev1.PersistentVolume) { pv.Spec.AccessModes = modes })
			w.east.editClaim("a", func(c *corev1.PersistentVolumeClaim) { c.Spec.AccessModes = modes })
		}, func(w *world) { w.west.deleteClaim("a") }},
		"csi.volumeAttributes.mapOptions": {func(w *world) {
			w.west.editClass(func(class *storagev1.StorageClass) { class.Parameters["mapOptions"] = "krbd:rxbounce" })
		}, deleteBoth},
		"csi.nodeExpandSecretRef": {func(w *world) {
			w.west.editVolume("a", func(pv *corev1.PersistentVolume) { pv.Spec.CSI.NodeExpandSecretRef = nil })
		}, deleteBoth},
	} {
		t.Run(field, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				a := w.withVolumes("a").startAgents()
				a.await("a", status.Protected)
				require.Empty(t, a.ofWest.status("a").Differences)
				c.change(w)
				a.settle()
				require.Contains(t, w.command().warningsOf("a"), "a different "+field)
				require.Len(t, a.ofWest.status("a").Differences, 1)

				c.remedy(w)
				a.settle()
				require.NotContains(t, w.command().warningsOf("a"), "different")
				require.Empty(t, a.ofWest.status("a").Differences)
				require.Equal(t, get(w.west, claimNamed("a")).Spec.AccessModes,
					get(w.west, volumeNamed("a")).Spec.AccessModes)
			})
		})
	}
}

func TestLabelOfThePersistentVolumeIsPassedOn(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").east.editVolume("a", func(pv *corev1.PersistentVolume) {
			pv.Labels = map[string]string{"tier": "gold"}
		})
		require.Contains(t, w.command().warningsOf("a"), "hasn't got the change of labels")
		w.protectAll()
		require.Equal(t, "gold", get(w.west, volumeNamed("a")).Labels["tier"])
	})
}

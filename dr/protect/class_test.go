package protect_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

// nameSecret makes the StorageClass name a Secret in Rook's namespace for a purpose such as node-publish.
func nameSecret(s *drtest.Site, purpose, name string) {
	s.T.Helper()
	s.EditClass(func(class *storagev1.StorageClass) {
		class.Parameters[pvc.ParameterPrefix+purpose+"-secret-name"] = name
		class.Parameters[pvc.ParameterPrefix+purpose+"-secret-namespace"] = "rook-" + s.Name
	})
}

func TestEveryPVInThePeerGetsTheSecretsOfItsClass(t *testing.T) {
	const modifySecret = "volume.kubernetes.io/controller-modify-secret-"
	for name, create := range map[string]func(*drtest.World) (claim string){
		"protect": func(w *drtest.World) string {
			w.Command().Must(drtest.RunProtect)
			return "a"
		},
		"the agent": func(w *drtest.World) string {
			w.StartAgents().Await("a", status.Protected)
			return "a"
		},
		"a rehearsal": func(w *drtest.World) string {
			w.Command().Must(drtest.RunProtect)
			w.Command().Must(drtest.RunRehearse)
			return "trial/a"
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithVolumes("a").East.EditVolume("a", func(pv *corev1.PersistentVolume) {
					pv.Spec.CSI.NodePublishSecretRef = pv.Spec.CSI.NodeStageSecretRef
					pv.Annotations[modifySecret+"name"] = "node-of-east"
					pv.Annotations[modifySecret+"namespace"] = "rook-east"
				})
				nameSecret(w.West, "node-publish", "node-of-west")
				nameSecret(w.West, "controller-modify", "node-of-west")
				pv := &corev1.PersistentVolume{}
				pv.Name = drtest.Get(w.West, drtest.ClaimNamed(create(w))).Spec.VolumeName
				require.Equal(t, &corev1.SecretReference{Namespace: "rook-west", Name: "node-of-west"},
					drtest.Get(w.West, pv).Spec.CSI.NodePublishSecretRef)
				require.Subset(t, pv.Annotations,
					map[string]string{modifySecret + "name": "node-of-west", modifySecret + "namespace": "rook-west"})
				require.NotContains(t, drtest.Encode(pv), "-east")
			})
		})
	}
}

func TestSecretThatThePeerCannotHave(t *testing.T) {
	for name, c := range map[string]struct{ purpose, secret, refusal, warning string }{
		"a missing one for mounting":  {purpose: "node-publish", secret: "gone", refusal: "need Secret rook-west/gone"},
		"a missing one for modifying": {purpose: "controller-modify", secret: "gone", warning: "Secret rook-west/gone"},
		"a template without a value": {
			purpose: "node-expand", secret: "key${pvc.annotations['team']}", refusal: "isn't a valid name",
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				nameSecret(w.WithVolumes("a").West, c.purpose, c.secret)
				run := w.Command()
				if c.refusal != "" {
					require.ErrorContains(t, drtest.RunProtect(run), c.refusal)
					require.Zero(t, run.Writes)
					return
				}
				require.Contains(t, run.Must(drtest.RunProtect), c.warning)
				require.Contains(t, drtest.Encode(w.Command().Status()["a"].Warnings), c.warning)
			})
		})
	}
}

func TestMissingVolumeAttributesClassGetsAWarning(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		const warning = "west has no VolumeAttributesClass gold"
		gold := func() *storagev1.VolumeAttributesClass {
			return &storagev1.VolumeAttributesClass{Name: "gold"}
		}
		w.East.Add(gold())
		w.WithVolumes("a").East.EditClaim("a", func(claim *corev1.PersistentVolumeClaim) {
			claim.Spec.VolumeAttributesClassName = new("gold")
		})
		require.Contains(t, w.Command().Must(drtest.RunProtect), warning)
		require.Contains(t, drtest.Encode(w.Command().Status()["a"].Warnings), warning)

		w.West.Add(gold())
		require.NotContains(t, w.Command().Must(drtest.RunProtect), "gold")
		require.Empty(t, w.Command().Status()["a"].Warnings)
	})
}

package drtest

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

// nameSecret makes the StorageClass name a Secret in Rook's namespace for a purpose such as node-publish.
func (s *site) nameSecret(purpose, name string) {
	s.t.Helper()
	s.editClass(func(class *storagev1.StorageClass) {
		class.Parameters[pvc.ParameterPrefix+purpose+"-secret-name"] = name
		class.Parameters[pvc.ParameterPrefix+purpose+"-secret-namespace"] = "rook-" + s.name
	})
}

func TestEveryPVInThePeerGetsTheSecretsOfItsClass(t *testing.T) {
	const modifySecret = "volume.kubernetes.io/controller-modify-secret-"
	for name, create := range map[string]func(*world) (claim string){
		"protect": func(w *world) string {
			w.command().must(runProtect)
			return "a"
		},
		"the agent": func(w *world) string {
			w.startAgents().await("a", status.Protected)
			return "a"
		},
		"a rehearsal": func(w *world) string {
			w.command().must(runProtect)
			w.west.add(&corev1.Namespace{Name: "trial"})
			w.command().must(runRehearse)
			return "trial/a"
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withVolumes("a").east.editVolume("a", func(pv *corev1.PersistentVolume) {
					pv.Spec.CSI.NodePublishSecretRef = pv.Spec.CSI.NodeStageSecretRef
					pv.Annotations[modifySecret+"name"] = "node-of-east"
					pv.Annotations[modifySecret+"namespace"] = "rook-east"
				})
				w.west.nameSecret("node-publish", "node-of-west")
				w.west.nameSecret("controller-modify", "node-of-west")
				pv := &corev1.PersistentVolume{}
				pv.Name = get(w.west, claimNamed(create(w))).Spec.VolumeName
				require.Equal(t, &corev1.SecretReference{Namespace: "rook-west", Name: "node-of-west"},
					get(w.west, pv).Spec.CSI.NodePublishSecretRef)
				require.Subset(t, pv.Annotations,
					map[string]string{modifySecret + "name": "node-of-west", modifySecret + "namespace": "rook-west"})
				require.NotContains(t, encode(pv), "-east")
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
			withModel(t, func(t *testing.T, w *world) {
				w.withVolumes("a").west.nameSecret(c.purpose, c.secret)
				run := w.command()
				if c.refusal != "" {
					require.ErrorContains(t, runProtect(run), c.refusal)
					require.Zero(t, run.writes)
					return
				}
				require.Contains(t, run.must(runProtect), c.warning)
				require.Contains(t, encode(w.command().status()["a"].Warnings), c.warning)
			})
		})
	}
}

func TestMissingVolumeAttributesClassGetsAWarning(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		const warning = "west has no VolumeAttributesClass gold"
		gold := func() *storagev1.VolumeAttributesClass {
			return &storagev1.VolumeAttributesClass{Name: "gold"}
		}
		w.east.add(gold())
		w.withVolumes("a").east.editClaim("a", func(claim *corev1.PersistentVolumeClaim) {
			claim.Spec.VolumeAttributesClassName = new("gold")
		})
		require.Contains(t, w.command().must(runProtect), warning)
		require.Contains(t, encode(w.command().status()["a"].Warnings), warning)

		w.west.add(gold())
		require.NotContains(t, w.command().must(runProtect), "gold")
		require.Empty(t, w.command().status()["a"].Warnings)
	})
}

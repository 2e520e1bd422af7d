package pvc

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
)

func TestSecretOfAClassFollowsTheConventionsOfTheProvisioner(t *testing.T) {
	const own, fallback = ParameterPrefix + "node-publish-secret-", ParameterPrefix + "secret-"
	for name, c := range map[string]struct {
		parameters map[string]string
		want       *corev1.SecretReference
	}{
		"no Secret": {},
		"the default": {
			map[string]string{fallback + "name": "any", fallback + "namespace": "rook"},
			&corev1.SecretReference{Name: "any", Namespace: "rook"},
		},
		"a deprecated parameter comes before the default": {
			map[string]string{
				fallback + "name": "any", fallback + "namespace": "rook",
				"csiNodePublishSecretName": "old", "csiNodePublishSecretNamespace": "ceph",
			},
			&corev1.SecretReference{Name: "old", Namespace: "ceph"},
		},
		"templates": {
			map[string]string{
				own + "name":      "${pv.name}.${pvc.name}.${pvc.annotations['team']}",
				own + "namespace": "${pvc.namespace}",
			},
			&corev1.SecretReference{Name: "pv.data.blue", Namespace: "shop"},
		},
		"an annotation can't choose the namespace": {
			map[string]string{own + "name": "key", own + "namespace": "${pvc.annotations['team']}"},
			&corev1.SecretReference{Name: "key", Namespace: "${pvc.annotations['team']}"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			source := &Volume{PV: &corev1.PersistentVolume{}, Claim: &corev1.PersistentVolumeClaim{}}
			source.PV.Name, source.PV.Spec.CSI = "pv", &csiSource{}
			source.Claim.Namespace, source.Claim.Name = "shop", "data"
			source.Claim.Annotations = map[string]string{"team": "blue"}
			pv := PeerPV(source, storagev1.StorageClass{Parameters: c.parameters}, Copy{Handle: "handle"})
			require.Equal(t, c.want, pv.Spec.CSI.NodePublishSecretRef)
		})
	}
}

func TestStaticCopyOnlyGetsTheNodeStageSecretOfItsOwnCluster(t *testing.T) {
	node := &corev1.SecretReference{Name: "node"}
	original := &corev1.PersistentVolume{}
	original.Spec.CSI = &csiSource{
		Driver: RBDDriver, NodeStageSecretRef: node, NodePublishSecretRef: &corev1.SecretReference{Name: "of-east"},
		VolumeAttributes: map[string]string{"staticVolume": "true"},
	}
	source := (&Inventory{}).VolumeOf(original)
	class := storagev1.StorageClass{
		Provisioner: RBDDriver, Parameters: map[string]string{ParameterPrefix + "secret-name": "node"},
	}
	csi := PeerPV(&source, class, Copy{Image: "disk"}).Spec.CSI
	require.Equal(t, node, csi.NodeStageSecretRef)
	require.Nil(t, csi.NodePublishSecretRef)
	require.Nil(t, csi.ControllerPublishSecretRef, "the driver couldn't attach the volume")
}

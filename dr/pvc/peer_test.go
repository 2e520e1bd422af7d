package pvc

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
)

func TestStaticVolumeOfAChartIsCopiedAsItIs(t *testing.T) {
	helmAnnotations := map[string]string{"meta.helm.sh/release-name": "shop"}
	original := &corev1.PersistentVolume{}
	original.Labels, original.Annotations = map[string]string{"app": "db"}, helmAnnotations
	original.Spec.CSI = &corev1.CSIPersistentVolumeSource{
		Driver: RBDDriver, VolumeHandle: "disk", NodeStageSecretRef: &corev1.SecretReference{Name: "node"},
		VolumeAttributes: map[string]string{"clusterID": "rook", "pool": "pool", "staticVolume": "true"},
	}
	source := (&Inventory{}).VolumeOf(original)
	pv := PeerPV(&source, storagev1.StorageClass{Provisioner: RBDDriver, Parameters: map[string]string{
		"clusterID": "rook", "mapOptions": "notrim", ParameterPrefix + "secret-name": "node",
	}}, Copy{Pool: "pool", Image: "disk"})
	require.Equal(t, original.Spec.CSI, pv.Spec.CSI)
	require.Equal(t, original.Labels, pv.Labels)
	require.Subset(t, pv.Annotations, helmAnnotations)
}

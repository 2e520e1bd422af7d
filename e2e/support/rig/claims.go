package rig

import (
	"context"
	"fmt"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const requestedClaim = `---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: %s}
spec: {storageClassName: mirrored, accessModes: [ReadWriteOnce], resources: {requests: {storage: %dMi}}}
`

// RequestClaims creates small PVCs with the StorageClass of the tutorial.
func (c *Cluster) RequestClaims(ctx context.Context, pt Point, names ...string) {
	var manifest []byte
	for _, name := range names {
		manifest = fmt.Appendf(manifest, requestedClaim, name, ImageSize)
	}
	Need(c.Node.Kubectl(ctx, manifest, "create", "-f", "-"))(pt)
}

// VolumeOf is VolumeIn for the default namespace.
func (c *Cluster) VolumeOf(ctx context.Context, pt Point, name string) Disk {
	return c.VolumeIn(ctx, pt, "default", name)
}

// VolumeIn waits until a PVC is bound, and returns its image.
func (c *Cluster) VolumeIn(ctx context.Context, pt Point, namespace, name string) Disk {
	var claim corev1.PersistentVolumeClaim
	require.NoError(pt, Until(ctx, func() error {
		err := c.Node.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &claim)
		if err == nil && claim.Status.Phase != corev1.ClaimBound {
			err = fmt.Errorf("PVC %s in %s is %s", name, c.ID, claim.Status.Phase)
		}
		return err
	}))
	var pv corev1.PersistentVolume
	require.NoError(pt, c.Node.Client.Get(ctx, client.ObjectKey{Name: claim.Spec.VolumeName}, &pv))
	attributes := pv.Spec.CSI.VolumeAttributes
	return Disk{Pool: attributes["pool"], Image: attributes["imageName"]}
}

package rig

import (
	"context"
	"fmt"
	"regexp"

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

// StorageClassFile is the path of the quick start's StorageClass in a terminal.
const StorageClassFile = "examples/quick-start/mirroring/storage-class.yaml"

// ApplyStorageClass creates the StorageClass of the quick start in each cluster, or replaces it. Each edit must match.
func (p *Rig) ApplyStorageClass(t Terminal, edits ...Edit) {
	class := t.Read(StorageClassFile)
	for _, e := range edits {
		require.Regexp(t.Pt, e.Pattern, class)
		class = regexp.MustCompile(e.Pattern).ReplaceAllLiteralString(class, e.Text)
	}
	for _, c := range p.Clusters() {
		Need(c.Node.Kubectl(t.Ctx, []byte(class), "replace", "--force", "-f", "-"))(t.Pt)
	}
}

// RequestClaims creates small PVCs with the StorageClass of the quick start.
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

package rig

import (
	"context"
	"fmt"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const requestedClaim = `---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: %s}
spec: {storageClassName: %s, accessModes: [ReadWriteOnce], resources: {requests: {storage: %dMi}}}
`

// StorageClassFile is the path of the quick start's StorageClass in a terminal.
const StorageClassFile = "examples/quick-start/mirroring/storage-class.yaml"

// ApplyStorageClass creates the StorageClass of the quick start in each cluster, or replaces it. Each edit must match.
func (p *Rig) ApplyStorageClass(t Terminal, edits ...Edit) {
	class := t.Read(StorageClassFile)
	for _, e := range edits {
		require.Regexp(t.T, e.Pattern, class)
		class = e.Apply(class)
	}
	for _, c := range p.Clusters() {
		Need(c.API.Kubectl(t.Ctx, []byte(class), "replace", "--force", "-f", "-"))(t.T)
	}
}

// RequestClaims creates small PVCs with the StorageClass of the quick start, in the default namespace.
func (c *Cluster) RequestClaims(ctx context.Context, st T, names ...string) {
	c.RequestClaimsIn(ctx, st, "default", "mirrored", names...)
}

// RequestClaimsIn creates small PVCs.
func (c *Cluster) RequestClaimsIn(ctx context.Context, st T, namespace, class string, names ...string) {
	var manifest []byte
	for _, name := range names {
		manifest = fmt.Appendf(manifest, requestedClaim, name, class, ImageSize)
	}
	Need(c.API.Kubectl(ctx, manifest, "-n", namespace, "create", "-f", "-"))(st)
}

// WaitForDetach waits until no volume of a namespace is attached. The kernel has then written all their data, and
// dropped its caches.
func (c *Cluster) WaitForDetach(ctx context.Context, st T, namespace string) {
	require.NoError(st, Until(ctx, func() error {
		var attachments storagev1.VolumeAttachmentList
		if err := c.API.Client.List(ctx, &attachments); err != nil {
			return err
		}
		for _, a := range attachments.Items {
			var pv corev1.PersistentVolume
			key := client.ObjectKey{Name: *a.Spec.Source.PersistentVolumeName}
			if err := c.API.Client.Get(ctx, key, &pv); client.IgnoreNotFound(err) != nil {
				return err
			}
			if pv.Spec.ClaimRef != nil && pv.Spec.ClaimRef.Namespace == namespace {
				return fmt.Errorf("%s still has a VolumeAttachment for %s: %v", c.ID, pv.Name, &a.Status)
			}
		}
		return nil
	}))
}

// VolumeOf is VolumeIn for the default namespace.
func (c *Cluster) VolumeOf(ctx context.Context, st T, name string) Disk {
	return c.VolumeIn(ctx, st, "default", name)
}

// VolumeIn waits until a PVC is bound, and returns its image.
func (c *Cluster) VolumeIn(ctx context.Context, st T, namespace, name string) Disk {
	var claim corev1.PersistentVolumeClaim
	require.NoError(st, Until(ctx, func() error {
		err := c.API.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &claim)
		if err == nil && claim.Status.Phase != corev1.ClaimBound {
			err = fmt.Errorf("PVC %s in %s is %s", name, c.ID, claim.Status.Phase)
		}
		return err
	}))
	var pv corev1.PersistentVolume
	require.NoError(st, c.API.Client.Get(ctx, client.ObjectKey{Name: claim.Spec.VolumeName}, &pv))
	attributes := pv.Spec.CSI.VolumeAttributes
	return Disk{Pool: attributes["pool"], Image: attributes["imageName"]}
}

package pvc

import (
	"context"
	"time"

	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// ListAttachments reads all VolumeAttachments of the cluster from the API server.
func (i *Inventory) ListAttachments(ctx context.Context) ([]storagev1.VolumeAttachment, error) {
	list := &storagev1.VolumeAttachmentList{}
	err := i.Client.List(ctx, list)
	return list.Items, i.unreadable("list the VolumeAttachments", err)
}

// AttachmentsIn returns those of the given VolumeAttachments that refer to the volume's PersistentVolume.
func (v *Volume) AttachmentsIn(all []storagev1.VolumeAttachment) (own []storagev1.VolumeAttachment) {
	for _, a := range all {
		if v.HasPV() && ptr.Deref(a.Spec.Source.PersistentVolumeName, "") == v.PV.Name {
			own = append(own, a)
		}
	}
	return own
}

// IsStuck returns whether a node has released a volume, but the driver has failed to detach it. Detaching writes to the
// image, so it keeps failing until the image is primary. This happens after a pod has tried to start on a read-only
// copy.
func IsStuck(a storagev1.VolumeAttachment) bool {
	return a.DeletionTimestamp != nil && a.Status.DetachError != nil
}

// patchStuck applies a change to each of the volume's stuck VolumeAttachments.
func (v *Volume) patchStuck(
	ctx context.Context, write Writer, all []storagev1.VolumeAttachment, what string,
	change func(*storagev1.VolumeAttachment),
) error {
	for _, before := range v.AttachmentsIn(all) {
		if !IsStuck(before) {
			continue
		}
		a := before.DeepCopy()
		change(a)
		err := write(ctx, what, func() error {
			patch := client.MergeFrom(&before)
			return client.IgnoreNotFound(v.Cluster.Client.Patch(ctx, a, patch, client.FieldOwner(v1alpha1.Manager)))
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// RetryDetach annotates the volume's stuck VolumeAttachments, which makes the CSI attacher try again immediately.
// Otherwise the attacher backs off for up to five minutes, during which no pod on that node can use the volume.
func (v *Volume) RetryDetach(ctx context.Context, write Writer, all []storagev1.VolumeAttachment) error {
	return v.patchStuck(ctx, write, all, "retry a failed detach", func(a *storagev1.VolumeAttachment) {
		metav1.SetMetaDataAnnotation(&a.ObjectMeta, v1alpha1.RetryDetachAnnotation,
			time.Now().UTC().Format(time.RFC3339Nano))
	})
}

// EarlierAttachments returns the VolumeAttachments of the whole cluster. Only the first call for a cluster lists them,
// so the result can be out of date.
func (v *Volume) EarlierAttachments(ctx context.Context) ([]storagev1.VolumeAttachment, error) {
	return Once(v.Cluster, "attachments",
		func() ([]storagev1.VolumeAttachment, error) { return v.Cluster.ListAttachments(ctx) })
}

// ReleaseAttachments removes the finalizers from the volume's stuck VolumeAttachments. It is meant for a copy that will
// never become primary: the driver can never detach it, so the attachments would block the deletion of its
// PersistentVolume forever.
func (v *Volume) ReleaseAttachments(ctx context.Context, write Writer) error {
	all, err := v.EarlierAttachments(ctx)
	if err != nil {
		return err
	}
	return v.patchStuck(ctx, write, all, "release a VolumeAttachment that the driver can't detach",
		func(a *storagev1.VolumeAttachment) { a.Finalizers = nil })
}

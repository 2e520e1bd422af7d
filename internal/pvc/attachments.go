package pvc

import (
	"context"
	"slices"
	"time"

	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

func (i *Inventory) ListAttachments(ctx context.Context) ([]storagev1.VolumeAttachment, error) {
	list := &storagev1.VolumeAttachmentList{}
	err := i.Client.List(ctx, list)
	return list.Items, i.unreadable("list the VolumeAttachments", err)
}

// AttachmentsIn returns those of the volume.
func (v *Volume) AttachmentsIn(all []storagev1.VolumeAttachment) (own []storagev1.VolumeAttachment) {
	for _, a := range all {
		if v.HasPV() && ptr.Deref(a.Spec.Source.PersistentVolumeName, "") == v.PV.Name {
			own = append(own, a)
		}
	}
	return own
}

// IsStuck returns whether the node has released a volume, but the driver has failed to detach it. The driver writes to
// the image for that, so it fails until the image is primary. This happens after a pod has waited for a copy.
func IsStuck(a storagev1.VolumeAttachment) bool {
	return a.DeletionTimestamp != nil && a.Status.DetachError != nil
}

// patchStuck changes the stuck attachments of the volume.
func (v *Volume) patchStuck(
	ctx context.Context, write Writer, all []storagev1.VolumeAttachment, what string,
	change func(*storagev1.VolumeAttachment),
) error {
	for _, before := range slices.DeleteFunc(v.AttachmentsIn(all), func(a storagev1.VolumeAttachment) bool {
		return !IsStuck(a)
	}) {
		a := before.DeepCopy()
		change(a)
		err := write(what, func() error {
			patch := client.MergeFrom(&before)
			return client.IgnoreNotFound(v.Cluster.Client.Patch(ctx, a, patch, client.FieldOwner(v1alpha1.Manager)))
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// RetryDetach makes the attacher try again now. It otherwise pauses for up to five minutes, during which no pod on that
// node gets the volume.
func (v *Volume) RetryDetach(ctx context.Context, write Writer, all []storagev1.VolumeAttachment) error {
	return v.patchStuck(ctx, write, all, "retry a detach that has failed", func(a *storagev1.VolumeAttachment) {
		metav1.SetMetaDataAnnotation(&a.ObjectMeta, v1alpha1.RetryDetachAnnotation,
			time.Now().UTC().Format(time.RFC3339Nano))
	})
}

// EarlierAttachments returns the attachments that the cluster had when the command first asked.
func (v *Volume) EarlierAttachments(ctx context.Context) ([]storagev1.VolumeAttachment, error) {
	return Once(v.Cluster, "attachments",
		func() ([]storagev1.VolumeAttachment, error) { return v.Cluster.ListAttachments(ctx) })
}

// ReleaseAttachments lets the stuck attachments of a copy go that will never be primary. They would keep its
// PersistentVolume for good.
func (v *Volume) ReleaseAttachments(ctx context.Context, write Writer) error {
	all, err := v.EarlierAttachments(ctx)
	if err != nil {
		return err
	}
	return v.patchStuck(ctx, write, all, "release a VolumeAttachment that the driver can't detach",
		func(a *storagev1.VolumeAttachment) { a.Finalizers = nil })
}

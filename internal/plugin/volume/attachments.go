package volume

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

func (i *inventory) listAttachments(ctx context.Context) ([]storagev1.VolumeAttachment, error) {
	list := &storagev1.VolumeAttachmentList{}
	err := i.Client.List(ctx, list)
	return list.Items, i.unreadable("list the VolumeAttachments", err)
}

// attachmentsIn returns those of the volume.
func (c *replica) attachmentsIn(all []storagev1.VolumeAttachment) (own []storagev1.VolumeAttachment) {
	for _, a := range all {
		if c.hasVolume() && ptr.Deref(a.Spec.Source.PersistentVolumeName, "") == c.pv.Name {
			own = append(own, a)
		}
	}
	return own
}

// isStuck returns whether the node has released a volume, but the driver has failed to detach it. The driver writes to
// the image for that, so it fails until the image is primary. This happens after a pod has waited for a copy.
func isStuck(a storagev1.VolumeAttachment) bool {
	return a.DeletionTimestamp != nil && a.Status.DetachError != nil
}

// patchStuck changes the stuck attachments of the volume.
func (r Run) patchStuck(
	ctx context.Context, c *replica, all []storagev1.VolumeAttachment, what string,
	change func(*storagev1.VolumeAttachment),
) error {
	for _, before := range slices.DeleteFunc(c.attachmentsIn(all), func(a storagev1.VolumeAttachment) bool {
		return !isStuck(a)
	}) {
		a := before.DeepCopy()
		change(a)
		err := r.change(c, what, func() error {
			patch := client.MergeFrom(&before)
			return client.IgnoreNotFound(c.cluster.Client.Patch(ctx, a, patch, client.FieldOwner(v1alpha1.Manager)))
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// retryDetach makes the attacher try again now. It otherwise pauses for up to five minutes, during which no pod on that
// node gets the volume.
func (r Run) retryDetach(ctx context.Context, c *replica, all []storagev1.VolumeAttachment) error {
	return r.patchStuck(ctx, c, all, "retry a detach that has failed", func(a *storagev1.VolumeAttachment) {
		metav1.SetMetaDataAnnotation(&a.ObjectMeta, v1alpha1.RetryDetachAnnotation,
			time.Now().UTC().Format(time.RFC3339Nano))
	})
}

// earlierAttachments returns the attachments that the cluster had when the command first asked.
func (c *replica) earlierAttachments(ctx context.Context) ([]storagev1.VolumeAttachment, error) {
	return once(c, "attachments",
		func() ([]storagev1.VolumeAttachment, error) { return c.cluster.listAttachments(ctx) })
}

// releaseAttachments lets the stuck attachments of a copy go that will never be primary. They would keep its
// PersistentVolume for good.
func (r Run) releaseAttachments(ctx context.Context, c *replica) error {
	all, err := c.earlierAttachments(ctx)
	if err != nil {
		return err
	}
	return r.patchStuck(ctx, c, all, "release a VolumeAttachment that the driver can't detach",
		func(a *storagev1.VolumeAttachment) { a.Finalizers = nil })
}

// prepareForPods follows a promotion. The volume is usable without it, so a failure is only a warning.
func (r Run) prepareForPods(ctx context.Context, c *replica) {
	all, err := c.earlierAttachments(ctx)
	if err == nil {
		err = r.retryDetach(ctx, c, all)
	}
	if err != nil {
		r.say(c, "warning: a pod may have to wait for up to five minutes: %v", err)
	}
	if err := r.grow(ctx, c); err != nil {
		r.say(c, "warning: its PVC or PersistentVolume shows a smaller size than its image has: %v", err)
	}
}

package volume

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/component-helpers/storage/volume"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
)

// checkUsable refuses a volume that a pod couldn't mount, or that it would get in another form than in the other
// cluster. Its PersistentVolume can be anybody's, for example from a backup. source is nil if that cluster is down.
func (c *replica) checkUsable(ctx context.Context, source *replica) error {
	if source != nil {
		if err := c.checkSameClaim(source); err != nil {
			return err
		}
	}
	if err := c.checkSpec(source); err != nil {
		return err
	}
	if err := c.checkHandle(ctx, source); err != nil {
		return err
	}
	csi := c.pv.Spec.CSI
	for _, ref := range []*corev1.SecretReference{csi.NodeStageSecretRef, csi.ControllerPublishSecretRef} {
		if err := c.checkSecret(ctx, ref); err != nil {
			return err
		}
	}
	return c.checkNodes(ctx)
}

// errUnusable says how to replace a PersistentVolume, most of whose fields can't be changed.
func (c *replica) errUnusable(format string, args ...any) error {
	return obstacle.Refuse("PersistentVolume %s in %s %s, so a pod couldn't use the copy. To replace it, set its reclaim "+
		"policy to Retain, delete it and its PVC, and run this command again",
		c.pv.Name, c.cluster.Name, fmt.Sprintf(format, args...))
}

func modeOf(mode *corev1.PersistentVolumeMode) corev1.PersistentVolumeMode {
	return ptr.Deref(mode, corev1.PersistentVolumeFilesystem)
}

// fileSystemOf returns "" for a block device. ext4 is the default of the driver.
func fileSystemOf(pv *corev1.PersistentVolume) string {
	if modeOf(pv.Spec.VolumeMode) == corev1.PersistentVolumeBlock {
		return ""
	}
	return cmp.Or(pv.Spec.CSI.FSType, "ext4")
}

func (c *replica) checkSpec(source *replica) error {
	csi, mode := c.pv.Spec.CSI, modeOf(c.pv.Spec.VolumeMode)
	var drivers []string
	for _, class := range c.cluster.classes {
		if len(poolsOf(class)) > 0 {
			drivers = append(drivers, class.Provisioner)
		}
	}
	switch {
	case len(drivers) > 0 && !slices.Contains(drivers, csi.Driver):
		return c.errUnusable("names the driver %s, which no StorageClass there has", csi.Driver)
	case csi.NodeStageSecretRef == nil:
		return c.errUnusable("has no nodeStageSecretRef")
	case modeOf(c.claim.Spec.VolumeMode) != mode:
		return obstacle.Refuse("its PVC in %s has the volumeMode %s instead of %s. Correct its manifest, and delete that PVC",
			c.cluster.Name, modeOf(c.claim.Spec.VolumeMode), mode)
	case mode == corev1.PersistentVolumeFilesystem && slices.Contains(c.pv.Spec.AccessModes, corev1.ReadWriteMany):
		return c.errUnusable("has the access mode ReadWriteMany, which the driver refuses for a file system")
	case source == nil:
	case modeOf(source.pv.Spec.VolumeMode) != mode:
		return c.errUnusable("has the volumeMode %s instead of %s", mode, modeOf(source.pv.Spec.VolumeMode))
	case fileSystemOf(source.pv) != fileSystemOf(c.pv):
		return c.errUnusable("has the fsType %s instead of %s", fileSystemOf(c.pv), fileSystemOf(source.pv))
	case csi.ReadOnly && !source.pv.Spec.CSI.ReadOnly:
		return c.errUnusable("is read-only")
	}
	return nil
}

// checkSecret only reads the metadata of the Secret, and passes if the user may not. ref can be nil.
func (c *replica) checkSecret(ctx context.Context, ref *corev1.SecretReference) error {
	if ref == nil {
		return nil
	}
	key := client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}
	isMissing, err := once(c, "lacks Secret "+key.String(), func() (bool, error) {
		secret := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"}}
		err := c.cluster.Client.Get(ctx, key, secret)
		if apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
			return apierrors.IsNotFound(err), nil
		}
		return false, c.cluster.unreadable("look for Secret "+key.String(), err)
	})
	switch {
	case !isMissing:
		return err
	case c.hasVolume():
		return c.errUnusable("names Secret %s, which doesn't exist", key)
	}
	return obstacle.Refuse("a pod in %s would need Secret %s to use the copy, and it doesn't exist. Create the Secret, or "+
		"correct the StorageClass for pool %s", c.cluster.Name, key, c.pool)
}

// checkNodes passes if the user may not list the nodes.
func (c *replica) checkNodes(ctx context.Context) error {
	if c.pv.Spec.NodeAffinity == nil {
		return nil
	}
	nodes, err := once(c, "nodes", func() (*corev1.NodeList, error) {
		nodes := &corev1.NodeList{}
		return nodes, c.cluster.Client.List(ctx, nodes)
	})
	if apierrors.IsForbidden(err) {
		return nil
	}
	if err != nil {
		return c.cluster.unreadable("list the nodes", err)
	}
	fits := func(node corev1.Node) bool { return volume.CheckNodeAffinity(c.pv, node.Labels) == nil }
	if !slices.ContainsFunc(nodes.Items, fits) {
		return c.errUnusable("has a nodeAffinity that no node there matches")
	}
	return nil
}

// checkDataPool refuses an image whose data would silently go into the pool that only has its metadata in the sending
// cluster. That pool is usually small, and blocks all of its volumes when it is full.
func (p pair) checkDataPool(ctx context.Context) error {
	c, original := p.to, p.from.image.DataPool
	if original == "" {
		return nil
	}
	chosen, err := once(c, "data pool in "+c.pool+" for "+original,
		func() (string, error) { return c.script().DataPoolFor(ctx, original) })
	switch {
	case err != nil:
		return c.cluster.unreadable("look for pool "+original, err)
	case chosen == "":
		return obstacle.Refuse("its data is in pool %[1]s, which %[2]s lacks, so Ceph would store the copy in pool %[3]s. "+
			"Create pool %[1]s in %[2]s, or name another one in the option rbd_default_data_pool of pool %[3]s there",
			original, c.cluster.Name, c.pool)
	case chosen != c.pool && c.image.IsMirrored() && !c.image.IsPrimary() && c.image.DataPool == "":
		return obstacle.Refuse("its copy in %s has its data in pool %s instead of %s. To copy it again, run this in the "+
			"toolbox of %[1]s: %[4]s", c.cluster.Name, c.pool, chosen, advice.ResyncImage(c.spec()))
	}
	return nil
}

func canResize(class *storagev1.StorageClass, pv *corev1.PersistentVolume) bool {
	return ptr.Deref(class.AllowVolumeExpansion, false) && pv.Spec.CSI.ControllerExpandSecretRef != nil
}

// deploymentWarnings says what could keep the manifests of the sending cluster from working in the other one.
func (p pair) deploymentWarnings() (warnings []string) {
	c := p.to
	if p.from.claim == nil || c.claim == nil {
		return nil
	}
	if field := differingField(p.from.claim.Spec, c.claim.Spec); field != "" && p.from.hasClaim() && c.hasClaim() {
		warnings = append(warnings, fmt.Sprintf("the PVC in %s has a different %s than in %s, so the same manifest "+
			"can't be applied to both. If you need that, delete the PVC in %[1]s and run volume protect",
			c.cluster.Name, field, p.from.cluster.Name))
	}
	name := ptr.Deref(c.claim.Spec.StorageClassName, "")
	switch original, class := p.from.cluster.classNamed(name), c.cluster.classNamed(name); {
	case original == nil || c.cluster.Err != nil:
	case class == nil:
		warnings = append(warnings, fmt.Sprintf("%s has no StorageClass %s. The volume works without it, but can't "+
			"be resized there, and new PVCs of the application won't get a volume", c.cluster.Name, name))
	case canResize(original, p.from.pv) && !canResize(class, c.pv) && !isStatic(c.pv):
		warnings = append(warnings, fmt.Sprintf("it can't be resized in %s, so a manifest with a larger size would be "+
			"refused there. StorageClass %s needs allowVolumeExpansion, and the PersistentVolume needs "+
			"spec.csi.controllerExpandSecretRef", c.cluster.Name, name))
	}
	if isFromManifest(p.from.pv) && !equality.Semantic.DeepEqual(p.from.pv.Spec.CSI, c.pv.Spec.CSI) {
		warnings = append(warnings, fmt.Sprintf("its PersistentVolume comes from your own manifests, but needs a "+
			"different spec.csi in %s. Leave the PersistentVolume out when you deploy there", c.cluster.Name))
	}
	owner := metav1.GetControllerOf(p.from.claim)
	if owner != nil && !slices.Contains([]string{"StatefulSet", "Pod", "DataVolume"}, owner.Kind) {
		warnings = append(warnings, fmt.Sprintf("the PVC belongs to %s %s, and has no owner in %s. Check that its "+
			"controller adopts a PVC that already exists", owner.Kind, owner.Name, c.cluster.Name))
	}
	return warnings
}

package volume

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// peerVolume returns the PersistentVolume for the copy of an image, as if ceph-csi had provisioned it with the class in
// the pool with this ID. If the handle of the source isn't known, the volume is static and can only be mounted.
func peerVolume(source *replica, class storagev1.StorageClass, poolID int64) *corev1.PersistentVolume {
	spec := source.pv.Spec.DeepCopy()
	csi := &corev1.CSIPersistentVolumeSource{
		Driver: class.Provisioner, FSType: spec.CSI.FSType, NodeStageSecretRef: secretOf(class, "node-stage", source),
		VolumeAttributes: map[string]string{
			"clusterID": class.Parameters["clusterID"], "pool": source.pool,
			"imageFeatures": cmp.Or(spec.CSI.VolumeAttributes["imageFeatures"], "layering"),
		},
	}
	// The other parameters say how to store new data, and the copy is stored as its original is.
	for _, key := range []string{"mounter", "tryOtherMounters", "mapOptions", "unmapOptions"} {
		if value := class.Parameters[key]; value != "" {
			csi.VolumeAttributes[key] = value
		}
	}
	pv := &corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{
			Name: source.pv.Name, Labels: maps.Clone(source.pv.Labels), Annotations: intervalAnnotation(source.interval()),
		},
		Spec: corev1.PersistentVolumeSpec{
			Capacity: spec.Capacity, AccessModes: spec.AccessModes, VolumeMode: spec.VolumeMode,
			MountOptions: spec.MountOptions, VolumeAttributesClassName: spec.VolumeAttributesClassName,
			// The application's manifest names the class, which can't be changed in a PVC.
			StorageClassName:              spec.StorageClassName,
			PersistentVolumeReclaimPolicy: corev1.PersistentVolumeReclaimRetain,
			ClaimRef:                      referenceTo(source.claim),
			PersistentVolumeSource:        corev1.PersistentVolumeSource{CSI: csi},
		},
	}
	h, isKnown := handleOf(source.pv)
	if !isKnown {
		makeStatic(pv, source)
		return pv
	}
	csi.VolumeHandle = rbd.Handle{ClusterID: class.Parameters["clusterID"], PoolID: poolID, UUID: h.UUID}.String()
	csi.VolumeAttributes["imageName"], csi.VolumeAttributes["journalPool"] = source.imageName, source.pool
	csi.ControllerExpandSecretRef = secretOf(class, "controller-expand", source)
	csi.ControllerPublishSecretRef = secretOf(class, "controller-publish", source)
	csi.NodeExpandSecretRef = secretOf(class, "node-expand", source)
	pv.Annotations["pv.kubernetes.io/provisioned-by"] = class.Provisioner
	if secret := secretOf(class, "provisioner", source); secret != nil {
		pv.Annotations["volume.kubernetes.io/provisioner-deletion-secret-name"] = secret.Name
		pv.Annotations["volume.kubernetes.io/provisioner-deletion-secret-namespace"] = secret.Namespace
	}
	if policy := originalPolicy(source.pv); policy != corev1.PersistentVolumeReclaimRetain {
		pv.Annotations[v1alpha1.ReclaimPolicyAnnotation] = string(policy)
	}
	return pv
}

// makeStatic completes the result of peerVolume. A static original can be one of the application's manifests, so it is
// copied as it is if that works.
func makeStatic(pv *corev1.PersistentVolume, source *replica) {
	csi, original := pv.Spec.CSI, source.pv.Spec.CSI
	csi.VolumeHandle, csi.VolumeAttributes["staticVolume"] = source.imageName, "true"
	if !isStatic(source.pv) {
		return
	}
	maps.Copy(pv.Annotations, portableAnnotations(source.pv))
	isSameCeph := csi.Driver == original.Driver && csi.VolumeAttributes["clusterID"] == source.rookNamespace
	hasSameSecret := equality.Semantic.DeepEqual(csi.NodeStageSecretRef, original.NodeStageSecretRef)
	if isSameCeph && (hasSameSecret || isFromManifest(source.pv)) {
		pv.Spec.CSI = original.DeepCopy()
	}
}

// isFromManifest returns whether Helm, Argo CD, Flux or kubectl apply has written a PersistentVolume.
func isFromManifest(pv *corev1.PersistentVolume) bool {
	return slices.ContainsFunc([]string{
		"meta.helm.sh/release-name", "argocd.argoproj.io/tracking-id", "kustomize.toolkit.fluxcd.io/name",
		corev1.LastAppliedConfigAnnotation,
	}, func(key string) bool { return pv.Annotations[key] != "" || pv.Labels[key] != "" })
}

// originalPolicy returns the reclaim policy that a volume would have if it weren't protected.
func originalPolicy(pv *corev1.PersistentVolume) corev1.PersistentVolumeReclaimPolicy {
	isDelete := pv.Spec.PersistentVolumeReclaimPolicy == corev1.PersistentVolumeReclaimDelete
	wasDelete := pv.Annotations[v1alpha1.ReclaimPolicyAnnotation] == string(corev1.PersistentVolumeReclaimDelete)
	if isDelete || wasDelete {
		return corev1.PersistentVolumeReclaimDelete
	}
	return corev1.PersistentVolumeReclaimRetain
}

// referenceTo reserves a PersistentVolume for any claim with this name.
func referenceTo(claim *corev1.PersistentVolumeClaim) *corev1.ObjectReference {
	return &corev1.ObjectReference{
		APIVersion: "v1", Kind: "PersistentVolumeClaim", Namespace: claim.Namespace, Name: claim.Name,
	}
}

func isStored(object client.Object) bool { return object.GetResourceVersion() != "" }

// complete builds the objects that one cluster lacks from those of the other one, without writing them. class names
// the StorageClass for a new PersistentVolume, and can be empty.
func (p pair) complete(ctx context.Context, class string) error {
	source := *p.from
	if !p.from.hasVolume() && p.to.hasVolume() {
		source = *p.to
	}
	for _, c := range p.sides() {
		if c.cluster.Err == nil {
			if err := c.completeFrom(ctx, &source, class); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *replica) completeFrom(ctx context.Context, source *replica, chosen string) error {
	isNew := !c.hasVolume()
	if isNew {
		class, err := c.cluster.classFor(source, chosen)
		if err != nil {
			return err
		}
		c.location = source.location
		c.rookNamespace = class.Parameters["clusterID"]
		if !c.hasPool() {
			return obstacle.Refuse("StorageClass %s in %s needs a valid clusterID", class.Name, c.cluster.Name)
		}
		poolID, err := c.poolID(ctx)
		if err != nil {
			return err
		}
		c.pv = peerVolume(source, class, poolID)
	}
	if !isNew && c.hasClaim() {
		return nil
	}
	if isNew || source.hasClaim() || c.claim.Namespace == "" {
		c.claim = peerClaim(source, c.pv)
	}
	if stored := c.cluster.claims[client.ObjectKeyFromObject(c.claim)]; stored != nil && c.canBind(stored) {
		c.claim = stored
	}
	return nil
}

// writeVolume creates or corrects the PersistentVolume, and sets the annotations. An empty one is removed. With the
// reclaim policy Delete, the deletion of the PVC would delete the primary image, and then the peer's copy too.
func (r Run) writeVolume(ctx context.Context, c *replica, notes map[string]string) error {
	before, size := c.pv.DeepCopy(), c.size()
	if policy := originalPolicy(c.pv); policy != corev1.PersistentVolumeReclaimRetain {
		metav1.SetMetaDataAnnotation(&c.pv.ObjectMeta, v1alpha1.ReclaimPolicyAnnotation, string(policy))
	}
	c.pv.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimRetain
	c.pv.Spec.Capacity = corev1.ResourceList{corev1.ResourceStorage: size.capacity}
	for key, value := range notes {
		metav1.SetMetaDataAnnotation(&c.pv.ObjectMeta, key, value)
		if value == "" {
			delete(c.pv.Annotations, key)
		}
	}
	if c.claim.Namespace != "" {
		metav1.SetMetaDataAnnotation(&c.pv.ObjectMeta, v1alpha1.ClaimAnnotation, encode(recordOf(c.claim, size)))
		// The UID of a deleted PVC would keep the volume from binding to a new one.
		if ref := c.pv.Spec.ClaimRef; !refersTo(c.pv, c.claim) || ref.UID != "" && ref.UID != c.claim.UID {
			c.pv.Spec.ClaimRef = referenceTo(c.claim)
		}
		// Kubernetes only binds a PVC that has lost its volume to one that names its UID.
		if c.claim.Status.Phase == corev1.ClaimLost {
			c.pv.Spec.ClaimRef.UID = c.claim.UID
		}
	}
	if !c.hasVolume() {
		return r.createVolume(ctx, c)
	}
	if equality.Semantic.DeepEqual(before, c.pv) {
		return nil
	}
	return r.change(c, "update the PersistentVolume (reclaim policy Retain)", func() error {
		return c.cluster.Client.Patch(ctx, c.pv, client.MergeFrom(before), client.FieldOwner(v1alpha1.Manager))
	})
}

func (r Run) createVolume(ctx context.Context, c *replica) error {
	if err := r.writeRecords(ctx, c); err != nil {
		return err
	}
	if isStatic(c.pv) {
		r.say(c, "warning: its PersistentVolume in %s is static, because the original is static or has a "+
			"volumeHandle of an unknown form. Pods can mount it there, but it can't be resized, snapshotted or cloned",
			c.cluster.Name)
	}
	return r.change(c, "create the PersistentVolume (reclaim policy Retain)", func() error {
		return c.cluster.Client.Create(ctx, c.pv, client.FieldOwner(v1alpha1.Manager))
	})
}

// removeAnnotation only writes the PersistentVolume if that has the annotation.
func (r Run) removeAnnotation(ctx context.Context, c *replica, key string) error {
	if !c.hasVolume() || c.pv.Annotations[key] == "" {
		return nil
	}
	return r.writeVolume(ctx, c, map[string]string{key: ""})
}

// writePeerVolume gives the receiving cluster a PersistentVolume with the interval and the size of the source.
func (r Run) writePeerVolume(ctx context.Context, p pair, every rbd.Interval) error {
	p.to.minimum = p.from.size()
	if p.to.hasVolume() {
		// It can have been restored from a backup.
		if err := r.writeRecords(ctx, p.to); err != nil {
			return err
		}
	}
	return r.writeVolume(ctx, p.to, intervalAnnotation(every))
}

// writeObjects is writePeerVolume, and gives the receiving cluster a PVC too.
func (r Run) writeObjects(ctx context.Context, p pair, every rbd.Interval) error {
	if err := r.copyMetadata(ctx, p); err != nil {
		return err
	}
	if err := r.writePeerVolume(ctx, p, every); err != nil {
		return err
	}
	return r.writeClaim(ctx, p.to)
}

// reserve frees a volume from a PVC that was deleted with its application. Otherwise, the next PVC of that name would
// get a new, empty volume.
func (r Run) reserve(ctx context.Context, c *replica) error {
	if !c.hasVolume() || c.claim.Namespace == "" {
		return nil
	}
	now, err := c.readClaim(ctx)
	if err != nil || isStored(now) {
		return err
	}
	c.claim = portableClaim(c.claim)
	if err := r.writeVolume(ctx, c, nil); err != nil {
		return fmt.Errorf("keep the volume for the next PVC of its name: %w", err)
	}
	return nil
}

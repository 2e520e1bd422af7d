package volume

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// The parameters of a StorageClass that name the Secret with which a node maps an image.
const (
	secretNameParameter      = "csi.storage.k8s.io/node-stage-secret-name"
	secretNamespaceParameter = "csi.storage.k8s.io/node-stage-secret-namespace"
)

// classFor returns the StorageClass that says how the cluster maps images of the pool. chosen can be empty.
func (i *inventory) classFor(source *replica, chosen string) (storagev1.StorageClass, error) {
	var fitting []storagev1.StorageClass
	var names []string
	for _, class := range i.classes {
		p := class.Parameters
		if !strings.HasSuffix(class.Provisioner, rbdDriver) || p["pool"] != source.pool ||
			p[secretNameParameter] == "" {
			continue
		}
		if class.Name == cmp.Or(chosen, source.pv.Spec.StorageClassName) {
			return class, nil
		}
		fitting = append(fitting, class)
		names = append(names, class.Name)
	}
	switch {
	case len(fitting) == 0:
		return storagev1.StorageClass{}, refuse("%s has no StorageClass for pool %s: create one, because it "+
			"names the driver and the Secret there", i.Name, source.pool)
	case len(fitting) > 1 || chosen != "":
		return storagev1.StorageClass{}, refuse("the StorageClasses for pool %s in %s are %s. Choose one with "+
			"volume protect --storage-class, or create one named %s",
			source.pool, i.Name, strings.Join(names, ", "), cmp.Or(chosen, source.pv.Spec.StorageClassName))
	}
	return fitting[0], nil
}

// peerVolume returns the static PersistentVolume for the copy of an image. ceph-csi never deletes the image of such a
// volume, and needs no records of its own for it.
func peerVolume(source *replica, class storagev1.StorageClass) *corev1.PersistentVolume {
	spec := source.pv.Spec
	attributes := map[string]string{
		"clusterID": class.Parameters["clusterID"], "pool": source.pool, "staticVolume": "true",
		"imageFeatures": cmp.Or(spec.CSI.VolumeAttributes["imageFeatures"], "layering"),
	}
	for _, key := range []string{"mounter", "tryOtherMounters", "mapOptions", "unmapOptions"} {
		if value := class.Parameters[key]; value != "" {
			attributes[key] = value
		}
	}
	expand := strings.NewReplacer("${pv.name}", source.pv.Name, "${pvc.name}", source.claim.Name,
		"${pvc.namespace}", source.claim.Namespace).Replace
	return &corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{
			Name:        source.pv.Name,
			Annotations: map[string]string{v1alpha1.SnapshotIntervalAnnotation: source.interval().String()},
		},
		Spec: corev1.PersistentVolumeSpec{
			Capacity: spec.Capacity, AccessModes: spec.AccessModes, VolumeMode: spec.VolumeMode,
			MountOptions: spec.MountOptions, StorageClassName: class.Name,
			PersistentVolumeReclaimPolicy: corev1.PersistentVolumeReclaimRetain,
			ClaimRef:                      referenceTo(source.claim),
			PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{
				Driver: class.Provisioner, VolumeHandle: source.imageName, FSType: spec.CSI.FSType,
				VolumeAttributes: attributes,
				NodeStageSecretRef: &corev1.SecretReference{
					Name:      expand(class.Parameters[secretNameParameter]),
					Namespace: expand(class.Parameters[secretNamespaceParameter]),
				},
			}},
		},
	}
}

// referenceTo reserves a PersistentVolume for any claim with this name.
func referenceTo(claim *corev1.PersistentVolumeClaim) *corev1.ObjectReference {
	return &corev1.ObjectReference{
		APIVersion: "v1", Kind: "PersistentVolumeClaim", Namespace: claim.Namespace, Name: claim.Name,
	}
}

// formerClaim returns a PVC like the one that a PersistentVolume has or had. It has the name of the PersistentVolume
// and no namespace if nothing is known about that PVC.
func formerClaim(pv *corev1.PersistentVolume) *corev1.PersistentVolumeClaim {
	record, _ := claimRecordOf(pv)
	meta := metav1.ObjectMeta{Namespace: record.Namespace, Name: cmp.Or(record.Name, pv.Name), Labels: record.Labels}
	if ref := pv.Spec.ClaimRef; ref != nil {
		meta.Namespace, meta.Name = ref.Namespace, ref.Name
	}
	return &corev1.PersistentVolumeClaim{
		ObjectMeta: meta,
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: pv.Spec.AccessModes, VolumeMode: pv.Spec.VolumeMode,
			VolumeName: pv.Name, StorageClassName: new(pv.Spec.StorageClassName),
			Resources: corev1.VolumeResourceRequirements{Requests: pv.Spec.Capacity},
		},
	}
}

// peerClaim has the labels of the source, so that the same selector finds it after a disaster.
func peerClaim(source *replica, pv *corev1.PersistentVolume) *corev1.PersistentVolumeClaim {
	claim := source.claim
	// During a resize, the claim asks for more than the volume has.
	size := slices.MinFunc([]resource.Quantity{
		*claim.Spec.Resources.Requests.Storage(), *source.pv.Spec.Capacity.Storage(),
	},
		func(a, b resource.Quantity) int { return a.Cmp(b) })
	built := formerClaim(pv)
	built.ObjectMeta = metav1.ObjectMeta{Namespace: claim.Namespace, Name: claim.Name, Labels: claim.Labels}
	built.Spec.AccessModes = claim.Spec.AccessModes
	built.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: size}
	return built
}

func isStored(object client.Object) bool { return object.GetResourceVersion() != "" }

// complete builds the objects that one cluster lacks from those of the other one, without writing them. class names
// the StorageClass for a new PersistentVolume, and can be empty.
func (p pair) complete(class string) error {
	source := *p.from
	if !p.from.hasVolume() && p.to.hasVolume() {
		source = *p.to
	}
	for _, c := range p.sides() {
		if c.cluster.Err == nil {
			if err := c.completeFrom(&source, class); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *replica) completeFrom(source *replica, chosen string) (err error) {
	if c.hasVolume() {
		if !c.hasClaim() && (source.hasClaim() || c.claim.Namespace == "") {
			c.claim = peerClaim(source, c.pv)
		}
		return nil
	}
	class, err := c.cluster.classFor(source, chosen)
	if err != nil {
		return err
	}
	c.pv = peerVolume(source, class)
	c.claim = peerClaim(source, c.pv)
	// Any other PVC of this name has another volume, or is about to get one.
	stored := c.cluster.claims[client.ObjectKeyFromObject(c.claim)]
	if stored != nil && stored.Spec.VolumeName == c.pv.Name {
		c.claim = stored
	}
	c.location, err = locate(c.pv)
	return err
}

// checkClaimName refuses a volume if its objects can't have their names.
func (c *replica) checkClaimName() error {
	hasName := func(pv corev1.PersistentVolume) bool { return pv.Name == c.pv.Name }
	stored := c.cluster.claims[client.ObjectKeyFromObject(c.claim)]
	switch {
	case !c.hasVolume() && slices.ContainsFunc(c.cluster.volumes, hasName):
		return refuse("PersistentVolume %s in %s is for other data: rename or remove it there",
			c.pv.Name, c.cluster.Name)
	case c.claim.Namespace == "":
		return refuse("PersistentVolume %s in %s doesn't name a PVC: set its spec.claimRef", c.pv.Name, c.cluster.Name)
	case c.pv.DeletionTimestamp != nil:
		return refuse("PersistentVolume %s in %s is being deleted, and waits for its PVC to go. Make sure that its "+
			"reclaim policy is Retain, delete the PVC, and run this command again", c.pv.Name, c.cluster.Name)
	case stored != nil && stored.DeletionTimestamp != nil:
		return refuse("its PVC in %s is being deleted: run this command again when it is gone", c.cluster.Name)
	case stored != nil && !c.hasClaim():
		return refuse("the PVC of this name in %s is for other data, and not for PersistentVolume %s. To bind the "+
			"mirrored volume, save what you need from that PVC, delete it, and run this command again",
			c.cluster.Name, c.pv.Name)
	}
	return nil
}

// checkClaimable refuses a volume that a pod couldn't get through its PVC, even after writeObjects.
func (c *replica) checkClaimable(ctx context.Context) error {
	if err := c.checkClaimName(); err != nil || c.hasClaim() {
		return err
	}
	// This finds a missing namespace, a quota and a policy.
	if err := c.cluster.Client.Create(ctx, c.claim.DeepCopy(), client.DryRunAll); err != nil {
		return refuse("%s would not accept the PVC: %w", c.cluster.Name, err)
	}
	return nil
}

// checkStillClaimed reads the PVC again at the end of a failover, which can take long. A StatefulSet that finds no PVC
// silently starts on an empty volume.
func (c *replica) checkStillClaimed(ctx context.Context) error {
	now := &corev1.PersistentVolumeClaim{}
	err := c.cluster.Client.Get(ctx, client.ObjectKeyFromObject(c.claim), now)
	if client.IgnoreNotFound(err) != nil {
		return c.cluster.unreadable("read its PVC", err)
	}
	if !isStored(now) || now.UID != c.claim.UID || now.DeletionTimestamp != nil {
		return refuse("its PVC in %s was deleted in the meantime. Run this command again before you start the "+
			"application", c.cluster.Name)
	}
	return nil
}

// checkOneVolumePerClaim refuses a volume whose PVC is missing if another volume wants a PVC of the same name. That
// happens if a PVC was deleted, created again and protected again.
func (c *replica) checkOneVolumePerClaim(others []*replica) error {
	for _, other := range others {
		isRival := other != c && client.ObjectKeyFromObject(other.claim) == client.ObjectKeyFromObject(c.claim)
		if isRival && !c.hasClaim() {
			return refuse("PersistentVolumes %s and %s in %s are both protected for this PVC, and %[1]s isn't bound. "+
				"Give it another name in spec.claimRef in both clusters, or end its protection (docs/failover.md)",
				c.pv.Name, other.pv.Name, c.cluster.Name)
		}
	}
	return nil
}

// writeVolume creates or corrects the PersistentVolume, and sets the annotations. An empty one is removed. With the
// reclaim policy Delete, the deletion of the PVC would delete the primary image, and then the peer's copy too.
func (r Run) writeVolume(ctx context.Context, c *replica, size corev1.ResourceList, notes map[string]string) error {
	before := c.pv.DeepCopy()
	c.pv.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimRetain
	if size.Storage().Cmp(*c.pv.Spec.Capacity.Storage()) > 0 {
		c.pv.Spec.Capacity = size
	}
	for key, value := range notes {
		metav1.SetMetaDataAnnotation(&c.pv.ObjectMeta, key, value)
		if value == "" {
			delete(c.pv.Annotations, key)
		}
	}
	if c.claim.Namespace != "" {
		metav1.SetMetaDataAnnotation(&c.pv.ObjectMeta, v1alpha1.ClaimAnnotation,
			encode(claimRecord{c.claim.Namespace, c.claim.Name, c.claim.Labels}))
		// The UID of a deleted PVC would keep the volume from binding to a new one.
		if ref := c.pv.Spec.ClaimRef; ref == nil || ref.UID != "" && ref.UID != c.claim.UID {
			c.pv.Spec.ClaimRef = referenceTo(c.claim)
		}
		// Kubernetes only binds a PVC that has lost its volume to one that names its UID.
		if c.claim.Status.Phase == corev1.ClaimLost {
			c.pv.Spec.ClaimRef.UID = c.claim.UID
		}
	}
	owner := client.FieldOwner(v1alpha1.Manager)
	what := fmt.Sprintf("PersistentVolume %s (%s, reclaim policy Retain)", c.pv.Name, c.pv.Spec.Capacity.Storage())
	switch {
	case !c.hasVolume():
		return r.change(c, "create "+what, func() error { return c.cluster.Client.Create(ctx, c.pv, owner) })
	case equality.Semantic.DeepEqual(before, c.pv):
		return nil
	}
	return r.change(c, "update "+what, func() error {
		return c.cluster.Client.Patch(ctx, c.pv, client.MergeFrom(before), owner)
	})
}

// removeAnnotation only writes the PersistentVolume if that has the annotation.
func (r Run) removeAnnotation(ctx context.Context, c *replica, key string) error {
	if !c.hasVolume() || c.pv.Annotations[key] == "" {
		return nil
	}
	return r.writeVolume(ctx, c, nil, map[string]string{key: ""})
}

// writeClaim creates the PVC if it is missing.
func (r Run) writeClaim(ctx context.Context, c *replica) error {
	if c.hasClaim() {
		return nil
	}
	return r.change(c, "create the PVC", func() error {
		return c.cluster.Client.Create(ctx, c.claim, client.FieldOwner(v1alpha1.Manager))
	})
}

// lacksLabels returns whether a selector could find the volume in the sending cluster, and miss it after a disaster.
func (p pair) lacksLabels() bool {
	return p.from.hasClaim() && p.to.claim != nil &&
		!labels.SelectorFromValidatedSet(p.from.claim.Labels).Matches(labels.Set(p.to.claim.Labels))
}

// copyLabels adds the labels of the sending cluster's PVC to the other one.
func (r Run) copyLabels(ctx context.Context, p pair) error {
	if !p.lacksLabels() {
		return nil
	}
	c, before := p.to, p.to.claim.DeepCopy()
	c.claim.Labels = labels.Merge(c.claim.Labels, p.from.claim.Labels)
	return r.change(c, "update the labels of the PVC", func() error {
		return c.cluster.Client.Patch(ctx, c.claim, client.MergeFrom(before), client.FieldOwner(v1alpha1.Manager))
	})
}

// writeObjects gives the receiving cluster a PersistentVolume with the size of the source and the interval, and a PVC.
func (r Run) writeObjects(ctx context.Context, p pair, every interval) error {
	if err := r.writeVolume(ctx, p.to, p.from.pv.Spec.Capacity, every.annotation()); err != nil {
		return err
	}
	return r.writeClaim(ctx, p.to)
}

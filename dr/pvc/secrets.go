package pvc

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// This file is about the Secrets that a StorageClass names for its CSI driver. It follows the conventions of
// external-provisioner 6.2, so that the PersistentVolume of a copy looks as if it had been provisioned in its cluster.

// ParameterPrefix is the prefix of the StorageClass parameters that are meant for the CSI sidecars of Kubernetes rather
// than for the driver.
const ParameterPrefix = "csi.storage.k8s.io/"

// secretKind is one purpose for which a StorageClass can name a Secret.
type secretKind struct {
	// purpose is the part of the parameter between ParameterPrefix and "-secret-name".
	purpose string
	// deprecated, followed by "Name" or "Namespace", is an older parameter for the same Secret. It can be empty.
	deprecated string
	// A PersistentVolume has the Secret either in a field, or in the two annotations that consist of annotation and
	// "-name" or "-namespace".
	field      func(*csiSource) **corev1.SecretReference
	annotation string
	// isForMounting is true if a pod can't start while the Secret is missing.
	isForMounting bool
}

type csiSource = corev1.CSIPersistentVolumeSource

// nodeStageSecret is the only Secret without which ceph-csi can't map any image.
var nodeStageSecret = secretKind{
	purpose: "node-stage", deprecated: "csiNodeStageSecret", isForMounting: true,
	field: func(csi *csiSource) **corev1.SecretReference { return &csi.NodeStageSecretRef },
}

var secretKinds = []secretKind{
	nodeStageSecret,
	{
		purpose: "node-publish", deprecated: "csiNodePublishSecret", isForMounting: true,
		field: func(csi *csiSource) **corev1.SecretReference { return &csi.NodePublishSecretRef },
	},
	{
		purpose: "controller-publish", deprecated: "csiControllerPublishSecret", isForMounting: true,
		field: func(csi *csiSource) **corev1.SecretReference { return &csi.ControllerPublishSecretRef },
	},
	{
		purpose: "controller-expand",
		field:   func(csi *csiSource) **corev1.SecretReference { return &csi.ControllerExpandSecretRef },
	},
	{
		purpose: "node-expand",
		field:   func(csi *csiSource) **corev1.SecretReference { return &csi.NodeExpandSecretRef },
	},
	{purpose: "controller-modify", annotation: "volume.kubernetes.io/controller-modify-secret"},
	{
		purpose: "provisioner", deprecated: "csiProvisionerSecret",
		annotation: "volume.kubernetes.io/provisioner-deletion-secret",
	},
}

// inPV returns the Secret of this kind that a CSI PersistentVolume names, or nil.
func (k secretKind) inPV(pv *corev1.PersistentVolume) *corev1.SecretReference {
	if k.field != nil {
		return *k.field(pv.Spec.CSI)
	}
	name := pv.Annotations[k.annotation+"-name"]
	if name == "" {
		return nil
	}
	return &corev1.SecretReference{Name: name, Namespace: pv.Annotations[k.annotation+"-namespace"]}
}

// addTo gives a new CSI PersistentVolume its Secret of this kind, unless ref is nil.
func (k secretKind) addTo(pv *corev1.PersistentVolume, ref *corev1.SecretReference) {
	switch {
	case ref == nil:
	case k.field != nil:
		*k.field(pv.Spec.CSI) = ref.DeepCopy()
	default:
		metav1.SetMetaDataAnnotation(&pv.ObjectMeta, k.annotation+"-name", ref.Name)
		metav1.SetMetaDataAnnotation(&pv.ObjectMeta, k.annotation+"-namespace", ref.Namespace)
	}
}

// templates returns the name and the namespace of the Secret as a StorageClass has them. If the class has no Secret of
// this kind, they are those of its default Secret, or empty.
func (k secretKind) templates(class storagev1.StorageClass) (name, namespace string) {
	parameters := class.Parameters
	if prefix := ParameterPrefix + k.purpose + "-secret-"; parameters[prefix+"name"] != "" {
		return parameters[prefix+"name"], parameters[prefix+"namespace"]
	}
	if k.deprecated != "" && parameters[k.deprecated+"Name"] != "" {
		return parameters[k.deprecated+"Name"], parameters[k.deprecated+"Namespace"]
	}
	return parameters[ParameterPrefix+"secret-name"], parameters[ParameterPrefix+"secret-namespace"]
}

// inClass returns the Secret of this kind that a StorageClass names for a copy of source, or nil. It fills in
// placeholders such as ${pvc.name}. One without a value stays as it is, so that checkSecrets refuses it.
func (k secretKind) inClass(class storagev1.StorageClass, source *Volume) *corev1.SecretReference {
	name, namespace := k.templates(class)
	if name == "" {
		return nil
	}
	values := map[string]string{"pv.name": source.PV.Name, "pvc.namespace": source.Claim.Namespace}
	fill := func(key string) string {
		if value, exists := values[key]; exists {
			return value
		}
		return "${" + key + "}"
	}
	// The author of a PVC chooses its name and its annotations, so they must not decide the namespace.
	namespace = os.Expand(namespace, fill)
	values["pvc.name"] = source.Claim.Name
	for key, value := range source.Claim.Annotations {
		values["pvc.annotations['"+key+"']"] = value
	}
	return &corev1.SecretReference{Name: os.Expand(name, fill), Namespace: namespace}
}

// hasOnlySecretsOf returns whether pv can be mounted with its own Secrets, and other names all of them too.
func hasOnlySecretsOf(pv, other *corev1.PersistentVolume) bool {
	differs := func(kind secretKind) bool {
		ref := kind.inPV(pv)
		return ref != nil && !equality.Semantic.DeepEqual(ref, kind.inPV(other))
	}
	return nodeStageSecret.inPV(pv) != nil && !slices.ContainsFunc(secretKinds, differs)
}

func isValidSecret(ref *corev1.SecretReference) bool {
	return len(validation.IsDNS1123Subdomain(ref.Name))+len(validation.IsDNS1123Label(ref.Namespace)) == 0
}

// checkSecrets returns a refusal if one of the missing Secrets is needed to mount the volume, or if the StorageClass
// would give a new PersistentVolume a Secret with an invalid name. pool is only used in the messages.
func (v *Volume) checkSecrets(missing []corev1.SecretReference, pool string) error {
	for _, kind := range secretKinds {
		switch ref := kind.inPV(v.PV); {
		case ref == nil:
		case !v.HasPV() && !isValidSecret(ref):
			return obstacle.Refuse("the StorageClass for pool %s in %s gives it the %s Secret %q in namespace %q, "+
				"which isn't a valid name. Correct the StorageClass, or give the PVC the annotation that it refers to",
				pool, v.Cluster.Name, kind.purpose, ref.Name, ref.Namespace)
		case !kind.isForMounting || !slices.Contains(missing, *ref):
		case v.HasPV():
			return v.UnusableError("names Secret %s/%s, which doesn't exist", ref.Namespace, ref.Name)
		default:
			return obstacle.Refuse("a pod in %s would need Secret %s/%s to use the copy, and it doesn't exist. "+
				"Create the Secret, or correct the StorageClass for pool %s",
				v.Cluster.Name, ref.Namespace, ref.Name, pool)
		}
	}
	return nil
}

// secretWarnings names the missing Secrets that the driver only needs to resize, modify or delete the volume.
func (v *Volume) secretWarnings(ctx context.Context) (warnings []string) {
	for _, kind := range secretKinds {
		if kind.isForMounting {
			continue
		}
		ref := kind.inPV(v.PV)
		switch isMissing, err := v.Cluster.lacksSecret(ctx, ref); {
		case errors.Is(err, errMayNotRead):
		case err != nil:
			warnings = append(warnings, err.Error())
		case isMissing:
			warnings = append(warnings, fmt.Sprintf("its PersistentVolume in %s names the %s Secret %s/%s, which "+
				"doesn't exist. Pods can mount the volume, but create that Secret before you resize, modify or delete "+
				"the volume there", v.Cluster.Name, kind.purpose, ref.Namespace, ref.Name))
		}
	}
	return warnings
}

// errMayNotRead means that the user isn't allowed to read an object.
var errMayNotRead = errors.New("the permission is missing")

// lacksSecret returns whether a Secret is missing, and false if ref is nil. It only reads the Secret's metadata, and
// only once. The error can be errMayNotRead.
func (i *Inventory) lacksSecret(ctx context.Context, ref *corev1.SecretReference) (bool, error) {
	if ref == nil {
		return false, nil
	}
	if i.CannotReadSecrets {
		return false, errMayNotRead
	}
	key := client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}
	return Once(i, "lacks Secret "+key.String(), func() (bool, error) {
		secret := &metav1.PartialObjectMetadata{APIVersion: "v1", Kind: "Secret"}
		err := i.Client.Get(ctx, key, secret)
		switch {
		case apierrors.IsNotFound(err):
			return true, nil
		case apierrors.IsForbidden(err):
			return false, errMayNotRead
		}
		return false, i.unreadable("look for Secret "+key.String(), err)
	})
}

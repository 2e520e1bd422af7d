package pvc

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// helmNamespaceAnnotation has to name the namespace of the release, or Helm doesn't adopt the PVC.
const helmNamespaceAnnotation = "meta.helm.sh/release-namespace"

// productionAnnotations are the prefixes of annotations that tie a PVC to the application in its own namespace.
var productionAnnotations = []string{corev1.LastAppliedConfigAnnotation, v1alpha1.SnapshotIntervalAnnotation}

// rehearsalAttributes are the volume attributes that say how to reach and map an image, without naming one.
var rehearsalAttributes = append([]string{"clusterID", "pool", "journalPool", "imageFeatures", "staticVolume"},
	mapAttributes...)

// RehearsalPrefix is the prefix of the names of a rehearsal's PersistentVolumes. Rehearsals are recognized by that name
// rather than by a label on the PVC, because the label would be lost when the application's manifest replaces the PVC.
const RehearsalPrefix = "rook-clusterset-rehearsal-"

// IsOfRehearsal returns whether the PersistentVolume with this name belongs to a rehearsal.
func IsOfRehearsal(volumeName string) bool { return strings.HasPrefix(volumeName, RehearsalPrefix) }

// unsharedDomains are the domains, with their subdomains, of labels and annotations that belong to one namespace.
var unsharedDomains = []string{
	"rook-clusterset.io",
	// Deployment tools would take the new namespace for theirs, and prune it.
	"fluxcd.io", "argoproj.io", "meta.helm.sh", "kapp.k14s.io", "objectset.rio.cattle.io", "applyset.kubernetes.io",
	"config.k8s.io", "configmanagement.gke.io", "configsync.gke.io",
	// Platforms keep the state of a namespace there.
	"lifecycle.cattle.io", "olm.operatorgroup.uid", "hnc.x-k8s.io", "ovn.kubernetes.io", "security.openshift.io",
}

var unsharedKeys = append([]string{
	corev1.LabelMetadataName, corev1.LastAppliedConfigAnnotation, "cattle.io/status", "openshift.io/requester",
}, userIDAnnotations...)

// RehearsalNamespace returns a namespace with those labels and annotations of the application's namespace that
// admission can ask for, such as a team or a Pod Security level.
func RehearsalNamespace(ofApplication *corev1.Namespace, name string) *corev1.Namespace {
	shared := func(all map[string]string) map[string]string {
		kept := maps.Clone(all)
		maps.DeleteFunc(kept, func(key, _ string) bool {
			domain, _, _ := strings.Cut(key, "/")
			isBelow := func(parent string) bool { return strings.HasSuffix("."+domain, "."+parent) }
			return slices.ContainsFunc(unsharedDomains, isBelow) || slices.Contains(unsharedKeys, key) ||
				isOwnershipMark(ofApplication, key)
		})
		return kept
	}
	return &corev1.Namespace{
		Name: name, Labels: shared(ofApplication.Labels), Annotations: shared(ofApplication.Annotations),
	}
}

// AssignsUserIDs returns whether the platform chooses the users of a namespace's pods, as OpenShift does.
func AssignsUserIDs(namespace *corev1.Namespace) bool {
	return slices.ContainsFunc(userIDAnnotations, func(key string) bool { return namespace.Annotations[key] != "" })
}

// RehearsalClaim returns a copy of the source's PVC for another namespace, which binds to the named PersistentVolume.
func RehearsalClaim(source *Volume, namespace, volumeName string) *corev1.PersistentVolumeClaim {
	claim := portableClaim(source.Claim)
	claim.Namespace = namespace
	claim.Spec.VolumeName = volumeName
	SetRequest(claim, source.Size().request)
	maps.DeleteFunc(claim.Annotations, func(key, _ string) bool { return hasAnyPrefix(key, productionAnnotations) })
	if claim.Annotations[helmNamespaceAnnotation] == source.Claim.Namespace {
		claim.Annotations[helmNamespaceAnnotation] = namespace
	}
	return claim
}

// RehearsalPV returns the PersistentVolume for the clone of a rehearsal. It takes its name from the volumeName of
// claim, the driver, the Secrets and the options from the standby, and the capacity from the source.
func RehearsalPV(source, standby *Volume, claim *corev1.PersistentVolumeClaim, at Copy) *corev1.PersistentVolume {
	spec := standby.PV.Spec.DeepCopy()
	spec.Capacity = source.PV.Spec.Capacity.DeepCopy()
	spec.ClaimRef = ReferenceTo(claim)
	// With the policy Delete, the driver would delete the clone along with the PVC, and leave our record of the
	// rehearsal behind. end-rehearsal removes both.
	spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimRetain
	attributes := map[string]string{}
	for _, key := range rehearsalAttributes {
		if value := spec.CSI.VolumeAttributes[key]; value != "" {
			attributes[key] = value
		}
	}
	spec.CSI.VolumeAttributes = attributes
	spec.CSI.VolumeHandle = at.Image
	if at.Handle != "" {
		attributes["imageName"] = at.Image
		spec.CSI.VolumeHandle = at.Handle
	}
	pv := &corev1.PersistentVolume{Name: claim.Spec.VolumeName, Spec: *spec}
	for _, kind := range secretKinds {
		kind.addTo(pv, kind.inPV(standby.PV))
	}
	return pv
}

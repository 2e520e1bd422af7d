package pvc

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// This file is about PVCs that belong to an operator's object, such as a database cluster. An operator initializes a
// PVC that it has created itself, and may only adopt existing PVCs once.

// OperatorsPage is the URL of the recipes for such applications.
const OperatorsPage = advice.Docs + "use/operators.md"

// boundByControllerAnnotation is on a PVC whose volume Kubernetes has chosen, as opposed to the PVC's author.
const boundByControllerAnnotation = "pv.kubernetes.io/bound-by-controller"

// withheldUID is the UID in the claimRef of a PersistentVolume that waits for its PVC, but that Kubernetes must not
// bind to the one that a controller has created. No PVC has it.
const withheldUID = "00000000-0000-0000-0000-000000000001"

const dataVolumeKind = "DataVolume"

// onlyMounts returns whether an owner just mounts whatever PVC has the right name. A StatefulSet makes a pod the owner
// just before it scales down.
func onlyMounts(owner metav1.OwnerReference) bool {
	return owner.Kind == "StatefulSet" || owner.Kind == "Pod"
}

// isHarmless returns whether an owner is known to use a standby PVC as it is. KubeVirt's importer does that if the PVC
// has the annotations of its original.
func isHarmless(owner metav1.OwnerReference) bool {
	return onlyMounts(owner) || owner.Kind == dataVolumeKind
}

func describeOwner(owner metav1.OwnerReference) string {
	return reason.Shorten(owner.Kind+" "+owner.Name, maxOwnerBytes)
}

// operatorOf returns an owner of the PVC that isn't known to be harmless, such as "Cluster db", or "" if there is none.
// It prefers the controller.
func operatorOf(claim *corev1.PersistentVolumeClaim) (found string) {
	for _, owner := range claim.OwnerReferences {
		if !isHarmless(owner) && (found == "" || ptr.Deref(owner.Controller, false)) {
			found = describeOwner(owner)
		}
	}
	return found
}

// hasOperatorAsController returns whether the PVC has a controller that may initialize it.
func hasOperatorAsController(claim *corev1.PersistentVolumeClaim) bool {
	owner := metav1.GetControllerOfNoCopy(claim)
	return owner != nil && !isHarmless(*owner)
}

// awaitsInitialization returns whether a PVC is still pending, and its controller may be waiting to fill it.
func awaitsInitialization(claim *corev1.PersistentVolumeClaim) bool {
	return claim.Spec.VolumeName == "" && hasOperatorAsController(claim)
}

// isGenerated returns whether a controller has chosen the spec of the PVC, and may fill a new PVC of that name.
func isGenerated(claim *corev1.PersistentVolumeClaim) bool {
	owner := metav1.GetControllerOfNoCopy(claim)
	return owner != nil && !onlyMounts(*owner)
}

// IsOfDataVolume returns whether the PVC is the disk of a KubeVirt VM.
func IsOfDataVolume(claim *corev1.PersistentVolumeClaim) bool {
	owner := metav1.GetControllerOfNoCopy(claim)
	return owner != nil && owner.Kind == dataVolumeKind
}

// Operator returns the owner of the volume's PVC, such as "Cluster db", unless it has none or a harmless one. If the
// PVC only exists as a record, the PersistentVolume's OwnerAnnotation says who has owned it.
func (v *Volume) Operator() string {
	if isRecord := !v.HasClaim() || v.Cluster.Client == nil; isRecord {
		return v.PV.Annotations[v1alpha1.OwnerAnnotation]
	}
	return operatorOf(v.Claim)
}

// mustBeWithheld returns whether Kubernetes has to be kept from binding the volume to the next PVC of its name,
// because a controller has created the present one and would fill it, or its successor.
func (v *Volume) mustBeWithheld() bool {
	other := v.claimWithSameName()
	return !v.HasClaim() && other != nil && isGenerated(other)
}

// hasUnfilledClaim returns whether the volume's PVC is a pending one that a controller has created.
func (v *Volume) hasUnfilledClaim() bool {
	return v.HasClaim() && v.Claim.Spec.VolumeName == "" && isGenerated(v.Claim)
}

// withholdFromNewClaim keeps a write from reserving the PersistentVolume for a PVC that a controller has created. It
// reads the PVC again, because that can have appeared while a command was waiting for a copy or for an answer. before
// is the PersistentVolume without this write's changes.
func (v *Volume) withholdFromNewClaim(ctx context.Context, before *corev1.PersistentVolume) error {
	wasReserved := IsStored(before) && refersTo(before, v.Claim) && before.Spec.ClaimRef.UID == ""
	if v.PV.Spec.ClaimRef.UID != "" || wasReserved {
		return nil
	}
	current, err := v.readClaim(ctx)
	if err == nil && isGenerated(current) && current.Spec.VolumeName != v.PV.Name {
		v.PV.Spec.ClaimRef.UID = withheldUID
	}
	return err
}

// checkNotAwaited reads the PVC of the volume's name again, and returns a refusal if an operator may be waiting to
// initialize it.
func (v *Volume) checkNotAwaited(ctx context.Context) error {
	current, err := v.readClaim(ctx)
	if err == nil && awaitsInitialization(current) {
		return v.errAwaitsInitialization(current)
	}
	return err
}

// errAwaitsInitialization returns the refusal for a PVC that its controller has created for an empty volume.
func (v *Volume) errAwaitsInitialization(claim *corev1.PersistentVolumeClaim) error {
	owner := describeOwner(*metav1.GetControllerOfNoCopy(claim))
	remedy := "Delete"
	isSibling := func(other *corev1.PersistentVolumeClaim) bool { return other.Name != claim.Name }
	if slices.ContainsFunc(v.boundClaimsOf(owner), isSibling) {
		// An operator rebuilds a replica in the same way.
		remedy = fmt.Sprintf("If the application runs there and you are replacing this volume on purpose, annotate "+
			"the PVC with %s=%s. If it doesn't run there, delete", v1alpha1.ReplacesAnnotation, v.PV.Name)
	}
	return obstacle.Refuse("%[1]s in %[2]s has created the PVC itself, and may be waiting to initialize it, which "+
		"would destroy the mirrored data. %[3]s %[1]s there%[4]s. Let the volume agent, volume protect or the "+
		"failover create the PVC, and only then create %[1]s again (%[5]s)",
		owner, v.Cluster.Name, remedy, v.describeLoss(owner), OperatorsPage)
}

// boundClaimsOf returns the bound PVCs in the volume's namespace that belong to an operator's object.
func (v *Volume) boundClaimsOf(owner string) (found []*corev1.PersistentVolumeClaim) {
	for _, claim := range v.Cluster.Claims {
		if claim.Namespace == v.Claim.Namespace && claim.Spec.VolumeName != "" && operatorOf(claim) == owner {
			found = append(found, claim)
		}
	}
	return found
}

// describeLoss returns a clause that says which data would be deleted together with an operator's object.
func (v *Volume) describeLoss(owner string) string {
	lost := sets.New[string]()
	for _, claim := range v.boundClaimsOf(owner) {
		pv := v.Cluster.volumeNamed(claim.Spec.VolumeName)
		if pv == nil || pv.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain {
			lost.Insert(claim.Name)
		}
	}
	if lost.Len() == 0 {
		return ", which doesn't delete any volume"
	}
	return ", but first save the data of these PVCs, whose volumes would be deleted with it: " +
		strings.Join(sets.List(lost), ", ")
}

// checkNotImporting returns a refusal if the PVC is pending, and owns a pod that mounts it. KubeVirt's importer creates
// such a pod for a DataVolume that binds immediately without a populator, and no annotation stops that pod.
func (v *Volume) checkNotImporting(ctx context.Context) error {
	if !v.hasUnfilledClaim() {
		return nil
	}
	pods := &corev1.PodList{}
	if err := v.Cluster.Client.List(ctx, pods, client.InNamespace(v.Claim.Namespace)); err != nil {
		return v.Cluster.unreadable("list the pods", err)
	}
	isImporter := func(pod corev1.Pod) bool { return metav1.IsControlledBy(&pod, v.Claim) && v.IsUsedBy(pod) }
	if slices.ContainsFunc(pods.Items, isImporter) {
		return v.errAwaitsInitialization(v.Claim)
	}
	return nil
}

// CheckNotInitialized returns a refusal if an operator has created the PVC of a standby, and Kubernetes has bound it to
// the copy because that was reserved for the name. A PVC for which the volume was provisioned is older than the volume.
func (v *Volume) CheckNotInitialized() error {
	if !v.HasClaim() || !v.AwaitsApplication() || !hasOperatorAsController(v.Claim) {
		return nil
	}
	hasFoundVolume := v.Claim.Annotations[boundByControllerAnnotation] != "" &&
		v.Claim.CreationTimestamp.After(v.PV.CreationTimestamp.Time)
	if !hasFoundVolume {
		return nil
	}
	return v.errAwaitsInitialization(v.Claim)
}

// CheckAdopted returns a refusal if the operator in this cluster has adopted only some of the PVCs that belong to one
// owner in the primary cluster. It would take the others for empty ones. primary is that cluster, or nil if its PVCs
// are unknown, in which case the PersistentVolumes say who has owned them.
func (v *Volume) CheckAdopted(primary *Inventory) error {
	ownerInPrimary := func(standby *Volume) string {
		if primary == nil || primary.Client == nil || primary.Claims == nil {
			return standby.PV.Annotations[v1alpha1.OwnerAnnotation]
		}
		// A PVC that is gone there, for example after a scale-down, doesn't have to be adopted.
		if claim := primary.Claims[client.ObjectKeyFromObject(standby.Claim)]; claim != nil {
			return operatorOf(claim)
		}
		return ""
	}
	owner := ownerInPrimary(v)
	if owner == "" {
		return nil
	}
	adopter, left := "", sets.New[string]()
	note := func(sibling *Volume) {
		if local := operatorOf(sibling.Claim); local != "" {
			adopter = local
		} else if !sibling.IsDisplaced() {
			// A volume whose name another PVC has taken gets a message of its own.
			left.Insert(sibling.Claim.Name)
		}
	}
	note(v)
	for _, pv := range v.Cluster.volumesFor(v.Claim.Namespace) {
		s := v.Cluster.VolumeOf(pv)
		isRetired := s.IsMarkedReleased() || v.Cluster.retired.Has(pv.Name)
		if s.IsMarked() && !isRetired && ownerInPrimary(&s) == owner {
			note(&s)
		}
	}
	if adopter == "" || left.Len() == 0 {
		return nil
	}
	return obstacle.Refuse("%[1]s in %[2]s hasn't adopted all PVCs of its application, so it may overwrite these "+
		"after a failover: %[3]s. Delete %[1]s there%[4]s. When the volume agent or volume protect has created the "+
		"PVCs again, create it again (%[5]s)", adopter, v.Cluster.Name, strings.Join(sets.List(left), ", "),
		v.describeLoss(adopter), OperatorsPage)
}

// ownerWarnings warns if the source's PVC belongs to an operator that has yet to adopt this volume's PVC.
func (v *Volume) ownerWarnings(source *Volume) []string {
	owner := source.Operator()
	if owner == "" || operatorOf(v.Claim) != "" || v.IsDisplaced() {
		return nil
	}
	return []string{fmt.Sprintf("the PVC belongs to %s, and has no owner in %s. Rehearse a failover, to check that "+
		"the operator adopts a PVC that already exists (%s)", owner, v.Cluster.Name, OperatorsPage)}
}

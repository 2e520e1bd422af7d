package pvc

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// This file decides what users have to know before they stop an application, because that can delete its PVCs.

// Caution has the sentences that have to precede any advice to stop or scale an application. It is empty if that is
// safe.
type Caution []string

// Before returns the advice, with the caution in front of it.
func (c Caution) Before(advice string) string {
	return strings.Join(slices.Concat(c, []string{advice}), " ")
}

// claimOfStatefulSet matches the names that a StatefulSet gives its PVCs, which are TEMPLATE-STATEFULSET-ORDINAL.
var claimOfStatefulSet = regexp.MustCompile(`^.+-.+-\d+$`)

// CautionForClaims is for an application whose pods are unknown, or that will be stopped later. It goes by the names of
// the PVCs.
func CautionForClaims(names ...string) Caution {
	if !slices.ContainsFunc(names, claimOfStatefulSet.MatchString) {
		return nil
	}
	return Caution{describeUnknownPolicy("A StatefulSet")}
}

func describeUnknownPolicy(subject string) string {
	return subject + " may delete its PVCs when it is scaled down or deleted, so make sure that its " +
		"persistentVolumeClaimRetentionPolicy is Retain before you stop it."
}

// StopCaution returns the caution for the pods that use the volume.
func (v *Volume) StopCaution(ctx context.Context) Caution {
	if !v.HasClaim() {
		return nil
	}
	pods, err := v.Cluster.Pods(ctx, v.Claim.Namespace)
	if err != nil {
		return CautionForClaims(v.Claim.Name)
	}
	return v.Cluster.CautionForPods(ctx, v.UsersIn(pods)...)
}

// CautionForPods returns the caution for stopping the workloads of these pods.
func (i *Inventory) CautionForPods(ctx context.Context, pods ...corev1.Pod) Caution {
	var c Caution
	for _, pod := range pods {
		if owner := metav1.GetControllerOf(&pod); owner != nil && owner.Kind == "StatefulSet" {
			policy, isKnown := i.retentionPolicy(ctx, pod.Namespace, *owner)
			c = append(c, cautionForPolicy(describeOwner(*owner), policy, isKnown)...)
		}
		// A pod that hasn't started has nothing in its ephemeral volumes.
		if hasEphemeralVolume(pod) && pod.Status.Phase != corev1.PodPending {
			c = append(c, fmt.Sprintf("Stopping %s deletes its ephemeral volumes, so first save what you need from "+
				"them.", WorkloadOf(pod)))
		}
	}
	slices.Sort(c)
	return slices.Compact(c)
}

func hasEphemeralVolume(pod corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Ephemeral != nil })
}

type retentionPolicy = appsv1.StatefulSetPersistentVolumeClaimRetentionPolicy

func cautionForPolicy(set string, policy retentionPolicy, isKnown bool) (c Caution) {
	if !isKnown {
		return Caution{describeUnknownPolicy(set)}
	}
	if policy.WhenScaled == appsv1.DeletePersistentVolumeClaimRetentionPolicyType {
		c = append(c, set+" deletes its PVCs when it is scaled down, so first set its "+
			"persistentVolumeClaimRetentionPolicy.whenScaled to Retain.")
	}
	if policy.WhenDeleted == appsv1.DeletePersistentVolumeClaimRetentionPolicyType {
		c = append(c, set+" must not be deleted, because its PVCs would be deleted with it.")
	}
	return c
}

// retentionPolicy reads the StatefulSet, because neither its pods nor its PVCs show whenScaled before it is too late.
// No role has to allow that, so a failure only leaves the policy unknown.
func (i *Inventory) retentionPolicy(
	ctx context.Context, namespace string, owner metav1.OwnerReference,
) (_ retentionPolicy, isKnown bool) {
	// OpenKruise has a kind of the same name.
	isBuiltIn := !strings.Contains(owner.APIVersion, ".")
	if i.CannotReadStatefulSets || !isBuiltIn {
		return retentionPolicy{}, false
	}
	key := client.ObjectKey{Namespace: namespace, Name: owner.Name}
	policy, err := Once(i, "StatefulSet "+key.String(), func() (*retentionPolicy, error) {
		set := &appsv1.StatefulSet{}
		err := i.Client.Get(ctx, key, set)
		return set.Spec.PersistentVolumeClaimRetentionPolicy, err
	})
	if policy == nil {
		return retentionPolicy{}, err == nil || apierrors.IsNotFound(err)
	}
	return *policy, true
}

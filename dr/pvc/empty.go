package pvc

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// If the same manifests create a PVC in both clusters, and its StorageClass binds immediately, the standby cluster
// provisions an empty volume for it. This file has what the objects say about whether a failover may replace that PVC.

// CheckReplaceable returns a refusal, which is a clause about the volume, if its PVC may only be replaced with the
// consent of the user even if the volume is empty.
func (v *Volume) CheckReplaceable(ctx context.Context) error {
	switch {
	case v.Claim.Annotations[v1alpha1.ReplacesAnnotation] != "":
		return obstacle.Refuse("its PVC has the annotation %s", v1alpha1.ReplacesAnnotation)
	case operatorOf(v.Claim) != "" || isGenerated(v.Claim):
		return obstacle.Refuse("the owner of its PVC could initialize the next PVC of that name")
	}
	pod, err := v.StartedPod(ctx)
	if pod != "" {
		return obstacle.Refuse("pod %s uses it", pod)
	}
	return err
}

// StartedPod is like RunningPod, but also returns a pod that has a node, and so is about to mount the volume.
func (v *Volume) StartedPod(ctx context.Context) (string, error) {
	pods, err := v.Cluster.Pods(ctx, v.Claim.Namespace)
	i := slices.IndexFunc(pods, func(pod corev1.Pod) bool {
		hasStarted := pod.Spec.NodeName != "" || pod.Status.Phase == corev1.PodRunning
		return hasStarted && v.IsUsedBy(pod)
	})
	if i < 0 {
		return "", err
	}
	return pods[i].Name, nil
}

// RivalPV returns the PersistentVolume that the Rival is bound to, or nil.
func (v *Volume) RivalPV() *corev1.PersistentVolume {
	rival := v.Rival()
	if rival == nil {
		return nil
	}
	if pv := v.Cluster.volumeNamed(rival.Spec.VolumeName); pv != nil && refersTo(pv, rival) {
		return pv
	}
	return nil
}

// FoundEmpty returns the PersistentVolumes whose FoundEmptyAnnotation names this volume.
func (v *Volume) FoundEmpty() (found []*corev1.PersistentVolume) {
	for _, pv := range v.Cluster.volumesFor(v.Claim.Namespace) {
		if pv.Annotations[v1alpha1.FoundEmptyAnnotation] == v.PV.Name {
			found = append(found, pv)
		}
	}
	return found
}

// ForgetFoundEmpty removes the FoundEmptyAnnotation of another PersistentVolume.
func (v *Volume) ForgetFoundEmpty(ctx context.Context, write Writer, other *corev1.PersistentVolume) error {
	patch := client.RawPatch(types.MergePatchType,
		[]byte(`{"metadata":{"annotations":{"`+v1alpha1.FoundEmptyAnnotation+`":null}}}`))
	return write(ctx, "remove the mark from PersistentVolume "+other.Name, func() error {
		err := v.Cluster.Client.Patch(ctx, other.DeepCopy(), patch, client.FieldOwner(v1alpha1.Manager))
		return client.IgnoreNotFound(err)
	})
}

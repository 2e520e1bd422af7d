package inventory

import (
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Rollout is the state of a daemon's Deployment.
type Rollout struct {
	// Replicas is spec.replicas: 1, or 0 for a stopped daemon.
	Replicas   int32
	Generation int64
	Version    string
	UID        types.UID
	// Available is true if the pod has the newest template and is ready.
	Available bool
	// Down is true if the Deployment has no available pod.
	Down bool
	// AvailableSince is when the Available condition last changed.
	AvailableSince time.Time
	// PodRejected is true while the API server rejects the pod that the ReplicaSet tries to create.
	PodRejected bool
	// ScaledByMigration is true if rook-clusterset was the last to scale the Deployment.
	ScaledByMigration bool
	// Asked is the address request on a mon's Deployment. It is zero for other daemons.
	Asked AddressRequest
	// AtNextUpdate is true if an OSD is annotated to get its target in Rook's next update. ForcesUpdate is true if
	// rook.CreatedByLabel has been removed as well, which makes Rook update the Deployment in its next reconcile.
	AtNextUpdate, ForcesUpdate bool
	// Host is the CRUSH host of an OSD.
	Host string
	// Placement says which nodes the daemon's pod may run on.
	Placement Placement
	// HostNetwork is true if the daemon uses its node's address. Skipped is true if the Deployment has
	// rook.SkipReconcileLabel.
	HostNetwork, Skipped bool
	// Replaced is true while Rook is replacing the OSD's disk, which can take days. Rook recreates the Deployment
	// afterwards.
	Replaced bool
}

// ReadRollout returns the state of a daemon's Deployment.
func ReadRollout(d *appsv1.Deployment) Rollout {
	_, skipped := d.Labels[rook.SkipReconcileLabel]
	r := Rollout{
		Replicas:          ptr.Deref(d.Spec.Replicas, 1),
		Generation:        d.Generation,
		UID:               d.UID,
		Version:           d.ResourceVersion,
		HostNetwork:       d.Spec.Template.Spec.HostNetwork,
		Skipped:           skipped,
		ScaledByMigration: slices.ContainsFunc(d.ManagedFields, isScaledByMigration),
	}
	r.Asked = addressRequestOfMon(d)
	r.AtNextUpdate = AddressRequestOf(d).IsForNextUpdate()
	r.ForcesUpdate = r.AtNextUpdate && d.Labels[rook.CreatedByLabel] == ""
	r.Host = d.Labels[rook.HostLabel]
	r.Placement = readPlacement(d.Labels, &d.Spec.Template.Spec)
	isOutOfService := skipped || r.Replicas == 0
	r.Replaced = isReplaced(d) && isOutOfService
	status := d.Status
	isObserved := status.ObservedGeneration >= d.Generation
	isRolledOut := status.UpdatedReplicas >= r.Replicas && status.Replicas == status.UpdatedReplicas
	r.Available = r.Replicas > 0 && isObserved && isRolledOut && status.AvailableReplicas >= r.Replicas
	r.PodRejected = slices.ContainsFunc(status.Conditions, isReplicaFailure)
	r.Down = status.AvailableReplicas == 0
	if i := slices.IndexFunc(status.Conditions, isAvailable); i >= 0 {
		r.AvailableSince = status.Conditions[i].LastTransitionTime.UTC()
	}
	return r
}

// addressRequestOfMon returns the request on a mon's Deployment, and the zero value for other daemons. It ignores a
// value that is longer than the leader's, which would only take up memory in the caches.
func addressRequestOfMon(d *appsv1.Deployment) AddressRequest {
	const maxLength = 64
	request := AddressRequestOf(d)
	if d.Labels[rook.AppLabel] != rook.MonApp || len(request.String()) > maxLength {
		return AddressRequest{}
	}
	return request
}

// isScaledByMigration reports whether the entry records our write of the scale subresource. The API server removes that
// entry when another client scales the Deployment.
func isScaledByMigration(entry metav1.ManagedFieldsEntry) bool {
	return entry.Manager == v1alpha1.Manager && entry.Subresource == "scale"
}

// isReplaced reports whether an admin has annotated the OSD to have its disk replaced. Older Rook releases ignore the
// annotation, so it doesn't prove that a replacement is under way.
func isReplaced(d *appsv1.Deployment) bool {
	for key := range d.Annotations {
		if strings.HasPrefix(key, rook.ReplaceAnnotation) {
			return true
		}
	}
	return false
}

func isAvailable(c appsv1.DeploymentCondition) bool { return c.Type == appsv1.DeploymentAvailable }

func isReplicaFailure(c appsv1.DeploymentCondition) bool {
	return c.Type == appsv1.DeploymentReplicaFailure && c.Status == corev1.ConditionTrue
}

// trimRollout copies the fields that ReadRollout needs into trimmed.
func trimRollout(trimmed, d *appsv1.Deployment) {
	trimmed.Spec.Replicas = d.Spec.Replicas
	readPlacement(d.Labels, &d.Spec.Template.Spec).writeTo(&trimmed.Spec.Template.Spec)
	if slices.ContainsFunc(d.ManagedFields, isScaledByMigration) {
		trimmed.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: v1alpha1.Manager, Subresource: "scale"}}
	}
	if isReplaced(d) {
		trimmed.Annotations = map[string]string{rook.ReplaceAnnotation: ""}
	}
	if request := AddressRequestOf(d); request.IsForNextUpdate() {
		metav1.SetMetaDataAnnotation(&trimmed.ObjectMeta, v1alpha1.AskedAnnotation, request.String())
		if creator := d.Labels[rook.CreatedByLabel]; creator != "" {
			metav1.SetMetaDataLabel(&trimmed.ObjectMeta, rook.CreatedByLabel, creator)
		}
	}
	if request := addressRequestOfMon(d); !request.IsZero() {
		metav1.SetMetaDataAnnotation(&trimmed.ObjectMeta, v1alpha1.AskedAnnotation, request.String())
	}
	trimmed.Status = appsv1.DeploymentStatus{
		ObservedGeneration: d.Status.ObservedGeneration,
		Replicas:           d.Status.Replicas,
		UpdatedReplicas:    d.Status.UpdatedReplicas,
		AvailableReplicas:  d.Status.AvailableReplicas,
	}
	if i := slices.IndexFunc(d.Status.Conditions, isAvailable); i >= 0 {
		trimmed.Status.Conditions = []appsv1.DeploymentCondition{{
			Type: appsv1.DeploymentAvailable, Status: d.Status.Conditions[i].Status,
			LastTransitionTime: d.Status.Conditions[i].LastTransitionTime,
		}}
	}
	if slices.ContainsFunc(d.Status.Conditions, isReplicaFailure) {
		trimmed.Status.Conditions = append(trimmed.Status.Conditions,
			appsv1.DeploymentCondition{Type: appsv1.DeploymentReplicaFailure, Status: corev1.ConditionTrue})
	}
}

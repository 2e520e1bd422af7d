package inventory

import (
	"cmp"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Rollout is the state of a daemon's Deployment.
type Rollout struct {
	// Replicas is the number of wanted pods: 1, or 0 for a stopped daemon.
	Replicas   int32
	Generation int64
	Version    string
	UID        types.UID
	// Available is true if the pod has the newest template and is ready.
	Available bool
	// Down is true if no pod is ready.
	Down bool
	// AvailableSince is when the condition Available last changed.
	AvailableSince time.Time
	// PodRejected is true while the API server rejects the pod that the ReplicaSet creates.
	PodRejected bool
	// ScaledByMigration is true if rook-clusterset was the last to scale the Deployment.
	ScaledByMigration bool
	// Asked is the value of v1alpha1.AskedAnnotation of a mon.
	Asked AddressRequest
	// AtNextUpdate is true if Rook's next update gives an OSD its target. ForcesUpdate is true if the Deployment also
	// lacks rook.CreatedByLabel, so that the next reconcile makes this update.
	AtNextUpdate, ForcesUpdate bool
	// Host is the CRUSH host of an OSD.
	Host string
	// Placement says on which nodes its pod may run.
	Placement Placement
	// HostNetwork is true if the daemon uses the address of its node, and Skipped if it has the label
	// SkipReconcileLabel.
	HostNetwork, Skipped bool
	// Replaced is true while Rook replaces the disk of the OSD, which can take days. Then Rook creates its Deployment
	// again.
	Replaced bool
}

// ReadRollout reads the Deployment of a daemon.
func ReadRollout(d *appsv1.Deployment) Rollout {
	_, skipped := d.Labels[rook.SkipReconcileLabel]
	r := Rollout{
		Replicas:          *cmp.Or(d.Spec.Replicas, new(int32(1))),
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
	r.Replaced = isReplaced(d) && (skipped || r.Replicas == 0)
	status := d.Status
	r.Available = r.Replicas > 0 && status.ObservedGeneration >= d.Generation &&
		status.UpdatedReplicas >= r.Replicas && status.Replicas == status.UpdatedReplicas &&
		status.AvailableReplicas >= r.Replicas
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

// isScaledByMigration returns whether rook-clusterset wrote the subresource scale. The API server removes the entry
// when another client scales the Deployment.
func isScaledByMigration(entry metav1.ManagedFieldsEntry) bool {
	return entry.Manager == v1alpha1.Manager && entry.Subresource == "scale"
}

// isReplaced returns whether an admin has requested the replacement of the disk. Older releases of Rook ignore that.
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

// trimRollout keeps what ReadRollout reads.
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

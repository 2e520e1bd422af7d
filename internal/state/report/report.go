// Package report emits rook-clusterset's Kubernetes events and builds the object references that they need. The reason
// codes and their wording belong in api/reason, and the callers decide when an event is due.
package report

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// ClusterReference returns an object with only the identity of the CephCluster, for events and patches.
func ClusterReference(cluster inventory.Cluster) *unstructured.Unstructured {
	object := kube.Named(kube.CephCluster.WithVersion(rook.CephAPIVersion), cluster.Namespace, cluster.Name)
	object.SetUID(cluster.UID)
	return object
}

// maxEvent is the length to which an event's note is shortened, because the API server rejects longer notes than 1 kB.
const maxEvent = 1000

// Event emits an event about an object. The code determines the event's reason, and whether it is a warning.
func Event(events recorder.EventRecorder, about, related runtime.Object, code reason.Code, action string,
	text advice.Text,
) {
	kind := corev1.EventTypeNormal
	if code.Is(reason.Warning) {
		kind = corev1.EventTypeWarning
	}
	events.Eventf(about, related, kind, code.Event(), action, "%s", Note(text))
}

// Note returns the text as the note of an event.
func Note(text advice.Text) string { return reason.Shorten(reason.Shown(text), maxEvent) }

// ExportReference returns a reference to a daemon's export, for use as the related object of an event. Without it,
// events about different daemons would be merged into one series if they have the same reason. It returns nil if name
// isn't a daemon's name, or if the provider's export kind isn't installed.
func ExportReference(cluster inventory.Cluster, name string) runtime.Object {
	kind, id, isDaemon := rook.ParseName(name)
	provider := cluster.Provider
	if !isDaemon || provider.LacksExportKind {
		return nil
	}
	return kube.Named(provider.ExportKind, cluster.Namespace, provider.ExportName(rook.Daemon{Type: kind, ID: id}))
}

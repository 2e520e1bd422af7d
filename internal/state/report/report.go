// Package report creates the events of rook-clusterset.
package report

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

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

// maxEvent is the maximum length of the note of an event.
const maxEvent = 1000

// Event creates an event with the severity of the code.
func Event(events recorder.EventRecorder, about, related runtime.Object, code reason.Code, action, text string) {
	kind := corev1.EventTypeNormal
	if code.Is(reason.Warning) {
		kind = corev1.EventTypeWarning
	}
	events.Eventf(about, related, kind, code.Event(), action, "%s", reason.Shorten(text, maxEvent))
}

// ExportReference returns the export of a daemon as the related object of an event, or nil if there is no name or no
// such kind. Without it, events with the same reason on one object would be counted as one.
func ExportReference(cluster inventory.Cluster, name string) runtime.Object {
	kind, id, isDaemon := rook.ParseName(name)
	provider := cluster.Provider
	if !isDaemon || provider.LacksExportKind {
		return nil
	}
	return kube.Named(provider.ExportKind, cluster.Namespace, provider.ExportName(rook.Daemon{Type: kind, ID: id}))
}

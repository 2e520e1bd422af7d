package probe

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// withEvent adds the Event that says why a pod hasn't started to the error. The user can't describe the pod, because it
// is deleted at once.
func withEvent(ctx context.Context, core typedcorev1.CoreV1Interface, pod *corev1.Pod, err error) error {
	events, listErr := core.Events(pod.Namespace).List(ctx,
		metav1.ListOptions{FieldSelector: "involvedObject.kind=Pod,involvedObject.name=" + pod.Name})
	if listErr != nil {
		return fmt.Errorf("%w. Its Events couldn't be read: %w", err, listErr)
	}
	event := explainingEvent(pod, events.Items)
	if event == nil {
		return err
	}
	return fmt.Errorf("%w. The Event %s says: %s", err, event.Reason, reason.Foreign(event.Message))
}

// withoutCause are the warnings that the kubelet records after the one that says why an image couldn't be pulled.
var withoutCause = []string{"Error: ErrImagePull", "Error: ImagePullBackOff"}

// explainingEvent returns the latest warning that still applies to the pod. Without one, it returns the latest other
// Event, such as that of a slow image pull, or nil.
func explainingEvent(pod *corev1.Pod, events []corev1.Event) *corev1.Event {
	var warning, other *corev1.Event
	for i := range events {
		event := &events[i]
		isOutdated := event.Reason == "FailedScheduling" && pod.Spec.NodeName != ""
		switch {
		case isOutdated, slices.Contains(withoutCause, event.Message):
		case event.Type == corev1.EventTypeWarning:
			warning = later(warning, event)
		default:
			other = later(other, event)
		}
	}
	if warning != nil {
		return warning
	}
	return other
}

func later(known, event *corev1.Event) *corev1.Event {
	if known != nil && lastSeen(event).Before(lastSeen(known)) {
		return known
	}
	return event
}

// lastSeen reads the fields of both Event APIs, because the scheduler uses the newer one and the kubelet the older one.
func lastSeen(event *corev1.Event) time.Time {
	switch {
	case event.Series != nil:
		return event.Series.LastObservedTime.Time
	case !event.LastTimestamp.IsZero():
		return event.LastTimestamp.Time
	}
	return event.EventTime.Time
}

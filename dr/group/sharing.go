package group

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Advice follows a sentence about volumes that belong together, but aren't in a group.
const Advice = "After a disaster, their data can be from different times, and may not fit together. Annotate the " +
	"namespace with " + v1alpha1.ConsistencyGroupAnnotation + "=true, or with false if that doesn't matter (" +
	Page + ")"

// DescribeSharing says why a volume seems to belong together with others of its namespace, or returns "" if it doesn't.
// others can include the volume itself. The text is the same for all volumes that belong together.
func DescribeSharing(s *volume.Side, others []*volume.Side, pods []corev1.Pod) string {
	others = volume.Filter(others, func(other *volume.Side) bool { return other.Location != s.Location })
	if owner := metav1.GetControllerOfNoCopy(s.Claim); owner != nil {
		hasSameOwner := func(other *volume.Side) bool {
			ref := metav1.GetControllerOfNoCopy(other.Claim)
			return ref != nil && ref.Kind == owner.Kind && ref.Name == owner.Name && ref.UID == owner.UID
		}
		if slices.ContainsFunc(others, hasSameOwner) {
			return fmt.Sprintf("%s %s controls several protected volumes", owner.Kind, owner.Name)
		}
	}
	for _, pod := range pods {
		isUsed := func(other *volume.Side) bool { return other.IsUsedBy(pod) }
		if isUsed(s) && slices.ContainsFunc(others, isUsed) {
			return fmt.Sprintf("pod %s uses several protected volumes", pod.Name)
		}
	}
	return ""
}

package points

import (
	"regexp"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// maxCount limits the points of a volume. Each one keeps a snapshot of the image, and the kernel can't map an image
// that has more than 510 of those (RBD_MAX_SNAP_COUNT in Linux 6.12).
const maxCount = 200

// Policy is what a Namespace asks for.
type Policy struct {
	// IsSet is false if the Namespace has no valid annotation. No point is taken or deleted then.
	IsSet bool
	// Count is the number of points for each volume, and Apart is the time between them. Apart is only zero if Count
	// is.
	Count int
	Apart time.Duration
}

var (
	policyPattern = regexp.MustCompile(`^(\d{1,3})x([1-9]\d{0,3})([smhd])$`)
	units         = map[string]time.Duration{"s": time.Second, "m": time.Minute, "h": time.Hour, "d": 24 * time.Hour}
)

// PolicyOf reads the annotation of a Namespace in the standby cluster. It refuses a value that it doesn't understand.
func PolicyOf(namespace *corev1.Namespace) (Policy, error) {
	text, isSet := namespace.Annotations[v1alpha1.RecoveryPointsAnnotation]
	if !isSet || text == "0" {
		return Policy{IsSet: isSet}, nil
	}
	if parts := policyPattern.FindStringSubmatch(text); parts != nil {
		// The pattern only matches short numbers.
		count, _ := strconv.Atoi(parts[1])
		length, _ := strconv.Atoi(parts[2])
		if count <= maxCount {
			return Policy{IsSet: true, Count: count, Apart: time.Duration(length) * units[parts[3]]}, nil
		}
	}
	return Policy{}, obstacle.Refuse(`the annotation %s of namespace %s is "%s", so no recovery points are taken or `+
		"deleted. Set it to a number of up to %d and an interval in m, h or d, such as 24x1h, or to 0",
		v1alpha1.RecoveryPointsAnnotation, namespace.Name, reason.Foreign(reason.Shorten(text, 40)), maxCount)
}

// DeletesAll returns whether the Namespace explicitly asks for no points.
func (p Policy) DeletesAll() bool { return p.IsSet && p.Count == 0 }

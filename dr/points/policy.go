package points

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// maxCount limits the points that a policy asks for. A volume can have twice as many while new ones are expendable.
// Each one keeps a snapshot of the image, and the kernel can't map an image that has more than 510 of those
// (RBD_MAX_SNAP_COUNT in Linux 6.12).
const maxCount = 200

// Mode says what the agent does about the points of a namespace.
type Mode int

// The values of Mode.
const (
	// Hold means that no point is taken or deleted.
	Hold Mode = iota
	// None means that no point is taken, and all are deleted.
	None
	// Default means that the Namespace has no annotation, and Listed that its annotation has the tiers.
	Default
	Listed
)

// Tier asks for one point from each of the last Count periods that have any. Apart is the length of a period.
type Tier struct {
	Count int
	Apart time.Duration
}

// Policy is what a Namespace asks for.
type Policy struct {
	Mode Mode
	// Tiers are sorted from the shortest to the longest period. They are empty for Hold and None.
	Tiers []Tier
	// isMissing is true if the Namespace doesn't exist, so that an annotation may have been lost with it.
	isMissing bool
}

var (
	defaultTiers = []Tier{{Count: 24, Apart: time.Hour}, {Count: 7, Apart: 24 * time.Hour}}

	spacedTimes = regexp.MustCompile(`\s*x\s*`)
	tierPattern = regexp.MustCompile(`^(\d{1,3})x([1-9]\d{0,3})([smhd])$`)
	units       = map[string]time.Duration{"s": time.Second, "m": time.Minute, "h": time.Hour, "d": 24 * time.Hour}
)

// PolicyOf reads the annotation of a Namespace in the standby cluster. It refuses a value that it doesn't understand,
// and the policy is then Hold.
func PolicyOf(namespace *corev1.Namespace) (Policy, error) {
	text, isSet := namespace.Annotations[v1alpha1.RecoveryPointsAnnotation]
	if !isSet {
		return Policy{Mode: Default, Tiers: defaultTiers, isMissing: namespace.Name == ""}, nil
	}
	switch strings.TrimSpace(text) {
	case "hold":
		return Policy{Mode: Hold}, nil
	case "0":
		return Policy{Mode: None}, nil
	}
	tiers, isValid := parseTiers(text)
	if !isValid {
		return Policy{}, obstacle.Refuse(`the annotation %s of namespace %s is "%s", so no recovery points are `+
			"taken or deleted. Set it to 0, to hold, or to a list such as 24x1h,7x1d, with intervals in m, h or d and "+
			"at most %d points in all",
			v1alpha1.RecoveryPointsAnnotation, namespace.Name, reason.Foreign(reason.Shorten(text, 40)), maxCount)
	}
	if len(tiers) == 0 {
		return Policy{Mode: None}, nil
	}
	return Policy{Mode: Listed, Tiers: tiers}, nil
}

// parseTiers leaves out the tiers that ask for no points.
func parseTiers(text string) (tiers []Tier, isValid bool) {
	items := strings.Fields(strings.ReplaceAll(spacedTimes.ReplaceAllString(text, "x"), ",", " "))
	total := 0
	for _, item := range items {
		parts := tierPattern.FindStringSubmatch(item)
		if parts == nil {
			return nil, false
		}
		// The pattern only matches short numbers.
		count, _ := strconv.Atoi(parts[1])
		length, _ := strconv.Atoi(parts[2])
		if total += count; count > 0 {
			tiers = append(tiers, Tier{Count: count, Apart: time.Duration(length) * units[parts[3]]})
		}
	}
	slices.SortFunc(tiers, func(a, b Tier) int { return cmp.Compare(a.Apart, b.Apart) })
	return tiers, len(items) > 0 && total <= maxCount
}

// TakesPoints returns whether a standby gets new points.
func (p Policy) TakesPoints() bool { return len(p.Tiers) > 0 }

// spares returns whether the default leaves a point alone until the Namespace gets an annotation. Somebody may have
// removed the annotation to keep that point from expiring, or may have lost it with the Namespace.
func (p Policy) spares(point records.Point) bool {
	if p.isMissing {
		return point.RequestedBy != records.ByDefault
	}
	return p.Mode == Default && point.RequestedBy == ""
}

// Spared returns the points of a volume that don't expire until the Namespace gets an annotation.
func (p Policy) Spared(l List) List {
	return volume.Filter(l,
		func(point records.Point) bool { return point.IsFinished() && !point.IsTemporary && p.spares(point) })
}

func (p Policy) requester() records.Requester {
	if p.Mode == Default {
		return records.ByDefault
	}
	return records.ByAnnotation
}

// apart is the shortest period of a policy that takes points.
func (p Policy) apart() time.Duration { return p.Tiers[0].Apart }

// span is the time that the whole policy covers.
func (p Policy) span() time.Duration {
	var span time.Duration
	for _, t := range p.Tiers {
		// A Duration ends after 292 years.
		count := min(int64(t.Count), int64(math.MaxInt64/t.Apart))
		span = max(span, time.Duration(count)*t.Apart)
	}
	return span
}

package status

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
)

// This file knows where each of our labels and annotations belongs.

// holder is a kind of object that can have our keys, as messages call it.
type holder string

const (
	onClaim     holder = "PVC"
	onVolume    holder = "PersistentVolume"
	onNamespace holder = "namespace"
)

// knownKey is one place in which a key has an effect.
type knownKey struct {
	name  string
	place settings.Place
	on    holder
	// isWritten is true if rook-clusterset puts the key there, so that a remedy must not recommend that.
	isWritten bool
}

// knownKeys has all places. Those of the users come first, with the PVC before the namespace.
var knownKeys = func() []knownKey {
	keys := []knownKey{
		{name: v1alpha1.ProtectLabel, place: settings.Label, on: onClaim},
		{name: v1alpha1.SnapshotIntervalAnnotation, place: settings.Annotation, on: onClaim},
		{name: v1alpha1.ReplacesAnnotation, place: settings.Annotation, on: onClaim},
		{name: v1alpha1.AllowLockAnnotation, place: settings.Annotation, on: onVolume},
	}
	for _, key := range settings.Keys() {
		keys = append(keys, knownKey{name: key.Name, place: key.Place, on: onNamespace})
	}
	written := func(place settings.Place, on holder, names ...string) {
		for _, name := range names {
			keys = append(keys, knownKey{name: name, place: place, on: on, isWritten: true})
		}
	}
	for _, on := range []holder{onClaim, onVolume, onNamespace} {
		written(settings.Label, on, v1alpha1.ManagedLabel)
	}
	written(settings.Annotation, onClaim, v1alpha1.ReleasedAnnotation)
	written(settings.Annotation, onVolume, v1alpha1.SnapshotIntervalAnnotation, v1alpha1.OwnerAnnotation,
		v1alpha1.ClaimAnnotation, v1alpha1.ReclaimPolicyAnnotation, v1alpha1.SourceMetadataAnnotation,
		v1alpha1.ReleasedAnnotation, v1alpha1.UnusedAnnotation, v1alpha1.DeclaredAnnotation,
		v1alpha1.SetAsideAnnotation, v1alpha1.ForcedFailoverAnnotation, v1alpha1.DiscardedImageAnnotation,
		v1alpha1.PlannedDemotionAnnotation, v1alpha1.FoundEmptyAnnotation)
	return keys
}()

const (
	// maxStrayKeys is the number of keys that are named for one object, and maxKeyBytes limits each of them.
	maxStrayKeys = 8
	maxKeyBytes  = 80
	// maxTypos is the number of wrong characters with which a name or its prefix still counts as one of ours.
	maxTypos = 3
)

// describeStrayKeys returns a message for each of our keys that has no effect on an object. where names the object.
func describeStrayKeys(object metav1.Object, on holder, where string) []string {
	var found []string
	add := func(place settings.Place, values map[string]string) {
		for _, name := range slices.Sorted(maps.Keys(values)) {
			if remedy := remedyForKey(knownKey{name: name, place: place, on: on}); remedy != "" {
				found = append(found, fmt.Sprintf(`the %s "%s" of %s has no effect%s`, place,
					reason.Foreign(reason.Shorten(name, maxKeyBytes)), where, remedy))
			}
		}
	}
	add(settings.Label, object.GetLabels())
	add(settings.Annotation, object.GetAnnotations())
	if more := len(found) - maxStrayKeys; more > 1 {
		return append(found[:maxStrayKeys], fmt.Sprintf("the same goes for %d more keys of %s", more, where))
	}
	return found
}

// remedyForKey continues "has no effect". It returns "" for a key that has one, or that isn't ours.
func remedyForKey(given knownKey) string {
	isRight := func(k knownKey) bool { return k.name == given.name && k.place == given.place && k.on == given.on }
	prefix, _, _ := strings.Cut(given.name, "/")
	if slices.ContainsFunc(knownKeys, isRight) || countTypos(prefix+"/", settings.Prefix) > maxTypos {
		return ""
	}
	meant, isFound := findMeantKey(given)
	switch {
	case !isFound && !strings.HasPrefix(given.name, settings.Prefix):
		return ""
	case !isFound:
		return fmt.Sprintf(", because a %s has no such setting. Remove it", given.on)
	case meant.name != given.name:
		return fmt.Sprintf(", because there is no such key. Replace it with the %s %s on the %s", meant.place,
			meant.name, meant.on)
	case meant.on == given.on:
		return fmt.Sprintf(". Move it to the %ss", meant.place)
	case meant.name == v1alpha1.RecoveryPointsAnnotation:
		return " there. Move it to the annotations of the standby cluster's namespace, where it applies to all PVCs"
	case meant.on == onNamespace:
		return fmt.Sprintf(" there. Move it to the %ss of the namespace, where it applies to all PVCs", meant.place)
	}
	return fmt.Sprintf(" there. Move it to the %ss of the %s", meant.place, meant.on)
}

// findMeantKey returns the setting with the most similar name, and prefers one of the same object.
func findMeantKey(given knownKey) (meant knownKey, isFound bool) {
	_, name, _ := strings.Cut(strings.ToLower(given.name), "/")
	// Few changes turn one short word into another.
	fewest := min(maxTypos, len(name)/3)
	for _, k := range knownKeys {
		typos := countTypos(name, strings.TrimPrefix(k.name, settings.Prefix))
		isBetter := typos < fewest || typos == fewest && (!isFound || k.on == given.on)
		if isBetter && !k.isWritten {
			meant, fewest, isFound = k, typos, true
		}
	}
	return meant, isFound
}

// countTypos returns the Levenshtein distance of two texts.
func countTypos(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0]++
		for j := range len(b) {
			replaced := diagonal
			if a[i] != b[j] {
				replaced++
			}
			diagonal, row[j+1] = row[j+1], min(replaced, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}

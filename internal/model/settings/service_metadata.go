package settings

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// ServiceMetadata are the labels and annotations that an admin adds to the Services that rook-clusterset creates.
type ServiceMetadata struct{ Labels, Annotations map[string]string }

// ServiceLabels are the labels that rook-clusterset or Rook sets on a Service. We don't read any others, and admins
// can't override these.
var ServiceLabels = []string{
	rook.AppLabel, rook.ClusterLabel, rook.DaemonTypeLabel, rook.DaemonIDLabel, string(rook.OSD), rook.OSDIDLabel,
	string(rook.MDS), string(rook.Mgr), v1alpha1.ManagedLabel, v1alpha1.ManagedByLabel, rook.OperatorNamespaceLabel,
}

// readMetadata parses and validates a JSON object of labels or annotations. It returns nil if the text is empty.
func readMetadata(
	text string, validate func(map[string]string, *field.Path) field.ErrorList,
) (map[string]string, error) {
	if text == "" {
		return nil, nil
	}
	if len(text) > rook.MaxText {
		return nil, fmt.Errorf("has more than %d characters: shorten it", rook.MaxText)
	}
	var values map[string]string
	if err := json.Unmarshal([]byte(text), &values); err != nil {
		return nil, errors.New(`is not a JSON object of strings: write it like {"owner":"storage"}`)
	}
	// Sort the keys, so that the message doesn't change from one read to the next.
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if slices.Contains(ServiceLabels, key) || key == v1alpha1.MetadataHashAnnotation {
			return nil, fmt.Errorf("has the key %s, which rook-clusterset or Rook sets: remove it", key)
		}
		if problems := validate(map[string]string{key: values[key]}, field.NewPath(key)); len(problems) > 0 {
			return nil, fmt.Errorf("has an invalid entry, correct it: %w", problems[0])
		}
	}
	return values, nil
}

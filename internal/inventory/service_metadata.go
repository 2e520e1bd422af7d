package inventory

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/api/validation"
	metavalidation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// ServiceMetadata are the labels and annotations that an admin adds to the Services that rook-clusterset creates.
type ServiceMetadata struct {
	Labels, Annotations map[string]string
	// Invalid names the annotation of the namespace that cannot be used, and the remedy. Then the maps are empty.
	Invalid string
}

// ReadServiceMetadata reads ServiceLabelsAnnotation and ServiceAnnotationsAnnotation in the annotations of a namespace.
func ReadServiceMetadata(ofNamespace map[string]string) ServiceMetadata {
	labels, err := readKeys(ofNamespace, v1alpha1.ServiceLabelsAnnotation, metavalidation.ValidateLabels)
	if err != nil {
		return ServiceMetadata{Invalid: reason.Shorten(err.Error(), reason.MaxDetail)}
	}
	annotations, err := readKeys(ofNamespace, v1alpha1.ServiceAnnotationsAnnotation, validation.ValidateAnnotations)
	if err != nil {
		return ServiceMetadata{Invalid: reason.Shorten(err.Error(), reason.MaxDetail)}
	}
	return ServiceMetadata{Labels: labels, Annotations: annotations}
}

// readKeys returns the JSON object in an annotation, or nil if the annotation is not set.
func readKeys(
	annotations map[string]string, name string, validate func(map[string]string, *field.Path) field.ErrorList,
) (map[string]string, error) {
	text := annotations[name]
	if text == "" {
		return nil, nil
	}
	if len(text) > rook.MaxText {
		return nil, fmt.Errorf("annotation %s of the namespace has more than %d characters: shorten it",
			name, rook.MaxText)
	}
	var keys map[string]string
	if err := json.Unmarshal([]byte(text), &keys); err != nil {
		return nil,
			fmt.Errorf(
				`annotation %s of the namespace is not a JSON object of strings: write it like {"owner":"storage"}`,
				name)
	}
	// The keys are sorted, so that the message does not change with each read.
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		if slices.Contains(serviceLabels, key) || key == v1alpha1.MetadataHashAnnotation {
			return nil,
				fmt.Errorf(
					"annotation %s of the namespace has the key %s, which rook-clusterset or Rook sets: remove it",
					name, key)
		}
		if problems := validate(map[string]string{key: keys[key]}, field.NewPath(key)); len(problems) > 0 {
			return nil, fmt.Errorf("annotation %s of the namespace has an invalid entry, correct it: %w",
				name, problems[0])
		}
	}
	return keys, nil
}

// KeepServiceMetadata returns the annotations of a namespace that ReadServiceMetadata reads. A value that is too long
// stays too long.
func KeepServiceMetadata(ofNamespace map[string]string) map[string]string {
	var kept map[string]string
	for _, name := range []string{v1alpha1.ServiceLabelsAnnotation, v1alpha1.ServiceAnnotationsAnnotation} {
		if text := ofNamespace[name]; text != "" {
			if kept == nil {
				kept = map[string]string{}
			}
			kept[name] = reason.Shorten(text, rook.MaxText)
		}
	}
	return kept
}

// serviceAnnotations returns the annotations of a Service, with MetadataHashAnnotation. It returns nil if the admin
// adds nothing.
func (m ServiceMetadata) serviceAnnotations() map[string]string {
	if len(m.Labels) == 0 && len(m.Annotations) == 0 {
		return nil
	}
	// fmt prints maps in the order of their keys.
	hash := sha256.Sum256(fmt.Appendf(nil, "%q%q", m.Labels, m.Annotations))
	annotations := map[string]string{v1alpha1.MetadataHashAnnotation: fmt.Sprintf("%x", hash[:8])}
	maps.Copy(annotations, m.Annotations)
	return annotations
}

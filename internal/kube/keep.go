package kube

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// KeepFields returns a function that keeps the identity of an object and the fields at the paths.
func KeepFields(paths ...[]string) func(*unstructured.Unstructured) *unstructured.Unstructured {
	return func(object *unstructured.Unstructured) *unstructured.Unstructured {
		kept := KeepIdentity(object)
		for _, path := range paths {
			CopyField(kept, object, path...)
		}
		return kept
	}
}

// KeepIdentity returns an object with only the kind, the name, the UID, the versions and the deletion timestamp of the
// given one.
func KeepIdentity(object *unstructured.Unstructured) *unstructured.Unstructured {
	kept := Named(object.GroupVersionKind(), object.GetNamespace(), object.GetName())
	kept.SetUID(object.GetUID())
	kept.SetResourceVersion(object.GetResourceVersion())
	kept.SetGeneration(object.GetGeneration())
	kept.SetDeletionTimestamp(object.GetDeletionTimestamp())
	return kept
}

// CopyField copies the field at the path, if it exists.
func CopyField(to, from *unstructured.Unstructured, path ...string) {
	if value, found, err := unstructured.NestedFieldNoCopy(from.Object, path...); err == nil && found {
		_ = unstructured.SetNestedField(to.Object, value, path...)
	}
}

const (
	// maxText limits the length of strings in bytes, and maxEntries limits the size of lists and maps. Other clients
	// can write much larger values, and every replica would have to store them.
	maxText    = 4 << 10
	maxEntries = 64
)

// Bound limits the size of an object in place, and returns it. It blanks strings that are too long, and truncates lists
// and maps.
func Bound(object *unstructured.Unstructured) *unstructured.Unstructured {
	bound(object.Object)
	return object
}

// bound returns the value without texts and entries beyond the limits.
func bound(value any) any {
	switch v := value.(type) {
	case string:
		if len(v) > maxText {
			return ""
		}
	case []any:
		v = slices.Clone(v[:min(len(v), maxEntries)])
		for i := range v {
			v[i] = bound(v[i])
		}
		return v
	case map[string]any:
		for i, key := range slices.Sorted(maps.Keys(v)) {
			if i >= maxEntries || len(key) > maxText {
				delete(v, key)
				continue
			}
			v[key] = bound(v[key])
		}
	}
	return value
}

package manifests_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/manifests"
)

// everything returns the objects of all plain manifests.
func everything(t *testing.T) (objects []*unstructured.Unstructured) {
	t.Helper()
	files, err := filepath.Glob("*.yaml")
	require.NoError(t, err)
	require.Contains(t, files, "install.yaml")
	for _, file := range slices.DeleteFunc(files, func(file string) bool { return file == "kustomization.yaml" }) {
		manifest, err := os.ReadFile(file)
		require.NoError(t, err)
		for document := range strings.SplitSeq(string(manifest), "\n---\n") {
			object := &unstructured.Unstructured{}
			require.NoError(t, yaml.Unmarshal([]byte(document), object))
			objects = append(objects, object)
		}
	}
	return objects
}

// Flux replaces ${name} and $$, and leaves any other dollar sign alone.
func TestFluxSubstitutesNothing(t *testing.T) {
	for _, object := range everything(t) {
		if text := fmt.Sprint(object.Object); strings.Contains(text, "${") || strings.Contains(text, "$$") {
			assert.Equal(t, "disabled", object.GetAnnotations()["kustomize.toolkit.fluxcd.io/substitute"],
				"%s %s", object.GetKind(), object.GetName())
		}
	}
}

// Server-side apply replaces an atomic field as a whole. If the API server adds a default inside such a field, Argo CD
// can find a difference after every sync. So the manifests spell out these defaults.
func TestAPIServerAddsNothingToAtomicFields(t *testing.T) {
	_, admin := manifests.APIServer(t)
	for _, object := range everything(t) {
		t.Run(object.GetKind()+" "+object.GetName(), func(t *testing.T) {
			stored := object.DeepCopy()
			err := admin.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(stored),
				client.FieldOwner("gitops"), client.ForceOwnership, client.DryRunAll)
			if meta.IsNoMatchError(err) {
				t.Skip("the API server doesn't have this kind")
			}
			require.NoError(t, err)
			for _, entry := range stored.GetManagedFields() {
				if entry.Manager == "gitops" {
					var owned map[string]any
					require.NoError(t, yaml.Unmarshal(entry.FieldsV1.GetRawBytes(), &owned))
					requireSameFields(t, "", owned, object.Object, stored.Object)
				}
			}
		})
	}
}

// requireSameFields compares the leaves of a set of managed fields, which are scalars or atomic.
func requireSameFields(t *testing.T, path string, owned map[string]any, applied, stored any) {
	t.Helper()
	if len(owned) == 0 {
		assert.Equal(t, applied, stored, path)
	}
	for key, below := range owned {
		if key != "." {
			requireSameFields(t, path+"/"+key, below.(map[string]any), child(t, applied, key), child(t, stored, key))
		}
	}
}

// child returns the field (f:NAME) or the list item (k:KEYS) that a key of managed fields selects.
func child(t *testing.T, parent any, key string) any {
	t.Helper()
	switch kind, name, _ := strings.Cut(key, ":"); kind {
	case "f":
		return parent.(map[string]any)[name]
	case "k":
		var keys map[string]any
		require.NoError(t, yaml.Unmarshal([]byte(name), &keys))
		for _, item := range parent.([]any) {
			isSelected := true
			for field, want := range keys {
				// A key can have a default, such as the protocol of a port.
				got, isSet := item.(map[string]any)[field]
				matches := !isSet || fmt.Sprint(got) == fmt.Sprint(want)
				isSelected = isSelected && matches
			}
			if isSelected {
				return item
			}
		}
	}
	return nil
}

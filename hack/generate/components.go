package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

const (
	// exampleRange passes the schema of the chart. A component has placeholder instead, which no program accepts.
	exampleRange = "192.0.2.0/24"
	placeholder  = "RANGES"
)

// componentFormat takes the name of the component, its patches, and the targets of the ranges.
const componentFormat = header + `
# Component for an overlay of the base, since Kubernetes 1.31. The overlay names the ranges once, separated by commas:
#
#   configMapGenerator:
#     - {name: rook-clusterset-%[1]s, literals: [cidrs=` + exampleRange + `]}
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  # Only kustomize reads the ConfigMap, so it is not installed.
  - target: {kind: ConfigMap, name: rook-clusterset-%[1]s}
    patch: |
      - op: add
        path: /metadata/annotations/config.kubernetes.io~1local-config
        value: "true"
%[2]sreplacements:
  - source: {kind: ConfigMap, name: rook-clusterset-%[1]s, fieldPath: data.cidrs}
    targets:
%[3]s`

// operation is one operation of a JSON patch.
type operation struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value any    `json:"value"`
}

// writeComponent writes a kustomize component that has the same effect as a value of the chart with a list of ranges.
func writeComponent(ctx context.Context, helm, name, value string) error {
	before, err := renderObjects(ctx, helm)
	if err != nil {
		return err
	}
	after, err := renderObjects(ctx, helm, "--set="+value+"={"+exampleRange+"}")
	if err != nil {
		return err
	}
	if len(before) != len(after) {
		return fmt.Errorf("the value %s adds or removes an object, which a patch cannot do", value)
	}
	var patches, targets strings.Builder
	for i, object := range after {
		operations := difference("", before[i].Object, object.Object)
		if len(operations) == 0 {
			continue
		}
		patch, err := yaml.Marshal(operations)
		if err != nil {
			return fmt.Errorf("write the patch of %s: %w", object.GetName(), err)
		}
		selector := fmt.Sprintf("{kind: %s, name: %s}", object.GetKind(), object.GetName())
		fmt.Fprintf(&patches, "  - target: %s\n    patch: |\n", selector)
		for line := range strings.Lines(string(patch)) {
			patches.WriteString("      " + line)
		}
		for _, o := range operations {
			targets.WriteString(replacementTarget(selector, o))
		}
	}
	directory := filepath.Join("manifests", name)
	if err := os.MkdirAll(directory, 0o750); err != nil {
		return err
	}
	return write(filepath.Join(directory, "kustomization.yaml"),
		fmt.Sprintf(componentFormat, name, patches.String(), targets.String()))
}

func renderObjects(ctx context.Context, helm string, args ...string) ([]unstructured.Unstructured, error) {
	text, err := render(ctx, helm, args...)
	if err != nil {
		return nil, err
	}
	var objects []unstructured.Unstructured
	for document := range strings.SplitSeq(strings.ReplaceAll(text, exampleRange, placeholder), "\n---\n") {
		var object unstructured.Unstructured
		if err := yaml.Unmarshal([]byte(document), &object.Object); err != nil {
			return nil, fmt.Errorf("read the rendered chart: %w", err)
		}
		objects = append(objects, object)
	}
	return objects, nil
}

// difference returns the JSON patch from before to after. It appends to lists, so that components can be combined.
func difference(path string, before, after any) []operation {
	if reflect.DeepEqual(before, after) {
		return nil
	}
	var operations []operation
	switch after := after.(type) {
	case map[string]any:
		if before, ok := before.(map[string]any); ok && len(before) == len(after) {
			for _, key := range slices.Sorted(maps.Keys(after)) {
				operations = append(operations, difference(path+"/"+key, before[key], after[key])...)
			}
			return operations
		}
	case []any:
		if before, ok := before.([]any); ok && len(before) <= len(after) {
			for i := range before {
				operations = append(operations, itemDifference(fmt.Sprintf("%s/%d", path, i), before[i], after[i])...)
			}
			for _, item := range after[len(before):] {
				operations = append(operations, operation{"add", path + "/-", item})
			}
			return operations
		}
	}
	return []operation{{"replace", path, after}}
}

// itemDifference tests the name of a list item first. So the build fails with a base of another release, instead of
// changing the wrong item.
func itemDifference(path string, before, after any) []operation {
	operations := difference(path, before, after)
	item, _ := before.(map[string]any)
	if len(operations) == 0 || item["name"] == nil {
		return operations
	}
	return append([]operation{{"test", path + "/name", item["name"]}}, operations...)
}

// replacementTarget returns the target that replaces the placeholder in the value of an operation, or "" if it has
// none. The placeholder is the value of a flag, or the first string of a CEL expression.
func replacementTarget(selector string, o operation) string {
	text, _ := o.Value.(string)
	if !strings.Contains(text, placeholder) {
		return ""
	}
	path, delimiter := strings.ReplaceAll(strings.TrimPrefix(o.Path, "/"), "/", "."), "'"
	if list, isFlag := strings.CutSuffix(path, "-"); isFlag {
		path, delimiter = list+"[="+text+"]", "="
	}
	return fmt.Sprintf("      - select: %s\n        fieldPaths: [%q]\n        options: {delimiter: %q, index: 1}\n",
		selector, path, delimiter)
}

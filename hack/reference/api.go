package reference

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

const apiIntroduction = "# API reference\n\n<!-- Made from the types in api/v1alpha1 by `go generate`. -->\n\n" +
	"This page lists the fields of rook-clusterset's custom resources. See " +
	"[Troubleshooting](../operate/troubleshooting.md#cephclusteraddresses) for how to " +
	"interpret them, and the\n[reference](commands.md) for labels and annotations. In a field path, `[]` " +
	"stands for any item of a list, and `*` for any\nkey of a map. The status fields that the manager " +
	"only keeps for its own use are left out. `kubectl explain` describes them.\n"

// privateFields are the paths of the fields in which the leader keeps its working state for the next leader.
var privateFields = []string{
	"status.addressesComplete", "status.details", "status.namespaceUID", "status.newAddressesUnreachable",
	"status.objectUID", "status.rookMemory", "status.since",
}

// API returns docs/reference/api.md, given the root of the repository. It reads the CRDs that controller-gen makes from
// api/, so the page shows what the API server validates.
func API(root string) (string, error) {
	files, err := filepath.Glob(filepath.Join(root, "manifests", "chart", "files", "rook-clusterset.io_*.yaml"))
	if err != nil {
		return "", fmt.Errorf("find the CRDs: %w", err)
	}
	var page strings.Builder
	page.WriteString(apiIntroduction)
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return "", fmt.Errorf("read a CRD: %w", err)
		}
		var crd apiextensionsv1.CustomResourceDefinition
		if err := yaml.Unmarshal(text, &crd); err != nil {
			return "", fmt.Errorf("parse %s: %w", file, err)
		}
		for i := range crd.Spec.Versions {
			writeKind(&page, &crd, &crd.Spec.Versions[i])
		}
	}
	return page.String(), nil
}

func writeKind(
	page *strings.Builder, crd *apiextensionsv1.CustomResourceDefinition,
	version *apiextensionsv1.CustomResourceDefinitionVersion,
) {
	schema := version.Schema.OpenAPIV3Schema
	fmt.Fprintf(page, "\n## %s\n\n%s\n\n", crd.Spec.Names.Kind, schema.Description)
	fmt.Fprintf(page, "* API version: `%s/%s`\n", crd.Spec.Group, version.Name)
	fmt.Fprintf(page, "* Scope: %s\n", crd.Spec.Scope)
	names := append([]string{crd.Spec.Names.Plural}, crd.Spec.Names.ShortNames...)
	fmt.Fprintf(page, "* Name for kubectl: `%s`\n", strings.Join(names, "` or `"))
	for _, rule := range schema.XValidations {
		fmt.Fprintf(page, "* Validation: %s\n", rule.Message)
	}
	for _, name := range []string{"spec", "status"} {
		if part, found := schema.Properties[name]; found {
			writeObject(page, name, &part)
		}
	}
}

// writeObject writes a table with the fields of an object, and then the tables of the objects in these fields.
func writeObject(page *strings.Builder, path string, object *apiextensionsv1.JSONSchemaProps) {
	fmt.Fprintf(page, "\n### `%s`\n\n", path)
	if object.Description != "" {
		fmt.Fprintf(page, "%s\n\n", object.Description)
	}
	page.WriteString("| field | type | meaning |\n|---|---|---|\n")
	var nested strings.Builder
	for _, name := range slices.Sorted(maps.Keys(object.Properties)) {
		if slices.Contains(privateFields, path+"."+name) {
			continue
		}
		field := object.Properties[name]
		prefix, suffix, element := unwrap(&field)
		kind := element.Type
		if len(element.Properties) > 0 {
			fieldPath := path + "." + name + suffix
			kind = fmt.Sprintf("[object](#%s)", anchorOfPath.Replace(strings.ToLower(fieldPath)))
			writeObject(&nested, fieldPath, element)
		}
		if element.Format != "" {
			kind += " (" + element.Format + ")"
		}
		if slices.Contains(object.Required, name) {
			kind += ", required"
		}
		meaning := append([]string{cell(field.Description)}, limits(&field)...)
		fmt.Fprintf(page, "| `%s` | %s | %s |\n", name, prefix+kind, strings.Join(meaning, "<br>"))
	}
	page.WriteString(nested.String())
}

// anchorOfPath removes the characters that GitHub omits in the anchor of a heading.
var anchorOfPath = strings.NewReplacer(".", "", "[]", "", "*", "")

// unwrap returns the element of a list or map, with a prefix for its type and a suffix for its path. It returns any
// other field unchanged.
func unwrap(field *apiextensionsv1.JSONSchemaProps) (prefix, suffix string, element *apiextensionsv1.JSONSchemaProps) {
	switch {
	case field.Items != nil:
		return "list of ", "[]", field.Items.Schema
	case field.AdditionalProperties != nil:
		return "map of ", ".*", field.AdditionalProperties.Schema
	default:
		return "", "", field
	}
}

// limits returns a sentence for each limit that the API server enforces on a field.
func limits(field *apiextensionsv1.JSONSchemaProps) []string {
	var sentences []string
	if len(field.Enum) > 0 {
		var values []string
		for _, value := range field.Enum {
			values = append(values, "`"+strings.Trim(string(value.Raw), `"`)+"`")
		}
		sentences = append(sentences, "Values: "+strings.Join(values, ", ")+".")
	}
	if field.Minimum != nil {
		sentences = append(sentences, fmt.Sprintf("Minimum: %v.", *field.Minimum))
	}
	if field.MinLength != nil {
		sentences = append(sentences, fmt.Sprintf("Minimum length: %d.", *field.MinLength))
	}
	if field.MaxLength != nil {
		sentences = append(sentences, fmt.Sprintf("Maximum length: %d.", *field.MaxLength))
	}
	if field.MaxItems != nil {
		sentences = append(sentences, fmt.Sprintf("Maximum number of items: %d.", *field.MaxItems))
	}
	if field.Pattern != "" {
		sentences = append(sentences, "Pattern: `"+cell(field.Pattern)+"`")
	}
	return sentences
}

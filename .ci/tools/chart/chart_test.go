// Package chart tests the Helm chart with the packages of Helm.
package chart

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"helm.sh/helm/v4/pkg/action"
	"helm.sh/helm/v4/pkg/chart/common"
	"helm.sh/helm/v4/pkg/chart/v2/lint"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
	release "helm.sh/helm/v4/pkg/release/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"
)

const (
	chartDir  = "../../../manifests/chart"
	namespace = "rook-clusterset"
)

// objects has the objects of a manifest by kind and name.
type objects map[string]map[string]any

func parse(t *testing.T, manifest []byte) objects {
	t.Helper()
	found := objects{}
	decoder := utilyaml.NewYAMLOrJSONDecoder(bytes.NewReader(manifest), 4096)
	for {
		object := map[string]any{}
		err := decoder.Decode(&object)
		if errors.Is(err, io.EOF) {
			return found
		}
		require.NoError(t, err)
		if len(object) == 0 {
			continue
		}
		u := unstructured.Unstructured{Object: object}
		key := u.GetKind() + "/" + u.GetName()
		if key == "RoleBinding/rook-clusterset-writer" {
			// Each of Rook's namespaces has one.
			key += "/" + u.GetNamespace()
		}
		require.NotContains(t, found, key)
		found[key] = object
	}
}

// at returns a value of an object.
func (o objects) at(t *testing.T, key string, path ...string) any {
	t.Helper()
	require.Contains(t, o, key)
	value, found, err := unstructured.NestedFieldNoCopy(o[key], path...)
	require.NoError(t, err)
	require.True(t, found, "%s has no %v", key, path)
	return value
}

// manager returns a field of the manager container.
func (o objects) manager(t *testing.T, field string) any {
	t.Helper()
	containers := o.at(t, "Deployment/rook-clusterset", "spec", "template", "spec", "containers").([]any)
	require.Len(t, containers, 1)
	return containers[0].(map[string]any)[field]
}

// install renders the chart like `helm template`, for the oldest supported Kubernetes.
func install(t *testing.T, chart, namespace, values string, kinds ...string) (objects, error) {
	t.Helper()
	return installOn(t, "32", chart, namespace, values, kinds...)
}

// installOn renders the chart for a minor version of Kubernetes.
func installOn(t *testing.T, minor, chart, namespace, values string, kinds ...string) (objects, error) {
	t.Helper()
	loaded, err := loader.Load(chart)
	require.NoError(t, err)
	given := map[string]any{}
	require.NoError(t, yaml.Unmarshal([]byte(values), &given))
	client := action.NewInstall(&action.Configuration{})
	client.KubeVersion = &common.KubeVersion{Version: "v1." + minor + ".0", Major: "1", Minor: minor}
	client.APIVersions = kinds
	client.DryRunStrategy, client.ReleaseName, client.Namespace = action.DryRunClient, "rook-clusterset", namespace
	rendered, err := client.RunWithContext(t.Context(), loaded, given)
	if err != nil {
		return nil, err
	}
	return parse(t, []byte(rendered.(*release.Release).Manifest)), nil
}

func rendered(t *testing.T, values string) objects {
	t.Helper()
	found, err := install(t, chartDir, namespace, values)
	require.NoError(t, err)
	return found
}

func shipped(t *testing.T) objects {
	t.Helper()
	text, err := os.ReadFile("../../../manifests/install.yaml")
	require.NoError(t, err)
	return parse(t, text)
}

func TestByDefaultTheObjectsAreThoseOfTheManifest(t *testing.T) {
	want := shipped(t)
	require.Greater(t, len(want), 20)
	require.Equal(t, want, rendered(t, withoutAgent+"createNamespace: true"))
	maps.Copy(want, parse(t, manifest(t, "agent.yaml")))
	delete(want, "Namespace/rook-clusterset")
	require.Equal(t, want, rendered(t, ""), "Helm itself makes the Namespace")
}

func TestOlderKubernetesIsRefused(t *testing.T) {
	_, err := installOn(t, "31", chartDir, namespace, "")
	require.ErrorContains(t, err, ">=1.32.0")
}

func TestThePoliciesAreRenderedIfTheirKindIsServed(t *testing.T) {
	found, err := install(t, chartDir, namespace, "", "admissionregistration.k8s.io/v1/MutatingAdmissionPolicy")
	require.NoError(t, err)
	text, err := os.ReadFile("../../../manifests/keep-addresses.yaml")
	require.NoError(t, err)
	for key, object := range parse(t, text) {
		require.Equal(t, object["spec"], found[key]["spec"], key)
	}
	require.Len(t, found, len(rendered(t, ""))+4)
}

func TestAValueForcesThePoliciesIfHelmDoesNotSeeTheirKind(t *testing.T) {
	served, err := install(t, chartDir, namespace, "", "admissionregistration.k8s.io/v1/MutatingAdmissionPolicy")
	require.NoError(t, err)
	require.Equal(t, served, rendered(t, `{keepAddresses: {force: true}}`))
	require.Equal(t, rendered(t, ""), rendered(t, `{keepAddresses: null}`))
	require.Empty(t, rendered(t, `{enabled: false, keepAddresses: {force: true}}`))
}

func TestArtifactHubListsEachCRD(t *testing.T) {
	loaded, err := loader.LoadDir(chartDir)
	require.NoError(t, err)
	annotations := loaded.Metadata.Annotations
	for _, name := range []string{"artifacthub.io/links", "artifacthub.io/crdsExamples"} {
		var list []map[string]any
		require.NoError(t, yaml.Unmarshal([]byte(annotations[name]), &list), name)
		require.NotEmpty(t, list, name)
	}
	var crds []map[string]string
	require.NoError(t, yaml.Unmarshal([]byte(annotations["artifacthub.io/crds"]), &crds))
	var listed, installed []string
	for _, crd := range crds {
		listed = append(listed, "CustomResourceDefinition/"+crd["name"])
	}
	for key, object := range rendered(t, "") {
		if object["kind"] == "CustomResourceDefinition" {
			installed = append(installed, key)
		}
	}
	require.ElementsMatch(t, installed, listed)
}

// pack packs the chart into the directory as `helm package` does, and returns the path of the archive.
func pack(t *testing.T, dir string) string {
	t.Helper()
	loaded, err := loader.LoadDir(chartDir)
	require.NoError(t, err)
	archive, err := chartutil.Save(loaded, dir)
	require.NoError(t, err)
	return archive
}

func TestThePackedChartRendersTheSame(t *testing.T) {
	found, err := install(t, pack(t, t.TempDir()), namespace, "")
	require.NoError(t, err)
	require.Equal(t, rendered(t, ""), found)
}

func TestHelmFindsNothingToSayAgainstTheChart(t *testing.T) {
	require.Empty(t, lint.RunAll(chartDir, map[string]any{}, namespace).Messages)
}

func TestTheVersionIsThatOfTheTree(t *testing.T) {
	version, err := os.ReadFile("../../../VERSION")
	require.NoError(t, err)
	loaded, err := loader.LoadDir(chartDir)
	require.NoError(t, err)
	require.Equal(t, string(version), loaded.AppVersion()+"\n")
	require.Equal(t, string(version), "v"+loaded.Metadata.Version+"\n")
	require.Equal(t, "ghcr.io/rook-clusterset/rook-clusterset:"+loaded.AppVersion(),
		rendered(t, "").manager(t, "image"))
}

func TestACopyOfTheDirectoryRendersTheSame(t *testing.T) {
	require.NoError(t, filepath.WalkDir(chartDir, func(path string, entry fs.DirEntry, err error) error {
		require.Zero(t, entry.Type()&fs.ModeSymlink, "Flux and vendored charts lose the link %s", path)
		return err
	}))
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(chartDir)))
	found, err := install(t, dir, namespace, "")
	require.NoError(t, err)
	require.Equal(t, rendered(t, ""), found)
}

func TestTheReadmeNamesEachValue(t *testing.T) {
	loaded, err := loader.LoadDir(chartDir)
	require.NoError(t, err)
	readme, err := os.ReadFile(filepath.Join(chartDir, "README.md"))
	require.NoError(t, err)
	for name := range loaded.Values {
		require.Regexp(t, "`"+name+"[`.]", string(readme))
	}
}

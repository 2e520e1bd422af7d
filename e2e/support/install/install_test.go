package install

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
)

type fields = map[string]any

// byName returns the objects of a YAML stream by kind and name.
func byName(t *testing.T, manifest []byte) map[string]fields {
	t.Helper()
	objects := map[string]fields{}
	for document := range strings.SplitSeq(string(manifest), "\n---\n") {
		var object fields
		require.NoError(t, yaml.Unmarshal([]byte(document+"\n"), &object))
		metadata := object["metadata"].(fields)
		objects[fmt.Sprint(object["kind"], "/", metadata["namespace"], "/", metadata["name"])] = object
	}
	return objects
}

func TestManifestHasTheObjectsOfTheChart(t *testing.T) {
	if testing.Short() {
		t.Skip("needs Helm")
	}
	directory, err := assets.Helm(t.Context())
	require.NoError(t, err)
	ranges, fallback := []string{"10.200.0.0/16", "fd00:200::/48"}, Fallback{CIDRs: []string{"242.0.0.0/16"}}
	for name, settings := range map[string]Settings{
		"default":        {},
		"routed":         {Range: Range{CIDRs: ranges}},
		"fallback":       {Fallback: fallback},
		"no fallback":    {Fallback: Fallback{Enabled: new(false)}},
		"both":           {nil, Range{CIDRs: ranges, PodCIDRs: []string{"10.244.0.0/16"}}, fallback},
		"two namespaces": {Namespaces: []string{"ceph-a", "ceph-b"}},
		"delegated":      {Range: Range{CIDRs: ranges, Mode: "delegated"}},
		"delegated with all values": {nil, Range{
			CIDRs: ranges, Mode: "delegated", Class: "example.com/balancer", ExternalTrafficPolicy: "Local",
			Annotations: map[string]string{"example.com/ips": `["{ip}"]`, "example.com/internal": "true"},
		}, fallback},
	} {
		t.Run(name, func(t *testing.T) {
			helm := exec.CommandContext(t.Context(), filepath.Join(directory, "helm"), "template", "rook-clusterset",
				"../../../manifests/chart", "--namespace=rook-clusterset", "--set=createNamespace=true",
				"--set=agent.enabled=false", "--values=-")
			helm.Stdin, helm.Stderr = strings.NewReader(toJSON(settings)), t.Output()
			rendered, err := helm.Output()
			require.NoError(t, err)
			manifest, err := settings.Manifest()
			require.NoError(t, err)
			want, found := byName(t, rendered), byName(t, manifest)
			require.Len(t, found, len(want))
			for key, object := range want {
				require.Equal(t, object, found[key], key)
			}
		})
	}
}

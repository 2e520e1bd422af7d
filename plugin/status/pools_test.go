package status

import (
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestPlanNamesPoolsWithoutRedundancy(t *testing.T) {
	for name, c := range map[string]struct{ kind, spec, check, want string }{
		"three replicas": {kind: "CephBlockPool", spec: "replicated: {size: 3}"},
		"erasure coding": {
			kind: "CephBlockPool", spec: "replicated: {size: 0}, erasureCoded: {dataChunks: 2, codingChunks: 1}",
		},
		"one replica": {kind: "CephBlockPool", spec: "replicated: {size: 1}", want: "CephBlockPool scratch"},
		"one of the data pools of a file system": {
			kind: "CephFilesystem", spec: "dataPools: [{replicated: {size: 3}}, {replicated: {size: 1}}]",
			want: "CephFilesystem scratch",
		},
		"a pool that Rook hasn't created": {
			kind: "CephBlockPool", spec: "replicated: {size: 3}", check: "POOL_NO_REDUNDANCY",
			want: "ceph osd pool ls detail",
		},
	} {
		t.Run(name, func(t *testing.T) {
			pools := make([]unstructured.Unstructured, 1)
			manifest := "{kind: " + c.kind + ", metadata: {name: scratch}, spec: {" + c.spec + "}}"
			require.NoError(t, yaml.Unmarshal([]byte(manifest), &pools[0]))
			warnings := poolWarnings(pools, rook.Health{Checks: []string{c.check}})
			if c.want == "" {
				require.Empty(t, warnings)
				return
			}
			require.Len(t, warnings, 1)
			require.Contains(t, warnings[0], c.want)
			require.Contains(t, warnings[0], "ok-to-stop")
		})
	}
}

package peering

import (
	"cmp"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

func TestRooksStatus(t *testing.T) {
	for name, c := range map[string]struct {
		status, want string
	}{
		"a healthy pool": {
			"{phase: Ready, observedGeneration: 2, mirroringStatus: {summary: {health: OK}}}", "",
		},
		"a pool before its reconcile": {
			"{phase: Ready, observedGeneration: 1, mirroringStatus: {summary: {health: OK}}}",
			"Rook hasn't reconciled the change yet",
		},
		"a pool whose import fails": {
			"{phase: Progressing, mirroringStatus: {summary: {health: OK}}}",
			"it isn't ready (phase: Progressing)",
		},
		"a pool before its first check": {"{phase: Ready}", "Rook hasn't checked the mirror yet"},
		"a pool without a connection": {
			"{phase: Ready, mirroringStatus: {summary: {health: ERROR, daemon_health: ERROR, image_health: OK}}}",
			"the mirroring health is ERROR (daemon: ERROR, images: OK)",
		},
		"a failed check": {
			"{phase: Ready, mirroringStatus: {details: timeout}}",
			"Rook's health check of the mirror failed: timeout",
		},
	} {
		t.Run(name, func(t *testing.T) {
			u := &unstructured.Unstructured{}
			require.NoError(t, yaml.Unmarshal([]byte("{kind: K, metadata: {generation: 2}, status: "+c.status+"}"), u))
			o, err := readMirrored(u)
			require.NoError(t, err)
			require.Equal(t, c.want, cmp.Or(o.reconcileProblem(), o.Status.Mirroring.problem(false)))
		})
	}
}

package connect

import (
	"cmp"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

func TestRooksStatus(t *testing.T) {
	peer := func(filesystem, site string, failures int) string {
		return fmt.Sprintf("{phase: Ready, mirroringStatus: {daemonsStatus: [{filesystems: [{name: %s, peers: "+
			"[{remote: {cluster_name: %s}, stats: {failure_count: %d, recovery_count: 1}}]}]}]}}",
			filesystem, site, failures)
	}
	for name, c := range map[string]struct {
		issued       Issued
		status, want string
	}{
		"a healthy pool": {
			ofPool, "{phase: Ready, observedGeneration: 2, mirroringStatus: {summary: {health: OK}}}", "",
		},
		"a pool before its reconcile": {
			ofPool, "{phase: Ready, observedGeneration: 1, mirroringStatus: {summary: {health: OK}}}",
			"Rook hasn't reconciled the change yet",
		},
		"a pool whose import fails": {
			ofPool, "{phase: Progressing, mirroringStatus: {summary: {health: OK}}}",
			"it isn't ready (phase: Progressing)",
		},
		"a pool before its first check": {ofPool, "{phase: Ready}", "Rook hasn't checked the mirror yet"},
		"a pool without a connection": {
			ofPool,
			"{phase: Ready, mirroringStatus: {summary: {health: ERROR, daemon_health: ERROR, image_health: OK}}}",
			"the mirroring health is ERROR (daemon: ERROR, images: OK)",
		},
		"a failed check": {
			ofFS, "{phase: Ready, mirroringStatus: {details: timeout}}",
			"Rook's health check of the mirror failed: timeout",
		},

		"a file system that has recovered": {ofFS, peer("files", "f-west", 1), ""},
		"a file system that fails": {
			ofFS, peer("files", "f-west", 3), "cephfs-mirror reports failed directories: 2",
		},
		"another peer":        {ofFS, peer("files", "f-north", 1), "cephfs-mirror doesn't list the peer yet"},
		"another file system": {ofFS, peer("other", "f-west", 1), "cephfs-mirror doesn't list the peer yet"},
	} {
		t.Run(name, func(t *testing.T) {
			u := &unstructured.Unstructured{}
			require.NoError(t, yaml.Unmarshal([]byte("{kind: K, metadata: {generation: 2}, status: "+c.status+"}"), u))
			o, err := readMirrored(u)
			require.NoError(t, err)
			require.Equal(t, c.want, cmp.Or(o.reconcileProblem(), o.Status.Mirroring.problem(c.issued)))
		})
	}
}

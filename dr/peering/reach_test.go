package peering

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
)

func TestReachFromTheMirrorDaemon(t *testing.T) {
	for name, c := range map[string]struct{ answer, want string }{
		"all daemons answer": {answer: `{"login":null,"failures":{}}`},
		"an OSD is behind a firewall": {
			`{"failures":{"192.168.1.11:6800":"timed out"}}`, "such as osd.0 at 192.168.1.11:6800 (timed out)",
		},
		"the cluster's own mons answer": {`{"login":"permission denied"}`, "don't accept its token"},
	} {
		t.Run(name, func(t *testing.T) {
			east, west := newTestSite(t, "east"), newTestSite(t, "west")
			west.create(`{apiVersion: v1, kind: Pod, metadata: {name: ready, labels: {app: rook-ceph-rbd-mirror}},
  status: {conditions: [{type: Ready, status: "True"}]}}`)
			plan := east.connect(west, Choices{From: "east"})
			link := plan.Links[0]
			link.importer.Exec = func(_ context.Context, _ corev1.Pod, in []byte, command ...string) ([]byte, error) {
				var request reachRequest
				require.NoError(t, json.Unmarshal(in, &request))
				require.Equal(t, []string{"192.168.1.11:6800"}, request.Addresses, "only the OSDs that are up")
				require.NotContains(t, fmt.Sprint(command), "key-east", "the audit log has the arguments")
				return []byte(c.answer), nil
			}
			err := link.CheckReach(t.Context())
			if c.want == "" {
				require.NoError(t, err)
				return
			}
			require.ErrorAs(t, err, &UnreachableError{})
			require.ErrorContains(t, err, c.want)
		})
	}
}

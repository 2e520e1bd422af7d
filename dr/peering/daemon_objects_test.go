package peering

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTokensInACephRBDMirrorAreRefused(t *testing.T) {
	for name, c := range map[string]struct{ spec, want string }{
		"no list":       {spec: "{count: 1}"},
		"an empty list": {spec: "{peers: {secretNames: []}}"},
		"a token": {
			spec: "{peers: {secretNames: [old]}}", want: "CephRBDMirror mirror in west lists old in the deprecated",
		},
	} {
		t.Run(name, func(t *testing.T) {
			east, west := newTestSite(t, "east"), newTestSite(t, "west")
			west.create("{apiVersion: ceph.rook.io/v1, kind: CephRBDMirror, metadata: {name: mirror}, spec: " +
				c.spec + "}")
			_, connectErr := east.plan(west, Choices{})
			_, disconnectErr := newRemoval(t.Context(), west.Issuer, &east.Issuer, "data")
			for _, err := range []error{connectErr, disconnectErr} {
				if c.want == "" {
					require.NoError(t, err)
				} else {
					require.ErrorContains(t, err, c.want)
				}
			}
		})
	}
}

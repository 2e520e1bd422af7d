package peering

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPoolPeer(t *testing.T) {
	for peer, want := range map[string]bool{
		`{"site_name": "f-west", "key": "old"}`:              true,
		`{"site_name": "renamed", "key": "` + testKey + `"}`: true,
		`{"site_name": "f-west", "direction": "tx-only"}`:    false,
		`{"site_name": "f-north", "key": "other"}`:           false,
	} {
		toolbox := Toolbox(func(context.Context, []byte, ...string) ([]byte, error) {
			return []byte(`{"peers": [` + peer + `]}`), nil
		})
		found, err := toolbox.poolPeer(t.Context(), "data", poolToken)
		require.NoError(t, err)
		require.Equal(t, want, found != nil, peer)
	}
}

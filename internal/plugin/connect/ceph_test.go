package connect

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFilesystemPeer(t *testing.T) {
	const ofRook = `{"u1": {"client_name": "client.mirror", "site_name": "f-west", "fs_name": "files"}}`
	const entry = `{"fsid": "f-west", "key": "` + testKey + `", "mon_host": "` + oldMons + `"}`
	for name, c := range map[string]struct {
		peers, entry string
		found        bool
		fails        string
	}{
		"the peer that Rook imported":         {peers: ofRook, entry: entry, found: true},
		"the entry of a peer that is no more": {peers: `{}`, entry: entry},
		"a peer in another cluster": {
			peers: `{"u1": {"client_name": "client.mirror", "site_name": "north", "fs_name": "files"}}`,
			entry: `{"fsid": "f-north"}`,
		},
		"the same target under another name": {
			peers: `{"u1": {"client_name": "client.admin", "site_name": "b", "fs_name": "files"}}`, entry: entry,
			fails: "peer_remove files u1",
		},
		"a peer without an entry": {peers: ofRook, fails: "peer_remove files u1"},
		"output that is not JSON": {peers: testKey, fails: "not the expected JSON"},
	} {
		t.Run(name, func(t *testing.T) {
			toolbox := Toolbox(func(_ context.Context, _ []byte, command ...string) ([]byte, error) {
				if slices.Contains(command, "peer_list") {
					return []byte(c.peers), nil
				}
				return json.Marshal(map[string]string{"cephfs/mirror/peer/files/u1": c.entry})
			})
			peer, err := toolbox.FilesystemPeer(t.Context(), "files", fsToken)
			require.Equal(t, c.fails != "", err != nil, "%v", err)
			require.Contains(t, fmt.Sprint(err), c.fails)
			require.NotContains(t, fmt.Sprint(err), testKey)
			require.Equal(t, c.found, peer != nil)
		})
	}
}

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

package peering

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// Toolbox runs a Ceph command as the admin in Rook's toolbox, and returns its standard output. The arguments end up in
// the API server's audit log, so a key must be passed through stdin. Errors never contain the standard output.
type Toolbox func(ctx context.Context, stdin []byte, command ...string) ([]byte, error)

// decode runs a command and decodes its JSON output. It drops the decoder's error, which could quote a key.
func (run Toolbox) decode(ctx context.Context, into any, command ...string) error {
	out, err := run(ctx, nil, command...)
	if err != nil {
		return err
	}
	if json.Unmarshal(out, into) != nil {
		return fmt.Errorf("the output of %q is not the expected JSON", command)
	}
	return nil
}

// poolPeer returns the key and the mons that Ceph has stored for the token's issuer, or nil if the issuer isn't a peer
// of the pool.
func (run Toolbox) poolPeer(ctx context.Context, pool string, token Token) (*Token, error) {
	peers, err := run.poolPeers(ctx, pool)
	if err != nil {
		return nil, err
	}
	for _, peer := range peers {
		// The site name is the fsid, unless an admin has changed it. A peer that this cluster only sends to has no key,
		// so it doesn't count as an imported token.
		isSameSite := peer.Site == token.field(fsidField) && peer.Key != ""
		hasSameKey := string(peer.Key) == token.field(keyField)
		if isSameSite || hasSameKey {
			return new(partialToken(string(peer.Key), peer.MonHost)), nil
		}
	}
	return nil, nil
}

// poolPeers returns the peers that Ceph has stored for the pool, including their keys and mons.
func (run Toolbox) poolPeers(ctx context.Context, pool string) ([]rbd.MirrorPeer, error) {
	var info rbd.MirrorPool
	if err := run.decode(ctx, &info, "rbd", "mirror", "pool", "info", "--all", "--format=json", pool); err != nil {
		return nil, err
	}
	return info.Peers, nil
}

package peering

import (
	"context"
	"encoding/json"
	"fmt"
)

// Toolbox runs a program of Ceph as the admin, and returns its standard output. The arguments go to the audit log of
// the API server, so a key belongs into stdin. An error does not contain the standard output.
type Toolbox func(ctx context.Context, stdin []byte, command ...string) ([]byte, error)

// decode runs a command and decodes its output, which can contain keys.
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

// poolPeer returns what Ceph has stored about the peer that a token leads to, or nil if the pool has no such peer.
func (run Toolbox) poolPeer(ctx context.Context, pool string, token Token) (*Token, error) {
	peers, err := run.poolPeers(ctx, pool)
	if err != nil {
		return nil, err
	}
	for _, stored := range peers {
		// The name of a site is its fsid, unless an admin has set another one. A peer that only receives has no key.
		isSameSite := stored.field(siteField) == token.field(fsidField) && stored.field(keyField) != ""
		if isSameSite || stored.field(keyField) == token.field(keyField) {
			return &stored, nil
		}
	}
	return nil, nil
}

// poolPeers returns what Ceph has stored about each peer of the pool.
func (run Toolbox) poolPeers(ctx context.Context, pool string) (peers []Token, err error) {
	var info struct {
		Peers []map[string]any `json:"peers"`
	}
	err = run.decode(ctx, &info, "rbd", "mirror", "pool", "info", "--all", "--format=json", pool)
	for _, fields := range info.Peers {
		peers = append(peers, Token{fields})
	}
	return peers, err
}

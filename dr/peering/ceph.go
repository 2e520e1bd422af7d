package peering

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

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

// poolPeer returns the peer that Ceph has stored for the token's issuer, or nil if there is none or it has no key. The
// latter is the case for a peer that only the issuer's rbd-mirror has added.
func (run Toolbox) poolPeer(ctx context.Context, pool string, token Token) (*rbd.MirrorPeer, error) {
	peers, err := run.poolPeers(ctx, pool)
	if err != nil {
		return nil, err
	}
	for _, peer := range peers {
		if isPeer(peer, token) && peer.Key != "" {
			return &peer, nil
		}
	}
	return nil, nil
}

// tokenOf returns the parts of a token that Ceph has stored for a peer.
func tokenOf(peer rbd.MirrorPeer) Token {
	return partialToken(string(peer.Key), peer.MonHost).with(clientIDField, strings.TrimPrefix(peer.User, "client."))
}

// setPeer changes the client or the direction of a peer. An import only sets them when it adds the peer.
func (s Site) setPeer(ctx context.Context, pool string, peer rbd.MirrorPeer, field, value string) error {
	_, err := s.Toolbox(ctx, nil, "rbd", "mirror", "pool", "peer", "set", pool, peer.UUID, field, value)
	if err != nil {
		return fmt.Errorf("set the %s of the peer of pool %s in %s: %w", field, pool, s.Name, err)
	}
	return nil
}

// setDirection gives all peers of a pool a direction.
func (s Site) setDirection(ctx context.Context, pool, direction string) error {
	peers, err := s.Toolbox.poolPeers(ctx, pool)
	if err != nil {
		return fmt.Errorf("read the peers of pool %s in %s: %w", pool, s.Name, err)
	}
	for _, peer := range peers {
		if peer.Direction == direction {
			continue
		}
		if err := s.setPeer(ctx, pool, peer, "direction", direction); err != nil {
			return err
		}
	}
	return nil
}

// poolPeers returns the peers that Ceph has stored for the pool, including their keys and mons.
func (run Toolbox) poolPeers(ctx context.Context, pool string) ([]rbd.MirrorPeer, error) {
	info, err := run.poolInfo(ctx, pool)
	return info.Peers, err
}

func (run Toolbox) poolInfo(ctx context.Context, pool string) (info rbd.MirrorPool, err error) {
	err = run.decode(ctx, &info, "rbd", "mirror", "pool", "info", "--all", "--format=json", pool)
	return info, err
}

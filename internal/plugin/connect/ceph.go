package connect

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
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

// Peer is what Ceph has stored about the peer of a pool or file system.
type Peer struct {
	// Token has the mons and the key.
	Token Token
	// configKey is where the mons store them for a file system.
	configKey string
}

// FilesystemPeer returns the peer of the file system that a token leads to, or nil if Ceph has none.
func (run Toolbox) FilesystemPeer(ctx context.Context, filesystem string, token Token) (*Peer, error) {
	var peers map[string]struct {
		User       string `json:"client_name"`
		Site       string `json:"site_name"`
		Filesystem string `json:"fs_name"`
	}
	if err := run.decode(ctx, &peers, "ceph", "fs", "snapshot", "mirror", "peer_list", filesystem); err != nil {
		return nil, err
	}
	// Disabling the mirror leaves the entries of its peers, so only those of listed peers count.
	prefix := "cephfs/mirror/peer/" + filesystem + "/"
	var entries map[string]string
	if err := run.decode(ctx, &entries, "ceph", "config-key", "dump", prefix); err != nil {
		return nil, err
	}
	for _, uuid := range slices.Sorted(maps.Keys(peers)) {
		peer := peers[uuid]
		stored, err := parseFields([]byte(entries[prefix+uuid]))
		isSameCluster := peer.Site == token.field(siteField) || stored.field(fsidField) == token.field(fsidField)
		if !isSameCluster || peer.Filesystem != token.field(filesystemField) {
			continue
		}
		if err != nil || peer.Site != token.field(siteField) || peer.User != token.field(userField) {
			// Rook would add a second peer that writes into the same file system.
			return nil, fmt.Errorf("peer %s of file system %s was not added with a token of Rook. Remove it in "+
				"the toolbox: %s", uuid, filesystem, advice.RemoveMirrorPeer(filesystem, uuid))
		}
		return &Peer{Token: stored, configKey: prefix + uuid}, nil
	}
	return nil, nil
}

// RenewFilesystemPeer gives the peer the mons and the key of the token. cephfs-mirror uses them after a restart. Ceph
// has no command for this: it ignores a second import, and peer_remove needs the old mons.
func (run Toolbox) RenewFilesystemPeer(ctx context.Context, peer Peer, token Token) error {
	renewed := peer.Token.WithMonHost(token.field(monHostField)).with(keyField, token.field(keyField))
	_, err := run(ctx, renewed.json(), "ceph", "config-key", "set", peer.configKey, "-i", "-")
	return err
}

// poolPeer returns the peer of the pool that a token leads to, or nil if Ceph has none.
func (run Toolbox) poolPeer(ctx context.Context, pool string, token Token) (*Peer, error) {
	peers, err := run.poolPeers(ctx, pool)
	if err != nil {
		return nil, err
	}
	for _, stored := range peers {
		// The name of a site is its fsid, unless an admin has set another one. A peer that only receives has no key.
		isSameSite := stored.field(siteField) == token.field(fsidField) && stored.field(keyField) != ""
		if isSameSite || stored.field(keyField) == token.field(keyField) {
			return &Peer{Token: stored}, nil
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

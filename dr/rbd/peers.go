package rbd

import (
	"context"
	"fmt"
	"slices"
)

// MirrorPool is the mirroring configuration of a pool, as printed by `rbd mirror pool info` in Ceph 18 and 20.
type MirrorPool struct {
	Mode string `json:"mode"`
	// Site is the name under which the peers list this cluster. A user who may not read that name, such as the volume
	// agent, gets the fsid instead.
	Site string `json:"site_name"`
	// MirrorUUID identifies the pool to its peers. The rbd program of Ceph 18 doesn't print it, so MirrorInfo adds it.
	MirrorUUID string       `json:"mirror_uuid,omitempty"`
	Peers      []MirrorPeer `json:"peers"`
}

// MirrorPeer is another cluster that a pool is mirrored to or from.
type MirrorPeer struct {
	// UUID identifies the peer in commands such as `rbd mirror pool peer remove`.
	UUID string `json:"uuid,omitempty"`
	// Site is the peer's fsid, unless an admin has given the site another name.
	Site string `json:"site_name"`
	// MirrorUUID is that of the peer's pool. It is empty until the peer's rbd-mirror has connected to this cluster.
	MirrorUUID string `json:"mirror_uuid,omitempty"`
	Direction  string `json:"direction"`
	// User is the peer's Ceph user, such as client.a, as which this cluster's rbd-mirror logs in.
	User string `json:"client_name,omitempty"`
	// MonHost and Key are what rbd-mirror needs to connect to the peer. Ceph only prints them with --all, and doesn't
	// have them for a peer that this cluster only sends to.
	MonHost string   `json:"mon_host,omitempty"`
	Key     CephXKey `json:"key,omitempty"`
}

// CephXKey is the secret key of a Ceph user, in base64. Convert it to a string to use it.
type CephXKey string

// Format implements fmt.Formatter, so that the key stays out of errors and logs even if a whole peer is printed.
func (CephXKey) Format(out fmt.State, _ rune) { fmt.Fprint(out, "KEY") }

// The values of MirrorPeer.Direction, from the point of view of the cluster that lists the peer. Rook accepts the same
// values in the Secret of a peer token.
const (
	OnlySends        = "tx-only"
	OnlyReceives     = "rx-only"
	SendsAndReceives = "rx-tx"
)

// IsOnly returns whether the pool has peers, and all of them have this direction.
func (p MirrorPool) IsOnly(direction string) bool {
	differs := func(peer MirrorPeer) bool { return peer.Direction != direction }
	return len(p.Peers) > 0 && !slices.ContainsFunc(p.Peers, differs)
}

// UsesSharedKey returns whether this cluster logs in to a peer of the pool as SharedPeerUser.
func (p MirrorPool) UsesSharedKey() bool {
	return slices.ContainsFunc(p.Peers,
		func(peer MirrorPeer) bool { return peer.User == SharedPeerUser && peer.Direction != OnlySends })
}

// PeerFor returns the entry under which the pool lists the other pool among its peers. Either the UUID or the name
// identifies it, because each of them can be unknown.
func (p MirrorPool) PeerFor(other MirrorPool) (MirrorPeer, bool) {
	for _, peer := range p.Peers {
		hasUUID := peer.MirrorUUID != "" && peer.MirrorUUID == other.MirrorUUID
		hasName := peer.Site != "" && peer.Site == other.Site
		if hasUUID || hasName {
			return peer, true
		}
	}
	return MirrorPeer{}, false
}

// Lists returns whether the pool has the other pool among its peers.
func (p MirrorPool) Lists(other MirrorPool) bool {
	_, found := p.PeerFor(other)
	return found
}

// IsMirrored returns whether mirroring is enabled for the pool, either for individual images or for all of them.
func (p MirrorPool) IsMirrored() bool { return p.Mode == "image" || p.Mode == "pool" }

// MirrorInfo returns the mirroring mode and the peers of the pool. A pool that doesn't exist isn't mirrored.
func (p Pool) MirrorInfo(ctx context.Context) (MirrorPool, error) {
	info, err := query[MirrorPool](ctx, p, "mirror", "pool", "info", p.Name)
	if HasNumber(err, NotFound) {
		return MirrorPool{Mode: "disabled"}, nil
	}
	if err != nil {
		return info, err
	}
	if info.IsMirrored() && info.MirrorUUID == "" {
		const key = "mirror_uuid"
		stored, err := p.Omap(ctx, "rbd_mirroring", key)
		if err != nil {
			return info, err
		}
		info.MirrorUUID = stored[key]
	}
	return info, nil
}

// Callouts returns the problems that the mirror daemons of the pool report, for example that they can't connect to the
// peer. Ceph doesn't show these in the status of an image.
func (p Pool) Callouts(ctx context.Context) ([]string, error) {
	status, err := query[struct {
		Daemons []struct {
			Callouts []string `json:"callouts"`
		} `json:"daemons"`
	}](ctx, p, "mirror", "pool", "status", "--verbose", p.Name)
	var callouts []string
	for _, daemon := range status.Daemons {
		callouts = append(callouts, daemon.Callouts...)
	}
	return callouts, err
}

// Transfers returns the number of images in all pools of a Ceph cluster that are in the middle of receiving a snapshot.
func Transfers(ctx context.Context, call Caller) (int, error) {
	return ask[int](ctx, Pool{Call: call}, "transfers")
}

// PeersAreGone returns whether no mon answers of any peer that sends images to a Ceph cluster. That takes about three
// seconds if they don't. It returns false if the addresses of a peer are unknown.
func PeersAreGone(ctx context.Context, call Caller) (bool, error) {
	return ask[bool](ctx, Pool{Call: call}, "peers_are_gone")
}

// Blocklist shuts clients out of a Ceph cluster for an hour, and so ends their watches. Each address has to be that of
// a single Client, with its nonce. It refuses a bare IP address, which many clients can share.
func Blocklist(ctx context.Context, call Caller, addresses []string) error {
	return Pool{Call: call}.do(ctx, "blocklist", addresses)
}

// Mons returns the current addresses of the mons of a Ceph cluster, each in a form such as v2:192.0.2.1:3300.
func Mons(ctx context.Context, call Caller) ([]string, error) {
	return ask[[]string](ctx, Pool{Call: call}, "mons")
}

package rbd

import (
	"context"
	"maps"
	"slices"
	"strings"
)

// SharedPeerUser is the Ceph user in the peer tokens that Ceph and Rook create. It can read and write all pools.
const SharedPeerUser = "client.rbd-mirror-peer"

// peerClientPrefix begins the name of each CephClient that connect creates for a peer's rbd-mirror.
const peerClientPrefix = "rook-clusterset-peer-"

// PeerClient returns the name of the CephClient with which the peer of a pool logs in. Ceph's name for that user has
// the prefix "client.".
func PeerClient(pool string) string { return peerClientPrefix + pool }

// PeerCaps returns the least caps, by the type of daemon, with which a peer's rbd-mirror can copy the snapshots of a
// pool whose images have these data pools (seen with Ceph 18.2.7 and 20.2.4). The daemon reads the site's name,
// reports its status in the rbd_mirroring object, and watches and updates the header of each image.
func PeerCaps(pool string, dataPools []string) map[string]string {
	caps := ReaderCaps(append([]string{pool}, dataPools...))
	caps["mon"] += `, allow command "config-key get" with key=rbd/mirror/site_name`
	for _, prefix := range []string{"rbd_mirroring", "rbd_header."} {
		caps["osd"] += ", allow rwx pool=" + pool + " object_prefix " + prefix
	}
	return caps
}

// ReaderCaps returns the caps, by the type of daemon, of a key that can read the pools and can't write anything. Ceph's
// rbd-read-only profile is more than that, because it is meant for clients that clone an image.
func ReaderCaps(pools []string) map[string]string {
	var grants []string
	for _, pool := range slices.Compact(slices.Sorted(slices.Values(pools))) {
		grants = append(grants, readGrant(pool))
	}
	return map[string]string{"mon": "allow r", "osd": strings.Join(grants, ", ")}
}

func readGrant(pool string) string { return "allow r class-read pool=" + pool }

// PeerAccess is what a Ceph cluster knows about the keys that its peers have.
type PeerAccess struct {
	// OSDCaps has the caps of the users of PeerClient, by Ceph's name for them.
	OSDCaps map[string]string `json:"osdCaps"`
	// SendingPools are the pools that have a peer which fetches images from them, unless the way back is closed.
	SendingPools []string `json:"sendingPools"`
	// HasSharedUser is true if SharedPeerUser exists. WasSharedKeySeen is true if its key hasn't changed since the last
	// call of NoteSharedKeySeen.
	HasSharedUser    bool `json:"hasSharedUser"`
	WasSharedKeySeen bool `json:"wasSharedKeySeen"`
}

// HasOwnKey returns whether the peer of a pool has a user of its own.
func (a PeerAccess) HasOwnKey(pool string) bool {
	_, exists := a.OSDCaps["client."+PeerClient(pool)]
	return exists
}

// PoolsWithOwnKey returns the sorted pools for which HasOwnKey is true.
func (a PeerAccess) PoolsWithOwnKey() (pools []string) {
	for _, user := range slices.Sorted(maps.Keys(a.OSDCaps)) {
		pools = append(pools, strings.TrimPrefix(user, "client."+peerClientPrefix))
	}
	return pools
}

// HidesDataPool returns whether the peer of a pool has a user of its own that can't read the data pool.
func (a PeerAccess) HidesDataPool(pool, dataPool string) bool {
	grants := strings.Split(a.OSDCaps["client."+PeerClient(pool)], ", ")
	return a.HasOwnKey(pool) && !slices.Contains(grants, readGrant(dataPool))
}

// PoolsWithSharedKey returns the pools whose peers must be using SharedPeerUser, because they have no user of their
// own.
func (a PeerAccess) PoolsWithSharedKey() []string {
	if !a.HasSharedUser {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(a.SendingPools), a.HasOwnKey)
}

// IsSharedKeyExposed returns whether a peer has, or has had, the present key of SharedPeerUser.
func (a PeerAccess) IsSharedKeyExposed() bool {
	return a.WasSharedKeySeen || len(a.PoolsWithSharedKey()) > 0
}

// ReadPeerAccess returns the PeerAccess of a Ceph cluster. It needs Ceph's admin, as the next two functions do.
func ReadPeerAccess(ctx context.Context, call Caller) (PeerAccess, error) {
	return ask[PeerAccess](ctx, Pool{Call: call}, "peer_access", "client."+peerClientPrefix)
}

// NoteSharedKeySeen records that a peer has seen the present key of SharedPeerUser. The mons only store a hash.
func NoteSharedKeySeen(ctx context.Context, call Caller) error {
	return Pool{Call: call}.do(ctx, "note_shared_key_seen")
}

// EndSessions makes the OSDs refuse the clients that are logged in as a user, such as client.a, and returns their
// number. Deleting a user isn't enough, because Ceph only looks at its key when a client logs in.
func EndSessions(ctx context.Context, call Caller, user string) (int, error) {
	return ask[int](ctx, Pool{Call: call}, "end_sessions", user)
}

// IsWayBackClosed returns whether the pool is marked as one that its peer isn't meant to have a key for.
//
// Ceph's own direction rx-only can't serve as that mark. In such a pool, the copy of a demotion isn't linked to the
// peer, so after a planned failover the peer would find a split-brain
// (findings/one-way-mirror-cannot-be-reversed.sh).
func (p Pool) IsWayBackClosed(ctx context.Context) (bool, error) {
	return ask[bool](ctx, p, "is_way_back_closed")
}

// MarkWayBack sets or removes the mark of IsWayBackClosed, even in a full pool. It doesn't affect any key.
func (p Pool) MarkWayBack(ctx context.Context, isClosed bool) error {
	return p.do(ctx, "mark_way_back", isClosed)
}

// MirrorNeeds is what a peer needs for the mirrored images of a pool, beyond access to that pool.
type MirrorNeeds struct {
	// DataPools are the other pools in which these images keep their data.
	DataPools []string `json:"dataPools"`
	// Journaled are the images that are mirrored with a journal, to which the peer has to write.
	Journaled []string `json:"journaled"`
}

// MirrorNeeds opens each mirrored image of the pool, in all RADOS namespaces.
func (p Pool) MirrorNeeds(ctx context.Context) (MirrorNeeds, error) {
	return ask[MirrorNeeds](ctx, p, "mirror_needs")
}

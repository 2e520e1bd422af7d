package rbd

import "slices"

// MirrorPool is the JSON of rbd mirror pool info (Ceph 18 and 20).
type MirrorPool struct {
	Mode string `json:"mode"`
	// Site is the name under which the peers list this cluster.
	Site  string       `json:"site_name"`
	Peers []MirrorPeer `json:"peers"`
}

type MirrorPeer struct {
	Site      string `json:"site_name"`
	Direction string `json:"direction"`
}

// The directions of a peer in a one-way mirror, as the cluster sees it that lists the peer.
const (
	OnlySends    = "tx-only"
	OnlyReceives = "rx-only"
)

func (p MirrorPool) Lists(other MirrorPool) bool {
	return slices.ContainsFunc(p.Peers, func(peer MirrorPeer) bool { return peer.Site == other.Site })
}

func (p MirrorPool) IsMirrored() bool { return p.Mode == "image" || p.Mode == "pool" }

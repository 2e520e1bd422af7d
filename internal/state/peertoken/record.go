// Package peertoken records which mon addresses and which key generation each peer was given in its bootstrap token,
// and detects tokens that are about to stop working. It never handles the tokens or keys themselves, so the manager can
// use it without reading Secrets.
package peertoken

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"
)

// Record describes a token of this cluster that a peer has stored.
type Record struct {
	// Peer is the name of the cluster that has the token.
	Peer string `json:"peer"`
	// Pool is the name of the CephBlockPool.
	Pool string `json:"pool"`
	// Mons are the addresses and ports in the token. A mon that serves msgr1 and msgr2 has two entries.
	Mons []netip.AddrPort `json:"mons"`
	// KeyGeneration is the generation of the key at the time when the token was copied (see the KeyGeneration
	// function).
	KeyGeneration int64 `json:"keyGeneration,omitempty"`
}

var invalidInKey = regexp.MustCompile(`[^-._a-zA-Z0-9]`)

// Key returns the key of the record in the ConfigMap, such as west.pool.replicapool.
func (r Record) Key() string {
	key := invalidInKey.ReplaceAllString(r.Peer+".pool."+r.Pool, "-")
	// A name that is too long, such as the ARN of a cluster, is cut at the front, because its end is the most specific
	// part.
	return strings.TrimLeft(key[max(0, len(key)-validation.DNS1123SubdomainMaxLength):], ".")
}

// String describes the token in a phrase that can be the subject of a sentence.
func (r Record) String() string {
	return fmt.Sprintf("the token of pool %s in peer %s", r.Pool, r.Peer)
}

func parse(value string) (Record, error) {
	var r Record
	if err := json.Unmarshal([]byte(value), &r); err != nil {
		return Record{}, errors.New("the value isn't a JSON record")
	}
	if len(r.Mons) == 0 {
		return Record{}, errors.New("the mons field is empty")
	}
	return r, nil
}

// The default ports of a mon.
const (
	msgr2Port = 3300
	msgr1Port = 6789
)

// monAddress matches an entry of a mon_host: an IPv4 address or an IPv6 address in brackets, each with an optional
// port, or a bare IPv6 address.
var monAddress = regexp.MustCompile(
	`(?:\d+\.\d+\.\d+\.\d+|\[[0-9a-fA-F]*:[0-9a-fA-F:]*\])(?::\d+)?|[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:]*`)

var protocol = regexp.MustCompile(`\b(?:v1|v2|any):`)

// MonsOf returns the sorted addresses and ports in a mon_host, such as [v2:242.0.0.1:3300/0,v1:242.0.0.1:6789/0]. An
// address without a port has both default ports, as in Ceph. Host names are omitted.
func MonsOf(monHost string) []netip.AddrPort {
	var mons []netip.AddrPort
	for _, text := range monAddress.FindAllString(protocol.ReplaceAllString(monHost, ""), -1) {
		if mon, err := netip.ParseAddrPort(text); err == nil {
			mons = append(mons, mon)
		} else if address, err := netip.ParseAddr(strings.Trim(text, "[]")); err == nil {
			mons = append(mons, netip.AddrPortFrom(address, msgr2Port), netip.AddrPortFrom(address, msgr1Port))
		}
	}
	slices.SortFunc(mons, netip.AddrPort.Compare)
	return slices.Compact(mons)
}

// KeyGenerationField is the path that KeyGeneration reads (read in Rook 1.20.6).
var KeyGenerationField = []string{"status", "cephx", "rbdMirrorPeer", "keyGeneration"}

// KeyGeneration returns the generation of the key in the tokens of pools. Rook raises it with each rotation, which
// makes all copies of the token invalid. It is zero for a CephCluster of Rook 1.17 or older.
func KeyGeneration(cephCluster *unstructured.Unstructured) int64 {
	generation, _, _ := unstructured.NestedInt64(cephCluster.Object, KeyGenerationField...)
	return generation
}

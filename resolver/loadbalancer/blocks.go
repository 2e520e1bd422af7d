package loadbalancer

import (
	"encoding/binary"
	"math/bits"
	"net/netip"
	"strconv"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// The blocks of a range, as offsets from its origin. They can never change, because daemons keep their addresses across
// releases. Offset 0 is unused: many networks reserve their first address.
const (
	firstMon = 1
	// firstShared begins the block that mgrs and MDS daemons share.
	firstShared = 11
	// firstOSD is the offset of OSD 0. The block ends with the range.
	firstOSD = 32
	// minHostBits gives the smallest range, which has 64 addresses.
	minHostBits = 6
)

// The sizes of the fixed blocks. Rook runs at most nine mons, and one more during a failover.
const (
	monAddresses    = firstShared - firstMon
	sharedAddresses = firstOSD - firstShared
)

// layout gives each offset an address in the range of a namespace.
//
// The address at an offset is the origin XOR the offset. The origin is the first address of the range that the cluster
// began with, and in that range XOR is an addition. Unlike an addition, it stays inside of any wider range. So a range
// can grow in both directions, and no address changes.
type layout struct {
	Prefix netip.Prefix
	origin netip.Addr
}

// OSDs returns how many OSD IDs have an address, beginning with 0.
func (r layout) OSDs() uint64 { return 1<<min(hostBits(r.Prefix), 32) - firstOSD }

// at returns the address at the offset, or false if it is outside of the range.
func (r layout) at(offset uint32) (netip.Addr, bool) {
	address := xor(r.origin, offset)
	return address, r.Prefix.Contains(address)
}

// isFor returns whether the daemon can have the address.
func (r layout) isFor(daemon rook.Daemon, address netip.Addr) bool {
	origin, fits := originOf(daemon, address)
	return fits && origin == r.origin && r.Prefix.Contains(address)
}

// block returns the first offset that the daemon can have, and the one after the last.
func block(daemon rook.Daemon) (first, end uint32) {
	switch daemon.Type {
	case rook.Mon:
		return firstMon, firstShared
	case rook.OSD:
		// An ID has at most nine digits.
		id, _ := strconv.ParseUint(daemon.ID, 10, 30)
		offset := firstOSD + uint32(id)
		return offset, offset + 1
	case rook.MDS, rook.Mgr:
	}
	return firstShared, firstOSD
}

// originOf returns the origin of the range in which the daemon has this address. It returns false if no range gives the
// address to this daemon.
func originOf(daemon rook.Daemon, address netip.Addr) (netip.Addr, bool) {
	if !address.IsValid() {
		return netip.Addr{}, false
	}
	first, end := block(daemon)
	for offset := first; offset < end; offset++ {
		if origin := xor(address, offset); origin.As16()[15]%(1<<minHostBits) == 0 {
			return origin, true
		}
	}
	return netip.Addr{}, false
}

// bitsFor returns the number of host bits of the smallest range that has an address for the daemon.
func bitsFor(daemon rook.Daemon) int {
	_, end := block(daemon)
	return max(minHostBits, bits.Len32(end-1))
}

// widened returns the smallest range that contains the prefix and the address, which have the same family.
func widened(prefix netip.Prefix, address netip.Addr) netip.Prefix {
	for !prefix.Contains(address) && prefix.Bits() > 0 {
		prefix = netip.PrefixFrom(prefix.Addr(), prefix.Bits()-1).Masked()
	}
	return prefix
}

// covers returns whether the outer range has all addresses of the inner one.
func covers(outer, inner netip.Prefix) bool {
	return outer.Bits() <= inner.Bits() && outer.Contains(inner.Addr())
}

func hostBits(prefix netip.Prefix) int { return prefix.Addr().BitLen() - prefix.Bits() }

func xor(address netip.Addr, offset uint32) netip.Addr {
	bytes := address.As16()
	binary.BigEndian.PutUint32(bytes[12:], binary.BigEndian.Uint32(bytes[12:])^offset)
	return netip.AddrFrom16(bytes).Unmap()
}

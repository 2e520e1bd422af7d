package iprange

import (
	"encoding/binary"
	"math/bits"
	"net/netip"
	"strconv"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// A range is divided into blocks for the types of daemons. These constants are the offsets at which the blocks start,
// relative to the range's origin. They must never change, because daemons keep their addresses across releases. Offset
// 0 is unused, because many networks reserve their first address.
const (
	firstMon = 1
	// firstShared is the start of the block that mgrs and MDS daemons share.
	firstShared = 11
	// firstOSD is the offset of OSD 0. The block for OSDs extends to the end of the range.
	firstOSD = 32
	// minHostBits defines the smallest allowed range, which has 64 addresses.
	minHostBits = 6
)

// The sizes of the fixed blocks. Rook runs at most nine mons, plus one during a failover.
const (
	monAddresses    = firstShared - firstMon
	sharedAddresses = firstOSD - firstShared
)

// layout maps offsets to addresses in the range of a namespace.
//
// The origin is the first address of the range that the namespace started with, and the address at an offset is origin
// XOR offset. Within the original range, that is the same as adding the offset. But unlike a sum, the result also stays
// within any wider range that contains the original one. So a range can grow in either direction without changing any
// address.
type layout struct {
	Prefix netip.Prefix
	origin netip.Addr
}

// OSDs returns how many OSD IDs, counting from 0, have an address in the range.
func (r layout) OSDs() uint64 { return 1<<min(hostBits(r.Prefix), 32) - firstOSD }

// at returns the address at an offset, and whether that address is within the range.
func (r layout) at(offset uint32) (netip.Addr, bool) {
	address := xor(r.origin, offset)
	return address, r.Prefix.Contains(address)
}

// isFor returns whether the address is in the range and belongs to the daemon's block.
func (r layout) isFor(daemon rook.Daemon, address netip.Addr) bool {
	origin, fits := originOf(daemon, address)
	return fits && origin == r.origin && r.Prefix.Contains(address)
}

// block returns the offsets that the daemon may use, from first up to but excluding end. An OSD has exactly one, which
// follows from its ID.
func block(daemon rook.Daemon) (first, end uint32) {
	switch daemon.Type {
	case rook.Mon:
		return firstMon, firstShared
	case rook.OSD:
		// An OSD's ID has at most nine digits, so it fits in 30 bits.
		id, _ := strconv.ParseUint(daemon.ID, 10, 30)
		offset := firstOSD + uint32(id)
		return offset, offset + 1
	case rook.MDS, rook.Mgr:
	}
	return firstShared, firstOSD
}

// originOf works out the origin of a range from an address that a daemon has in it. It returns false if no range could
// give this address to this daemon.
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

// bitsFor returns the number of host bits in the smallest range that has room for the daemon.
func bitsFor(daemon rook.Daemon) int {
	_, end := block(daemon)
	return max(minHostBits, bits.Len32(end-1))
}

// widened returns the smallest range that contains both the prefix and the address. They must be of the same IP family.
func widened(prefix netip.Prefix, address netip.Addr) netip.Prefix {
	for !prefix.Contains(address) && prefix.Bits() > 0 {
		prefix = netip.PrefixFrom(prefix.Addr(), prefix.Bits()-1).Masked()
	}
	return prefix
}

// covers returns whether outer contains every address of inner.
func covers(outer, inner netip.Prefix) bool {
	return outer.Bits() <= inner.Bits() && outer.Contains(inner.Addr())
}

func hostBits(prefix netip.Prefix) int { return prefix.Addr().BitLen() - prefix.Bits() }

func xor(address netip.Addr, offset uint32) netip.Addr {
	bytes := address.As16()
	binary.BigEndian.PutUint32(bytes[12:], binary.BigEndian.Uint32(bytes[12:])^offset)
	return netip.AddrFrom16(bytes).Unmap()
}

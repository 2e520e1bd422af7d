package mcsstandin

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"sync"
)

// egressAddresses is the number of addresses at the start of the range that Globalnet uses for egress.
const egressAddresses = 8

// errExhausted has the text of Submariner.
var errExhausted = errors.New("insufficient IPs available for allocation")

// pool allocates addresses like Submariner: from the end of the range. A released address is
// reused at once, unless fresh is set.
type pool struct {
	mu          sync.Mutex
	first, last netip.Addr
	used        map[netip.Addr]bool
	fresh       bool
}

func newPool(prefix netip.Prefix, fresh bool) *pool {
	network := prefix.Masked().Addr()
	bytes := network.As4()
	binary.BigEndian.PutUint32(bytes[:], binary.BigEndian.Uint32(bytes[:])|(1<<(32-prefix.Bits())-1))
	return &pool{first: network.Next(), last: netip.AddrFrom4(bytes).Prev(), used: map[netip.Addr]bool{}, fresh: fresh}
}

// Draw allocates the highest free address.
func (p *pool) Draw() (netip.Addr, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for a := p.last; !a.Less(p.first); a = a.Prev() {
		if !p.used[a] {
			p.used[a] = true
			return a, nil
		}
	}
	return netip.Addr{}, errExhausted
}

// Reserve allocates a given address.
func (p *pool) Reserve(a netip.Addr) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !a.Is4() || p.used[a] {
		return fmt.Errorf("requested IP %s already allocated", a)
	}
	p.used[a] = true
	return nil
}

// Free releases an address.
func (p *pool) Free(a netip.Addr) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.fresh {
		delete(p.used, a)
	}
}

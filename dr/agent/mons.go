package agent

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// peerMons follows the mons of the other cluster. Rook replaces a mon that fails with one at a new address, so after
// some months none of the addresses that connect has stored may be left. The record is kept in the agent's own pool,
// so that it survives a restart.
type peerMons struct {
	pool   *volume.Side
	record *records.Mons
}

// extend adds the known addresses to those that connect has stored.
func (m *peerMons) extend(ctx context.Context, given access) access {
	if m.record == nil {
		// If the pool can't be read, the round fails anyway.
		if stored, _, err := records.PeerMons.Get(ctx, m.pool, ""); err == nil {
			m.record = &stored
		}
	}
	if m.record != nil && m.record.Given == given.monHost {
		given.monHost = strings.Join(append(validAddresses(m.record.Addresses), given.monHost), ",")
	}
	return given
}

// learn asks the peer for its mons, and stores them if they have changed.
func (m *peerMons) learn(ctx context.Context, given access, peer rbd.Caller) error {
	addresses, err := rbd.Mons(ctx, peer)
	if err != nil {
		return fmt.Errorf("list the mons of the other cluster: %w", err)
	}
	record := records.Mons{Given: given.monHost, Addresses: validAddresses(addresses)}
	if m.record != nil && m.record.Given == record.Given && slices.Equal(m.record.Addresses, record.Addresses) {
		return nil
	}
	if err := records.PeerMons.Put(ctx, m.pool, "", record); err != nil {
		return fmt.Errorf("store the mons of the other cluster: %w", err)
	}
	m.record = &record
	return nil
}

// validAddresses returns the addresses that have a form such as v2:192.0.2.1:3300, in ascending order.
func validAddresses(all []string) []string {
	return slices.DeleteFunc(slices.Sorted(slices.Values(all)), func(address string) bool {
		protocol, endpoint, _ := strings.Cut(address, ":")
		parsed, err := netip.ParseAddrPort(endpoint)
		isKnownProtocol := protocol == "v1" || protocol == "v2"
		return err != nil || parsed.Addr().Zone() != "" || !isKnownProtocol
	})
}

// Package inventory has what is known about a CephCluster, its daemons and their exports, and the state that follows
// from it. Its functions are pure: no client, no clock, no log.
package inventory

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Daemon is the known state of one daemon.
type Daemon struct {
	Daemon rook.Daemon
	Export Export
	// Deployed is true if the daemon has a Deployment. Address is the address that it advertises there.
	Deployed bool
	Address  netip.Addr
	// Floating is true for a mon that Rook moves between nodes. It has no ServiceExport.
	Floating bool
	// Stopped is true if the Deployment is scaled to 0.
	Stopped bool
	// Disabled is true if the namespace does not enable the type of the daemon or rolls back, or the network does not
	// support it.
	Disabled bool
	// Replacing is true for the mons in a failover: the one that Rook stopped, and the new one. Only a snapshot
	// contains it.
	Replacing bool
	// Foreign is true if the address is neither a ClusterIP of the daemon nor a global IP of this cluster.
	Foreign bool
	// Rollout is the state of the Deployment.
	Rollout    Rollout
	ClusterIPs []netip.Addr
	// Port is the port under which Rook lists the mon (see MonPort), and ServiceOwner the UID of the CephCluster that
	// owns the Service. Both can be zero.
	Port         uint16
	ServiceOwner types.UID
	// InUseMessage names the other daemon that uses the global IP of the export, or is empty.
	InUseBy string
	// Listed is the address in Rook's mon endpoints. It is invalid if the daemon is not listed.
	Listed netip.Addr
	// Denial is the write for this daemon that the API server denies, or nil. Only a snapshot contains it.
	Denial *Denial
	// Move is the move of the mon that is under way, or nil.
	Move *Move
	// Fallback is the Service by which the leader serves the address of the daemon, or nil. Only a snapshot contains
	// it.
	Fallback *corev1.Service
	// Recorded is the last known global IP of a new daemon, if the sources were asked again.
	Recorded netip.Addr
}

// ActualAddress returns the address at which the mon answers, or will answer. It returns false if the address is not
// known yet, and for a floating mon.
func (m Daemon) ActualAddress() (netip.Addr, bool) {
	var address netip.Addr
	switch {
	case m.Floating:
	case m.Move != nil:
		address = m.Move.To
	case m.Address.IsValid():
		address = m.Address
	case m.Export.Advertised.IsValid():
		address = m.Export.Advertised
	case !m.Deployed && m.Export.Ready() && m.InUseBy == "":
		address = m.Export.GlobalIP
	}
	return address, address.IsValid()
}

// KeepsClusterIP returns whether the daemon is a mon that was created with its ClusterIP, which is not its global IP.
func (m Daemon) KeepsClusterIP() bool {
	at, _ := m.ActualAddress()
	isAtClusterIP := at != m.Export.GlobalIP && slices.Contains(m.ClusterIPs, at)
	return m.Floating || (m.Daemon.Type == rook.Mon && isAtClusterIP)
}

// AtGlobalIP returns whether the daemon advertises its global IP.
func (m Daemon) AtGlobalIP() bool {
	return m.Deployed && m.Move == nil && m.Address.IsValid() && m.Address == m.Export.GlobalIP
}

// AdvertisesGlobalIP returns whether the Deployment has a global IP, given their ranges. It needs no record. If the
// ranges are unknown, each address counts that is not a ClusterIP of the daemon.
func (m Daemon) AdvertisesGlobalIP(global []netip.Prefix) bool {
	if !m.Address.IsValid() || m.Rollout.HostNetwork {
		return false
	}
	if len(global) > 0 {
		return slices.ContainsFunc(global, func(r netip.Prefix) bool { return r.Contains(m.Address) })
	}
	return len(m.ClusterIPs) > 0 && !slices.Contains(m.ClusterIPs, m.Address)
}

// HasNewGlobalIP returns whether the next update of the daemon replaces one global IP by another.
func (m Daemon) HasNewGlobalIP() bool {
	return m.Daemon.Type != rook.Mon && m.Address.IsValid() && m.Export.Ready() && m.Address != m.Export.GlobalIP
}

// SetForeign sets Foreign, given the ranges of global IPs. It is false if they are unknown.
func (m *Daemon) SetForeign(global []netip.Prefix) {
	isGlobal := len(global) == 0 ||
		slices.ContainsFunc(global, func(r netip.Prefix) bool { return r.Contains(m.Address) })
	// A daemon whose Service was lost can still be at its old ClusterIP.
	m.Foreign = m.Deployed && m.Address.IsValid() && len(m.ClusterIPs) > 0 && !isGlobal &&
		!slices.Contains(m.ClusterIPs, m.Address)
}

// Filter returns the daemons that match.
func Filter(daemons []Daemon, matches func(Daemon) bool) (found []Daemon) {
	for _, d := range daemons {
		if matches(d) {
			found = append(found, d)
		}
	}
	return found
}

// SetReplacing sets Replacing. In a failover, one mon is stopped until the new one is in the quorum and in Rook's mon
// endpoints.
func SetReplacing(daemons []Daemon) {
	stopped := len(Filter(daemons, func(d Daemon) bool { return d.Daemon.Type == rook.Mon && d.Stopped }))
	for i := range daemons {
		d := &daemons[i]
		// A listed mon that was created before has lost its Deployment, which is no part of the failover.
		isNew := !d.Deployed && !d.Export.Advertised.IsValid()
		d.Replacing = stopped == 1 && d.Daemon.Type == rook.Mon && (d.Stopped || isNew || !d.Listed.IsValid())
	}
}

// Obstacle returns why a new mon has no address, in a clause that can follow a colon.
func (m Daemon) Obstacle(d rook.Daemon) string {
	if m.InUseBy != "" {
		return InUseMessage(m.Export.GlobalIP, m.InUseBy)
	}
	_, why := m.Export.Obstacle(d)
	return why
}

// AddressLost returns why a new mon no longer has the address that it had before, or nil.
func (m Daemon) AddressLost(before Daemon) error {
	_, was := before.ActualAddress()
	if _, known := m.ActualAddress(); known || !was {
		return nil
	}
	return errors.New(m.Obstacle(m.Daemon))
}

// InUseMessage returns the clause which says that another daemon advertises the address.
func InUseMessage(address netip.Addr, otherDaemon string) string {
	return fmt.Sprintf("it %s, %s, which is that of %s", reason.UsedByAnother.Sentence(), address, otherDaemon)
}

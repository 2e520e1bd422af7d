// Package inventory has what is known about a CephCluster, its daemons and their exports, and the state that follows
// from it. Its functions are pure: no client, no clock, no log.
package inventory

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Observed is what the objects of one daemon show. Admission and the exporter read it without the other daemons.
type Observed struct {
	Daemon rook.Daemon
	Export Export
	// Deployed is true if the daemon has a Deployment. Address is the address that it advertises there.
	Deployed bool
	Address  netip.Addr
	// Floating is true for a mon that Rook moves between nodes. It has no export.
	Floating bool
	// Stopped is true if the Deployment is scaled to 0.
	Stopped bool
	// Rollout is the state of the Deployment.
	Rollout    Rollout
	ClusterIPs []netip.Addr
	// Port is the port under which Rook lists the mon (see MonPort), and ServiceOwner the UID of the CephCluster that
	// owns the Service. Both can be zero.
	Port         uint16
	ServiceOwner types.UID
	// InUseBy names the other daemon that uses the global IP of the export, if the sources were asked again.
	InUseBy string
	// Move is the move of the mon that is under way, or nil.
	Move *Move
	// Recorded is the last known global IP of a new daemon, if the sources were asked again.
	Recorded netip.Addr
}

// ActualAddress returns the address at which the mon answers, or will answer. It returns false if the address is not
// known yet, and for a floating mon.
func (m Observed) ActualAddress() (netip.Addr, bool) {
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
func (m Observed) KeepsClusterIP() bool {
	at, _ := m.ActualAddress()
	isAtClusterIP := at != m.Export.GlobalIP && slices.Contains(m.ClusterIPs, at)
	return m.Floating || (m.Daemon.Type == rook.Mon && isAtClusterIP)
}

// AtGlobalIP returns whether the daemon advertises its global IP.
func (m Observed) AtGlobalIP() bool {
	return m.Deployed && m.Move == nil && m.Address.IsValid() && m.Address == m.Export.GlobalIP
}

// AdvertisesGlobalIP returns whether the Deployment has a global IP, given their ranges. It needs no record. If the
// ranges are unknown, each address counts that is not a ClusterIP of the daemon.
func (m Observed) AdvertisesGlobalIP(global []netip.Prefix) bool {
	if !m.Address.IsValid() || m.Rollout.HostNetwork {
		return false
	}
	if len(global) > 0 {
		return slices.ContainsFunc(global, func(r netip.Prefix) bool { return r.Contains(m.Address) })
	}
	return len(m.ClusterIPs) > 0 && !slices.Contains(m.ClusterIPs, m.Address)
}

// HasNewGlobalIP returns whether the next update of the daemon replaces one global IP by another.
func (m Observed) HasNewGlobalIP() bool {
	return m.Daemon.Type != rook.Mon && m.Address.IsValid() && m.Export.Ready() && m.Address != m.Export.GlobalIP
}

// Obstacle returns why a new mon has no address, in a clause that can follow a colon.
func (m Observed) Obstacle(d rook.Daemon) string {
	if m.InUseBy != "" {
		return InUseMessage(m.Export.GlobalIP, m.InUseBy)
	}
	_, why := m.Export.Obstacle(d)
	return why
}

// AddressLost returns why a new mon no longer has the address that it had before, or nil.
func (m Observed) AddressLost(before Observed) error {
	_, was := before.ActualAddress()
	if _, known := m.ActualAddress(); known || !was {
		return nil
	}
	return errors.New(m.Obstacle(m.Daemon))
}

// InUseMessage returns the clause which says that another daemon advertises the address.
func InUseMessage(address netip.Addr, otherDaemon string) string {
	return fmt.Sprintf("it %s, %s, which belongs to %s", reason.UsedByAnother.Sentence(), address, otherDaemon)
}

// HasDrifted returns whether a daemon advertises a global IP that its export no longer has.
func (m Observed) HasDrifted() bool {
	return m.Address.IsValid() && !m.KeepsClusterIP() && m.Export.Ready() && m.Address != m.Export.GlobalIP
}

// IsUnconfirmed returns whether a migration has given an OSD, MDS or mgr its global IP, and has yet to see that it
// works there.
func (m Observed) IsUnconfirmed() bool {
	return m.Export.Asked.Stage != "" && m.AtGlobalIP() && m.Address == m.Export.Asked.For
}

// IsMarked returns whether a migration has marked an OSD, so that Rook restarts it at its target. The record also
// shows that, because another admission policy can restore the label. It does not for a drifted OSD: the exporter gives
// that one the same annotation, and its record can be from a rollback that was cancelled.
func (m Observed) IsMarked() bool {
	asked := m.Export.Asked
	isRecorded := (asked.Stage == Marking || asked.Stage == Marked) && m.Address != asked.For && !m.HasDrifted()
	return m.Daemon.Type == rook.OSD && m.Rollout.AtNextUpdate && (m.Rollout.ForcesUpdate || isRecorded)
}

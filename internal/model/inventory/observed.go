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
func (o Observed) ActualAddress() (netip.Addr, bool) {
	var address netip.Addr
	switch {
	case o.Floating:
	case o.Move != nil:
		address = o.Move.To
	case o.Address.IsValid():
		address = o.Address
	case o.Export.Advertised.IsValid():
		address = o.Export.Advertised
	case !o.Deployed && o.Export.Ready() && o.InUseBy == "":
		address = o.Export.GlobalIP
	}
	return address, address.IsValid()
}

// KeepsClusterIP returns whether the daemon is a mon that was created with its ClusterIP, which is not its global IP.
func (o Observed) KeepsClusterIP() bool {
	at, _ := o.ActualAddress()
	isAtClusterIP := at != o.Export.GlobalIP && slices.Contains(o.ClusterIPs, at)
	return o.Floating || (o.Daemon.Type == rook.Mon && isAtClusterIP)
}

// AtGlobalIP returns whether the daemon advertises its global IP.
func (o Observed) AtGlobalIP() bool {
	return o.Deployed && o.Move == nil && o.Address.IsValid() && o.Address == o.Export.GlobalIP
}

// AdvertisesGlobalIP returns whether the Deployment has a global IP, given their ranges. It needs no record. If the
// ranges are unknown, each address counts that is not a ClusterIP of the daemon.
func (o Observed) AdvertisesGlobalIP(global []netip.Prefix) bool {
	if !o.Address.IsValid() || o.Rollout.HostNetwork {
		return false
	}
	if len(global) > 0 {
		return slices.ContainsFunc(global, func(r netip.Prefix) bool { return r.Contains(o.Address) })
	}
	return len(o.ClusterIPs) > 0 && !slices.Contains(o.ClusterIPs, o.Address)
}

// HasNewGlobalIP returns whether the next update of the daemon replaces one global IP by another.
func (o Observed) HasNewGlobalIP() bool {
	return o.Daemon.Type != rook.Mon && o.Address.IsValid() && o.Export.Ready() && o.Address != o.Export.GlobalIP
}

// Obstacle returns why a new mon has no address, in a clause that can follow a colon.
func (o Observed) Obstacle(d rook.Daemon) string {
	if o.InUseBy != "" {
		return InUseMessage(o.Export.GlobalIP, o.InUseBy)
	}
	_, why := o.Export.Obstacle(d)
	return why
}

// AddressLost returns why a new mon no longer has the address that it had before, or nil.
func (o Observed) AddressLost(before Observed) error {
	_, was := before.ActualAddress()
	if _, known := o.ActualAddress(); known || !was {
		return nil
	}
	return errors.New(o.Obstacle(o.Daemon))
}

// InUseMessage returns the clause which says that another daemon advertises the address.
func InUseMessage(address netip.Addr, otherDaemon string) string {
	return fmt.Sprintf("it %s, %s, which belongs to %s", reason.UsedByAnother.Sentence(), address, otherDaemon)
}

// HasDrifted returns whether a daemon advertises a global IP that its export no longer has.
func (o Observed) HasDrifted() bool {
	return o.Address.IsValid() && !o.KeepsClusterIP() && o.Export.Ready() && o.Address != o.Export.GlobalIP
}

// IsUnconfirmed returns whether a migration has given an OSD, MDS or mgr its global IP, and has yet to see that it
// works there.
func (o Observed) IsUnconfirmed() bool {
	return o.Export.Asked.Stage != "" && o.AtGlobalIP() && o.Address == o.Export.Asked.For
}

// IsMarked returns whether a migration has marked an OSD, so that Rook restarts it at its target. The record also
// shows that, because another admission policy can restore the label. It does not for a drifted OSD: the exporter gives
// that one the same annotation, and its record can be from a rollback that was cancelled.
func (o Observed) IsMarked() bool {
	asked := o.Export.Asked
	isRecorded := (asked.Stage == Marking || asked.Stage == Marked) && o.Address != asked.For && !o.HasDrifted()
	return o.Daemon.Type == rook.OSD && o.Rollout.AtNextUpdate && (o.Rollout.ForcesUpdate || isRecorded)
}

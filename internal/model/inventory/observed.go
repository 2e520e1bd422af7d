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

// Observed is the state of one daemon according to its own objects: its Deployment, its Service and its export. The
// webhook and the exporter use it because it can be read without listing the other daemons.
type Observed struct {
	Daemon rook.Daemon
	Export Export
	// Deployed is true if the daemon has a Deployment.
	Deployed bool
	// Address is the IP in the Deployment's --public-addr. It is invalid if the daemon uses its pod IP or has no
	// Deployment.
	Address netip.Addr
	// Floating is true for a mon that Rook moves between nodes. Such a mon has no export.
	Floating bool
	// Stopped is true if the Deployment is scaled to 0.
	Stopped bool
	// Rollout is the state of the Deployment.
	Rollout Rollout
	// ClusterIPs are the addresses of the daemon's Service. The list is empty if there is no Service.
	ClusterIPs []netip.Addr
	// Port is the port under which Rook lists the mon (see rook.MonPort), or zero.
	Port uint16
	// ServiceOwner is the UID of the CephCluster that owns the Service, or empty.
	ServiceOwner types.UID
	// InUseBy names another daemon that uses the export's global IP. It is only set after a live read, never from the
	// caches alone.
	InUseBy string
	// Move is this mon's move if one is under way, and otherwise nil.
	Move *Move
	// Recorded is the last global IP that was stored for a new daemon. Like InUseBy, it is only set after a live read,
	// which may have found a different address or none at all.
	Recorded netip.Addr
}

// ActualAddress returns the address at which a mon answers, or at which it will answer once it has been created or
// moved. It returns false if that address isn't known yet, and for a floating mon.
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

// KeepsClusterIP reports whether the daemon is a mon that advertises its ClusterIP instead of a global IP. That is
// always true for a floating mon.
func (o Observed) KeepsClusterIP() bool {
	at, _ := o.ActualAddress()
	isAtClusterIP := at != o.Export.GlobalIP && slices.Contains(o.ClusterIPs, at)
	isMonAtClusterIP := o.Daemon.Type == rook.Mon && isAtClusterIP
	return o.Floating || isMonAtClusterIP
}

// AtGlobalIP reports whether the daemon advertises the global IP of its export. It is false while a mon is moving.
func (o Observed) AtGlobalIP() bool {
	return o.Deployed && o.Move == nil && o.Address.IsValid() && o.Address == o.Export.GlobalIP
}

// AdvertisesGlobalIP reports whether the Deployment's address is in one of the given ranges of global IPs. Unlike
// AtGlobalIP, it works without the daemon's record. If the ranges are unknown, any address counts that isn't one of the
// daemon's ClusterIPs.
func (o Observed) AdvertisesGlobalIP(global []netip.Prefix) bool {
	if !o.Address.IsValid() || o.Rollout.HostNetwork {
		return false
	}
	if len(global) > 0 {
		return slices.ContainsFunc(global, func(r netip.Prefix) bool { return r.Contains(o.Address) })
	}
	return len(o.ClusterIPs) > 0 && !slices.Contains(o.ClusterIPs, o.Address)
}

// HasNewGlobalIP reports whether an OSD, MDS or mgr advertises one global IP while its export is ready with another.
func (o Observed) HasNewGlobalIP() bool {
	return o.Daemon.Type != rook.Mon && o.Address.IsValid() && o.Export.Ready() && o.Address != o.Export.GlobalIP
}

// Obstacle returns why a new mon has no address yet, as a clause for admit.NotReady.
func (o Observed) Obstacle(d rook.Daemon) string {
	if o.InUseBy != "" {
		return InUseMessage(o.Export.GlobalIP, o.InUseBy)
	}
	_, why := o.Export.Obstacle(d)
	return why
}

// AddressLost compares two reads of a new mon. If the mon had an address in the earlier read and now has none, it
// returns an error that says why. Otherwise it returns nil.
func (o Observed) AddressLost(before Observed) error {
	_, wasKnown := before.ActualAddress()
	if _, isKnown := o.ActualAddress(); isKnown || !wasKnown {
		return nil
	}
	return errors.New(o.Obstacle(o.Daemon))
}

// InUseMessage returns a clause for admit.NotReady that says that the address belongs to another daemon.
func InUseMessage(address netip.Addr, otherDaemon string) string {
	return fmt.Sprintf("it %s, %s, which belongs to %s", reason.UsedByAnother.Sentence(), address, otherDaemon)
}

// HasDrifted reports whether the daemon still advertises an old global IP, although its export now has a different one.
func (o Observed) HasDrifted() bool {
	return o.Address.IsValid() && !o.KeepsClusterIP() && o.Export.Ready() && o.Address != o.Export.GlobalIP
}

// IsUnconfirmed reports whether a migration has given an OSD, MDS or mgr its global IP, but hasn't yet seen the daemon
// work at that address.
func (o Observed) IsUnconfirmed() bool {
	return o.Export.Asked.Stage != "" && o.AtGlobalIP() && o.Address == o.Export.Asked.For
}

// IsMarked reports whether a migration has marked an OSD for Rook to restart at its target. The mark consists of the
// next-update annotation and the removal of rook.CreatedByLabel. Somebody else's admission policy can put that label
// back, so the leader's record counts as well.
func (o Observed) IsMarked() bool {
	change := o.Export.Asked
	isInMarkingStage := change.Stage == Marking || change.Stage == Marked
	// The record doesn't count for an OSD whose address has drifted. The exporter gives such an OSD the same
	// annotation, and its record may be left over from a rollback that was cancelled.
	isRecorded := isInMarkingStage && o.Address != change.For && !o.HasDrifted()
	isByMigration := o.Rollout.ForcesUpdate || isRecorded
	return o.Daemon.Type == rook.OSD && o.Rollout.AtNextUpdate && isByMigration
}

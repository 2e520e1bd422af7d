package advertise

import (
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// RequestsAddressChange reports whether this write asks for an existing daemon's address to change right now. The
// leader or an admin does that by giving v1alpha1.AskedAnnotation a new value.
func (in Input) RequestsAddressChange() bool {
	if in.Stored == nil {
		return false
	}
	request := inventory.AddressRequestOf(in.New)
	isImmediate := !request.IsZero() && !request.IsForNextUpdate()
	return isImmediate && !request.Equal(inventory.AddressRequestOf(in.Stored))
}

// requestsMonMove reports whether the write requests exactly the address in the mon's MonMove. No other write may
// change a mon's address, because the monmap is only updated by the init container that a MonMove adds.
func (in Input) requestsMonMove() bool {
	if in.Daemon.Type != rook.Mon || !in.RequestsAddressChange() {
		return false
	}
	return in.MoveTo.IsValid() && inventory.AddressRequestOf(in.New).Address() == in.MoveTo
}

// DropsNextUpdate reports whether the write removes a next-update request from an OSD. That identifies the update in
// which Rook rebuilds the Deployment from scratch, after Ceph has confirmed that the OSD is ok-to-stop. Rook's other
// writes modify the stored object, so they keep the annotation.
func (in Input) DropsNextUpdate() bool {
	if in.Stored == nil || in.Daemon.Type != rook.OSD {
		return false
	}
	return inventory.AddressRequestOf(in.Stored).IsForNextUpdate() && inventory.AddressRequestOf(in.New).IsZero()
}

// MayChangeAddress reports whether this write may give an existing OSD, MDS or mgr its target address, which requires a
// request by the leader or an admin. It isn't enough that the daemon restarts anyway, because nothing has then checked
// that the new address works.
func (in Input) MayChangeAddress() bool {
	// The admin may have suspended the migration after the OSD was annotated.
	isSuspended := in.Cluster != nil && in.Cluster.Settings.MigrationOff
	isNextUpdate := in.DropsNextUpdate() && in.ByOperator && !isSuspended
	isRequested := in.RequestsAddressChange() || isNextUpdate
	return in.Daemon.Type != rook.Mon && isRequested
}

// mustKeepTemplate reports whether the stored pod template has to stay exactly as it is. That is the case if the write
// only differs in the address and nobody has requested that change. Rook's routine updates look like this, because Rook
// doesn't know about our flags, and they must not restart the daemon.
func (in Input) mustKeepTemplate() bool {
	if in.Stored == nil {
		return false
	}
	_, hasAddress := rook.Address(in.New)
	// With multiClusterService enabled in the CephCluster, Rook chooses the addresses itself.
	isChosenByRook := hasAddress && in.Cluster != nil && in.Cluster.NativeMultiCluster
	// A mon can't run without an address, so a write that adds the missing one is a repair.
	repairsMon := hasAddress && in.Daemon.Type == rook.Mon && !in.hasStoredAddress()
	if in.MayChangeAddress() || isChosenByRook || repairsMon {
		return false
	}
	return differsOnlyInAddress(in.Daemon.Type, &in.New.Spec.Template, &in.Stored.Spec.Template)
}

// keepTemplate returns the decision that restores the stored pod template in the write.
func (in Input) keepTemplate() admit.Decision {
	changes := restoreTemplate(in.Daemon.Type, &in.New.Spec.Template.Spec, &in.Stored.Spec.Template.Spec)
	if len(changes) == 0 {
		return admit.Allowed(reason.AlreadyRight)
	}
	return admit.Decision{Action: admit.Rewrite, Code: reason.AddressKept, Changes: changes}
}

// hasStoredAddress reports whether the stored Deployment has a literal IP in --public-addr. Rook sets one for every
// mon, but other daemons only have one after we have rewritten them.
func (in Input) hasStoredAddress() bool {
	if in.Stored == nil {
		return false
	}
	_, ok := rook.Address(in.Stored)
	return ok
}

// keepAddress returns the decision that lets an update through but keeps the daemon at its current address.
func (in Input) keepAddress() admit.Decision {
	if stored, ok := rook.Address(in.Stored); ok {
		return in.rewriteTo(stored, reason.AddressKept)
	}
	switch {
	case in.Daemon.Type != rook.Mon:
		return in.usePodIP(reason.AlreadyRight)
	case in.Export.Advertised.IsValid():
		// The mon's Deployment has lost its address, but the leader has recorded it.
		return in.rewriteTo(in.Export.Advertised, reason.AddressKept)
	}
	return admit.Allowed(reason.Malformed)
}

// decideAddressChange gives an existing OSD, MDS or mgr the global IP of its export, in a write that requests the
// change. If that address isn't usable, the daemon keeps its current one.
func decideAddressChange(in Input) admit.Decision {
	unchanged := admit.Allowed(reason.AddressUnknown)
	switch {
	case in.Cluster != nil && in.Cluster.Provider.Excludes(in.Export.GlobalIP):
		// The address isn't in the namespace's current range. The leader replaces the Service, and the daemon gets the
		// new address in a later update.
	case in.Export.Ready() && in.InUseBy != "":
		// Another daemon uses this global IP, so this one keeps its address until the conflict is resolved.
		unchanged = admit.Decision{
			Code: reason.UsedByAnother, Message: inventory.InUseMessage(in.Export.GlobalIP, in.InUseBy),
		}
	case in.Export.Ready():
		d := in.rewriteTo(in.Export.GlobalIP, reason.Rewritten)
		if d.Code != reason.AddressFamilyMismatch {
			return d
		}
		// The daemon can't bind this IP family, so it keeps its current address.
		unchanged = d
	}
	if in.hasStoredAddress() {
		return in.keepAddress()
	}
	return unchanged
}

package advertise

import (
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// RequestsAddressChange returns whether the leader or an admin writes an existing daemon so that admission changes its address now.
func (in Input) RequestsAddressChange() bool {
	if in.Stored == nil {
		return false
	}
	request := inventory.AddressRequestOf(in.New)
	isImmediate := !request.IsZero() && !request.IsForNextUpdate()
	return isImmediate && !request.Equal(inventory.AddressRequestOf(in.Stored))
}

// requestsMonMove returns whether the write asks for exactly the address in the MonMove of a mon. No other write changes
// the address of a mon, because only the container of a move changes the monmap.
func (in Input) requestsMonMove() bool {
	if in.Daemon.Type != rook.Mon || !in.RequestsAddressChange() {
		return false
	}
	return in.MoveTo.IsValid() && inventory.AddressRequestOf(in.New).Address() == in.MoveTo
}

// DropsNextUpdate returns whether the write removes the value AskedAtNextUpdate from an OSD. Rook does that in an
// update that it builds anew, before which it asks Ceph whether the OSD is ok to stop. Its other writes change the
// stored object, and keep the annotation.
func (in Input) DropsNextUpdate() bool {
	if in.Stored == nil || in.Daemon.Type != rook.OSD {
		return false
	}
	return inventory.AddressRequestOf(in.Stored).IsForNextUpdate() && inventory.AddressRequestOf(in.New).IsZero()
}

// MayChangeAddress returns whether the leader or an admin has asked for the write that gives an existing OSD, MDS or
// mgr its target. A restart for any other reason doesn't count, because nothing has checked that the address works.
func (in Input) MayChangeAddress() bool {
	// The annotation can be older than the admin's wish that no address changes.
	isSuspended := in.Cluster != nil && in.Cluster.Settings.MigrationOff
	isNextUpdate := in.DropsNextUpdate() && in.ByOperator && !isSuspended
	return in.Daemon.Type != rook.Mon && (in.RequestsAddressChange() || isNextUpdate)
}

// mustKeepTemplate returns whether the write must not restart an existing daemon, because no client means it to.
func (in Input) mustKeepTemplate() bool {
	if in.Stored == nil {
		return false
	}
	_, hasAddress := rook.Address(in.New)
	// In its own multi-cluster mode, Rook chooses the addresses.
	isChosenByRook := hasAddress && in.Cluster != nil && in.Cluster.NativeMultiCluster
	// A mon cannot run without an address, so it has none to keep.
	repairsMon := hasAddress && in.Daemon.Type == rook.Mon && !in.hasStoredAddress()
	if in.MayChangeAddress() || isChosenByRook || repairsMon {
		return false
	}
	return differsOnlyInAddress(in.Daemon.Type, &in.New.Spec.Template, &in.Stored.Spec.Template)
}

// keepTemplate returns the decision to store the pod template as it is stored already.
func (in Input) keepTemplate() admit.Decision {
	changes := restoreTemplate(in.Daemon.Type, &in.New.Spec.Template.Spec, &in.Stored.Spec.Template.Spec)
	if len(changes) == 0 {
		return admit.Allowed(reason.AlreadyRight)
	}
	return admit.Decision{Action: admit.Rewrite, Code: reason.AddressKept, Changes: changes}
}

// hasStoredAddress returns whether the daemon runs at a fixed address, which an OSD has only from rook-clusterset.
func (in Input) hasStoredAddress() bool {
	if in.Stored == nil {
		return false
	}
	_, ok := rook.Address(in.Stored)
	return ok
}

// keepAddress returns the decision to let an existing daemon restart at the address that it has.
func (in Input) keepAddress() admit.Decision {
	if stored, ok := rook.Address(in.Stored); ok {
		return in.rewriteTo(stored, reason.AddressKept)
	}
	switch {
	case in.Daemon.Type != rook.Mon:
		return in.usePodIP(reason.AlreadyRight)
	case in.Export.Advertised.IsValid():
		return in.rewriteTo(in.Export.Advertised, reason.AddressKept)
	}
	return admit.Allowed(reason.Malformed)
}

// decideAddressChange gives an OSD, MDS or mgr the global IP of its export, in a write that asks for it.
func decideAddressChange(in Input) admit.Decision {
	otherwise := admit.Allowed(reason.AddressUnknown)
	switch {
	case in.Cluster != nil && in.Cluster.Provider.Excludes(in.Export.GlobalIP):
		// The leader replaces the Service, and the daemon takes its address at a later update.
	case in.Export.Ready() && in.InUseBy != "":
		// Another daemon uses this global IP, so the OSD keeps its address until the conflict is resolved.
		otherwise = admit.Decision{
			Code: reason.UsedByAnother, Message: inventory.InUseMessage(in.Export.GlobalIP, in.InUseBy),
		}
	case in.Export.Ready():
		d := in.rewriteTo(in.Export.GlobalIP, reason.Rewritten)
		if d.Code != reason.AddressFamilyMismatch {
			return d
		}
		// Keep the address that it has.
		otherwise = d
	}
	if in.hasStoredAddress() {
		return in.keepAddress()
	}
	return otherwise
}

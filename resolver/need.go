package resolver

import (
	"context"
	"net/netip"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Need is a daemon whose export a Provider has to ensure.
type Need struct {
	// Cluster has only the settings if there is no CephCluster.
	Cluster inventory.Cluster
	Daemon  rook.Daemon
	// IsWanted is false for a daemon that is gone or skipped. Its objects are neither created nor corrected.
	IsWanted bool
	// Leader is nil if admission holds the new daemon, and asks so that it need not wait for the leader. Any replica
	// can do that, so a Provider can decline.
	Leader *Leader
}

// Leader is what the leader adds to a Need.
type Leader struct {
	// Objects are those of the daemon, from the caches.
	Objects
	Now time.Time
	// Answer is the address that the export has now, and InUseBy the other daemon that advertises it, as
	// NAMESPACE/NAME. Both can be empty.
	Answer  netip.Addr
	InUseBy string
	// Read returns the objects of a daemon, and Enqueue reconciles one.
	Read    func(ctx context.Context, daemon rook.Daemon, from Freshness) (Objects, error)
	Enqueue func(daemon types.NamespacedName)
	// MonAt returns a mon other than except that runs or can start at the address, according to the caches.
	MonAt func(ctx context.Context, address netip.Addr, except rook.Daemon) (mon rook.Daemon, found bool, err error)
}

// Result is what Ensure has done.
type Result struct {
	// Created is true if the export is new.
	Created bool
	// IsPostponed is true if a write is needed, and was not tried yet.
	IsPostponed bool
	// IsWithdrawn is true if Ensure has deleted the export, because it had the address of a mon.
	IsWithdrawn bool
	// WithdrawnIP is that address, for as long as a new export would get it again. The leader stores it.
	WithdrawnIP netip.Addr
	// KeepsRecord is true if the objects in the Need are no basis for the record, for example because Ensure has
	// replaced them.
	KeepsRecord bool
	// Refusal is why an export that is missing or not Valid will stay so, or nil. The leader stores it.
	Refusal *reason.Reason
	// Event is reported about the daemon, unless it is empty.
	Event reason.Reason
	// RequeueAfter is when to call Ensure again if nothing changes. Zero means never.
	RequeueAfter time.Duration
}

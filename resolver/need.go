package resolver

import (
	"context"
	"net/netip"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Need is the argument of Provider.Ensure. It describes the daemon whose export is to be created or repaired.
type Need struct {
	// Cluster is the daemon's CephCluster. If there is none, it only carries the namespace's settings.
	Cluster inventory.Cluster
	Daemon  rook.Daemon
	// IsWanted is false if the daemon is gone or skipped. The Provider must then neither create nor repair its objects.
	IsWanted bool
	// Leader is nil if the call comes from admission, which is holding a new daemon and doesn't want to wait for the
	// leader. That can happen in any pod, so the Provider may choose to do nothing.
	Leader *Leader
}

// Leader is the additional information that Provider.Ensure gets when the leader calls it.
type Leader struct {
	// Objects are the daemon's objects, read from the caches.
	Objects
	Now time.Time
	// Answer is the export's current address, and InUseBy is NAMESPACE/NAME of another daemon that advertises it.
	// Either may be empty.
	Answer  netip.Addr
	InUseBy string
	// Read returns the objects of any daemon, and Enqueue schedules a reconcile of any daemon.
	Read    func(ctx context.Context, daemon rook.Daemon, from Freshness) (Objects, error)
	Enqueue func(daemon types.NamespacedName)
	// MonAt searches the caches for a mon, other than except, that runs at the address or could start there.
	MonAt func(ctx context.Context, address netip.Addr, except rook.Daemon) (mon rook.Daemon, found bool, err error)
}

// Result describes what Provider.Ensure did.
type Result struct {
	// Created is true if Ensure created the export.
	Created bool
	// IsPostponed is true if a write is needed but hasn't been attempted yet.
	IsPostponed bool
	// IsWithdrawn is true if Ensure deleted the export because it had been given a mon's address.
	IsWithdrawn bool
	// WithdrawnIP is that mon's address. It stays set for as long as a new export would be given the same address
	// again. The leader stores it in the daemon's record.
	WithdrawnIP netip.Addr
	// KeepsRecord is true if the daemon's record must not be updated from the objects in the Need, for example because
	// Ensure has just replaced them.
	KeepsRecord bool
	// Refusal explains why the export will remain missing or not Valid, or is nil. The leader stores it in the daemon's
	// record.
	Refusal *reason.Reason
	// Event, unless it is empty, is emitted as an event about the daemon.
	Event reason.Reason
	// RequeueAfter is when to call Ensure again even if no object changes. Zero means never.
	RequeueAfter time.Duration
}

package inventory

import (
	"net/netip"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// Record is what the leader stores about a daemon.
type Record struct {
	// GlobalIP is the address that the sources report.
	GlobalIP netip.Addr
	// Advertised is the address of a mon. Only a move changes it, whatever the sources report.
	Advertised netip.Addr
	// FormerIP is the address that the daemon still advertises, if the sources once reported it and no longer do.
	FormerIP netip.Addr
	// WithdrawnIP is the address of a mon that the last export of this daemon got, and because of which it was deleted.
	WithdrawnIP netip.Addr
	// New is true for a mon that was observed before it was created. Its letter does not say whether it was, because a
	// mon with a later letter can be created first.
	New bool
	// Refused is why the sources have no usable address.
	Refused       reason.Code
	RefusedDetail string
	// OrphanedSince is when the daemon was first missing.
	OrphanedSince time.Time
	// Migration and Asked are the progress of the migration.
	Migration Migration
	Asked     AddressChange
}

// SetRefusal records why the provider has no usable address. With nil, it removes the refusal.
func (r *Record) SetRefusal(refusal *reason.Reason) {
	if refusal == nil {
		refusal = &reason.Reason{}
	}
	r.Refused = refusal.Code
	r.RefusedDetail = refusal.Detail
}

// HasConfirmed returns whether the sources report this address for the daemon, or once did.
func (r *Record) HasConfirmed(address netip.Addr) bool {
	return address.IsValid() && (address == r.GlobalIP || address == r.FormerIP)
}

// ForgetAddress removes the global IP and its refusal.
func (r *Record) ForgetAddress() {
	r.GlobalIP = netip.Addr{}
	r.WithdrawnIP = netip.Addr{}
	r.SetRefusal(nil)
}

// Migration is the progress of the replacement of a mon. For another daemon, only Failed and RetryAt are used.
type Migration struct {
	// Since is when the replacement began, or zero. It is stored just before the mon is stopped.
	Since time.Time
	// Generation is the generation of the Deployment before the mon was stopped. If it has not changed, the mon was not
	// stopped yet.
	Generation int64
	// Newest is the ID of the newest mon at that time.
	Newest string
	// Undone is how often Rook has started the mon again.
	Undone int
	// Failed is the number of failed replacements, or of failed starts at a global IP, and RetryAt the time of the next
	// one.
	Failed  int
	RetryAt time.Time
}

// UnderWay returns whether the replacement has begun and not ended.
func (m Migration) UnderWay() bool { return !m.Since.IsZero() }

// AddressChange is the last write of the leader that made admission change the address of a daemon. A mon has it until its move
// is confirmed.
type AddressChange struct {
	// For is its new global IP, or none for the pod IP.
	For netip.Addr
	At  time.Time
	// Stage is empty for a mon, and after the leader has seen that the daemon works at the new address.
	Stage Stage
}

// Stage says how an OSD, MDS or mgr gets its address.
type Stage string

// The stages.
const (
	// Written means that the write of the leader restarts the daemon.
	Written Stage = "written"
	// Marking means that the leader adds or removes the mark of an OSD. A new leader removes it.
	Marking Stage = "marking"
	// Marked means that Rook was asked to restart the OSD.
	Marked Stage = "marked"
)

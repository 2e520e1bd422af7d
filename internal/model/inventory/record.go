package inventory

import (
	"net/netip"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// Record is what the leader stores about a daemon in the status of CephClusterAddresses.
type Record struct {
	// GlobalIP is the address that the provider reports for the daemon.
	GlobalIP netip.Addr
	// Advertised is the address that a mon has in the monmap. Only a move changes it, whatever the provider reports.
	Advertised netip.Addr
	// FormerIP is an address that the provider used to report and that the daemon still advertises.
	FormerIP netip.Addr
	// WithdrawnIP is set if the leader deleted this daemon's export because the export was given a mon's address. It is
	// that address.
	WithdrawnIP netip.Addr
	// New is true for a mon that the leader has seen before Rook created its Deployment. The mon's letter isn't enough
	// to tell whether it is new, because Rook can create a mon with a later letter first.
	New bool
	// Refused is why the provider has no usable address for the daemon, and RefusedDetail has the details.
	Refused       reason.Code
	RefusedDetail string
	// OrphanedSince is when the leader first found the daemon missing. The export's grace period starts then.
	OrphanedSince time.Time
	// Migration and Asked record how far the migration has come with this daemon.
	Migration Migration
	Asked     AddressChange
}

// SetRefusal records why the provider has no usable address. A nil refusal clears it.
func (r *Record) SetRefusal(refusal *reason.Reason) {
	if refusal == nil {
		refusal = &reason.Reason{}
	}
	r.Refused = refusal.Code
	r.RefusedDetail = refusal.Detail
}

// HasConfirmed reports whether the provider reports this address for the daemon, or used to.
func (r *Record) HasConfirmed(address netip.Addr) bool {
	isReported := address == r.GlobalIP || address == r.FormerIP
	return address.IsValid() && isReported
}

// ForgetAddress clears the global IP, the withdrawn IP and the refusal.
func (r *Record) ForgetAddress() {
	r.GlobalIP = netip.Addr{}
	r.WithdrawnIP = netip.Addr{}
	r.SetRefusal(nil)
}

// Migration is the progress of a mon's replacement. Other daemons only use Failed and RetryAt.
type Migration struct {
	// Since is when the replacement began, or zero. It is stored just before the mon is stopped.
	Since time.Time
	// Generation is the Deployment's generation before the mon was stopped. As long as the Deployment still has this
	// generation, the mon hasn't been stopped yet.
	Generation int64
	// Newest is the ID of the newest mon when the replacement began. A mon with a later ID is the replacement.
	Newest string
	// Undone counts how often Rook has scaled the stopped mon back up.
	Undone int
	// Failed counts the failed replacements of a mon, or another daemon's failed starts at its global IP. RetryAt is
	// when the next attempt may begin.
	Failed  int
	RetryAt time.Time
}

// UnderWay reports whether the replacement has begun and hasn't ended yet.
func (m Migration) UnderWay() bool { return !m.Since.IsZero() }

// AddressChange records the leader's last request to change a daemon's address. For a mon, it is kept until the move is
// confirmed.
type AddressChange struct {
	// For is the requested address. It is invalid if the daemon returns to its pod IP.
	For netip.Addr
	At  time.Time
	// Stage is always empty for a mon. For other daemons, it is cleared once the leader has seen the daemon work at the
	// new address.
	Stage Stage
}

// Stage says how far the address change of an OSD, MDS or mgr has come.
type Stage string

// The stages of an address change.
const (
	// Written means that the leader changes the Deployment itself, which restarts the daemon.
	Written Stage = "written"
	// Marking means that the leader is adding or removing an OSD's mark (see Observed.IsMarked). A new leader that
	// finds this stage removes the mark.
	Marking Stage = "marking"
	// Marked means that the OSD is marked, and that Rook has been asked to restart it.
	Marked Stage = "marked"
)

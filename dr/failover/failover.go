// Package failover changes where volumes are primary, and which data they have there. It has three commands:
//
//   - planned.go moves volumes without losing any data.
//   - forced.go makes them primary after a disaster, with their newest data or that of a recovery point.
//   - restore.go takes them back to a recovery point in the cluster where they are primary.
//
// The other files start with the name of the command that they belong to, unless several use them. Which data a volume
// gets is decided in package state. Comparing the data belongs in package verify, and ending the split-brain after a
// forced failover in package resync.
package failover

import (
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Options are the user's choices for a failover. A forced failover only uses the first two, and a planned one doesn't
// use Wish.
type Options struct {
	// Wish says which data the volumes get.
	Wish state.Wish
	// Released says what becomes of released volumes.
	Released ReleasedChoice
	// SkipComparison trusts Ceph's report that a copy is complete, instead of reading both images.
	SkipComparison bool
	// WaitsForStop compares the data while the application still runs, and then waits for it to stop.
	WaitsForStop bool
	// MaxRate limits the bytes per second that each cluster reads while the application runs. Zero means no limit.
	MaxRate int64
	// Check lets a failback refuse any selected volume, protected or not, before the first demotion. It can be nil.
	Check func(*volume.Volume) error
}

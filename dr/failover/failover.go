// Package failover makes volumes primary in the other cluster, either as planned and without losing data, or by force
// after a disaster. Comparing the data belongs in package verify, and ending the split-brain after a forced failover in
// package resync.
//
// planned.go and forced.go list the steps of the two kinds of failover. The other files start with the name of the kind
// that they belong to, unless both use them.
package failover

import "time"

// Options are the user's choices for a failover. A forced failover only uses Released and AsOf.
type Options struct {
	// Released says what becomes of released volumes.
	Released ReleasedChoice
	// AsOf makes a forced failover go back to the newest recovery point at or before that time, unless it is zero.
	AsOf time.Time
	// SkipComparison trusts Ceph's report that a copy is complete, instead of reading both images.
	SkipComparison bool
	// WaitsForStop compares the data while the application still runs, and then waits for it to stop.
	WaitsForStop bool
	// MaxRate limits the bytes per second that each cluster reads while the application runs. Zero means no limit.
	MaxRate int64
}

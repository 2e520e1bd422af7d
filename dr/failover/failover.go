// Package failover makes volumes primary in the other cluster, either as planned and without losing data, or by force
// after a disaster. Comparing the data belongs in package verify, ending the split-brain after a forced failover in
// package resync, and going back to the recovery point of a given time in package restore, which builds on Promoter.
//
// planned.go and forced.go list the steps of the two kinds of failover. The other files start with the name of the kind
// that they belong to, unless both use them.
package failover

// Options are the user's choices for a failover. A forced failover only uses Released.
type Options struct {
	// Released says what becomes of released volumes.
	Released ReleasedChoice
	// SkipComparison trusts Ceph's report that a copy is complete, instead of reading both images.
	SkipComparison bool
	// WaitsForStop compares the data while the application still runs, and then waits for it to stop.
	WaitsForStop bool
	// MaxRate limits the bytes per second that each cluster reads while the application runs. Zero means no limit.
	MaxRate int64
}

// Package change has the writes to a volume that several operations share. Each of them goes through run.Runner.Change,
// which checks the lock first, and only prints the write in a dry run.
package change

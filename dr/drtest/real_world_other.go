//go:build !linux

package drtest

import "testing"

// StartRelease skips the test, because real Ceph runs in the namespaces of Linux.
func StartRelease(t testing.TB, _ string) *World {
	t.Helper()
	t.Skip("real Ceph needs Linux")
	return nil
}

package migration

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestReportedEvents(t *testing.T) {
	require.True(t, needsNoEvent("", "settling"), "the state ends without an action")
	require.True(t, needsNoEvent("", "migration_done"), "a cluster without anything to migrate")
	require.True(t, needsNoEvent("cephcluster_unknown", "migration_done"), "a new CephCluster")
	require.False(t, needsNoEvent("daemon_restarts", "migration_done"))
	require.False(t, needsNoEvent("daemon_restarts", "status_old"))
	require.True(t, needsNoEvent("", "export_not_valid"), "the exporter reports it")
	require.True(t, needsNoEvent("", "network_unsupported"), "the exporter reports it")
}

package migration

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestReportedEvents(t *testing.T) {
	require.True(t, quiet("", "settling"), "the state ends without an action")
	require.True(t, quiet("", "migration_done"), "a cluster without anything to migrate")
	require.True(t, quiet("cephcluster_unknown", "migration_done"), "a new CephCluster")
	require.False(t, quiet("daemon_restarts", "migration_done"))
	require.False(t, quiet("daemon_restarts", "status_old"))
	require.True(t, quiet("", "export_not_valid"), "the exporter reports it")
	require.True(t, quiet("", "network_unsupported"), "the exporter reports it")
}

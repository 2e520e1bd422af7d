package status

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

func TestStatusHasTheStateOfTheMigration(t *testing.T) {
	stopped := v1alpha1.MigrationStatus{
		Reason: reason.MonStopped, Message: `mon "a" is stopped`, Daemon: "rook-ceph-mon-a", Remaining: 5,
	}
	done := v1alpha1.MigrationStatus{Reason: reason.MigrationDone}
	for name, tc := range map[string]struct {
		enabled string
		// reported are the states that the migration reports one after the other.
		reported     []v1alpha1.MigrationStatus
		hasNewLeader bool
		want         *v1alpha1.MigrationStatus
	}{
		"none before the migration reports one": {enabled: "true"},
		"the reported state": {
			enabled: "true", reported: []v1alpha1.MigrationStatus{stopped}, want: &stopped,
		},
		"no field of an earlier state": {
			enabled: "true", reported: []v1alpha1.MigrationStatus{stopped, done}, want: &done,
		},
		"the stored state until a new leader reports one": {
			enabled: "true", reported: []v1alpha1.MigrationStatus{stopped}, hasNewLeader: true, want: &stopped,
		},
		"none in a namespace that is not enabled": {enabled: "false", reported: []v1alpha1.MigrationStatus{stopped}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newAPIServer(t, tc.enabled, cephCluster(), object("my-cluster"))
			for _, state := range tc.reported {
				w.writer.store.SetMigrationStatus("rook-ceph", state)
				require.NoError(t, w.writer.Write(t.Context(), "rook-ceph"))
			}
			if tc.hasNewLeader {
				stored, _ := w.object(t, "my-cluster")
				w = newAPIServer(t, tc.enabled, cephCluster(), stored)
			}
			require.NoError(t, w.writer.Write(t.Context(), "rook-ceph"))
			_, status := w.object(t, "my-cluster")
			require.NotEmpty(t, status.Conditions)
			require.Equal(t, tc.want, status.Migration)
		})
	}
}

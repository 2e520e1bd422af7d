package migration

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
)

func TestWhichOSDsAreCutOff(t *testing.T) {
	type status = v1alpha1.CephClusterAddressesStatus
	unreachable := func(_ *inventory.Snapshot, reported *status) {
		reported.Unhealthy = map[string]reason.Code{store.Key("rook-ceph-osd-0"): reason.DaemonUnreachable}
	}
	for name, c := range map[string]struct {
		edit                 func(*inventory.Snapshot, *status)
		isRollback, isCutOff bool
	}{
		"its global IP works":               {func(*inventory.Snapshot, *status) {}, true, false},
		"connections to its global IP fail": {unreachable, true, true},
		"it keeps that global IP":           {unreachable, false, false},
		"nothing serves its global IP": {func(s *inventory.Snapshot, _ *status) {
			s.Daemons[0].Export = inventory.Export{FormerIP: s.Daemons[0].Address}
		}, true, true},
		"its export isn't valid any more": {func(s *inventory.Snapshot, _ *status) {
			s.Daemons[0].Export.Valid = "False"
		}, true, true},
		"its lookup fails": {func(s *inventory.Snapshot, _ *status) {
			s.Daemons[0].Export.Refused = reason.DNSFailed
		}, true, false},
		"its exporter can't be verified": {func(s *inventory.Snapshot, _ *status) {
			s.Daemons[0].Export.Refused = reason.OtherExporter
		}, true, false},
		"Ceph rejects its global IP": {func(s *inventory.Snapshot, _ *status) {
			s.Health.Checks = []string{rook.OSDUnreachable}
		}, true, true},
	} {
		t.Run(name, func(t *testing.T) {
			osd := inventory.Daemon{}
			osd.Daemon, osd.Deployed = rook.Daemon{Type: rook.OSD, ID: "0"}, true
			osd.Address = netip.MustParseAddr("242.0.0.1")
			osd.Export.GlobalIP, osd.Export.Managed, osd.Export.Valid = osd.Address, true, "True"
			snapshot := inventory.Snapshot{Enabled: true, Cluster: &inventory.Cluster{}}
			snapshot.Daemons = []inventory.Daemon{osd}
			snapshot.Cluster.Settings.Rollback = c.isRollback
			var reported status
			c.edit(&snapshot, &reported)
			markCutOff(snapshot, reported)
			require.Equal(t, c.isCutOff, snapshot.Daemons[0].IsCutOff)
		})
	}
}

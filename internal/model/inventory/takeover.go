package inventory

import (
	"cmp"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// TakeoverStage says which of the two steps of a takeover the admin has taken.
type TakeoverStage string

// The stages of a takeover.
const (
	// TakeoverNotStarted means that multiClusterService is on, and the namespace isn't enabled.
	TakeoverNotStarted TakeoverStage = "not_started"
	// TakeoverHalfway means that the namespace is enabled, and multiClusterService is still on.
	TakeoverHalfway TakeoverStage = "halfway"
	// TakeoverOutOfOrder means that multiClusterService was turned off, although the namespace isn't enabled.
	TakeoverOutOfOrder TakeoverStage = "out_of_order"
)

// Takeover is the switch from Rook's multiClusterService mode to the mcs provider, which adopts Rook's ServiceExports.
//
// The admin has to enable the namespace before turning the mode off. Without the mode, Rook writes each OSD without
// --public-addr and without the ports of its container (rook v1.20 pkg/operator/ceph/cluster/osd/spec.go). The missing
// ports restart the OSD in any case, but it only keeps its address if admission already sees that write.
type Takeover struct {
	Stage TakeoverStage
	// Obstacle is why the admin must not take the next step yet, or empty.
	Obstacle reason.Reason
	// Unmigrated are the running daemons that don't advertise a global IP, so that a migration will restart them.
	Unmigrated []rook.Daemon
}

// Takeover returns the takeover that the CephCluster is in, and false if there is none that needs a step by the admin.
// After both steps, the leader adopts the ServiceExports on its own, and the daemons report ExportOfRook until then.
func (s Snapshot) Takeover() (Takeover, bool) {
	if s.Cluster == nil || s.Cluster.Deleting || s.Cluster.External {
		return Takeover{}, false
	}
	hasRooksExports := slices.ContainsFunc(s.Daemons, func(d Daemon) bool { return d.Export.OfRook })
	var t Takeover
	switch {
	case s.Cluster.NativeMultiCluster && s.Enabled:
		t.Stage = TakeoverHalfway
	case s.Cluster.NativeMultiCluster:
		t.Stage = TakeoverNotStarted
	case hasRooksExports && !s.Enabled:
		t.Stage = TakeoverOutOfOrder
	default:
		return Takeover{}, false
	}
	t.Obstacle = s.takeoverObstacle()
	for _, d := range s.Daemons {
		lacksGlobalIP := !d.Address.IsValid() || d.KeepsClusterIP()
		if d.Deployed && !d.Rollout.HostNetwork && lacksGlobalIP {
			t.Unmigrated = append(t.Unmigrated, d.Daemon)
		}
	}
	return t, true
}

// takeoverObstacle returns why the daemons might not keep their addresses in a takeover, or an empty Reason.
func (s Snapshot) takeoverObstacle() reason.Reason {
	after := *s.Cluster
	after.NativeMultiCluster = false
	switch {
	case s.IsUnnamed:
		return Unnamed(s.Namespace)
	case after.Provider.Name == v1alpha1.ProviderRange:
		return *reason.Errorf(reason.SettingInvalid, "only the mcs provider can keep Rook's addresses, so the %s "+
			"annotation of the namespace has to be empty", v1alpha1.CIDRAnnotation)
	case after.Settings.Rollback:
		return *reason.Errorf(reason.SettingInvalid,
			"the %s=true label of the namespace would take the global IPs away", v1alpha1.RollbackLabel)
	}
	return cmp.Or(after.NetworkProblem(), after.ReleaseProblem(), after.Settings.Problem(), after.SkipReason())
}

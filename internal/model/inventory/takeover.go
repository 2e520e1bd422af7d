package inventory

import (
	"cmp"
	"net/netip"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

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
	// Daemon is the name of the daemon that the Obstacle is about. It is empty if that is about the whole cluster.
	Daemon string
	// Unmigrated are the running daemons that don't advertise a global IP, so that a migration will restart them.
	Unmigrated []rook.Daemon
	// IsVerified is true if every other daemon is known to advertise the address that its export has now.
	IsVerified bool
	// HasDaemons is false for a cluster in which Rook hasn't created a mon yet.
	HasDaemons bool
}

// Lookup is the provider's answer about the address of a daemon's export.
type Lookup struct {
	Address netip.Addr
	// Refusal is why there is no Address, or nil.
	Refusal *reason.Reason
}

// isInconclusive reports whether the lookup says nothing about the export. A workstation usually can't reach the DNS
// server of the clusterset, and its user may not be allowed to read the other sources.
func (l Lookup) isInconclusive() bool {
	if l.Refusal == nil {
		return !l.Address.IsValid()
	}
	return l.Refusal.Code == reason.DNSFailed || l.Refusal.Code == reason.SourceUnreadable
}

// StaysInRooksMode reports whether the admin has chosen multiClusterService, by setting the enabled label to false.
func (s Snapshot) StaysInRooksMode() bool {
	isModeUsable := s.Cluster != nil && s.Cluster.NativeMultiCluster && !s.Cluster.LacksClusterID
	return isModeUsable && s.Cluster.Settings.Disabled && !s.Enabled
}

// Takeover returns the takeover that the CephCluster is in, and false if there is none that needs a step by the admin.
// After both steps, the leader adopts the ServiceExports on its own, and the daemons report ExportOfRook until then.
func (s Snapshot) Takeover() (Takeover, bool) {
	if s.Cluster == nil || s.Cluster.Deleting || s.Cluster.External {
		return Takeover{}, false
	}
	hasRooksExports := slices.ContainsFunc(s.Daemons, func(d Daemon) bool { return d.Export.OfRook })
	canAdopt := s.Cluster.Provider.Name != v1alpha1.ProviderRange
	t := Takeover{IsVerified: true}
	switch {
	case s.Cluster.NativeMultiCluster && s.Enabled:
		t.Stage = TakeoverHalfway
	case s.Cluster.NativeMultiCluster:
		t.Stage = TakeoverNotStarted
	case hasRooksExports && canAdopt && !s.Enabled:
		t.Stage = TakeoverOutOfOrder
	default:
		return Takeover{}, false
	}
	t.HasDaemons = slices.ContainsFunc(s.Daemons, func(d Daemon) bool { return d.Deployed })
	if s.Cluster.LacksClusterID && !t.HasDaemons {
		// There are no addresses that could be lost.
		return t, true
	}
	t.Obstacle = s.takeoverObstacle()
	for _, d := range s.Daemons {
		if !d.Deployed || d.Rollout.HostNetwork {
			continue
		}
		if why := d.takeoverObstacle(); why != nil && t.Obstacle.Code == "" {
			t.Obstacle = reason.Reason{Code: why.Code, Detail: d.Daemon.String() + " " + why.String()}
			t.Daemon = d.Daemon.Name()
		}
		if !d.advertisesExport() {
			t.Unmigrated = append(t.Unmigrated, d.Daemon)
		} else if d.Lookup.Address != d.Address {
			t.IsVerified = false
		}
	}
	return t, true
}

// advertisesExport reports whether Rook has given the daemon an address that it has looked up for an export.
func (d Daemon) advertisesExport() bool { return d.Address.IsValid() && !d.KeepsClusterIP() }

// takeoverObstacle returns why the leader couldn't adopt a daemon's export, or would then change the daemon's address.
// It returns nil if no such reason is known.
func (d Daemon) takeoverObstacle() *reason.Reason {
	if !d.Export.Exists && !d.advertisesExport() {
		// The leader creates the export.
		return nil
	}
	adopted := d.Export
	adopted.Managed, adopted.OfRook, adopted.Record = d.Export.Managed || d.Export.OfRook, false, Record{}
	if !adopted.Managed || adopted.Valid != metav1.ConditionTrue {
		return adopted.NotReadyReason(d.Daemon)
	}
	switch {
	case d.Daemon.Type == rook.OSD && slices.Contains(d.ClusterIPs, d.Address):
		return reason.Errorf(reason.ServiceAddress, "%s is the ClusterIP of its Service", d.Address)
	case d.Lookup.isInconclusive():
		return nil
	case d.Lookup.Refusal != nil:
		return d.Lookup.Refusal
	case d.advertisesExport() && d.Lookup.Address != d.Address:
		return reason.Errorf(reason.AddressDrifted, "it advertises %s, and the export has %s",
			d.Address, d.Lookup.Address)
	}
	return nil
}

// takeoverObstacle returns why the daemons might not keep their addresses in a takeover, or an empty Reason.
func (s Snapshot) takeoverObstacle() reason.Reason {
	after := *s.Cluster
	after.NativeMultiCluster, after.LacksClusterID = false, false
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
	s.Cluster = &after
	return cmp.Or(append(s.ClusterProblems(), after.SkipReason())...)
}

package inventory

import (
	"fmt"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// enabledBy has the label of a namespace that enables a type. Such a daemon binds the address that it advertises, so
// its pod needs that address. Mons and OSDs have no label, because they always get a global IP.
var enabledBy = map[rook.Type]string{rook.MDS: v1alpha1.CephFSLabel, rook.Mgr: v1alpha1.MgrLabel}

// EnabledBy returns the label of a namespace that enables the type, or "" for mons and OSDs.
func EnabledBy(t rook.Type) string { return enabledBy[t] }

// ServiceApp returns the value of AppLabel for the Services of daemons of the type. That of a mgr differs from App,
// because Rook adds mgr_role=active to the selector of each Service with that value (rook v1.20
// pkg/operator/ceph/cluster/mgr/mgr.go). Rook moves that label up to 15 s after a failover, and the new active mgr
// could not be reached meanwhile.
func ServiceApp(t rook.Type) string {
	if t == rook.Mgr {
		return v1alpha1.Manager + "-" + string(rook.Mgr)
	}
	return t.App()
}

// EnabledTypes returns the types that the labels of a namespace enable, besides mons and OSDs.
func EnabledTypes(labels map[string]string) []rook.Type {
	return slices.DeleteFunc(rook.Types(), func(t rook.Type) bool { return labels[enabledBy[t]] != "true" })
}

// GivesGlobalIPs returns whether daemons of the type get global IPs in the CephCluster.
func (c Cluster) GivesGlobalIPs(t rook.Type) bool {
	if c.RollsBack {
		return false
	}
	return t.IsMonOrOSD() || slices.Contains(c.EnabledTypes, t) && c.OtherPorts(t) == ""
}

// PortProblem returns the setting because of which the daemons of an enabled type keep their pod IPs, or an empty
// Reason. At their global IPs, not even their own cluster would reach them.
func (c Cluster) PortProblem() reason.Reason {
	for _, t := range c.EnabledTypes {
		if c.OtherPorts(t) != "" && !c.RollsBack {
			why := fmt.Sprintf("each %s keeps its pod IP, because it does not listen on ports %d and %d: %s",
				t, rook.PortV2, rook.PortV1, c.OtherPorts(t))
			return reason.Reason{Code: reason.NetworkUnsupported, Detail: reason.Shorten(why, reason.MaxDetail)}
		}
	}
	return reason.Reason{}
}

// Controls returns whether the CephCluster controls the daemon, itself or with a CephFilesystem. A namespace has only
// one CephCluster.
func (c Cluster) Controls(d rook.Daemon) bool {
	return d.Cluster != "" && (d.Cluster == c.Name || d.Type.OwnerKind() != rook.CephClusterKind)
}

package shapes

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Release is a release of Rook 1.
type Release struct {
	Minor int
	Patch int
}

// String returns the release in the format of the label rook-version.
func (r Release) String() string { return fmt.Sprintf("v1.%d.%d", r.Minor, r.Patch) }

// AtLeast reports whether the release is the given one or a later one.
func (r Release) AtLeast(minor, patch int) bool {
	return r.Minor > minor || r.Minor == minor && r.Patch >= patch
}

// Operator has the properties of a Rook operator.
type Operator struct {
	Release Release
	// CephVersion is the version in the format of the label ceph-version, for example 20.2.4-0.
	CephVersion       string
	OperatorNamespace string
	// EnforceHostNetwork is the setting ROOK_ENFORCE_HOST_NETWORK.
	EnforceHostNetwork bool
}

// Cluster is a CephCluster with its operator.
type Cluster struct {
	Operator
	Namespace, Name, UID string
	Generation           int64
	Spec                 Spec

	// key identifies the cluster in the cache.
	key string
}

// Spec is the part of the CephCluster's spec that the operator reads.
type Spec struct {
	CephVersion     struct{ Image string }
	DataDirHostPath string
	Mon, Mgr        struct{ Count int }
	Network         struct {
		Provider            string
		IPFamily            string `json:"ipFamily"`
		DualStack           bool
		MultiClusterService struct {
			Enabled   bool
			ClusterID string `json:"clusterID"`
		}
		Connections *struct {
			RequireMsgr2 bool
		}
	}
	LogCollector struct{ Enabled bool }
	HealthCheck  struct {
		DaemonHealth struct {
			Mon struct {
				Timeout string
			}
		}
		StartupProbe, LivenessProbe map[string]struct{ Disabled bool }
	}
	Annotations struct {
		OSD map[string]string `json:"osd"`
	}
	Storage struct{ OSDMaxUpdatesInParallel int }

	SkipUpgradeChecks, ContinueUpgradeAfterChecksEvenIfNotHealthy bool
}

// HostNetwork reports whether the daemons use the host network.
func (s *Spec) HostNetwork() bool { return s.Network.Provider == "host" }

// Native reports whether Rook's own multi-cluster mode is enabled.
func (s *Spec) Native() bool { return s.Network.MultiClusterService.Enabled }

// RequireMsgr2 reports whether the daemons only serve msgr2.
func (s *Spec) RequireMsgr2() bool {
	return s.Network.Connections != nil && s.Network.Connections.RequireMsgr2
}

// Read decodes a CephCluster.
func Read(o Operator, u *unstructured.Unstructured) (*Cluster, error) {
	var read struct{ Spec Spec }
	if err := json.Unmarshal(must(u.MarshalJSON()), &read); err != nil {
		return nil, fmt.Errorf("decode CephCluster %s: %w", u.GetName(), err)
	}
	c := &Cluster{
		Operator: o, Namespace: u.GetNamespace(), Name: u.GetName(), UID: string(u.GetUID()),
		Generation: u.GetGeneration(), Spec: read.Spec,
	}
	if o.EnforceHostNetwork {
		c.Spec.Network.Provider = "host"
	}
	c.Spec.CephVersion.Image = cmp.Or(c.Spec.CephVersion.Image, "quay.io/ceph/ceph:v20.2.4")
	c.Spec.DataDirHostPath = path.Clean(cmp.Or(c.Spec.DataDirHostPath, "/var/lib/rook"))
	c.key = string(must(json.Marshal(c)))
	return c, nil
}

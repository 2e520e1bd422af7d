package rookstandin

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
)

// Options configure an Operator.
type Options struct {
	// Config is the configuration for the API server. It must allow impersonation, because the operator and its prepare
	// jobs use their own ServiceAccounts. It is not needed with Client.
	Config *rest.Config
	// Client replaces the clients of the operator and of the prepare jobs.
	Client client.WithWatch
	// Namespace is the namespace of the CephCluster, and OperatorNamespace that of the operator. Both default to
	// rook-ceph.
	Namespace, OperatorNamespace string
	// ServiceAccount is the ServiceAccount of the operator, and defaults to OperatorServiceAccount. Install only gives
	// rights to the default.
	ServiceAccount string
	// Release defaults to v1.20.6, and CephVersion to 20.2.4-0.
	Release     Release
	CephVersion string
	// EnforceHostNetwork is the setting ROOK_ENFORCE_HOST_NETWORK.
	EnforceHostNetwork bool
	// Nodes defaults to DefaultNodes, and OSDs to three OSDs.
	Nodes  []Node
	OSDs   []OSD
	Timing Timing
	// AssumePods reads Deployments whose pods are assumed to run. Without it, a Deployment controller and a kubelet are
	// needed.
	AssumePods client.Reader
	// Ceph is the simulated Ceph cluster, which a restarted operator shares with the previous one.
	Ceph *ceph.Cluster
	// Commands replaces the simulated Ceph cluster.
	Commands ceph.Commands
	// Mirroring has the commands for mirrored CephBlockPools. Without it, the operator ignores them.
	Mirroring ceph.Mirroring
	// Lookup queries the DNS of the clusterset, for Rook's native multi-cluster mode.
	Lookup func(ctx context.Context, name string) (netip.Addr, error)
	// OnEntry is called with each entry of the journal.
	OnEntry func(Entry)
}

func (o *Options) setDefaults() {
	o.Namespace = cmp.Or(o.Namespace, "rook-ceph")
	o.OperatorNamespace = cmp.Or(o.OperatorNamespace, "rook-ceph")
	o.ServiceAccount = cmp.Or(o.ServiceAccount, OperatorServiceAccount)
	o.CephVersion = cmp.Or(o.CephVersion, "20.2.4-0")
	o.Release = cmp.Or(o.Release, Release{Minor: 20, Patch: 6})
	if len(o.Nodes) == 0 {
		o.Nodes = DefaultNodes
	}
	if o.OSDs == nil {
		o.OSDs = []OSD{{ID: "0"}, {ID: "1"}, {ID: "2"}}
	}
	o.OSDs = slices.Clone(o.OSDs)
	for i := range o.OSDs {
		o.OSDs[i].node = o.Nodes[i%len(o.Nodes)].Name
	}
	o.Timing = o.Timing.withDefaults()
}

// clientOf returns Client, or a client for a ServiceAccount.
func (o *Options) clientOf(namespace, account string) (client.WithWatch, error) {
	if o.Client != nil {
		return o.Client, nil
	}
	c, err := client.NewWithWatch(ConfigOf(o.Config, namespace, account), client.Options{Scheme: scheme.Scheme})
	if err != nil {
		return nil, fmt.Errorf("create the client of the simulated Rook: %w", err)
	}
	return c, nil
}

// ConfigOf returns the configuration with which an administrator impersonates a ServiceAccount.
func ConfigOf(admin *rest.Config, namespace, account string) *rest.Config {
	cfg := rest.CopyConfig(admin)
	cfg.QPS = -1
	cfg.Impersonate = rest.ImpersonationConfig{
		UserName: fmt.Sprintf("system:serviceaccount:%s:%s", namespace, account),
		Groups:   []string{"system:serviceaccounts", "system:serviceaccounts:" + namespace, "system:authenticated"},
	}
	return cfg
}

// Timing has the waits of the operator. Rook's own values are in parentheses; the defaults are much shorter.
type Timing struct {
	// QuorumTries limits the wait for quorum (60).
	QuorumTries int
	// QuorumInterval is the time between two checks (5 s).
	QuorumInterval time.Duration
	// CommandTimeout is the timeout of a Ceph command (15 s).
	CommandTimeout time.Duration
	// CanaryTries and CanaryInterval limit the wait for the scheduling of a canary (30 of 5 s).
	CanaryTries    int
	CanaryInterval time.Duration
	// OKToStopTries and OKToStopInterval limit the wait until a mon can stop (10 of 60 s). The interval also
	// separates two questions about OSDs (1 s).
	OKToStopTries    int
	OKToStopInterval time.Duration
	// PrepareJob is the duration of a prepare job (about 1 s).
	PrepareJob time.Duration
	// UpdateInterval is the time between two checks of an updated Deployment (2 s), and UpdateTimeout the limit (20
	// min).
	UpdateInterval, UpdateTimeout time.Duration
	// BackoffBase is the delay after a failed reconcile (5 ms). It doubles up to BackoffMax (1000 s).
	BackoffBase, BackoffMax time.Duration
	// HealthInterval is the time between two health checks of the mons (45 s). It takes precedence over the
	// CephCluster.
	HealthInterval time.Duration
	// StatusInterval is the time between two checks of Ceph's health (60 s). If it is zero, the health is always
	// HEALTH_OK.
	StatusInterval time.Duration
	// MonOutTimeout is the time out of quorum after which a mon is replaced (10 min), unless the CephCluster has
	// another value.
	MonOutTimeout time.Duration
	// LookupTries and LookupInterval limit the wait for an exported address in native mode (20 of 5 s).
	LookupTries    int
	LookupInterval time.Duration
	// DetectVersion is the duration of the job for version detection (a few seconds).
	DetectVersion time.Duration
}

// RealTiming returns values for real daemons: Rook's own timeouts, but shorter intervals.
func RealTiming() Timing {
	return Timing{
		QuorumTries: 300, QuorumInterval: time.Second,
		CanaryTries: 60, CanaryInterval: 500 * time.Millisecond,
		OKToStopTries: 60, OKToStopInterval: 2 * time.Second,
		UpdateInterval: time.Second, UpdateTimeout: 5 * time.Minute,
		BackoffBase: 500 * time.Millisecond, BackoffMax: 10 * time.Second,
		HealthInterval: 5 * time.Second, MonOutTimeout: 10 * time.Minute,
		LookupTries: 20, LookupInterval: 5 * time.Second,
		DetectVersion: time.Second,
	}
}

// withDefaults uses short timeouts for steps that can fail, and long ones for steps that only need time on a slow
// machine.
func (t Timing) withDefaults() Timing {
	t.QuorumTries = cmp.Or(t.QuorumTries, 60)
	t.QuorumInterval = cmp.Or(t.QuorumInterval, 200*time.Millisecond)
	t.CommandTimeout = cmp.Or(t.CommandTimeout, 300*time.Millisecond)
	t.CanaryTries = cmp.Or(t.CanaryTries, 600)
	t.CanaryInterval = cmp.Or(t.CanaryInterval, 200*time.Millisecond)
	t.OKToStopTries = cmp.Or(t.OKToStopTries, 10)
	t.OKToStopInterval = cmp.Or(t.OKToStopInterval, 500*time.Millisecond)
	t.PrepareJob = cmp.Or(t.PrepareJob, 50*time.Millisecond)
	t.UpdateInterval = cmp.Or(t.UpdateInterval, 50*time.Millisecond)
	t.UpdateTimeout = cmp.Or(t.UpdateTimeout, 2*time.Minute)
	t.BackoffBase = cmp.Or(t.BackoffBase, 5*time.Millisecond)
	t.BackoffMax = cmp.Or(t.BackoffMax, 2*time.Second)
	t.HealthInterval = cmp.Or(t.HealthInterval, 500*time.Millisecond)
	t.MonOutTimeout = cmp.Or(t.MonOutTimeout, 2*time.Second)
	t.LookupTries = cmp.Or(t.LookupTries, 600)
	t.LookupInterval = cmp.Or(t.LookupInterval, 200*time.Millisecond)
	return t
}

package proof_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"path/filepath"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/recorder"
)

// Intervals of the health checks in a cluster that is migrated.
const (
	monInterval    = 3 * time.Second
	statusInterval = 3 * time.Second
)

type clusterOptions struct {
	name, namespace string
	// enabled sets the namespace label of rook-clusterset.
	enabled bool
	// cidr is the range of the namespace. It selects the range provider.
	cidr string
	// monTimeout is the time after which Rook replaces a mon. If it is set, Rook checks Ceph every few seconds.
	monTimeout time.Duration
}

// setHealthCheck sets the intervals in the CephCluster.
func (p clusterOptions) setHealthCheck(spec map[string]any) {
	if p.monTimeout != 0 {
		spec["healthCheck"].(map[string]any)["daemonHealth"] = map[string]any{
			"mon":    map[string]any{"interval": monInterval.String(), "timeout": p.monTimeout.String()},
			"status": map[string]any{"interval": statusInterval.String()},
		}
	}
}

func (p clusterOptions) timing() rookstandin.Timing {
	timing := rookstandin.RealTiming()
	if p.monTimeout != 0 {
		timing.HealthInterval, timing.StatusInterval = monInterval, statusInterval
	}
	return timing
}

// createCephCluster starts Rook's operator, creates the CephCluster and waits until it is Ready.
func createCephCluster(
	ctx context.Context, k8s *rig.Cluster, r *rig.Report, p clusterOptions,
) (*rig.CephCluster, error) {
	c := &rig.CephCluster{Cluster: k8s, Name: p.name, Namespace: p.namespace, OSDs: 3}
	if err := prepareCeph(ctx, c, p); err != nil {
		return nil, err
	}
	var err error
	if c.Recorder, err = recorder.Start(ctx, k8s.API.Client, p.namespace); err != nil {
		return nil, err
	}
	spec := []func(map[string]any){
		realceph.OneNode(node.CephImage, filepath.Join(k8s.Dir, "rook", p.namespace)),
		p.setHealthCheck,
	}
	if err := k8s.API.Client.Create(ctx, rookstandin.NewCephCluster(p.namespace, p.name, spec...)); err != nil {
		return nil, fmt.Errorf("create the CephCluster of %s: %w", p.name, err)
	}
	commands := realceph.Commands{Run: realceph.Chroot(k8s.Node.Command, k8s.CephRoot)}
	c.Operator, err = rookstandin.Start(ctx, rookstandin.Options{
		Config: k8s.API.Config, Namespace: p.namespace, OperatorNamespace: p.namespace,
		CephVersion: realceph.Version, OSDs: realceph.OSDsOnFiles(),
		Nodes:    []rookstandin.Node{{Name: k8s.Node.Name, Address: k8s.Node.NodeIP.String()}},
		Commands: commands, Mirroring: commands, Timing: p.timing(),
		OnEntry: func(e rookstandin.Entry) { logEntry(r, p.name, e) },
	})
	if err != nil {
		return c, err
	}
	if err := rig.Until(ctx, func() error {
		if c.Operator.Reconciled() == 0 {
			return fmt.Errorf("the CephCluster of %s is not Ready", p.name)
		}
		return nil
	}); err != nil {
		return c, err
	}
	a, err := rig.ReadAccess(ctx, k8s.API.Client, p.namespace)
	if err != nil {
		return c, err
	}
	c.Shell = c.Shell.To(a)
	c.FirstMonHost = a.MonHost
	return c, realceph.MuteDebian(ctx, c.Shell)
}

// prepareCeph creates the namespace, the objects of Rook's manifests and a toolbox.
func prepareCeph(ctx context.Context, c *rig.CephCluster, p clusterOptions) error {
	namespace := &corev1.Namespace{Name: p.namespace}
	if p.enabled {
		namespace.Labels = map[string]string{"rook-clusterset.io/enabled": "true"}
	}
	if p.cidr != "" {
		namespace.Annotations = map[string]string{"rook-clusterset.io/cidr": p.cidr}
	}
	err := c.API.Client.Create(ctx, namespace)
	if apierrors.IsAlreadyExists(err) {
		// The installation of rook-clusterset has needed it.
		err = c.API.Client.Update(ctx, namespace)
	}
	if err != nil {
		return fmt.Errorf("create Namespace %s: %w", p.namespace, err)
	}
	if err := rookstandin.Install(ctx, c.API.Config, p.namespace); err != nil {
		return err
	}
	if err := c.API.Client.Create(ctx, realceph.ConfigOverride(p.namespace)); err != nil {
		return fmt.Errorf("configure the Ceph cluster of %s: %w", p.name, err)
	}
	c.Shell, err = rig.StartToolbox(ctx, c.API, p.namespace, "toolbox")
	return err
}

func logEntry(r *rig.Report, cluster string, e rookstandin.Entry) {
	switch e.Event {
	case rookstandin.Refused, rookstandin.QuorumReached, rookstandin.ReconcileFailed, rookstandin.ReconcileSucceeded,
		rookstandin.Triggered, rookstandin.FailoverStarted, rookstandin.FailoverSucceeded, rookstandin.FailoverReverted,
		rookstandin.MonRemoved, rookstandin.QuorumGivenUp:
		r.Notef("%s, Rook: %s %s", cluster, e.Event, rig.OneLine(e.Kind+" "+e.Message))
	}
}

// monStatus is the status that a mon reports.
type monStatus struct {
	// State is leader or peon for a mon in quorum. Rank is negative if the mon is not in its own monmap.
	State  string          `json:"state"`
	Rank   int             `json:"rank"`
	Monmap realceph.Monmap `json:"monmap"`
}

// address returns the address of the only mon in its monmap, if there is one.
func (s monStatus) address() netip.Addr {
	if len(s.Monmap.Mons) == 0 {
		return netip.Addr{}
	}
	return s.Monmap.Mons[0].Public.Addr()
}

func (s monStatus) inQuorum() bool { return s.State == "leader" || s.State == "peon" }

// readMonStatus reads the status through the admin socket of the mon, which works without any address.
func readMonStatus(ctx context.Context, n *node.Node, namespace, pod, id string) (monStatus, error) {
	var status monStatus
	out, err := n.Exec(ctx, namespace, pod, "mon", nil,
		"timeout", "10", "ceph", "--admin-daemon", "/run/ceph/ceph-mon."+id+".asok", "mon_status", "--format", "json")
	if err != nil {
		return status, err
	}
	if err := json.Unmarshal([]byte(out), &status); err != nil {
		return status, fmt.Errorf("decode the status of mon.%s in %s: %w", id, namespace, err)
	}
	if status.Rank < 0 && len(status.Monmap.Mons) == 0 {
		return status, fmt.Errorf("mon.%s in %s has no monmap yet", id, namespace)
	}
	return status, nil
}

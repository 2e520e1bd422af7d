package proof_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/recorder"
)

// Intervals of the health checks in a cluster that is migrated.
const (
	monInterval    = 3 * time.Second
	statusInterval = 3 * time.Second
)

// cephCluster is a Ceph cluster in one of the Kubernetes clusters.
type cephCluster struct {
	*cluster
	name, namespace string
	osds            int
	// operator is the simulated operator. It is nil with the real Rook.
	operator *rookstandin.Operator
	recorder *recorder.Recorder
	// shell is a pod in the namespace with access to this Ceph cluster.
	shell shell
	// firstMonHost has the addresses of the mons with which the cluster was created.
	firstMonHost string
}

type clusterOptions struct {
	name, namespace string
	// enabled sets the namespace label of rook-clusterset.
	enabled bool
	// cidr is the range of the namespace. It selects the provider loadbalancer.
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
func createCephCluster(ctx context.Context, k8s *cluster, r *report, p clusterOptions) (*cephCluster, error) {
	c := &cephCluster{cluster: k8s, name: p.name, namespace: p.namespace, osds: 3}
	if err := c.prepare(ctx, p); err != nil {
		return nil, err
	}
	var err error
	if c.recorder, err = recorder.Start(ctx, k8s.node.Client, p.namespace); err != nil {
		return nil, err
	}
	spec := []func(map[string]any){
		realceph.OneNode(node.CephImage, filepath.Join(k8s.dir, "rook", p.namespace)),
		p.setHealthCheck,
	}
	if err := k8s.node.Client.Create(ctx, rookstandin.NewCephCluster(p.namespace, p.name, spec...)); err != nil {
		return nil, fmt.Errorf("create the CephCluster of %s: %w", p.name, err)
	}
	commands := realceph.Commands{Run: realceph.Chroot(k8s.node.Command, k8s.cephRoot)}
	c.operator, err = rookstandin.Start(ctx, rookstandin.Options{
		Config: k8s.node.Config, Namespace: p.namespace, OperatorNamespace: p.namespace,
		CephVersion: realceph.Version, OSDs: realceph.OSDsOnFiles(),
		Nodes:    []rookstandin.Node{{Name: k8s.node.Name, Address: k8s.node.NodeIP.String()}},
		Commands: commands, Mirroring: commands, Timing: p.timing(),
		OnEntry: func(e rookstandin.Entry) { logEntry(r, p.name, e) },
	})
	if err != nil {
		return c, err
	}
	if err := until(ctx, func() error {
		if c.operator.Reconciled() == 0 {
			return fmt.Errorf("the CephCluster of %s is not Ready", p.name)
		}
		return nil
	}); err != nil {
		return c, err
	}
	a, err := readAccess(ctx, k8s.node.Client, p.namespace)
	if err != nil {
		return c, err
	}
	c.shell = c.shell.to(a)
	c.firstMonHost = a.monHost
	return c, realceph.MuteDebian(ctx, c.shell)
}

// prepare creates the namespace, the objects of Rook's manifests and a toolbox.
func (c *cephCluster) prepare(ctx context.Context, p clusterOptions) error {
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: p.namespace}}
	if p.enabled {
		namespace.Labels = map[string]string{"rook-clusterset.io/enabled": "true"}
	}
	if p.cidr != "" {
		namespace.Annotations = map[string]string{"rook-clusterset.io/cidr": p.cidr}
	}
	err := c.node.Client.Create(ctx, namespace)
	if apierrors.IsAlreadyExists(err) {
		// The installation of rook-clusterset has needed it.
		err = c.node.Client.Update(ctx, namespace)
	}
	if err != nil {
		return fmt.Errorf("create Namespace %s: %w", p.namespace, err)
	}
	if err := rookstandin.Install(ctx, c.node.Config, p.namespace); err != nil {
		return err
	}
	if err := c.node.Client.Create(ctx, realceph.ConfigOverride(p.namespace)); err != nil {
		return fmt.Errorf("configure the Ceph cluster of %s: %w", p.name, err)
	}
	c.shell, err = startToolbox(ctx, c.node, p.namespace, "toolbox")
	return err
}

// waitForMemory waits until Rook has the address of each mon in memory that the monmap has.
func (c *cephCluster) waitForMemory(ctx context.Context) error {
	return until(ctx, func() error {
		mons, err := realceph.MonDump(ctx, c.shell)
		if err != nil {
			return err
		}
		if c.operator == nil {
			// Rook writes this object from its memory.
			return c.checkConnection(ctx, mons)
		}
		memory := c.operator.Memory()
		for id, addresses := range mons {
			if memory[id].Addr() != addresses.Addr() {
				return fmt.Errorf("Rook uses mon %s of %s at %s, but the monmap has %s",
					id, c.name, memory[id], addresses.Addr())
			}
		}
		return nil
	})
}

// failOver returns when Rook has replaced the mon.
func (c *cephCluster) failOver(ctx context.Context, id string) error {
	if c.operator == nil {
		return c.stopMonUntilReplaced(ctx, id)
	}
	return c.operator.FailOver(ctx, id)
}

// rejectedMonLists returns how often admission has rejected Rook's write of the mon endpoints.
func (c *cephCluster) rejectedMonLists(ctx context.Context, pt point) int {
	if c.operator == nil {
		log := c.kubectl(ctx, pt, "logs", operatorDeployment)
		return len(regexp.MustCompile(`E \| .*failed to reconcile .*this write is refused once`).FindAllString(log, -1))
	}
	return c.operator.Journal().Refusals()["ConfigMap"]
}

// journal returns the log of Rook's operator, the state of its pods, and the last logs of rook-clusterset and of
// the containers that have failed.
func (c *cephCluster) journal() string {
	var text strings.Builder
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	if c.operator == nil {
		log, _ := c.node.Kubectl(ctx, nil, "-n", c.namespace, "logs", operatorDeployment, "--tail=100")
		text.WriteString(log)
	} else {
		for _, e := range c.operator.Journal().Entries() {
			fmt.Fprintln(&text, e)
		}
	}
	kinds := "pods,services,events,monmoves"
	if c.mcs != nil {
		kinds += ",serviceexports"
	}
	objects, _ := c.node.Kubectl(ctx, nil, "-n", c.namespace, "get", kinds, "-o", "wide")
	logs, _ := c.node.Kubectl(ctx, nil, "-n", "rook-clusterset", "logs", "deployment/rook-clusterset", "--tail=50",
		"--all-pods=true")
	// These explain why a volume isn't provisioned or mounted.
	events, _ := c.node.Kubectl(ctx, nil, "-n", "default", "events")
	return text.String() + objects + logs + events + c.failedContainerLogs(ctx)
}

// failedContainerLogs returns the last lines of each container that has exited with an error and doesn't run now.
func (c *cephCluster) failedContainerLogs(ctx context.Context) string {
	pods := &corev1.PodList{}
	if err := c.node.Client.List(ctx, pods, client.InNamespace(c.namespace)); err != nil {
		return fmt.Sprintf("list the pods of %s: %v\n", c.name, err)
	}
	var text strings.Builder
	for _, pod := range pods.Items {
		for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
			exit := status.State.Terminated
			if status.State.Waiting != nil {
				exit = status.LastTerminationState.Terminated
			}
			if exit == nil || exit.ExitCode == 0 {
				continue
			}
			log, _ := c.node.Kubectl(ctx, nil, "-n", c.namespace, "logs", pod.Name, "-c", status.Name, "--tail=10")
			fmt.Fprintf(&text, "Container %s of pod %s exited with status %d:\n%s", status.Name, pod.Name,
				exit.ExitCode, log)
		}
	}
	return text.String()
}

// podOf returns the pod of a daemon that is not being deleted.
func (c *cephCluster) podOf(ctx context.Context, labels map[string]string) (*corev1.Pod, error) {
	list := &corev1.PodList{}
	if err := c.node.Client.List(ctx, list, client.InNamespace(c.namespace),
		client.MatchingLabels(labels)); err != nil {
		return nil, fmt.Errorf("list the pods %v of %s: %w", labels, c.name, err)
	}
	for i := range list.Items {
		if list.Items[i].DeletionTimestamp == nil {
			return &list.Items[i], nil
		}
	}
	return nil, fmt.Errorf("%s has no pod %v", c.name, labels)
}

func logEntry(r *report, cluster string, e rookstandin.Entry) {
	switch e.Event {
	case rookstandin.Refused, rookstandin.QuorumReached, rookstandin.ReconcileFailed, rookstandin.ReconcileSucceeded,
		rookstandin.Triggered, rookstandin.FailoverStarted, rookstandin.FailoverSucceeded, rookstandin.FailoverReverted,
		rookstandin.MonRemoved, rookstandin.QuorumGivenUp:
		r.logf("%s, Rook: %s %s", cluster, e.Event, oneLine(e.Kind+" "+e.Message))
	}
}

// until calls try until it succeeds, and returns its last error if it hangs.
func until(ctx context.Context, try func() error) error {
	ctx, cancel := context.WithTimeout(ctx, process.HangTimeout)
	defer cancel()
	return realceph.Await(ctx, try)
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

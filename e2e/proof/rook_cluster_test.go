package proof_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/recorder"
)

const (
	operatorDeployment = "deployment/rook-ceph-operator"
	// diskSize is a little more than the minimum of Rook.
	diskSize = 6 << 30
)

// The fields of a CephCluster that make Rook check Ceph often. A move needs a timeout of 60 s or more.
const (
	fastFailover = `healthCheck: {daemonHealth: {mon: {interval: 10s, timeout: 30s}, status: {interval: 20s}}}`
	fastStatus   = `healthCheck: {daemonHealth: {mon: {interval: 15s, timeout: 3m}, status: {interval: 10s}}}`
)

// newRookCluster prepares the namespace of the real Rook for a Ceph cluster with so many OSDs.
func newRookCluster(ctx context.Context, pt point, k8s *cluster, osds int) *cephCluster {
	c := &cephCluster{cluster: k8s, name: k8s.id, namespace: cephNamespace, osds: osds}
	require.NoError(pt, c.node.Client.Create(ctx, realceph.ConfigOverrideForRook(c.namespace)))
	c.recorder = need(recorder.Start(ctx, c.node.Client, c.namespace))(pt)
	c.shell = need(startToolbox(ctx, c.node, c.namespace, "toolbox"))(pt)
	return c
}

// oneNodePatch adds the disks, and returns a merge patch that adapts a CephCluster to a single machine. Rook then takes
// no other disk of the machine. The startup probes stay, because they change the course of a move. The liveness probes
// would start a Python program every few seconds.
func (c *cephCluster) oneNodePatch(ctx context.Context, pt point) string {
	var devices []string
	for range c.osds {
		devices = append(devices, "{name: "+need(c.node.AddDisk(ctx, diskSize))(pt)+"}")
	}
	storage := fmt.Sprintf("useAllNodes: %t, devices: [%s]", c.osds > 0, join(devices))
	if c.worker != nil {
		// Both nodes see all disks, so only one of them can have OSDs.
		storage = fmt.Sprintf("useAllNodes: false, nodes: [{name: %s, devices: [%s]}]", c.worker.Name, join(devices))
	}
	return fmt.Sprintf(`
apiVersion: ceph.rook.io/v1
kind: CephCluster
metadata: {name: my-cluster, namespace: %s}
spec:
  cephVersion: {image: %q}
  dataDirHostPath: %s
  mon: {allowMultiplePerNode: true}
  mgr: {allowMultiplePerNode: true}
  crashCollector: {disable: true}
  monitoring: {metricsDisabled: true}
  healthCheck: {livenessProbe: {mon: {disabled: true}, mgr: {disabled: true}, osd: {disabled: true}}}
  storage: {useAllDevices: false, %s}
`, c.namespace, node.CephImage, filepath.Join(c.dir, "rook"), storage)
}

// create creates a CephCluster with three mons and the fields of the spec, and waits until Rook has reconciled it.
func (c *cephCluster) create(ctx context.Context, pt point, fields ...string) {
	manifest := c.oneNodePatch(ctx, pt)
	for _, field := range append(fields, "mon: {count: 3}") {
		manifest = c.withSpec(ctx, pt, manifest, "{"+field+"}")
	}
	c.apply(ctx, pt, manifest)
	c.waitForCreation(ctx, pt)
}

// withSpec merges fields into the spec of a manifest.
func (c *cephCluster) withSpec(ctx context.Context, pt point, manifest, spec string) string {
	return need(c.node.Kubectl(ctx, []byte(manifest),
		"patch", "--local", "-f", "-", "-o", "yaml", "--type=merge", "-p", "spec: "+spec))(pt)
}

// waitForCreation waits for Rook's first reconcile and its toolbox, and gives the shell access to Ceph.
func (c *cephCluster) waitForCreation(ctx context.Context, pt point) {
	c.waitForReconcile(ctx, pt)
	c.shell = c.withCurrentMons(ctx, pt).shell
	require.NoError(pt, realceph.MuteDebian(ctx, c.shell))
	require.NoError(pt, c.waitForRollout(ctx, c.namespace, "deployment/rook-ceph-tools"))
	pt.logf("%s: Rook has created the cluster: %s", c.name, oneLine(need(c.shell.Run(ctx, nil, "ceph", "-s"))(pt)))
}

func (c *cephCluster) apply(ctx context.Context, pt point, manifest string) {
	need(c.node.Kubectl(ctx, []byte(manifest), "-n", c.namespace, "apply", "-f", "-"))(pt)
}

func (c *cephCluster) kubectl(ctx context.Context, pt point, args ...string) string {
	return need(c.node.Kubectl(ctx, nil, append([]string{"-n", c.namespace}, args...)...))(pt)
}

// waitForReconcile waits until the latest reconcile of the running operator has ended. It reads the log, because the
// phase Ready also outlasts a restart of the operator.
func (c *cephCluster) waitForReconcile(ctx context.Context, pt point) {
	require.NoError(pt, until(ctx, func() error {
		log, err := c.node.Kubectl(ctx, nil, "-n", c.namespace, "logs", operatorDeployment)
		if err != nil {
			return err
		}
		latest := strings.LastIndex(log, "reconciling ceph cluster")
		if latest < 0 || !strings.HasSuffix(log[:latest], "done ") {
			return fmt.Errorf("Rook has not reconciled %s", c.name)
		}
		return nil
	}))
}

// restartOperator asserts that the first reconcile of a new operator restarts no daemon.
func (c *cephCluster) restartOperator(ctx context.Context, pt point) {
	before := c.daemonRestarts(ctx, pt)
	c.kubectl(ctx, pt, "delete", "pod", "-l", "app=rook-ceph-operator")
	require.NoError(pt, c.waitForRollout(ctx, c.namespace, operatorDeployment))
	c.waitForReconcile(ctx, pt)
	require.Equal(pt, before, c.daemonRestarts(ctx, pt))
	pt.logf("a new operator has reconciled, and has restarted none of %d daemons", len(before))
}

// daemonRestarts returns how often the container of each daemon has restarted, by the name of its pod.
func (c *cephCluster) daemonRestarts(ctx context.Context, pt point) map[string]int32 {
	var pods corev1.PodList
	require.NoError(pt, c.node.Client.List(ctx, &pods, client.InNamespace(c.namespace)))
	restarts := map[string]int32{}
	for _, pod := range pods.Items {
		for _, container := range pod.Status.ContainerStatuses {
			if pod.DeletionTimestamp == nil && container.Name == pod.Labels["ceph_daemon_type"] {
				restarts[pod.Name] = container.RestartCount
			}
		}
	}
	return restarts
}

// checkConnection returns an error unless the CephConnection, which the CSI driver reads, has exactly these mons.
func (c *cluster) checkConnection(ctx context.Context, mons map[string]realceph.Addresses) error {
	out, err := c.node.Kubectl(ctx, nil, "-n", cephNamespace, "get", "cephconnection", cephNamespace,
		"-o", "jsonpath={.spec.monitors}")
	if err != nil {
		return err
	}
	var listed []netip.AddrPort
	if err := json.Unmarshal([]byte(out), &listed); err != nil {
		return fmt.Errorf("decode the mons in the CephConnection of %s: %w", c.id, err)
	}
	for _, mon := range mons {
		isListed := slices.Contains(listed, mon.V1) || slices.Contains(listed, mon.V2)
		if !isListed || len(listed) != len(mons) {
			return fmt.Errorf("the CephConnection of %s has %v, but the monmap has %v", c.id, listed, mons)
		}
	}
	return nil
}

// stopMonUntilReplaced scales a mon to 0, and waits until Rook has removed it from the monmap.
func (c *cephCluster) stopMonUntilReplaced(ctx context.Context, id string) error {
	return until(ctx, func() error {
		mons, err := realceph.MonDump(ctx, c.shell)
		if err != nil {
			return err
		}
		if _, exists := mons[id]; !exists {
			return nil
		}
		// Each reconcile of Rook starts the mon again.
		if _, err := c.node.Kubectl(ctx, nil, "-n", c.namespace, "scale", "deployment/rook-ceph-mon-"+id,
			"--replicas=0"); err != nil {
			return err
		}
		time.Sleep(3 * time.Second)
		return fmt.Errorf("%s still has the mons %v", c.name, slices.Sorted(maps.Keys(mons)))
	})
}

// createVolumesPool creates the pool of docs/external-clients.md, with three copies in the failure domain.
func (c *cephCluster) createVolumesPool(ctx context.Context, pt point, failureDomain string) {
	c.apply(ctx, pt, `
apiVersion: ceph.rook.io/v1
kind: CephBlockPool
metadata: {name: volumes}
spec: {replicated: {size: 3}, failureDomain: `+failureDomain+`}`)
	c.waitForPhaseReady(ctx, pt, "cephblockpool/volumes")
}

func (c *cephCluster) waitForPhaseReady(ctx context.Context, pt point, object string) {
	c.kubectl(ctx, pt, "wait", object, "--for=jsonpath={.status.phase}=Ready",
		"--timeout="+process.HangTimeout.String())
}

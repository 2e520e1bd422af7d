package rook_test

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/recorder"
)

// diskSize is a little more than the minimum of Rook.
const diskSize = 6 << 30

// The fields of a CephCluster that make Rook check Ceph often. A move needs a timeout of 60 s or more.
const (
	fastFailover = `healthCheck: {daemonHealth: {mon: {interval: 10s, timeout: 30s}, status: {interval: 20s}}}`
	fastStatus   = `healthCheck: {daemonHealth: {mon: {interval: 15s, timeout: 3m}, status: {interval: 10s}}}`
)

// newRookCluster prepares the namespace of the real Rook for a Ceph cluster with so many OSDs.
func newRookCluster(ctx context.Context, pt rig.Point, k8s *rig.Cluster, osds int) *rig.CephCluster {
	c := &rig.CephCluster{Cluster: k8s, Name: k8s.ID, Namespace: rig.CephNamespace, OSDs: osds}
	require.NoError(pt, c.Node.Client.Create(ctx, realceph.ConfigOverrideForRook(c.Namespace)))
	c.Recorder = rig.Need(recorder.Start(ctx, c.Node.Client, c.Namespace))(pt)
	c.Shell = rig.Need(rig.StartToolbox(ctx, c.Node, c.Namespace, "toolbox"))(pt)
	return c
}

// oneNodePatch adds the disks, and returns a merge patch that adapts a CephCluster to a single machine. Rook then takes
// no other disk of the machine. The startup probes stay, because they change the course of a move. The liveness probes
// would start a Python program every few seconds.
func oneNodePatch(ctx context.Context, pt rig.Point, c *rig.CephCluster) string {
	var devices []string
	for range c.OSDs {
		devices = append(devices, "{name: "+rig.Need(c.Node.AddDisk(ctx, diskSize))(pt)+"}")
	}
	storage := fmt.Sprintf("useAllNodes: %t, devices: [%s]", c.OSDs > 0, rig.Join(devices))
	if c.Worker != nil {
		// Both nodes see all disks, so only one of them can have OSDs.
		storage = fmt.Sprintf("useAllNodes: false, nodes: [{name: %s, devices: [%s]}]", c.Worker.Name,
			rig.Join(devices))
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
`, c.Namespace, node.CephImage, filepath.Join(c.Dir, "rook"), storage)
}

// createCephCluster creates a CephCluster with three mons and the fields of the spec, and waits until Rook has
// reconciled it.
func createCephCluster(ctx context.Context, pt rig.Point, c *rig.CephCluster, fields ...string) {
	manifest := oneNodePatch(ctx, pt, c)
	for _, field := range append(fields, "mon: {count: 3}") {
		manifest = withSpec(ctx, pt, c, manifest, "{"+field+"}")
	}
	apply(ctx, pt, c, manifest)
	waitForCreation(ctx, pt, c)
}

// withSpec merges fields into the spec of a manifest.
func withSpec(ctx context.Context, pt rig.Point, c *rig.CephCluster, manifest, spec string) string {
	return rig.Need(c.Node.Kubectl(ctx, []byte(manifest),
		"patch", "--local", "-f", "-", "-o", "yaml", "--type=merge", "-p", "spec: "+spec))(pt)
}

// waitForCreation waits for Rook's first reconcile and its toolbox, and gives the shell access to Ceph.
func waitForCreation(ctx context.Context, pt rig.Point, c *rig.CephCluster) {
	waitForReconcile(ctx, pt, c)
	c.Shell = c.WithCurrentMons(ctx, pt).Shell
	require.NoError(pt, realceph.MuteDebian(ctx, c.Shell))
	require.NoError(pt, c.WaitForRollout(ctx, c.Namespace, "deployment/rook-ceph-tools"))
	pt.Notef("%s: Rook has created the cluster: %s", c.Name,
		rig.OneLine(rig.Need(c.Shell.Run(ctx, nil, "ceph", "-s"))(pt)))
}

func apply(ctx context.Context, pt rig.Point, c *rig.CephCluster, manifest string) {
	rig.Need(c.Node.Kubectl(ctx, []byte(manifest), "-n", c.Namespace, "apply", "-f", "-"))(pt)
}

// waitForReconcile waits until the latest reconcile of the running operator has ended. It reads the log, because the
// phase Ready also outlasts a restart of the operator.
func waitForReconcile(ctx context.Context, pt rig.Point, c *rig.CephCluster) {
	require.NoError(pt, rig.Until(ctx, func() error {
		log, err := c.Node.Kubectl(ctx, nil, "-n", c.Namespace, "logs", rig.OperatorDeployment)
		if err != nil {
			return err
		}
		before, _, found := strings.CutLast(log, "reconciling ceph cluster")
		if !found || !strings.HasSuffix(before, "done ") {
			return fmt.Errorf("Rook has not reconciled %s", c.Name)
		}
		return nil
	}))
}

// restartOperator asserts that the first reconcile of a new operator restarts no daemon.
func restartOperator(ctx context.Context, pt rig.Point, c *rig.CephCluster) {
	before := daemonRestarts(ctx, pt, c)
	c.Kubectl(ctx, pt, "delete", "pod", "-l", "app=rook-ceph-operator")
	require.NoError(pt, c.WaitForRollout(ctx, c.Namespace, rig.OperatorDeployment))
	waitForReconcile(ctx, pt, c)
	require.Equal(pt, before, daemonRestarts(ctx, pt, c))
	pt.Notef("a new operator has reconciled, and has restarted none of %d daemons", len(before))
}

// daemonRestarts returns how often the container of each daemon has restarted, by the name of its pod.
func daemonRestarts(ctx context.Context, pt rig.Point, c *rig.CephCluster) map[string]int32 {
	var pods corev1.PodList
	require.NoError(pt, c.Node.Client.List(ctx, &pods, client.InNamespace(c.Namespace)))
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

// createVolumesPool creates the pool of docs/use/external-clients.md, with three copies in the failure domain.
func createVolumesPool(ctx context.Context, pt rig.Point, c *rig.CephCluster, failureDomain string) {
	apply(ctx, pt, c, `
apiVersion: ceph.rook.io/v1
kind: CephBlockPool
metadata: {name: volumes}
spec: {replicated: {size: 3}, failureDomain: `+failureDomain+`}`)
	waitForPhaseReady(ctx, pt, c, "cephblockpool/volumes")
}

func waitForPhaseReady(ctx context.Context, pt rig.Point, c *rig.CephCluster, object string) {
	c.Kubectl(ctx, pt, "wait", object, "--for=jsonpath={.status.phase}=Ready",
		"--timeout="+process.HangTimeout.String())
}

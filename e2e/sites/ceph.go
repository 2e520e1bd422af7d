package sites

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"time"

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
	FastFailover = `healthCheck: {daemonHealth: {mon: {interval: 10s, timeout: 30s}, status: {interval: 20s}}}`
	FastStatus   = `healthCheck: {daemonHealth: {mon: {interval: 15s, timeout: 3m}, status: {interval: 10s}}}`
)

// frequentChecks is the field of a CephCluster that shortens a migration, which mostly waits for Rook's health checks.
const frequentChecks = `healthCheck: {daemonHealth: {mon: {interval: 15s}, status: {interval: 15s}}}`

// ordinaryCluster has the fields of a CephCluster without encryption or mirroring. The kernel of a guest needs the
// key type. Rook's examples and its chart require msgr2 since 1.21.
const ordinaryCluster = `{mon: {count: 3}, security: {cephx: {csi: {keyType: aes}}},
  network: {connections: {requireMsgr2: true}}, ` + frequentChecks + `}`

// NewRookCluster prepares the namespace of the real Rook for a Ceph cluster with so many OSDs.
func NewRookCluster(ctx context.Context, st rig.T, k8s *rig.Cluster, osds int) *rig.CephCluster {
	c := &rig.CephCluster{Cluster: k8s, Name: k8s.ID, Namespace: rig.CephNamespace, OSDs: osds}
	require.NoError(st, c.API.Client.Create(ctx, realceph.ConfigOverrideForRook(c.Namespace)))
	c.Recorder = rig.Need(recorder.Start(ctx, c.API.Client, c.Namespace))(st)
	c.Shell = rig.Need(rig.StartToolbox(ctx, c.API, c.Namespace, "toolbox"))(st)
	return c
}

// OneNodePatch adds the disks, and returns a merge patch that adapts a CephCluster to a single machine. Rook then takes
// no other disk of the machine. The startup probes stay, because they change the course of a move. The liveness probes
// would start a Python program every few seconds.
func OneNodePatch(ctx context.Context, st rig.T, c *rig.CephCluster) string {
	var devices []string
	for range c.OSDs {
		devices = append(devices, "{name: "+rig.Need(c.Node.AddDisk(ctx, diskSize))(st)+"}")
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

// CreateCephCluster creates a CephCluster with three mons and the fields of the spec, and waits until Rook has
// reconciled it.
func CreateCephCluster(ctx context.Context, st rig.T, c *rig.CephCluster, fields ...string) {
	manifest := OneNodePatch(ctx, st, c)
	for _, field := range append(fields, "mon: {count: 3}") {
		manifest = WithSpec(ctx, st, c, manifest, "{"+field+"}")
	}
	Apply(ctx, st, c, manifest)
	WaitForCreation(ctx, st, c)
}

// WithSpec merges fields into the spec of a manifest.
func WithSpec(ctx context.Context, st rig.T, c *rig.CephCluster, manifest, spec string) string {
	return rig.Need(c.API.Kubectl(ctx, []byte(manifest),
		"patch", "--local", "-f", "-", "-o", "yaml", "--type=merge", "-p", "spec: "+spec))(st)
}

// WaitForCreation waits for Rook's first reconcile and its toolbox, and gives the shell access to Ceph.
func WaitForCreation(ctx context.Context, st rig.T, c *rig.CephCluster) {
	WaitForReconcile(ctx, st, c)
	c.Shell = c.WithCurrentMons(ctx, st).Shell
	require.NoError(st, realceph.MuteDebian(ctx, c.Shell))
	require.NoError(st, c.WaitForRollout(ctx, c.Namespace, "deployment/rook-ceph-tools"))
	st.Notef("%s: Rook has created the cluster: %s", c.Name,
		rig.OneLine(rig.Need(c.Shell.Run(ctx, nil, "ceph", "-s"))(st)))
}

// Apply applies a manifest in the namespace of the Ceph cluster.
func Apply(ctx context.Context, st rig.T, c *rig.CephCluster, manifest string) {
	rig.Need(c.API.Kubectl(ctx, []byte(manifest), "-n", c.Namespace, "apply", "-f", "-"))(st)
}

// WaitForReconcile waits until the latest reconcile of the running operator has ended. It reads the log, because the
// phase Ready also outlasts a restart of the operator.
func WaitForReconcile(ctx context.Context, st rig.T, c *rig.CephCluster) {
	require.NoError(st, rig.Until(ctx, func() error {
		log, err := c.API.Kubectl(ctx, nil, "-n", c.Namespace, "logs", rig.OperatorDeployment)
		if err != nil {
			return err
		}
		before, _, found := strings.CutLast(log, "reconciling ceph cluster")
		if !found || !strings.HasSuffix(before, "done ") {
			return fmt.Errorf("the operator has not reconciled %s", c.Name)
		}
		return nil
	}))
}

// RestartOperator asserts that the first reconcile of a new operator restarts no daemon.
func RestartOperator(ctx context.Context, st rig.T, c *rig.CephCluster) {
	before := DaemonRestarts(ctx, st, c)
	c.Kubectl(ctx, st, "delete", "pod", "-l", "app=rook-ceph-operator")
	require.NoError(st, c.WaitForRollout(ctx, c.Namespace, rig.OperatorDeployment))
	WaitForReconcile(ctx, st, c)
	require.Equal(st, before, DaemonRestarts(ctx, st, c))
	st.Notef("a new operator has reconciled, and has restarted none of %d daemons", len(before))
}

// DaemonRestarts returns how often the container of each daemon has restarted, by the name of its pod.
func DaemonRestarts(ctx context.Context, st rig.T, c *rig.CephCluster) map[string]int32 {
	var pods corev1.PodList
	require.NoError(st, c.API.Client.List(ctx, &pods, client.InNamespace(c.Namespace)))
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

// CreateVolumesPool creates the pool of docs/use/external-clients.md, with three copies in the failure domain.
func CreateVolumesPool(ctx context.Context, st rig.T, c *rig.CephCluster, failureDomain string) {
	Apply(ctx, st, c, `
apiVersion: ceph.rook.io/v1
kind: CephBlockPool
metadata: {name: volumes}
spec: {replicated: {size: 3}, failureDomain: `+failureDomain+`}`)
	WaitForPhaseReady(ctx, st, c, "cephblockpool/volumes")
}

// WaitForPhaseReady waits for one of Rook's objects.
func WaitForPhaseReady(ctx context.Context, st rig.T, c *rig.CephCluster, object string) {
	c.Kubectl(ctx, st, "wait", object, "--for=jsonpath={.status.phase}=Ready",
		"--timeout="+process.HangTimeout.String())
}

// WaitForIdleRook waits until Rook has reconciled the current spec of the CephCluster, and the phase stays Ready. The
// phase alone is also Ready before Rook has noticed a change, and for a moment between two reconciles. The next
// reconcile would wait for a stopped mon instead of replacing it.
func WaitForIdleRook(ctx context.Context, st rig.T, c *rig.CephCluster) {
	require.NoError(st, rig.Until(ctx, func() error {
		WaitForPhaseReady(ctx, st, c, "cephcluster/my-cluster")
		time.Sleep(5 * time.Second)
		field := func(path string) string {
			return c.Kubectl(ctx, st, "get", "cephcluster/my-cluster", "-o", "jsonpath={"+path+"}")
		}
		current, observed := field(".metadata.generation"), field(".status.observedGeneration")
		if current != observed {
			return fmt.Errorf("the CephCluster has generation %s, and Rook has reconciled %s", current, observed)
		}
		if phase := field(".status.phase"); phase != "Ready" {
			return fmt.Errorf("the phase of the CephCluster is %s", phase)
		}
		return nil
	}))
}

// SpreadOverThreeHosts makes Ceph take the OSDs for those of three hosts.
func SpreadOverThreeHosts(ctx context.Context, st rig.T, c *rig.CephCluster) {
	require.NoError(st, rig.Until(ctx, func() error { return c.CheckAllUp(ctx) }))
	// An OSD would otherwise return to the host of its node at each start.
	rig.Need(c.Shell.Run(ctx, nil, "ceph", "config", "set", "osd", "osd_crush_update_on_start", "false"))(st)
	for id := range c.OSDs {
		rig.Need(c.Shell.Run(ctx, nil, "ceph", "osd", "crush", "set", fmt.Sprintf("osd.%d", id), "0.01", "root=default",
			fmt.Sprintf("host=host%d", id%3)))(st)
	}
}

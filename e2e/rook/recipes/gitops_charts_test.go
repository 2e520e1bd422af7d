package recipes_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"strings"

	"github.com/stretchr/testify/require"
	storagev1 "k8s.io/api/storage/v1"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// operatorValues does for the rook-ceph chart what InstallRook and csiOperatorPatch do for Rook's manifests.
const operatorValues = `
allowLoopDevices: true
ceph-csi-operator:
  controllerManager:
    manager: {args: [--leader-elect=false]}
    podSecurityContext: {runAsUser: 65532}
`

// driverValues does for the ceph-csi-drivers chart what driverPatch does. The driver's image has no logrotate.
const driverValues = `
operatorConfig:
  namespace: rook-ceph
  driverSpecDefaults:
    imageSet: {name: rook-csi-operator-image-set-configmap}
    log: {rotation: {enabled: false}}
drivers:
  cephfs: {enabled: false}
  nfs: {enabled: false}
  nvmeof: {enabled: false}
  rbd:
    name: ` + sites.RBDDriver + `
    log: {rotation: {enabled: false}}
    nodePlugin:
      tolerations: [{key: ` + node.GuestLabel + `, operator: Exists}]
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms: [{matchExpressions: [{key: ` + node.GuestLabel + `, operator: Exists}]}]
`

// smallChartCluster makes the CephCluster of the rook-ceph-cluster chart fit on two cores, and turns off what the
// test's Ceph image lacks. The network settings stay those of the chart.
const smallChartCluster = `{cephVersion: null, mgr: {count: 1},
  dashboard: {enabled: false}, logCollector: {enabled: false}, monitoring: null,
  healthCheck: {daemonHealth: {mon: {interval: 15s}, status: {interval: 15s}}},
  resources: {mon: &small {requests: {cpu: 10m}}, mgr: *small, osd: *small, prepareosd: *small, cmd-reporter: *small}}`

// clusterValues returns the values of the rook-ceph-cluster chart. The pool comes from the example repository.
func clusterValues(ctx context.Context, st rig.T, c *rig.CephCluster) string {
	var cluster struct{ Spec json.RawMessage }
	manifest := sites.WithSpec(ctx, st, c, sites.OneNodePatch(ctx, st, c), smallChartCluster)
	require.NoError(st, yaml.Unmarshal([]byte(manifest), &cluster))
	return `
toolbox: {enabled: true}
cephBlockPools: []
cephFileSystems: []
cephObjectStores: []
cephClusterSpec: ` + string(cluster.Spec)
}

// withChartParameters adds the parameters of the chart's default StorageClass that a StorageClass doesn't have. Since
// Rook 1.21, they include a Secret that each node needs to mount a volume.
func withChartParameters(st rig.T, manifest string) string {
	var class storagev1.StorageClass
	require.NoError(st, yaml.Unmarshal([]byte(manifest), &class))
	var defaults struct {
		CephBlockPools []struct{ StorageClass storagev1.StorageClass }
	}
	values := string(rig.Need(os.ReadFile(gitOpsInput("charts/rook-ceph-cluster/values.yaml")))(st))
	values = strings.ReplaceAll(values, "{{ .Release.Namespace }}", rig.CephNamespace)
	require.NoError(st, yaml.Unmarshal([]byte(values), &defaults))
	require.NotEmpty(st, defaults.CephBlockPools)

	parameters := defaults.CephBlockPools[0].StorageClass.Parameters
	require.NotEmpty(st, parameters)
	maps.Copy(parameters, class.Parameters)
	class.Parameters = parameters
	return string(rig.Need(yaml.Marshal(class))(st))
}

// muteKeyWarnings silences Ceph's warnings about the aes keys of the chart's default values. Argo CD reports a
// CephCluster with any warning as degraded.
func muteKeyWarnings(ctx context.Context, st rig.T, c *rig.CephCluster) {
	for _, code := range []string{
		"AUTH_INSECURE_CLIENT_KEY_TYPE", "AUTH_INSECURE_KEYS_ALLOWED", "AUTH_INSECURE_KEYS_CREATABLE",
	} {
		rig.Need(c.Shell.Run(ctx, nil, "ceph", "health", "mute", code, "--sticky"))(st)
	}
}

// installChart lets the tool install one of Rook's charts, and correct its drift from then on.
func (g *gitOpsRecipe) installChart(ctx context.Context, st rig.T, c *rig.Cluster, chart, values string) {
	release := fmt.Appendf(nil, g.tool.release, chart, rig.Need(yaml.YAMLToJSON([]byte(values)))(st))
	rig.Need(c.API.Kubectl(ctx, release, "apply", "-f", "-"))(st)
}

func (g *gitOpsRecipe) installOperator(ctx context.Context, st rig.T) {
	for _, c := range g.Clusters() {
		require.NoError(st, sites.NameImages(ctx, c))
		g.ImportDriver(ctx, st, c)
		rig.Need(c.API.Kubectl(ctx, nil, "create", "namespace", rig.CephNamespace))(st)
		g.installChart(ctx, st, c, "rook-ceph", operatorValues)
	}
	t := g.Terminal(ctx, st)
	for _, c := range g.Clusters() {
		t.Eventually("kubectl --context " + c.ID + " -n rook-ceph rollout status " + rig.OperatorDeployment)
		// Argo CD can report a new release as degraded until it looks at it again.
		g.tool.sync(t, c.ID)
	}
	g.tool.waitUntilSettled(t)
}

func (g *gitOpsRecipe) installDriver(ctx context.Context, st rig.T) {
	for _, c := range g.Clusters() {
		g.installChart(ctx, st, c, "ceph-csi-drivers", driverValues)
		sites.AddGuest(ctx, st, c, g.NodePluginImages()...)
	}
	for _, c := range g.Clusters() {
		sites.WaitForNodePlugin(ctx, st, c)
	}
}

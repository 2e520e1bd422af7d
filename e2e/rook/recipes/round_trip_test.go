package recipes_test

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/writers"
)

// roundTripSteps migrates a cluster with moves, and takes it back by replacing its mons, while an admin works on its
// nodes.
func (p *recipe) roundTripSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "east has two nodes, with Rook and a pod of rook-clusterset on each",
			p.startEastWithWorker),
		rig.NewStep("ceph", "a Ceph cluster at ClusterIPs has mons on PVCs on both nodes, and Rook's budgets",
			p.createMonsOnVolumes),
		rig.NewStep("csi", "east gets a guest, and the CSI driver", p.AddGuestsWithDriver),
		rig.NewStep("round-trip", "it is migrated with moves and rolled back by replacement, under pods and hosts",
			p.makeRoundTrip),
	}
}

func (p *recipe) startEastWithWorker(ctx context.Context, st rig.T) {
	p.East = rig.Need(p.StartSite(ctx, rig.Sites[0]))(st)
	p.East.Worker = rig.Need(p.East.Node.AddWorker(ctx))(st)
	p.InstallRook(ctx, st, p.East)
	sites.InstallProduct(ctx, st, p.East, "--migrate-settle=10s", "--orphan-grace=5s")
	// As on bare metal, the nodes don't have a zone.
	requireOnBothNodes(ctx, st, p.East, "rook-clusterset", "app.kubernetes.io/name=rook-clusterset")
}

func requireOnBothNodes(ctx context.Context, st rig.T, c *rig.Cluster, namespace, selector string) {
	nodes := strings.Fields(rig.Need(c.API.Kubectl(ctx, nil, "-n", namespace, "get", "pods", "-l", selector,
		"-o", "jsonpath={.items[*].spec.nodeName}"))(st))
	require.Subset(st, nodes, []string{c.Node.Name, c.Worker.Name}, "nodes of the pods %s", selector)
	st.Notef("the pods %s run on %s", selector, rig.Join(nodes))
}

const localVolume = `
apiVersion: v1
kind: PersistentVolume
metadata: {name: %s}
spec:
  storageClassName: local
  accessModes: [ReadWriteOnce]
  capacity: {storage: 1Gi}
  local: {path: %s}
  nodeAffinity:
    required:
      nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [%s]}]}]
`

// addMonVolumes adds a local volume for each of three mons, on both nodes.
func addMonVolumes(ctx context.Context, st rig.T, c *rig.Cluster, prefix string) {
	for i, n := range []*node.Node{c.Node, c.Worker, c.Node} {
		name := fmt.Sprint(prefix, i)
		path := filepath.Join(c.Dir, name)
		require.NoError(st, os.Mkdir(path, 0o755))
		rig.Need(c.API.Kubectl(ctx, fmt.Appendf(nil, localVolume, name, path, n.Name), "apply", "-f", "-"))(st)
	}
}

func (p *recipe) createMonsOnVolumes(ctx context.Context, st rig.T) {
	addMonVolumes(ctx, st, p.East, "first")
	p.createOnThreeHosts(ctx, st, 3, "security: {cephx: {csi: {keyType: aes}}}",
		"disruptionManagement: {managePodBudgets: true}",
		"healthCheck: {daemonHealth: {mon: {interval: 15s, timeout: 3m}, status: {interval: 15s}}}",
		"mon: {volumeClaimTemplate: {spec: {storageClassName: local, resources: {requests: {storage: 1Gi}}}}}")
	require.Len(st, rig.Need(filepath.Glob(filepath.Join(p.East.Dir, "first?", "data", "store.db")))(st), 3,
		"stores of mons")
	requireOnBothNodes(ctx, st, p.East, rig.CephNamespace, "app=rook-ceph-mon")
}

func (p *recipe) makeRoundTrip(ctx context.Context, st rig.T) {
	c, d, t := p.EastCeph, rig.Disk{Pool: "volumes", Image: "disk"}, p.terminalOfEast(ctx, st)
	require.NoError(st, realceph.CreateImage(ctx, c.Shell, d.Pool, d.Image, rig.ImageSize))
	kernel := startKernelClient(ctx, st, c, t)
	p.ApplyStorageClass(t, rig.Edit{Pattern: "pool: mirrored", Text: "pool: volumes"})
	pods := &writers.Pods{Cluster: p.East, Namespace: "default", Class: "mirrored"}
	pods.Add(ctx, st, "from-the-start")
	clients := c.StartClients(ctx, st, d, 10*time.Second)
	mdsPods := func() string { return c.Kubectl(ctx, st, "get", "pods", "-l", "app=rook-ceph-mds", "-o", "name") }
	firstMDSPods := mdsPods()
	checkAfterwards := func(pod string) {
		pods.Add(ctx, st, pod)
		kernel.checkMons(ctx, st, rig.Need(realceph.MonDump(ctx, c.WithCurrentMons(ctx, st).Shell))(st))
		sites.RestartOperator(ctx, st, c)
		require.NoError(st, checkNoBudget(ctx, st, c))
	}

	migrateWithCordon(t, c)
	checkAfterwards("after-the-migration")
	rollBackWithDrain(t, c)
	checkAfterwards("after-the-rollback")

	require.Equal(st, firstMDSPods, mdsPods(), "the MDS daemons keep their pod IPs, so they must not restart")
	pods.StopAndVerify(ctx, st)
	kernel.stopAndVerify(ctx, st)
	rig.CheckClients(st, clients.Stop(ctx, st))

	t.Run("while kubectl -n rook-ceph get services -l rook-clusterset.io/managed=true | grep .; do sleep 1; done")
	require.Contains(st, t.RunPages("list-exports", rig.Edit{Pattern: `serviceexports\S+,`, Text: ""}),
		"No resources found")
	c.Label(ctx, st, "rook-clusterset.io/enabled=false", "rook-clusterset.io/rollback-")
	t.RunPages("check-uninstall")
}

func migrateWithCordon(t rig.Terminal, c *rig.CephCluster) {
	ctx, st := t.Ctx, t.T
	observer, checkConnection := c.ObserveMigration(st), observeConnection(st, c)
	t.RunPages("enable-suspended")
	t.Eventually("kubectl -n rook-ceph get cephaddr -o json | jq -e '.items[0].status.daemons | length == 6'")
	t.Run("kubectl rook-clusterset plan -n rook-ceph")

	c.MigrateByMoves(ctx, st, observer, func() {
		c.Label(ctx, st, rig.ResumeLabel)
		observer.WaitForMove(ctx, st, rig.Move.HasEnded)
		last := rig.Need(c.PodOf(ctx, rig.MonLabels("c")))(st)
		c.Kubectl(ctx, st, "cordon", last.Spec.NodeName)
		sites.AwaitMoveInDriver(ctx, st, c, observer, 0)
		observer.WaitForReason(ctx, st, "cannot_start")
		require.Contains(st, t.Run("kubectl rook-clusterset plan -n rook-ceph || echo exit $?"), "exit 1")
		sites.WaitForReconcile(ctx, st, c)
		require.Equal(st, last.UID, rig.Need(c.PodOf(ctx, rig.MonLabels("c")))(st).UID)
		require.NoError(st, rig.Until(ctx, func() error { return checkNoBudget(ctx, st, c) }))
		c.Kubectl(ctx, st, "uncordon", last.Spec.NodeName)
	})
	checkConnection()
}

func rollBackWithDrain(t rig.Terminal, c *rig.CephCluster) {
	ctx, st := t.Ctx, t.T
	addMonVolumes(ctx, st, c.Cluster, "second")
	// The timeout is the shortest in which a mon that only restarts is safely back.
	c.Kubectl(ctx, st, "patch", "cephcluster/my-cluster", "--type=merge", "-p",
		`{"spec":{"healthCheck":{"daemonHealth":{"mon":{"timeout":"75s"}}}}}`)
	sites.WaitForIdleRook(ctx, st, c)
	observer := c.ObserveMigration(st)

	c.Label(ctx, st, "rook-clusterset.io/mon-migration=replace", "rook-clusterset.io/rollback=true")
	observer.WaitForReason(ctx, st, "mon_stopped")
	c.Kubectl(ctx, st, "wait", "pod", "-l", "app=rook-ceph-mon,mon=a", "--for=delete", "--timeout=2m")
	other := rig.Need(c.PodOf(ctx, rig.MonLabels("b")))(st)
	// The other pods of the node would take the only OSDs or Rook's operator with them.
	_, err := c.API.Kubectl(ctx, nil, "drain", other.Spec.NodeName, "--pod-selector=app=rook-ceph-mon",
		"--delete-emptydir-data", "--timeout=15s")
	c.Kubectl(ctx, st, "uncordon", other.Spec.NodeName)
	require.ErrorContains(st, err, "more than one PodDisruptionBudget")
	st.Notef("the drain was refused: %s", rig.OneLine(err.Error()))
	require.Equal(st, other.UID, rig.Need(c.PodOf(ctx, rig.MonLabels("b")))(st).UID)

	observer.WaitForCleanEnd(ctx, st, "rollback_done")
	require.Contains(st, t.RunPages("await-rollback"), "3 at_cluster_ip")
	c = c.WithCurrentMons(ctx, st)
	mons := rig.Need(realceph.MonDump(ctx, c.Shell))(st)
	require.Equal(st, []string{"d", "e", "f"}, slices.Sorted(maps.Keys(mons)))
	for id, mon := range mons {
		clusterIP := c.Kubectl(ctx, st, "get", "service/rook-ceph-mon-"+id, "-o", "jsonpath={.spec.clusterIP}")
		require.Equal(st, clusterIP, mon.Addr().String(), "mon.%s", id)
	}
	require.NoError(st, c.CheckConnection(ctx, mons))
	c.CheckOSDsAtPodIPs(ctx, st)
	require.Empty(st, observer.Violations())
	require.Equal(st, map[string]int{
		"mon a": 1, "mon b": 2, "mon c": 2, "mon d": 2, "mon e": 2, "mon f": 1, "osd 0": 2, "osd 1": 2, "osd 2": 2,
	}, observer.PodCounts(), "two mons restart before the replacements, and two after them")
	c.FailMgr(ctx, st)
}

// checkNoBudget returns an error unless only Rook's own budget covers the mons.
func checkNoBudget(ctx context.Context, st rig.T, c *rig.CephCluster) error {
	budgets := c.Kubectl(ctx, st, "get", "poddisruptionbudgets", "-o", "name")
	if strings.Contains(budgets, "rook-clusterset") || !strings.Contains(budgets, "rook-ceph-mon-pdb") {
		return fmt.Errorf("the budgets are %s", rig.OneLine(budgets))
	}
	return nil
}

package rook_test

import (
	"context"
	_ "embed"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

//go:embed testdata/my-app.yaml
var myApp string

// ordinaryClaim uses the StorageClass of Rook's examples.
const ordinaryClaim = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {storageClassName: rook-ceph-block, accessModes: [ReadWriteOnce], resources: {requests: {storage: 128Mi}}}
`

// ordinaryCluster has the fields of a CephCluster without encryption or mirroring. The kernel of a guest needs the
// key type. A migration mostly waits for Rook's health checks, so they run more often than by default.
const ordinaryCluster = `{mon: {count: 3}, security: {cephx: {csi: {keyType: aes}}},
  healthCheck: {daemonHealth: {mon: {interval: 15s}, status: {interval: 15s}}}}`

// localImage names the image that the nodes have. It is the only change to the commands of the quick start.
var localImage = rig.Edit{Pattern: `registry\.example/rook-clusterset`, Text: "ghcr.io/rook-clusterset/rook-clusterset"}

// quickStartSteps creates what the quick start of the README assumes, and then runs its blocks.
func (p *part) quickStartSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "two clusters have routes, cert-manager and Rook", p.startTutorialSites),
		rig.NewStep("ceph", "each has a Ceph cluster at ClusterIPs, and Rook's example pool", p.createOrdinaryClusters),
		rig.NewStep("csi", "each cluster gets a guest, and the CSI driver", p.addGuestsWithDriver),
		rig.NewStep("app", "an application in east writes to a PVC", p.startMyApp),
		rig.NewStep("install", "step 1 installs the chart and shows the plans", p.installQuickStart),
		rig.NewStep("migrate", "step 2 tests the new addresses, and migrates west and then east", p.migrateQuickStart),
		rig.NewStep("protect", "step 3 mirrors the pool and protects the PVC", p.mirrorQuickStart),
		rig.NewStep("failover", "step 4 starts the application in west, with all its data", p.failOverQuickStart),
	}
}

func (p *part) createOrdinaryClusters(ctx context.Context, pt rig.Point) {
	p.EastCeph = newRookCluster(ctx, pt, p.East, 3)
	p.WestCeph = newRookCluster(ctx, pt, p.West, 3)
	all := []*rig.CephCluster{p.EastCeph, p.WestCeph}
	for _, c := range all {
		apply(ctx, pt, c, withSpec(ctx, pt, c, oneNodePatch(ctx, pt, c), ordinaryCluster))
	}
	for _, c := range all {
		waitForCreation(ctx, pt, c)
		spreadOverThreeHosts(ctx, pt, c)
		c.Kubectl(ctx, pt, "apply", "-f", example("csi/rbd/storageclass.yaml"))
	}
	for _, c := range all {
		waitForPhaseReady(ctx, pt, c, "cephblockpool/replicapool")
		pt.Notef("%s has the pool replicapool", c.Name)
	}
}

func (p *part) startMyApp(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	t.Write("my-app.yaml", myApp)
	rig.Need(p.East.Node.Kubectl(ctx, []byte(ordinaryClaim), "apply", "-f", "-"))(pt)
	t.Run("kubectl --context east apply -f my-app.yaml")
	require.NoError(pt, p.East.WaitForRollout(ctx, "default", "deployment/my-app"))
	writeInMyApp(ctx, pt, p.East, "before-the-migration")
	for _, c := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		waitForIdleRook(ctx, pt, c)
	}
}

func (p *part) installQuickStart(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	before := daemonRestarts(ctx, pt, p.EastCeph)
	pt.Notef("%s", t.RunPages("quick-start-install", localImage))
	require.Equal(pt, before, daemonRestarts(ctx, pt, p.EastCeph), "the first step doesn't restart anything")
}

func (p *part) migrateQuickStart(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	before := daemonRestarts(ctx, pt, p.EastCeph)
	t.RunPages("quick-start-suspended")
	pt.Notef("%s", t.RunPages("quick-start-routes"))
	require.Equal(pt, before, daemonRestarts(ctx, pt, p.EastCeph), "the test doesn't restart anything")
	// One block waits for both migrations.
	t.Limit = 2 * process.HangTimeout
	all := []*rig.CephCluster{p.EastCeph, p.WestCeph}
	for _, c := range all {
		observer := c.ObserveMigration(pt)
		observer.Mu.Lock()
		observer.Logf = func(format string, args ...any) { pt.Notef(c.Name+": "+format, args...) }
		observer.Mu.Unlock()
	}
	pt.Notef("%s", t.RunPages("quick-start-migrate"))
	for _, c := range all {
		c.Shell = c.WithCurrentMons(ctx, pt).Shell
		c.CheckAddresses(ctx, pt)
	}
	writeInMyApp(ctx, pt, p.East, "after-the-migration")
}

func (p *part) mirrorQuickStart(ctx context.Context, pt rig.Point) {
	pt.Notef("%s", p.Terminal(ctx, pt).RunPages("quick-start-mirror"))
	writeInMyApp(ctx, pt, p.East, "after-protect")
}

func (p *part) failOverQuickStart(ctx context.Context, pt rig.Point) {
	const checksums = "find /data -type f -exec md5sum {} + | sort"
	files := runInMyApp(ctx, pt, p.East, checksums)
	require.Len(pt, strings.Split(files, "\n"), 3, "files in east")
	out := p.Terminal(ctx, pt).RunPages("quick-start-failover")
	pt.Notef("%s", out)
	require.Contains(pt, out, "before-the-migration")
	require.Equal(pt, files, runInMyApp(ctx, pt, p.West, checksums))
	writeInMyApp(ctx, pt, p.West, "in-west")
}

func runInMyApp(ctx context.Context, pt rig.Point, c *rig.Cluster, script string) string {
	out := rig.Need(c.Node.Kubectl(ctx, nil, "exec", "deployment/my-app", "--", "sh", "-ec", script))(pt)
	return strings.TrimSpace(out)
}

// writeInMyApp adds a file with random data, and returns when it is durable.
func writeInMyApp(ctx context.Context, pt rig.Point, c *rig.Cluster, name string) {
	runInMyApp(ctx, pt, c, "head -c 65536 /dev/urandom >/data/"+name+"; sync")
	pt.Notef("the pod in %s has written the file %s", c.ID, name)
}

package proof_test

import (
	"context"
	_ "embed"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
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
var localImage = edit{`registry\.example/rook-clusterset`, "ghcr.io/rook-clusterset/rook-clusterset"}

// quickStartSteps creates what the quick start of the README assumes, and then runs its blocks.
func (p *proof) quickStartSteps() []step {
	return []step{
		{"clusters", "two clusters have routes, cert-manager and Rook", p.startTutorialSites},
		{"ceph", "each has a Ceph cluster at ClusterIPs, and Rook's example pool", p.createOrdinaryClusters},
		{"csi", "each cluster gets a guest, and the CSI driver", p.addGuestsWithDriver},
		{"app", "an application in east writes to a PVC", p.startMyApp},
		{"install", "step 1 installs the chart and shows the plans", p.installQuickStart},
		{"migrate", "step 2 migrates both clusters", p.migrateQuickStart},
		{"protect", "step 3 mirrors the pool and protects the PVC", p.mirrorQuickStart},
		{"failover", "step 4 starts the application in west, with all its data", p.failOverQuickStart},
	}
}

func (p *proof) createOrdinaryClusters(ctx context.Context, pt point) {
	p.eastCeph = newRookCluster(ctx, pt, p.east, 3)
	p.westCeph = newRookCluster(ctx, pt, p.west, 3)
	all := []*cephCluster{p.eastCeph, p.westCeph}
	for _, c := range all {
		c.apply(ctx, pt, c.withSpec(ctx, pt, c.oneNodePatch(ctx, pt), ordinaryCluster))
	}
	for _, c := range all {
		c.waitForCreation(ctx, pt)
		c.spreadOverThreeHosts(ctx, pt)
		c.kubectl(ctx, pt, "apply", "-f", example("csi/rbd/storageclass.yaml"))
	}
	for _, c := range all {
		c.waitForPhaseReady(ctx, pt, "cephblockpool/replicapool")
		pt.logf("%s has the pool replicapool", c.name)
	}
}

func (p *proof) startMyApp(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	t.write("my-app.yaml", myApp)
	need(p.east.node.Kubectl(ctx, []byte(ordinaryClaim), "apply", "-f", "-"))(pt)
	t.run("kubectl --context east apply -f my-app.yaml")
	require.NoError(pt, p.east.waitForRollout(ctx, "default", "deployment/my-app"))
	p.east.writeInMyApp(ctx, pt, "before-the-migration")
	for _, c := range []*cephCluster{p.eastCeph, p.westCeph} {
		c.waitForIdleRook(ctx, pt)
	}
}

func (p *proof) installQuickStart(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	before := p.eastCeph.daemonRestarts(ctx, pt)
	pt.logf("%s", t.runPages("quick-start-install", localImage))
	require.Equal(pt, before, p.eastCeph.daemonRestarts(ctx, pt), "the first step doesn't restart anything")
}

func (p *proof) migrateQuickStart(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	// One block waits for both migrations.
	t.limit = 2 * process.HangTimeout
	all := []*cephCluster{p.eastCeph, p.westCeph}
	for _, c := range all {
		observer := c.observeMigration(pt)
		observer.mu.Lock()
		observer.logf = func(format string, args ...any) { pt.logf(c.name+": "+format, args...) }
		observer.mu.Unlock()
	}
	pt.logf("%s", t.runPages("quick-start-migrate"))
	for _, c := range all {
		c.shell = c.withCurrentMons(ctx, pt).shell
		c.checkAddresses(ctx, pt)
	}
	p.east.writeInMyApp(ctx, pt, "after-the-migration")
}

func (p *proof) mirrorQuickStart(ctx context.Context, pt point) {
	pt.logf("%s", p.terminal(ctx, pt).runPages("quick-start-mirror"))
	p.east.writeInMyApp(ctx, pt, "after-protect")
}

func (p *proof) failOverQuickStart(ctx context.Context, pt point) {
	const checksums = "find /data -type f -exec md5sum {} + | sort"
	files := p.east.runInMyApp(ctx, pt, checksums)
	require.Len(pt, strings.Split(files, "\n"), 3, "files in east")
	out := p.terminal(ctx, pt).runPages("quick-start-failover")
	pt.logf("%s", out)
	require.Contains(pt, out, "before-the-migration")
	require.Equal(pt, files, p.west.runInMyApp(ctx, pt, checksums))
	p.west.writeInMyApp(ctx, pt, "in-west")
}

func (c *cluster) runInMyApp(ctx context.Context, pt point, script string) string {
	out := need(c.node.Kubectl(ctx, nil, "exec", "deployment/my-app", "--", "sh", "-ec", script))(pt)
	return strings.TrimSpace(out)
}

// writeInMyApp adds a file with random data, and returns when it is durable.
func (c *cluster) writeInMyApp(ctx context.Context, pt point, name string) {
	c.runInMyApp(ctx, pt, "head -c 65536 /dev/urandom >/data/"+name+"; sync")
	pt.logf("the pod in %s has written the file %s", c.id, name)
}

package rook_test

import (
	"context"
	_ "embed"
	"fmt"
	"os"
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
// key type. A migration mostly waits for Rook's health checks, so they run more often than by default. Rook's
// examples and its chart require msgr2 since 1.21.
const ordinaryCluster = `{mon: {count: 3}, security: {cephx: {csi: {keyType: aes}}},
  network: {connections: {requireMsgr2: true}},
  healthCheck: {daemonHealth: {mon: {interval: 15s}, status: {interval: 15s}}}}`

// mirroringParameters are those that docs/use/storage-class.md asks for in the StorageClass.
const mirroringParameters = `
  imageFeatures: layering,exclusive-lock,object-map,fast-diff,deep-flatten
  mapOptions: krbd:notrim,noshare
`

// monitoringKind takes a kind of the Prometheus operator and its plural. The test reads these objects itself.
const monitoringKind = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: %[2]s.monitoring.coreos.com}
spec:
  group: monitoring.coreos.com
  names: {kind: %[1]s, plural: %[2]s}
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
`

// checksums lists the files of the application.
const checksums = "find /data -type f -exec md5sum {} + | sort"

// localImage names the image that the nodes have.
var localImage = rig.Edit{Pattern: `registry\.example/rook-clusterset`, Text: "ghcr.io/rook-clusterset/rook-clusterset"}

// quickStartSteps creates what the quick start assumes, and then runs its blocks.
func (p *part) quickStartSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "two clusters have routes, cert-manager and Rook", p.startRoutedSites),
		rig.NewStep("ceph", "each has a Ceph cluster at ClusterIPs, and Rook's example pool", p.createOrdinaryClusters),
		rig.NewStep("csi", "each cluster gets a guest, and the CSI driver", p.addGuestsForProbes),
		rig.NewStep("app", "an application in east writes to a PVC", p.startMyApp),
		rig.NewStep("install", "step 2 installs the chart, and the new addresses work", p.installQuickStart),
		rig.NewStep("migrate", "step 3 migrates west and then east", p.migrateQuickStart),
		rig.NewStep("rehearse", "steps 4 to 6 start the example in west, with its data", p.rehearseQuickStart),
		rig.NewStep("existing-pool", "the agent protects the application from before, and Prometheus sees that",
			p.protectExistingPool),
		rig.NewStep("transcript", "the commands in the README's transcript move the application", p.runTranscript),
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
		class := string(rig.Need(os.ReadFile(example("csi/rbd/storageclass.yaml")))(pt))
		require.Contains(pt, class, "\n  imageFeatures: layering\n")
		apply(ctx, pt, c, strings.Replace(class, "\n  imageFeatures: layering\n", mirroringParameters, 1))
	}
	for _, c := range all {
		waitForPhaseReady(ctx, pt, c, "cephblockpool/replicapool")
		pt.Notef("%s has the pool replicapool", c.Name)
	}
}

// addGuestsForProbes also gives the guests our image, because the quick start probes from every node.
func (p *part) addGuestsForProbes(ctx context.Context, pt rig.Point) {
	for _, c := range []*rig.Cluster{p.East, p.West} {
		p.addGuestWithDriver(ctx, pt, c, p.Paths.Image)
	}
}

func (p *part) startMyApp(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	t.Write("my-app.yaml", myApp)
	t.Write("claim.yaml", ordinaryClaim)
	t.Run("kubectl --context east create namespace shop")
	t.Run("kubectl --context east -n shop apply -f claim.yaml -f my-app.yaml")
	require.NoError(pt, p.East.WaitForRollout(ctx, "shop", "deployment/my-app"))
	writeInMyApp(ctx, pt, p.East, "before-the-migration")
	for _, c := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		waitForIdleRook(ctx, pt, c)
	}
}

func (p *part) installQuickStart(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	before := daemonRestarts(ctx, pt, p.EastCeph)
	t.RunPages("install-routed", localImage)
	probed := t.RunPages("quick-start-routes")
	pt.Notef("%s", probed)
	require.Equal(pt, 2, strings.Count(probed, "daemons from every node (2 tested)"), "each cluster has a guest")
	pt.Notef("%s", t.RunPages("quick-start-plan"))
	require.Equal(pt, before, daemonRestarts(ctx, pt, p.EastCeph), "nothing restarts before the migration")
}

func (p *part) migrateQuickStart(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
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
		require.NoError(pt, c.WaitForRollout(ctx, c.Namespace, "deployment/rook-ceph-tools"))
		c.Shell = c.WithCurrentMons(ctx, pt).Shell
		c.CheckAddresses(ctx, pt)
	}
	writeInMyApp(ctx, pt, p.East, "after-the-migration")
}

func (p *part) rehearseQuickStart(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	t.RunPages("create-pool")
	pt.Notef("%s", t.RunPages("connect"))
	t.RunPages("first-app")
	pt.Notef("%s", t.RunPages("first-protect"))
	pt.Notef("%s", t.RunPages("quick-start-rehearse"))
	inEast := t.Run("kubectl --context east -n dr-demo exec app -- cat /data/log")
	inWest := t.Run("kubectl --context west -n dr-rehearsal exec app -- cat /data/log")
	require.Equal(pt, 1, strings.Count(inEast, "\n"), "the rehearsal doesn't change the original")
	require.Equal(pt, 2, strings.Count(inWest, "\n"))
	require.Contains(pt, inWest, inEast)
	pt.Notef("%s", t.RunPages("quick-start-end",
		rig.Edit{Pattern: "end-rehearsal west", Text: "end-rehearsal west --yes"}))
}

// protectExistingPool follows the links at the end of the quick start. The agents then look after two pools.
func (p *part) protectExistingPool(ctx context.Context, pt rig.Point) {
	for _, c := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		apply(ctx, pt, c, fmt.Sprintf(monitoringKind, "ServiceMonitor", "servicemonitors"))
		apply(ctx, pt, c, fmt.Sprintf(monitoringKind, "PrometheusRule", "prometheusrules"))
	}
	t := p.Terminal(ctx, pt)
	t.RunPages("mirror-existing-pool", rig.Edit{Pattern: "mirrored", Text: "replicapool"})
	bothPools := rig.Edit{Pattern: "mirrored", Text: "mirrored,replicapool"}
	t.RunPages("install-agent-chart", localImage, bothPools,
		rig.Edit{Pattern: "--wait", Text: "--wait --set monitoring.enabled=true"})
	pt.Notef("%s", t.RunPages("connect-agents", bothPools))
	t.RunPages("label-namespace")
	waitUntilProtected(t, "-n shop")
	pt.Notef("%s", t.RunPages("agent-status"))

	const get = "kubectl --context west -n rook-ceph get "
	address := t.Run(get + "service rook-clusterset-agent -o jsonpath={.spec.clusterIP}")
	inWest := startPrometheus(p.West, t, t.Run(get+"prometheusrule rook-clusterset-agent -o yaml"),
		`job_name: agent, static_configs: [{targets: ["`+address+`:8080"], labels: {namespace: rook-ceph}}]`)
	inWest.waitFor(inState("data", "protected"))
	inWest.waitFor("absent(ALERTS)")
	writeInMyApp(ctx, pt, p.East, "after-protect")

	files := runInMyApp(ctx, pt, p.East, "shop", checksums)
	require.Len(pt, strings.Split(files, "\n"), 3, "files in east")
	t.RunPages("rehearsal-namespace")
	t.RunPages("rehearse")
	t.Run("kubectl --context west -n shop-rehearsal apply -f my-app.yaml")
	require.NoError(pt, p.West.WaitForRollout(ctx, "shop-rehearsal", "deployment/my-app"))
	require.Equal(pt, files, runInMyApp(ctx, pt, p.West, "shop-rehearsal", checksums))
}

// runTranscript prints what the README shows, for a PVC that the agent doesn't protect.
func (p *part) runTranscript(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	t.Run(`for c in east west; do kubectl --context $c create namespace blog; done
		kubectl --context west create namespace blog-rehearsal
		kubectl --context east -n blog apply -f claim.yaml -f my-app.yaml`)
	require.NoError(pt, p.East.WaitForRollout(ctx, "blog", "deployment/my-app"))
	files := runInMyApp(ctx, pt, p.East, "blog", "head -c 65536 /dev/urandom >/data/post; sync; "+checksums)
	t.Run("kubectl --context east -n blog delete deployment my-app --cascade=foreground")
	readme := string(rig.Need(os.ReadFile(rig.ModuleRoot + "/README.md"))(pt))
	for line := range strings.Lines(readme) {
		if command, isCommand := strings.CutPrefix(line, "$ "); isCommand {
			pt.Notef("%s%s", line, t.Run(command))
		}
	}
	t.Run("kubectl --context west -n blog apply -f my-app.yaml")
	require.NoError(pt, p.West.WaitForRollout(ctx, "blog", "deployment/my-app"))
	require.Equal(pt, files, runInMyApp(ctx, pt, p.West, "blog", checksums))
}

func runInMyApp(ctx context.Context, pt rig.Point, c *rig.Cluster, namespace, script string) string {
	return strings.TrimSpace(rig.Need(
		c.Node.Kubectl(ctx, nil, "-n", namespace, "exec", "deployment/my-app", "--", "sh", "-ec", script))(pt))
}

// writeInMyApp adds a file with random data, and returns when it is durable.
func writeInMyApp(ctx context.Context, pt rig.Point, c *rig.Cluster, name string) {
	runInMyApp(ctx, pt, c, "shop", "head -c 65536 /dev/urandom >/data/"+name+"; sync")
	pt.Notef("the pod in %s has written the file %s", c.ID, name)
}

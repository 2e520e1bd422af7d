package proof_test

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/manifests"
)

// hostNetworkSteps uses the plugin between two clusters that have nothing of rook-clusterset.
func (p *proof) hostNetworkSteps() []step {
	steps := []step{
		{"clusters", "two clusters run Rook on the host network", p.createOnHostNetwork},
		{"connect", "connect mirrors a pool, and leaves tokens that work where they are", p.connectOnHostNetwork},
		{"failover", "a PVC that waits in west gets a volume, which fails over and back", p.failOverOnHostNetwork},
		{"cronjob", "a CronJob protects a new PVC", p.protectOnASchedule},
		{"alerts", "alerts fire while the link is cut", p.alertOnOldCopies},
	}
	if os.Getenv(baselineVariable) != "" {
		steps = append(steps, step{"benchmark", "50 volumes fail over with this build and with another one", p.measureVolumes})
	}
	return steps
}

// hostNetwork has a single mon and mgr, because two of them can't share the ports of a node.
const hostNetwork = `{network: {provider: host}, mon: {count: 1}, mgr: {count: 1},
  monitoring: {metricsDisabled: false}}`

func (p *proof) createOnHostNetwork(ctx context.Context, pt point) {
	p.startSites(ctx, pt, tutorialSites)
	require.NoError(pt, p.createRouterPair(ctx))
	require.NoError(pt, runIP(ctx,
		fmt.Sprintf("-n %s route add 192.168.2.0/24 via 172.16.0.2", p.routerOf(p.east)),
		fmt.Sprintf("-n %s route add 192.168.1.0/24 via 172.16.0.1", p.routerOf(p.west))))
	p.installRook(ctx, pt, p.east, p.west)
	p.eastCeph, p.westCeph = newRookCluster(ctx, pt, p.east, 3), newRookCluster(ctx, pt, p.west, 3)
	createFromPage(p.terminal(ctx, pt), hostNetwork, p.eastCeph, p.westCeph)
	for _, c := range []*cephCluster{p.eastCeph, p.westCeph} {
		c.waitForCreation(ctx, pt)
		p.startDriver(ctx, pt, c.cluster)
		require.NotContains(pt, c.kubectl(ctx, pt, "get", "crds,namespaces", "-o", "name"), "rook-clusterset")
	}
	p.terminal(ctx, pt).runPages("storage-class")
}

// moveTokenToDaemon lists the Secret of connect in the CephRBDMirror under another name.
const moveTokenToDaemon = `k="kubectl --context west -n rook-ceph"
name=$($k get cephblockpool mirrored -o jsonpath='{.spec.mirroring.peers.secretNames[0]}')
$k get secret $name -o json | jq '.metadata = {name: "of-daemon"}' | $k create -f -
$k patch cephrbdmirror mirror --type=merge -p '{"spec":{"peers":{"secretNames":["of-daemon"]}}}'
$k patch cephblockpool mirrored --type=merge -p '{"spec":{"mirroring":{"peers":null}}}'
$k delete secret $name`

// addFormerMon makes that token outdated.
const addFormerMon = `token=$($k get secret of-daemon -o jsonpath='{.data.token}' | base64 -d | base64 -d |
  jq -c '.mon_host += ",[v2:192.168.1.99:3300]"' | base64 -w0)
$k patch secret of-daemon -p '{"stringData":{"token":"'$token'"}}'`

func (p *proof) connectOnHostNetwork(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	require.Equal(pt, 2, strings.Count(t.runPages("connect"), "Rook reports that mirroring works"))
	t.run(moveTokenToDaemon)
	require.Equal(pt, 2, strings.Count(p.runConnect(ctx, pt, 0, "--dry-run"), "the token is current"))
	t.run(addFormerMon)
	require.Contains(pt, p.runConnect(ctx, pt, 0), "remove of-daemon from spec.peers.secretNames of CephRBDMirror")
	p.runConnect(ctx, pt, 0, "--dry-run")
}

// waitingClaim is a PVC without a pod, as a GitOps tool creates it in both clusters.
const waitingClaim = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {storageClassName: late, accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}
`

func (p *proof) failOverOnHostNetwork(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	t.write("claim.yaml", waitingClaim)
	// The driver in west only finds an image with this prefix through its records.
	t.run(`sed 's/{name: mirrored}/{name: late}/; s/^parameters:/&\n  volumeNamePrefix: shop-/' class.yaml >late.yaml
kubectl --context east apply -f late.yaml -f claim.yaml
echo 'volumeBindingMode: WaitForFirstConsumer' >>late.yaml
kubectl --context west apply -f late.yaml -f claim.yaml`)
	p.data = p.east.volumeOf(ctx, pt, "data")
	t.runPages("protect")
	require.Equal(pt, p.data, p.west.volumeOf(ctx, pt, "data"))
	sum := p.eastCeph.writeRandom(ctx, pt, p.data, 0)
	t.runPages("planned-failover")
	p.westCeph.checkImage(ctx, pt, p.data, sum)

	waitForCapacity := func(c *cluster) {
		need(c.node.Kubectl(ctx, nil, "wait", "pv", "--all", "--for=jsonpath={.spec.capacity.storage}=128Mi",
			untilHang))(pt)
	}
	t.run("sed s/64Mi/128Mi/ claim.yaml | kubectl --context west apply -f -")
	waitForCapacity(p.west)
	sum = p.westCeph.writeRandom(ctx, pt, p.data, 100<<20)
	t.runPages("failback")
	p.eastCeph.checkImage(ctx, pt, p.data, sum)
	waitForCapacity(p.east)
	require.Equal(pt, "128Mi",
		t.run("kubectl --context east get pvc data -o jsonpath={.spec.resources.requests.storage}"))
}

func (p *proof) protectOnASchedule(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	p.east.requestClaims(ctx, pt, "data-db-1")
	added := p.east.volumeOf(ctx, pt, "data-db-1")
	sum := p.eastCeph.writeRandom(ctx, pt, added, 0)
	image := regexp.MustCompile(`image: (\S+)`).FindSubmatch(manifests.Install)[1]
	t.runPages("scheduled-protect", edit{`registry\.example/rook-clusterset`, string(image)}, edit{`\*/5`, "*"},
		// The kubeconfig of the test has addresses that only work outside of the clusters.
		edit{`server=.*`, `server=https://$($k get nodes -o jsonpath='{.items[0].status.addresses[0].address}'):6443`})
	require.Equal(pt, added, p.west.volumeOf(ctx, pt, "data-db-1"))
	p.westCeph.checkImage(ctx, pt, added, sum)
	for _, c := range p.clusters() {
		need(c.node.Kubectl(ctx, nil, "-n", "volume-protection", "wait", "cronjob/protect",
			"--for=jsonpath={.status.lastSuccessfulTime}", untilHang))(pt)
		need(c.node.Kubectl(ctx, nil, "-n", "volume-protection", "delete", "cronjob/protect"))(pt)
	}
}

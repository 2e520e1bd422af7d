package rook_test

import (
	"context"
	"fmt"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// hostNetworkSteps uses the plugin between two clusters that have nothing of rook-clusterset.
func (p *part) hostNetworkSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "two clusters run Rook on the host network", p.createOnHostNetwork),
		rig.NewStep("connect", "connect mirrors a pool, and leaves tokens that work where they are",
			p.connectOnHostNetwork),
		rig.NewStep("failover", "a PVC that waits in west gets a volume, which fails over and back",
			p.failOverOnHostNetwork),
		rig.NewStep("agent", "the volume agent protects a PVC without the manager", p.protectWithAgent),
	}
}

// hostNetwork has a single mon and mgr, because two of them can't share the ports of a node.
const hostNetwork = `{network: {provider: host}, mon: {count: 1}, mgr: {count: 1}}`

func (p *part) createOnHostNetwork(ctx context.Context, pt rig.Point) {
	p.StartSites(ctx, pt, routedSites)
	require.NoError(pt, p.createRouterPair(ctx))
	require.NoError(pt, rig.RunIP(ctx,
		fmt.Sprintf("-n %s route add 192.168.2.0/24 via 172.16.0.2", p.routerOf(p.East)),
		fmt.Sprintf("-n %s route add 192.168.1.0/24 via 172.16.0.1", p.routerOf(p.West))))
	p.installRook(ctx, pt, p.East, p.West)
	p.EastCeph, p.WestCeph = newRookCluster(ctx, pt, p.East, 3), newRookCluster(ctx, pt, p.West, 3)
	createFromPage(p.Terminal(ctx, pt), hostNetwork, p.EastCeph, p.WestCeph)
	for _, c := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		waitForCreation(ctx, pt, c)
		p.startDriver(ctx, pt, c.Cluster)
		require.NotContains(pt, c.Kubectl(ctx, pt, "get", "crds,namespaces", "-o", "name"), "rook-clusterset")
	}
}

// renameToken lists the Secret of connect under another name, as if an admin had copied the token.
const renameToken = `k="kubectl --context west -n rook-ceph"
name=$($k get cephblockpool mirrored -o jsonpath='{.spec.mirroring.peers.secretNames[0]}')
$k get secret $name -o json | jq '.metadata = {name: "by-hand"}' | $k create -f -
$k patch cephblockpool mirrored --type=merge -p '{"spec":{"mirroring":{"peers":{"secretNames":["by-hand"]}}}}'
$k delete secret $name`

// addFormerMon makes that token outdated.
const addFormerMon = `token=$($k get secret by-hand -o jsonpath='{.data.token}' | base64 -d | base64 -d |
  jq -c '.mon_host += ",[v2:192.168.1.99:3300]"' | base64 -w0)
$k patch secret by-hand -p '{"stringData":{"token":"'$token'"}}'`

func (p *part) connectOnHostNetwork(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	require.Equal(pt, 2, strings.Count(t.RunPages("connect"), "Rook reports that mirroring works"))
	t.Run(renameToken)
	require.Equal(pt, 2, strings.Count(p.RunConnect(ctx, pt, 0, "--dry-run"), "the token is current"))
	t.Run(addFormerMon)
	require.Contains(pt, p.RunConnect(ctx, pt, 0), "remove by-hand from secretNames")
	p.RunConnect(ctx, pt, 0, "--dry-run")
}

// waitingClaim is a PVC without a pod, as a GitOps tool creates it in both clusters.
const waitingClaim = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {storageClassName: late, accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}
`

func (p *part) failOverOnHostNetwork(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	t.Write("claim.yaml", waitingClaim)
	// The driver in west only finds an image with this prefix through its records.
	t.Run(`sed 's/name: mirrored/name: late/; s/^parameters:/&\n  volumeNamePrefix: shop-/' ` +
		rig.StorageClassFile + ` >late.yaml
kubectl --context east apply -f late.yaml -f claim.yaml
echo 'volumeBindingMode: WaitForFirstConsumer' >>late.yaml
kubectl --context west apply -f late.yaml -f claim.yaml`)
	p.Data = p.East.VolumeOf(ctx, pt, "data")
	t.RunPages("protect")
	require.Equal(pt, p.Data, p.West.VolumeOf(ctx, pt, "data"))
	sum := p.EastCeph.WriteRandom(ctx, pt, p.Data, 0)
	t.RunPages("planned-failover")
	p.WestCeph.CheckImage(ctx, pt, p.Data, sum)

	waitForCapacity := func(c *rig.Cluster) {
		rig.Need(c.Node.Kubectl(ctx, nil, "wait", "pv", "--all", "--for=jsonpath={.spec.capacity.storage}=128Mi",
			untilHang))(pt)
	}
	t.Run("sed s/64Mi/128Mi/ claim.yaml | kubectl --context west apply -f -")
	waitForCapacity(p.West)
	sum = p.WestCeph.WriteRandom(ctx, pt, p.Data, 100<<20)
	t.RunPages("failback")
	p.EastCeph.CheckImage(ctx, pt, p.Data, sum)
	waitForCapacity(p.East)
	require.Equal(pt, "128Mi",
		t.Run("kubectl --context east get pvc data -o jsonpath={.spec.resources.requests.storage}"))
}

// protectWithAgent installs nothing but the agents. The PVC has the label, and west's namespace only accepts standbys.
func (p *part) protectWithAgent(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	p.startAgents(t)
	p.East.RequestClaims(ctx, pt, "data-db-1")
	added := p.East.VolumeOf(ctx, pt, "data-db-1")
	sum := p.EastCeph.WriteRandom(ctx, pt, added, 0)
	t.RunPages("label-claim", rig.Edit{Pattern: "shop", Text: "default"},
		rig.Edit{Pattern: `data\b`, Text: "data-db-1"})
	require.Equal(pt, added, p.West.VolumeOf(ctx, pt, "data-db-1"))
	p.WestCeph.CheckImage(ctx, pt, added, sum)
}

package recipes_test

import (
	"context"
	"fmt"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// hostNetworkSteps uses the plugin between two clusters that have nothing of rook-clusterset.
func (p *recipe) hostNetworkSteps() []rig.Step {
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

func (p *recipe) createOnHostNetwork(ctx context.Context, st rig.T) {
	p.StartSites(ctx, st, sites.Routed)
	require.NoError(st, p.CreateRouterPair(ctx))
	require.NoError(st, rig.RunIP(ctx,
		fmt.Sprintf("-n %s route add 192.168.2.0/24 via 172.16.0.2", p.RouterOf(p.East)),
		fmt.Sprintf("-n %s route add 192.168.1.0/24 via 172.16.0.1", p.RouterOf(p.West))))
	p.InstallRook(ctx, st, p.East, p.West)
	p.EastCeph, p.WestCeph = sites.NewRookCluster(ctx, st, p.East, 3), sites.NewRookCluster(ctx, st, p.West, 3)
	sites.CreateFromPage(p.Terminal(ctx, st), hostNetwork, p.EastCeph, p.WestCeph)
	for _, c := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		sites.WaitForCreation(ctx, st, c)
		p.StartDriver(ctx, st, c.Cluster)
		require.NotContains(st, c.Kubectl(ctx, st, "get", "crds,namespaces", "-o", "name"), "rook-clusterset")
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

func (p *recipe) connectOnHostNetwork(ctx context.Context, st rig.T) {
	t := p.Terminal(ctx, st)
	require.Equal(st, 2, strings.Count(t.RunPages("connect"), "Rook reports that mirroring works"))
	t.Run(renameToken)
	require.Equal(st, 2, strings.Count(p.RunConnect(ctx, st, 0, "--dry-run"), "the token is current"))
	t.Run(addFormerMon)
	require.Contains(st, p.RunConnect(ctx, st, 0), "remove by-hand from secretNames")
	p.RunConnect(ctx, st, 0, "--dry-run")
}

// waitingClaim is a PVC without a pod, as a GitOps tool creates it in both clusters.
const waitingClaim = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {storageClassName: late, accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}
`

func (p *recipe) failOverOnHostNetwork(ctx context.Context, st rig.T) {
	t := p.Terminal(ctx, st)
	t.Write("claim.yaml", waitingClaim)
	// The driver in west only finds an image with this prefix through its records.
	t.Run(`sed 's/name: mirrored/name: late/; s/^parameters:/&\n  volumeNamePrefix: shop-/' ` +
		rig.StorageClassFile + ` >late.yaml
kubectl --context east apply -f late.yaml -f claim.yaml
echo 'volumeBindingMode: WaitForFirstConsumer' >>late.yaml
kubectl --context west apply -f late.yaml -f claim.yaml`)
	p.Data = p.East.VolumeOf(ctx, st, "data")
	t.RunPages("protect")
	require.Equal(st, p.Data, p.West.VolumeOf(ctx, st, "data"))
	sum := p.EastCeph.WriteRandom(ctx, st, p.Data, 0)
	t.RunPages("planned-failover")
	p.WestCeph.CheckImage(ctx, st, p.Data, sum)

	waitForCapacity := func(c *rig.Cluster) {
		rig.Need(c.API.Kubectl(ctx, nil, "wait", "pv", "--all", "--for=jsonpath={.spec.capacity.storage}=128Mi",
			sites.UntilHang))(st)
	}
	t.Run("sed s/64Mi/128Mi/ claim.yaml | kubectl --context west apply -f -")
	waitForCapacity(p.West)
	sum = p.WestCeph.WriteRandom(ctx, st, p.Data, 100<<20)
	t.RunPages("failback")
	p.EastCeph.CheckImage(ctx, st, p.Data, sum)
	waitForCapacity(p.East)
	require.Equal(st, "128Mi",
		t.Run("kubectl --context east get pvc data -o jsonpath={.spec.resources.requests.storage}"))
}

// protectWithAgent installs nothing but the agents. The PVC has the label, and both namespaces only allow that.
func (p *recipe) protectWithAgent(ctx context.Context, st rig.T) {
	t := p.Terminal(ctx, st)
	p.startAgents(t)
	p.East.RequestClaims(ctx, st, "data-db-1")
	added := p.East.VolumeOf(ctx, st, "data-db-1")
	sum := p.EastCeph.WriteRandom(ctx, st, added, 0)
	t.RunPages("label-claim", rig.Edit{Pattern: "shop", Text: "default"},
		rig.Edit{Pattern: `data\b`, Text: "data-db-1"})
	require.Equal(st, added, p.West.VolumeOf(ctx, st, "data-db-1"))
	p.WestCeph.CheckImage(ctx, st, added, sum)
}

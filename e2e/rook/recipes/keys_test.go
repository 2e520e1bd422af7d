package recipes_test

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

const peerUser = "client.rook-clusterset-peer-" + rig.Pool

// useRooksTokens puts both clusters into the state after Rook's own procedure.
const useRooksTokens = `for c in east west; do
  other=$([ $c = east ] && echo west || echo east) k="kubectl --context $c -n rook-ceph"
  token=$(kubectl --context $other -n rook-ceph get secret cluster-peer-token-my-cluster -o jsonpath='{.data.token}')
  name=$($k get cephblockpool mirrored -o jsonpath='{.spec.mirroring.peers.secretNames[0]}')
  $k patch secret $name --type=merge -p '{"data":{"token":"'$token'","direction":null}}'
done`

func keyOf(ctx context.Context, st rig.T, c *rig.CephCluster, user string) string {
	return strings.TrimSpace(rig.Need(c.Shell.Run(ctx, nil, "ceph", "auth", "get-key", user))(st))
}

func peerOf(ctx context.Context, st rig.T, c *rig.CephCluster) rbd.MirrorPeer {
	var pool rbd.MirrorPool
	out := rig.Need(c.Shell.Run(ctx, nil, "rbd", "mirror", "pool", "info", rig.Pool, "--all", "--format=json"))(st)
	require.NoError(st, json.Unmarshal([]byte(out), &pool))
	require.Len(st, pool.Peers, 1)
	return pool.Peers[0]
}

// everythingIn returns the key-value store of the mons, and the Secrets of Rook's namespace with their tokens decoded.
func everythingIn(ctx context.Context, st rig.T, c *rig.CephCluster) string {
	all := []string{rig.Need(c.Shell.Run(ctx, nil, "ceph", "config-key", "dump"))(st)}
	secrets := &corev1.SecretList{}
	require.NoError(st, c.API.Client.List(ctx, secrets, client.InNamespace(c.Namespace)))
	for _, secret := range secrets.Items {
		for _, value := range secret.Data {
			token, _ := base64.StdEncoding.DecodeString(string(value))
			all = append(all, string(value), string(token))
		}
	}
	return strings.Join(all, "\n")
}

// requireOnlyOwnKeys checks that each cluster has the other's key for the pool, and not its key for all pools.
func (p *recipe) requireOnlyOwnKeys(ctx context.Context, st rig.T) {
	for _, pair := range [][2]*rig.CephCluster{{p.EastCeph, p.WestCeph}, {p.WestCeph, p.EastCeph}} {
		holder, issuer := pair[0], pair[1]
		stored := everythingIn(ctx, st, holder)
		has := func(user string) bool { return strings.Contains(stored, keyOf(ctx, st, issuer, user)) }
		require.True(st, has(peerUser), "%s has the key for the pool", holder.Cluster.ID)
		require.False(st, has(rbd.SharedPeerUser), "%s has the key for all pools", holder.Cluster.ID)
		require.Equal(st, peerUser, peerOf(ctx, st, holder).User)
	}
}

// requireMirroring writes to the volume in east, and waits until west has the same data.
func (p *recipe) requireMirroring(ctx context.Context, st rig.T) {
	sum := p.EastCeph.WriteRandom(ctx, st, p.Data, 0)
	rig.Need(p.EastCeph.Shell.Run(ctx, nil, "rbd", "mirror", "image", "snapshot", p.Data.Spec()))(st)
	require.NoError(st, rig.Until(ctx, func() error {
		got, err := realceph.ImageSum(ctx, p.WestCeph.Shell, p.Data.Pool, p.Data.Image)
		if err == nil && got != sum {
			err = errors.New("west doesn't have the new data")
		}
		return err
	}))
}

// restartOperators returns when both operators have imported the pool's tokens again.
func (p *recipe) restartOperators(ctx context.Context, st rig.T) {
	for _, c := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		c.Kubectl(ctx, st, "delete", "pods", "-l", "app=rook-ceph-operator")
	}
	for _, c := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		require.NoError(st, rig.Until(ctx, func() error {
			log, err := c.API.Kubectl(ctx, nil, "-n", c.Namespace, "logs", rig.OperatorDeployment)
			if err == nil && !strings.Contains(log, "successfully added rbd-mirror peer token") {
				err = errors.New("the operator hasn't imported the token")
			}
			return err
		}))
	}
}

func (p *recipe) convertTokens(ctx context.Context, st rig.T) {
	t, both := p.Terminal(ctx, st), []*rig.CephCluster{p.EastCeph, p.WestCeph}
	p.requireOnlyOwnKeys(ctx, st)
	t.Run(useRooksTokens)
	for i, c := range both {
		require.NoError(st, rig.Until(ctx, func() error {
			if string(peerOf(ctx, st, c).Key) != keyOf(ctx, st, both[1-i], rbd.SharedPeerUser) {
				return errors.New("the operator hasn't imported its peer's token")
			}
			return nil
		}))
		rig.Need(c.Shell.Run(ctx, nil, "rbd", "mirror", "pool", "peer", "set", rig.Pool, peerOf(ctx, st, c).UUID,
			"client", rbd.SharedPeerUser))(st)
		c.Kubectl(ctx, st, "delete", "cephclient", strings.TrimPrefix(peerUser, "client."))
	}
	p.requireMirroring(ctx, st)
	const inUse, seen = "it uses Rook's own peer token", "a peer has seen Rook's key"
	require.Contains(st, p.RunConnect(ctx, st, 1, "--dry-run"), inUse)
	report, err := t.TryPages("volume-status")
	require.Contains(st, rig.OneLine(fmt.Sprint(report, err)), inUse)

	require.Contains(st, p.RunConnect(ctx, st, 0, "--skip-checks"), seen)
	p.restartOperators(ctx, st)
	p.requireOnlyOwnKeys(ctx, st)
	p.requireMirroring(ctx, st)

	before := keyOf(ctx, st, p.EastCeph, peerUser)
	t.RunPages("rotate-keys")
	for _, c := range both {
		c.Kubectl(ctx, st, "wait", "cephclusteraddresses", "--all", "--for=condition=PeersUpToDate=False",
			sites.UntilHang)
	}
	require.NotContains(st, p.RunConnect(ctx, st, 0, "--skip-checks"), seen)
	require.NotEqual(st, before, keyOf(ctx, st, p.EastCeph, peerUser))
	p.EastCeph.Kubectl(ctx, st, "wait", "cephclusteraddresses", "--all", "--for=condition=PeersUpToDate",
		sites.UntilHang)
	p.requireOnlyOwnKeys(ctx, st)
	p.requireMirroring(ctx, st)
}

func (p *recipe) closeAndOpenWayBack(ctx context.Context, st rig.T) {
	t := p.Terminal(ctx, st)
	pods := func() string {
		return t.Run("for c in east west; do " +
			"kubectl --context $c get pods -A -l app=rook-ceph-rbd-mirror -o name; done")
	}
	before := pods()
	_, err := t.TryPages("close-way-back")
	require.ErrorContains(st, err, "--yes")
	st.Notef("%s", t.RunPages("close-way-back", rig.Edit{Pattern: "--close-way-back", Text: "--close-way-back --yes"}))
	require.NotContains(st, rig.Need(p.WestCeph.Shell.Run(ctx, nil, "ceph", "auth", "ls"))(st), peerUser)
	p.requireMirroring(ctx, st)
	require.Contains(st, t.Run("kubectl rook-clusterset volume failover east west data --dry-run"),
		"    kubectl rook-clusterset connect west east -n rook-ceph --pool mirrored --open-way-back\n")

	p.RunConnect(ctx, st, 0, "--skip-checks")
	p.RunConnect(ctx, st, 0, "--dry-run")
	p.requireMirroring(ctx, st)
	require.Equal(st, rbd.OnlySends, peerOf(ctx, st, p.EastCeph).Direction)

	t.RunPages("open-way-back")
	p.requireOnlyOwnKeys(ctx, st)
	require.Equal(st, before, pods())
	t.RunPages("planned-failover")
	sum := p.WestCeph.WriteRandom(ctx, st, p.Data, 0)
	t.RunPages("failback")
	p.EastCeph.CheckImage(ctx, st, p.Data, sum)
	awaitOnlyAgentsMissing(t)
}

package peering

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

const agentCephUser = "client." + v1alpha1.AgentName

func (s *agentSite) agentClient() *unstructured.Unstructured {
	object, err := s.Issuer.findRookObject(s.t.Context(), rook.CephClientKind, v1alpha1.AgentName)
	require.NoError(s.t, err)
	return object
}

func (s *agentSite) deployAgent(arguments string) {
	s.create(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: rook-clusterset-agent},
  spec: {template: {spec: {containers: [{name: agent, args: [` + arguments + `]}]}}}}`)
}

// newIdleSites returns two clusters whose agents have no pools yet. Each pool has a data pool whose name ends with
// that of the cluster.
func newIdleSites(t *testing.T) (east, west *agentSite) {
	t.Helper()
	east, west = newAgentSite(t, "east"), newAgentSite(t, "west")
	for _, s := range []*agentSite{east, west} {
		s.uninstallAgent()
		s.deployAgent("agent")
		for _, pool := range []string{"data", "logs"} {
			require.NoError(t, s.api.Create(t.Context(), &storagev1.StorageClass{
				Name: pool,
				Parameters: map[string]string{
					"clusterID": "rook", "pool": pool, "dataPool": pool + "-" + s.Issuer.Name,
				},
			}))
		}
		s.writes = 0
	}
	return east, west
}

func TestOneConnectGivesIdleAgentsTheirPoolsAndAllKeys(t *testing.T) {
	east, west := newIdleSites(t)
	require.Contains(t, describe(east.planKeys(west, "data")),
		"Volume agent in west: create CephClient rook-clusterset-agent, which lets the agent use data, data-west")
	require.Zero(t, east.writes+west.writes)

	east.exchange(west, "data")
	require.Equal(t, map[string]any{"caps": map[string]any{
		"mon": "profile rbd", "mgr": "profile rbd pool=data",
		"osd": "profile rbd pool=data, profile rbd pool=data-east",
	}}, east.agentClient().Object["spec"])
	require.Equal(t, []string{"data", "data-east"}, east.readablePools())
	require.Equal(t, east.users[readerUser], string(west.objects().secret.Data["userKey"]))

	east.writes, west.writes = 0, 0
	require.Empty(t, east.exchange(west, "data"))
	require.Zero(t, east.writes+west.writes)
}

func TestConnectAddsPoolsAndNeverReplacesTheAgentsKey(t *testing.T) {
	east, west := newIdleSites(t)
	east.dataPools = []string{"by-hand"}
	east.exchange(west, "data")
	key := east.users[agentCephUser]
	east.dataPools = nil
	east.KeyGeneration++
	require.Contains(t, east.exchange(west, "logs"), "update CephClient rook-clusterset-agent,")
	require.Equal(t, agentPools{"data": {"by-hand", "data-east"}, "logs": {"logs-east"}},
		poolsOfAgent(east.agentClient()))
	require.Equal(t, key, east.users[agentCephUser])

	forMirror, err := poolSide{site: east.Issuer, token: east.IssuedToken}.knownDataPools(t.Context())
	require.NoError(t, err)
	require.Equal(t, []string{"data-east"}, forMirror, "the key for one pool must not open the data of another")
}

func TestAnInterruptedConnectStillGivesBothAgentsTheirPools(t *testing.T) {
	for waits := range 4 {
		east, west := newIdleSites(t)
		left := waits
		err := east.planKeys(west, "data").Apply(t.Context(),
			func(ctx context.Context, try func(context.Context) error) error {
				if left--; left < 0 {
					return context.Canceled
				}
				return withRook(east, west)(ctx, try)
			})
		require.ErrorIs(t, err, context.Canceled)
		east.exchange(west, "data")
		require.NotEmpty(t, east.users[agentCephUser])
		require.NotEmpty(t, west.users[agentCephUser])
		require.Empty(t, describe(east.planKeys(west, "data")))
	}
}

func TestConnectAdoptsTheCephClientOfAnEarlierManifest(t *testing.T) {
	east, west := newAgentSite(t, "east"), newAgentSite(t, "west")
	east.deployAgent("agent")
	east.reconcileClient(east.api, v1alpha1.AgentName)
	key := east.users[agentCephUser]
	require.Contains(t, east.exchange(west, "data", "more"), "adopt CephClient rook-clusterset-agent")
	require.True(t, v1alpha1.IsManaged(east.agentClient().GetLabels()))
	require.Equal(t, agentPools{"data": {"ec"}, "logs": {"ec"}, "more": nil}, poolsOfAgent(east.agentClient()))
	require.Equal(t, key, east.users[agentCephUser])
}

func TestConnectWaitsForACephClientThatIsBeingDeleted(t *testing.T) {
	east, west := newIdleSites(t)
	east.exchange(west, "data")
	east.uninstallAgent()
	require.Contains(t, east.exchange(west, "data"), "create CephClient rook-clusterset-agent,")
	require.NotEmpty(t, east.users[agentCephUser])
}

func TestTheListOfAUserIsNeverChanged(t *testing.T) {
	east, west := newAgentSite(t, "east"), newAgentSite(t, "west")
	east.deployAgent("agent, --pool=data, --pool=logs")
	before := east.agentClient()
	require.Equal(t, []string{"more"}, east.planKeys(west, "data", "more").Agents[0].Unlisted)
	east.exchange(west, "data", "more")
	require.NoError(t, east.revoke(nil, withRook(east), "data", "logs"))
	require.Equal(t, before, east.agentClient())
}

func TestALeftoverCephClientOfConnectIsNoAgent(t *testing.T) {
	east, west := newIdleSites(t)
	east.exchange(west, "data")
	require.NoError(t, west.api.Delete(t.Context(), &appsv1.Deployment{Namespace: "rook", Name: v1alpha1.AgentName}))
	require.Contains(t, east.planKeys(west, "data").Warning, "installed in east but not in west")
	require.NoError(t, west.revoke(nil, withRook(west), "data"))
	require.Nil(t, west.agentClient())
}

func TestConnectSaysThatItMayNotLookForTheAgent(t *testing.T) {
	east, west := newIdleSites(t)
	west.Issuer.Client = interceptor.NewClient(west.api, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object,
			_ ...client.GetOption,
		) error {
			if _, isDeployment := o.(*appsv1.Deployment); isDeployment {
				return apierrors.NewForbidden(schema.GroupResource{}, "", nil)
			}
			return c.Get(ctx, key, o)
		},
	})
	require.Contains(t, east.planKeys(west, "data").Warning, "read Deployment rook-clusterset-agent in west")
}

func TestDisconnectTakesThePoolsAwayFromTheAgent(t *testing.T) {
	east, west := newIdleSites(t)
	east.exchange(west, "data", "logs")
	require.NoError(t, west.revoke(&east.Issuer, withRook(west), "logs"))
	require.Equal(t, []string{"data", "data-west"}, rook.ClientPools(west.agentClient(), "osd"))
	require.Equal(t, []string{"data", "data-west"}, west.readablePools())

	require.NoError(t, west.revoke(&east.Issuer, withRook(west), "data"))
	require.Nil(t, west.agentClient())
	require.Empty(t, west.users[agentCephUser])
	west.requireRevoked()
}

func TestDisconnectFinishesWithOnlyTheAgentsCephClientLeft(t *testing.T) {
	east, west := newIdleSites(t)
	east.exchange(west, "data")
	require.NoError(t, west.api.Delete(t.Context(), west.objects().secret))
	require.NoError(t, west.Issuer.revoke(t.Context(), v1alpha1.AgentReaderName, withRook(west)))
	require.NoError(t, west.revoke(&east.Issuer, withRook(west), "data"))
	require.Nil(t, west.agentClient())
}

func TestDisconnectingAnotherPeerLeavesTheAgentItsPool(t *testing.T) {
	east, west := newIdleSites(t)
	east.exchange(west, "data")
	before := west.agentClient()
	require.NoError(t, west.revoke(&newAgentSite(t, "north").Issuer, west.once, "data"))
	require.Equal(t, before, west.agentClient())
}

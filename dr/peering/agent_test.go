package peering

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// agentSite is a cluster whose agent has the pools data and logs, and the data pool ec.
type agentSite struct {
	*testSite

	// api is the client without the count of writes.
	api    client.WithWatch
	writes int
	// peersOf has the JSON of the peers of each pool in Ceph.
	peersOf map[string]string
	// dataPools is the flag --data-pool of the next exchange.
	dataPools []string
}

func newAgentSite(t *testing.T, name string) *agentSite {
	t.Helper()
	s := &agentSite{testSite: newTestSite(t, name), peersOf: map[string]string{}}
	s.create(`{apiVersion: ceph.rook.io/v1, kind: CephBlockPool, metadata: {name: logs}}`)
	s.create(`{apiVersion: ceph.rook.io/v1, kind: CephClient, metadata: {name: rook-clusterset-agent}, spec: {caps: {
  mon: profile rbd, mgr: "profile rbd pool=data, profile rbd pool=logs",
  osd: "profile rbd pool=data, profile rbd pool=logs, profile rbd pool=ec"}}}`)
	s.api = s.Issuer.Client.(client.WithWatch)
	s.Issuer.Client = interceptor.NewClient(s.api, interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, _ ...client.CreateOption) error {
			s.writes++
			return c.Create(ctx, o)
		},
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch,
			_ ...client.PatchOption,
		) error {
			s.writes++
			return c.Patch(ctx, o, p)
		},
	})
	s.Issuer.Toolbox = func(_ context.Context, _ []byte, command ...string) ([]byte, error) {
		switch command[1] {
		case "auth":
			delete(s.users, command[3])
		case "config":
			s.setOption(command[3], command[4], command[5])
		}
		return fmt.Appendf(nil, `{"fsid":"f-%s","peers":[%s]}`, name, s.peersOf[command[len(command)-1]]), nil
	}
	return s
}

func (s *agentSite) objects() keyObjects {
	found, err := s.Issuer.readKeyObjects(s.t.Context())
	require.NoError(s.t, err)
	return found
}

const readerUser = "client." + v1alpha1.AgentReaderName

func (s *agentSite) reconcile() {
	s.reconcileClient(s.api, v1alpha1.AgentReaderName)
	if user := s.agentClient(); user != nil && v1alpha1.IsManaged(user.GetLabels()) {
		s.reconcileClient(s.api, v1alpha1.AgentName)
	}
}

func (s *agentSite) uninstallAgent() {
	require.NoError(s.t, s.api.Delete(s.t.Context(), s.Issuer.newRookObject(rook.CephClientKind, v1alpha1.AgentName)))
}

func (s *agentSite) readablePools() []string { return rook.ClientPools(s.objects().reader, "osd") }

func withRook(sites ...*agentSite) Wait {
	return func(ctx context.Context, try func(context.Context) error) error {
		for _, s := range sites {
			s.reconcile()
		}
		return sites[0].once(ctx, try)
	}
}

func (s *agentSite) planKeys(peer *agentSite, pools ...string) KeyExchange {
	exchange, err := PlanKeyExchange(s.t.Context(), [2]IssuedToken{s.IssuedToken, peer.IssuedToken}, pools,
		Choices{DataPools: s.dataPools})
	require.NoError(s.t, err)
	return exchange
}

// exchange connects the pools and exchanges the keys. It returns the description of the exchange.
func (s *agentSite) exchange(peer *agentSite, pools ...string) string {
	for _, pool := range pools {
		s.peersOf[pool] = fmt.Sprintf(`{"site_name":"f-%s","direction":"rx-tx"}`, peer.Issuer.Name)
		peer.peersOf[pool] = fmt.Sprintf(`{"site_name":"f-%s","direction":"rx-tx"}`, s.Issuer.Name)
	}
	exchange := s.planKeys(peer, pools...)
	require.NoError(s.t, exchange.Apply(s.t.Context(), withRook(s, peer)))
	return describe(exchange)
}

// describe returns the warning and the planned changes as one text.
func describe(exchange KeyExchange) string {
	var text strings.Builder
	text.WriteString(exchange.Warning)
	for _, agent := range exchange.Agents {
		for _, change := range agent.Changes {
			fmt.Fprintf(&text, "%s: %s\n", agent, change)
		}
	}
	return text.String()
}

// revoke disconnects the pools in this cluster. peer is nil if the other cluster is gone.
func (s *agentSite) revoke(peer *Site, wait Wait, pools ...string) error {
	var removals []*Removal
	for _, pool := range pools {
		removal, err := newRemoval(s.t.Context(), s.Issuer, peer, pool)
		require.NoError(s.t, err)
		removals = append(removals, removal)
	}
	revocations, err := planRevocations(s.t.Context(), removals)
	require.NoError(s.t, err)
	for _, pool := range pools {
		delete(s.peersOf, pool)
	}
	for _, r := range revocations {
		err = errors.Join(err, r.apply(s.t.Context(), wait))
	}
	return err
}

func (s *agentSite) requireRevoked() {
	require.Equal(s.t, keyObjects{}, s.objects())
	require.Empty(s.t, s.users[readerUser])
}

func TestConnectGivesEachAgentAReadOnlyKeyOfTheOtherCluster(t *testing.T) {
	east, west := newAgentSite(t, "east"), newAgentSite(t, "west")
	require.Contains(t, describe(east.planKeys(west, "data")),
		"Volume agent in west: create Secret rook-clusterset-agent-peer")
	require.Zero(t, east.writes+west.writes)

	east.exchange(west, "data")
	for s, peer := range map[*agentSite]*agentSite{east: west, west: east} {
		require.Equal(t, map[string]any{"caps": map[string]any{
			"mon": "allow r", "osd": "allow r class-read pool=data, allow r class-read pool=ec",
		}}, s.objects().reader.Object["spec"])
		require.Equal(t, map[string][]byte{
			"userID": []byte("rook-clusterset-agent-reader"), "userKey": []byte(peer.users[readerUser]),
			"mon_host": []byte(peer.Token.field(monHostField)),
		}, s.objects().secret.Data)
	}
}

func TestConnectRenewsOnlyWhatHasChanged(t *testing.T) {
	const mons = "242.0.0.1:6789,242.0.0.2:6789"
	for name, c := range map[string]struct {
		change func(east, west *agentSite)
		says   string
		writes int
	}{
		"nothing": {func(_, _ *agentSite) {}, "", 0},
		"the order of the mons": {
			func(east, _ *agentSite) { east.Token = east.Token.WithMonHost("242.0.0.2:6789,242.0.0.1:6789") },
			"", 0,
		},
		"a replaced mon": {
			func(east, _ *agentSite) { east.Token = east.Token.WithMonHost("242.0.0.1:6789,242.0.0.3:6789") },
			"which has old mons (242.0.0.2)", 1,
		},
		"a rotated key": {
			func(east, _ *agentSite) {
				east.users[readerUser] = "rotated"
				east.reconcile()
			}, "which has an old key", 1,
		},
		"a rotation in the CephCluster": {
			func(east, _ *agentSite) { east.KeyGeneration++ }, "because the CephCluster has rotated its peer key", 2,
		},
		"another pool that is mirrored one-way": {
			func(east, west *agentSite) {
				east.peersOf["logs"] = `{"site_name":"f-west","direction":"tx-only"}`
				west.peersOf["logs"] = `{"site_name":"f-east","direction":"rx-only"}`
			},
			"lets the agent in west read data, logs, ec", 4,
		},
	} {
		t.Run(name, func(t *testing.T) {
			east, west := newAgentSite(t, "east"), newAgentSite(t, "west")
			east.Token = east.Token.WithMonHost(mons)
			east.exchange(west, "data")
			c.change(east, west)
			east.writes, west.writes = 0, 0

			described := east.exchange(west, "data")
			require.Contains(t, described, c.says)
			require.Equal(t, c.says == "", described == "", described)
			require.NotContains(t, described, east.users[readerUser])
			require.Equal(t, c.writes, east.writes+west.writes)
			require.Equal(t, east.users[readerUser], string(west.objects().secret.Data["userKey"]))
			require.Empty(t, describe(east.planKeys(west, "data")))
		})
	}
}

func TestConnectExchangesNoKeys(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(east, west *agentSite)
		warning string
	}{
		"without agents": {prepare: func(east, west *agentSite) {
			east.uninstallAgent()
			west.uninstallAgent()
		}},
		"without the right to read CephClients": {prepare: func(_, west *agentSite) {
			west.Issuer.Client = interceptor.NewClient(west.api, interceptor.Funcs{
				Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object,
					...client.GetOption,
				) error {
					return apierrors.NewForbidden(schema.GroupResource{}, "", nil)
				},
			})
		}},
		"with only one agent": {
			func(_, west *agentSite) { west.uninstallAgent() }, "installed in east but not in west",
		},
		"with a foreign Secret": {
			func(_, west *agentSite) {
				west.create(`{apiVersion: v1, kind: Secret, metadata: {name: rook-clusterset-agent-peer}}`)
			}, "Secret rook-clusterset-agent-peer in west wasn't created by connect",
		},
		"with a foreign CephClient": {
			func(east, _ *agentSite) {
				east.create(`{apiVersion: ceph.rook.io/v1, kind: CephClient,
  metadata: {name: rook-clusterset-agent-reader}}`)
			}, "CephClient rook-clusterset-agent-reader in east wasn't created by connect",
		},
		"while an agent has another peer": {
			func(_, west *agentSite) { west.exchange(newAgentSite(west.t, "north"), "logs") },
			"already works with the Ceph cluster f-north, which is still connected through pool logs",
		},
	} {
		t.Run(name, func(t *testing.T) {
			east, west := newAgentSite(t, "east"), newAgentSite(t, "west")
			c.prepare(east, west)
			east.writes, west.writes = 0, 0
			exchange := east.planKeys(west, "data")
			require.NoError(t, exchange.Apply(t.Context(), east.once))
			require.Zero(t, east.writes+west.writes)
			require.Empty(t, exchange.Agents)
			require.Contains(t, exchange.Warning, c.warning)
			require.Equal(t, c.warning == "", exchange.Warning == "", exchange.Warning)
		})
	}
}

func TestARebuiltPeerGetsANewKey(t *testing.T) {
	for name, isDisconnected := range map[string]bool{"after disconnect": true, "after a removal by hand": false} {
		t.Run(name, func(t *testing.T) {
			east, west, rebuilt := newAgentSite(t, "east"), newAgentSite(t, "west"), newAgentSite(t, "rebuilt")
			east.exchange(west, "data")
			keyOfLostPeer := west.users[readerUser]
			if isDisconnected {
				require.NoError(t, west.revoke(nil, withRook(west), "data"))
			}
			west.exchange(rebuilt, "data")
			require.NotEqual(t, keyOfLostPeer, west.users[readerUser])
			require.Equal(t, west.users[readerUser], string(rebuilt.objects().secret.Data["userKey"]))
			require.Equal(t, rebuilt.users[readerUser], string(west.objects().secret.Data["userKey"]))
		})
	}
}

func TestAnOlderCephGetsAKeyThatItCanRead(t *testing.T) {
	east, west := newAgentSite(t, "east"), newAgentSite(t, "west")
	west.Issuer.CephVersion = "19.2.3-0"
	east.exchange(west, "data")
	keyType, _, _ := unstructured.NestedString(east.objects().reader.Object, "spec", "security", "cephx", "keyType")
	require.Equal(t, "aes", keyType)

	exchange := east.planKeys(west, "data")
	east.users[readerUser] = "AgAA"
	err := exchange.Apply(t.Context(), withRook(east, west))
	require.ErrorContains(t, err, "aes256k, which Ceph 19.2.3-0 in west can't read")
	require.Equal(t, "key-east-1", string(west.objects().secret.Data["userKey"]))
}

func TestDisconnectRevokesTheKeyWithTheLastPool(t *testing.T) {
	for name, prepare := range map[string]func(east, west *agentSite) (peer *Site){
		"with both contexts": func(east, _ *agentSite) *Site { return &east.Issuer },
		"with one context":   func(_, _ *agentSite) *Site { return nil },
		"after the agent was uninstalled": func(_, west *agentSite) *Site {
			west.uninstallAgent()
			return nil
		},
		"after Rook didn't delete the CephClient in time": func(_, west *agentSite) *Site {
			require.ErrorContains(west.t, west.revoke(nil, west.once, "data"), "Rook hasn't deleted CephClient")
			return nil
		},
		"after somebody removed Rook's finalizer": func(_, west *agentSite) *Site {
			require.Error(west.t, west.revoke(nil, west.once, "data"))
			patch := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))
			require.NoError(west.t, west.api.Patch(west.t.Context(), west.objects().reader, patch))
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			east, west := newAgentSite(t, "east"), newAgentSite(t, "west")
			east.exchange(west, "data")
			require.NoError(t, west.revoke(prepare(east, west), withRook(west), "data"))
			west.requireRevoked()
		})
	}
}

func TestADisconnectedPoolStaysUnreadable(t *testing.T) {
	east, west := newAgentSite(t, "east"), newAgentSite(t, "west")
	east.exchange(west, "data", "logs")
	require.NoError(t, west.revoke(nil, withRook(west), "logs"))
	require.Equal(t, []string{"data", "ec"}, west.readablePools())

	east.exchange(west, "data")
	require.Equal(t, []string{"data", "ec"}, west.readablePools())
	east.exchange(west, "logs")
	require.Equal(t, []string{"data", "ec", "logs"}, west.readablePools())

	for _, pool := range []string{"logs", "data"} {
		require.NoError(t, west.revoke(nil, withRook(west), pool))
	}
	west.requireRevoked()
}

func TestDisconnectLeavesOtherKeysAlone(t *testing.T) {
	for name, prepare := range map[string]func(west *agentSite) (peer *Site){
		"those of another peer": func(west *agentSite) *Site { return &newAgentSite(west.t, "north").Issuer },
		"foreign objects": func(west *agentSite) *Site {
			patch := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"labels":null}}`))
			require.NoError(west.t, west.api.Patch(west.t.Context(), west.objects().reader, patch))
			require.NoError(west.t, west.api.Patch(west.t.Context(), west.objects().secret, patch))
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			east, west := newAgentSite(t, "east"), newAgentSite(t, "west")
			east.exchange(west, "data")
			peer := prepare(west)
			before := west.objects()
			require.NoError(t, west.revoke(peer, west.once, "data"))
			require.Equal(t, before, west.objects())
			require.NotEmpty(t, west.users[readerUser])
		})
	}
}

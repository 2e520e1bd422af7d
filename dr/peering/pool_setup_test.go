package peering

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

func TestRefusalsBeforeTheFirstWrite(t *testing.T) {
	for name, c := range map[string]struct {
		prepare    func(east, west *testSite)
		from, want string
	}{
		"a third site": {
			func(east, _ *testSite) { east.importByHand(poolToken.with(fsidField, "f-north"), "") }, "",
			"only one peer",
		},
		"a third site that only Ceph has": {
			func(_, west *testSite) { west.peers = `[{"site_name":"f-north"}]` }, "", "only one peer",
		},
		"a third site that Rook reports, while Ceph can't be read": {func(_, west *testSite) {
			west.peers = "no JSON"
			west.patchPool(`{"status":{"mirroringInfo":{"peers":[{"site_name":"f-north"}]}}}`)
		}, "", `has the peer "f-north"`},
		"a listed Secret is missing": {
			func(east, _ *testSite) { east.list("lost") }, "", "Secret lost, which does not exist",
		},
		"an erasure-coded pool": {
			func(east, _ *testSite) { east.patchPool(`{"spec":{"erasureCoded":{"dataChunks":2}}}`) }, "",
			"spec.mirroring.enabled is true, set it to false. Connect the replicated pool",
		},
		"a foreign CephClient": {func(east, _ *testSite) {
			east.create(`{apiVersion: ceph.rook.io/v1, kind: CephClient, metadata: {name: rook-clusterset-peer-data}}`)
		}, "", "wasn't created by connect"},
		"an image with a journal": {
			func(east, _ *testSite) { east.needs = `{"journaled":["vm"]}` }, "", "mirrored with a journal, such as vm",
		},
		"a data pool that no StorageClass names": {
			func(east, _ *testSite) { east.needs = `{"dataPools":["backups"]}` }, "", "add --data-pool backups",
		},
		"the other direction": {
			func(east, west *testSite) { west.importByHand(east.Token, "rx-only") }, "west", "already mirrored to west",
		},
		"one direction of two": {
			func(east, west *testSite) { west.importByHand(east.Token, "") }, "east", "--close-way-back",
		},
	} {
		t.Run(name, func(t *testing.T) {
			east, west := newTestSite(t, "east"), newTestSite(t, "west")
			c.prepare(east, west)
			_, err := east.plan(west, Choices{From: c.from})
			require.ErrorContains(t, err, c.want)
		})
	}
}

func TestTokenIsRenewedIfOnlyTheReceiverHasADaemon(t *testing.T) {
	east, west := newTestSite(t, "east"), newTestSite(t, "west")
	west.importByHand(east.Token.WithMonHost(oldMons), "")
	east.removeDaemon()
	plan, err := east.plan(west, Choices{})
	require.NoError(t, err)
	require.Len(t, plan.Links, 1)
	require.Contains(t, changesOf(plan), "restart rbd-mirror")
}

func TestSourceOfAOneWayMirrorGetsNoKey(t *testing.T) {
	for name, from := range map[string]string{"set up by hand": "", "with --from": "east"} {
		t.Run(name, func(t *testing.T) {
			east, west := newTestSite(t, "east"), newTestSite(t, "west")
			if from == "" {
				west.importByHand(east.Token.with(keyField, "old"), "rx-only")
			}
			east.connect(west, Choices{From: from})
			require.True(t, west.canLogInTo(east))
			require.Len(t, west.users, 1, "only Rook's own user")
			require.Empty(t, east.secrets())
			require.Equal(t, "rx-only", west.secrets()["cluster-peer-token-east-data"])
		})
	}
}

func TestVerifyReports(t *testing.T) {
	for name, c := range map[string]struct {
		change func(west *testSite)
		want   string
	}{
		"a broken RADOS namespace": {func(west *testSite) {
			west.create(`{apiVersion: ceph.rook.io/v1, kind: CephBlockPoolRadosNamespace, metadata: {name: tenant},
  spec: {blockPoolName: data, mirroring: {mode: image}},
  status: {phase: Ready, mirroringStatus: {summary: {health: ERROR}}}}`)
		}, "tenant in west: the mirroring health is ERROR"},
		"a restored list": {func(west *testSite) { west.list("old") }, "Remove spec.mirroring.peers.secretNames"},
		"the event of Rook, without a key": {func(west *testSite) {
			west.patchPool(`{"status":{"phase":"Failure"}}`)
			west.create(`{apiVersion: v1, kind: Event, metadata: {name: e}, type: Warning,
  involvedObject: {kind: CephBlockPool, name: data}, message: "failed to import ` + testKey + `"}`)
		}, "Rook reports: failed to import KEY"},
	} {
		t.Run(name, func(t *testing.T) {
			east, west := newTestSite(t, "east"), newTestSite(t, "west")
			plan := east.connect(west, Choices{})
			c.change(west)
			_, err := plan.Verify(t.Context(), east.once)
			require.ErrorContains(t, err, c.want)
		})
	}
}

func TestVerifyOnlyAcceptsUnknownImagesInAOneWayMirror(t *testing.T) {
	for name, c := range map[string]struct{ from, want string }{
		"two-way": {"", "the mirroring health is WARNING"},
		"one-way": {"east", ""},
	} {
		t.Run(name, func(t *testing.T) {
			east, west := newTestSite(t, "east"), newTestSite(t, "west")
			plan, checks := east.connect(west, Choices{From: c.from}), 0
			_, err := plan.Verify(t.Context(), func(ctx context.Context, try func(context.Context) error) error {
				checks++
				for _, s := range []*testSite{east, west} {
					// The real Rook has reported this after the way back was closed.
					s.patchPool(fmt.Sprintf(`{"spec":{"mirroring":{"mode":"image"}},"status":{"mirroringStatus":{`+
						`"lastChecked":"%d","summary":{"daemon_health":"OK",`+
						`"health":"WARNING","image_health":"WARNING"}}}}`, checks))
				}
				return try(ctx)
			})
			if c.want == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, c.want)
			}
		})
	}
}

func TestTokenIsNotRecordedIfTheOwnerRestoresTheList(t *testing.T) {
	east, west := newTestSite(t, "east"), newTestSite(t, "west")
	west.importByHand(east.Token.WithMonHost(oldMons), "")
	plan, err := east.plan(west, Choices{})
	require.NoError(t, err)
	require.NoError(t, plan.IssueKeys(t.Context(), withOperators(east, west)))
	err = plan.Apply(t.Context(), func(ctx context.Context, try func(context.Context) error) error {
		west.list("by-hand")
		return withOperators(east, west)(ctx, try)
	})
	require.ErrorContains(t, err, "GitOps")
	records := &corev1.ConfigMapList{}
	require.NoError(t, east.Issuer.Client.List(t.Context(), records))
	require.Empty(t, records.Items)
}

func TestDisconnect(t *testing.T) {
	for name, c := range map[string]struct {
		peer  string
		stays bool
	}{"both clusters run": {peer: "east"}, "the peer is gone": {}, "another cluster is named": {"north", true}} {
		t.Run(name, func(t *testing.T) {
			east, west := newTestSite(t, "east"), newTestSite(t, "west")
			west.globalMons = west.Token.mons()
			east.connect(west, Choices{})
			if c.peer == "east" {
				west.importByHand(east.Token, "")
				west.list("by-hand", "cluster-peer-token-east-data")
			}
			west.peers = `[{"site_name":"f-east","uuid":"u"}]`
			require.NoError(t, west.Issuer.rbdMirror().Kill(t.Context()))
			var peer *Site
			if c.peer != "" {
				peer = &newTestSite(t, c.peer).Issuer
			}
			r, err := newRemoval(t.Context(), west.Issuer, peer, "data")
			require.NoError(t, err)
			require.NoError(t, applyRemovals(t.Context(), []*Removal{r}, west.withClientController))

			r, err = newRemoval(t.Context(), west.Issuer, nil, "data")
			require.NoError(t, err)
			if c.stays {
				require.Len(t, r.Changes(), 6, "the Secret, the list, the key, Ceph, the record and the restart")
				return
			}
			require.Empty(t, r.Changes())
			require.NotContains(t, west.secrets(), "cluster-peer-token-east-data")
			require.False(t, east.canLogInTo(west))
			require.Contains(t, west.blocked, "client.rook-clusterset-peer-data")
			if c.peer == "east" {
				require.Contains(t, west.secrets(), "by-hand", "only the Secret of connect is deleted")
			}
		})
	}
}

func TestDisconnectEndsAfterAnInterruptionAtEachWrite(t *testing.T) {
	errInterrupted := errors.New("interrupted")
	for last, write := range []string{"the Secret", "the list", "the peer in Ceph", "the key", "the record"} {
		t.Run(write, func(t *testing.T) {
			east, west := newTestSite(t, "east"), newTestSite(t, "west")
			west.globalMons = west.Token.mons()
			east.connect(west, Choices{})
			west.peers = `[{"site_name":"f-east","uuid":"u"}]`
			require.NoError(t, west.Issuer.rbdMirror().Kill(t.Context()))
			disconnect := func(site Site) error {
				r, err := newRemoval(t.Context(), site, &east.Issuer, "data")
				require.NoError(t, err)
				return applyRemovals(t.Context(), []*Removal{r}, west.withClientController)
			}

			// The answer to the last write is lost.
			writes := 0
			count := func(err error) error {
				if writes++; writes > last {
					return errInterrupted
				}
				return err
			}
			interrupted := west.Issuer
			interrupted.Client = interceptor.NewClient(west.Issuer.Client.(client.WithWatch), interceptor.Funcs{
				Delete: func(ctx context.Context, c client.WithWatch, o client.Object, _ ...client.DeleteOption) error {
					return count(c.Delete(ctx, o))
				},
				Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch,
					_ ...client.PatchOption,
				) error {
					return count(c.Patch(ctx, o, p))
				},
			})
			interrupted.Toolbox = func(ctx context.Context, in []byte, command ...string) ([]byte, error) {
				out, err := west.toolbox(ctx, in, command...)
				if slices.Contains(command, "remove") {
					err = count(err)
				}
				return out, err
			}
			require.ErrorIs(t, disconnect(interrupted), errInterrupted)

			require.NoError(t, disconnect(west.Issuer))
			r, err := newRemoval(t.Context(), west.Issuer, nil, "data")
			require.NoError(t, err)
			require.Empty(t, r.Changes())
			require.Empty(t, west.secrets())
			require.False(t, east.canLogInTo(west))
		})
	}
}

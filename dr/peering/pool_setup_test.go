package peering

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// testSite is a cluster with the pool data. peers is the JSON of the peers in its Ceph.
type testSite struct {
	IssuedToken

	t     *testing.T
	peers string
	// images is the JSON of the mirrored images, and delay that of the delete delay.
	images, delay string
	// config has the entries of the configuration database.
	config []map[string]string
}

func newTestSite(t *testing.T, name string) *testSite {
	t.Helper()
	s := &testSite{t: t, peers: "[]", images: "[]", delay: "{}"}
	s.Pool = Resource{PoolKind, "data"}
	s.Token = Token{
		map[string]any{
			"fsid": "f-" + name, "key": "key-" + name, "mon_host": fmt.Sprintf("242.0.0.%d", name[0]),
			"client_id": "rbd-mirror-peer",
		},
	}
	s.Issuer = Site{Name: name, ID: name, Namespace: "rook", CephVersion: "20.2.4-0", Toolbox: s.toolbox, RBD: s.rbd}
	s.Issuer.Client = fake.NewClientBuilder().WithScheme(newScheme(t)).WithReturnManagedFields().
		WithIndex(&corev1.Event{}, "involvedObject.name", func(o client.Object) []string {
			return []string{o.(*corev1.Event).InvolvedObject.Name}
		}).Build()
	s.create(`{apiVersion: ceph.rook.io/v1, kind: CephBlockPool, metadata: {name: data},
  spec: {mirroring: {enabled: true, mode: init-only}}, status: {phase: Ready}}`)
	s.create(`{apiVersion: v1, kind: Pod, metadata: {name: mirror, labels: {app: rook-ceph-rbd-mirror}}}`)
	return s
}

// newScheme returns a scheme of its own, because the fake client adds kinds to it.
func newScheme(t *testing.T) *runtime.Scheme {
	t.Helper()
	scheme := runtime.NewScheme()
	require.NoError(t, corev1.AddToScheme(scheme))
	return scheme
}

func (s *testSite) toolbox(_ context.Context, _ []byte, command ...string) ([]byte, error) {
	switch {
	case slices.Contains(command, "config") && slices.Contains(command, "dump"):
		return json.Marshal(s.config)
	case slices.Contains(command, "config") && slices.Contains(command, "set"):
		s.config = append(s.config, map[string]string{"section": command[3], "name": command[4], "value": command[5]})
	case slices.Contains(command, "remove"):
		s.peers = "[]"
	}
	return fmt.Appendf(nil, `{"fsid":%q,"peers":%s,"osds":[
  {"osd":0,"up":1,"public_addrs":{"addrvec":[{"addr":"192.168.1.11:6800"},{"addr":"192.168.1.11:6801"}]}},
  {"osd":1,"up":0,"public_addrs":{"addrvec":[{"addr":"192.168.1.12:6800"}]}}]}`,
		s.Token.field(fsidField), s.peers), nil
}

func (s *testSite) rbd(_ context.Context, request rbd.Request) (json.RawMessage, error) {
	switch request.Operation {
	case "images":
		return []byte(s.images), nil
	case "transfers":
		return []byte("0"), nil
	case "delete_delay":
		return []byte(s.delay), nil
	case "metadata":
		return []byte(`{"csi.storage.k8s.io/pvc/namespace":"billing","csi.storage.k8s.io/pvc/name":"forgotten"}`), nil
	}
	require.Empty(s.t, s.secrets(), "the delay has to come before the token")
	s.delay = fmt.Sprintf(`{"isSet":true,"seconds":%s}`, request.Args[len(request.Args)-1])
	return nil, nil
}

func (s *testSite) create(manifest string) {
	object := &unstructured.Unstructured{}
	require.NoError(s.t, yaml.Unmarshal([]byte(manifest), object))
	object.SetNamespace("rook")
	require.NoError(s.t, s.Issuer.Client.Create(s.t.Context(), object))
}

func (s *testSite) patchPool(patch string) {
	pool, err := s.Issuer.rookObject(s.t.Context(), string(PoolKind), "data")
	require.NoError(s.t, err)
	require.NoError(s.t,
		s.Issuer.Client.Patch(s.t.Context(), pool, client.RawPatch(types.MergePatchType, []byte(patch))))
}

func (s *testSite) list(names ...string) {
	s.patchPool(`{"spec":{"mirroring":{"peers":{"secretNames":["` + strings.Join(names, `","`) + `"]}}}}`)
}

// importByHand lists a Secret with the token.
func (s *testSite) importByHand(token Token, direction string) {
	secret := secretWith("by-hand", token)
	secret.Namespace = "rook"
	secret.Data[directionKey] = []byte(direction)
	require.NoError(s.t, s.Issuer.Client.Create(s.t.Context(), secret))
	s.list(secret.Name)
}

// secrets returns the direction in each Secret.
func (s *testSite) secrets() map[string]string {
	list, found := &corev1.SecretList{}, map[string]string{}
	require.NoError(s.t, s.Issuer.Client.List(s.t.Context(), list))
	for _, secret := range list.Items {
		found[secret.Name] = string(secret.Data[directionKey])
	}
	return found
}

func (s *testSite) once(ctx context.Context, try func(context.Context) error) error { return try(ctx) }

func (s *testSite) connect(peer *testSite, from string) []*Link {
	links, err := poolLinks(s.t.Context(), [2]IssuedToken{s.IssuedToken, peer.IssuedToken}, from)
	require.NoError(s.t, err)
	require.NoError(s.t, Apply(s.t.Context(), links, s.once))
	return links
}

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
		"a new key type and an old peer": {func(east, west *testSite) {
			east.Token = east.Token.with(keyField, "AgAA")
			west.Issuer.CephVersion = "19.2.3-0"
		}, "", "spec.security.cephx.rbdMirrorPeer.keyType"},
		"the other direction": {
			func(east, west *testSite) { west.importByHand(east.Token, "rx-only") }, "west", "already mirrored to west",
		},
		"one direction of two": {
			func(east, west *testSite) { west.importByHand(east.Token, "") }, "east", "already mirrored to east",
		},
	} {
		t.Run(name, func(t *testing.T) {
			east, west := newTestSite(t, "east"), newTestSite(t, "west")
			c.prepare(east, west)
			_, err := poolLinks(t.Context(), [2]IssuedToken{east.IssuedToken, west.IssuedToken}, c.from)
			require.ErrorContains(t, err, c.want)
		})
	}
}

func TestTokenIsRenewedIfOnlyTheReceiverHasADaemon(t *testing.T) {
	east, west := newTestSite(t, "east"), newTestSite(t, "west")
	west.importByHand(east.Token.WithMonHost(oldMons), "")
	east.removeDaemon()
	links, err := poolLinks(t.Context(), [2]IssuedToken{east.IssuedToken, west.IssuedToken}, "")
	require.NoError(t, err)
	require.Len(t, links, 1)
	require.Contains(t, links[0].Changes(), "restart rbd-mirror")
}

func TestSourceOfAOneWayMirrorGetsNoKey(t *testing.T) {
	for name, from := range map[string]string{"set up by hand": "", "with --from": "east"} {
		t.Run(name, func(t *testing.T) {
			east, west := newTestSite(t, "east"), newTestSite(t, "west")
			if from == "" {
				west.importByHand(east.Token.with(keyField, "old"), "rx-only")
			}
			links, err := poolLinks(t.Context(), [2]IssuedToken{east.IssuedToken, west.IssuedToken}, from)
			require.NoError(t, err)
			require.Len(t, links, 1)
			require.NoError(t, links[0].write(t.Context()))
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
			links := east.connect(west, "")
			c.change(west)
			_, err := Verify(t.Context(), links, east.once)
			require.ErrorContains(t, err, c.want)
		})
	}
}

func TestTokenIsNotRecordedIfTheOwnerRestoresTheList(t *testing.T) {
	east, west := newTestSite(t, "east"), newTestSite(t, "west")
	west.importByHand(east.Token.WithMonHost(oldMons), "")
	links, err := poolLinks(t.Context(), [2]IssuedToken{east.IssuedToken, west.IssuedToken}, "")
	require.NoError(t, err)
	err = Apply(t.Context(), links, func(ctx context.Context, try func(context.Context) error) error {
		west.list("by-hand")
		return try(ctx)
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
			east.connect(west, "")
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
			require.NoError(t, applyRemovals(t.Context(), []*Removal{r}, west.once))

			r, err = newRemoval(t.Context(), west.Issuer, nil, "data")
			require.NoError(t, err)
			if c.stays {
				require.Len(t, r.Changes(), 5, "the Secret, the list, Ceph, the record and the restart")
				return
			}
			require.Empty(t, r.Changes())
			require.NotContains(t, west.secrets(), "cluster-peer-token-east-data")
			if c.peer == "east" {
				require.Contains(t, west.secrets(), "by-hand", "only the Secret of connect is deleted")
			}
		})
	}
}

func TestDisconnectEndsAfterAnInterruptionAtEachWrite(t *testing.T) {
	errInterrupted := errors.New("interrupted")
	for last, write := range []string{"the Secret", "the list", "the peer in Ceph", "the record"} {
		t.Run(write, func(t *testing.T) {
			east, west := newTestSite(t, "east"), newTestSite(t, "west")
			west.globalMons = west.Token.mons()
			east.connect(west, "")
			west.peers = `[{"site_name":"f-east","uuid":"u"}]`
			require.NoError(t, west.Issuer.rbdMirror().Kill(t.Context()))
			disconnect := func(site Site) error {
				r, err := newRemoval(t.Context(), site, &east.Issuer, "data")
				require.NoError(t, err)
				return applyRemovals(t.Context(), []*Removal{r}, west.once)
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
		})
	}
}

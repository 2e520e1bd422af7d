package peering

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// testSite is a cluster with the pool data. peers is the JSON of the peers in its Ceph.
type testSite struct {
	IssuedToken

	t     *testing.T
	peers string
	// siteName is the name that an admin has given the site in Ceph, or empty.
	siteName string
	// images is the JSON of the mirrored images, and delay that of the delete delay.
	images, delay string
	transport     rbd.Transport
	// users has the key of each user that Rook has created in Ceph, and issued counts those keys.
	users  map[string]string
	issued int
	// needs is the JSON of what the mirrored images need. isSharedKeySeen is what the mons remember.
	needs           string
	isSharedKeySeen bool
	isClosed        bool
	// blocked are the users whose sessions were ended.
	blocked []string
}

func newTestSite(t *testing.T, name string) *testSite {
	t.Helper()
	s := &testSite{t: t, peers: "[]", images: "[]", delay: "{}", needs: "{}"}
	s.users = map[string]string{rbd.SharedPeerUser: "shared-" + name}
	s.transport.Daemons = []rbd.Daemon{{Name: "mon.a"}, {Name: "osd.0"}}
	s.Pool = Resource{PoolKind, "data"}
	s.Token = Token{
		map[string]any{
			"fsid": "f-" + name, "key": missingKey, "mon_host": fmt.Sprintf("242.0.0.%d", name[0]),
			"client_id": "rook-clusterset-peer-data",
		},
	}
	s.Issuer = Site{Name: name, ID: name, Namespace: "rook", CephVersion: "20.2.4-0", Toolbox: s.toolbox, RBD: s.rbd}
	s.Issuer.Exec = func(context.Context, corev1.Pod, []byte, ...string) ([]byte, error) {
		return []byte(s.Token.field(monHostField)), nil
	}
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
	require.NoError(t,
		errors.Join(corev1.AddToScheme(scheme), appsv1.AddToScheme(scheme), storagev1.AddToScheme(scheme)))
	return scheme
}

func (s *testSite) toolbox(_ context.Context, _ []byte, command ...string) ([]byte, error) {
	switch {
	case slices.Contains(command, "config") && slices.Contains(command, "set"):
		s.setOption(command[3], command[4], command[5])
	case slices.Contains(command, "remove"):
		s.peers = "[]"
	case slices.Contains(command, "auth"):
		delete(s.users, command[3])
	case slices.Contains(command, "set") && command[7] == "client":
		s.editPeer(func(peer *rbd.MirrorPeer) { peer.User = command[8] })
	case slices.Contains(command, "set"):
		s.editPeer(func(peer *rbd.MirrorPeer) { peer.Direction = command[8] })
	}
	return fmt.Appendf(nil, `{"fsid":%q,"site_name":%q,"peers":%s,"osds":[
  {"osd":0,"up":1,"public_addrs":{"addrvec":[{"addr":"192.168.1.11:6800"},{"addr":"192.168.1.11:6801"}]}},
  {"osd":1,"up":0,"public_addrs":{"addrvec":[{"addr":"192.168.1.12:6800"}]}}]}`,
		s.Token.field(fsidField), s.nameInCeph(), s.peers), nil
}

func (s *testSite) nameInCeph() string { return cmp.Or(s.siteName, s.Token.field(fsidField)) }

func (s *testSite) setOption(section, name, value string) {
	s.transport.Config = append(slices.DeleteFunc(s.transport.Config,
		func(e rbd.ConfigEntry) bool { return e.Section == section && e.Name == name }),
		rbd.ConfigEntry{Section: section, Name: name, Value: value})
}

// option returns the value that applies to a user, or "" for Ceph's default.
func (s *testSite) option(user, name string) string {
	if found := s.transport.Settings(user, name); len(found) > 0 {
		return found[0].Value
	}
	return ""
}

func (s *testSite) rbd(_ context.Context, request rbd.Request) (json.RawMessage, error) {
	switch request.Operation {
	case "images":
		return []byte(s.images), nil
	case "is_way_back_closed":
		return json.Marshal(s.isClosed)
	case "mark_way_back":
		s.isClosed = request.Args[0].(bool)
		return nil, nil
	case "mirror_needs":
		return []byte(s.needs), nil
	case "transport":
		return json.Marshal(s.transport)
	case "peer_access":
		return json.Marshal(s.access())
	case "note_shared_key_seen":
		s.isSharedKeySeen = true
		return nil, nil
	case "end_sessions":
		s.blocked = append(s.blocked, request.Args[0].(string))
		return []byte("1"), nil
	case "transfers":
		return []byte("0"), nil
	case "delete_delay":
		return []byte(s.delay), nil
	case "metadata":
		return []byte(`{"csi.storage.k8s.io/pvc/namespace":"billing","csi.storage.k8s.io/pvc/name":"forgotten"}`), nil
	}
	require.NotContains(s.t, fmt.Sprint(s.secrets()), secretPrefix, "the delay has to come before the token")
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

// secrets returns the direction in each Secret that has a token.
func (s *testSite) secrets() map[string]string {
	list, found := &corev1.SecretList{}, map[string]string{}
	require.NoError(s.t, s.Issuer.Client.List(s.t.Context(), list))
	for _, secret := range list.Items {
		if secret.Data[tokenKey] != nil {
			found[secret.Name] = string(secret.Data[directionKey])
		}
	}
	return found
}

func (s *testSite) once(ctx context.Context, try func(context.Context) error) error { return try(ctx) }

// sharedToken returns Rook's own token.
func (s *testSite) sharedToken() Token {
	return s.Token.with(clientIDField, "rbd-mirror-peer").with(keyField, s.users[rbd.SharedPeerUser])
}

// peer returns the pool's peer in Ceph, which is zero if there is none.
func (s *testSite) peer() rbd.MirrorPeer {
	var peers []rbd.MirrorPeer
	if json.Unmarshal([]byte(s.peers), &peers) != nil || len(peers) == 0 {
		return rbd.MirrorPeer{}
	}
	return peers[0]
}

func (s *testSite) editPeer(change func(*rbd.MirrorPeer)) {
	peer := s.peer()
	change(&peer)
	text, err := json.Marshal([]rbd.MirrorPeer{peer})
	require.NoError(s.t, err)
	s.peers = string(text)
}

func (s *testSite) access() rbd.PeerAccess {
	_, hasShared := s.users[rbd.SharedPeerUser]
	access := rbd.PeerAccess{
		OSDCaps: maps.Clone(s.users), HasSharedUser: hasShared, WasSharedKeySeen: hasShared && s.isSharedKeySeen,
	}
	delete(access.OSDCaps, rbd.SharedPeerUser)
	if direction := s.peer().Direction; direction != "" && direction != rbd.OnlyReceives && !s.isClosed {
		access.SendingPools = []string{"data"}
	}
	return access
}

// reconcileClient does what Rook does for a CephClient.
func (s *testSite) reconcileClient(api client.Client, name string) {
	ctx, user := s.t.Context(), "client."+name
	object, err := s.Issuer.findRookObject(ctx, rook.CephClientKind, name)
	require.NoError(s.t, err)
	if object == nil {
		return
	}
	if object.GetDeletionTimestamp() != nil {
		delete(s.users, user)
		object.SetFinalizers(nil)
		require.NoError(s.t, api.Update(ctx, object))
		return
	}
	if s.users[user] == "" {
		s.issued++
		s.users[user] = fmt.Sprintf("key-%s-%d", s.Issuer.Name, s.issued)
	}
	object.SetFinalizers([]string{"cephclient.ceph.rook.io"})
	object.Object["status"] = map[string]any{"phase": "Ready", "observedGeneration": object.GetGeneration()}
	require.NoError(s.t, api.Update(ctx, object))
	secret := &corev1.Secret{
		Namespace: "rook", Name: "rook-ceph-client-" + name,
		OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(object, object.GroupVersionKind())},
		Data:            map[string][]byte{"userKey": []byte(s.users[user])},
	}
	require.NoError(s.t, client.IgnoreNotFound(api.Delete(ctx, secret)))
	require.NoError(s.t, api.Create(ctx, secret))
}

// importTokens does what Rook and Ceph do with the listed Secrets. An import only sets the user and the direction of a
// new peer, and unless it is one-way, it stores this cluster's shared key in the issuer.
func (s *testSite) importTokens(issuer *testSite) {
	setup, err := s.Issuer.readPoolSetup(s.t.Context(), "data")
	require.NoError(s.t, err)
	store := func(in *testSite, token Token, direction string) {
		in.editPeer(func(peer *rbd.MirrorPeer) {
			if peer.Site == "" {
				*peer = rbd.MirrorPeer{Site: token.field(fsidField), Direction: direction, User: token.user()}
			}
			peer.Key, peer.MonHost = rbd.CephXKey(token.field(keyField)), token.field(monHostField)
		})
	}
	for _, secret := range setup.secrets {
		token, err := ParseToken(secret.Data[tokenKey])
		if err != nil || issuer.users[token.user()] != token.field(keyField) {
			continue
		}
		store(s, token, cmp.Or(string(secret.Data[directionKey]), rbd.SendsAndReceives))
		if sendsSharedKey(secret) {
			store(issuer, s.sharedToken(), rbd.SendsAndReceives)
		}
	}
	if s.canLogInTo(issuer) && issuer.peer().Site == "" {
		// This is the ping of rbd-mirror.
		issuer.peers = fmt.Sprintf(`[{"site_name":%q,"direction":"tx-only"}]`, s.nameInCeph())
	}
}

// canLogInTo returns whether rbd-mirror would fetch the pool from the other site.
func (s *testSite) canLogInTo(other *testSite) bool {
	peer := s.peer()
	return peer.Direction != rbd.OnlySends && peer.Key != "" && other.users[peer.User] == string(peer.Key)
}

// withOperators lets Rook work in both sites before each try. Their mirror daemons restart at once.
func withOperators(a, b *testSite) Wait {
	return func(ctx context.Context, try func(context.Context) error) error {
		for _, sites := range [][2]*testSite{{a, b}, {b, a}} {
			s := sites[0]
			s.reconcileClient(s.Issuer.Client, rbd.PeerClient("data"))
			s.importTokens(sites[1])
			if pods, _ := s.Issuer.rbdMirror().Pods(ctx); len(pods) == 0 {
				s.create(fmt.Sprintf(`{apiVersion: v1, kind: Pod, status: {conditions: [{type: Ready, status: "True"}]},
  metadata: {name: restarted, uid: u%d, labels: {app: rook-ceph-rbd-mirror}}}`, time.Now().UnixNano()))
			}
		}
		return try(ctx)
	}
}

func (s *testSite) plan(peer *testSite, choices Choices) (Plan, error) {
	plan := Plan{Choices: choices}
	err := plan.AddPool(s.t.Context(), [2]IssuedToken{s.IssuedToken, peer.IssuedToken})
	return plan, err
}

func (s *testSite) connect(peer *testSite, choices Choices) Plan {
	plan, err := s.plan(peer, choices)
	require.NoError(s.t, err)
	require.NoError(s.t, plan.IssueKeys(s.t.Context(), withOperators(s, peer)))
	require.NoError(s.t, plan.Apply(s.t.Context(), withOperators(s, peer)))
	return plan
}

// connectWithRook exchanges Rook's own tokens.
func (s *testSite) connectWithRook(peer *testSite) {
	s.importByHand(peer.sharedToken(), "")
	peer.importByHand(s.sharedToken(), "")
	s.importTokens(peer)
	peer.importTokens(s)
}

// changesOf returns all changes of a plan as one text.
func changesOf(plan Plan) string {
	var changes []string
	for _, l := range plan.Links {
		changes = append(changes, l.Changes()...)
	}
	for _, s := range plan.Senders {
		changes = append(changes, s.Changes()...)
	}
	return strings.Join(changes, "\n")
}

// withClientController is a Wait in which Rook only reconciles the CephClient for the pool's peer.
func (s *testSite) withClientController(ctx context.Context, try func(context.Context) error) error {
	s.reconcileClient(s.Issuer.Client, rbd.PeerClient("data"))
	return try(ctx)
}

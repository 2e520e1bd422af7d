//go:build linux

package peering_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/peering"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// rookSite is a site as the connect command sees it. The test does Rook's work in the real Ceph cluster.
type rookSite struct {
	*drtest.Site

	forConnect peering.Site
	// imported has the token that was last imported from each Secret.
	imported map[string]string
}

// rookPair is the two sites of a world.
type rookPair struct {
	t          *testing.T
	east, west *rookSite
}

// withRooksTokens turns the mirror into one that Rook's own procedure has set up.
func withRooksTokens(t *testing.T, w *drtest.World) rookPair {
	t.Helper()
	p := rookPair{t: t, east: newRookSite(w.East), west: newRookSite(w.West)}
	token := w.East.RBD("mirror pool peer bootstrap create pool")
	_, err := w.West.Run(t.Context(), token, "rbd", "mirror", "pool", "peer", "bootstrap", "import", "pool", "-")
	require.NoError(t, err)
	for _, s := range []*rookSite{p.east, p.west} {
		s.RBD("mirror pool peer set pool %s client %s", s.peer().UUID, rbd.SharedPeerUser)
		s.Exec("ceph auth rm client.%s", rbd.PeerClient("pool"))
		s.Add(&corev1.Secret{
			Namespace: s.forConnect.Namespace, Name: "cluster-peer-token-ceph",
			Data: map[string][]byte{"token": s.RBD("mirror pool peer bootstrap create pool")},
		})
	}
	w.Repair()
	return p
}

func newRookSite(s *drtest.Site) *rookSite {
	r := &rookSite{Site: s, imported: map[string]string{}}
	r.forConnect = peering.Site{
		Name: s.Name, ID: s.Name, Namespace: "rook-" + s.Name, HasOwnAddresses: true, Toolbox: s.Run, RBD: s.Call,
		Exec: func(context.Context, corev1.Pod, []byte, ...string) ([]byte, error) {
			return []byte(s.Ceph.(drtest.RealCeph).MonHost()), nil
		},
		Client: interceptor.NewClient(s.Admin, interceptor.Funcs{
			SubResourceCreate: func(ctx context.Context, _ client.Client, _ string, pod, eviction client.Object,
				_ ...client.SubResourceCreateOption,
			) error {
				require.IsType(s.T, &policyv1.Eviction{}, eviction)
				return r.restartPod(ctx, pod.(*corev1.Pod))
			},
		}),
	}
	for _, manifest := range []string{
		`{apiVersion: ceph.rook.io/v1, kind: CephCluster, metadata: {namespace: NS, name: ceph}}`,
		`{apiVersion: ceph.rook.io/v1, kind: CephBlockPool, metadata: {namespace: NS, name: pool},
  spec: {mirroring: {enabled: true, mode: image}}, status: {phase: Ready}}`,
		`{apiVersion: ceph.rook.io/v1, kind: CephClient, metadata: {namespace: NS, name: rook-clusterset-agent},
  spec: {caps: {mon: profile rbd, mgr: profile rbd pool=pool, osd: profile rbd pool=pool}}}`,
		`{apiVersion: v1, kind: ConfigMap, metadata: {namespace: NS, name: rook-ceph-mon-endpoints},
  data: {data: "a=` + strings.TrimPrefix(s.Ceph.(drtest.RealCeph).MonHost(), "v2:") + `"}}`,
	} {
		s.Apply(strings.ReplaceAll(manifest, "NS", r.forConnect.Namespace))
	}
	return r
}

func (s *rookSite) restartPod(ctx context.Context, pod *corev1.Pod) error {
	s.Remove(pod)
	pod = pod.DeepCopy()
	pod.ResourceVersion, pod.UID = "", types.UID(time.Now().String())
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
	s.Add(pod)
	return errors.Join(s.StopMirror(ctx), s.StartMirror(ctx))
}

// peer returns the pool's peer in Ceph, with its key.
func (s *rookSite) peer() rbd.MirrorPeer {
	var pool rbd.MirrorPool
	require.NoError(s.T, json.Unmarshal(s.RBD("mirror pool info pool --all --format=json"), &pool))
	require.Len(s.T, pool.Peers, 1)
	return pool.Peers[0]
}

func (s *rookSite) list(kind string) []unstructured.Unstructured {
	list := &unstructured.UnstructuredList{}
	list.SetAPIVersion("ceph.rook.io/v1")
	list.SetKind(kind + "List")
	require.NoError(s.T, s.Admin.List(s.T.Context(), list))
	return list.Items
}

func (s *rookSite) secret(name string) *corev1.Secret {
	return &corev1.Secret{Namespace: s.forConnect.Namespace, Name: name}
}

// reconcile creates the users of new CephClients, and imports the tokens that have changed.
func (s *rookSite) reconcile() {
	ctx := s.T.Context()
	for _, object := range s.list(rook.CephClientKind) {
		if rook.IsClientReady(&object) {
			continue
		}
		command := []string{"ceph", "auth", "get-or-create-key", "client." + object.GetName()}
		caps, _, _ := unstructured.NestedStringMap(object.Object, "spec", "caps")
		for daemon, grants := range caps {
			command = append(command, daemon, grants)
		}
		key, err := s.Run(ctx, nil, command...)
		require.NoError(s.T, err)
		secret := s.secret(rook.ClientSecretName(object.GetName()))
		secret.OwnerReferences = append(secret.OwnerReferences,
			*metav1.NewControllerRef(&object, object.GroupVersionKind()))
		secret.Data = map[string][]byte{"userKey": bytes.TrimSpace(key)}
		require.NoError(s.T, client.IgnoreNotFound(s.Admin.Delete(ctx, secret)))
		s.Add(secret)
		object.Object["status"] = map[string]any{"phase": "Ready", "observedGeneration": object.GetGeneration()}
		require.NoError(s.T, s.Admin.Update(ctx, &object))
	}
	names, _, _ := unstructured.NestedStringSlice(s.list("CephBlockPool")[0].Object,
		"spec", "mirroring", "peers", "secretNames")
	for _, name := range names {
		data := drtest.Get(s.Site, s.secret(name)).Data
		if s.imported[name] != string(data["token"]) {
			s.imported[name] = string(data["token"])
			_, err := s.Run(ctx, data["token"], "rbd", "mirror", "pool", "peer", "bootstrap", "import", "pool", "-",
				"--direction", cmp.Or(string(data["direction"]), rbd.SendsAndReceives))
			require.NoError(s.T, err)
		}
	}
}

func (p rookPair) wait(ctx context.Context, try func(context.Context) error) error {
	p.east.reconcile()
	p.west.reconcile()
	return try(ctx)
}

// connect does what the connect command does, except for its checks and its wait for Rook's status.
func (p rookPair) connect(choices peering.Choices) {
	ctx := p.t.Context()
	var tokens [2]peering.IssuedToken
	for i, s := range []*rookSite{p.east, p.west} {
		var err error
		tokens[i], err = peering.ReadIssuedToken(ctx, s.forConnect,
			inventory.Snapshot{Cluster: &inventory.Cluster{Name: "ceph"}},
			peering.Resource{Kind: peering.PoolKind, Name: "pool"})
		require.NoError(p.t, err)
	}
	plan := peering.Plan{Choices: choices}
	require.NoError(p.t, plan.AddPool(ctx, tokens))
	keys, err := peering.PlanKeyExchange(ctx, tokens, []string{"pool"}, choices)
	require.NoError(p.t, err)
	require.NoError(p.t, plan.IssueKeys(ctx, p.wait))
	require.NoError(p.t, plan.Apply(ctx, p.wait))
	require.NoError(p.t, keys.Apply(ctx, p.wait))
}

// closeWayBack protects west, and returns the number of sessions that it has ended.
func (p rookPair) closeWayBack() int {
	closure, err := peering.PlanClosure(p.t.Context(), p.west.forConnect, []string{"pool"})
	require.NoError(p.t, err)
	sessions, err := closure.Apply(p.t.Context(), p.wait)
	require.NoError(p.t, err)
	return sessions
}

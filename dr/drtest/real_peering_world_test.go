//go:build linux

package drtest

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

	"github.com/rook-clusterset/rook-clusterset/dr/peering"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// rookSite is a site as the connect command sees it. The test does Rook's work in the real Ceph cluster.
type rookSite struct {
	*site
	peering.Site

	// imported has the token that was last imported from each Secret.
	imported map[string]string
}

// rookPair is the two sites of a world.
type rookPair struct {
	t          *testing.T
	east, west *rookSite
}

// withRooksTokens turns the mirror into one that Rook's own procedure has set up.
func withRooksTokens(t *testing.T, w *world) rookPair {
	t.Helper()
	p := rookPair{t: t, east: newRookSite(w.east), west: newRookSite(w.west)}
	token := w.east.rbd("mirror pool peer bootstrap create pool")
	_, err := w.west.Run(t.Context(), token, "rbd", "mirror", "pool", "peer", "bootstrap", "import", "pool", "-")
	require.NoError(t, err)
	for _, s := range []*rookSite{p.east, p.west} {
		s.rbd("mirror pool peer set pool %s client %s", s.peer().UUID, rbd.SharedPeerUser)
		s.run("ceph auth rm client.%s", rbd.PeerClient("pool"))
		s.add(&corev1.Secret{
			Namespace: s.Namespace, Name: "cluster-peer-token-ceph",
			Data: map[string][]byte{"token": s.rbd("mirror pool peer bootstrap create pool")},
		})
	}
	w.repair()
	return p
}

func newRookSite(s *site) *rookSite {
	r := &rookSite{site: s, imported: map[string]string{}}
	r.Site = peering.Site{
		Name: s.name, ID: s.name, Namespace: "rook-" + s.name, HasOwnAddresses: true, Toolbox: s.Run, RBD: s.Call,
		Exec: func(context.Context, corev1.Pod, []byte, ...string) ([]byte, error) {
			return []byte(s.ceph.(realCeph).MonHost()), nil
		},
		Client: interceptor.NewClient(s.admin, interceptor.Funcs{
			SubResourceCreate: func(ctx context.Context, _ client.Client, _ string, pod, eviction client.Object,
				_ ...client.SubResourceCreateOption,
			) error {
				require.IsType(s.t, &policyv1.Eviction{}, eviction)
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
  data: {data: "a=` + strings.TrimPrefix(s.ceph.(realCeph).MonHost(), "v2:") + `"}}`,
	} {
		s.apply(strings.ReplaceAll(manifest, "NS", r.Namespace))
	}
	return r
}

func (s *rookSite) restartPod(ctx context.Context, pod *corev1.Pod) error {
	s.remove(pod)
	pod = pod.DeepCopy()
	pod.ResourceVersion, pod.UID = "", types.UID(time.Now().String())
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
	s.add(pod)
	return errors.Join(s.StopMirror(ctx), s.StartMirror(ctx))
}

// peer returns the pool's peer in Ceph, with its key.
func (s *rookSite) peer() rbd.MirrorPeer {
	var pool rbd.MirrorPool
	require.NoError(s.t, json.Unmarshal(s.rbd("mirror pool info pool --all --format=json"), &pool))
	require.Len(s.t, pool.Peers, 1)
	return pool.Peers[0]
}

func (s *rookSite) list(kind string) []unstructured.Unstructured {
	list := &unstructured.UnstructuredList{}
	list.SetAPIVersion("ceph.rook.io/v1")
	list.SetKind(kind + "List")
	require.NoError(s.t, s.admin.List(s.t.Context(), list))
	return list.Items
}

func (s *rookSite) secret(name string) *corev1.Secret {
	return &corev1.Secret{Namespace: s.Namespace, Name: name}
}

// reconcile creates the users of new CephClients, and imports the tokens that have changed.
func (s *rookSite) reconcile() {
	ctx := s.t.Context()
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
		require.NoError(s.t, err)
		secret := s.secret(rook.ClientSecretName(object.GetName()))
		secret.OwnerReferences = append(secret.OwnerReferences,
			*metav1.NewControllerRef(&object, object.GroupVersionKind()))
		secret.Data = map[string][]byte{"userKey": bytes.TrimSpace(key)}
		require.NoError(s.t, client.IgnoreNotFound(s.admin.Delete(ctx, secret)))
		s.add(secret)
		object.Object["status"] = map[string]any{"phase": "Ready", "observedGeneration": object.GetGeneration()}
		require.NoError(s.t, s.admin.Update(ctx, &object))
	}
	names, _, _ := unstructured.NestedStringSlice(s.list("CephBlockPool")[0].Object,
		"spec", "mirroring", "peers", "secretNames")
	for _, name := range names {
		data := get(s.site, s.secret(name)).Data
		if s.imported[name] != string(data["token"]) {
			s.imported[name] = string(data["token"])
			_, err := s.Run(ctx, data["token"], "rbd", "mirror", "pool", "peer", "bootstrap", "import", "pool", "-",
				"--direction", cmp.Or(string(data["direction"]), rbd.SendsAndReceives))
			require.NoError(s.t, err)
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
		tokens[i], err = peering.ReadIssuedToken(ctx, s.Site,
			inventory.Snapshot{Cluster: &inventory.Cluster{Name: "ceph"}},
			peering.Resource{Kind: peering.PoolKind, Name: "pool"})
		require.NoError(p.t, err)
	}
	plan := peering.Plan{Choices: choices}
	require.NoError(p.t, plan.AddPool(ctx, tokens))
	keys, err := peering.PlanKeyExchange(ctx, tokens, []string{"pool"}, choices.Encryption)
	require.NoError(p.t, err)
	require.NoError(p.t, plan.IssueKeys(ctx, p.wait))
	require.NoError(p.t, plan.Apply(ctx, p.wait))
	require.NoError(p.t, keys.Apply(ctx, p.wait))
}

// closeWayBack protects west, and returns the number of sessions that it has ended.
func (p rookPair) closeWayBack() int {
	closure, err := peering.PlanClosure(p.t.Context(), p.west.Site, []string{"pool"})
	require.NoError(p.t, err)
	sessions, err := closure.Apply(p.t.Context(), p.wait)
	require.NoError(p.t, err)
	return sessions
}

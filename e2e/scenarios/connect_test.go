package scenarios_test

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/peering"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// TestConnect gives east the tokens of west, with the Role in examples/rbac. The test plays Rook and Ceph. The
// proof runs the whole command with real Ceph.
func TestConnect(t *testing.T) {
	shared.enter(t, 1)
	east, west := newPeer(t, "east"), newPeer(t, "west")
	mirrors := []peering.Resource{{Kind: peering.PoolKind, Name: "one"}, {Kind: peering.PoolKind, Name: "two"}}
	west.issue("242.1.0.1", "first-key")
	rbdMirror := east.daemon()

	east.step("a new peer is added to the others, and no daemon restarts", func(t *testing.T) {
		require.NoError(t, peering.Apply(t.Context(), east.links(west, mirrors...), east.wait))
		require.Equal(t, []string{"north", "cluster-peer-token-west-one"}, east.secretNames(mirrors[0]))
		require.Equal(t, rbdMirror, east.daemon())
		require.Len(t, west.records(), 2)
	})
	once := func(ctx context.Context, try func(context.Context) error) error { return try(ctx) }
	east.step("a token is only current when Ceph has it", func(t *testing.T) {
		for _, m := range mirrors {
			require.ErrorContains(t, peering.Apply(t.Context(), east.links(west, m), once), "has not imported")
		}
		east.poolPeer = east.token("cluster-peer-token-west-one")
		east.requireCurrent(west, mirrors)
	})
	east.step("a check from before the change does not count", func(t *testing.T) {
		east.patchMirror(mirrors[0], `{"spec":{"mirroring":{"peers":null}}}`)
		east.reportHealthy(mirrors[0], "first")
		links := east.links(west, mirrors[0])
		require.NoError(t, peering.Apply(t.Context(), links, east.wait))
		var waited []string
		_, err := peering.Verify(t.Context(), links, func(ctx context.Context, try func(context.Context) error) error {
			if err := try(ctx); err != nil {
				waited = append(waited, err.Error())
				east.reportHealthy(mirrors[0], "second")
			}
			return try(ctx)
		})
		require.NoError(t, err)
		require.Contains(t, fmt.Sprint(waited), "hasn't updated the mirroring status")
		_, err = peering.Verify(t.Context(), east.links(west, mirrors[0]), once)
		require.ErrorContains(t, err, "hasn't updated the mirroring status", "a run without a change")
	})

	west.issue("242.1.0.2", "second-key")
	recorded := west.records()
	east.step("without a toolbox, a renewal writes nothing", func(t *testing.T) {
		east.hasNoToolbox = true
		require.ErrorContains(t, peering.Apply(t.Context(), east.links(west, mirrors[0]), east.wait), "no toolbox")
		east.hasNoToolbox = false
		require.Equal(t, "first-key", east.token("cluster-peer-token-west-one")["key"])
	})
	east.step("no daemon restarts before Rook has imported the token", func(t *testing.T) {
		require.ErrorContains(t, peering.Apply(t.Context(), east.links(west, mirrors...), once), "has not imported")
		require.Equal(t, rbdMirror, east.daemon())
		require.Equal(t, recorded, west.records(), "the warning stays")
	})
	east.step("the next run restarts the daemon once for both pools", func(t *testing.T) {
		east.poolPeer = east.token("cluster-peer-token-west-one")
		require.NoError(t, peering.Apply(t.Context(), east.links(west, mirrors...), east.wait))
		require.Len(t, east.restarted, 1)
		require.NotEqual(t, rbdMirror, east.daemon())
		for _, record := range west.records() {
			require.Contains(t, record, "242.1.0.2:")
		}
		east.requireCurrent(west, mirrors)
	})
	east.step("no token changes until an rbd-mirror with old mons of the issuer has restarted", func(t *testing.T) {
		west.issue("242.1.0.3", "third-key")
		west.Exec = func(context.Context, corev1.Pod, []byte, ...string) ([]byte, error) {
			return []byte("242.1.0.1:6789"), nil
		}
		links := east.links(west, mirrors[0])
		peering.PlanLocalRestarts(t.Context(), links)
		require.ErrorContains(t, peering.Apply(t.Context(), links, once), "rbd-mirror in west has not restarted")
		east.waitUntil("the evicted pod has ended", func() bool { return west.daemon() == "" })
		require.Equal(t, "second-key", east.token("cluster-peer-token-west-one")["key"])
	})
}

// peer is a namespace with Rook's objects for mirroring, in which the user has only the documented Role.
type peer struct {
	*cluster
	peering.Site

	admin client.Client
	// poolPeer has the fields of the peer in Ceph.
	poolPeer     map[string]string
	hasNoToolbox bool
	// restarted has a name for each pod that was created again.
	restarted []string
}

const peerObjects = `
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: connect},
 roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: rook-clusterset-connect},
 subjects: [{kind: ServiceAccount, name: default}]}
---
{apiVersion: ceph.rook.io/v1, kind: CephCluster, metadata: {name: my-cluster}, spec: {}}
---
{apiVersion: ceph.rook.io/v1, kind: CephBlockPool, metadata: {name: one}, spec: SPEC}
---
{apiVersion: ceph.rook.io/v1, kind: CephBlockPool, metadata: {name: two}, spec: SPEC}`

func newPeer(t *testing.T, name string) *peer {
	t.Helper()
	namespace := shared.nextNamespace(t)
	p := &peer{cluster: newCluster(t, shared.World, namespace, false), admin: shared.Plane.Client}
	root, err := assets.ModuleRoot(t.Context())
	require.NoError(t, err)
	role, err := os.ReadFile(filepath.Join(root, "examples", "rbac", "connect.yaml"))
	require.NoError(t, err)
	objects := strings.ReplaceAll(peerObjects, "SPEC", "{mirroring: {enabled: true, peers: {secretNames: [north]}}}")
	user, err := client.New(rookstandin.ConfigOf(shared.Plane.Config, namespace, "default"),
		client.Options{Scheme: kube.Scheme()})
	require.NoError(t, err)
	p.Site = peering.Site{Name: name, ID: name, Namespace: namespace, Client: user, Toolbox: p.toolbox}
	// The only request is for the number of transfers that are under way.
	p.RBD = func(context.Context, rbd.Request) (json.RawMessage, error) { return json.RawMessage("0"), nil }
	for text := range strings.SplitSeq(string(role)+"\n---\n"+objects, "\n---\n") {
		p.apply(text)
	}
	p.startDaemon()
	p.waitUntil("the Role applies", func() bool {
		return user.List(t.Context(), &corev1.PodList{}, client.InNamespace(namespace)) == nil
	})
	return p
}

func (p *peer) apply(text string) {
	p.t.Helper()
	u := &unstructured.Unstructured{}
	require.NoError(p.t, yaml.Unmarshal([]byte(text), u))
	u.SetNamespace(p.Site.Namespace)
	require.NoError(p.t,
		p.admin.Apply(p.t.Context(), client.ApplyConfigurationFromUnstructured(u), client.FieldOwner("test")))
}

// startDaemon creates the pod of rbd-mirror if it is missing, like its ReplicaSet, and returns the new pod's name.
func (p *peer) startDaemon() (started []string) {
	p.t.Helper()
	if p.daemon() != "" {
		return nil
	}
	pod := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "mirror", Image: "ceph"}}}}
	pod.Namespace, pod.GenerateName, pod.Labels = p.Site.Namespace, "rbd-", mirrorLabels()
	require.NoError(p.t, p.admin.Create(p.t.Context(), pod))
	ready := mergePatch(`{"status":{"conditions":[{"type":"Ready","status":"True"}]}}`)
	require.NoError(p.t, p.admin.Status().Patch(p.t.Context(), pod, ready))
	return []string{pod.Name}
}

func mirrorLabels() client.MatchingLabels {
	return client.MatchingLabels{"app": "rook-ceph-rbd-mirror"}
}

// daemon returns the UID of the pod of rbd-mirror, or "".
func (p *peer) daemon() types.UID {
	p.t.Helper()
	pods := &corev1.PodList{}
	require.NoError(p.t, p.admin.List(p.t.Context(), pods, client.InNamespace(p.Site.Namespace), mirrorLabels()))
	if len(pods.Items) == 0 {
		return ""
	}
	return pods.Items[0].UID
}

func (p *peer) wait(ctx context.Context, try func(context.Context) error) (err error) {
	p.waitUntil("connect can continue", func() bool {
		p.restarted = append(p.restarted, p.startDaemon()...)
		err = try(ctx)
		return !obstacle.IsPending(err)
	})
	return err
}

// issue writes Rook's mon endpoints and its token.
func (p *peer) issue(mon, key string) {
	p.apply(`{apiVersion: v1, kind: ConfigMap, metadata: {name: rook-ceph-mon-endpoints}, data: {data: "a=` + mon +
		`:6789"}}`)
	token := base64.StdEncoding.EncodeToString(
		fmt.Appendf(nil, `{"fsid": %q, "key": %q, "mon_host": "%s:6789"}`, p.ID, key, mon))
	p.apply(fmt.Sprintf(
		"{apiVersion: v1, kind: Secret, metadata: {name: cluster-peer-token-my-cluster}, stringData: {token: %q}}",
		token))
}

func (p *peer) issued(m peering.Resource) peering.IssuedToken {
	p.t.Helper()
	snapshot := inventory.Snapshot{Cluster: &inventory.Cluster{Name: "my-cluster"}}
	issued, err := peering.ReadIssuedToken(p.t.Context(), p.Site, snapshot, m)
	require.NoError(p.t, err)
	return issued
}

func (p *peer) links(issuer *peer, mirrors ...peering.Resource) (links []*peering.Link) {
	p.t.Helper()
	for _, m := range mirrors {
		link, err := peering.NewLink(p.t.Context(), issuer.issued(m), p.Site)
		require.NoError(p.t, err)
		links = append(links, link)
	}
	return links
}

func (p *peer) requireCurrent(issuer *peer, mirrors []peering.Resource) {
	p.t.Helper()
	for _, link := range p.links(issuer, mirrors...) {
		require.Empty(p.t, link.Changes(), "%s", link)
	}
}

func (p *peer) toolbox(_ context.Context, _ []byte, command ...string) ([]byte, error) {
	require.NotRegexp(p.t, "(first|second)-key", fmt.Sprint(command), "the audit log has the arguments")
	if p.hasNoToolbox {
		return nil, errors.New("no toolbox")
	}
	require.Equal(p.t, "rbd", command[0])
	return json.Marshal(map[string]any{"peers": []any{map[string]string{
		"site_name": p.poolPeer["fsid"], "key": p.poolPeer["key"], "mon_host": p.poolPeer["mon_host"],
	}}})
}

func (p *peer) token(secret string) (fields map[string]string) {
	p.t.Helper()
	text, err := base64.StdEncoding.DecodeString(string(get(p.cluster, secret, &corev1.Secret{}).Data["token"]))
	require.NoError(p.t, err)
	require.NoError(p.t, json.Unmarshal(text, &fields))
	return fields
}

func (p *peer) records() map[string]string {
	return get(p.cluster, "rook-clusterset-peer-tokens", &corev1.ConfigMap{}).Data
}

func (p *peer) mirror(m peering.Resource) *unstructured.Unstructured {
	return get(p.cluster, m.Name, kube.Object(rookstandin.CephClusterKind.GroupVersion().WithKind(string(m.Kind))))
}

func (p *peer) secretNames(m peering.Resource) []string {
	names, _, _ := unstructured.NestedStringSlice(p.mirror(m).Object, "spec", "mirroring", "peers", "secretNames")
	return names
}

func mergePatch(text string) client.Patch { return client.RawPatch(types.MergePatchType, []byte(text)) }

func (p *peer) patchMirror(m peering.Resource, patch string) {
	require.NoError(p.t, p.admin.Patch(p.t.Context(), p.mirror(m), mergePatch(patch)))
}

func (p *peer) reportHealthy(m peering.Resource, checked string) {
	patch := fmt.Sprintf(
		`{"status":{"phase":"Ready","mirroringStatus":{"lastChecked":%q,"summary":{"health":"OK"}}}}`, checked)
	require.NoError(p.t, p.admin.Status().Patch(p.t.Context(), p.mirror(m), mergePatch(patch)))
}

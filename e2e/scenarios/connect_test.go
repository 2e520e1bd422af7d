package scenarios_test

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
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
	east.issue("242.0.0.1")
	west.issue("242.1.0.1")
	rbdMirror := east.daemon()
	once := func(ctx context.Context, try func(context.Context) error) error { return try(ctx) }

	east.step("a token is only current when Ceph has it", func(t *testing.T) {
		require.ErrorContains(t, east.prepare(west).Apply(t.Context(), once), "has not imported")
		require.Equal(t, []string{"cluster-peer-token-west-one"}, east.secretNames("one"))
		require.Equal(t, "key of rook-clusterset-peer-one", east.token("one")["key"])
	})
	east.step("no daemon restarts for a new peer", func(t *testing.T) {
		require.NoError(t, east.prepare(west).Apply(t.Context(), east.wait))
		require.Equal(t, rbdMirror, east.daemon())
		require.Len(t, west.records(), 2)
		east.requireCurrent(west)
	})
	east.step("a check from before the change does not count", func(t *testing.T) {
		checks := 0
		report := func() {
			checks++
			east.reportHealthy("one", fmt.Sprint(checks))
			east.reportHealthy("two", fmt.Sprint(checks))
		}
		report()
		_, err := east.plan(west).Verify(t.Context(), once)
		require.ErrorContains(t, err, "hasn't updated the mirroring status")
		_, err = east.plan(west).Verify(t.Context(), func(ctx context.Context, try func(context.Context) error) error {
			report()
			return try(ctx)
		})
		require.NoError(t, err)
	})

	west.issue("242.1.0.2")
	recorded := west.records()
	east.step("without a toolbox, a renewal writes nothing", func(t *testing.T) {
		east.hasNoToolbox = true
		require.ErrorContains(t, east.plan(west).IssueKeys(t.Context(), west.wait), "no toolbox")
		east.hasNoToolbox = false
	})
	east.step("no daemon restarts before Rook has imported the token", func(t *testing.T) {
		require.ErrorContains(t, east.prepare(west).Apply(t.Context(), once), "has not imported")
		require.Equal(t, rbdMirror, east.daemon())
		require.Equal(t, recorded, west.records(), "the warning stays")
	})
	east.step("the next run restarts the daemon once for both pools", func(t *testing.T) {
		require.NoError(t, east.prepare(west).Apply(t.Context(), east.wait))
		require.Len(t, east.restarted, 1)
		require.NotEqual(t, rbdMirror, east.daemon())
		for _, record := range west.records() {
			require.Contains(t, record, "242.1.0.2:")
		}
		east.requireCurrent(west)
	})
}

// peer is a namespace with Rook's objects for mirroring, in which the user has only the documented Role.
type peer struct {
	*cluster
	peering.Site

	admin client.Client
	// imported has the fields of the token that Ceph has for each pool.
	imported               map[string]map[string]string
	hasNoToolbox, isClosed bool
	config                 []rbd.ConfigEntry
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
	objects := strings.ReplaceAll(peerObjects, "SPEC", "{mirroring: {enabled: true}}")
	user, err := client.New(rookstandin.ConfigOf(shared.Plane.Config, namespace, "default"),
		client.Options{Scheme: kube.Scheme()})
	require.NoError(t, err)
	p.Site = peering.Site{Name: name, ID: name, Namespace: namespace, Client: user, Toolbox: p.toolbox}
	p.imported = map[string]map[string]string{}
	p.RBD = func(_ context.Context, request rbd.Request) (json.RawMessage, error) {
		answers := map[string]string{"transfers": "0", "images": "[]", "delete_delay": `{"isSet":true}`}
		if request.Operation == "mark_way_back" {
			p.isClosed = true
		}
		transport, err := json.Marshal(rbd.Transport{Config: p.config, Daemons: []rbd.Daemon{{Name: "osd.0"}}})
		answers["transport"] = string(transport)
		answers["is_way_back_closed"] = strconv.FormatBool(p.isClosed)
		return json.RawMessage(cmp.Or(answers[request.Operation], "{}")), err
	}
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
		p.reconcile()
		err = try(ctx)
		return !obstacle.IsPending(err)
	})
	return err
}

// reconcile gives the CephClients their keys, and imports the listed tokens.
func (p *peer) reconcile() {
	for _, pool := range connectedPools {
		if len(p.secretNames(pool)) > 0 {
			p.imported[pool] = p.token(pool)
		}
		object := kube.Object(rookstandin.CephClusterKind.GroupVersion().WithKind("CephClient"))
		key := client.ObjectKey{Namespace: p.Site.Namespace, Name: rbd.PeerClient(pool)}
		if p.admin.Get(p.t.Context(), key, object) != nil {
			continue
		}
		p.apply(fmt.Sprintf(`{apiVersion: v1, kind: Secret, stringData: {userKey: key of %s},
  metadata: {name: rook-ceph-client-%[1]s, ownerReferences: [
    {apiVersion: ceph.rook.io/v1, kind: CephClient, name: %[1]s, uid: %s, controller: true}]}}`,
			key.Name, object.GetUID()))
		ready := mergePatch(`{"status":{"phase":"Ready","observedGeneration":1}}`)
		require.NoError(p.t, p.admin.Status().Patch(p.t.Context(), object, ready))
	}
}

// issue writes Rook's mon endpoints and its token.
func (p *peer) issue(mon string) {
	p.apply(`{apiVersion: v1, kind: ConfigMap, metadata: {name: rook-ceph-mon-endpoints}, data: {data: "a=` + mon +
		`:6789"}}`)
	token := base64.StdEncoding.EncodeToString(
		fmt.Appendf(nil, `{"fsid": %q, "key": "key of all pools", "mon_host": "%s:6789"}`, p.ID, mon))
	p.apply(fmt.Sprintf(
		"{apiVersion: v1, kind: Secret, metadata: {name: cluster-peer-token-my-cluster}, stringData: {token: %q}}",
		token))
	p.Exec = func(context.Context, corev1.Pod, []byte, ...string) ([]byte, error) { return []byte(mon), nil }
}

var connectedPools = []string{"one", "two"}

// plan plans a mirror of both pools from the issuer.
func (p *peer) plan(issuer *peer) peering.Plan {
	p.t.Helper()
	plan := peering.Plan{From: issuer.ID}
	snapshot := inventory.Snapshot{Cluster: &inventory.Cluster{Name: "my-cluster"}}
	for _, pool := range connectedPools {
		var tokens [2]peering.IssuedToken
		for i, site := range []peering.Site{p.Site, issuer.Site} {
			var err error
			tokens[i], err = peering.ReadIssuedToken(p.t.Context(), site, snapshot,
				peering.Resource{Kind: peering.PoolKind, Name: pool})
			require.NoError(p.t, err)
		}
		require.NoError(p.t, plan.AddPool(p.t.Context(), tokens))
	}
	return plan
}

// prepare returns a plan whose keys have been issued.
func (p *peer) prepare(issuer *peer) peering.Plan {
	p.t.Helper()
	plan := p.plan(issuer)
	require.NoError(p.t, plan.IssueKeys(p.t.Context(), issuer.wait))
	return plan
}

func (p *peer) requireCurrent(issuer *peer) {
	p.t.Helper()
	for _, link := range p.plan(issuer).Links {
		require.Empty(p.t, link.Changes(), "%s", link)
	}
}

func (p *peer) toolbox(_ context.Context, _ []byte, command ...string) ([]byte, error) {
	require.NotContains(p.t, fmt.Sprint(command), "key of", "the audit log has the arguments")
	if p.hasNoToolbox {
		return nil, errors.New("no toolbox")
	}
	if command[0] == "ceph" {
		p.config = append(p.config, rbd.ConfigEntry{Section: command[3], Name: command[4], Value: command[5]})
		return nil, nil
	}
	var pool rbd.MirrorPool
	if token := p.imported[command[len(command)-1]]; token != nil {
		pool.Peers = []rbd.MirrorPeer{{
			Site: token["fsid"], Direction: rbd.SendsAndReceives, User: "client." + token["client_id"],
			Key: rbd.CephXKey(token["key"]), MonHost: token["mon_host"],
		}}
	}
	return json.Marshal(pool)
}

// token returns the fields of west's token for a pool.
func (p *peer) token(pool string) (fields map[string]string) {
	p.t.Helper()
	secret := get(p.cluster, "cluster-peer-token-west-"+pool, &corev1.Secret{})
	text, err := base64.StdEncoding.DecodeString(string(secret.Data["token"]))
	require.NoError(p.t, err)
	require.NoError(p.t, json.Unmarshal(text, &fields))
	return fields
}

func (p *peer) records() map[string]string {
	return get(p.cluster, "rook-clusterset-peer-tokens", &corev1.ConfigMap{}).Data
}

func (p *peer) mirror(pool string) *unstructured.Unstructured {
	return get(p.cluster, pool, kube.Object(rookstandin.CephClusterKind.GroupVersion().WithKind("CephBlockPool")))
}

func (p *peer) secretNames(pool string) []string {
	names, _, _ := unstructured.NestedStringSlice(p.mirror(pool).Object, "spec", "mirroring", "peers", "secretNames")
	return names
}

func mergePatch(text string) client.Patch { return client.RawPatch(types.MergePatchType, []byte(text)) }

func (p *peer) reportHealthy(pool, checked string) {
	patch := fmt.Sprintf(
		`{"status":{"phase":"Ready","mirroringStatus":{"lastChecked":%q,"summary":{"health":"OK"}}}}`, checked)
	require.NoError(p.t, p.admin.Status().Patch(p.t.Context(), p.mirror(pool), mergePatch(patch)))
}

package check

import (
	"context"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

// workingAgent has the objects of an agent that works.
var workingAgent = map[string]string{
	"deployment": `{apiVersion: apps/v1, kind: Deployment, metadata: {name: rook-clusterset-agent},
  spec: {selector: {matchLabels: {is: agent}}}}`,
	"pod": `{apiVersion: v1, kind: Pod, metadata: {name: agent-1, labels: {is: agent}},
  status: {conditions: [{type: Ready, status: "True"}]}}`,
	"user": `{apiVersion: ceph.rook.io/v1, kind: CephClient, metadata: {name: rook-clusterset-agent},
  spec: {caps: {mgr: profile rbd pool=data, osd: "profile rbd pool=data, profile rbd pool=ec"}},
  status: {phase: Ready}}`,
	"reader": `{apiVersion: ceph.rook.io/v1, kind: CephClient,
  metadata: {name: rook-clusterset-agent-reader, labels: {rook-clusterset.io/managed: "true"}},
  spec: {caps: {osd: profile rbd-read-only pool=data}}}`,
	"secret": `{apiVersion: v1, kind: Secret,
  metadata: {name: rook-clusterset-agent-peer, labels: {rook-clusterset.io/managed: "true"}}}`,
	"pool": `{apiVersion: ceph.rook.io/v1, kind: CephBlockPool, metadata: {name: data},
  spec: {mirroring: {enabled: true}}, status: {mirroringInfo: {peers: [{direction: tx-only}]}}}`,
	"data pool": `{apiVersion: ceph.rook.io/v1, kind: CephBlockPool, metadata: {name: ec}}`,
}

// withAgent returns a cluster without the manager. changes replace objects of workingAgent, or remove them with "".
// The user may not get objects with the name forbidden.
func withAgent(t *testing.T, changes map[string]string, forbidden string) cluster.Connection {
	t.Helper()
	manifests := maps.Clone(workingAgent)
	maps.Copy(manifests, changes)
	var objects []client.Object
	for _, manifest := range manifests {
		if manifest == "" {
			continue
		}
		object := &unstructured.Unstructured{}
		require.NoError(t, yaml.Unmarshal([]byte(manifest), object))
		if object.GetKind() != "Namespace" {
			object.SetNamespace("rook-ceph")
		}
		objects = append(objects, object)
	}
	api := plugintest.Mon{}.Stored(t, objects...)
	require.NoError(t, api.Update(t.Context(), &corev1.Namespace{Name: "rook-ceph"}))
	return cluster.NewConnection(t.Context(), interceptor.NewClient(api, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object,
			_ ...client.GetOption,
		) error {
			if key.Name == forbidden {
				return apierrors.NewForbidden(schema.GroupResource{}, key.Name, nil)
			}
			return c.Get(ctx, key, o)
		},
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			// The fake client can't select the webhook configuration by its name, and there is none.
			if options := (&client.ListOptions{}).ApplyOptions(opts); options.FieldSelector != nil {
				return nil
			}
			return c.List(ctx, list, opts...)
		},
	}), "")
}

// idle returns the changes that make workingAgent an agent before connect, followed by further changes.
func idle(further map[string]string) map[string]string {
	changes := map[string]string{"user": "", "reader": "", "secret": "", "pool": ""}
	maps.Copy(changes, further)
	return changes
}

func problemsOf(report Report) Report {
	return slices.DeleteFunc(report, func(r Result) bool { return r.Verdict == outcome.OK })
}

func TestCheckFindsTheProblemsOfAnAgent(t *testing.T) {
	const asks = `metadata: {name: shop, labels: {rook-clusterset.io/protect: "true"}}}`
	for name, c := range map[string]struct {
		changes       map[string]string
		forbidden     string
		found, remedy string
	}{
		"a working agent":                 {},
		"a user who may not read Secrets": {forbidden: v1alpha1.AgentPeerSecretName},
		"no agent":                        {changes: map[string]string{"deployment": ""}},
		"an idle agent":                   {changes: idle(nil)},
		"an idle agent and a connected pool": {
			changes: idle(map[string]string{"pool": workingAgent["pool"]}),
			found:   "rook-ceph/data has a mirroring peer, but the agent has no pools", remedy: "connect command",
		},
		"an idle agent and a labelled namespace": {
			changes: idle(map[string]string{"asks": `{apiVersion: v1, kind: Namespace, ` + asks}),
			found:   "namespace shop has the label", remedy: "connect command",
		},
		"a list of pools without its CephClient": {
			changes: map[string]string{"user": "", "deployment": `{apiVersion: apps/v1, kind: Deployment,
  metadata: {name: rook-clusterset-agent},
  spec: {selector: {matchLabels: {is: agent}}, template: {spec: {containers: [{args: [--pool=data]}]}}}}`},
			found: "the agent has no key", remedy: "Helm release again",
		},
		"no pod": {
			changes: map[string]string{"pod": `{apiVersion: v1, kind: Pod, metadata: {name: unrelated}}`},
			found:   "has no pod", remedy: "describe deployment/rook-clusterset-agent",
		},
		"a pod that isn't ready": {
			changes: map[string]string{"pod": `{apiVersion: v1, kind: Pod, metadata: {name: p, labels: {is: agent}}}`},
			found:   "pod rook-ceph/p isn't ready", remedy: "describe pod/p",
		},
		"a CephClient that isn't Ready": {
			changes: map[string]string{
				"user": `{apiVersion: ceph.rook.io/v1, kind: CephClient, metadata: {name: rook-clusterset-agent}}`,
			},
			found: "isn't Ready",
		},
		"no key for the peer": {
			changes: map[string]string{"secret": ""}, found: "agent-peer doesn't exist", remedy: "connect command",
		},
		"a missing pool":      {changes: map[string]string{"pool": ""}, found: "pool data isn't a CephBlockPool"},
		"a missing data pool": {changes: map[string]string{"data pool": ""}, found: "data pool ec isn't"},
		"a pool without a peer": {
			changes: map[string]string{"pool": `{apiVersion: ceph.rook.io/v1, kind: CephBlockPool,
  metadata: {name: data}, spec: {mirroring: {enabled: true}}}`},
			found: "has no mirroring peer", remedy: "connect command",
		},
		"a pool that was added after connect": {
			changes: map[string]string{"reader": `{apiVersion: ceph.rook.io/v1, kind: CephClient,
  metadata: {name: rook-clusterset-agent-reader}, spec: {caps: {osd: profile rbd-read-only pool=old}}}`},
			found: "isn't allowed to read CephBlockPool rook-ceph/data", remedy: "connect command",
		},
		"a labelled namespace without an agent": {
			changes: map[string]string{"deployment": "", "asks": `{apiVersion: v1, kind: Namespace, ` + asks},
			found:   "namespace shop has the label",
		},
		"a labelled PVC without an agent": {
			changes: map[string]string{
				"deployment": "", "asks": `{apiVersion: v1, kind: PersistentVolumeClaim, ` + asks,
			},
			found: "PVC rook-ceph/shop has the label",
		},
	} {
		t.Run(name, func(t *testing.T) {
			env := NewEnv(withAgent(t, c.changes, c.forbidden))
			problems := problemsOf(checkAgents(t.Context(), &env))
			if c.found == "" {
				require.Empty(t, problems)
				return
			}
			require.Len(t, problems, 1)
			require.Contains(t, problems[0].Found, c.found)
			require.Contains(t, problems[0].Do.Words, c.remedy)
		})
	}
}

func TestCheckWorksWithOnlyTheAgent(t *testing.T) {
	c := withAgent(t, nil, "")
	run, err := options{}.checks(t.Context(), c)
	require.NoError(t, err)
	env := NewEnv(c)
	report := run(t.Context(), &env)
	require.Len(t, report, 6)
	require.Empty(t, problemsOf(report))

	enabled := metav1.ObjectMeta{Name: "rook-ceph", Labels: map[string]string{v1alpha1.EnabledLabel: "true"}}
	require.NoError(t, c.Update(t.Context(), &corev1.Namespace{ObjectMeta: enabled}))
	require.EqualError(t, Verdict(run(t.Context(), &env)), "the manager check failed")

	_, err = options{}.checks(t.Context(), withAgent(t, map[string]string{"deployment": ""}, ""))
	require.ErrorContains(t, err, "isn't installed")
}

func TestCheckUninstallCoversTheAgent(t *testing.T) {
	for name, c := range map[string]struct {
		changes  map[string]string
		remedies []string
	}{
		"the agent is installed": {remedies: []string{"Mirroring continues without it"}},
		"its keys remain": {map[string]string{"deployment": ""}, []string{
			"delete cephclient rook-clusterset-agent-reader", "delete secret rook-clusterset-agent-peer",
		}},
		"the CephClient of connect remains": {idle(map[string]string{
			"deployment": "", "user": `{apiVersion: ceph.rook.io/v1, kind: CephClient,
  metadata: {name: rook-clusterset-agent, labels: {rook-clusterset.io/managed: "true"}}}`,
		}), []string{"delete cephclient rook-clusterset-agent"}},
		"an idle agent remains": {idle(nil), []string{"Remove the agent"}},
		"only a foreign Secret remains": {changes: map[string]string{
			"deployment": "", "reader": "",
			"secret": `{apiVersion: v1, kind: Secret, metadata: {name: rook-clusterset-agent-peer}}`,
		}},
	} {
		t.Run(name, func(t *testing.T) {
			env := NewEnv(withAgent(t, c.changes, ""))
			problems := problemsOf(Uninstall(t.Context(), &env, cluster.Installation{IsUninstalled: true}))
			require.Len(t, problems, len(c.remedies))
			for i, remedy := range c.remedies {
				require.Contains(t, problems[i].Do.Words, remedy)
			}
		})
	}
}

func TestAnIdleAgentDoesNotHoldUpTheUninstallation(t *testing.T) {
	env := NewEnv(withAgent(t, idle(nil), ""))
	require.Empty(t, problemsOf(Uninstall(t.Context(), &env, cluster.Installation{})))
}

package status

import (
	"context"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/plugin/check"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
	"github.com/rook-clusterset/rook-clusterset/webhook"
)

func statusOf(t *testing.T, c client.Client, namespace string) Form {
	t.Helper()
	form, err := readNamespace(t.Context(), cluster.NewConnection(t.Context(), c, ""), namespace, nil)
	require.NoError(t, err)
	return form
}

func TestStatusReportsAnUnavailableWebhook(t *testing.T) {
	configuration := &admissionregistrationv1.MutatingWebhookConfiguration{
		Name: "rook-clusterset",
	}
	for _, path := range []string{
		webhook.DeploymentPath, webhook.MonEndpointsPath, webhook.CephConfigPath, webhook.ActiveMonsPath,
		webhook.CSIConfigPath, webhook.CephConnectionPath, webhook.MonServicePath, webhook.HeartbeatPath,
	} {
		configuration.Webhooks = append(configuration.Webhooks, admissionregistrationv1.MutatingWebhook{
			ClientConfig: admissionregistrationv1.WebhookClientConfig{
				CABundle: []byte("a CA"), Service: &admissionregistrationv1.ServiceReference{Path: &path},
			},
		})
	}
	slice := func(ready ...*bool) *discoveryv1.EndpointSlice {
		s := &discoveryv1.EndpointSlice{
			Namespace: "rook-clusterset", Name: "rook-clusterset-webhook-x",
			Labels: map[string]string{discoveryv1.LabelServiceName: "rook-clusterset-webhook"},
		}
		for _, r := range ready {
			s.Endpoints = append(s.Endpoints, discoveryv1.Endpoint{
				Addresses: []string{"10.244.0.9"}, Conditions: discoveryv1.EndpointConditions{Ready: r},
			})
		}
		return s
	}
	const (
		unserved = "Service rook-clusterset/rook-clusterset-webhook has no ready endpoints, so Rook can't create " +
			"mons or OSDs. Check the logs to see why a pod isn't ready: `kubectl"
		missing = "MutatingWebhookConfiguration rook-clusterset is missing, so Rook creates mons and OSDs without " +
			"global IPs. Apply your installation again"
	)
	for name, c := range map[string]struct {
		stored []client.Object
		want   []string
	}{
		"one of two replicas is ready": {[]client.Object{configuration, slice(new(false), new(true))}, nil},
		"readiness is not reported":    {[]client.Object{configuration, slice(nil)}, nil},
		"no replica is ready": {
			[]client.Object{configuration, slice(new(false))}, []string{unserved},
		},
		"there is no replica":                      {[]client.Object{configuration, slice()}, []string{unserved}},
		"there is no EndpointSlice":                {[]client.Object{configuration}, []string{unserved}},
		"there is no webhook configuration either": {nil, []string{missing, unserved}},
	} {
		t.Run(name, func(t *testing.T) {
			stored := fake.NewClientBuilder().WithScheme(plugintest.NewScheme()).WithObjects(c.stored...).
				WithIndex(configuration, "metadata.name", func(o client.Object) []string {
					return []string{o.GetName()}
				}).Build()
			failures, unread := check.WebhookFailures(t.Context(),
				&check.Env{Client: stored, ManagerNamespace: v1alpha1.Name})
			require.Empty(t, unread)
			require.Len(t, failures, len(c.want))
			for i, want := range c.want {
				require.Contains(t, failures[i].Advised().Words, want)
			}
		})
	}
}

func TestStatusReportsADisabledNamespaceWithExports(t *testing.T) {
	c := monWith(plugintest.Exported(nil), "True", globalIP, globalIP).Stored(t)
	off := &corev1.Namespace{}
	require.NoError(t, c.Get(t.Context(), client.ObjectKey{Name: "rook-ceph"}, off))
	off.Labels = nil
	require.NoError(t, c.Update(t.Context(), off))
	const want = "namespace rook-ceph is disabled but still has exported daemons, whose addresses rook-clusterset no " +
		"longer maintains (exports: 1). If Ceph still runs in this namespace, enable the namespace again. " +
		"To stop using global IPs, keep it enabled until a rollback is done (" +
		advice.Docs + "operate/operations.md#going-back-to-clusterips)."
	for _, asked := range []string{"", "rook-ceph"} {
		form := statusOf(t, c, asked)
		require.Equal(t, want, advice.Join(form.Problems...).Words)
		require.Equal(t, output.ExitUnhealthy, output.ExitCode(form.verdict()))
	}

	require.NoError(t, c.DeleteAllOf(t.Context(), exportKind(), client.InNamespace("rook-ceph")))
	require.EqualError(t, statusOf(t, c, "rook-ceph").verdict(),
		"namespace rook-ceph doesn't have the rook-clusterset.io/enabled=true label")
	require.Empty(t, statusOf(t, c, "").Problems)
}

func exportKind() client.Object { return kube.Object(mcs.ServiceExport.WithVersion("v1beta1")) }

func TestStatusWithRightsInOneNamespace(t *testing.T) {
	c := interceptor.NewClient(
		monWith(plugintest.Exported(nil), "True", globalIP, globalIP).Stored(t),
		interceptor.Funcs{
			List: func(
				ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption,
			) error {
				if o := (&client.ListOptions{}).ApplyOptions(opts); o.Namespace != "rook-ceph" {
					return apierrors.NewForbidden(schema.GroupResource{Resource: "things"}, "", nil)
				}
				return c.List(ctx, list, opts...)
			},
		})
	form := statusOf(t, c, "rook-ceph")
	require.True(t, form.Daemons[0].Healthy)
	require.Empty(t, form.Problems)
	failures, unread := check.WebhookFailures(t.Context(), &check.Env{Client: c, ManagerNamespace: v1alpha1.Name})
	require.Empty(t, failures)
	require.Len(t, unread, 2)
}

func TestStatusReportsThePeerToken(t *testing.T) {
	const secret = "Secret rook-ceph/cluster-peer-token-my-cluster "
	const wrong = secret + "may contain ClusterIPs until Rook reconciles, so don't copy it to a peer yet"
	for name, test := range map[string]struct {
		mon        string
		rookMemory monlist.RookMemory
		want       []string
	}{
		"Rook has a wrong address in memory": {
			globalIP,
			monlist.RookMemory{Mons: []monlist.Endpoint{{ID: "b", Addr: netip.MustParseAddrPort("10.96.0.2:6789")}}},
			[]string{wrong},
		},
		"the memory of Rook is not known": {globalIP, monlist.RookMemory{}, []string{wrong}},
		"the token is correct": {
			globalIP,
			monlist.RookMemory{TokenCorrectSince: time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)},
			[]string{
				secret + "can be copied to a peer. It has contained the global IPs of the mons since " +
					"2026-03-01T12:00:00Z",
			},
		},
		"the CephCluster is not migrated": {clusterIP, monlist.RookMemory{ReconcileTook: time.Minute}, []string{}},
	} {
		c := monWith(plugintest.Exported(nil), "True", test.mon, test.mon).Stored(t,
			submarinerOfCluster())
		object := store.NewObject(inventory.Cluster{Namespace: "rook-ceph", Name: "my-cluster"})
		require.NoError(t, c.Get(t.Context(), client.ObjectKeyFromObject(object), object))
		stored := store.Decode(object).Status
		stored.RookMemory = test.rookMemory.Data()
		require.NoError(t, store.SetStatus(object, stored))
		require.NoError(t, c.Update(t.Context(), object))
		require.Equal(t, test.want, statusOf(t, c, "").PeerTokens, name)

		require.NoError(t, c.Delete(t.Context(), submarinerOfCluster()))
		require.NotContains(t, strings.Join(statusOf(t, c, "").PeerTokens, ""), "can be copied",
			"connect needs the ID of the cluster")
	}
}

func submarinerOfCluster() client.Object {
	submariner := kube.Object(schema.GroupVersionKind{Group: "submariner.io", Version: "v1", Kind: "Cluster"})
	submariner.SetNamespace("submariner-operator")
	submariner.SetName("cluster-a")
	submariner.Object["spec"] = map[string]any{"cluster_id": "cluster-a", "global_cidr": []any{"242.0.0.0/16"}}
	return submariner
}

func TestStatusReportsAForeignAddress(t *testing.T) {
	// The mon was moved by hand. Its Deployment, its export and Rook's list have the same address.
	moved := plugintest.Mon{
		Export: plugintest.Exported(func(e *inventory.Export) { e.GlobalIP = netip.MustParseAddr(nodeIP) }),
		Valid:  "True", Advertised: nodeIP, Listed: nodeIP,
	}
	service := &corev1.Service{
		Namespace: "rook-ceph", Name: "rook-ceph-mon-a", Labels: map[string]string{rook.AppLabel: rook.MonApp},
		Spec: corev1.ServiceSpec{
			ClusterIP: clusterIP, ClusterIPs: []string{clusterIP},
			Selector: rook.MonSelector(rook.Daemon{ID: "a", Namespace: "rook-ceph"}),
			Ports:    []corev1.ServicePort{{Port: rook.MonPortV2, TargetPort: intstr.FromInt32(rook.MonPortV2)}},
		},
	}

	require.Equal(t, string(reason.OK), statusOf(t, moved.Stored(t, service), "").Daemons[0].State,
		"the range of global IPs is unknown")
	rows := statusOf(t, moved.Stored(t, service, submarinerOfCluster()), "").Daemons
	require.Equal(t, string(reason.AddressForeign), rows[0].State)
	require.Equal(t,
		"advertises an address that is neither its ClusterIP nor a global IP of this cluster (192.168.0.1)",
		rows[0].Message)
}

func TestStatusShowsReadyAndConflictBesideValid(t *testing.T) {
	for want, e := range map[string]inventory.Export{
		"True": {Exists: true, Valid: metav1.ConditionTrue},
		"True; Conflict True (PortConflict)": {
			Exists: true, Valid: metav1.ConditionTrue, OtherConditions: "Conflict True (PortConflict)",
		},
		"False (NoService); Ready False (Pending: on its way)": {
			Exists: true, Valid: metav1.ConditionFalse, ValidReason: "NoService",
			OtherConditions: "Ready False (Pending: on its way)",
		},
		"not reported; Ready False (Pending: on its way)": {
			Exists: true, OtherConditions: "Ready False (Pending: on its way)",
		},
		"no export": {},
	} {
		require.Equal(t, want, validText(e))
	}
}

package plugin

import (
	"cmp"
	"context"
	"encoding/json"
	"net/netip"
	"os"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/exporter/status"
	"github.com/rook-clusterset/rook-clusterset/internal/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/advertise"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/store"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

const (
	globalIP  = "242.0.0.10"
	clusterIP = "10.96.0.10"
	nodeIP    = "192.168.0.1"
)

// daemonObjects are the stored objects of a mon.
type daemonObjects struct {
	// export is its record, or nil if there is no export. valid is the condition Valid, or empty.
	export *inventory.Export
	valid  string
	// advertised is the address in its Deployment, or empty without one, and listed that in Rook's list.
	advertised, listed string
}

func exported(edit func(*inventory.Export)) *inventory.Export {
	e := &inventory.Export{Kind: "ServiceExport", Record: inventory.Record{GlobalIP: netip.MustParseAddr(globalIP)}}
	if edit != nil {
		edit(e)
	}
	return e
}

// newScheme returns a scheme that a fake client may change.
func newScheme() *runtime.Scheme {
	own := runtime.NewScheme()
	utilruntime.Must(clientgoscheme.AddToScheme(own))
	return own
}

func (d daemonObjects) stored(t *testing.T, more ...client.Object) client.WithWatch {
	t.Helper()
	scheme := newScheme()
	mapper := meta.NewDefaultRESTMapper([]schema.GroupVersion{
		{Group: kube.CephCluster.Group, Version: "v1"},
		{Group: mcs.ServiceExport.Group, Version: "v1beta1"},
		{Group: "submariner.io", Version: "v1alpha1"},
		v1alpha1.AddressesKind.GroupVersion(), corev1.SchemeGroupVersion,
	})
	mapper.Add(corev1.SchemeGroupVersion.WithKind("Namespace"), meta.RESTScopeRoot)
	for _, gk := range []struct {
		name string
		kind kube.Kind
	}{
		{"v1", fixture.Kinds()[0]},
		{"v1beta1", fixture.Kinds()[1]},
		{v1alpha1.AddressesKind.Version, fixture.Kinds()[2]},
	} {
		gvk := gk.kind.WithVersion(gk.name)
		mapper.Add(gvk, meta.RESTScopeNamespace)
		scheme.AddKnownTypeWithName(gvk, &unstructured.Unstructured{})
		scheme.AddKnownTypeWithName(gvk.GroupVersion().WithKind(gvk.Kind+"List"), &unstructured.UnstructuredList{})
	}
	submariner := schema.GroupVersionKind{Group: "submariner.io", Version: "v1alpha1", Kind: "Submariner"}
	mapper.Add(submariner, meta.RESTScopeNamespace)
	scheme.AddKnownTypeWithName(submariner, &unstructured.Unstructured{})
	scheme.AddKnownTypeWithName(submariner.GroupVersion().WithKind("SubmarinerList"), &unstructured.UnstructuredList{})
	for _, kind := range []string{"Service", "ConfigMap", "Secret"} {
		mapper.Add(corev1.SchemeGroupVersion.WithKind(kind), meta.RESTScopeNamespace)
	}
	mapper.Add(appsv1.SchemeGroupVersion.WithKind("Deployment"), meta.RESTScopeNamespace)
	// This Kubernetes is older than 1.36.
	get := func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object,
		_ ...client.GetOption,
	) error {
		if key.Name == v1alpha1.MoveMonName {
			return &meta.NoKindMatchError{}
		}
		return c.Get(ctx, key, o)
	}
	return fake.NewClientBuilder().WithScheme(scheme).WithRESTMapper(mapper).
		WithInterceptorFuncs(interceptor.Funcs{Get: get}).
		WithObjects(append(d.objects(), more...)...).Build()
}

func (d daemonObjects) objects() []client.Object {
	const namespace, name = "rook-ceph", "rook-ceph-mon-a"
	cluster := kube.Object(kube.CephCluster.WithVersion("v1"))
	cluster.SetNamespace(namespace)
	cluster.SetName("my-cluster")
	cluster.Object["status"] = map[string]any{"phase": "Ready"}
	objects := []client.Object{
		&corev1.Namespace{
			ObjectMeta: metav1.ObjectMeta{Name: namespace, Labels: map[string]string{v1alpha1.EnabledLabel: "true"}},
		},
		cluster,
	}
	if d.export != nil {
		export := kube.Object(mcs.ServiceExport.WithVersion("v1beta1"))
		export.SetNamespace(namespace)
		export.SetName(name)
		export.SetLabels(v1alpha1.ManagedLabels())
		if d.valid != "" {
			export.Object["status"] = map[string]any{
				"conditions": []any{map[string]any{"type": "Valid", "status": d.valid, "reason": "Said"}},
			}
		}
		var status v1alpha1.CephClusterAddressesStatus
		store.AddRecord(&status, name, d.export.Record)
		addresses := store.NewObject(inventory.Cluster{Namespace: namespace, Name: "my-cluster"})
		utilruntime.Must(store.SetStatus(addresses, status))
		objects = append(objects, export, addresses)
	}
	if d.advertised != "" {
		objects = append(objects, &appsv1.Deployment{
			ObjectMeta: metav1.ObjectMeta{
				Namespace: namespace, Name: name,
				Labels: map[string]string{
					rook.AppLabel: rook.MonApp, rook.DaemonTypeLabel: "mon", rook.DaemonIDLabel: "a",
				},
				OwnerReferences: []metav1.OwnerReference{
					{APIVersion: "ceph.rook.io/v1", Kind: "CephCluster", Name: "my-cluster", Controller: new(true)},
				},
			},
			Spec: appsv1.DeploymentSpec{Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{
				Containers: []corev1.Container{{Name: "mon", Args: []string{"--public-addr=" + d.advertised}}},
			}}},
		})
	}
	return append(objects, &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: rook.MonEndpointsName},
		Data:       map[string]string{rook.EndpointsDataKey: "a=" + d.listed + ":6789"},
	})
}

// metric returns the state of the daemon in the metrics.
func metric(t *testing.T, c client.Client) string {
	t.Helper()
	registry := prometheus.NewRegistry()
	v := fixture.View(view.Readers{Cached: c, Live: c}, kube.Discovered{Mapper: c.RESTMapper()})
	require.NoError(t, registry.Register(status.States{View: v}))
	families, err := registry.Gather()
	require.NoError(t, err)
	for _, family := range families {
		if family.GetName() != "rook_clusterset_daemon_state" {
			continue
		}
		require.Len(t, family.GetMetric(), 1)
		for _, label := range family.GetMetric()[0].GetLabel() {
			if label.GetName() == "state" {
				return label.GetValue()
			}
		}
	}
	return ""
}

func TestStatusAndMetricsHaveTheSameState(t *testing.T) {
	for want, d := range map[reason.Code]daemonObjects{
		reason.OK:            {exported(nil), "True", globalIP, globalIP},
		reason.EndpointWrong: {exported(nil), "True", globalIP, clusterIP},
		reason.NotAdvertised: {exported(nil), "True", "none", globalIP},
		reason.NoDeployment:  {exported(nil), "True", "", globalIP},
		reason.ExportMissing: {nil, "", clusterIP, clusterIP},
		reason.ExportNotValid: {
			exported(func(e *inventory.Export) { e.GlobalIP = netip.Addr{} }), "False", "", clusterIP,
		},
		reason.AddressUnknown: {
			exported(func(e *inventory.Export) { e.GlobalIP = netip.Addr{} }), "True", "", clusterIP,
		},
		reason.SourcesDisagree: {
			exported(func(e *inventory.Export) { e.GlobalIP, e.Refused = netip.Addr{}, reason.SourcesDisagree }),
			"True", "", clusterIP,
		},
		reason.AddressDrifted: {
			exported(func(e *inventory.Export) { e.GlobalIP = netip.MustParseAddr("242.0.0.99") }),
			"True", globalIP, globalIP,
		},
		reason.UsedByAnother: {
			exported(func(e *inventory.Export) { e.Refused, e.RefusedDetail = reason.UsedByAnother, "242.0.0.99" }),
			"True", globalIP, globalIP,
		},
	} {
		t.Run(string(want), func(t *testing.T) {
			c := d.stored(t)
			form := statusOf(t, c, "")
			rows := form.Daemons
			require.Empty(t, form.Problems)
			require.Len(t, rows, 1)
			require.Equal(t, string(want), rows[0].State)
			require.Equal(t, string(want), metric(t, c))
			require.Equal(t, want == reason.OK, rows[0].Healthy)
			if want != reason.OK {
				require.Contains(t, rows[0].Message, want.Sentence())
			}
		})
	}
}

func TestStatusAndAdmissionAgreeInEveryState(t *testing.T) {
	requireSameAnswers(t, "mon-v1.20.6-recorded")
	requireSameAnswers(t, "osd-v1.20.6-node")
}

func requireSameAnswers(t *testing.T, golden string) {
	t.Helper()
	text, err := os.ReadFile("../advertise/testdata/" + golden + ".in.yaml")
	require.NoError(t, err)
	fromRook := &appsv1.Deployment{}
	require.NoError(t, yaml.Unmarshal(text, fromRook))
	daemon, _ := rook.IdentifyManaged(fromRook)
	for _, state := range reason.With(reason.State) {
		if state == reason.WriteDenied || state == reason.HostNetwork || state == reason.MonMoving ||
			state == reason.AtClusterIP {
			// Admission learns these from its own write, the request and the namespace.
			continue
		}
		t.Run(daemon.Name()+" "+string(state), func(t *testing.T) {
			d := daemonIn(state, daemon.ID)
			d.Daemon.Type = daemon.Type
			row := statusRow(diagnosed(d)[0].Daemons[0])
			facts := advertise.Input{
				Daemon: daemon, New: fromRook, Cluster: &inventory.Cluster{Name: daemon.Cluster}, Export: d.Export,
				Listed: d.Listed,
			}
			if d.Address.IsValid() {
				facts.Stored = fromRook.DeepCopy()
				facts.Stored.Spec.Template.Spec = corev1.PodSpec{
					Containers: []corev1.Container{
						{Name: string(daemon.Type), Args: []string{"--public-addr=" + d.Address.String()}},
					},
				}
			}
			decision := advertise.Decide(facts)
			shown := cmp.Or(row.Deployment, row.GlobalIP)
			if daemon.Type == rook.OSD && d.Export.Ready() {
				// Unlike a mon, an OSD takes its global IP at an update.
				shown = row.GlobalIP
			}
			if shown == "" {
				require.Equal(t, admit.Hold, decision.Action)
				require.Equal(t, row.State, string(decision.Code), "both have the same reason")
				return
			}
			patch, err := json.Marshal(decision.Changes)
			require.NoError(t, err)
			require.Contains(t, string(patch), `"--public-addr=`+shown+`"`, "both have the same address")
		})
	}
}

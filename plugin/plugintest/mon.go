// Package plugintest has what the tests of several commands share: fake clusters, and the comparison of output with
// golden files. Only tests may import it, and a helper that just one package needs belongs in that package.
package plugintest

import (
	"context"
	"encoding/base64"
	"net/netip"
	"testing"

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

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

// PeerToken returns a peer token with one mon, as Rook writes it.
func PeerToken(mon string) *corev1.Secret {
	token := base64.StdEncoding.EncodeToString(
		[]byte(`{"fsid":"c9a1","client_id":"rbd-mirror-peer","key":"c2VjcmV0","mon_host":"` + mon + `:6789"}`))
	return &corev1.Secret{
		Namespace: "rook-ceph", Name: "cluster-peer-token-my-cluster",
		Type: "kubernetes.io/rook",
		Data: map[string][]byte{"token": []byte(token), "cluster": []byte("my-cluster")},
	}
}

// The addresses of the mon.
const (
	GlobalIP  = "242.0.0.10"
	ClusterIP = "10.96.0.10"
)

// Mon describes the stored objects of mon a in the enabled namespace rook-ceph.
type Mon struct {
	// Export is its record, or nil if there is no export. Valid is the condition Valid, or empty.
	Export *inventory.Export
	Valid  string
	// Advertised is the address in its Deployment, or empty without one, and Listed that in Rook's list.
	Advertised, Listed string
}

// Exported returns an export whose record has GlobalIP, after the edit, which can be nil.
func Exported(edit func(*inventory.Export)) *inventory.Export {
	e := &inventory.Export{Kind: "ServiceExport", GlobalIP: netip.MustParseAddr(GlobalIP)}
	if edit != nil {
		edit(e)
	}
	return e
}

// NewScheme returns a scheme that a fake client may change.
func NewScheme() *runtime.Scheme {
	own := runtime.NewScheme()
	utilruntime.Must(clientgoscheme.AddToScheme(own))
	return own
}

// Stored returns a client for a fake cluster that has the objects of the mon, and the additional ones.
func (d Mon) Stored(t *testing.T, more ...client.Object) client.WithWatch {
	t.Helper()
	scheme := NewScheme()
	mapper := meta.NewDefaultRESTMapper([]schema.GroupVersion{
		{Group: kube.CephCluster.Group, Version: "v1"},
		{Group: mcs.ServiceExport.Group, Version: "v1beta1"},
		{Group: "submariner.io", Version: "v1"},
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
	submariner := schema.GroupVersionKind{Group: "submariner.io", Version: "v1", Kind: "Cluster"}
	mapper.Add(submariner, meta.RESTScopeNamespace)
	scheme.AddKnownTypeWithName(submariner, &unstructured.Unstructured{})
	scheme.AddKnownTypeWithName(submariner.GroupVersion().WithKind("ClusterList"), &unstructured.UnstructuredList{})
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

func (d Mon) objects() []client.Object {
	const namespace, name = "rook-ceph", "rook-ceph-mon-a"
	cluster := kube.Object(kube.CephCluster.WithVersion("v1"))
	cluster.SetNamespace(namespace)
	cluster.SetName("my-cluster")
	cluster.Object["status"] = map[string]any{"phase": "Ready"}
	objects := []client.Object{
		&corev1.Namespace{
			Name: namespace, Labels: map[string]string{v1alpha1.EnabledLabel: "true"},
		},
		cluster,
	}
	if d.Export != nil {
		export := kube.Object(mcs.ServiceExport.WithVersion("v1beta1"))
		export.SetNamespace(namespace)
		export.SetName(name)
		export.SetLabels(v1alpha1.ManagedLabels())
		if d.Valid != "" {
			export.Object["status"] = map[string]any{
				"conditions": []any{map[string]any{"type": "Valid", "status": d.Valid, "reason": "Said"}},
			}
		}
		var status v1alpha1.CephClusterAddressesStatus
		store.AddRecord(&status, name, d.Export.Record)
		addresses := store.NewObject(inventory.Cluster{Namespace: namespace, Name: "my-cluster"})
		utilruntime.Must(store.SetStatus(addresses, status))
		objects = append(objects, export, addresses)
	}
	if d.Advertised != "" {
		objects = append(objects, &appsv1.Deployment{
			Namespace: namespace, Name: name,
			Labels: map[string]string{
				rook.AppLabel: rook.MonApp, rook.DaemonTypeLabel: "mon", rook.DaemonIDLabel: "a",
			},
			OwnerReferences: []metav1.OwnerReference{
				{APIVersion: "ceph.rook.io/v1", Kind: "CephCluster", Name: "my-cluster", Controller: new(true)},
			},
			Spec: appsv1.DeploymentSpec{Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{
				Containers: []corev1.Container{{Name: "mon", Args: []string{"--public-addr=" + d.Advertised}}},
			}}},
		})
	}
	return append(objects, &corev1.ConfigMap{
		Namespace: namespace, Name: rook.MonEndpointsName,
		Data: map[string]string{rook.EndpointsDataKey: "a=" + d.Listed + ":6789"},
	})
}

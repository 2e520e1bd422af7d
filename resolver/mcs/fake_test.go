package mcs_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

// served has the version of each installed kind. A test can add kinds.
type served map[schema.GroupKind]string

func (s served) InstalledAs(gk schema.GroupKind) (schema.GroupVersionKind, bool) {
	version, ok := s[gk]
	return gk.WithVersion(version), ok
}

func (served) Wait(context.Context) error { return nil }

// kind returns the GroupKind of a kind that the resolver reads.
func kind(name string) schema.GroupKind {
	for _, k := range mcs.Kinds(mcs.DefaultSubmarinerNamespace) {
		if k.Kind == name {
			return k.GroupKind
		}
	}
	panic(name)
}

// resolve resolves the address of mon a, as the exporter does.
func resolve(ctx context.Context, r *mcs.Provider) (resolver.Answer, error) {
	return resolver.Resolve(ctx, r, monA())
}

func everything() served {
	return served{
		kind("ServiceImport"):   "v1alpha1",
		kind("GlobalIngressIP"): "v1",
		kind("Cluster"):         "v1",
		kind("ClusterProperty"): "v1alpha1",
	}
}

// fakeCluster is a cluster with the objects. Its DNS has no names, unless the options set another one.
type fakeCluster struct {
	kinds   served
	objects []*unstructured.Unstructured
	options mcs.Options
	// live are objects that only the API server has, and no cache.
	live []client.Object
	// fault is the error of reading an object of the kind.
	fault map[string]error
	// asked counts the reads from the API server.
	asked *int
	// realAPIServer replaces the fake one.
	realAPIServer client.Reader
}

func (w fakeCluster) resolver(t testing.TB) *mcs.Provider {
	t.Helper()
	if w.kinds == nil {
		w.kinds = everything()
	}
	if w.options.LookupDNS == nil && w.options.DNSServer == "" {
		w.options.LookupDNS = func(context.Context, string, string) ([]netip.Addr, error) {
			return nil, &net.DNSError{Err: "no such host", IsNotFound: true}
		}
	}
	mapper := meta.NewDefaultRESTMapper(nil)
	scheme := runtime.NewScheme()
	for gk, version := range everything() {
		scope := meta.RESTScopeNamespace
		if gk == kind("ClusterProperty") {
			scope = meta.RESTScopeRoot
		}
		gvk := gk.WithVersion(version)
		mapper.Add(gvk, scope)
		scheme.AddKnownTypeWithName(gvk, &unstructured.Unstructured{})
		gvk.Kind += "List"
		scheme.AddKnownTypeWithName(gvk, &unstructured.UnstructuredList{})
	}
	builder := fake.NewClientBuilder().WithScheme(scheme).WithRESTMapper(mapper)
	for _, k := range mcs.Kinds(mcs.DefaultSubmarinerNamespace) {
		for field, of := range k.Indexes {
			builder.WithIndex(kube.Object(k.WithVersion(k.Versions[0])), field, of)
		}
	}
	for _, o := range w.objects {
		builder = builder.WithObjects(cached(o))
	}
	builder = builder.WithInterceptorFuncs(interceptor.Funcs{
		Get: func(
			ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, opts ...client.GetOption,
		) error {
			if err := w.fault[o.GetObjectKind().GroupVersionKind().Kind]; err != nil {
				return err
			}
			return c.Get(ctx, key, o, opts...)
		},
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if err := w.fault[list.GetObjectKind().GroupVersionKind().Kind]; err != nil {
				return err
			}
			return c.List(ctx, list, opts...)
		},
	})
	return mcs.New(resolver.Clients{
		Cached: builder.Build(), Live: cmp.Or(w.realAPIServer, w.apiServer(t)), Installed: w.kinds,
	}, w.options)
}

// apiServer returns the client for reads that do not use a cache.
func (w fakeCluster) apiServer(t testing.TB) client.Reader {
	t.Helper()
	scheme := runtime.NewScheme()
	require.NoError(t, clientgoscheme.AddToScheme(scheme))
	builder := fake.NewClientBuilder().WithScheme(scheme).WithObjects(w.live...)
	builder.WithIndex(&corev1.Service{}, "spec.clusterIP", func(o client.Object) []string {
		return []string{o.(*corev1.Service).Spec.ClusterIP}
	})
	return builder.WithInterceptorFuncs(interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if w.asked != nil {
				*w.asked++
			}
			if err := w.fault[fmt.Sprintf("%T", list)]; err != nil {
				return err
			}
			return c.List(ctx, list, opts...)
		},
	}).Build()
}

// cached returns the object with the fields that the caches keep.
func cached(o *unstructured.Unstructured) *unstructured.Unstructured {
	for _, k := range mcs.Kinds(mcs.DefaultSubmarinerNamespace) {
		if k.GroupKind == o.GroupVersionKind().GroupKind() {
			kept := k.Keep(o)
			// The fake API server rejects an object with a deletionTimestamp and no finalizer.
			kept.SetFinalizers(o.GetFinalizers())
			return kept
		}
	}
	return o
}

// object decodes YAML into an object, as the API server would send it.
func object(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()
	o := &unstructured.Unstructured{}
	require.NoError(t, yaml.Unmarshal([]byte(text), &o.Object))
	return o
}

func objects(t *testing.T, texts ...string) []*unstructured.Unstructured {
	t.Helper()
	var all []*unstructured.Unstructured
	for _, text := range texts {
		all = append(all, object(t, text))
	}
	return all
}

// monA returns a request for the address of the Service of mon a.
func monA() resolver.Request {
	return resolver.Request{
		Namespace:  "rook-ceph",
		Name:       "rook-ceph-mon-a",
		ClusterIPs: []netip.Addr{netip.MustParseAddr("10.96.7.1")},
	}
}

// requireRefusal asserts the reason of an error, and that its message contains the particulars.
func requireRefusal(t *testing.T, err error, code reason.Code, particulars ...string) {
	t.Helper()
	var refusal *reason.Reason
	require.ErrorAs(t, err, &refusal)
	require.Equal(t, code, refusal.Code, "%v", err)
	require.True(t, refusal.Code.Known())
	for _, p := range particulars {
		require.Contains(t, refusal.Detail, p)
	}
}

var errFlaky = errors.New("etcd has no leader")

const (
	clusterA = `
apiVersion: submariner.io/v1
kind: Cluster
metadata: {name: cluster-a, namespace: submariner-operator}
spec: {cluster_id: cluster-a, global_cidr: [242.0.0.0/16]}
`
	clusterB = `
apiVersion: submariner.io/v1
kind: Cluster
metadata: {name: cluster-b, namespace: submariner-operator, labels: {submariner-io/clusterID: cluster-b}}
spec: {cluster_id: cluster-b, global_cidr: [242.1.0.0/16]}
`
	propertyA = `
apiVersion: about.k8s.io/v1alpha1
kind: ClusterProperty
metadata: {name: cluster.clusterset.k8s.io}
spec: {value: cluster-a}
`
	ingressIP = `
apiVersion: submariner.io/v1
kind: GlobalIngressIP
metadata: {name: rook-ceph-mon-a, namespace: rook-ceph}
spec: {target: ClusterIPService, serviceRef: {name: rook-ceph-mon-a}}
status:
  allocatedIP: 242.0.255.253
  conditions:
  - {type: Allocated, status: "True", reason: Success, message: ok, lastTransitionTime: "2026-01-01T00:00:00Z"}
`
	clusterImport = `
apiVersion: multicluster.x-k8s.io/v1alpha1
kind: ServiceImport
metadata:
  name: rook-ceph-mon-a-rook-ceph-cluster-a
  namespace: submariner-operator
  labels:
    multicluster.kubernetes.io/service-name: rook-ceph-mon-a
    multicluster.kubernetes.io/source-cluster: cluster-a
    lighthouse.submariner.io/sourceNamespace: rook-ceph
spec: {type: ClusterSetIP, ips: [242.0.255.253]}
`
	serviceImport = `
apiVersion: multicluster.x-k8s.io/v1alpha1
kind: ServiceImport
metadata: {name: rook-ceph-mon-a, namespace: rook-ceph}
spec: {type: ClusterSetIP, ips: [242.0.255.253]}
status: {clusters: [{cluster: cluster-a}]}
`
)

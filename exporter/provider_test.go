package exporter

import (
	"cmp"
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

// The times and limits of the provider mcs.
const (
	maxPendingExports = 16
	pendingTimeout    = 20 * time.Second
	swapRelease       = 2 * time.Second
	swapTimeout       = 15 * time.Second
)

// scripted is the provider mcs, with the answers of a loop in place of its sources.
type scripted struct {
	resolver.Provider
	l *loop
}

var globalIngressIP = schema.GroupVersionKind{Group: "submariner.io", Version: "v1", Kind: "GlobalIngressIP"}

func newScripted(l *loop, cached client.Reader) scripted {
	l.kinds[globalIngressIP.GroupKind()] = globalIngressIP
	return scripted{l: l, Provider: mcs.New(resolver.Clients{
		Cached: withIngressIPs{cached, l}, Live: withIngressIPs{l.client, l}, Writer: l.client, Installed: l.kinds,
	}, mcs.Options{})}
}

func (s scripted) registration() resolver.Registration {
	r := resolver.ForAll(v1alpha1.ProviderMCS, s)
	r.Kinds = mcs.Kinds(mcs.DefaultSubmarinerNamespace)
	return r
}

func (s scripted) Lookup(_ context.Context, req resolver.Request) (resolver.Answer, error) {
	l := s.l
	l.mu.Lock()
	defer l.mu.Unlock()
	l.questions = append(l.questions, req)
	if ip, ok := l.answers[req.Name]; ok {
		return resolver.Answer{IP: addr(ip), Source: cmp.Or(l.source, "GlobalIngressIP")}, nil
	}
	return resolver.Answer{}, cmp.Or(l.refusal, reason.Errorf(reason.NoAnswer, "nothing"))
}

func (s scripted) Membership(context.Context) (resolver.Membership, error) {
	return resolver.Membership{GlobalCIDRs: s.l.cidrs, PeerCIDRs: s.l.peers}, nil
}

// withIngressIPs has a GlobalIngressIP for each allocation and each answer of a loop.
type withIngressIPs struct {
	client.Reader
	l *loop
}

func (r withIngressIPs) Get(ctx context.Context, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
	ip := cmp.Or(r.l.allocated[key.Name], r.l.answers[key.Name])
	if o.GetObjectKind().GroupVersionKind() != globalIngressIP || ip == "" {
		return r.Reader.Get(ctx, key, o)
	}
	found := o.(*unstructured.Unstructured)
	*found = *kube.Named(globalIngressIP, key.Namespace, key.Name)
	found.Object["status"] = map[string]any{"allocatedIP": ip}
	return nil
}

func (r withIngressIPs) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	if list.GetObjectKind().GroupVersionKind().Kind != globalIngressIP.Kind+"List" {
		return r.Reader.List(ctx, list, opts...)
	}
	found := list.(*unstructured.UnstructuredList)
	selector := (&client.ListOptions{}).ApplyOptions(opts).FieldSelector
	for name, ip := range r.l.answers {
		if selector == nil || ip == selector.Requirements()[0].Value {
			found.Items = append(found.Items, *kube.Named(globalIngressIP, testNamespace, name))
		}
	}
	return nil
}

// objects selects the Service and the export of a daemon.
type objects struct{ service, export bool }

// planned is the step for a daemon, and the writes of the provider mcs for it.
type planned struct {
	step
	apply  *corev1.Service
	create bool
	remove objects
}

func planWithMCS(t *testing.T, in input) planned { return newLoop(t).plan(in) }

func (l *loop) plan(in input) (p planned) {
	ctx, name := l.t.Context(), in.daemon.Name()
	var err error
	in.ensured, err = clusterReconciler{
		Reconciler: l.Reconciler, view: l.view, provider: resolver.Selected{Provider: l.provider},
	}.ensure(ctx, in)
	require.NoError(l.t, err)
	p.step = makePlan(in)
	p.create = slices.Contains(l.writes, "create ServiceExport "+name)
	p.apply, err = kube.Get(ctx, l.client, testNamespace, name, "Service", &corev1.Service{})
	require.NoError(l.t, err)
	if !p.release {
		return p
	}
	if in.service != nil {
		service := in.service.DeepCopy()
		service.ResourceVersion = ""
		l.create(service)
	}
	require.NoError(l.t, l.provider.Release(ctx, in.daemon.Key(), in.export))
	p.remove.service = slices.Contains(l.writes, "delete Service "+name)
	p.remove.export = slices.Contains(l.writes, "delete ServiceExport "+name)
	return p
}

package kube

import (
	"context"
	"errors"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr/testr"
	"github.com/stretchr/testify/require"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache/informertest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllertest"
)

const exportsCRD = "serviceexports.multicluster.x-k8s.io"

var wanted = []Kind{
	{GroupKind: CephCluster, Plural: "cephclusters", Versions: []string{"v1"}, Needed: true},
	{GroupKind: serviceExport, Plural: "serviceexports", Versions: []string{"v1beta1", "v1alpha1"}, Needed: true},
}

// definitions is a cache with CustomResourceDefinitions, and informers that do nothing.
type definitions struct {
	informertest.FakeInformers
	mu      sync.Mutex
	objects map[string]*apiextensionsv1.CustomResourceDefinition
	// unwatchable are the errors of starting an informer, by kind.
	unwatchable map[schema.GroupKind]error
	// forbidden are the kinds that may not be read.
	forbidden map[schema.GroupKind]bool
	running   map[schema.GroupVersionKind]bool
}

func newDefinitions(t *testing.T) *definitions {
	scheme := runtime.NewScheme()
	require.NoError(t, apiextensionsv1.AddToScheme(scheme))
	return &definitions{
		Scheme:      scheme,
		objects:     map[string]*apiextensionsv1.CustomResourceDefinition{},
		unwatchable: map[schema.GroupKind]error{},
		forbidden:   map[schema.GroupKind]bool{},
		running:     map[schema.GroupVersionKind]bool{},
	}
}

func (d *definitions) Get(_ context.Context, key client.ObjectKey, object client.Object, _ ...client.GetOption) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	crd, ok := d.objects[key.Name]
	if !ok {
		return apierrors.NewNotFound(schema.GroupResource{}, key.Name)
	}
	crd.DeepCopyInto(object.(*apiextensionsv1.CustomResourceDefinition))
	return nil
}

func (d *definitions) GetInformer(
	ctx context.Context, object client.Object, opts ...cache.InformerGetOption,
) (cache.Informer, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if _, isDefinition := object.(*apiextensionsv1.CustomResourceDefinition); isDefinition {
		return d.FakeInformers.GetInformer(ctx, object, opts...)
	}
	gvk := object.GetObjectKind().GroupVersionKind()
	if err := d.unwatchable[gvk.GroupKind()]; err != nil {
		return nil, err
	}
	d.running[gvk] = true
	return controllertest.NewFakeInformer(controllertest.Synced), nil
}

func (d *definitions) RemoveInformer(_ context.Context, object client.Object) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.running, object.GetObjectKind().GroupVersionKind())
	return nil
}

// list returns the error of the API server for a list of a kind.
func (d *definitions) list(_ context.Context, gvk schema.GroupVersionKind) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.forbidden[gvk.GroupKind()] {
		return apierrors.NewForbidden(schema.GroupResource{Group: gvk.Group, Resource: "serviceimports"}, "",
			errors.New("no rule allows it"))
	}
	return nil
}

func (d *definitions) runs(gvk schema.GroupVersionKind) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.running[gvk]
}

// set stores a definition, or removes it if it serves no version, and notifies the informer.
func (d *definitions) set(t *testing.T, name string, served ...string) {
	t.Helper()
	crd := definition(name, served...)
	d.mu.Lock()
	old := d.objects[name]
	d.objects[name] = crd
	if len(served) == 0 {
		delete(d.objects, name)
	}
	informer, err := d.FakeInformers.FakeInformerFor(t.Context(), &apiextensionsv1.CustomResourceDefinition{})
	d.mu.Unlock()
	require.NoError(t, err)
	switch {
	case len(served) == 0:
		informer.Delete(crd)
	case old == nil:
		informer.Add(crd)
	default:
		informer.Update(old, crd)
	}
}

func definition(name string, served ...string) *apiextensionsv1.CustomResourceDefinition {
	crd := &apiextensionsv1.CustomResourceDefinition{}
	crd.Name = name
	for _, version := range served {
		crd.Spec.Versions = append(crd.Spec.Versions,
			apiextensionsv1.CustomResourceDefinitionVersion{Name: version, Served: true})
	}
	crd.Status.Conditions = []apiextensionsv1.CustomResourceDefinitionCondition{
		{Type: apiextensionsv1.Established, Status: apiextensionsv1.ConditionTrue},
	}
	return crd
}

// running returns a Watch that runs.
func running(t *testing.T, d *definitions) *Watch {
	t.Helper()
	k := newWatch(d, d.list, testr.New(t), wanted)
	start(t, k)
	return k
}

// start runs the Watch until the test ends.
func start(t *testing.T, k *Watch) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = k.Start(ctx)
	}()
	t.Cleanup(func() {
		cancel()
		<-done
	})
	require.NoError(t, k.Wait(ctx))
}

// missing returns the wanted kinds that are not watched.
func missing(k *Watch) []string {
	var names []string
	for _, kind := range k.wanted {
		if _, served := k.InstalledAs(kind.GroupKind); !served {
			names = append(names, kind.String())
		}
	}
	return names
}

func eventually(t *testing.T, what func() bool) {
	t.Helper()
	require.Eventually(t, what, time.Minute, time.Millisecond)
}

func TestNewestKnownVersionOfAKindIsWatched(t *testing.T) {
	for name, c := range map[string]struct {
		served []string
		want   string
	}{
		"both versions are served":          {[]string{"v1alpha1", "v1beta1"}, "v1beta1"},
		"only the older version is served":  {[]string{"v1alpha1"}, "v1alpha1"},
		"only an unknown version is served": {[]string{"v2"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDefinitions(t)
			d.objects[exportsCRD] = definition(exportsCRD, c.served...)
			k := running(t, d)
			gvk, served := k.InstalledAs(serviceExport)
			require.Equal(t, c.want, gvk.Version)
			require.Equal(t, c.want != "", served)
			require.Equal(t, c.want != "", d.runs(gvk))
		})
	}
}

func TestDefinitionMustBeEstablished(t *testing.T) {
	d := newDefinitions(t)
	d.objects[exportsCRD] = definition(exportsCRD, "v1alpha1")
	d.objects[exportsCRD].Status.Conditions = nil
	k := running(t, d)
	require.Len(t, missing(k), 2)
	d.set(t, exportsCRD, "v1alpha1")
	eventually(t, func() bool { return len(missing(k)) == 1 })
}

func TestKindThatIsRemovedAndInstalledAgain(t *testing.T) {
	d := newDefinitions(t)
	k := running(t, d)
	require.Equal(t, []string{"CephCluster.ceph.rook.io", "ServiceExport.multicluster.x-k8s.io"}, missing(k))
	var mu sync.Mutex
	var came []schema.GroupVersionKind
	var gone []schema.GroupKind
	k.Subscribe(func(gvk schema.GroupVersionKind) {
		mu.Lock()
		defer mu.Unlock()
		came = append(came, gvk)
	})
	k.SubscribeLoss(func(gk schema.GroupKind) {
		mu.Lock()
		defer mu.Unlock()
		gone = append(gone, gk)
	})
	alpha, beta := serviceExport.WithVersion("v1alpha1"), serviceExport.WithVersion("v1beta1")
	sofar := func() []schema.GroupVersionKind {
		mu.Lock()
		defer mu.Unlock()
		return slices.Clone(came)
	}

	d.set(t, exportsCRD, "v1alpha1")
	eventually(t, func() bool { return slices.Equal(sofar(), []schema.GroupVersionKind{alpha}) })
	d.set(t, exportsCRD, "v1alpha1", "v1beta1")
	d.set(t, exportsCRD)
	eventually(t, func() bool {
		mu.Lock()
		defer mu.Unlock()
		return slices.Equal(gone, []schema.GroupKind{serviceExport})
	})
	_, served := k.InstalledAs(serviceExport)
	require.False(t, served)
	require.False(t, d.runs(alpha), "its informer would log errors")
	d.set(t, exportsCRD, "v1beta1")
	eventually(t, func() bool { return slices.Equal(sofar(), []schema.GroupVersionKind{alpha, beta}) })

	late := make(chan schema.GroupVersionKind, 1)
	k.Subscribe(func(gvk schema.GroupVersionKind) { late <- gvk })
	require.Equal(t, beta, <-late)
}

func TestAnotherVersionIsWatchedIfTheCurrentOneIsRemoved(t *testing.T) {
	d := newDefinitions(t)
	d.objects[exportsCRD] = definition(exportsCRD, "v1alpha1")
	k := running(t, d)
	came := make(chan schema.GroupVersionKind, 2)
	k.Subscribe(func(gvk schema.GroupVersionKind) { came <- gvk })
	require.Equal(t, "v1alpha1", (<-came).Version)
	d.set(t, exportsCRD, "v1beta1")
	require.Equal(t, "v1beta1", (<-came).Version)
	require.False(t, d.runs(serviceExport.WithVersion("v1alpha1")))
	require.True(t, d.runs(serviceExport.WithVersion("v1beta1")))
}

func TestWatchOfAKindIsRetried(t *testing.T) {
	d := newDefinitions(t)
	d.objects[exportsCRD] = definition(exportsCRD, "v1alpha1")
	d.unwatchable[serviceExport] = errors.New("no matches for kind")
	k := running(t, d)
	require.Len(t, missing(k), 2)
	d.mu.Lock()
	delete(d.unwatchable, serviceExport)
	d.mu.Unlock()
	eventually(t, func() bool { return len(missing(k)) == 1 })
}

func TestSubscriberCanWaitForTheKinds(t *testing.T) {
	d := newDefinitions(t)
	d.objects[exportsCRD] = definition(exportsCRD, "v1alpha1")
	k := newWatch(d, d.list, testr.New(t), wanted)
	reported := make(chan error, 1)
	k.Subscribe(func(schema.GroupVersionKind) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		reported <- k.Wait(ctx)
	})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go func() { _ = k.Start(ctx) }()
	require.NoError(t, <-reported)
}

func TestKindsAreNotReadyBeforeTheFirstList(t *testing.T) {
	d := newDefinitions(t)
	k := newWatch(d, d.list, testr.New(t), wanted)
	require.Error(t, k.Ready(httptest.NewRequest("GET", "/readyz", nil)))
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	require.ErrorIs(t, k.Wait(ctx), context.Canceled)

	k = running(t, d)
	require.NoError(t, k.Ready(httptest.NewRequest("GET", "/readyz", nil)))
	// A select would choose one of two closed channels at random.
	for range 100 {
		require.NoError(t, k.Wait(ctx), "the cache can be read after the API server has used up the time")
	}
	require.False(t, k.NeedLeaderElection())
}

func TestForbiddenOptionalKindIsOmittedAndRetried(t *testing.T) {
	imports := Kind{
		Group: serviceExport.Group, Kind: "ServiceImport", Plural: "serviceimports",
		Versions: []string{"v1alpha1"},
	}
	d := newDefinitions(t)
	d.objects[imports.Plural+"."+imports.Group] = definition(imports.Plural+"."+imports.Group, "v1alpha1")
	d.forbidden[imports.GroupKind] = true
	k := newWatch(d, d.list, testr.New(t), append([]Kind{imports}, wanted...))
	k.resync = time.Millisecond
	start(t, k)
	_, served := k.InstalledAs(imports.GroupKind)
	require.False(t, served)
	require.False(t, d.runs(imports.WithVersion("v1alpha1")), "its informer would never sync")
	require.NoError(t, k.Ready(httptest.NewRequest("GET", "/readyz", nil)))

	d.mu.Lock()
	delete(d.forbidden, imports.GroupKind)
	d.mu.Unlock()
	eventually(t, func() bool {
		_, served := k.InstalledAs(imports.GroupKind)
		return served
	})
}

func TestForbiddenRequiredKindIsServed(t *testing.T) {
	d := newDefinitions(t)
	d.objects[exportsCRD] = definition(exportsCRD, "v1alpha1")
	d.forbidden[serviceExport] = true
	k := running(t, d)
	_, served := k.InstalledAs(serviceExport)
	require.True(t, served)
}

var serviceExport = schema.GroupKind{Group: "multicluster.x-k8s.io", Kind: "ServiceExport"}

package kube

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// maxAwait limits how long Await waits. The objects of a namespace usually arrive within a second.
const maxAwait = 10 * time.Second

// Scope is the set of namespaces whose objects the caches hold. Users of other namespaces must not be able to fill the
// memory, so of their objects the caches hold nothing, or a few stubs.
//
// Informers watch all namespaces, and drop events before they are stored. When a namespace enters or leaves the Scope,
// each informer lists it again. A nil Scope contains all namespaces.
type Scope struct {
	// known is closed when Set was called for all namespaces that exist.
	known chan struct{}

	// mu also guards the state of the filters.
	mu         sync.Mutex
	namespaces sets.Set[string]
	filters    []*filter
	// changed is closed and replaced when the namespaces change, and when a filter has listed one.
	changed chan struct{}
}

// NewScope returns an empty Scope. Its informers wait for Start.
func NewScope() *Scope {
	return &Scope{known: make(chan struct{}), namespaces: sets.New[string](), changed: make(chan struct{})}
}

// Start lets the informers begin. Call it once, after Set was called for the namespaces that exist.
func (s *Scope) Start() { close(s.known) }

// Set adds a namespace to the Scope, or removes it.
func (s *Scope) Set(namespace string, isInScope bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.namespaces.Has(namespace) == isInScope {
		return
	}
	if isInScope {
		s.namespaces.Insert(namespace)
	} else {
		s.namespaces.Delete(namespace)
	}
	for _, f := range s.filters {
		f.scopeChanged(namespace, isInScope)
	}
	s.notify()
}

func (s *Scope) notify() {
	close(s.changed)
	s.changed = make(chan struct{})
}

// IsComplete returns whether the caches hold all objects of the namespace.
func (s *Scope) IsComplete(namespace string) bool {
	isComplete, _ := s.state(namespace)
	return isComplete
}

func (s *Scope) state(namespace string) (isComplete bool, changed <-chan struct{}) {
	if s == nil {
		return true, nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	isMissing := slices.ContainsFunc(s.filters, func(f *filter) bool { return f.incomplete.Has(namespace) })
	return s.namespaces.Has(namespace) && !isMissing, s.changed
}

// Await returns when the caches hold all objects of a namespace that has just entered the Scope, or with an error after
// a while.
func (s *Scope) Await(ctx context.Context, namespace string) error {
	isComplete, changed := s.state(namespace)
	if isComplete {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, maxAwait)
	defer cancel()
	for !isComplete {
		select {
		case <-changed:
			isComplete, changed = s.state(namespace)
		case <-ctx.Done():
			return fmt.Errorf("wait until the objects of namespace %s are in the caches: %w", namespace, ctx.Err())
		}
	}
	return nil
}

// FewStubs is the limit for a kind of which a namespace usually has one object.
const FewStubs = 4

// maxStubsOfAll limits the stubs of one kind in all namespaces together. Each namespace can still have FewStubs.
const maxStubsOfAll = 20_000

// Policy says what an informer holds of the objects outside of a Scope. With the zero value, it holds nothing.
type Policy struct {
	// Subject returns the namespace that an object is about. It returns "" for an object that is always held, and false
	// for one that never is. If Subject is nil, an object is about its own namespace.
	Subject func(metav1.Object) (namespace string, isRelevant bool)
	// Home is a namespace whose objects can be about other namespaces. It can be empty.
	Home string
	// Stub returns the small object that is held instead, or nil for none. MaxStubs limits their number in one
	// namespace.
	Stub     func(client.Object) client.Object
	MaxStubs int
}

// NewInformerFunc is the type of cache.Options.NewInformer.
type NewInformerFunc = func(
	toolscache.ListerWatcher, runtime.Object, time.Duration, toolscache.Indexers,
) toolscache.SharedIndexInformer

// NewInformer returns a function that makes informers for the Scope. policyOf gets an empty object of the informer's
// kind.
func (s *Scope) NewInformer(policyOf func(runtime.Object) Policy) NewInformerFunc {
	if s == nil {
		return NewInformer
	}
	return func(
		lw toolscache.ListerWatcher, empty runtime.Object, resync time.Duration, indexers toolscache.Indexers,
	) toolscache.SharedIndexInformer {
		f := newFilter(s, policyOf(empty))
		filtered := &filteredListWatch{filter: f, upstream: toolscache.ToListerWatcherWithContext(lw), empty: empty}
		informer := NewInformer(&toolscache.ListWatch{
			ListWithContextFunc: filtered.list, WatchFuncWithContext: filtered.watch,
		}, empty, resync, indexers)
		filtered.store = informer.GetStore()
		return &scopedInformer{SharedIndexInformer: informer, filtered: filtered}
	}
}

// scopedInformer belongs to the Scope while it runs.
type scopedInformer struct {
	toolscache.SharedIndexInformer
	filtered *filteredListWatch
}

// SetTransform implements toolscache.SharedInformer.
func (i *scopedInformer) SetTransform(transform toolscache.TransformFunc) error {
	i.filtered.transform = transform
	return i.SharedIndexInformer.SetTransform(transform)
}

// Run implements toolscache.SharedInformer.
func (i *scopedInformer) Run(stop <-chan struct{}) { i.RunWithContext(wait.ContextForChannel(stop)) }

// RunWithContext implements toolscache.SharedInformer.
func (i *scopedInformer) RunWithContext(ctx context.Context) {
	f, scope := i.filtered.filter, i.filtered.filter.scope
	// Namespaces have no namespace, so their own informer does not wait.
	if _, isNamespace := i.filtered.empty.(*corev1.Namespace); !isNamespace {
		select {
		case <-scope.known:
		case <-ctx.Done():
			return
		}
	}
	scope.mu.Lock()
	scope.filters = append(scope.filters, f)
	scope.mu.Unlock()

	i.SharedIndexInformer.RunWithContext(ctx)

	scope.mu.Lock()
	defer scope.mu.Unlock()
	scope.filters = slices.DeleteFunc(scope.filters, func(other *filter) bool { return other == f })
	scope.notify()
}

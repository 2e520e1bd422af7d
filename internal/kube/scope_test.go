package kube

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// configMapServer is an API server for ConfigMaps. Their keys are namespace/name.
type configMapServer struct {
	// streams is true if a watch can begin with the objects that exist.
	streams bool
	// beforeList runs before the list of one namespace, and can make it fail.
	beforeList func() error

	mu      sync.Mutex
	objects map[string]*corev1.ConfigMap
	version int
	watcher *watch.RaceFreeFakeWatcher
	// watchedFrom is the resource version at which the last watch began.
	watchedFrom string
}

func newConfigMapServer(streams bool, keys ...string) *configMapServer {
	s := &configMapServer{streams: streams, objects: map[string]*corev1.ConfigMap{}, watcher: watch.NewRaceFreeFake()}
	s.watcher.Stop()
	for _, key := range keys {
		s.write(key)
	}
	return s
}

func configMapAt(key string) *corev1.ConfigMap {
	namespace, name, _ := strings.Cut(key, "/")
	return &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name},
		Data:       map[string]string{"large": "value"},
	}
}

// write creates or updates an object.
func (s *configMapServer) write(key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	event := watch.Added
	if s.objects[key] != nil {
		event = watch.Modified
	}
	s.version++
	s.objects[key] = configMapAt(key)
	s.objects[key].ResourceVersion = strconv.Itoa(s.version)
	s.watcher.Action(event, s.objects[key].DeepCopy())
}

func (s *configMapServer) delete(key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.version++
	s.objects[key].ResourceVersion = strconv.Itoa(s.version)
	s.watcher.Delete(s.objects[key])
	delete(s.objects, key)
}

// currentWatch returns the last watch, and the resource version at which it began.
func (s *configMapServer) currentWatch() (watcher *watch.RaceFreeFakeWatcher, from string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.watcher, s.watchedFrom
}

func (s *configMapServer) list(_ context.Context, options metav1.ListOptions) (runtime.Object, error) {
	namespace, isSelected := strings.CutPrefix(options.FieldSelector, "metadata.namespace=")
	if isSelected && s.beforeList != nil {
		if err := s.beforeList(); err != nil {
			return nil, err
		}
	}
	if options.Limit != PageSize || options.ResourceVersion != "" {
		return nil, fmt.Errorf("the response to %+v can have any size", options)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	page := &corev1.ConfigMapList{ListMeta: metav1.ListMeta{ResourceVersion: strconv.Itoa(s.version)}}
	for _, key := range slices.Sorted(maps.Keys(s.objects)) {
		if key < options.Continue || isSelected && s.objects[key].Namespace != namespace {
			continue
		}
		if len(page.Items) == PageSize {
			page.Continue = key
			break
		}
		page.Items = append(page.Items, *s.objects[key].DeepCopy())
	}
	return page, nil
}

func (s *configMapServer) watch(_ context.Context, options metav1.ListOptions) (watch.Interface, error) {
	wantsObjects := ptr.Deref(options.SendInitialEvents, false)
	if wantsObjects && !s.streams {
		return nil, apierrors.NewBadRequest("sendInitialEvents is not supported")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.watcher = watch.NewRaceFreeFake()
	s.watchedFrom = options.ResourceVersion
	if wantsObjects {
		for _, key := range slices.Sorted(maps.Keys(s.objects)) {
			s.watcher.Add(s.objects[key].DeepCopy())
		}
		s.watcher.Action(watch.Bookmark, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{
			ResourceVersion: strconv.Itoa(s.version),
			Annotations:     map[string]string{metav1.InitialEventsAnnotationKey: "true"},
		}})
	}
	return s.watcher, nil
}

func (s *configMapServer) listWatch() *toolscache.ListWatch {
	return &toolscache.ListWatch{ListWithContextFunc: s.list, WatchFuncWithContext: s.watch}
}

// scopedCache is an informer of a Scope with its API server. It needs a bubble of synctest.
type scopedCache struct {
	*configMapServer
	scope    *Scope
	informer toolscache.SharedIndexInformer
}

// startScopedCache starts an informer whose Scope has the namespace "in".
func startScopedCache(t *testing.T, server *configMapServer, policy Policy) scopedCache {
	t.Helper()
	c := scopedCache{configMapServer: server, scope: NewScope()}
	newInformer := c.scope.NewInformer(func(runtime.Object) Policy { return policy })
	c.informer = newInformer(server.listWatch(), &corev1.ConfigMap{}, 0, nil)
	require.NoError(t, c.informer.SetTransform(func(object any) (any, error) {
		if configMap, ok := object.(*corev1.ConfigMap); ok {
			configMap.Annotations = map[string]string{"transformed": "true"}
		}
		return object, nil
	}))
	go c.informer.RunWithContext(t.Context())
	synctest.Wait()
	require.False(t, c.informer.HasSynced(), "the informer waits until the namespaces are known")
	c.scope.Set("in", true)
	c.scope.Start()
	require.True(t, toolscache.WaitForCacheSync(t.Context().Done(), c.informer.HasSynced))
	return c
}

// stored returns the sorted keys in the cache, and marks the stubs.
func (c scopedCache) stored() []string {
	var keys []string
	for _, object := range c.informer.GetStore().List() {
		configMap, _ := object.(*corev1.ConfigMap)
		key := client.ObjectKeyFromObject(configMap).String()
		if configMap.Data == nil {
			key += " (stub)"
		}
		keys = append(keys, key)
	}
	slices.Sort(keys)
	return keys
}

// stubsUpTo returns a Policy with stubs that have no data.
func stubsUpTo(limit int) Policy {
	return Policy{MaxStubs: limit, Stub: func(o client.Object) client.Object {
		return &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{
			Namespace: o.GetNamespace(), Name: o.GetName(), ResourceVersion: o.GetResourceVersion(),
		}}
	}}
}

func numberedKeys(namespace string, count int) []string {
	var keys []string
	for i := range count {
		keys = append(keys, fmt.Sprintf("%s/%05d", namespace, i))
	}
	return keys
}

// inBothModes runs a test with an API server that streams the first objects, and with one that only lists them.
func inBothModes(t *testing.T, name string, test func(t *testing.T, streams bool)) {
	t.Helper()
	for mode, streams := range map[string]bool{"streamed": true, "listed": false} {
		t.Run(name+", "+mode, func(t *testing.T) { synctest.Test(t, func(t *testing.T) { test(t, streams) }) })
	}
}

func TestCacheHoldsWhatItsScopeAndPolicyAllow(t *testing.T) {
	// An object in the namespace "home" is about the namespace that it is named after.
	aboutOthers := Policy{Home: "home", Subject: func(o metav1.Object) (string, bool) {
		if o.GetNamespace() == "home" {
			return o.GetName(), true
		}
		return o.GetNamespace(), true
	}}
	type step = func(scopedCache)
	enter := func(namespace string) step { return func(c scopedCache) { c.scope.Set(namespace, true) } }
	leave := func(namespace string) step { return func(c scopedCache) { c.scope.Set(namespace, false) } }
	write := func(key string) step { return func(c scopedCache) { c.write(key) } }
	remove := func(key string) step { return func(c scopedCache) { c.delete(key) } }
	expire := func(c scopedCache) {
		watcher, _ := c.currentWatch()
		watcher.Error(&apierrors.NewResourceExpired("too old").ErrStatus)
	}
	for name, tc := range map[string]struct {
		policy  Policy
		objects []string
		steps   []step
		want    []string
	}{
		"existing objects of other namespaces are dropped": {
			objects: append(numberedKeys("another", 2*PageSize), "in/a"),
			want:    []string{"in/a"},
		},
		"new and changed objects of other namespaces are dropped": {
			objects: []string{"out/a"},
			steps:   []step{write("out/a"), write("out/b"), remove("out/a"), write("in/a")},
			want:    []string{"in/a"},
		},
		"a deleted object is removed": {
			objects: []string{"in/a", "in/b"},
			steps:   []step{remove("in/a")},
			want:    []string{"in/b"},
		},
		"objects without a namespace are always held": {objects: []string{"/a"}, want: []string{"/a"}},
		"a namespace that enters gets the objects of all pages": {
			objects: append(numberedKeys("new", 2*PageSize+1), "out/a"),
			steps:   []step{enter("new")},
			want:    numberedKeys("new", 2*PageSize+1),
		},
		"a namespace that leaves loses its objects": {
			objects: []string{"in/a", "in/b", "new/a"},
			steps:   []step{enter("new"), leave("in")},
			want:    []string{"new/a"},
		},
		"a namespace can return": {
			objects: []string{"in/a", "in/b"},
			steps:   []step{leave("in"), remove("in/a"), write("in/c"), enter("in")},
			want:    []string{"in/b", "in/c"},
		},
		"each namespace has its own limit of stubs": {
			policy:  stubsUpTo(2),
			objects: []string{"in/a", "in/b", "in/c", "out/a", "out/b", "out/c"},
			steps:   []step{write("out/d"), write("third/a")},
			want:    []string{"in/a", "in/b", "in/c", "out/a (stub)", "out/b (stub)", "third/a (stub)"},
		},
		"an update keeps a stub at the limit": {
			policy:  stubsUpTo(1),
			objects: []string{"out/a", "out/b"},
			steps:   []step{write("out/a"), write("out/b")},
			want:    []string{"out/a (stub)"},
		},
		"a deletion frees the slot of a stub": {
			policy:  stubsUpTo(1),
			objects: []string{"out/a"},
			steps:   []step{remove("out/a"), write("out/b")},
			want:    []string{"out/b (stub)"},
		},
		"a new list frees the slot of a stub whose deletion was missed": {
			policy:  stubsUpTo(1),
			objects: []string{"out/a", "out/b"},
			steps:   []step{func(c scopedCache) { expire(c); c.delete("out/a") }},
			want:    []string{"out/b (stub)"},
		},
		"whole objects replace the stubs of a namespace that enters": {
			policy:  stubsUpTo(1),
			objects: []string{"new/a", "new/b"},
			steps:   []step{enter("new")},
			want:    []string{"new/a", "new/b"},
		},
		"stubs replace the objects of a namespace that leaves": {
			policy:  stubsUpTo(1),
			objects: []string{"in/a", "in/b"},
			steps:   []step{leave("in")},
			want:    []string{"in/a (stub)"},
		},
		"a kind with a home is held only there": {
			policy:  Kind{Home: "home"}.Policy(),
			objects: []string{"home/a", "in/a", "out/a"},
			want:    []string{"home/a"},
		},
		"objects in the home follow the namespace that they are about": {
			policy:  aboutOthers,
			objects: []string{"home/in", "home/new", "home/out", "new/a"},
			steps:   []step{enter("new"), leave("in")},
			want:    []string{"home/new", "new/a"},
		},
	} {
		inBothModes(t, name, func(t *testing.T, streams bool) {
			c := startScopedCache(t, newConfigMapServer(streams, tc.objects...), tc.policy)
			for _, step := range tc.steps {
				step(c)
				// The time is virtual, and longer than the pause of an informer before a new list.
				time.Sleep(time.Minute)
			}
			require.Equal(t, tc.want, c.stored())
		})
	}
}

func TestAwaitReturnsWhenTheCacheHasAllObjectsOfANamespace(t *testing.T) {
	for name, failures := range map[string]int{"the first list succeeds": 0, "the first list fails": 1} {
		inBothModes(t, name, func(t *testing.T, streams bool) {
			server := newConfigMapServer(streams, "new/a", "new/b")
			answer, remaining := make(chan struct{}), failures
			server.beforeList = func() error {
				<-answer
				remaining--
				if remaining >= 0 {
					return errors.New("etcd has no leader")
				}
				return nil
			}
			c := startScopedCache(t, server, stubsUpTo(1))
			require.False(t, c.scope.IsComplete("new"))

			c.scope.Set("new", true)
			synctest.Wait()
			require.False(t, c.scope.IsComplete("new"), "the API server has not answered yet")
			require.True(t, c.scope.IsComplete("in"), "other namespaces do not wait")

			close(answer)
			require.NoError(t, c.scope.Await(t.Context(), "new"))
			if failures > 0 {
				// After a failure the informer lists all namespaces, and Await does not wait until it has stored them.
				synctest.Wait()
			}
			require.Equal(t, []string{"new/a", "new/b"}, c.stored())
		})
	}
}

func TestAwaitEndsForANamespaceOutsideOfTheScope(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		started := time.Now()
		require.ErrorIs(t, NewScope().Await(t.Context(), "out"), context.DeadlineExceeded)
		require.Equal(t, maxAwait, time.Since(started))
	})
}

func TestNilScopeContainsAllNamespaces(t *testing.T) {
	var scope *Scope
	require.True(t, scope.IsComplete("any"))
	require.NoError(t, scope.Await(t.Context(), "any"))
}

func TestListOfOneNamespaceDoesNotMoveThePositionOfTheWatch(t *testing.T) {
	inBothModes(t, "the listed object is old", func(t *testing.T, streams bool) {
		c := startScopedCache(t, newConfigMapServer(streams, "new/a", "in/a", "in/b"), Policy{})
		c.scope.Set("new", true)
		require.NoError(t, c.scope.Await(t.Context(), "new"))
		watcher, _ := c.currentWatch()
		watcher.Stop()
		synctest.Wait()
		_, from := c.currentWatch()
		require.Equal(t, "3", from)
	})
}

// After the error 429, an informer stops its watch and starts the next one without a list.
func TestNamespaceThatEntersWhileAWatchFailsArrivesInTheNextWatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server, scope := newConfigMapServer(false, "new/a"), NewScope()
		l := &filteredListWatch{
			filter:   newFilter(scope, Policy{}),
			upstream: server.listWatch(),
			empty:    &corev1.ConfigMap{},
			store:    toolscache.NewStore(toolscache.MetaNamespaceKeyFunc),
		}
		scope.filters = append(scope.filters, l.filter)
		_, err := l.list(t.Context(), metav1.ListOptions{})
		require.NoError(t, err)

		first, err := l.watch(t.Context(), metav1.ListOptions{ResourceVersion: "1"})
		require.NoError(t, err)
		upstream, _ := server.currentWatch()
		upstream.Error(&apierrors.NewTooManyRequests("the API server is busy", 1).ErrStatus)
		synctest.Wait()
		scope.Set("new", true)
		require.Equal(t, watch.Error, (<-first.ResultChan()).Type)
		first.Stop()
		synctest.Wait()

		second, err := l.watch(t.Context(), metav1.ListOptions{ResourceVersion: "1"})
		require.NoError(t, err)
		defer second.Stop()
		require.Equal(t, watch.Added, (<-second.ResultChan()).Type)
	})
}

func TestStubsOfAllNamespacesAreLimited(t *testing.T) {
	const perNamespace = 2_000
	f := newFilter(NewScope(), stubsUpTo(perNamespace))
	admitted := func(namespace string) (count int) {
		for _, key := range numberedKeys(namespace, perNamespace+1) {
			if f.admit(configMapAt(key)).object != nil {
				count++
			}
		}
		return count
	}
	for i := range maxStubsOfAll / perNamespace {
		require.Equal(t, perNamespace, admitted(fmt.Sprint("tenant-", i)))
	}
	require.Equal(t, FewStubs, admitted("late"), "other namespaces cannot take the first stubs of a namespace")

	for _, key := range numberedKeys("tenant-0", 100) {
		require.True(t, f.forget(client.ObjectKeyFromObject(configMapAt(key))))
	}
	require.Equal(t, 100, admitted("late"), "deleted stubs do not count")
}

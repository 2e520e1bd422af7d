package kube

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// PageSize is the number of objects in one response of the API server. Each can have more than 1 MiB.
	PageSize = 20
	// storeInterval is the time between two looks whether an informer has stored an object, and storeTimeout limits the
	// wait.
	storeInterval = 5 * time.Millisecond
	storeTimeout  = 30 * time.Second
)

// filteredListWatch passes on to an informer what its filter admits.
type filteredListWatch struct {
	filter   *filter
	upstream toolscache.ListerWatcherWithContext
	// empty has the type and the kind of the objects.
	empty runtime.Object
	// store and transform are those of the informer.
	store     toolscache.Store
	transform toolscache.TransformFunc
}

// list returns one page of a list.
func (l *filteredListWatch) list(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
	if options.Continue == "" {
		l.filter.reset()
	}
	// With a resource version, the API server can ignore the limit.
	page, err := l.upstream.ListWithContext(ctx, metav1.ListOptions{Limit: PageSize, Continue: options.Continue})
	if err != nil {
		return nil, err
	}
	var kept []runtime.Object
	err = eachObject(page, func(object client.Object) error {
		if admitted := l.filter.admit(object).object; admitted != nil {
			kept = append(kept, admitted)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return page, meta.SetList(page, kept)
}

// eachObject calls visit with a copy of each item, so that an item that is kept does not keep the whole list in memory.
func eachObject(list runtime.Object, visit func(client.Object) error) error {
	return meta.EachListItemWithAlloc(list, func(item runtime.Object) error {
		object, ok := item.(client.Object)
		if !ok {
			return fmt.Errorf("a list has an item of type %T", item)
		}
		return visit(object)
	})
}

// watch starts a watch. It can begin with all objects that exist.
func (l *filteredListWatch) watch(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
	upstream, err := l.upstream.WatchWithContext(ctx, options)
	if err != nil {
		return nil, err
	}
	events := make(chan watch.Event)
	proxy := watch.NewProxyWatcher(events)
	w := &filteredWatch{
		filteredListWatch: l,
		events:            events,
		stopped:           proxy.StopChan(),
		position:          options.ResourceVersion,
		isListing:         ptr.Deref(options.SendInitialEvents, false),
	}
	if w.isListing {
		l.filter.reset()
	}
	go func() {
		defer close(events)
		defer upstream.Stop()
		w.run(ctx, upstream.ResultChan())
	}()
	return proxy, nil
}

// filteredWatch is one watch of a filteredListWatch.
type filteredWatch struct {
	*filteredListWatch
	events  chan<- watch.Event
	stopped <-chan struct{}
	// position is the resource version of the last event. The next watch continues there.
	position string
	// isListing is true until all objects that existed at the start have arrived.
	isListing bool
}

var errStopped = errors.New("the watch was stopped")

// run passes on events until the watch ends. Between two events, it lists the namespaces that entered or left the
// Scope.
func (w *filteredWatch) run(ctx context.Context, upstream <-chan watch.Event) {
	for {
		var changed <-chan struct{}
		if !w.isListing {
			namespace, held, next := w.filter.takePending()
			if namespace != "" {
				err := w.listAgain(ctx, namespace, held)
				w.filter.listed(namespace, err)
				if err != nil {
					// The informer starts from the beginning.
					_ = w.send(watch.Error, &apierrors.NewResourceExpired(err.Error()).ErrStatus)
					return
				}
				continue
			}
			changed = next
		}
		select {
		case event, isOpen := <-upstream:
			if !isOpen || w.forward(event) != nil {
				return
			}
			// The informer reads nothing after an error, and can start the next watch without a list. The filter must
			// not count objects as held that this watch can no longer deliver.
			if event.Type == watch.Error {
				return
			}
		case <-changed:
		case <-w.stopped:
			return
		}
	}
}

func (w *filteredWatch) send(what watch.EventType, object runtime.Object) error {
	select {
	case w.events <- watch.Event{Type: what, Object: object}:
		return nil
	case <-w.stopped:
		return errStopped
	}
}

// sendNamed sends an event with an object that has only a name and the current position.
func (w *filteredWatch) sendNamed(what watch.EventType, key types.NamespacedName) error {
	object, _ := w.empty.DeepCopyObject().(client.Object)
	object.SetNamespace(key.Namespace)
	object.SetName(key.Name)
	object.SetResourceVersion(w.position)
	return w.send(what, object)
}

// forward passes on an event of the API server, if the filter admits its object.
func (w *filteredWatch) forward(event watch.Event) error {
	object, isObject := event.Object.(client.Object)
	if !isObject || event.Type == watch.Error {
		return w.send(event.Type, event.Object)
	}
	w.position = object.GetResourceVersion()
	key := client.ObjectKeyFromObject(object)
	if event.Type == watch.Bookmark {
		if object.GetAnnotations()[metav1.InitialEventsAnnotationKey] == "true" {
			w.isListing = false
		}
		return w.send(watch.Bookmark, object)
	}
	if event.Type == watch.Deleted {
		if !w.filter.forget(key) {
			return nil
		}
		return w.send(watch.Deleted, object)
	}
	switch admitted := w.filter.admit(object); {
	case admitted.object != nil:
		return w.send(event.Type, admitted.object)
	case admitted.wasHeld:
		return w.sendNamed(watch.Deleted, key)
	}
	return nil
}

// listAgain sends the events that give the informer the objects about a namespace in the form that the Scope now asks
// for. held are those that it has. It returns when the informer has stored them.
//
// A new list of all namespaces would be simpler. But an informer waits for up to a minute before it repeats one, and
// meanwhile its cache would be outdated for every namespace.
func (w *filteredWatch) listAgain(ctx context.Context, namespace string, held sets.Set[types.NamespacedName]) error {
	var last client.Object
	err := w.eachAbout(ctx, namespace, func(object client.Object) error {
		key := client.ObjectKeyFromObject(object)
		admitted := w.filter.admit(object)
		if admitted.object == nil {
			return nil
		}
		held.Delete(key)
		if admitted.isSameForm {
			return nil
		}
		// The informer owns what it is sent.
		last, _ = admitted.object.DeepCopyObject().(client.Object)
		// An informer ignores an update that keeps the resource version.
		if admitted.wasHeld {
			if err := w.sendNamed(watch.Deleted, key); err != nil {
				return err
			}
		}
		return w.send(watch.Added, admitted.object)
	})
	if err != nil {
		return err
	}
	for key := range held {
		w.filter.forget(key)
		if err := w.sendNamed(watch.Deleted, key); err != nil {
			return err
		}
	}
	// The informer takes its position from the last event, and the listed objects have other versions.
	if err := w.sendNamed(watch.Bookmark, types.NamespacedName{}); err != nil {
		return err
	}
	return w.awaitStored(ctx, last)
}

// eachAbout calls visit with each object on the API server that is about the namespace.
func (w *filteredWatch) eachAbout(ctx context.Context, namespace string, visit func(client.Object) error) error {
	for _, in := range sets.List(sets.New(namespace, w.filter.policy.Home).Delete("")) {
		options := metav1.ListOptions{Limit: PageSize, FieldSelector: "metadata.namespace=" + in}
		for isLast := false; !isLast; {
			page, err := w.upstream.ListWithContext(ctx, options)
			if err != nil {
				return fmt.Errorf("list namespace %s again: %w", in, err)
			}
			err = eachObject(page, func(object client.Object) error {
				if subject, _ := w.filter.subjectOf(object); subject != namespace {
					return nil
				}
				return visit(object)
			})
			if err != nil {
				return err
			}
			if options.Continue, err = meta.NewAccessor().Continue(page); err != nil {
				return err
			}
			isLast = options.Continue == ""
		}
	}
	return nil
}

// awaitStored returns when the informer has stored the object, which can be nil. It stores events in their order.
func (w *filteredWatch) awaitStored(ctx context.Context, object client.Object) error {
	if object == nil {
		return nil
	}
	var want any = object
	if w.transform != nil {
		var err error
		if want, err = w.transform(object); err != nil {
			return err
		}
	}
	return wait.PollUntilContextTimeout(ctx, storeInterval, storeTimeout, true, func(context.Context) (bool, error) {
		stored, exists, err := w.store.Get(want)
		return exists && equality.Semantic.DeepEqual(stored, want), err
	})
}

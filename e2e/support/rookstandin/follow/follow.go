// Package follow reports every stored version of objects, in order. Unlike an informer, it never skips a version that
// was soon overwritten.
package follow

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const retry = 100 * time.Millisecond

// Handler is called with each version. A deleted object has its last version.
type Handler func(ctx context.Context, event watch.EventType, o client.Object)

type follower struct {
	client client.WithWatch
	// list has the objects at the start.
	list      client.ObjectList
	options   []client.ListOption
	handler   Handler
	watch     watch.Interface
	last      string
	revisions map[types.NamespacedName]uint64
}

// Start starts to follow the objects of a list. It returns a function that calls each until ctx ends, first with the
// existing objects.
func Start(
	ctx context.Context, c client.WithWatch, list client.ObjectList, handler Handler, options ...client.ListOption,
) (func(), error) {
	f := &follower{
		client: c, list: list, options: options, handler: handler, revisions: map[types.NamespacedName]uint64{},
	}
	// Open the watch before the list, so that no change is lost in between.
	if err := f.open(ctx); err != nil {
		return nil, err
	}
	if err := c.List(ctx, list, options...); err != nil {
		f.watch.Stop()
		return nil, fmt.Errorf("list %T: %w", list, err)
	}
	return func() { f.run(ctx) }, nil
}

// Namespace follows the objects of the lists in a namespace, each list in a goroutine, until ctx ends.
func Namespace(
	ctx context.Context, c client.WithWatch, namespace string, handler Handler, lists ...client.ObjectList,
) error {
	for _, list := range lists {
		run, err := Start(ctx, c, list, handler, client.InNamespace(namespace))
		if err != nil {
			return fmt.Errorf("follow namespace %s: %w", namespace, err)
		}
		go run()
	}
	return nil
}

func (f *follower) open(ctx context.Context) error {
	options := f.options
	if f.last != "" {
		options = append(slices.Clip(options), &client.ListOptions{Raw: &metav1.ListOptions{ResourceVersion: f.last}})
	}
	w, err := f.client.Watch(ctx, f.list, options...)
	if err != nil {
		return fmt.Errorf("watch %T: %w", f.list, err)
	}
	f.watch = w
	return nil
}

func (f *follower) run(ctx context.Context) {
	_ = meta.EachListItem(f.list, func(o runtime.Object) error {
		f.handle(ctx, watch.Added, o)
		return nil
	})
	for f.drain(ctx); ctx.Err() == nil; f.drain(ctx) {
		// The API server can end a watch, or can have compacted the last version.
		for f.open(ctx) != nil {
			f.last = ""
			select {
			case <-ctx.Done():
				return
			case <-time.After(retry):
			}
		}
	}
}

// drain handles events until the watch or ctx ends.
func (f *follower) drain(ctx context.Context) {
	defer f.watch.Stop()
	defer context.AfterFunc(ctx, f.watch.Stop)()
	for e := range f.watch.ResultChan() {
		if e.Type == watch.Error {
			f.last = ""
			return
		}
		f.handle(ctx, e.Type, e.Object)
	}
}

// handle ignores versions that were reported before.
func (f *follower) handle(ctx context.Context, event watch.EventType, object runtime.Object) {
	o := object.(client.Object)
	f.last = o.GetResourceVersion()
	key, revision := client.ObjectKeyFromObject(o), RevisionOf(o)
	switch {
	case event == watch.Bookmark:
		return
	case event == watch.Deleted:
		delete(f.revisions, key)
	case revision <= f.revisions[key]:
		return
	default:
		f.revisions[key] = revision
	}
	f.handler(ctx, event, o)
}

// RevisionOf returns the resource version as a number. All kinds share the counter in etcd.
func RevisionOf(o client.Object) uint64 {
	revision, _ := strconv.ParseUint(o.GetResourceVersion(), 10, 64)
	return revision
}

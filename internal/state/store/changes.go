package store

import (
	"context"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/source"
)

const (
	// batchDelay is how long a reconcile is delayed after a change, so that it covers further changes too.
	batchDelay = 500 * time.Millisecond
	// maxBackoff limits the pause after a failed reconcile.
	maxBackoff = 10 * time.Second
)

// changes passes the names of changed namespaces to the controllers of the leader.
type changes struct {
	mu        sync.Mutex
	listeners []func(namespace string)
	// earlier holds every namespace that has changed so far, so that a controller that starts late can catch up.
	earlier sets.Set[string]
}

// OnChange calls the function for each namespace that has changed so far, and after each later change. The function
// must not block or use the Store.
func (s *Store) OnChange(changed func(namespace string)) {
	s.changes.mu.Lock()
	defer s.changes.mu.Unlock()
	s.changes.listeners = append(s.changes.listeners, changed)
	for namespace := range s.changes.earlier {
		changed(namespace)
	}
}

// Notify reports that the state or an object of the namespace has changed.
func (s *Store) Notify(namespace string) {
	s.changes.mu.Lock()
	defer s.changes.mu.Unlock()
	if s.changes.earlier == nil {
		s.changes.earlier = sets.New[string]()
	}
	s.changes.earlier.Insert(namespace)
	for _, changed := range s.changes.listeners {
		changed(namespace)
	}
}

// Changes returns an event source that enqueues a namespace after each Notify. It is meant for controllers that run on
// the leader, and calls Lead when it starts.
func (s *Store) Changes() source.TypedSource[string] {
	return source.TypedFunc[string](
		func(ctx context.Context, queue workqueue.TypedRateLimitingInterface[string]) error {
			s.Lead(ctx)
			s.OnChange(func(namespace string) { queue.AddAfter(namespace, batchDelay) })
			return nil
		})
}

// Backoff returns the rate limiter for failed reconciles in a controller that uses Changes.
func Backoff() workqueue.TypedRateLimiter[string] {
	return workqueue.NewTypedItemExponentialFailureRateLimiter[string](time.Second, maxBackoff)
}

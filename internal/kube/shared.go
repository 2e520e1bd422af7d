package kube

import (
	"context"
	"reflect"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// maxReads limits the reads that run at the same time. Each can need several MiB while it is decoded.
	maxReads = 8
	// maxSameReads limits the concurrent reads with the same key, so that one large object can't occupy all slots. It
	// is more than one so that callers can get past a read that has stalled.
	maxSameReads = 2
	// readTimeout frees the slot of a read that the API server doesn't answer, even if callers are still waiting for
	// it.
	readTimeout = 30 * time.Second
)

// Shared is a client.Reader that limits the number of concurrent reads from the API server, because any client that can
// reach the webhook can trigger such reads. Identical requests that are waiting for a slot are merged into one.
//
// A caller never joins a read that has already started, so its result is as fresh as if it had made the read itself.
type Shared struct {
	reader client.Reader
	slots  *semaphore.Weighted

	mu sync.Mutex
	// waiting holds the reads that haven't started yet, which callers can still join.
	waiting map[readKey]*sharedRead
	// same has an entry for each key that has a waiting or running read.
	same map[readKey]*sameReads
}

// sameReads limits the concurrent reads of one key, and counts the reads that hold or wait for one of its slots.
type sameReads struct {
	slots *semaphore.Weighted
	reads int
}

// NewShared returns a Shared that reads with the reader.
func NewShared(reader client.Reader) *Shared {
	return &Shared{
		reader: reader, slots: semaphore.NewWeighted(maxReads),
		waiting: map[readKey]*sharedRead{}, same: map[readKey]*sameReads{},
	}
}

// readKey identifies a request. Reads with equal keys can be merged.
type readKey struct {
	goType                   reflect.Type
	kind                     schema.GroupVersionKind
	namespace, name          string
	labels, fields, nextPage string
	limit                    int64
}

type sharedRead struct {
	// callers is the number of callers that wait. cancel ends the read when the last one gives up.
	callers int
	cancel  context.CancelFunc
	// done is closed when result and err are set.
	done   chan struct{}
	result runtime.Object
	err    error
}

// Get implements client.Reader. With the option client.UnsafeDisableDeepCopy, callers share parts of the result.
func (s *Shared) Get(ctx context.Context, key client.ObjectKey, into client.Object, opts ...client.GetOption) error {
	result, _ := into.DeepCopyObject().(client.Object)
	read := func(ctx context.Context) (runtime.Object, error) {
		return result, s.reader.Get(ctx, key, result, opts...)
	}
	isReadOnly := ptr.Deref((&client.GetOptions{}).ApplyOptions(opts).UnsafeDisableDeepCopy, false)
	return s.share(ctx, readKey{namespace: key.Namespace, name: key.Name}, into, isReadOnly, read)
}

// List implements client.Reader. With the option client.UnsafeDisableDeepCopy, callers share parts of the result.
func (s *Shared) List(ctx context.Context, into client.ObjectList, opts ...client.ListOption) error {
	result, _ := into.DeepCopyObject().(client.ObjectList)
	read := func(ctx context.Context) (runtime.Object, error) { return result, s.reader.List(ctx, result, opts...) }
	options := (&client.ListOptions{}).ApplyOptions(opts)
	raw := options.AsListOptions()
	key := readKey{
		namespace: options.Namespace, labels: raw.LabelSelector, fields: raw.FieldSelector, nextPage: raw.Continue,
		limit: raw.Limit,
	}
	return s.share(ctx, key, into, ptr.Deref(options.UnsafeDisableDeepCopy, false), read)
}

type readFunc func(context.Context) (runtime.Object, error)

// share joins a read with the same key that hasn't started yet, or queues a new one. It waits for the result and copies
// it to into.
func (s *Shared) share(ctx context.Context, key readKey, into runtime.Object, isReadOnly bool, read readFunc) error {
	key.goType = reflect.TypeOf(into)
	key.kind = into.GetObjectKind().GroupVersionKind()
	shared := s.join(ctx, key, read)
	defer s.leave(key, shared)
	select {
	case <-shared.done:
	case <-ctx.Done():
		return ctx.Err()
	}
	if shared.err != nil {
		return shared.err
	}
	result := shared.result
	if !isReadOnly {
		result = result.DeepCopyObject()
	}
	reflect.ValueOf(into).Elem().Set(reflect.ValueOf(result).Elem())
	return nil
}

func (s *Shared) join(ctx context.Context, key readKey, read readFunc) *sharedRead {
	s.mu.Lock()
	defer s.mu.Unlock()
	shared := s.waiting[key]
	if shared == nil {
		// The read outlives this caller if others wait for it.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), readTimeout)
		shared = &sharedRead{cancel: cancel, done: make(chan struct{})}
		s.waiting[key] = shared
		go s.run(ctx, key, shared, read)
	}
	shared.callers++
	return shared
}

func (s *Shared) leave(key readKey, shared *sharedRead) {
	s.mu.Lock()
	defer s.mu.Unlock()
	shared.callers--
	if shared.callers == 0 {
		shared.cancel()
		s.closeForCallers(key, shared)
	}
}

// closeForCallers prevents further callers from joining the read. s.mu must be held.
func (s *Shared) closeForCallers(key readKey, shared *sharedRead) {
	if s.waiting[key] == shared {
		delete(s.waiting, key)
	}
}

func (s *Shared) run(ctx context.Context, key readKey, shared *sharedRead, read readFunc) {
	defer close(shared.done)
	slotsOfKey := s.countRead(key, 1)
	defer s.countRead(key, -1)
	if shared.err = slotsOfKey.Acquire(ctx, 1); shared.err == nil {
		defer slotsOfKey.Release(1)
		shared.err = s.slots.Acquire(ctx, 1)
	}
	s.mu.Lock()
	s.closeForCallers(key, shared)
	s.mu.Unlock()
	if shared.err == nil {
		defer s.slots.Release(1)
		shared.result, shared.err = read(ctx)
	}
}

// countRead adjusts the number of reads with the key by change, and returns the semaphore that they share.
func (s *Shared) countRead(key readKey, change int) *semaphore.Weighted {
	s.mu.Lock()
	defer s.mu.Unlock()
	same := s.same[key]
	if same == nil {
		same = &sameReads{slots: semaphore.NewWeighted(maxSameReads)}
		s.same[key] = same
	}
	if same.reads += change; same.reads == 0 {
		delete(s.same, key)
	}
	return same.slots
}

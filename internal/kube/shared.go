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
	// maxSameReads limits those that ask for the same, so that one large object cannot take all slots. The second one
	// lets callers pass a read that stalls.
	maxSameReads = 2
	// readTimeout frees the slot of a read that the API server does not answer, also if callers still wait.
	readTimeout = 30 * time.Second
)

// Shared limits the reads from the API server that run at the same time, because any client in the network can cause
// some. Callers that ask for the same while they wait get the result of one read.
//
// A caller never gets the result of a read that began before its call, so the result is as recent as that of a read of
// its own.
type Shared struct {
	reader client.Reader
	slots  *semaphore.Weighted

	mu sync.Mutex
	// waiting has the reads that have not begun.
	waiting map[readKey]*sharedRead
	// same has an entry for each key with a read that waits or runs.
	same map[readKey]*sameReads
}

// sameReads has the slots of one key, and the number of reads that have or want one.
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

// readKey is equal for reads that ask for the same.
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

// share waits for a read with the key that has not begun yet, and copies its result.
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

// closeForCallers lets no further caller join the read. The caller holds the mutex.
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

// countRead adds to the number of reads with the key, and returns their slots.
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

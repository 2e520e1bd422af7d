package kube

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// pausedReader answers no read before resume is closed. The resource version of a result is the number of its read.
type pausedReader struct {
	resume         chan struct{}
	err            error
	begun, running atomic.Int32
}

func (r *pausedReader) read(ctx context.Context) (number string, _ error) {
	number = strconv.Itoa(int(r.begun.Add(1)))
	r.running.Add(1)
	defer r.running.Add(-1)
	select {
	case <-r.resume:
		return number, r.err
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

func (r *pausedReader) Get(ctx context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	number, err := r.read(ctx)
	into.SetResourceVersion(number)
	into.SetLabels(map[string]string{"name": key.Name})
	return err
}

func (r *pausedReader) List(ctx context.Context, into client.ObjectList, _ ...client.ListOption) error {
	number, err := r.read(ctx)
	into.SetResourceVersion(number)
	return err
}

// sharedReads is a Shared with its reader. It needs a bubble of synctest.
type sharedReads struct {
	*pausedReader
	shared *Shared
}

func newSharedReads() sharedReads {
	reader := &pausedReader{resume: make(chan struct{})}
	return sharedReads{pausedReader: reader, shared: NewShared(reader)}
}

// inBackground starts a call, and returns when it has ended or waits.
func inBackground(call func() error) <-chan error {
	ended := make(chan error, 1)
	go func() { ended <- call() }()
	synctest.Wait()
	return ended
}

// get starts the read of a ConfigMap, which is set when the call has ended.
func (s sharedReads) get(ctx context.Context, name string) (*corev1.ConfigMap, <-chan error) {
	into := &corev1.ConfigMap{}
	return into, inBackground(func() error { return s.shared.Get(ctx, client.ObjectKey{Name: name}, into) })
}

// takeAllSlots starts so many reads that the next one has to wait.
func (s sharedReads) takeAllSlots(ctx context.Context) {
	for i := range maxReads {
		s.get(ctx, fmt.Sprint("other-", i))
	}
}

func TestCallerDoesNotShareAReadThatHasBegun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharedReads()
		first, firstEnded := s.get(t.Context(), "a")
		second, secondEnded := s.get(t.Context(), "a")
		close(s.resume)
		require.NoError(t, errors.Join(<-firstEnded, <-secondEnded))
		require.Equal(t, "1", first.ResourceVersion)
		require.Equal(t, "2", second.ResourceVersion)
	})
}

func TestOneObjectDoesNotTakeAllSlots(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharedReads()
		for range 2 * maxReads {
			s.get(t.Context(), "large")
		}
		require.EqualValues(t, maxSameReads, s.begun.Load())
		s.get(t.Context(), "other")
		require.EqualValues(t, maxSameReads+1, s.begun.Load(), "another object is read at once")
		close(s.resume)
		synctest.Wait()
		require.EqualValues(t, maxSameReads+2, s.begun.Load(), "those that waited share one read")
		require.Empty(t, s.shared.same)
	})
}

func TestWaitingCallersShareAReadOnlyIfTheyAskForTheSame(t *testing.T) {
	type call = func(context.Context, *Shared) error
	get := func(into client.Object, namespace, name string) call {
		key := client.ObjectKey{Namespace: namespace, Name: name}
		return func(ctx context.Context, s *Shared) error { return s.Get(ctx, key, into) }
	}
	configMap := func(namespace, name string) call { return get(&corev1.ConfigMap{}, namespace, name) }
	ofKind := func(kind string) call { return get(Object(corev1.SchemeGroupVersion.WithKind(kind)), "n", "a") }
	list := func(opts ...client.ListOption) call {
		return func(ctx context.Context, s *Shared) error { return s.List(ctx, &corev1.ConfigMapList{}, opts...) }
	}
	for name, tc := range map[string]struct {
		first, second call
		reads         int
	}{
		"the same object":               {configMap("n", "a"), configMap("n", "a"), 1},
		"another name":                  {configMap("n", "a"), configMap("n", "b"), 2},
		"another namespace":             {configMap("n", "a"), configMap("m", "a"), 2},
		"another type":                  {configMap("n", "a"), get(&corev1.Secret{}, "n", "a"), 2},
		"another unstructured kind":     {ofKind("ConfigMap"), ofKind("Secret"), 2},
		"the same list":                 {list(client.InNamespace("n")), list(client.InNamespace("n")), 1},
		"the list of another namespace": {list(client.InNamespace("n")), list(client.InNamespace("m")), 2},
		"a list with other labels":      {list(), list(client.MatchingLabels{"app": "a"}), 2},
		"a list with other fields":      {list(), list(client.MatchingFields{"metadata.name": "a"}), 2},
		"a list with another limit":     {list(), list(client.Limit(1)), 2},
		"another page":                  {list(), list(client.Continue("next")), 2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSharedReads()
				s.takeAllSlots(t.Context())
				first := inBackground(func() error { return tc.first(t.Context(), s.shared) })
				second := inBackground(func() error { return tc.second(t.Context(), s.shared) })
				require.EqualValues(t, maxReads, s.begun.Load(), "further reads wait for a slot")
				close(s.resume)
				require.NoError(t, errors.Join(<-first, <-second))
				require.EqualValues(t, maxReads+tc.reads, s.begun.Load())
			})
		})
	}
}

func TestEachCallerOfASharedReadGetsItsOwnCopy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharedReads()
		s.takeAllSlots(t.Context())
		first, firstEnded := s.get(t.Context(), "a")
		second, secondEnded := s.get(t.Context(), "a")
		close(s.resume)
		require.NoError(t, errors.Join(<-firstEnded, <-secondEnded))
		first.Labels["name"] = "changed"
		require.Equal(t, "a", second.Labels["name"])
	})
}

func TestEachCallerOfASharedReadGetsItsError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharedReads()
		s.err = errors.New("etcd has no leader")
		s.takeAllSlots(t.Context())
		_, first := s.get(t.Context(), "a")
		_, second := s.get(t.Context(), "a")
		close(s.resume)
		require.ErrorIs(t, <-first, s.err)
		require.ErrorIs(t, <-second, s.err)
	})
}

func TestSharedReadOutlivesTheCallerThatStartedIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharedReads()
		s.takeAllSlots(t.Context())
		ctx, cancel := context.WithCancel(t.Context())
		_, firstEnded := s.get(ctx, "a")
		second, secondEnded := s.get(t.Context(), "a")
		cancel()
		require.ErrorIs(t, <-firstEnded, context.Canceled)
		close(s.resume)
		require.NoError(t, <-secondEnded)
		require.Equal(t, "a", second.Labels["name"])
	})
}

func TestReadEndsWithItsLastCaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharedReads()
		running, cancelRunning := context.WithCancel(t.Context())
		s.takeAllSlots(running)
		waiting, cancelWaiting := context.WithCancel(t.Context())
		s.get(waiting, "a")
		cancelWaiting()
		synctest.Wait()
		cancelRunning()
		synctest.Wait()
		require.Zero(t, s.running.Load(), "the reads that had begun have ended")
		require.EqualValues(t, maxReads, s.begun.Load(), "the read that waited did not begin")

		close(s.resume)
		_, ended := s.get(t.Context(), "a")
		require.NoError(t, <-ended, "a later caller does not get the canceled read")
	})
}

func TestReadWithoutAnAnswerEndsAtItsTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		started := time.Now()
		_, ended := newSharedReads().get(t.Context(), "a")
		require.ErrorIs(t, <-ended, context.DeadlineExceeded)
		require.Equal(t, readTimeout, time.Since(started))
	})
}

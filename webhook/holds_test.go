package webhook

import (
	"context"
	"net/http"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// answered is an answer and when it came, after the request.
type answered struct {
	response admission.Response
	after    time.Duration
}

// hold sends a request, and returns without waiting for the response.
func (s *stage) hold(ctx context.Context, path string, req admission.Request) <-chan answered {
	answer := make(chan answered, 1)
	go func() {
		began := time.Now()
		response := s.handle(ctx, path, req)
		answer <- answered{response: response, after: time.Since(began)}
	}()
	return answer
}

func (s *stage) heldNow() float64 { return testutil.ToFloat64(s.metrics.held) }

func TestChangeEndsAllHoldsOfItsNamespace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const requests = 10
		w := newFakeCluster()
		s := newStage(t, w, Options{Hold: longHold, MaxHeld: requests * namespaceShare})
		w.exports["rook-ceph-osd-3"] = waiting()
		held := make([]<-chan answered, requests)
		for i := range held {
			held[i] = s.hold(t.Context(), DeploymentPath, creation(t, osd("3")))
		}
		synctest.Wait()
		require.InDelta(t, requests, s.heldNow(), 0)

		w.change(func(w *fakeCluster) { w.exports["rook-ceph-osd-3"] = ready("242.1.255.9") })
		s.changes.notify(rookNamespace)
		for _, answer := range held {
			got := <-answer
			require.Equal(t, reason.Rewritten, reasonOf(got.response))
			require.Zero(t, got.after)
		}
		require.Zero(t, s.heldNow())
	})
}

func TestHoldEnds(t *testing.T) {
	const limit = 20 * time.Second
	ready := func(w *fakeCluster) { w.exports["rook-ceph-osd-3"] = ready("242.1.255.9") }
	for name, tc := range map[string]struct {
		// happens is called after five seconds.
		happens func(*stage, context.CancelFunc)
		after   time.Duration
		reason  reason.Code
		code    int32
		retry   bool
	}{
		"at once, if a change provides the address": {
			happens: func(s *stage, _ context.CancelFunc) {
				s.change(ready)
				s.changes.notify(rookNamespace)
			},
			after: 5 * time.Second, reason: reason.Rewritten, code: http.StatusOK,
		},
		"at its limit, if a change provides no address": {
			happens: func(s *stage, _ context.CancelFunc) { s.changes.notify(rookNamespace) },
			after:   limit, reason: reason.ExportNotValid, code: http.StatusForbidden,
		},
		"at its limit, if the change is in another namespace": {
			happens: func(s *stage, _ context.CancelFunc) {
				s.change(ready)
				s.changes.notify("another-namespace")
			},
			// At the end the facts are read once more.
			after: limit, reason: reason.Rewritten, code: http.StatusOK,
		},
		"at its limit, if nothing changes": {
			happens: func(*stage, context.CancelFunc) {},
			after:   limit, reason: reason.ExportNotValid, code: http.StatusForbidden,
		},
		"at once, if the client disconnects": {
			happens: func(_ *stage, cancel context.CancelFunc) { cancel() },
			after:   5 * time.Second, reason: reason.ClientGone, code: http.StatusForbidden,
		},
		"at once, if the manager stops": {
			happens: func(s *stage, _ context.CancelFunc) { s.holds.stop() },
			after:   5 * time.Second, reason: reason.ShuttingDown, code: http.StatusServiceUnavailable, retry: true,
		},
		"at once, if the cache fails": {
			happens: func(s *stage, _ context.CancelFunc) {
				s.change(func(w *fakeCluster) { w.unreadable = errCacheNotReady })
				s.changes.notify(rookNamespace)
			},
			after: 5 * time.Second, reason: reason.InternalFault, code: http.StatusForbidden,
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newFakeCluster()
				w.exports["rook-ceph-osd-3"] = waiting()
				s := newStage(t, w, Options{Hold: limit, MaxHeld: 1})
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				answer := s.hold(ctx, DeploymentPath, creation(t, osd("3")))
				time.Sleep(5 * time.Second)
				require.InDelta(t, 1, s.heldNow(), 0)
				tc.happens(s, cancel)
				got := <-answer
				require.Equal(t, tc.after, got.after)
				require.Equal(t, tc.reason, reasonOf(got.response))
				require.Equal(t, tc.code, got.response.Result.Code)
				require.Equal(t, tc.retry,
					got.response.Result.Details != nil && got.response.Result.Details.RetryAfterSeconds > 0)
				require.Zero(t, s.heldNow())
				require.Equal(t, 1, testutil.CollectAndCount(s.metrics.holdSeconds))
				require.Empty(t, w.ensured, "an existing export is not created")
			})
		})
	}
}

func TestMonEndpointsOfANewMonAreHeld(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFakeCluster()
		w.mons["a"] = newMon(waiting(), "10.96.0.1")
		s := newStage(t, w, Options{Hold: longHold, MaxHeld: 1})
		answer := s.hold(t.Context(), MonEndpointsPath, creation(t, monEndpointsOf("a=10.96.0.1:6789")))
		time.Sleep(time.Second)
		w.change(func(w *fakeCluster) { w.mons["a"] = newMon(ready("242.1.255.1"), "10.96.0.1") })
		s.changes.notify(rookNamespace)
		got := <-answer
		require.Equal(t, time.Second, got.after)
		require.Equal(t, reason.FirstMonStored, reasonOf(got.response))
		require.Len(t, w.stored, 1)
	})
}

func TestFailedExportIsRetriedAtTheNextChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFakeCluster()
		w.unwritable = reason.Errorf(reason.NoServiceExportKind, "rook-ceph/rook-ceph-osd-3")
		s := newStage(t, w, Options{Hold: longHold, MaxHeld: 1})
		answer := s.hold(t.Context(), DeploymentPath, creation(t, osd("3")))
		for range 2 {
			synctest.Wait()
			w.change(func(w *fakeCluster) { w.unwritable = nil })
			s.changes.notify(rookNamespace)
		}
		synctest.Wait()
		require.Len(t, w.ensured, 2)
		got := <-answer
		require.Equal(t, reason.ExportMissing, reasonOf(got.response))
	})
}

func TestExportThatIsDeletedDuringAHoldIsLeftToTheLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFakeCluster()
		w.exports["rook-ceph-osd-3"] = waiting()
		s := newStage(t, w, Options{Hold: longHold, MaxHeld: 1})
		answer := s.hold(t.Context(), DeploymentPath, creation(t, osd("3")))
		synctest.Wait()
		w.change(func(w *fakeCluster) { delete(w.exports, "rook-ceph-osd-3") })
		s.changes.notify(rookNamespace)
		require.Equal(t, reason.ExportMissing, reasonOf((<-answer).response))
		require.Empty(t, w.ensured)
	})
}

func TestHeldRequestsOfANamespaceAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFakeCluster()
		s := newStage(t, w, Options{Hold: time.Second, MaxHeld: 2 * namespaceShare})
		first := []<-chan answered{
			s.hold(t.Context(), DeploymentPath, creation(t, osd("1"))),
			s.hold(t.Context(), DeploymentPath, creation(t, osd("2"))),
		}
		synctest.Wait()
		third := <-s.hold(t.Context(), DeploymentPath, creation(t, osd("3")))
		require.Zero(t, third.after)
		require.Equal(t, reason.TooManyHeld, reasonOf(third.response))
		require.Contains(t, third.response.Result.Message, "too many requests are waiting")
		require.Equal(t, int32(10), third.response.Result.Details.RetryAfterSeconds)
		require.Len(t, w.ensured, 2, "a request that is not held exports nothing")

		// Requests that need no hold are answered meanwhile. The first two free their slots when they end.
		require.True(t, (<-s.hold(t.Context(), DeploymentPath, update(t, osd("3"), osd("3")))).response.Allowed)
		for _, answer := range first {
			require.Equal(t, reason.ExportMissing, reasonOf((<-answer).response))
		}
		fourth := <-s.hold(t.Context(), DeploymentPath, creation(t, osd("3")))
		require.Equal(t, time.Second, fourth.after)
	})
}

func TestConcurrentExportsAreLimitedForOSDsButNotForMons(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const osds = exportsAtOnce + 4
		w := newFakeCluster()
		w.ensuring = time.Second
		s := newStage(t, w, Options{Hold: longHold, MaxHeld: 2 * osds * namespaceShare})
		ctx, leave := context.WithCancel(t.Context())
		var held []<-chan answered
		for id := range osds {
			held = append(held, s.hold(ctx, DeploymentPath, creation(t, osd(strconv.Itoa(id)))))
		}
		synctest.Wait()
		require.Len(t, w.exported(), exportsAtOnce)

		held = append(held, s.hold(ctx, DeploymentPath, creation(t, mon("a", "10.96.0.1"))))
		synctest.Wait()
		require.Len(t, w.exported(), exportsAtOnce+1)
		require.Contains(t, w.exported(), "rook-ceph-mon-a")

		time.Sleep(time.Second)
		synctest.Wait()
		require.Len(t, w.exported(), osds+1, "the next export starts when one has ended")
		leave()
		for _, answer := range held {
			require.Equal(t, reason.ClientGone, reasonOf((<-answer).response))
		}
	})
}

func TestDelayedExportIsRetriedAtTheNextChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFakeCluster()
		w.ensuring = 2 * exportTimeout
		s := newStage(t, w, Options{Hold: 2 * w.ensuring, MaxHeld: 2 * exportsAtOnce * namespaceShare})
		var held []<-chan answered
		for id := range exportsAtOnce + 1 {
			held = append(held, s.hold(t.Context(), DeploymentPath, creation(t, osd(strconv.Itoa(id)))))
		}
		time.Sleep(w.ensuring)
		synctest.Wait()
		require.Len(t, w.exported(), exportsAtOnce)
		require.InDelta(t, exportsAtOnce+1, s.heldNow(), 0, "a delayed export does not reject the request")
		s.changes.notify(rookNamespace)
		synctest.Wait()
		require.Len(t, w.exported(), exportsAtOnce+1)
		for _, answer := range held {
			require.Equal(t, reason.ExportMissing, reasonOf((<-answer).response))
		}
	})
}

func TestRequestIsRejectedIfOtherNamespacesUseAllSlots(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFakeCluster()
		s := newStage(t, w, Options{Hold: time.Second, MaxHeld: 1})
		elsewhere := s.holds.newHold(
			admission.Request{Namespace: "rook-elsewhere"})
		require.Empty(t, elsewhere.acquire())
		second := <-s.hold(t.Context(), DeploymentPath, creation(t, osd("3")))
		require.Zero(t, second.after)
		require.Equal(t, reason.TooManyHeld, reasonOf(second.response))
		require.Equal(t, int32(10), second.response.Result.Details.RetryAfterSeconds)
		require.Empty(t, w.ensured, "a request that is not held exports nothing")

		elsewhere.end()
		require.Equal(t, time.Second, (<-s.hold(t.Context(), DeploymentPath, creation(t, osd("3")))).after)
	})
}

func TestStoppingManagerHoldsNothingButAnswersOtherRequests(t *testing.T) {
	w := newFakeCluster()
	s := newStage(t, w, Options{Hold: longHold, MaxHeld: 1})
	s.holds.stop()
	s.holds.stop()
	response := s.handle(t.Context(), DeploymentPath, creation(t, osd("3")))
	require.Equal(t, reason.ShuttingDown, reasonOf(response))
	require.Equal(t, metav1.StatusReasonServiceUnavailable, response.Result.Reason)

	w.exports["rook-ceph-osd-3"] = ready("242.1.255.9")
	require.Equal(t, reason.Rewritten, reasonOf(s.handle(t.Context(), DeploymentPath, creation(t, osd("3")))))
}

func TestDeadlineOfARequestEndsItsHold(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFakeCluster()
		w.exports["rook-ceph-osd-3"] = waiting()
		s := newStage(t, w, Options{Hold: longHold, MaxHeld: 1})
		ctx, cancel := context.WithTimeout(t.Context(), 9*time.Second)
		defer cancel()
		got := <-s.hold(ctx, DeploymentPath, creation(t, osd("3")))
		require.Equal(t, 9*time.Second, got.after)
		require.Equal(t, reason.ExportNotValid, reasonOf(got.response))
	})
}

func TestChangeDuringAReadEndsTheHoldAtOnce(t *testing.T) {
	s := newStage(t, newFakeCluster(), Options{Hold: longHold, MaxHeld: 1})
	waiting := s.holds.newHold(creation(t, osd("3")))
	waiting.watch()
	require.Empty(t, waiting.acquire())
	s.changes.notify(rookNamespace)
	require.Empty(t, waiting.wait(t.Context()))
}

func TestSlotsOfNamespaces(t *testing.T) {
	h := newHolds(Options{Hold: longHold, MaxHeld: 100}, newSignals(), newMetrics())
	request := func(namespace string, size int) admission.Request {
		return admission.Request{
			Namespace: namespace, Object: runtime.RawExtension{Raw: jsonOf(size)},
		}
	}
	enterAll := func(namespace string, size int) (entered []*hold) {
		for {
			waiting := h.newHold(request(namespace, size))
			if waiting.acquire() != "" {
				return entered
			}
			require.Empty(t, waiting.acquire(), "the request already has its slots")
			entered = append(entered, waiting)
		}
	}
	require.Len(t, enterAll("attacker", 100), 25)
	require.Len(t, enterAll("large", 5*minCost), 5)
	require.Empty(t, enterAll("too-large", 26*minCost))
	own := enterAll(rookNamespace, 100)
	require.Len(t, own, 25)
	require.Len(t, enterAll("fourth", 100), 15)
	require.Empty(t, enterAll("fifth", 100))
	mons := request("fifth", 100)
	mons.Resource.Resource = "configmaps"
	list := h.newHold(mons)
	require.Empty(t, list.acquire(), "the other slots are for mon endpoints")
	list.end()
	for _, waiting := range own {
		waiting.end()
	}
	require.Len(t, enterAll(rookNamespace, 100), 25)
}

func TestNoChangeIsMissed(t *testing.T) {
	// A waiter gets its channel before it reads the value. A writer notifies after it has changed the value.
	s := newSignals()
	var mu sync.Mutex
	value := 0
	var waiters sync.WaitGroup
	for range 8 {
		waiters.Go(func() {
			for {
				changed := s.next(rookNamespace)
				mu.Lock()
				done := value == 1000
				mu.Unlock()
				if done {
					return
				}
				<-changed
			}
		})
	}
	for range 1000 {
		mu.Lock()
		value++
		mu.Unlock()
		s.notify(rookNamespace)
	}
	waiters.Wait()
}

func TestEachInformerEventNotifiesWaiters(t *testing.T) {
	h := NewHandlers(newFakeCluster(), newFakeCluster(), newFakeCluster(), Options{})
	s, informer := h.changes, h.observer(schema.GroupKind{Group: "apps", Kind: "Deployment"})
	object := &appsv1.Deployment{Name: "x", Namespace: rookNamespace}
	for name, event := range map[string]func(){
		"addition": func() { informer.OnAdd(object, false) },
		"update":   func() { informer.OnUpdate(object, object) },
		"deletion": func() { informer.OnDelete(object) },
		"deletion seen too late": func() {
			informer.OnDelete(toolscache.DeletedFinalStateUnknown{Key: "x", Obj: object})
		},
	} {
		changed, elsewhere := s.next(rookNamespace), s.next("elsewhere")
		event()
		require.True(t, isClosed(changed), name)
		require.False(t, isClosed(elsewhere), name)
	}
	informer.OnDelete("no object at all")
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

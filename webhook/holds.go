package webhook

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"sync"
	"time"

	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

const (
	// namespaceShare is the part of all slots that one namespace can use, so that its users cannot block other
	// CephClusters.
	namespaceShare = 4
	// monShare is the part of all slots that only mon endpoints can use: a rejected mon list ends a failover.
	monShare = 10
)

// holds limits how many requests wait for a change at the same time, and for how long.
type holds struct {
	limit time.Duration
	// capacity is the number of slots.
	capacity int64
	signals  *signals
	metrics  *metrics
	clock    clock.Clock

	mu       sync.Mutex
	used     map[share]int64
	stopped  bool
	stopping chan struct{}
}

func newHolds(opts Options, s *signals, m *metrics) *holds {
	return &holds{
		limit: opts.Hold, capacity: int64(opts.MaxHeld), signals: s, metrics: m,
		clock: cmp.Or[clock.Clock](opts.Clock, clock.RealClock{}),
		used:  map[share]int64{}, stopping: make(chan struct{}),
	}
}

// share is what the slots of a namespace are limited for.
type share struct {
	namespace string
	mons      bool
}

// hold is one request that may have to wait. The caller repeats: watch, read, decide, and if the decision is to wait,
// enter and wait.
type hold struct {
	all    *holds
	share  share
	dryRun bool
	// cost is the number of slots that the request takes: its memory in units of minCost, so that a few large requests
	// do not use the memory of all others.
	cost    int64
	changed <-chan struct{}
	timer   clock.Timer // nil until the request has its slots
	began   time.Time
}

func (h *holds) newHold(req admission.Request) *hold {
	counted := share{namespace: req.Namespace, mons: req.Resource.Resource == "configmaps"}
	return &hold{all: h, share: counted, dryRun: isDryRun(req), cost: cost(req.Object.Raw) / minCost}
}

// watch makes wait return after any change from now on. Call it before reading, so that no change is missed.
func (h *hold) watch() { h.changed = h.all.signals.next(h.share.namespace) }

// enter takes the slots of the request, or returns why it cannot wait.
func (h *hold) enter() reason.Code {
	h.all.mu.Lock()
	defer h.all.mu.Unlock()
	total := h.cost
	for _, used := range h.all.used {
		total += used
	}
	available := h.all.capacity
	if !h.share.mons {
		available -= available / monShare
	}
	switch {
	case h.timer != nil:
		return ""
	case h.dryRun:
		return reason.HoldEnded
	case h.all.stopped:
		return reason.ShuttingDown
	case total > available || h.all.used[h.share]+h.cost > max(1, h.all.capacity/namespaceShare):
		return reason.TooManyHeld
	}
	h.all.used[h.share] += h.cost
	h.all.metrics.held.Inc()
	h.began = h.all.clock.Now()
	h.timer = h.all.clock.NewTimer(h.all.limit)
	return ""
}

// wait returns after a change in the namespace, or returns why the request cannot wait longer.
func (h *hold) wait(ctx context.Context) reason.Code {
	select {
	case <-h.changed:
		return ""
	case <-h.timer.C():
		return reason.HoldEnded
	case <-h.all.stopping:
		return reason.ShuttingDown
	case <-ctx.Done():
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			return reason.HoldEnded
		}
		return reason.ClientGone
	}
}

// end frees the slots and returns how long the request waited.
func (h *hold) end() time.Duration {
	if h.timer == nil {
		return 0
	}
	h.timer.Stop()
	waited := h.all.clock.Since(h.began)
	h.all.mu.Lock()
	defer h.all.mu.Unlock()
	if h.all.used[h.share] -= h.cost; h.all.used[h.share] == 0 {
		delete(h.all.used, h.share)
	}
	h.all.metrics.held.Dec()
	h.all.metrics.holdSeconds.Observe(waited.Seconds())
	return waited
}

func (h *holds) stop() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.stopped {
		h.stopped = true
		close(h.stopping)
	}
}

// everywhere means all namespaces.
const everywhere = ""

// signals notifies requests that wait for a change in their namespace.
type signals struct {
	mu      sync.Mutex
	changed map[string]chan struct{}
}

func newSignals() *signals { return &signals{changed: map[string]chan struct{}{}} }

// next returns a channel that is closed at the next change in the namespace.
func (s *signals) next(namespace string) <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.changed[namespace] == nil {
		s.changed[namespace] = make(chan struct{})
	}
	return s.changed[namespace]
}

// notify notifies the requests that wait in the namespace, or everywhere.
func (s *signals) notify(namespace string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for waiting, changed := range s.changed {
		if namespace == waiting || namespace == everywhere {
			close(changed)
			delete(s.changed, waiting)
		}
	}
}

// ShutdownDelay is longer than an API server usually needs to stop sending requests to a replica.
const ShutdownDelay = 3 * time.Second

// drain ends all holds when the manager stops. The manager stops the caches and the webhook server only after Start has
// returned, so that requests are still answered during the delay.
type drain struct {
	holds *holds
	delay time.Duration
}

// NeedLeaderElection makes the manager start drain on every replica.
func (drain) NeedLeaderElection() bool { return false }

func (d drain) Start(ctx context.Context) error {
	<-ctx.Done()
	d.holds.stop()
	<-d.holds.clock.After(d.delay)
	return nil
}

// closeConnections makes each response close its connection while the replica stops. A request that an API server sends
// while the server closes the connection would fail.
func (h *holds) closeConnections(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(closingWriter{ResponseWriter: w, stopping: h.stopping}, r)
	})
}

// closingWriter checks at the response whether the replica stops, because the request can have waited until then.
type closingWriter struct {
	http.ResponseWriter
	stopping <-chan struct{}
}

// Unwrap implements the interface that http.ResponseController needs.
func (w closingWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w closingWriter) Write(body []byte) (int, error) {
	select {
	case <-w.stopping:
		w.Header().Set("Connection", "close")
	default:
	}
	return w.ResponseWriter.Write(body)
}

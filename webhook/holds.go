package webhook

import (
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
	// namespaceShare limits each namespace to a quarter of the slots, so that its users can't block other CephClusters.
	namespaceShare = 4
	// monShare reserves a tenth of the slots for writes of the mon endpoints, because Rook abandons a mon failover if
	// such a write is denied.
	monShare = 10
)

// holds limits how many admission requests may wait for a change at the same time, and for how long. Each waiting
// request occupies one or more slots.
type holds struct {
	limit time.Duration
	// capacity is the total number of slots.
	capacity int64
	signals  *signals
	metrics  *metrics
	clock    clock.Clock

	mu       sync.Mutex
	used     map[quotaKey]int64
	stopped  bool
	stopping chan struct{}
}

func newHolds(opts Options, s *signals, m *metrics) *holds {
	if opts.Clock == nil {
		opts.Clock = clock.RealClock{}
	}
	return &holds{
		limit: opts.Hold, capacity: int64(opts.MaxHeld), signals: s, metrics: m, clock: opts.Clock,
		used: map[quotaKey]int64{}, stopping: make(chan struct{}),
	}
}

// quotaKey identifies the requests that count against the same per-namespace limit. Writes of the mon endpoints are
// counted separately from Deployments.
type quotaKey struct {
	namespace string
	mons      bool
}

// hold is the state of one request that may have to wait. The caller runs a loop: it calls watch, reads its input and
// decides. If the decision is to wait, it calls acquire and wait, and starts over. Finally, it calls end.
type hold struct {
	all    *holds
	key    quotaKey
	dryRun bool
	// cost is the number of slots that the request occupies. It is the request's memory in units of minCost, so that a
	// few large requests can't use up the memory that all others need.
	cost    int64
	changed <-chan struct{}
	timer   clock.Timer // nil until the request has its slots
	began   time.Time
}

func (h *holds) newHold(req admission.Request) *hold {
	key := quotaKey{namespace: req.Namespace, mons: req.Resource.Resource == "configmaps"}
	return &hold{all: h, key: key, dryRun: isDryRun(req), cost: objectCost(req.Object.Raw) / minCost}
}

// watch subscribes to the next change, which makes wait return. Call it before reading the input, so that no change is
// missed.
func (h *hold) watch() { h.changed = h.all.signals.next(h.key.namespace) }

// acquire takes the slots that the request needs, unless it already has them. It returns the reason if the request
// isn't allowed to wait, and "" otherwise.
func (h *hold) acquire() reason.Code {
	h.all.mu.Lock()
	defer h.all.mu.Unlock()
	total := h.cost
	for _, used := range h.all.used {
		total += used
	}
	available := h.all.capacity
	if !h.key.mons {
		available -= available / monShare
	}
	switch {
	case h.timer != nil:
		return ""
	case h.dryRun:
		return reason.HoldEnded
	case h.all.stopped:
		return reason.ShuttingDown
	case total > available || h.all.used[h.key]+h.cost > max(1, h.all.capacity/namespaceShare):
		return reason.TooManyHeld
	}
	h.all.used[h.key] += h.cost
	h.all.metrics.held.Inc()
	h.began = h.all.clock.Now()
	h.timer = h.all.clock.NewTimer(h.all.limit)
	return ""
}

// wait blocks until something changes in the namespace, and then returns "". If the request can't wait any longer, it
// returns the reason instead.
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

// end releases the request's slots and returns how long it was held.
func (h *hold) end() time.Duration {
	if h.timer == nil {
		return 0
	}
	h.timer.Stop()
	waited := h.all.clock.Since(h.began)
	h.all.mu.Lock()
	defer h.all.mu.Unlock()
	if h.all.used[h.key] -= h.cost; h.all.used[h.key] == 0 {
		delete(h.all.used, h.key)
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

// allNamespaces stands for every namespace in a notification.
const allNamespaces = ""

// signals notifies held requests of changes in their namespace.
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

// notify notifies the held requests in one namespace, or in all of them for allNamespaces.
func (s *signals) notify(namespace string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for waiting, changed := range s.changed {
		if namespace == waiting || namespace == allNamespaces {
			close(changed)
			delete(s.changed, waiting)
		}
	}
}

// ShutdownDelay is longer than an API server usually takes to stop sending requests to a terminating pod.
const ShutdownDelay = 3 * time.Second

// drain ends all holds when the manager stops, and then waits for the delay. The manager doesn't stop the caches and
// the webhook server until Start has returned, so requests are still answered in the meantime.
type drain struct {
	holds *holds
	delay time.Duration
}

// NeedLeaderElection returns false, so that the manager runs drain in every pod.
func (drain) NeedLeaderElection() bool { return false }

func (d drain) Start(ctx context.Context) error {
	<-ctx.Done()
	d.holds.stop()
	<-d.holds.clock.After(d.delay)
	return nil
}

// closeConnections wraps next so that, during shutdown, each response tells the client to close its connection.
// Otherwise an API server could send a request just as the server closes the connection, and that request would fail.
func (h *holds) closeConnections(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(closingWriter{ResponseWriter: w, stopping: h.stopping}, r)
	})
}

// closingWriter checks for shutdown when the response is written rather than when the request arrives, because the
// shutdown may begin while the request is held.
type closingWriter struct {
	http.ResponseWriter
	stopping <-chan struct{}
}

// Unwrap lets http.ResponseController reach the underlying writer.
func (w closingWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w closingWriter) Write(body []byte) (int, error) {
	select {
	case <-w.stopping:
		w.Header().Set("Connection", "close")
	default:
	}
	return w.ResponseWriter.Write(body)
}

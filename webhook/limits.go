package webhook

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

const (
	// maxBody is larger than the AdmissionReview of any object that Rook writes. A ConfigMap holds up to 1 MiB, and the
	// review of an update contains both the old and the new object.
	maxBody = 3 << 20
	// maxMemory limits the total cost, in bytes, of all reviews that are being decided or held.
	maxMemory = 20 << 20
	// minCost is charged for even the smallest review. That allows 160 reviews at a time, of which 100 can be held.
	minCost = 128 << 10
	maxCost = 2 * maxBody

	// bodyTimeout limits how long a client may take to send a body, and how long a request may wait for memory.
	bodyTimeout = 5 * time.Second
	// rejectTimeout is how long a rejected client has to read the reason. The server drains the rest of the body before
	// it closes the connection, and would otherwise wait forever for a stalled client.
	rejectTimeout = time.Second
	// answerTimeout is measured from the arrival of a request. It is shorter than the webhook's timeoutSeconds, which
	// also includes the time to connect.
	answerTimeout = 27 * time.Second
	writeTimeout  = answerTimeout + bodyTimeout
)

// limits bounds the memory and time that a request can consume. It acts before the request is decoded, because any
// client on the network can send one.
type limits struct {
	arriving incomingBodies
	memory   *semaphore.Weighted
	metrics  *metrics
}

func newLimits(m *metrics) *limits {
	return &limits{memory: semaphore.NewWeighted(maxMemory), metrics: m}
}

// rejection is the response to a request that is turned away without being decoded.
type rejection struct {
	status int
	code   reason.Code
}

// guard wraps next, and only calls it once the whole body has arrived and there is enough memory to decode it.
func (l *limits) guard(object string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), answerTimeout)
		defer cancel()
		body, reserved, rejected := l.receive(w, r)
		if rejected != nil {
			l.metrics.admissions.WithLabelValues(object, actionRejected, string(rejected.code)).Inc()
			w.Header().Set("Connection", "close")
			_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(rejectTimeout))
			http.Error(w, fmt.Sprintf("%s: the body %s", rejected.code, rejected.code.Sentence()), rejected.status)
			return
		}
		defer l.memory.Release(reserved)
		markAnswering(r)
		// controller-runtime copies the body. Unlike a bytes.Reader, net.Buffers lets go of the original once it has
		// been read.
		r.Body = io.NopCloser(&net.Buffers{body})
		next.ServeHTTP(w, r.WithContext(ctx))
	})
}

// receive reads the body and reserves the memory to decode it. Unless the request is rejected, the caller must release
// that memory.
func (l *limits) receive(w http.ResponseWriter, r *http.Request) (body []byte, reserved int64, _ *rejection) {
	conn := http.NewResponseController(w)
	// Ignore the errors, because the ResponseRecorder in tests doesn't support deadlines.
	_ = conn.SetReadDeadline(time.Now().Add(bodyTimeout))
	_ = conn.SetWriteDeadline(time.Now().Add(writeTimeout))
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	arriving := l.arriving.begin(r, func() {
		_ = conn.SetReadDeadline(time.Now())
		cancel()
	})
	body, err := l.arriving.read(arriving, http.MaxBytesReader(w, r.Body, maxBody))
	reserved, malformed := l.arriving.costOf(arriving, body)
	var rejected *rejection
	switch _, isTooLong := errors.AsType[*http.MaxBytesError](err); {
	case isTooLong || reserved > maxCost:
		rejected = &rejection{http.StatusRequestEntityTooLarge, reason.BodyRejected}
	case err != nil:
		rejected = &rejection{http.StatusBadRequest, reason.BodyRejected}
	case malformed != nil || !bytes.HasPrefix(body, []byte("{")):
		// controller-runtime would decode this as YAML, where aliases can expand a small body enormously.
		rejected = &rejection{http.StatusBadRequest, reason.BodyRejected}
	case !l.reserve(ctx, arriving, reserved):
		rejected = &rejection{http.StatusServiceUnavailable, reason.TooBusy}
	}
	if !l.arriving.end(arriving) {
		if rejected == nil {
			l.memory.Release(reserved)
		}
		rejected = &rejection{http.StatusServiceUnavailable, reason.TooBusy}
	}
	return body, reserved, rejected
}

// reserve acquires the memory to decode a body, and waits for it if necessary. It returns false if the wait times out
// or the body is dropped.
func (l *limits) reserve(ctx context.Context, body *incomingBody, memory int64) bool {
	if l.memory.TryAcquire(memory) {
		return true
	}
	if !l.arriving.grow(body, waitingCost) {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, bodyTimeout)
	defer cancel()
	return l.memory.Acquire(ctx, memory) == nil
}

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
	// maxBody is more than the largest review of an object that Rook writes. A ConfigMap has up to 1 MiB, and the
	// review of an update contains the old object too.
	maxBody = 3 << 20
	// maxMemory limits the total cost of the reviews that are decided on and held.
	maxMemory = 20 << 20
	// minCost limits the number of small reviews to 160, of which 100 can be held.
	minCost = 128 << 10
	maxCost = 2 * maxBody

	// objectCost is the memory of a decoded Container, whose JSON can be {}. valueCost is the same for other values.
	objectCost = 1 << 10
	valueCost  = 64
	// freeObjects and freeValues are more than the review of a Deployment from Rook contains.
	freeObjects = 1 << 10
	freeValues  = 4 << 10

	// bodyTimeout limits how long a client may take to send a body, and how long a request waits for memory.
	bodyTimeout = 5 * time.Second
	// rejectTimeout is the time in which a rejected client can read the reason. The server reads the rest of a body
	// before it closes the connection, and would wait for a stalled client without end.
	rejectTimeout = time.Second
	// answerTimeout counts from the arrival of a request. It is shorter than timeoutSeconds, which also covers the
	// connection.
	answerTimeout = 27 * time.Second
	writeTimeout  = answerTimeout + bodyTimeout
)

// limits bounds the memory and the time of requests before they are decoded, because any client in the network can send
// one.
type limits struct {
	arriving arrivals
	memory   *semaphore.Weighted
	metrics  *metrics
}

func newLimits(m *metrics) *limits {
	return &limits{memory: semaphore.NewWeighted(maxMemory), metrics: m}
}

// rejection is the answer to a request that is not decoded.
type rejection struct {
	status int
	code   reason.Code
}

// guard passes a request to next when its body has arrived and there is enough memory to decode it.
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
		// The library copies the body. Unlike a bytes.Reader, Buffers frees it when it was read.
		r.Body = io.NopCloser(&net.Buffers{body})
		next.ServeHTTP(w, r.WithContext(ctx))
	})
}

// receive reads the body, and reserves the memory to decode it. The caller has to release that, unless the request is
// rejected.
func (l *limits) receive(w http.ResponseWriter, r *http.Request) (body []byte, reserved int64, _ *rejection) {
	conn := http.NewResponseController(w)
	// The recorder of a test supports no deadlines.
	_ = conn.SetReadDeadline(time.Now().Add(bodyTimeout))
	_ = conn.SetWriteDeadline(time.Now().Add(writeTimeout))
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	arriving := l.arriving.begin(r, func() {
		_ = conn.SetReadDeadline(time.Now())
		cancel()
	})
	body, err := l.arriving.read(arriving, http.MaxBytesReader(w, r.Body, maxBody))
	reserved = cost(body)
	var rejected *rejection
	switch _, isTooLong := errors.AsType[*http.MaxBytesError](err); {
	case isTooLong || reserved > maxCost:
		rejected = &rejection{http.StatusRequestEntityTooLarge, reason.BodyRejected}
	case err != nil:
		rejected = &rejection{http.StatusBadRequest, reason.BodyRejected}
	case !bytes.HasPrefix(body, []byte("{")):
		// The library would decode it as YAML, whose aliases can make it very large.
		rejected = &rejection{http.StatusBadRequest, reason.BodyRejected}
	case !l.reserve(ctx, reserved):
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

func (l *limits) reserve(ctx context.Context, memory int64) bool {
	ctx, cancel := context.WithTimeout(ctx, bodyTimeout)
	defer cancel()
	return l.memory.Acquire(ctx, memory) == nil
}

// cost returns the memory that JSON needs when it is decoded: its length, and more if it has very many objects or
// values.
func cost(body []byte) int64 {
	objects, values := countJSON(body, "{"), countJSON(body, ",")
	return max(minCost, int64(len(body))+objectCost*max(0, objects-freeObjects)+valueCost*max(0, values-freeValues))
}

// countJSON omits JSON inside of strings, such as the CSI configuration in a ConfigMap: a backslash follows the
// character there.
func countJSON(body []byte, character string) int64 {
	return int64(bytes.Count(body, []byte(character)) - bytes.Count(body, []byte(character+`\`)))
}

package webhook

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

const (
	// maxBody is more than the largest review of an object that Rook writes. A ConfigMap has up to 1 MiB, and the review of an update
	// contains the old object too.
	maxBody = 3 << 20
	// maxMemory limits the total cost of the reviews that are read, decided on and held.
	maxMemory = 20 << 20
	// largeMemory is the part of it that bodies over smallBody can use, so that a few clients that send slowly do not delay all others.
	largeMemory = 12 << 20
	smallBody   = 256 << 10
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
	// rejectTimeout is the time in which a rejected client can read the reason. The server reads the rest of a body before it closes
	// the connection, and would wait for a stalled client without end.
	rejectTimeout = time.Second
	// answerTimeout counts from the arrival of a request. It is shorter than timeoutSeconds, which also covers the connection.
	answerTimeout = 27 * time.Second
	writeTimeout  = answerTimeout + bodyTimeout
)

// limits bounds the memory and the time of requests before they are decoded, because any client in the network can send one.
type limits struct {
	memory  *semaphore.Weighted
	large   *semaphore.Weighted
	metrics *metrics
}

func newLimits(m *metrics) *limits {
	return &limits{memory: semaphore.NewWeighted(maxMemory), large: semaphore.NewWeighted(largeMemory), metrics: m}
}

// guard passes a request to next when there is enough memory for it.
func (l *limits) guard(object string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), answerTimeout)
		defer cancel()
		reject := func(status int, code reason.Code) {
			l.metrics.admissions.WithLabelValues(object, "rejected", string(code)).Inc()
			w.Header().Set("Connection", "close")
			_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(rejectTimeout))
			http.Error(w, fmt.Sprintf("%s: the body %s", code, code.Sentence()), status)
		}
		length := r.ContentLength
		if length < 0 || length > maxBody {
			length = maxBody
		}
		reserved := max(length, minCost)
		if length > smallBody {
			if !l.reserve(r.Context(), l.large, length) {
				reject(http.StatusServiceUnavailable, reason.TooBusy)
				return
			}
			defer l.large.Release(length)
		}
		if !l.reserve(r.Context(), l.memory, reserved) {
			reject(http.StatusServiceUnavailable, reason.TooBusy)
			return
		}
		defer func() { l.memory.Release(reserved) }()
		body, err := l.read(w, r)
		total := cost(body)
		_, isTooLong := errors.AsType[*http.MaxBytesError](err)
		switch {
		case isTooLong || total > maxCost:
			reject(http.StatusRequestEntityTooLarge, reason.BodyRejected)
			return
		case err != nil || !bytes.HasPrefix(body, []byte("{")):
			// The library would decode it as YAML, whose aliases can make it very large.
			reject(http.StatusBadRequest, reason.BodyRejected)
			return
		case total > reserved:
			if !l.reserve(r.Context(), l.memory, total-reserved) {
				reject(http.StatusServiceUnavailable, reason.TooBusy)
				return
			}
			reserved = total
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		next.ServeHTTP(w, r.WithContext(ctx))
	})
}

func (l *limits) reserve(ctx context.Context, from *semaphore.Weighted, memory int64) bool {
	ctx, cancel := context.WithTimeout(ctx, bodyTimeout)
	defer cancel()
	return from.Acquire(ctx, memory) == nil
}

func (*limits) read(w http.ResponseWriter, r *http.Request) ([]byte, error) {
	conn := http.NewResponseController(w)
	// The recorder of a test supports no deadlines.
	_ = conn.SetReadDeadline(time.Now().Add(bodyTimeout))
	_ = conn.SetWriteDeadline(time.Now().Add(writeTimeout))
	body := bytes.NewBuffer(make([]byte, 0, min(r.ContentLength, minCost)+bytes.MinRead))
	_, err := body.ReadFrom(http.MaxBytesReader(w, r.Body, maxBody))
	return body.Bytes(), err
}

// cost returns the memory that JSON needs when it is decoded: its length, and more if it has very many objects or values.
func cost(body []byte) int64 {
	objects, values := countJSON(body, "{"), countJSON(body, ",")
	return max(minCost, int64(len(body))+objectCost*max(0, objects-freeObjects)+valueCost*max(0, values-freeValues))
}

// countJSON omits JSON inside of strings, such as the CSI configuration in a ConfigMap: a backslash follows the character there.
func countJSON(body []byte, character string) int64 {
	return int64(bytes.Count(body, []byte(character)) - bytes.Count(body, []byte(character+`\`)))
}

package webhook

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// gate is a server whose handler answers the requests that pass the limits.
type gate struct {
	*httptest.Server
	metrics *metrics
	limits  *limits
}

func newGate(t *testing.T, http2 bool, next http.HandlerFunc) *gate {
	t.Helper()
	m := newMetrics()
	g := &gate{metrics: m, limits: newLimits(m)}
	g.Server = serveInMemory(t, http2, g.limits.guard("deployment", next))
	return g
}

// memoryListener accepts connections without a network, so that time is virtual in a bubble of synctest.
type memoryListener struct {
	net.Listener
	conns chan net.Conn
	end   func()
}

func (l memoryListener) Accept() (net.Conn, error) {
	if conn, ok := <-l.conns; ok {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (l memoryListener) Close() error {
	l.end()
	return nil
}

func (memoryListener) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)} }

func (l memoryListener) dial(context.Context, string, string) (net.Conn, error) {
	client, server := net.Pipe()
	l.conns <- server
	return client, nil
}

// serveInMemory starts an HTTPS server whose client reaches it without a network.
func serveInMemory(t *testing.T, http2 bool, handler http.Handler) *httptest.Server {
	t.Helper()
	conns := make(chan net.Conn)
	listener := memoryListener{conns: conns, end: sync.OnceFunc(func() { close(conns) })}
	server := &httptest.Server{
		Listener: listener, Config: &http.Server{Handler: handler}, EnableHTTP2: http2,
		// A client would have to read the tickets before it can write.
		TLS: &tls.Config{SessionTicketsDisabled: true},
	}
	server.StartTLS()
	transport, _ := server.Client().Transport.(*http.Transport)
	transport.DialContext = listener.dial
	t.Cleanup(server.Close)
	return server
}

// post sends a body, with a Content-Length unless length is negative, and returns the status and the response.
func (g *gate) post(t *testing.T, contentType string, body io.Reader, length int64) (int, string, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, g.URL, body)
	require.NoError(t, err)
	req.ContentLength = length
	req.Header.Set("Content-Type", contentType)
	answer, err := g.Client().Do(req)
	if err != nil {
		return 0, "", err
	}
	defer answer.Body.Close()
	said, err := io.ReadAll(answer.Body)
	return answer.StatusCode, string(said), err
}

func (g *gate) rejected(code reason.Code) int {
	return int(testutil.ToFloat64(g.metrics.admissions.WithLabelValues("deployment", "rejected", string(code))))
}

// readAll is a handler that reads the body, as the library does.
func readAll(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	fmt.Fprintf(w, "read %d", len(body))
}

// bothProtocols runs the test with each protocol, in virtual time.
func bothProtocols(t *testing.T, test func(t *testing.T, http2 bool)) {
	t.Helper()
	for name, http2 := range map[string]bool{"HTTP/1.1": false, "HTTP/2": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { test(t, http2) })
		})
	}
}

func jsonOf(size int) []byte {
	return []byte(reviewWith(`"` + strings.Repeat("y", size-len(reviewWith(`""`))) + `"`))
}

func TestInvalidBodiesAreRejectedBeforeDecoding(t *testing.T) {
	const asJSON = "application/json"
	for name, tc := range map[string]struct {
		contentType string
		body        []byte
		length      int64
		status      int
		code        reason.Code
	}{
		"a review is read":           {asJSON, jsonOf(4096), 4096, http.StatusOK, ""},
		"the largest review is read": {asJSON, jsonOf(maxBody), maxBody, http.StatusOK, ""},
		"a body with too large a Content-Length": {
			asJSON, jsonOf(maxBody + 1), maxBody + 1, http.StatusRequestEntityTooLarge, reason.BodyRejected,
		},
		"a body that is too large, without a Content-Length": {
			asJSON, jsonOf(maxBody + 1), -1, http.StatusRequestEntityTooLarge, reason.BodyRejected,
		},
		"YAML with the content type of JSON": {
			asJSON, []byte("a: &a [x,x]\nb: [*a,*a]\n"), 23, http.StatusBadRequest, reason.BodyRejected,
		},
		"protobuf with the content type of JSON": {
			asJSON, []byte("k8s\x00\n\x0c"), 6, http.StatusBadRequest, reason.BodyRejected,
		},
		"a list":        {asJSON, []byte(`[{}]`), 4, http.StatusBadRequest, reason.BodyRejected},
		"an empty body": {asJSON, nil, 0, http.StatusBadRequest, reason.BodyRejected},
		"YAML with the content type of YAML": {
			"application/yaml", []byte("a: b"), 4, http.StatusBadRequest, reason.BodyRejected,
		},
	} {
		t.Run(name, func(t *testing.T) {
			bothProtocols(t, func(t *testing.T, http2 bool) {
				g := newGate(t, http2, readAll)
				status, said, err := g.post(t, tc.contentType, bytes.NewReader(tc.body), tc.length)
				if err != nil && status == 0 {
					// The server may close the connection of a rejected body before the client has sent all of it.
					require.Equal(t, http.StatusRequestEntityTooLarge, tc.status, err)
				} else {
					require.Equal(t, tc.status, status, said)
					require.Contains(t, said, string(tc.code))
				}
				if tc.code != "" {
					require.Equal(t, 1, g.rejected(tc.code))
				}
			})
		})
	}
}

// stalled is a body that stops after its first bytes until it is closed.
func stalled(t *testing.T, beginning string) io.Reader {
	t.Helper()
	r, w := io.Pipe()
	t.Cleanup(func() { _ = w.Close() })
	go func() { _, _ = io.WriteString(w, beginning) }()
	return r
}

func TestStalledBodyEndsAtItsTimeout(t *testing.T) {
	for name, beginning := range map[string]string{"that never begins": "", "that stops midway": `{"kind":`} {
		t.Run(name, func(t *testing.T) {
			bothProtocols(t, func(t *testing.T, http2 bool) {
				g := newGate(t, http2, readAll)
				began := time.Now()
				status, said, err := g.post(t, "application/json", stalled(t, beginning), 1000)
				if err == nil {
					require.GreaterOrEqual(t, status, 400, said)
				}
				require.Equal(t, bodyTimeout, time.Since(began))
				synctest.Wait()
				require.True(t, g.limits.memory.TryAcquire(maxMemory), "its memory is released")
				if beginning == "" {
					require.Equal(t, 1, g.rejected(reason.BodyRejected))
				}
			})
		})
	}
}

func TestHoldCanBeLongerThanTheTimeoutOfABody(t *testing.T) {
	bothProtocols(t, func(t *testing.T, http2 bool) {
		g := newGate(t, http2, func(w http.ResponseWriter, r *http.Request) {
			readAll(w, r)
			select {
			case <-time.After(3 * bodyTimeout):
				fmt.Fprint(w, " held")
			case <-r.Context().Done():
				fmt.Fprint(w, " gone")
			}
		})
		for range 2 { // The second on the same connection.
			status, said, err := g.post(t, "application/json", strings.NewReader(`{"a":1}`), 7)
			require.NoError(t, err)
			require.Equal(t, http.StatusOK, status)
			require.Equal(t, "read 7 held", said)
		}
	})
}

// listOf returns a body with a list of many elements.
func listOf(element string, count int) []byte {
	return []byte(`{"x":[` + strings.TrimSuffix(strings.Repeat(element+",", count), ",") + `]}`)
}

func TestDeploymentsOfRookHaveTheMinimalCost(t *testing.T) {
	files, err := filepath.Glob("advertise/testdata/*.yaml")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		object, err := yaml.YAMLToJSON(text)
		require.NoError(t, err)
		both, err := json.Marshal(map[string]json.RawMessage{"object": object, "oldObject": object})
		require.NoError(t, err)
		require.EqualValues(t, minCost, costOf(t, `{"request":`+string(both)+`}`), file)
	}
}

func TestBodyThatNeedsTooMuchMemoryIsRejected(t *testing.T) {
	bothProtocols(t, func(t *testing.T, http2 bool) {
		g := newGate(t, http2, readAll)
		for name, body := range map[string][]byte{
			"empty containers": listOf(`{}`, 60_000), "short args": listOf(`"x"`, 700_000),
		} {
			status, said, err := g.post(t, "application/json", bytes.NewReader(body), int64(len(body)))
			require.NoError(t, err, name)
			require.Equal(t, http.StatusRequestEntityTooLarge, status, name)
			require.Contains(t, said, string(reason.BodyRejected), name)
		}
		require.Equal(t, 2, g.rejected(reason.BodyRejected))
		require.True(t, g.limits.memory.TryAcquire(maxMemory), "its memory is released")
	})
}

func TestRequestsWaitForMemory(t *testing.T) {
	bothProtocols(t, func(t *testing.T, http2 bool) {
		g := newGate(t, http2, readAll)
		require.True(t, g.limits.memory.TryAcquire(maxMemory-minCost))
		status, said, err := g.post(t, "application/json", bytes.NewReader(jsonOf(maxBody)), maxBody)
		require.NoError(t, err)
		require.Equal(t, http.StatusServiceUnavailable, status)
		require.Contains(t, said, string(reason.TooBusy))
		require.Equal(t, 1, g.rejected(reason.TooBusy))

		status, said, err = g.post(t, "application/json", bytes.NewReader(jsonOf(minCost)), minCost)
		require.NoError(t, err)
		require.Equal(t, http.StatusOK, status, said)
	})
}

func TestSmallReviewsCannotWaitInAnyNumber(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const fitting = maxArriving / (firstBuffer + waitingCost)
		g := newGate(t, false, readAll)
		require.True(t, g.limits.memory.TryAcquire(maxMemory))
		statuses := make(chan int, fitting+1)
		for range cap(statuses) {
			go func() {
				status, _, _ := g.post(t, "application/json", strings.NewReader("{}"), 2)
				statuses <- status
			}()
			synctest.Wait()
		}
		g.limits.memory.Release(maxMemory)

		counts := map[int]int{}
		for range cap(statuses) {
			counts[<-statuses]++
		}
		require.Equal(t, map[int]int{http.StatusOK: fitting, http.StatusServiceUnavailable: 1}, counts)
	})
}

func TestWaitForMemoryCountsTowardsTheDeadline(t *testing.T) {
	bothProtocols(t, func(t *testing.T, http2 bool) {
		g := newGate(t, http2, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
		require.True(t, g.limits.memory.TryAcquire(maxMemory))
		time.AfterFunc(bodyTimeout-time.Second, func() { g.limits.memory.Release(maxMemory) })
		sent := time.Now()
		_, _, err := g.post(t, "application/json", strings.NewReader("{}"), 2)
		require.NoError(t, err)
		require.Less(t, time.Since(sent), 30*time.Second, "the API server has stopped waiting")
	})
}

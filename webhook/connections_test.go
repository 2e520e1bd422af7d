package webhook

import (
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// closeTimeout only ends a test that fails.
const closeTimeout = 30 * time.Second

// dialFrom connects from the loopback address of a source, which is a letter.
func dialFrom(t *testing.T, source byte, to net.Addr) net.Conn {
	t.Helper()
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, source)}}
	conn, err := dialer.DialContext(t.Context(), "tcp", to.String())
	if errors.Is(err, syscall.EADDRNOTAVAIL) {
		t.Skip("this system has only one loopback address")
	}
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	require.NoError(t, conn.SetDeadline(time.Now().Add(closeTimeout)))
	return conn
}

// requireClosed waits until the server closes the connection.
func requireClosed(t *testing.T, conn net.Conn) {
	t.Helper()
	_, err := io.Copy(io.Discard, conn)
	require.NotErrorIs(t, err, os.ErrDeadlineExceeded)
}

func TestWhichConnectionIsClosedAtALimit(t *testing.T) {
	limits := connectionLimits{perSource: 3, total: 5}
	// The first letter of a connection is its source.
	for name, tc := range map[string]struct {
		open, answering, usedAgain, ended []string
		next                              string
		// closed is empty if all connections stay open.
		closed string
	}{
		"none below the limits": {open: []string{"a1", "a2", "b1", "b2"}, next: "a3"},
		"the oldest of a source at its limit": {
			open: []string{"b1", "a1", "a2", "a3"}, next: "a4", closed: "a1",
		},
		"the one that was unused for longest": {
			open: []string{"a1", "a2", "a3"}, usedAgain: []string{"a1"}, next: "a4", closed: "a2",
		},
		"not one that is being answered": {
			open: []string{"a1", "a2", "a3"}, answering: []string{"a1"}, usedAgain: []string{"a2", "a3"},
			next: "a4", closed: "a2",
		},
		"the new one if all of its source are being answered": {
			open: []string{"b1", "a1", "a2", "a3"}, answering: []string{"a1", "a2", "a3"}, next: "a4", closed: "a4",
		},
		"none if a connection has ended": {
			open: []string{"a1", "a2", "a3", "b1", "b2"}, ended: []string{"a2"}, next: "a4",
		},
		"at the total, the oldest of the source with the most": {
			open: []string{"b1", "c1", "a1", "a2", "a3"}, next: "d1", closed: "a1",
		},
		"at the total, one of the next source if all of the first are being answered": {
			open: []string{"a1", "a2", "a3", "b1", "b2"}, answering: []string{"a1", "a2", "a3"},
			next: "c1", closed: "b1",
		},
		"at the total, the new one if all others are being answered": {
			open: []string{"a1", "a2", "a3", "b1", "b2"}, answering: []string{"a1", "a2", "a3", "b1", "b2"},
			next: "c1", closed: "c1",
		},
	} {
		t.Run(name, func(t *testing.T) {
			listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
			require.NoError(t, err)
			limited := limitConnections(listener, limits)
			defer func() { _ = limited.Close() }()
			accepted := make(chan *connection, 1)
			go func() {
				for conn, err := limited.Accept(); err == nil; conn, err = limited.Accept() {
					accepted <- connectionOf(conn)
				}
			}()
			clients, served := map[string]net.Conn{}, map[string]*connection{}
			connect := func(name string) {
				clients[name] = dialFrom(t, name[0], listener.Addr())
				if name == tc.next && name == tc.closed {
					return
				}
				select {
				case conn := <-accepted:
					served[name] = conn
					t.Cleanup(func() { _ = conn.Close() })
				case <-time.After(closeTimeout):
					require.FailNow(t, "the connection was not accepted", name)
				}
			}
			for _, name := range tc.open {
				connect(name)
			}
			for _, name := range tc.answering {
				served[name].setAnswering(true)
			}
			for _, name := range tc.usedAgain {
				trackState(served[name], http.StateIdle)
			}
			for _, name := range tc.ended {
				require.NoError(t, served[name].Close())
			}

			connect(tc.next)
			for name, client := range clients {
				if name == tc.closed || slices.Contains(tc.ended, name) {
					requireClosed(t, client)
					continue
				}
				_, err := served[name].Write([]byte("open"))
				require.NoError(t, err, "%s stays open", name)
			}
		})
	}
}

func TestHeldRequestKeepsItsConnectionBesideIdleOnes(t *testing.T) {
	arrived, answer := make(chan struct{}), make(chan struct{})
	hold := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		close(arrived)
		select {
		case <-answer:
		case <-r.Context().Done():
		}
	})
	server := httptest.NewUnstartedServer(newLimits(newMetrics()).guard("deployment", hold))
	limited := limitConnections(server.Listener, connectionLimits{perSource: 2, total: 2})
	server.Listener = limited
	server.Config.ConnContext = withConnection
	server.Config.ConnState = trackState
	server.StartTLS()
	t.Cleanup(server.Close)

	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, server.URL, strings.NewReader("{}"))
	require.NoError(t, err)
	answered := make(chan error, 1)
	go func() {
		response, err := server.Client().Do(request)
		if err == nil {
			err = response.Body.Close()
		}
		answered <- err
	}()
	<-arrived

	// The client of the server has the source 127.0.0.1 too.
	idle := dialFrom(t, 1, limited.Addr())
	dialFrom(t, 1, limited.Addr())
	requireClosed(t, idle)
	close(answer)
	require.NoError(t, <-answered)

	require.Eventually(t, func() bool {
		limited.mu.Lock()
		defer limited.mu.Unlock()
		open := limited.bySource[netip.MustParseAddr("127.0.0.1")]
		return !slices.ContainsFunc(open, func(c *connection) bool { return c.isAnswering })
	}, closeTimeout, time.Millisecond, "after the answer, the connection can be closed for another one")
}

func TestOneSourceCanHaveMoreConnectionsThanHeldRequests(t *testing.T) {
	for _, maxHeld := range []int{0, 100, 1_000} {
		limits := connectionLimitsFor(maxHeld)
		require.GreaterOrEqual(t, limits.perSource, maxHeld+100, "--max-held=%d", maxHeld)
		require.Greater(t, limits.total, limits.perSource+maxMemory/minCost, "one source leaves room for all reviews")
	}
}

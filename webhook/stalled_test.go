package webhook

import (
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// dial opens a connection on which the test speaks HTTP itself.
func (g *gate) dial(t *testing.T) net.Conn {
	t.Helper()
	transport, _ := g.Client().Transport.(*http.Transport)
	conn, err := transport.DialContext(t.Context(), "tcp", "")
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	return tls.Client(conn, &tls.Config{InsecureSkipVerify: true})
}

// To keep the connection, the server reads the rest of a rejected body. It would wait for a stalled client without end.
func TestRejectedStalledBodyClosesItsConnection(t *testing.T) {
	for name, tc := range map[string]struct {
		contentType string
		status      int
	}{
		"that stops arriving":       {"application/json", http.StatusBadRequest},
		"with a wrong content type": {"application/yaml", http.StatusBadRequest},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g := newGate(t, false, readAll)
				conn := g.dial(t)
				_, err := fmt.Fprintf(conn,
					"POST / HTTP/1.1\r\nHost: x\r\nContent-Type: %s\r\nContent-Length: 100000\r\n\r\n{", tc.contentType)
				require.NoError(t, err)
				require.NoError(t, conn.SetReadDeadline(time.Now().Add(2*bodyTimeout)))
				said, err := io.ReadAll(conn)
				require.NoError(t, err, "the server ends the connection")
				require.Contains(t, string(said), fmt.Sprintf("HTTP/1.1 %d ", tc.status))
			})
		})
	}
}

func TestManyStalledBodiesAllEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const many = 2 * maxMemory / 100_000
		g := newGate(t, false, readAll)
		ended := make(chan error, many)
		for range many {
			conn := g.dial(t)
			go func() {
				_, _ = io.WriteString(conn,
					"POST / HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 100000\r\n\r\n{")
				_ = conn.SetReadDeadline(time.Now().Add(3 * bodyTimeout))
				_, err := io.Copy(io.Discard, conn)
				ended <- err
			}()
		}
		for range many {
			require.NoError(t, <-ended)
		}
	})
}

package webhook

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"github.com/stretchr/testify/require"
	utilnet "k8s.io/apimachinery/pkg/util/net"
)

func TestConnectionStaysOpenWhileAnAPIServerMayUseIt(t *testing.T) {
	// A busy API server can take several seconds to send a request on the connection that it has chosen.
	latestUse := utilnet.SetTransportDefaults(&http.Transport{}).IdleConnTimeout + 10*time.Second
	for name, tc := range map[string]struct {
		wasUsed bool
		idleFor time.Duration
		wantErr error
	}{
		"a spare connection gets its first request late": {idleFor: latestUse},
		"a connection is used again late":                {wasUsed: true, idleFor: latestUse},
		"a connection that is never used is closed":      {idleFor: 5 * time.Minute, wantErr: io.ErrClosedPipe},
		"an abandoned connection is closed": {
			wasUsed: true, idleFor: 5 * time.Minute, wantErr: io.ErrClosedPipe,
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				conns := make(chan net.Conn)
				listener := memoryListener{conns: conns, end: sync.OnceFunc(func() { close(conns) })}
				server := newHTTPServer(http.NotFoundHandler(), nil, logr.Discard())
				go func() { _ = server.Serve(listener) }()
				defer func() { _ = server.Close() }()
				conn, err := listener.dial(t.Context(), "tcp", "")
				require.NoError(t, err)

				if tc.wasUsed {
					require.NoError(t, requestOn(conn))
				}
				time.Sleep(tc.idleFor)
				require.ErrorIs(t, requestOn(conn), tc.wantErr)
			})
		})
	}
}

// requestOn sends a request on the connection, and reads the response.
func requestOn(conn net.Conn) error {
	if _, err := io.WriteString(conn, "GET / HTTP/1.1\r\nHost: webhook\r\n\r\n"); err != nil {
		return err
	}
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return err
	}
	return response.Body.Close()
}

package webhook

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// A request that is written while the server closes its connection is lost, and an API server does not send it again.
func TestStoppingReplicaClosesConnectionsAfterTheirResponses(t *testing.T) {
	bothProtocols(t, func(t *testing.T, http2 bool) {
		waiting := newHolds(Options{Hold: time.Minute, MaxHeld: 1}, newSignals(), newMetrics())
		server := serveInMemory(t, http2,
			waiting.closeConnections(
				http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "ok") })))
		reused := func() bool {
			var info httptrace.GotConnInfo
			ctx := httptrace.WithClientTrace(t.Context(),
				&httptrace.ClientTrace{GotConn: func(got httptrace.GotConnInfo) { info = got }})
			req, err := http.NewRequestWithContext(ctx, http.MethodGet, server.URL, nil)
			require.NoError(t, err)
			answer, err := server.Client().Do(req)
			require.NoError(t, err)
			defer answer.Body.Close()
			_, err = io.Copy(io.Discard, answer.Body)
			require.NoError(t, err)
			synctest.Wait()
			return info.Reused
		}
		require.False(t, reused())
		require.True(t, reused(), "an open connection is used again")
		waiting.stop()
		reused()
		require.False(t, reused(), "after the stop, each response closes its connection")
	})
}

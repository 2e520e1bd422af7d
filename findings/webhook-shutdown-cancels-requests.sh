#!/usr/bin/env bash
# controller-runtime 0.25.2. Needs Go, and compiles for some minutes if the build cache is empty.
#
# Expected: the webhook server gives running requests one minute to finish when it stops, as http.Server.Shutdown does.
# Actual:   it waits for the handlers, but cancels their contexts at once, although their clients still wait. A handler that reads from the
#           API server with that context fails, and its error rejects a valid write during each rollout.
set -euo pipefail
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
cd "$tmp"

cat >main.go <<'END'
package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/webhook"
)

func main() {
	// This server only provides a certificate, a client that trusts it, and a free port.
	donor := httptest.NewTLSServer(nil)
	donor.Close()
	server := webhook.NewServer(webhook.Options{
		Host: "127.0.0.1", Port: donor.Listener.Addr().(*net.TCPAddr).Port,
		TLSOpts: []func(*tls.Config){func(c *tls.Config) {
			c.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return &donor.TLS.Certificates[0], nil }
		}},
	})
	ctx, stop := context.WithCancel(context.Background())
	server.Register("/", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintln(w, "before the stop:", r.Context().Err())
		stop()
		time.Sleep(time.Second)
		fmt.Fprintln(w, "one second later:", r.Context().Err())
	}))
	go server.Start(ctx)
	for server.StartedChecker()(nil) != nil {
		time.Sleep(10 * time.Millisecond)
	}
	response, err := donor.Client().Get(donor.URL)
	if err != nil {
		panic(err)
	}
	body, err := io.ReadAll(response.Body)
	fmt.Printf("%sclient: status %d, error %v\n", body, response.StatusCode, err)
}
END
{
	go mod init finding && go get sigs.k8s.io/controller-runtime@v0.25.2 k8s.io/client-go@v0.37.2 && go mod tidy && go build
} 2>build.log || { cat build.log >&2 && exit 2; }
./finding >actual 2>server.log
# The output seen:
cat >expected <<'END'
before the stop: <nil>
one second later: context canceled
client: status 200, error <nil>
END
diff -u expected actual || { echo "The behaviour changed." >&2 && exit 1; }
cat actual

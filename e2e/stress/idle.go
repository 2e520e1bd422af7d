package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
)

const (
	// slowClientsOfEachKind is a third of the slow clients, because stall has three kinds.
	slowClientsOfEachKind = 200
	// slowClientPause is long, because the idle connections make a replica close the slow clients within seconds. Their
	// TLS handshakes would take the CPU time that the API server needs on the same machine.
	slowClientPause = 10 * time.Second
	idleConnections = 10_000
	// idleOpeners is the number of connections to one replica that are opened at the same time.
	idleOpeners = 8
	// idleFor is longer than slowClientPause, so that all slow clients connect again beside the idle connections.
	idleFor = 15 * time.Second
)

// stallAndIdle opens idle connections to each replica, beside slow clients.
func stallAndIdle(ctx context.Context, e *environment) (string, error) {
	ctx, end := context.WithCancel(ctx)
	var clients sync.WaitGroup
	defer clients.Wait()
	defer end()
	clients.Go(func() { _ = stall(slowClientsOfEachKind, time.Hour, slowClientPause)(ctx, e, nil) })

	var opened, closed atomic.Int64
	pods := e.pods.active()
	var openers errgroup.Group
	openers.SetLimit(idleOpeners * len(pods))
	for range idleConnections {
		for _, pod := range pods {
			openers.Go(func() error {
				conn, err := dialIdle(ctx, pod.address())
				if err != nil {
					// The replica can close a connection at any time.
					return ctx.Err()
				}
				opened.Add(1)
				clients.Go(func() {
					untilClosed(ctx, conn)
					closed.Add(1)
				})
				return nil
			})
		}
	}
	if err := openers.Wait(); err != nil {
		return "", fmt.Errorf("open idle connections: %w", err)
	}
	if wanted := int64(idleConnections * len(pods)); opened.Load() < wanted/2 {
		return "", fmt.Errorf("only %d of %d connections were opened: check ulimit -n", opened.Load(), wanted)
	}
	err := measure.Pause(ctx, idleFor)
	return fmt.Sprintf("%d were opened to %d replicas, which closed %d", opened.Load(), len(pods), closed.Load()), err
}

// dialIdle returns a connection on which one request was answered.
func dialIdle(ctx context.Context, to string) (net.Conn, error) {
	conn, err := dialTLS(ctx, to)
	if err != nil {
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	// If the request cannot be sent, the response cannot be read either.
	_, _ = io.WriteString(conn, "GET / HTTP/1.1\r\nHost: webhook\r\n\r\n")
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		_ = conn.Close()
		return nil, fmt.Errorf("read the response of a replica: %w", err)
	}
	_ = response.Body.Close()
	return conn, nil
}

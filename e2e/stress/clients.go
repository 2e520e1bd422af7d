package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

func clientFaults() []fault {
	return []fault{
		{name: "900 clients stall on the port of each replica", inject: stall(300, 15*time.Second, time.Second)},
		{
			name:   "500 OSDs of 5 CephClusters are created at once, without addresses for 5 s",
			inject: createAtOnce(100), maxRate: 10, allowUnserved: true, allowRejected: true, long: true,
		},
	}
}

// stall keeps incomplete connections of three kinds open to each replica. A client connects again after the pause.
func stall(each int, during, pause time.Duration) func(context.Context, *environment, *callCounts) error {
	return func(ctx context.Context, e *environment, _ *callCounts) error {
		ctx, end := context.WithTimeout(ctx, during)
		defer end()
		var clients sync.WaitGroup
		for _, pod := range e.pods.active() {
			for _, open := range []func(context.Context, string){stallHandshake, stallInHeader, trickle} {
				for range each {
					clients.Go(func() {
						// The replica can close the connection at any time. Then the client opens another.
						for ctx.Err() == nil {
							open(ctx, pod.address())
							_ = measure.Pause(ctx, pause)
						}
					})
				}
			}
		}
		clients.Wait()
		return nil
	}
}

// stallHandshake connects without a TLS handshake.
func stallHandshake(ctx context.Context, to string) {
	if conn, err := otherClient().DialContext(ctx, "tcp", to); err == nil {
		untilClosed(ctx, conn)
	}
}

func stallInHeader(ctx context.Context, to string) {
	if conn, err := dialTLS(ctx, to); err == nil {
		_, _ = io.WriteString(conn, "POST /mutate-deployment HTTP/1.1\r\nHost: webhook\r\n")
		untilClosed(ctx, conn)
	}
}

// trickle sends one byte of a body at a time.
func trickle(ctx context.Context, to string) {
	conn, err := dialTLS(ctx, to)
	if err != nil {
		return
	}
	defer func() { _ = conn.Close() }()
	_, err = io.WriteString(conn, incompleteRequest(4096))
	for err == nil && measure.Pause(ctx, 200*time.Millisecond) == nil {
		_, err = io.WriteString(conn, " ")
	}
}

// incompleteRequest returns a request with the first byte of its body.
func incompleteRequest(length int) string {
	return fmt.Sprintf("POST /mutate-deployment HTTP/1.1\r\nHost: webhook\r\nContent-Type: application/json\r\n"+
		"Content-Length: %d\r\n\r\n{", length)
}

func dialTLS(ctx context.Context, to string) (net.Conn, error) {
	config := &tls.Config{InsecureSkipVerify: true, NextProtos: []string{"http/1.1"}}
	return (&tls.Dialer{NetDialer: otherClient(), Config: config}).DialContext(ctx, "tcp", to)
}

// otherSources is the number of source addresses of other clients. Together they can reach a replica's total limit of
// connections.
const otherSources = 8

var dialed atomic.Uint32

// otherClient returns a dialer with the next source address of other clients. A replica limits the connections of each
// address, so they must not use 127.0.0.1, which is the address of the API server.
func otherClient() *net.Dialer {
	host := byte(1 + dialed.Add(1)%otherSources)
	return &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 1, host)}}
}

// untilClosed reads until the replica closes the connection or ctx ends.
func untilClosed(ctx context.Context, conn net.Conn) {
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	defer func() { _ = conn.Close() }()
	_, _ = io.Copy(io.Discard, conn)
}

const addressDelay = 5 * time.Second

var atOnceNamespaces = measure.Numbered("rook-at-once", 5)

// createAtOnce creates all OSDs of new clusters at the same moment, and retries each after a second.
func createAtOnce(osds int) func(context.Context, *environment, *callCounts) error {
	return func(ctx context.Context, e *environment, counts *callCounts) error {
		ctx, cancel := context.WithTimeout(ctx, process.HangTimeout)
		defer cancel()
		var all []*traffic
		for _, namespace := range atOnceNamespaces {
			ceph, err := measure.NewCluster(ctx, e.world, namespace, measure.Enabled())
			if err != nil {
				return err
			}
			for id := range osds {
				e.world.MCS.SetFault(ceph.Namespace, measure.OSDName(id), mcsstandin.Fault{Delay: addressDelay})
			}
			all = append(all, &traffic{world: e.world, ceph: ceph})
		}
		writers, writeCtx := errgroup.WithContext(ctx)
		for range osds {
			for _, t := range all {
				writers.Go(func() error {
					id := int(t.osds.Add(1)) - 1
					return measure.Until(writeCtx, time.Second, func() (bool, error) {
						return t.create(writeCtx, id, counts), nil
					})
				})
			}
		}
		if err := writers.Wait(); err != nil {
			return fmt.Errorf("create all OSDs: %w", err)
		}
		return nil
	}
}

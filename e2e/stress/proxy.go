package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"sync/atomic"

	"k8s.io/client-go/util/connrotation"
)

// proxy is a proxy between the replicas and the API server that can close all connections.
type proxy struct {
	listener net.Listener
	to       string

	dialer *connrotation.Dialer
	open   atomic.Int32
}

func startProxy(ctx context.Context, to string) (*proxy, error) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("start the proxy for the API server: %w", err)
	}
	w := &proxy{listener: listener, to: to, dialer: connrotation.NewDialer((&net.Dialer{}).DialContext)}
	context.AfterFunc(ctx, func() { _ = listener.Close(); w.cut() })
	go func() {
		for {
			in, err := listener.Accept()
			if err != nil {
				return
			}
			go w.carry(ctx, in)
		}
	}()
	return w, nil
}

func (w *proxy) address() string { return w.listener.Addr().String() }

// cut closes all connections, and returns their number.
func (w *proxy) cut() int32 {
	defer w.dialer.CloseAll()
	return w.open.Load()
}

func (w *proxy) carry(ctx context.Context, in net.Conn) {
	defer func() { _ = in.Close() }()
	out, err := w.dialer.DialContext(ctx, "tcp", w.to)
	if err != nil {
		return
	}
	defer func() { _ = out.Close() }()
	w.open.Add(1)
	defer w.open.Add(-1)
	done := make(chan struct{}, 2)
	go func() { _, _ = io.Copy(out, in); done <- struct{}{} }()
	go func() { _, _ = io.Copy(in, out); done <- struct{}{} }()
	<-done
}

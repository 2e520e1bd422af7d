package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"syscall"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

const insideFlag = "in-network-namespace"

// runInNetworkNamespace starts this program again in a network namespace, where the simulated daemons can listen at
// any address. The new process inherits a listener of this namespace, through which the user reaches the API server.
func runInNetworkNamespace(ctx context.Context) error {
	// Nothing can be downloaded in the namespace.
	if _, err := assets.CertManagerCRDs(ctx); err != nil {
		return err
	}
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return fmt.Errorf("listen for kubectl: %w", err)
	}
	defer func() { _ = listener.Close() }()
	file, err := listener.File()
	if err != nil {
		return fmt.Errorf("get the socket for kubectl: %w", err)
	}
	cmd := exec.CommandContext(ctx, os.Args[0], append(os.Args[1:], "-"+insideFlag)...)
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	cmd.ExtraFiles = []*os.File{file}
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	process.InNetworkNamespace(cmd)
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("create a network namespace, which needs root or user namespaces: %w", err)
	}
	if err := cmd.Wait(); err != nil && ctx.Err() == nil {
		return fmt.Errorf("run the playground: %w", err)
	}
	return nil
}

// enterNetwork sets up the new network namespace, and returns the inherited listener.
func enterNetwork() (net.Listener, error) {
	if err := process.MakeAllAddressesLocal(); err != nil {
		return nil, fmt.Errorf("set up the network namespace, which needs root or user namespaces: %w", err)
	}
	const firstExtraFile = 3
	file := os.NewFile(firstExtraFile, "listener")
	defer func() { _ = file.Close() }()
	listener, err := net.FileListener(file)
	if err != nil {
		return nil, fmt.Errorf("open the socket for kubectl: %w", err)
	}
	return listener, nil
}

// forward passes each connection of the listener on to the address, until ctx ends.
func forward(ctx context.Context, listener net.Listener, address string) {
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	pass := func(to, from net.Conn) {
		_, _ = io.Copy(to, from)
		_ = to.Close()
	}
	for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
		server, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
		if err != nil {
			_ = client.Close()
			continue
		}
		go pass(client, server)
		go pass(server, client)
	}
}

package main

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
	"github.com/rook-clusterset/rook-clusterset/internal/network/probe"
)

// legacyAddressSize is the size in bytes of an address in the greeting of Ceph's msgr v1: type, nonce and
// sockaddr_storage.
const legacyAddressSize = 4 + 4 + 128

// errNoRoute is the result of a connection to an address that Globalnet has not allocated.
var errNoRoute = errors.New("no route to this address")

// peer is a client in the peer cluster, behind a stand-in of Globalnet's gateway.
type peer struct {
	// addresses has the address that Ceph hands out for each daemon.
	addresses map[string]netip.AddrPort
	// routes leads from the global IP of a Service to the daemon behind that Service.
	routes map[netip.Addr]net.Listener
}

func newPeer(ctx context.Context, cluster *world.Cluster) (*peer, error) {
	p := &peer{addresses: map[string]netip.AddrPort{}, routes: map[netip.Addr]net.Listener{}}
	for id, endpoint := range cluster.Operator.Memory() {
		p.addresses["rook-ceph-mon-"+id] = endpoint
	}
	for id, address := range cluster.Ceph.OSDMap() {
		p.addresses["rook-ceph-osd-"+id] = netip.AddrPortFrom(address, 6801)
	}
	for service, advertised := range p.addresses {
		if globalIP, ok := cluster.World.MCS.GlobalIP(cluster.Namespace, service); ok {
			daemon, err := startDaemon(ctx, advertised)
			if err != nil {
				return nil, fmt.Errorf("listen for the clients of %s: %w", service, err)
			}
			p.routes[globalIP] = daemon
		}
	}
	return p, nil
}

// startDaemon starts a daemon on loopback that greets its clients with the address that it advertises.
func startDaemon(ctx context.Context, advertised netip.AddrPort) (net.Listener, error) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	greeting := append([]byte("ceph v027"), make([]byte, 2*legacyAddressSize)...)
	sockaddr := greeting[len("ceph v027")+8:]
	binary.BigEndian.PutUint16(sockaddr, 2) // AF_INET
	binary.BigEndian.PutUint16(sockaddr[2:], advertised.Port())
	copy(sockaddr[4:], advertised.Addr().AsSlice())
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			_, _ = conn.Write(greeting)
			_ = conn.Close()
		}
	}()
	return listener, nil
}

// connect connects to the address that Ceph hands out for a daemon, and returns the greeting of the daemon there.
func (p *peer) connect(ctx context.Context, name string) (probe.Greeting, error) {
	daemon, ok := p.routes[p.addresses[name].Addr()]
	if !ok {
		return probe.Greeting{}, errNoRoute
	}
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", daemon.Addr().String())
	if err != nil {
		return probe.Greeting{}, err
	}
	defer func() { _ = conn.Close() }()
	greeting, err := io.ReadAll(conn)
	if err != nil {
		return probe.Greeting{}, fmt.Errorf("read the greeting: %w", err)
	}
	return probe.DecodeGreeting(greeting)
}

package main

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"net/netip"

	"github.com/rook-clusterset/rook-clusterset/e2e/world"
	"github.com/rook-clusterset/rook-clusterset/internal/probe"
)

// legacyAddressSize is the size in bytes of an address in the greeting of Ceph's msgr v1: type, nonce and
// sockaddr_storage.
const legacyAddressSize = 4 + 4 + 128

// gateway stands in for Globalnet's gateway. It maps the global IP of a Service to the daemon behind that Service.
type gateway map[netip.Addr]net.Listener

// reachFromPeer connects to each address as a client in the peer cluster does, and reports the daemon that answers. The
// addresses are those that Ceph hands out, so a ClusterIP among them has no route and is an error.
func reachFromPeer(ctx context.Context, cluster *world.Cluster) error {
	addresses := map[string]netip.AddrPort{}
	for id, endpoint := range cluster.Operator.Memory() {
		addresses["rook-ceph-mon-"+id] = endpoint
	}
	for id, address := range cluster.Ceph.OSDMap() {
		addresses["rook-ceph-osd-"+id] = netip.AddrPortFrom(address, 6801)
	}
	routes := gateway{}
	for service, advertised := range addresses {
		if err := routes.add(ctx, cluster, service, advertised); err != nil {
			return err
		}
	}
	for _, service := range []string{"rook-ceph-mon-a", "rook-ceph-osd-0"} {
		greeting, err := routes.dial(ctx, addresses[service])
		if err != nil {
			return fmt.Errorf("connect to %s from the peer cluster: %w", service, err)
		}
		logf("peer cluster: connected to %s at %s, which advertises %s",
			service, addresses[service], greeting.Advertised)
	}
	return nil
}

// add starts a daemon on loopback that greets its clients with the address that it advertises, and routes the global IP
// of the Service to it.
func (g gateway) add(ctx context.Context, cluster *world.Cluster, service string, advertised netip.AddrPort) error {
	globalIP, ok := cluster.World.MCS.GlobalIP(cluster.Namespace, service)
	if !ok {
		return fmt.Errorf("find the global IP of Service %s/%s: there is none", cluster.Namespace, service)
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return fmt.Errorf("listen for the clients of %s: %w", service, err)
	}
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	g[globalIP] = listener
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
	return nil
}

func (g gateway) dial(ctx context.Context, address netip.AddrPort) (probe.Greeting, error) {
	daemon, ok := g[address.Addr()]
	if !ok {
		return probe.Greeting{}, fmt.Errorf("no route to %s", address)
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

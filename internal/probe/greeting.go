package probe

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/netip"
	"time"
)

// bannerV1 is CEPH_BANNER of src/include/msgr.h.
const bannerV1 = "ceph v027"

// greetingSize is how many bytes a daemon sends first by msgr v1.
const greetingSize = len(bannerV1) + 2*legacySize

// Greeting is the first message of a daemon with msgr v1: ProtocolV1::send_server_banner in
// src/msg/async/ProtocolV1.cc.
type Greeting struct {
	// Advertised is the address at which the daemon is known, and the only one for which it serves clients.
	Advertised netip.AddrPort
	Seen       netip.AddrPort
}

// DecodeGreeting reads the banner of msgr v1 and the two addresses behind it.
func DecodeGreeting(b []byte) (Greeting, error) {
	if len(b) < greetingSize || string(b[:len(bannerV1)]) != bannerV1 {
		return Greeting{}, fmt.Errorf("no banner of msgr v1 with two addresses in %d bytes", len(b))
	}
	b = b[len(bannerV1):]
	advertised, err := decodeLegacyAddress([legacySize]byte(b))
	if err != nil {
		return Greeting{}, fmt.Errorf("read the address that the daemon advertises: %w", err)
	}
	seen, err := decodeLegacyAddress([legacySize]byte(b[legacySize:]))
	if err != nil {
		return Greeting{}, fmt.Errorf("read the source address that the daemon sees: %w", err)
	}
	return Greeting{Advertised: advertised, Seen: seen}, nil
}

// Greet returns nil if a Ceph daemon answers at the address within the timeout. Ceph sends its banner first, so Greet
// sends nothing, and the daemon logs nothing.
func Greet(ctx context.Context, endpoint netip.AddrPort, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", endpoint.String())
	if err != nil {
		return err
	}
	return readGreeting(ctx, conn)
}

// readGreeting returns nil if the first bytes are a banner of Ceph, and closes the connection.
func readGreeting(ctx context.Context, conn net.Conn) error {
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	first := make([]byte, len(bannerV2))
	if _, err := io.ReadFull(conn, first); err != nil {
		return fmt.Errorf("wait for the banner of Ceph: %w", err)
	}
	if string(first) != bannerV2 && string(first) != bannerV1[:len(first)] {
		return fmt.Errorf("%w: it sends %q", errNotCeph, first)
	}
	return nil
}

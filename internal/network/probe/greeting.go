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

// greetingSize is the size, in bytes, of the first message that a daemon sends over msgr v1.
const greetingSize = len(bannerV1) + 2*legacySize

// Greeting is the first message of a daemon with msgr v1: ProtocolV1::send_server_banner in
// src/msg/async/ProtocolV1.cc.
type Greeting struct {
	// Advertised is the address under which the daemon is known. Clients can't use the daemon through any other.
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

// Advertised returns the address that the Ceph daemon at the endpoint advertises, or an error if no daemon answers
// within the timeout. On a msgr2 port it returns the zero value, because msgr2 only reveals the address after
// authentication.
//
// Ceph sends its banner first, so Advertised doesn't have to send anything, and doesn't show up in the daemon's log.
func Advertised(ctx context.Context, endpoint netip.AddrPort, timeout time.Duration) (netip.Addr, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", endpoint.String())
	if err != nil {
		return netip.Addr{}, err
	}
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	return readAdvertised(conn)
}

func readAdvertised(conn io.Reader) (netip.Addr, error) {
	received := make([]byte, greetingSize)
	isV1, err := readBanner(conn, received[:len(bannerV2)])
	if err != nil {
		return netip.Addr{}, err
	}
	if !isV1 {
		return netip.Addr{}, nil
	}
	if _, err := io.ReadFull(conn, received[len(bannerV2):]); err != nil {
		return netip.Addr{}, fmt.Errorf("wait for the address that the daemon advertises: %w", err)
	}
	greeting, err := DecodeGreeting(received)
	return greeting.Advertised.Addr(), err
}

// readBanner reads into first, which must be as long as bannerV2, and reports whether the bytes are the start of the
// msgr v1 banner. It returns an error if they don't belong to either protocol.
func readBanner(conn io.Reader, first []byte) (isV1 bool, err error) {
	if _, err := io.ReadFull(conn, first); err != nil {
		return false, fmt.Errorf("wait for the banner of Ceph: %w", err)
	}
	isV1 = string(first) == bannerV1[:len(first)]
	if !isV1 && string(first) != bannerV2 {
		return false, fmt.Errorf("%w: it sends %q", errNotCeph, first)
	}
	return isV1, nil
}

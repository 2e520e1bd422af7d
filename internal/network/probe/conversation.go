package probe

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"syscall"
	"time"
)

// largeFrame is the padding, in bytes, of the frame that tests for MTU problems. It doesn't fit into one packet on any
// path, even with jumbo frames.
const largeFrame = 16 << 10

// Conversation is the result of connecting to one port and starting Ceph's handshake there.
type Conversation struct {
	Endpoint netip.AddrPort
	// Verdict is OK if the daemon answered. Otherwise Problem describes what went wrong.
	Verdict Verdict
	Problem string
	// Protocol is v1 or v2, or empty.
	Protocol string
	// Entity is the type of daemon that answered. Only msgr v2 reveals it.
	Entity Entity
	// Advertised is the address that the daemon advertises. Only msgr v1 reveals it.
	Advertised netip.AddrPort
	// Seen is the address of the client as the daemon sees it.
	Seen netip.AddrPort
}

// Converse connects to a daemon and performs Ceph's handshake up to the point of authentication. The timeout applies to
// each step separately.
func Converse(ctx context.Context, endpoint netip.AddrPort, timeout time.Duration) Conversation {
	dialer := net.Dialer{Timeout: timeout}
	conn, err := dialer.DialContext(ctx, "tcp", endpoint.String())
	if err != nil {
		return Conversation{Endpoint: endpoint}.ended(dialVerdict(ctx, err), err)
	}
	return converse(ctx, conn, endpoint, timeout)
}

// converse performs the handshake on an open connection, and then closes the connection.
func converse(ctx context.Context, conn net.Conn, endpoint netip.AddrPort, timeout time.Duration) Conversation {
	result := Conversation{Endpoint: endpoint, Verdict: OK}
	defer func() { _ = conn.Close() }()
	// Closing the connection ends the current step if the caller cancels.
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	timed := timedConn{conn: conn, timeout: timeout}
	first, err := timed.readBanner()
	switch {
	case err != nil:
	case string(first) == bannerV2:
		err = timed.exchangeV2(&result)
	case bytes.HasPrefix([]byte(bannerV1), first):
		err = timed.readV1(&result, first)
	default:
		err = fmt.Errorf("%w: it sends %q", errNotCeph, first)
	}
	if err != nil {
		return result.ended(handshakeVerdict(ctx, err), err)
	}
	return result
}

func (c Conversation) ended(verdict Verdict, err error) Conversation {
	c.Verdict = verdict
	c.Problem = err.Error()
	return c
}

// errNotCeph means that the answer is not Ceph's protocol.
var errNotCeph = errors.New("this is not Ceph")

// dialVerdict returns the verdict for a connection that couldn't be established.
func dialVerdict(ctx context.Context, err error) Verdict {
	switch {
	case ctx.Err() != nil:
	case errors.Is(err, syscall.ECONNREFUSED):
		return ConnRefused
	case errors.Is(err, syscall.EHOSTUNREACH), errors.Is(err, syscall.ENETUNREACH):
		return NotRouted
	case os.IsTimeout(err):
		return ConnSwallowed
	}
	return CouldNotBeProbed
}

// handshakeVerdict returns the verdict for a handshake that failed after the connection was established.
func handshakeVerdict(ctx context.Context, err error) Verdict {
	switch {
	case ctx.Err() != nil:
		return CouldNotBeProbed
	case errors.Is(err, errNotCeph):
		return OtherServer
	case errors.Is(err, os.ErrDeadlineExceeded), errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF),
		errors.Is(err, syscall.ECONNRESET), errors.Is(err, syscall.EPIPE):
		return NoResponse
	default:
		return CouldNotBeProbed
	}
}

// timedConn wraps a connection and applies a timeout to each read and write.
type timedConn struct {
	conn    net.Conn
	timeout time.Duration
}

// Read implements io.Reader. It always fills b, so that a server can't extend the timeout by sending one byte at a
// time.
func (c timedConn) Read(b []byte) (int, error) {
	if err := c.conn.SetReadDeadline(time.Now().Add(c.timeout)); err != nil {
		return 0, err
	}
	return io.ReadFull(c.conn, b)
}

func (c timedConn) write(b []byte) error {
	if err := c.conn.SetWriteDeadline(time.Now().Add(c.timeout)); err != nil {
		return err
	}
	_, err := c.conn.Write(b)
	return err
}

// readBanner reads enough bytes to tell msgr v1 from v2. A Ceph daemon speaks first, but other servers may wait for the
// client. If nothing arrives, readBanner therefore sends a banner of its own to provoke a response.
func (c timedConn) readBanner() ([]byte, error) {
	first := make([]byte, len(bannerV2))
	half := timedConn{conn: c.conn, timeout: c.timeout / 2}
	n, err := half.Read(first)
	if n == 0 && errors.Is(err, os.ErrDeadlineExceeded) {
		if err := c.write(banner(Features{Supported: revision1, Required: revision1})); err != nil {
			return nil, fmt.Errorf("send a banner to a silent server: %w", err)
		}
		n, err = half.Read(first)
	}
	if n > 0 && err != nil {
		return nil, fmt.Errorf("%w: it only sends %q", errNotCeph, first[:n])
	}
	if err != nil {
		return nil, fmt.Errorf("wait for the banner of Ceph: %w", err)
	}
	return first, nil
}

func (c timedConn) readV1(result *Conversation, first []byte) error {
	result.Protocol = "v1"
	all := make([]byte, greetingSize)
	copy(all, first)
	if _, err := c.Read(all[len(first):]); err != nil {
		return fmt.Errorf("read the rest of the banner of msgr v1: %w", err)
	}
	greeting, err := DecodeGreeting(all)
	if err != nil {
		return fmt.Errorf("%w: %w", errNotCeph, err)
	}
	result.Advertised = greeting.Advertised
	result.Seen = greeting.Seen
	return nil
}

// exchangeV2 exchanges banners and HELLO frames, and then sends a small and a large AUTH_REQUEST, both of which the
// daemon refuses. If it only answers the small one, the network drops full-size packets.
func (c timedConn) exchangeV2(result *Conversation) error {
	result.Protocol = "v2"
	if err := readFeatures(c); err != nil {
		return err
	}
	own := banner(Features{Supported: revision1, Required: revision1})
	if err := c.write(appendHello(own, Hello{Entity: EntityClient, Seen: result.Endpoint})); err != nil {
		return fmt.Errorf("send HELLO: %w", err)
	}
	payload, err := readFrame(c, TagHello)
	if err != nil {
		return fmt.Errorf("read HELLO: %w", err)
	}
	hello, err := DecodeHello(payload)
	if err != nil {
		return fmt.Errorf("%w: %w", errNotCeph, err)
	}
	result.Entity = hello.Entity
	result.Seen = hello.Seen
	if err := c.sendAuthRequest(0); err != nil {
		return fmt.Errorf("send a small frame: %w", err)
	}
	err = c.sendAuthRequest(largeFrame)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		result.Verdict = LargeFramesLost
		result.Problem = fmt.Sprintf("it answers small frames, but not one of %d bytes", largeFrame)
		return nil
	}
	if err != nil {
		return fmt.Errorf("send a frame of %d bytes: %w", largeFrame, err)
	}
	return nil
}

// sendAuthRequest sends an AUTH_REQUEST with the given number of padding bytes, and waits for the daemon to refuse it.
func (c timedConn) sendAuthRequest(padding int) error {
	if err := c.write(appendAuthRequest(nil, padding)); err != nil {
		return err
	}
	_, err := readFrame(c, TagAuthBadMethod)
	return err
}

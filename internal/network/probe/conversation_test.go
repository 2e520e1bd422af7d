package probe

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

const patience = 10 * time.Second

// listening is the address of daemons that are connected without a network.
var listening = netip.MustParseAddrPort("127.0.0.1:6800")

// connect connects to a server without a network.
func connect(handle func(net.Conn)) net.Conn {
	client, server := net.Pipe()
	go func() {
		defer func() { _ = server.Close() }()
		handle(server)
	}()
	return tcpLike{client}
}

// tcpLike accepts a deadline after the peer has closed the connection, as a TCP socket does and net.Pipe doesn't.
type tcpLike struct{ net.Conn }

func (c tcpLike) SetReadDeadline(t time.Time) error {
	_ = c.Conn.SetReadDeadline(t)
	return nil
}

// conversation returns the result of a conversation in virtual time, so that it does not depend on the speed of the
// machine.
func conversation(t *testing.T, handle func(net.Conn)) (result Conversation) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) { result = converse(t.Context(), connect(handle), listening, patience) })
	return result
}

// serve handles each connection with the function, and returns the address.
func serve(t *testing.T, handle func(net.Conn)) netip.AddrPort {
	t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer func() { _ = conn.Close() }()
				handle(conn)
			}()
		}
	}()
	return netip.MustParseAddrPort(listener.Addr().String())
}

// ceph speaks msgr2 as a daemon does, and drops frames that are longer than the limit in bytes.
func ceph(entity Entity, limit int) func(net.Conn) {
	return func(conn net.Conn) {
		l := timedConn{conn: conn, timeout: time.Minute}
		_ = l.write(banner(Features{Supported: 3}))
		if _, err := l.Read(make([]byte, len(bannerV2))); err != nil || readFeatures(l) != nil {
			return
		}
		// Both sides send a HELLO before they read one.
		go func() { _ = l.write(appendHello(nil, Hello{Entity: entity, Seen: listening})) }()
		if _, err := readFrame(l, TagHello); err != nil {
			return
		}
		for {
			payload, err := readFrame(l, TagAuthRequest)
			if err != nil || len(payload) > limit {
				_, _ = io.Copy(io.Discard, conn)
				return
			}
			_ = l.write(appendFrame(nil, TagAuthBadMethod, make([]byte, 16)))
		}
	}
}

// saying returns a server that sends the bytes, and waits until the client disconnects.
func saying(b []byte) func(net.Conn) {
	return func(conn net.Conn) {
		go func() { _, _ = conn.Write(b) }()
		_, _ = io.Copy(io.Discard, conn)
	}
}

func TestConversationIdentifiesTheDaemon(t *testing.T) {
	badHello := appendHello(banner(Features{Supported: 3}),
		Hello{Entity: EntityMon, Seen: netip.MustParseAddrPort("10.0.0.1:1")})
	badHello[len(badHello)-1] ^= 1
	for name, c := range map[string]struct {
		handle  func(net.Conn)
		verdict Verdict
		problem string
	}{
		"a mon":                       {ceph(EntityMon, maxAnswer), OK, ""},
		"a daemon of msgr v1":         {saying(recorded(t, "osd-v1")), OK, ""},
		"a server that sends nothing": {saying(nil), NoResponse, "wait for the banner of Ceph"},
		"a server that closes the connection at once": {func(net.Conn) {}, NoResponse, "wait for the banner of Ceph"},
		"a server that closes the connection during msgr v1": {
			func(c net.Conn) { _, _ = c.Write(recorded(t, "osd-v1")[:100]) }, NoResponse, "msgr v1",
		},
		"a server that stops during msgr v1": {saying(recorded(t, "osd-v1")[:100]), NoResponse, "msgr v1"},
		"msgr v1 with an unknown address family": {
			saying([]byte(bannerV1 + strings.Repeat("\x07", 2*legacySize))), OtherServer, "family",
		},
		"an SSH server":                 {saying([]byte("SSH-2.0-OpenSSH_9.2p1\r\n")), OtherServer, `"SSH-2.0-"`},
		"a server that sends two bytes": {saying([]byte("hm")), OtherServer, `only sends "hm"`},
		"msgr v2 of an old Ceph":        {saying(banner(Features{})), OtherServer, "older than 14.2.11"},
		"a server that stops after the banner of msgr v2": {
			saying(banner(Features{Supported: 3})), NoResponse, "read HELLO",
		},
		"msgr v2 with a wrong checksum": {saying(badHello), OtherServer, "checksum"},
		"msgr v2 with another frame than HELLO": {
			saying(appendFrame(banner(Features{Supported: 3}), TagAuthBadMethod, []byte("x"))), OtherServer,
			"tag 3 instead of 1",
		},
		"a daemon that does not answer small frames": {ceph(EntityMon, 0), NoResponse, "small frame"},
	} {
		t.Run(name, func(t *testing.T) {
			result := conversation(t, c.handle)
			require.Equal(t, c.verdict, result.Verdict, result.Problem)
			require.Contains(t, result.Problem, c.problem)
		})
	}
}

func TestConversationReturnsTheAdvertisedAddress(t *testing.T) {
	result := conversation(t, ceph(EntityOSD, maxAnswer))
	require.Equal(t, "v2", result.Protocol)
	require.Equal(t, EntityOSD, result.Entity)
	require.Equal(t, "127.0.0.1", result.Seen.Addr().String())
	require.False(t, result.Advertised.IsValid())

	result = conversation(t, saying(recorded(t, "osd-v1")))
	require.Equal(t, "v1", result.Protocol)
	require.Zero(t, result.Entity)
	require.Equal(t, "10.9.0.3:6801", result.Advertised.String())
	require.True(t, result.Seen.IsValid())
}

func TestLostLargeFrameIsReported(t *testing.T) {
	result := conversation(t, ceph(EntityMon, 1500))
	require.Equal(t, LargeFramesLost, result.Verdict, result.Problem)
}

func TestServerThatWaitsForTheClientIsNoCeph(t *testing.T) {
	result := conversation(t, func(conn net.Conn) {
		_, _ = conn.Read(make([]byte, 100))
		_, _ = io.WriteString(conn, "HTTP/1.1 400 Bad Request\r\n\r\n")
	})
	require.Equal(t, OtherServer, result.Verdict)
	require.Contains(t, result.Problem, `"HTTP/1.1"`)
}

func TestConnectionRefused(t *testing.T) {
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	endpoint := netip.MustParseAddrPort(listener.Addr().String())
	require.NoError(t, listener.Close())
	require.Equal(t, ConnRefused, Converse(t.Context(), endpoint, time.Minute).Verdict)
}

// TestConnectionTimeout fills the queue of a listener. The kernel then drops packets, as a firewall does.
func TestConnectionTimeout(t *testing.T) {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	require.NoError(t, err)
	t.Cleanup(func() { _ = unix.Close(socket) })
	require.NoError(t, unix.Bind(socket, &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	require.NoError(t, unix.Listen(socket, 0))
	name, err := unix.Getsockname(socket)
	require.NoError(t, err)
	endpoint := netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), uint16(name.(*unix.SockaddrInet4).Port))
	waiting, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", endpoint.String())
	require.NoError(t, err)
	t.Cleanup(func() { _ = waiting.Close() })
	require.Equal(t, ConnSwallowed, Converse(t.Context(), endpoint, 100*time.Millisecond).Verdict)
}

func TestNoResponseAfterTheDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), patience/10)
		defer cancel()
		began := time.Now()
		result := converse(ctx, connect(saying(nil)), listening, patience)
		require.Equal(t, CouldNotBeProbed, result.Verdict)
		require.Equal(t, patience/10, time.Since(began), "the deadline of the context applies")
	})
}

func TestVerdictOfConnectionErrors(t *testing.T) {
	for _, c := range []struct {
		err  error
		want Verdict
	}{
		{syscall.ECONNREFUSED, ConnRefused},
		{syscall.EHOSTUNREACH, NotRouted},
		{syscall.ENETUNREACH, NotRouted},
		{os.ErrDeadlineExceeded, ConnSwallowed},
		{syscall.ETIMEDOUT, ConnSwallowed},
		{syscall.EACCES, CouldNotBeProbed},
		{errors.New("else"), CouldNotBeProbed},
	} {
		require.Equal(t, c.want, dialVerdict(t.Context(), &net.OpError{Op: "dial", Err: c.err}), c.err)
	}
}

func TestResultsHaveTheOrderOfTheTargets(t *testing.T) {
	good := serve(t, ceph(EntityOSD, maxAnswer))
	var targets []Target
	for range 3 * maxConnections {
		targets = append(targets,
			Target{Daemon: "osd", Want: EntityOSD, Address: good.Addr(), Ports: []uint16{good.Port()}})
	}
	targets = append(targets, Target{Daemon: "without"})
	findings := Run(t.Context(), targets, time.Minute)
	require.Len(t, findings, len(targets))
	for _, f := range findings[:len(targets)-1] {
		require.Equal(t, Reached, f.Verdict, f.Description)
	}
	require.Equal(t, NoAddress, findings[len(targets)-1].Verdict)
}

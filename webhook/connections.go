package webhook

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"sync"
)

// connectionLimits are the numbers of open connections. Each needs about 35 KiB.
type connectionLimits struct{ perSource, total int }

// connectionLimitsFor returns limits with which one API server can have all held requests and many others. The
// total is more than the reviews that are decided on at once, whichever API servers send them.
func connectionLimitsFor(maxHeld int) connectionLimits {
	perSource := max(256, 2*maxHeld)
	return connectionLimits{perSource: perSource, total: 2 * perSource}
}

// limitedListener limits the connections of each source address, and of all together. At a limit it closes an old
// connection and not the new one, so that clients which keep connections open cannot lock out an API server.
type limitedListener struct {
	net.Listener
	limits connectionLimits

	mu sync.Mutex
	// bySource has the open connections, first the one that was unused for longest.
	bySource map[netip.Addr][]*connection
	total    int
}

func limitConnections(listener net.Listener, limits connectionLimits) *limitedListener {
	return &limitedListener{Listener: listener, limits: limits, bySource: map[netip.Addr][]*connection{}}
}

// connection is a connection of a limitedListener.
type connection struct {
	net.Conn
	listener *limitedListener
	source   netip.Addr
	// isAnswering is true from the arrival of a whole request to its answer. Such a connection is never closed for
	// another one. The mutex of the listener guards it.
	isAnswering bool
}

// Accept implements net.Listener.
func (l *limitedListener) Accept() (net.Conn, error) {
	for {
		accepted, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		remote, _ := netip.ParseAddrPort(accepted.RemoteAddr().String())
		c := &connection{Conn: accepted, listener: l, source: remote.Addr().Unmap()}
		surplus := l.add(c)
		if surplus != nil {
			_ = surplus.Close()
		}
		if surplus != c {
			return c, nil
		}
	}
}

// add counts a new connection. Above a limit, it returns the connection to close. That is the new one if all others are
// being answered.
func (l *limitedListener) add(c *connection) (surplus *connection) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.bySource[c.source] = append(l.bySource[c.source], c)
	l.total++
	if len(l.bySource[c.source]) > l.limits.perSource {
		return oldestUnused(l.bySource[c.source])
	}
	if l.total <= l.limits.total {
		return nil
	}
	most := 0
	for _, open := range l.bySource {
		if len(open) <= most {
			continue
		}
		if unused := oldestUnused(open); unused != nil {
			surplus, most = unused, len(open)
		}
	}
	return surplus
}

func oldestUnused(open []*connection) *connection {
	if i := slices.IndexFunc(open, func(c *connection) bool { return !c.isAnswering }); i >= 0 {
		return open[i]
	}
	return nil
}

// remove forgets a connection, and returns whether it was open. The caller holds the mutex.
func (l *limitedListener) remove(c *connection) bool {
	i := slices.Index(l.bySource[c.source], c)
	if i < 0 {
		return false
	}
	l.bySource[c.source] = slices.Delete(l.bySource[c.source], i, i+1)
	if len(l.bySource[c.source]) == 0 {
		delete(l.bySource, c.source)
	}
	l.total--
	return true
}

// Close implements net.Conn.
func (c *connection) Close() error {
	c.listener.mu.Lock()
	c.listener.remove(c)
	c.listener.mu.Unlock()
	return c.Conn.Close()
}

// setAnswering sets isAnswering, and makes the connection the one of its source that was used last.
func (c *connection) setAnswering(isAnswering bool) {
	l := c.listener
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.remove(c) {
		c.isAnswering = isAnswering
		l.bySource[c.source] = append(l.bySource[c.source], c)
		l.total++
	}
}

// connectionOf returns the connection below a TLS connection of the server, or nil.
func connectionOf(conn net.Conn) *connection {
	if secured, isTLS := conn.(*tls.Conn); isTLS {
		conn = secured.NetConn()
	}
	c, _ := conn.(*connection)
	return c
}

type connectionKey struct{}

// withConnection is http.Server.ConnContext. It lets markAnswering find the connection of a request.
func withConnection(ctx context.Context, conn net.Conn) context.Context {
	return context.WithValue(ctx, connectionKey{}, connectionOf(conn))
}

// markAnswering protects the connection of a request that has arrived, until its answer is sent.
func markAnswering(r *http.Request) {
	if c, _ := r.Context().Value(connectionKey{}).(*connection); c != nil {
		c.setAnswering(true)
	}
}

// trackState is http.Server.ConnState. A connection counts as used when a request begins and when its answer is sent.
func trackState(conn net.Conn, state http.ConnState) {
	isUse := state == http.StateActive || state == http.StateIdle
	if c := connectionOf(conn); c != nil && isUse {
		c.setAnswering(false)
	}
}

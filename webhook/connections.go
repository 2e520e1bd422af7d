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

// connectionLimits are the maximum numbers of open connections, per source address and in total. Each connection takes
// about 35 KiB.
type connectionLimits struct{ perSource, total int }

// connectionLimitsFor returns limits that let a single API server send all held requests and plenty of others. The
// total leaves that API server all of its connections, even while other sources occupy every review that can be decided
// at once and one more client connects. A higher total would only let more reviews wait, and take memory for them.
func connectionLimitsFor(maxHeld int) connectionLimits {
	perSource := max(256, 2*maxHeld)
	return connectionLimits{perSource: perSource, total: perSource + maxMemory/minCost + 1}
}

// limitedListener limits the number of connections per source address and in total. When a limit is reached, it closes
// an old connection rather than the new one, so that clients can't lock out an API server by keeping connections open.
type limitedListener struct {
	net.Listener
	limits connectionLimits

	mu sync.Mutex
	// bySource holds the open connections of each source address, least recently used first.
	bySource map[netip.Addr][]*connection
	total    int
}

func limitConnections(listener net.Listener, limits connectionLimits) *limitedListener {
	return &limitedListener{Listener: listener, limits: limits, bySource: map[netip.Addr][]*connection{}}
}

// connection is a connection that a limitedListener has accepted.
type connection struct {
	net.Conn
	listener *limitedListener
	source   netip.Addr
	// isAnswering is true from when a request has fully arrived until it has been answered. During that time, the
	// connection is never closed to make room for another. It is guarded by the listener's mutex.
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

// add registers a new connection. If that exceeds a limit, it returns a connection to close: the least recently used
// one of the same source or, for the total limit, of the source with the most connections. That is the new connection
// itself if all others are being answered.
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
			surplus = unused
			most = len(open)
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

// remove unregisters a connection, and returns whether it was registered. The caller must hold the mutex.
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

// setAnswering sets isAnswering, and marks the connection as the most recently used one of its source.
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

// connectionOf returns the connection that underlies one of the server's TLS connections, or nil.
func connectionOf(conn net.Conn) *connection {
	if secured, isTLS := conn.(*tls.Conn); isTLS {
		conn = secured.NetConn()
	}
	c, _ := conn.(*connection)
	return c
}

type connectionKey struct{}

// withConnection is the server's ConnContext hook. It stores the connection in the context for markAnswering.
func withConnection(ctx context.Context, conn net.Conn) context.Context {
	return context.WithValue(ctx, connectionKey{}, connectionOf(conn))
}

// markAnswering keeps a request's connection from being evicted until the response has been sent.
func markAnswering(r *http.Request) {
	if c, _ := r.Context().Value(connectionKey{}).(*connection); c != nil {
		c.setAnswering(true)
	}
}

// trackState is the server's ConnState hook. A connection counts as used when a request starts and when its response
// has been sent.
func trackState(conn net.Conn, state http.ConnState) {
	isUse := state == http.StateActive || state == http.StateIdle
	if c := connectionOf(conn); c != nil && isUse {
		c.setAnswering(false)
	}
}

package migration

import (
	"context"
	"net/netip"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
)

// probeTimeout limits each connection to a mon.
const probeTimeout = 3 * time.Second

// Connect returns nil if a Ceph daemon answers at the address within the timeout, and the address that it advertises.
// Over msgr2 that is invalid, because a daemon does not tell it before the authentication.
type Connect func(ctx context.Context, mon netip.AddrPort, timeout time.Duration) (advertised netip.Addr, err error)

// probe connects to the endpoints at the same time.
func (l *loop) probe(ctx context.Context, endpoints []netip.AddrPort) method.Probes {
	results := make([]method.Probe, len(endpoints))
	var running sync.WaitGroup
	for i, to := range endpoints {
		running.Go(func() { results[i].Advertised, results[i].Err = l.connect(ctx, to, probeTimeout) })
	}
	running.Wait()
	probes := make(method.Probes, len(endpoints))
	for i, to := range endpoints {
		probes[to] = results[i]
	}
	return probes
}

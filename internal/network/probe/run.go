// Package probe tests whether Ceph daemons can be reached at their addresses, typically from a peer cluster, by
// connecting to each one and performing Ceph's handshake up to authentication. It doesn't talk to Kubernetes, so
// finding the daemons and choosing where to connect from is up to its callers.
//
// The protocol is documented in Ceph's sources: doc/dev/msgr2.rst, src/include/msgr.h, src/msg/msg_types.h and, in
// src/msg/async, frames_v2.h, frames_v2.cc, ProtocolV1.cc and ProtocolV2.cc.
package probe

import (
	"context"
	"net/netip"
	"time"

	"golang.org/x/sync/errgroup"
)

// maxConnections is the maximum number of concurrent connections.
const maxConnections = 16

// Run probes every target at each of its ports and returns the findings in the order of the targets. No step of a
// conversation takes longer than the timeout.
func Run(ctx context.Context, targets []Target, timeout time.Duration) []Finding {
	results := make([][]Conversation, len(targets))
	var group errgroup.Group
	group.SetLimit(maxConnections)
	for i, target := range targets {
		results[i] = make([]Conversation, len(target.Ports))
		for j, port := range target.Ports {
			group.Go(func() error {
				results[i][j] = Converse(ctx, netip.AddrPortFrom(target.Address, port), timeout)
				return nil
			})
		}
	}
	// The goroutines never return an error, because a failed connection becomes a finding.
	_ = group.Wait()
	findings := make([][]Finding, len(targets))
	for i, target := range targets {
		findings[i] = Judge(target, results[i])
	}
	return withoutStandbys(targets, findings)
}

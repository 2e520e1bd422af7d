// Package probe checks from a peer cluster whether the mons and OSDs of this one can be reached at their addresses. It
// dials each and speaks Ceph's protocol up to the authentication.
//
// The protocol is documented in Ceph's sources: doc/dev/msgr2.rst, src/include/msgr.h, src/msg/msg_types.h and, in
// src/msg/async, frames_v2.h, frames_v2.cc, ProtocolV1.cc and ProtocolV2.cc.
//
// The package does not use Kubernetes.
package probe

import (
	"context"
	"net/netip"
	"time"

	"golang.org/x/sync/errgroup"
)

// atOnce is how many conversations are held at a time.
const atOnce = 16

// Run probes every target at each of its ports and returns the findings in the order of the targets. No step of a
// conversation takes longer than the timeout.
func Run(ctx context.Context, targets []Target, timeout time.Duration) []Finding {
	results := make([][]Conversation, len(targets))
	var group errgroup.Group
	group.SetLimit(atOnce)
	for i, target := range targets {
		results[i] = make([]Conversation, len(target.Ports))
		for j, port := range target.Ports {
			group.Go(func() error {
				results[i][j] = Converse(ctx, netip.AddrPortFrom(target.Address, port), timeout)
				return nil
			})
		}
	}
	// Failures are findings, and not errors of the group.
	_ = group.Wait()
	findings := make([][]Finding, len(targets))
	for i, target := range targets {
		findings[i] = Judge(target, results[i])
	}
	return withoutStandbys(targets, findings)
}

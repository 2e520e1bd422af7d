package exporter

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// missingAddressDelay is how long an address may be missing before that is reported. One cache can lag behind another,
// so an export can appear Valid before its address is visible.
const missingAddressDelay = 3 * time.Second

// unconfirmedDelay is how long the lookup of a known address may fail before that is reported. It outlasts a lost DNS
// packet and a restart of the MCS implementation.
const unconfirmedDelay = time.Minute

// A known address whose source can't be watched is looked up every minPollInterval, unless the namespace has so many of
// them that the lookups would be less than pollSpacing apart. Even if each of them times out, they then leave some of
// the maxReconciles workers for new daemons.
const (
	minPollInterval = 30 * time.Second
	pollSpacing     = 250 * time.Millisecond
)

// pollInterval returns when to look a daemon's address up again, given how many addresses of the namespace are polled.
// The few mons don't wait for the OSDs, so that a fault that affects all names is noticed soon.
func pollInterval(kind rook.Type, polled int) time.Duration {
	if kind == rook.Mon {
		return minPollInterval
	}
	return max(minPollInterval, time.Duration(polled)*pollSpacing)
}

// The bounds of the delay before a failed lookup is retried. Within them, the delay equals the time for which the
// lookup has been failing.
const (
	minRetryDelay = 5 * time.Second
	maxRetryDelay = time.Minute
)

// resolve looks up the daemon's global IP, and checks that no other daemon advertises it. It returns nil if the daemon
// doesn't have a managed export that is Valid. A failed lookup is part of the resolution, not an error.
func (c clusterReconciler) resolve(ctx context.Context, in input) (*resolution, error) {
	name := in.daemon.Name()
	if !in.export.Managed || in.export.Valid != metav1.ConditionTrue {
		c.state.ForgetFailure(name)
		c.state.SetPolled(name, false)
		return nil, nil
	}
	answer, err := resolver.Resolve(ctx, c.provider, in.lookupRequest())
	refusal := reason.OfSource(err)
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("ask for the global IP of %s/%s: %w", in.daemon.Namespace, name, err)
	}
	holder := ""
	if refusal == nil {
		if holder, err = c.holder(ctx, in, answer); err != nil {
			return nil, err
		}
		refusal = inUse(answer, holder)
	}
	c.metrics.resolved(answer.Source, refusal)
	r := &resolution{answer: answer, refusal: refusal, holder: holder}
	c.schedule(in, r)
	return r, nil
}

// lookupRequest returns the request for the daemon's global IP.
func (in input) lookupRequest() resolver.Request {
	lookup := resolver.Request{
		Namespace: in.daemon.Namespace, Name: in.daemon.Name(), Known: in.export.GlobalIP, New: in.deployment == nil,
	}
	// Apply the same checks to a new mon as admission does, so that the status agrees with what admission decides.
	lookup.Permanent = lookup.New && in.daemon.Type == rook.Mon && !in.export.Advertised.IsValid()
	if !lookup.New && in.daemon.Type == rook.Mon {
		// A known address skips the checks that cost requests to the API server. The few mons can afford them, and so
		// show what would refuse a new daemon, such as a Service network that has grown into the range of global IPs.
		lookup.Known = netip.Addr{}
	}
	if in.service != nil {
		lookup.ClusterIPs = rook.ClusterIPs(in.service)
	}
	return lookup
}

// schedule sets when a lookup is repeated, and whether its failure is too recent to be reported.
func (c clusterReconciler) schedule(in input, r *resolution) {
	name := in.daemon.Name()
	isKnown := in.export.GlobalIP.IsValid()
	if r.refusal == nil {
		c.state.ForgetFailure(name)
	} else {
		failing := in.now.Sub(c.state.Failed(name, in.now))
		r.requeueAfter = min(max(failing, minRetryDelay), maxRetryDelay)
		r.isRecent = failing < missingAddressDelay
		if isKnown {
			r.isRecent = failing < unconfirmedDelay
		}
	}
	// A daemon that waits for its first address keeps the quicker retries.
	isWaiting := r.refusal != nil && !isKnown
	isPolled := r.answer.NeedsPolling() && !isWaiting
	if polled := c.state.SetPolled(name, isPolled); isPolled {
		r.requeueAfter = pollInterval(in.daemon.Type, polled)
	}
}

// holder returns NAMESPACE/NAME of another daemon that advertises the address in the answer, or "" if there is none.
func (c clusterReconciler) holder(ctx context.Context, in input, answer resolver.Answer) (string, error) {
	daemon := in.observed()
	daemon.Export.GlobalIP = answer.IP
	daemon.Export.Refused = ""
	return c.view.InUseBy(ctx, daemon)
}

// inUse returns the reason for refusing an address that holder already advertises, or nil if holder is empty.
func inUse(answer resolver.Answer, holder string) *reason.Reason {
	if holder == "" {
		return nil
	}
	return reason.Errorf(reason.UsedByAnother, "%s says %s, which belongs to %s", answer.Source, answer.IP, holder)
}

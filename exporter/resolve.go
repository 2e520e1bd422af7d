package exporter

import (
	"context"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// missingAddressDelay is how long an address may be missing before that is reported. One cache can lag behind another,
// so an export can appear Valid before its address is visible.
const missingAddressDelay = 3 * time.Second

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
		return nil, nil
	}
	lookup := resolver.Request{
		Namespace: in.daemon.Namespace, Name: name, Known: in.export.GlobalIP, New: in.deployment == nil,
	}
	// Apply the same checks to a new mon as admission does, so that the status agrees with what admission decides.
	lookup.Permanent = lookup.New && in.daemon.Type == rook.Mon && !in.export.Advertised.IsValid()
	if in.service != nil {
		lookup.ClusterIPs = rook.ClusterIPs(in.service)
	}
	answer, err := resolver.Resolve(ctx, c.provider, lookup)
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
	if refusal == nil {
		c.state.ForgetFailure(name)
		return &resolution{answer: answer}, nil
	}
	failing := in.now.Sub(c.state.Failed(name, in.now))
	requeueAfter := min(max(failing, minRetryDelay), maxRetryDelay)
	if in.export.GlobalIP.IsValid() && !isUnverified(refusal.Code) {
		// We already know the address, and any change to its sources triggers a reconcile, so there is no need to poll.
		requeueAfter = 0
	}
	return &resolution{
		answer: answer, refusal: refusal, holder: holder, isRecent: failing < missingAddressDelay,
		requeueAfter: requeueAfter,
	}, nil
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

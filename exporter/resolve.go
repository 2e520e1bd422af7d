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

// earlyFor is how long a missing address is not reported. One cache can be behind another, so an export can be Valid
// before its address arrives.
const earlyFor = 3 * time.Second

// The limits of the delay before the sources are asked again. In between, it is as long as the address has been
// missing.
const (
	minRetryDelay = 5 * time.Second
	maxRetryDelay = time.Minute
)

// resolve asks the sources for the global IP of the daemon. It returns nil if the export is not Valid yet.
func (c clusterReconciler) resolve(ctx context.Context, in input) (*resolution, error) {
	name := in.daemon.Name()
	if !in.export.Managed || in.export.Valid != metav1.ConditionTrue {
		c.state.ForgetFailure(name)
		return nil, nil
	}
	lookup := resolver.Request{
		Namespace: in.daemon.Namespace, Name: name, Known: in.export.GlobalIP, New: in.deployment == nil,
	}
	// The status of a new mon needs the same checks as its admission.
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
		// The address is known, and a change of the sources starts the next reconcile.
		requeueAfter = 0
	}
	return &resolution{
		answer: answer, refusal: refusal, holder: holder, early: failing < earlyFor, requeueAfter: requeueAfter,
	}, nil
}

// holder returns the other daemon that advertises the address, or "".
func (c clusterReconciler) holder(ctx context.Context, in input, answer resolver.Answer) (string, error) {
	daemon := in.observed()
	daemon.Export.GlobalIP = answer.IP
	daemon.Export.Refused = ""
	return c.view.InUseBy(ctx, daemon)
}

// inUse returns the refusal for an address that has a holder, or nil.
func inUse(answer resolver.Answer, holder string) *reason.Reason {
	if holder == "" {
		return nil
	}
	return reason.Errorf(reason.UsedByAnother, "%s says %s, which belongs to %s", answer.Source, answer.IP, holder)
}

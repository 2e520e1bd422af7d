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
func (t clusterReconciler) resolve(ctx context.Context, f input) (*resolution, error) {
	name := f.daemon.Name()
	if !f.export.Managed || f.export.Valid != metav1.ConditionTrue {
		t.state.ForgetFailure(name)
		return nil, nil
	}
	lookup := resolver.Request{
		Namespace: f.daemon.Namespace, Name: name, Known: f.export.GlobalIP, New: f.deployment == nil,
	}
	// The status of a new mon needs the same checks as its admission.
	lookup.Permanent = lookup.New && f.daemon.Type == rook.Mon && !f.export.Advertised.IsValid()
	if f.service != nil {
		lookup.ClusterIPs = rook.ClusterIPs(f.service)
	}
	answer, err := resolver.Resolve(ctx, t.provider, lookup)
	refusal := reason.OfSource(err)
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("ask for the global IP of %s/%s: %w", f.daemon.Namespace, name, err)
	}
	holder := ""
	if refusal == nil {
		if holder, err = t.holder(ctx, f, answer); err != nil {
			return nil, err
		}
		refusal = inUse(answer, holder)
	}
	t.metrics.resolved(answer.Source, refusal)
	if refusal == nil {
		t.state.ForgetFailure(name)
		return &resolution{answer: answer}, nil
	}
	failing := f.now.Sub(t.state.Failed(name, f.now))
	requeueAfter := min(max(failing, minRetryDelay), maxRetryDelay)
	if f.export.GlobalIP.IsValid() && !isUnverified(refusal.Code) {
		// The address is known, and a change of the sources starts the next reconcile.
		requeueAfter = 0
	}
	return &resolution{
		answer: answer, refusal: refusal, holder: holder, early: failing < earlyFor, requeueAfter: requeueAfter,
	}, nil
}

// holder returns the other daemon that advertises the address, or "".
func (t clusterReconciler) holder(ctx context.Context, f input, answer resolver.Answer) (string, error) {
	daemon := f.observed()
	daemon.Export.GlobalIP = answer.IP
	daemon.Export.Refused = ""
	return t.view.InUseBy(ctx, daemon)
}

// inUse returns the refusal for an address that has a holder, or nil.
func inUse(answer resolver.Answer, holder string) *reason.Reason {
	if holder == "" {
		return nil
	}
	return reason.Errorf(reason.UsedByAnother, "%s says %s, which is that of %s", answer.Source, answer.IP, holder)
}

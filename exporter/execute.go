package exporter

import (
	"cmp"
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/runtime"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/report"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// ensure lets the provider make its writes. An object of another owner is reported, and not tried again before
// something changes.
func (c clusterReconciler) ensure(ctx context.Context, in input) (resolver.Result, error) {
	return c.callProvider(ctx, in, in.wantsExport())
}

// withdrawIfHarmful lets the provider delete an export that isn't kept up, if it has the address of a mon. That can't
// happen with a provider that chooses the addresses itself.
func (c clusterReconciler) withdrawIfHarmful(ctx context.Context, in input) error {
	if !in.export.Managed || in.cluster.Provider.ChoosesAddresses {
		return nil
	}
	_, err := c.callProvider(ctx, in, false)
	return err
}

func (c clusterReconciler) callProvider(ctx context.Context, in input, isWanted bool) (resolver.Result, error) {
	leader := &resolver.Leader{Objects: in.objects(), Now: in.now, Enqueue: c.Enqueue, MonAt: c.view.MonAt}
	leader.Read = func(ctx context.Context, daemon rook.Daemon, from resolver.Freshness) (resolver.Objects, error) {
		other, err := c.gather(ctx, from, daemon)
		return other.objects(), err
	}
	if in.resolution != nil {
		leader.Answer = in.resolution.answer.IP
		leader.InUseBy = in.resolution.holder
	}
	result, err := c.provider.Ensure(ctx,
		resolver.Need{Cluster: in.cluster, Daemon: in.daemon, IsWanted: isWanted, Leader: leader})
	if refusal, isRefused := errors.AsType[*reason.Reason](err); isRefused {
		return resolver.Result{Event: *refusal, KeepsRecord: true}, nil
	}
	if err == nil && result.IsPostponed {
		err = errPostponed
	}
	return result, err
}

// execute does a step. The annotation comes last, so that its denial does not keep a new address out of the record.
func (c clusterReconciler) execute(ctx context.Context, in input, s step) error {
	switch err := c.write(ctx, in, s); {
	case errors.Is(err, errOutdated):
		return nil
	case err != nil:
		return err
	}
	for _, n := range s.notes {
		c.record(ctx, in.daemon.Name(), n)
	}
	if s.ask {
		return c.ensurer.ask(ctx, in.deployment)
	}
	return nil
}

// errOutdated means that a step was not carried out because the cache is behind. Its next change starts another
// reconcile.
var errOutdated = errors.New("the cache is outdated")

func (c clusterReconciler) write(ctx context.Context, in input, s step) error {
	if s.forgetsMon(in) {
		// The address of a mon cannot be restored once its record lacks it.
		if err := c.verifyMissing(ctx, in); err != nil {
			return err
		}
	}
	if s.record != nil {
		if err := c.store.SetRecord(ctx, in.daemon, *s.record); err != nil {
			return err
		}
	}
	if !s.release {
		return nil
	}
	return c.release(ctx, in)
}

// verifyMissing returns errOutdated if the API server has the daemon, or another export of it, although the cache lacks
// them.
func (c clusterReconciler) verifyMissing(ctx context.Context, in input) error {
	if in.live {
		return nil
	}
	latest, err := c.view.Uncached().Daemon(ctx, in.daemon)
	if err != nil {
		return err
	}
	if latest.Deployment != nil || latest.Export.UID != in.export.UID {
		return errOutdated
	}
	if in.daemon.Type != rook.Mon {
		return nil
	}
	endpoints, err := c.view.Uncached().MonEndpoints(ctx, in.daemon.Namespace)
	if monlist.Listed(endpoints)[in.daemon.ID].IsValid() {
		return errOutdated
	}
	return err
}

func (c clusterReconciler) release(ctx context.Context, in input) error {
	if err := c.verifyMissing(ctx, in); err != nil {
		return err
	}
	if err := c.provider.Release(ctx, in.daemon.Key(), in.export); err != nil {
		return err
	}
	if err := c.store.SetRecord(ctx, in.daemon, inventory.Record{}); err != nil {
		return err
	}
	c.metrics.orphans.WithLabelValues(in.daemon.Namespace).Inc()
	return nil
}

// record logs a note and creates an event on the CephCluster. The event recorder counts an event that repeats and
// does not write it each time. If there is no CephCluster, the event is on the export of the daemon.
func (c clusterReconciler) record(ctx context.Context, daemon string, n note) {
	logf.FromContext(ctx).Info(n.text(), "reason", n.code, "daemon", daemon)
	if n.common != "" {
		daemon = ""
	}
	var about runtime.Object = report.ClusterReference(c.cluster)
	related := report.ExportReference(c.cluster, daemon)
	if c.cluster.Name == "" && related != nil {
		about, related = related, nil
	}
	report.Event(c.events, about, related, n.code, cmp.Or(n.action, "Export"), cmp.Or(n.common, n.text()))
}

func (c clusterReconciler) recordNews(ctx context.Context, daemon string, notes []note) {
	if !c.state.HasNews(notes) {
		return
	}
	for _, n := range notes {
		c.record(ctx, daemon, n)
	}
}

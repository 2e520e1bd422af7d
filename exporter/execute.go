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
func (t clusterReconciler) ensure(ctx context.Context, f input) (resolver.Result, error) {
	leader := &resolver.Leader{Objects: f.objects(), Now: f.now, Enqueue: t.Enqueue}
	leader.Read = func(ctx context.Context, daemon rook.Daemon, from resolver.Freshness) (resolver.Objects, error) {
		other, err := t.gather(ctx, from, daemon)
		return other.objects(), err
	}
	if f.resolution != nil {
		leader.Answer = f.resolution.answer.IP
		leader.InUseBy = f.resolution.holder
	}
	result, err := t.provider.Ensure(ctx,
		resolver.Need{Cluster: f.cluster, Daemon: f.daemon, IsWanted: f.wantsExport(), Leader: leader})
	if refusal, isRefused := errors.AsType[*reason.Reason](err); isRefused {
		return resolver.Result{Event: *refusal, KeepsRecord: true}, nil
	}
	if err == nil && result.IsPostponed {
		err = errPostponed
	}
	return result, err
}

// execute does a step. The annotation comes last, so that its denial does not keep a new address out of the record.
func (t clusterReconciler) execute(ctx context.Context, f input, s step) error {
	switch err := t.write(ctx, f, s); {
	case errors.Is(err, errOutdated):
		return nil
	case err != nil:
		return err
	}
	for _, n := range s.notes {
		t.record(ctx, f.daemon.Name(), n)
	}
	if s.ask {
		return t.ensurer.ask(ctx, f.deployment)
	}
	return nil
}

// errOutdated means that a step was not carried out because the cache is behind. Its next change starts another
// reconcile.
var errOutdated = errors.New("the cache is outdated")

func (t clusterReconciler) write(ctx context.Context, f input, s step) error {
	if s.forgetsMon(f) {
		// The address of a mon cannot be restored once its record lacks it.
		if err := t.verifyMissing(ctx, f); err != nil {
			return err
		}
	}
	if s.record != nil {
		if err := t.store.SetRecord(ctx, f.daemon, *s.record); err != nil {
			return err
		}
	}
	if !s.release {
		return nil
	}
	return t.release(ctx, f)
}

// verifyMissing returns errOutdated if the API server has the daemon, or another export of it, although the cache lacks
// them.
func (t clusterReconciler) verifyMissing(ctx context.Context, f input) error {
	if f.live {
		return nil
	}
	latest, err := t.view.Uncached().Daemon(ctx, f.daemon)
	if err != nil {
		return err
	}
	if latest.Deployment != nil || latest.Export.UID != f.export.UID {
		return errOutdated
	}
	if f.daemon.Type != rook.Mon {
		return nil
	}
	endpoints, err := t.view.Uncached().MonEndpoints(ctx, f.daemon.Namespace)
	if monlist.Listed(endpoints)[f.daemon.ID].IsValid() {
		return errOutdated
	}
	return err
}

func (t clusterReconciler) release(ctx context.Context, f input) error {
	if err := t.verifyMissing(ctx, f); err != nil {
		return err
	}
	if err := t.provider.Release(ctx, f.daemon.Key(), f.export); err != nil {
		return err
	}
	if err := t.store.SetRecord(ctx, f.daemon, inventory.Record{}); err != nil {
		return err
	}
	t.metrics.orphans.WithLabelValues(f.daemon.Namespace).Inc()
	return nil
}

// record logs a note and creates an event on the CephCluster. The event recorder counts an event that repeats and
// does not write it each time. If there is no CephCluster, the event is on the export of the daemon.
func (t clusterReconciler) record(ctx context.Context, daemon string, n note) {
	logf.FromContext(ctx).Info(n.text(), "reason", n.code, "daemon", daemon)
	if n.common != "" {
		daemon = ""
	}
	var about runtime.Object = report.ClusterReference(t.cluster)
	related := report.ExportReference(t.cluster, daemon)
	if t.cluster.Name == "" && related != nil {
		about, related = related, nil
	}
	report.Event(t.events, about, related, n.code, cmp.Or(n.action, "Export"), cmp.Or(n.common, n.text()))
}

func (t clusterReconciler) recordNews(ctx context.Context, daemon string, notes []note) {
	if !t.state.HasNews(notes) {
		return
	}
	for _, n := range notes {
		t.record(ctx, daemon, n)
	}
}

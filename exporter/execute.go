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

// execute does a step. It reports a refusal (*reason.Reason) and does not retry it before something changes.
func (t clusterReconciler) execute(ctx context.Context, f input, s step) error {
	err := t.write(ctx, f, s)
	if err == nil {
		for _, n := range s.notes {
			t.record(ctx, f.daemon.Name(), n)
		}
		err = t.update(ctx, f, s)
	}
	if refusal, ok := errors.AsType[*reason.Reason](err); ok {
		t.record(ctx, f.daemon.Name(), note{code: refusal.Code, subject: f.daemon.String(), detail: refusal.Detail})
		return nil
	}
	if errors.Is(err, errOutdated) {
		return nil
	}
	return err
}

// update changes existing objects of a daemon. It comes last, so that its denial does not keep a new address out of the
// record.
func (t clusterReconciler) update(ctx context.Context, f input, s step) error {
	if s.apply != nil && !s.appliesFirst(f) {
		if err := t.ensurer.services.Apply(ctx, s.apply); err != nil {
			return err
		}
	}
	if s.maintain {
		if err := t.provider.Allocator.Allocate(ctx, f.daemon, t.cluster); err != nil {
			return err
		}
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
	if err := t.adopt(ctx, f, s.adopt); err != nil {
		return err
	}
	if s.forgetsMon(f) {
		// The address of a mon cannot be restored once its record lacks it.
		if err := t.verifyMissing(ctx, f); err != nil {
			return err
		}
	}
	if s.appliesFirst(f) {
		if err := t.ensurer.services.Apply(ctx, s.apply); err != nil {
			return err
		}
	}
	if s.create {
		if err := t.create(ctx, f.daemon); err != nil {
			return err
		}
	}
	if s.record != nil {
		if err := t.view.Store.SetRecord(ctx, f.daemon, *s.record); err != nil {
			return err
		}
	}
	if s.remove.isEmpty() {
		return nil
	}
	return t.remove(ctx, f, s)
}

func (t clusterReconciler) create(ctx context.Context, daemon rook.Daemon) error {
	if t.provider.Allocator != nil {
		return t.provider.Allocator.Allocate(ctx, daemon, t.cluster)
	}
	return t.provider.Ensure(ctx, daemon.Key())
}

func (t clusterReconciler) adopt(ctx context.Context, f input, ofRook objects) error {
	if ofRook.service {
		if err := t.ensurer.adoptService(ctx, f.service); err != nil {
			return err
		}
	}
	if adopter, adopts := t.provider.Provider.(resolver.Adopter); adopts && ofRook.export {
		return adopter.Adopt(ctx, f.daemon.Key(), f.export)
	}
	return nil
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

func (t clusterReconciler) remove(ctx context.Context, f input, s step) error {
	if err := t.verifyMissing(ctx, f); err != nil {
		return err
	}
	// The export comes last, so that a failed removal is repeated.
	if s.remove.service {
		if err := t.ensurer.services.Remove(ctx, f.service); err != nil {
			return err
		}
	}
	if err := t.provider.Release(ctx, f.daemon.Key(), f.export); err != nil {
		return err
	}
	if err := t.view.Store.SetRecord(ctx, f.daemon, inventory.Record{}); err != nil {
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
	related := report.ExportReference(t.provider, t.cluster, daemon)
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

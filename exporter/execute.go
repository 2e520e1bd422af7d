package exporter

import (
	"cmp"
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/runtime"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/report"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// ensure lets the provider create or repair the daemon's export. If an object that belongs to someone else is in the
// way, that is reported as an event and isn't retried until something changes.
func (c clusterReconciler) ensure(ctx context.Context, in input) (resolver.Result, error) {
	return c.callProvider(ctx, in, in.wantsExport())
}

// withdrawIfHarmful lets the provider delete an export that we no longer maintain if it has been given a mon's address.
// That can't happen with a provider that chooses the addresses itself.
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
		other, err := c.readInput(ctx, from, daemon)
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

// execute carries out a step: it stores the record, releases the export, emits the events and marks the OSD for an
// update, as far as the step asks for each. The mark comes last, so that a denied annotation can't prevent a new
// address from being recorded.
func (c clusterReconciler) execute(ctx context.Context, in input, s step) error {
	switch err := c.write(ctx, in, s); {
	case errors.Is(err, errOutdated):
		return nil
	case err != nil:
		return err
	}
	for _, n := range s.events {
		c.emit(ctx, in.daemon.Name(), n)
	}
	if s.markForUpdate {
		return c.ensurer.markForUpdate(ctx, in.deployment)
	}
	return nil
}

// errOutdated means that a step was abandoned because it was based on a stale cache. There is no need to requeue,
// because the cache triggers another reconcile when it catches up.
var errOutdated = errors.New("the cache is outdated")

func (c clusterReconciler) write(ctx context.Context, in input, s step) error {
	if s.dropsMonAddress(in) {
		// Once a mon's address is gone from its record it can't be restored, so don't rely on the cache alone.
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

// verifyMissing confirms with the API server that the daemon is really gone. It returns errOutdated if the daemon has a
// Deployment, is listed in the mon endpoints, or has a different export from the cached one.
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

// release deletes the export of a daemon that is gone, and then clears its record.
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

// emit logs an event and records it on the CephCluster, or on the daemon's export if there is no CephCluster. Repeating
// an event is cheap, because the recorder counts repetitions instead of writing each one.
func (c clusterReconciler) emit(ctx context.Context, daemon string, n clusterEvent) {
	logf.FromContext(ctx).Info(n.text(), "reason", n.code, "daemon", daemon)
	if n.summary != "" {
		daemon = ""
	}
	var about runtime.Object = report.ClusterReference(c.cluster)
	related := report.ExportReference(c.cluster, daemon)
	if c.cluster.Name == "" && related != nil {
		about = related
		related = nil
	}
	report.Event(c.events, about, related, n.code, cmp.Or(n.action, "Export"),
		advice.Text{Words: cmp.Or(n.summary, n.text())})
}

// emitIfChanged emits the events for the namespace as a whole, unless they are the same as last time.
func (c clusterReconciler) emitIfChanged(ctx context.Context, daemon string, events []clusterEvent) {
	if !c.state.SetEvents(events) {
		return
	}
	for _, n := range events {
		c.emit(ctx, daemon, n)
	}
}

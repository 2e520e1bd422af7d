package migration

import (
	"maps"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/report"
)

// progress is what was published about a cluster's migration in the status, the metrics and the events.
type progress struct {
	cluster   string
	daemon    string
	code      reason.Code
	action    string
	text      string
	command   advice.Command
	since     time.Time
	remaining map[rook.Type]int
}

// status converts the progress to its form in the status of CephClusterAddresses.
func (p progress) status(message string) v1alpha1.MigrationStatus {
	status := v1alpha1.MigrationStatus{
		Reason: p.code, Message: reason.Shorten(message, reason.MaxDetail), Daemon: p.daemon, Since: kube.Time(p.since),
		Command: p.command.Stored(),
	}
	for _, count := range p.remaining {
		status.Remaining += count
	}
	return status
}

// publish reports a step in the metrics and the status. If it differs from the previous step, publish also logs it and
// creates an event on the CephCluster.
func (l *loop) publish(in method.Input, step method.Step, why reason.Reason) {
	l.publishAs(in, step, why, "Migrate")
}

// publishDenial is like publish, for a step whose write the API server has denied.
func (l *loop) publishDenial(in method.Input, step method.Step, denial inventory.Denial) {
	l.publishAs(in, step, denial.State(in.Namespace), denial.Action())
}

// publishAs implements publish and publishDenial. action becomes the action of the event.
func (l *loop) publishAs(in method.Input, step method.Step, why reason.Reason, action string) {
	now := progress{code: why.Code, action: action, since: in.Now, remaining: MakePlan(in).Count()}
	if step.Daemon.ID != "" {
		now.daemon = step.Daemon.Name()
	}
	if in.Cluster != nil {
		now.cluster = in.Cluster.Name
	}
	if change, m := changeUnderWay(in); m != nil {
		now.since = change.Since
	}
	l.mu.Lock()
	before := l.published[in.Namespace]
	same := before.code == now.code && before.daemon == now.daemon && before.action == now.action
	if same {
		now.since = before.since
	}
	text := in.Describe(step, why)
	now.text, now.command = text, why.Command
	l.published[in.Namespace] = now
	l.mu.Unlock()
	// A change of the message alone isn't worth a status write, except during a move and these waits, whose details an
	// admin follows.
	waits := []reason.Code{reason.MonHostSpreading, reason.NodeAway, reason.CannotStart, reason.DaemonUnreachable}
	detailsMatter := in.Move != nil || slices.Contains(waits, why.Code)
	hasNews := before.command != now.command || detailsMatter && before.text != text
	if !same || hasNews || !maps.Equal(before.remaining, now.remaining) {
		l.store.SetMigrationStatus(in.Namespace, now.status(text))
	}
	if same || needsNoEvent(before.code, why.Code) {
		return
	}
	l.log.Info(text, "reason", why.Code, "namespace", in.Namespace)
	report.Event(l.events, report.ClusterReference(*in.Cluster),
		report.ExportReference(*in.Cluster, now.daemon), why.Code, action, why.Advised(text))
}

// needsNoEvent reports whether a change of the reason goes without an event. Reasons that don't belong to the migration
// have events elsewhere, and completion isn't news in a cluster that had nothing to migrate.
func needsNoEvent(before, code reason.Code) bool {
	isDone := code == reason.MigrationDone || code == reason.RollbackDone
	wasNeverMigrating := isDone && !before.Is(reason.Migration)
	return !code.Is(reason.Migration) || wasNeverMigrating
}

var (
	stepDesc = prometheus.NewDesc("rook_clusterset_migration_step_timestamp_seconds",
		"Start of the current step of a migration; reason is what is done or waited for.",
		[]string{
			"namespace",
			"cluster", // the name of the CephCluster
			"daemon",  // the name of its Deployment; empty for the whole cluster
			"reason",  // the code of the step, or of what blocks it
		}, nil)
	remainingDesc = prometheus.NewDesc("rook_clusterset_migration_remaining_daemons",
		"Number of daemons that still have to be migrated to their global IPs.",
		[]string{
			"namespace",
			"cluster", // the name of the CephCluster
			"type",    // mds, mgr, mon, osd
		}, nil)
)

// Describe implements prometheus.Collector.
func (*loop) Describe(descs chan<- *prometheus.Desc) {
	descs <- stepDesc
	descs <- remainingDesc
}

// Collect implements prometheus.Collector. Only the leader publishes progress, so the other pod has no samples.
func (l *loop) Collect(metrics chan<- prometheus.Metric) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for namespace, t := range l.published {
		gauge := func(desc *prometheus.Desc, value float64, labels ...string) {
			metrics <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value,
				append([]string{namespace, t.cluster}, labels...)...)
		}
		gauge(stepDesc, float64(t.since.Unix()), t.daemon, string(t.code))
		for _, kind := range rook.Types() {
			gauge(remainingDesc, float64(t.remaining[kind]), string(kind))
		}
	}
}

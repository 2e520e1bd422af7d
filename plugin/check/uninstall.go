package check

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/manager"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
)

// UninstallPage describes the results of Uninstall.
const UninstallPage = advice.Docs + "operate/operations.md"

// Uninstall returns the state that only rook-clusterset ends, and the daemons that still need it. After the
// uninstallation, the remedies are the commands that clean up.
func Uninstall(ctx context.Context, e *Env, o cluster.Installation) Report {
	var report Report
	if o.IsUninstalled && o.HasWebhooks {
		report = append(report, uninstallResult("webhooks", outcome.Fail(advice.DeleteWebhooks().After("Delete them"),
			"rook-clusterset is gone but its webhooks remain, so the API server rejects Rook's changes")))
	}
	all, err := readRemains(ctx, e)
	if err != nil {
		return append(report, uninstallResult("uninstall", unknown(err)))
	}
	for _, r := range all {
		report = slices.Concat(report, r.steps(o.IsUninstalled), r.dependents(o.IsUninstalled),
			agentRemains(ctx, e, r.Namespace, o.IsUninstalled))
	}
	if len(report) > 0 {
		return report
	}
	return Report{uninstallResult("uninstall", outcome.Pass("nothing depends on rook-clusterset"))}
}

func uninstallResult(name string, found outcome.Outcome) Result {
	return Result{Check: name, Outcome: found, Link: UninstallPage + "#check-what-remains"}
}

// remains is what rook-clusterset has begun or created in a namespace.
type remains struct {
	method.Input
	// managed are the resources that have managed objects.
	managed []string
	// hasBudget is true if the PodDisruptionBudget of a migration exists.
	hasBudget bool
}

// readRemains reads only namespaces that are enabled or have a CephCluster, so that other users cannot block an
// uninstallation.
func readRemains(ctx context.Context, e *Env) ([]remains, error) {
	if err := e.DiscoverKinds(); err != nil {
		return nil, err
	}
	withCluster, err := cluster.Namespaces(ctx, e.Namespace, e.View.ClusterNamespaces)
	if err != nil {
		return nil, err
	}
	enabled, err := cluster.Namespaces(ctx, e.Namespace, e.View.EnabledNamespaces)
	if err != nil {
		return nil, err
	}
	var all []remains
	for _, namespace := range sets.List(sets.New(withCluster...).Insert(enabled...)) {
		input, err := migration.ReadInput(ctx, e.View, namespace, manager.MigrationSettings(e.Settings), e.Now)
		if err != nil {
			return nil, err
		}
		managed, err := managedResources(ctx, e, namespace)
		if err != nil {
			return nil, err
		}
		mon, err := migration.ReadBudget(ctx, e.Client, namespace)
		if err != nil {
			return nil, err
		}
		all = append(all, remains{Input: input, managed: managed, hasBudget: mon != ""})
	}
	return all, nil
}

// managedResources returns the resources of which a namespace has objects that rook-clusterset created.
func managedResources(ctx context.Context, e *Env, namespace string) (resources []string, _ error) {
	managed := []client.ListOption{client.InNamespace(namespace), client.MatchingLabels{v1alpha1.ManagedLabel: "true"}}
	for _, kind := range e.Resolver.Kinds() {
		// The other kinds of a provider are sources, which it only reads.
		if !kind.Needed {
			continue
		}
		exports, err := kube.Reader{Objects: e.Client, Installed: e.Installed}.List(ctx, kind.GroupKind, managed...)
		if err != nil {
			return nil, err
		}
		if len(exports) > 0 {
			resources = append(resources, kind.Plural+"."+kind.Group)
		}
	}
	services := &corev1.ServiceList{}
	if err := e.Client.List(ctx, services, managed...); err != nil {
		return nil, kube.Failed(err, "list the managed Services")
	}
	if len(services.Items) > 0 {
		resources = append(resources, "services")
	}
	return resources, nil
}

// isMoving returns whether a move has not ended. The uninstallation deletes the MonMove, and then only Rook's
// objects show it.
func (r remains) isMoving() bool {
	return r.Move != nil || slices.ContainsFunc(r.Daemons, func(d inventory.Daemon) bool {
		differs := d.Listed.IsValid() && d.Address.IsValid() && d.Listed != d.Address
		isHalfMoved := differs && len(r.managed) > 0
		return d.HasLostMove() || isHalfMoved
	})
}

// steps returns the step of a migration that the leader is still working on. Where no leader continues one, because the
// namespace is disabled or rook-clusterset is uninstalled, it returns what the step has left behind.
func (r remains) steps(isUninstalled bool) (report Report) {
	if step, why := migration.StepUnderWay(r.Input); why.Code != "" && !isUninstalled {
		return Report{uninstallResult("step", outcome.Fail(advice.Status(r.Namespace).After("Wait for it to finish"),
			"a step of the migration is under way in namespace %s: %s", r.Namespace, r.Describe(step, why)))}
	}
	if r.RookMemory.MonRestarts.NeedsFinal {
		report = append(report, uninstallResult("mon-restarts", outcome.Fail(
			"Let the migration finish. If you can't, restart each mon except the newest yourself "+
				"("+advice.Docs+"set-up/migration.md#restart-mons-by-hand).",
			"mons in namespace %s were replaced, and Ceph can lose writes until the others have restarted",
			r.Namespace)))
	}
	remedy := func(manual advice.Text) advice.Text {
		switch {
		case r.IsUnnamed:
			return reason.NoRights.Remedy(r.Namespace, "")
		case !isUninstalled && !r.Enabled:
			return advice.Say(
				"Enable the namespace again, so that rook-clusterset can finish the current step.")
		case !isUninstalled:
			return advice.LabelNamespace(r.Namespace, v1alpha1.MigrateLabel, "false").
				After("Suspend the migration, and wait until the current step has finished")
		case r.isMoving():
			// A reconcile of Rook can start the mon at another address than the monmap has.
			return advice.Say(
				"Install rook-clusterset again, and don't restart any mon until status reports a healthy namespace.")
		}
		return manual
	}
	if r.isMoving() {
		report = append(report, uninstallResult("move",
			outcome.Fail(remedy(advice.Text{}), "a mon in namespace %s hasn't finished its move", r.Namespace)))
	}
	for _, mon := range r.Daemons {
		if mon.Daemon.Type != rook.Mon || !mon.Rollout.ScaledByMigration || mon.Rollout.Replicas > 0 {
			continue
		}
		name := mon.Daemon.Name()
		do := remedy(advice.StartDaemon(r.Namespace, name).After("Start it"))
		if mon.Rollout.Skipped {
			do = advice.Say("An admin has protected this mon with the label %s. Start it when that work is done.",
				rook.SkipReconcileLabel)
		}
		if r.IsLeftBehind(mon) {
			// No leader starts or deletes it.
			do = advice.DeleteDaemon(r.Namespace, name).After("Rook has replaced this mon, so delete it")
		}
		report = append(report, uninstallResult("stopped-mon",
			outcome.Fail(do, "a migration has scaled Deployment %s/%s to 0", r.Namespace, name)))
	}
	if r.hasBudget {
		do := advice.Say(
			"Wait until all mons are in quorum. rook-clusterset then deletes the budget.")
		if isUninstalled || r.IsUnnamed {
			do = advice.DeleteMonBudget(r.Namespace).After("When all mons are in quorum, delete it")
		}
		report = append(report, uninstallResult("budget", outcome.Fail(do,
			"a migration has left PodDisruptionBudget %s/%s, which keeps you from draining nodes with mons",
			r.Namespace, v1alpha1.MonBudgetName)))
	}
	if r.Cluster != nil && r.Cluster.Paused() {
		name := r.Cluster.Name
		manual := advice.ResumeRook(r.Namespace, name).After("Let Rook reconcile again")
		report = append(report, uninstallResult("pause", outcome.Fail(remedy(manual),
			"a migration has paused Rook's reconciles of CephCluster %s/%s", r.Namespace, name)))
	}
	return report
}

// isHandedBack returns whether Rook's multiClusterService uses the exports of the mons and OSDs. They can still have
// our labels, but they must not be deleted.
func (r remains) isHandedBack() bool {
	c := r.ClusterOrSettings()
	return c.NativeMultiCluster && c.Provider.Name != v1alpha1.ProviderRange
}

// atGlobalIPs returns the names of the daemons that advertise another address than Rook gives them. It uses neither
// records nor ranges, because the uninstallation deletes both.
func (r remains) atGlobalIPs() (names []string) {
	if r.ClusterOrSettings().NativeMultiCluster && len(r.managed) == 0 {
		return nil
	}
	for _, d := range r.Daemons {
		isExportedByRook := d.Daemon.Type == rook.Mon || d.Daemon.Type == rook.OSD
		if r.isHandedBack() && isExportedByRook {
			continue
		}
		isMonAtClusterIP := d.Daemon.Type == rook.Mon && slices.Contains(d.ClusterIPs, d.Address)
		isOfRook := isMonAtClusterIP || d.Rollout.HostNetwork || d.Floating
		// Without its Deployment, a listed mon comes back at the listed address.
		comesBack := !d.Deployed && d.Listed.IsValid() && !slices.Contains(d.ClusterIPs, d.Listed)
		usesOurAddress := d.Address.IsValid() && !isOfRook
		willUseOurAddress := comesBack && len(r.managed) > 0
		if usesOurAddress || willUseOurAddress {
			names = append(names, d.Daemon.Name())
		}
	}
	return names
}

// dependents returns the daemons that need rook-clusterset. Only without them, it returns what can be deleted.
func (r remains) dependents(isUninstalled bool) (report Report) {
	mgrsWait := !r.RookMemory.MonHost.Written.IsZero() && !r.RookMemory.MonHost.MgrsRestarted
	if r.RookMemory.Stale() || mgrsWait {
		report = append(report, uninstallResult("old-addresses", outcome.Warn(
			advice.Status(r.Namespace).After("Wait until they are updated. To see the progress, run"),
			"Rook's operator or a mgr still has old addresses of the mons in namespace %s", r.Namespace)))
	}
	if names := r.atGlobalIPs(); len(names) > 0 {
		do := "Move these daemons back to ClusterIPs (" + UninstallPage + "#going-back-to-clusterips). Until then, " +
			"keep their ServiceExports and Services. An MDS or a mgr also needs the rook-clusterset image to start."
		if r.isHandedBack() {
			do = "Rook's multiClusterService doesn't export these daemons. Disable the namespace, and wait until " +
				"Rook has updated them (" + reason.TakeoverPage + "). Until then, they need the rook-clusterset " +
				"image to start."
		}
		return append(report, uninstallResult("daemons", outcome.Warn(do,
			"these daemons in namespace %s advertise global IPs: %s", r.Namespace, strings.Join(names, ", "))))
	}
	if r.isMoving() {
		return report
	}
	if len(r.managed) > 0 && !r.isHandedBack() {
		resources := strings.Join(r.managed, ",")
		do := advice.Say(
			"Run this check again after the uninstallation. It then prints the command that deletes them.")
		if isUninstalled {
			do = advice.DeleteManaged(r.Namespace, resources).After("Delete them")
		}
		report = append(report, uninstallResult("exports",
			outcome.Warn(do, "namespace %s has managed objects that no daemon uses: %s", r.Namespace, resources)))
	}
	if isUninstalled && r.Enabled && r.Cluster != nil {
		report = append(report, uninstallResult("label", outcome.Warn(
			advice.LabelNamespace(r.Namespace, v1alpha1.EnabledLabel, "false").After("Disable it"),
			"namespace %s is still enabled, so a new installation can start a migration", r.Namespace)))
	}
	return report
}

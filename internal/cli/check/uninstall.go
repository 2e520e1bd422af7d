package check

import (
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/outcome"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// UninstallPage describes the results of Uninstall.
const UninstallPage = "https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/uninstall.md"

// UninstallOptions select what Uninstall reports.
type UninstallOptions struct {
	// IsUninstalled is true if the Deployment of the manager is gone, and HasWebhooks if its webhooks remain.
	IsUninstalled, HasWebhooks bool
	// OnlySteps limits the report to unfinished steps of a migration, which needs only the rights of the Helm hook.
	OnlySteps bool
}

// Uninstall returns the state that only rook-clusterset ends, and the daemons that still need it. After the
// uninstallation, the remedies are the commands that clean up.
func Uninstall(ctx context.Context, e *Env, o UninstallOptions) Report {
	var report Report
	if o.IsUninstalled && o.HasWebhooks {
		report = append(report, uninstallResult("webhooks", outcome.Fail(advice.DeleteWebhooks().After("Delete them"),
			"the webhooks remain without a replica, so the API server denies writes of Rook")))
	}
	all, err := readRemains(ctx, e, o.OnlySteps)
	if err != nil {
		return append(report, uninstallResult("uninstall", unknown(err)))
	}
	for _, r := range all {
		// Only the snapshot shows whether a step can be ended by hand.
		report = slices.Concat(report, r.steps(o.IsUninstalled && !o.OnlySteps), r.dependents(o.IsUninstalled))
	}
	switch {
	case len(report) > 0:
		return report
	case o.OnlySteps:
		return Report{uninstallResult("uninstall", outcome.Pass("no step of a migration is under way"))}
	}
	return Report{uninstallResult("uninstall", outcome.Pass("nothing needs rook-clusterset"))}
}

func uninstallResult(name string, found outcome.Outcome) Result {
	return Result{Check: name, Outcome: found, Link: UninstallPage + "#check-what-remains"}
}

// remains is what rook-clusterset has begun or created in a namespace.
type remains struct {
	namespace string
	// paused are names of CephClusters, and stopped are those of Deployments of mons.
	paused, stopped []string
	// hasMove is true for a MonMove that the leader follows, and hasLostMove for an unconfirmed move without one.
	hasMove, hasLostMove bool

	// The other fields are empty with UninstallOptions.OnlySteps.
	snapshot        inventory.Snapshot
	hasOldAddresses bool
	// managed are the resources that have managed objects.
	managed []string
}

// readRemains reads only namespaces that are enabled or have a CephCluster, so that other users cannot block an
// uninstallation.
func readRemains(ctx context.Context, e *Env, onlySteps bool) ([]*remains, error) {
	if err := e.DiscoverKinds(); err != nil {
		return nil, err
	}
	namespaces, err := Namespaces(ctx, e.Namespace, e.View.ClusterNamespaces)
	if err != nil {
		return nil, err
	}
	if !onlySteps {
		enabled, err := Namespaces(ctx, e.Namespace, e.View.EnabledNamespaces)
		if err != nil {
			return nil, err
		}
		namespaces = append(namespaces, enabled...)
	}
	slices.Sort(namespaces)
	var all []*remains
	for _, namespace := range slices.Compact(namespaces) {
		r := &remains{namespace: namespace}
		err := r.readSteps(ctx, e)
		if err == nil && !onlySteps {
			err = r.readDependents(ctx, e)
		}
		if err != nil {
			return nil, err
		}
		all = append(all, r)
	}
	return all, nil
}

func (r *remains) readSteps(ctx context.Context, e *Env) error {
	kinds, in := kube.Reader{Objects: e.Client, Installed: e.Installed}, client.InNamespace(r.namespace)
	clusters, err := kinds.List(ctx, kube.CephCluster, in)
	if err != nil {
		return err
	}
	for i := range clusters {
		if cluster := inventory.ReadCluster(&clusters[i]); cluster.Paused() {
			r.paused = append(r.paused, cluster.Name)
		}
	}
	mons := &appsv1.DeploymentList{}
	if err := e.Client.List(ctx, mons, in, client.MatchingLabels{rook.AppLabel: rook.MonApp}); err != nil {
		return fmt.Errorf("list the Deployments of mons: %w", err)
	}
	moves, err := kinds.List(ctx, v1alpha1.MonMoveKind.GroupKind(), in)
	if err != nil {
		return err
	}
	byID := map[string]*appsv1.Deployment{}
	for i := range mons.Items {
		deployment := &mons.Items[i]
		mon := inventory.Observed{Rollout: inventory.ReadRollout(deployment)}
		mon.Daemon, _ = rook.Identify(deployment)
		mon.Address, _ = rook.Address(deployment)
		byID[mon.Daemon.ID] = deployment
		r.hasLostMove = r.hasLostMove || mon.HasLostMove()
		if mon.Rollout.ScaledByMigration && mon.Rollout.Replicas == 0 {
			r.stopped = append(r.stopped, deployment.Name)
		}
	}
	for i := range moves {
		if move := inventory.ReadMove(&moves[i]); move != nil && move.Author(byID[move.Mon]) != inventory.ForeignMove {
			r.hasMove = true
		}
	}
	return nil
}

func (r *remains) readDependents(ctx context.Context, e *Env) (err error) {
	if r.snapshot, err = e.View.Snapshot(ctx, r.namespace); err != nil {
		return err
	}
	memory, err := e.View.RookMemory(ctx, r.namespace)
	if err != nil {
		return err
	}
	mgrsWait := !memory.MonHost.Written.IsZero() && !memory.MonHost.MgrsRestarted
	r.hasOldAddresses = memory.Stale() || mgrsWait

	managed := []client.ListOption{
		client.InNamespace(r.namespace), client.MatchingLabels{v1alpha1.ManagedLabel: "true"},
	}
	for _, kind := range e.Resolver.Kinds() {
		// The other kinds of a provider are sources, which it only reads.
		if !kind.Needed {
			continue
		}
		exports, err := kube.Reader{Objects: e.Client, Installed: e.Installed}.List(ctx, kind.GroupKind, managed...)
		if err != nil {
			return err
		}
		if len(exports) > 0 {
			r.managed = append(r.managed, kind.Plural+"."+kind.Group)
		}
	}
	services := &corev1.ServiceList{}
	if err := e.Client.List(ctx, services, managed...); err != nil {
		return fmt.Errorf("list the managed Services: %w", err)
	}
	if len(services.Items) > 0 {
		r.managed = append(r.managed, "services")
	}
	return nil
}

// isMoving returns whether a move has not ended. The uninstallation deletes the MonMove, and then only Rook's
// objects show it.
func (r *remains) isMoving() bool {
	return r.hasMove || r.hasLostMove || slices.ContainsFunc(r.snapshot.Daemons, func(d inventory.Daemon) bool {
		differs := d.Listed.IsValid() && d.Address.IsValid() && d.Listed != d.Address
		return d.HasLostMove() || (differs && len(r.managed) > 0)
	})
}

// steps returns the unfinished steps of a migration. byHand is true if no leader will end them.
func (r *remains) steps(byHand bool) (report Report) {
	remedy := func(manual string) string {
		switch {
		case !byHand && r.isMoving() && !r.hasMove:
			// A suspended migration would not repeat the move.
			return advice.Status(r.namespace).After("Wait until the leader has confirmed the address of the mon")
		case !byHand:
			return advice.LabelNamespace(r.namespace, v1alpha1.MigrateLabel, "false").
				After("Suspend the migration, and wait until the leader has ended its step")
		case r.isMoving():
			// A reconcile of Rook can start the mon at another address than the monmap has.
			return "Install rook-clusterset again, and restart no mon until status is healthy."
		}
		return manual
	}
	if r.isMoving() {
		report = append(report, uninstallResult("move",
			outcome.Fail(remedy(""), "a mon in namespace %s is between two addresses", r.namespace)))
	}
	for _, name := range r.stopped {
		do := remedy(advice.StartDaemon(r.namespace, name).After("Start it"))
		if slices.ContainsFunc(r.snapshot.Daemons, func(d inventory.Daemon) bool {
			return d.Daemon.Name() == name && r.snapshot.IsLeftBehind(d)
		}) {
			// No leader starts or deletes it.
			do = advice.DeleteDaemon(r.namespace, name).After("Rook has replaced this mon, so delete it")
		}
		report = append(report, uninstallResult("stopped-mon",
			outcome.Fail(do, "a migration has scaled Deployment %s/%s to 0", r.namespace, name)))
	}
	for _, name := range r.paused {
		manual := advice.ResumeRook(r.namespace, name).After("Let Rook reconcile again")
		report = append(report, uninstallResult("pause", outcome.Fail(remedy(manual),
			"a migration has paused Rook's reconciles of CephCluster %s/%s", r.namespace, name)))
	}
	return report
}

// atGlobalIPs returns the names of the daemons that advertise another address than Rook gives them. It uses neither
// records nor ranges, because the uninstallation deletes both.
func (r *remains) atGlobalIPs() (names []string) {
	if r.snapshot.ClusterOrSettings().NativeMultiCluster && len(r.managed) == 0 {
		return nil
	}
	for _, d := range r.snapshot.Daemons {
		isMonAtClusterIP := d.Daemon.Type == rook.Mon && slices.Contains(d.ClusterIPs, d.Address)
		isOfRook := isMonAtClusterIP || d.Rollout.HostNetwork || d.Floating
		// Without its Deployment, a listed mon comes back at the listed address.
		comesBack := !d.Deployed && d.Listed.IsValid() && !slices.Contains(d.ClusterIPs, d.Listed)
		if (d.Address.IsValid() && !isOfRook) || (comesBack && len(r.managed) > 0) {
			names = append(names, d.Daemon.Name())
		}
	}
	return names
}

// dependents returns the daemons that need rook-clusterset. Only without them, it returns what can be deleted.
func (r *remains) dependents(isUninstalled bool) (report Report) {
	if r.hasOldAddresses {
		report = append(report, uninstallResult("old-addresses", outcome.Warn(
			advice.Status(r.namespace).After("Wait until the leader has renewed them. See what it waits for"),
			"Rook's operator or a mgr still has old addresses of the mons in namespace %s", r.namespace)))
	}
	if names := r.atGlobalIPs(); len(names) > 0 {
		return append(report, uninstallResult("daemons", outcome.Warn(
			"Go back to ClusterIPs (docs/uninstall.md). Until then, keep the exports and Services of these daemons, "+
				"and for an MDS or mgr the image of rook-clusterset.",
			"these daemons in namespace %s advertise global IPs: %s", r.namespace, strings.Join(names, ", "))))
	}
	if r.isMoving() {
		return report
	}
	if len(r.managed) > 0 {
		resources := strings.Join(r.managed, ",")
		do := "Run this check again after the uninstallation. It then prints the command that deletes them."
		if isUninstalled {
			do = advice.DeleteManaged(r.namespace, resources).After("Delete them")
		}
		report = append(report, uninstallResult("exports",
			outcome.Warn(do, "namespace %s has managed objects that no daemon uses: %s", r.namespace, resources)))
	}
	if isUninstalled && r.snapshot.Enabled && r.snapshot.Cluster != nil {
		report = append(report, uninstallResult("label", outcome.Warn(
			advice.UnlabelNamespace(r.namespace, v1alpha1.EnabledLabel).After("Remove the label"),
			"namespace %s is still enabled, so a new installation can start a migration", r.namespace)))
	}
	return report
}

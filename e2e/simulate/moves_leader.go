package main

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/go-logr/logr"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
)

// controllers has the controller of the migration and the queue of the status, for one leader.
type controllers struct {
	leader    *leader
	migration reconcile.TypedReconciler[string]
	// isMigrationDue and isStatusDue are set by a change, and requeueAt by the last reconcile.
	isMigrationDue, isStatusDue bool
	requeueAt                   time.Time
	// nextStatus is the earliest time for the next write of the status.
	nextStatus time.Time
}

func (m *moveRun) newControllers() *controllers {
	r := m.replicas[m.leading]
	c := &controllers{leader: r.leader, isMigrationDue: true, isStatusDue: true}
	r.store.OnChange(func(string) { c.isMigrationDue, c.isStatusDue = true, true })
	c.migration = migration.NewReconciler(migration.Options{
		View: r.view, Store: r.store, Writer: migrationClient{writer: productWriter{world: m.world}},
		Live: live{store: m.store, down: &m.apiServerDown}, Events: eventRecorder{world: m.world}, Log: logr.Discard(),
		Settings: method.DefaultSettings, Connect: m.connect, Now: func() time.Time { return m.now },
		WriteStatus: func(ctx context.Context, namespace string) error {
			err := r.leader.writer.Write(ctx, namespace)
			if apierrors.IsConflict(err) {
				// The product would wait for its cache in real time.
				r.catchUp(m.rules.main[addressesKind], m.store.version)
				err = r.leader.writer.Write(ctx, namespace)
			}
			return err
		},
	})
	return c
}

// stepOfControllers runs the due reconciles of the leader in a random order. The other replica leads after a crash.
func (m *moveRun) stepOfControllers(ctx context.Context) {
	if m.now.Before(m.noLeaderUntil) {
		return
	}
	if m.controllers == nil || m.controllers.leader != m.leader() {
		m.controllers = m.newControllers()
	}
	steps := []func(context.Context){m.stepOfExporter, m.stepOfStatus, m.stepOfMigration}
	for _, i := range m.rng.Perm(len(steps)) {
		if !m.hasLeaderCrashed {
			steps[i](asActor(ctx, actorLeader))
		}
	}
	if m.hasLeaderCrashed {
		m.hasLeaderCrashed = false
		m.loseLeader(ctx)
	}
}

func (m *moveRun) stepOfExporter(ctx context.Context) {
	if m.rng.IntN(2) == 0 {
		return
	}
	for _, to := range m.leader().pending() {
		m.leader().reconcile(ctx, to)
	}
}

func (m *moveRun) stepOfStatus(ctx context.Context) {
	c := m.controllers
	if !c.isStatusDue || m.now.Before(c.nextStatus) {
		return
	}
	c.isStatusDue, c.nextStatus = false, m.now.Add(m.between(0, 50*time.Second))
	if err := c.leader.writer.Write(ctx, movesNamespace); err != nil {
		c.isStatusDue = true
	}
}

func (m *moveRun) stepOfMigration(ctx context.Context) {
	c := m.controllers
	if !c.isMigrationDue && (c.requeueAt.IsZero() || m.now.Before(c.requeueAt)) {
		return
	}
	if m.subject == ofMons && !m.hasBegun() && m.rng.IntN(6) > 0 {
		// Between two moves the leader is slow, which saves reconciles that only wait.
		return
	}
	c.isMigrationDue, c.requeueAt = false, time.Time{}
	result, err := c.migration.Reconcile(ctx, movesNamespace)
	if err != nil {
		m.logf("the migration fails: %v", err)
		result.RequeueAfter = time.Second
	}
	if result.RequeueAfter > 0 {
		c.requeueAt = m.now.Add(result.RequeueAfter)
	}
}

var errLeaderCrashed = errors.New("the leader has crashed")

// failsWrite returns the error of a write of rook-clusterset that a fault prevents. The leader can crash before any
// write, or right after it.
func (m *moveRun) failsWrite(ctx context.Context, o client.Object) error {
	if kindOf(o) == m.refusedKind && m.now.Before(m.refusedUntil) {
		return apierrors.NewInternalError(errors.New("a webhook does not answer"))
	}
	if actorOf(ctx) != actorLeader {
		return nil
	}
	if m.hasLeaderCrashed {
		return errLeaderCrashed
	}
	// Most writes are those of the status.
	odds := 20
	if kindOf(o) == addressesKind {
		odds = 100
	}
	if !m.faulty || m.rng.IntN(odds) > 0 {
		return nil
	}
	m.hasLeaderCrashed = true
	m.faults["leader crashed at a write"]++
	if m.rng.IntN(2) == 0 {
		m.logf("the leader crashes after it writes %s", describe(o))
		return nil
	}
	m.logf("the leader crashes before it writes %s", describe(o))
	return errLeaderCrashed
}

// migrationClient is the client of the migration. It only writes, and each dry run succeeds.
type migrationClient struct {
	client.Client
	writer productWriter
}

func (c migrationClient) Create(ctx context.Context, o client.Object, opts ...client.CreateOption) error {
	if len((&client.CreateOptions{}).ApplyOptions(opts).DryRun) > 0 {
		return nil
	}
	return c.writer.Create(ctx, o)
}

func (c migrationClient) Patch(
	ctx context.Context, o client.Object, patch client.Patch, opts ...client.PatchOption,
) error {
	if len((&client.PatchOptions{}).ApplyOptions(opts).DryRun) > 0 {
		return nil
	}
	return c.writer.Patch(ctx, o, patch)
}

func (c migrationClient) Update(ctx context.Context, o client.Object, _ ...client.UpdateOption) error {
	return c.writer.Update(ctx, o)
}

func (c migrationClient) Delete(ctx context.Context, o client.Object, opts ...client.DeleteOption) error {
	return c.writer.Delete(ctx, o, opts...)
}

// SubResource returns the subresources scale and eviction.
func (c migrationClient) SubResource(string) client.SubResourceClient {
	return subresourceWriter{writer: c.writer}
}

type subresourceWriter struct {
	client.SubResourceClient
	writer productWriter
}

func (s subresourceWriter) Patch(
	ctx context.Context, o client.Object, patch client.Patch, opts ...client.SubResourcePatchOption,
) error {
	if len((&client.SubResourcePatchOptions{}).ApplyOptions(opts).DryRun) > 0 {
		return nil
	}
	body, err := patch.Data(o)
	if err != nil {
		return err
	}
	var scale autoscalingv1.Scale
	if err := json.Unmarshal(body, &scale); err != nil {
		return err
	}
	return s.writer.write(ctx, o, func(ctx context.Context, _ client.Client) error {
		w, key := s.writer.world, client.ObjectKeyFromObject(o)
		stored, exists := w.store.get(deploymentKind, key).(*appsv1.Deployment)
		if !exists || stored.ResourceVersion != scale.ResourceVersion {
			return conflict(deploymentKind, key.Name, "it was changed")
		}
		scaled := stored.DeepCopy()
		scaled.Spec.Replicas = &scale.Spec.Replicas
		scaled.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: v1alpha1.Manager, Subresource: "scale"}}
		w.api.replace(ctx, deploymentKind, key, stored, scaled)
		return nil
	})
}

// Create evicts the pod of a mon. No mgr has a pod.
func (s subresourceWriter) Create(
	ctx context.Context, o, _ client.Object, opts ...client.SubResourceCreateOption,
) error {
	if len((&client.SubResourceCreateOptions{}).ApplyOptions(opts).DryRun) > 0 {
		return nil
	}
	return s.writer.write(ctx, o, func(context.Context, client.Client) error {
		m := s.writer.world.moves
		for _, p := range m.pods {
			if p.name == o.GetName() {
				m.logf("the leader evicts pod %s", p.name)
				m.faults[countedEvictions]++
				m.checkQuorumRemains(p.mon)
				m.checkCanStart(monPrefix + p.mon)
				if m.isUnderOurBudget(p) {
					m.violate("the leader evicts pod %s, which its own budget covers", p.name)
				}
				p.isOutdated = true
			}
		}
		return nil
	})
}

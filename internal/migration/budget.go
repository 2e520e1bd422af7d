package migration

import (
	"context"
	"fmt"
	"slices"

	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Rook's own PodDisruptionBudget only counts the pods that exist. While a mon is scaled to 0 or between two pods, it
// would therefore let a drain evict a second mon. The leader closes this gap with a budget of its own, which forbids
// evicting any of the other mons. The mon that is being restarted is exempt, because some steps evict it, and a pod
// that is covered by two budgets can't be evicted at all.

// ExemptMon returns the ID of the mon that the leader's budget has to exempt during the step, or "" if there shouldn't
// be a budget. current is the mon that the existing budget exempts, or "" if there isn't one.
func ExemptMon(in method.Input, step method.Step, current string) string {
	stopped, isStopped := stoppedMon(in)
	switch isManaged := in.SkipReason().Code == ""; {
	case in.Cluster == nil:
	case restartsMon(step):
		return step.Daemon.ID
	case isManaged && in.Move != nil && moveNeedsBudget(in):
		return in.Move.Mon
	case isManaged && isStopped:
		return stopped.Daemon.ID
	case current != "" && !isBackInQuorum(in, current):
		return current
	}
	return ""
}

// stoppedMon returns the mon that this or an earlier leader has scaled to 0.
func stoppedMon(in method.Input) (inventory.Daemon, bool) {
	return inventory.Find(in.Mons(), func(mon inventory.Daemon) bool {
		isByLeader := mon.Rollout.ScaledByMigration || mon.Export.Migration.UnderWay()
		return mon.Stopped && isByLeader
	})
}

// moveNeedsBudget reports whether the moving mon is about to restart, or hasn't rejoined the quorum yet. in.Move must
// not be nil.
func moveNeedsBudget(in method.Input) bool {
	return isAboutToMove(in) || !isBackInQuorum(in, in.Move.Mon)
}

// isAboutToMove reports whether a move is about to restart its mon. A reversed move doesn't count, because it can wait
// a long time for its restart, and would block drains all the while. in.Move must not be nil.
func isAboutToMove(in method.Input) bool {
	return !in.Move.IsReturn() && slices.ContainsFunc(in.Mons(), func(mon inventory.Daemon) bool {
		return mon.Move != nil && mon.Address != mon.Move.To
	})
}

func restartsMon(step method.Step) bool { return step.Restarts() && step.Daemon.Type == rook.Mon }

// isBackInQuorum reports whether the mon with this ID, or its replacement, has rejoined the quorum. It ignores all
// other daemons, because a drain that has evicted them must be able to finish.
func isBackInQuorum(in method.Input, id string) bool {
	mons := in.Mons()
	if len(mons) == 0 {
		return true
	}
	mon, exists := inventory.Find(mons, func(d inventory.Daemon) bool { return d.Daemon.ID == id })
	if !exists {
		mon = mons[len(mons)-1]
	}
	// It takes a moment for an eviction to show in the Deployment's status.
	changed := in.ChangedAt(mon)
	if evicted := in.PastOrZero(in.RookMemory.MonRestarts.Evicted.Time); evicted.After(changed) {
		changed = evicted
	}
	if method.StatusOld(in, mon).Code != "" {
		return mon.Rollout.Available && in.Now.Sub(changed) > method.MaxStatusAge
	}
	isInQuorum := in.Health.HasQuorum(in.Now) || slices.Contains(in.Health.Quorum, mon.Daemon.ID)
	return mon.Rollout.Available && isInQuorum && in.Health.Checked.After(changed.Add(in.Settings.Settle))
}

// newBudget returns a PodDisruptionBudget that forbids evicting any mon except the one with the given ID.
func newBudget(cluster inventory.Cluster, mon string) *policyv1.PodDisruptionBudget {
	return &policyv1.PodDisruptionBudget{
		Namespace: cluster.Namespace, Name: v1alpha1.MonBudgetName, Labels: v1alpha1.ManagedLabels(),
		OwnerReferences: []metav1.OwnerReference{inventory.ControlledBy(cluster)},
		Spec: policyv1.PodDisruptionBudgetSpec{
			MaxUnavailable: new(intstr.FromInt32(0)),
			Selector: &metav1.LabelSelector{
				MatchLabels: map[string]string{rook.AppLabel: rook.MonApp},
				MatchExpressions: []metav1.LabelSelectorRequirement{
					{Key: rook.DaemonIDLabel, Operator: metav1.LabelSelectorOpNotIn, Values: []string{mon}},
				},
			},
		},
	}
}

// ReadBudget returns the ID of the mon that the leader's PodDisruptionBudget exempts, or "" if the namespace doesn't
// have that budget. It returns "unknown" if another client has changed the budget's selector.
func ReadBudget(ctx context.Context, live client.Reader, namespace string) (string, error) {
	budget, err := kube.Get(ctx, live, namespace, v1alpha1.MonBudgetName, budgetKind, &policyv1.PodDisruptionBudget{})
	if err != nil {
		return "", err
	}
	if budget == nil || !v1alpha1.IsManaged(budget.Labels) {
		return "", nil
	}
	if s := budget.Spec.Selector; s != nil && len(s.MatchExpressions) == 1 && len(s.MatchExpressions[0].Values) == 1 {
		return s.MatchExpressions[0].Values[0], nil
	}
	return "unknown", nil
}

const budgetKind = "PodDisruptionBudget"

// readBudget refreshes l.budgets for the namespace. Only the leader creates the budget, so once it knows that there
// isn't one, it doesn't have to ask the API server again.
func (l *loop) readBudget(ctx context.Context, namespace string) error {
	if mon, isKnown := l.budgets[namespace]; isKnown && mon == "" {
		return nil
	}
	mon, err := ReadBudget(ctx, l.reader, namespace)
	if err != nil {
		delete(l.budgets, namespace)
		return err
	}
	l.budgets[namespace] = mon
	return nil
}

// setBudget replaces the budget with one that exempts the given mon. If mon is "", it only deletes the budget.
func (l *loop) setBudget(ctx context.Context, in method.Input, mon string) error {
	current, isKnown := l.budgets[in.Namespace]
	if !isKnown {
		if err := l.readBudget(ctx, in.Namespace); err != nil {
			return err
		}
		current = l.budgets[in.Namespace]
	}
	if current == mon {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, method.StepTimeout)
	defer cancel()
	// A request that fails may still have taken effect, so the budget counts as unknown until all writes have
	// succeeded.
	delete(l.budgets, in.Namespace)
	var err error
	if current != "" {
		meta := metav1.ObjectMeta{Namespace: in.Namespace, Name: v1alpha1.MonBudgetName}
		err = client.IgnoreNotFound(l.writer.Client.Delete(ctx, &policyv1.PodDisruptionBudget{ObjectMeta: meta}))
	}
	if err == nil && mon != "" {
		err = l.writer.Client.Create(ctx, newBudget(*in.Cluster, mon), client.FieldOwner(v1alpha1.Manager))
	}
	if err != nil {
		return fmt.Errorf("write %s %s/%s: %w", budgetKind, in.Namespace, v1alpha1.MonBudgetName,
			inventory.DeniedWrite(budgetKind, v1alpha1.MonBudgetName, err))
	}
	l.budgets[in.Namespace] = mon
	return nil
}

// releaseBudgetOfDisabled deletes the budget of a namespace that was disabled in the middle of a step, as soon as the
// mon is back in quorum. It reports whether the budget is still needed.
func (l *loop) releaseBudgetOfDisabled(ctx context.Context, namespace string) (bool, error) {
	if !l.view.IsNamed(namespace) {
		return false, nil
	}
	if err := l.readBudget(ctx, namespace); err != nil {
		return false, err
	}
	if l.budgets[namespace] == "" {
		return false, nil
	}
	in, err := ReadInput(ctx, l.live, namespace, l.settings, l.now())
	if err != nil {
		return false, err
	}
	mon := ExemptMon(in, method.Step{}, l.budgets[namespace])
	return mon != "", l.setBudget(ctx, in, mon)
}

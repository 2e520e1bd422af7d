package status

import (
	"context"
	"fmt"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
)

// migrationNotes returns the remedy for a blocked migration. If the diagnosis has found a problem, it returns what the
// next step waits for, unless the diagnosis already says so.
func migrationNotes(e cluster.Examined, p *progress) []advice.Text {
	if _, isTakeover := e.Takeover(); isTakeover || !e.Enabled || p.isQuiet() {
		return nil
	}
	if p != nil && p.course == blocked {
		return []advice.Text{
			advice.Say("%s: %s", e.Namespace, e.Published.Why().Remedy(e.Namespace, e.Published.Daemon)),
		}
	}
	plan := migration.MakePlan(e.Input)
	hasWork := len(plan.Daemons) > 0 || plan.Next.Daemon.ID != ""
	if !hasWork || hasFinding(e, plan.Why.Code) {
		return nil
	}
	return []advice.Text{advice.Say("%s: %s", e.Namespace, nextStep(e.Input, plan, e.Published))}
}

// driftNotes returns whether the move method can repair a mon that has lost its global IP.
func driftNotes(ctx context.Context, c cluster.Connection, in method.Input) []advice.Text {
	if in.SkipReason().Code != "" || !slices.ContainsFunc(in.Mons(), inventory.Daemon.HasDrifted) {
		return nil
	}
	var err error
	if in.MoveSupport, err = c.View.MoveSupport(ctx); err != nil {
		return []advice.Text{advice.Say("%s: couldn't find out whether mons can move: %v", in.Namespace, err)}
	}
	return moveNotes(in)
}

// moveNotes recommends the move method only if it is possible, and the namespace has not chosen it yet.
func moveNotes(in method.Input) []advice.Text {
	for _, other := range migration.MakePlan(in).Others {
		if other.Name != v1alpha1.MethodMove {
			continue
		}
		if other.Obstacle.Code != "" {
			return []advice.Text{advice.Say("%s: a mon %s", in.Namespace, other.Obstacle)}
		}
		choose := advice.LabelNamespace(in.Namespace, v1alpha1.MonMigrationLabel, other.Name)
		return []advice.Text{
			choose.After(in.Namespace +
				": a migration can move the mon (" + advice.Docs + "set-up/migration.md#requirements-of-a-move)"),
		}
	}
	return nil
}

// nextStep returns what the leader does next, or waits for. A command does not connect to daemons, so it takes what
// depends on that from the report of the leader.
func nextStep(in method.Input, plan migration.Plan, published *v1alpha1.MigrationStatus) advice.Text {
	if published != nil && published.Message != "" {
		isAboutMove := in.Move != nil && published.Daemon == plan.Next.Daemon.Name()
		dependsOnProbe := published.Reason.Is(reason.Probed) && plan.Why.Code != reason.MigrationOff
		if isAboutMove || dependsOnProbe {
			return published.Why().Advised(published.Message)
		}
	}
	for _, d := range in.Daemons {
		if d.Daemon == plan.Next.Daemon && d.Denial != nil {
			return advice.Text{Words: in.Describe(plan.Next, in.StateOf(d))}
		}
	}
	if in.Move == nil && plan.Next.Restarts() && plan.Next.Method != nil && plan.Next.Daemon.ID != "" {
		return advice.Say("%s %s", plan.Next.Daemon, reason.Settling.Sentence())
	}
	return plan.Why.Advised(in.Describe(plan.Next, plan.Why))
}

func count(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}

package status

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/health"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// migrationNotes returns the number of daemons to migrate, and what the next one waits for unless the diagnosis already
// says so.
func migrationNotes(e cluster.Examined) []string {
	in, published := e.Input, e.Published
	plan := migration.MakePlan(in)
	if !in.Enabled {
		return nil
	}
	if len(plan.Daemons) == 0 {
		if plan.Next.Daemon.ID != "" {
			return []string{fmt.Sprintf("%s: %s", in.Namespace, nextStep(in, plan, published))}
		}
		return nil
	}
	notes := []string{fmt.Sprintf("%s: %s must still %s", in.Namespace, counted(plan.Count()), in.Cluster.Goal().Verb)}
	if slices.ContainsFunc(e.Diagnosis.Findings, func(f health.Finding) bool { return f.Code == plan.Why.Code }) {
		return notes
	}
	return append(notes, fmt.Sprintf("%s: %s", in.Namespace, nextStep(in, plan, published)))
}

// driftNotes returns whether the move method can repair a mon that has lost its global IP.
func driftNotes(ctx context.Context, c cluster.Connection, in method.Input) []string {
	if in.SkipReason().Code != "" || !slices.ContainsFunc(in.Mons(), inventory.Daemon.HasDrifted) {
		return nil
	}
	var err error
	if in.MoveSupport, err = c.View.MoveSupport(ctx); err != nil {
		return []string{fmt.Sprintf("%s: couldn't find out whether mons can move: %v", in.Namespace, err)}
	}
	return moveNotes(in)
}

// moveNotes recommends the move method only if it is possible, and the namespace has not chosen it yet.
func moveNotes(in method.Input) []string {
	for _, other := range migration.MakePlan(in).Others {
		if other.Name != v1alpha1.MethodMove {
			continue
		}
		if other.Obstacle.Code != "" {
			return []string{fmt.Sprintf("%s: a mon %s", in.Namespace, other.Obstacle)}
		}
		choose := advice.LabelNamespace(in.Namespace, v1alpha1.MonMigrationLabel, other.Name)
		return []string{
			choose.After(in.Namespace +
				": a migration can move the mon (" + advice.Docs + "set-up/migration.md#requirements-of-a-move)"),
		}
	}
	return nil
}

// nextStep returns what the leader does next, or waits for. A command does not connect to daemons, so it takes what
// depends on that from the report of the leader.
func nextStep(in method.Input, plan migration.Plan, published *v1alpha1.MigrationStatus) string {
	if published != nil && published.Message != "" {
		isAboutMove := in.Move != nil && published.Daemon == plan.Next.Daemon.Name()
		if isAboutMove || published.Reason.Is(reason.Probed) && plan.Why.Code != reason.MigrationOff {
			return published.Message
		}
	}
	for _, d := range in.Daemons {
		if d.Daemon == plan.Next.Daemon && d.Denial != nil {
			return in.Sentence(plan.Next, in.StateOf(d))
		}
	}
	if in.Move == nil && plan.Next.Restarts() && plan.Next.Method != nil && plan.Next.Daemon.ID != "" {
		return plan.Next.Daemon.String() + " " + reason.Settling.Sentence()
	}
	return in.Sentence(plan.Next, plan.Why)
}

// counted lists the numbers of daemons, as in "1 mon and 2 OSDs". It leaves out the types that have none.
func counted(daemons map[rook.Type]int) string {
	nouns := map[rook.Type]string{rook.Mon: "mon", rook.OSD: "OSD", rook.MDS: "MDS daemon", rook.Mgr: "mgr"}
	var texts []string
	for _, kind := range []rook.Type{rook.Mon, rook.OSD, rook.MDS, rook.Mgr} {
		if n := daemons[kind]; n > 0 {
			texts = append(texts, count(n, nouns[kind]))
		}
	}
	if len(texts) < 2 {
		return strings.Join(texts, "")
	}
	last := len(texts) - 1
	return strings.Join(texts[:last], ", ") + " and " + texts[last]
}

func count(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}

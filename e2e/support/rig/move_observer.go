package rig

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/follow"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/recorder"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// Move is the last version of a MonMove.
type Move struct {
	Mon, From, To, ReturnCause string
	// Ended is zero while the MonMove exists.
	Began, Ended time.Time
}

// MigrationObserver records the moves, the progress and the pods of a migration, and prints the progress.
type MigrationObserver struct {
	*recorder.Observer
	Logf func(format string, args ...any)

	Mu    sync.Mutex
	moves []Move
	// reason and message are those of status.migration.
	reason, message string
	mgrPods         map[string]bool
}

// ObserveMigration starts an observer, which runs until the step ends.
func (c *CephCluster) ObserveMigration(st T) *MigrationObserver {
	ctx := st.Context()
	o := &MigrationObserver{
		Observer: Need(recorder.Watch(ctx, c.API.Client, c.Namespace))(st), Logf: st.Notef, mgrPods: map[string]bool{},
	}
	require.NoError(st, follow.Namespace(ctx, c.API.Client, c.Namespace, o.observe,
		&corev1.PodList{}, shapes.ListOf(v1alpha1.MonMoveKind), shapes.ListOf(v1alpha1.AddressesKind)))
	require.NoError(st, Until(ctx, func() error {
		if up := o.Up(); len(up) != 3+c.OSDs {
			return fmt.Errorf("only %v run in %s", up, c.Name)
		}
		return nil
	}))
	return o
}

func (o *MigrationObserver) observe(_ context.Context, event watch.EventType, object client.Object) {
	o.Mu.Lock()
	defer o.Mu.Unlock()
	var kind schema.GroupVersionKind
	u, isCustom := object.(*unstructured.Unstructured)
	if isCustom {
		kind = u.GroupVersionKind()
	}
	text := func(path ...string) string {
		value, _, _ := unstructured.NestedString(u.Object, path...)
		return value
	}
	switch {
	case object.GetLabels()["app"] == MgrLabels["app"]:
		o.mgrPods[object.GetName()] = true
	case kind == v1alpha1.AddressesKind:
		o.noteProgress(text("status", "migration", "reason"), text("status", "migration", "message"))
	case kind == v1alpha1.MonMoveKind:
		if event == watch.Added {
			o.moves = append(o.moves, Move{Mon: text("spec", "mon"), Began: time.Now()})
		}
		last := &o.moves[len(o.moves)-1]
		last.From = text("spec", "from")
		last.To = text("spec", "to")
		last.ReturnCause = text("spec", "returnCause")
		if event == watch.Deleted {
			last.Ended = time.Now()
		}
	}
}

func (o *MigrationObserver) noteProgress(reason, message string) {
	if message != o.message && message != "" {
		o.Logf("%s: %s", reason, message)
	}
	o.reason = reason
	o.message = message
}

// AllMoves returns the moves in the order of their beginning.
func (o *MigrationObserver) AllMoves() []Move {
	o.Mu.Lock()
	defer o.Mu.Unlock()
	return slices.Clone(o.moves)
}

// MgrPodCount returns the number of mgr pods that have existed.
func (o *MigrationObserver) MgrPodCount() int {
	o.Mu.Lock()
	defer o.Mu.Unlock()
	return len(o.mgrPods)
}

// WaitForReason waits until status.migration has the reason.
func (o *MigrationObserver) WaitForReason(ctx context.Context, st T, reason string) {
	// With Rook's default intervals, a migration alone can take as long as the usual limit.
	ctx, cancel := context.WithTimeout(ctx, 2*process.HangTimeout)
	defer cancel()
	require.NoError(st, realceph.Await(ctx, func() error {
		o.Mu.Lock()
		defer o.Mu.Unlock()
		if o.reason != reason {
			return fmt.Errorf("the migration does not report %s, but %q", reason, o.message)
		}
		return nil
	}))
}

// WaitForCleanEnd is WaitForReason for a migration without faults. It aborts the test as soon as two daemons are down
// at once or a mon returns to its old address, because the migration can't pass after that.
func (o *MigrationObserver) WaitForCleanEnd(ctx context.Context, st T, reason string) {
	waiting, cancel := context.WithCancel(ctx)
	defer cancel()
	st.AbortOn(waiting, func() error {
		if violations := o.Violations(); len(violations) > 0 {
			return fmt.Errorf("the migration has stopped too much: %s", Join(violations))
		}
		if moves := o.AllMoves(); slices.ContainsFunc(moves, Move.IsReturning) {
			return fmt.Errorf("a move has failed: %+v", moves)
		}
		return nil
	})
	o.WaitForReason(ctx, st, reason)
}

// WaitForMove waits until the latest move has the property, and returns it.
func (o *MigrationObserver) WaitForMove(ctx context.Context, st T, has func(Move) bool) (latest Move) {
	require.NoError(st, Until(ctx, func() error {
		moves := o.AllMoves()
		if len(moves) == 0 || !has(moves[len(moves)-1]) {
			return fmt.Errorf("the moves are %+v", moves)
		}
		latest = moves[len(moves)-1]
		return nil
	}))
	return latest
}

// HasBegun is true for every move. It lets WaitForMove wait for any of them.
func (Move) HasBegun() bool { return true }

// IsReturning returns whether the mon is going back to its old address.
func (m Move) IsReturning() bool { return m.ReturnCause != "" }

// HasEnded returns whether the MonMove has been deleted.
func (m Move) HasEnded() bool { return !m.Ended.IsZero() }

// RestartedOSDs returns how often the OSDs have restarted, without those that have not.
func (o *MigrationObserver) RestartedOSDs() map[string]int {
	restarts := map[string]int{}
	for name, pods := range o.PodCounts() {
		if pods > 1 {
			restarts[name] = pods - 1
		}
	}
	return restarts
}

package proof_test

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

// move is the last version of a MonMove.
type move struct {
	mon, from, to, returnCause string
	// ended is zero while the MonMove exists.
	began, ended time.Time
}

// migrationObserver records the moves, the progress and the pods of a migration, and prints the progress.
type migrationObserver struct {
	*recorder.Observer
	logf func(format string, args ...any)

	mu    sync.Mutex
	moves []move
	// reason and message are those of status.migration.
	reason, message string
	mgrPods         map[string]bool
}

// observeMigration starts an observer, which runs until the point ends.
func (c *cephCluster) observeMigration(pt point) *migrationObserver {
	ctx := pt.Context()
	o := &migrationObserver{
		Observer: need(recorder.Watch(ctx, c.node.Client, c.namespace))(pt), logf: pt.logf, mgrPods: map[string]bool{},
	}
	require.NoError(pt, follow.Namespace(ctx, c.node.Client, c.namespace, o.observe,
		&corev1.PodList{}, shapes.ListOf(v1alpha1.MonMoveKind), shapes.ListOf(v1alpha1.AddressesKind)))
	require.NoError(pt, until(ctx, func() error {
		if up := o.Up(); len(up) != 3+c.osds {
			return fmt.Errorf("only %v run in %s", up, c.name)
		}
		return nil
	}))
	return o
}

func (o *migrationObserver) observe(_ context.Context, event watch.EventType, object client.Object) {
	o.mu.Lock()
	defer o.mu.Unlock()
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
	case object.GetLabels()["app"] == mgrLabels["app"]:
		o.mgrPods[object.GetName()] = true
	case kind == v1alpha1.AddressesKind:
		o.noteProgress(text("status", "migration", "reason"), text("status", "migration", "message"))
	case kind == v1alpha1.MonMoveKind:
		if event == watch.Added {
			o.moves = append(o.moves, move{mon: text("spec", "mon"), began: time.Now()})
		}
		last := &o.moves[len(o.moves)-1]
		last.from = text("spec", "from")
		last.to = text("spec", "to")
		last.returnCause = text("spec", "returnCause")
		if event == watch.Deleted {
			last.ended = time.Now()
		}
	}
}

func (o *migrationObserver) noteProgress(reason, message string) {
	if message != o.message && message != "" {
		o.logf("%s: %s", reason, message)
	}
	o.reason = reason
	o.message = message
}

// allMoves returns the moves in the order of their beginning.
func (o *migrationObserver) allMoves() []move {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.moves)
}

// mgrPodCount returns the number of mgr pods that have existed.
func (o *migrationObserver) mgrPodCount() int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.mgrPods)
}

// waitForReason waits until status.migration has the reason.
func (o *migrationObserver) waitForReason(ctx context.Context, pt point, reason string) {
	// With Rook's default intervals, a migration alone can take as long as the usual limit.
	ctx, cancel := context.WithTimeout(ctx, 2*process.HangTimeout)
	defer cancel()
	require.NoError(pt, realceph.Await(ctx, func() error {
		o.mu.Lock()
		defer o.mu.Unlock()
		if o.reason != reason {
			return fmt.Errorf("the migration does not report %s, but %q", reason, o.message)
		}
		return nil
	}))
}

// waitForMove waits until the latest move has the property, and returns it.
func (o *migrationObserver) waitForMove(ctx context.Context, pt point, has func(move) bool) (latest move) {
	require.NoError(pt, until(ctx, func() error {
		moves := o.allMoves()
		if len(moves) == 0 || !has(moves[len(moves)-1]) {
			return fmt.Errorf("the moves are %+v", moves)
		}
		latest = moves[len(moves)-1]
		return nil
	}))
	return latest
}

func (move) hasBegun() bool      { return true }
func (m move) isReturning() bool { return m.returnCause != "" }
func (m move) hasEnded() bool    { return !m.ended.IsZero() }

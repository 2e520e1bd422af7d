package migration

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
)

var errFrozen = apierrors.NewForbidden(corev1.Resource("objects"), "any", errors.New("changes are frozen"))

// run reconciles for a while. It returns how often a pause of Rook began, and the events.
func (c *aCluster) run(leader *loop, duration time.Duration) (pauses int, reported string) {
	c.t.Helper()
	for end := c.at.Add(duration); c.at.Before(end); c.passes(15 * time.Second) {
		wasPaused := c.isPaused()
		_ = leader.reconcile(c.t.Context(), ns)
		if !wasPaused && c.isPaused() {
			pauses++
		}
	}
	var all strings.Builder
	for recorded := leader.events.(*events.FakeRecorder).Events; len(recorded) > 0; {
		all.WriteString(<-recorded + "\n")
	}
	return pauses, all.String()
}

func TestFailedStepDoesNotLeaveRookPaused(t *testing.T) {
	scaleFails := func(err error) func(*aCluster, *loop) {
		return func(c *aCluster, leader *loop) {
			leader.writer.Client = interceptor.NewClient(c.client, interceptor.Funcs{
				SubResourcePatch: func(
					context.Context, client.Client, string, client.Object, client.Patch,
					...client.SubResourcePatchOption,
				) error {
					return err
				},
			})
		}
	}
	for name, tc := range map[string]struct {
		fail   func(*aCluster, *loop)
		pauses int
		event  string
	}{
		"the scale of a mon is denied": {scaleFails(errFrozen), 0, `Warning WriteDenied mon "a" is blocked`},
		"the scale of a mon times out": {scaleFails(context.DeadlineExceeded), 0, "Warning StepFailed"},
		"the status cannot be written": {func(_ *aCluster, leader *loop) {
			leader.writer.WriteStatus = func(context.Context,
				string,
			) error {
				return errors.New("the CRD is not installed")
			}
		}, 0, "the CRD is not installed"},
		"the annotation of an OSD is denied": {func(c *aCluster, leader *loop) {
			leader.writer.Client = interceptor.NewClient(c.client, interceptor.Funcs{
				Patch: func(
					ctx context.Context, w client.WithWatch, o client.Object, patch client.Patch,
					options ...client.PatchOption,
				) error {
					if o.GetName() != "my-cluster" {
						return errFrozen
					}
					return w.Patch(ctx, o, patch, options...)
				},
			})
		}, 1, `Warning WriteDenied osd "0" is blocked`},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			leader := c.leader()
			writer := leader.writer
			tc.fail(c, leader)
			pauses, reported := c.run(leader, 12*time.Minute)
			require.False(t, c.isPaused())
			require.Equal(t, tc.pauses, pauses, "Rook is not paused again for a step that fails")
			require.Equal(t, 1, strings.Count(reported, tc.event), reported)
			require.Empty(t, c.passes(0), "all daemons run")

			leader.writer = writer
			c.run(leader, 12*time.Minute)
			require.True(t, c.isDone(), "the migration continues when the write succeeds")
			require.Nil(t, leader.store.Denial(ns, stepTask))
		})
	}
}

// A dry run cannot predict this failure, and the end of each pause starts a full reconcile of Rook.
func TestStepThatFailsOnlyDuringAPauseIsRepeatedLessAndLess(t *testing.T) {
	c := newCluster(t)
	leader := c.leader()
	store := leader.writer.WriteStatus
	leader.writer.WriteStatus = func(ctx context.Context, namespace string) error {
		if c.isPaused() {
			return errors.New("the object is too large")
		}
		return store(ctx, namespace)
	}
	c.run(leader, 20*time.Minute)
	pauses, _ := c.run(leader, 20*time.Minute)
	require.InDelta(t, 2, pauses, 1)

	leader.writer.WriteStatus = store
	c.run(leader, 25*time.Minute)
	require.True(t, c.isDone())
}

func TestPauseEndsAtItsLimitIfTheFactsCannotBeRead(t *testing.T) {
	c, leader := withStoppedMon(t)
	unreadable := interceptor.NewClient(c.client, interceptor.Funcs{
		List: func(
			ctx context.Context, w client.WithWatch, list client.ObjectList, options ...client.ListOption,
		) error {
			if _, isServices := list.(*corev1.ServiceList); isServices {
				return errFrozen
			}
			return w.List(ctx, list, options...)
		},
	})
	leader.view = fixture.View(view.Readers{Cached: unreadable, Live: unreadable}, everythingServed)
	require.Error(t, leader.reconcile(t.Context(), ns))
	require.True(t, c.isPaused())
	c.at = c.at.Add(30 * time.Minute)
	require.Error(t, leader.reconcile(t.Context(), ns))
	require.False(t, c.isPaused())
}

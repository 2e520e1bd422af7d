package failover_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// denyWrites lets the API server deny all writes to objects of a Go type, even in a dry run.
func denyWrites(s *drtest.Site, goType string) {
	check := func(o client.Object, write func() error) error {
		if fmt.Sprintf("%T", o) == goType {
			return apierrors.NewForbidden(schema.GroupResource{}, o.GetName(), errors.New("denied"))
		}
		return write()
	}
	type api = client.WithWatch
	s.Admin = interceptor.NewClient(s.Admin, interceptor.Funcs{
		Create: func(ctx context.Context, to api, o client.Object, opts ...client.CreateOption) error {
			return check(o, func() error { return to.Create(ctx, o, opts...) })
		},
		Update: func(ctx context.Context, to api, o client.Object, opts ...client.UpdateOption) error {
			return check(o, func() error { return to.Update(ctx, o, opts...) })
		},
		Patch: func(ctx context.Context, to api, o client.Object, p client.Patch, opts ...client.PatchOption) error {
			return check(o, func() error { return to.Patch(ctx, o, p, opts...) })
		},
	})
}

func TestFailoverOnlyReadsWhatHasChangedSinceItsPreparation(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		w.East.Provision("a", "a", drtest.OnlyLayering...)
		w.East.Write("a", "first")
		w.Command().Must(drtest.ProtectEvery("1d"))
		pod := w.RunPod("a")
		w.Trim("a")

		c := w.Command().Everywhere()
		var want drtest.Content
		var beforeStop string
		var mu sync.Mutex
		readAfterStop := sets.New[string]()
		c.StopWhenAsked(func() {
			beforeStop = c.Output()
			require.Empty(t, append(drtest.LocksOf(w.East), drtest.LocksOf(w.West)...), "the wait holds no lock")
			drtest.RequireData(t, w.East.Read("a"), w.West.Read("a"), "the repair comes before the stop")
			// Each of these changes another object, and only the first one reaches the copy by itself.
			w.WriteDelayed("a", "delayed")
			require.NoError(t,
				w.East.WriteObjects(t.Context(), drtest.ImageOf("a"), append(make([]*string, 20), new("new")), false))
			require.NoError(t,
				w.West.WriteObjects(t.Context(), drtest.ImageOf("a"), append(make([]*string, 30), new("bad")), true))
			want = w.East.Read("a")
			// helm uninstall also deletes the PVC.
			w.East.Remove(pod)
			w.East.DeleteClaim("a")
		})
		c.Before = func(_ *drtest.Site, text string) error {
			_, list, isRead := strings.Cut(text, "[")
			if isRead && beforeStop != "" && strings.HasPrefix(text, "checksums") {
				mu.Lock()
				defer mu.Unlock()
				readAfterStop.Insert(strings.Fields(strings.TrimSuffix(list, "]"))...)
			}
			return nil
		}
		c.WithReleased(failover.MoveReleased).Must(drtest.ToWest)
		require.Regexp(t, `old data in \d+Ki that the original has freed`, beforeStop)
		require.Len(t, c.Questions, 1, "it doesn't ask again after the stop")
		require.Equal(t, []string{"2", "20", "30"}, sets.List(readAfterStop))
		w.West.RequireUsable("a", want)
	})
}

func TestPreparationFindsProblemsWhileTheApplicationStillRuns(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*drtest.World)
		want    string
	}{
		"the link is down": {
			func(w *drtest.World) { require.NoError(w.T, w.Link.Cut(w.T.Context())) }, "hasn't confirmed",
		},
		"west has another PVC": {
			func(w *drtest.World) { w.West.ReplaceClaim() },
			"shadows the mirrored volume",
		},
		"the zeros wouldn't fit": {func(w *drtest.World) {
			w.Trim("a")
			w.Model.Edit(func() { w.Model.East.Available = 100 })
		}, "has only"},
		"west doesn't let the user write PersistentVolumes": {
			func(w *drtest.World) { denyWrites(w.West, "*v1.PersistentVolume") }, "would not accept a write",
		},
		"west doesn't let the user copy a new label": {func(w *drtest.World) {
			w.East.Label("a", "new", "label")
			denyWrites(w.West, "*v1.PersistentVolumeClaim")
		}, "would not accept a write"},
		"west doesn't let the user take the lock": {
			func(w *drtest.World) { denyWrites(w.West, "*v1.ConfigMap") }, "denied",
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a").RunPod("a")
				c.prepare(w)
				run := w.Command().StopWhenAsked(func() { t.Error("the application shouldn't be stopped") })
				require.ErrorContains(t, drtest.ToWest(run), c.want)
				require.True(t, w.East.IsMountable("a"))
			})
		})
	}
}

func TestFailoverAfterThePreparation(t *testing.T) {
	for name, c := range map[string]struct {
		before, meanwhile func(*drtest.World)
		want              string
		questions         int
	}{
		"the application never stops": {meanwhile: func(w *drtest.World) {
			w.East.Apply(`{apiVersion: v1, kind: Pod, metadata: {name: other, namespace: shop},
  spec: {volumes: [{name: v, persistentVolumeClaim: {claimName: a}}]}}`)
		}, want: "pod other in east still uses it"},
		"somebody forces a failover": {
			meanwhile: func(w *drtest.World) { w.Command().Accepting(volume.InUseDoubt).Must(drtest.ForceWest) },
			want:      "split-brain",
		},
		"a new PVC would stay behind": {meanwhile: func(w *drtest.World) { w.WithVolumes("new") }, questions: 1},
		"the copy is replaced by a damaged one": {meanwhile: func(w *drtest.World) {
			old := w.West.Image("a").ID
			w.West.RBD("mirror image resync pool/%s", drtest.ImageOf("a"))
			w.Await("the new copy is complete", func() bool {
				return w.West.Image("a").ID != old && w.West.Image("a").Phase() == rbd.CompleteCopy
			})
			w.Spoil("a")
		}},
		"an unproven kind is repaired after the stop": {
			before: func(w *drtest.World) {
				w.Model.Edit(func() { w.Model.East.Images[drtest.ImageOf("a")].StripeCount = 2 })
				w.Spoil("a")
			},
			meanwhile: func(w *drtest.World) { require.NotEqual(w.T, w.East.Read("a"), w.West.Read("a")) },
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				pod := w.WithProtected("a").RunPod("a")
				if c.before != nil {
					c.before(w)
				}
				run := w.Command().StopWhenAsked(func() { c.meanwhile(w); w.East.Remove(pod) })
				if c.want != "" {
					require.ErrorContains(t, drtest.ToWest(run), c.want)
					require.True(t, w.East.IsMountable("a"))
					return
				}
				run.Must(drtest.ToWest)
				require.Len(t, run.Questions, c.questions)
				w.West.RequireUsable("a", w.East.Read("a"))
			})
		})
	}
}

func TestFailoverRefusesARangeThatWasZeroedAfterItsComparison(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		c := w.WithProtected("a").Command()
		c.Before = func(s *drtest.Site, text string) error {
			if s == w.West && strings.HasPrefix(text, "checksums") {
				w.Model.Edit(func() { clear(w.Model.East.Images[drtest.ImageOf("a")].Head[:8]) })
			}
			return nil
		}
		require.ErrorContains(t, drtest.ToWest(c), "lacks some of the writes in east")
		require.False(t, w.West.Image("a").IsPrimary())
	})
}

func TestWaitingForALastClientDoesNotHoldUpAForcedFailover(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a")
		w.Model.Edit(func() { w.Model.East.Images[drtest.ImageOf("a")].HasClient = true })
		done := make(chan error)
		go func() { done <- drtest.ToWest(w.Command().StopWhenAsked(func() {})) }()
		time.Sleep(2 * time.Minute)
		err := drtest.ForceWest(w.Command())
		require.Error(t, <-done)
		require.NoError(t, err)
	})
}

func TestWaitingForTheStopSurvivesAShortOutageOfTheAPI(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		pod := w.WithProtected("a").RunPod("a")
		w.Command().StopWhenAsked(func() {
			w.East.IsDown.Store(true)
			time.AfterFunc(10*time.Second, func() {
				w.East.IsDown.Store(false)
				w.East.Remove(pod)
			})
		}).Must(drtest.ToWest)
	})
}

func TestApplicationIsNotStoppedForACopyThatTheRepairHasNotHealed(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").RunPod("a")
		c := w.Command().StopWhenAsked(func() {})
		c.Before = func(s *drtest.Site, text string) error {
			if s == w.West && strings.HasPrefix(text, "object_versions") {
				return w.West.WriteObjects(t.Context(), drtest.ImageOf("a"), []*string{nil, new("spoiled")}, true)
			}
			return nil
		}
		require.ErrorContains(t, drtest.ToWest(c), "still differs")
		require.NotContains(t, c.Output(), "You can stop the application")
	})
}

package drtest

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

	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// stopWhenAsked lets a planned failover wait for the stop, and calls the function when it asks for that.
func (c *command) stopWhenAsked(stop func()) *command {
	printLine := c.Print
	c.choices.WaitsForStop = true
	c.Print = func(line string) {
		if printLine(line); strings.HasPrefix(line, "You can stop the application") {
			stop()
		}
	}
	return c
}

// denyWrites lets the API server deny all writes to objects of a Go type, even in a dry run.
func (s *site) denyWrites(goType string) {
	check := func(o client.Object, write func() error) error {
		if fmt.Sprintf("%T", o) == goType {
			return apierrors.NewForbidden(schema.GroupResource{}, o.GetName(), errors.New("denied"))
		}
		return write()
	}
	type api = client.WithWatch
	s.admin = interceptor.NewClient(s.admin, interceptor.Funcs{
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
	withEachCeph(t, func(t *testing.T, w *world) {
		w.east.provision("a", "a", onlyLayering...)
		w.east.write("a", "first")
		w.command().must(protectEvery("1d"))
		pod := w.runPod("a")
		w.trim("a")

		c := w.command().everywhere()
		var want content
		var beforeStop string
		var mu sync.Mutex
		readAfterStop := sets.New[string]()
		c.stopWhenAsked(func() {
			beforeStop = c.output()
			require.Empty(t, append(locksOf(w.east), locksOf(w.west)...), "the wait holds no lock")
			requireData(t, w.east.read("a"), w.west.read("a"), "the repair comes before the stop")
			// Each of these changes another object, and only the first one reaches the copy by itself.
			w.writeDelayed("a", "delayed")
			require.NoError(t, w.east.Write(t.Context(), imageOf("a"), append(make([]*string, 20), new("new")), false))
			require.NoError(t, w.west.Write(t.Context(), imageOf("a"), append(make([]*string, 30), new("bad")), true))
			want = w.east.read("a")
			// helm uninstall also deletes the PVC.
			w.east.remove(pod)
			w.east.deleteClaim("a")
		})
		c.before = func(_ *site, text string) error {
			_, list, isRead := strings.Cut(text, "[")
			if isRead && beforeStop != "" && strings.HasPrefix(text, "checksums") {
				mu.Lock()
				defer mu.Unlock()
				readAfterStop.Insert(strings.Fields(strings.TrimSuffix(list, "]"))...)
			}
			return nil
		}
		c.withReleased(failover.MoveReleased).must(toWest)
		require.Regexp(t, `old data in \d+Ki that the original has freed`, beforeStop)
		require.Len(t, c.questions, 1, "it doesn't ask again after the stop")
		require.Equal(t, []string{"2", "20", "30"}, sets.List(readAfterStop))
		w.west.requireUsable("a", want)
	})
}

func TestPreparationFindsProblemsWhileTheApplicationStillRuns(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*world)
		want    string
	}{
		"the link is down": {func(w *world) { require.NoError(w.t, w.link.Cut(w.t.Context())) }, "hasn't confirmed"},
		"west has another PVC": {
			func(w *world) { w.west.deleteClaim("a"); w.west.provision("a", "other") }, "shadows the mirrored volume",
		},
		"the zeros wouldn't fit": {func(w *world) {
			w.trim("a")
			w.model.edit(func() { w.model.east.available = 100 })
		}, "has only"},
		"west doesn't let the user write PersistentVolumes": {
			func(w *world) { w.west.denyWrites("*v1.PersistentVolume") }, "would not accept a write",
		},
		"west doesn't let the user copy a new label": {func(w *world) {
			w.east.label("a", "new", "label")
			w.west.denyWrites("*v1.PersistentVolumeClaim")
		}, "would not accept a write"},
		"west doesn't let the user take the lock": {func(w *world) { w.west.denyWrites("*v1.ConfigMap") }, "denied"},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a").runPod("a")
				c.prepare(w)
				run := w.command().stopWhenAsked(func() { t.Error("the application shouldn't be stopped") })
				require.ErrorContains(t, toWest(run), c.want)
				require.True(t, w.east.isMountable("a"))
			})
		})
	}
}

func TestFailoverAfterThePreparation(t *testing.T) {
	for name, c := range map[string]struct {
		before, meanwhile func(*world)
		want              string
		questions         int
	}{
		"the application never stops": {meanwhile: func(w *world) {
			w.east.apply(`{apiVersion: v1, kind: Pod, metadata: {name: other, namespace: shop},
  spec: {volumes: [{name: v, persistentVolumeClaim: {claimName: a}}]}}`)
		}, want: "pod other in east still uses it"},
		"somebody forces a failover": {
			meanwhile: func(w *world) { w.command().accepting(volume.InUseDoubt).must(forceWest) }, want: "split-brain",
		},
		"a new PVC would stay behind": {meanwhile: func(w *world) { w.withVolumes("new") }, questions: 1},
		"the copy is replaced by a damaged one": {meanwhile: func(w *world) {
			old := w.west.image("a").ID
			w.west.rbd("mirror image resync pool/%s", imageOf("a"))
			w.await("the new copy is complete", func() bool {
				return w.west.image("a").ID != old && w.west.image("a").Phase() == rbd.CompleteCopy
			})
			w.spoil("a")
		}},
		"an unproven kind is repaired after the stop": {
			before: func(w *world) {
				w.model.edit(func() { w.model.east.images[imageOf("a")].StripeCount = 2 })
				w.spoil("a")
			},
			meanwhile: func(w *world) { require.NotEqual(w.t, w.east.read("a"), w.west.read("a")) },
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				pod := w.withProtected("a").runPod("a")
				if c.before != nil {
					c.before(w)
				}
				run := w.command().stopWhenAsked(func() { c.meanwhile(w); w.east.remove(pod) })
				if c.want != "" {
					require.ErrorContains(t, toWest(run), c.want)
					require.True(t, w.east.isMountable("a"))
					return
				}
				run.must(toWest)
				require.Len(t, run.questions, c.questions)
				w.west.requireUsable("a", w.east.read("a"))
			})
		})
	}
}

func TestFailoverRefusesARangeThatWasZeroedAfterItsComparison(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		c := w.withProtected("a").command()
		c.before = func(s *site, text string) error {
			if s == w.west && strings.HasPrefix(text, "checksums") {
				w.model.edit(func() { clear(w.model.east.images[imageOf("a")].head[:8]) })
			}
			return nil
		}
		require.ErrorContains(t, toWest(c), "lacks some of the writes in east")
		require.False(t, w.west.image("a").IsPrimary())
	})
}

func TestWaitingForALastClientDoesNotHoldUpAForcedFailover(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a")
		w.model.edit(func() { w.model.east.images[imageOf("a")].hasClient = true })
		done := make(chan error)
		go func() { done <- toWest(w.command().stopWhenAsked(func() {})) }()
		time.Sleep(2 * time.Minute)
		err := forceWest(w.command())
		require.Error(t, <-done)
		require.NoError(t, err)
	})
}

func TestWaitingForTheStopSurvivesAShortOutageOfTheAPI(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		pod := w.withProtected("a").runPod("a")
		w.command().stopWhenAsked(func() {
			w.east.isDown.Store(true)
			time.AfterFunc(10*time.Second, func() {
				w.east.isDown.Store(false)
				w.east.remove(pod)
			})
		}).must(toWest)
	})
}

func TestApplicationIsNotStoppedForACopyThatTheRepairHasNotHealed(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").runPod("a")
		c := w.command().stopWhenAsked(func() {})
		c.before = func(s *site, text string) error {
			if s == w.west && strings.HasPrefix(text, "object_versions") {
				return w.west.Write(t.Context(), imageOf("a"), []*string{nil, new("spoiled")}, true)
			}
			return nil
		}
		require.ErrorContains(t, toWest(c), "still differs")
		require.NotContains(t, c.output(), "You can stop the application")
	})
}

package drtest

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

func locksOf(s *site) []corev1.ConfigMap {
	s.t.Helper()
	list := &corev1.ConfigMapList{}
	require.NoError(s.t, s.admin.List(s.t.Context(), list))
	return list.Items
}

func TestOnePersonGoesOnAndAnotherGoesBack(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		names := []string{"a", "b", "c", "d"}
		w.withProtected(names...)
		for _, name := range names {
			w.east.rbd("mirror image demote pool/%s", imageOf(name))
			w.await("both are demoted", func() bool { return w.west.image(name).Report.State == rbd.BothDemoted })
		}
		// Neither promotes before the other one is about to, or has given up.
		var arrived, running sync.WaitGroup
		arrived.Add(2)
		results := make([]error, 2)
		for i, do := range []action{toWest, toEast} {
			c, arrive := w.command(), sync.OnceFunc(arrived.Done)
			c.before = func(_ *site, text string) error {
				if strings.Contains(text, "promote") {
					arrive()
					arrived.Wait()
				}
				return nil
			}
			running.Go(func() {
				defer arrive()
				results[i] = do(c)
			})
		}
		running.Wait()
		require.NotEqual(t, results[0] == nil, results[1] == nil, "exactly one succeeds: %v", results)
		require.ErrorContains(t, errors.Join(results...), "another command")
		for _, name := range names {
			require.NotEqual(t, w.east.isMountable(name), w.west.isMountable(name), name)
		}
		require.Empty(t, append(locksOf(w.east), locksOf(w.west)...))
	})
}

func TestCommandAtItsQuestionKeepsItsLock(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		first := w.withProtected("a", "b").command("a")
		first.Holder = "volume failover, run by kim"
		first.Confirm = func(string) error {
			time.Sleep(time.Hour)
			require.Empty(t, locksOf(w.east), "--force only locks the cluster that survives")
			others := w.command()
			require.ErrorContains(t, runProtect(others), "run by kim")
			require.Equal(t, map[string]string{"a": "refused at lock", "b": "succeeded at write the objects"},
				others.outcomes())
			for name, do := range map[string]action{"failover": toWest, "resync": discardEast} {
				second := w.command()
				require.ErrorContains(t, do(second), "run by kim", name)
				require.Zero(t, second.writes)
			}
			require.ErrorContains(t, forceWest(w.command()), "a: another command")
			require.False(t, w.west.isMountable("a"))
			require.True(t, w.west.isMountable("b"), "--force goes on with the other volumes")
			return nil
		}
		first.must(forceWest)
	})
}

func TestCommandStopsWithoutItsLock(t *testing.T) {
	remove := func(w *world) {
		table := &corev1.ConfigMap{}
		table.Namespace, table.Name = "rook-west", v1alpha1.VolumeLocksName
		w.west.remove(table)
	}
	for name, lose := range map[string]func(*world){
		"it is removed": remove,
		"another command has taken it": func(w *world) {
			table := &locksOf(w.west)[0]
			table.Data = map[string]string{"other": "{}"}
			require.NoError(w.t, w.west.admin.Update(w.t.Context(), table))
			time.Sleep(10 * time.Second) // Two renewals.
		},
		"it can't be renewed": func(w *world) {
			w.west.isDown.Store(true)
			time.Sleep(30 * time.Second) // Until the lock has expired.
			w.west.isDown.Store(false)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				c := w.withProtected("a").command().everywhere()
				c.Confirm = func(string) error { lose(w); return nil }
				require.ErrorContains(t, toWest(c), "lock")
				require.Zero(t, c.writes)
			})
		})
	}
}

func TestLocksOfAKilledCommandExpireTogether(t *testing.T) {
	for name, isBrief := range map[string]bool{"ordinary locks": false, "brief locks": true} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				c := w.withProtected("a").command()
				entry := encode(map[string]any{"images": []string{"pool/" + imageOf("a")}, "isBrief": isBrief})
				for _, s := range []*site{w.east, w.west} {
					table := &corev1.ConfigMap{Data: map[string]string{"killed": entry}}
					table.Namespace, table.Name = "rook-"+s.name, v1alpha1.VolumeLocksName
					require.NoError(t, s.admin.Create(t.Context(), table))
				}
				began := time.Now()
				var waited time.Duration
				c.Confirm = func(string) error { waited = time.Since(began); return errors.New("no") }
				require.Error(t, toWest(c.everywhere()))
				require.GreaterOrEqual(t, waited, 30*time.Second)
				require.Less(t, waited, time.Minute)
				require.Empty(t, append(locksOf(w.east), locksOf(w.west)...))
			})
		})
	}
}

func TestLocksAreReleasedAfterCtrlC(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		c := w.withProtected("a").command().everywhere()
		ctx, cancel := context.WithCancel(t.Context())
		c.Confirm = func(string) error {
			require.Len(t, append(locksOf(w.east), locksOf(w.west)...), 2)
			cancel()
			return ctx.Err()
		}
		report := failover.Planned(ctx, c.Options, w.east.cluster(c), w.west.cluster(c), c.choices)
		require.ErrorIs(t, report.Err(), context.Canceled)
		require.Empty(t, append(locksOf(w.east), locksOf(w.west)...))
	})
}

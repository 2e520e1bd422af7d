package failover_test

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
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

func TestOnePersonGoesOnAndAnotherGoesBack(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		names := []string{"a", "b", "c", "d"}
		w.WithProtected(names...)
		for _, name := range names {
			w.East.RBD("mirror image demote pool/%s", drtest.ImageOf(name))
			w.Await("both are demoted", func() bool { return w.West.Image(name).Report.State == rbd.BothDemoted })
		}
		// Neither promotes before the other one is about to, or has given up.
		var arrived, running sync.WaitGroup
		arrived.Add(2)
		results := make([]error, 2)
		for i, do := range []drtest.Action{drtest.ToWest, drtest.ToEast} {
			c, arrive := w.Command(), sync.OnceFunc(arrived.Done)
			c.Before = func(_ *drtest.Site, text string) error {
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
			require.NotEqual(t, w.East.IsMountable(name), w.West.IsMountable(name), name)
		}
		require.Empty(t, append(drtest.LocksOf(w.East), drtest.LocksOf(w.West)...))
	})
}

func TestCommandAtItsQuestionKeepsItsLock(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		first := w.WithProtected("a", "b").Command("a")
		first.Holder = "volume failover, run by kim"
		first.Confirm = func(string) error {
			time.Sleep(time.Hour)
			require.Empty(t, drtest.LocksOf(w.East), "--force only locks the cluster that survives")
			others := w.Command()
			require.ErrorContains(t, drtest.RunProtect(others), "run by kim")
			require.Equal(t, map[string]string{"a": "refused at lock", "b": "succeeded at write the objects"},
				others.Outcomes())
			for name, do := range map[string]drtest.Action{"failover": drtest.ToWest, "resync": drtest.DiscardEast} {
				second := w.Command()
				require.ErrorContains(t, do(second), "run by kim", name)
				require.Zero(t, second.Writes)
			}
			require.ErrorContains(t, drtest.ForceWest(w.Command()), "a: another command")
			require.False(t, w.West.IsMountable("a"))
			require.True(t, w.West.IsMountable("b"), "--force goes on with the other volumes")
			return nil
		}
		first.Must(drtest.ForceWest)
	})
}

func TestCommandStopsWithoutItsLock(t *testing.T) {
	remove := func(w *drtest.World) {
		table := &corev1.ConfigMap{}
		table.Namespace, table.Name = "rook-west", v1alpha1.VolumeLocksName
		w.West.Remove(table)
	}
	for name, lose := range map[string]func(*drtest.World){
		"it is removed": remove,
		"another command has taken it": func(w *drtest.World) {
			table := &drtest.LocksOf(w.West)[0]
			table.Data = map[string]string{"other": "{}"}
			require.NoError(w.T, w.West.Admin.Update(w.T.Context(), table))
			time.Sleep(10 * time.Second) // Two renewals.
		},
		"it can't be renewed": func(w *drtest.World) {
			w.West.IsDown.Store(true)
			time.Sleep(30 * time.Second) // Until the lock has expired.
			w.West.IsDown.Store(false)
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				c := w.WithProtected("a").Command().Everywhere()
				c.Confirm = func(string) error { lose(w); return nil }
				require.ErrorContains(t, drtest.ToWest(c), "lock")
				require.Zero(t, c.Writes)
			})
		})
	}
}

func TestLocksOfAKilledCommandExpireTogether(t *testing.T) {
	for name, isBrief := range map[string]bool{"ordinary locks": false, "brief locks": true} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				c := w.WithProtected("a").Command()
				entry := drtest.Encode(
					map[string]any{"images": []string{"pool/" + drtest.ImageOf("a")}, "isBrief": isBrief},
				)
				for _, s := range []*drtest.Site{w.East, w.West} {
					table := &corev1.ConfigMap{Data: map[string]string{"killed": entry}}
					table.Namespace, table.Name = "rook-"+s.Name, v1alpha1.VolumeLocksName
					require.NoError(t, s.Admin.Create(t.Context(), table))
				}
				began := time.Now()
				var waited time.Duration
				c.Confirm = func(string) error { waited = time.Since(began); return errors.New("no") }
				require.Error(t, drtest.ToWest(c.Everywhere()))
				require.GreaterOrEqual(t, waited, 30*time.Second)
				require.Less(t, waited, time.Minute)
				require.Empty(t, append(drtest.LocksOf(w.East), drtest.LocksOf(w.West)...))
			})
		})
	}
}

func TestLocksAreReleasedAfterCtrlC(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		c := w.WithProtected("a").Command().Everywhere()
		ctx, cancel := context.WithCancel(t.Context())
		c.Confirm = func(string) error {
			require.Len(t, append(drtest.LocksOf(w.East), drtest.LocksOf(w.West)...), 2)
			cancel()
			return ctx.Err()
		}
		report := failover.Planned(ctx, c.Options, w.East.Cluster(c), w.West.Cluster(c), c.Choices)
		require.ErrorIs(t, report.Err(), context.Canceled)
		require.Empty(t, append(drtest.LocksOf(w.East), drtest.LocksOf(w.West)...))
	})
}

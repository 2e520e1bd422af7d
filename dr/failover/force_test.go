package failover_test

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

func TestForceKeepsBothStatesIfItCannotTell(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		want := w.WithProtected("a").East.Read("a")
		w.Model.Edit(func() { w.Model.IsFixed = true })
		drtest.HalfCopy(w)
		var kept string
		w.Model.Edit(func() {
			i := w.Model.West.Images[drtest.ImageOf("a")]
			// This is a Ceph without the lag, whose copy was interrupted within its first second.
			original := w.Model.East.Images[drtest.ImageOf("a")]
			i.Contents[i.Snapshots[0].ID] = original.Contents[i.Snapshots[0].Namespace.PrimaryID]
			for n, o := range i.Head {
				if o.Label == "lost" {
					i.Head[n].Modified = i.Began
				} else {
					i.Head[n] = i.Contents[i.Snapshots[0].ID][n]
				}
			}
			i.Contents[i.NewestNonOrphan().ID] = i.Head
			kept = rbd.Recovery{Alternative: i.Snapshots[0].ID}.AlternativeName(drtest.ImageOf("a"), i.ID)
		})
		require.Contains(t, w.Command().Must(drtest.ForceWest), "The other state is kept as image pool/"+kept)
		drtest.RequireData(t, want, w.West.ReadImage(kept), "the other state")
	})
}

// A drill, or a network that only separates the admin from east, leaves rbd-mirror at work.
func TestForceWhileTheLinkWorks(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("copying", "begins").Command().Must(drtest.ProtectEvery("1d"))
		// states has the data as of each volume by the time of its snapshot.
		states := map[string]map[string]drtest.Content{"copying": {}, "begins": {}}
		record := func(name string, taken rbd.Snapshot) {
			states[name][rbd.ParseTime(taken.Timestamp).Format(time.RFC3339)] = w.East.Read(name)
		}
		for name := range states {
			record(name, w.East.Image(name).Newest())
			w.East.Write(name, "B")
		}
		require.NoError(t, w.Link.Slow(t.Context()))
		beginCopy := func(name string) {
			record(name, w.East.Snapshot(name))
			w.Await("the copy has begun", func() bool { return w.West.Image(name).IsHalfCopied() })
		}
		beginCopy("copying")
		c, hasBegun := w.Command(), false
		c.Before = func(_ *drtest.Site, text string) error {
			if strings.Contains(text, "promote_by_force pool "+drtest.ImageOf("begins")) && !hasBegun {
				hasBegun = true
				beginCopy("begins")
			}
			return nil
		}
		output := c.Must(drtest.ForceWest)
		t.Log(output)
		require.Contains(t, output, "Warning: east still answers")
		for name, dataOf := range states {
			// On a busy machine, a copy can seem stuck. rbd-mirror is then restarted, and the volume gets the older
			// data.
			shown := regexp.MustCompile(name+`: west has the data as of (\S+)`).FindAllStringSubmatch(output, -1)
			last := shown[len(shown)-1][1]
			require.Contains(t, dataOf, last)
			drtest.RequireData(t, dataOf[last], w.West.Read(name), name)
			if w.Model != nil {
				require.Contains(t, dataOf[last], "B")
			}
		}
	})
}

func TestForceNoticesThatAUserSnapshotHasArrivedDuringItsQuestion(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		older := w.WithProtected("a").East.Read("a")
		w.East.Write("a", "second")
		w.Mirror(w.East, w.West, "a")
		// The transfer takes a while to reach these objects.
		changes := append(
			make([]*string, drtest.ObjectCount/2),
			slices.Repeat([]*string{new("lost")}, drtest.ObjectCount/2)...)
		require.NoError(t, w.East.WriteObjects(t.Context(), drtest.ImageOf("a"), changes, false))
		w.East.RBD("snap create pool/%s@backup", drtest.ImageOf("a"))
		require.NoError(t, w.Link.Slow(t.Context()))
		w.East.Snapshot("a")
		w.Await("the copy has begun", func() bool { return w.West.Image("a").IsHalfCopied() })
		c := w.Command()
		c.Confirm = func(string) error {
			time.Sleep(40 * time.Second)
			return w.Link.Cut(t.Context())
		}
		require.Contains(t, c.Must(drtest.ForceWest), "the volume is restored from the previous copy")
		drtest.RequireData(t, older, w.West.Read("a"), c.Output())
	})
}

func TestForceWarnsOfATransferThatHasGoneOnAfterAKill(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		drtest.HalfCopy(w.WithProtected("a"))
		w.KillAfter("west: blocklist", drtest.ForceWest)
		require.NoError(t, w.Link.Repair(t.Context()))
		require.Contains(t, w.Command().Must(drtest.ForceWest),
			"a: warning: rbd-mirror has been restarted in the middle")
	})
}

func TestForceOnlyTakesDataThatArrivesLateIfItCanBeTrusted(t *testing.T) {
	for name, c := range map[string]struct {
		isCut     bool
		wantLabel string
	}{
		"the transfer ends by itself":                     {false, "lost"},
		"the transfer goes on after rbd-mirror's restart": {true, "first"},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				want := map[string]drtest.Content{"first": w.WithProtected("a").East.Read("a")}
				drtest.HalfCopy(w)
				want["lost"] = w.East.Read("a")
				if !c.isCut {
					require.NoError(t, errors.Join(w.Link.Repair(t.Context()), w.Link.Slow(t.Context())))
				}
				run := w.Command()
				run.AfterWrite = func() {
					last := run.Written[len(run.Written)-1]
					if last == "west: blocklist" || last == "west: save" && !c.isCut {
						require.NoError(t, w.Link.Repair(t.Context()))
						time.Sleep(2 * time.Second)
					}
				}
				output := run.Must(drtest.ForceWest)
				drtest.RequireData(t, want[c.wantLabel], w.West.Read("a"), output)
				require.Equal(t, c.isCut, strings.Count(output, "has the data as of") == 1, output)
			})
		})
	}
}

func TestForceDoesNotShowTheTimeOfAnOldReport(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a")
		time.Sleep(time.Minute)
		taken := w.Mirror(w.East, w.West, "a")
		w.Disaster()
		require.NotEqual(t, rbd.ParseTime(taken.Timestamp).Unix(), w.West.Image("a").Report.Statistics().DataTime)
		output := w.Command().Must(drtest.ForceWest)
		require.Contains(t, output, "a: west has the data as of "+rbd.ParseTime(taken.Timestamp).Format(time.RFC3339))
		require.NotContains(t, output, "still answers")
	})
}

func TestForceRefusesTheVersionThatAResyncDiscards(t *testing.T) {
	for name, lastWrite := range map[string]int{"after the demotion": 2, "after the request": 3} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				drtest.SplitBrain(w.WithProtected("a"))
				require.NoError(t, w.Link.Cut(t.Context()))
				c := w.Command()
				c.LastWrite = lastWrite
				require.ErrorIs(t, drtest.DiscardEast(c), drtest.ErrKilled)
				w.West.IsDown.Store(true)
				require.ErrorContains(t, drtest.ForceEast(w.Command()),
					"the version that volume resync was about to discard")
				require.False(t, w.East.IsMountable("a"))
			})
		})
	}
}

// Each case has the volumes a and b, and something is wrong with b.
func TestForceReportsWhatItCannotDoAndPromotesTheRest(t *testing.T) {
	loseObjects := func(c *drtest.Command) { c.West.Remove(drtest.ClaimNamed("b"), drtest.VolumeNamed("b")) }
	for name, c := range map[string]struct {
		change     func(*drtest.Command)
		want       string
		isPromoted bool
	}{
		"the pool can't be searched": {change: func(c *drtest.Command) {
			loseObjects(c)
			c.Before = func(_ *drtest.Site, text string) error {
				if strings.Contains(text, "images ") {
					return drtest.ErrDown
				}
				return nil
			}
		}, want: "couldn't be searched for volumes"},
		"another Ceph cluster has no toolbox": {change: func(c *drtest.Command) {
			c.West.EditVolume("b", func(pv *corev1.PersistentVolume) {
				pv.Spec.CSI.VolumeAttributes["clusterID"] = "second"
			})
		}, want: "toolbox"},
		"it was restored from the trash": {change: func(c *drtest.Command) {
			c.Model.Edit(func() { c.Model.West.Images[drtest.ImageOf("b")].Mirroring.State = "" })
		}, want: "read-only copy"},
		"its PersistentVolume can't be written": {change: func(c *drtest.Command) {
			c.West.Admin = interceptor.NewClient(c.West.Admin, interceptor.Funcs{
				Patch: func(ctx context.Context, to client.WithWatch, o client.Object, p client.Patch,
					_ ...client.PatchOption,
				) error {
					if o.GetName() == drtest.VolumeNamed("b").Name {
						return errors.New("a webhook is down")
					}
					return to.Patch(ctx, o, p)
				},
			})
		}, want: "a webhook is down", isPromoted: true},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a", "b").Disaster()
				force := w.Command().Everywhere()
				c.change(force)
				require.ErrorContains(t, drtest.ForceWest(force), c.want)
				require.True(t, w.West.IsMountable("a"))
				require.Equal(t, c.isPromoted, w.West.IsMountable("b"))
			})
		})
	}
}

func TestForceTellsTheUser(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*drtest.World)
		want   string
	}{
		"a mistyped context": {func(w *drtest.World) { w.East.IsDown.Store(true) }, "was still connected"},
		"a second run":       {func(w *drtest.World) { w.Command().Must(drtest.ForceWest) }, "is already primary"},
		"a copy was set up by hand": {func(w *drtest.World) {
			w.WithVolumes("b").East.RBD("mirror image enable pool/%s snapshot", drtest.ImageOf("b"))
			w.Mirror(w.East, w.West, "b")
		}, "pool/" + drtest.ImageOf("b") + ": skipped: this copy in west has no PersistentVolume"},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				c.change(w.WithProtected("a"))
				require.Contains(t, w.Command().Everywhere().Must(drtest.ForceWest), c.want)
			})
		})
	}
}

func TestForceAcceptsACopyAfterAnAbandonedResync(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		drtest.SplitBrain(w.WithProtected("a"))
		mistake := w.Command()
		mistake.LastWrite = 2
		require.ErrorIs(t, drtest.DiscardNewerWest(mistake), drtest.ErrKilled)
		w.West.RBD("mirror image promote pool/%s", drtest.ImageOf("a"))
		w.Command().Must(drtest.DiscardEast)
		w.Command().Must(drtest.ToEast)
		w.Mirror(w.East, w.West, "a")
		w.Disaster()
		w.Command().Must(drtest.ForceWest)
	})
}

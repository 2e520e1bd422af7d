package drtest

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

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

func TestForceKeepsBothStatesIfItCannotTell(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		want := w.withProtected("a").east.read("a")
		w.model.edit(func() { w.model.isFixed = true })
		halfCopy(w)
		var kept string
		w.model.edit(func() {
			i := w.model.west.images[imageOf("a")]
			// This is a Ceph without the lag, whose copy was interrupted within its first second.
			original := w.model.east.images[imageOf("a")]
			i.contents[i.Snapshots[0].ID] = original.contents[i.Snapshots[0].Namespace.PrimaryID]
			for n, o := range i.head {
				if o.label == "lost" {
					i.head[n].modified = i.began
				} else {
					i.head[n] = i.contents[i.Snapshots[0].ID][n]
				}
			}
			i.contents[i.NewestNonOrphan().ID] = i.head
			kept = rbd.Recovery{Alternative: i.Snapshots[0].ID}.AlternativeName(imageOf("a"), i.ID)
		})
		require.Contains(t, w.command().must(forceWest), "The other state is kept as image pool/"+kept)
		requireData(t, want, w.west.readImage(kept), "the other state")
	})
}

// A drill, or a network that only separates the admin from east, leaves rbd-mirror at work.
func TestForceWhileTheLinkWorks(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		w.withVolumes("copying", "begins").command().must(protectEvery("1d"))
		// states has the data as of each volume by the time of its snapshot.
		states := map[string]map[string]content{"copying": {}, "begins": {}}
		record := func(name string, taken rbd.Snapshot) {
			states[name][rbd.ParseTime(taken.Timestamp).Format(time.RFC3339)] = w.east.read(name)
		}
		for name := range states {
			record(name, w.east.image(name).Newest())
			w.east.write(name, "B")
		}
		require.NoError(t, w.link.Slow(t.Context()))
		beginCopy := func(name string) {
			record(name, w.east.snapshot(name))
			w.await("the copy has begun", func() bool { return w.west.image(name).IsHalfCopied() })
		}
		beginCopy("copying")
		c, hasBegun := w.command(), false
		c.before = func(_ *site, text string) error {
			if strings.Contains(text, "promote_by_force pool "+imageOf("begins")) && !hasBegun {
				hasBegun = true
				beginCopy("begins")
			}
			return nil
		}
		output := c.must(forceWest)
		t.Log(output)
		require.Contains(t, output, "Warning: east still answers")
		for name, dataOf := range states {
			// On a busy machine, a copy can seem stuck. rbd-mirror is then restarted, and the volume gets the older
			// data.
			shown := regexp.MustCompile(name+`: west has the data as of (\S+)`).FindAllStringSubmatch(output, -1)
			last := shown[len(shown)-1][1]
			require.Contains(t, dataOf, last)
			requireData(t, dataOf[last], w.west.read(name), name)
			if w.model != nil {
				require.Contains(t, dataOf[last], "B")
			}
		}
	})
}

func TestForceNoticesThatAUserSnapshotHasArrivedDuringItsQuestion(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		older := w.withProtected("a").east.read("a")
		w.east.write("a", "second")
		w.mirror(w.east, w.west, "a")
		// The transfer takes a while to reach these objects.
		changes := append(make([]*string, objectCount/2), slices.Repeat([]*string{new("lost")}, objectCount/2)...)
		require.NoError(t, w.east.Write(t.Context(), imageOf("a"), changes, false))
		w.east.rbd("snap create pool/%s@backup", imageOf("a"))
		require.NoError(t, w.link.Slow(t.Context()))
		w.east.snapshot("a")
		w.await("the copy has begun", func() bool { return w.west.image("a").IsHalfCopied() })
		c := w.command()
		c.Confirm = func(string) error {
			time.Sleep(40 * time.Second)
			return w.link.Cut(t.Context())
		}
		require.Contains(t, c.must(forceWest), "the volume is restored from the previous copy")
		requireData(t, older, w.west.read("a"), c.output())
	})
}

func TestForceWarnsOfATransferThatHasGoneOnAfterAKill(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		halfCopy(w.withProtected("a"))
		w.killAfter("west: blocklist", forceWest)
		require.NoError(t, w.link.Repair(t.Context()))
		require.Contains(t, w.command().must(forceWest), "a: warning: rbd-mirror has been restarted in the middle")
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
			withModel(t, func(t *testing.T, w *world) {
				want := map[string]content{"first": w.withProtected("a").east.read("a")}
				halfCopy(w)
				want["lost"] = w.east.read("a")
				if !c.isCut {
					require.NoError(t, errors.Join(w.link.Repair(t.Context()), w.link.Slow(t.Context())))
				}
				run := w.command()
				run.afterWrite = func() {
					last := run.written[len(run.written)-1]
					if last == "west: blocklist" || last == "west: save" && !c.isCut {
						require.NoError(t, w.link.Repair(t.Context()))
						time.Sleep(2 * time.Second)
					}
				}
				output := run.must(forceWest)
				requireData(t, want[c.wantLabel], w.west.read("a"), output)
				require.Equal(t, c.isCut, strings.Count(output, "has the data as of") == 1, output)
			})
		})
	}
}

func TestForceDoesNotShowTheTimeOfAnOldReport(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a")
		time.Sleep(time.Minute)
		taken := w.mirror(w.east, w.west, "a")
		w.disaster()
		require.NotEqual(t, rbd.ParseTime(taken.Timestamp).Unix(), w.west.image("a").Report.Statistics().DataTime)
		output := w.command().must(forceWest)
		require.Contains(t, output, "a: west has the data as of "+rbd.ParseTime(taken.Timestamp).Format(time.RFC3339))
		require.NotContains(t, output, "still answers")
	})
}

func TestForceRefusesTheVersionThatAResyncDiscards(t *testing.T) {
	for name, lastWrite := range map[string]int{"after the demotion": 2, "after the request": 3} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				splitBrain(w.withProtected("a"))
				require.NoError(t, w.link.Cut(t.Context()))
				c := w.command()
				c.lastWrite = lastWrite
				require.ErrorIs(t, discardEast(c), errKilled)
				w.west.isDown.Store(true)
				require.ErrorContains(t, forceEast(w.command()), "the version that volume resync was about to discard")
				require.False(t, w.east.isMountable("a"))
			})
		})
	}
}

// Each case has the volumes a and b, and something is wrong with b.
func TestForceReportsWhatItCannotDoAndPromotesTheRest(t *testing.T) {
	loseObjects := func(c *command) { c.west.remove(claimNamed("b"), volumeNamed("b")) }
	for name, c := range map[string]struct {
		change     func(*command)
		want       string
		isPromoted bool
	}{
		"the pool can't be searched": {change: func(c *command) {
			loseObjects(c)
			c.before = func(_ *site, text string) error {
				if strings.Contains(text, "images ") {
					return errDown
				}
				return nil
			}
		}, want: "couldn't be searched for volumes"},
		"another Ceph cluster has no toolbox": {change: func(c *command) {
			c.west.editVolume("b", func(pv *corev1.PersistentVolume) {
				pv.Spec.CSI.VolumeAttributes["clusterID"] = "second"
			})
		}, want: "toolbox"},
		"it was restored from the trash": {change: func(c *command) {
			c.model.edit(func() { c.model.west.images[imageOf("b")].Mirroring.State = "" })
		}, want: "read-only copy"},
		"its PersistentVolume can't be written": {change: func(c *command) {
			c.west.admin = interceptor.NewClient(c.west.admin, interceptor.Funcs{
				Patch: func(ctx context.Context, to client.WithWatch, o client.Object, p client.Patch,
					_ ...client.PatchOption,
				) error {
					if o.GetName() == volumeNamed("b").Name {
						return errors.New("a webhook is down")
					}
					return to.Patch(ctx, o, p)
				},
			})
		}, want: "a webhook is down", isPromoted: true},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a", "b").disaster()
				force := w.command().everywhere()
				c.change(force)
				require.ErrorContains(t, forceWest(force), c.want)
				require.True(t, w.west.isMountable("a"))
				require.Equal(t, c.isPromoted, w.west.isMountable("b"))
			})
		})
	}
}

func TestForceTellsTheUser(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*world)
		want   string
	}{
		"a mistyped context": {func(w *world) { w.east.isDown.Store(true) }, "was still connected"},
		"a second run":       {func(w *world) { w.command().must(forceWest) }, "is already primary"},
		"a copy was set up by hand": {func(w *world) {
			w.withVolumes("b").east.rbd("mirror image enable pool/%s snapshot", imageOf("b"))
			w.mirror(w.east, w.west, "b")
		}, "pool/" + imageOf("b") + ": skipped: this copy in west has no PersistentVolume"},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				c.change(w.withProtected("a"))
				require.Contains(t, w.command().everywhere().must(forceWest), c.want)
			})
		})
	}
}

func TestForceAcceptsACopyAfterAnAbandonedResync(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		splitBrain(w.withProtected("a"))
		mistake := w.command()
		mistake.lastWrite = 2
		require.ErrorIs(t, discardNewerWest(mistake), errKilled)
		w.west.rbd("mirror image promote pool/%s", imageOf("a"))
		w.command().must(discardEast)
		w.command().must(toEast)
		w.mirror(w.east, w.west, "a")
		w.disaster()
		w.command().must(forceWest)
	})
}

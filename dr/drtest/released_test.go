package drtest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	plugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

// label sets a label of a PVC, or removes it if the value is empty.
func (s *site) label(name, key, value string) {
	s.t.Helper()
	s.editClaim(name, func(claim *corev1.PersistentVolumeClaim) {
		if metav1.SetMetaDataLabel(&claim.ObjectMeta, key, value); value == "" {
			delete(claim.Labels, key)
		}
	})
}

// claimsWith returns the names of the PVCs that have a label.
func (s *site) claimsWith(key, value string) (names []string) {
	s.t.Helper()
	claims := &corev1.PersistentVolumeClaimList{}
	require.NoError(s.t, s.admin.List(s.t.Context(), claims, client.MatchingLabels{key: value}))
	for _, claim := range claims.Items {
		names = append(names, claim.Name)
	}
	return names
}

// requireRetired requires that a standby has kept its data, and that no PVC leads to it or can bind to it.
func (s *site) requireRetired(name string) {
	s.t.Helper()
	pv, claim := get(s, volumeNamed(name)), claimNamed(name)
	require.False(s.t, s.has(claim) && claim.Spec.VolumeName == pv.Name, "it still has its PVC")
	require.NotEmpty(s.t, pv.Spec.ClaimRef.UID, "the next PVC of its name would bind to it")
	require.Equal(s.t, corev1.PersistentVolumeReclaimRetain, pv.Spec.PersistentVolumeReclaimPolicy)
	require.True(s.t, s.image(name).Exists())
	require.False(s.t, s.isMountable(name))
}

// A database has switched over to its second instance, and then replaced the first one.
func TestRetiredDatabaseInstanceDoesNotComeBack(t *testing.T) {
	const role = "cnpg.io/instanceRole"
	for informer, keep := range map[string]func(*world) func(){
		"the agent": func(w *world) func() { return w.startAgents().settle },
		"protect":   func(w *world) func() { return func() { w.command().must(runProtect) } },
	} {
		for kind, failOver := range map[string]func(*world) string{
			"forced": func(w *world) string { w.disaster(); return w.command().must(forceWest) },
			"planned, after the database was deleted": func(w *world) string {
				w.east.deleteClaim("pg-2")
				w.east.deleteClaim("pg-3")
				c := w.command()
				c.Ask = func(question string) (bool, error) { return !strings.HasPrefix(question, "pg-1:"), nil }
				return c.must(toWest)
			},
		} {
			t.Run(informer+", "+kind, func(t *testing.T) {
				withModel(t, func(t *testing.T, w *world) {
					update := keep(w.withVolumes("pg-1", "pg-2"))
					w.east.label("pg-1", role, "primary")
					w.east.label("pg-2", role, "replica")
					update()
					w.east.label("pg-1", role, "replica")
					w.east.label("pg-2", role, "primary")
					w.east.deleteClaim("pg-1")
					deleted := time.Now().UTC().Truncate(time.Second)
					w.withVolumes("pg-3")
					update()
					time.Sleep(3 * time.Hour)

					found := w.command().status()["pg-1"]
					require.Equal(t, status.Released, found.State)
					require.Equal(t, deleted, found.Released.Since)
					require.Nil(t, found.AgeSeconds)
					require.Contains(t, failOver(w), "pg-1: skipped: it is released, because its PVC in east was "+
						"deleted at "+deleted.Format(time.RFC3339))
					require.Equal(t, []string{"pg-2"}, w.west.claimsWith(role, "primary"))
					w.west.requireUsable("pg-2", w.east.read("pg-2"))
					w.west.requireUsable("pg-3", w.east.read("pg-3"))
					w.west.requireRetired("pg-1")
				})
			})
		}
	}
}

func TestFailoverOfAReleasedVolume(t *testing.T) {
	ago := func(d time.Duration) func(*world) {
		return func(w *world) { w.east.deleteClaim("old"); time.Sleep(d) }
	}
	unknown := func(w *world) { w.east.remove(claimNamed("old"), volumeNamed("old")) }
	answer := func(isYes bool) func(*command) {
		return func(c *command) { c.Ask = func(string) (bool, error) { return isYes, nil } }
	}
	naming := func(names ...string) func(*command) { return func(c *command) { c.Names = names } }
	choose := func(choice failover.ReleasedChoice) func(*command) {
		return func(c *command) { c.choices.Released = choice }
	}
	for name, c := range map[string]struct {
		release func(*world)
		prepare func(*command)
		command action
		// want is "moves", "stays", or the text of an error.
		want string
	}{
		"just now, with --yes":    {ago(time.Minute), nil, toWest, "--released=move or --released=leave"},
		"long ago, with --yes":    {ago(48 * time.Hour), nil, toWest, "--released=move or --released=leave"},
		"just now, but unwanted":  {ago(time.Minute), answer(false), toWest, "stays"},
		"long ago, but wanted":    {ago(48 * time.Hour), answer(true), toWest, "moves"},
		"just now, but left":      {ago(time.Minute), choose(failover.LeaveReleased), toWest, "stays"},
		"long ago, but asked for": {ago(48 * time.Hour), choose(failover.MoveReleased), toWest, "moves"},
		"named by its PVC":        {ago(48 * time.Hour), naming("a", "old"), toWest, "moves"},
		"named by its PV":         {ago(48 * time.Hour), naming(pvOf("old")), toWest, "moves"},
		"named, but left": {
			ago(time.Minute), func(c *command) { naming("a", "old")(c.withReleased(failover.LeaveReleased)) }, toWest,
			"To move it, run the failover with -n shop " + pvOf("old"),
		},
		"without its PV, with --yes": {unknown, nil, toWest, "--released=leave"},
		"without its PV, and wanted": {unknown, answer(true), toWest, "moves"},
		"without its PV, and named":  {unknown, naming(pvOf("old")), toWest, "moves"},
		"without its PV, unwanted":   {unknown, answer(false), toWest, "stays"},
		"while the application is stopped": {
			func(*world) {},
			func(c *command) { answer(false)(c); c.stopWhenAsked(func() { c.east.deleteClaim("old") }) },
			toWest, "stays",
		},
		"forced, and named":          {ago(time.Minute), naming("a", "old"), forceWest, "moves"},
		"forced, while east answers": {ago(time.Minute), nil, forceWest, "stays"},
		"forced, and asked for": {
			func(w *world) { w.east.deleteClaim("old"); w.command().must(runProtect); w.disaster() },
			choose(failover.MoveReleased), forceWest, "moves",
		},
		"forced, after a planned failover has demoted it": {
			func(w *world) {
				w.east.deleteClaim("old")
				w.command().must(runProtect)
				killed := w.command().withReleased(failover.MoveReleased)
				killed.failRequests("promote")
				require.Error(w.t, toWest(killed))
				w.disaster()
			},
			nil, forceWest, "moves",
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				c.release(w.withProtected("a", "old"))
				run := w.command()
				if c.prepare != nil {
					c.prepare(run)
				}
				switch err := c.command(run); c.want {
				case "moves":
					require.NoError(t, err)
					w.west.requireUsable("old", w.east.read("old"))
				case "stays":
					require.NoError(t, err)
					require.Contains(t, run.output(), "old: skipped: it is released")
					w.west.requireRetired("old")
					require.True(t, w.west.isMountable("a"))
				default:
					require.ErrorContains(t, err, c.want)
					require.Zero(t, run.writes)
				}
			})
		})
	}
}

// Without the standby PVC, a deployment that is already there would get an empty volume.
func TestStandbyPVCStaysWhileAPlannedFailoverMayFollow(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withVolumes("a", "replaced").startAgents()
		a.await("replaced", status.Protected)
		w.east.deleteClaim("a")
		w.east.deleteClaim("replaced")
		w.east.provision("replaced", "successor")
		a.settle()
		w.command().must(runProtect)
		require.True(t, w.west.has(claimNamed("a")))
		require.Equal(t, volumeNamed("successor").Name, get(w.west, claimNamed("replaced")).Spec.VolumeName)

		time.Sleep(time.Hour)
		a.settle()
		w.west.requireRetired("a")
	})
}

func TestFailbackDoesNotBringBackAVolumeThatWasLeft(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a", "old").east.deleteClaim("old")
		w.command().withReleased(failover.LeaveReleased).must(toWest)
		w.command().must(toEast)
		require.False(t, w.east.has(claimNamed("old")))
	})
}

func TestFailoverOfOnlyReleasedVolumesIsNoSuccess(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").east.deleteClaim("a")
		time.Sleep(2 * time.Hour)
		require.ErrorContains(t, toWest(w.command().withReleased(failover.LeaveReleased)), "--released=move")
		require.ErrorContains(t, forceWest(w.command()), "--released=move")
	})
}

func TestReleasedVolumeDoesNotFailStatus(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").east.deleteClaim("a")
		time.Sleep(2 * time.Hour)
		c := w.command()
		report, err := status.Read(t.Context(), c.Options, w.east.cluster(c), w.west.cluster(c), 0)
		require.NoError(t, err)
		var printed strings.Builder
		require.NoError(t, plugin.PrintStatus(&printed, &output.Flags{}, "shop", report))
		require.Contains(t, printed.String(), "can still find its standby PVC")

		w.command().must(runProtect)
		w.disaster()
		require.Equal(t, status.Released, w.command().status()["a"].State, "west knows it")
	})
}

func TestPruneOnlyDeletesReleasedVolumes(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		w.withProtected("old", "used", "standby-deleted").east.deleteClaim("old")
		w.west.deleteClaim("standby-deleted")
		require.ErrorIs(t, runPrune(w.command().declining()), errDeclined)
		require.True(t, w.west.image("old").Exists())

		c := w.command()
		require.Contains(t, c.must(runPrune), "old: its PVC in east was deleted at")
		require.Len(t, c.questions, 1)
		for _, s := range []*site{w.east, w.west} {
			require.False(t, s.image("old").Exists() || s.has(volumeNamed("old")) || s.has(claimNamed("old")), s.name)
			require.Empty(t, s.records("old"))
			for _, name := range []string{"used", "standby-deleted"} {
				requireData(t, w.east.read(name), s.read(name), name)
				require.True(t, s.has(volumeNamed(name)))
			}
		}
	})
}

func (c *command) declining() *command {
	c.Confirm = func(string) error { return errDeclined }
	return c
}

func TestPruneDeletesTheTemporaryImageOfAClonedPVC(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		w.withVolumes("clone").east.editClaim("clone", func(claim *corev1.PersistentVolumeClaim) {
			claim.Spec.DataSource = &corev1.TypedLocalObjectReference{Kind: "PersistentVolumeClaim", Name: "template"}
		})
		temporary := imageOf("clone") + "-temp"
		w.east.rbd("create pool/%s --size=64K --object-size=64K --image-feature=%s", temporary, imageFeatures)
		w.east.rbd("snap create pool/%s@%s", temporary, imageOf("clone"))
		w.command().must(runProtect)
		w.east.deleteClaim("clone")
		w.command().must(runPrune)
		require.False(t, w.east.imageNamed(temporary).Exists())
	})
}

func TestPruneRefuses(t *testing.T) {
	inModel := func(change func(*model)) func(*command) {
		return func(c *command) { c.model.edit(func() { change(c.model) }) }
	}
	for name, c := range map[string]struct {
		prepare func(*command)
		want    string
	}{
		"a cluster that is down": {func(c *command) { c.east.isDown.Store(true) }, "no route to host"},
		"an open original": {
			inModel(func(m *model) { m.east.images[imageOf("a")].hasClient = true }), "client.77",
		},
		"an open copy": {
			inModel(func(m *model) { m.west.images[imageOf("a")].hasClient = true }), "client.77",
		},
		"a second PersistentVolume": {
			func(c *command) {
				second := get(c.east, volumeNamed("a"))
				second.ObjectMeta, second.Spec.ClaimRef = metav1.ObjectMeta{Name: "second"}, nil
				c.east.add(second)
			}, "second in east uses the same image",
		},
		"a PersistentVolume that waits for a new PVC": {
			func(c *command) {
				c.east.editVolume("a", func(pv *corev1.PersistentVolume) { pv.Spec.ClaimRef.UID = "" })
			},
			"it isn't released",
		},
		"a PVC in another namespace": {
			func(c *command) {
				c.east.editVolume("a", func(pv *corev1.PersistentVolume) { pv.Spec.ClaimRef.Namespace = "archive" })
			}, "it isn't released",
		},
		"a VolumeSnapshot": {
			inModel(func(m *model) { m.east.images[imageOf("a")].descendants = []string{"pool/csi-snap-1"} }),
			"pool/csi-snap-1",
		},
		"a split-brain": {
			func(c *command) { c.world.command().withReleased(failover.MoveReleased).must(forceWest) }, "split-brain",
		},
		"a PVC that comes back during the question": {
			func(c *command) {
				c.Confirm = func(string) error {
					claim := claimNamed("a")
					claim.Spec.VolumeName = volumeNamed("a").Name
					c.east.add(claim)
					return nil
				}
			}, "has just been changed",
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a").east.deleteClaim("a")
				run := w.command("a")
				c.prepare(run)
				require.ErrorContains(t, runPrune(run), c.want)
				require.Zero(t, run.writes)
			})
		})
	}
}

func TestPruneContinuesAfterAnInterruptionAtEachWrite(t *testing.T) {
	for _, hasPV := range []bool{true, false} {
		for write, isKilled := 1, true; isKilled; write++ {
			withModel(t, func(t *testing.T, w *world) {
				if w.withProtected("a", "b").east.deleteClaim("a"); !hasPV {
					w.east.remove(volumeNamed("a"))
				}
				killed := w.command()
				killed.lastWrite = write
				isKilled = runPrune(killed) != nil
				about := fmt.Sprintf("after write %d:\n%s%s", write, killed.output(), w.command().must(runPrune))
				for _, s := range []*site{w.east, w.west} {
					require.Equal(t, rbd.Absent, s.image("a").Phase(), about)
					require.False(t, s.has(volumeNamed("a")), about)
					require.True(t, s.image("b").IsMirrored(), about)
				}
			})
		}
	}
}

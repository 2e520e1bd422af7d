package group_test

import (
	"maps"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file tests a group whose PVCs come and go.

// addMapped gives east a PVC with Rook's example features, which a node has mapped before it is protected.
func addMapped(g *drtest.Group, name string) {
	g.East.Provision(name, name, "--image-feature=layering")
	g.East.Write(name, "first")
	g.RunPod(name)
	g.East.Add(&storagev1.VolumeAttachment{Name: name, UID: "old", Spec: storagev1.VolumeAttachmentSpec{
		NodeName: "n1", Source: storagev1.VolumeAttachmentSource{PersistentVolumeName: &drtest.VolumeNamed(name).Name},
	}})
}

// printedAsOf returns the time of the first --as-of in a message.
func printedAsOf(t *testing.T, err error) time.Time {
	t.Helper()
	found := regexp.MustCompile(`--as-of (\d\S+Z)`).FindStringSubmatch(err.Error())
	require.NotEmpty(t, found, err)
	at, err := time.Parse(time.RFC3339, found[1])
	require.NoError(t, err)
	return at
}

func TestNewPVCBeforeADisasterHasTheDoubtAlone(t *testing.T) {
	t.Parallel()
	drtest.WithCloningCeph(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		inSet := g.NextSet("one")
		g.WriteAll("lost")
		w.WithVolumes("c").Command("c").Must(drtest.ProtectEvery("1d"))
		g.Round()
		shown := w.Command().Status()
		require.Empty(t, shown["a"].Disaster.Doubts)
		require.True(t, shown["c"].Group.IsLeftOut)

		w.Disaster()
		c := w.Command()
		require.ErrorContains(t, c.RequireDoubt(drtest.ForceWest, volume.NoSetDoubt, "c"), "isn't in the newest set")
		require.NotContains(t, c.Output(), "is ready")
		w.West.RequireInstant(inSet, "the set")
		require.False(t, w.West.IsMountable("c"))
		w.Command().Must(drtest.ForceWithoutSet)
		require.Contains(t, w.West.Read("c"), "first")
		w.West.RequireInstant(inSet, "the set after the second run")
	})
}

func TestVolumeThatCannotBeInASetLeavesTheOthersTheirSetsAndPoints(t *testing.T) {
	for name, begin := range map[string]func(*drtest.Group){
		"it gets its first copy": func(g *drtest.Group) {
			g.WithVolumes("c")
			g.OfEast.RunRound()
			g.World.Await("the copy exists", func() bool { return g.West.Image("c").Exists() })
			g.Model.Edit(func() { g.Model.West.Images[drtest.ImageOf("c")].Snapshots = nil })
			g.Stall(true, "c")
		},
		"it never receives its first set": func(g *drtest.Group) {
			g.WithVolumes("c").Command("c").Must(drtest.ProtectEvery("5m"))
			g.Stall(true, "c")
		},
		"it waits for its restart": func(g *drtest.Group) { addMapped(g, "c") },
		"somebody else mirrors it": func(g *drtest.Group) {
			join(g, "c")
			g.Pass(11*time.Minute, nil)
			g.East.AddVolumeReplication("c")
		},
		"its image is gone": func(g *drtest.Group) {
			join(g, "c")
			g.Pass(11*time.Minute, nil)
			g.East.RBD("rm pool/%s", drtest.ImageOf("c"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				g := w.WithGroup("a", "b")
				w.West.AskForPoints("9x10m")
				g.Pass(6*time.Minute, nil)
				begin(g)
				g.Names = []string{"a", "b"}
				g.Pass(40*time.Minute, func() { g.WriteAll(time.Now().Format(time.TimeOnly)) })
				kept := w.West.PointsOf("a")
				last := kept[len(kept)-1]
				require.NotZero(t, last.Set)
				require.WithinDuration(t, time.Now(), last.Time, 30*time.Minute)
				for who, s := range g.Statuses("a") {
					require.Equal(t, status.Protected, s.State, who, s.Problems)
				}

				at := newestSet(g)
				require.WithinDuration(t, time.Now(), at, 15*time.Minute)
				w.Disaster()
				c := w.Command()
				err := drtest.ForceWest(c)
				require.ErrorContains(t, err, "c: ", c.Output())
				require.False(t, w.West.IsMountable("c"))
				require.True(t, w.West.IsMountable("a") && w.West.IsMountable("b"))
				require.Contains(t, w.West.Read("a"), at.Format(time.TimeOnly))
				drtest.RequireData(t, w.West.Read("a"), w.West.Read("b"), "the set")
			})
		})
	}
}

func TestJoiningVolumeBecomesAMember(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		g.NextSet("one")
		join(g, "c")
		inSet := g.NextSet("two")
		g.Stall(true, "c")
		g.WriteAll("three")
		g.MustTakeSet()
		g.AwaitCopies("a", "b")
		w.Disaster()
		w.Command().Must(drtest.ForceWest)
		w.West.RequireInstant(inSet, "the set that c has too")
	})
}

func TestEachClusterTakesTheSetsOfItsOwnVolumes(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b", "c")
		g.NextSet("one")
		w.Command("c").Must(drtest.ToWest)
		g.Names = []string{"a", "b"}
		g.Settle()
		inSet := g.NextSet("two")
		inSet["c"] = w.West.Write("c", "in west")
		require.NoError(t, g.OfWest.TakeSets(t.Context(), time.Now()))
		g.Settle()
		for name, s := range w.Command().Status() {
			require.Empty(t, s.Disaster.Doubts, name)
		}
		w.Disaster()
		w.Command().Must(drtest.ForceWest)
		w.West.RequireInstant(inSet, "the set")
	})
}

func TestMemberWithoutAnImageIsToldTheTimeOfASetThatAllHave(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		w.West.RBD("config pool set pool %s 0", rbd.DeleteDelayOption)
		kept := g.WriteAll("kept")
		g.Pass(time.Minute, nil)
		g.Pass(30*time.Minute, func() { g.WriteAll("later") })
		w.East.RBD("rm pool/%s", drtest.ImageOf("b"))
		g.Pass(time.Minute, nil)
		w.Disaster()
		first, second := drtest.ForceWest(w.Command()), drtest.ForceWest(w.Command())
		require.Contains(t, w.West.Read("a"), "later")
		require.Equal(t, printedAsOf(t, first), printedAsOf(t, second))
		w.Command().Must(drtest.ForceWestAsOf(printedAsOf(t, first)))
		w.West.RequireInstant(kept, "the kept set")
	})
}

func TestTimeChoosesTheLastSetOfADeletedPVCForAllThatAreNamed(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b", "c")
		w.East.Capacity = "1Mi"
		w.West.AskForPoints("9x1s")
		common := g.NextSet("one")
		g.NextSet("two")
		w.East.DeleteClaim("b")
		g.Names = []string{"a", "c"}
		g.Settle()
		newer := g.NextSet("three")
		g.NextSet("four")
		w.Command().Must(drtest.RehearseAsOf(time.Now()))
		w.West.RequireRehearsed(newer["a"], "a rehearsal that doesn't name b")
		w.Command().Must(drtest.EndRehearsal)
		w.Disaster()
		w.Command("a", "b", "c").Must(drtest.ForceWestAsOf(time.Now()))
		w.West.RequireInstant(common, "the set")
	})
}

func TestFirstPointOfANewPVCStaysAWholeSet(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		w.West.AskForPoints("2x10m,3x2h")
		write := func() { g.WriteAll(time.Now().Format(time.TimeOnly)) }
		g.Pass(25*time.Minute, write)
		before := time.Now()
		time.Sleep(time.Second)
		join(g, "c")
		g.WriteAll("joined")
		g.WriteAll("all objects")
		g.Pass(50*time.Minute, write)

		err := drtest.RestoreAsOf(before)(w.Command())
		require.ErrorContains(t, err, "c: it didn't exist at")
		require.ErrorContains(t, err, "volume restore east west --as-of "+volume.FormatAsOf(before)+" -n shop a b")
		require.NotContains(t, err.Error(), "annotation")

		first := w.West.PointsOf("c")[0]
		require.Less(t, first.Time.Sub(before), 15*time.Minute)
		data := w.West.ReadImage(first.Image)
		w.Command().Must(drtest.RestoreAsOf(first.Time))
		w.East.RequireInstant(drtest.Instant{"a": data, "b": data, "c": data}, "the first set with c")
	})
}

func TestSetThatWestHasSeenSurvivesARestartDuringTheOutage(t *testing.T) {
	for name, arrive := range map[string]func(*drtest.Group){
		"between transfers": func(*drtest.Group) {},
		"during a transfer": func(g *drtest.Group) { g.StallSet("three") },
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				g := w.WithGroup("a", "b")
				g.NextSet("one")
				inSet := g.NextSet("two")
				arrive(g)
				w.Disaster()
				for range 2 {
					g.Round()
					require.NoError(t, w.West.RestartMirror(t.Context()))
					w.RestartMirrorPod()
				}
				g.Round()
				w.Command().Must(drtest.ForceWest)
				w.West.RequireInstant(inSet, "the set")
			})
		})
	}
}

func TestTransferAfterARestartIsNotCoveredByWhatWestHadSeen(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		kept := g.NextSet("one")
		g.NextSet("two")
		g.StallSet("three")
		w.RestartMirrorPod()
		g.Round()
		w.Disaster()
		require.Contains(t, w.Command().Must(drtest.ForceWest), "because rbd-mirror has restarted during")
		w.West.RequireInstant(kept, "the kept set")
	})
}

func TestSecondDisasterNeverReturnsToBeforeTheFirst(t *testing.T) {
	for name, away := range map[string]func(*drtest.Group) drtest.Action{
		"a failback": func(g *drtest.Group) drtest.Action {
			g.Disaster()
			g.Command().Must(drtest.ForceWest)
			g.Repair()
			return drtest.FailBack
		},
		"a planned failover": func(g *drtest.Group) drtest.Action {
			g.Command().Must(drtest.ToWest)
			return drtest.ToEast
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			drtest.WithCloningCeph(t, func(t *testing.T, w *drtest.World) {
				g := w.WithGroup("a", "b")
				before := g.NextSet("before")
				g.NextSet("last")
				at := w.West.PointsOf("a")[0].Time
				back := away(g)
				inWest := drtest.Instant{"a": w.West.Write("a", "in west"), "b": w.West.Write("b", "in west")}
				w.Command().Must(back)
				w.Disaster()
				_ = drtest.ForceWest(w.Command())
				w.Command().Must(drtest.ForceWithoutSet)
				w.West.RequireInstant(inWest, "the data after the second disaster")
				w.Command().Must(drtest.ForceWestAsOf(at))
				w.West.RequireInstant(before, "the superseded set")
			})
		})
	}
}

func TestKeptSetStaysTheDefaultUntilAllMembersHaveIt(t *testing.T) {
	for write, isKilled := 1, true; isKilled; write++ {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			g := w.WithGroup("a", "b")
			kept := g.NextSet("one")
			g.NextSet("two")
			g.MirrorAll("b")
			w.Disaster()
			killed := w.Command("a")
			killed.LastWrite = write
			_ = drtest.ForceWest(killed)
			isKilled = killed.IsKilled()
			require.NoError(t, drtest.ForceWest(w.Command("b")), killed.Written)
			require.NoError(t, drtest.ForceWest(w.Command()), killed.Written)
			w.West.RequireInstant(kept, strings.Join(killed.Written, ", "))
		})
	}
}

func TestRestOfAPartialFailoverDoesNotGetALaterSet(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		w.West.AskForPoints("0")
		g.NextSet("one")
		w.Command("a").Must(drtest.ForceWest)
		g.Pass(16*time.Minute, func() { g.WriteAll(time.Now().Format(time.TimeOnly)) })
		_ = w.Command().RequireDoubt(drtest.ForceWest, volume.NoSetDoubt, "b")
	})
}

func TestWrongClocksChangeNeitherTheSetsNorTheirOrder(t *testing.T) {
	for _, steps := range [][]time.Duration{{-20 * time.Minute}, {20 * time.Minute}, {8 * time.Hour, 0}} {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			g := w.WithGroup("a", "b")
			w.West.AskForPoints("9x1s")
			g.NextSet("one")
			var inSet drtest.Instant
			for _, ahead := range steps {
				w.Model.Edit(func() { w.Model.East.ClockAhead = ahead })
				for range 2 {
					inSet = g.WriteAll(time.Now().Format(time.TimeOnly))
					require.NoError(t, g.TakeSet())
					g.AwaitCopies(g.Names...)
					g.Round()
				}
			}
			w.Disaster()
			require.NoError(t, drtest.ForceWest(w.Command()), steps)
			w.West.RequireInstant(inSet, "the last set")
		})
	}
}

// An agent of format 3 writes labels and records without the members, and doesn't note what it has seen.
func TestDisasterInTheMiddleOfAnUpgradeGetsARecentSet(t *testing.T) {
	asFormat3 := func(g *drtest.Group) {
		g.Model.Edit(func() {
			for _, i := range g.Model.West.Images {
				if label := i.Label(); !label.Set.IsZero() {
					label.Members, label.Time, label.PreviousTime = "", time.Time{}, time.Time{}
					i.SetLabel = drtest.Encode(label)
				}
			}
		})
	}
	for name, upgrade := range map[string]func(*drtest.Group){
		"only east is new": func(g *drtest.Group) {
			g.Model.Edit(func() {
				maps.DeleteFunc(g.Model.West.Omaps[records.Images.Object], func(key, _ string) bool {
					return strings.HasPrefix(key, records.Images.Prefix)
				})
			})
		},
		"only west is new": func(g *drtest.Group) {
			asFormat3(g)
			g.OfWest.RunRound()
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				g, inSet, _ := stalledGroup(w)
				upgrade(g)
				w.Disaster()
				w.Command().Must(drtest.ForceWest)
				w.West.RequireInstant(inSet, "the set")
			})
		})
	}
}

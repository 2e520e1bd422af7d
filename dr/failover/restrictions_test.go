package failover_test

import (
	"encoding/json"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// driverMetadata is the metadata of an image that has the prefix of the driver.
type driverMetadata map[string]string

var (
	strict = driverMetadata{
		drtest.ServiceAccountsKey: "db,backup",
		drtest.ReadIOPSKey:        "1",
		drtest.WriteIOPSKey:       "2",
		drtest.ReadBytesKey:       "3",
		drtest.WriteBytesKey:      "max",
	}
	relaxed      = driverMetadata{drtest.ServiceAccountsKey: "db,backup,web", drtest.WriteIOPSKey: "20"}
	unrestricted = driverMetadata{}
)

// metadataOfDriver reads an image as the driver does, through librbd.
func metadataOfDriver(s *drtest.Site, image string) driverMetadata {
	s.T.Helper()
	found := driverMetadata{}
	if out := s.RBD("image-meta list --format=json pool/%s", image); len(out) > 0 {
		require.NoError(s.T, json.Unmarshal(out, &found))
	}
	maps.DeleteFunc(found, func(key, _ string) bool { return !strings.HasPrefix(key, ".rbd.csi.") })
	return found
}

// restrict changes the primary image of the volume a, as an admin or the driver does.
func restrict(s *drtest.Site, wanted driverMetadata) {
	s.T.Helper()
	for key := range metadataOfDriver(s, drtest.ImageOf("a")) {
		if wanted[key] == "" {
			s.RBD("image-meta remove pool/%s %s", drtest.ImageOf("a"), key)
		}
	}
	for key, value := range wanted {
		s.RBD("image-meta set pool/%s %s %s", drtest.ImageOf("a"), key, value)
	}
}

func requireRestricted(s *drtest.Site, want driverMetadata, about ...any) {
	s.T.Helper()
	require.Equal(s.T, want, metadataOfDriver(s, drtest.ImageOf("a")), about...)
}

// withRestricted protects the volume a, which has strict restrictions.
func withRestricted(w *drtest.World) *drtest.World {
	w.T.Helper()
	restrict(w.WithVolumes("a").East, strict)
	w.Command().Must(drtest.ProtectEvery("1d"))
	return w
}

func TestRestrictionsFollowAVolumeThereAndBack(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		withRestricted(w).East.Write("a", "second")
		w.Mirror(w.East, w.West, "a")
		requireRestricted(w.West, strict, "the copy, which the driver attaches before it is promoted")

		if w.CanClone() {
			w.Command().Must(drtest.RunRehearse)
			require.Equal(t, strict, metadataOfDriver(w.West, w.West.RehearsedImage("a")))
		}

		restrict(w.East, relaxed)
		w.Command().Must(drtest.ToWest)
		requireRestricted(w.West, relaxed)

		restrict(w.West, unrestricted)
		w.Command().Must(drtest.ToEast)
		requireRestricted(w.East, unrestricted)
	})
}

func TestRestrictionsSurviveADisasterAndAResync(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		withRestricted(w).East.LookUp("a")
		drtest.HalfCopy(w)
		w.Command().Must(drtest.ForceWest)
		requireRestricted(w.West, strict)

		restrict(w.West, relaxed)
		w.Command().Must(drtest.ForceWest)
		requireRestricted(w.West, relaxed, "the image was already primary")
		w.Repair()
		w.Command().Must(drtest.DiscardEast)
		requireRestricted(w.East, relaxed)
		w.East.RequireDeletable()
	})
}

func TestForcedFailoverHasTheLastChangeOfTheRestrictions(t *testing.T) {
	for protector, start := range protectors {
		for name, last := range map[string]driverMetadata{"changed": relaxed, "removed": unrestricted} {
			t.Run(protector+", "+name, func(t *testing.T) {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					restrict(w.WithVolumes("a").East, strict)
					update := start(w)
					update()
					requireRestricted(w.West, strict)
					restrict(w.East, last)
					update()
					w.Disaster()
					c := w.Command()
					c.Must(drtest.ForceWest)
					requireRestricted(w.West, last)
					require.NotContains(t, c.Written, "west: set_restrictions", "the copy already had them")
				})
			})
		}
	}
}

func TestRestrictionsThatWereRemovedFromThePrimaryDoNotComeBackFromItsRecord(t *testing.T) {
	for name, moveToEast := range map[string]func(*drtest.World){
		"after a failback": func(w *drtest.World) { w.Command().Must(drtest.ToEast) },
		"after a demotion by hand, with the agents": func(w *drtest.World) {
			w.StartAgents().Settle()
			w.West.RBD("mirror image demote pool/%s", drtest.ImageOf("a"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				withRestricted(w).Command().Must(drtest.ToWest)
				restrict(w.West, unrestricted)
				moveToEast(w)
				w.Disaster()
				w.Command().Accepting(volume.OutdatedDoubt).Must(drtest.ForceWest)
				requireRestricted(w.West, unrestricted)
			})
		})
	}
}

func TestForcedFailoverTakesTheRestrictionsOfAClusterThatAnswers(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		restrict(withRestricted(w).East, relaxed)
		c := w.Command()
		c.Must(drtest.ForceWest)
		requireRestricted(w.West, relaxed)
		require.NotContains(t, strings.Join(c.Written, " "), "east:")
	})
}

func TestPlannedFailoverHasAChangeOfTheRestrictionsFromJustBeforeTheDemotion(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		c := withRestricted(w).Command()
		c.Before = func(_ *drtest.Site, request string) error {
			if strings.HasPrefix(request, "mirror pool demote") {
				restrict(w.East, relaxed)
			}
			return nil
		}
		c.Must(drtest.ToWest)
		requireRestricted(w.West, relaxed)
	})
}

// withDeletedOriginal lets east delete the volume a, after its restrictions have changed since its recovery point. It
// returns the time of that point.
func withDeletedOriginal(w *drtest.World) time.Time {
	w.T.Helper()
	restrict(w.WithVolumes("a").East, relaxed)
	h := w.KeepPoints("9x1s", "a")
	at := h.Advance("second")
	h.Advance("third")
	restrict(w.East, strict)
	h.Round()
	h.DeleteWithoutDelay()
	return at
}

func TestNoPodCanMountAVolumeWithoutItsRestrictionsAfterAKillAtAnyWrite(t *testing.T) {
	// Each returns the command that makes the volume primary in west, with strict restrictions.
	for name, prepare := range map[string]func(*drtest.World) drtest.Action{
		"planned": func(w *drtest.World) drtest.Action {
			restrict(w.WithProtected("a").East, strict)
			return drtest.ToWest
		},
		"forced, to a copy that was recreated": func(w *drtest.World) drtest.Action {
			withRestricted(w).RecreateCopy()
			w.Disaster()
			return drtest.ForceWest
		},
		"forced, after a protect that was killed": func(w *drtest.World) drtest.Action {
			restrict(w.WithVolumes("a").East, strict)
			w.KillAfter("east: mirror enable", drtest.RunProtect)
			time.Sleep(time.Minute)
			w.Disaster()
			return drtest.ForceWest
		},
		"forced, after a resync that was killed": func(w *drtest.World) drtest.Action {
			drtest.SplitBrain(w.WithProtected("a"))
			restrict(w.East, strict)
			w.KillAfter("west: mirror resync", drtest.DiscardNewerWest)
			time.Sleep(time.Minute)
			w.Disaster()
			return drtest.ForceWest
		},
		"forced, after a planned failover that was killed": func(w *drtest.World) drtest.Action {
			restrict(w.WithProtected("a").East, strict)
			w.KillAfter("east: mirror demote", drtest.ToWest)
			w.Disaster()
			return drtest.ForceWest
		},
		"back to a point": func(w *drtest.World) drtest.Action {
			h := w.WithPoints("9x1s", "a")
			at := h.Advance("second")
			h.Advance("third")
			restrict(w.East, strict)
			h.Round()
			w.Disaster()
			return drtest.ForceWestAsOf(at)
		},
		"out of the trash": func(w *drtest.World) drtest.Action {
			withRestricted(w).DeleteOriginals("a")
			return drtest.ForceWest
		},
		"undeleted by a copy": func(w *drtest.World) drtest.Action {
			withDeletedOriginal(w)
			return drtest.ForceWest
		},
		"undeleted from a point": func(w *drtest.World) drtest.Action {
			return drtest.ForceWestAsOf(withDeletedOriginal(w))
		},
	} {
		t.Run(name, func(t *testing.T) {
			for write, isKilled := 1, true; isKilled; write++ {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					failOver := prepare(w)
					c := w.Command()
					c.LastWrite = write
					_ = failOver(c)
					isKilled = c.IsKilled()
					if w.West.Image("a").IsWritable() {
						requireRestricted(w.West, strict, "after write %d", write)
					}
					w.Command().Must(failOver)
					requireRestricted(w.West, strict, "after write %d and another run", write)
				})
			}
		})
	}
}

func TestRehearsalHasThePresentRestrictions(t *testing.T) {
	// Each returns the command that starts a rehearsal.
	for name, prepare := range map[string]func(*drtest.World) drtest.Action{
		"of the newest data": func(w *drtest.World) drtest.Action {
			restrict(w.WithProtected("a").East, strict)
			return drtest.RunRehearse
		},
		"of a deleted volume": func(w *drtest.World) drtest.Action {
			return drtest.RehearseAsOf(withDeletedOriginal(w))
		},
	} {
		t.Run(name, func(t *testing.T) {
			for write, isKilled := 1, true; isKilled; write++ {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					start := prepare(w)
					c := w.Command()
					c.LastWrite = write
					_ = start(c)
					isKilled = c.IsKilled()
					w.Command().Must(start)
					clone := w.West.RehearsedImage("a")
					require.Equal(t, strict, metadataOfDriver(w.West, clone), "after write %d", write)
				})
			}
		})
	}
}

func TestStatusReportsOutdatedRestrictionsUntilProtectHasRun(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a")
		for _, step := range []struct {
			wanted  driverMetadata
			problem string
		}{
			{driverMetadata{drtest.ReadIOPSKey: "1"}, "its copy in west has outdated I/O limits"},
			{strict, "its copy in west has an outdated list of the ServiceAccounts that may mount it"},
			{unrestricted, "its copy in west has an outdated list of the ServiceAccounts that may mount it"},
		} {
			restrict(w.East, step.wanted)
			require.Equal(t, []string{step.problem + ": run volume protect"}, w.Command().Status()["a"].Problems)
			w.Command().Must(drtest.RunProtect)
			require.Equal(t, status.Protected, w.Command().Status()["a"].State)
		}
	})
}

func TestAgentOnlyWritesValidRestrictionsAndOnlyToTheCopy(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a").StartAgents()
		a.Await("a", status.Protected)
		a.OfEast.VolumeWrites()
		a.OfWest.VolumeWrites()
		restrict(w.East, driverMetadata{
			drtest.ServiceAccountsKey: "db,$(id)",
			drtest.ReadIOPSKey:        "1;2",
			drtest.WriteIOPSKey:       "7",
			".rbd.csi.ceph.com/dek":   "key",
		})
		for range 3 {
			a.Round()
			require.Equal(t, status.Protected, a.OfEast.Status("a").State)
			require.Equal(t, status.Protected, a.OfWest.Status("a").State)
		}
		requireRestricted(w.West, driverMetadata{drtest.ServiceAccountsKey: "db", drtest.WriteIOPSKey: "7"})
		require.Empty(t, a.OfEast.VolumeWrites())
		require.Equal(t, []string{"west: set_restrictions"}, a.OfWest.VolumeWrites())
		require.Contains(t, drtest.Encode(w.Command().Status()["a"].Warnings), "the copy only gets the valid part")
	})
}

func TestAgentDoesNotBringBackRestrictionsThatItHasSeenBeforeAnOutage(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := withRestricted(w).StartAgents()
		a.Settle()
		restrict(w.East, relaxed)
		w.Command().Must(drtest.RunProtect)
		w.Disaster()
		a.Settle()
		requireRestricted(w.West, relaxed)
	})
}

func TestUnprotectKeepsTheRestrictionsAndRemovesTheirRecords(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		withRestricted(w).Command().Must(drtest.RunUnprotect)
		requireRestricted(w.East, strict)
		for _, s := range []*drtest.Site{w.East, w.West} {
			stored, err := s.Pool().WholeOmap(t.Context(), v1alpha1.PeerRecordsObject)
			require.NoError(t, err)
			require.NotContains(t, drtest.Encode(stored), "backup", s.Name)
		}
	})
}

func TestScriptRestrictsAnImageInTheTrashButDoesNotRecreateADeletedOne(t *testing.T) {
	t.Parallel()
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		ctx, pool, id := t.Context(), w.East.Pool(), w.WithVolumes("a").East.Image("a").ID
		restrict(w.East, driverMetadata{drtest.ServiceAccountsKey: "db," + strings.Repeat("x", 20_000)})
		require.Len(t, w.East.Image("a").Restrictions.ServiceAccounts, 8<<10+1)

		w.East.RBD("trash mv pool/%s", drtest.ImageOf("a"))
		require.NoError(t, pool.SetRestrictions(ctx, id, rbd.Restrictions{ReadBytes: "5"}))
		w.East.RBD("trash restore pool/%s", id)
		requireRestricted(w.East, driverMetadata{drtest.ReadBytesKey: "5"})

		require.NoError(t, pool.Remove(ctx, drtest.ImageOf("a")))
		// Removing a key would fail by itself, so this sets all of them.
		err := pool.SetRestrictions(ctx, id,
			rbd.Restrictions{ServiceAccounts: "db", ReadIOPS: "1", WriteIOPS: "1", ReadBytes: "1", WriteBytes: "1"})
		require.True(t, rbd.HasNumber(err, rbd.NotFound), err)
	})
}

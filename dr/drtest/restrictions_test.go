package drtest

import (
	"encoding/json"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

// driverMetadata is the metadata of an image that has the prefix of the driver.
type driverMetadata map[string]string

var (
	strict = driverMetadata{
		serviceAccountsKey: "db,backup", readIOPSKey: "1", writeIOPSKey: "2", readBytesKey: "3", writeBytesKey: "max",
	}
	relaxed      = driverMetadata{serviceAccountsKey: "db,backup,web", writeIOPSKey: "20"}
	unrestricted = driverMetadata{}
)

// metadataOfDriver reads an image as the driver does, through librbd.
func (s *site) metadataOfDriver(image string) driverMetadata {
	s.t.Helper()
	found := driverMetadata{}
	if out := s.rbd("image-meta list --format=json pool/%s", image); len(out) > 0 {
		require.NoError(s.t, json.Unmarshal(out, &found))
	}
	maps.DeleteFunc(found, func(key, _ string) bool { return !strings.HasPrefix(key, ".rbd.csi.") })
	return found
}

// restrict changes the primary image of the volume a, as an admin or the driver does.
func (s *site) restrict(wanted driverMetadata) {
	s.t.Helper()
	for key := range s.metadataOfDriver(imageOf("a")) {
		if wanted[key] == "" {
			s.rbd("image-meta remove pool/%s %s", imageOf("a"), key)
		}
	}
	for key, value := range wanted {
		s.rbd("image-meta set pool/%s %s %s", imageOf("a"), key, value)
	}
}

func (s *site) requireRestricted(want driverMetadata, about ...any) {
	s.t.Helper()
	require.Equal(s.t, want, s.metadataOfDriver(imageOf("a")), about...)
}

// withRestricted protects the volume a, which has strict restrictions.
func (w *world) withRestricted() *world {
	w.t.Helper()
	w.withVolumes("a").east.restrict(strict)
	w.command().must(protectEvery("1d"))
	return w
}

func TestRestrictionsFollowAVolumeThereAndBack(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		w.withRestricted().east.write("a", "second")
		w.mirror(w.east, w.west, "a")
		w.west.requireRestricted(strict, "the copy, which the driver attaches before it is promoted")

		if w.canClone() {
			w.command().must(runRehearse)
			require.Equal(t, strict, w.west.metadataOfDriver(w.west.rehearsedImage("a")))
		}

		w.east.restrict(relaxed)
		w.command().must(toWest)
		w.west.requireRestricted(relaxed)

		w.west.restrict(unrestricted)
		w.command().must(toEast)
		w.east.requireRestricted(unrestricted)
	})
}

func TestRestrictionsSurviveADisasterAndAResync(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		w.withRestricted().east.lookUp("a")
		halfCopy(w)
		w.command().must(forceWest)
		w.west.requireRestricted(strict)

		w.west.restrict(relaxed)
		w.command().must(forceWest)
		w.west.requireRestricted(relaxed, "the image was already primary")
		w.repair()
		w.command().must(discardEast)
		w.east.requireRestricted(relaxed)
		w.east.requireDeletable()
	})
}

func TestForcedFailoverHasTheLastChangeOfTheRestrictions(t *testing.T) {
	for protector, start := range protectors {
		for name, last := range map[string]driverMetadata{"changed": relaxed, "removed": unrestricted} {
			t.Run(protector+", "+name, func(t *testing.T) {
				withModel(t, func(t *testing.T, w *world) {
					w.withVolumes("a").east.restrict(strict)
					update := start(w)
					update()
					w.west.requireRestricted(strict)
					w.east.restrict(last)
					update()
					w.disaster()
					c := w.command()
					c.must(forceWest)
					w.west.requireRestricted(last)
					require.NotContains(t, c.written, "west: set_restrictions", "the copy already had them")
				})
			})
		}
	}
}

func TestRestrictionsThatWereRemovedFromThePrimaryDoNotComeBackFromItsRecord(t *testing.T) {
	for name, moveToEast := range map[string]func(*world){
		"after a failback": func(w *world) { w.command().must(toEast) },
		"after a demotion by hand, with the agents": func(w *world) {
			w.startAgents().settle()
			w.west.rbd("mirror image demote pool/%s", imageOf("a"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withRestricted().command().must(toWest)
				w.west.restrict(unrestricted)
				moveToEast(w)
				w.disaster()
				w.command().must(forceWest)
				w.west.requireRestricted(unrestricted)
			})
		})
	}
}

func TestForcedFailoverTakesTheRestrictionsOfAClusterThatAnswers(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withRestricted().east.restrict(relaxed)
		c := w.command()
		c.must(forceWest)
		w.west.requireRestricted(relaxed)
		require.NotContains(t, strings.Join(c.written, " "), "east:")
	})
}

func TestPlannedFailoverHasAChangeOfTheRestrictionsFromJustBeforeTheDemotion(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		c := w.withRestricted().command()
		c.before = func(_ *site, request string) error {
			if strings.HasPrefix(request, "mirror pool demote") {
				w.east.restrict(relaxed)
			}
			return nil
		}
		c.must(toWest)
		w.west.requireRestricted(relaxed)
	})
}

// withDeletedOriginal lets east delete the volume a, after its restrictions have changed since its recovery point. It
// returns the time of that point.
func (w *world) withDeletedOriginal() time.Time {
	w.t.Helper()
	w.withVolumes("a").east.restrict(relaxed)
	h := w.keepPoints("9x1s", "a")
	at := h.advance("second")
	h.advance("third")
	w.east.restrict(strict)
	h.round()
	h.deleteWithoutDelay()
	return at
}

func TestNoPodCanMountAVolumeWithoutItsRestrictionsAfterAKillAtAnyWrite(t *testing.T) {
	// Each returns the command that makes the volume primary in west, with strict restrictions.
	for name, prepare := range map[string]func(*world) action{
		"planned": func(w *world) action {
			w.withProtected("a").east.restrict(strict)
			return toWest
		},
		"forced, to a copy that was recreated": func(w *world) action {
			w.withRestricted().recreateCopy()
			w.disaster()
			return forceWest
		},
		"forced, after a protect that was killed": func(w *world) action {
			w.withVolumes("a").east.restrict(strict)
			w.killAfter("east: mirror enable", runProtect)
			time.Sleep(time.Minute)
			w.disaster()
			return forceWest
		},
		"forced, after a resync that was killed": func(w *world) action {
			splitBrain(w.withProtected("a"))
			w.east.restrict(strict)
			w.killAfter("west: mirror resync", discardNewerWest)
			time.Sleep(time.Minute)
			w.disaster()
			return forceWest
		},
		"forced, after a planned failover that was killed": func(w *world) action {
			w.withProtected("a").east.restrict(strict)
			w.killAfter("east: mirror demote", toWest)
			w.disaster()
			return forceWest
		},
		"back to a point": func(w *world) action {
			h := w.withPoints("9x1s", "a")
			at := h.advance("second")
			h.advance("third")
			w.east.restrict(strict)
			h.round()
			w.disaster()
			return forceWestAsOf(at)
		},
		"out of the trash": func(w *world) action {
			w.withRestricted().deleteOriginals("a")
			return forceWest
		},
		"undeleted by a copy":    func(w *world) action { w.withDeletedOriginal(); return forceWest },
		"undeleted from a point": func(w *world) action { return forceWestAsOf(w.withDeletedOriginal()) },
	} {
		t.Run(name, func(t *testing.T) {
			for write, isKilled := 1, true; isKilled; write++ {
				withModel(t, func(t *testing.T, w *world) {
					failOver := prepare(w)
					c := w.command()
					c.lastWrite = write
					_ = failOver(c)
					isKilled = c.isKilled()
					if w.west.image("a").IsWritable() {
						w.west.requireRestricted(strict, "after write %d", write)
					}
					w.command().must(failOver)
					w.west.requireRestricted(strict, "after write %d and another run", write)
				})
			}
		})
	}
}

func TestRehearsalHasThePresentRestrictions(t *testing.T) {
	// Each returns the command that starts a rehearsal.
	for name, prepare := range map[string]func(*world) action{
		"of the newest data": func(w *world) action {
			w.withProtected("a").east.restrict(strict)
			return runRehearse
		},
		"of a deleted volume": func(w *world) action { return rehearseAsOf(w.withDeletedOriginal()) },
	} {
		t.Run(name, func(t *testing.T) {
			for write, isKilled := 1, true; isKilled; write++ {
				withModel(t, func(t *testing.T, w *world) {
					start := prepare(w)
					c := w.command()
					c.lastWrite = write
					_ = start(c)
					isKilled = c.isKilled()
					w.command().must(start)
					clone := w.west.rehearsedImage("a")
					require.Equal(t, strict, w.west.metadataOfDriver(clone), "after write %d", write)
				})
			}
		})
	}
}

func TestStatusReportsOutdatedRestrictionsUntilProtectHasRun(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a")
		for _, step := range []struct {
			wanted  driverMetadata
			problem string
		}{
			{driverMetadata{readIOPSKey: "1"}, "its copy in west has outdated I/O limits"},
			{strict, "its copy in west has an outdated list of the ServiceAccounts that may mount it"},
			{unrestricted, "its copy in west has an outdated list of the ServiceAccounts that may mount it"},
		} {
			w.east.restrict(step.wanted)
			require.Equal(t, []string{step.problem + ": run volume protect"}, w.command().status()["a"].Problems)
			w.command().must(runProtect)
			require.Equal(t, status.Protected, w.command().status()["a"].State)
		}
	})
}

func TestAgentOnlyWritesValidRestrictionsAndOnlyToTheCopy(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withVolumes("a").startAgents()
		a.await("a", status.Protected)
		a.ofEast.volumeWrites()
		a.ofWest.volumeWrites()
		w.east.restrict(driverMetadata{
			serviceAccountsKey: "db,$(id)", readIOPSKey: "1;2", writeIOPSKey: "7", ".rbd.csi.ceph.com/dek": "key",
		})
		for range 3 {
			a.round()
			require.Equal(t, status.Protected, a.ofEast.status("a").State)
			require.Equal(t, status.Protected, a.ofWest.status("a").State)
		}
		w.west.requireRestricted(driverMetadata{serviceAccountsKey: "db", writeIOPSKey: "7"})
		require.Empty(t, a.ofEast.volumeWrites())
		require.Equal(t, []string{"west: set_restrictions"}, a.ofWest.volumeWrites())
		require.Contains(t, encode(w.command().status()["a"].Warnings), "the copy only gets the valid part")
	})
}

func TestAgentDoesNotBringBackRestrictionsThatItHasSeenBeforeAnOutage(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withRestricted().startAgents()
		a.settle()
		w.east.restrict(relaxed)
		w.command().must(runProtect)
		w.disaster()
		a.settle()
		w.west.requireRestricted(relaxed)
	})
}

func TestUnprotectKeepsTheRestrictionsAndRemovesTheirRecords(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withRestricted().command().must(runUnprotect)
		w.east.requireRestricted(strict)
		for _, s := range []*site{w.east, w.west} {
			stored, err := s.pool().WholeOmap(t.Context(), v1alpha1.PeerRecordsObject)
			require.NoError(t, err)
			require.NotContains(t, encode(stored), "backup", s.name)
		}
	})
}

func TestScriptRestrictsAnImageInTheTrashButDoesNotRecreateADeletedOne(t *testing.T) {
	t.Parallel()
	withRealCeph(t, func(t *testing.T, w *world) {
		ctx, pool, id := t.Context(), w.east.pool(), w.withVolumes("a").east.image("a").ID
		w.east.restrict(driverMetadata{serviceAccountsKey: "db," + strings.Repeat("x", 20_000)})
		require.Len(t, w.east.image("a").Restrictions.ServiceAccounts, 8<<10+1)

		w.east.rbd("trash mv pool/%s", imageOf("a"))
		require.NoError(t, pool.SetRestrictions(ctx, id, rbd.Restrictions{ReadBytes: "5"}))
		w.east.rbd("trash restore pool/%s", id)
		w.east.requireRestricted(driverMetadata{readBytesKey: "5"})

		require.NoError(t, pool.Remove(ctx, imageOf("a")))
		// Removing a key would fail by itself, so this sets all of them.
		err := pool.SetRestrictions(ctx, id,
			rbd.Restrictions{ServiceAccounts: "db", ReadIOPS: "1", WriteIOPS: "1", ReadBytes: "1", WriteBytes: "1"})
		require.True(t, rbd.HasNumber(err, rbd.NotFound), err)
	})
}

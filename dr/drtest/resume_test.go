package drtest

import (
	"context"
	"encoding/json"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	volumeplugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

// slowAgents are agents of which the one in east needs several parts to verify a volume.
type slowAgents struct {
	*agents

	rate    int64
	repairs bool
	// read has the objects of the volume a whose checksums east's agent has got from west, in that order.
	read []int64
	// beforeRead is called with the first object of each such request. Its error makes the request fail.
	beforeRead func(object int64) error
}

// startSlowAgents protects the volumes, and starts agents that haven't verified anything yet.
func (w *world) startSlowAgents(repairs bool, claims ...string) *slowAgents {
	w.t.Helper()
	w.withVolumes(claims...).command().must(protectEvery("1d"))
	a := &slowAgents{agents: w.startAgents(), rate: objectSize, repairs: repairs}
	if w.model == nil {
		a.rate = 16 * objectSize
	}
	a.restartEast()
	return a
}

// restartEast replaces east's agent with one that remembers nothing, and runs a few rounds.
func (a *slowAgents) restartEast() {
	a.t.Helper()
	a.ofEast = a.newAgent(a.east, a.west)
	a.ofEast.VerifyRate, a.ofEast.Repair = a.rate, a.repairs
	call := a.ofEast.Peer
	a.ofEast.Peer = func(ctx context.Context, request rbd.Request) (json.RawMessage, error) {
		if request.Operation == "checksums" && request.Args[0] == imageOf("a") {
			objects := request.Args[2].([]int64)
			if a.beforeRead != nil {
				if err := a.beforeRead(objects[0]); err != nil {
					return nil, err
				}
			}
			a.read = append(a.read, objects...)
		}
		return call(ctx, request)
	}
	a.settle()
}

// loseLinkAt lets east's agent verify until it reaches an object, at which its requests to west begin to fail.
func (a *slowAgents) loseLinkAt(object int64) {
	a.t.Helper()
	a.beforeRead = func(next int64) error {
		if next >= object {
			return errDown
		}
		return nil
	}
	_, err := a.ofEast.VerifyNext(a.t.Context())
	require.ErrorIs(a.t, err, errDown)
	a.beforeRead = nil
}

// finish lets east's agent verify what is due, and returns the result that both clusters then show.
func (a *slowAgents) finish() volume.Verification {
	a.t.Helper()
	a.settle()
	require.NotZero(a.t, a.ofEast.verifyAll(), "no verification is due: %s", a.ofEast.run.output())
	a.settle()
	found := a.command().status()["a"]
	require.Nil(a.t, found.Verifying, a.ofEast.run.output())
	require.NotNil(a.t, found.Verification)
	require.Equal(a.t, found.Verification, a.ofWest.status("a").Verification)
	require.Empty(a.t, append(a.east.checkpoints(), a.west.checkpoints()...))
	return *found.Verification
}

// timesRead returns how often an object has been compared.
func (a *slowAgents) timesRead(object int64) int {
	return len(volume.Filter(a.read, func(read int64) bool { return read == object }))
}

// checkpoints returns the stored checkpoint of the volume a, if there is one.
func (s *site) checkpoints() []string {
	s.t.Helper()
	key := records.Checkpoints.Prefix + imageOf("a")
	stored, err := s.pool().Omap(s.t.Context(), v1alpha1.VerificationsObject, key)
	require.NoError(s.t, err)
	return volume.Filter([]string{stored[key]}, func(text string) bool { return text != "" })
}

// spoilObjects changes objects of the volume a in west, without Ceph noticing.
func (w *world) spoilObjects(objects ...int) {
	w.t.Helper()
	changes := make([]*string, slices.Max(objects)+1)
	for _, object := range objects {
		changes[object] = new("spoiled")
	}
	require.NoError(w.t, w.west.Write(w.t.Context(), imageOf("a"), changes, true))
}

// setField overwrites a field of a value in the omap of VerificationsObject.
func (s *site) setField(key, field string, value any) {
	s.t.Helper()
	stored, err := s.pool().Omap(s.t.Context(), v1alpha1.VerificationsObject, key)
	require.NoError(s.t, err)
	var fields map[string]any
	require.NoError(s.t, json.Unmarshal([]byte(stored[key]), &fields))
	fields[field] = value
	text, err := json.Marshal(fields)
	require.NoError(s.t, err)
	stored[key] = string(text)
	require.NoError(s.t, s.pool().SetOmap(s.t.Context(), v1alpha1.VerificationsObject, stored))
}

// These objects have data. The first lies before the middle of the volume, and the second after it.
const earlyObject, lateObject = 10, 240

func TestVerificationGetsToItsEndOnALinkThatBlinks(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.startSlowAgents(false, "a")
		began := time.Now().UTC().Truncate(time.Second)
		for object := int64(20); object < objectCount; object += 20 {
			a.loseLinkAt(object)
			require.Nil(t, w.command().status()["a"].Verification, "the result of an unfinished verification")
			a.round()
		}
		result := a.finish()
		require.Equal(t, volume.Verification{Result: volume.Equal, Time: began}, result)
		require.True(t, slices.IsSorted(a.read))
		require.Len(t, a.read, len(volume.Filter(w.east.read("a"), func(label string) bool { return label != "" })))
	})
}

func TestVerificationContinuesAfterARestartOfTheAgent(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		a := w.startSlowAgents(true, "a")
		want := w.east.read("a")
		w.spoilObjects(lateObject)
		a.loseLinkAt(objectCount / 2)
		a.restartEast()
		require.InDelta(t, 53, w.command().status()["a"].Verifying.Percent(), 4)

		require.Equal(t, volume.Equal, a.finish().Result)
		require.Equal(t, 1, a.timesRead(earlyObject))
		requireData(t, want, w.west.read("a"), "the repaired copy")
	})
}

func TestDamageIsNotForgottenWhenTheAgentIsKilledAtAnyWrite(t *testing.T) {
	for name, repairs := range map[string]bool{"with repairs": true, "without repairs": false} {
		t.Run(name, func(t *testing.T) {
			for write, isKilled := 1, true; isKilled; write++ {
				withModel(t, func(t *testing.T, w *world) {
					a := w.startSlowAgents(repairs, "a")
					want := w.east.read("a")
					w.spoilObjects(earlyObject, lateObject)
					a.ofEast.run.lastWrite = a.ofEast.run.writes + write
					a.ofEast.verifyAll()
					isKilled = a.ofEast.run.isKilled()
					// The lock of a killed repair expires.
					time.Sleep(5 * time.Minute)
					a.restartEast()
					a.ofEast.verifyAll()
					a.settle()

					about := fmt.Sprint("killed after write ", write)
					require.Less(t, len(a.read), 280, "%s: at most one part is repeated", about)
					requireData(t, want, w.east.read("a"), about)
					result := a.ofWest.status("a").Verification
					if repairs {
						require.Equal(t, volume.Equal, result.Result, about)
						requireData(t, want, w.west.read("a"), about)
					} else {
						require.EqualValues(t, 2*objectSize, result.DifferentBytes, about)
					}
				})
			}
		})
	}
}

func TestDamageIsShownAtOnceAndRepairedAfterAnInterruption(t *testing.T) {
	for name, c := range map[string]struct {
		repairsAtFirst bool
		passes         int
	}{
		"the link is lost before the repair": {true, 1},
		"the repair is switched on later":    {false, 2},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				a := w.startSlowAgents(c.repairsAtFirst, "a")
				w.spoilObjects(earlyObject)
				a.loseLinkAt(earlyObject + 10)
				require.Equal(t, volume.Different, w.command().status()["a"].Verification.Result)
				a.repairs = true
				var result volume.Verification
				for range c.passes {
					a.restartEast()
					result = a.finish()
				}
				require.Equal(t, volume.Equal, result.Result)
				requireData(t, w.east.read("a"), w.west.read("a"), "the repaired copy")
				require.Equal(t, c.passes, a.timesRead(lateObject))
			})
		})
	}
}

func TestVerificationGoesOnPastDamageThatItCannotRepair(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.startSlowAgents(true, "a")
		w.spoilObjects(earlyObject, lateObject)
		w.model.edit(func() { w.model.east.available = 100 })
		_, err := a.ofEast.VerifyNext(t.Context())
		require.ErrorContains(t, err, "Add capacity")
		require.EqualValues(t, 2*objectSize, a.finish().DifferentBytes)
	})
}

func TestVerificationStartsAgainIfTheComparedPartCanHaveChanged(t *testing.T) {
	failOverAndBack := func(a *slowAgents) {
		for _, move := range []action{toWest, toEast} {
			c := a.command()
			c.choices.SkipComparison = true
			c.must(move)
		}
	}
	byHand := func(a *slowAgents, from, to *site) {
		from.rbd("mirror image demote pool/%s", imageOf("a"))
		demotion := from.image("a").Newest()
		a.world.await("the demotion has arrived", func() bool { return to.image("a").HasReceived(demotion.ID) })
		to.rbd("mirror image promote pool/%s", imageOf("a"))
	}
	removeOldSnapshots := func(a *slowAgents) {
		a.mirror(a.east, a.west, "a")
		a.model.edit(func() {
			i := a.model.east.images[imageOf("a")]
			i.Snapshots = i.Snapshots[len(i.Snapshots)-1:]
		})
	}
	corrupt := func(field string, value any) func(*slowAgents) {
		return func(a *slowAgents) { a.east.setField(records.Checkpoints.Prefix+imageOf("a"), field, value) }
	}
	for name, happen := range map[string]func(*slowAgents){
		"the checkpoint lies beyond the end":  corrupt("comparedBytes", 1<<40),
		"the checkpoint has negative damage":  corrupt("differentBytes", -objectSize),
		"the checkpoint has too much trimmed": corrupt("trimmedBytes", 1<<40),
		"the checkpoint is from the future":   corrupt("began", "2999-01-01T00:00:00Z"),
		"rbd-mirror restarts":                 func(a *slowAgents) { a.restartMirrorPod() },
		"a resync by hand": func(a *slowAgents) {
			discarded := a.west.image("a").ID
			a.west.rbd("mirror image resync pool/%s", imageOf("a"))
			a.world.await("the new copy is complete", func() bool {
				copied := a.west.image("a")
				return copied.ID != discarded && copied.Phase() == rbd.CompleteCopy
			})
		},
		"a failover and back, of which Ceph keeps no trace": func(a *slowAgents) {
			failOverAndBack(a)
			removeOldSnapshots(a)
		},
		"a failover and back by hand": func(a *slowAgents) {
			byHand(a, a.east, a.west)
			byHand(a, a.west, a.east)
			a.mirror(a.east, a.west, "a")
		},
		"a failover and back by hand, which only the agent has seen": func(a *slowAgents) {
			byHand(a, a.east, a.west)
			a.ofEast.round()
			byHand(a, a.west, a.east)
			removeOldSnapshots(a)
		},
		"a rollback": func(a *slowAgents) {
			a.east.rbd("snap create pool/%s@before", imageOf("a"))
			a.model.edit(func() { a.model.east.images[imageOf("a")].rolledBack = time.Now().Unix() })
			a.mirror(a.east, a.west, "a")
		},
		"the image shrinks": func(a *slowAgents) {
			a.east.rbd("resize pool/%s --size=256K", imageOf("a"))
			a.mirror(a.east, a.west, "a")
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				a := w.startSlowAgents(false, "a")
				a.loseLinkAt(objectCount / 2)
				happen(a)
				w.spoilObjects(earlyObject)
				a.restartEast()
				require.Equal(t, volume.Different, a.finish().Result)
			})
		})
	}
}

func TestRunningVerificationStartsAgainWhenTheMirrorDaemonRestarts(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.startSlowAgents(false, "a")
		restart := sync.OnceFunc(func() {
			w.restartMirrorPod()
			w.spoilObjects(earlyObject)
			a.settle()
		})
		a.beforeRead = func(object int64) error {
			// This is in the last part.
			if object > objectCount-5 {
				restart()
			}
			return nil
		}
		_, err := a.ofEast.VerifyNext(t.Context())
		require.ErrorContains(t, err, "rbd-mirror in the other cluster has restarted, so its verification starts again")
		require.Nil(t, w.command().status()["a"].Verification)
		require.Equal(t, volume.Different, a.finish().Result)
	})
}

func TestRestartThatIsReportedLateMakesTheCopyDueAgain(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.startSlowAgents(false, "a")
		// The trimmed range comes after the restart, and mustn't make the result look newer.
		w.model.edit(func() { clear(w.model.east.images[imageOf("a")].head[lateObject:]) })
		w.mirror(w.east, w.west, "a")
		a.loseLinkAt(objectCount / 2)
		w.restartMirrorPod()
		w.spoilObjects(earlyObject)
		time.Sleep(time.Minute)
		require.Equal(t, 1, a.ofEast.verifyAll())
		require.Equal(t, volume.Different, a.finish().Result)
	})
}

func TestVerificationDoesNotHideDamageThatACommandHasFoundSince(t *testing.T) {
	findDamage := func(a *slowAgents) { require.ErrorContains(a.t, runVerify(a.command()), "different") }
	withClockOffBy := func(offset time.Duration) func(*slowAgents) {
		return func(a *slowAgents) {
			findDamage(a)
			for _, s := range []*site{a.east, a.west} {
				s.setField(imageOf("a"), "time", time.Now().Add(offset))
				s.setField(imageOf("a"), "damageSeen", time.Now().Add(offset))
			}
			// An agent that may repair would wait for a time that is ahead.
			a.repairs = false
			a.restartEast()
			require.Equal(a.t, 1, a.ofEast.verifyAll())
			require.Equal(a.t, 2, a.timesRead(earlyObject))
			time.Sleep(time.Hour)
			a.repairs = true
			a.restartEast()
		}
	}
	for name, runCommand := range map[string]func(*slowAgents){
		"between two parts":           findDamage,
		"with a clock that is ahead":  withClockOffBy(30 * time.Minute),
		"with a clock that is behind": withClockOffBy(-30 * time.Minute),
		"during a part": func(a *slowAgents) {
			a.settle()
			once := sync.OnceFunc(func() { findDamage(a) })
			a.beforeRead = func(object int64) error {
				if object > lateObject-5 {
					once()
				}
				return nil
			}
			_, err := a.ofEast.VerifyNext(a.t.Context())
			require.ErrorContains(a.t, err, "another comparison has found damage")
		},
		"so slowly that the agent finishes first": func(a *slowAgents) {
			slow, done := a.command(), make(chan error)
			slow.choices.MaxRate = objectSize / 4
			go func() { done <- runVerify(slow) }()
			time.Sleep(time.Minute)
			a.finish()
			require.ErrorContains(a.t, <-done, "different")
			time.Sleep(time.Hour)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				a := w.startSlowAgents(true, "a")
				a.loseLinkAt(objectCount / 2)
				w.spoilObjects(earlyObject, lateObject)
				runCommand(a)
				a.settle()
				_, err := a.ofEast.VerifyNext(t.Context())
				require.NoError(t, err)
				a.settle()
				require.Equal(t, volume.Equal, a.ofEast.status("a").Verification.Result)
				requireData(t, w.east.read("a"), w.west.read("a"), "the repaired copy")
			})
		})
	}
}

func TestRollbackStillCountsAfterItsSnapshotHasBeenDeleted(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.startSlowAgents(false, "a")
		a.loseLinkAt(objectCount / 2)
		w.east.rbd("snap create pool/%s@before", imageOf("a"))
		w.model.edit(func() { w.model.east.images[imageOf("a")].rolledBack = time.Now().Unix() })
		w.mirror(w.east, w.west, "a")
		w.spoilObjects(earlyObject)
		a.settle()
		w.model.edit(func() {
			w.model.east.images[imageOf("a")].UserSnapshots = nil
			w.model.west.images[imageOf("a")].UserSnapshots = nil
		})
		w.mirror(w.east, w.west, "a")
		require.Equal(t, volume.Different, a.finish().Result)
	})
}

func TestLastPartIsRepeatedIfTheResultCannotBeStored(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.startSlowAgents(false, "a")
		call := a.ofEast.Local
		a.ofEast.Local = func(ctx context.Context, request rbd.Request) (json.RawMessage, error) {
			if request.Operation == "set_omap" && strings.Contains(fmt.Sprint(request.Args), `"result"`) {
				return nil, errDown
			}
			return call(ctx, request)
		}
		_, err := a.ofEast.VerifyNext(t.Context())
		require.ErrorIs(t, err, errDown)
		a.restartEast()
		require.Equal(t, volume.Equal, a.finish().Result)
		require.Equal(t, 1, a.timesRead(earlyObject))
	})
}

func TestVerificationAlsoCoversWhatTheVolumeHasGrownBy(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.startSlowAgents(false, "a")
		a.loseLinkAt(objectCount / 2)
		w.east.rbd("resize pool/%s --size=2048K", imageOf("a"))
		added := append(make([]*string, 2*objectCount-1), new("added"))
		require.NoError(t, w.east.Write(t.Context(), imageOf("a"), added, false))
		w.mirror(w.east, w.west, "a")
		w.spoilObjects(2*objectCount - 1)
		require.EqualValues(t, objectSize, a.finish().DifferentBytes)
		require.Equal(t, 1, a.timesRead(earlyObject))
	})
}

func TestOneVolumeDoesNotKeepTheOthersFromBeingVerified(t *testing.T) {
	for name, slowDown := range map[string]func(*slowAgents){
		"it takes many hours": func(a *slowAgents) { a.ofEast.VerifyRate = objectSize / 64 },
		"it always fails":     func(a *slowAgents) { a.beforeRead = func(int64) error { return errDown } },
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				a := w.startSlowAgents(false, "a")
				w.east.provision("small", "small")
				a.await("small", status.Protected)
				slowDown(a)
				for range 2 {
					_, _ = a.ofEast.VerifyNext(t.Context())
					a.round()
				}
				found := w.command().status()
				require.Nil(t, found["a"].Verification)
				require.NotNil(t, found["small"].Verification)
			})
		})
	}
}

func TestStatusShowsHowFarTheVerificationIs(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.startSlowAgents(false, "a")
		a.loseLinkAt(objectCount / 2)
		a.round()
		wants := map[string]string{"": `never \(next: 50%\)`, "json": `"comparedBytes": 52\d{4}`}
		for _, down := range [][]*site{nil, {w.east}, {w.west}} {
			w.east.isDown.Store(slices.Contains(down, w.east))
			w.west.isDown.Store(slices.Contains(down, w.west))
			for format, want := range wants {
				cmd := &cobra.Command{}
				flags := output.AddFlags(cmd, "")
				require.NoError(t, cmd.Flags().Set("output", format))
				var printed strings.Builder
				report := status.Report{Volumes: []status.Status{w.command().status()["a"]}}
				// The error is about the cluster that is down.
				_ = volumeplugin.PrintStatus(&printed, flags, "shop", report)
				require.Regexp(t, want, printed.String())
			}
		}
	})
}

// measureVerification verifies a volume in which every other object is trimmed. It returns the most bytes by which the
// live heap has grown, and the length of the longest checkpoint.
func measureVerification(t *testing.T, objects int, byAgent bool) (heap int64, stored int) {
	t.Helper()
	liveHeap := func() int64 {
		var stats runtime.MemStats
		// The second run empties the pools of package sync.
		runtime.GC()
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int64(stats.HeapAlloc)
	}
	withModel(t, func(t *testing.T, w *world) {
		a := w.startSlowAgents(true, "a")
		w.east.rbd("resize pool/%s --size=%dK", imageOf("a"), objects*objectSize>>10)
		everything := slices.Repeat([]*string{new("data")}, objects)
		require.NoError(t, w.east.Write(t.Context(), imageOf("a"), everything, false))
		w.mirror(w.east, w.west, "a")
		w.model.edit(func() {
			for number := 0; number < objects; number += 2 {
				w.model.east.images[imageOf("a")].head[number] = object{}
			}
		})
		w.mirror(w.east, w.west, "a")
		c := w.command()
		a.ofEast = w.newAgent(w.east, w.west)
		a.ofEast.Repair = true
		a.ofEast.VerifyRate, c.choices.MaxRate = 16*objectSize, 16*objectSize
		a.settle()

		batches, before := 0, liveHeap()
		c.before = func(s *site, text string) error {
			if s != w.east || !strings.HasPrefix(text, "checksums") {
				return nil
			}
			if batches++; batches%29 == 0 {
				heap = max(heap, liveHeap()-before)
				stored = max(stored, len(strings.Join(w.east.checkpoints(), "")))
			}
			return nil
		}
		a.ofEast.run.before = c.before
		if byAgent {
			require.Equal(t, 1, a.ofEast.verifyAll())
		} else {
			c.must(runVerify)
		}
		require.EqualValues(t, objects/2*objectSize, w.command().status()["a"].Verification.TrimmedBytes)
	})
	return heap, stored
}

func TestMemoryOfAVerificationDoesNotGrowWithTheVolume(t *testing.T) {
	for name, byAgent := range map[string]bool{"the agent with repairs": true, "the command": false} {
		t.Run(name, func(t *testing.T) {
			smallHeap, smallRecord := measureVerification(t, 1024, byAgent)
			largeHeap, largeRecord := measureVerification(t, 8192, byAgent)
			t.Logf("heap: %d and %d bytes, checkpoint: %d and %d bytes", smallHeap, largeHeap, smallRecord, largeRecord)
			// Remembering only the trimmed ranges would take 84 KiB more.
			require.Less(t, largeHeap, smallHeap+48<<10)
			require.LessOrEqual(t, largeRecord, 400)
		})
	}
}

// The comparison after a repair has little to read, and so could reach damage that belongs to the next part.
func TestAgentRepairsDamageThatBeginsWhereAPartEnds(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.startSlowAgents(true, "a")
		for object, label := range w.east.read("a") {
			if label != "" && object%2 == 1 {
				w.spoilObjects(object)
			}
		}
		require.Equal(t, volume.Equal, a.finish().Result)
		requireData(t, w.east.read("a"), w.west.read("a"), "the copy")
	})
}

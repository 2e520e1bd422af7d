package agent_test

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
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	volumeplugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

// slowAgents are agents of which the one in east needs several parts to verify a volume.
type slowAgents struct {
	*drtest.Agents

	rate    int64
	repairs bool
	// read has the objects of the volume a whose checksums east's agent has got from west, in that order.
	read []int64
	// beforeRead is called with the first object of each such request. Its error makes the request fail.
	beforeRead func(object int64) error
}

// startSlowAgents protects the volumes, and starts agents that haven't verified anything yet.
func startSlowAgents(w *drtest.World, repairs bool, claims ...string) *slowAgents {
	w.T.Helper()
	w.WithVolumes(claims...).Command().Must(drtest.ProtectEvery("1d"))
	a := &slowAgents{Agents: w.StartAgents(), rate: drtest.ObjectSize, repairs: repairs}
	if w.Model == nil {
		a.rate = 16 * drtest.ObjectSize
	}
	a.restartEast()
	return a
}

// restartEast replaces east's agent with one that remembers nothing, and runs a few rounds.
func (a *slowAgents) restartEast() {
	a.T.Helper()
	a.OfEast = a.NewAgent(a.East, a.West)
	a.OfEast.VerifyRate, a.OfEast.Repair = a.rate, a.repairs
	call := a.OfEast.Peer
	a.OfEast.Peer = func(ctx context.Context, request rbd.Request) (json.RawMessage, error) {
		if request.Operation == "checksums" && request.Args[0] == drtest.ImageOf("a") {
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
	a.Settle()
}

// loseLinkAt lets east's agent verify until it reaches an object, at which its requests to west begin to fail.
func (a *slowAgents) loseLinkAt(object int64) {
	a.T.Helper()
	a.beforeRead = func(next int64) error {
		if next >= object {
			return drtest.ErrDown
		}
		return nil
	}
	_, err := a.OfEast.VerifyNext(a.T.Context())
	require.ErrorIs(a.T, err, drtest.ErrDown)
	a.beforeRead = nil
}

// finish lets east's agent verify what is due, and returns the result that both clusters then show.
func (a *slowAgents) finish() volume.Verification {
	a.T.Helper()
	a.Settle()
	require.NotZero(a.T, a.OfEast.VerifyAll(), "no verification is due: %s", a.OfEast.Command.Output())
	a.Settle()
	found := a.Command().Status()["a"]
	require.Nil(a.T, found.Verifying, a.OfEast.Command.Output())
	require.NotNil(a.T, found.Verification)
	require.Equal(a.T, found.Verification, a.OfWest.Status("a").Verification)
	require.Empty(a.T, append(checkpoints(a.East), checkpoints(a.West)...))
	return *found.Verification
}

// timesRead returns how often an object has been compared.
func (a *slowAgents) timesRead(object int64) int {
	return len(volume.Filter(a.read, func(read int64) bool { return read == object }))
}

// checkpoints returns the stored checkpoint of the volume a, if there is one.
func checkpoints(s *drtest.Site) []string {
	s.T.Helper()
	key := records.Checkpoints.Prefix + drtest.ImageOf("a")
	stored, err := s.Pool().Omap(s.T.Context(), v1alpha1.VerificationsObject, key)
	require.NoError(s.T, err)
	return volume.Filter([]string{stored[key]}, func(text string) bool { return text != "" })
}

// spoilObjects changes objects of the volume a in west, without Ceph noticing.
func spoilObjects(w *drtest.World, objects ...int) {
	w.T.Helper()
	changes := make([]*string, slices.Max(objects)+1)
	for _, object := range objects {
		changes[object] = new("spoiled")
	}
	require.NoError(w.T, w.West.WriteObjects(w.T.Context(), drtest.ImageOf("a"), changes, true))
}

// setField overwrites a field of a value in the omap of VerificationsObject.
func setField(s *drtest.Site, key, field string, value any) {
	s.T.Helper()
	stored, err := s.Pool().Omap(s.T.Context(), v1alpha1.VerificationsObject, key)
	require.NoError(s.T, err)
	var fields map[string]any
	require.NoError(s.T, json.Unmarshal([]byte(stored[key]), &fields))
	fields[field] = value
	text, err := json.Marshal(fields)
	require.NoError(s.T, err)
	stored[key] = string(text)
	require.NoError(s.T, s.Pool().SetOmap(s.T.Context(), v1alpha1.VerificationsObject, stored))
}

// These objects have data. The first lies before the middle of the volume, and the second after it.
const earlyObject, lateObject = 10, 240

func TestVerificationGetsToItsEndOnALinkThatBlinks(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := startSlowAgents(w, false, "a")
		began := time.Now().UTC().Truncate(time.Second)
		for object := int64(20); object < drtest.ObjectCount; object += 20 {
			a.loseLinkAt(object)
			require.Nil(t, w.Command().Status()["a"].Verification, "the result of an unfinished verification")
			a.Round()
		}
		result := a.finish()
		require.Equal(t, volume.Verification{Result: volume.Equal, Time: began}, result)
		require.True(t, slices.IsSorted(a.read))
		require.Len(t, a.read, len(volume.Filter(w.East.Read("a"), func(label string) bool { return label != "" })))
	})
}

func TestVerificationContinuesAfterARestartOfTheAgent(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		a := startSlowAgents(w, true, "a")
		want := w.East.Read("a")
		spoilObjects(w, lateObject)
		a.loseLinkAt(drtest.ObjectCount / 2)
		a.restartEast()
		require.InDelta(t, 53, w.Command().Status()["a"].Verifying.Percent(), 4)

		require.Equal(t, volume.Equal, a.finish().Result)
		require.Equal(t, 1, a.timesRead(earlyObject))
		drtest.RequireData(t, want, w.West.Read("a"), "the repaired copy")
	})
}

func TestDamageIsNotForgottenWhenTheAgentIsKilledAtAnyWrite(t *testing.T) {
	for name, repairs := range map[string]bool{"with repairs": true, "without repairs": false} {
		t.Run(name, func(t *testing.T) {
			for write, isKilled := 1, true; isKilled; write++ {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					a := startSlowAgents(w, repairs, "a")
					want := w.East.Read("a")
					spoilObjects(w, earlyObject, lateObject)
					a.OfEast.Command.LastWrite = a.OfEast.Command.Writes + write
					a.OfEast.VerifyAll()
					isKilled = a.OfEast.Command.IsKilled()
					// The lock of a killed repair expires.
					time.Sleep(5 * time.Minute)
					a.restartEast()
					a.OfEast.VerifyAll()
					a.Settle()

					about := fmt.Sprint("killed after write ", write)
					require.Less(t, len(a.read), 280, "%s: at most one part is repeated", about)
					drtest.RequireData(t, want, w.East.Read("a"), about)
					result := a.OfWest.Status("a").Verification
					if repairs {
						require.Equal(t, volume.Equal, result.Result, about)
						drtest.RequireData(t, want, w.West.Read("a"), about)
					} else {
						require.EqualValues(t, 2*drtest.ObjectSize, result.DifferentBytes, about)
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
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				a := startSlowAgents(w, c.repairsAtFirst, "a")
				spoilObjects(w, earlyObject)
				a.loseLinkAt(earlyObject + 10)
				require.Equal(t, volume.Different, w.Command().Status()["a"].Verification.Result)
				a.repairs = true
				var result volume.Verification
				for range c.passes {
					a.restartEast()
					result = a.finish()
				}
				require.Equal(t, volume.Equal, result.Result)
				drtest.RequireData(t, w.East.Read("a"), w.West.Read("a"), "the repaired copy")
				require.Equal(t, c.passes, a.timesRead(lateObject))
			})
		})
	}
}

func TestVerificationGoesOnPastDamageThatItCannotRepair(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := startSlowAgents(w, true, "a")
		spoilObjects(w, earlyObject, lateObject)
		w.Model.Edit(func() { w.Model.East.Available = 100 })
		_, err := a.OfEast.VerifyNext(t.Context())
		require.ErrorContains(t, err, "Add capacity")
		require.EqualValues(t, 2*drtest.ObjectSize, a.finish().DifferentBytes)
	})
}

func TestVerificationStartsAgainIfTheComparedPartCanHaveChanged(t *testing.T) {
	failOverAndBack := func(a *slowAgents) {
		for _, move := range []drtest.Action{drtest.ToWest, drtest.ToEast} {
			c := a.Command()
			c.Choices.SkipComparison = true
			c.Must(move)
		}
	}
	byHand := func(a *slowAgents, from, to *drtest.Site) {
		from.RBD("mirror image demote pool/%s", drtest.ImageOf("a"))
		demotion := from.Image("a").Newest()
		a.World.Await("the demotion has arrived", func() bool { return to.Image("a").HasReceived(demotion.ID) })
		to.RBD("mirror image promote pool/%s", drtest.ImageOf("a"))
	}
	removeOldSnapshots := func(a *slowAgents) {
		a.Mirror(a.East, a.West, "a")
		a.Model.Edit(func() {
			i := a.Model.East.Images[drtest.ImageOf("a")]
			i.Snapshots = i.Snapshots[len(i.Snapshots)-1:]
		})
	}
	corrupt := func(field string, value any) func(*slowAgents) {
		return func(a *slowAgents) { setField(a.East, records.Checkpoints.Prefix+drtest.ImageOf("a"), field, value) }
	}
	for name, happen := range map[string]func(*slowAgents){
		"the checkpoint lies beyond the end":  corrupt("comparedBytes", 1<<40),
		"the checkpoint has negative damage":  corrupt("differentBytes", -drtest.ObjectSize),
		"the checkpoint has too much trimmed": corrupt("trimmedBytes", 1<<40),
		"the checkpoint is from the future":   corrupt("began", "2999-01-01T00:00:00Z"),
		"a transfer is resumed":               func(a *slowAgents) { a.ResumeTransfer("a", a.RestartMirrorPod) },
		"a resync by hand": func(a *slowAgents) {
			discarded := a.West.Image("a").ID
			a.West.RBD("mirror image resync pool/%s", drtest.ImageOf("a"))
			a.World.Await("the new copy is complete", func() bool {
				copied := a.West.Image("a")
				return copied.ID != discarded && copied.Phase() == rbd.CompleteCopy
			})
		},
		"a failover and back, of which Ceph keeps no trace": func(a *slowAgents) {
			failOverAndBack(a)
			removeOldSnapshots(a)
		},
		"a failover and back by hand": func(a *slowAgents) {
			byHand(a, a.East, a.West)
			byHand(a, a.West, a.East)
			a.Mirror(a.East, a.West, "a")
		},
		"a failover and back by hand, which only the agent has seen": func(a *slowAgents) {
			byHand(a, a.East, a.West)
			a.OfEast.RunRound()
			byHand(a, a.West, a.East)
			removeOldSnapshots(a)
		},
		"a rollback": func(a *slowAgents) {
			a.East.RBD("snap create pool/%s@before", drtest.ImageOf("a"))
			a.Model.Edit(func() { a.Model.East.Images[drtest.ImageOf("a")].RolledBack = time.Now().Unix() })
			a.Mirror(a.East, a.West, "a")
		},
		"the image shrinks": func(a *slowAgents) {
			a.East.RBD("resize pool/%s --size=256K", drtest.ImageOf("a"))
			a.Mirror(a.East, a.West, "a")
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				a := startSlowAgents(w, false, "a")
				a.loseLinkAt(drtest.ObjectCount / 2)
				happen(a)
				spoilObjects(w, earlyObject)
				a.restartEast()
				require.Equal(t, volume.Different, a.finish().Result)
			})
		})
	}
}

func TestRunningVerificationStartsAgainAfterAResumedTransfer(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := startSlowAgents(w, false, "a")
		restart := sync.OnceFunc(func() {
			w.ResumeTransfer("a", w.RestartMirrorPod)
			spoilObjects(w, earlyObject)
			a.Settle()
		})
		a.beforeRead = func(object int64) error {
			// This is in the last part.
			if object > drtest.ObjectCount-5 {
				restart()
			}
			return nil
		}
		_, err := a.OfEast.VerifyNext(t.Context())
		require.ErrorContains(t, err, "may have resumed a transfer, so its verification starts again")
		require.Nil(t, w.Command().Status()["a"].Verification)
		require.Equal(t, volume.Different, a.finish().Result)
	})
}

func TestRestartThatIsReportedLateMakesTheCopyDueAgain(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := startSlowAgents(w, false, "a")
		w.East.AllowTrimming("a")
		// The trimmed range comes after the restart, and mustn't make the result look newer.
		w.Model.Edit(func() { clear(w.Model.East.Images[drtest.ImageOf("a")].Head[lateObject:]) })
		w.Mirror(w.East, w.West, "a")
		a.loseLinkAt(drtest.ObjectCount / 2)
		w.ResumeTransfer("a", w.RestartMirrorPod)
		spoilObjects(w, earlyObject)
		time.Sleep(time.Minute)
		require.Equal(t, 1, a.OfEast.VerifyAll())
		require.Equal(t, volume.Different, a.finish().Result)
	})
}

func TestVerificationDoesNotHideDamageThatACommandHasFoundSince(t *testing.T) {
	findDamage := func(a *slowAgents) { require.ErrorContains(a.T, drtest.RunVerify(a.Command()), "different") }
	withClockOffBy := func(offset time.Duration) func(*slowAgents) {
		return func(a *slowAgents) {
			findDamage(a)
			for _, s := range []*drtest.Site{a.East, a.West} {
				setField(s, drtest.ImageOf("a"), "time", time.Now().Add(offset))
				setField(s, drtest.ImageOf("a"), "damageSeen", time.Now().Add(offset))
			}
			// An agent that may repair would wait for a time that is ahead.
			a.repairs = false
			a.restartEast()
			require.Equal(a.T, 1, a.OfEast.VerifyAll())
			require.Equal(a.T, 2, a.timesRead(earlyObject))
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
			a.Settle()
			once := sync.OnceFunc(func() { findDamage(a) })
			a.beforeRead = func(object int64) error {
				if object > lateObject-5 {
					once()
				}
				return nil
			}
			_, err := a.OfEast.VerifyNext(a.T.Context())
			require.ErrorContains(a.T, err, "another comparison has found damage")
		},
		"so slowly that the agent finishes first": func(a *slowAgents) {
			slow, done := a.Command(), make(chan error)
			slow.Choices.MaxRate = drtest.ObjectSize / 4
			go func() { done <- drtest.RunVerify(slow) }()
			time.Sleep(time.Minute)
			a.finish()
			require.ErrorContains(a.T, <-done, "different")
			time.Sleep(time.Hour)
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				a := startSlowAgents(w, true, "a")
				a.loseLinkAt(drtest.ObjectCount / 2)
				spoilObjects(w, earlyObject, lateObject)
				runCommand(a)
				a.Settle()
				_, err := a.OfEast.VerifyNext(t.Context())
				require.NoError(t, err)
				a.Settle()
				require.Equal(t, volume.Equal, a.OfEast.Status("a").Verification.Result)
				drtest.RequireData(t, w.East.Read("a"), w.West.Read("a"), "the repaired copy")
			})
		})
	}
}

func TestRollbackStillCountsAfterItsSnapshotHasBeenDeleted(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := startSlowAgents(w, false, "a")
		a.loseLinkAt(drtest.ObjectCount / 2)
		w.East.RBD("snap create pool/%s@before", drtest.ImageOf("a"))
		w.Model.Edit(func() { w.Model.East.Images[drtest.ImageOf("a")].RolledBack = time.Now().Unix() })
		w.Mirror(w.East, w.West, "a")
		spoilObjects(w, earlyObject)
		a.Settle()
		w.Model.Edit(func() {
			w.Model.East.Images[drtest.ImageOf("a")].UserSnapshots = nil
			w.Model.West.Images[drtest.ImageOf("a")].UserSnapshots = nil
		})
		w.Mirror(w.East, w.West, "a")
		require.Equal(t, volume.Different, a.finish().Result)
	})
}

func TestLastPartIsRepeatedIfTheResultCannotBeStored(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := startSlowAgents(w, false, "a")
		call := a.OfEast.Local
		a.OfEast.Local = func(ctx context.Context, request rbd.Request) (json.RawMessage, error) {
			if request.Operation == "set_omap" && strings.Contains(fmt.Sprint(request.Args), `"result"`) {
				return nil, drtest.ErrDown
			}
			return call(ctx, request)
		}
		_, err := a.OfEast.VerifyNext(t.Context())
		require.ErrorIs(t, err, drtest.ErrDown)
		a.restartEast()
		require.Equal(t, volume.Equal, a.finish().Result)
		require.Equal(t, 1, a.timesRead(earlyObject))
	})
}

func TestVerificationAlsoCoversWhatTheVolumeHasGrownBy(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := startSlowAgents(w, false, "a")
		a.loseLinkAt(drtest.ObjectCount / 2)
		w.East.RBD("resize pool/%s --size=2048K", drtest.ImageOf("a"))
		added := append(make([]*string, 2*drtest.ObjectCount-1), new("added"))
		require.NoError(t, w.East.WriteObjects(t.Context(), drtest.ImageOf("a"), added, false))
		w.Mirror(w.East, w.West, "a")
		spoilObjects(w, 2*drtest.ObjectCount-1)
		require.EqualValues(t, drtest.ObjectSize, a.finish().DifferentBytes)
		require.Equal(t, 1, a.timesRead(earlyObject))
	})
}

func TestOneVolumeDoesNotKeepTheOthersFromBeingVerified(t *testing.T) {
	for name, slowDown := range map[string]func(*slowAgents){
		"it takes many hours": func(a *slowAgents) { a.OfEast.VerifyRate = drtest.ObjectSize / 64 },
		"it always fails":     func(a *slowAgents) { a.beforeRead = func(int64) error { return drtest.ErrDown } },
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				a := startSlowAgents(w, false, "a")
				w.East.Provision("small", "small")
				a.Await("small", status.Protected)
				slowDown(a)
				for range 2 {
					_, _ = a.OfEast.VerifyNext(t.Context())
					a.Round()
				}
				found := w.Command().Status()
				require.Nil(t, found["a"].Verification)
				require.NotNil(t, found["small"].Verification)
			})
		})
	}
}

func TestStatusShowsHowFarTheVerificationIs(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := startSlowAgents(w, false, "a")
		a.loseLinkAt(drtest.ObjectCount / 2)
		a.Round()
		wants := map[string]string{"": `never \(next: 50%\)`, "json": `"comparedBytes": 52\d{4}`}
		for _, down := range [][]*drtest.Site{nil, {w.East}, {w.West}} {
			w.East.IsDown.Store(slices.Contains(down, w.East))
			w.West.IsDown.Store(slices.Contains(down, w.West))
			for format, want := range wants {
				cmd := &cobra.Command{}
				flags := output.AddFlags(cmd, "")
				require.NoError(t, cmd.Flags().Set("output", format))
				var printed strings.Builder
				report := status.Report{Volumes: []status.Status{w.Command().Status()["a"]}}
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
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := startSlowAgents(w, true, "a")
		w.East.RBD("resize pool/%s --size=%dK", drtest.ImageOf("a"), objects*drtest.ObjectSize>>10)
		everything := slices.Repeat([]*string{new("data")}, objects)
		require.NoError(t, w.East.WriteObjects(t.Context(), drtest.ImageOf("a"), everything, false))
		w.Mirror(w.East, w.West, "a")
		w.East.AllowTrimming("a")
		w.Model.Edit(func() {
			for number := 0; number < objects; number += 2 {
				w.Model.East.Images[drtest.ImageOf("a")].Head[number] = drtest.ModelObject{}
			}
		})
		w.Mirror(w.East, w.West, "a")
		c := w.Command()
		a.OfEast = w.NewAgent(w.East, w.West)
		a.OfEast.Repair = true
		a.OfEast.VerifyRate, c.Choices.MaxRate = 16*drtest.ObjectSize, 16*drtest.ObjectSize
		a.Settle()

		batches, before := 0, liveHeap()
		c.Before = func(s *drtest.Site, text string) error {
			if s != w.East || !strings.HasPrefix(text, "checksums") {
				return nil
			}
			if batches++; batches%29 == 0 {
				heap = max(heap, liveHeap()-before)
				stored = max(stored, len(strings.Join(checkpoints(w.East), "")))
			}
			return nil
		}
		a.OfEast.Command.Before = c.Before
		if byAgent {
			require.Equal(t, 1, a.OfEast.VerifyAll())
		} else {
			c.Must(drtest.RunVerify)
		}
		require.EqualValues(t, objects/2*drtest.ObjectSize, w.Command().Status()["a"].Verification.TrimmedBytes)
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
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := startSlowAgents(w, true, "a")
		for object, label := range w.East.Read("a") {
			if label != "" && object%2 == 1 {
				spoilObjects(w, object)
			}
		}
		require.Equal(t, volume.Equal, a.finish().Result)
		drtest.RequireData(t, w.East.Read("a"), w.West.Read("a"), "the copy")
	})
}

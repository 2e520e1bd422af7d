package agent_test

import (
	"context"
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// changedObjects are what the application writes before the resumed transfer.
var changedObjects = []int64{1, drtest.ObjectCount - 3, drtest.ObjectCount - 2}

// withVerifiedCopies returns agents that have verified the volumes a and idle, whose data is older than their last
// snapshots.
func withVerifiedCopies(w *drtest.World) *drtest.Agents {
	a := w.WithVolumes("a", "idle").StartAgents()
	a.OfEast.Repair = true
	w.West.AskForPoints("0")
	a.Await("a", status.Protected)
	a.Await("idle", status.Protected)
	require.Equal(w.T, 2, a.OfEast.VerifyAll())
	if w.Model != nil {
		time.Sleep(6 * time.Minute)
		w.Mirror(w.East, w.West, "a")
		w.Mirror(w.East, w.West, "idle")
	}
	a.Settle()
	return a
}

func changeObjects(w *drtest.World) {
	for _, number := range changedObjects {
		w.East.WriteObject("a", int(number), "second", false)
	}
}

// noteReads returns the objects whose checksums east's agent gets from west from now on, by their images.
func noteReads(a *drtest.Agents) map[string][]int64 {
	read, call := map[string][]int64{}, a.OfEast.Peer
	a.OfEast.Peer = func(ctx context.Context, request rbd.Request) (json.RawMessage, error) {
		if request.Operation == "checksums" {
			image := request.Args[0].(string)
			objects := slices.Concat(read[image], request.Args[2].([]int64))
			read[image] = slices.Compact(slices.Sorted(slices.Values(objects)))
		}
		return call(ctx, request)
	}
	return read
}

func requireSuspect(a *drtest.Agents, claim string) {
	a.T.Helper()
	for reader, s := range a.Statuses(claim) {
		want := status.Pending
		if reader == "volume status" {
			want = status.Problem
		}
		require.Equal(a.T, want, s.State, "%s: %s", reader, drtest.Encode(s))
		require.Contains(a.T, drtest.Encode(s), "may have resumed a transfer", reader)
	}
}

func requireTrusted(a *drtest.Agents, claim string) {
	a.T.Helper()
	for reader, s := range a.Statuses(claim) {
		require.Equal(a.T, status.Protected, s.State, "%s: %s", reader, drtest.Encode(s))
		require.Equal(a.T, volume.Equal, s.Verification.Result, reader)
		require.NotContains(a.T, drtest.Encode(s.Warnings), "rbd-mirror", reader)
	}
	require.Equal(a.T, a.East.Read(claim), a.West.Read(claim))
}

func TestObjectsOfAResumedTransferAreComparedAtOnce(t *testing.T) {
	for name, interrupt := range map[string]func(*drtest.Agents){
		"the pod restarts": func(a *drtest.Agents) { a.RestartMirrorPod() },
		"the daemon is away for some rounds": func(a *drtest.Agents) {
			require.NoError(a.T, a.West.StopMirror(a.T.Context()))
			a.Settle()
			a.RestartMirrorPod()
			require.NoError(a.T, a.West.StartMirror(a.T.Context()))
		},
		"the watcher changes":   func(a *drtest.Agents) { require.NoError(a.T, a.West.RestartMirror(a.T.Context())) },
		"the replayer fails":    func(a *drtest.Agents) { a.FailReplayer("a", a.Round) },
		"west's agent was down": func(*drtest.Agents) { time.Sleep(11 * time.Minute) },
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				a := withVerifiedCopies(w)
				verified := a.OfEast.Status("a").Verification.Time
				changeObjects(w)
				w.ResumeTransfer("a", func() { interrupt(a) })
				require.NotEqual(t, w.East.Read("a"), w.West.Read("a"))
				require.NotEqual(t, status.Protected, w.Command().Status()["a"].State, "before any agent has seen it")
				a.OfWest.RunRound()
				// Later transfers neither heal the copy nor end the suspicion.
				w.Mirror(w.East, w.West, "a")
				w.Mirror(w.East, w.West, "idle")
				a.Round()
				a.Round()
				requireSuspect(a, "a")
				requireTrusted(a, "idle")

				read := noteReads(a)
				a.OfEast.VerifyAll()
				require.Equal(t, changedObjects, read[drtest.ImageOf("a")])
				require.Empty(t, read[drtest.ImageOf("idle")])
				a.Settle()
				requireTrusted(a, "a")
				require.Equal(t, verified, a.OfWest.Status("a").Verification.Time, "that of all objects")
				require.Zero(t, a.OfEast.VerifyAll())
			})
		})
	}
}

func TestCopyIsComparedAfterAnErrorWithoutAVisibleTransfer(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := withVerifiedCopies(w)
		w.FailReplayer("a", func() { a.Round(); a.Round() })
		w.Spoil("a")
		a.Round()
		requireSuspect(a, "a")
		require.Equal(t, 1, a.OfEast.VerifyAll())
		a.Settle()
		requireTrusted(a, "a")
	})
}

func TestIdleCopyKeepsItsSetsAndPointsAcrossARestart(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h := w.WithPoints("9x1s", "a")
		h.Advance("second")
		h.Advance("third")
		before := len(w.West.PointsOf("a"))
		w.West.RestartMirrorWithPod()
		h.Round()
		h.Advance("fourth")
		points := w.West.PointsOf("a")
		require.Len(t, points, before+1)
		require.False(t, points[before].IsUnverified)
		require.Equal(t, "third", w.West.ReadImage(points[before].Image)[0])
	})
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		w.West.AskForPoints("0")
		inSet := g.NextSet("one")
		w.West.RestartMirrorWithPod()
		g.Round()
		g.StallSet("two")
		w.Disaster()
		w.Command().Must(drtest.ForceWest)
		w.West.RequireInstant(inSet, "the set")
	})
}

func TestForcedFailoverDoubtsTheDataOfAResumedTransfer(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		withVerifiedCopies(w)
		changeObjects(w)
		w.ResumeTransfer("a", w.West.RestartMirrorWithPod)
		damaged := w.West.Read("a")
		require.NotEqual(t, w.East.Read("a"), damaged)
		w.Disaster()
		require.ErrorContains(t, drtest.ForceWest(w.Command()), "--accept=unverified")
		require.False(t, w.West.IsMountable("a"))
		w.West.RequireUsable("idle", w.East.Read("idle"))
		w.Command().Must(drtest.ForceUnverified)
		w.West.RequireUsable("a", damaged)
	})
}

func TestNeitherTheDisasterNorTheFailoversRestartRaisesADoubt(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := withVerifiedCopies(w)
		want := w.East.Write("a", "second")
		w.Mirror(w.East, w.West, "a")
		// West's agent sees neither transfer before the restart.
		drtest.HalfCopy(w)
		require.Contains(t, w.Command("idle").Must(drtest.ForceWest), "restarting rbd-mirror")
		w.RestartMirrorPod()
		a.Round()
		w.FailReplayer("a", a.Round)
		w.Command("a").Must(drtest.ForceWest)
		w.West.RequireUsable("a", want)
	})
}

func TestUpgradeOnlySuspectsWhatTheEarlierAgentWouldHaveVerified(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := withVerifiedCopies(w)
		w.RestartMirrorPod()
		a.Round()
		w.Command("idle").Must(drtest.RunVerify)
		w.Model.Edit(func() {
			for _, omaps := range []map[string]map[string]string{w.Model.East.Omaps, w.Model.West.Omaps} {
				for _, object := range []string{records.Images.Object, records.Verifications.Object} {
					for key, text := range omaps[object] {
						var fields map[string]json.RawMessage
						require.NoError(t, json.Unmarshal([]byte(text), &fields))
						delete(fields, "replay")
						delete(fields, "coverage")
						omaps[object][key] = drtest.Encode(fields)
					}
				}
			}
		})
		a.OfEast, a.OfWest = w.NewAgent(w.East, w.West), w.NewAgent(w.West, w.East)
		a.Settle()
		requireTrusted(a, "idle")
		requireSuspect(a, "a")
		require.Equal(t, 1, a.OfEast.VerifyAll())
		a.Settle()
		requireTrusted(a, "a")
	})
}

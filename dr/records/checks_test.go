package records_test

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// volumesOf returns the expected data that is named after a volume alone.
func volumesOf(want drtest.Expected) drtest.Instant {
	volumes := drtest.Instant{}
	for name, data := range want.Data {
		if !strings.Contains(name, " ") {
			volumes[name] = data
		}
	}
	return volumes
}

// requireUsable requires that pods get the data, and that the pool has no image but the volumes and their points.
func requireUsable(w *drtest.World, in *drtest.Site, volumes drtest.Instant) {
	w.T.Helper()
	var known []string
	for name, data := range volumes {
		in.RequireUsable(name, data)
		known = append(known, drtest.ImageOf(name))
	}
	for _, s := range w.Command().Status() {
		for _, points := range s.RecoveryPoints {
			for _, point := range points.List {
				known = append(known, point.Image)
			}
		}
	}
	images, err := in.Pool().ImageIDs(w.T.Context())
	require.NoError(w.T, err)
	for image := range images {
		require.Contains(w.T, known, image, "an image is left over")
	}
}

func pointsInWest(w *drtest.World, name string) []records.PointSummary {
	w.T.Helper()
	found := w.Command().Status()[name].RecoveryPoints
	require.Len(w.T, found, 1)
	require.Equal(w.T, "west", found[0].Cluster)
	return found[0].List
}

func checkPlannedFailover(w *drtest.World, want drtest.Expected) {
	w.Command().Must(drtest.ToWest)
	requireUsable(w, w.West, volumesOf(want))
}

func checkFailback(w *drtest.World, want drtest.Expected) {
	requireUsable(w, w.West, volumesOf(want))
	drtest.RequireData(w.T, want.Data["a"], w.East.Read("a"), "the copy in east")
	newer := w.West.Write("a", "newer")
	w.Command().Must(drtest.ToEast)
	requireUsable(w, w.East, drtest.Instant{"a": newer})
}

func checkForced(w *drtest.World, want drtest.Expected) {
	requireUsable(w, w.West, volumesOf(want))
	w.Repair()
	w.Command().Must(drtest.DiscardEast)
	checkFailback(w, want)
}

// checkUndo requires that the data which the failover has replaced can be brought back.
func checkUndo(w *drtest.World, want drtest.Expected) {
	requireUsable(w, w.West, volumesOf(want))
	for name := range volumesOf(want) {
		if want.Data["discarded "+name] == nil {
			continue
		}
		discarded := volume.Filter(pointsInWest(w, name),
			func(p records.PointSummary) bool { return !p.DiscardedFor.IsZero() })
		require.Len(w.T, discarded, 1)
		w.Command(name).Must(drtest.ForceWestAsOf(discarded[0].Time))
		w.West.RequireUsable(name, want.Data["discarded "+name])
	}
}

func checkUndeleted(w *drtest.World, want drtest.Expected) {
	requireUsable(w, w.West, volumesOf(want))
	w.Repair()
	w.Command().Must(drtest.ProtectToEast)
	drtest.RequireData(w.T, want.Data["a"], w.East.Read("a"), "the new copy in east")
	require.Equal(w.T, "1d", w.Command().Status()["a"].Interval)
}

func checkRehearsal(w *drtest.World, want drtest.Expected) {
	w.West.RequireRehearsed(want.Data["a"], "the rehearsal")
	rehearsals := w.Statuses().Rehearsals
	require.Len(w.T, rehearsals, 1)
	require.Equal(w.T, "shop", rehearsals[0].Source)
	require.WithinRange(w.T, rehearsals[0].Began, time.Now().Add(-time.Hour), time.Now())

	w.Command().Must(drtest.EndRehearsal)
	require.False(w.T, w.West.Has(drtest.ClaimNamed("trial/a")))
	checkPlannedFailover(w, expect(w.East.Read("a")))
}

func checkClaims(w *drtest.World, want drtest.Expected) {
	w.West.DeleteClaim("db")
	w.West.Remove(drtest.VolumeNamed("db"))
	output := w.Command().Must(drtest.ForceWest)
	require.Contains(w.T, output, "uploads", "the PVC that had no copy")
	w.West.RequireUsable("db", want.Data["db"])
	require.Equal(w.T, []string{"db"}, w.West.ClaimsWith("role", "primary"))
	require.False(w.T, w.West.IsMountable("old"))

	w.Command("old").WithReleased(failover.MoveReleased).Must(drtest.ForceWest)
	require.True(w.T, w.West.IsMountable("old"))
	drtest.RequireData(w.T, want.Data["old"], w.West.Read("old"), "the released volume")
}

func checkPoints(w *drtest.World, want drtest.Expected) {
	points := pointsInWest(w, "a")
	for name, isUnverified := range map[string]bool{"unverified": true, "newest": false} {
		at := slices.IndexFunc(points, func(p records.PointSummary) bool { return p.Time.Equal(want.Times[name]) })
		require.NotEqual(w.T, -1, at, "the %s point is missing", name)
		require.Equal(w.T, isUnverified, points[at].IsUnverified, name)
	}
	verification := w.Command().Status()["a"].Verification
	require.NotNil(w.T, verification)
	require.Equal(w.T, volume.Equal, verification.Result)

	agents := resumeAgents(w)
	agents.Settle()
	require.Subset(w.T, pointsInWest(w, "a"), points, "the agent keeps the points")

	w.Disaster()
	for _, name := range []string{"oldest", "newest"} {
		w.Command().Accepting(volume.DamagedDoubt, volume.UnverifiedDoubt).Must(drtest.ForceWestAsOf(want.Times[name]))
		requireUsable(w, w.West, drtest.Instant{"a": want.Data[name]})
	}
}

func checkSupersededSet(w *drtest.World, want drtest.Expected) {
	w.Command().Accepting(volume.NoSetDoubt).Must(drtest.ForceWest)
	requireUsable(w, w.West, volumesOf(want))
	w.Command().Must(drtest.ForceWestAsOf(want.Times["as of"]))
	requireUsable(w, w.West, drtest.Instant{"a": want.Data["set a"], "b": want.Data["set b"]})
}

func checkVerification(w *drtest.World, want drtest.Expected) {
	before := w.Command().Status()["a"]
	require.NotNil(w.T, before.Verifying)
	require.InDelta(w.T, 50, before.Verifying.Percent(), 10)
	require.NotNil(w.T, before.Verification)
	require.Equal(w.T, volume.Different, before.Verification.Result)
	require.EqualValues(w.T, drtest.ObjectSize, before.Verification.DifferentBytes)

	agents := resumeAgents(w)
	beforeChecksums(agents.OfEast, func(objects []int64) error {
		require.GreaterOrEqual(w.T, objects[0], int64(drtest.ObjectCount/2), "the agent continues where it was")
		return nil
	})
	agents.Settle()
	require.Equal(w.T, 1, agents.OfEast.VerifyAll())
	after := w.Command().Status()["a"]
	require.Nil(w.T, after.Verifying)
	require.EqualValues(w.T, drtest.ObjectSize, after.Verification.DifferentBytes, "the damage in the first half")

	w.Command().Must(drtest.Repair)
	drtest.RequireData(w.T, want.Data["a"], w.West.Read("a"), "the repaired copy")
}

// resumeAgents starts today's agents in clusters that are already set up for them.
func resumeAgents(w *drtest.World) *drtest.Agents {
	return &drtest.Agents{
		World: w, Period: 30 * time.Second, OfEast: w.NewAgent(w.East, w.West), OfWest: w.NewAgent(w.West, w.East),
	}
}

// beforeChecksums calls a function with the objects whose checksums an agent asks its peer for. Its error makes the
// request fail.
func beforeChecksums(a *drtest.Agent, do func(objects []int64) error) {
	call := a.Peer
	a.Peer = func(ctx context.Context, request rbd.Request) (json.RawMessage, error) {
		if request.Operation == "checksums" {
			if err := do(request.Args[2].([]int64)); err != nil {
				return nil, err
			}
		}
		return call(ctx, request)
	}
}

package points_test

import (
	"context"
	"encoding/json"
	"fmt"
	"runtime"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// idleRound returns a round for volumes in groups of five, each of which has the 30 points of the default.
// Ceph's answers are prepared, so that only the Keeper's work counts.
func idleRound(tb testing.TB, count int) func() {
	tb.Helper()
	const pointsOfEach, volumesPerPart = 30, 250
	now := time.Date(2027, 1, 31, 23, 30, 0, 0, time.UTC)
	answers := map[string]json.RawMessage{
		"clients": []byte("[]"), "pool_space": []byte(`{"available":1}`), "fullness": []byte("{}"),
	}
	call := func(_ context.Context, request rbd.Request) (json.RawMessage, error) {
		if request.Operation == "omap_part" {
			return answers[request.Args[2].(string)], nil
		}
		return answers[request.Operation], nil
	}
	cluster := volume.NewInventory(volume.Cluster{
		Client: fake.NewClientBuilder().Build(), RBD: func(string) rbd.Caller { return call },
	})
	pool := cluster.EmptySide()
	pool.PoolName = "pool"

	var volumes []points.Volume
	ids, peerImages := map[string]string{}, map[string]rbd.Image{}
	part, after := records.Omap{}, ""
	for n := range count {
		v := &volume.Volume{From: cluster.EmptySide(), To: cluster.EmptySide()}
		v.To.PoolName, v.To.ImageName = "pool", drtest.ImageOf(strconv.Itoa(n))
		v.Identify(types.NamespacedName{Namespace: fmt.Sprint("shop-", n/5), Name: v.To.ImageName}, v.To.Spec())
		v.To.Image.ID = v.To.ImageName
		v.From.Image = rbd.Image{ID: v.To.ImageName, Snapshots: []rbd.Snapshot{{ID: uint64(n + 1)}}}
		peerImages[v.To.ImageName] = v.From.Image
		volumes = append(volumes, points.Volume{
			Pair: v.Pair, IsStandby: true, IsFollowing: true, PeerImages: peerImages,
			IsInGroup: true,
		})
		for hoursAgo := range pointsOfEach {
			at := now.Truncate(time.Hour).Add(-time.Duration(hoursAgo) * time.Hour)
			if hoursAgo >= 24 {
				at = now.Truncate(24 * time.Hour).Add(time.Duration(23-hoursAgo) * 24 * time.Hour)
			}
			p := records.Point{
				Image: points.ImageName(v.To.ImageName, at), Time: at, Set: at, RequestedBy: records.ByDefault,
				Volume: v.To.ImageName, Namespace: v.Key.Namespace, Kept: rbd.Kept{ID: "1a2b3c4d5e6f"},
			}
			ids[p.Image] = p.Kept.ID
			records.Points.Set(part, p.Image, p)
		}
		if n%volumesPerPart == volumesPerPart-1 {
			answers[after] = []byte(drtest.Encode(rbd.OmapPart{Entries: part, Last: v.To.ImageName}))
			part, after = records.Omap{}, v.To.ImageName
		}
	}
	answers[after] = []byte(drtest.Encode(rbd.OmapPart{Entries: part}))
	answers["image_ids"] = []byte(drtest.Encode(ids))

	var keeper points.Keeper
	return func() {
		states, err := keeper.Round(tb.Context(), []*volume.Side{pool}, volumes, now)
		require.NoError(tb, err)
		require.Len(tb, states, count)
		require.Len(tb, states[volumes[0].To.Location].Points, pointsOfEach)
	}
}

func TestRoundAllocatesInProportionToThePoints(t *testing.T) {
	allocated := func(count int) uint64 {
		round := idleRound(t, count)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		round()
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	require.Less(t, allocated(2000), 12*allocated(200))
}

func BenchmarkIdleRound(b *testing.B) {
	for _, count := range []int{200, 2000} {
		b.Run(strconv.Itoa(count), func(b *testing.B) {
			round := idleRound(b, count)
			b.ReportAllocs()
			for b.Loop() {
				round()
			}
		})
	}
}

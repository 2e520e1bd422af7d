//go:build linux

package rbd_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

func TestScheduleOnlyCountsFromTheFirstSnapshotForANewPeer(t *testing.T) {
	t.Parallel()
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		checkInAnHour := func() error {
			later := time.Now().Add(time.Hour)
			return volume.CheckScheduleKept("east", w.East.Image("a"), volume.DefaultInterval, later)
		}
		w.WithProtected("a")
		require.ErrorContains(t, checkInAnHour(), "ceph mgr fail", "with the first peer")

		// A running rbd-mirror would register west as a peer again.
		require.NoError(t, w.West.StopMirror(t.Context()))
		w.East.RBD("mirror snapshot schedule remove --pool=pool --image=%s", drtest.ImageOf("a"))
		var pool struct{ Peers []struct{ UUID string } }
		require.NoError(t, json.Unmarshal(w.East.RBD("mirror pool info pool --format=json"), &pool))
		w.East.RBD("mirror pool peer remove pool %s", pool.Peers[0].UUID)
		w.East.RBD("mirror pool peer add pool client.mirror@north")
		require.NoError(t, checkInAnHour(), "before the first snapshot for the new peer")

		w.East.Snapshot("a")
		require.ErrorContains(t, checkInAnHour(), "ceph mgr fail", "after it")
	})
}

func TestDeleteDelayAndFreeSpaceComeFromWhereAnAdminSetsThem(t *testing.T) {
	t.Parallel()
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		pool := w.WithVolumes("a").East.Pool()
		run := func(command string) {
			command = strings.ReplaceAll(command, "OPTION", rbd.DeleteDelayOption)
			_, err := w.East.Run(t.Context(), nil, strings.Fields(command)...)
			require.NoError(t, err)
		}
		for _, step := range []struct {
			command string
			want    rbd.DeleteDelay
		}{
			{"rbd config pool remove pool OPTION", rbd.DeleteDelay{}},
			{"ceph config set global OPTION 0", rbd.DeleteDelay{IsSet: true}},
			{"ceph config set client.rbd-mirror.a OPTION 10", rbd.DeleteDelay{Seconds: 10, IsSet: true}},
			{"rbd config pool set pool OPTION 20", rbd.DeleteDelay{Seconds: 20, IsSet: true}},
			{"rbd config image set pool/" + drtest.ImageOf("a") + " OPTION 0", rbd.DeleteDelay{IsSet: true}},
		} {
			run(step.command)
			delay, err := pool.DeleteDelay(t.Context(), drtest.ImageOf("a"))
			require.NoError(t, err)
			require.Equal(t, step.want, delay, step.command)
		}

		run("ceph osd pool set-quota pool max_bytes 10000000")
		space, err := pool.Space(t.Context(), drtest.ImageOf("a"))
		require.NoError(t, err)
		require.InDelta(t, drtest.ObjectCount*drtest.ObjectSize*4/5, space.Used, drtest.ObjectSize)
		require.InDelta(t, 10_000_000, space.Available, 2*drtest.ObjectCount*drtest.ObjectSize)
	})
}

func TestClientThatCannotReadItsKeySaysWhichImageToChange(t *testing.T) {
	t.Parallel()
	release := drtest.CloningRelease()
	drtest.RequireRelease(t, "18")
	drtest.RequireRelease(t, release)
	_, pair := drtest.StartPair(t, plainceph.Start, release)
	require.NoError(t, pair.UseClient(t.Context(), "18"))
	_, err := rbd.RunPreflight(t.Context(), rbd.NewSession(pair.East.Stream).Call)
	require.Regexp(t, `The client has Ceph 18\.\d+\.\d+, and its key has the type aes256k, which that version can't `+
		`read. Give Rook's toolbox the image of the CephCluster$`, err)
}

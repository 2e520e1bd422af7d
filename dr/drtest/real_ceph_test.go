//go:build linux

package drtest

import (
	"context"
	_ "embed"
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

//go:embed testdata/client.py
var clientScript string

// `make e2e-volumes` sets this variable to releases of Ceph, such as "18 20".
func init() {
	for release := range strings.FieldsSeq(os.Getenv("ROOK_CLUSTERSET_CEPH")) {
		realReleases["Ceph "+release] = func(t testing.TB) (east, west ceph, between link) {
			t.Helper()
			pair, err := plainceph.Start(t.Context(), release)
			require.NoError(t, err)
			t.Cleanup(pair.Stop)
			east = realCeph{pair.East, rbd.NewSession(pair.East.Stream)}
			west = realCeph{pair.West, rbd.NewSession(pair.West.Stream)}
			return east, west, pair
		}
	}
}

type realCeph struct {
	*plainceph.Site
	*rbd.Session
}

func (c realCeph) client(ctx context.Context, verb, name string, input any) ([]byte, error) {
	return c.Run(ctx, []byte(encode(input)), "python3", "-c", clientScript, verb, plainceph.Pool, name)
}

func (c realCeph) Read(ctx context.Context, name string) (data content, err error) {
	out, err := c.client(ctx, "read", name, nil)
	if err != nil {
		return nil, err
	}
	return data, json.Unmarshal(out, &data)
}

func (c realCeph) Write(ctx context.Context, name string, changes []*string, isLate bool) error {
	verb := "write"
	if isLate {
		verb = "write-late"
	}
	_, err := c.client(ctx, verb, name, changes)
	return err
}

func TestForceEndsAPromotionThatWasKilledAtItsLastStep(t *testing.T) {
	t.Parallel()
	withRealCeph(t, func(t *testing.T, w *world) {
		w.withProtected("a").command().must(toWest)
		_, err := w.west.ceph.(realCeph).client(t.Context(), "flag", imageOf("a"), nil)
		require.NoError(t, err)
		require.False(t, w.west.isMountable("a"))
		w.command().must(forceWest)
		w.west.write("a", "pod")
	})
}

func TestPlannedFailoverRepairsARangeThatWasTrimmed(t *testing.T) {
	t.Parallel()
	withRealCeph(t, func(t *testing.T, w *world) {
		_, err := w.withProtected("a").east.ceph.(realCeph).client(t.Context(), "trim", imageOf("a"), nil)
		require.NoError(t, err)
		want := w.east.read("a")
		require.Equal(t, make(content, 8), want[:8])
		t.Log(w.command().must(toWest))
		requireData(t, want, w.west.read("a"), "west")
	})
}

// Ceph takes no mirror snapshot in a pool that only receives.
func TestForceDuringACopyOfAOneWayMirror(t *testing.T) {
	t.Parallel()
	withRealCeph(t, func(t *testing.T, w *world) {
		var pool struct{ Peers []struct{ UUID string } }
		require.NoError(t, json.Unmarshal(w.west.rbd("mirror pool info pool --format=json"), &pool))
		w.west.rbd("mirror pool peer set pool %s direction rx-only", pool.Peers[0].UUID)
		want := w.withProtected("a").east.read("a")
		halfCopy(w)
		require.Contains(t, w.command().must(forceWest), "write the saved data back")
		requireData(t, want, w.west.read("a"), "the volume")
	})
}

func TestScheduleOnlyCountsFromTheFirstSnapshotForANewPeer(t *testing.T) {
	t.Parallel()
	withRealCeph(t, func(t *testing.T, w *world) {
		checkInAnHour := func() error {
			later := time.Now().Add(time.Hour)
			return volume.CheckScheduleKept("east", w.east.image("a"), volume.DefaultInterval, later)
		}
		w.withProtected("a")
		require.ErrorContains(t, checkInAnHour(), "ceph mgr fail", "with the first peer")

		// A running rbd-mirror would register west as a peer again.
		require.NoError(t, w.west.StopMirror(t.Context()))
		w.east.rbd("mirror snapshot schedule remove --pool=pool --image=%s", imageOf("a"))
		var pool struct{ Peers []struct{ UUID string } }
		require.NoError(t, json.Unmarshal(w.east.rbd("mirror pool info pool --format=json"), &pool))
		w.east.rbd("mirror pool peer remove pool %s", pool.Peers[0].UUID)
		w.east.rbd("mirror pool peer add pool client.mirror@north")
		require.NoError(t, checkInAnHour(), "before the first snapshot for the new peer")

		w.east.snapshot("a")
		require.ErrorContains(t, checkInAnHour(), "ceph mgr fail", "after it")
	})
}

func TestDeleteDelayAndFreeSpaceComeFromWhereAnAdminSetsThem(t *testing.T) {
	t.Parallel()
	withRealCeph(t, func(t *testing.T, w *world) {
		pool := w.withVolumes("a").east.pool()
		run := func(command string) {
			command = strings.ReplaceAll(command, "OPTION", rbd.DeleteDelayOption)
			_, err := w.east.Run(t.Context(), nil, strings.Fields(command)...)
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
			{"rbd config image set pool/" + imageOf("a") + " OPTION 0", rbd.DeleteDelay{IsSet: true}},
		} {
			run(step.command)
			delay, err := pool.DeleteDelay(t.Context(), imageOf("a"))
			require.NoError(t, err)
			require.Equal(t, step.want, delay, step.command)
		}

		run("ceph osd pool set-quota pool max_bytes 10000000")
		space, err := pool.Space(t.Context(), imageOf("a"))
		require.NoError(t, err)
		require.InDelta(t, objectCount*objectSize*4/5, space.Used, objectSize)
		require.InDelta(t, 10_000_000, space.Available, 2*objectCount*objectSize)
	})
}

func TestClientThatCannotReadItsKeySaysWhichImageToChange(t *testing.T) {
	t.Parallel()
	if realReleases["Ceph 18"] == nil || realReleases["Ceph 20"] == nil {
		t.Skip("it needs real Ceph 18 and 20: run make e2e-volumes")
	}
	pair, err := plainceph.Start(t.Context(), "20")
	require.NoError(t, err)
	t.Cleanup(pair.Stop)
	require.NoError(t, pair.UseClient(t.Context(), "18"))
	_, err = rbd.RunPreflight(t.Context(), rbd.NewSession(pair.East.Stream).Call)
	require.Regexp(t, `The client has Ceph 18\.\d+\.\d+, and its key has the type aes256k, which that version can't `+
		`read. Give Rook's toolbox the image of the CephCluster$`, err)
}

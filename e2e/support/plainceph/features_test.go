package plainceph_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

// BenchmarkSnapshotOfAnIdleImage measures what it costs to mirror 4 KiB of new data in an image of 256 GiB that has
// 256 MiB of data. e2e/bench/README.md has the command.
func BenchmarkSnapshotOfAnIdleImage(b *testing.B) {
	releases := strings.Fields(os.Getenv("ROOK_CLUSTERSET_CEPH"))
	if len(releases) == 0 {
		b.Skip("needs root: set ROOK_CLUSTERSET_CEPH to releases of Ceph, such as newest")
	}
	for _, release := range releases {
		for name, features := range map[string]string{
			"layering": "layering", "fast-diff": "layering,exclusive-lock,object-map,fast-diff,deep-flatten",
		} {
			b.Run("Ceph "+release+"/"+name, func(b *testing.B) { measureSnapshots(b, release, features) })
		}
	}
}

func measureSnapshots(b *testing.B, release, features string) {
	b.Helper()
	pair, err := plainceph.Start(b.Context(), release)
	require.NoError(b, err)
	b.Cleanup(pair.Stop)
	east, west := shell{b, pair.East}, shell{b, pair.West}
	east.run("rbd create pool/image --size=256G --image-feature=" + features)
	// The mirror daemon of this package is slowed down for other tests. This is Ceph's default.
	east.run("rbd config image set pool/image rbd_concurrent_management_ops 10")
	east.run("rbd bench pool/image --io-type=write --io-size=4M --io-total=256M")
	east.run("rbd mirror image enable pool/image snapshot")
	west.waitForCopy(east.newestSnapshot().ID)

	before := east.requests() + west.requests()
	for b.Loop() {
		east.run("rbd bench pool/image --io-type=write --io-size=4K --io-total=4K")
		east.run("rbd mirror image snapshot pool/image")
		west.waitForCopy(east.newestSnapshot().ID)
	}
	b.ReportMetric(float64(east.requests()+west.requests()-before)/float64(b.N), "OSD-requests/op")
}

type shell struct {
	b    *testing.B
	site *plainceph.Site
}

func (s shell) run(command string) []byte {
	out, err := s.site.Run(s.b.Context(), nil, "sh", "-c", command)
	require.NoError(s.b, err)
	return out
}

// requests returns how many requests of clients the OSD has received. Its counter "op" would leave out those for
// objects that don't exist.
func (s shell) requests() int {
	var counters struct {
		OSD struct {
			Queued struct{ AvgCount int } `json:"op_before_queue_op_lat"`
		}
	}
	require.NoError(s.b, json.Unmarshal(s.run("ceph tell osd.0 perf dump osd"), &counters))
	return counters.OSD.Queued.AvgCount
}

type snapshot struct {
	ID        uint64
	Namespace struct {
		Complete  bool
		PrimaryID uint64 `json:"primary_snap_id"`
	}
}

// newestSnapshot is zero if the site doesn't have the image yet.
func (s shell) newestSnapshot() snapshot {
	var all []snapshot
	require.NoError(s.b, json.Unmarshal(s.run("rbd snap ls pool/image --all --format=json || echo []"), &all))
	if len(all) == 0 {
		return snapshot{}
	}
	return all[len(all)-1]
}

func (s shell) waitForCopy(id uint64) {
	require.Eventually(s.b, func() bool {
		newest := s.newestSnapshot().Namespace
		return newest.Complete && newest.PrimaryID == id
	}, 20*time.Minute, 500*time.Millisecond)
}

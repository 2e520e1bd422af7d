package volumes_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// mistake is a database that loses a table, beside a raw block volume.
type mistake struct {
	// before is a time at which the table still existed, and sums are the checksums of it and of the raw volume.
	before time.Time
	sums   [2]string
}

// orders runs the blocks of docs/use/recovery-points.md. The disaster finds its images overwritten and deleted.
func orders() app {
	m := &mistake{}
	return app{
		name: "points", pool: sites.NewPool, start: m.keepPoints,
		everyday: func(s scene) {
			m.dropTable(s)
			m.rehearse(s)
			m.restore(s)
			m.dropTable(s)
			m.goBackAndReturn(s)
			m.deleteOriginals(s)
		},
		cutOff: m.undelete, healed: m.protectAgain, resynced: m.deletePoints,
	}
}

var claimsOfOrders = []string{"data-db-0", "raw-db-0"}

func sums(d database) [2]string {
	return [2]string{
		d.sql("SELECT count(*), md5(string_agg(note, '' ORDER BY id)) FROM orders"),
		d.run("db-0", "md5sum /dev/raw-volume"),
	}
}

// awaitPointAfter waits until both volumes have a point with data from after a time, and returns the time of the later
// one of those points.
func awaitPointAfter(s scene, at time.Time) (latest time.Time) {
	require.NoError(s.T, s.Until(func() error {
		volumes := sets.New[string]()
		for _, p := range points(s) {
			if p.IsFinished() && p.Time.After(at) && !volumes.Has(p.Volume) {
				volumes.Insert(p.Volume)
				latest = slices.MaxFunc([]time.Time{latest, p.Time}, time.Time.Compare)
			}
		}
		if volumes.Len() < 2 {
			time.Sleep(5 * time.Second)
			return fmt.Errorf("%d volumes have a point after %s", volumes.Len(), at.Format(time.RFC3339))
		}
		return nil
	}))
	return latest
}

// points returns the namespace's records in west's pool, beginning with the oldest of each volume.
func points(s scene) (found []records.Point) {
	out := s.west.toolbox(fmt.Sprintf(`python3 -c '
import rados
with rados.Rados(conffile="") as cluster, cluster.open_ioctx("%s") as pool, rados.ReadOpCtx() as read:
    values, _ = pool.get_omap_vals(read, "", "", 1000)
    pool.operate_read_op(read, "%s")
    for _, value in values:
        print(value.decode())' 2>/dev/null || true`, s.pool, v1alpha1.RecoveryPointsObject))
	for decoder := json.NewDecoder(strings.NewReader(out)); decoder.More(); {
		var p records.Point
		require.NoError(s.T, decoder.Decode(&p), out)
		if p.Namespace == s.namespace {
			found = append(found, p)
		}
	}
	return found
}

func (m *mistake) asOf() rig.Edit {
	return rig.Edit{Pattern: "2027-01-31T14:00:00Z", Text: m.before.Format(time.RFC3339)}
}

func (m *mistake) keepPoints(s scene) {
	// The oldest point has to last until the disaster.
	s.RunPages("points-annotate", rig.Edit{Pattern: "48x1h,14x1d", Text: "60x1m"})
	inEast := createDatabase(s, "postgresql.yaml")
	inEast.sql("CREATE TABLE orders AS SELECT id, md5(random()::text) AS note FROM generate_series(1, 5000) id")
	inEast.run("db-0", "dd if=/dev/urandom of=/dev/raw-volume bs=1M count=6 conv=fsync")
	m.sums = sums(inEast)
	m.before = awaitPointAfter(s, time.Now())
	require.NoError(s.T, s.Until(func() error {
		out, err := s.TryPages("points-status")
		s.T.Notef("%s", out)
		return err
	}))
}

func (*mistake) dropTable(s scene) {
	inEast := database{s.east}
	inEast.sql("DROP TABLE orders")
	inEast.sql("CHECKPOINT")
	inEast.run("db-0", "dd if=/dev/urandom of=/dev/raw-volume bs=1M count=8 conv=fsync")
}

// requireTable checks that a database is sound, and has the data from before the mistake.
func (m *mistake) requireTable(d database) {
	d.requireSound()
	require.Equal(d.t.T, m.sums, sums(d))
}

func (m *mistake) rehearse(s scene) {
	dropped := time.Now()
	out := s.RunPages("points-rehearse", m.asOf(), acceptsNoIsolation)
	s.T.Notef("%s", out)
	s.RunPages("rehearsal-app")
	rehearsed := database{s.rehearsal()}
	rehearsed.waitUntilUp()
	// The point has to keep its data while the mistake arrives in the copy. It is one snapshot behind.
	awaitPointAfter(s, dropped)
	m.requireTable(rehearsed)
	rehearsed.requireRowsOf(out)
	require.Empty(s.T, database{s.east}.sql("SELECT to_regclass('orders')"))
	// The failover uses the same point, which has to stay as it is.
	rehearsed.sql("DELETE FROM orders")
	rehearsed.run("db-0", "dd if=/dev/zero of=/dev/raw-volume bs=1M count=1 conv=fsync")
	s.RunPages("end-rehearsal", endsRehearsal)
}

func (m *mistake) restore(s scene) {
	yes := rig.Edit{Pattern: "--all", Text: "--all --yes"}
	_, err := s.TryPages("points-restore", m.asOf(), yes)
	require.ErrorContains(s.T, err, "pod db-0 in east uses it")
	inEast := database{s.east}
	inEast.stop()
	s.T.Notef("%s", s.RunPages("points-restore", m.asOf(), yes))
	inEast.start()
	m.requireTable(inEast)
}

func (m *mistake) goBackAndReturn(s scene) {
	database{s.east}.stop()
	s.force(func() string {
		return s.RunPages("points-failover", m.asOf(), forcedByScript)
	})
	inWest := database{s.west}
	inWest.start()
	m.requireTable(inWest)
	inWest.sql("CREATE TABLE written_in_west AS SELECT 1")
	inWest.stop()
	s.T.Notef("%s", s.RunPages("failback-after-disaster", rig.Edit{Pattern: "-A", Text: "--all --yes"}))
	s.requireSameData(claimsOfOrders...)
}

// returnToEast compares the images instead of starting the database once more.
func (*mistake) returnToEast(s scene) {
	database{s.west}.stop()
	s.volume("failover west east --all")
	s.requireSameData(claimsOfOrders...)
}

func (*mistake) deleteOriginals(s scene) {
	var disks []rig.Disk
	for _, claim := range claimsOfOrders {
		d := s.east.diskOf(claim)
		s.east.toolbox("rbd config image set " + d.Spec() + " rbd_mirroring_delete_delay 0; " +
			"rbd bench --io-type write --io-size 1M --io-total 8M --io-threads 1 " + d.Spec())
		disks = append(disks, d)
	}
	s.volume("protect east west --all")
	s.requireSameData(claimsOfOrders...)
	for _, d := range disks {
		// The agent can have the image open for a moment.
		s.Eventually("kubectl --context east -n rook-ceph exec deployment/rook-ceph-tools -- rbd rm --no-progress " +
			d.Spec())
	}
	require.NoError(s.T, s.Until(func() error {
		images := strings.Fields(s.west.toolbox("rbd ls " + s.pool))
		if slices.Contains(images, disks[0].Image) || slices.Contains(images, disks[1].Image) {
			return fmt.Errorf("west still has the images %s", images)
		}
		return nil
	}))
}

func (m *mistake) undelete(s scene) {
	s.force(func() string { return s.RunPages("points-failover", append(forcedWithoutEast, m.asOf())...) })
	inWest := database{s.west}
	inWest.start()
	m.requireTable(inWest)
	inWest.sql("CREATE TABLE undeleted AS SELECT 1")
	s.west.kubectl(`patch pvc data-db-0 -p '{"spec": {"resources": {"requests": {"storage": "400Mi"}}}}'`)
	s.west.waitFor("pvc/data-db-0", ".status.capacity.storage", "400Mi")
}

func (*mistake) protectAgain(s scene) {
	s.T.Notef("%s", s.volume("protect west east --all"))
	verified := s.volume("verify west east --all")
	for _, claim := range claimsOfOrders {
		require.Contains(s.T, verified, claim+": equal")
	}
}

func (m *mistake) deletePoints(s scene) {
	m.returnToEast(s)
	kept := points(s)
	require.NotEmpty(s.T, kept)
	s.west.kubectl("annotate --overwrite namespace " + s.namespace + " " + v1alpha1.RecoveryPointsAnnotation + "=0")
	require.NoError(s.T, s.Until(func() error {
		images := s.west.toolbox("rbd ls " + s.pool)
		for _, p := range kept {
			if strings.Contains(images, p.Image) {
				time.Sleep(3 * time.Second)
				return fmt.Errorf("west still has the image %s", p.Image)
			}
		}
		return nil
	}))
}

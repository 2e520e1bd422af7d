package rook_test

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// mistake is the state of the part about recovery points.
type mistake struct {
	*part

	// before is a time at which the table still existed, and sums are the checksums of it and of the raw volume.
	before time.Time
	sums   [2]string
}

// pointsSteps runs the blocks of docs/use/recovery-points.md with a database that loses a table.
func (p *part) pointsSteps() []rig.Step {
	m := &mistake{part: p}
	return []rig.Step{
		rig.NewStep("clusters", "two clusters have routes, Rook and rook-clusterset", p.installOnRoutedSites),
		rig.NewStep("connect", "the quick start creates and connects two Ceph clusters", p.connectNewClusters),
		rig.NewStep("agent", "each cluster gets an agent",
			func(ctx context.Context, pt rig.Point) { p.startAgents(p.Terminal(ctx, pt)) }),
		rig.NewStep("csi", "each cluster gets a guest with PostgreSQL, and the CSI driver", p.addGuestsForDatabase),
		rig.NewStep("points", "west keeps recovery points of a running database", m.keepPoints),
		rig.NewStep("mistake", "a table is dropped, and several snapshots carry that to west", m.dropTable),
		rig.NewStep("rehearse", "a rehearsal has the table, while east goes on without it", m.rehearse),
		rig.NewStep("failover", "west goes back to before the mistake", m.goBack),
		rig.NewStep("failback", "east is resynced, and has the table again", m.failBack),
		rig.NewStep("deleted", "the images are overwritten and deleted in east, and the points bring the table back",
			m.surviveDeletion),
		rig.NewStep("delete", "the value 0 deletes all points", m.deletePoints),
	}
}

const tableSum = "SELECT count(*), md5(string_agg(note, '' ORDER BY id)) FROM orders"

func (d database) sums() [2]string { return [2]string{d.sql(tableSum), d.rawSum()} }

func (d database) stop() {
	d.terminal.Run(d.script("scale statefulset/db --replicas=0") + "\n" +
		d.script("wait --for=delete pod/db-0 --timeout=5m"))
}

// awaitPointAfter waits until both volumes have a point with data from after a time, and returns the time of the later
// one of those points.
func (m *mistake) awaitPointAfter(ctx context.Context, pt rig.Point, at time.Time) time.Time {
	var latest time.Time
	require.NoError(pt, rig.Until(ctx, func() error {
		volumes := sets.New[string]()
		for _, p := range m.points(ctx, pt) {
			if p.IsFinished() && p.Time.After(at) && !volumes.Has(p.Volume) {
				volumes.Insert(p.Volume)
				latest = slices.MaxFunc([]time.Time{latest, p.Time}, time.Time.Compare)
			}
		}
		if volumes.Len() < 2 {
			time.Sleep(3 * time.Second)
			return fmt.Errorf("%d volumes have a point after %s", volumes.Len(), at.Format(time.RFC3339))
		}
		return nil
	}))
	return latest
}

// points returns the records in west's pool, by the names of their images, which begin with the oldest of each volume.
func (m *mistake) points(ctx context.Context, pt rig.Point) []records.Point {
	const script = `for key in $(rados -p mirrored listomapkeys $1); do rados -p mirrored getomapval $1 $key - ; done`
	out, _ := m.WestCeph.Shell.Run(ctx, nil, "sh", "-c", script, "-", v1alpha1.RecoveryPointsObject)
	var found []records.Point
	for decoder := json.NewDecoder(strings.NewReader(out)); decoder.More(); {
		var p records.Point
		require.NoError(pt, decoder.Decode(&p), out)
		found = append(found, p)
	}
	return found
}

func (m *mistake) asOf() rig.Edit {
	return rig.Edit{Pattern: "2027-01-31T14:00:00Z", Text: m.before.Format(time.RFC3339)}
}

func (m *mistake) keepPoints(ctx context.Context, pt rig.Point) {
	t := m.Terminal(ctx, pt)
	t.RunPages("label-namespace", rig.Edit{Pattern: "5m", Text: "1m"})
	t.RunPages("points-annotate", rig.Edit{Pattern: "24x1h", Text: "24x1m"})
	t.Write("app.yaml", postgreSQL)
	t.Run(`for c in east west; do
		sed 's/name: mirrored/name: xfs/; s/ext4/xfs/' ` + rig.StorageClassFile + ` | kubectl --context $c apply -f -
	done
	kubectl --context east -n shop apply -f app.yaml`)
	inEast := database{t, "east", "shop"}
	inEast.waitUntilUp()
	inEast.sql("CREATE TABLE orders AS SELECT id, md5(random()::text) AS note FROM generate_series(1, 5000) id")
	inEast.run("dd if=/dev/urandom of=/dev/raw-volume bs=1M count=6 conv=fsync")
	inEast.commitRows()
	m.sums = inEast.sums()
	m.before = m.awaitPointAfter(ctx, pt, time.Now())
	pt.Notef("%s", t.RunPages("points-status"))
}

func (m *mistake) dropTable(ctx context.Context, pt rig.Point) {
	inEast := database{m.Terminal(ctx, pt), "east", "shop"}
	inEast.sql("DROP TABLE orders")
	inEast.sql("CHECKPOINT")
	inEast.run("dd if=/dev/urandom of=/dev/raw-volume bs=1M count=8 conv=fsync")
	// A point is one snapshot behind, so at least three of them have arrived by then.
	m.awaitPointAfter(ctx, pt, m.awaitPointAfter(ctx, pt, time.Now()))
}

// requireTable checks that a database is sound, and has the data from before the mistake.
func (m *mistake) requireTable(d database) {
	d.waitUntilUp()
	d.run("pg_amcheck --install-missing --heapallindexed --database=postgres")
	require.Equal(d.terminal.Pt, m.sums, d.sums())
}

func (m *mistake) rehearse(ctx context.Context, pt rig.Point) {
	t := m.Terminal(ctx, pt)
	t.RunPages("rehearsal-namespace")
	out := t.RunPages("points-rehearse", m.asOf())
	pt.Notef("%s", out)
	t.RunPages("rehearsal-app")
	inEast, rehearsed := database{t, "east", "shop"}, database{t, "west", "shop-rehearsal"}
	m.requireTable(rehearsed)
	// The time is rounded down, and an acknowledgment takes a moment to get out of the guest.
	shown, newest := timeShown(pt, out), rehearsed.number("SELECT max(id) FROM ticks")
	require.GreaterOrEqual(pt, newest, inEast.committedBefore(shown))
	require.LessOrEqual(pt, newest, inEast.committedBefore(shown.Add(10*time.Second)))
	require.Empty(pt, inEast.sql("SELECT to_regclass('orders')"))
	// The failover uses the same point, which has to stay as it is.
	rehearsed.sql("DELETE FROM orders")
	t.RunPages("end-rehearsal", rig.Edit{Pattern: "end-rehearsal west", Text: "end-rehearsal west --yes"})
}

func (m *mistake) goBack(ctx context.Context, pt rig.Point) {
	t := m.Terminal(ctx, pt)
	yes := rig.Edit{Pattern: "--force", Text: "--force --yes"}
	_, err := t.TryPages("points-failover", m.asOf(), yes)
	require.ErrorContains(pt, err, "db-0")
	database{t, "east", "shop"}.stop()
	pt.Notef("%s", t.RunPages("points-failover", m.asOf(), yes))
	inWest := database{t, "west", "shop"}
	t.Run(inWest.script("apply -f app.yaml"))
	m.requireTable(inWest)
	inWest.sql("CREATE TABLE written_in_west AS SELECT 1")
}

func (m *mistake) failBack(ctx context.Context, pt rig.Point) {
	t := m.Terminal(ctx, pt)
	pt.Notef("%s", t.RunPages("points-return", rig.Edit{Pattern: "--discard east", Text: "--discard east --yes"}))
	database{t, "west", "shop"}.stop()
	t.Run("kubectl rook-clusterset volume failover west east -n shop --all")
	inEast := database{t, "east", "shop"}
	t.Run(inEast.script("scale statefulset/db --replicas=1"))
	m.requireTable(inEast)
	require.Equal(pt, 1, inEast.number("SELECT count(*) FROM written_in_west"))
	m.awaitPointAfter(ctx, pt, time.Now())
	verified := t.Run("kubectl rook-clusterset volume verify east west -n shop --all")
	require.Contains(pt, verified, "data-db-0: equal")
	require.Contains(pt, verified, "raw-db-0: equal")
	pt.Notef("%s", t.RunPages("points-status"))
}

// surviveDeletion only needs the step "points". It ends with a failback, so that west is the standby again.
func (m *mistake) surviveDeletion(ctx context.Context, pt rig.Point) {
	t := m.Terminal(ctx, pt)
	inEast, inWest := database{t, "east", "shop"}, database{t, "west", "shop"}
	disks := []rig.Disk{m.East.VolumeIn(ctx, pt, "shop", "data-db-0"), m.East.VolumeIn(ctx, pt, "shop", "raw-db-0")}
	inEast.stop()
	waitForDetach(ctx, pt, m.East)
	rbd := func(c *rig.CephCluster, arguments string) string {
		return rig.Need(c.Shell.Run(ctx, nil, strings.Fields("rbd "+arguments)...))(pt)
	}
	for _, d := range disks {
		rbd(m.EastCeph, "config image set "+d.Spec()+" rbd_mirroring_delete_delay 0")
		rbd(m.EastCeph, "bench --io-type write --io-size 1M --io-total 8M --io-threads 1 "+d.Spec())
	}
	t.Run("kubectl rook-clusterset volume protect east west -n shop --all")
	for _, d := range disks {
		m.WestCeph.CheckImage(ctx, pt, d, m.EastCeph.ImageSum(ctx, pt, d))
		rbd(m.EastCeph, "rm --no-progress "+d.Spec())
	}
	require.NoError(pt, rig.Until(ctx, func() error {
		time.Sleep(time.Second)
		images := strings.Fields(rbd(m.WestCeph, "ls mirrored"))
		if slices.Contains(images, disks[0].Image) || slices.Contains(images, disks[1].Image) {
			return fmt.Errorf("west still has the images %s", images)
		}
		return nil
	}))
	pt.Notef("%s", rbd(m.WestCeph, "trash ls --all --long mirrored"))
	router := t.On(m.routerOf(m.East))
	router.Run("iptables -w -P FORWARD DROP")

	pt.Notef("%s", t.RunPages("points-failover", m.asOf(), rig.Edit{Pattern: "failover east", Text: "failover gone"},
		rig.Edit{Pattern: "--force", Text: "--force --yes"}))
	t.Run(inWest.script("apply -f app.yaml") + "\n" + inWest.script("scale statefulset/db --replicas=1"))
	m.requireTable(inWest)
	inWest.sql("CREATE TABLE undeleted AS SELECT 1")
	t.Run(inWest.script(`patch pvc data-db-0 -p '{"spec": {"resources": {"requests": {"storage": "400Mi"}}}}'`) + "\n" +
		inWest.script("wait pvc data-db-0 --for=jsonpath={.status.capacity.storage}=400Mi "+untilHang))

	router.Run("iptables -w -P FORWARD ACCEPT")
	pt.Notef("%s", t.Run("kubectl rook-clusterset volume protect west east -n shop --all"))
	verified := t.Run("kubectl rook-clusterset volume verify west east -n shop --all")
	require.Contains(pt, verified, "data-db-0: equal")
	require.Contains(pt, verified, "raw-db-0: equal")
	inWest.stop()
	t.Run("kubectl rook-clusterset volume failover west east -n shop --all")
	t.Run(inEast.script("scale statefulset/db --replicas=1"))
	m.requireTable(inEast)
	require.Equal(pt, 1, inEast.number("SELECT count(*) FROM undeleted"))
}

func (m *mistake) deletePoints(ctx context.Context, pt rig.Point) {
	t := m.Terminal(ctx, pt)
	t.Run("kubectl --context west annotate --overwrite namespace shop " + v1alpha1.RecoveryPointsAnnotation + "=0")
	require.NoError(pt, rig.Until(ctx, func() error {
		images := strings.Fields(rig.Need(m.WestCeph.Shell.Run(ctx, nil, "rbd", "ls", "mirrored"))(pt))
		if len(images) != 2 {
			time.Sleep(3 * time.Second)
			return fmt.Errorf("west still has the images %s", images)
		}
		return nil
	}))
}

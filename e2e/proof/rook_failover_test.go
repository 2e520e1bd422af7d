package proof_test

import (
	"context"
	"encoding/json"
	"errors"
	"regexp"
	"time"

	"github.com/stretchr/testify/require"
)

// withoutTerminal answers the questions of the commands.
var withoutTerminal = edit{` -A\b`, " -A --yes"}

// swapped exchanges the names of the clusters.
var swapped = []edit{{"east", "EAST"}, {"west", "east"}, {"EAST", "west"}}

func (p *proof) failOverAndBack(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	inEast, inWest := application{t, p.east}, application{t, p.west}
	t.runPages("storage-class")
	t.runPages("first-app")
	inEast.checkStart(1)
	p.data = p.east.volumeOf(ctx, pt, "data")
	inEast.write("before-protect")
	require.NotContains(pt, t.runPages("first-protect"), "warning")
	t.runPages("protect")
	inEast.write("after-protect")
	files := inEast.files()
	_, err := t.tryPages("planned-failover")
	require.ErrorContains(pt, err, "pod app in east uses it")

	t.runPages("first-failover")
	inWest.start(2)
	require.Equal(pt, files, inWest.files())
	inWest.write("in-west")
	files = inWest.files()
	t.runPages("first-failover", swapped...)
	inEast.start(3)
	require.Equal(pt, files, inEast.files())
	pt.logf("a pod has found all files in west, and again in east")
	require.NoError(pt, until(ctx, func() error {
		_, err := t.tryPages("volume-status")
		return err
	}))
}

// surviveDisaster cuts the link between the sites in the middle of a copy, while a pod in west waits for the volume.
func (p *proof) surviveDisaster(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	router := t.on(p.routerOf(p.east))
	inEast, inWest := application{t, p.east}, application{t, p.west}
	t.run("kubectl --context west apply -f app.yaml")
	// Only the test takes snapshots, so that it knows their data.
	t.run("kubectl rook-clusterset volume protect east west data --interval 1d")
	inEast.write("newest")
	files := inEast.files()
	t.run("kubectl rook-clusterset volume protect east west data")
	taken, sum := p.eastCeph.newestSnapshot(ctx, pt, p.data).time(pt), p.westCeph.imageSum(ctx, pt, p.data)

	router.run("tc qdisc add dev wan root tbf rate 4mbit burst 64k latency 1s")
	inEast.run("head -c 60000000 /dev/urandom >/data/lost; sync")
	need(p.eastCeph.shell.Run(ctx, nil, "rbd", "mirror", "image", "snapshot", p.data.spec()))(pt)
	require.NoError(pt, until(ctx, func() error {
		if p.westCeph.imageSum(ctx, pt, p.data) == sum {
			return errors.New("the copy hasn't changed the image in west")
		}
		return nil
	}))
	router.run("iptables -w -P FORWARD DROP")
	require.False(pt, p.westCeph.newestSnapshot(ctx, pt, p.data).Namespace.Complete, "the copy is under way")
	inWest.waitForMountFailure("Read-only file system")

	out := oneLine(t.runPages("forced-failover", withoutTerminal))
	pt.logf("%s", out)
	require.Contains(pt, out, "west has the data of "+taken.Format(time.RFC3339))
	inWest.start(4)
	require.Equal(pt, files, inWest.files())
	require.NoError(pt, p.west.waitForRollout(ctx, cephNamespace, "deployment/rook-ceph-rbd-mirror-a"))
	pt.logf("the pod that waited in west has exactly the files of the time shown")
	inWest.write("after-disaster")
	files = inWest.files()

	router.run("iptables -w -P FORWARD ACCEPT; tc qdisc delete dev wan root")
	inEast.stop()
	p.east.waitForDetach(ctx, pt)
	discarded := p.eastCeph.imageSum(ctx, pt, p.data)
	t.runPages("no-delete-delay")
	_, err := t.tryPages("repair-east", withoutTerminal)
	require.ErrorContains(pt, err, "--permanently")
	t.runPages("delete-delay", edit{"west", "east"})
	t.runPages("repair-east", withoutTerminal)
	require.Equal(pt, discarded, p.eastCeph.recoverFromTrash(t, p.data))
	inWest.stop()
	t.runPages("return-to-east", withoutTerminal)
	p.eastCeph.checkImage(ctx, pt, p.data, p.westCeph.imageSum(ctx, pt, p.data))
	inEast.start(5)
	require.Equal(pt, files, inEast.files())
}

// resizeAndWriteLate ends with the state after a node has mapped the image between the last check and the demotion.
func (p *proof) resizeAndWriteLate(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	inEast, inWest := application{t, p.east}, application{t, p.west}
	t.runPages("resize")
	inEast.checkSize(2 << 30)

	need(p.eastCeph.shell.Run(ctx, nil, "rbd", "mirror", "image", "demote", p.data.spec()))(pt)
	inEast.write("after-demotion")
	files := inEast.files()
	inEast.stop()
	_, err := t.tryPages("planned-failover")
	require.ErrorContains(pt, err, "a client in east has written to it after the demotion")
	t.runPages("failback")

	t.runPages("planned-failover")
	inWest.start(6)
	require.Equal(pt, files, inWest.files())
	inWest.checkSize(2 << 30)
	pt.logf("a pod in west has the larger file system, and the file that was written after the demotion")
}

type snapshot struct {
	Timestamp string
	Size      int
	Namespace struct{ Complete bool }
}

func (s snapshot) time(pt point) time.Time { return need(time.Parse(time.ANSIC, s.Timestamp))(pt) }

func (c *cephCluster) newestSnapshot(ctx context.Context, pt point, d disk) snapshot {
	var snapshots []snapshot
	listed := need(c.shell.Run(ctx, nil, "rbd", "snap", "ls", "--all", "--format=json", d.spec()))(pt)
	require.NoError(pt, json.Unmarshal([]byte(listed), &snapshots))
	require.NotEmpty(pt, snapshots)
	return snapshots[len(snapshots)-1]
}

// recoverFromTrash gets an image back with the blocks of docs/failover.md, and returns the checksum of the result.
func (c *cephCluster) recoverFromTrash(t terminal, d disk) string {
	here := edit{"west", c.cluster.id}
	listed := t.runPages("list-trash", here)
	row := regexp.MustCompile(`(?m)^(\w+) +` + d.image + ` .*protected until`).FindStringSubmatch(listed)
	require.NotNil(t.pt, row, listed)
	t.runPages("restore-from-trash", here, edit{"IMAGE_ID", row[1]})
	recovered := disk{pool: d.pool, image: "recovered-" + row[1]}
	sum := c.imageSum(t.ctx, t.pt, recovered)
	c.writeRandom(t.ctx, t.pt, recovered, 0)
	need(c.shell.Run(t.ctx, nil, "rbd", "rm", "--no-progress", d.pool+"/restored-"+row[1]))(t.pt)
	return sum
}

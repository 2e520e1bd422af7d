package rook_test

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// withoutTerminal answers the questions of the commands.
var withoutTerminal = rig.Edit{Pattern: ` -A\b`, Text: " -A --yes"}

// ofTutorial renames the pool in docs/use/disaster.md, which uses the name from the quick start.
var ofTutorial = rig.Edit{Pattern: "replicapool", Text: "mirrored"}

// swapped exchanges the names of the clusters.
var swapped = []rig.Edit{
	{Pattern: "east", Text: "EAST"}, {Pattern: "west", Text: "east"}, {Pattern: "EAST", Text: "west"},
}

func (p *part) failOverAndBack(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	inEast, inWest := application{t, p.East}, application{t, p.West}
	t.RunPages("storage-class")
	t.RunPages("first-app")
	inEast.checkStart(1)
	p.Data = p.East.VolumeOf(ctx, pt, "data")
	inEast.write("before-protect")
	require.NotContains(pt, t.RunPages("first-protect"), "warning")
	t.RunPages("protect")
	inEast.write("after-protect")
	files := inEast.files()
	_, err := t.TryPages("planned-failover")
	require.ErrorContains(pt, err, "pod app in east uses it")

	t.RunPages("first-failover")
	inWest.start(2)
	require.Equal(pt, files, inWest.files())
	inWest.write("in-west")
	files = inWest.files()
	t.RunPages("first-failover", swapped...)
	inEast.start(3)
	require.Equal(pt, files, inEast.files())
	pt.Notef("a pod has found all files in west, and again in east")
	require.NoError(pt, rig.Until(ctx, func() error {
		_, err := t.TryPages("volume-status")
		return err
	}))
}

// surviveDisaster cuts the link between the sites in the middle of a copy, while a pod in west waits for the volume.
func (p *part) surviveDisaster(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	router := t.On(p.routerOf(p.East))
	inEast, inWest := application{t, p.East}, application{t, p.West}
	t.Run("kubectl --context west apply -f app.yaml")
	// Only the test takes snapshots, so that it knows their data.
	t.Run("kubectl rook-clusterset volume protect east west data --interval 1d")
	inEast.write("newest")
	files := inEast.files()
	t.Run("kubectl rook-clusterset volume protect east west data")
	taken, sum := newestSnapshot(ctx, pt, p.EastCeph, p.Data).time(pt), p.WestCeph.ImageSum(ctx, pt, p.Data)

	router.Run("tc qdisc add dev wan root tbf rate 4mbit burst 64k latency 1s")
	inEast.run("head -c 60000000 /dev/urandom >/data/lost; sync")
	rig.Need(p.EastCeph.Shell.Run(ctx, nil, "rbd", "mirror", "image", "snapshot", p.Data.Spec()))(pt)
	require.NoError(pt, rig.Until(ctx, func() error {
		if p.WestCeph.ImageSum(ctx, pt, p.Data) == sum {
			return errors.New("the copy hasn't changed the image in west")
		}
		return nil
	}))
	router.Run("iptables -w -P FORWARD DROP")
	require.False(pt, newestSnapshot(ctx, pt, p.WestCeph, p.Data).Namespace.Complete, "the copy is under way")
	inWest.waitForMountFailure("Read-only file system")

	out := rig.OneLine(t.RunPages("forced-failover", withoutTerminal))
	pt.Notef("%s", out)
	require.Contains(pt, out, "west has the data as of "+taken.Format(time.RFC3339))
	inWest.start(4)
	require.Equal(pt, files, inWest.files())
	require.NoError(pt, p.West.WaitForRollout(ctx, rig.CephNamespace, "deployment/rook-ceph-rbd-mirror-a"))
	pt.Notef("the pod that waited in west has exactly the files of the time shown")
	inWest.write("after-disaster")
	files = inWest.files()

	router.Run("iptables -w -P FORWARD ACCEPT; tc qdisc delete dev wan root")
	inEast.stop()
	waitForDetach(ctx, pt, p.East)
	discarded := p.EastCeph.ImageSum(ctx, pt, p.Data)
	t.RunPages("delete-delay", rig.Edit{Pattern: "west", Text: "east"}, rig.Edit{Pattern: "259200", Text: "0"})
	_, err := t.TryPages("repair-east", withoutTerminal)
	require.ErrorContains(pt, err, "--permanently")
	t.RunPages("delete-delay", rig.Edit{Pattern: "west", Text: "east"})
	t.RunPages("repair-east", withoutTerminal)
	require.Equal(pt, discarded, p.EastCeph.RecoverFromTrash(t, p.Data))
	inWest.stop()
	t.RunPages("return-to-east", withoutTerminal)
	p.EastCeph.CheckImage(ctx, pt, p.Data, p.WestCeph.ImageSum(ctx, pt, p.Data))
	inEast.start(5)
	require.Equal(pt, files, inEast.files())
}

// resizeAndWriteLate ends with the state after a node has mapped the image between the last check and the demotion.
func (p *part) resizeAndWriteLate(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	inEast, inWest := application{t, p.East}, application{t, p.West}
	t.RunPages("resize")
	inEast.checkSize(2 << 30)

	rig.Need(p.EastCeph.Shell.Run(ctx, nil, "rbd", "mirror", "image", "demote", p.Data.Spec()))(pt)
	inEast.write("after-demotion")
	files := inEast.files()
	inEast.stop()
	_, err := t.TryPages("planned-failover")
	require.ErrorContains(pt, err, "a client in east has written to it after the demotion")
	t.RunPages("failback")

	t.RunPages("planned-failover")
	inWest.start(6)
	require.Equal(pt, files, inWest.files())
	inWest.checkSize(2 << 30)
	pt.Notef("a pod in west has the larger file system, and the file that was written after the demotion")
}

type snapshot struct {
	Timestamp string
	Size      int
	Namespace struct{ Complete bool }
}

func (s snapshot) time(pt rig.Point) time.Time {
	return rig.Need(time.Parse(time.ANSIC, s.Timestamp))(pt)
}

func newestSnapshot(ctx context.Context, pt rig.Point, c *rig.CephCluster, d rig.Disk) snapshot {
	var snapshots []snapshot
	listed := rig.Need(c.Shell.Run(ctx, nil, "rbd", "snap", "ls", "--all", "--format=json", d.Spec()))(pt)
	require.NoError(pt, json.Unmarshal([]byte(listed), &snapshots))
	require.NotEmpty(pt, snapshots)
	return snapshots[len(snapshots)-1]
}

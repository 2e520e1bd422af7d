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

// inDefaultNamespace moves the application of the quick start to the namespace that the other pages assume.
var inDefaultNamespace = rig.Edit{Pattern: " -n dr-demo"}

// swapped exchanges the names of the clusters.
var swapped = []rig.Edit{
	{Pattern: "east", Text: "EAST"}, {Pattern: "west", Text: "east"}, {Pattern: "EAST", Text: "west"},
}

// failoverSteps runs the blocks of docs/get-started/quick-start.md, docs/use/failover.md and docs/use/disaster.md.
func (p *part) failoverSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "two clusters have routes, Rook and rook-clusterset", p.installOnRoutedSites),
		rig.NewStep("connect", "the quick start creates and connects two Ceph clusters", p.connectNewClusters),
		rig.NewStep("csi", "each cluster gets a guest, and the CSI driver", p.addGuestsWithDriver),
		rig.NewStep("failover", "the volume of a pod is protected, fails over, and returns to east",
			p.failOverAndBack),
		rig.NewStep("disaster", "west takes over after a disaster, and east is repaired and takes the volume back",
			p.surviveDisaster),
		rig.NewStep("late-write", "the volume grows, and a write after its demotion isn't lost", p.resizeAndWriteLate),
		rig.NewStep("helm-failover", "a Helm release moves to west, is resized and restored there, and returns",
			p.moveRelease),
		rig.NewStep("helm-disaster", "the release starts in west while east is cut off", p.forceRelease),
		rig.NewStep("helm-remove", "after unprotect, deleting the release leaves nothing behind", p.removeRelease),
		rig.NewStep("early-pods", "pods that have been waiting in west start at once if the advice is followed",
			p.startEarlyPods),
	}
}

func (p *part) failOverAndBack(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	inEast, inWest := application{t, p.East}, application{t, p.West}
	t.RunPages("first-app", inDefaultNamespace)
	inEast.checkStart(1)
	p.Data = p.East.VolumeOf(ctx, pt, "data")
	inEast.write("before-protect")
	require.NotRegexp(pt, anyWarning, t.RunPages("first-protect", inDefaultNamespace))
	t.RunPages("protect")
	inEast.write("after-protect")
	files := inEast.files()
	_, err := t.TryPages("planned-failover")
	require.ErrorContains(pt, err, "pod app in east uses it")

	t.RunPages("first-failover", inDefaultNamespace)
	inWest.start(2)
	require.Equal(pt, files, inWest.files())
	inWest.write("in-west")
	files = inWest.files()
	t.RunPages("first-failover", append(swapped, inDefaultNamespace)...)
	inEast.start(3)
	require.Equal(pt, files, inEast.files())
	pt.Notef("a pod has found all files in west, and again in east")
	p.requireOnlyOwnKeys(ctx, pt)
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
	t.Run("kubectl --context west apply -f examples/quick-start/app.yaml")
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

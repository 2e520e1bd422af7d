package rook_test

import (
	"bytes"
	"context"
	"encoding/json"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// verifySteps runs the blocks of the documentation that convert, verify and repair a volume, with a pod.
func (p *part) verifySteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "two clusters have routes, Rook and rook-clusterset", p.installOnRoutedSites),
		rig.NewStep("connect", "the quick start creates and connects two Ceph clusters", p.connectNewClusters),
		rig.NewStep("csi", "each cluster gets a guest, and the CSI driver", p.addGuestsWithDriver),
		rig.NewStep("convert", "a volume of Rook's example class gets the recommended settings", p.convertVolume),
		rig.NewStep("node-outage", "a snapshot during an outage of the node only blocks the protected volume",
			p.surviveNodeOutage),
		rig.NewStep("repair", "a damaged copy is found and repaired while the pod runs", p.repairCopy),
		rig.NewStep("failover", "a failover waits for the pod to stop, and the pod starts in west", p.failOverLate),
		rig.NewStep("rebind", "the rescue pod gives a recreated PVC its data back", p.rebindWithoutPlugin),
	}
}

// asRooksExample gives the StorageClass of the quick start the parameters of Rook's example.
var asRooksExample = []rig.Edit{
	{Pattern: `imageFeatures: .*`, Text: "imageFeatures: layering"}, {Pattern: `mapOptions: .*`, Text: ""},
}

func (p *part) convertVolume(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	inEast := application{t, p.East}
	p.ApplyStorageClass(t, asRooksExample...)
	t.RunPages("first-app", inDefaultNamespace)
	p.Data = p.East.VolumeOf(ctx, pt, "data")
	inEast.write("before-conversion")
	files := inEast.files()
	// Only the test takes snapshots.
	out := rig.OneLine(t.Run("kubectl rook-clusterset volume protect east west data --interval 1d"))
	for _, setting := range []string{"option notrim", "option noshare", "feature exclusive-lock"} {
		require.Contains(pt, out, setting)
	}

	p.ApplyStorageClass(t)
	inEast.stop()
	waitForDetach(ctx, pt, p.East)
	t.RunPages("convert-look-up")
	t.RunPages("convert-save")
	// This is an interruption at the worst moment, when neither cluster has the PV.
	t.RunPages("convert-replace", rig.Edit{Pattern: `kubectl --context \$c (create|wait) .*`, Text: "true"})
	require.Empty(pt, t.Run("for c in east west; do kubectl --context $c get pv -o name; done"))
	t.RunPages("convert-look-up")
	for range 2 {
		t.RunPages("convert-replace")
		t.RunPages("convert-lock")
	}
	require.NotRegexp(pt, anyWarning, t.RunPages("convert-protect"))

	for _, c := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		require.Contains(pt, rig.Need(c.Shell.Run(ctx, nil, "rbd", "info", p.Data.Spec()))(pt), "exclusive-lock", c.ID)
	}
	inEast.start(2)
	require.Equal(pt, files, inEast.files())
	pt.Notef("the pod has found its files after the conversion")
}

const neighbour = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: neighbour}
spec: {storageClassName: plain, accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: neighbour}
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - {name: app, image: "busybox:stable", command: [tail, -f, /dev/null], volumeMounts: [{name: v, mountPath: /data}]}
  volumes: [{name: v, persistentVolumeClaim: {claimName: neighbour}}]
`

// surviveNodeOutage has a second, unprotected volume of Rook's example class on the same node.
func (p *part) surviveNodeOutage(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	inEast := application{t, p.East}
	p.ApplyStorageClass(t, append(asRooksExample, rig.Edit{Pattern: "name: mirrored", Text: "name: plain"})...)
	rig.Need(p.East.Node.Kubectl(ctx, []byte(neighbour), "apply", "-f", "-"))(pt)
	inEast.kubectl("wait", "pod/neighbour", "--for=condition=Ready", "--timeout=10m")
	writeIn := func(pod string) error {
		_, err := p.East.Node.Kubectl(ctx, nil, "exec", pod, "--",
			"dd", "if=/dev/urandom", "of=/data/log2", "bs=4096", "count=1", "conv=fsync")
		return err
	}
	require.NoError(pt, writeIn("neighbour"))
	inEast.write("before-outage")
	files := inEast.files()
	clients := rig.Need(p.East.Guest.Run(ctx, "ls /sys/kernel/debug/ceph | grep client"))(pt)
	require.Len(pt, strings.Fields(clients), 2, "with noshare, the protected volume has a client of its own")

	rig.Need(p.East.Guest.Run(ctx, "iptables -w -I INPUT -j DROP; iptables -w -I OUTPUT -j DROP"))(pt)
	// This waits until the node's watch has expired, and then breaks its lock.
	require.NoError(pt, rig.Until(ctx, func() error {
		_, err := p.EastCeph.Shell.Run(ctx, nil, "rbd", "mirror", "image", "snapshot", p.Data.Spec())
		return err
	}))
	rig.Need(p.East.Guest.Run(ctx, "iptables -w -D INPUT -j DROP; iptables -w -D OUTPUT -j DROP"))(pt)
	require.NoError(pt, rig.Until(ctx, func() error {
		_, err := p.East.Node.Kubectl(ctx, nil, "exec", "neighbour", "--", "true")
		return err
	}))
	require.NoError(pt, writeIn("neighbour"))
	err := writeIn("app")
	require.Error(pt, err)
	require.Regexp(pt, "Input/output error|Read-only file system|transport endpoint", err.Error())

	inEast.stop()
	require.NoError(pt, rig.Until(ctx, func() error {
		_, err := p.East.Guest.Run(ctx, "! grep -qx "+p.Data.Image+" /sys/bus/rbd/devices/*/name")
		return err
	}))
	inEast.start(3)
	inEast.run("rm -f /data/log2")
	require.Equal(pt, files, inEast.files())
	inEast.write("after-outage")
	require.NoError(pt, writeIn("neighbour"))
	pt.Notef("the neighbour has kept working, and the protected volume works again after a restart of its pod")
	inEast.kubectl("delete", "pod/neighbour", "pvc/neighbour")
}

func (p *part) repairCopy(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	t.RunPages("convert-protect")
	var info struct {
		Prefix string `json:"block_name_prefix"`
	}
	described := rig.Need(p.WestCeph.Shell.Run(ctx, nil, "rbd", "info", "--format=json", p.Data.Spec()))(pt)
	require.NoError(pt, json.Unmarshal([]byte(described), &info))
	// This overwrites the superblock, without which the pod can't start in west.
	rig.Need(p.WestCeph.Shell.Run(ctx, bytes.NewReader(make([]byte, 1024)), "rados", "--pool", p.Data.Pool,
		"put", info.Prefix+".0000000000000000", "-", "--offset", "1024"))(pt)

	_, err := t.TryPages("verify")
	require.ErrorContains(pt, err, "data: different: 4Ki")
	_, err = t.TryPages("volume-status")
	require.ErrorContains(pt, err, "--repair")
	require.Contains(pt, t.RunPages("verify-repair"), "data: equal")
	application{t, p.East}.write("after-repair")
	require.Contains(pt, t.RunPages("verify"), "data: equal")
}

func (p *part) failOverLate(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	inEast, inWest := application{t, p.East}, application{t, p.West}
	files := inEast.files()
	t.RunPages("failover-wait-for-stop", rig.Edit{Pattern: "--wait-for-stop", Text: `--wait-for-stop >out 2>&1 &
		until grep -q "You can stop the application" out; do kill -0 $! || { cat out; exit 1; }; sleep 1; done
		kubectl --context east delete pod app
		wait $! || { cat out; exit 1; }`})
	out := rig.OneLine(t.Read("out"))
	pt.Notef("%s", out)
	require.Regexp(pt, "Expect a downtime of about .* The downtime was", out)
	require.NotContains(pt, out, "go back", "the kernel's writes and object map have been mirrored correctly")
	p.WestCeph.CheckImage(ctx, pt, p.Data, p.EastCeph.ImageSum(ctx, pt, p.Data))
	inWest.start(4)
	require.Equal(pt, files, inWest.files())
}

// rebindWithoutPlugin shows that the permissions of the rescue pod cover the command that a forced failover can ask
// for.
func (p *part) rebindWithoutPlugin(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	inWest := application{t, p.West}
	files := inWest.files()
	original := inWest.kubectl("get", "pvc/data", "-o", "jsonpath={.spec.volumeName}")
	inWest.stop()
	inWest.kubectl("delete", "pvc/data")
	t.Run("kubectl --context west apply -f examples/quick-start/pvc.yaml")
	inWest.kubectl("wait", "pvc/data", "--for=jsonpath={.status.phase}=Bound", untilHang)
	require.NotEqual(pt, original, inWest.kubectl("get", "pvc/data", "-o", "jsonpath={.spec.volumeName}"))

	t.Run("cp examples/rescue-template.yaml .")
	pt.Notef("%s", t.RunPages("rescue", rig.Edit{Pattern: "exec -it", Text: "exec"},
		rig.Edit{Pattern: "volume failover .*", Text: "volume rebind west -n default data --yes"}))
	inWest.start(5)
	require.Equal(pt, files, inWest.files())
}

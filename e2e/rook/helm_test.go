package rook_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

var untilHang = "--timeout=" + process.HangTimeout.String()

// release is the Helm release of testdata/shop in one cluster. Its pod mounts the chart's own PVC and that of its
// StatefulSet.
type release struct {
	terminal rig.Terminal
	cluster  *rig.Cluster
}

func (r release) kubectl(args ...string) string {
	return rig.Need(r.cluster.Node.Kubectl(r.terminal.Ctx, nil,
		append([]string{"-n", "shop"}, args...)...))(r.terminal.Pt)
}

func (r release) helm(command string) {
	helm := filepath.Join(rig.Need(assets.Helm(r.terminal.Ctx))(r.terminal.Pt), "helm")
	chart := rig.Need(filepath.Abs("testdata/shop"))(r.terminal.Pt)
	r.terminal.Run(fmt.Sprintf("%s --kube-context %s -n shop %s", helm, r.cluster.ID,
		strings.ReplaceAll(command, "CHART", chart)))
}

func (r release) install(size string) {
	began := time.Now()
	r.helm("install shop CHART --set size=" + size)
	r.kubectl("rollout", "status", "statefulset/db", untilHang)
	r.terminal.Pt.Notef("the release runs in %s after %.0fs", r.cluster.ID, time.Since(began).Seconds())
}

func (r release) run(pod, script string) string {
	return strings.TrimSpace(r.kubectl("exec", pod, "--", "sh", "-ec", script))
}

// write adds a file to each volume, and returns the result of files.
func (r release) write(name string) string {
	r.run("db-0", "for v in data uploads; do head -c 65536 /dev/urandom >/volumes/$v/"+name+"; done; sync")
	return r.files("db-0", "/volumes")
}

// files returns the names and the checksums of the files in a directory.
func (r release) files(pod, dir string) string {
	files := r.run(pod, "find "+dir+" -type f -exec md5sum {} + | sort")
	require.NotEmpty(r.terminal.Pt, files)
	return files
}

// requireUploadsSize waits until the PVC reports so many MiB, and checks its file system.
func (r release) requireUploadsSize(size int) {
	r.kubectl("wait", "pvc/uploads", fmt.Sprintf("--for=jsonpath={.status.capacity.storage}=%dMi", size), untilHang)
	kibibytes := rig.Need(strconv.Atoi(r.run("db-0", "df -Pk /volumes/uploads | awk 'END {print $2}'")))(r.terminal.Pt)
	require.InEpsilon(r.terminal.Pt, size<<10, kibibytes, 0.2)
}

// startSnapshotController installs what Rook leaves to the distribution of Kubernetes. The controller runs until the
// point ends.
func startSnapshotController(ctx context.Context, pt rig.Point, c *rig.Cluster) {
	inputs := os.Getenv(csiVariable)
	rig.Need(c.Node.Kubectl(ctx, nil, "apply", "--server-side", "-f", filepath.Join(inputs, "snapshot-crds")))(pt)
	require.NoError(pt, c.Node.WaitForCRDs(ctx))
	controller := c.Node.Command(ctx, filepath.Join(inputs, "snapshot-controller"), "--kubeconfig="+c.Node.Kubeconfig)
	require.NoError(pt, controller.Start())
	pt.Cleanup(func() {
		_ = controller.Process.Kill()
		_ = controller.Wait()
	})
}

func (p *part) moveRelease(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	inEast, inWest := release{t, p.East}, release{t, p.West}
	t.Run("for c in east west; do kubectl --context $c delete pod app --ignore-not-found; " +
		"kubectl --context $c create namespace shop; done")
	startSnapshotController(ctx, pt, p.West)
	inEast.install("64Mi")
	t.Run("kubectl rook-clusterset volume protect east west -n shop --all")
	files := inEast.write("in-east")
	inEast.helm("uninstall shop")
	t.Run("kubectl rook-clusterset volume failover east west -n shop --all --released=move")
	inWest.install("64Mi")
	require.Equal(pt, files, inWest.files("db-0", "/volumes"))

	inWest.helm("upgrade shop CHART --set size=128Mi")
	inWest.requireUploadsSize(128)
	inWest.kubectl("apply", "-f", rig.Need(filepath.Abs("testdata/restore.yaml"))(pt))
	inWest.kubectl("wait", "pod/restored", "--for=condition=Ready", untilHang)
	require.Equal(pt, inWest.files("db-0", "/volumes/uploads"), inWest.files("restored", "/volumes/uploads"))
	inWest.kubectl("delete", "pod/restored", "pvc/restored")
	pt.Notef("in west, the PVC was resized, snapshotted and restored")

	files = inWest.write("in-west")
	inWest.helm("uninstall shop")
	t.Run("kubectl rook-clusterset volume failover west east -n shop --all --released=move")
	inEast.install("128Mi")
	require.Equal(pt, files, inEast.files("db-0", "/volumes"))
	inEast.requireUploadsSize(128)
}

// forceRelease begins with an attempt to start the release on the copies, which leaves their attachments stuck.
func (p *part) forceRelease(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	inEast, inWest, router := release{t, p.East}, release{t, p.West}, t.On(p.routerOf(p.East))
	inWest.helm("install shop CHART --set size=128Mi")
	waitFor := func(text string, args ...string) {
		require.NoError(pt, rig.Until(ctx, func() error {
			time.Sleep(time.Second)
			if out := inWest.kubectl(args...); !strings.Contains(out, text) {
				return fmt.Errorf("%q is missing in:\n%s", text, out)
			}
			return nil
		}))
	}
	waitFor("Read-only file system", "events", "--for=pod/db-0")
	inWest.helm("uninstall shop")
	waitFor("Read-only file system", "get", "volumeattachments", "-o", "jsonpath={.items[*].status.detachError}")

	// The PVC grows after the last protect, so only the image tells west its size.
	files := inEast.write("before-disaster")
	t.Run("kubectl rook-clusterset volume protect east west -n shop --all")
	inWest.kubectl("delete", "pvc", "uploads")
	inEast.helm("upgrade shop CHART --set size=192Mi")
	inEast.requireUploadsSize(192)
	uploads := p.East.VolumeIn(ctx, pt, "shop", "uploads")
	rig.Need(p.EastCeph.Shell.Run(ctx, nil, "rbd", "mirror", "image", "snapshot", uploads.Spec()))(pt)
	require.NoError(pt, rig.Until(ctx, func() error {
		if s := newestSnapshot(ctx, pt, p.WestCeph, uploads); s.Size != 192<<20 || !s.Namespace.Complete {
			return fmt.Errorf("the newest snapshot in west is %+v", s)
		}
		return nil
	}))

	router.Run("iptables -w -P FORWARD DROP")
	out := t.Run("cp $KUBECONFIG cut; kubectl --kubeconfig cut config set-cluster east --server https://127.0.0.1:1; " +
		"kubectl rook-clusterset volume failover east west -n shop --all --force --yes --kubeconfig cut")
	pt.Notef("%s", rig.OneLine(out))
	require.Contains(pt, out, "east can't be reached")
	require.Contains(pt, rig.OneLine(out), "retry a failed detach")
	inWest.install("192Mi")
	require.Equal(pt, files, inWest.files("db-0", "/volumes"))
	inWest.requireUploadsSize(192)

	router.Run("iptables -w -P FORWARD ACCEPT")
	inEast.helm("uninstall shop")
	t.Run("kubectl rook-clusterset volume resync east west -n shop --all --discard east --yes")
}

// removeRelease checks Ceph itself for anything that is left of the volumes.
func (p *part) removeRelease(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	inWest := release{t, p.West}
	startSnapshotController(ctx, pt, p.West)
	var uuids []string
	for _, name := range []string{"uploads", "data-db-0"} {
		uuids = append(uuids, strings.TrimPrefix(p.West.VolumeIn(ctx, pt, "shop", name).Image, "csi-vol-"))
	}
	t.RunPages("unprotect", rig.Edit{Pattern: `\bdata\b`, Text: "-n shop --all --yes"})
	inWest.write("unprotected")
	inWest.helm("uninstall shop")
	inWest.kubectl("delete", "pvc/data-db-0", "volumesnapshot/backup")
	for _, c := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		require.NoError(pt, rig.Until(ctx, func() error {
			left, err := c.Shell.Run(ctx, nil, "sh", "-ec", fmt.Sprintf("rbd ls %[1]s; rados -p %[1]s ls | grep ^csi; "+
				"rados -p %[1]s listomapkeys csi.volumes.default | "+
				"while read key; do rados -p %[1]s getomapval csi.volumes.default $key /dev/stdout; done", rig.Pool))
			left += c.Kubectl(ctx, pt, "get", "pv", "-o", "jsonpath={.items[*].spec.csi.volumeHandle}")
			if err == nil && (strings.Contains(left, uuids[0]) || strings.Contains(left, uuids[1])) {
				err = fmt.Errorf("%s still has something of %v:\n%s", c.Name, uuids, left)
			}
			return err
		}))
	}
	pt.Notef("neither cluster has a PersistentVolume, a record or an image of the release")
}

package volumes_test

import (
	"fmt"
	"io/fs"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// release is the Helm release of testdata/shop. Its pod mounts the chart's own PVC and that of its StatefulSet.
type release struct {
	// files are those that the next installation has to find.
	files string
}

// helmRelease moves a release by uninstalling and installing it. It also resizes, snapshots and restores a PVC.
func helmRelease() app {
	r := &release{}
	return app{
		name: "helm", pool: sites.NewPool, start: r.protect,
		everyday: func(s scene) {
			r.moveAndReturn(s)
			r.prepareDisaster(s)
		},
		cutOff: r.force, healed: func(s scene) { helm(s.east, "uninstall release --wait") }, resynced: r.remove,
	}
}

func helm(p place, command string) { p.t.Run("helm --kube-context " + p.ceph.ID + " " + command) }

func install(p place, size string) {
	helm(p, "install release ./chart --set size="+size)
	p.kubectl("rollout status statefulset/db " + sites.UntilHang)
}

func (r *release) installIn(p place, size string) {
	install(p, size)
	require.Equal(p.t.T, r.files, p.files("db-0", "/volumes"))
	requireUploadsSize(p, size)
}

func requireUploadsSize(p place, size string) {
	p.requireSize("uploads", size, "db-0", "/volumes/uploads")
}

// add writes a file to each volume.
func (r *release) add(p place, name string) {
	p.write("db-0", "/volumes/data/"+name, "/volumes/uploads/"+name)
	r.files = p.files("db-0", "/volumes")
}

func (r *release) protect(s scene) {
	require.NoError(s.T, fs.WalkDir(testdata, "testdata/shop", func(path string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			s.copy(strings.TrimPrefix(path, "testdata/"), strings.Replace(path, "testdata/shop", "chart", 1))
		}
		return err
	}))
	install(s.east, "64Mi")
	s.volume("protect east west --all")
	r.add(s.east, "in-east")
	helm(s.east, "uninstall release")
	s.volume("failover east west --all --released=move")
	r.installIn(s.west, "64Mi")
}

func (r *release) moveAndReturn(s scene) {
	helm(s.west, "upgrade release ./chart --set size=128Mi")
	requireUploadsSize(s.west, "128Mi")
	s.copy("restore.yaml", "restore.yaml")
	s.west.kubectl("apply -f restore.yaml")
	s.west.kubectl("wait pod/restored --for=condition=Ready " + sites.UntilHang)
	require.Equal(s.T, s.west.files("db-0", "/volumes/uploads"), s.west.files("restored", "/volumes/uploads"))
	s.west.kubectl("delete pod/restored pvc/restored")
	s.T.Notef("in west, the PVC was resized, snapshotted and restored")

	r.add(s.west, "in-west")
	helm(s.west, "uninstall release")
	s.volume("failover west east --all --released=move")
	r.installIn(s.east, "128Mi")
}

// prepareDisaster tries to start the release on the copies, which leaves their attachments stuck.
func (r *release) prepareDisaster(s scene) {
	// Helm has deleted the chart's PVC in west. Without the standby that this creates, the guard would refuse it.
	s.volume("protect east west --all")
	helm(s.west, "install release ./chart --set size=128Mi")
	s.west.waitForText("events --for=pod/db-0", "Read-only file system")
	helm(s.west, "uninstall release")
	s.west.waitForText(fmt.Sprintf(`get volumeattachments -o `+
		`jsonpath='{.items[?(@.spec.source.persistentVolumeName=="%s")].status.detachError}'`,
		s.west.volumeOf("data-db-0")), "Read-only file system")

	// The PVC grows after the last protect.
	r.add(s.east, "before-disaster")
	s.volume("protect east west --all")
	s.west.kubectl("delete pvc uploads")
	helm(s.east, "upgrade release ./chart --set size=192Mi")
	requireUploadsSize(s.east, "192Mi")
	uploads := s.east.diskOf("uploads")
	s.east.toolbox("rbd mirror image snapshot " + uploads.Spec())
	require.NoError(s.T, s.Until(func() error {
		if newest := s.west.newestSnapshot(uploads); newest.Size != 192<<20 || !newest.Namespace.Complete {
			return fmt.Errorf("the newest snapshot in west is %+v", newest)
		}
		return nil
	}))
}

// force has a context for east, whose API server refuses connections.
func (r *release) force(s scene) {
	s.Run("cp $KUBECONFIG cut; kubectl --kubeconfig cut config set-cluster east --server https://127.0.0.1:1")
	out := s.force(func() string {
		return s.RunPages("forced-failover", rig.Edit{Pattern: "-A", Text: "--all --yes --verbose --kubeconfig cut"})
	})
	require.Contains(s.T, out, "east can't be reached")
	require.Contains(s.T, out, "retry a failed detach")
	r.installIn(s.west, "192Mi")
}

// remove checks Ceph itself for anything that is left of the volumes.
func (r *release) remove(s scene) {
	var uuids []string
	for _, claim := range []string{"uploads", "data-db-0"} {
		uuids = append(uuids, strings.TrimPrefix(s.west.diskOf(claim).Image, "csi-vol-"))
	}
	s.RunPages("unprotect", rig.Edit{Pattern: `\bdata\b`, Text: "--all --yes"})
	r.add(s.west, "unprotected")
	helm(s.west, "uninstall release")
	s.west.kubectl("delete pvc/data-db-0 volumesnapshot/backup")
	for _, p := range []place{s.east, s.west} {
		require.NoError(s.T, s.Until(func() error {
			left := p.toolbox(fmt.Sprintf(`rbd ls %[1]s; rados -p %[1]s ls | grep ^csi
				rados -p %[1]s listomapvals csi.volumes.default | cut -s -d '|' -f 2 | tr -d '\n'`, s.pool)) +
				p.kubectl("get pv -o jsonpath={.items[*].spec.csi.volumeHandle}")
			if strings.Contains(left, uuids[0]) || strings.Contains(left, uuids[1]) {
				return fmt.Errorf("%s still has something of %v:\n%s", p.ceph.ID, uuids, left)
			}
			return nil
		}))
	}
	s.T.Notef("neither cluster has a PersistentVolume, a record or an image of the release")
}

//go:build linux

package pluginsites

import (
	"os"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
)

// These scripts run in the PID namespace of one site, so pidof only finds the processes of that site.
const (
	// stopMirrorScript lets rbd-mirror end its watches, for which the next daemon would otherwise have to wait.
	stopMirrorScript = `touch /run/rbd-mirror.stopped
while pids=$(pidof rbd-mirror); do kill $pids || true; sleep 5; done`
	// saveScript copies what a power failure would leave.
	saveScript = `daemons=$(pidof ceph-mon ceph-osd)
kill -STOP $daemons
trap 'kill -CONT $daemons' EXIT
sleep 0.5
cp -a --sparse=always /var/lib/ceph "$1"`
	// restoreScript copies the files first, because a daemon that is gone for ten seconds fails the test. It also ends
	// the clients, whose maps would be ahead of the cluster's.
	restoreScript = `touch /run/rbd-mirror.stopped
cd /var/lib/ceph
cp -a --sparse=always "$1" next
while pids=$(pidof rbd-mirror python3 ceph-mgr ceph-osd ceph-mon); do kill -9 $pids || true; sleep 0.5; done
mkdir old; mv mon osd old; mv next/mon next/osd .
# The OSD looks for its classes in a relative path.
cd /
ceph-mon -i a </dev/null >/dev/null 2>&1
ceph-mgr -i a </dev/null >/dev/null 2>&1 &
ceph-osd -i 0 </dev/null >/dev/null 2>&1
wait
rm -r /var/lib/ceph/old /var/lib/ceph/next
timeout 300 sh -c 'until timeout 20 rbd mirror snapshot schedule ls --recursive; do sleep 1; done; rbd ls pool'`
)

// Checkpoint has the data of both Ceph clusters, and the PVs and PVCs of both sites. Returning to it undoes a forced
// failover much faster than a resync, and gives each measurement the same state.
type Checkpoint struct {
	sites *Sites
	// dir is in the file system of each site.
	dir        string
	objects    map[*drtest.Site][]client.Object
	kubeconfig []byte
}

// Save stops rbd-mirror in both sites, and returns a checkpoint. No client may have an image open.
func (w *Sites) Save(name string) Checkpoint {
	w.T.Helper()
	c := Checkpoint{sites: w, dir: "/tmp/checkpoint-" + name, objects: map[*drtest.Site][]client.Object{}}
	w.inBothSites(stopMirrorScript)
	w.inBothSites(saveScript, c.dir)
	for _, s := range []*drtest.Site{w.East, w.West} {
		volumes, claims := &corev1.PersistentVolumeList{}, &corev1.PersistentVolumeClaimList{}
		require.NoError(w.T, s.Admin.List(w.T.Context(), volumes))
		require.NoError(w.T, s.Admin.List(w.T.Context(), claims))
		for i := range volumes.Items {
			c.objects[s] = append(c.objects[s], &volumes.Items[i])
		}
		for i := range claims.Items {
			c.objects[s] = append(c.objects[s], &claims.Items[i])
		}
	}
	var err error
	c.kubeconfig, err = os.ReadFile(w.Kubeconfig)
	require.NoError(w.T, err)
	return c
}

// Restore returns to the checkpoint, and repairs the link. It leaves rbd-mirror stopped.
func (c Checkpoint) Restore() {
	w := c.sites
	w.T.Helper()
	w.inBothSites(restoreScript, c.dir)
	for s, objects := range c.objects {
		for _, saved := range objects {
			current := drtest.Get(s, saved.DeepCopyObject().(client.Object))
			if current.GetResourceVersion() != saved.GetResourceVersion() {
				saved.SetResourceVersion(current.GetResourceVersion())
				require.NoError(w.T, s.Admin.Update(w.T.Context(), saved))
			}
		}
	}
	require.NoError(w.T, os.WriteFile(w.Kubeconfig, c.kubeconfig, 0o600))
	require.NoError(w.T, w.Link.Repair(w.T.Context()))
}

func (w *Sites) inBothSites(script string, args ...string) {
	w.T.Helper()
	drtest.Together(w.T, []*drtest.Site{w.East, w.West}, func(s *drtest.Site) {
		_, err := s.Run(w.T.Context(), nil, append([]string{"sh", "-ec", script, "sh"}, args...)...)
		require.NoError(w.T, err, s.Name)
	})
}

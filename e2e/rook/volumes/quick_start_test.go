package volumes_test

import (
	"errors"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// web is a Deployment that has run for a while, on a volume from the StorageClass of Rook's example.
type web struct {
	disk rig.Disk
	// files and sum are those of the volume before the disaster.
	files, sum string
}

// quickStart runs the blocks of the quick start, which give the application a label and one restart.
func quickStart() app {
	w := &web{}
	return app{
		name: "quick-start", pool: sites.NewPool, start: w.labelAndRestart,
		everyday: func(s scene) {
			w.rehearse(s)
			w.zeroAndTrim(s)
		},
		rescued: w.startInWest,
	}
}

// startWeb returns the name of the Deployment's pod, once it is ready.
func startWeb(p place) string {
	p.kubectl("scale deployment/web --replicas=1")
	p.waitFor("deployment/web", ".status.readyReplicas", "1")
	return p.kubectl("get pod -l app=web -o jsonpath={.items[0].metadata.name}")
}

// mapOptions returns the options with which the kernel has mapped the volume of a pod.
func mapOptions(p place, pod string) []string {
	return strings.Fields(p.run(pod, `device=$(awk '$2 == "/data" {print $1}' /proc/mounts)
		tr ', ' '\n\n' </sys/bus/rbd/devices/${device#/dev/rbd}/config_info | grep -E '^(no|ms_mode)' || true`))
}

func (w *web) labelAndRestart(s scene) {
	s.addClass(s.namespace, sites.AsRooksExample...)
	s.copy("web.yaml", "web.yaml")
	s.east.kubectl("apply -f web.yaml")
	pod := startWeb(s.east)
	w.disk = s.east.diskOf("data")
	s.east.run(pod, "for file in kept zeroed deleted; do head -c 9000000 /dev/urandom >/data/$file; done; sync")
	require.NotContains(s.T, mapOptions(s.east, pod), "notrim")
	require.NotContains(s.T, s.east.toolbox("rbd info "+w.disk.Spec()), "exclusive-lock")

	// The default interval would make the test wait for longer.
	s.east.kubectl("annotate namespace " + s.namespace + " rook-clusterset.io/snapshot-interval=1m")
	s.RunPages("quick-start-label")
	s.west.waitFor("pvc/data", ".status.phase", "Bound")
	_, err := s.TryPages("quick-start-status")
	require.Error(s.T, err)
	s.T.Notef("%v", err)
	require.Contains(s.T, rig.OneLine(err.Error()), "scale Deployment web to 0")

	s.RunPages("quick-start-restart")
	pod = startWeb(s.east)
	s.T.Notef("east has mapped the volume with %s", mapOptions(s.east, pod))
	require.Subset(s.T, mapOptions(s.east, pod), []string{"notrim", "noshare"})
	var status string
	require.NoError(s.T, s.Until(func() (err error) {
		status, err = s.TryPages("quick-start-status")
		return err
	}))
	s.T.Notef("%s", status)
	require.Regexp(s.T, `data +east +west .* protected`, status)
	w.files = s.east.files(pod, "/data")
}

func (w *web) rehearse(s scene) {
	out := s.RunPages("quick-start-clones", acceptsNoIsolation)
	s.T.Notef("%s", out)
	require.Contains(s.T, rig.OneLine(out), "west doesn't enforce NetworkPolicies")
	rehearsal := s.rehearsal()
	require.Equal(s.T, "networkpolicy.networking.k8s.io/no-egress\n", rehearsal.kubectl("get networkpolicies -o name"))
	s.Run("sed '1,/---/d; s/, namespace: [^}]*//' web.yaml | " + rehearsal.script("apply -f -"))
	require.Equal(s.T, w.files, rehearsal.files(startWeb(rehearsal), "/data"))
	s.RunPages("quick-start-end", endsRehearsal)
}

// zeroAndTrim does what would damage the copy without our settings. The application stops afterwards, so that the test
// knows all bytes of its volume.
func (w *web) zeroAndTrim(s scene) {
	pod := startWeb(s.east)
	s.T.Notef("%s", s.east.run(pod, `dd if=/dev/zero of=/data/zeroed bs=1M count=8 conv=notrunc,fsync
		rm /data/deleted; sync; fstrim -v /data 2>&1 || true`))
	require.Equal(s.T, "0\n0", s.east.run(pod, `device=$(awk '$2 == "/data" {print $1}' /proc/mounts)
		cd /sys/block/${device#/dev/}/queue; cat write_zeroes_max_bytes discard_max_bytes`),
		"the kernel writes zeros as data, and deallocates nothing")
	w.files = s.east.files(pod, "/data")
	s.east.kubectl("scale deployment/web --replicas=0")
	s.east.waitForDetach()
	w.sum = s.east.sum(w.disk)
	// The second snapshot is the first that must have begun after the stop.
	for range 2 {
		before := s.west.newestSnapshot(w.disk)
		require.NoError(s.T, s.Until(func() error {
			if now := s.west.newestSnapshot(w.disk); now.Timestamp == before.Timestamp || !now.Namespace.Complete {
				return errors.New("west hasn't received another snapshot")
			}
			return nil
		}))
	}
}

func (w *web) startInWest(s scene, _ string) {
	require.Equal(s.T, w.sum, s.west.sum(w.disk))
	s.west.kubectl("apply -f web.yaml")
	pod := startWeb(s.west)
	require.Equal(s.T, w.files, s.west.files(pod, "/data"))
	options := mapOptions(s.west, pod)
	s.T.Notef("west has exactly the bytes of east, and has mapped the volume with %s", options)
	require.Subset(s.T, options, []string{"notrim", "noshare"})
	if mode := s.west.toolbox("ceph config get client rbd_default_map_options"); strings.Contains(mode, "secure") {
		require.Contains(s.T, options, "ms_mode=secure")
	}
}

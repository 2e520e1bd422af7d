package volumes_test

import (
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// repaired runs the blocks that verify, repair and rebind a volume. It has moved to west before the disaster.
func repaired() app {
	e := &example{}
	return app{
		name: "repaired", pool: sites.NewPool,
		start: func(s scene) {
			e.create(s)
			e.repairCopy(s)
		},
		everyday: func(s scene) {
			e.failOverLate(s)
			e.rebindWithoutPlugin(s)
		},
	}
}

func (e *example) repairCopy(s scene) {
	// Only the test takes snapshots.
	s.volume("protect east west data --interval 1d")
	// This overwrites the superblock, without which the pod can't start in west.
	s.west.damage(e.disk, 0, 1024, 1024)
	_, err := s.TryPages("verify")
	require.ErrorContains(s.T, err, "data: different: 4Ki")
	_, err = s.TryPages("volume-status", rig.Edit{Pattern: " -A"})
	require.ErrorContains(s.T, err, "--repair")
	require.Contains(s.T, s.RunPages("verify-repair"), "data: equal")
	e.add(s.east, "after-repair")
	require.Contains(s.T, s.RunPages("verify"), "data: equal")
}

func (e *example) failOverLate(s scene) {
	s.RunPages("failover-wait-for-stop", rig.Edit{Pattern: "--wait-for-stop", Text: `--wait-for-stop >out 2>&1 &
		until grep -q "You can stop the application" out; do kill -0 $! || { cat out; exit 1; }; sleep 1; done
		kubectl --context east delete pod app
		wait $! || { cat out; exit 1; }`})
	out := rig.OneLine(s.Read("out"))
	s.T.Notef("%s", out)
	require.Regexp(s.T, "Expect a downtime of about .* The downtime was", out)
	require.NotContains(s.T, out, "go back", "the kernel's writes and object map have been mirrored correctly")
	s.requireSameData("data")
}

// rebindWithoutPlugin shows that the permissions of the rescue pod cover the command that a forced failover can ask
// for.
func (e *example) rebindWithoutPlugin(s scene) {
	original := s.west.volumeOf("data")
	s.west.kubectl("delete pvc/data")
	// Without the annotation, the agent's guard refuses the PVC.
	s.Run("kubectl annotate --local -f examples/quick-start/pvc.yaml -o yaml rook-clusterset.io/replaces=" + original +
		" | " + s.west.script("apply -f -"))
	s.west.waitFor("pvc/data", ".status.phase", "Bound")
	require.NotEqual(s.T, original, s.west.volumeOf("data"))
	runRescuePod(s.Terminal,
		rig.Edit{Pattern: "volume failover .*", Text: "volume rebind west -n " + s.namespace + " data --yes"})
	e.startIn(s.west)
	s.west.kubectl("delete pod app")
}

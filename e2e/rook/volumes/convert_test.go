package volumes_test

import (
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// convertedClass starts with the parameters of Rook's example.
const convertedClass = sites.Prefix + "converted"

// converted runs the blocks that convert, verify, repair and rebind a volume. It has moved to west before the disaster.
func converted() app {
	e := &example{}
	return app{
		name: "converted", pool: sites.NewPool,
		start: func(s scene) {
			e.convert(s)
			e.repairCopy(s)
		},
		everyday: func(s scene) {
			e.failOverLate(s)
			e.rebindWithoutPlugin(s)
		},
	}
}

func (e *example) convert(s scene) {
	s.Write(exampleClaim, strings.Replace(s.Read(exampleClaim), s.pool, convertedClass, 1))
	s.addClass(convertedClass, sites.AsRooksExample...)
	e.create(s)
	// Only the test takes snapshots.
	out := rig.OneLine(s.volume("protect east west data --interval 1d"))
	for _, setting := range []string{"option notrim", "option noshare", "feature exclusive-lock"} {
		require.Contains(s.T, out, setting)
	}

	s.addClass(convertedClass)
	s.east.kubectl("delete pod app")
	s.east.waitForDetach()
	s.RunPages("convert-look-up")
	s.RunPages("convert-save")
	// This is an interruption at the worst moment, when neither cluster has the PV.
	s.RunPages("convert-replace", rig.Edit{Pattern: `kubectl --context \$c (create|wait) .*`, Text: "true"})
	require.Empty(s.T, s.Run(`for c in east west; do kubectl --context $c get pv "$pv" --ignore-not-found; done`))
	s.RunPages("convert-look-up")
	for range 2 {
		s.RunPages("convert-replace")
		s.RunPages("convert-lock")
	}
	require.NotRegexp(s.T, anyWarning, s.RunPages("convert-protect"))
	for _, p := range []place{s.east, s.west} {
		require.Contains(s.T, p.toolbox("rbd info "+e.disk.Spec()), "exclusive-lock", p.ceph.ID)
	}
	e.startIn(s.east)
	s.T.Notef("the pod has found its files after the conversion")
}

func (e *example) repairCopy(s scene) {
	s.RunPages("convert-protect")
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

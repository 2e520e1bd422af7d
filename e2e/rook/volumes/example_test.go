package volumes_test

import (
	"os"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// example is the pod of docs/get-started/example.md. At each start, it adds a line to /data/log and prints that file.
// The test writes further files through it.
type example struct {
	disk   rig.Disk
	starts int
	// files are those that the next start has to find.
	files string
}

// add writes a file in the pod.
func (e *example) add(p place, name string) {
	p.write("app", "/data/"+name)
	e.files = p.files("app", "/data")
}

// startIn starts the pod with the commands of docs/get-started/example.md. It asserts that the volume has seen each
// earlier start and has all files, and that the node has mapped the image as the StorageClass says.
func (e *example) startIn(p place) {
	log := p.t.RunPages("app-in-west", rig.Edit{Pattern: "west", Text: p.ceph.ID})
	e.starts++
	require.Equal(p.t.T, e.starts, strings.Count(p.kubectl("logs app"), "\n"), "lines in the file of the pod:\n%s", log)
	require.Equal(p.t.T, e.files, p.files("app", "/data"))
	require.Equal(p.t.T, "0", p.run("app", `device=$(awk '$2 == "/data" {print $1}' /proc/mounts)
		cat /sys/block/${device#/dev/}/queue/write_zeroes_max_bytes`), "with notrim, the kernel writes zeros as data")
}

// exampleClaim is the file with the PVC of docs/get-started/example.md.
const exampleClaim = "examples/quick-start/pvc.yaml"

// create starts the pod for the first time. Its volume is smaller than on the page, because the test reads all of it.
func (e *example) create(s scene) {
	s.Write(exampleClaim, strings.Replace(s.Read(exampleClaim), "1Gi", "128Mi", 1))
	s.RunPages("first-app")
	e.starts, e.disk = 1, s.east.diskOf("data")
	e.add(s.east, "first")
}

// byCommands is an example that is protected with commands, and not by the agent.
type byCommands struct {
	example

	// taken is the time of the last snapshot before the disaster.
	taken time.Time
	// discarded is the checksum of the image that the resync replaces.
	discarded string
}

// exampleApp runs the blocks of docs/get-started/example.md, the README, docs/use/failover.md and docs/use/disaster.md.
func exampleApp() app {
	a := &byCommands{}
	return app{
		name: "example", pool: sites.NewPool, start: a.protectAndRehearse, everyday: a.moveAndReturn,
		cutOff:  func(s scene) { s.east.write("app", "/data/lost") },
		rescued: a.startInWest, healed: a.stopInEast, resynced: a.returnToEast,
	}
}

func (a *byCommands) protectAndRehearse(s scene) {
	a.create(s)
	require.NotRegexp(s.T, anyWarning, s.RunPages("first-protect"))
	s.RunPages("quick-start-rehearse", acceptsNoIsolation)
	inEast, inWest := s.east.run("app", "cat /data/log"), s.rehearsal().run("app", "cat /data/log")
	require.Len(s.T, strings.Split(inEast, "\n"), 1, "the rehearsal doesn't change the original")
	require.Len(s.T, strings.Split(inWest, "\n"), 2)
	require.Contains(s.T, inWest, inEast)
	require.Equal(s.T, a.files, s.rehearsal().files("app", "/data"))
	s.RunPages("example-end", endsRehearsal)
	// Only a recovery point may still keep a snapshot that rbd-mirror has removed.
	kept := strings.Count(s.west.toolbox("rbd snap ls --all "+a.disk.Spec()), "trash")
	require.LessOrEqual(s.T, kept, strings.Count(s.west.toolbox("rbd ls "+s.pool), a.disk.Image+"-point-"))
}

func (a *byCommands) moveAndReturn(s scene) {
	_, err := s.TryPages("planned-failover")
	require.ErrorContains(s.T, err, "pod app in east uses it")
	s.RunPages("resize", rig.Edit{Pattern: "2Gi", Text: "256Mi"})
	s.east.requireSize("data", "256Mi", "app", "/data")

	// This is the state after a node has mapped the image between the last check and the demotion.
	s.east.toolbox("rbd mirror image demote " + a.disk.Spec())
	a.add(s.east, "after-demotion")
	s.east.kubectl("delete pod app")
	_, err = s.TryPages("planned-failover")
	require.ErrorContains(s.T, err, "a client in east has written to it after the demotion")
	s.RunPages("failback")
	// This also replaces the finding of an agent that has compared the copy while it lacked that write.
	require.Contains(s.T, s.RunPages("verify"), "data: equal")

	runTranscript(s)
	a.startIn(s.west)
	s.west.requireSize("data", "256Mi", "app", "/data")
	a.add(s.west, "in-west")
	s.RunPages("first-failover", rig.Swapped...)
	a.startIn(s.east)
	s.T.Notef("a pod has found all files in west, also the one from after the demotion, and again in east")
	require.NoError(s.T, s.Until(func() error {
		_, err := s.TryPages("volume-status", rig.Edit{Pattern: " -A"})
		return err
	}))

	// From here on, only the test takes snapshots, so that it knows their data.
	s.west.kubectl("apply -f examples/quick-start/app.yaml")
	s.volume("protect east west data --interval 1d")
	a.add(s.east, "newest")
	s.RunPages("protect")
	a.taken = s.east.newestSnapshot(a.disk).time(s.T)
	s.west.waitForText("events --for=pod/app", "Read-only file system")
	require.Equal(s.T, "Pending", s.west.kubectl("get pod app -o jsonpath={.status.phase}"))
	// For some seconds after each transfer, west only knows an upper bound for the time of its data.
	s.Eventually("kubectl rook-clusterset volume failover gone west data --force --dry-run | " +
		"grep 'data: west has the data as of [0-9]'")
}

// runTranscript runs the commands that the README shows, which end with a failover to west.
func runTranscript(s scene) {
	for line := range strings.Lines(string(rig.Need(os.ReadFile(rig.ModuleRoot() + "/README.md"))(s.T))) {
		if command, isCommand := strings.CutPrefix(line, "$ "); isCommand {
			s.T.Notef("%s%s", line, s.Run(s.Renamed(command)))
		}
	}
	s.RunPages("example-end", endsRehearsal)
}

func (a *byCommands) startInWest(s scene, output string) {
	require.Contains(s.T, output, s.namespace+"/data: west has the data as of "+a.taken.Format(time.RFC3339))
	a.startIn(s.west)
	s.T.Notef("the pod that waited in west has exactly the files of the time shown")
	a.add(s.west, "after-disaster")
}

// stopInEast also shows that a resync refuses to discard data that it can't keep in the trash.
func (a *byCommands) stopInEast(s scene) {
	s.east.kubectl("delete pod app")
	s.east.waitForDetach()
	a.discarded = s.east.sum(a.disk)
	inEast := rig.Edit{Pattern: "west", Text: "east"}
	s.RunPages("delete-delay", inEast, rig.Edit{Pattern: "259200", Text: "0"})
	_, err := s.TryPages("repair-east", rig.Edit{Pattern: "-A", Text: "data --yes"})
	s.RunPages("delete-delay", inEast)
	require.ErrorContains(s.T, err, "--permanently")
}

func (a *byCommands) returnToEast(s scene) {
	require.Equal(s.T, a.discarded, s.east.ceph.RecoverFromTrash(s.Terminal, a.disk))
	s.west.kubectl("delete pod app")
	s.RunPages("return-to-east", rig.Edit{Pattern: "-A", Text: "--all --yes"})
	s.requireSameData("data")
	a.startIn(s.east)
}

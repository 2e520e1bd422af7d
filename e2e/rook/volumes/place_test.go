package volumes_test

import (
	"context"
	"embed"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

//go:embed testdata
var testdata embed.FS

// scene is what an application has during one step: its terminal, and its namespace in each site.
type scene struct {
	rig.Terminal

	east, west      place
	namespace, pool string
	story           *story
}

func (s *story) scene(ctx context.Context, st rig.T, a app) scene {
	t, namespace := s.Terminal(ctx, st, a.name, a.pool), sites.Prefix+a.name
	return scene{t, place{t, s.East, namespace}, place{t, s.West, namespace}, namespace, a.pool, s}
}

// volume runs a volume command. Unless it names another namespace, it is for that of the application.
func (s scene) volume(arguments string) string {
	return s.Run("kubectl rook-clusterset volume " + arguments)
}

// copy puts a file of testdata into the terminal's directory, for the application's StorageClass.
func (s scene) copy(from, to string) {
	s.Write(to, s.Renamed(string(rig.Need(testdata.ReadFile("testdata/"+from))(s.T))))
}

// addClass creates or replaces a StorageClass in both sites, which is that of the pool after the edits.
func (s scene) addClass(name string, edits ...rig.Edit) {
	class := s.Read(rig.StorageClassFile)
	for _, e := range append(slices.Clone(edits), rig.Edit{Pattern: "  name: " + s.pool, Text: "  name: " + name}) {
		require.Regexp(s.T, e.Pattern, class)
		class = e.Apply(class)
	}
	s.Write("class.yaml", class)
	s.Run("for c in east west; do kubectl --context $c replace --force -f class.yaml; done")
}

// force runs the blocks of a forced failover, and returns their output as one line.
func (s scene) force(failover func() string) string {
	s.story.mirror.Lock()
	defer s.story.mirror.Unlock()
	out := failover()
	s.T.Notef("%s", out)
	return rig.OneLine(out)
}

// rehearsal returns the namespace in west into which the pages rehearse.
func (s scene) rehearsal() place { return place{s.Terminal, s.west.ceph, s.namespace + "-rehearsal"} }

// acceptsNoIsolation is needed because the network plugin of the test's nodes ignores NetworkPolicies.
var acceptsNoIsolation = rig.Edit{Pattern: "volume rehearse ", Text: "volume rehearse --accept=not-isolated "}

// endsRehearsal answers the question of the command.
var endsRehearsal = rig.Edit{Pattern: "end-rehearsal west", Text: "end-rehearsal west --yes"}

// place is a namespace in one site.
type place struct {
	t         rig.Terminal
	ceph      *rig.CephCluster
	namespace string
}

func (p place) script(arguments string) string {
	return "kubectl --context " + p.ceph.ID + " -n " + p.namespace + " " + arguments
}

func (p place) kubectl(arguments string) string { return p.t.Run(p.script(arguments)) }

// waitFor waits until a field of an object has a value.
func (p place) waitFor(object, field, value string) {
	p.t.Eventually(fmt.Sprintf(`test "$(%s)" = %q`, p.script("get "+object+" -o jsonpath='{"+field+"}'"), value))
}

// waitForText waits until the output of kubectl has a text.
func (p place) waitForText(arguments, text string) {
	p.t.Eventually(fmt.Sprintf(`(out=$(%s); echo "$out"; [[ $out == *%q* ]])`, p.script(arguments), text))
}

func (p place) waitForDetach() { p.ceph.WaitForDetach(p.t.Ctx, p.t.T, p.namespace) }

// run runs a script in a pod.
func (p place) run(pod, script string) string {
	out, err := p.ceph.API.Exec(p.t.Ctx, p.namespace, pod, "", nil, "sh", "-ec", script)
	require.NoError(p.t.T, err)
	return strings.TrimSpace(out)
}

// write adds a file with random data, and returns when it is durable.
func (p place) write(pod string, paths ...string) {
	p.run(pod, "for file in "+strings.Join(paths, " ")+"; do head -c 65536 /dev/urandom >$file; done; sync")
}

// files returns the names and the checksums of the files that the test has written into a directory.
func (p place) files(pod, dir string) string {
	files := p.run(pod, "find "+dir+" -type f ! -name log -exec md5sum {} + | sort")
	require.NotEmpty(p.t.T, files)
	return files
}

// requireSize waits until a PVC reports a size, and asserts that its file system in the pod fills it.
func (p place) requireSize(claim, size, pod, dir string) {
	p.waitFor("pvc/"+claim, ".status.capacity.storage", size)
	kibibytes := rig.Need(strconv.Atoi(p.run(pod, "df -Pk "+dir+" | awk 'END {print $2}'")))(p.t.T)
	want := resource.MustParse(size)
	require.InEpsilon(p.t.T, want.Value(), kibibytes<<10, 0.2, "size of the file system in %s", p.ceph.ID)
}

// volumeOf returns the name of the PersistentVolume of a PVC.
func (p place) volumeOf(claim string) string {
	return p.kubectl("get pvc/" + claim + " -o jsonpath={.spec.volumeName}")
}

// diskOf waits until a PVC is bound, and returns its image.
func (p place) diskOf(claim string) rig.Disk {
	return p.ceph.VolumeIn(p.t.Ctx, p.t.T, p.namespace, claim)
}

func (p place) sum(d rig.Disk) string { return p.ceph.ImageSum(p.t.Ctx, p.t.T, d) }

// requireSameData asserts that both sites have the same bytes in the images of the PVCs.
func (s scene) requireSameData(claims ...string) {
	for _, claim := range claims {
		d := s.west.diskOf(claim)
		s.east.ceph.CheckImage(s.Ctx, s.T, d, s.west.sum(d))
	}
}

// toolbox runs a script in Rook's toolbox.
func (p place) toolbox(script string) string {
	return rig.Need(p.ceph.Shell.Run(p.t.Ctx, nil, "sh", "-ec", script))(p.t.T)
}

// damage overwrites bytes in an object of an image, behind the back of librbd.
func (p place) damage(d rig.Disk, object, offset, length int) {
	p.toolbox(fmt.Sprintf(`prefix=$(rbd info %s | awk '/block_name_prefix/ {print $2}')
		yes | head -c %d | rados --pool %s put $prefix.%016x - --offset %d`, d.Spec(), length, d.Pool, object, offset))
}

type snapshot struct {
	Timestamp string
	Size      int
	Namespace struct{ Complete bool }
}

func (s snapshot) time(st rig.T) time.Time { return rig.Need(time.Parse(time.ANSIC, s.Timestamp))(st) }

func (p place) newestSnapshot(d rig.Disk) snapshot {
	var snapshots []snapshot
	require.NoError(p.t.T, json.Unmarshal([]byte(p.toolbox("rbd snap ls --all --format=json "+d.Spec())), &snapshots))
	require.NotEmpty(p.t.T, snapshots)
	return snapshots[len(snapshots)-1]
}

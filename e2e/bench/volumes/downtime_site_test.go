//go:build linux

package volumes

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/pluginsites"
)

//go:embed testdata/site.py
var siteScript string

const (
	siteNamespaces, volumesPerNamespace = 20, 10
	// chunkSize is the size of an object.
	chunkSize = 4 << 20
	// largeChunks make 2 GiB.
	largeChunks = 512
	// changedChunks is the number of objects that each of the last transfers of a half-copied volume changes.
	changedChunks = 5

	// growthLimit is the share of a volume's data by which going back to a recovery point may grow the pool.
	growthLimit = 0.1
	// plannedSiteLimit is the highest ratio of the time of a planned failover of 200 volumes to that by hand.
	plannedSiteLimit = 3
)

// measureDisasters adds the cases of TestDowntime that run with Ceph's default timeouts. A forced failover can't be
// undone quickly, so the same work by hand gets new clusters.
func measureDisasters(t *testing.T, results *downtimeResults) {
	t.Helper()
	// compare only reports a case if both ways have left the right data.
	compare := func(name string, withPlugin, byHand func(*measuredSite), report func()) {
		t.Run(name, func(t *testing.T) {
			finished := 0
			for i, do := range []func(*measuredSite){withPlugin, byHand} {
				t.Run([]string{"plugin", "by hand"}[i], func(t *testing.T) {
					do(newMeasuredSite(t))
					finished++
				})
			}
			if finished == 2 {
				report()
			}
		})
	}

	var ours, reference forcedFailover
	compare("forced-200", func(s *measuredSite) { ours = s.forceSite() },
		func(s *measuredSite) { reference = s.forceSiteByHand() }, func() {
			results.add("forced-200: until the command ends", ours.end, reference.end, noLimit)
			results.add("forced-200: until the first namespace is ready", ours.first, reference.first, noLimit)
			results.notef("forced-200: the toolbox was limited to %s, and used %s",
				measure.Mebibytes(toolboxMemory), measure.Mebibytes(int64(ours.memory)))
		})
	compare("half-copied-2GiB", func(s *measuredSite) { ours = s.forceHalfCopied() },
		func(s *measuredSite) { reference = s.forceHalfCopiedByHand() }, func() {
			results.add("half-copied-2GiB: until the command ends", ours.end, reference.end, noLimit)
		})
	compare("as-of-2GiB", func(s *measuredSite) { ours = s.goBack() },
		func(s *measuredSite) { reference = s.goBackByHand() }, func() {
			results.add("as-of-2GiB: until the command ends", ours.end, reference.end, noLimit)
			results.notef("as-of-2GiB: the pool grew by %s, and by hand by %s",
				measure.Mebibytes(ours.growth), measure.Mebibytes(reference.growth))
			results.CheckLimit("as-of-2GiB: growth of the pool, as a share of the volume's data",
				float64(ours.growth)/(largeChunks*chunkSize), growthLimit, "")
		})
	t.Run("sets-200", func(t *testing.T) { measureSets(t, results) })
	t.Run("restore-2GiB", func(t *testing.T) { newMeasuredSite(t).compareRestore(results) })
	t.Run("planned-200", func(t *testing.T) {
		measured, byHand := newMeasuredSite(t).moveSite()
		results.add("planned-200: until the command ends", measured, byHand, plannedSiteLimit)
	})
}

// forcedFailover has the measurements of one forced failover. Each case only fills in some of them.
type forcedFailover struct {
	// first and end are the times until the first namespace is ready, and until all work is done.
	first, end time.Duration
	// memory is the most that the toolbox has used, and growth is that of west's pool. Both are in bytes.
	memory int
	growth int64
}

// patch is a piece of random data in an image, which only depends on these fields.
type patch struct {
	Seed   string `json:"seed"`
	Offset int    `json:"offset"`
	Length int    `json:"length"`
}

// changeSet has the writes to some volumes, by their short names.
type changeSet map[string][]patch

// intoChunks returns one write of this length to each of the first chunks of each volume.
func intoChunks(names []string, label string, chunks, length int) changeSet {
	all := changeSet{}
	for _, name := range names {
		for chunk := range chunks {
			all[name] = append(all[name], patch{name + label, chunk * chunkSize, length})
		}
	}
	return all
}

// measuredSite is a pair of clusters with the volumes of one measurement.
type measuredSite struct {
	*pluginsites.Sites

	names []string
	// want has the writes that the volumes must have after a failover.
	want changeSet
}

func newMeasuredSite(t *testing.T) *measuredSite {
	t.Helper()
	w := pluginsites.Start(t, plainceph.StartWithDefaults)
	return &measuredSite{Sites: w, want: changeSet{}}
}

func (s *measuredSite) forEach(limit int, do func(name string)) { forEach(s.T, s.names, limit, do) }

// forEach calls the function for a limited number of volumes at a time.
func forEach(t testing.TB, names []string, limit int, do func(name string)) {
	t.Helper()
	slots := make(chan struct{}, limit)
	drtest.Together(t, names, func(name string) {
		slots <- struct{}{}
		defer func() { <-slots }()
		do(name)
	})
}

func (s *measuredSite) runClient(in *drtest.Site, verb string, all changeSet) {
	s.T.Helper()
	byImage := map[string][]patch{}
	for name, list := range all {
		byImage[drtest.ImageOf(name)] = list
	}
	_, err := in.Run(s.T.Context(), []byte(drtest.Encode(byImage)), "python3", "-c", siteScript, verb, plainceph.Pool)
	require.NoError(s.T, err)
}

// keep makes writes in east that have to survive.
func (s *measuredSite) keep(all changeSet) {
	s.runClient(s.East, "write", all)
	for name, list := range all {
		s.want[name] = append(s.want[name], list...)
	}
}

// protectSite protects 200 volumes that aren't in consistency groups.
func (s *measuredSite) protectSite() {
	s.protectNamespaces(siteNamespaces, volumesPerNamespace, metav1.ObjectMeta{
		Annotations: map[string]string{v1alpha1.ConsistencyGroupAnnotation: "false"},
	})
}

// protectNamespaces protects volumes of 16 MiB, each with 256 KiB of data in each of its objects. The namespaces get
// the given labels and annotations in both sites.
func (s *measuredSite) protectNamespaces(namespaces, volumesInEach int, meta metav1.ObjectMeta) {
	s.East.Capacity = "16Mi"
	claims := map[string]string{}
	for n := range namespaces {
		meta.Name = namespaceOf(n)
		for _, in := range []*drtest.Site{s.East, s.West} {
			in.Add(&corev1.Namespace{ObjectMeta: *meta.DeepCopy()})
		}
		for v := range volumesInEach {
			name := fmt.Sprintf("v%02d%d", n, v)
			s.names, claims[name] = append(s.names, name), meta.Name+"/"+name
		}
	}
	s.forEach(4, func(name string) { s.East.Provision(claims[name], name, "--size=16M", "--object-size=4M") })
	s.keep(intoChunks(s.names, "first", 4, 256<<10))
	s.protect(claims)
}

// protectLarge protects a volume that has 2 GiB of data.
func (s *measuredSite) protectLarge() {
	s.East.Capacity, s.names = "2Gi", []string{measuredName}
	s.East.Provision(measuredName, measuredName, "--size=2G", "--object-size=4M")
	s.keep(intoChunks(s.names, "first", largeChunks, chunkSize))
	s.protect(map[string]string{measuredName: measuredName})
}

// protect takes the names of the PVCs by the short names of their volumes.
func (s *measuredSite) protect(claims map[string]string) {
	s.forEach(4, func(name string) { markBound(s.East, claims[name]) })
	s.run("protect", "east", "west", "-A", "--interval=1d")
	s.forEach(4, func(name string) { markBound(s.West, claims[name]) })
}

// awaitReports waits until rbd-mirror has reported the time of each copy, as it has in a cluster that has been running.
func (s *measuredSite) awaitReports(in *drtest.Site) {
	s.forEach(4, func(name string) {
		s.Await("rbd-mirror reports on "+name, func() bool {
			i := in.Image(name)
			at := i.DataTime(rbd.Image{})
			return i.Report.State == rbd.Replaying && at != nil && !at.IsUpperBound
		})
	})
}

// cutDuringTransfer loses east while five objects of each of these volumes are on their way.
//
// A transfer that starts first can take up the slow link until it is complete, while the others wait to begin. Its
// volume then has to keep the new data.
func (s *measuredSite) cutDuringTransfer(names ...string) {
	s.awaitReports(s.West)
	inFlight := intoChunks(names, "lost", min(changedChunks, len(s.want[names[0]])), chunkSize)
	s.runClient(s.East, "write", inFlight)
	require.NoError(s.T, s.Link.Slow(s.T.Context()))
	drtest.Together(s.T, names, func(name string) {
		// Without the flag, a snapshot would fail if another transfer has already filled the link.
		s.East.Snapshot(name, "--skip-quiesce")
		s.Await(name+" is being copied", func() bool { return s.West.Image(name).IsHalfCopied() })
	})
	loseEast(s.Sites)
	arrived := volume.Filter(names, func(name string) bool { return !s.West.Image(name).IsHalfCopied() })
	require.Less(s.T, len(arrived), len(names), "the cut has to interrupt a transfer")
	for _, name := range arrived {
		s.T.Logf("the transfer of %s was complete before the cut", name)
		s.want[name] = append(s.want[name], inFlight[name]...)
	}
}

// run runs a volume command, and returns its output and when it began.
func (s *measuredSite) run(args ...string) (transcript, time.Time) {
	s.T.Helper()
	began := time.Now()
	output := runProgram(s.Sites, nil, args...)
	fmt.Printf("%s  volume %s took %.2f s\n", time.Now().Format(time.TimeOnly), strings.Join(args, " "),
		output.end().Sub(began).Seconds())
	if *showsOutput {
		fmt.Print(output.since(began))
	}
	s.T.Cleanup(func() {
		if s.T.Failed() && !*showsOutput {
			s.T.Logf("volume %s printed:\n%s", args[0], output.since(began))
		}
	})
	return output, began
}

func (s *measuredSite) requireMoved(to *drtest.Site) {
	s.T.Helper()
	s.forEach(4, func(name string) { require.True(s.T, to.IsMountable(name), name) })
	s.runClient(to, "check", s.want)
}

// loseSite protects 200 volumes, and loses east while three of them are being copied.
func (s *measuredSite) loseSite() {
	s.protectSite()
	s.cutDuringTransfer(s.names[0], s.names[77], s.names[155])
}

func (s *measuredSite) forceSite() forcedFailover {
	s.loseSite()
	limit, err := s.Toolboxes[1].LimitMemory(toolboxMemory)
	require.NoError(s.T, err)
	output, began := s.run("failover", "east", "west", "-A", "--force", "--yes")
	s.requireMoved(s.West)
	ready := volume.Filter(output, func(line outputLine) bool {
		return strings.Contains(line.text, " ready in west")
	})
	require.NotEmpty(s.T, ready)
	memory, err := limit.Peak()
	require.NoError(s.T, err)
	return forcedFailover{first: ready[0].at.Sub(began), end: output.end().Sub(began), memory: memory}
}

// loseLarge protects a volume of 2 GiB, and loses east while it is being copied.
func (s *measuredSite) loseLarge() {
	s.protectLarge()
	// Without a second transfer, Ceph would roll back to an empty image, which differs in every object.
	s.keep(intoChunks(s.names, "second", changedChunks, chunkSize))
	s.Mirror(s.East, s.West, measuredName)
	s.cutDuringTransfer(measuredName)
	// The plugin would wait for the next report, which comes at a random moment within 30 seconds.
	s.awaitReports(s.West)
}

func (s *measuredSite) forceHalfCopied() forcedFailover {
	s.loseLarge()
	output, began := s.run("failover", "east", "west", "-A", "--force", "--yes")
	s.requireMoved(s.West)
	return forcedFailover{end: output.end().Sub(began)}
}

// spoilLarge protects a volume of 2 GiB, keeps a recovery point, and then mirrors 1,280 writes of 16 KiB. It returns
// the time of the point, and those writes.
func (s *measuredSite) spoilLarge() (point time.Time, scattered []patch) {
	s.protectLarge()
	point = s.keepPoint(measuredName)
	for n := range 1280 {
		scattered = append(scattered, patch{"bad", n%largeChunks*chunkSize + n%251*(16<<10), 16 << 10})
	}
	s.runClient(s.East, "write", changeSet{measuredName: scattered})
	s.Mirror(s.East, s.West, measuredName)
	return point, scattered
}

func (s *measuredSite) goBack() forcedFailover {
	point, _ := s.spoilLarge()
	before := s.allocated(s.West)
	output, began := s.run("failover", "east", "west", measuredName, "--force", "--yes",
		"--as-of="+point.Format(time.RFC3339))
	growth := s.allocated(s.West) - before
	s.requireMoved(s.West)
	return forcedFailover{end: output.end().Sub(began), growth: growth}
}

// keepPoint gives west a recovery point of the present data, as the agent would, and returns its time.
func (s *measuredSite) keepPoint(name string) time.Time {
	at := rbd.ParseTime(s.East.Image(name).Newest().Timestamp)
	// Each snapshot of a copy has the data of the transfer before.
	s.Mirror(s.East, s.West, name)
	point := records.Point{
		Volume: drtest.ImageOf(name), Namespace: "shop",
		Image: points.ImageName(drtest.ImageOf(name), at), Time: at,
	}
	var err error
	point.Kept, err = s.West.Pool().
		Keep(s.T.Context(), drtest.ImageOf(name), s.West.Image(name).Newest().ID, point.Image)
	require.NoError(s.T, err)
	require.NoError(s.T, records.Points.Put(s.T.Context(), s.West.SideOf(name), point.Image, point))
	return at
}

// allocated returns the bytes that BlueStore uses for objects. Unlike the figures of ceph df, they are always current.
func (s *measuredSite) allocated(in *drtest.Site) int64 {
	out, err := in.Run(s.T.Context(), nil, "ceph", "tell", "osd.0", "perf", "dump", "bluestore")
	require.NoError(s.T, err)
	var counters struct{ Bluestore struct{ Allocated int64 } }
	require.NoError(s.T, json.Unmarshal(out, &counters))
	require.Positive(s.T, counters.Bluestore.Allocated)
	return counters.Bluestore.Allocated
}

// moveSite returns the times of a planned failover of 200 volumes, and of the way back by hand. That makes the same
// changes in Ceph for as many volumes at a time, from processes that are already connected, but doesn't check anything.
func (s *measuredSite) moveSite() (measured, byHand time.Duration) {
	s.protectSite()
	s.awaitReports(s.West)
	s.keep(intoChunks(s.names, "second", 1, 4<<10))
	output, began := s.run("failover", "east", "west", "-A", "--yes")
	measured = output.end().Sub(began)
	s.requireMoved(s.West)

	s.awaitReports(s.East)
	last := intoChunks(s.names, "third", 1, 4<<10)
	s.runClient(s.West, "write", last)
	for name, list := range last {
		s.want[name] = append(s.want[name], list...)
	}
	began = time.Now()
	for _, action := range []string{"snapshot", "demote"} {
		s.forEach(volume.MaxParallel, func(name string) {
			require.NoError(s.T, s.West.Pool().Mirror(s.T.Context(), action, drtest.ImageOf(name)))
		})
		s.forEach(volume.MaxParallel, func(name string) {
			sent := s.West.Image(name).Newest().ID
			s.Await(name+" has arrived", func() bool { return s.East.Image(name).HasReceived(sent) })
		})
	}
	s.forEach(volume.MaxParallel, func(name string) {
		pool := s.East.Pool()
		require.NoError(s.T, pool.Mirror(s.T.Context(), "promote", drtest.ImageOf(name)))
		require.NoError(s.T, pool.Schedule(s.T.Context(), "add", drtest.ImageOf(name), "2d", rbd.CommonStartTime))
	})
	byHand = time.Since(began)
	s.requireMoved(s.East)
	return measured, byHand
}

// loseEast cuts the link, and lets east's API server refuse the plugin's connections.
func loseEast(w *pluginsites.Sites) {
	w.T.Helper()
	require.NoError(w.T, w.Link.Cut(w.T.Context()))
	w.RefuseConnectionsToEast(w.Kubeconfig)
}

// markBound does what the PV controller would do for a PVC and the PV of the volume with the same name. It takes a
// name as ClaimNamed does.
func markBound(s *drtest.Site, name string) {
	s.T.Helper()
	claim := drtest.Get(s, drtest.ClaimNamed(name))
	name = claim.Name
	s.EditVolume(name, func(pv *corev1.PersistentVolume) { pv.Spec.ClaimRef.UID = claim.UID })
	s.Bind(name)
	claim.Status.Phase = corev1.ClaimBound
	require.NoError(s.T, s.Admin.Status().Update(s.T.Context(), claim))
}

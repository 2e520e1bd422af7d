//go:build linux

package drtest

import (
	_ "embed"
	"encoding/json"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

//go:embed testdata/site.py
var siteScript string

var disasterBaseline = flag.String("disaster-baseline", "",
	"the absolute path of the plugin with which TestDowntime compares forced failovers")

const (
	siteNamespaces, volumesPerNamespace = 20, 10
	// chunkSize is the size of an object.
	chunkSize = 4 << 20
	// largeChunks make 2 GiB.
	largeChunks = 512
)

// measureDisasters adds the cases of TestDowntime that run with Ceph's default timeouts. Each build gets new clusters.
func measureDisasters(t *testing.T, results *downtimeResults) {
	t.Helper()
	withEachBuild := func(name string, do func(s *measuredSite, isBaseline bool)) {
		t.Run(name, func(t *testing.T) {
			t.Run("this build", func(t *testing.T) { do(newMeasuredSite(t, *measuredProgram), false) })
			if *disasterBaseline != "" {
				t.Run("baseline", func(t *testing.T) { do(newMeasuredSite(t, *disasterBaseline), true) })
			}
		})
	}
	withEachBuild("forced-200", func(s *measuredSite, isBaseline bool) {
		first, end, memory := s.forceSite(isBaseline)
		results.add("forced-200: until the command ends", end, isBaseline, 0.15)
		results.add("forced-200: until the first namespace is ready", first, isBaseline, 0.1)
		if !isBaseline {
			results.notes = append(results.notes, fmt.Sprintf("forced-200: the toolbox was limited to %s, and used %s",
				measure.Mebibytes(toolboxMemory), measure.Mebibytes(int64(memory))))
		}
	})
	withEachBuild("half-copied-2GiB", func(s *measuredSite, isBaseline bool) {
		results.add("half-copied-2GiB: until the command ends", s.forceHalfCopied(), isBaseline, 0.35)
	})
	var growth int64
	withEachBuild("as-of-2GiB", func(s *measuredSite, isBaseline bool) {
		if !isBaseline {
			growth = s.goBack()
			results.notes = append(results.notes, "as-of-2GiB: the pool grew by "+measure.Mebibytes(growth))
			return
		}
		reference := s.goBack()
		results.notes = append(results.notes, "as-of-2GiB: with the baseline, it grew by "+measure.Mebibytes(reference))
		results.CheckLimit("as-of-2GiB: growth of the pool", float64(growth)/float64(reference), 0.1, "")
	})
	t.Run("planned-200", func(t *testing.T) {
		measured, byHand := newMeasuredSite(t, *measuredProgram).moveSite()
		results.comparisons = append(results.comparisons, comparison{
			what: "planned-200: until the command ends", measured: []time.Duration{measured},
			referenceName: "by hand", reference: []time.Duration{byHand}, limit: 3,
		})
	})
}

// add enters the time of the measured program, or after that the time of the baseline.
func (r *downtimeResults) add(what string, took time.Duration, isBaseline bool, limit float64) {
	i := slices.IndexFunc(r.comparisons, func(c comparison) bool { return c.what == what })
	switch {
	case !isBaseline:
		r.comparisons = append(r.comparisons,
			comparison{what: what, measured: []time.Duration{took}, referenceName: "baseline", limit: limit})
	case i >= 0:
		r.comparisons[i].reference = []time.Duration{took}
	}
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
	*programWorld

	program string
	names   []string
	// want has the writes that the volumes must have after a failover.
	want changeSet
}

func newMeasuredSite(t *testing.T, program string) *measuredSite {
	t.Helper()
	w := newProgramWorld(t, plainceph.StartWithDefaults)
	return &measuredSite{programWorld: w, program: program, want: changeSet{}}
}

// forEach calls the function for a limited number of volumes at a time.
func (s *measuredSite) forEach(limit int, do func(name string)) {
	slots := make(chan struct{}, limit)
	together(s.t, s.names, func(name string) {
		slots <- struct{}{}
		defer func() { <-slots }()
		do(name)
	})
}

func (s *measuredSite) runClient(in *site, verb string, all changeSet) {
	s.t.Helper()
	byImage := map[string][]patch{}
	for name, list := range all {
		byImage[imageOf(name)] = list
	}
	_, err := in.Run(s.t.Context(), []byte(encode(byImage)), "python3", "-c", siteScript, verb, plainceph.Pool)
	require.NoError(s.t, err)
}

// keep makes writes in east that have to survive.
func (s *measuredSite) keep(all changeSet) {
	s.runClient(s.east, "write", all)
	for name, list := range all {
		s.want[name] = append(s.want[name], list...)
	}
}

// protectSite protects 200 volumes of 16 MiB, each with 256 KiB of data in each of its objects.
func (s *measuredSite) protectSite() {
	s.east.capacity = "16Mi"
	claims := map[string]string{}
	for n := range siteNamespaces {
		namespace := fmt.Sprintf("team%02d", n)
		for _, in := range []*site{s.east, s.west} {
			in.add(&corev1.Namespace{Name: namespace})
		}
		for v := range volumesPerNamespace {
			name := fmt.Sprintf("v%02d%d", n, v)
			s.names, claims[name] = append(s.names, name), namespace+"/"+name
		}
	}
	s.forEach(4, func(name string) { s.east.provision(claims[name], name, "--size=16M", "--object-size=4M") })
	s.keep(intoChunks(s.names, "first", 4, 256<<10))
	s.protect(claims)
}

// protectLarge protects a volume that has 2 GiB of data.
func (s *measuredSite) protectLarge() {
	s.east.capacity, s.names = "2Gi", []string{measuredName}
	s.east.provision(measuredName, measuredName, "--size=2G", "--object-size=4M")
	s.keep(intoChunks(s.names, "first", largeChunks, chunkSize))
	s.protect(map[string]string{measuredName: measuredName})
}

// protect takes the names of the PVCs by the short names of their volumes.
func (s *measuredSite) protect(claims map[string]string) {
	s.forEach(4, func(name string) { s.east.markBound(claims[name]) })
	s.run("protect", "east", "west", "-A", "--interval=1d")
	s.forEach(4, func(name string) { s.west.markBound(claims[name]) })
}

// awaitReports waits until rbd-mirror has reported the time of each copy, as it has in a cluster that has been running.
func (s *measuredSite) awaitReports(in *site) {
	s.forEach(4, func(name string) {
		s.await("rbd-mirror reports on "+name, func() bool {
			i := in.image(name)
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
	s.awaitReports(s.west)
	inFlight := intoChunks(names, "lost", min(5, len(s.want[names[0]])), chunkSize)
	s.runClient(s.east, "write", inFlight)
	require.NoError(s.t, s.link.Slow(s.t.Context()))
	together(s.t, names, func(name string) {
		// Without the flag, a snapshot would fail if another transfer has already filled the link.
		s.east.snapshot(name, "--skip-quiesce")
		s.await(name+" is being copied", func() bool { return s.west.image(name).IsHalfCopied() })
	})
	s.loseEast()
	arrived := volume.Filter(names, func(name string) bool { return !s.west.image(name).IsHalfCopied() })
	require.Less(s.t, len(arrived), len(names), "the cut has to interrupt a transfer")
	for _, name := range arrived {
		s.t.Logf("the transfer of %s was complete before the cut", name)
		s.want[name] = append(s.want[name], inFlight[name]...)
	}
}

// run runs a volume command, and returns its output and when it began.
func (s *measuredSite) run(args ...string) (transcript, time.Time) {
	s.t.Helper()
	began := time.Now()
	output := s.runProgram(s.program, nil, args...)
	fmt.Printf("%s  %s: volume %s took %.2f s\n", time.Now().Format(time.TimeOnly), s.program, strings.Join(args, " "),
		output.end().Sub(began).Seconds())
	if *showsOutput {
		fmt.Print(output.since(began))
	}
	s.t.Cleanup(func() {
		if s.t.Failed() && !*showsOutput {
			s.t.Logf("volume %s printed:\n%s", args[0], output.since(began))
		}
	})
	return output, began
}

func (s *measuredSite) requireMoved(to *site) {
	s.t.Helper()
	s.forEach(4, func(name string) { require.True(s.t, to.isMountable(name), name) })
	s.runClient(to, "check", s.want)
}

// forceSite returns the times until the first namespace is ready and until the command ends, and the most memory that
// the toolbox has used. The baseline doesn't name namespaces, so its first "primary in west" counts instead.
func (s *measuredSite) forceSite(isBaseline bool) (first, end time.Duration, memory int) {
	s.protectSite()
	s.cutDuringTransfer(s.names[0], s.names[77], s.names[155])
	limit, err := s.toolboxes[1].LimitMemory(toolboxMemory)
	require.NoError(s.t, err)
	output, began := s.run("failover", "east", "west", "-A", "--force", "--yes")
	s.requireMoved(s.west)
	sign := " is ready in west"
	if isBaseline {
		sign = "primary in west"
	}
	ready := volume.Filter(output, func(line outputLine) bool { return strings.Contains(line.text, sign) })
	require.NotEmpty(s.t, ready)
	if !isBaseline {
		require.Len(s.t, ready, siteNamespaces)
	}
	memory, err = limit.Peak()
	require.NoError(s.t, err)
	return ready[0].at.Sub(began), output.end().Sub(began), memory
}

func (s *measuredSite) forceHalfCopied() time.Duration {
	s.protectLarge()
	// Without a second transfer, Ceph would roll back to an empty image, which differs in every object.
	s.keep(intoChunks(s.names, "second", 5, chunkSize))
	s.mirror(s.east, s.west, measuredName)
	s.cutDuringTransfer(measuredName)
	// Either build would wait for the next report, which comes at a random moment within 30 seconds.
	s.awaitReports(s.west)
	output, began := s.run("failover", "east", "west", "-A", "--force", "--yes")
	s.requireMoved(s.west)
	return output.end().Sub(began)
}

// goBack returns by how many bytes west's pool grows when 1,280 writes of 16 KiB are undone.
func (s *measuredSite) goBack() int64 {
	s.protectLarge()
	point := s.keepPoint(measuredName)
	var scattered []patch
	for n := range 1280 {
		scattered = append(scattered, patch{"bad", n%largeChunks*chunkSize + n%251*(16<<10), 16 << 10})
	}
	s.runClient(s.east, "write", changeSet{measuredName: scattered})
	s.mirror(s.east, s.west, measuredName)
	before := s.allocated(s.west)
	s.run("failover", "east", "west", measuredName, "--force", "--yes", "--as-of="+point.Format(time.RFC3339))
	growth := s.allocated(s.west) - before
	s.requireMoved(s.west)
	return growth
}

// keepPoint gives west a recovery point of the present data, as the agent would, and returns its time.
func (s *measuredSite) keepPoint(name string) time.Time {
	at := rbd.ParseTime(s.east.image(name).Newest().Timestamp)
	// Each snapshot of a copy has the data of the transfer before.
	s.mirror(s.east, s.west, name)
	point := records.Point{
		Volume: imageOf(name), Namespace: "shop",
		Image: points.ImageName(imageOf(name), at), Time: at,
	}
	var err error
	point.Kept, err = s.west.pool().Keep(s.t.Context(), imageOf(name), s.west.image(name).Newest().ID, point.Image)
	require.NoError(s.t, err)
	require.NoError(s.t, records.Points.Put(s.t.Context(), s.west.sideOf(name), point.Image, point))
	return at
}

// allocated returns the bytes that BlueStore uses for objects. Unlike the figures of ceph df, they are always current.
func (s *measuredSite) allocated(in *site) int64 {
	out, err := in.Run(s.t.Context(), nil, "ceph", "tell", "osd.0", "perf", "dump", "bluestore")
	require.NoError(s.t, err)
	var counters struct{ Bluestore struct{ Allocated int64 } }
	require.NoError(s.t, json.Unmarshal(out, &counters))
	require.Positive(s.t, counters.Bluestore.Allocated)
	return counters.Bluestore.Allocated
}

// moveSite returns the times of a planned failover of 200 volumes, and of the way back by hand. That makes the same
// changes in Ceph for as many volumes at a time, from processes that are already connected, but doesn't check anything.
func (s *measuredSite) moveSite() (measured, byHand time.Duration) {
	s.protectSite()
	s.awaitReports(s.west)
	s.keep(intoChunks(s.names, "second", 1, 4<<10))
	output, began := s.run("failover", "east", "west", "-A", "--yes")
	measured = output.end().Sub(began)
	s.requireMoved(s.west)

	s.awaitReports(s.east)
	last := intoChunks(s.names, "third", 1, 4<<10)
	s.runClient(s.west, "write", last)
	for name, list := range last {
		s.want[name] = append(s.want[name], list...)
	}
	began = time.Now()
	for _, action := range []string{"snapshot", "demote"} {
		s.forEach(volume.MaxParallel, func(name string) {
			require.NoError(s.t, s.west.pool().Mirror(s.t.Context(), action, imageOf(name)))
		})
		s.forEach(volume.MaxParallel, func(name string) {
			sent := s.west.image(name).Newest().ID
			s.await(name+" has arrived", func() bool { return s.east.image(name).HasReceived(sent) })
		})
	}
	s.forEach(volume.MaxParallel, func(name string) {
		pool := s.east.pool()
		require.NoError(s.t, pool.Mirror(s.t.Context(), "promote", imageOf(name)))
		require.NoError(s.t, pool.Schedule(s.t.Context(), "add", imageOf(name), "2d", rbd.CommonStartTime))
	})
	byHand = time.Since(began)
	s.requireMoved(s.east)
	return measured, byHand
}

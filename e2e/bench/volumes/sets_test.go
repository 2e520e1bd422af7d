//go:build linux

package volumes

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/agent"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/pluginsites"
)

var (
	setVolumes = flag.Int("set-volumes", 200, "the number of volumes in sets-200, which is a multiple of 5")
	setParts   = flag.String("set-parts", "between,during,running", "the parts of sets-200 that are measured")
)

const (
	volumesPerGroup, pointsPerVolume = 5, 2
	// smallChange is the number of bytes that change in a volume between two sets.
	smallChange = 256 << 10

	// These are the highest ratios to the work by hand, and to the same site without sets.
	setFailoverLimit, setAgeLimit, setPauseLimit = 1.5, 1.3, 2.2
)

// groupedSite is a site whose volumes are all in consistency groups.
type groupedSite struct {
	*measuredSite

	results *downtimeResults
	// groups has the short names of the members of each group, in the order of namespaceOf.
	groups         [][]string
	ofEast, ofWest *agent.Agent
	// days counts the sets that takeSets has asked for.
	days int
}

func namespaceOf(group int) string { return fmt.Sprintf("team%02d", group) }

// measureSets is the case sets-200. It prepares the volumes once, and starts each measurement from a checkpoint.
func measureSets(t *testing.T, results *downtimeResults) {
	t.Helper()
	require.True(t, *setVolumes > 0 && *setVolumes%volumesPerGroup == 0, "the number of volumes is a multiple of 5")
	s := &groupedSite{measuredSite: newMeasuredSite(t), results: results}
	s.protectGroups()
	s.keepPoints()
	idle := s.Save("idle")
	isSelected := func(part string) bool { return slices.Contains(strings.Split(*setParts, ","), part) }

	var ahead pluginsites.Checkpoint
	if isSelected("during") {
		s.takeSetThatStaysInEast()
		ahead = s.Save("ahead")
	}
	if isSelected("between") {
		s.compareFailovers("a cut between transfers", func() []promotion { return s.cutBetweenTransfers(idle) })
	}
	if isSelected("during") {
		s.compareFailovers("a cut during all transfers", func() []promotion { return s.cutDuringTransfers(ahead) })
	}
	if isSelected("running") {
		idle.Restore()
		s.startMirrors()
		s.compareRunning()
	}
}

func (s *groupedSite) logf(format string, args ...any) {
	fmt.Printf("%s  %s\n", time.Now().Format(time.TimeOnly), fmt.Sprintf(format, args...))
}

// protectGroups protects the volumes with an interval of a day, so that only the benchmark decides when they get sets.
func (s *groupedSite) protectGroups() {
	definition, err := os.ReadFile("../../../manifests/chart/files/rook-clusterset.io_standbyclaims.yaml")
	require.NoError(s.T, err)
	for _, in := range []*drtest.Site{s.East, s.West} {
		require.NoError(s.T, v1alpha1.AddToScheme(in.Admin.Scheme()))
		in.Apply(string(definition))
	}
	s.protectNamespaces(*setVolumes/volumesPerGroup, volumesPerGroup, metav1.ObjectMeta{
		Labels: map[string]string{v1alpha1.ProtectLabel: "true"},
	})
	s.groups = slices.Collect(slices.Chunk(s.names, volumesPerGroup))
	s.startAgents()
}

// startAgents gives each agent two processes of the script to itself, as it has in its pod.
func (s *groupedSite) startAgents() {
	start := func(local, peer *drtest.Site) *agent.Agent {
		a := s.NewAgent(local, peer).Agent
		a.Local = rbd.NewSession(local.Ceph.(drtest.RealCeph).Stream).Call
		a.Peer = rbd.NewSession(peer.Ceph.(drtest.RealCeph).Stream).Call
		return a
	}
	s.ofEast, s.ofWest = start(s.East, s.West), start(s.West, s.East)
}

// round only logs what has failed, because an agent tries again.
func (s *groupedSite) round(a *agent.Agent) agent.Report {
	report, err := a.Round(s.T.Context())
	for _, err := range []error{err, report.Err, report.PeerErr} {
		if err != nil {
			s.logf("a round in %s has failed: %.500v", a.Namespace, err)
		}
	}
	return report
}

// annotate sets an annotation of all namespaces in a site, or removes it if the value is empty.
func (s *groupedSite) annotate(in *drtest.Site, key, value string) {
	for n := range s.groups {
		namespace := drtest.Get(in, &corev1.Namespace{Name: namespaceOf(n)})
		if metav1.SetMetaDataAnnotation(&namespace.ObjectMeta, key, value); value == "" {
			delete(namespace.Annotations, key)
		}
		require.NoError(s.T, in.Admin.Update(s.T.Context(), namespace))
	}
}

// awaitEach waits until the condition has held for each of the volumes.
func (s *groupedSite) awaitEach(what string, names []string, isDone func(name string) bool) {
	s.Await(what, func() bool {
		for len(names) > 0 && isDone(names[0]) {
			names = names[1:]
		}
		return len(names) == 0
	})
}

// takeSets tells east's agent that another day has passed, and waits until each group has got its set.
func (s *groupedSite) takeSets() {
	var firstMembers []string
	before := map[string]uint64{}
	for _, members := range s.groups {
		firstMembers, before[members[0]] = append(firstMembers, members[0]), s.East.Image(members[0]).Newest().ID
	}
	s.days++
	now := time.Now().Add(time.Duration(s.days) * 24 * time.Hour)
	s.awaitEach("each group has got a set", firstMembers, func(name string) bool {
		require.NoError(s.T, s.ofEast.TakeSets(s.T.Context(), now))
		return s.East.Image(name).Newest().ID != before[name]
	})
}

// keepPoints mirrors sets until west's agent has made enough of them recovery points, and then holds those.
func (s *groupedSite) keepPoints() {
	s.annotate(s.West, v1alpha1.RecoveryPointsAnnotation, fmt.Sprint(pointsPerVolume, "x1s"))
	s.round(s.ofEast)
	s.round(s.ofWest)
	hasPoints := func(v agent.VolumeStatus) bool { return len(v.Points.Points) >= pointsPerVolume }
	ready := 0
	for set := 1; ready < len(s.names) && set <= pointsPerVolume+4; set++ {
		s.keep(intoChunks(s.names, fmt.Sprint("set ", set), 1, smallChange))
		s.takeSets()
		s.awaitEach("the sets have arrived", s.names, func(name string) bool { return !s.East.Image(name).IsAwaited })
		s.round(s.ofEast)
		ready = len(volume.Filter(s.round(s.ofWest).Volumes, hasPoints))
		s.logf("after set %d, %d volumes have their recovery points", set, ready)
	}
	s.results.Check(ready == len(s.names),
		fmt.Sprintf("sets-200: %d of %d volumes have %d recovery points", ready, len(s.names), pointsPerVolume))
	s.annotate(s.West, v1alpha1.RecoveryPointsAnnotation, "hold")
}

func (s *groupedSite) startMirrors() {
	for _, toolbox := range s.Toolboxes {
		require.NoError(s.T, toolbox.StartMirror(s.T.Context()))
	}
}

// compareFailovers measures the plugin and the work by hand. cut prepares each of them, and returns the work by hand.
func (s *groupedSite) compareFailovers(what string, cut func() []promotion) {
	cut()
	// Without --accept, any doubt stops the command.
	output, began := s.run("failover", "east", "west", "-A", "--force", "--yes")
	s.requireMoved(s.West)
	byHand := slices.Max(s.promoteByHand(cut(), true))
	s.logf("the failover by hand took %.2f s", byHand.Seconds())
	s.results.add("sets-200: a forced failover after "+what, output.end().Sub(began), byHand, setFailoverLimit)
}

func (s *groupedSite) cutBetweenTransfers(idle pluginsites.Checkpoint) (all []promotion) {
	idle.Restore()
	s.startMirrors()
	s.logf("returned to the checkpoint")
	s.awaitReports(s.West)
	loseEast(s.Sites)
	for _, name := range s.names {
		all = append(all, promotion{Image: drtest.ImageOf(name)})
	}
	return all
}

// lostWrites returns the writes of the set that the cut interrupts. The first member of each group changes little, so
// that it can be ahead of the others.
func (s *groupedSite) lostWrites() changeSet {
	lost := intoChunks(s.names, "lost", 1, chunkSize)
	for _, members := range s.groups {
		lost[members[0]][0].Length = smallChange
	}
	return lost
}

// takeSetThatStaysInEast needs rbd-mirror to be stopped.
func (s *groupedSite) takeSetThatStaysInEast() {
	s.runClient(s.East, "write", s.lostWrites())
	s.takeSets()
}

// cutDuringTransfers loses east when all volumes have begun to receive the next set, and some of them have finished.
func (s *groupedSite) cutDuringTransfers(ahead pluginsites.Checkpoint) (all []promotion) {
	ahead.Restore()
	next := map[string]uint64{}
	for _, name := range s.names {
		next[name] = s.East.Image(name).Newest().ID
	}
	// At this rate, the whole set would take minutes.
	require.NoError(s.T, s.Link.(*plainceph.Pair).Limit(s.T.Context(), max(4, len(s.names)/10)))
	s.startMirrors()
	s.logf("returned to the checkpoint")
	s.awaitEach("all transfers have begun", s.names, func(name string) bool {
		i := s.West.Image(name)
		return i.Report.State == rbd.Replaying && (i.IsHalfCopied() || i.HasReceived(next[name]))
	})
	hasArrived := func(name string) bool { return s.West.Image(name).HasReceived(next[name]) }
	s.Await("a transfer is complete", func() bool { return slices.ContainsFunc(s.names, hasArrived) })
	loseEast(s.Sites)

	lost, arrived := s.lostWrites(), 0
	for n, members := range s.groups {
		isInTransfer := false
		for _, name := range members {
			// Whether it is complete or not, the newest snapshot has the set before the one that it was created for.
			image := s.West.Image(name)
			p := promotion{Image: drtest.ImageOf(name), Snapshot: image.Newest().ID, Clones: true}
			p.Source = p.Image
			if image.IsHalfCopied() {
				// Ceph's rollback undoes the lost writes, and also those of the last complete transfer.
				p.Ranges, isInTransfer = []patch{{Length: smallChange}}, true
			} else {
				p.Ranges = lost[name]
				arrived++
			}
			all = append(all, p)
		}
		require.True(s.T, isInTransfer, "the cut has to interrupt a transfer of %s", namespaceOf(n))
	}
	s.results.notef("sets-200: at a cut during all transfers, %d volumes had the next set, and %d were half-copied",
		arrived, len(s.names)-arrived)
	return all
}

package drtest

import (
	"slices"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

// testGroup is a consistency group in the namespace shop. The test decides when it gets sets and scheduled snapshots.
type testGroup struct {
	*agents

	names []string
	// primary and standby are east's and west's agent, until a test swaps them.
	primary, standby *testAgent
	// day counts the sets that have been due.
	day int64
}

// instant is the data of all volumes by their names.
type instant map[string]content

// withGroup protects new volumes, and lets east's namespace ask for a group. With real Ceph, the interval is so long
// that the mgr takes no snapshots.
func (w *world) withGroup(names ...string) *testGroup {
	w.t.Helper()
	interval := "5m"
	if w.model == nil {
		interval = "1d"
	}
	return w.withVolumes(names...).makeGroup(interval, names...)
}

func (w *world) makeGroup(interval string, names ...string) *testGroup {
	w.t.Helper()
	w.command().must(protectEvery(interval))
	g := &testGroup{agents: w.startAgents(), names: names}
	g.primary, g.standby = g.ofEast, g.ofWest
	w.east.askForGroup("true")
	for _, name := range names {
		g.await(name, status.Protected)
	}
	g.round()
	return g
}

// askForGroup sets the annotation of the namespace shop, or removes it if value is empty.
func (s *site) askForGroup(value string) {
	s.t.Helper()
	s.editNamespace(func(namespace *corev1.Namespace) {
		metav1.SetMetaDataAnnotation(&namespace.ObjectMeta, v1alpha1.ConsistencyGroupAnnotation, value)
		if value == "" {
			delete(namespace.Annotations, v1alpha1.ConsistencyGroupAnnotation)
		}
	})
}

// takeSet tells the primary's agent that it is 20 seconds before the next midnight, when every interval has a set due.
func (g *testGroup) takeSet() error {
	g.day++
	return g.primary.TakeSets(g.t.Context(), time.Unix(g.day*24*60*60-20, 0))
}

func (g *testGroup) writeAll(label string) instant {
	g.t.Helper()
	written := instant{}
	for _, name := range g.names {
		written[name] = g.primary.site.write(name, label)
	}
	return written
}

// mirrorAll stands for the scheduled snapshots, and waits until they have arrived.
func (g *testGroup) mirrorAll(names ...string) {
	g.t.Helper()
	together(g.t, names, func(name string) { g.mirror(g.primary.site, g.standby.site, name) })
}

// interval takes a set, and mirrors newer data with the scheduled snapshots. It returns the data of both.
func (g *testGroup) interval(label string) (inSet, newest instant) {
	g.t.Helper()
	inSet = g.writeAll(label)
	require.NoError(g.t, g.takeSet())
	newest = g.writeAll("after " + label)
	g.mirrorAll(g.names...)
	g.round()
	return inSet, newest
}

// newestSet returns the time of the set that volume status shows, or zero.
func (g *testGroup) newestSet() time.Time {
	g.t.Helper()
	found := g.command().status()[g.names[0]].Group
	require.NotNil(g.t, found)
	return found.NewestSet
}

func (s *site) requireInstant(want instant, about string) {
	s.t.Helper()
	for name, data := range want {
		requireData(s.t, data, s.read(name), about+" of "+name)
	}
}

// join adds a volume to the group, and runs rounds until it has its first copy.
func (g *testGroup) join(name string) {
	g.t.Helper()
	g.withVolumes(name).command(name).must(protectEvery("5m"))
	g.names = append(slices.Clone(g.names), name)
	g.round()
}

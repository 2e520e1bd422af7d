package drtest

import (
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

// Group is a consistency group in the namespace shop. The test decides when it gets sets and scheduled snapshots.
type Group struct {
	*Agents

	Names []string
	// Primary and Standby are east's and west's agent, until a test swaps them.
	Primary, Standby *Agent
	// Day counts the sets that have been due.
	Day int64
}

// Instant is the data of all volumes by their names.
type Instant map[string]Content

// WithGroup protects new volumes, and lets east's namespace ask for a group. With real Ceph, the interval is so long
// that the mgr takes no snapshots.
func (w *World) WithGroup(names ...string) *Group {
	w.T.Helper()
	interval := "5m"
	if w.Model == nil {
		interval = "1d"
	}
	return w.WithVolumes(names...).makeGroup(interval, names...)
}

func (w *World) makeGroup(interval string, names ...string) *Group {
	w.T.Helper()
	w.Command().Must(ProtectEvery(interval))
	g := &Group{Agents: w.StartAgents(), Names: names}
	g.Primary, g.Standby = g.OfEast, g.OfWest
	w.East.AskForGroup("true")
	for _, name := range names {
		g.Await(name, status.Protected)
	}
	g.Round()
	return g
}

// AskForGroup sets the annotation of the namespace shop, or removes it if value is empty.
func (s *Site) AskForGroup(value string) {
	s.T.Helper()
	s.EditNamespace(func(namespace *corev1.Namespace) {
		metav1.SetMetaDataAnnotation(&namespace.ObjectMeta, v1alpha1.ConsistencyGroupAnnotation, value)
		if value == "" {
			delete(namespace.Annotations, v1alpha1.ConsistencyGroupAnnotation)
		}
	})
}

// TakeSet tells the primary's agent that it is 20 seconds before the next midnight, when every interval has a set due.
func (g *Group) TakeSet() error {
	g.Day++
	return g.Primary.TakeSets(g.T.Context(), time.Unix(g.Day*24*60*60-20, 0))
}

// WriteAll writes to each volume of the group in its primary site, and returns the new data.
func (g *Group) WriteAll(label string) Instant {
	g.T.Helper()
	written := Instant{}
	for _, name := range g.Names {
		written[name] = g.Primary.Site.Write(name, label)
	}
	return written
}

// MirrorAll stands for the scheduled snapshots, and waits until they have arrived.
func (g *Group) MirrorAll(names ...string) {
	g.T.Helper()
	Together(g.T, names, func(name string) { g.Mirror(g.Primary.Site, g.Standby.Site, name) })
}

// Interval takes a set, and mirrors newer data with the scheduled snapshots. It returns the data of both.
func (g *Group) Interval(label string) (inSet, newest Instant) {
	g.T.Helper()
	inSet = g.WriteAll(label)
	require.NoError(g.T, g.TakeSet())
	newest = g.WriteAll("after " + label)
	g.MirrorAll(g.Names...)
	g.Round()
	return inSet, newest
}

// RequireInstant requires that all volumes have the data of one instant.
func (s *Site) RequireInstant(want Instant, about string) {
	s.T.Helper()
	for name, data := range want {
		RequireData(s.T, data, s.Read(name), about+" of "+name)
	}
}

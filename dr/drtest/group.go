package drtest

import (
	"slices"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

// Group is a consistency group in the namespace shop. The test decides when it gets sets.
type Group struct {
	*Agents

	Names []string
	// Primary and Standby are east's and west's agent, until a test swaps them.
	Primary, Standby *Agent
	// IsPrimaryStopped keeps Pass from running that agent.
	IsPrimaryStopped bool
	// Day counts the sets that have been due.
	Day int64
}

// Instant is the data of all volumes by their names.
type Instant map[string]Content

// WithGroup protects new volumes, which are a group without any annotation. With real Ceph, the interval is so long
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
	g := &Group{Agents: w.WithDefaults().StartAgents(), Names: names}
	g.Primary, g.Standby = g.OfEast, g.OfWest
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

// TakeSet tells the primary's agent that another day has passed, so that a set is due. It may still wait for a member.
func (g *Group) TakeSet() error {
	g.Day++
	return g.Primary.TakeSets(g.T.Context(), time.Now().Add(time.Duration(g.Day)*24*time.Hour))
}

// MustTakeSet repeats TakeSet until the group has got a set.
func (g *Group) MustTakeSet() {
	g.T.Helper()
	site := g.Primary.Site
	before := site.Image(g.Names[0]).Newest()
	time.Sleep(time.Until(rbd.ParseTime(before.Timestamp).Add(2 * time.Second)))
	g.World.Await("the agent has taken a set", func() bool {
		require.NoError(g.T, g.TakeSet())
		return site.Image(g.Names[0]).Newest().ID != before.ID
	})
}

// AwaitCopies waits until the newest snapshots of these volumes have arrived.
func (g *Group) AwaitCopies(names ...string) {
	g.T.Helper()
	for _, name := range names {
		newest := g.Primary.Site.Image(name).Newest().ID
		g.World.Await(name+" has arrived", func() bool { return g.Standby.Site.Image(name).HasReceived(newest) })
	}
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

// MirrorAll takes ordinary snapshots, and waits until they have arrived.
func (g *Group) MirrorAll(names ...string) {
	g.T.Helper()
	Together(g.T, names, func(name string) { g.Mirror(g.Primary.Site, g.Standby.Site, name) })
}

// NextSet writes to all volumes, lets a set arrive, and runs a round. It returns the data of the set.
func (g *Group) NextSet(label string) Instant {
	g.T.Helper()
	inSet := g.WriteAll(label)
	g.MustTakeSet()
	g.AwaitCopies(g.Names...)
	g.Round()
	return inSet
}

// StallSet takes a set that only the first volume receives in full, and returns that volume's data. The others stay in
// the middle of their transfers, with real Ceph only for some seconds.
func (g *Group) StallSet(label string) Content {
	g.T.Helper()
	first, others := g.Names[0], g.Names[1:]
	g.East.WriteObject(first, 1, label, false)
	for _, name := range others {
		g.East.Write(name, label)
	}
	if g.Model == nil {
		require.NoError(g.T, g.Link.Slow(g.T.Context()))
	} else {
		g.Stall(true, others...)
	}
	g.MustTakeSet()
	g.AwaitCopies(first)
	for _, name := range others {
		g.World.Await(name+" is half-copied", func() bool { return slices.Contains(g.West.Read(name), label) })
	}
	return g.East.Read(first)
}

// Stall makes the transfers of west's copies in the model stop halfway, or lets them go on.
func (g *Group) Stall(isStalled bool, names ...string) {
	g.Model.Edit(func() {
		for _, name := range names {
			g.Model.West.Images[ImageOf(name)].isStalled = isStalled
		}
	})
}

// Pass lets the model's time pass with everything that runs by itself: the mgr's schedule, and the agents. It calls
// each, which can be nil, for every step of ten seconds.
func (g *Group) Pass(d time.Duration, each func()) {
	g.T.Helper()
	for step, end := 0, time.Now().Add(d); time.Now().Before(end); step++ {
		g.Model.TakeDueSnapshots()
		if step%3 == 0 && !g.IsPrimaryStopped {
			g.Primary.RunRound()
		}
		if step%3 == 0 {
			g.Standby.RunRound()
		}
		if !g.IsPrimaryStopped {
			_ = g.Primary.TakeSets(g.T.Context(), time.Now())
		}
		time.Sleep(10 * time.Second)
		if each != nil {
			each()
		}
	}
}

// RequireInstant requires that all volumes have the data of one instant.
func (s *Site) RequireInstant(want Instant, about string) {
	s.T.Helper()
	for name, data := range want {
		RequireData(s.T, data, s.Read(name), about+" of "+name)
	}
}

// WithDefaults makes the world treat groups as a user's clusters do, although it may have no Group.
func (w *World) WithDefaults() *World {
	w.hasGroups.Store(true)
	return w
}

// WithoutGroup gives west the namespace shop, with the annotation that opts out of a group.
func (w *World) WithoutGroup() *World {
	w.West.Add(&corev1.Namespace{Name: "shop"})
	w.West.AskForGroup("false")
	return w
}

package drtest

import (
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// History runs the agents, and remembers which data each volume had in east at each of its mirror snapshots.
type History struct {
	*Agents

	Names []string
	// Data is by the name of the volume and the Unix time of the snapshot.
	Data map[string]map[int64]Content
}

// WithPoints protects new volumes, and lets west's namespace ask for recovery points. Only the test takes snapshots, so
// a policy such as 3x1s makes a point of every state that has been followed by another.
func (w *World) WithPoints(policy string, names ...string) *History {
	w.T.Helper()
	return w.WithVolumes(names...).KeepPoints(policy, names...)
}

// KeepPoints is WithPoints for volumes that east already has.
func (w *World) KeepPoints(policy string, names ...string) *History {
	w.T.Helper()
	w.Command().Must(ProtectEvery("1d"))
	h := &History{Agents: w.StartAgents(), Names: names, Data: map[string]map[int64]Content{}}
	for _, name := range names {
		h.Data[name] = map[int64]Content{}
		h.Note(name, w.East.Image(name).Newest())
	}
	w.West.AskForPoints(policy)
	for _, name := range names {
		h.Await(name, status.Protected)
	}
	return h
}

// AskForPoints sets the annotation of the namespace shop, or removes it if policy is empty.
func (s *Site) AskForPoints(policy string) {
	s.T.Helper()
	s.EditNamespace(func(namespace *corev1.Namespace) {
		metav1.SetMetaDataAnnotation(&namespace.ObjectMeta, v1alpha1.RecoveryPointsAnnotation, policy)
		if policy == "" {
			delete(namespace.Annotations, v1alpha1.RecoveryPointsAnnotation)
		}
	})
}

// Note remembers the data that a volume has in east as that of the snapshot, and returns the snapshot's time.
func (h *History) Note(name string, taken rbd.Snapshot) time.Time {
	at := rbd.ParseTime(taken.Timestamp)
	h.Data[name][at.Unix()] = h.East.Read(name)
	return at
}

// Advance writes to all volumes, lets a snapshot of each arrive, and runs a round. It returns a time at which all
// volumes had the new data. That state becomes a point with the next call.
func (h *History) Advance(label string) time.Time {
	h.T.Helper()
	var last time.Time
	for _, name := range h.Names {
		h.East.Write(name, label)
		last = h.Note(name, h.Mirror(h.East, h.West, name))
	}
	h.Round()
	return last
}

// PointsOf returns the points of a volume in this site, including unfinished ones.
func (s *Site) PointsOf(name string) points.List {
	s.T.Helper()
	found, err := points.ReadOf(s.T.Context(), s.SideOf(name))
	require.NoError(s.T, err)
	return found
}

// SideOf returns where a volume's image is in this site, without reading anything.
func (s *Site) SideOf(name string) *volume.Side {
	side := volume.NewInventory(s.Cluster(nil)).EmptySide()
	side.Location = volume.Location{RookNamespace: "rook-" + s.Name, PoolName: "pool", ImageName: ImageOf(name)}
	return side
}

// UndoOf returns the commands that the output of a failover with --as-of suggests.
func UndoOf(t *testing.T, output string) Action {
	t.Helper()
	found := regexp.MustCompile(`with only -n shop (\S+) --force --as-of (\S+)`).FindAllStringSubmatch(output, -1)
	require.NotEmpty(t, found, output)
	return func(c *Command) error {
		for i, advice := range found {
			if i+1 < len(found) && found[i+1][1] == advice[1] {
				// This would undo an earlier run.
				continue
			}
			at, err := time.Parse(time.RFC3339, advice[2])
			require.NoError(t, err)
			c.Names = []string{advice[1]}
			if err := ForceWestAsOf(at)(c); err != nil {
				return err
			}
		}
		return nil
	}
}

// DiscardedPointsOf returns the points that keep what a failover with --as-of has replaced.
func (s *Site) DiscardedPointsOf(name string) points.List {
	s.T.Helper()
	return volume.Filter(s.PointsOf(name), func(p records.Point) bool { return !p.DiscardedFor.IsZero() })
}

// CanClone returns whether the daemons and the client of west can clone a mirror snapshot.
func (w *World) CanClone() bool {
	w.T.Helper()
	found, err := rbd.RunPreflight(w.T.Context(), w.West.Call)
	require.NoError(w.T, err)
	return found.Versions()[0].Major >= rbd.FirstCloningRelease
}

// WithCloningCeph skips the releases that can't clone a mirror snapshot, after it has checked their refusal.
func WithCloningCeph(t *testing.T, test func(*testing.T, *World)) {
	t.Helper()
	WithEachCeph(t, func(t *testing.T, w *World) {
		if !w.CanClone() {
			c := w.WithProtected("a").Command()
			require.ErrorContains(t, RunRehearse(c), "runs Ceph 18, which can't clone a mirror snapshot")
			require.Zero(t, c.Writes)
			return
		}
		test(t, w)
	})
}

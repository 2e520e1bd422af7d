package drtest

import (
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// history runs the agents, and remembers which data each volume had in east at each of its mirror snapshots.
type history struct {
	*agents

	names []string
	// data is by the name of the volume and the Unix time of the snapshot.
	data map[string]map[int64]content
}

// withPoints protects new volumes, and lets west's namespace ask for recovery points. Only the test takes snapshots, so
// a policy such as 3x1s makes a point of every state that has been followed by another.
func (w *world) withPoints(policy string, names ...string) *history {
	w.t.Helper()
	return w.withVolumes(names...).keepPoints(policy, names...)
}

// keepPoints is withPoints for volumes that east already has.
func (w *world) keepPoints(policy string, names ...string) *history {
	w.t.Helper()
	w.command().must(protectEvery("1d"))
	h := &history{agents: w.startAgents(), names: names, data: map[string]map[int64]content{}}
	for _, name := range names {
		h.data[name] = map[int64]content{}
		h.note(name, w.east.image(name).Newest())
	}
	w.west.askForPoints(policy)
	for _, name := range names {
		h.await(name, status.Protected)
	}
	return h
}

// askForPoints sets the annotation of the namespace shop, or removes it if policy is empty.
func (s *site) askForPoints(policy string) {
	s.t.Helper()
	s.editNamespace(func(namespace *corev1.Namespace) {
		metav1.SetMetaDataAnnotation(&namespace.ObjectMeta, v1alpha1.RecoveryPointsAnnotation, policy)
		if policy == "" {
			delete(namespace.Annotations, v1alpha1.RecoveryPointsAnnotation)
		}
	})
}

func (h *history) note(name string, taken rbd.Snapshot) time.Time {
	at := rbd.ParseTime(taken.Timestamp)
	h.data[name][at.Unix()] = h.east.read(name)
	return at
}

// advance writes to all volumes, lets a snapshot of each arrive, and runs a round. It returns a time at which all
// volumes had the new data. That state becomes a point with the next call.
func (h *history) advance(label string) time.Time {
	h.t.Helper()
	var last time.Time
	for _, name := range h.names {
		h.east.write(name, label)
		last = h.note(name, h.mirror(h.east, h.west, name))
	}
	h.round()
	return last
}

// pointsOf returns the points of a volume in this site, including unfinished ones.
func (s *site) pointsOf(name string) points.List {
	s.t.Helper()
	found, err := points.ReadOf(s.t.Context(), s.sideOf(name))
	require.NoError(s.t, err)
	return found
}

// sideOf returns where a volume's image is in this site, without reading anything.
func (s *site) sideOf(name string) *volume.Side {
	side := volume.NewInventory(s.cluster(nil)).EmptySide()
	side.Location = volume.Location{RookNamespace: "rook-" + s.name, PoolName: "pool", ImageName: imageOf(name)}
	return side
}

// requireExactPoints checks that each point in west has the data of its time, unless it is marked. It returns the
// number of points.
func (h *history) requireExactPoints(name string) int {
	h.t.Helper()
	found := h.west.pointsOf(name).Finished()
	for _, p := range found {
		want, isKnown := h.data[name][p.Time.Unix()]
		require.True(h.t, isKnown, "%s had no snapshot at %s", name, p)
		got := h.west.readImage(p.Image)
		// A volume that has grown since gives its points zeros at the end.
		want = append(want, make(content, max(0, len(got)-len(want)))...)
		if !p.IsUnverified {
			requireData(h.t, want, got, name+" as of "+p.String())
		}
	}
	return len(found)
}

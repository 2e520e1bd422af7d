package drtest

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// RecordVerification stores a result for the volume a in one cluster.
func (w *World) RecordVerification(in *Site, result volume.VerificationResult, at time.Time) {
	w.T.Helper()
	record := records.Verification{
		Result: result, Time: at,
		Images: [2]string{w.East.Image("a").ID, w.West.Image("a").ID},
	}
	require.NoError(w.T, in.Pool().SetOmap(w.T.Context(), v1alpha1.VerificationsObject,
		map[string]string{ImageOf("a"): Encode(record)}))
}

// DamageCopy kills rbd-mirror in the middle of a copy of the volume a, and returns the data that the copy should have.
func DamageCopy(w *World) Content {
	w.T.Helper()
	ctx := w.T.Context()
	w.WithVolumes("a").Command().Must(ProtectEvery("1d"))
	// Every object changes, so it doesn't matter which one is skipped.
	require.NoError(w.T,
		w.East.WriteObjects(ctx, ImageOf("a"), slices.Repeat([]*string{new("second")}, ObjectCount), false))
	require.NoError(w.T, w.Link.Slow(ctx))
	taken := w.East.Snapshot("a")
	w.Await("the copy has begun", func() bool { return w.West.Image("a").IsHalfCopied() })
	time.Sleep(5 * time.Second)
	require.NoError(w.T, w.West.RestartMirror(ctx))
	if w.Model != nil {
		w.Model.Edit(func() { w.Model.West.Images[ImageOf("a")].copied++ })
	}
	require.NoError(w.T, w.Link.Repair(ctx))
	w.Await("Ceph calls the copy complete", func() bool { return w.West.Image("a").HasReceived(taken.ID) })
	want := w.East.Read("a")
	if w.Model == nil && slices.Equal(want, w.West.Read("a")) {
		// The daemon had written the next object before it was killed, so the test has to cause the damage.
		w.T.Log("rbd-mirror has skipped no data this time")
		require.NoError(w.T, w.West.WriteObjects(ctx, ImageOf("a"), []*string{nil, new("first")}, true))
	}
	require.NotEqual(w.T, want, w.West.Read("a"))
	return want
}

// HalfCopy lets a disaster interrupt the second copy of the volume a, as soon as some of its data has arrived.
func HalfCopy(w *World) {
	w.T.Helper()
	w.East.Write("a", "lost")
	require.NoError(w.T, w.Link.Slow(w.T.Context()))
	w.East.Snapshot("a")
	w.Await("the copy has begun", func() bool { return slices.Contains(w.West.Read("a"), "lost") })
	w.Disaster()
	require.True(w.T, w.West.Image("a").IsHalfCopied(), "the copy was complete before the link was cut")
}

// SplitBrain makes the volumes primary in both clusters. West has taken over.
func SplitBrain(w *World) {
	w.T.Helper()
	w.Command().Must(ForceWest)
	w.East.Write("a", "discarded")
}

// thinImage has 8,192 possible objects, which is several batches of a comparison.
var thinImage = []string{"--size=32768K"}

const (
	// FarObject is in the last batch of a thin image.
	FarObject = 8000
	// UnusedObject is one that nobody has written.
	UnusedObject = 7001
)

// WriteObject writes one object. A late write doesn't go through librbd, but updates the object map like the kernel.
func (s *Site) WriteObject(name string, number int, label string, isLate bool) {
	s.T.Helper()
	require.NoError(s.T, s.WriteObjects(s.T.Context(), ImageOf(name), append(make([]*string, number), &label), isLate))
}

// ChangeMap changes the object map of an image's head without changing the objects. verb is unmap, invalidate-map or,
// with real Ceph, map.
func (s *Site) ChangeMap(name, verb string, number int) {
	s.T.Helper()
	model, isModel := s.Ceph.(*ModelSite)
	if !isModel {
		_, err := s.Ceph.(scriptedClient).Client(s.T.Context(), verb, ImageOf(name), number)
		require.NoError(s.T, err)
		return
	}
	model.Edit(func() {
		if i := model.Images[ImageOf(name)]; verb == "unmap" {
			i.Head[number].isUnmapped = true
		} else {
			i.mapState = rbd.InvalidMap
		}
	})
}

// ReadAsPod returns what a client of a primary image reads if it believes the object map.
func (s *Site) ReadAsPod(name string) Content {
	s.T.Helper()
	data := s.Read(name)
	model, isModel := s.Ceph.(*ModelSite)
	if !isModel {
		out, err := s.Ceph.(scriptedClient).Client(s.T.Context(), "read-with-lock", ImageOf(name), nil)
		require.NoError(s.T, err)
		require.NoError(s.T, json.Unmarshal(out, &data))
		return data
	}
	model.Edit(func() {
		i := model.Images[ImageOf(name)]
		for number, o := range i.Head {
			if !i.isVisited(o) {
				data[number] = ""
			}
		}
	})
	return data
}

// WithThin gives east protected raw block volumes that have data at their start, and in FarObject.
func (w *World) WithThin(names ...string) *World {
	w.T.Helper()
	for _, name := range names {
		w.East.Provision(name, name, thinImage...)
		w.East.MakeBlock(name)
		w.East.WriteObject(name, 0, "first", false)
		w.East.WriteObject(name, FarObject, "first", false)
	}
	w.Command().Must(ProtectEvery("1d"))
	return w
}

// DemoteAndWriteLate returns when west has the demotion, and a planned failover refuses to go on.
func DemoteAndWriteLate(w *World) {
	w.T.Helper()
	w.WithProtected("a")
	// Ceph records times in seconds.
	time.Sleep(time.Second)
	w.East.RBD("mirror image demote pool/%s", ImageOf("a"))
	require.NoError(w.T, w.East.WriteObjects(w.T.Context(), ImageOf("a"), []*string{new("late")}, true))
	require.ErrorContains(w.T, ToWest(w.Command()), "because those writes would be lost")
}

// FollowWithLateWrite lets east follow west before the forced failover has replaced west's snapshots.
func FollowWithLateWrite(w *World) {
	w.T.Helper()
	DemoteAndWriteLate(w)
	KillAfter(w, "promote the image by force")
	w.Await("west is primary", func() bool { return w.West.IsMountable("a") })
	w.Mirror(w.West, w.East, "a")
	require.NotEqual(w.T, w.West.Read("a"), w.East.Read("a"), "Ceph calls this a complete copy")
}

// Spoil changes an object of the copy in west, without Ceph noticing.
func (w *World) Spoil(name string) {
	w.T.Helper()
	require.NoError(w.T, w.West.WriteObjects(w.T.Context(), ImageOf(name), []*string{nil, new("spoiled")}, true))
	require.NotEqual(w.T, w.East.Read(name), w.West.Read(name))
}

// AllowTrimming removes the map options from the image of a volume, as if an earlier release had protected it.
func (s *Site) AllowTrimming(name string) {
	s.T.Helper()
	require.NoError(s.T, s.Pool().SetMetadata(s.T.Context(), ImageOf(name), rbd.MapOptionsKey, ""))
}

// Trim calls AllowTrimming and Deallocate.
func (w *World) Trim(name string) {
	w.T.Helper()
	w.East.AllowTrimming(name)
	w.Deallocate(name)
}

// Deallocate frees the first eight objects in east, and lets a snapshot arrive.
func (w *World) Deallocate(name string) {
	w.T.Helper()
	if w.Model != nil {
		w.Model.Edit(func() { clear(w.Model.East.Images[ImageOf(name)].Head[:8]) })
	} else {
		_, err := w.East.Ceph.(scriptedClient).Client(w.T.Context(), "trim", ImageOf(name), nil)
		require.NoError(w.T, err)
	}
	w.Mirror(w.East, w.West, name)
}

// WriteDelayed makes a write that lands inside of the snapshot that has already been copied.
func (w *World) WriteDelayed(name, label string) {
	w.T.Helper()
	if w.Model != nil {
		w.Model.Edit(func() {
			i := w.Model.East.Images[ImageOf(name)]
			i.Head[2] = w.Model.object(label)
			i.Contents[i.Newest().ID][2] = i.Head[2]
		})
		return
	}
	changes := []*string{nil, nil, &label}
	_, err := w.East.Ceph.(scriptedClient).Client(w.T.Context(), "write-delayed", ImageOf(name), changes)
	require.NoError(w.T, err)
}

// scriptedClient is a real Ceph cluster, in which testdata/client.py can run.
type scriptedClient interface {
	Client(ctx context.Context, verb, name string, input any) ([]byte, error)
}

package drtest

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// DeleteOriginals removes images in east, and waits until rbd-mirror has removed their copies.
func (w *World) DeleteOriginals(names ...string) {
	w.T.Helper()
	Together(w.T, names, func(name string) {
		w.East.RBD("rm --no-progress pool/%s", ImageOf(name))
		w.Await("the copy is gone", func() bool { return !w.West.Image(name).Exists() })
	})
}

// DeleteDuringTransfer removes images in east while new data is on its way to west.
func (w *World) DeleteDuringTransfer(names ...string) {
	w.T.Helper()
	Together(w.T, names, func(name string) { w.East.Write(name, "torn") })
	require.NoError(w.T, w.Link.Slow(w.T.Context()))
	Together(w.T, names, func(name string) {
		w.East.Snapshot(name)
		w.Await("the transfer has begun", func() bool { return slices.Contains(w.West.Read(name), "torn") })
	})
	w.DeleteOriginals(names...)
	require.NoError(w.T, w.Link.Repair(w.T.Context()))
}

// Deletion is a way to lose the originals of new volumes. It returns the command that brings them back, and the data
// and the time that they get.
type Deletion func(w *World, names []string) (command Action, want Content, at time.Time)

// DeleteAtRest is the Deletion of volumes whose last transfer has ended.
func DeleteAtRest(w *World, names []string) (Action, Content, time.Time) {
	w.WithVolumes(names...).Command().Must(ProtectEvery("1d"))
	Together(w.T, names, func(name string) {
		w.East.Write(name, "second")
		w.Mirror(w.East, w.West, name)
		w.Await("the transfer has ended", func() bool { return len(w.West.Image(name).Snapshots) == 1 })
	})
	want, at := w.East.Read(names[0]), rbd.ParseTime(w.East.Image(names[0]).Newest().Timestamp)
	w.DeleteOriginals(names...)
	return ForceWest, want, at
}

// DeleteInATransfer is the Deletion of volumes that are being copied.
func DeleteInATransfer(w *World, names []string) (Action, Content, time.Time) {
	w.WithVolumes(names...).Command().Must(ProtectEvery("1d"))
	want, at := w.East.Read(names[0]), rbd.ParseTime(w.East.Image(names[0]).Newest().Timestamp)
	w.DeleteDuringTransfer(names...)
	return ForceWest, want, at
}

// DeleteWithoutDelay leaves copies that only their points keep in the trash.
func (h *History) DeleteWithoutDelay() {
	h.T.Helper()
	h.Each(func(name string) {
		h.World.Await("the transfer has ended", func() bool { return len(h.West.Image(name).Snapshots) == 1 })
	})
	h.West.SetDeleteDelay(0)
	h.DeleteOriginals(h.Names...)
	// rbd-mirror tries to delete the copies at once, and nothing shows when it has given up.
	time.Sleep(5 * time.Second)
	h.Round()
}

// OverwriteAndDeleteWithoutDelay is a Deletion after which only a recovery point has the good data.
func OverwriteAndDeleteWithoutDelay(w *World, names []string) (Action, Content, time.Time) {
	h := w.WithPoints("9x1s", names...)
	before, want := h.Advance("first"), w.East.Read(names[0])
	h.Advance("bad")
	h.Advance("worse")
	h.DeleteWithoutDelay()
	return ForceWestAsOf(before), want, before
}

// RecoverFromTrash returns the data of the only image in the trash, and until when Ceph keeps it.
func (w *World) RecoverFromTrash(s *Site) (Content, time.Time) {
	w.T.Helper()
	if w.Model != nil {
		w.Model.Edit(func() {
			m := s.Ceph.(*ModelSite)
			require.Len(w.T, m.listTrash(""), 1)
			m.Images["recovered"] = m.trash[0].image
		})
		return s.ReadImage("recovered"), time.Now().Add(7 * 24 * time.Hour)
	}
	var trash []struct{ ID, Status string }
	require.NoError(w.T, json.Unmarshal(s.RBD("trash ls --all --long --format=json pool"), &trash))
	require.Len(w.T, trash, 1)
	s.RBD("trash restore pool/%s --image restored", trash[0].ID)
	s.RBD("cp --no-progress pool/restored pool/recovered")
	return s.ReadImage("recovered"), rbd.ParseTime(strings.TrimPrefix(trash[0].Status, "protected until "))
}

// Week is the delete delay of a new site.
const Week = 7 * 24 * time.Hour

// TrashIDs returns the IDs of the images that rbd-mirror has moved to the trash, and that are still there.
func (s *Site) TrashIDs() []string {
	s.T.Helper()
	entries, err := s.Pool().Trash(s.T.Context(), "none")
	require.NoError(s.T, err)
	var ids []string
	for _, entry := range entries {
		ids = append(ids, entry.ID)
	}
	return ids
}

// SetDeleteDelay sets how long rbd-mirror keeps a copy in the trash.
func (s *Site) SetDeleteDelay(delay time.Duration) {
	s.T.Helper()
	s.RBD("config pool set pool %s %d", rbd.DeleteDelayOption, int(delay.Seconds()))
}

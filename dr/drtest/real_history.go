//go:build linux

package drtest

import (
	"slices"

	"github.com/stretchr/testify/require"
)

// EveryPoint is a policy that makes a point of each state, and lets none of them expire during a test.
const EveryPoint = "200x1s"

// Each calls a function for all volumes at the same time.
func (h *History) Each(do func(name string)) {
	h.T.Helper()
	Together(h.T, h.Names, do)
}

// Overwrite gives the objects from first up to end a label, in all volumes in east.
func (h *History) Overwrite(first, end int, label string) {
	h.T.Helper()
	changes := append(make([]*string, first), slices.Repeat([]*string{&label}, end-first)...)
	h.Each(func(name string) {
		require.NoError(h.T, h.East.WriteObjects(h.T.Context(), ImageOf(name), changes, false))
	})
}

// SnapshotAll takes a mirror snapshot of each volume, and doesn't wait for it.
func (h *History) SnapshotAll() {
	h.T.Helper()
	h.Each(func(name string) { h.Note(name, h.East.Snapshot(name)) })
}

// HasCaughtUp returns whether west has received the newest snapshot of each volume.
func (h *History) HasCaughtUp() bool {
	isBehind := func(name string) bool { return !h.West.Image(name).HasReceived(h.East.Image(name).Newest().ID) }
	return !slices.ContainsFunc(h.Names, isBehind)
}

// CatchUp runs rounds until all snapshots have arrived, and one more.
func (h *History) CatchUp() {
	h.T.Helper()
	h.World.Await("all snapshots have arrived", func() bool {
		hasArrived := h.HasCaughtUp()
		h.Round()
		return hasArrived
	})
}

// Transfer mirrors the present data of all volumes while the agents run.
func (h *History) Transfer() {
	h.T.Helper()
	h.SnapshotAll()
	h.CatchUp()
}

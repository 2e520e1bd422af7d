package records_test

import (
	"maps"
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
)

// requireRestore runs volume restore for the volumes, and requires that both clusters get the data.
func requireRestore(w *drtest.World, at time.Time, volumes drtest.Instant) {
	w.T.Helper()
	w.Command(slices.Sorted(maps.Keys(volumes))...).Must(drtest.RestoreAsOf(at))
	checkBackInEast(w, drtest.Expected{Data: volumes})
}

func checkBackInEast(w *drtest.World, want drtest.Expected) {
	for name, data := range volumesOf(want) {
		w.East.RequireUsable(name, data)
		require.False(w.T, w.West.IsMountable(name), name)
	}
	w.West.RequireInstant(volumesOf(want), "the copy")
}

func checkRestoreAfterRepair(w *drtest.World, want drtest.Expected) {
	w.Repair()
	requireRestore(w, want.Times["as of"], volumesOf(want))
}

func checkRestoreOfPoint(w *drtest.World, want drtest.Expected) {
	requireRestore(w, want.Times["newest"], drtest.Instant{"a": want.Data["newest"]})
}

// withJournal leaves one operation of each kind.
func withJournal(w *drtest.World) drtest.Expected {
	at := smallAndDamaged(w).Times["as of"]
	for _, do := range []drtest.Action{
		drtest.RunRehearse, drtest.EndRehearsal, drtest.RestoreAsOf(at), drtest.ToWest, drtest.ToEast,
	} {
		w.Command().Must(do)
	}
	drtest.SplitBrain(w)
	want := expect(w.West.Write("a", "in west"))
	w.Command().Must(drtest.FailBack)
	return want
}

func checkJournal(w *drtest.World, want drtest.Expected) {
	journal := w.Statuses().Journal
	var kinds []records.OperationKind
	for _, entry := range journal.Entries {
		require.Equal(w.T, "succeeded", entry.Outcome)
		require.Equal(w.T, "a", entry.Volumes[0].Claim)
		kinds = append(kinds, entry.Kind)
	}
	require.Subset(w.T, kinds, []records.OperationKind{
		records.RehearsalKind, records.RestoreKind, records.PlannedFailoverKind, records.ForcedFailoverKind,
		records.FailbackKind,
	})
	require.Contains(w.T, journal.LastRehearsals, "shop")
	checkPlannedFailover(w, want)
}

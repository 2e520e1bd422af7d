package main

import (
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const shortRunsWithMoves = 100

func newSetupWithMoves(t *testing.T) setup {
	t.Helper()
	shared, err := newSetup("all")
	require.NoError(t, err)
	shared.moves = true
	return shared
}

func TestRunsWithMovesViolateNoInvariant(t *testing.T) {
	s := runSeeds(t.Context(), 1, newSetupWithMoves(t), shortRunsWithMoves, runtime.NumCPU(), 3, func(runResult) {})
	t.Logf("%d runs, %s", s.runs, s.faultsText())
	for _, failed := range s.failed {
		t.Errorf("seed %d: %s (go run ./e2e/simulate -moves -seed %d)", failed.seed, failed.violation, failed.seed)
	}
	require.Positive(t, s.faults[countedMoves], "no mon has moved")
	require.Positive(t, s.faults[countedReturns], "no move has failed")
}

func TestSeedAlwaysGivesTheSameRunWithMoves(t *testing.T) {
	shared := newSetupWithMoves(t)
	var logs [2][]string
	for i := range logs {
		// Rook logs the entries of this map in random order, which has no effect.
		logs[i] = slices.DeleteFunc(runSeed(t.Context(), 42, shared, true).log, func(line string) bool {
			return strings.Contains(line, "mon endpoints loaded")
		})
	}
	require.Equal(t, logs[0], logs[1])
	require.NotEmpty(t, logs[0])
}

func TestRunsWithMovesThatHaveFailed(t *testing.T) {
	for name, seed := range map[string]uint64{
		"a mon drifts during its move, and Rook replaces it":  296,
		"Rook's list has the wrong mon out of quorum":         652,
		"Rook overwrites a moved mon in a disabled namespace": 1046,
		"the repair of a drifted mon lacks the container":     2357,
		"Rook knows only the mon that returns":                2539,
		"the pods know only the mon that returns":             2965,
		"a drifted mon drifts again during its repair":        3865,
	} {
		t.Run(name, func(t *testing.T) {
			require.Empty(t, runSeed(t.Context(), seed, newSetupWithMoves(t), false).violation)
		})
	}
}

package rbd

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDifferences(t *testing.T) {
	original, copied := map[int64]string{0: "a", 1: "b", 2: "new"}, map[int64]string{0: "a", 1: "old", 3: "zeroed"}
	require.Equal(t, []int64{1, 2, 3}, Differences(original, copied))
}

package rbd

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestStoredFallbackOfAnotherDayIsAnotherItem(t *testing.T) {
	found := evaluate[[]bool](t, `[
		ops.fallbacks.is_same_item({"interval": "3d", "start_time": start},
			{"interval": "3d", "start_time": "1970-01-01T10:05:00+00:00"})
		for start in ("10:05:00+00:00", "1970-01-01 10:05:00", "1970-01-02 10:05:00", "10:06:00+00:00", None)]`)
	require.Equal(t, []bool{true, true, false, false, false}, found)
}

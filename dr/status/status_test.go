package status

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

func TestMaxAge(t *testing.T) {
	now := time.Date(2026, 12, 28, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		data              rbd.DataTime
		problems, unknown int
	}{
		"a copy that is many intervals old": {data: rbd.DataTime{Time: now.Add(-14 * time.Minute)}},
		"an older copy":                     {data: rbd.DataTime{Time: now.Add(-20 * time.Minute)}, problems: 1},
		"a copy whose age is unknown":       {data: rbd.DataTime{Time: now, IsUpperBound: true}, unknown: 1},
	} {
		t.Run(name, func(t *testing.T) {
			s := Status{Copy: &c.data}
			s.checkAge(now, rbd.ParseInterval("1m"), 15*time.Minute)
			require.Len(t, s.Problems, c.problems)
			require.Len(t, s.Unknown, c.unknown)
		})
	}
}

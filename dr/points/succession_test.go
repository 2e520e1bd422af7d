package points

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

func TestRemovedSnapshotIsOnlyRememberedIfNoneCanHaveFollowedIt(t *testing.T) {
	image := func(id, dataPool string, snapshots []uint64) rbd.Image {
		i := rbd.Image{ID: id, DataPool: dataPool}
		for _, snapshot := range snapshots {
			i.Snapshots = append(i.Snapshots, rbd.Snapshot{ID: snapshot})
		}
		return i
	}
	// A round has the snapshots of the original, and those of another image.
	type round [2][]uint64
	for name, c := range map[string]struct {
		rounds        []round
		otherDataPool string
		want          []uint64
	}{
		"the IDs are consecutive":           {rounds: []round{{{5}}, {{6}}}, want: []uint64{5, 6}},
		"another image has those between":   {rounds: []round{{{5}, {6}}, {{8}, {7}}}, want: []uint64{5, 8}},
		"it is remembered in later rounds":  {rounds: []round{{{5}}, {{6}}, {{6}, {7}}}, want: []uint64{5, 6}},
		"an ID is unaccounted for":          {rounds: []round{{{5}, {6}}, {{8}, {6}}}, want: []uint64{8}},
		"another data pool has its own IDs": {[]round{{{5}}, {{7}, {6}}}, "data", []uint64{7}},
		"it was never seen":                 {rounds: []round{{{6}}}, want: []uint64{6}},
		"it still exists":                   {rounds: []round{{{5}}, {{5, 6}}}, want: []uint64{5, 6}},
	} {
		t.Run(name, func(t *testing.T) {
			var s succession
			var original rbd.Image
			for _, r := range c.rounds {
				original = image("a", "", r[0])
				s = s.advance(original,
					snapshotIDsOf(slices.Values([]rbd.Image{original, image("b", c.otherDataPool, r[1])})))
			}
			require.Equal(t, image("a", "", c.want), s.complete(original))
		})
	}
}

package rbd

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPlanRecovery(t *testing.T) {
	const complete, user, incomplete = 1, 2, 3
	withUserSnapshot := func(i *Image) { i.UserSnapshots = []UserSnapshot{{ID: user}} }
	withOrphan := func(i *Image) {
		i.Snapshots = append(i.Snapshots, Snapshot{ID: 4, Name: ".mirror.non_primary.x"})
	}
	for name, c := range map[string]struct {
		change func(*Image)
		facts  Comparison
		want   Recovery
	}{
		"the copy went past its snapshot": {
			facts: Comparison{HeadDiffers: true, ChangedAtUnknownTime: true}, want: Recovery{Snapshot: incomplete},
		},
		"the copy hasn't written anything": {
			facts: Comparison{ChangedBeforeCopy: true}, want: Recovery{Snapshot: incomplete},
		},
		"both snapshots are equal": {want: Recovery{Snapshot: incomplete}},
		"a later Ceph writes into the snapshot": {
			facts: Comparison{ChangedDuringCopy: true}, want: Recovery{Snapshot: complete},
		},
		"a later Ceph has begun to roll back": {
			withOrphan, Comparison{ChangedDuringCopy: true, HeadDiffers: true}, Recovery{Snapshot: complete},
		},
		"nothing shows which Ceph this is": {
			facts: Comparison{ChangedAtUnknownTime: true},
			want:  Recovery{Snapshot: incomplete, Alternative: complete},
		},
		"a user snapshot hasn't been copied yet": {
			withUserSnapshot, Comparison{ChangedBeforeCopy: true}, Recovery{Snapshot: incomplete},
		},
		"a user snapshot is being copied": {
			withUserSnapshot,
			Comparison{ChangedBeforeCopy: true, ChangedDuringCopy: true},
			Recovery{Snapshot: complete, Alternative: incomplete, IsOlder: true},
		},
		"the image was shrunk": {
			func(i *Image) { i.Snapshots[1].Size = -1 },
			Comparison{HeadDiffers: true, ChangedAtUnknownTime: true},
			Recovery{Snapshot: complete, Alternative: incomplete, IsOlder: true},
		},
	} {
		t.Run(name, func(t *testing.T) {
			var i Image
			for _, id := range []uint64{complete, incomplete} {
				s := Snapshot{ID: id, Name: ".mirror.non_primary.x"}
				s.Namespace.PrimaryUUID, s.Namespace.Complete = "east", id == complete
				i.Snapshots = append(i.Snapshots, s)
			}
			if c.change != nil {
				c.change(&i)
			}
			c.facts.CompleteHasData = true
			got, isUsable := PlanRecovery(i, c.facts)
			require.True(t, isUsable)
			require.Equal(t, c.want, got)
		})
	}
}

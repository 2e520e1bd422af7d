package resync

import (
	"context"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// setsPerRequest limits the size of one answer from Ceph.
const setsPerRequest = 4096

// copiedSnapshots returns the IDs of the snapshots that a new copy holds beside the image's current data, from the
// oldest to the newest. rbd-mirror copies all user snapshots, and begins with the oldest mirror snapshot.
func copiedSnapshots(i rbd.Image) []uint64 {
	var ids []uint64
	if oldest := slices.IndexFunc(i.Snapshots, rbd.Snapshot.IsOwn); oldest >= 0 {
		ids = append(ids, i.Snapshots[oldest].ID)
	}
	for _, s := range i.UserSnapshots {
		ids = append(ids, s.ID)
	}
	slices.Sort(ids)
	return ids
}

// snapshotBytes estimates how many bytes a new copy of the side's image needs for data that only its snapshots have. An
// object set counts in full for each snapshot after which it has changed, so scattered writes make the result too high.
func snapshotBytes(ctx context.Context, s *volume.Side) (int64, error) {
	sets := (s.Image.Size + s.Image.Period - 1) / s.Image.Period
	states := append(copiedSnapshots(s.Image), rbd.Head)
	var changed int64
	for first := int64(0); first < sets; first += setsPerRequest {
		var older map[int64]string
		for _, id := range states {
			newer, err := s.Pool().ObjectVersions(ctx, s.OpenName(), id, first, min(setsPerRequest, sets-first))
			if id != rbd.Head && rbd.HasNumber(err, rbd.NotFound) {
				// The snapshot has been removed since the image was read.
				continue
			}
			if err != nil {
				return 0, err
			}
			for number, version := range older {
				if newer[number] != version {
					changed++
				}
			}
			older = newer
		}
	}
	return changed * s.Image.Period, nil
}

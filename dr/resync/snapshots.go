package resync

import (
	"context"
	"math"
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
	for first := int64(0); first < sets; {
		found, end, err := readVersions(ctx, s, states, first)
		if err != nil {
			return 0, err
		}
		for i, newer := range found[1:] {
			for number, version := range found[i].Sets {
				if number < end && newer.Sets[number] != version {
					changed++
				}
			}
		}
		first = end
	}
	return changed * s.Image.Period, nil
}

// readVersions returns the versions in each of the snapshots that still exist, from the set numbered first. All of
// them reach at least to the set before end.
func readVersions(
	ctx context.Context, s *volume.Side, snapshots []uint64, first int64,
) (found []rbd.Versions, end int64, err error) {
	end = math.MaxInt64
	for _, id := range snapshots {
		versions, err := s.Pool().ObjectVersions(ctx, s.OpenName(), id, first, setsPerRequest)
		if id != rbd.Head && rbd.HasNumber(err, rbd.NotFound) {
			// The snapshot has been removed since the image was read.
			continue
		}
		if err != nil {
			return nil, 0, err
		}
		found = append(found, versions)
		// A snapshot from before a resize can end earlier.
		if versions.End > first {
			end = min(end, versions.End)
		}
	}
	return found, end, nil
}

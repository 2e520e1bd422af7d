package records

import (
	"context"
	"maps"

	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Omap has the entries of one RADOS object, for callers that need many records at once.
type Omap map[string]string

// ReadOmap reads all entries of an object in the side's pool. An object that doesn't exist has none.
func ReadOmap(ctx context.Context, s *volume.Side, object string) (Omap, error) {
	found, err := s.Pool().WholeOmap(ctx, object)
	return found, s.Cluster.Unreadable("read "+object+" of pool "+s.PoolName, err)
}

// ScanOmap passes the entries whose keys continue one of the prefixes to use, a few MiB at a time. Unlike ReadOmap, it
// works however large the object is.
func ScanOmap(ctx context.Context, s *volume.Side, object string, prefixes []string, use func(Omap)) error {
	for after := ""; ; {
		part, err := s.Pool().OmapPart(ctx, object, prefixes, after)
		if err != nil {
			return s.Cluster.Unreadable("read "+object+" of pool "+s.PoolName, err)
		}
		use(part.Entries)
		if after = part.Last; after == "" {
			return nil
		}
	}
}

// maxWriteBytes keeps one write well below the size that an OSD accepts.
const maxWriteBytes = 4 << 20

// UpdateOmap changes an omap in the side's pool from the stored records to the wanted ones. It doesn't change any
// volume, so it doesn't need the lock.
func UpdateOmap(ctx context.Context, s *volume.Side, object string, stored, wanted Omap) error {
	changes := Omap{}
	for key := range stored {
		changes[key] = ""
	}
	maps.Copy(changes, wanted)
	maps.DeleteFunc(changes, func(key, text string) bool { return stored[key] == text })
	for len(changes) > 0 {
		batch := map[string]string{}
		size := 0
		for key, text := range changes {
			batch[key] = text
			delete(changes, key)
			if size += len(text); size > maxWriteBytes {
				break
			}
		}
		if err := s.Pool().SetOmap(ctx, object, batch); err != nil {
			return s.Cluster.Unreadable("write "+object+" of pool "+s.PoolName, err)
		}
	}
	return nil
}

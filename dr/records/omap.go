package records

import (
	"context"
	"errors"
	"maps"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Omap has the entries of one RADOS object, for callers that need many records at once.
type Omap map[string]string

// ReadOmap reads all entries of an object in the side's pool. An object that doesn't exist has none.
func ReadOmap(ctx context.Context, s *volume.Side, object string) (Omap, error) {
	found, err := ReadObject(ctx, s, object)
	return found.Entries, err
}

// Object is what has been read of a RADOS object.
type Object struct {
	Entries Omap
	// IsAbridged is true if the object is too large, so that Entries only has what Fit leaves of it.
	IsAbridged bool
}

// ReadObject is like ReadOmap. Earlier releases didn't limit the records of the volume agents, so it also reads those
// if they are too large for one request.
func ReadObject(ctx context.Context, s *volume.Side, object string) (Object, error) {
	found, err := s.Pool().WholeOmap(ctx, object)
	isOfAgent := object == Images.Object || object == PeerImages.Object
	if isOfAgent && rbd.HasNumber(err, rbd.TooLarge) {
		found, err = readAbridged(ctx, s, object)
		return Object{Entries: found, IsAbridged: true}, err
	}
	return Object{Entries: found}, s.Cluster.Unreadable("read "+object+" of pool "+s.PoolName, err)
}

// maxPeerBytes limits what the other cluster can make the volume agent read in each round.
const maxPeerBytes = 8 * maxObjectBytes

func readAbridged(ctx context.Context, s *volume.Side, object string) (Omap, error) {
	found, read := Omap{}, 0
	err := scan(ctx, s, object, []string{""}, func(part Omap) error {
		maps.Copy(found, part)
		found, read = Fit(found), read+part.size()
		if found.size() > maxObjectBytes || s.Cluster.IsReadOnly && read > maxPeerBytes {
			return s.Cluster.Unreadable("read "+object+" of pool "+s.PoolName,
				errors.New("it has too many records. Upgrade the volume agent there, which shortens them"))
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return found, nil
}

// Abridge gives an object that is too large the entries that ReadObject has returned for it. It leaves the small
// records of the tables that aren't about PVCs alone, because a command can have written them since.
func Abridge(ctx context.Context, s *volume.Side, object string, abridged Omap) error {
	err := scan(ctx, s, object, []string{""}, func(part Omap) error {
		stored, wanted := AboutVolumes(part), Omap{}
		for key, text := range part {
			if len(text) > maxRecordBytes {
				stored[key] = text
			}
		}
		for key := range stored {
			wanted[key] = abridged[key]
		}
		return UpdateOmap(ctx, s, object, stored, wanted)
	})
	if err != nil {
		return err
	}
	// The scan hasn't met the counts that Fit has added.
	counts := MissingClaims.Part(abridged)
	maps.DeleteFunc(counts, func(key, _ string) bool { return !strings.HasSuffix(key, "/"+unlistedName) })
	return UpdateOmap(ctx, s, object, nil, counts)
}

// ScanOmap passes the entries whose keys continue one of the prefixes to use, a few MiB at a time. Unlike ReadOmap, it
// works however large the object is.
func ScanOmap(ctx context.Context, s *volume.Side, object string, prefixes []string, use func(Omap)) error {
	return scan(ctx, s, object, prefixes, func(part Omap) error {
		use(part)
		return nil
	})
}

func scan(ctx context.Context, s *volume.Side, object string, prefixes []string, use func(Omap) error) error {
	for after := ""; ; {
		part, err := s.Pool().OmapPart(ctx, object, prefixes, after)
		if err != nil {
			return s.Cluster.Unreadable("read "+object+" of pool "+s.PoolName, err)
		}
		if err := use(part.Entries); err != nil {
			return err
		}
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
			if size += len(key) + len(text); size > maxWriteBytes {
				break
			}
		}
		if err := s.Pool().SetOmap(ctx, object, batch); err != nil {
			return s.Cluster.Unreadable("write "+object+" of pool "+s.PoolName, err)
		}
	}
	return nil
}

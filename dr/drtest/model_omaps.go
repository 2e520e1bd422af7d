package drtest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// maxOmap is MAX_OMAP of the script.
const maxOmap = 32 << 20

func (s *ModelSite) wholeOmap(object string) (map[string]string, error) {
	size := 0
	for key, value := range s.Omaps[object] {
		size += len(key) + len(value)
	}
	if size > maxOmap {
		return nil, rbd.Error{
			Message: fmt.Sprintf("object %s has more than %d bytes of records", object, maxOmap), Number: rbd.TooLarge,
		}
	}
	return s.Omaps[object], nil
}

// omapPart returns everything in one part, because sorting the keys would distort what the benchmarks measure.
func (s *ModelSite) omapPart(object string, prefixes []string, after string) rbd.OmapPart {
	part, isWanted := rbd.OmapPart{Entries: map[string]string{}}, continuesOneOf(prefixes)
	for key, value := range s.Omaps[object] {
		if key > after && isWanted(key) {
			part.Entries[key] = value
		}
	}
	return part
}

func (s *ModelSite) imageIDs(prefixes []string) map[string]string {
	ids, isWanted := map[string]string{}, continuesOneOf(prefixes)
	for name, i := range s.Images {
		if len(prefixes) == 0 || isWanted(name) {
			ids[name] = i.ID
		}
	}
	return ids
}

// continuesOneOf needs prefixes of which none begins with another.
func continuesOneOf(prefixes []string) func(string) bool {
	sorted := slices.Sorted(slices.Values(prefixes))
	return func(key string) bool {
		next, _ := slices.BinarySearch(sorted, key)
		return next > 0 && strings.HasPrefix(key, sorted[next-1])
	}
}

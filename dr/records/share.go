package records

import (
	"cmp"
	"maps"
	"slices"
)

// Entry is something of one namespace that takes room in an object which all namespaces share.
type Entry struct {
	Namespace, Key string
	Bytes          int
	// IsMinor entries only get the room that the others of their namespace leave.
	IsMinor bool
}

// Surplus returns the entries that don't fit if all of them may take total bytes, and those of one namespace
// perNamespace bytes. The namespaces get equal shares, and what one doesn't need goes to the others, so a namespace
// can't crowd out a smaller one. Within a namespace, the smallest entries stay.
func Surplus(entries []Entry, total, perNamespace int) (surplus []Entry) {
	byNamespace, needs := map[string][]Entry{}, map[string]int{}
	for _, e := range entries {
		byNamespace[e.Namespace] = append(byNamespace[e.Namespace], e)
		needs[e.Namespace] += e.Bytes
	}
	namespaces := slices.SortedFunc(maps.Keys(needs),
		func(a, b string) int { return cmp.Or(cmp.Compare(needs[a], needs[b]), cmp.Compare(a, b)) })
	for i, namespace := range namespaces {
		room := min(perNamespace, total/(len(namespaces)-i))
		if needs[namespace] <= room {
			total -= needs[namespace]
			continue
		}
		for _, e := range slices.SortedFunc(slices.Values(byNamespace[namespace]), comparePrecedence) {
			if e.Bytes > room {
				surplus = append(surplus, e)
				continue
			}
			room, total = room-e.Bytes, total-e.Bytes
		}
	}
	return surplus
}

func comparePrecedence(a, b Entry) int {
	switch {
	case a.IsMinor == b.IsMinor:
		return cmp.Or(cmp.Compare(a.Bytes, b.Bytes), cmp.Compare(a.Key, b.Key))
	case a.IsMinor:
		return 1
	}
	return -1
}

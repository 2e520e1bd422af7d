package rbd

import (
	"maps"
	"slices"
)

// Differences returns the offsets of the chunks whose checksums differ, in ascending order.
func Differences(a, b map[int64]string) []int64 {
	all := map[int64]string{}
	maps.Copy(all, a)
	maps.Copy(all, b)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(offset int64) bool { return a[offset] == b[offset] })
}

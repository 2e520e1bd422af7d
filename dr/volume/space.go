package volume

import (
	"fmt"
	"strings"
)

// maxSpaceShare is the part of the free space that new data may take. A full pool blocks the writes to all of its
// volumes, and those need room in the meantime.
const maxSpaceShare = 0.9

// Demand is new data for one pool. Size is its size and Free is the pool's free space, both in bytes.
type Demand struct{ Size, Free int64 }

// Demands are the new data for one Ceph cluster.
type Demands []Demand

// Fit returns whether the data leaves a tenth of the free space. The pools of a Ceph cluster usually share their OSDs,
// so their shares add up.
func (d Demands) Fit() bool {
	var share float64
	for _, demand := range d {
		share += float64(demand.Size) / float64(max(1, demand.Free))
	}
	return share <= maxSpaceShare
}

// NeededFree returns the free space with which all of the data would fit into one pool.
func (d Demands) NeededFree() int64 { return int64(float64(d.Size())/maxSpaceShare) + 1 }

// Size returns the size of all data in bytes.
func (d Demands) Size() int64 {
	var size int64
	for _, demand := range d {
		size += demand.Size
	}
	return size
}

// FormatBytes returns a size for people, such as 4Ki or 1.5Gi.
func FormatBytes(size int64) string {
	value := float64(size) / (1 << 10)
	units := []string{"Ki", "Mi", "Gi", "Ti"}
	for value >= 1<<10 && len(units) > 1 {
		value = value / (1 << 10)
		units = units[1:]
	}
	return strings.TrimSuffix(fmt.Sprintf("%.1f", value), ".0") + units[0]
}

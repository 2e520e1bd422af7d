package volume

import (
	"fmt"
	"strings"
)

// FormatBytes returns a size for people, such as 4Ki or 1.5Gi.
func FormatBytes(size int64) string {
	value, units := float64(size)/(1<<10), []string{"Ki", "Mi", "Gi", "Ti"}
	for value >= 1<<10 && len(units) > 1 {
		value, units = value/(1<<10), units[1:]
	}
	return strings.TrimSuffix(fmt.Sprintf("%.1f", value), ".0") + units[0]
}

// MaxSpaceShare is the part of the free space that new data may take. A full pool blocks the writes to all of its
// volumes, and those need room in the meantime.
const MaxSpaceShare = 0.9

package verify

import (
	"maps"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
)

// detail says what a comparison remembers besides its progress. Those details grow with the data that it has read.
type detail int

const (
	// allDetails is for a planned failover, and for a repair that fills trimmed space.
	allDetails detail = iota
	// withoutTrimmed leaves out the trimmed ranges, of which a file system can have millions.
	withoutTrimmed
	// noDetails is for a comparison that is neither followed by a repair nor repeated.
	noDetails
)

// detail returns what a verification that stands by itself has to remember.
func (o Options) detail() detail {
	switch {
	case !o.Repair:
		return noDetails
	case !o.FillZeroed:
		return withoutTrimmed
	}
	return allDetails
}

// progress is how far a comparison has come, and the sum of what it has found.
type progress struct {
	records.Checkpoint

	// isComplete is true if the comparison has reached the end of the images.
	isComplete bool
}

// comparison is what is known about the data of a volume's two images. A later comparison builds on it.
type comparison struct {
	progress

	// equal has the versions in both clusters at which an object set was found to be equal, by the number of the set.
	equal map[int64][2]string
	// differences are the ranges in which the last comparison has found the copy to differ, in ascending order.
	differences []rbd.Extent
}

// begin prepares for another comparison, which continues from a checkpoint.
func (c *comparison) begin(start records.Checkpoint) {
	if c.Images != start.Images {
		*c = comparison{equal: map[int64][2]string{}}
	}
	// The result after a repair has to replace the one that shows the damage.
	if c.DamageSeen.After(start.DamageSeen) {
		start.DamageSeen = c.DamageSeen
	}
	c.progress = progress{Checkpoint: start}
	c.differences = nil
}

// add takes over the result of a batch. period is the size of an object set in bytes.
func (c *comparison) add(found batchResult, period int64, kept detail) {
	if c.ComparedBytes == 0 {
		c.DataTime = found.dataTime
	}
	c.ComparedBytes = min(found.end*period, found.size)
	c.TotalBytes = found.size
	c.isComplete = c.ComparedBytes == c.TotalBytes
	if kept != noDetails {
		maps.Copy(c.equal, found.equal)
	}
	for _, extent := range found.differences {
		isKept := kept == allDetails
		if extent.IsTrimmed {
			c.TrimmedBytes += extent.Length
		} else {
			c.DifferentBytes += extent.Length
			c.DamageSeen = found.time.UTC().Truncate(time.Second)
			isKept = kept != noDetails
		}
		if isKept {
			c.differences = append(c.differences, extent)
		}
	}
}

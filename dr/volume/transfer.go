package volume

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// HasArrived returns whether the receiving image has all data of the sending one, as both were last read.
func (p Pair) HasArrived() bool { return p.To.Image.HasReceived(p.From.Image.Newest().ID) }

// DescribeClockSkew returns the warning that the clock in the primary's cluster is ahead of the clock in the cluster
// named copyIn, which has the copy.
func DescribeClockSkew(at rbd.DataTime, copyIn string) string {
	return fmt.Sprintf("the clocks of the two clusters disagree: the other cluster's is at least %s ahead of the one "+
		"in %s, so only the start of the last transfer is known. Synchronize the clocks of their nodes",
		duration.HumanDuration(time.Duration(at.ClockAheadSeconds)*time.Second), copyIn)
}

//go:build linux

package volumes

import (
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

// trafficLimit is the most that a restore may send over the link, as a share of what the way through a resync sends.
const trafficLimit = 0.05

// compareRestore undoes a mistake in five objects of a 2 GiB volume with volume restore, and then once more with a
// forced failover and a failback.
func (s *measuredSite) compareRestore(results *downtimeResults) {
	s.protectLarge()
	asOf := "--as-of=" + s.keepPoint(measuredName).Format(time.RFC3339)
	undo := func(commands ...[]string) (time.Duration, int64) {
		s.runClient(s.East, "write", intoChunks(s.names, "bad", changedChunks, chunkSize))
		s.Mirror(s.East, s.West, measuredName)
		s.awaitReports(s.West)
		before, began := s.traffic(), time.Now()
		for _, command := range commands {
			s.run(append(command, "east", "west", measuredName, "--yes")...)
		}
		took, sent := time.Since(began), s.traffic()-before
		s.requireMoved(s.East)
		return took, sent
	}
	took, sent := undo([]string{"restore", asOf})
	tookByForce, sentByForce := undo([]string{"failover", "--force", asOf}, []string{"failback"})
	results.notef("restore-2GiB: %.1f s and %s over the link, and through a resync %.1f s and %s. The ratio of the "+
		"times is %.2f", took.Seconds(), measure.Mebibytes(sent), tookByForce.Seconds(), measure.Mebibytes(sentByForce),
		took.Seconds()/tookByForce.Seconds())
	results.CheckLimit("restore-2GiB: bytes over the link, as a share of those through a resync",
		float64(sent)/float64(sentByForce), trafficLimit, "")
}

func (s *measuredSite) traffic() int64 {
	pair, isReal := s.Link.(*plainceph.Pair)
	require.True(s.T, isReal)
	bytes, err := pair.Traffic()
	require.NoError(s.T, err)
	return bytes
}

//go:build linux

package volumes

import (
	_ "embed"
	"encoding/json"
	"slices"
	"strconv"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

//go:embed testdata/force.py
var forceScript string

// promotion is the work of testdata/force.py on one image.
type promotion struct {
	Image string `json:"image"`
	// Ranges get the data that they have in the image Source, or in its snapshot with the ID Snapshot.
	Ranges   []patch `json:"ranges,omitempty"`
	Source   string  `json:"source,omitempty"`
	Snapshot uint64  `json:"snapshot,omitempty"`
	// Clones keeps that snapshot in a clone during the promotion. The data is otherwise only kept in memory.
	Clones bool `json:"clones,omitempty"`
}

// promoteByHand returns the time until each image was done, and checks the data. If the link is cut, rbd-mirror
// doesn't close the images, so isCut makes the script get rid of it first.
func (s *measuredSite) promoteByHand(all []promotion, isCut bool) []time.Duration {
	s.T.Helper()
	out, err := s.West.Run(s.T.Context(), []byte(drtest.Encode(all)), "python3", "-c", forceScript, plainceph.Pool,
		strconv.Itoa(volume.MaxParallel), strconv.FormatBool(isCut))
	require.NoError(s.T, err)
	var times []time.Duration
	require.NoError(s.T, json.Unmarshal(out, &times))
	require.Len(s.T, times, len(all))
	s.requireMoved(s.West)
	return times
}

// promotionsAfterCut gives each half-copied volume the data of its last complete transfer. That data is in the
// incomplete snapshot, and Ceph's rollback goes back one transfer further.
func (s *measuredSite) promotionsAfterCut() (all []promotion) {
	for _, name := range s.names {
		p := promotion{Image: drtest.ImageOf(name)}
		if image := s.West.Image(name); image.IsHalfCopied() {
			chunks := min(changedChunks, int(image.Size)/chunkSize)
			p.Ranges = intoChunks([]string{name}, "", chunks, chunkSize)[name]
			p.Source, p.Snapshot = p.Image, image.Newest().ID
		}
		all = append(all, p)
	}
	return all
}

func (s *measuredSite) forceSiteByHand() forcedFailover {
	s.loseSite()
	times := s.promoteByHand(s.promotionsAfterCut(), true)
	var ofNamespaces []time.Duration
	for ofVolumes := range slices.Chunk(times, volumesPerNamespace) {
		ofNamespaces = append(ofNamespaces, slices.Max(ofVolumes))
	}
	return forcedFailover{first: slices.Min(ofNamespaces), end: slices.Max(ofNamespaces)}
}

func (s *measuredSite) forceHalfCopiedByHand() forcedFailover {
	s.loseLarge()
	return forcedFailover{end: s.promoteByHand(s.promotionsAfterCut(), true)[0]}
}

func (s *measuredSite) goBackByHand() forcedFailover {
	point, scattered := s.spoilLarge()
	image, before := drtest.ImageOf(measuredName), s.allocated(s.West)
	times := s.promoteByHand([]promotion{{Image: image, Ranges: scattered, Source: points.ImageName(image, point)}},
		false)
	return forcedFailover{end: times[0], growth: s.allocated(s.West) - before}
}

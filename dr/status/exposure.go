package status

import (
	"context"
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// PeerWrites says what the other cluster can write in a pool.
type PeerWrites string

// The values of PeerWrites.
const (
	// WritesNothing means that the way back is closed.
	WritesNothing PeerWrites = "nothing"
	// WritesHeaders means that the other cluster has the key that connect issues.
	WritesHeaders PeerWrites = "headers"
	// WritesEverything means that the other cluster has, or has had, Rook's key for all pools.
	WritesEverything PeerWrites = "everything"
)

// Exposure says whether the other cluster could destroy the recovery points in a pool.
type Exposure struct {
	Cluster    string     `json:"cluster"`
	Pool       string     `json:"pool"`
	PeerWrites PeerWrites `json:"peerWrites"`
}

func (e Exposure) String() string {
	const page = advice.Docs + "set-up/connect.md#close-the-way-back"
	switch e.PeerWrites {
	case WritesNothing:
		return fmt.Sprintf("The other cluster can't write to pool %s in %s, which has recovery points.", e.Pool,
			e.Cluster)
	case WritesHeaders:
		return fmt.Sprintf("The other cluster can write to the image headers of pool %s in %s, and so could ruin its "+
			"recovery points. To prevent that, close the way back (%s).", e.Pool, e.Cluster, page)
	case WritesEverything:
	}
	return fmt.Sprintf("The other cluster can write to all of pool %s in %s with Rook's peer key, and so could delete "+
		"its recovery points. To prevent that, close the way back (%s).", e.Pool, e.Cluster, page)
}

func peerWrites(access rbd.PeerAccess, pool string) PeerWrites {
	switch {
	case access.IsSharedKeyExposed():
		return WritesEverything
	case access.HasOwnKey(pool):
		return WritesHeaders
	}
	return WritesNothing
}

// addExposure adds the Exposure of a pool that has recovery points.
func addExposure(ctx context.Context, report *Report, pool *volume.Side) {
	access, err := observe.PeerAccess(ctx, pool)
	if err != nil {
		report.Notes = append(report.Notes, err.Error())
		return
	}
	report.Exposures = append(report.Exposures,
		Exposure{Cluster: pool.Cluster.Name, Pool: pool.PoolName, PeerWrites: peerWrites(access, pool.PoolName)})
}

package risk

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// WarnOfSharedKeys warns about each pool that is mirrored with Rook's own peer token, and about each cluster whose key
// from such a token is still valid after that has ended. A cluster that doesn't answer is left out.
func WarnOfSharedKeys(ctx context.Context, r *run.Runner, a, b *volume.Inventory) {
	var warnings []advice.Warning
	for _, s := range append(a.Pools(), b.Pools()...) {
		info, _ := observe.PoolInfo(ctx, s)
		if !info.IsMirrored() {
			continue
		}
		if info.UsesSharedKey() {
			warnings = append(warnings, advice.SharedKeyInUse(s.Cluster.Name, s.PoolName))
		}
		if access, err := observe.PeerAccess(ctx, s); err == nil && access.WasSharedKeySeen {
			warnings = append(warnings, advice.SharedKeySeen(s.Cluster.Name, access.PoolsWithSharedKey()))
		}
	}
	r.WarnOfAll(warnings)
}

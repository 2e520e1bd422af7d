package risk

import (
	"context"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// WarnOfPointLoss warns if the volume agent is going to delete recovery points once these copies are promoted. It goes
// by that agent's own forecast, so a disaster doesn't have to wait for Ceph's statistics.
func WarnOfPointLoss(ctx context.Context, r *run.Runner, copies []*volume.Side) {
	var namespaces []string
	when := "a day after the failover"
	for _, s := range copies {
		// Without the records, there is no agent that could delete anything.
		stored, _ := observe.Omap(ctx, s, records.Images.Object)
		switch records.ImageIn(stored, s.ImageName, s.Image.Mirroring.GlobalID).PointLoss {
		case records.AtOnce:
			when = "right after the failover"
		case records.AfterADay:
		default:
			continue
		}
		namespaces = append(namespaces, s.Owner.Key.Namespace)
	}
	if len(namespaces) == 0 {
		return
	}
	slices.Sort(namespaces)
	r.Warn("%[1]s is short of space, so its volume agent begins to delete the recovery points of these namespaces "+
		"%[2]s: %[3]s. If you may still need them, annotate the namespaces in %[1]s with %[4]s=hold, and watch "+
		"the free space.", copies[0].Cluster.Name, when,
		reason.Shorten(strings.Join(slices.Compact(namespaces), ", "), maxListBytes), v1alpha1.RecoveryPointsAnnotation)
}

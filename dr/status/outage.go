package status

import (
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// This file reports what the outage of a node does to the volumes that it has mapped.

// checkNotBlocklisted names the pods that can no longer write to the volume.
func checkNotBlocklisted(v *verdict, d observe.Direction) {
	for _, pod := range d.Here.BlocklistedPods {
		v.addProblem("Ceph has blocklisted its mapping for pod %s in %s, so that pod gets I/O errors. %s (%s)", pod,
			d.Here.Cluster.Name,
			d.Here.Caution.Before("Stop the pod until its node has released the volume, and then start it again"),
			advice.Docs+"use/storage-class.md#io-errors-after-a-short-outage-of-a-node")
	}
}

// explainFallback says why the volume agent takes no snapshots of a primary image whose schedule is a fallback.
func explainFallback(s *observe.Site) error {
	if since := s.Schedule.AwaySince; !since.IsZero() {
		return obstacle.Refuse("a node in %s that has mapped it, or another volume of its consistency group, hasn't "+
			"answered since %s. A snapshot would blocklist that node, so the volume agent waits for up to %.0f "+
			"minutes. Check the node", s.Cluster.Name, since.Format(time.RFC3339), group.MaxAway.Minutes())
	}
	return obstacle.Refuse("the volume agent in %s has stopped taking its snapshots, so Ceph only takes one every %s. "+
		"Check that agent, or run volume protect to get the ordinary schedule back", s.Cluster.Name,
		s.Schedule.Interval())
}

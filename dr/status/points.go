package status

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// agentSilence is the age of its heartbeat at which an agent counts as stopped, as in the alert VolumeAgentMissing.
const agentSilence = 10 * time.Minute

// Points are the finished recovery points that one cluster has of a volume.
type Points struct {
	Cluster string `json:"cluster"`
	// List is sorted from the oldest to the newest point, and is never empty.
	List []records.PointSummary `json:"points"`
}

// String names the oldest and the newest point.
func (p Points) String() string {
	if len(p.List) == 1 {
		return fmt.Sprintf("%s has a recovery point as of %s", p.Cluster, p.List[0])
	}
	return fmt.Sprintf("%s has %d recovery points, from %s to %s", p.Cluster, len(p.List), p.List[0],
		p.List[len(p.List)-1])
}

// ImagePoints are Points together with the image that they were taken from.
type ImagePoints struct {
	Points

	// Namespace is that of the volume's PVC, and Image is POOL/NAME. Neither the PVC nor the image has to exist.
	Namespace string `json:"namespace"`
	Image     string `json:"image"`
}

// DescribeOrphaned returns the note for points whose volume no longer exists.
func (p ImagePoints) DescribeOrphaned() string {
	return fmt.Sprintf("No volume in namespace %s was found for image %s, but %s (%s).", p.Namespace, p.Image,
		p.Points, points.Page+"#delete-points")
}

// readPoints returns the points in all pools of the clusters. It leaves out a pool that doesn't answer, because the
// command reports that anyway.
func readPoints(ctx context.Context, report *Report, clusters ...*volume.Inventory) []ImagePoints {
	var found []ImagePoints
	for _, cluster := range clusters {
		for _, pool := range cluster.Pools() {
			if _, err := observe.PoolInfo(ctx, pool); err != nil {
				continue
			}
			list, err := points.Read(ctx, pool)
			if err != nil && !rbd.HasNumber(err, rbd.NotFound) {
				report.Notes = append(report.Notes, err.Error())
			}
			found = append(found, groupByImage(pool, list)...)
		}
	}
	return found
}

func groupByImage(pool *volume.Side, list points.List) []ImagePoints {
	byImage := map[string]points.List{}
	for _, p := range list.Finished() {
		byImage[p.Volume] = append(byImage[p.Volume], p)
	}
	var groups []ImagePoints
	for _, name := range slices.Sorted(maps.Keys(byImage)) {
		groups = append(groups, ImagePoints{
			Points:    Points{Cluster: pool.Cluster.Name, List: byImage[name].Summaries()},
			Namespace: byImage[name][0].Namespace, Image: pool.PoolName + "/" + name,
		})
	}
	return groups
}

// assignPoints gives each check its points. It returns the remaining ones of a namespace, or of all namespaces if
// namespace is empty.
func assignPoints(all []ImagePoints, checks []*check, namespace string) []ImagePoints {
	byImage := map[string]*check{}
	for _, c := range checks {
		byImage[c.ImageSpec()] = c
	}
	var remaining []ImagePoints
	for _, p := range all {
		if c := byImage[p.Image]; c != nil {
			c.facts.RecoveryPoints = append(c.facts.RecoveryPoints, p.Points)
		} else if namespace == "" || p.Namespace == namespace {
			remaining = append(remaining, p)
		}
	}
	return remaining
}

// checkPointsAreTaken warns if a Namespace asks for recovery points that the volume doesn't get.
func (c *check) checkPointsAreTaken(ctx context.Context) {
	for _, p := range []volume.Pair{c.Pair, c.Reversed()} {
		if p.To.Image.IsMirrored() && !p.To.Image.IsPrimary() {
			c.checkPointsOfCopy(ctx, p)
		}
	}
}

func (c *check) checkPointsOfCopy(ctx context.Context, p volume.Pair) {
	standby, err := p.To.Cluster.Namespace(ctx, c.Key.Namespace)
	if err != nil {
		// The command doesn't require the permission to list namespaces.
		return
	}
	switch policy, err := points.PolicyOf(standby); {
	case err != nil:
		c.addWarning("in %s, %s", p.To.Cluster.Name, err)
	case policy.Count > 0:
		c.checkAgentTakesPoints(ctx, p.To)
	case !policy.IsSet && p.From.Image.IsPrimary() && asksForPoints(ctx, p.From, c.Key.Namespace):
		c.addWarning("no recovery points are taken, because namespace %s only has the annotation %s in %s, where the "+
			"volume is primary. Add the annotation in %s too", c.Key.Namespace, v1alpha1.RecoveryPointsAnnotation,
			p.From.Cluster.Name, p.To.Cluster.Name)
	}
}

func asksForPoints(ctx context.Context, s *volume.Side, name string) bool {
	namespace, err := s.Cluster.Namespace(ctx, name)
	if err != nil {
		return false
	}
	policy, err := points.PolicyOf(namespace)
	return err == nil && policy.Count > 0
}

// checkAgentTakesPoints passes on what the agent in the copy's cluster has published.
func (c *check) checkAgentTakesPoints(ctx context.Context, s *volume.Side) {
	stored, err := observe.Omap(ctx, s, records.Images.Object)
	problem := records.ImageIn(stored, s.ImageName, s.Image.Mirroring.GlobalID).PointsProblem
	switch {
	case err != nil:
		c.addWarning("it is unknown whether recovery points are being taken: %s", err)
	case time.Since(records.Heartbeats.Lookup(stored, "").Time) > agentSilence:
		c.addWarning("no recovery points are taken, because no volume agent is running in %s for pool %s",
			s.Cluster.Name, s.PoolName)
	case problem != "":
		c.addWarning(`the volume agent in %s reports: "%s"`, s.Cluster.Name, records.QuoteAgent(problem))
	}
}

package status

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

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
			addRooms(ctx, report, pool, list)
			if len(list.Finished()) > 0 {
				addExposure(ctx, report, pool)
			}
		}
	}
	return found
}

// addRooms adds the volumes of these points to the rooms of their data pools.
func addRooms(ctx context.Context, report *Report, pool *volume.Side, list points.List) {
	for _, group := range groupByImage(pool, list) {
		s := *pool
		s.ImageName = strings.TrimPrefix(group.Image, pool.PoolName+"/")
		err := observe.ReadImage(ctx, &s)
		room, roomErr := points.ReadRoom(ctx, &s, list.Of(s.ImageName))
		if err := cmp.Or(err, roomErr); err != nil {
			report.Notes = append(report.Notes, err.Error())
			return
		}
		i := slices.IndexFunc(report.Rooms,
			func(other points.Room) bool { return other.Cluster == room.Cluster && other.Pool == room.Pool })
		if i < 0 {
			i, report.Rooms = len(report.Rooms), append(report.Rooms, room)
		}
		if s.Image.Exists() {
			report.Rooms[i].Used += list.Of(s.ImageName).UsedSize()
		}
	}
}

func groupByImage(pool *volume.Side, list points.List) []ImagePoints {
	byImage := map[string]points.List{}
	for _, p := range list.Finished() {
		byImage[p.Volume] = append(byImage[p.Volume], p)
	}
	var groups []ImagePoints
	for _, name := range slices.Sorted(maps.Keys(byImage)) {
		groups = append(groups, ImagePoints{
			Cluster: pool.Cluster.Name, List: byImage[name].Summaries(),
			Namespace: byImage[name][0].Namespace, Image: pool.PoolName + "/" + name,
		})
	}
	return groups
}

// assignPoints gives each volume its points. It returns the remaining ones of a namespace, or of all namespaces if
// namespace is empty.
func assignPoints(all []ImagePoints, volumes []Status, namespace string) []ImagePoints {
	byImage := map[string]*Status{}
	for i := range volumes {
		byImage[volumes[i].Image] = &volumes[i]
	}
	var remaining []ImagePoints
	for _, p := range all {
		if s := byImage[p.Image]; s != nil {
			s.RecoveryPoints = append(s.RecoveryPoints, p.Points)
		} else if namespace == "" || p.Namespace == namespace {
			remaining = append(remaining, p)
		}
	}
	return remaining
}

// checkPoints warns if a Namespace asks for recovery points that the copy in its cluster doesn't get.
func checkPoints(v *verdict, d observe.Direction) {
	s, agent := d.Here, d.Here.Agent
	if !s.HasCopy() || s.Namespace == nil {
		return
	}
	switch policy, err := points.PolicyOf(s.Namespace); {
	case err != nil:
		v.addWarning("in %s, %s", s.Cluster.Name, err)
	case !policy.IsSet && d.There.Image.IsPrimary() && asksForPoints(d.There.Namespace):
		v.addWarning("no recovery points are taken, because namespace %s only has the annotation %s in %s, where the "+
			"volume is primary. Add the annotation in %s too", v.seen.Key.Namespace, v1alpha1.RecoveryPointsAnnotation,
			d.There.Cluster.Name, s.Cluster.Name)
	case policy.Count == 0:
	case agent.Err != nil:
		v.addWarning("it is unknown whether recovery points are being taken: %s", agent.Err)
	case agent.IsSilent:
		v.addWarning("no recovery points are taken, because no volume agent is running in %s for pool %s",
			s.Cluster.Name, s.PoolName)
	case agent.Record.PointsProblem != "":
		v.addWarning(`the volume agent in %s reports: "%s"`, s.Cluster.Name,
			records.QuoteAgent(agent.Record.PointsProblem))
	}
}

func asksForPoints(namespace *corev1.Namespace) bool {
	if namespace == nil {
		return false
	}
	policy, err := points.PolicyOf(namespace)
	return err == nil && policy.Count > 0
}

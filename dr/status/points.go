package status

import (
	"cmp"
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

// Points are the finished recovery points that one cluster has of a volume.
type Points struct {
	Cluster string `json:"cluster"`
	// List is sorted from the oldest to the newest point, and is never empty.
	List []records.PointSummary `json:"points"`
	// Spared is the number of points that don't expire until the namespace in that cluster gets an annotation.
	Spared int `json:"keptUntilAnnotated,omitempty"`

	// shortage is that of the oldest point that lacks the room to be restored, or nil.
	shortage *points.Shortage
}

// markShortage marks the points of these times.
func (p *Points) markShortage(times []time.Time, shortage *points.Shortage) {
	for i, point := range p.List {
		if _, isShort := slices.BinarySearchFunc(times, point.Time, time.Time.Compare); isShort {
			p.List[i].LacksRoom, p.shortage = true, cmp.Or(p.shortage, shortage)
		}
	}
}

// String names the oldest and the newest point, and says which of them aren't kept as usual.
func (p Points) String() string {
	text := fmt.Sprintf("%s has %d recovery points, from %s to %s", p.Cluster, len(p.List), p.List[0],
		p.List[len(p.List)-1])
	if len(p.List) == 1 {
		text = fmt.Sprintf("%s has a recovery point as of %s", p.Cluster, p.List[0])
	}
	if p.shortage != nil {
		short := volume.Filter(p.List, func(point records.PointSummary) bool { return point.LacksRoom })
		text += fmt.Sprintf(". There may be no room to restore %d of %d, up to that of %s: for the namespace, %s. "+
			"Add capacity, or raise the pool's quota", len(short), len(p.List), short[len(short)-1].DataTime,
			p.shortage)
	}
	expendable := volume.Filter(p.List, func(point records.PointSummary) bool { return point.IsExpendable })
	if len(expendable) > 0 {
		text += fmt.Sprintf(". The pool lacked the room for a complete overwrite of the volume, so %d of %d are "+
			"expendable, and wouldn't survive one", len(expendable), len(p.List))
	}
	if p.Spared > 0 {
		text += fmt.Sprintf(". %d of %d are from before the default applied, and don't expire until the namespace "+
			"there gets the annotation %s", p.Spared, len(p.List), v1alpha1.RecoveryPointsAnnotation)
	}
	return text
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
func readPoints(ctx context.Context, report *Report, clusters ...*volume.Inventory) ([]ImagePoints, keptPoints) {
	var found []ImagePoints
	kept := keptPoints{}
	for _, cluster := range clusters {
		for _, pool := range cluster.Pools() {
			if _, err := observe.PoolInfo(ctx, pool); err != nil {
				continue
			}
			stored, err := points.ReadPool(ctx, pool)
			if err != nil && !rbd.HasNumber(err, rbd.NotFound) {
				report.Notes = append(report.Notes, err.Error())
			}
			inPool := describePoints(ctx, pool, stored)
			if len(inPool) > 0 {
				addRooms(ctx, report, pool, stored)
				addExposure(ctx, report, pool)
			}
			found = append(found, inPool...)
			for image, list := range stored.Points {
				kept[imageIn{cluster.Name, pool.PoolName + "/" + image}] = list.Finished()
			}
		}
	}
	return found, kept
}

// addRooms adds the volumes with points to the rooms of their data pools.
func addRooms(ctx context.Context, report *Report, pool *volume.Side, stored points.Stored) {
	for _, image := range slices.Sorted(maps.Keys(stored.Points)) {
		list := stored.Points[image]
		room, err := points.ReadRoom(ctx, pool, list)
		if err != nil {
			report.Notes = append(report.Notes, err.Error())
			return
		}
		i := slices.IndexFunc(report.Rooms,
			func(other points.Room) bool { return other.Cluster == room.Cluster && other.Pool == room.Pool })
		if i < 0 {
			i, report.Rooms = len(report.Rooms), append(report.Rooms, room)
		}
		if stored.HasImage(image) {
			report.Rooms[i].Used += list.UsedSize()
		}
	}
}

func describePoints(ctx context.Context, pool *volume.Side, stored points.Stored) []ImagePoints {
	var described []ImagePoints
	for _, image := range slices.Sorted(maps.Keys(stored.Points)) {
		list := stored.Points[image]
		p := ImagePoints{
			Cluster: pool.Cluster.Name, List: list.Summaries(),
			Namespace: list[0].Namespace, Image: pool.PoolName + "/" + image,
		}
		// The command reports a namespace that it can't read, and an invalid annotation, elsewhere.
		if namespace, err := pool.Cluster.Namespace(ctx, p.Namespace); err == nil {
			policy, _ := points.PolicyOf(namespace)
			p.Spared = len(policy.Spared(list))
		}
		if len(p.List) > 0 {
			described = append(described, p)
		}
	}
	return described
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

// checkPoints warns if the copy in a cluster doesn't get recovery points, although its Namespace hasn't opted out.
func checkPoints(v *verdict, d observe.Direction) {
	s, agent := d.Here, d.Here.Agent
	if !s.HasCopy() || s.Namespace == nil {
		return
	}
	switch policy, err := points.PolicyOf(s.Namespace); {
	case err != nil:
		v.addWarning("in %s, %s", s.Cluster.Name, err)
	case policy.Mode == points.Hold:
		v.addWarning("no recovery points are taken or deleted in %s while the annotation %s of namespace %s is hold",
			s.Cluster.Name, v1alpha1.RecoveryPointsAnnotation, v.seen.Key.Namespace)
	case policy.Mode == points.None || agent.IsSilent || agent.Record.CannotKeepPoints:
	case agent.Record.PointsProblem != "":
		v.aboutTransfers(func() {
			v.addWarning(`the volume agent in %s reports: "%s"`, s.Cluster.Name,
				records.QuoteAgent(agent.Record.PointsProblem))
		})
	}
}

// checkCanKeepPoints checks that the standby is able to keep recovery points, unless it has opted out. It goes by the
// record of the agent there, so that the other agent comes to the same result.
func checkCanKeepPoints(v *verdict) {
	for _, d := range v.seen.Directions() {
		s, agent := d.Here, d.Here.Agent
		if v.Released == nil && s.HasCopy() && !agent.IsSilent && agent.Record.CannotKeepPoints {
			v.addProblem("%s can't keep recovery points of it: %s. Upgrade what is missing, or do without points by "+
				"setting the annotation %s of namespace %s there to 0", s.Cluster.Name,
				records.QuoteAgent(agent.Record.PointsProblem), v1alpha1.RecoveryPointsAnnotation, v.seen.Key.Namespace)
		}
	}
}

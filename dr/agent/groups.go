package agent

import (
	"cmp"
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has what a round does about consistency groups. sets.go takes the sets, beside the rounds.

// consistencyGroup is a namespace whose volumes get sets.
type consistencyGroup struct {
	// members are all of its volumes, and volumes those that are in the agent's pools.
	members []volume.Location
	volumes []*agentVolume
	// refusal is why this cluster can't take sets until somebody acts, and skipped why it hasn't taken or can't
	// keep the last one.
	refusal, skipped error
}

// findGroups gives each volume its group, and hands the groups that are primary here to TakeSets.
func (r *round) findGroups(ctx context.Context) {
	byLocation := map[volume.Location]*agentVolume{}
	annotations := map[string]group.Annotations{}
	for _, v := range volume.Filter(r.volumes, func(v *agentVolume) bool { return v.pool != nil }) {
		// The round has failed unless it could list the namespaces.
		namespace, _ := r.reading.Local.Namespace(ctx, v.Key.Namespace)
		byLocation[v.From.Location], v.annotation = v, namespace.Annotations[v1alpha1.ConsistencyGroupAnnotation]
		inPeer := records.ImageIn(v.pool.PeerRecords, v.From.ImageName, v.From.Image.Mirroring.GlobalID)
		if v.annotation != "" || inPeer.Group.Annotation != "" {
			annotations[v.Key.Namespace] = append(annotations[v.Key.Namespace], v.annotation, inPeer.Group.Annotation)
		}
	}
	primary := map[string]primaryGroup{}
	for namespace, values := range annotations {
		if !values.IsOn() {
			continue
		}
		g := newGroup(group.Members(r.reading.Local, namespace), byLocation)
		sides := g.primarySides()
		if len(sides) == 0 {
			g.skipped = g.checkCopies()
			continue
		}
		if g.check(ctx, sides, r.Local); g.refusal == nil && g.skipped == nil {
			primary[namespace] = newPrimaryGroup(sides)
			g.skipped = r.sets.lastError(namespace)
		}
	}
	r.sets.replaceGroups(primary)
}

func newGroup(members []*volume.Side, byLocation map[volume.Location]*agentVolume) *consistencyGroup {
	g := &consistencyGroup{}
	for _, member := range members {
		switch v := byLocation[member.Location]; {
		case v == nil:
			g.members = append(g.members, member.Location)
			g.refusal = obstacle.Refuse("PVC %s is in pool %s, which isn't one of the volume agent's pools. Add that "+
				"pool to the agents, or move the PVC to another namespace", member.Claim.Name, member.PoolName)
		case v.Release == nil:
			g.members, g.volumes = append(g.members, member.Location), append(g.volumes, v)
			v.group = g
		}
	}
	return g
}

func (g *consistencyGroup) primarySides() []*volume.Side {
	var sides []*volume.Side
	for _, v := range volume.Filter(g.volumes, func(v *agentVolume) bool { return v.role == PrimaryRole }) {
		sides = append(sides, v.From)
	}
	return sides
}

// check finds out whether this cluster can take sets of the group.
func (g *consistencyGroup) check(ctx context.Context, primary []*volume.Side, local rbd.Caller) {
	for _, v := range g.volumes {
		// That is normal in the middle of a failover.
		if v.role != PrimaryRole || v.From.Image.Phase() != rbd.Primary {
			g.skipped = obstacle.Refuse("PVC %s has no writable primary image in this cluster, and a set needs all "+
				"volumes of the group", v.Key.Name)
			return
		}
	}
	if g.refusal == nil {
		g.refusal = cmp.Or(group.CheckMembers(primary), g.checkRemapped())
	}
	canTake, err := rbd.CanTakeSets(ctx, local)
	if g.refusal == nil && err == nil && !canTake {
		g.refusal = obstacle.Refuse("the Ceph library of the volume agent can't make writes wait. Give the agent an " +
			"image with Ceph 19.2.4, 20.2.1 or later")
	}
}

// checkRemapped names a member whose old mapping can ignore the lock with which a set makes writes wait.
func (g *consistencyGroup) checkRemapped() error {
	for _, v := range g.volumes {
		if v.seen.Sites[0].Remap.AwaitsRestart() {
			return obstacle.Refuse("PVC %s was mapped before it got the settings that mirroring needs. Restart its "+
				"application as its status says", v.Key.Name)
		}
	}
	return nil
}

// checkCopies names a member that can't get its part of a set in the standby cluster.
func (g *consistencyGroup) checkCopies() error {
	for _, v := range g.volumes {
		if v.role != StandbyRole || !v.isSettled {
			return obstacle.Refuse("PVC %s has no copy that follows its original, and a set needs all volumes of the "+
				"group", v.Key.Name)
		}
	}
	return nil
}

// groupRecord returns what the agent publishes about the group of a volume, given the state of its points.
func (v *agentVolume) groupRecord(newestSet, now time.Time) records.Group {
	record := records.Group{Annotation: v.annotation}
	switch {
	case v.group == nil:
	case v.role == PrimaryRole:
		record.Refusal, record.Skipped = messageOf(v.group.refusal), messageOf(v.group.skipped)
	default:
		last := records.ImageIn(v.pool.Records, v.From.ImageName, v.From.Image.Mirroring.GlobalID).Group
		record.NewestSet, record.Since, record.Skipped = newestSet, last.Since, messageOf(v.group.skipped)
		if hasLostSet := newestSet.IsZero() && !last.NewestSet.IsZero(); hasLostSet || last.Since.IsZero() {
			record.Since = now.UTC().Truncate(time.Second)
		}
	}
	return record
}

func messageOf(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

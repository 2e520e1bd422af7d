package agent

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has what a round does about consistency groups. sets.go takes the sets, beside the rounds.

// consistencyGroup is a namespace whose volumes get sets.
type consistencyGroup struct {
	// members are all of its volumes, and volumes those that are in the agent's pools.
	members []volume.Location
	volumes []*agentVolume
	// refusal is why this cluster can't take sets until somebody acts, and skipped why it hasn't taken or can't
	// recognize the last one.
	refusal, skipped error
	// replacesSchedule is true if this cluster takes sets instead of scheduled snapshots.
	replacesSchedule bool
	// newestSet is the time of the newest set that all copies in this cluster hold, or zero.
	newestSet time.Time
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
		annotations[v.Key.Namespace] = append(annotations[v.Key.Namespace], v.annotation, inPeer.Group.Annotation)
	}
	primary := map[string]primaryGroup{}
	for namespace, values := range annotations {
		g := newGroup(group.Members(r.reading.Local, namespace), byLocation)
		if !values.IsGroup(len(g.members)) {
			continue
		}
		for _, v := range g.volumes {
			v.group = g
		}
		sides := g.primarySides()
		if len(sides) == 0 {
			g.skipped = cmp.Or(g.checkCopies(), g.readParts(ctx))
			continue
		}
		if g.check(ctx, sides, values); g.refusal != nil || g.skipped != nil {
			continue
		}
		primary[namespace] = g.describePrimary(ctx, r.now)
		progress := r.sets.progressOf(namespace)
		// While the sets keep failing, copies that don't fit together are better than old ones.
		isFailing := progress.err != nil && r.now.Sub(progress.failingSince) >= group.Interval(sides).Duration()
		g.skipped, g.replacesSchedule = progress.err, !isFailing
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
				"pool to the agents, or move the PVC to another namespace. %s", member.Claim.Name, member.PoolName,
				group.OptOut)
		case v.Release == nil:
			g.members, g.volumes = append(g.members, member.Location), append(g.volumes, v)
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
func (g *consistencyGroup) check(ctx context.Context, primary []*volume.Side, annotations group.Annotations) {
	for _, v := range g.volumes {
		// That is normal in the middle of a failover.
		if v.role != PrimaryRole || v.From.Image.Phase() != rbd.Primary {
			g.skipped = notPrimaryError(v.Key.Name)
			return
		}
		if g.skipped = v.seen.Sites[0].WayErr; g.skipped != nil {
			return
		}
	}
	if err := observe.CheckCanTakeSet(ctx, primary, annotations); obstacle.IsRefused(err) {
		g.refusal = cmp.Or(g.refusal, err)
	} else {
		g.skipped = err
	}
}

func notPrimaryError(claim string) error {
	return obstacle.Refuse("PVC %s has no writable primary image in this cluster, and a set needs all volumes of the "+
		"group", claim)
}

// describePrimary returns what TakeSets needs to know about a group whose volumes are all primary.
func (g *consistencyGroup) describePrimary(ctx context.Context, now time.Time) primaryGroup {
	described := primaryGroup{
		namespace: g.volumes[0].Key.Namespace, interval: group.Interval(g.primarySides()), seenAt: now,
		hasFallback: true,
	}
	for i, v := range g.volumes {
		s, standby := v.From, v.standby()
		side := volume.Side{Location: s.Location, Image: s.Image}
		side.PV, side.Claim = s.PV.DeepCopy(), s.Claim.DeepCopy()
		described.members = append(described.members, primaryMember{side, standby.IsRead && !v.hasCompleteCopy()})

		// A record that can't be read only leads to an attempt, which reports that.
		last, _ := observe.LastSet(ctx, s)
		// A rehearsal can take a set of some of the members.
		isOfOtherSet := i > 0 && !last.Set.Equal(described.lastSet)
		if i == 0 || last.Set.Before(described.lastSet) {
			described.lastSet = last.Set
		}
		isRecent := func(at time.Time) bool { return at.After(last.Set) && at.Before(now) }
		hasRestarted := isRecent(standby.MirrorRestarted) || isRecent(standby.Agent.Record.Group.Failed)
		isAtSet := group.Member{Image: s.Image, Last: last}.IsAtSet()
		described.hasLostSet = described.hasLostSet || hasRestarted || isOfOtherSet || !isAtSet
		schedule := v.seen.Sites[0].Schedule
		described.hasFallback = described.hasFallback && schedule != nil && schedule.IsFallback()
	}
	return described
}

// readParts finds the sets that the copies hold.
func (g *consistencyGroup) readParts(ctx context.Context) error {
	var held [][]time.Time
	times := map[time.Time]time.Time{}
	for _, v := range g.volumes {
		var err error
		if v.parts, err = observe.Parts(ctx, v.From, v.From.Image); err != nil {
			return err
		}
		var sets []time.Time
		for _, part := range v.parts {
			sets, times[part.Set] = append(sets, part.Set), part.Time
		}
		held = append(held, sets)
	}
	if len(held) == len(g.members) {
		g.newestSet = times[group.NewestCommon(held)]
	}
	return nil
}

// restoreSchedules gives an ordinary schedule to each primary image that no longer gets sets, and removes the record
// of its last set when a later round finds that done.
func (r *round) restoreSchedules(ctx context.Context) error {
	var errs []error
	for _, v := range r.volumes {
		schedule := v.seen.Sites[0].Schedule
		if v.role != PrimaryRole || schedule == nil || v.group != nil && v.group.replacesSchedule {
			continue
		}
		last, err := observe.LastSet(ctx, v.From)
		if !schedule.IsFallback() && (last.Set.IsZero() || v.group != nil) {
			errs = append(errs, err)
			continue
		}
		err = r.withBriefLock(ctx, func(ctx context.Context, runner *run.Runner) error {
			if schedule.IsFallback() {
				return change.EnsureSchedule(ctx, runner, v.From, v.From.Interval())
			}
			return change.ForgetSets(ctx, runner, v.From)
		})
		if !obstacle.IsPending(err) {
			errs = append(errs, volume.FailureOf(v.From, err))
		}
	}
	return errors.Join(errs...)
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
		if record.Failed = last.Failed; v.From.Image.Report.IsError() {
			record.Failed = now.UTC().Truncate(time.Second)
		}
		if hasLostSet := newestSet.Before(last.NewestSet); hasLostSet || last.Since.IsZero() {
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

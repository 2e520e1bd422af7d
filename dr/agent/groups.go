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

// membership is what a round has found out about a volume in a consistency group.
type membership struct {
	// refusal is why a primary volume can't be in a set until somebody acts. skipped is why it isn't in the last one,
	// or why the parts in a copy are unknown.
	refusal, skipped error
	// newestSet is the time of the newest whole set in the group's copies, or zero if this one has no part of that.
	newestSet time.Time
}

// findGroups gives each volume of a group its membership, and hands the primary volumes to TakeSets. A group
// can have primary images and copies at the same time, and each cluster then takes the sets of its own.
func (r *round) findGroups(ctx context.Context) {
	byLocation := map[volume.Location]*agentVolume{}
	annotations := map[string]group.Annotations{}
	for _, v := range volume.Filter(r.volumes, func(v *agentVolume) bool { return v.pool != nil }) {
		// The round has failed unless it could list the namespaces.
		namespace, _ := r.reading.Local.Namespace(ctx, v.Key.Namespace)
		byLocation[v.From.Location], v.annotation = v, namespace.Annotations[v1alpha1.ConsistencyGroupAnnotation]
		inPeer := records.ImageIn(v.pool.PeerRecords, v.From.ImageName, v.From.Image.Mirroring.GlobalID)
		annotations[v.Key.Namespace] = append(annotations[v.Key.Namespace], v.annotation, inPeer.Group.Annotation)
		if v.role == StandbyRole {
			// The other cluster sees a group as soon as a second PVC is protected, which is earlier than this one does.
			v.parts, v.partsErr = observe.Parts(ctx, v.From, v.To.Image)
		}
	}
	primary := map[string]primaryGroup{}
	for namespace, values := range annotations {
		members := volume.Filter(group.Members(r.reading.Local, namespace),
			func(s *volume.Side) bool {
				return byLocation[s.Location] == nil || byLocation[s.Location].Release == nil
			})
		if !values.IsGroup(len(members)) {
			continue
		}
		byRole := map[Role][]*agentVolume{}
		for _, member := range members {
			if v := byLocation[member.Location]; v != nil {
				v.group, byRole[v.role] = &membership{}, append(byRole[v.role], v)
			}
		}
		noteNewestSet(byRole[StandbyRole])
		if taking := chooseForSets(ctx, byRole[PrimaryRole], values); len(taking) > 0 {
			primary[namespace] = r.describePrimary(ctx, taking)
			r.noteProgress(primary[namespace], taking...)
		}
	}
	for _, single := range r.findSingles(ctx) {
		primary[single.key()] = single
	}
	r.sets.replaceGroups(primary)
}

// chooseForSets returns the primary volumes of a group that can be in its next set, and notes why the others can't.
func chooseForSets(ctx context.Context, primary []*agentVolume, annotations group.Annotations) []*agentVolume {
	taking := volume.Filter(primary, func(v *agentVolume) bool { return v.group.admits(v.checkCanBeInSet(ctx)) })
	if len(taking) == 0 {
		return nil
	}
	err := observe.CheckCanTakeSet(ctx, volume.Sources(taking), annotations)
	return volume.Filter(taking, func(v *agentVolume) bool { return v.group.admits(err) })
}

// admits notes why a volume is left out of the sets, and returns whether there is no such reason.
func (m *membership) admits(err error) bool {
	if obstacle.IsRefused(err) {
		m.refusal = err
	} else {
		m.skipped = err
	}
	return err == nil
}

// checkCanBeInSet only refuses a volume if no other check of the status reports the cause.
func (v *agentVolume) checkCanBeInSet(ctx context.Context) error {
	site, standby := &v.seen.Sites[0], v.standby()
	_, hasData := standby.Image.NewestComplete()
	switch elsewhere := cmp.Or(site.WayErr, site.ManagedErr); {
	case v.From.Image.Phase() != rbd.Primary:
		// That is normal in the middle of a failover.
		return notPrimaryError(v.Key.Name)
	case elsewhere != nil:
		return obstacle.Pending("%v", elsewhere)
	case standby.IsRead && !hasData && !standby.Image.IsPrimary():
		// volume protect holds its lock for all of that time.
		return obstacle.Pending("PVC %s is still getting its first copy", v.Key.Name)
	}
	return observe.CheckCanBeInSet(ctx, v.From)
}

func notPrimaryError(claim string) error {
	return obstacle.Pending("PVC %s has no writable primary image in this cluster", claim)
}

// noteProgress tells the volumes that TakeSets looks after how the last attempt has ended.
func (r *round) noteProgress(g primaryGroup, taking ...*agentVolume) {
	progress := r.sets.progressOf(g.key())
	for _, v := range taking {
		v.isQueued, v.replacesSchedule = true, !progress.isFailing(g, r.now)
		if !g.isSingle {
			v.group.skipped = progress.err
		}
	}
}

// asMember returns the volume without anything that belongs to the round.
func (v *agentVolume) asMember() primaryMember {
	s := v.From
	side := volume.Side{Location: s.Location, Image: s.Image}
	side.PV, side.Claim = s.PV.DeepCopy(), s.Claim.DeepCopy()
	return primaryMember{side: side, isTakenOver: v.standby().IsRead && !v.isSettled, isInGroup: v.group != nil}
}

// describePrimary returns what TakeSets needs to know about the volumes of a group that get sets.
func (r *round) describePrimary(ctx context.Context, taking []*agentVolume) primaryGroup {
	described := primaryGroup{
		namespace: taking[0].Key.Namespace, interval: group.Interval(volume.Sources(taking)), seenAt: r.now,
		hasFallback: true,
	}
	for i, v := range taking {
		s := v.From
		described.members = append(described.members, v.asMember())

		// A record that can't be read only leads to an attempt, which reports that.
		last, _ := observe.LastSet(ctx, s)
		// A volume can have joined or left, and a rehearsal can take a set of some of the members.
		isOfOtherSet := last.Size != len(taking) || i > 0 && !last.Set.Equal(described.lastSet)
		if i == 0 || last.Set.Before(described.lastSet) {
			described.lastSet = last.Set
		}
		isAtSet := group.Member{Image: s.Image, Last: last}.IsAtSet()
		described.hasLostSet = described.hasLostSet || isOfOtherSet || !isAtSet
		schedule := v.seen.Sites[0].Schedule
		described.hasFallback = described.hasFallback && schedule != nil && schedule.IsFallback() &&
			last.Single.IsZero()
	}
	return described
}

// noteNewestSet finds the newest whole set that the copies of a group hold.
func noteNewestSet(copies []*agentVolume) {
	held := group.Holdings{}
	for _, v := range copies {
		v.group.skipped = v.partsErr
		if _, hasData := v.From.Image.NewestComplete(); hasData && v.seen.Sites[0].ManagedErr == nil {
			held[v.From.Location] = v.parts
		}
	}
	newest := held.NewestWhole()
	for _, v := range copies {
		if newest.Has(v.From.Location) {
			v.group.newestSet = newest.Time
		}
	}
}

// restoreSchedules gives an ordinary schedule to each primary image that no longer gets the agent's snapshots, and
// removes the record of those when a later round finds that done.
func (r *round) restoreSchedules(ctx context.Context) error {
	var errs []error
	for _, v := range r.volumes {
		schedule := v.seen.Sites[0].Schedule
		if v.role != PrimaryRole || schedule == nil || v.replacesSchedule {
			continue
		}
		last, err := observe.LastSet(ctx, v.From)
		if !schedule.IsFallback() && (last == records.LastSet{} || v.group != nil || v.isQueued) {
			errs = append(errs, err)
			continue
		}
		err = r.withBriefLock(ctx, func(ctx context.Context, runner *run.Runner) error {
			if schedule.IsFallback() {
				return restoreSchedule(ctx, runner, v.From)
			}
			return change.ForgetSets(ctx, runner, v.From)
		})
		if !obstacle.IsPending(err) {
			errs = append(errs, volume.FailureOf(v.From, err))
		}
	}
	return errors.Join(errs...)
}

func restoreSchedule(ctx context.Context, r *run.Runner, s *volume.Side) error {
	// Removing the label of an unfinished set takes the image's lock.
	if s.Image.SetLabel != "" {
		isSilent, err := s.Pool().IsOwnerSilent(ctx, s.ImageName)
		if err != nil {
			return err
		}
		if isSilent {
			return obstacle.Pending("the client that holds its lock doesn't answer")
		}
	}
	return change.EnsureSchedule(ctx, r, s, s.Interval())
}

// noteBlocklisted records the mappings that the round has found in Ceph's blocklist, whose entries expire.
func (r *round) noteBlocklisted(ctx context.Context) error {
	var errs []error
	for _, v := range r.volumes {
		if len(v.seen.Sites[0].BlocklistedPods) == 0 {
			continue
		}
		// The pods have been found with this record.
		if last, _ := observe.LastSet(ctx, v.From); !last.IsBlocklisted {
			err := r.withBriefLock(ctx, func(ctx context.Context, runner *run.Runner) error {
				return change.NoteBlocklisted(ctx, runner, v.From, last.Mapping)
			})
			if !obstacle.IsPending(err) {
				errs = append(errs, volume.FailureOf(v.From, err))
			}
		}
	}
	return errors.Join(errs...)
}

// groupRecord returns what the agent publishes about the group of a volume, given the state of its points.
func (v *agentVolume) groupRecord(newestSet, now time.Time) records.Group {
	record := records.Group{Annotation: v.annotation}
	if v.role == PrimaryRole {
		if v.group != nil {
			record.Refusal, record.Skipped = messageOf(v.group.refusal), messageOf(v.group.skipped)
		}
		return record
	}
	if v.pool == nil {
		return record
	}
	last := records.ImageIn(v.pool.Records, v.From.ImageName, v.From.Image.Mirroring.GlobalID).Group
	if record.Seen = last.Seen; len(v.parts) > 0 {
		record.Seen = group.Witness(v.From.Image, v.parts)
	}
	if v.group == nil {
		return record
	}
	record.NewestSet, record.Since, record.Skipped = newestSet, last.Since, messageOf(v.group.skipped)
	if _, hasData := v.From.Image.NewestComplete(); !hasData {
		record.Since = time.Time{}
	} else if hasLostSet := newestSet.Before(last.NewestSet); hasLostSet || last.Since.IsZero() {
		record.Since = now.UTC().Truncate(time.Second)
	}
	return record
}

func messageOf(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

package failover

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file takes the volumes of a consistency group back to its newest set. forced.go explains where that fits in.
//
// No record says that a run has chosen a set. The next run finds the same one, because no further set becomes complete
// while one of the volumes is primary, and it only ever overwrites an image that no pod can have written to.

// keptSets is what the surviving cluster has of a consistency group.
type keptSets struct {
	points group.Points
	newest group.Set
	// err says why the points couldn't be read.
	err error
}

func byNamespace(promotions []*Promotion) map[string][]*Promotion {
	found := map[string][]*Promotion{}
	for _, t := range promotions {
		found[t.Owner.Key.Namespace] = append(found[t.Owner.Key.Namespace], t)
	}
	return found
}

// readSets never fails, because a volume can still get its newest copy.
func (p *Promoter) readSets(ctx context.Context, promotions []*Promotion) error {
	p.sets = map[string]keptSets{}
	for namespace, selected := range byNamespace(promotions) {
		annotations, err := observe.GroupAnnotations(ctx, selected[0].Side)
		if p.Lost.Err == nil {
			inLost, _ := p.Lost.Namespace(ctx, namespace)
			annotations = append(annotations, inLost.Annotations[v1alpha1.ConsistencyGroupAnnotation])
		}
		withoutPV := volume.Filter(volume.Destinations(selected), func(s *volume.Side) bool { return !s.HasPV() })
		// A namespace that has been created again has lost its annotation together with the standbys.
		mayHaveLostAnnotation := len(withoutPV) > 0 && !annotations.IsOff()
		if err == nil && !annotations.IsOn() && !mayHaveLostAnnotation {
			continue
		}
		kept := keptSets{err: err}
		if err == nil {
			kept.points, kept.err = points.ReadOfGroup(ctx, selected[0].Side, withoutPV...)
			kept.newest = kept.points.NewestComplete()
		}
		if kept.err == nil && !annotations.IsOn() && !kept.newest.Exists() {
			continue
		}
		p.sets[namespace] = kept
	}
	return nil
}

// hasRecentSet returns whether a copy's group has a set that isn't too old, even by an upper bound for the copy's time.
func (p *Promoter) hasRecentSet(t *Promotion) bool {
	set := p.sets[t.Owner.Key.Namespace].newest
	return set.Exists() && !t.isTooFarAhead(t.timeOfCopy(), set)
}

func (t *Promotion) isTooFarAhead(copied rbd.DataTime, set group.Set) bool {
	return copied.Time.Sub(set.Time) > group.MaxAge(t.Interval().Duration())
}

// chooseSets decides for each group whether its volumes go back to its newest set, and doubts them if they don't.
func (p *Promoter) chooseSets(ctx context.Context, promotions []*Promotion) error {
	demands := map[string]volume.Demands{}
	groups := byNamespace(volume.Filter(promotions, func(t *Promotion) bool { return t.Owner.Release == nil }))
	for _, namespace := range slices.Sorted(maps.Keys(groups)) {
		kept, isGroup := p.sets[namespace]
		selected := groups[namespace]
		changing := volume.Filter(selected, func(t *Promotion) bool { return !t.hasFinalData() })
		if !isGroup || len(changing) == 0 {
			continue
		}
		err := kept.checkUsable(slices.Concat(selected, promotedEarlier(ctx, selected)))
		if err == nil {
			err = checkRestorable(ctx, changing, kept.newest, demands)
		}
		if err != nil {
			p.doubtWithoutSet(changing, kept.newest, err)
			continue
		}
		for _, t := range selected {
			if t.Set = kept.newest.ID; !t.hasFinalData() {
				t.setPoint = new(kept.newest.Points[t.Location])
			}
		}
		p.Inform("Namespace %s is a consistency group, and gets the set of %s.", namespace,
			rbd.DataTime{Time: kept.newest.Time})
	}
	return nil
}

// promotedEarlier returns the members of a group that aren't selected, but are already primary.
func promotedEarlier(ctx context.Context, selected []*Promotion) []*Promotion {
	var found []*Promotion
	for _, member := range group.Members(selected[0].Cluster, selected[0].Owner.Key.Namespace) {
		s := *member
		isSelected := slices.ContainsFunc(selected, func(t *Promotion) bool { return t.Location == s.Location })
		// The user is warned of the missing members anyway, so an image that can't be read doesn't count.
		if !isSelected && observe.ReadImage(ctx, &s) == nil && s.Image.IsPrimary() {
			found = append(found, &Promotion{Side: &s})
		}
	}
	return found
}

// hasFinalData returns whether going back to a set could discard writes that the user expects to keep. Pods can have
// written to a primary image, and a demotion has all writes up to a planned stop.
func (t *Promotion) hasFinalData() bool {
	complete, _ := t.Image.NewestComplete()
	if t.Image.IsPrimary() {
		return !t.Image.IsHidden
	}
	return complete.IsDemotion()
}

// checkUsable says why the selected volumes of a group shouldn't go back to its newest set.
func (k keptSets) checkUsable(selected []*Promotion) error {
	if k.err != nil {
		return k.err
	}
	hasBegun, isTooOld := false, false
	for _, t := range selected {
		point, isInSet := k.newest.Points[t.Location]
		record := t.LastForcedFailover()
		hasSet := t.Image.IsPrimary() && record != nil && record.Data.Time.Equal(point.Time)
		copied := t.DataTime
		switch {
		case !isInSet:
			return errors.New("it has no complete set")
		case t.needsUndeletion():
			return fmt.Errorf("the image of %s has been deleted", t.Claim.Name)
		case hasSet || t.InterruptedRestore != nil:
			hasBegun = true
		case t.hasFinalData():
			return fmt.Errorf("an earlier failover has given %s other data", t.Claim.Name)
		case t.WasPrimary() && record != nil:
			copied = record.Data
		}
		isTooOld = isTooOld || t.isTooFarAhead(copied, k.newest)
	}
	if isTooOld && !hasBegun {
		return errors.New("its newest set is more than three intervals older")
	}
	return nil
}

// checkRestorable opens the points of a set, and adds the space that they can need to the demands of each Ceph cluster,
// unless that doesn't fit. It goes by the sizes that the agent has recorded, because measuring them takes long.
func checkRestorable(
	ctx context.Context, changing []*Promotion, set group.Set, demands map[string]volume.Demands,
) error {
	spaces := make([]rbd.Space, len(changing))
	err := volume.ForEach(changing, func(t *Promotion) (err error) {
		spaces[slices.Index(changing, t)], err = t.Pool().FreeSpace(ctx, set.Points[t.Location].Image)
		return t.Cluster.Unreadable("open its part of the set", err)
	})
	if err != nil {
		return volume.SplitErrors(err)[0]
	}
	// The volumes of a set are in one Ceph cluster, because one agent has kept them.
	ceph := changing[0].RookNamespace
	needed := slices.Clone(demands[ceph])
	for i, t := range changing {
		needed = append(needed, volume.Demand{Size: set.Points[t.Location].Used, Free: spaces[i].Available})
		if !needed.Fit() {
			return fmt.Errorf("pool %s has only %s free, which may not be enough to restore its set",
				spaces[i].DataPool, volume.FormatBytes(spaces[i].Available))
		}
	}
	demands[ceph] = needed
	return nil
}

// doubtWithoutSet doubts the volumes of a group that get their newest copies. A single member fits together with
// itself.
func (p *Promoter) doubtWithoutSet(changing []*Promotion, set group.Set, why error) {
	namespace := changing[0].Owner.Key.Namespace
	if len(changing) == 1 && len(group.Members(changing[0].Cluster, namespace)) == 1 {
		return
	}
	doubt := volume.Doubt{
		Kind: volume.NoSetDoubt, Remedy: "See " + group.Page,
		Text: fmt.Sprintf("the consistency group %s gets the newest copies of its volumes, which may not fit "+
			"together, because %v", namespace, why),
	}
	if !slices.ContainsFunc(changing, func(t *Promotion) bool { return !set.Points[t.Location].IsFinished() }) {
		doubt.Remedy = ""
		doubt.Text += fmt.Sprintf(". To get the set instead, now or afterwards, run the failover with only -n %s "+
			"--all %s", namespace, volume.AsOfFlags(set.Latest()))
	}
	for _, t := range changing {
		t.Owner.AddDoubt(doubt)
	}
}

// goesBack returns whether the image gets the data of a recovery point after its promotion.
func (t *Promotion) goesBack() bool { return t.setPoint != nil || t.InterruptedRestore != nil }

// finalTime returns the time of the data that the volume ends up with.
func (t *Promotion) finalTime() rbd.DataTime {
	switch {
	case t.InterruptedRestore != nil:
		return t.InterruptedRestore.Data
	case t.setPoint != nil:
		return t.setPoint.DataTime
	}
	return t.DataTime
}

func (p *Promoter) saveSetPoint(ctx context.Context, t *Promotion) error {
	existing := points.List(p.sets[t.Owner.Key.Namespace].points[t.Location])
	return points.Save(ctx, p.Runner, t.Side, *t.setPoint, rbd.SavedPoint{
		AsOf: t.setPoint.Time, IsOfSet: true, DiscardedData: existing.TimeOfDiscarded(t.DataTime),
		IsDiscardedUnverified: t.IsUnverified(ctx),
	})
}

// restoreSet gives a promoted image its part of the set, and reveals it.
func (p *Promoter) restoreSet(ctx context.Context, t *Promotion) error {
	if !t.Image.IsHidden {
		return obstacle.Refuse("something else has promoted it in %s, so it doesn't have the data of the set. Stop "+
			"the application, and run the failover with %s", t.Cluster.Name, volume.AsOfFlags(t.finalTime().Time))
	}
	if err := p.replaceSavedData(p.ForLongRequest(ctx), t); err != nil {
		return err
	}
	discarded, err := p.RestorePoint(ctx, t)
	if discarded != nil {
		p.sayHowToUndo(t, points.UndoTime(*discarded))
	}
	return err
}

// replaceSavedData makes the set's point the saved image of a half-copied volume. It first writes back the data that
// the saved image has had until then, so that this is the state which is kept as a recovery point.
func (p *Promoter) replaceSavedData(ctx context.Context, t *Promotion) error {
	// The script of an interrupted run can still be at work.
	if err := observe.CheckNoClient(ctx, t.Side); err != nil {
		return err
	}
	saved, err := readSaved(ctx, t.Side)
	switch {
	case err != nil:
		return err
	case saved != nil && saved.Point != nil:
		return nil
	case t.setPoint == nil:
		return fmt.Errorf("image %s/%s has been changed in the meantime", t.PoolName, rbd.SavedName(t.ImageName))
	case saved != nil:
		if err := p.writeSavedData(ctx, t); err != nil {
			return err
		}
	}
	return p.saveSetPoint(ctx, t)
}

// sayHowToUndo only adds to the report if there are many volumes, because few users will want the discarded data.
func (p *Promoter) sayHowToUndo(t *Promotion, at time.Time) {
	text := fmt.Sprintf("to get its newest copy instead of the set, run the failover with only %s %s",
		t.Owner.Arguments(), volume.AsOfFlags(at))
	if p.IsSummedUp() {
		t.Owner.Notes = append(t.Owner.Notes, text)
		return
	}
	p.Say(t, "%s", text)
}

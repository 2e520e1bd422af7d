package rehearse

import (
	"context"
	"errors"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/dr/journal"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/risk"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// volume rehearse --as-of clones recovery points instead of the copies. A point depends neither on the original nor on
// the state of the copy, so the command never asks the first cluster, and also works if the copy is gone. The
// clone keeps the volume agent from deleting the point until the rehearsal ends.
//
// These are the steps, and what an interruption after each one leaves behind:
//
//	choose the points      Nothing. This is a first look, so that a wrong time doesn't leave a namespace behind.
//	check the namespace
//	create the namespace   A missing namespace, and then its NetworkPolicy. The next run adds a missing policy.
//	check the isolation    A pod that ends by itself. The test comes before the lock, because it can ask a question.
//	lock                   A brief lock in the second cluster, which expires. It keeps the points from being deleted,
//	                       and another run from replacing a clone, until the command ends.
//	read                   Nothing.
//	choose the points
//	check
//	warn
//	clone                  The record, and perhaps a clone that is too small. The next run replaces that clone.
//	write the objects      The clone's restrictions, the CSI driver's record, the PV and the PVC, in that order.

// StartAsOf is like Start, but gives each PVC the data of the volume's newest recovery point at or before a time. It
// only needs the name of the first cluster. If a selected volume has no such point, its namespace isn't rehearsed.
func StartAsOf(
	ctx context.Context, o run.Options, from string, to volume.Cluster, into string, wish state.Wish,
) run.Report {
	defer journal.Begin(ctx, &o, records.RehearsalKind, from, to.Name)()
	return o.Run(ctx, func(ctx context.Context, r *run.Runner) error {
		s := newSite(r, to, into)
		defer s.stopTest()
		if !s.begin(findInOneCluster(ctx, r, from, to)) {
			return nil
		}
		wish.Announce(r)
		read := run.Step[*rehearsedVolume]{Name: "read", All: s.readTarget}
		lock := run.LockAvailable(r, volume.Destinations[*rehearsedVolume])
		s.together(ctx, read)
		choosing := func(n *rehearser) []run.Step[*rehearsedVolume] {
			return (&pointRehearser{n, wish}).choosingSteps()
		}
		s.apart(ctx, choosing)
		s.apart(ctx, (*rehearser).namespaceSteps)
		s.prepareNamespaces(ctx)
		s.apart(ctx, (*rehearser).isolationSteps)
		s.together(ctx, run.Step[*rehearsedVolume]{Name: "check the isolation", All: s.settleDoubts})
		s.together(ctx, run.Step[*rehearsedVolume]{Name: "lock", All: lock})
		// With the lock, this sees the PVCs of a run that has just finished.
		s.together(ctx, read)
		s.finish(ctx, choosing,
			func(n *rehearser) []run.Step[*rehearsedVolume] { return (&pointRehearser{n, wish}).cloningSteps() })
		return nil
	})
}

// chooseStates gives each volume the choice that a forced failover with this wish would make. All volumes are in one
// namespace, and the images of their standbys have been read.
func (r rehearser) chooseStates(ctx context.Context, volumes []*rehearsedVolume, wish state.Wish) error {
	var listings []*state.Listing
	for _, v := range volumes {
		// A failover would leave it out, so it mustn't take the others back to its last set.
		l := &state.Listing{Side: v.To, IsApart: v.To.IsMarkedReleased() && !r.IsNamed(v.Volume)}
		if v.From.Image.Exists() {
			l.Peer = v.From
		}
		listings = append(listings, l)
	}
	namespaces, err := state.List(ctx, listings, volumes[0].From.Cluster)
	for i, choice := range state.Choose(namespaces[0], wish) {
		volumes[i].choice, volumes[i].point = choice, choice.Point
		volumes[i].isInGroup = namespaces[0].IsGroup
	}
	return err
}

// findInOneCluster returns the selected volumes that the second cluster knows as protected, including released ones.
func findInOneCluster(
	ctx context.Context, r *run.Runner, from string, to volume.Cluster,
) ([]*volume.Volume, error) {
	cluster := observe.ReadInventory(ctx, to, r.Namespace)
	if cluster.Err != nil {
		return nil, cluster.Err
	}
	unasked := volume.NewInventory(volume.Cluster{Name: from, Err: errors.New("it isn't asked")})
	found := run.Find(ctx, r, unasked, cluster)
	if err := run.CheckNames(r, found, volume.IsProtected); err != nil {
		return nil, err
	}
	var volumes []*volume.Volume
	var errs []error
	for _, v := range found {
		switch v.Protection {
		case volume.Protected:
			volumes = append(volumes, v)
			errs = append(errs, volume.FailureOf(v, observe.PlanMissingObjects(ctx, v.Pair, "")))
		case volume.Undecided:
			errs = append(errs, volume.FailureOf(v, v.Reason))
		default:
			r.Skip(v, "%v", v.Reason)
		}
	}
	err := errors.Join(errs...)
	if len(volumes) == 0 && err == nil {
		return nil, run.NothingSelectedError(r, found, "protected volume")
	}
	return volumes, err
}

type pointRehearser struct {
	*rehearser

	wish state.Wish
}

func (r rehearser) namespaceSteps() []run.Step[*rehearsedVolume] {
	return []run.Step[*rehearsedVolume]{{Name: "check the namespace", All: r.checkNamespace}}
}

func (r rehearser) isolationSteps() []run.Step[*rehearsedVolume] {
	return []run.Step[*rehearsedVolume]{{Name: "check the isolation", All: r.checkIsolation, NeedsWrites: true}}
}

func (r *pointRehearser) choosingSteps() []run.Step[*rehearsedVolume] {
	return []run.Step[*rehearsedVolume]{
		{Name: "read", All: r.checkTarget},
		{Name: "choose the points", All: r.choosePoints},
		{Name: "check", Each: r.checkObjects},
	}
}

func (r *pointRehearser) cloningSteps() []run.Step[*rehearsedVolume] {
	return []run.Step[*rehearsedVolume]{
		{Name: "warn", All: r.warnOfPoints},
		{Name: "clone", Each: r.clonePoint, When: (*rehearsedVolume).needsClone},
		{Name: "check the isolation", All: r.checkStillIsolated, NeedsWrites: true},
		{Name: "write the objects", Each: r.writeObjects, IsIndependent: true},
	}
}

// choosePoints gives each PVC one point, and skips the other volumes that have had the PVC's name.
// The volumes are locked during the second call, so a point can't expire before it is cloned.
func (r *pointRehearser) choosePoints(ctx context.Context, volumes []*rehearsedVolume) error {
	err := volume.ForEach(volumes, func(v *rehearsedVolume) error { return observe.ReadImage(ctx, v.To) })
	if err == nil {
		err = r.chooseStates(ctx, volumes, r.wish)
	}
	if err != nil {
		return err
	}
	var errs []error
	others, lacksPoint := pvc.Selection{Namespace: r.source}, false
	for _, v := range volumes {
		best := candidatesFor(v, volumes)
		switch {
		case len(best) == 0 && v.choice.Err != nil:
			lacksPoint = lacksPoint || obstacle.IsRefused(v.choice.Err)
			errs = append(errs, volume.FailureOf(v, v.choice.Err))
		case len(best) == 0:
			errs = append(errs, volume.FailureOf(v, obstacle.Refuse("its data has changed in the meantime. Run this "+
				"command again")))
		case slices.Contains(best, v) && len(best) > 1:
			errs = append(errs, volume.FailureOf(v, volume.AmbiguousNameError(v.Volume)))
		case !slices.Contains(best, v):
			r.Skip(v, "another volume has had the same PVC, and the rehearsal uses that one. To choose this one, "+
				"run the command with %s", v.Arguments())
		default:
			others.Names = append(others.Names, v.UniqueName())
		}
	}
	if lacksPoint && len(others.Names) > 0 {
		errs = append(errs, points.AdviseOnOthers(others, "rehearse", volumes[0].From.Cluster.Name, r.target.Name,
			"--into", r.into, "--as-of", volume.FormatAsOf(r.wish.AsOf)))
	}
	return errors.Join(errs...)
}

// candidatesFor returns the volumes that could fill the PVC of v. If that PVC was deleted and created again, the volume
// that has it now comes first, unless it has no point that is old enough.
func candidatesFor(v *rehearsedVolume, volumes []*rehearsedVolume) []*rehearsedVolume {
	withPoint := volume.Filter(volumes, func(other *rehearsedVolume) bool {
		return other.Key == v.Key && other.point.IsFinished()
	})
	current := volume.Filter(withPoint, func(other *rehearsedVolume) bool { return other.To.HasClaim() })
	if len(current) > 0 {
		return current
	}
	return withPoint
}

func (r *pointRehearser) checkObjects(ctx context.Context, v *rehearsedVolume) error {
	if err := observe.CheckUsable(ctx, v.To, nil); err != nil {
		return err
	}
	return r.planObjects(ctx, v, &v.To.Volume)
}

func (r *pointRehearser) warnOfPoints(ctx context.Context, volumes []*rehearsedVolume) error {
	for _, v := range volumes {
		if doubt := v.point.Doubt(); doubt != "" {
			r.WarnOf(v, "%s", doubt)
		}
		if !v.point.DiscardedFor.IsZero() {
			r.WarnOf(v, "its recovery point of %s is the state that a command with --as-of has discarded",
				v.point.DataTime)
		}
	}
	byTime := func(a, b *rehearsedVolume) int { return a.point.Time.Compare(b.point.Time) }
	oldest, newest := slices.MinFunc(volumes, byTime), slices.MaxFunc(volumes, byTime)
	isWithoutSet := func(v *rehearsedVolume) bool { return v.point.IsWithoutSet }
	switch gap := newest.point.Time.Sub(oldest.point.Time); {
	case !newest.point.Set.IsZero() && newest.point.Set.Equal(oldest.point.Set):
	case gap > 0:
		r.Warn("the recovery points of %s and %s are %s apart, so the data of the volumes may not fit together.",
			oldest.Label, newest.Label, gap)
	case slices.ContainsFunc(volumes, isWithoutSet):
		r.warnOfData("these recovery points aren't from a set, so the data of the volumes may not fit together.")
	}
	risk.WarnOfPartialGroups(ctx, r.Runner, volume.Destinations(volumes))
	return nil
}

func (r *pointRehearser) clonePoint(ctx context.Context, v *rehearsedVolume) error {
	s := v.throwaway
	what := "clone the recovery point of " + v.point.DataTime.String()
	if err := r.cloneSnapshot(ctx, v, what, v.point.Image, v.point.Kept.Snapshot); err != nil {
		return err
	}
	// The volume can have grown since the point. The capacity of a static volume says nothing about its image.
	if capacity := s.PV.Spec.Capacity.Storage(); capacity.Value() > v.point.Kept.Size && !pvc.IsStatic(s.PV) {
		err := r.Change(ctx, s, "grow the clone to "+capacity.String(), func() error {
			return s.Pool().Grow(ctx, s.ImageName, capacity.Value())
		})
		if err != nil {
			return err
		}
	}
	v.record.Data = v.point.Time
	return writeRehearsalRecord(ctx, r.Runner, s, "record the data's timestamp", &v.record)
}

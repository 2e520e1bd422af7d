package failover

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// find returns the protected volumes of the surviving cluster, and an error for each one that it has to leave out.
func (f *forcedFailover) find(ctx context.Context, from, to volume.Cluster) ([]*promotion, error) {
	probed := make(chan *volume.Inventory, 1)
	go func() {
		ctx, cancel := context.WithTimeoutCause(ctx, probeTimeout,
			fmt.Errorf("the API server didn't answer within %s", probeTimeout))
		defer cancel()
		probed <- observe.ReadInventory(ctx, from, f.Namespace)
	}()
	survivor := observe.ReadInventory(ctx, to, f.Namespace)
	if survivor.Err != nil {
		return nil, errors.Join(survivor.Err, adviseOnOrder(survivor.Err, <-probed, to.Name))
	}
	assumedDown := volume.NewInventory(volume.Cluster{Name: from.Name, Err: errors.New("it counts as down")})
	found := run.Find(ctx, f.Runner, assumedDown, survivor)
	lost := <-probed
	f.lost = lost
	claims := f.readLostClaims(ctx, survivor)
	if followRenames(ctx, survivor, claims) {
		found = run.Find(ctx, f.Runner, assumedDown, survivor)
	}
	f.BeginDigest(len(volume.Filter(found, volume.IsProtected)))
	f.WayBack = run.WayBack{
		Text: fmt.Sprintf("To go back, finish first. When %s works again, this discards the volumes in %s, with "+
			"everything that was written to them there", from.Name, to.Name),
		Commands: []advice.Command{f.RecommendResync(to.Name, from.Name)},
	}
	peers := f.peersIn(lost)

	var promotions []*promotion
	errs := []error{run.CheckNames(f.Runner, found, volume.IsProtected)}
	for _, v := range found {
		switch {
		case v.Protection == volume.Protected:
			err := observe.PlanMissingObjects(ctx, v.Pair, "")
			if err == nil {
				// A Ceph cluster that doesn't answer must not keep the volumes of the others from being locked.
				_, err = observe.PoolInfo(ctx, v.To)
			}
			if err == nil {
				peer := peers[v.To.Spec()]
				promotions = append(promotions,
					&promotion{Listing: &state.Listing{Side: v.To, Peer: peer}, inLost: peer})
			}
			errs = append(errs, volume.FailureOf(v, err))
		case len(f.Names) > 0:
			// CheckNames has reported it.
		case v.Protection == volume.Undecided:
			errs = append(errs, volume.FailureOf(v, v.Reason))
		default:
			f.Skip(v, "%v", obstacle.WithoutProtect(v.Reason, ""))
		}
	}
	f.takenNames = f.accountFor(ctx, claims, survivor, found)
	for _, t := range promotions {
		if t.Peer != nil && t.Peer.Binding() == pvc.Replaced {
			f.takenNames.Insert(t.Owner.Key)
		}
	}
	err := errors.Join(errs...)
	if len(promotions) == 0 && err == nil {
		err = run.NothingSelectedError(f.Runner, found, "protected volume")
	}
	if len(promotions) == 0 && obstacle.IsRefused(err) && !slices.ContainsFunc(found, volume.IsProtected) {
		err = errors.Join(err, obstacle.Refuse("%s may be the wrong context. The second one has to be the cluster "+
			"that the volumes of %s were mirrored to", to.Name, from.Name))
	}
	return promotions, err
}

// adviseOnOrder reminds the user that the surviving cluster comes second, if the second cluster doesn't answer.
// Otherwise, it returns nil.
func adviseOnOrder(err error, first *volume.Inventory, second string) error {
	switch {
	case !seemsDown(err, second):
		return nil
	case first.Err == nil:
		return fmt.Errorf("%[1]s answers, but %[2]s doesn't. The cluster that has survived comes second, so if %[2]s "+
			"is down, run the command with %[2]s before %[1]s", first.Name, second)
	}
	return fmt.Errorf("the cluster that has survived comes second, but neither %s nor %s answers. Check your "+
		"kubeconfig and your network", first.Name, second)
}

// peersIn tells the user whether the lost cluster answers, and returns its volumes by their POOL/NAME.
func (f *forcedFailover) peersIn(lost *volume.Inventory) map[string]*volume.Side {
	if answers := lost.Err == nil || volume.IsDenied(lost.Err); !answers {
		f.Announce("%s can't be reached: %v", lost.Name, lost.Err)
	} else if f.wish.IsNewest() {
		f.Warn("%s still answers. If its Ceph works too, a failover without --force loses no "+
			"data. With --force, the volumes become writable in both clusters.", lost.Name)
	}
	return sidesByImage(lost)
}

func (f *forcedFailover) read(ctx context.Context, t *promotion) error {
	if err := t.CheckUnmanaged(ctx); err != nil {
		return err
	}
	if err := observe.ReadImage(ctx, t.Side); err != nil {
		return err
	}
	t.found = t.Image.Phase()
	return nil
}

// chooseReleased leaves out the released volumes, unless the user has asked for them.
func (f *forcedFailover) chooseReleased(_ context.Context, promotions []*promotion) error {
	for _, t := range promotions {
		t.Owner.Release = t.findRelease(time.Now())
	}
	var errs []error
	remaining := slices.Clone(promotions)
	for _, t := range volume.Filter(promotions, func(t *promotion) bool { return t.Owner.Release != nil }) {
		isMoving, err := f.isMoving(t.Owner)
		switch {
		case err != nil:
			errs = append(errs, volume.FailureOf(t, err))
		case isMoving:
			f.Say(t, "%s, and it gets a new one in %s", t.Owner.DescribeDeletion(), t.Cluster.Name)
			continue
		default:
			f.staying = append(f.staying, t.Owner)
		}
		remaining = slices.DeleteFunc(remaining, func(other *promotion) bool { return other == t })
	}
	errs = append(errs, leaveBehind(f.Runner, f.released, f.staying, len(promotions), f.describeRemedy))
	for _, t := range remaining {
		t.claimErr = t.CheckOneVolumePerClaim(objectsOf(volume.Destinations(remaining)))
	}
	return errors.Join(errs...)
}

// isMoving decides about a released volume without asking, so that it never holds up the other volumes. One that has
// lost its name is only promoted if the user names its PersistentVolume, and then needs volume rebind.
func (f *forcedFailover) isMoving(v *volume.Volume) (bool, error) {
	choice := f.released
	lacksName := f.hasLostName(v) && !f.NamesVolumeOf(v)
	if lacksName || !isRequested(f.Runner, choice, v) {
		return false, nil
	}
	return true, checkOnlyRequest(f.Runner, choice, v)
}

func (f *forcedFailover) hasLostName(v *volume.Volume) bool {
	return run.IsSuperseded(f.Runner, v) || f.takenNames.Has(v.Key)
}

func (f *forcedFailover) describeRemedy(v *volume.Volume) string {
	flags := ""
	if !f.wish.IsNewest() {
		flags = " " + volume.AsOfFlags(f.wish.AsOf)
	}
	if f.hasLostName(v) {
		return fmt.Sprintf("Another volume has taken its name. To get this one instead, run the failover with %s%s, "+
			"and then volume rebind %s %[1]s", v.Arguments(), flags, v.To.Cluster.Name)
	}
	return describeMove(v) + flags
}

// findRelease is like volume.Pair.FindRelease, but works without the image in the other cluster. If that cluster's API
// server answers, its objects are used, because they are more recent than the last record.
func (t *promotion) findRelease(now time.Time) *pvc.Release {
	if t.IsRenamed() {
		// The volume only had no PVC between its two names.
		return nil
	}
	isHandedOver := t.Image.NewestNonOrphan().IsDemotion()
	if t.Peer != nil && !t.Image.IsPrimary() && !isHandedOver {
		return t.Peer.Release(t.RecordedRelease(), now)
	}
	return t.Owner.FindRelease(now)
}

// retireStaying deletes the standby PVCs of the released volumes that stay behind. A failure is only a warning, because
// it must not keep the other volumes from being promoted.
func (f *forcedFailover) retireStaying(ctx context.Context) {
	standbys := volume.Filter(f.staying, func(v *volume.Volume) bool { return !v.To.Image.IsPrimary() })
	for _, err := range volume.SplitErrors(change.Retire(ctx, f.Runner, standbys)) {
		f.Warn("an application may still find the PVC of a released volume: %v", err)
	}
}

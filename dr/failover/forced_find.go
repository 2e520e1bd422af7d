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
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Find returns the protected volumes of the surviving cluster, and an error for each one that it has to leave
// out.
func (p *Promoter) Find(ctx context.Context, from, to volume.Cluster) ([]*Promotion, error) {
	probed := make(chan *volume.Inventory, 1)
	go func() {
		ctx, cancel := context.WithTimeoutCause(ctx, probeTimeout,
			fmt.Errorf("the API server didn't answer within %s", probeTimeout))
		defer cancel()
		probed <- observe.ReadInventory(ctx, from, p.Namespace)
	}()
	survivor := observe.ReadInventory(ctx, to, p.Namespace)
	if survivor.Err != nil {
		return nil, errors.Join(survivor.Err, adviseOnOrder(survivor.Err, <-probed, to.Name))
	}
	assumedDown := volume.NewInventory(volume.Cluster{Name: from.Name, Err: errors.New("it counts as down")})
	found := run.Find(ctx, p.Runner, assumedDown, survivor)
	lost := <-probed
	p.Lost = lost
	claims := p.readLostClaims(ctx, survivor)
	if followRenames(ctx, survivor, claims) {
		found = run.Find(ctx, p.Runner, assumedDown, survivor)
	}
	p.BeginDigest(len(volume.Filter(found, volume.IsProtected)))
	p.WayBack = run.WayBack{
		Text: fmt.Sprintf("To go back, finish first. When %s works again, this discards the volumes in %s, with "+
			"everything that was written to them there", from.Name, to.Name),
		Commands: []advice.Command{p.RecommendResync(to.Name, from.Name)},
	}
	peers := p.peersIn(lost)

	var promotions []*Promotion
	errs := []error{run.CheckNames(p.Runner, found, volume.IsProtected)}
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
				promotions = append(promotions, &Promotion{Side: v.To, Peer: peer, InLost: peer})
			}
			errs = append(errs, volume.FailureOf(v, err))
		case len(p.Names) > 0:
			// CheckNames has reported it.
		case v.Protection == volume.Undecided:
			errs = append(errs, volume.FailureOf(v, v.Reason))
		default:
			p.Skip(v, "%v", v.Reason)
		}
	}
	p.takenNames = p.accountFor(ctx, claims, survivor, found)
	for _, t := range promotions {
		if t.Peer != nil && t.Peer.Binding() == pvc.Replaced {
			p.takenNames.Insert(t.Owner.Key)
		}
	}
	err := errors.Join(errs...)
	if len(promotions) == 0 && err == nil {
		return nil, run.NothingSelectedError(p.Runner, found, "protected volume")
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
func (p *Promoter) peersIn(lost *volume.Inventory) map[string]*volume.Side {
	if answers := lost.Err == nil || volume.IsDenied(lost.Err); !answers {
		p.Announce("%s can't be reached: %v", lost.Name, lost.Err)
	} else if p.Wording.WarnOfAnswer != nil {
		p.Wording.WarnOfAnswer(lost)
	}
	return sidesByImage(lost)
}

func (p *Promoter) warnOfAnswer(lost *volume.Inventory) {
	p.Warn("%s still answers. If its Ceph works too, a failover without --force loses no "+
		"data. With --force, the volumes become writable in both clusters.", lost.Name)
}

func (p *Promoter) read(ctx context.Context, t *Promotion) error {
	if err := t.CheckUnmanaged(ctx); err != nil {
		return err
	}
	if err := observe.ReadImage(ctx, t.Side); err != nil {
		return err
	}
	if t.IsBeingUndeleted() {
		t.undeletion, t.DataTime = &rbd.Origin{ImageID: t.Image.ID}, t.LastForcedFailover().Data
	}
	return nil
}

// chooseReleased leaves out the released volumes, unless the user has asked for them.
func (p *Promoter) chooseReleased(_ context.Context, promotions []*Promotion) error {
	for _, t := range promotions {
		t.Owner.Release = t.findRelease(time.Now())
	}
	var errs []error
	remaining := slices.Clone(promotions)
	for _, t := range volume.Filter(promotions, func(t *Promotion) bool { return t.Owner.Release != nil }) {
		isMoving, err := p.isMoving(t.Owner)
		switch {
		case err != nil:
			errs = append(errs, volume.FailureOf(t, err))
		case isMoving:
			p.Say(t, "%s, and it gets a new one in %s", t.Owner.DescribeDeletion(), t.Cluster.Name)
			continue
		default:
			p.staying = append(p.staying, t.Owner)
		}
		remaining = slices.DeleteFunc(remaining, func(other *Promotion) bool { return other == t })
	}
	errs = append(errs, leaveBehind(p.Runner, p.Released, p.staying, len(promotions), p.describeRemedy))
	for _, t := range remaining {
		t.claimErr = t.CheckOneVolumePerClaim(objectsOf(volume.Destinations(remaining)))
	}
	return errors.Join(errs...)
}

// isMoving decides about a released volume without asking, so that it never holds up the other volumes. One that has
// lost its name is only promoted if the user names its PersistentVolume, and then needs volume rebind.
func (p *Promoter) isMoving(v *volume.Volume) (bool, error) {
	choice := p.Released
	lacksName := p.hasLostName(v) && !p.NamesVolumeOf(v)
	if lacksName || !isRequested(p.Runner, choice, v) {
		return false, nil
	}
	return true, checkOnlyRequest(p.Runner, choice, v)
}

func (p *Promoter) hasLostName(v *volume.Volume) bool {
	return run.IsSuperseded(p.Runner, v) || p.takenNames.Has(v.Key)
}

func (p *Promoter) describeRemedy(v *volume.Volume) string {
	flags := ""
	if p.Wording.Flags != "" {
		flags = " " + p.Wording.Flags
	}
	if p.hasLostName(v) {
		return fmt.Sprintf("Another volume has taken its name. To get this one instead, run the failover with %s%s, "+
			"and then volume rebind %s %[1]s", v.Arguments(), flags, v.To.Cluster.Name)
	}
	return describeMove(v) + flags
}

// findRelease is like volume.Pair.FindRelease, but works without the image in the other cluster. If that cluster's API
// server answers, its objects are used, because they are more recent than the last record.
func (t *Promotion) findRelease(now time.Time) *pvc.Release {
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
func (p *Promoter) retireStaying(ctx context.Context, _ []*Promotion) error {
	standbys := volume.Filter(p.staying, func(v *volume.Volume) bool { return !v.To.Image.IsPrimary() })
	for _, err := range volume.SplitErrors(change.Retire(ctx, p.Runner, standbys)) {
		p.Warn("an application may still find the PVC of a released volume: %v", err)
	}
	return nil
}

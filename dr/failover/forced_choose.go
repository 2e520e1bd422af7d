package failover

import (
	"context"
	"errors"
	"sync"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/rebind"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the steps that gather what state.Choose needs, and that check whether its choice can be delivered.

// list reads the states of the volumes.
func (f *forcedFailover) list(ctx context.Context, promotions []*promotion) error {
	f.peers = watchPeers(ctx, volume.Destinations(volume.Filter(promotions, (*promotion).isCopy)))
	var listings []*state.Listing
	for _, t := range promotions {
		listings = append(listings, t.Listing)
	}
	_ = volume.ForEach(promotions, func(t *promotion) error {
		t.readPeer(ctx)
		return nil
	})
	var err, wishErr error
	f.namespaces, err = state.List(ctx, listings, f.lost)
	f.wish, wishErr = settleWish(ctx, f.Runner, f.wish, listings)
	return errors.Join(err, wishErr)
}

// readPeer reads the image in the other cluster, which has the exact time of each snapshot. It forgets the peer if that
// fails, because Ceph can be down although the API server answers.
func (t *promotion) readPeer(ctx context.Context) {
	if t.Peer == nil {
		return
	}
	// The pool is only read once, so that not every volume waits for a Ceph cluster that is down.
	_, err := observe.PoolInfo(toolbox.WithRequestTimeout(ctx, peerTimeout), t.Peer)
	if err != nil || observe.ReadImage(ctx, t.Peer) != nil ||
		t.Peer.Image.Mirroring.GlobalID != t.Image.Mirroring.GlobalID {
		t.Peer = nil
	}
}

// check refuses a volume that can't be given any data, and finds the doubts that don't depend on which data it gets.
func (f *forcedFailover) check(ctx context.Context, t *promotion) error {
	if t.claimErr == nil {
		t.replacement = rebind.PlanReplacement(ctx, f.Runner, t.Side)
		t.claimErr = checkClaimable(ctx, t.Side, t.replacement)
	}
	t.usableErr = observe.CheckUsable(ctx, t.Side, nil)
	t.Owner.Verification = t.Verification
	if !t.Image.Exists() {
		if err := f.checkNoOriginal(ctx, t); err != nil {
			return err
		}
	} else if t.Missing != nil {
		return t.Missing
	}
	if !t.Image.IsPrimary() {
		// A pod may already be waiting to initialize the volume as soon as it is writable.
		if err := t.CheckNotInitialized(); err != nil {
			return err
		}
		if err := t.CheckAdopted(nil); err != nil {
			f.WarnOf(t, "%v", err)
		}
	}
	if t.LastForcedFailover() != nil && t.isCopy() {
		// An interrupted run has saved the data of a half-copied image, whose transfer may have ended since.
		saved, err := observe.Saved(ctx, t.Side)
		if err != nil {
			return err
		}
		complete, _ := t.Image.NewestComplete()
		t.wasResumed = saved != nil && saved.Point == nil && saved.Complete != complete.ID
	}
	return f.findDoubts(ctx, t)
}

// choose gives each volume its choice, or refuses it.
func (f *forcedFailover) choose(ctx context.Context, promotions []*promotion) error {
	byListing := map[*state.Listing]*promotion{}
	for _, t := range promotions {
		byListing[t.Listing] = t
	}
	chooseIn := func(n *state.Namespace) (chosen []*promotion) {
		for i, choice := range state.Choose(n, f.wish) {
			if t := byListing[n.Selected[i]]; t != nil && t.Owner.IsActive() {
				t.choice, chosen = choice, append(chosen, t)
			}
		}
		return chosen
	}
	// This first choice only shows whose copies are worth waiting for.
	for _, n := range f.namespaces {
		chooseIn(n)
	}
	f.awaitReports(ctx, promotions)
	f.RecordError(volume.ForEach(promotions, func(t *promotion) error { return f.examine(ctx, t) }))

	var toSets []points.Restoration
	var deliveries []*delivery
	for _, n := range f.namespaces {
		chosen := chooseIn(n)
		if f.wish.IsNewest() {
			var err error
			if toSets, err = checkSetFits(ctx, f.Runner, chosen, toSets); err != nil {
				// With this error, the group gets its newest copies as a doubt.
				n.SetErr = err
				chosen = chooseIn(n)
			}
		}
		for _, t := range chosen {
			f.RecordError(volume.FailureOf(t, f.accept(t)))
			deliveries = append(deliveries, &t.delivery)
		}
	}
	if !f.wish.IsNewest() {
		return checkCanGoBack(ctx, f.Runner, deliveries)
	}
	f.doubtIfNothingMoves(volume.Filter(promotions, func(t *promotion) bool { return t.Owner.IsActive() }))
	return nil
}

// examine finds the data of the copy as it was last read, and notes which snapshots that goes by.
func (f *forcedFailover) examine(ctx context.Context, t *promotion) error {
	if !t.Image.Exists() && !f.wish.IsNewest() {
		return nil
	}
	if err := t.Examine(f.ForLongRequest(ctx)); err != nil || !t.Image.Exists() {
		return err
	}
	complete, _ := t.Image.NewestComplete()
	t.plannedFrom, t.plannedComplete = t.Image.NewestNonOrphan(), complete.ID
	return t.Missing
}

// accept takes over the doubts of a volume's choice, or returns why it has none.
func (f *forcedFailover) accept(t *promotion) error {
	switch {
	case t.choice.Err != nil && !f.wish.IsNewest():
		return explainNoPoint(f.Runner, &t.delivery)
	case t.choice.GoesBack() && t.IsBeingUndeleted():
		return obstacle.Refuse("a failover was interrupted while it brought the deleted image back. Finish that " +
			"first, by running the failover without --as-of")
	}
	for _, doubt := range t.choice.Doubts {
		t.Owner.AddDoubt(doubt)
	}
	if c := t.choice; c.GoesBack() && !c.IsDefault && t.needsConsent() {
		for _, doubt := range c.DoubtsAboutPoint() {
			t.Owner.AddDoubt(doubt)
		}
	}
	return t.choice.Err
}

// awaitReports gives rbd-mirror the chance to report the exact time of a copy that has only just arrived. It never
// fails: without the report the user sees an upper bound, and the next request finds any other error again.
//
// That can take half a minute, for which all volumes have to wait. So it is skipped if fewer than a tenth would gain.
func (f *forcedFailover) awaitReports(ctx context.Context, promotions []*promotion) {
	waiting := volume.Filter(promotions,
		func(t *promotion) bool { return t.choice.Err == nil && !t.choice.GoesBack() && t.expectsReport() })
	if 10*len(waiting) < len(promotions) {
		return
	}
	_ = run.Await(ctx, f.Runner, min(f.Timeout, reportTimeout), waiting, func(t *promotion) error {
		if err := observe.Refresh(ctx, t.Side); err != nil || !t.expectsReport() {
			return err
		}
		return obstacle.Pending("rbd-mirror in %s hasn't reported the time of the newest copy yet", t.Cluster.Name)
	})
}

// expectsReport returns whether the next report of rbd-mirror should replace the upper bound for the time of the copy
// with an exact time.
func (t *promotion) expectsReport() bool {
	if !t.isCopy() || t.Image.Report.State != rbd.Replaying || !t.Newest.Set.IsZero() {
		return false
	}
	at := t.TimeOfCopy()
	complete, _ := t.Image.NewestComplete()
	return at.IsUpperBound && at.ClockAheadSeconds == 0 && !complete.IsDemotion()
}

// awaitUnused refuses the volumes that a pod uses in a cluster that answers. A pending pod counts too, because it would
// start before the application's other volumes have their points.
func (f *forcedFailover) awaitUnused(ctx context.Context, promotions []*promotion) error {
	inLost := run.AwaitInRounds(ctx, f.Runner, f.Timeout, promotions, func() func(*promotion) error {
		readUsers := sync.OnceValues(func() (observe.Users, error) {
			return observe.ReadUsers(ctx, f.lost, f.Namespace)
		})
		return func(t *promotion) error {
			if t.inLost == nil {
				return nil
			}
			users, err := readUsers()
			if err != nil {
				return err
			}
			return t.inLost.CheckNoPod(ctx, users.Pods)
		}
	})
	return errors.Join(inLost, run.AwaitUnused(ctx, f.Runner, volume.Destinations(promotions)))
}

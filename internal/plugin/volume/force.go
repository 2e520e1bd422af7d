package volume

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/connect"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/toolbox"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

const (
	// aliveTimeout is how long a forced failover tries the cluster that should be down.
	aliveTimeout = 5 * time.Second
	// peerTimeout is how long it tries the Ceph of that cluster, if the API server has answered.
	peerTimeout = 20 * time.Second
	// patience is the time after which a forced promotion counts as waiting for the dead peer.
	patience = 20 * time.Second
	// reportTimeout is long enough for rbd-mirror to renew its report and to store it.
	reportTimeout = 50 * time.Second
)

// takeover is the forced promotion of one volume.
type takeover struct {
	*replica

	// peer is the volume in the other cluster if that answers, and otherwise nil.
	peer *replica
	// last is the newest snapshot at the time of the plan, and data the time of the data that the volume will have.
	last rbd.Snapshot
	data rbd.DataTime
	// recovery is nil unless the image is half-copied.
	recovery *rbd.Recovery
	// claimErr says why no pod can get the volume through its PVC, usableErr why none can mount it, and volumeErr why
	// its PersistentVolume wasn't written. The image is promoted anyway.
	claimErr, usableErr, volumeErr error
}

// ForceFailover promotes the selected volumes without their peer, after the user has seen the time of their data. Each
// gets the newest data that had arrived in full. A volume that it refuses doesn't hold up the others. It only reads
// from the cluster from, which doesn't have to answer.
func (r Run) ForceFailover(ctx context.Context, from, to Cluster) error {
	probed := make(chan *inventory, 1)
	go func() {
		ctx, cancel := context.WithTimeoutCause(ctx, aliveTimeout,
			fmt.Errorf("the API server didn't answer within %s", aliveTimeout))
		defer cancel()
		probed <- readInventory(ctx, from, r.Namespace)
	}()
	own := readInventory(ctx, to, r.Namespace)
	if own.Err != nil {
		return own.Err
	}
	lost := newInventory(Cluster{Name: from.Name, Err: errors.New("it counts as down")})
	found := r.find(ctx, lost, own)
	takeovers, refusal := r.takeoversOf(ctx, found, <-probed)
	if len(takeovers) == 0 {
		if refusal != nil {
			return refusal
		}
		return r.errNothingSelected(found, "protected volume")
	}
	r, stop := r.summarize(len(takeovers))
	defer stop()
	return errors.Join(refusal, r.lockAndTakeOver(ctx, takeovers))
}

// lockAndTakeOver leaves out the volumes that another command has locked.
func (r Run) lockAndTakeOver(ctx context.Context, takeovers []*takeover) error {
	var replicas []*replica
	for _, t := range takeovers {
		replicas = append(replicas, t.replica)
	}
	err := r.locked(ctx, replicas, func(ctx context.Context, r Run) error {
		for _, t := range takeovers {
			t.claimErr = t.CheckOneVolumePerClaim(objectsOf(replicas))
		}
		return r.takeOver(ctx, takeovers)
	})
	held, isHeld := errors.AsType[heldError](err)
	if !isHeld {
		return err
	}
	var errs []error
	others := slices.DeleteFunc(takeovers, func(t *takeover) bool {
		isLocked := slices.Contains(held.images, t.spec())
		if isLocked {
			errs = append(errs, fmt.Errorf("%s: %w", t.name(), err))
			r.say(t, "skipped: another command has locked it")
		}
		return isLocked
	})
	if len(others) > 0 {
		errs = append(errs, r.lockAndTakeOver(ctx, others))
	}
	return errors.Join(errs...)
}

// takeoversOf returns the protected volumes, and an error for those that can't be promoted.
func (r Run) takeoversOf(ctx context.Context, found []*candidate, peer *inventory) ([]*takeover, error) {
	var takeovers []*takeover
	if peer.Err == nil || isDenied(peer.Err) {
		r.Print(fmt.Sprintf("Warning: %s still answers. If its Ceph works too, a failover without --force loses no "+
			"data. With --force, the volumes become writable in both clusters.", peer.Name))
	} else {
		r.Print(fmt.Sprintf("%s can't be reached: %v", peer.Name, peer.Err))
	}
	peers := map[string]*replica{}
	for i := range peer.Volumes {
		if c, err := peer.replicaOf(&peer.Volumes[i]); err == nil {
			peers[c.spec()] = c
		}
	}
	errs := []error{r.checkNames(found, isProtected)}
	for _, v := range found {
		err := v.reason
		switch {
		case v.protection == protected:
			if err = v.complete(ctx, ""); err == nil {
				// A Ceph cluster that doesn't answer must not keep the others from being locked.
				_, err = v.to.poolInfo(ctx)
			}
			if err == nil {
				takeovers = append(takeovers, &takeover{replica: v.to, peer: peers[v.to.spec()]})
				continue
			}
		case len(r.Names) > 0:
			continue
		case v.protection != undecided:
			r.say(v, "skipped: %v", v.reason)
			continue
		}
		errs = append(errs, fmt.Errorf("%s: %w", v.name(), err))
	}
	return takeovers, errors.Join(errs...)
}

func (r Run) takeOver(ctx context.Context, takeovers []*takeover) error {
	var errs []error
	// step runs for the volumes that haven't failed.
	step := func(results []error) {
		var remaining []*takeover
		for i, err := range results {
			if err == nil {
				remaining = append(remaining, takeovers[i])
			}
		}
		takeovers, errs = remaining, append(errs, results...)
	}
	// Copying and comparing take as long as the image is large.
	long := toolbox.WithTimeout(ctx, r.Timeout)

	step(each(takeovers, func(t *takeover) error { return t.check(ctx) }))
	r.awaitReports(ctx, takeovers)
	step(each(takeovers, func(t *takeover) error { return t.plan(long) }))
	if err := r.confirmForce(takeovers, errs); err != nil {
		return err
	}
	step(each(takeovers, func(t *takeover) error { return r.prepare(long, t) }))
	errs = append(errs, r.promoteByForce(long, takeovers))
	takeovers = slices.DeleteFunc(takeovers, func(t *takeover) bool { return !t.image.IsPrimary() })
	return errors.Join(append(errs, await(ctx, r, takeovers, func(t *takeover) error { return r.finish(long, t) }))...)
}

// check reads the image, and refuses one that has no data to promote.
func (t *takeover) check(ctx context.Context) error {
	if err := t.CheckUnmanaged(ctx); err != nil {
		return err
	}
	if err := t.read(ctx); err != nil {
		return err
	}
	if t.claimErr == nil {
		t.claimErr = t.CheckClaimable(ctx)
	}
	t.usableErr = t.checkUsable(ctx, nil)
	if err := t.checkCopy(); err != nil {
		return err
	}
	t.readPeer(ctx)
	return nil
}

// readPeer reads the image in the other cluster, which has the time of each snapshot. Its Ceph can be down although
// its API server answers.
func (t *takeover) readPeer(ctx context.Context) {
	if t.peer == nil {
		return
	}
	// The pool is only read once, so that not every volume waits for a Ceph that is down.
	_, err := t.peer.poolInfo(toolbox.WithTimeout(ctx, peerTimeout))
	if err != nil || t.peer.read(ctx) != nil || t.peer.image.Mirroring.GlobalID != t.image.Mirroring.GlobalID {
		t.peer = nil
	}
}

func (t *takeover) checkCopy() error {
	if err := t.checkMirrored(); err != nil || t.image.IsPrimary() {
		return err
	}
	if t.isDiscarded() {
		return obstacle.Refuse("%s has no complete copy, but only the version that volume resync was about to discard. To "+
			"promote that one anyway, remove the annotation %s from PersistentVolume %s. Ceph will still replace it "+
			"with a new copy the next time it is demoted",
			t.cluster.Name, v1alpha1.DiscardedImageAnnotation, t.PV.Name)
	}
	if t.peer != nil && t.peer.hasOverruled(t.replica) && !t.image.LastCopy().IsOwn() {
		return obstacle.Refuse("the image in %[1]s is a mix of its own version and that of %[2]s, which took the volume over "+
			"by force. Replace it with volume resync --discard %[1]s", t.cluster.Name, t.peer.cluster.Name)
	}
	if _, isComplete := t.image.NewestComplete(); !isComplete {
		return obstacle.Refuse("%s has no complete copy, so it isn't promoted", t.cluster.Name)
	}
	return nil
}

// dataTime returns the time of the newest complete copy. After an interrupted run, rbd-mirror no longer reports it.
func (t *takeover) dataTime() rbd.DataTime {
	var peer rbd.Image
	if t.peer != nil {
		peer = t.peer.image
	}
	complete, _ := t.image.NewestComplete()
	found := *t.image.DataTime(peer)
	if earlier := t.lastForcedFailover(); earlier != nil && earlier.Snapshot == complete.ID && found.IsUpperBound {
		return earlier.Data
	}
	return found
}

// awaitReports gives rbd-mirror the chance to report the exact time of a copy that has only just arrived.
func (r Run) awaitReports(ctx context.Context, takeovers []*takeover) {
	r.Timeout = min(r.Timeout, reportTimeout)
	// Without the report, the user sees an upper bound. The next step finds any other error again.
	_ = await(ctx, r, takeovers, func(t *takeover) error {
		isKnown := func() bool {
			return t.image.IsPrimary() || t.checkCopy() != nil || !t.dataTime().IsUpperBound ||
				t.image.Report.State != rbd.Replaying
		}
		if isKnown() {
			return nil
		}
		if err := t.readProgress(ctx); err != nil || isKnown() {
			return err
		}
		return obstacle.Pending("rbd-mirror in %s hasn't reported the time of the newest copy yet", t.cluster.Name)
	})
}

// plan decides which data the volume gets.
func (t *takeover) plan(ctx context.Context) error {
	if err := t.checkCopy(); err != nil || t.image.IsPrimary() {
		return err
	}
	t.last, t.data, t.recovery = t.image.LastCopy(), t.dataTime(), nil
	if !t.image.IsHalfCopied() {
		return nil
	}
	complete, _ := t.image.NewestComplete()
	comparison, err := t.script().Compare(ctx, t.openName(), complete.ID, t.last.ID)
	if err != nil {
		return t.cluster.unreadable("compare its snapshots", err)
	}
	plan, isUsable := rbd.PlanRecovery(t.image, comparison)
	if !isUsable {
		return obstacle.Refuse("%s has no complete copy, because an interrupted transfer overwrote part of the only one. The "+
			"volume isn't promoted (docs/disaster.md#if-the-command-keeps-a-second-image)", t.cluster.Name)
	}
	t.recovery = &plan
	t.data.IsUpperBound = t.data.IsUpperBound || plan.IsOlder
	return nil
}

func (r Run) showPlan(t *takeover) {
	r.say(t, "%s has the data of %s", t.cluster.Name, t.data)
	if t.recovery == nil || t.recovery.Alternative == 0 {
		return
	}
	doubt := "an interrupted transfer may have changed a part of this data"
	if t.recovery.IsOlder {
		doubt = "an interrupted transfer may have damaged the newest data, so the volume is restored from the " +
			"previous copy"
	}
	r.say(t, "warning: %s. The other state is kept as image %s/%s "+
		"(docs/disaster.md#if-the-command-keeps-a-second-image)", doubt, t.pool, t.recovery.AlternativeName(t.imageName, t.image.ID))
}

func (r Run) confirmForce(takeovers []*takeover, refusals []error) error {
	for _, refusal := range refusals {
		// The user should know before the question which volumes stay behind.
		if refusal != nil && len(takeovers) > 0 {
			r.Print(refusal.Error())
		}
	}
	copies := slices.DeleteFunc(slices.Clone(takeovers), func(t *takeover) bool { return t.image.IsPrimary() })
	for _, t := range takeovers {
		switch {
		case !t.image.IsPrimary():
			r.showPlan(t)
		case !t.image.IsHidden:
			r.say(t, "it is already primary in %s and keeps its data. If it was also primary in the other cluster, it "+
				"lacks everything that was written there in that time", t.cluster.Name)
		}
	}
	// The first context can be mistyped, and another pool can have another peer.
	if i := slices.IndexFunc(copies, func(t *takeover) bool { return t.image.Report.HasLivePeer() }); i >= 0 {
		r.Print(fmt.Sprintf("Warning: the peer of pool %s was still connected to %s a moment ago. Make sure that "+
			"it is the cluster that is down.", copies[i].pool, copies[i].cluster.Name))
	}
	if len(copies) == 0 || r.DryRun {
		return nil
	}
	return r.Confirm(fmt.Sprintf("All later writes are lost. The application must not serve users in the other "+
		"cluster, even when that cluster returns. Promote these volumes in %s?", copies[0].cluster.Name))
}

// prepare records the failover and saves the data, before anything can destroy it. It also creates a missing PVC.
func (r Run) prepare(ctx context.Context, t *takeover) error {
	notes := map[string]string{}
	if !t.image.IsPrimary() {
		complete, _ := t.image.NewestComplete()
		record := forcedFailover{
			At: time.Now().UTC().Truncate(time.Second), ImageID: t.image.ID, Snapshot: complete.ID, Data: t.data,
		}
		if last := t.image.LastCopy(); !last.IsOwn() && last.Namespace.State == "demoted" {
			record.PeerDemoted = rbd.ParseTime(last.Timestamp)
		} else if earlier := t.lastForcedFailover(); earlier != nil && last.IsOwn() {
			record.PeerDemoted = earlier.PeerDemoted
		}
		notes[v1alpha1.ForcedFailoverAnnotation] = encode(record)
	}
	// A write that Kubernetes denies is no reason to leave the image behind.
	t.volumeErr = r.writeVolume(ctx, t.replica, notes)
	if t.volumeErr == nil && t.usableErr == nil && t.HasPV() {
		t.volumeErr = r.writeRecords(ctx, t.replica)
	}
	if t.claimErr == nil && (t.HasPV() || r.DryRun) {
		t.claimErr = t.replica.WriteClaim(ctx, r.writer(t.replica))
	}
	if t.recovery == nil {
		return nil
	}
	return r.save(ctx, t.replica, *t.recovery)
}

// promoteByForce restarts the mirror daemons if the promotions don't end. A promotion waits for the daemon, and that
// can wait for the dead peer without end. A new daemon opens no image without its peer. Unlike a stop, a restart leaves
// nothing to undo if this command is interrupted.
func (r Run) promoteByForce(ctx context.Context, takeovers []*takeover) error {
	copies := slices.DeleteFunc(slices.Clone(takeovers), func(t *takeover) bool { return t.image.IsPrimary() })
	done := make(chan error, 1)
	go func() {
		done <- await(ctx, r, copies, func(t *takeover) error { return r.tryPromotion(ctx, t) })
	}()
	select {
	case err := <-done:
		return err
	case <-time.After(patience):
	}
	restarted := map[string]bool{}
	for _, t := range copies {
		if restarted[t.rookNamespace] {
			continue
		}
		restarted[t.rookNamespace] = true
		site := connect.Site{Name: t.cluster.Name, Namespace: t.rookNamespace, Client: t.cluster.Client}
		err := r.change(t.replica, "the promotion waits, so restart rbd-mirror",
			func() error { return site.KillRBDMirror(ctx) })
		if err != nil {
			r.say(t, "%v", err)
		}
	}
	return <-done
}

// tryPromotion makes one attempt. A promotion goes on in the toolbox after an interruption of this command.
func (r Run) tryPromotion(ctx context.Context, t *takeover) error {
	if err := t.read(ctx); err != nil || t.image.IsPrimary() {
		return err
	}
	if t.image.LastCopy() != t.last {
		// The link still works.
		t.readPeer(ctx)
		if err := t.plan(ctx); err != nil {
			return err
		}
		r.showPlan(t)
		if err := r.prepare(ctx, t); err != nil {
			return err
		}
	}
	if err := r.checkIdle(ctx, t); err != nil {
		return err
	}
	if err := r.hideIfHalfCopied(ctx, t); err != nil {
		return err
	}
	err := r.change(t.replica, "promote by force", func() error {
		if err := t.script().PromoteByForce(ctx, t.openName(), t.last.ID, t.last.Namespace.Complete); err != nil {
			return obstacle.PendingError{Err: err}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return t.read(ctx)
}

// checkIdle reports a client that could still change the image. Ceph waits for rbd-mirror itself, except if the
// snapshot that it is copying is a demotion.
func (r Run) checkIdle(ctx context.Context, t *takeover) error {
	if t.image.Newest().IsOrphan() {
		// An earlier promotion can still run.
		if err := t.checkUnwatched(ctx); err != nil {
			return err
		}
	}
	if t.recovery == nil || r.DryRun {
		return nil
	}
	clients, err := t.clients(ctx)
	if err == nil && len(clients) > 0 {
		return obstacle.Pending("rbd-mirror or another client in %s still has its image open", t.cluster.Name)
	}
	return err
}

// hideIfHalfCopied also undoes what was prepared for a copy that has been completed since.
func (r Run) hideIfHalfCopied(ctx context.Context, t *takeover) error {
	if t.recovery != nil {
		return r.hide(ctx, t.replica)
	}
	return r.endRecovery(ctx, t.replica)
}

// finish makes a primary image usable.
func (r Run) finish(ctx context.Context, t *takeover) error {
	if err := t.read(ctx); err != nil {
		return err
	}
	if t.image.HasReadOnlyFlag() {
		// The promotion can still run.
		if err := t.checkUnwatched(ctx); err != nil {
			return err
		}
		err := r.change(t.replica, "finish an interrupted promotion",
			func() error { return t.script().EndPromotion(ctx, t.openName()) })
		if err != nil {
			return err
		}
	}
	every := t.interval()
	if t.data.Time.IsZero() {
		every = t.currentInterval(ctx)
	}
	if earlier := t.lastForcedFailover(); t.image.IsHidden && earlier != nil && t.data.Time.IsZero() {
		// An interrupted run has promoted it.
		t.data = earlier.Data
		r.showPlan(t)
	}
	wasHidden := t.image.IsHidden
	if err := r.restore(ctx, t.replica); err != nil {
		return err
	}
	if !wasHidden && t.continuesDemotion() {
		err := r.change(t.replica, "end the history that it shares with the other cluster",
			func() error { return t.script().ReplaceSnapshots(ctx, t.openName()) })
		if err != nil {
			return err
		}
	}
	if !r.DryRun {
		// The restore can have changed the size.
		if err := t.read(ctx); err != nil {
			return err
		}
		if t.usableErr != nil {
			// The user is told to delete the PersistentVolume, and protect may never have seen this image.
			if err := r.recordVolume(ctx, t.replica); err != nil {
				return err
			}
		}
		r.progress(t, "primary in %s", t.cluster.Name)
		r.prepareForPods(ctx, t.replica)
		if t.claimErr == nil && t.HasClaim() {
			t.claimErr = t.CheckStillClaimed(ctx)
		}
	}
	return errors.Join(r.ensureSchedule(ctx, t.replica, every), t.volumeErr, t.claimErr, t.usableErr)
}

// continuesDemotion returns whether the image was promoted by force from a complete copy of a demotion. Ceph takes
// that for a planned failover, and lets the other image follow. But nothing has checked that one for late writes.
func (t *takeover) continuesDemotion() bool {
	record := t.lastForcedFailover()
	if record == nil || record.PeerDemoted.IsZero() {
		return false
	}
	return slices.ContainsFunc(t.image.Snapshots, func(s rbd.Snapshot) bool {
		return s.ID == record.Snapshot && s.IsCompleteCopy() && s.Namespace.State == "demoted"
	})
}

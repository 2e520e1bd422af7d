package failover

import (
	"context"
	"maps"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// recordFailover annotates the PersistentVolume, and creates the objects that are missing. It keeps its errors for the
// last step, because a write that Kubernetes denies is no reason to leave the image behind.
func (p *Promoter) recordFailover(ctx context.Context, t *Takeover) error {
	annotations := map[string]string{v1alpha1.ReleasedAnnotation: ""}
	if !t.Image.IsPrimary() {
		annotations[v1alpha1.ForcedFailoverAnnotation] = pvc.Encode(t.newRecord(time.Now()))
		maps.Copy(annotations, t.UnusedAnnotation())
	}
	t.volumeErr = change.WritePV(ctx, p.Runner, t.Side, annotations)
	if t.volumeErr == nil && t.usableErr == nil && t.HasPV() {
		t.volumeErr = change.WriteCSIRecord(ctx, p.Runner, t.Side)
	}
	switch {
	case !t.IsDisplaced():
	case t.Owner.Release != nil && p.NamesVolumeOf(t.Owner):
		t.claimErr = obstacle.Refuse("another volume has its PVC in %s. To give the PVC to this one, run volume "+
			"rebind %[1]s %s", t.Cluster.Name, t.Owner.Arguments())
	default:
		// The advice depends on the PersistentVolume, which may only just have been written.
		t.claimErr = t.CheckClaimName()
	}
	hasVolumeToBind := t.HasPV() || p.DryRun
	if t.claimErr == nil && hasVolumeToBind {
		t.claimErr = t.WriteClaim(ctx, p.Writer(t.Side))
	}
	return nil
}

// RecordDataTime corrects the annotation of the failover after the image has been given other data. Like
// recordFailover, it keeps its error for the last step.
func (p *Promoter) RecordDataTime(ctx context.Context, t *Takeover, at rbd.DataTime) {
	record := t.LastForcedFailover()
	if record == nil {
		record = &volume.FailoverRecord{At: time.Now().UTC().Truncate(time.Second), ImageID: t.Image.ID}
	}
	record.Data = at
	if t.volumeErr == nil {
		t.volumeErr = change.WritePV(ctx, p.Runner, t.Side,
			map[string]string{v1alpha1.ForcedFailoverAnnotation: pvc.Encode(record)})
	}
}

func (t *Takeover) newRecord(now time.Time) volume.FailoverRecord {
	complete, _ := t.Image.NewestComplete()
	record := volume.FailoverRecord{
		At: now.UTC().Truncate(time.Second), ImageID: t.Image.ID, Snapshot: complete.ID, Data: t.DataTime,
		UnfinishedSnapshots: t.unfinishedSnapshots,
	}
	if last := t.Image.NewestNonOrphan(); !last.IsOwn() && last.IsDemotion() {
		record.PeerDemoted = rbd.ParseTime(last.Timestamp)
	} else if earlier := t.LastForcedFailover(); earlier != nil && last.IsOwn() {
		record.PeerDemoted = earlier.PeerDemoted
	}
	return record
}

// saveData saves the right data of a half-copied image, before the promotion deletes the snapshot that has it.
func (p *Promoter) saveData(ctx context.Context, t *Takeover) error {
	if t.recovery == nil {
		return nil
	}
	return save(p.ForLongRequest(ctx), p.Runner, t.Side, *t.recovery)
}

// promoteAll promotes the copies in a loop, because a link that still works can deliver more data at any time. Ceph is
// only asked to promote the snapshot of the plan, and if the copy has moved on, the next round plans again. run.Await
// starts another round for each copy whose round has ended with a pending error.
func (p *Promoter) promoteAll(ctx context.Context, copies []*Takeover) error {
	stop := p.unblockAfterTimeout(ctx, copies)
	defer stop()
	return run.Await(ctx, p.Runner, p.Timeout, copies, func(t *Takeover) error {
		ctx := p.ForLongRequest(ctx)
		if err := observe.ReadImage(ctx, t.Side); err != nil {
			return err
		}
		if t.Image.IsPrimary() {
			return nil
		}
		if hasMoreData := t.Image.NewestNonOrphan() != t.plannedFrom; hasMoreData {
			t.readPeer(ctx)
			if err := p.plan(ctx, t); err != nil {
				return err
			}
			p.ShowPlan(t)
			if err := p.recordFailover(ctx, t); err != nil {
				return err
			}
			if err := p.saveData(ctx, t); err != nil {
				return err
			}
		}
		return p.promoteAsPlanned(ctx, t)
	})
}

// unblockAfterTimeout restarts the mirror daemons unless stop is called within promotionTimeout. stop waits for a
// restart that has begun.
//
// A promotion waits for the daemon, which can wait for the lost cluster forever. A new daemon doesn't open any image
// until that cluster answers. Unlike stopping the daemon, restarting it leaves nothing to undo if this command is
// interrupted.
func (p *Promoter) unblockAfterTimeout(ctx context.Context, copies []*Takeover) (stop func()) {
	done := make(chan struct{})
	timer := time.AfterFunc(promotionTimeout, func() {
		defer close(done)
		restarted := sets.New[string]()
		for _, t := range copies {
			if restarted.Has(t.RookNamespace) {
				continue
			}
			restarted.Insert(t.RookNamespace)
			err := p.Change(ctx, t.Side, "unblock the promotion by restarting rbd-mirror",
				func() error { return t.RbdMirror().Kill(ctx) })
			if err != nil {
				p.Warn("%v", err)
			}
		}
	})
	return func() {
		if !timer.Stop() {
			<-done
		}
	}
}

// promoteAsPlanned makes one attempt to promote a copy, and returns a pending error if another attempt can succeed.
func (p *Promoter) promoteAsPlanned(ctx context.Context, t *Takeover) error {
	if err := p.checkIdle(ctx, t); err != nil {
		return err
	}
	if err := p.hideIfHalfCopied(ctx, t); err != nil {
		return err
	}
	err := p.Change(ctx, t.Side, "promote the image by force", func() error {
		err := t.Pool().PromoteByForce(ctx, t.OpenName(), t.plannedFrom.ID, t.plannedFrom.Namespace.Complete)
		if err != nil {
			return obstacle.PendingError{Err: err}
		}
		// This is only reported if the command ends before it has told the user that the volume is ready.
		t.Owner.Conclusion = "promoted in " + t.Cluster.Name + ", but not finished: run the command again"
		return nil
	})
	if err != nil {
		return err
	}
	return observe.ReadImage(ctx, t.Side)
}

// checkIdle returns a pending error while a client could still change the image. Ceph waits for rbd-mirror itself,
// except if the snapshot that the daemon is copying is a demotion.
func (p *Promoter) checkIdle(ctx context.Context, t *Takeover) error {
	if t.Image.Newest().IsOrphan() {
		// An earlier promotion can still be running.
		if err := observe.CheckNoClient(ctx, t.Side); err != nil {
			return err
		}
	}
	if t.recovery == nil || p.DryRun {
		return nil
	}
	clients, err := observe.Clients(ctx, t.Side)
	if err == nil && len(clients) > 0 {
		return obstacle.Pending("rbd-mirror or another client in %s still has its image open", t.Cluster.Name)
	}
	return err
}

// hideIfHalfCopied hides a half-copied image. If the transfer has been completed since an earlier attempt, it undoes
// what that attempt has prepared instead.
func (p *Promoter) hideIfHalfCopied(ctx context.Context, t *Takeover) error {
	if t.recovery != nil {
		return change.Hide(ctx, p.Runner, t.Side)
	}
	return change.EndRecovery(ctx, p.Runner, t.Side)
}

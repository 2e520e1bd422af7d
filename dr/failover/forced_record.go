package failover

import (
	"context"
	"maps"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file records a forced failover in the annotation of the PersistentVolume.

// recordFailover annotates the PersistentVolume, and creates the objects that are missing. It keeps its errors for the
// last step, because a write that Kubernetes denies is no reason to leave the image behind.
func (f *forcedFailover) recordFailover(ctx context.Context, t *promotion) {
	annotations := map[string]string{v1alpha1.ReleasedAnnotation: ""}
	switch record := t.LastForcedFailover(); {
	case !t.Image.IsPrimary():
		annotations[v1alpha1.ForcedFailoverAnnotation] = pvc.Encode(t.newRecord(time.Now()))
		maps.Copy(annotations, t.UnusedAnnotation())
	case t.isOutdated:
		// The image is about to get writes that a resync in the usual direction would discard.
		annotations[v1alpha1.ForcedFailoverAnnotation] = pvc.Encode(t.newRecord(time.Now()))
	case record != nil && record.IsUndeleting:
		record.IsUndeleting = false
		annotations[v1alpha1.ForcedFailoverAnnotation] = pvc.Encode(record)
	}
	if t.volumeErr = t.DeleteFormerClaim(ctx, f.Writer(t.Side)); t.volumeErr == nil {
		t.volumeErr = change.WritePV(ctx, f.Runner, t.Side, annotations)
	}
	if t.volumeErr == nil && t.usableErr == nil && t.HasPV() {
		t.volumeErr = change.WriteCSIRecord(ctx, f.Runner, t.Side)
	}
	switch {
	case t.needsRebind():
		return
	case !t.IsDisplaced():
	case t.Owner.Release != nil && f.NamesVolumeOf(t.Owner):
		t.claimErr = obstacle.Refuse("another volume has its PVC in %s. To give the PVC to this one, run volume "+
			"rebind %[1]s %s", t.Cluster.Name, t.Owner.Arguments())
	case f.deletedNames.Has(t.Owner.Key):
		t.claimErr = obstacle.Refuse("two volumes have had its PVC name, and the images of one of them were deleted. "+
			"The other one may be an empty replacement. If this is the one that the application needs, run volume "+
			"rebind %s %s", t.Cluster.Name, t.Owner.Arguments())
	default:
		// The advice depends on the PersistentVolume, which may only just have been written.
		t.claimErr = t.CheckClaimName()
	}
	hasVolumeToBind := t.HasPV() || f.DryRun
	if t.claimErr == nil && hasVolumeToBind {
		t.claimErr = t.WriteClaim(ctx, f.Writer(t.Side))
	}
}

// recordPointTime corrects the annotation after the image has got the data of a point. Like recordFailover, it keeps
// its error for the last step.
func (f *forcedFailover) recordPointTime(ctx context.Context, t *promotion) {
	if t.choice.Source != state.Point || t.volumeErr != nil {
		return
	}
	record := t.LastForcedFailover()
	if record == nil {
		record = &volume.FailoverRecord{At: time.Now().UTC().Truncate(time.Second), ImageID: t.Image.ID}
	}
	record.Data, record.Set = t.choice.Time, t.choice.Set
	t.volumeErr = change.WritePV(ctx, f.Runner, t.Side,
		map[string]string{v1alpha1.ForcedFailoverAnnotation: pvc.Encode(record)})
}

func (t *promotion) newRecord(now time.Time) volume.FailoverRecord {
	complete, _ := t.Image.NewestComplete()
	record := volume.FailoverRecord{
		At: now.UTC().Truncate(time.Second), ImageID: t.Image.ID, Snapshot: complete.ID, Data: t.Newest.Time,
		UnfinishedSnapshots: t.Newest.UnfinishedSnapshots, WasOutdated: t.isOutdated, Set: t.choice.Set,
	}
	if t.way() == state.Create {
		record.ImageID, record.Snapshot, record.IsUndeleting = t.createdID, 0, true
		record.Data, record.UnfinishedSnapshots = t.choice.Time, t.choice.UnfinishedSnapshots
		return record
	}
	if last := t.Image.NewestNonOrphan(); !last.IsOwn() && last.IsDemotion() {
		record.PeerDemoted = rbd.ParseTime(last.Timestamp)
	} else if earlier := t.LastForcedFailover(); earlier != nil && last.IsOwn() {
		record.PeerDemoted = earlier.PeerDemoted
	}
	return record
}

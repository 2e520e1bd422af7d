// Package resync ends a split-brain by discarding one cluster's version of a volume, for volume resync. Detecting a
// split-brain belongs in package volume, and repairing a copy that still follows its primary in package verify.
package resync

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// volume resync discards the images in one cluster, and waits until that cluster has new copies of the other cluster's
// images. It never discards an image that already follows its primary, and it never changes the data in the cluster
// that is kept.
//
// Running the command again continues after an interruption. These are the steps, and what an interruption after each
// one leaves behind:
//
//	lock                An entry in the ConfigMap of locks in each cluster, which expires after 30 seconds.
//	read                Nothing, except that it undoes a forced failover that was killed before its promotion.
//	find the images     Nothing. These steps skip the volumes that aren't primary in the cluster that is kept, find
//	choose the volumes  the images that have diverged, and check that those are unused, will stay in the trash, and
//	check               leave enough space. They check again after the question, because the answer can take long.
//	check the direction With --permanently, the rbd-mirror that makes the new copies also has to be connected.
//	check the discard
//	check the mirror
//	confirm             A detach that had failed may have been retried.
//	check again
//	discard             The annotation on the PV comes first, and keeps a forced failover from taking the discarded
//	                    image for a copy. The CSI driver's record loses its ID, and the demotion makes the image
//	                    read-only. After the request for a resync, rbd-mirror moves the image to the trash and copies
//	                    it again by itself. Until that copy is complete, only the cluster that is kept can run the
//	                    application. With --permanently, the last write records the ID of the image.
//	delete the image    With --permanently, the recovery points in that cluster are gone, and then the image, which
//	                    rbd-mirror copies again by itself. A toolbox that dies in this step can leave a part of
//	                    the image, which is no longer mirrored.
//	take a snapshot     The image that is kept has its schedule and a new snapshot.
//	wait for the copy   The new copy is complete, but the annotations still remain.
//	clear the records   The finished resync.

// Run replaces the selected volumes in the discarded cluster with new copies from the kept cluster. Ceph keeps a
// discarded image in the trash for the pool's delete delay, and for as long as recovery points depend on it. If
// isPermanent is true, Run deletes the points and the image instead, before the new copy begins. Without a delay, it
// refuses unless isPermanent is true.
func Run(ctx context.Context, o run.Options, kept, discarded volume.Cluster, isPermanent bool) run.Report {
	return o.Run(ctx, func(ctx context.Context, r *run.Runner) error {
		volumes, err := run.FindPairs(ctx, r, kept, discarded, "", volume.IsProtected)
		if err != nil {
			return err
		}
		r.WayBack.Text = "To get the data of a discarded image back, recover it from the trash (" +
			volume.TrashPage + ")"
		if isPermanent {
			r.WayBack.Text = "There is no way back for an image whose deletion has begun"
		}
		var tasks []*task
		for _, v := range volumes {
			tasks = append(tasks, &task{Volume: v})
		}
		run.Steps(ctx, r, tasks, resyncer{r, isPermanent}.steps())
		status.Conclude(ctx, r, kept, discarded, tasks,
			func(*task) string { return discarded.Name + " has a complete copy" })
		return nil
	})
}

type resyncer struct {
	*run.Runner

	isPermanent bool
}

func (r resyncer) steps() []run.Step[*task] {
	hasDiverged := func(t *task) bool { return t.discardedID != "" }
	checkCopy := run.ShowingFirstCopy(r.Runner, r.checkCopy)
	return []run.Step[*task]{
		{Name: "lock", All: run.LockBothSides[*task](r.Runner)},
		{Name: "read", Each: r.read},
		{Name: "find the images", Each: r.checkNotDeleted, IsIndependent: true},
		{Name: "choose the volumes", All: r.skipNonPrimaries},
		{Name: "check", Each: r.check},
		{Name: "check the direction", All: r.checkDirection, When: hasDiverged},
		{Name: "check the discard", All: r.checkDiscard, When: hasDiverged},
		{Name: "check the mirror", Each: r.checkReceiver, When: hasDiverged},
		{Name: "confirm", All: r.showAndConfirm, When: hasDiverged},
		{Name: "check again", All: r.checkDiscard, When: hasDiverged},
		{Name: "discard", Each: r.discard, When: hasDiverged},
		{Name: "delete the image", Each: r.deleteImage, When: hasDiverged},
		{Name: "take a snapshot", Each: r.snapshot, NeedsWrites: true},
		{Name: "wait for the copy", Each: checkCopy, NeedsWrites: true, IsIndependent: true},
		{Name: "clear the records", Each: r.clearRecords, NeedsWrites: true, IsIndependent: true},
	}
}

// task is the resync of one volume. Its From side is kept, and its To side is discarded.
type task struct {
	*volume.Volume

	// discardedID is the ID of the image that is discarded. It is empty if the image hasn't diverged.
	discardedID string
	// isHalfDeleted is true if an earlier run has begun to delete that image.
	isHalfDeleted bool
	// old is the space of the discarded image and its pool, and needed is the size of the new copy in bytes.
	old    rbd.Space
	needed int64
	// points are the recovery points of the discarded side.
	points points.List
}

func (r resyncer) read(ctx context.Context, t *task) error {
	if err := errors.Join(change.Open(ctx, r.Runner, t.From), change.Open(ctx, r.Runner, t.To)); err != nil {
		return err
	}
	if i := t.To.Image; i.Exists() && !i.IsMirrored() {
		id, err := observe.RecordedDeletion(ctx, t.To)
		if err != nil {
			return err
		}
		t.isHalfDeleted = id == i.ID || t.To.IsHalfDeleted()
	}
	if t.isHalfDeleted {
		return nil
	}
	return t.CheckSameData()
}

func (r resyncer) checkNotDeleted(ctx context.Context, t *task) error {
	return observe.CheckNotDeleted(ctx, t.Sides()...)
}

// skipNonPrimaries skips the volumes that aren't primary in the cluster that is kept. It fails if none remains.
func (r resyncer) skipNonPrimaries(_ context.Context, tasks []*task) error {
	kept := tasks[0].From.Cluster.Name
	isSplit := false
	for _, t := range tasks {
		if !t.From.Image.IsPrimary() {
			r.Skip(t, "it is not primary in %s. To keep the version in %[1]s, promote it there first", kept)
			isSplit = isSplit || t.CheckNotSplit() != nil
		}
	}
	switch {
	case slices.ContainsFunc(tasks, (*task).IsActive):
		return nil
	case isSplit:
		return obstacle.Refuse("these volumes are not primary in %s, so nothing is discarded. To keep that cluster's "+
			"versions, first promote them there with volume failover --force", kept)
	}
	return obstacle.Refuse("these volumes are not primary in %s, so nothing is discarded: run volume status", kept)
}

// check refuses a volume that can't be mirrored from the cluster that is kept, and decides whether to discard it.
func (r resyncer) check(ctx context.Context, t *task) error {
	if t.HasDiverged() || t.isHalfDeleted {
		t.discardedID = t.To.Image.ID
	}
	return errors.Join(t.From.CheckMirrored(), t.From.CheckWritable(), observe.CheckPools(ctx, t.Pair),
		observe.CheckPeerReadsData(ctx, t.Pair), r.checkNotInTrash(ctx, t))
}

// checkDirection leaves out the volumes whose newer version would be discarded, unless the user accepts that. It comes
// before the other checks, whose advice would be to stop the application that has this version.
func (r resyncer) checkDirection(_ context.Context, tasks []*task) error {
	kept, discarded := tasks[0].From.Cluster.Name, tasks[0].To.Cluster.Name
	for _, t := range tasks {
		if text := t.DoubtAboutDiscarding(); text != "" && !t.isHalfDeleted {
			t.AddDoubt(volume.Doubt{
				Kind: volume.NewerDataDoubt, Text: text, Remedy: "To keep the data in " + discarded + " instead, run",
				Command: r.RecommendResync(kept, discarded),
			})
		}
	}
	run.SettleDoubts(r.Runner, tasks, "discard these volumes in "+discarded)
	return nil
}

const freeSpacePage = advice.Docs + "use/delete.md#free-the-space-in-the-trash"

// checkNotInTrash refuses --permanently if an interrupted run has already moved the discarded image to the trash.
func (r resyncer) checkNotInTrash(ctx context.Context, t *task) error {
	if !r.isPermanent || t.discardedID != "" {
		return nil
	}
	entry, isTrashed, err := observe.FindInTrash(ctx, t.To, t.To.DiscardedImageID())
	if err != nil {
		return err
	}
	if !isTrashed {
		return nil
	}
	return obstacle.Refuse("its old image is already in the trash of pool %s in %s, with the ID %s, and --permanently "+
		"doesn't delete it there. To free its space, delete it yourself (%s) and run this command again. To keep "+
		"it, leave out --permanently", t.To.PoolName, t.To.Cluster.Name, entry.ID, freeSpacePage)
}

// checkReceiver keeps --permanently from deleting an image unless a new copy can come. It refuses if rbd-mirror isn't
// running, and returns a pending error until the cluster that is kept hears from that daemon, which reports every 30
// seconds. A half-deleted image has nothing left to lose.
func (r resyncer) checkReceiver(ctx context.Context, t *task) error {
	if !r.isPermanent || t.isHalfDeleted {
		return nil
	}
	cluster := t.To.Cluster.Name
	if outage := observe.DaemonState(ctx, t.To).DescribeOutage(cluster); outage != "" {
		return obstacle.Refuse("its image in %s isn't deleted, because no new copy could replace it. %s", cluster,
			outage)
	}
	sent, err := observe.ReadReport(ctx, t.From)
	if err != nil {
		return err
	}
	// A missing report counts too, because an rbd-mirror that starts removes the reports of daemons that are down.
	if heard, _ := observe.PeerReport(ctx, t.Pair, sent); heard.IsMissing() || heard.IsDown() {
		return obstacle.Pending("its image in %[1]s isn't deleted as long as no new copy could replace it. %[2]s "+
			"doesn't hear from rbd-mirror in %[1]s: run connect, which tests the link", cluster, t.From.Cluster.Name)
	}
	return nil
}

// checkDiscard refuses images that are in use, that couldn't be recovered, or whose new copies wouldn't fit.
func (r resyncer) checkDiscard(ctx context.Context, tasks []*task) error {
	if err := run.AwaitUnused(ctx, r.Runner, volume.Destinations(tasks)); err != nil {
		return err
	}
	err := volume.ForEach(tasks, func(t *task) error {
		if err := r.planDeletion(ctx, t); err != nil {
			return err
		}
		if err := r.checkDeletion(t); err != nil {
			return err
		}
		return t.measure(r.ForLongRequest(ctx))
	})
	if err != nil {
		return err
	}
	return checkSpace(tasks, unfinishedResyncs(tasks))
}

// checkDeletion refuses an image that can't be deleted, or can't be kept in the trash, as the user has asked.
func (r resyncer) checkDeletion(t *task) error {
	s := t.To
	switch {
	case r.isPermanent && !s.Deletion.IsPermanent:
		return obstacle.Refuse("--permanently can't delete its image in %s, because VolumeSnapshots, clones or a "+
			"rehearsal still depend on it. Delete them, end the rehearsal, or %s", s.Cluster.Name,
			rbd.AdviseFlattening(s.Deletion.Clones))
	case r.isPermanent:
		return nil
	case t.isHalfDeleted:
		return obstacle.Refuse("an earlier run has begun to delete its image in %s. To finish that, add "+
			"--permanently", s.Cluster.Name)
	case s.Deletion.Delay.Seconds == 0:
		// Recovery points don't save the discarded writes. Once the delay has passed, Ceph 20.2.4 refuses to restore an
		// image from the trash, even if clones keep it there.
		return obstacle.Refuse("Ceph in %s could delete its image at once, because %s is 0 for pool %s. Set a "+
			"delay (%s), or add --permanently", s.Cluster.Name, rbd.DeleteDelayOption, s.PoolName, volume.TrashPage)
	}
	return nil
}

// measure reads the sizes.
func (t *task) measure(ctx context.Context) error {
	spaceOf := rbd.Pool.Space
	if t.To.Deletion.IsPermanent {
		// The estimate is too high for a sparse image, so it would promise space that the deletion doesn't free.
		spaceOf = rbd.Pool.ExactSpace
	}
	var err error
	if t.old, err = spaceOf(t.To.Pool(), ctx, t.To.OpenName()); err != nil {
		return t.To.Cluster.Unreadable("read the free space", err)
	}
	kept, err := spaceOf(t.From.Pool(), ctx, t.From.OpenName())
	if err != nil {
		return t.From.Cluster.Unreadable("read the size of the image", err)
	}
	inSnapshots, err := snapshotBytes(ctx, t.From)
	t.needed = kept.Used + inSnapshots
	return t.From.Cluster.Unreadable("read the size of the snapshots", err)
}

// unfinishedResyncs returns how many bytes earlier resyncs of other volumes may still take, for each Rook namespace.
func unfinishedResyncs(tasks []*task) map[string]int64 {
	cluster := tasks[0].To.Cluster
	sizes := map[string]int64{}
	for i := range cluster.Volumes {
		s, _ := cluster.SideOf(&cluster.Volumes[i])
		isSelected := slices.ContainsFunc(tasks, func(t *task) bool { return t.To.Location == s.Location })
		if !isSelected && s.PV.Annotations[v1alpha1.DiscardedImageAnnotation] != "" {
			sizes[s.RookNamespace] += s.PV.Spec.Capacity.Storage().Value()
		}
	}
	return sizes
}

const smallPoolPage = advice.Docs + "use/disaster.md#if-the-pool-is-too-small"

// checkSpace refuses new copies that don't fit beside the unfinished resyncs.
func checkSpace(tasks []*task, unfinished map[string]int64) error {
	byCluster := map[string]volume.Demands{}
	for _, t := range tasks {
		if t.old.Available == 0 && !t.To.Deletion.IsPermanent {
			return obstacle.Refuse("pool %s in %s is full, so a new copy doesn't fit beside the old image. Add "+
				"capacity, or use --permanently. Nothing was discarded (%s)", t.old.DataPool, t.To.Cluster.Name,
				smallPoolPage)
		}
		cluster := t.To.RookNamespace
		size := t.needed
		if t.To.Deletion.IsPermanent {
			size = max(0, size-t.old.Used)
		}
		byCluster[cluster] = append(byCluster[cluster], volume.Demand{Size: size, Free: t.old.Available})
		demands := append(volume.Demands{{Size: unfinished[cluster], Free: t.old.Available}}, byCluster[cluster]...)
		if !demands.Fit() {
			return obstacle.Refuse("the new copies need about %s in %s, including those of unfinished resyncs, and "+
				"pool %s has only %s free. Nothing was discarded (%s)", volume.FormatBytes(demands.Size()),
				t.To.Cluster.Name, t.old.DataPool, volume.FormatBytes(t.old.Available), smallPoolPage)
		}
	}
	return nil
}

// showAndConfirm shows what is lost, and asks.
func (r resyncer) showAndConfirm(ctx context.Context, tasks []*task) error {
	cluster := tasks[0].To.Cluster.Name
	r.BeginDigest(len(tasks))
	for _, t := range tasks {
		r.Say(t, "%s will discard its image %s (ID %s), including all writes that never reached %s. %s",
			cluster, t.To.Spec(), t.To.Image.ID, t.From.Cluster.Name, t.To.Deletion.Describe(time.Now()))
		if err := r.announcePoints(ctx, t); err != nil {
			return volume.FailureOf(t, err)
		}
	}
	return r.RequireConfirmation("Discard these images in " + cluster + "?")
}

// checkStillPrimary reads the image that is kept again, and refuses if it is no longer the primary one.
func (t *task) checkStillPrimary(ctx context.Context) error {
	keptID := t.From.Image.ID
	if err := observe.ReadImage(ctx, t.From); err != nil {
		return err
	}
	if !t.From.Image.IsPrimary() || t.From.Image.ID != keptID {
		return obstacle.Refuse("it is no longer primary in %s, so it is not discarded", t.From.Cluster.Name)
	}
	return nil
}

// discard asks Ceph to replace the image, if the other image is still primary after the question. It leaves an image
// that is discarded permanently to deleteImage, because rbd-mirror would begin the new copy beside the old one.
func (r resyncer) discard(ctx context.Context, t *task) error {
	if err := t.checkStillPrimary(ctx); err != nil {
		return err
	}
	s := t.To
	if s.HasPV() {
		// This has to come before the demotion, whose snapshot looks like recent data to a forced failover.
		record := pvc.Encode(volume.DiscardRecord{ImageID: s.Image.ID, Snapshot: s.Image.Newest().ID})
		annotations := s.UnusedAnnotation()
		annotations[v1alpha1.DiscardedImageAnnotation] = record
		if err := change.WritePV(ctx, r.Runner, s, annotations); err != nil {
			return err
		}
	}
	if err := change.ForgetCSIImageID(ctx, r.Runner, s); err != nil {
		return err
	}
	if err := change.RecordRestrictions(ctx, r.Runner, s, t.From.Image.Restrictions); err != nil {
		return err
	}
	if err := change.RecordDeletion(ctx, r.Runner, s); err != nil {
		return err
	}
	if s.Deletion.IsPermanent {
		return nil
	}
	if s.Image.IsPrimary() {
		if err := change.Mirroring(ctx, r.Runner, s, "demote the image", "demote"); err != nil {
			return err
		}
	}
	// A timeout only means that a dead client hasn't confirmed the request. Ceph has stored it by then.
	err := change.Mirroring(ctx, r.Runner, s, "request a resync", "resync")
	if !rbd.HasNumber(err, rbd.TimedOut) {
		return err
	}
	return nil
}

func (r resyncer) deleteImage(ctx context.Context, t *task) error {
	if !t.To.Deletion.IsPermanent {
		return nil
	}
	// This step can have waited for a client.
	if err := t.checkStillPrimary(ctx); err != nil {
		return err
	}
	if err := points.DeleteAll(ctx, r.Runner, t.To); err != nil {
		return err
	}
	return change.FinishDeletion(ctx, r.Runner, t.To)
}

// snapshot takes the snapshot for which checkCopy waits. Ceph copies the oldest snapshot first, and that one can be as
// old as the failover.
func (r resyncer) snapshot(ctx context.Context, t *task) error {
	// The forced failover can have been interrupted before it added the schedule.
	if err := change.EnsureSchedule(ctx, r.Runner, t.From, observe.IntervalToKeep(ctx, t.Pair)); err != nil {
		return err
	}
	return change.TakeSnapshot(ctx, r.Runner, t.From)
}

// checkCopy returns a pending error until a new image has received the snapshot.
func (r resyncer) checkCopy(ctx context.Context, t *task) error {
	if err := observe.ReadImage(ctx, t.To); err != nil {
		return err
	}
	// The report can still be that of the old image, and would stop a failover.
	if i := t.To.Image; i.ID == t.discardedID || !t.HasArrived() || i.Report.State != rbd.Replaying {
		return observe.TransferPendingError(ctx, t.Pair, "hasn't confirmed a complete copy yet")
	}
	if err := change.PassOnRestrictions(ctx, r.Runner, t.Pair); err != nil {
		return err
	}
	t.DataTime = t.To.Image.DataTime(t.From.Image)
	// An image that hasn't been replaced keeps its damage, which makes this fail.
	return status.RefuseDamagedCopy(ctx, t.Pair)
}

// clearRecords removes the last verification, and the records of this and of any abandoned resync. It also records that
// the peer of a forced failover has been replaced, so that HasOverruled doesn't have to rely on the clocks of both
// clusters.
func (r resyncer) clearRecords(ctx context.Context, t *task) error {
	// The driver can have stored the old ID again before rbd-mirror removed that image.
	err := change.ForgetCSIImageID(ctx, r.Runner, t.To)
	for _, s := range t.Reversed().Sides() {
		err = errors.Join(err, change.ForgetDeletion(ctx, r.Runner, s),
			change.RemoveAnnotation(ctx, r.Runner, s, v1alpha1.DiscardedImageAnnotation),
			change.ForgetVerification(ctx, r.Runner, s, t.Sides()...))
	}
	record := t.From.LastForcedFailover()
	if record == nil || record.PeerDemoted.IsZero() {
		return err
	}
	record.PeerDemoted = time.Time{}
	annotations := map[string]string{v1alpha1.ForcedFailoverAnnotation: pvc.Encode(record)}
	return errors.Join(err, change.WritePV(ctx, r.Runner, t.From, annotations))
}

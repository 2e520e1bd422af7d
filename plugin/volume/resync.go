package volume

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// resync ends a split-brain. It discards the images in one cluster, and waits until that cluster has new copies of the
// other cluster's images. It never discards an image that already follows its primary, and it never changes the data
// in the cluster that is kept.
//
// Running the command again continues after an interruption. These are the steps, and what an interruption after each
// one leaves behind:
//
//	lock                An entry in the ConfigMap of locks in each cluster, which expires after 30 seconds.
//	read                Nothing, except that it undoes a forced failover that was killed before its promotion.
//	choose the volumes  Nothing. These steps skip the volumes that aren't primary in the cluster that is kept, find
//	check               the images that have diverged, and check that those are unused, will stay in the trash, and
//	check the discard   leave enough space. They check again after the question, because the answer can take long.
//	confirm             A detach that had failed may have been retried.
//	check again
//	discard             This step makes three writes. The annotation on the PV comes first, and keeps a forced
//	                    failover from taking the discarded image for a copy. The demotion then makes the image
//	                    read-only. After the request for a resync, rbd-mirror moves the image to the trash and copies
//	                    it again by itself. Until that copy is complete, only the cluster that is kept can run the
//	                    application.
//	take a snapshot     The image that is kept has its schedule and a new snapshot.
//	wait for the copy   The new copy is complete, but the annotations still remain.
//	clear the records   The finished resync.

// Resync replaces the selected volumes in the cluster discarded by copies from the cluster kept. Ceph keeps a discarded
// image in the trash for the delete delay. If there is no such delay, Resync refuses unless isPermanent is true.
func Resync(ctx context.Context, o Options, kept, discarded Cluster, isPermanent bool) Report {
	return o.run(ctx, func(ctx context.Context, r *runner) error {
		volumes, err := findPairs(ctx, r, kept, discarded, "", isProtected)
		if err != nil {
			return err
		}
		var replacements []*replacement
		for _, v := range volumes {
			replacements = append(replacements, &replacement{volume: v})
		}
		runSteps(ctx, r, replacements, resyncer{r, isPermanent}.steps())
		return nil
	})
}

type resyncer struct {
	*runner

	isPermanent bool
}

func (r resyncer) steps() []step[*replacement] {
	hasDiverged := func(x *replacement) bool { return x.discardedID != "" }
	return []step[*replacement]{
		{name: "lock", all: lockBothSides[*replacement](r.runner)},
		{name: "read", each: r.read},
		{name: "choose the volumes", all: r.skipNonPrimaries},
		{name: "check", each: r.check},
		{name: "check the discard", all: r.checkDiscard, when: hasDiverged},
		{name: "confirm", all: r.showAndConfirm, when: hasDiverged},
		{name: "check again", all: r.checkDiscard, when: hasDiverged},
		{name: "discard", each: r.discard, when: hasDiverged},
		{name: "take a snapshot", each: r.snapshot, needsWrites: true},
		{name: "wait for the copy", each: r.checkCopy, needsWrites: true, isIndependent: true},
		{name: "clear the records", each: r.clearRecords, needsWrites: true, isIndependent: true},
	}
}

// replacement is the resync of one volume. Its side from is kept, and its side to is discarded.
type replacement struct {
	*volume

	// discardedID is the ID of the image that is discarded. It is empty if the image hasn't diverged.
	discardedID string
	// delay is how long Ceph keeps the discarded image.
	delay rbd.DeleteDelay
	// old is the space of the discarded image and its pool, and needed is the size of the new copy in bytes.
	old    rbd.Space
	needed int64
}

func (r resyncer) read(ctx context.Context, x *replacement) error {
	return openPair(ctx, r.runner, x.pair)
}

// skipNonPrimaries skips the volumes that aren't primary in the cluster that is kept. It fails if none remains.
func (r resyncer) skipNonPrimaries(_ context.Context, replacements []*replacement) error {
	kept, isSplit := replacements[0].from.cluster.Name, false
	for _, x := range replacements {
		if !x.from.image.IsPrimary() {
			r.skip(x, "it is not primary in %s", kept)
			isSplit = isSplit || x.checkNotSplit() != nil
		}
	}
	switch {
	case slices.ContainsFunc(replacements, (*replacement).isActive):
		return nil
	case isSplit:
		return obstacle.Refuse("these volumes are not primary in %s, so nothing is discarded. To keep that cluster's "+
			"versions, first promote them there with volume failover --force", kept)
	}
	return obstacle.Refuse("these volumes are not primary in %s, so nothing is discarded: run volume status", kept)
}

// check refuses a volume that can't be mirrored from the cluster that is kept, and decides whether to discard it.
func (r resyncer) check(ctx context.Context, x *replacement) error {
	if x.hasDiverged() {
		x.discardedID = x.to.image.ID
	}
	return errors.Join(x.from.checkMirrored(), x.from.checkWritable(), checkPools(ctx, x.pair))
}

// checkDiscard refuses images that are in use, that couldn't be recovered, or whose replacements wouldn't fit.
func (r resyncer) checkDiscard(ctx context.Context, replacements []*replacement) error {
	if err := awaitUnused(ctx, r.runner, destinations(replacements)); err != nil {
		return err
	}
	err := forEach(replacements, func(x *replacement) error {
		if err := x.measure(r.forLongRequest(ctx)); err != nil {
			return err
		}
		if x.delay.Seconds == 0 && !r.isPermanent {
			return obstacle.Refuse("Ceph in %s would delete its image at once, because %s is 0 for pool %s. Set a "+
				"delay (%s), or add --permanently", x.to.cluster.Name, rbd.DeleteDelayOption, x.to.poolName, trashPage)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return checkSpace(replacements, unfinishedResyncs(replacements))
}

// measure reads the delete delay and the sizes.
func (x *replacement) measure(ctx context.Context) error {
	var err error
	if x.delay, err = x.to.pool().DeleteDelay(ctx, x.to.openName()); err != nil {
		return x.to.cluster.unreadable("read "+rbd.DeleteDelayOption, err)
	}
	if x.old, err = x.to.pool().Space(ctx, x.to.openName()); err != nil {
		return x.to.cluster.unreadable("read the free space", err)
	}
	kept, err := x.from.pool().Space(ctx, x.from.openName())
	x.needed = kept.Used
	return x.from.cluster.unreadable("read the size of the image", err)
}

// unfinishedResyncs returns how many bytes earlier resyncs of other volumes may still take, for each Rook namespace.
func unfinishedResyncs(replacements []*replacement) map[string]int64 {
	cluster, sizes := replacements[0].to.cluster, map[string]int64{}
	for i := range cluster.Volumes {
		s, _ := cluster.sideOf(&cluster.Volumes[i])
		isSelected := slices.ContainsFunc(replacements,
			func(x *replacement) bool { return x.to.location == s.location })
		if !isSelected && s.PV.Annotations[v1alpha1.DiscardedImageAnnotation] != "" {
			sizes[s.rookNamespace] += s.PV.Spec.Capacity.Storage().Value()
		}
	}
	return sizes
}

// checkSpace refuses replacements that would use more than nine tenths of the free space. A full pool blocks the writes
// to all of its volumes, and those need room in the meantime. The pools of a Ceph cluster usually share their OSDs, so
// their shares add up.
func checkSpace(replacements []*replacement, unfinished map[string]int64) error {
	needed, share := maps.Clone(unfinished), map[string]float64{}
	for _, x := range replacements {
		cluster, size := x.to.rookNamespace, x.needed
		if x.delay.Seconds == 0 {
			size = max(0, size-x.old.Used)
		}
		available := float64(max(1, x.old.Available))
		needed[cluster] += size
		share[cluster] += float64(size) / available
		if share[cluster]+float64(unfinished[cluster])/available > maxSpaceShare {
			return obstacle.Refuse("the new copies need at least %s in %s, including those of unfinished resyncs, and "+
				"pool %s has only %s free. Nothing was discarded (%s)", formatBytes(needed[cluster]), x.to.cluster.Name,
				x.old.DataPool, formatBytes(x.old.Available),
				advice.Docs+"use/disaster-special-cases.md#if-the-pool-is-too-small")
		}
	}
	return nil
}

// showAndConfirm shows what is lost, and asks.
func (r resyncer) showAndConfirm(_ context.Context, replacements []*replacement) error {
	cluster := replacements[0].to.cluster.Name
	for _, x := range replacements {
		if at, tookOver := x.tookOver(); tookOver {
			r.warnOf(x, "%s took it over by force at %s, so it probably has the newer data. Check --discard",
				cluster, at.Format(time.RFC3339))
		}
		r.say(x, "%s will discard its image %s (ID %s), including all writes that never reached %s. %s",
			cluster, x.to.spec(), x.to.image.ID, x.from.cluster.Name, describeDeletion(x.delay, time.Now()))
	}
	return r.confirm("Discard these images in " + cluster + "?")
}

// describeDeletion says what becomes of an image that rbd-mirror deletes now.
func describeDeletion(delay rbd.DeleteDelay, now time.Time) string {
	if delay.Seconds == 0 {
		return "It can't be recovered"
	}
	return "You can recover it from the trash until " + now.Add(delay.Duration()).UTC().Format(time.RFC3339)
}

// discard asks Ceph to replace the image, if the other image is still primary after the question.
func (r resyncer) discard(ctx context.Context, x *replacement) error {
	keptID := x.from.image.ID
	if err := x.from.read(ctx); err != nil {
		return err
	}
	if !x.from.image.IsPrimary() || x.from.image.ID != keptID {
		return obstacle.Refuse("it is no longer primary in %s, so it is not discarded", x.from.cluster.Name)
	}
	s := x.to
	if s.HasPV() {
		// This has to come before the demotion, whose snapshot looks like recent data to a forced failover.
		record := encode(discardRecord{ImageID: s.image.ID, Snapshot: s.image.Newest().ID})
		annotations := s.unusedAnnotation()
		annotations[v1alpha1.DiscardedImageAnnotation] = record
		if err := writePV(ctx, r.runner, s, annotations); err != nil {
			return err
		}
	}
	if s.image.IsPrimary() {
		if err := changeMirroring(ctx, r.runner, s, "demote the image", "demote"); err != nil {
			return err
		}
	}
	// A timeout only means that a dead client hasn't confirmed the request. Ceph has stored it by then.
	if err := changeMirroring(ctx, r.runner, s, "request a resync", "resync"); !rbd.HasNumber(err, rbd.TimedOut) {
		return err
	}
	return nil
}

// snapshot takes the snapshot for which checkCopy waits. Ceph copies the oldest snapshot first, and that one can be as
// old as the failover.
func (r resyncer) snapshot(ctx context.Context, x *replacement) error {
	// The forced failover can have been interrupted before it added the schedule.
	if err := ensureSchedule(ctx, r.runner, x.from, intervalToKeep(ctx, x.pair)); err != nil {
		return err
	}
	return takeSnapshot(ctx, r.runner, x.from)
}

// checkCopy returns a pending error until a new image has received the snapshot.
func (r resyncer) checkCopy(ctx context.Context, x *replacement) error {
	if err := x.to.read(ctx); err != nil {
		return err
	}
	// The report can still be that of the old image, and would stop a failover.
	if i := x.to.image; i.ID == x.discardedID || !x.hasArrived() || i.Report.State != rbd.Replaying {
		return x.awaitsTransfer(ctx, "hasn't confirmed a complete copy yet")
	}
	x.data = x.to.image.DataTime(x.from.image)
	r.conclude(x, "protected: %s has a complete copy", x.to.cluster.Name)
	return nil
}

// clearRecords removes the annotation and the last verification of the discarded image. It also records that the peer
// of a forced failover has been replaced, so that hasOverruled doesn't have to rely on the clocks of both clusters.
func (r resyncer) clearRecords(ctx context.Context, x *replacement) error {
	err := errors.Join(removeAnnotation(ctx, r.runner, x.to, v1alpha1.DiscardedImageAnnotation),
		forgetVerification(ctx, r.runner, x.to, x.sides()...), forgetVerification(ctx, r.runner, x.from, x.sides()...))
	record := x.from.lastForcedFailover()
	if record == nil || record.PeerDemoted.IsZero() {
		return err
	}
	record.PeerDemoted = time.Time{}
	annotations := map[string]string{v1alpha1.ForcedFailoverAnnotation: encode(record)}
	return errors.Join(err, writePV(ctx, r.runner, x.from, annotations))
}

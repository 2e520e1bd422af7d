package volume

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/toolbox"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// Resync discards the images in one cluster after a split-brain, and waits until it has copied those of the other one.
// It discards no image that follows its primary. Ceph keeps a discarded image in the trash for the delete delay, and
// without such a delay Resync refuses unless isPermanent is true.
func (r Run) Resync(ctx context.Context, kept, discarded Cluster, isPermanent bool) error {
	pairs, _, err := r.findPairs(ctx, kept, discarded, "", isProtected)
	if err != nil {
		return err
	}
	return r.work(ctx, pairs, func(ctx context.Context, r Run) error {
		return r.resync(ctx, pairs, isPermanent)
	})
}

func (r Run) resync(ctx context.Context, pairs []pair, isPermanent bool) error {
	kept := pairs[0].from.cluster.Name
	if err := all(pairs, func(p pair) error { return r.openPair(ctx, p) }); err != nil {
		return err
	}
	isSplit := false
	pairs = slices.DeleteFunc(pairs, func(p pair) bool {
		if !p.from.image.IsPrimary() {
			r.say(p, "skipped: it is not primary in %s", kept)
			isSplit = isSplit || p.checkNotSplit() != nil
		}
		return !p.from.image.IsPrimary()
	})
	if len(pairs) == 0 && isSplit {
		return obstacle.Refuse("these volumes are not primary in %s, so nothing is discarded. To keep that cluster's "+
			"versions, first promote them there with volume failover --force", kept)
	}
	if len(pairs) == 0 {
		return obstacle.Refuse("these volumes are not primary in %s, so nothing is discarded: run volume status", kept)
	}
	err := all(pairs, func(p pair) error {
		return errors.Join(p.from.checkMirrored(), p.from.checkWritable(), p.checkPools(ctx))
	})
	if err != nil {
		return err
	}
	diverged := slices.DeleteFunc(slices.Clone(pairs), func(p pair) bool { return !p.hasDiverged() })
	oldIDs := map[*replica]string{}
	for _, p := range diverged {
		oldIDs[p.to] = p.to.image.ID
	}
	if err := r.discard(ctx, diverged, isPermanent); err != nil {
		return err
	}
	if r.DryRun {
		return nil
	}
	err = all(pairs, func(p pair) error {
		// The forced failover can have been interrupted before it added the schedule.
		if err := r.ensureSchedule(ctx, p.from, p.intervalToKeep(ctx)); err != nil {
			return err
		}
		// The oldest snapshot is copied first, and can be as old as the failover.
		return r.takeSnapshot(ctx, p.from)
	})
	if err != nil {
		return err
	}
	return r.awaitCopies(ctx, pairs, func(p pair) error {
		if err := p.to.read(ctx); err != nil {
			return err
		}
		// The report can still be that of the old image, and would stop a failover.
		if i := p.to.image; i.ID == oldIDs[p.to] || !p.hasArrived() || i.Report.State != rbd.Replaying {
			return p.notYet(ctx, "hasn't confirmed a complete copy")
		}
		r.progress(p, "protected: %s has a complete copy", p.to.cluster.Name)
		return errors.Join(r.removeAnnotation(ctx, p.to, v1alpha1.DiscardedImageAnnotation),
			r.recordReplacement(ctx, p.from))
	})
}

// recordReplacement ends hasOverruled, without relying on the clocks of both clusters.
func (r Run) recordReplacement(ctx context.Context, kept *replica) error {
	record := kept.lastForcedFailover()
	if record == nil || record.PeerDemoted.IsZero() {
		return nil
	}
	record.PeerDemoted = time.Time{}
	return r.writeVolume(ctx, kept, map[string]string{v1alpha1.ForcedFailoverAnnotation: encode(record)})
}

// hasDiverged returns whether the receiving image can have data that its primary never got.
func (p pair) hasDiverged() bool {
	if p.from.hasOverruled(p.to) {
		return true
	}
	newest := p.to.image.Newest()
	isOriginal := func(s rbd.Snapshot) bool { return s.ID == newest.Namespace.PrimaryID }
	if slices.ContainsFunc(p.from.image.Snapshots, isOriginal) {
		// A report of a split-brain is that of an image that was discarded before.
		return false
	}
	isHandedOver := newest.IsOwnDemotion() && p.from.image.HasReceived(newest.ID)
	return p.to.image.Report.IsSplit() || newest.IsOrphan() || newest.IsOwn() && !isHandedOver
}

// checkStillPrimary reads the kept image again, because the question can take long.
func (p pair) checkStillPrimary(ctx context.Context) error {
	id := p.from.image.ID
	if err := p.from.read(ctx); err != nil {
		return err
	}
	if !p.from.image.IsPrimary() || p.from.image.ID != id {
		return obstacle.Refuse("it is no longer primary in %s, so it is not discarded", p.from.cluster.Name)
	}
	return nil
}

// replacement is what a resync does to the pool of one image.
type replacement struct {
	delay rbd.DeleteDelay
	// old is the image that is discarded, and needed the size of the one that replaces it, in bytes.
	old    rbd.Space
	needed int64
}

func (p pair) readReplacement(ctx context.Context) (r replacement, err error) {
	if r.delay, err = p.to.script().DeleteDelay(ctx, p.to.openName()); err != nil {
		return r, p.to.cluster.unreadable("read "+rbd.DeleteDelayOption, err)
	}
	if r.old, err = p.to.script().Space(ctx, p.to.openName()); err != nil {
		return r, p.to.cluster.unreadable("read the free space", err)
	}
	kept, err := p.from.script().Space(ctx, p.from.openName())
	r.needed = kept.Used
	return r, p.from.cluster.unreadable("read the size of the image", err)
}

// unfinishedResyncs returns how many bytes the earlier resyncs of other volumes may still take in each Ceph cluster.
func unfinishedResyncs(pairs []pair) map[string]int64 {
	cluster, sizes := pairs[0].to.cluster, map[string]int64{}
	for i := range cluster.Volumes {
		c, _ := cluster.replicaOf(&cluster.Volumes[i])
		isSelected := slices.ContainsFunc(pairs, func(p pair) bool { return p.to.location == c.location })
		if !isSelected && c.PV.Annotations[v1alpha1.DiscardedImageAnnotation] != "" {
			sizes[c.rookNamespace] += c.PV.Spec.Capacity.Storage().Value()
		}
	}
	return sizes
}

// checkSpace refuses replacements that would use more than nine tenths of the free space. A full pool blocks the
// writes to all of its volumes, and those need room meanwhile. The pools of a Ceph cluster usually share their OSDs, so
// their shares add up.
func checkSpace(replacements map[pair]replacement, unfinished map[string]int64) error {
	needed, share := maps.Clone(unfinished), map[string]float64{}
	for p, r := range replacements {
		cluster, size := p.to.rookNamespace, r.needed
		if r.delay.Seconds == 0 {
			size = max(0, size-r.old.Used)
		}
		available := float64(max(1, r.old.Available))
		needed[cluster] += size
		share[cluster] += float64(size) / available
		if share[cluster]+float64(unfinished[cluster])/available > 0.9 {
			return obstacle.Refuse("the new copies need at least %s in %s, including those of unfinished resyncs, and pool %s "+
				"has only %s free. Nothing was discarded (docs/disaster.md#if-the-pool-is-too-small)",
				formatBytes(needed[cluster]), p.to.cluster.Name, r.old.DataPool, formatBytes(r.old.Available))
		}
	}
	return nil
}

// formatBytes rounds up to whole MiB.
func formatBytes(size int64) string {
	const mebibyte = 1 << 20
	return resource.NewQuantity((size+mebibyte-1)/mebibyte*mebibyte, resource.BinarySI).String()
}

// tookOver returns when a forced failover made the receiving image primary, unless one did so for the other image
// later.
func (p pair) tookOver() (time.Time, bool) {
	own, other := p.to.lastForcedFailover(), p.from.lastForcedFailover()
	if own == nil || other != nil && other.At.After(own.At) {
		return time.Time{}, false
	}
	return own.At, true
}

// checkDiscard refuses images that are in use, that couldn't be recovered, or whose replacements wouldn't fit.
func (r Run) checkDiscard(ctx context.Context, pairs []pair, isPermanent bool) (map[pair]replacement, error) {
	if err := r.checkUnused(ctx, destinations(pairs)); err != nil {
		return nil, err
	}
	cluster := pairs[0].to.cluster.Name
	replacements := map[pair]replacement{}
	var storing sync.Mutex
	err := all(pairs, func(p pair) error {
		found, err := p.readReplacement(toolbox.WithTimeout(ctx, r.Timeout))
		if err == nil && found.delay.Seconds == 0 && !isPermanent {
			return obstacle.Refuse("Ceph in %s would delete its image at once, because %s is 0 for pool %s. Set a delay "+
				"(docs/failover.md#recover-a-deleted-image), or add --permanently", cluster, rbd.DeleteDelayOption,
				p.to.pool)
		}
		storing.Lock()
		defer storing.Unlock()
		replacements[p] = found
		return err
	})
	if err != nil {
		return nil, err
	}
	return replacements, checkSpace(replacements, unfinishedResyncs(pairs))
}

// describeFate says what becomes of an image that rbd-mirror deletes now.
func describeFate(delay rbd.DeleteDelay, now time.Time) string {
	if delay.Seconds == 0 {
		return "It can't be recovered"
	}
	return "You can recover it from the trash until " + now.Add(delay.Duration()).UTC().Format(time.RFC3339)
}

// confirmDiscard shows what is lost, and asks.
func (r Run) confirmDiscard(pairs []pair, replacements map[pair]replacement) error {
	cluster := pairs[0].to.cluster.Name
	for _, p := range pairs {
		if at, tookOver := p.tookOver(); tookOver {
			r.say(p, "warning: %s took it over by force at %s, so it probably has the newer data. Check --discard",
				cluster, at.Format(time.RFC3339))
		}
		r.say(p, "%s discards its image %s (ID %s), with all writes that never reached %s. %s",
			cluster, p.to.spec(), p.to.image.ID, p.from.cluster.Name, describeFate(replacements[p].delay, time.Now()))
	}
	if r.DryRun {
		return nil
	}
	return r.Confirm("Discard these images in " + cluster + "?")
}

func (r Run) discard(ctx context.Context, pairs []pair, isPermanent bool) error {
	if len(pairs) == 0 {
		return nil
	}
	replacements, err := r.checkDiscard(ctx, pairs, isPermanent)
	if err != nil {
		return err
	}
	if err := r.confirmDiscard(pairs, replacements); err != nil {
		return err
	}
	// The answer can have taken long.
	if _, err := r.checkDiscard(ctx, pairs, isPermanent); err != nil {
		return err
	}
	return all(pairs, func(p pair) error {
		c := p.to
		if err := p.checkStillPrimary(ctx); err != nil {
			return err
		}
		if err := r.markDiscarded(ctx, c); err != nil {
			return err
		}
		if c.image.IsPrimary() {
			if err := r.change(c, "demote", c.mirror(ctx, "demote")); err != nil {
				return err
			}
		}
		// Ceph has stored the request if only a dead client fails to confirm it.
		if err := r.change(c, "request a resync", c.mirror(ctx, "resync")); !rbd.HasNumber(err, rbd.TimedOut) {
			return err
		}
		return nil
	})
}

// markDiscarded keeps a forced failover from taking the image for a copy until Ceph has replaced it. That has to come
// before the demotion, whose snapshot looks like recent data.
func (r Run) markDiscarded(ctx context.Context, c *replica) error {
	if !c.HasPV() {
		return nil
	}
	record := encode(discardedImage{ImageID: c.image.ID, Snapshot: c.image.Newest().ID})
	return r.writeVolume(ctx, c, map[string]string{v1alpha1.DiscardedImageAnnotation: record})
}

package verify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Only the data shows whether a copy is right. Ceph calls a copy complete even if rbd-mirror has skipped an object, a
// zeroed range or a delayed write. This file has the one comparison that verify and the planned failover share.
//
// It works while the application runs. Between two transfers, the copy's head equals the snapshot of the primary image
// that it last received. So the comparison goes through the image in batches, and for each batch it:
//
//  1. waits until no transfer is under way,
//  2. asks both clusters for the versions of the objects that their object maps have, or of all possible objects if
//     there are no valid maps, and leaves out those that are known to be equal,
//  3. lets the OSDs compute the checksums of the other objects,
//  4. reads the objects whose checksums differ, to find the blocks that differ and which of those are trimmed, and
//  5. checks that no transfer has begun in the meantime. Otherwise, it repeats the batch.

const (
	// maxBatches is the number of batches that are read at the same time, for all volumes together.
	maxBatches = 4
	// maxBatchBytes limits the data in a batch. A batch has to fit between two transfers.
	maxBatchBytes = 256 << 20
	// maxBatchSets limits the object sets that a batch asks for. It matters if most of them don't have to be read.
	maxBatchSets = 2048
	// maxAttempts is how often a batch is tried if its requests fail.
	maxAttempts = 3
	// writeTimeMargin allows for the clock of a node, which gives an object its time, to be behind that of Ceph.
	writeTimeMargin = 5 * time.Minute
)

// comparer compares several volumes at the same time.
type comparer struct {
	*run.Runner

	// maxRate limits the bytes per second that each cluster reads. Zero means no limit.
	maxRate int64
	slots   *semaphore.Weighted
	pacer   *pacer
}

// CompareCopies compares the copy of each volume with its original, and records the result in both clusters. A copy
// that differs is not an error: check Task.Differs afterwards. A volume fails if it couldn't be compared in full.
// maxRate limits the bytes per second that each cluster reads, unless it is zero.
func CompareCopies[V Item](ctx context.Context, r *run.Runner, volumes []V, maxRate int64) error {
	for _, item := range volumes {
		t := item.GetTask()
		r.ShowComparison(t.Volume, t.start().ComparedBytes)
	}
	c := comparer{Runner: r, maxRate: maxRate, slots: semaphore.NewWeighted(maxBatches), pacer: &pacer{}}
	return volume.ForEach(volumes, func(item V) error {
		t := item.GetTask()
		r.ShowStep(t, "comparing the copy with the original")
		err := c.compare(ctx, t)
		r.EndWork(t, err == nil)
		t.Verification = t.comparison.summarize()
		if t.Verification.Result != volume.NotChecked {
			if recordErr := recordVerification(ctx, r, t); recordErr != nil {
				t.part.isUnrecorded = true
				err = errors.Join(err, recordErr)
			}
		}
		if err != nil && t.Verification.Result == volume.Different {
			r.WarnOf(t, "in the part that was compared, %s of the copy in %s doesn't match the original",
				volume.FormatBytes(t.Verification.DifferentBytes), t.To.Cluster.Name)
		}
		return err
	})
}

// compare goes through one volume, or through the task's part of it. It gives up if it can't finish any batch for a
// whole timeout.
func (c comparer) compare(ctx context.Context, t *Task) error {
	t.comparison.begin(t.start())
	period := t.From.Image.Period
	if period <= 0 || period != t.To.Image.Period {
		return obstacle.Refuse("its two images have objects of different sizes, so they can't be compared")
	}
	b := batch{maxRead: max(1, min(maxBatchBytes, cmp.Or(c.maxRate, maxBatchBytes))/period)}
	b.count = min(b.maxRead, maxBatchSets)
	if len(t.comparison.equal) > 0 {
		// A repeated comparison has little to read.
		b.count = maxBatchSets
	}
	b.first = t.comparison.ComparedBytes / period
	deadline := time.Now().Add(c.Timeout)
	failures := 0
	for {
		found, err := c.compareBatch(ctx, t, t.part.limit(b, period))
		if err == nil {
			err = t.part.checkCurrent(t.Pair)
		}
		switch {
		case err == nil:
			t.comparison.add(found, period, t.detail)
			c.ShowComparison(t.Volume, t.comparison.ComparedBytes)
			if t.part.endsAt(t.comparison.progress) {
				return nil
			}
			b = b.next(found)
			deadline = time.Now().Add(c.Timeout)
			failures = 0
		case !obstacle.IsPending(err):
			// A comparison can take hours, and one lost connection to a toolbox shouldn't end it.
			failures++
			if obstacle.IsRefused(err) || failures == maxAttempts || run.Sleep(ctx, c.Interval) != nil {
				return err
			}
		case !time.Now().Before(deadline):
			return obstacle.Refuse("its data couldn't be compared within --timeout: %v", err)
		default:
			// A smaller batch fits between two transfers more easily.
			b.count = max(1, b.count/2)
			if err := run.Sleep(ctx, c.Interval); err != nil {
				return err
			}
		}
	}
}

// batch is a range of object sets. It ends when a cluster has been asked for count sets, or when maxRead have to be
// read. The sets that an object map lacks don't count. Unless end is zero, it also ends before that set.
type batch struct{ first, end, count, maxRead int64 }

// batchResult is what a batch has found in the sets before end.
type batchResult struct {
	end int64
	// time is when the batch began, and dataTime when the original took the snapshot that it has read.
	time, dataTime time.Time
	// size is the size of the images in bytes, and read is the number of sets that had to be read.
	size, read  int64
	equal       map[int64][2]string
	differences []rbd.Extent
}

// next returns the following batch, which is larger if there was little to read.
func (b batch) next(found batchResult) batch {
	count := min(b.count, b.maxRead)
	if found.read <= b.maxRead/2 {
		count = min(2*b.count, maxBatchSets)
	}
	return batch{first: found.end, count: count, maxRead: b.maxRead}
}

// compareBatch returns a pending error if a transfer gets in its way.
func (c comparer) compareBatch(ctx context.Context, t *Task, b batch) (batchResult, error) {
	if err := c.slots.Acquire(ctx, 1); err != nil {
		return batchResult{}, err
	}
	defer c.slots.Release(1)
	began := time.Now()
	original, err := readReceivedSnapshot(ctx, t.Pair)
	if err != nil {
		return batchResult{}, err
	}
	before := t.To.Image
	found, readErr := c.readBatch(c.ForLongRequest(ctx), t, original, b)
	found.time = began
	found.dataTime = rbd.ParseTime(original.Timestamp)
	// The reads fail if Ceph has removed the snapshot in the meantime, so their error comes second.
	again, err := readReceivedSnapshot(ctx, t.Pair)
	hasMoved := again.ID != original.ID || !slices.Equal(before.UserSnapshots, t.To.Image.UserSnapshots)
	if err == nil && hasMoved {
		err = obstacle.Pending("a new snapshot has arrived in %s during each attempt", t.To.Cluster.Name)
	}
	if c.maxRate > 0 {
		// The slot stays taken, so that the other volumes wait too.
		if err := run.Sleep(ctx, c.pacer.pace(began, found.read*before.Period, c.maxRate)); err != nil {
			return batchResult{}, err
		}
	}
	if err != nil {
		return batchResult{}, err
	}
	return found, readErr
}

// readReceivedSnapshot reads both images, and returns the snapshot of the original that the copy's head should equal.
// It returns a pending error if there is none at the moment.
func readReceivedSnapshot(ctx context.Context, p volume.Pair) (rbd.Snapshot, error) {
	if err := observe.RefreshPair(ctx, p); err != nil {
		return rbd.Snapshot{}, err
	}
	if err := p.CheckNotSplit(); err != nil {
		return rbd.Snapshot{}, err
	}
	copied := p.To.Image
	name := p.To.Cluster.Name
	switch copied.MirrorPhase() {
	case rbd.CompleteCopy:
	case rbd.FirstCopy, rbd.HalfCopied, rbd.Demoted:
		return rbd.Snapshot{}, obstacle.Pending("%s is still receiving a snapshot", name)
	case rbd.Orphaned, rbd.Hidden, rbd.Restoring, rbd.Promoting, rbd.Primary:
		return rbd.Snapshot{}, obstacle.Refuse("a failover to %s has begun, so its data isn't compared", name)
	case rbd.Absent, rbd.Unmirrored, rbd.Unlinked, rbd.Journaled:
		return rbd.Snapshot{}, p.To.CheckMirrored()
	}
	for _, s := range p.From.Image.Snapshots {
		// rbd-mirror resizes the copy and creates user snapshots before it creates the next mirror snapshot.
		isIdle := s.Size == copied.Size && len(copied.UnfinishedUserSnapshots()) == 0
		if s.IsOwn() && s.ID == copied.Newest().Namespace.PrimaryID && isIdle {
			return s, nil
		}
	}
	return rbd.Snapshot{}, obstacle.Pending("%s is about to receive another snapshot", name)
}

// readBatch compares a range of the copy's head with a snapshot of the original. A demoted original is read at its head
// instead, because that also has the writes that came after the demotion.
func (c comparer) readBatch(ctx context.Context, t *Task, original rbd.Snapshot, b batch) (batchResult, error) {
	period := t.From.Image.Period
	sets := (original.Size + period - 1) / period
	found := batchResult{end: sets, size: original.Size, equal: map[int64][2]string{}}
	if b.first >= sets {
		return found, nil
	}
	state := original.ID
	if t.From.Image.MirrorPhase() == rbd.Demoted {
		state = rbd.Head
	}
	versions, err := readBoth(t.Pair, state, func(s *volume.Side, snapshot uint64) (rbd.Versions, error) {
		return s.Pool().ObjectVersions(ctx, s.OpenName(), snapshot, b.first, b.count)
	})
	if err != nil {
		return found, err
	}
	var unknown []int64
	unknown, found.end = chooseSets(versions, t.comparison.equal, t.comparison.Coverage.WrittenSince, b)
	if found.end <= b.first {
		return found, obstacle.Pending("it is being resized")
	}
	found.read = int64(len(unknown))
	if found.read == 0 {
		return found, nil
	}

	sums, err := readBoth(t.Pair, state, func(s *volume.Side, snapshot uint64) (map[int64]string, error) {
		return s.Pool().Checksums(ctx, s.OpenName(), snapshot, unknown)
	})
	if err != nil {
		return found, err
	}
	for _, set := range unknown {
		found.equal[set] = versionsOf(versions, set)
	}
	mayDiffer := func(set int64) bool {
		return sums[0][set] == "" || sums[0][set] != sums[1][set] || rbd.MapsDisagree(versions[0], versions[1], set)
	}
	doubtful := volume.Filter(unknown, mayDiffer)
	if len(doubtful) == 0 {
		return found, nil
	}

	differences, err := c.readDifferences(ctx, t.Pair, state, doubtful, versions)
	for _, extent := range differences {
		delete(found.equal, extent.Offset/period)
	}
	found.differences = differences
	return found, err
}

func versionsOf(versions [2]rbd.Versions, set int64) [2]string {
	return [2]string{versions[0].Sets[set], versions[1].Sets[set]}
}

// chooseSets returns the object sets that a batch has to read, in ascending order. All other sets before end are equal,
// because they haven't changed since they were compared, or because neither image has them. Unless since is zero, it
// also leaves out those that haven't been written since then.
func chooseSets(
	versions [2]rbd.Versions, equal map[int64][2]string, since time.Time, b batch,
) (unknown []int64, end int64) {
	end = min(versions[0].End, versions[1].End)
	if b.end > 0 {
		end = min(end, b.end)
	}
	existing := slices.AppendSeq(slices.Collect(maps.Keys(versions[0].Sets)), maps.Keys(versions[1].Sets))
	slices.Sort(existing)
	for _, set := range slices.Compact(existing) {
		if set >= end {
			break
		}
		isKnown := versionsOf(versions, set) == equal[set] || isUntouched(versions, set, since)
		if isKnown && !rbd.MapsDisagree(versions[0], versions[1], set) {
			continue
		}
		if unknown = append(unknown, set); int64(len(unknown)) == b.maxRead {
			return unknown, set + 1
		}
	}
	return unknown, end
}

// isUntouched returns whether both images have an object set, and no transfer of the writes since a time can have
// included it. It returns false if that time is zero.
func isUntouched(versions [2]rbd.Versions, set int64, since time.Time) bool {
	limit := since.Add(-writeTimeMargin).Unix()
	original, isInOriginal := versions[0].Written[set]
	copied, isInCopy := versions[1].Written[set]
	// A striped set can lose one of its objects without a trace in the times of the others.
	isStriped := strings.Contains(versions[0].Sets[set], ",")
	return isInOriginal && isInCopy && !isStriped && original < limit && copied < limit
}

// readDifferences reads object sets in both clusters, and returns the ranges in which they differ. No range reaches
// from one set into the next.
func (c comparer) readDifferences(
	ctx context.Context, p volume.Pair, original uint64, sets []int64, versions [2]rbd.Versions,
) ([]rbd.Extent, error) {
	blocks, err := readBoth(p, original, func(s *volume.Side, snapshot uint64) (map[int64][]byte, error) {
		return s.Pool().BlockSums(ctx, s.OpenName(), snapshot, sets)
	})
	if err != nil {
		return nil, err
	}
	trimmable, err := c.readTrimmable(ctx, p.From, original, sets)
	if err != nil {
		return nil, err
	}
	var differences []rbd.Extent
	for _, set := range sets {
		offset := set * p.From.Image.Period
		var extents []rbd.Extent
		if rbd.MapsDisagree(versions[0], versions[1], set) {
			extents, err = rbd.WholeSet(offset, blocks[0][set], trimmable[set])
		} else {
			extents, err = rbd.Differences(offset, blocks[0][set], blocks[1][set], trimmable[set])
		}
		if err != nil {
			return nil, fmt.Errorf("compare its data: %w", err)
		}
		differences = append(differences, extents...)
	}
	return differences, nil
}

// readBoth reads from a snapshot of the original and from the copy's head at the same time.
func readBoth[T any](
	p volume.Pair, original uint64, read func(s *volume.Side, snapshot uint64) (T, error),
) ([2]T, error) {
	var results [2]T
	var errs [2]error
	var reading sync.WaitGroup
	for i, snapshot := range []uint64{original, rbd.Head} {
		reading.Go(func() {
			s := p.Sides()[i]
			var err error
			results[i], err = read(s, snapshot)
			errs[i] = s.Cluster.Unreadable("read its data", err)
		})
	}
	reading.Wait()
	return results, errors.Join(errs[:]...)
}

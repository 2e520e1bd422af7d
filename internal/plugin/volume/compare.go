package volume

import (
	"context"
	"errors"
	"sync"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// A planned failover compares each copy with its original, because only the data shows whether they are equal. Ceph
// calls a copy complete even if rbd-mirror has skipped an object or a zeroed range. The scripts
// rbd-mirror-skips-an-object-when-it-resumes.sh and rbd-mirror-keeps-zeroed-objects.sh in findings/ show both cases.

// maxCompared is the number of images that the script reads at the same time. More requests would only wait there
// while their time runs out.
const maxCompared = 4

// compare sets the differences of each volume, unless the user has turned the comparison off.
func (f *plannedFailover) compare(ctx context.Context, moves []*move) error {
	if f.SkipComparison {
		return nil
	}
	return errors.Join(callConcurrently(maxCompared, moves, func(m *move) error {
		f.progress(m, "compare the data of both clusters")
		var err error
		m.differences, err = m.findDifferences(f.forLongRequest(ctx))
		return err
	})...)
}

// findDifferences reads both images at the same time, and returns the offsets of the chunks that differ.
func (p pair) findDifferences(ctx context.Context) ([]int64, error) {
	var sums [2]map[int64]string
	var errs [2]error
	var reading sync.WaitGroup
	for i, s := range p.sides() {
		reading.Go(func() {
			var err error
			sums[i], err = s.pool().Checksums(ctx, s.openName())
			errs[i] = s.cluster.unreadable("read its data", err)
		})
	}
	reading.Wait()
	switch err := errors.Join(errs[:]...); {
	case errors.Is(err, context.DeadlineExceeded):
		// The error isn't wrapped, because it is no sign that a cluster is down.
		return nil, errors.New("its data couldn't be compared in time: raise --timeout, or add --skip-comparison")
	case err != nil:
		return nil, err
	}
	return rbd.Differences(sums[0], sums[1]), nil
}

// repair makes damaged copies equal to their originals. It writes the chunks that differ to the primary image again,
// sends them with a new snapshot, and compares the images once more.
func (f *plannedFailover) repair(ctx context.Context, damaged []*move) error {
	if err := f.awaitSourcesUnused(ctx, damaged); err != nil {
		return err
	}
	err := forEach(damaged, func(m *move) error {
		f.say(m, "the copy in %s differs from its original in %d chunks, although Ceph calls it complete",
			m.to.cluster.Name, len(m.differences))
		return f.change(m.from, "mark those chunks to be copied again", func() error {
			return m.from.pool().Rewrite(f.forLongRequest(ctx), m.from.openName(), m.differences)
		})
	})
	if err != nil {
		return err
	}
	if err := forEach(damaged, func(m *move) error { return f.snapshot(ctx, m) }); err != nil {
		return err
	}
	err = await(ctx, f.runner, f.Timeout, damaged, func(m *move) error { return f.checkSnapshot(ctx, m) })
	if err != nil {
		return err
	}
	return f.checkEqual(ctx, damaged, func(m *move) error {
		return obstacle.Refuse("the copy in %s still differs from its original. Run this command again. If that "+
			"doesn't help, get a new copy in the toolbox of %[1]s: %s",
			m.to.cluster.Name, advice.ResyncImage(m.to.spec()))
	})
}

// checkEqual compares the volumes, and returns the refusal for each one whose images differ.
func (f *plannedFailover) checkEqual(ctx context.Context, moves []*move, refusal func(*move) error) error {
	err := f.compare(ctx, moves)
	return errors.Join(err, forEach(filter(moves, func(m *move) bool { return len(m.differences) > 0 }), refusal))
}

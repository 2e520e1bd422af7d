package volume

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/toolbox"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// maxCompared is the number of images that the script reads at the same time. More would only wait there, while their
// time runs out.
const maxCompared = 4

// compareAll returns the offsets of the chunks that differ, for each volume that has such chunks. Only the data shows
// that: Ceph calls a copy complete after it has skipped an object or a zeroed range. See the scripts
// rbd-mirror-skips-an-object-when-it-resumes.sh and rbd-mirror-keeps-zeroed-objects.sh in findings/.
func (r Run) compareAll(ctx context.Context, pairs []pair) (map[pair][]int64, error) {
	if r.SkipComparison || r.DryRun {
		return nil, nil
	}
	found := map[pair][]int64{}
	var storing sync.Mutex
	errs := eachWithLimit(maxCompared, pairs, func(p pair) error {
		r.progress(p, "compare the data of both clusters")
		offsets, err := p.compare(toolbox.WithTimeout(ctx, r.Timeout))
		storing.Lock()
		defer storing.Unlock()
		if len(offsets) > 0 {
			found[p] = offsets
		}
		return err
	})
	return found, errors.Join(errs...)
}

func (p pair) compare(ctx context.Context) ([]int64, error) {
	var sums [2]map[int64]string
	var errs [2]error
	var reading sync.WaitGroup
	for i, c := range p.sides() {
		reading.Go(func() {
			var err error
			sums[i], err = c.script().Checksums(ctx, c.openName())
			errs[i] = c.cluster.unreadable("read its data", err)
		})
	}
	reading.Wait()
	switch err := errors.Join(errs[:]...); {
	case errors.Is(err, context.DeadlineExceeded):
		// This is no sign that a cluster is down.
		return nil, errors.New("its data couldn't be compared in time: raise --timeout, or add --skip-comparison")
	case err != nil:
		return nil, err
	}
	return rbd.Differences(sums[0], sums[1]), nil
}

// repairCopies makes the copies of unused primary images equal to them, after a snapshot of each has arrived.
func (r Run) repairCopies(ctx context.Context, pairs []pair) error {
	offsets, err := r.compareAll(ctx, pairs)
	if err != nil || len(offsets) == 0 {
		return err
	}
	damaged := slices.DeleteFunc(slices.Clone(pairs), func(p pair) bool { return offsets[p] == nil })
	if err := r.checkUnused(ctx, sources(damaged)); err != nil {
		return err
	}
	err = all(damaged, func(p pair) error {
		r.say(p, "the copy in %s differs from its original in %d chunks, although Ceph calls it complete",
			p.to.cluster.Name, len(offsets[p]))
		return r.change(p.from, "mark those chunks to be copied again", func() error {
			return p.from.script().Rewrite(toolbox.WithTimeout(ctx, r.Timeout), p.from.openName(), offsets[p])
		})
	})
	if err != nil {
		return err
	}
	if err := r.sendSnapshots(ctx, damaged); err != nil {
		return err
	}
	return r.checkEqual(ctx, damaged, func(p pair) error {
		return obstacle.Refuse("the copy in %s still differs from its original. Run this command again. If that doesn't "+
			"help, get a new copy in the toolbox of %[1]s: %s", p.to.cluster.Name, advice.ResyncImage(p.to.spec()))
	})
}

// checkEqual returns the refusal for each volume whose images differ.
func (r Run) checkEqual(ctx context.Context, pairs []pair, refusal func(pair) error) error {
	offsets, err := r.compareAll(ctx, pairs)
	return errors.Join(err, all(slices.Collect(maps.Keys(offsets)), refusal))
}

package volume

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/connect"
)

// differences returns the offsets of the chunks whose checksums differ, in ascending order.
func differences(a, b map[int64]string) []int64 {
	all := map[int64]string{}
	maps.Copy(all, a)
	maps.Copy(all, b)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(offset int64) bool { return a[offset] == b[offset] })
}

// compare reads both images, and returns the offsets of the chunks that differ. Only the data shows that: Ceph calls a
// copy complete after it has skipped an object (findings/rbd-mirror-skips-an-object-when-it-resumes.sh) or a zeroed
// range (findings/rbd-mirror-keeps-zeroed-objects.sh).
func (r Run) compare(ctx context.Context, p pair) ([]int64, error) {
	if r.SkipComparison || r.DryRun {
		return nil, nil
	}
	r.progress(p, "compare the data of both clusters")
	var sums [2]map[int64]string
	var errs [2]error
	var reading sync.WaitGroup
	for i, c := range p.sides() {
		reading.Go(func() {
			var err error
			sums[i], err = c.script().Checksums(connect.WithTimeout(ctx, r.Timeout), c.openName())
			errs[i] = c.cluster.unreadable("read its data", err)
		})
	}
	reading.Wait()
	if err := errors.Join(errs[:]...); err != nil {
		return nil, err
	}
	return differences(sums[0], sums[1]), nil
}

// repairCopies makes the copies of unused primary images equal to them, after a snapshot of each has arrived.
func (r Run) repairCopies(ctx context.Context, pairs []pair) error {
	offsets := make([][]int64, len(pairs))
	err := all(pairs, func(p pair) (err error) {
		offsets[slices.Index(pairs, p)], err = r.compare(ctx, p)
		return err
	})
	if err != nil {
		return err
	}
	offsetsOf := func(p pair) []int64 { return offsets[slices.Index(pairs, p)] }
	damaged := slices.DeleteFunc(slices.Clone(pairs), func(p pair) bool { return len(offsetsOf(p)) == 0 })
	if err := r.checkUnused(ctx, sources(damaged)); err != nil {
		return err
	}
	err = all(damaged, func(p pair) error {
		r.say(p, "the copy in %s differs from its original in %d chunks, although Ceph calls it complete",
			p.to.cluster.Name, len(offsetsOf(p)))
		return r.change(p.from, "mark those chunks to be copied again", func() error {
			return p.from.script().Rewrite(connect.WithTimeout(ctx, r.Timeout), p.from.openName(), offsetsOf(p))
		})
	})
	if err != nil {
		return err
	}
	if err := r.sendSnapshots(ctx, damaged); err != nil {
		return err
	}
	return all(damaged, func(p pair) error {
		left, err := r.compare(ctx, p)
		if len(left) > 0 {
			return refuse("the copy in %s still differs from its original. Run this command again. If that doesn't "+
				"help, get a new copy in the toolbox of %[1]s: %s", p.to.cluster.Name, advice.ResyncImage(p.to.spec()))
		}
		return err
	})
}

// checkEqual is for images that were demoted before this command, and that it therefore can't repair.
func (r Run) checkEqual(ctx context.Context, p pair) error {
	offsets, err := r.compare(ctx, p)
	if len(offsets) > 0 {
		return refuse("the copy in %s lacks some of the writes in %s, although Ceph calls it complete",
			p.to.cluster.Name, p.from.cluster.Name)
	}
	return err
}

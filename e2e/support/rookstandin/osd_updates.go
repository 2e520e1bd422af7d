package rookstandin

import (
	"cmp"
	"context"
	"fmt"
	"slices"
)

// defaultBatchSize is the default of spec.storage.osdMaxUpdatesInParallel.
const defaultBatchSize = 20

// updateOSDs updates the existing OSDs like Rook 1.20.6. It asks Ceph about the first OSD of a queue, even if that
// OSD needs no update. It writes all OSDs of the answer, and waits for their pods before it asks again. A failed write
// or rollout does not stop it.
//
// Unlike Rook, it creates no OSD in between, does not skip the OSDs of cordoned nodes, and ignores
// upgradeOSDRequiresHealthyPGs.
func (o *Operator) updateOSDs(ctx context.Context, run *osdRun) error {
	queue := slices.DeleteFunc(slices.Clone(o.options.OSDs), func(osd OSD) bool { return !run.existing[osd.ID] })
	lastProgress := o.now()
	for len(queue) > 0 {
		batch, err := o.batchOf(ctx, queue[0].ID, len(run.existing))
		if err != nil {
			o.journal.add(NotOKToStop, "", "", "osd.%s: %v", queue[0].ID, err)
			if o.now().Sub(lastProgress) > o.options.Timing.UpdateTimeout {
				return fmt.Errorf("timed out waiting until an OSD is ok to stop: %w", err)
			}
			queue = append(queue[1:], queue[0])
			if err := o.sleep(ctx, o.options.Timing.OKToStopInterval); err != nil {
				return err
			}
			continue
		}
		isInBatch := func(osd OSD) bool { return slices.Contains(batch, osd.ID) }
		for _, osd := range queue {
			if isInBatch(osd) && !run.skipped[osd.ID] {
				run.fail(o.updateOSD(ctx, run, osd))
			}
		}
		o.waitForOSDs(ctx, run)
		queue = slices.DeleteFunc(queue, isInBatch)
		lastProgress = o.now()
	}
	return nil
}

// batchOf returns the OSD and those that Rook updates together with it, or an error if it must wait.
func (o *Operator) batchOf(ctx context.Context, id string, osds int) ([]string, error) {
	spec := &o.cluster.Spec
	if spec.SkipUpgradeChecks || osds < 3 {
		return []string{id}, nil
	}
	limit := cmp.Or(spec.Storage.OSDMaxUpdatesInParallel, defaultBatchSize)
	batch, err := o.commands.OKToStopOSD(ctx, o.memory.access(), id, limit)
	if err != nil && spec.ContinueUpgradeAfterChecksEvenIfNotHealthy {
		return []string{id}, nil
	}
	return batch, err
}

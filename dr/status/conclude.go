package status

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file ends the commands that make a copy, so that they say what volume status would say.

// reportWait is how long Conclude waits for rbd-mirror, which reports on a copy every 30 seconds.
const reportWait = time.Minute

// RefuseDamagedCopy refuses a copy that is known to differ from its original.
func RefuseDamagedCopy(ctx context.Context, p volume.Pair) error {
	last, err := records.ReadVerification(ctx, p.Sides()...)
	if err != nil {
		return err
	}
	if last != nil && last.Result == volume.Different {
		return last.CheckNotDamaged()
	}
	return nil
}

// Conclude says of each volume that has passed all steps whether it is protected. Its side To has a complete copy, as
// detail says. What keeps it from being protected is only a warning, because running the command again wouldn't help.
func Conclude[V volume.Item](
	ctx context.Context, r *run.Runner, from, to volume.Cluster, volumes []V, detail func(V) string,
) {
	volumes = volume.Filter(volumes, func(v V) bool {
		return v.GetVolume().IsActive() && v.GetVolume().RemainingSteps == 0
	})
	if r.DryRun || len(volumes) == 0 {
		return
	}
	// Decide names a report that is still missing afterwards.
	_ = run.Await(ctx, r, min(r.Timeout, reportWait), volumes,
		func(v V) error { return checkReported(ctx, v.GetVolume().Pair) })

	observed, err := observeAgain(ctx, r, from, to, volume.Sources(volumes))
	for _, v := range volumes {
		var s Status
		if seen := observed[v.GetVolume().From.Location]; seen != nil {
			if err := unreadRecords(seen); err != nil {
				r.RecordError(volume.FailureOf(v, err))
				continue
			}
			s = Decide(seen, Options{IsNamed: true}, time.Now())
		} else if s.add(err) {
			s.addProblem("its PVC or its PersistentVolume has changed in the meantime: run volume status")
		}
		if s.State == Protected {
			r.Conclude(v, "%s: %s", s.State, detail(v))
			continue
		}
		causes := slices.Concat(s.Problems, s.Unknown)
		if len(causes) == 0 {
			causes = s.Warnings
		}
		for _, cause := range causes {
			r.WarnOfState(v, errors.New(cause))
		}
		r.Conclude(v, "mirrored, but not protected yet: %s", detail(v))
	}
}

// checkReported returns a pending error until rbd-mirror has reported on a new copy in both clusters.
func checkReported(ctx context.Context, p volume.Pair) error {
	if time.Since(rbd.ParseTime(p.To.Image.Created)) > firstReportTimeout && p.To.Image.Report.State == rbd.Replaying {
		return nil
	}
	if err := observe.Refresh(ctx, p.To); err != nil {
		return err
	}
	sent, err := observe.ReadReport(ctx, p.From)
	if err != nil {
		return err
	}
	isUnheard := len(sent.Peers) > 0 && !sent.HasLivePeer()
	if report := p.To.Image.Report; !report.IsError() && (report.State != rbd.Replaying || isUnheard) {
		return obstacle.Pending("rbd-mirror in %s hasn't reported on the copy yet", p.To.Cluster.Name)
	}
	return nil
}

// observeAgain observes the volumes of these images in the first cluster. It reads both clusters once more, because the
// inventories of a command and their cached answers don't show what the command has written.
func observeAgain(
	ctx context.Context, r *run.Runner, from, to volume.Cluster, images []*volume.Side,
) (map[volume.Location]*observe.Observation, error) {
	first, second := run.ReadInventories(ctx, r, from, to)
	if err := errors.Join(first.Err, second.Err); err != nil {
		return nil, err
	}
	wanted := map[volume.Location]bool{}
	for _, s := range images {
		wanted[s.Location] = true
	}
	found := volume.Filter(observe.Find(ctx, r.Selection, first, second),
		func(v *volume.Volume) bool { return wanted[v.From.Location] })
	observed := map[volume.Location]*observe.Observation{}
	for _, seen := range observe.Volumes(ctx, found) {
		observed[seen.From.Location] = seen
	}
	return observed, nil
}

// unreadRecords returns the failure to read what the agents have published, or which mappings have to end. Unlike a
// lasting problem, that fails the command, because another run can succeed.
func unreadRecords(seen *observe.Observation) error {
	for _, s := range seen.Sites {
		for _, err := range []error{s.Agent.Err, s.RemapErr} {
			if err != nil && !obstacle.IsRefused(err) {
				return err
			}
		}
	}
	return nil
}

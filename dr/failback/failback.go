// Package failback ends a disaster, for volume failback. It only decides which volumes are concerned, and whether the
// records show which cluster is outdated. Packages resync and failover do all the work.
package failback

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/journal"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/resync"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Run replaces the volumes in the cluster that has returned with copies from the one that took them over, and then
// moves them back with a planned failover that waits for the application to stop. It can be repeated after an
// interruption, like both of those.
func Run(ctx context.Context, o run.Options, returned, survivor volume.Cluster, choices failover.Options) run.Report {
	defer journal.Begin(ctx, &o, records.FailbackKind, survivor.Name, returned.Name)()
	var needs map[need][]string
	sorted := o.Run(ctx, func(ctx context.Context, r *run.Runner) (err error) {
		needs, err = sortVolumes(ctx, r, returned, survivor)
		return err
	})
	if sorted.Err() != nil {
		return sorted
	}

	var resynced run.Report
	if len(needs[newCopy]) > 0 {
		first := o
		first.Except, first.IsPrelude = slices.Concat(needs[nothing], needs[move]), true
		// The records have been read without the lock. If they have changed since, nobody may accept that doubt.
		first.Ask = func(string) (bool, error) { return false, errors.ErrUnsupported }
		resynced = resync.Run(ctx, first, survivor, returned, false)
		// The failover would refuse the split-brain that a dry run has left.
		if resynced.Err() != nil || o.DryRun {
			return merge(sorted, resynced)
		}
		o.Confirm = func(question string) error {
			if first.Confirm(question) != nil {
				// The usual error would say that nothing was changed.
				return fmt.Errorf("%s has its new copies, but the volumes stay in %s, because you haven't confirmed "+
					"the move", returned.Name, survivor.Name)
			}
			return nil
		}
	}
	o.Except, choices.WaitsForStop = needs[nothing], true
	return merge(sorted, resynced, failover.Planned(ctx, o, survivor, returned, choices))
}

// need is what is left to do for a volume.
type need int

const (
	// nothing is for a volume that no forced failover has moved.
	nothing need = iota
	// newCopy is followed by move.
	newCopy
	move
)

// sortVolumes returns POOL/NAME for the selected volumes by what they need. It refuses all of them if it refuses one.
func sortVolumes(ctx context.Context, r *run.Runner, returned, survivor volume.Cluster) (map[need][]string, error) {
	volumes, err := run.FindPairs(ctx, r, survivor, returned, "", volume.IsProtected)
	if err == nil {
		err = volume.ForEach(volumes, func(v *volume.Volume) error {
			return errors.Join(observe.ReadImage(ctx, v.From), observe.ReadImage(ctx, v.To))
		})
	}
	if err != nil {
		return nil, err
	}
	r.BeginDigest(len(volumes))
	needs := map[need][]string{}
	var errs []error
	for _, v := range volumes {
		needed, err := decide(r, v.Pair)
		needs[needed], errs = append(needs[needed], v.ImageSpec()), append(errs, volume.FailureOf(v, err))
		if err == nil && needed == nothing {
			r.Skip(v, "no forced failover has moved it to %s. To move it to %s, run volume failover", survivor.Name,
				returned.Name)
		}
	}
	if err := errors.Join(errs...); err != nil || len(needs[nothing]) < len(volumes) {
		return needs, err
	}
	return nil, advice.Error{
		Err:     obstacle.Refuse("none of the volumes needs a failback. To move them to %s, run", returned.Name),
		Command: r.Recommend("failover", survivor.Name, returned.Name),
	}
}

// decide goes by the record that each cluster has of its own image. The side From is in the survivor.
func decide(r *run.Runner, p volume.Pair) (need, error) {
	survivor, returned := p.From.Cluster.Name, p.To.Cluster.Name
	tookOver := func(s *volume.Side) bool { return s.LastForcedFailover() != nil && s.Image.IsPrimary() }
	choose := func(text string) error {
		return advice.Error{
			Err: obstacle.Refuse("%s, so you have to choose which version to keep with volume resync --discard. "+
				"This keeps the one in %s", text, survivor),
			Command: r.RecommendResync(returned, survivor),
		}
	}
	// A resync demotes the image that it discards, which has its record until Ceph has replaced it.
	hasOwnRecord := p.To.LastForcedFailover() != nil && p.HasDiverged() && p.To.DiscardedImageID() == ""
	switch {
	case tookOver(p.From) && hasOwnRecord:
		return nothing, choose("both clusters have taken it over by force")
	case tookOver(p.From):
		return newCopy, nil
	case tookOver(p.To):
		return nothing, advice.Error{
			Err: obstacle.Refuse("it is %[1]s that took it over by force, and a failback takes the same two contexts "+
				"as the forced failover did. To move it back to %[2]s, run", returned, survivor),
			Command: r.Recommend("failback", survivor, returned),
		}
	case p.From.Image.IsPrimary() && p.HasDiverged():
		return nothing, choose("both clusters have changed it, and " + survivor + " has no record that it took over")
	case p.From.Image.IsPrimary():
		return nothing, nil
	}
	// The failover has begun, or has ended.
	return move, nil
}

// merge returns the last report, with the notes of the earlier ones, and their results for the volumes that it lacks.
func merge(reports ...run.Report) run.Report {
	var merged run.Report
	for _, report := range reports {
		merged.Notes, merged.Errors = append(merged.Notes, report.Notes...), append(merged.Errors, report.Errors...)
		merged.HasWritten, merged.HasExplained = merged.HasWritten || report.HasWritten, report.HasExplained
		for _, result := range report.Results {
			i := slices.IndexFunc(merged.Results, func(earlier run.Result) bool {
				return earlier.Namespace == result.Namespace && earlier.Claim == result.Claim &&
					earlier.Image == result.Image
			})
			if i < 0 {
				merged.Results = append(merged.Results, result)
				continue
			}
			result.Notes = slices.Concat(merged.Results[i].Notes, result.Notes)
			merged.Results[i] = result
		}
	}
	return merged
}
